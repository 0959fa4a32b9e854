"""A pasted agenda item finds its application or its group's report, and keeps its place and text."""

from datetime import date

import pytest

from app.association.register.services.cases import open_case
from app.association.register.services.hooks import list_recusal_hints
from app.funding.applications.domain.states import ApplicationState
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.items.agenda import ItemKind, WaitingReason
from app.meetings.agenda.domain.summons.sent_elsewhere import OutsideMethod, OutsideSending
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.items.agenda import add_item
from app.meetings.agenda.services.items.case_links import link_matter
from app.meetings.agenda.services.items.waiting_matters import enqueue_matter
from app.meetings.agenda.services.summons.sent_elsewhere import record_outside_summons
from tests.factories import cycle
from tests.factories.deciding import open_at
from tests.factories.meetings import create_meeting, director, send_summons
from tests.integration.funding.preparation.test_meeting_page import applications, post, world
from tests.support.paper import map_notes

__all__ = ["applications", "world"]

pytestmark = pytest.mark.usefixtures("clock")
DAY = "/sammantraden/2017-03-24"
HEADING = "Ansökan om medel, projekt TIDIG KONTAKT"
SUPPORTED = {"round2-ore_2017": "380 000"}


@pytest.fixture
def meeting(db_session, world, applications):
    return create_meeting(db_session, world, held_on=date(2017, 3, 24))


def paste(client, text):
    (url,) = client.get(f"{DAY}/dagordning").tree.xpath("//form[.//*[@name='headings']]/@action")
    assert client.post(url, data={"headings": f"{text}\n9. Lokalfrågan"}).status_code == 303


def list_items(session, meeting):
    session.expire_all()
    return agenda.load_agenda(session, meeting.id, agenda.list_annexes(session, meeting.id))


def list_pasted(session, meeting):
    return [item for item in list_items(session, meeting) if item.standing == "none" and "Inform" not in item.heading]


def take_up(client, matter):
    (url,) = client.get(f"{DAY}/dagordning").tree.xpath(f"//form[.//*[@value='take:{matter.id}']]/@action")
    assert client.post(url, data={"do": f"take:{matter.id}"}).status_code == 303


def enqueue(session, meeting, heading, reason=WaitingReason.TABLED, **values):
    common = {"actor": None, "body_id": meeting.body_id, "kind": ItemKind.DECISION}
    matter = enqueue_matter(session, reason=reason, heading=heading, **common, **values)
    session.commit()
    return matter


def list_links(client):
    return client.get(f"{DAY}/dagordning").tree.xpath("//button[contains(@formaction, '/koppla')]/@formaction")


def list_questions(client, page, name):
    return [note for key, note in map_notes(client.get(f"{DAY}/{page}").text).items() if key.startswith(name)]


@pytest.mark.parametrize("state", ["with the group", "waiting", "on the agenda"])
def test_one_click_links_the_item_wherever_the_application_is(client, db_session, meeting, applications, state):
    paste(client, f"5. {HEADING}\nEgen text.\natt bevilja projektet 380 000 kr\natt följa upp insatsen i höst")
    before = list_items(db_session, meeting)
    to_agenda = SUPPORTED | {"do": f"agenda:{meeting.id}"}
    if state != "with the group":
        post(client, to_agenda if state == "on the agenda" else SUPPORTED | {"do": "report"})
    assert len(list_questions(client, "kallelse", "link")) == 1

    (url,) = list_links(client)
    for _ in range(2):
        client.post(url)
    if state == "with the group":
        assert list_questions(client, "kallelse", "unprepared")
        post(client, to_agenda)

    (item,) = (each for each in list_items(db_session, meeting) if each.case_id)
    (pasted,) = (each for each in before if each.heading == HEADING)
    assert (item.id, item.label, item.heading) == (pasted.id, pasted.label, HEADING)
    assert item.background == "Egen text."
    assert "380\xa0000" in item.clauses[0]
    assert item.clauses[item.ruled :] == ("följa upp insatsen i höst",)
    assert [annex.title for annex in item.annexes].count("Beredningsunderlag") == 1
    assert applications[1].state is ApplicationState.ON_AGENDA
    assert list_links(client) == []


def test_an_application_fills_the_pasted_item_that_has_its_heading(client, db_session, meeting, applications):
    paste(client, f"5. {applications[1].heading}\nEgen text.")
    (pasted,) = (each for each in list_items(db_session, meeting) if each.background == "Egen text.")

    post(client, SUPPORTED | {"do": f"agenda:{meeting.id}"})

    (item,) = (each for each in list_items(db_session, meeting) if each.heading == pasted.heading)
    assert (item.id, item.case_id, item.background) == (pasted.id, applications[1].case_id, "Egen text.")
    assert "380\xa0000" in item.clauses[0]


@pytest.mark.parametrize("clause", ["bevilja 250 000 kr", "avslå ansökan", "bevilja 380 000 kr, om lokal finns"])
def test_a_typed_proposal_that_says_something_else_is_kept_and_asked_about(client, meeting, clause):
    paste(client, f"5. {HEADING}\natt {clause}")
    post(client, SUPPORTED | {"do": f"agenda:{meeting.id}"})

    client.post(*list_links(client))

    assert [note.marked for note in list_questions(client, "kallelse", "second_verdict")] == [(clause,)]


@pytest.mark.parametrize("is_on_agenda", [False, True])
def test_a_groups_report_joins_the_pasted_item(client, db_session, world, meeting, is_on_agenda):
    heading = f"Information från {world.group.name}"
    paste(client, f"5. {heading}\n6. Uppföljning av Tidig kontakt")
    post(client, SUPPORTED | {"do": f"agenda:{meeting.id}" if is_on_agenda else "report"})

    if not is_on_agenda:
        take_up(client, db_session.query(WaitingMatter).filter_by(kind=ItemKind.GROUP_REPORT).one())

    reports = [item for item in list_items(db_session, meeting) if world.group.name in item.heading]
    assert [(item.heading, len(item.annexes)) for item in reports] == [(heading, 1)]


@pytest.mark.parametrize("is_pasted_first", [True, False])
def test_a_tabled_matter_and_its_pasted_heading_are_one_item(client, db_session, meeting, is_pasted_first):
    matter = enqueue(db_session, meeting, "Kommunikationsplan", background="Bordlagd.", clauses=["anta planen"])
    steps = [lambda: paste(client, "5. Kommunikationsplan\nPlanen är omarbetad."), lambda: take_up(client, matter)]

    for step in steps if is_pasted_first else reversed(steps):
        step()

    item, following = list_pasted(db_session, meeting)
    assert (item.id, item.clauses, following.heading) == (matter.agenda_item_id, ("anta planen",), "Lokalfrågan")
    assert {*item.background.words.split("\n")} - {""} == {"Planen är omarbetad.", "Bordlagd."}


def test_a_typed_proposal_replaces_that_of_the_tabled_matter(client, db_session, meeting):
    matter = enqueue(db_session, meeting, "Kommunikationsplan", clauses=["anta planen"])
    paste(client, "5. Kommunikationsplan\natt anta den omarbetade planen")

    take_up(client, matter)

    clauses = [item.clauses for item in list_items(db_session, meeting) if item.heading == matter.heading]
    assert clauses == [("anta den omarbetade planen",)]


def test_a_commissions_report_fills_the_pasted_item_for_such_reports(client, db_session, meeting):
    matter = enqueue(db_session, meeting, "Redovisning av uppdrag: Plan", WaitingReason.COMMISSION, background="Klar.")
    paste(client, "5. Redovisning av uppdrag")

    take_up(client, matter)

    item, _ = list_pasted(db_session, meeting)
    assert (item.id, item.background.words) == (matter.agenda_item_id, "Klar.")


def test_delegation_decisions_fill_the_pasted_item_that_reports_them(client, db_session, meeting):
    matters = [enqueue(db_session, meeting, heading, WaitingReason.NOTIFICATION) for heading in ("Inköp", "Resa")]
    paste(client, "4. Ny delegationsordning\n5. Anmälan av delegationsbeslut")

    for matter in matters:
        take_up(client, matter)

    _, item, _ = list_pasted(db_session, meeting)
    assert [matter.agenda_item_id for matter in matters] == [item.id, item.id]
    assert [block["punkt"] for block in item.background.blocks] == ["Inköp", "Resa"]
    assert item.clauses == ("lägga anmälan till handlingarna",)


@pytest.mark.parametrize("is_summoned", [True, False])
def test_a_grant_without_an_application_is_asked_about_at_the_summons_or_else_at_the_lock(
    db_session, world, meeting, as_user, clock, is_summoned
):
    office = as_user(world.director)
    paste(
        office, "5. Friskvård\natt bevilja kansliet 4 000 kr\n6. Ny väg\natt bevilja 150 000 kr\natt bevilja ledighet"
    )
    first, _ = list_questions(office, "kallelse", "unregistered")
    url, fields = first.presses["Det är ingen ansökan"]
    office.post(url, data=fields)

    if is_summoned:
        send_summons(db_session, world, meeting)
    else:
        sending = OutsideSending(kernel_clock.today(), OutsideMethod.POST)
        record_outside_summons(db_session, actor=director(world), meeting=meeting, outside=sending, after_version=0)
    clock.stop(f"{meeting.held_on}T10:00")
    cycle.open_with_duties(db_session, world, meeting)

    office = as_user(world.director)
    remaining = list_questions(office, "las", "unregistered")
    assert [note.marked for note in remaining] == ([] if is_summoned else [("bevilja 150 000 kr",)])
    assert all(office.get(note.links["Registrera ansökan"]).status_code == 200 for note in remaining)


def test_an_item_about_one_case_cannot_be_linked_to_another(db_session, world, meeting):
    actor = director(world)
    own, other = (open_case(db_session, actor=actor, heading=heading) for heading in ("Lokaler", "Avtal"))
    item = add_item(db_session, actor=actor, meeting=meeting, heading="Lokaler", case_id=own.id)

    with pytest.raises(DomainError, match=r"agenda\.already_linked"):
        link_matter(db_session, actor=actor, meeting=meeting, item_id=item.id, case_id=other.id)


def test_rule_k13_a_hint_about_the_applicant_stands_only_in_the_form_for_recusals(
    db_session, world, meeting, applications, as_user, clock
):
    case_id = applications[0].case_id
    world.chair.person.organisation = "Medlefors folkhögskola"
    db_session.flush()
    hints = list_recusal_hints(db_session, case_id)
    item = add_item(db_session, actor=director(world), meeting=meeting, heading="Stöd", case_id=case_id)
    pages = [as_user(world.director).get(f"{DAY}/dagordning?oppen={item.id}")]
    paragraph_id = open_at(db_session, world, clock, meeting, "Stöd")["paragraph_id"]
    place = cycle.load_minutes_facts(db_session, meeting).by_id(paragraph_id).place
    office = as_user(world.director)

    pages += [office.get(f"{DAY}/{path}") for path in ("protokoll/skriv", f"protokoll/skriv?oppen={place}", "las")]
    form = office.get(f"{DAY}/narvaro/jav?paragraf={paragraph_id}")

    assert [(page.status_code, hints[0].reason in page.words) for page in pages] == [(200, False)] * 4
    assert f"{hints[0].name} kan vara jävig: {hints[0].reason}." in form.words
    (url,) = form.tree.xpath(f"//section[@class='entry-task']//a[.='{hints[0].name}']/@href")
    chosen = office.get(url).tree.xpath("string(//select[@name='person']/option[@selected])")
    assert chosen.startswith(hints[0].name)


def test_a_pasted_line_fills_the_item_of_a_report_that_is_on_the_agenda(client, db_session, meeting):
    matter = enqueue(db_session, meeting, "Rapport från Lokala samverkansgruppen (LSG)", WaitingReason.WISHED)
    matter.kind = ItemKind.GROUP_REPORT
    db_session.commit()
    take_up(client, matter)

    paste(client, "8. Rapport från möte med LSG 10/2\nFörbundschefen redovisar.")

    assert [(item.heading, item.background) for item in list_pasted(db_session, meeting)] == [
        ("Rapport från möte med LSG 10/2", "Förbundschefen redovisar."),
        ("Lokalfrågan", ""),
    ]


def test_fixed_items_take_the_pasted_headings_but_no_gap_for_a_name(client, db_session, meeting):
    attesters = next(item for item in list_items(db_session, meeting) if item.standing == "attesters")

    paste(client, "1. Mötets öppnande\n2. Utse justerare\natt\tutse      att justera protokollet.")

    items = {item.standing: item for item in list_items(db_session, meeting)}
    assert (items["opening"].heading, items["attesters"].heading) == ("Mötets öppnande", "Utse justerare")
    assert items["attesters"].clauses == attesters.clauses


def test_a_few_pasted_words_above_a_sentence_are_a_subheading(client, db_session, meeting):
    paste(client, "8. Stödjare\nTänkt upplägg\nAlla får en.\nAnnika Krook")

    assert list_pasted(db_session, meeting)[0].background.blocks == [
        {"mellanrubrik": "Tänkt upplägg"},
        {"stycke": "Alla får en."},
        {"stycke": "Annika Krook"},
    ]
