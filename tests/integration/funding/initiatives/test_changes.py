"""Each kind of change to an initiative, from request through decision to agreement."""

import io
from datetime import date, timedelta

import pytest
from docx import Document
from sqlalchemy import select

from app.association.accounts.services.entry_links import find_link
from app.decisions.matters.domain import FindingKind
from app.decisions.matters.services import audit
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements import services as agreement_services
from app.funding.agreements.queries.drafts import build_default_terms, check_not_below_paid
from app.funding.applications import services as application_services
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.domain.states import ApplicationEvent, ApplicationKind, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.services import advance_application
from app.funding.applying import queries as applying_queries
from app.funding.applying.queries import list_unnoted_declined_grants
from app.funding.applying.services import changes, drafts, submissions
from app.funding.casework import exchange
from app.funding.casework.queries import after_decision
from app.funding.casework.services import intake
from app.funding.initiatives import queries, services
from app.funding.initiatives.domain import OwnDescription
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments import queries as payments
from app.funding.payments.domain.account import Key
from app.funding.payments.models import LineChange
from app.funding.payments.services.adjustments import Adjustment, record_earlier_payment, release_to_frame
from app.funding.preparation.services.board.matter import ApplicationMatter
from app.funding.preparation.services.group_meeting import meeting_page
from app.funding.preparation.services.opinions import rounds
from app.funding.rulings.services import letters
from app.kernel.core import clock as time
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.text.json_files import ImportRefused
from tests.factories import board
from tests.factories.applications import full_answers
from tests.factories.changes import KR, Story, collapse_whitespace, create_pending_application
from tests.factories.meetings import create_meeting
from tests.factories.people import actor_for
from tests.factories.reports import send_report
from tests.support.effects import refused

pytestmark = pytest.mark.thorough(reason="few grants change; CI has the ordinary grant and its balance")

ORIGINAL_KRONOR_BY_YEAR = dict.fromkeys(range(2017, 2021), 150_000)


def word_text(response) -> str:
    body = Document(io.BytesIO(response.data)).element.body
    return collapse_whitespace(" ".join(node.text or "" for node in body.iter() if node.tag.endswith("}t")))


@pytest.fixture
def undecided_story(db_session, clock, new_client, sign_in) -> Story:
    return Story(db_session, clock, new_client, sign_in, create_pending_application, "2017-02-15")


@pytest.fixture
def story(db_session, clock, new_client, sign_in) -> Story:
    return Story(db_session, clock, new_client, sign_in)


# What is typed, a row of the table, an att-sats, the kronor of each year, the final report.
KINDS = {
    "time": (
        {"ends_on": "2020-12-31"},
        "Tid 2017-04-03 – 2020-03-31 2017-04-03 – 2020-12-31",
        "det sammanlagda beviljade beloppet, 600 000 kr, är oförändrat",
        ORIGINAL_KRONOR_BY_YEAR,
        ["2021-03-01"],
    ),
    "money": (
        {"amounts": {"ore_2018_1": "200 000 kr"}},
        "Beviljat sammanlagt 600 000 kr 650 000 kr (50 000 kr mer)",
        "bevilja Medlefors folkhögskola ytterligare högst 50 000 kr för insatsen Vägen vidare",
        ORIGINAL_KRONOR_BY_YEAR | {2018: 200_000},
        ["2020-05-30"],
    ),
    "years": (
        {"starts_on": "2018-01-08", "ends_on": "2021-03-31", "amounts": {"ore_2017_1": "", "ore_2021_1": "150000"}},
        "Medfinansiering, 2021 0 kr 150 000 kr",
        "flytta starten för insatsen Vägen vidare från den 3 april 2017 till den 8 januari 2018",
        dict.fromkeys(range(2018, 2022), 150_000),
        ["2021-05-30"],
    ),
    "lines": (
        {"amounts": {"ore_2018_1": "110 000", "text_2": "Tolk", "ore_2018_2": "40 000"}},
        "Tolk, 2018 0 kr 40 000 kr",
        "Medfinansiering 2018 från 150 000 kr till 110 000 kr och Tolk 2018 från 0 kr till 40 000",
        ORIGINAL_KRONOR_BY_YEAR,
        ["2020-05-30"],
    ),
    "end": (
        {"ends_on": "2019-06-30", "amounts": {"ore_2019_1": "75 000", "ore_2020_1": "0"}},
        "Beviljat sammanlagt 600 000 kr 375 000 kr (225 000 kr mindre)",
        "återföra 225 000 kr till ramen för insatser",
        {2017: 150_000, 2018: 150_000, 2019: 75_000},
        ["2019-08-29"],
    ),
    "cancel": (
        {},
        "Tid 2017-04-03 – 2020-03-31 Genomförs inte",
        "insatsen Vägen vidare, som skulle ha börjat den 3 april 2017, ställs in",
        {},
        [],
    ),
}


def list_table_rows(page) -> list[str]:
    return [collapse_whitespace(" ".join(row.itertext())) for row in page.tree.iter("tr")]


@pytest.mark.parametrize("topic", KINDS)
def test_rule_change_each_kind_is_shown_everywhere_and_counted_once(story, topic, outbox):
    """Rule CHANGE."""
    form_values, row, clause, kronor, final = KINDS[topic]
    change = story.write(topic, **form_values)
    url, office = f"/ansokningar/{change.id}", story.office
    for part in ("", "/kontroll", "/skicka-in", "/forhandsgranska"):
        assert row in list_table_rows(story.owner.get(url + part)), part
    assert row in word_text(story.owner.get(f"{url}/forhandsgranska.docx"))
    story.send(change)
    board.propose(story.session, story.world, change)
    for part in ("", "/forslag"):
        assert row in list_table_rows(office.get(url + part)), part
    assert row in word_text(office.get(f"{url}/forslag/tjansteskrivelse"))
    story.holds(ORIGINAL_KRONOR_BY_YEAR)

    assert clause in "\n".join(story.decide(change))
    assert row in list_table_rows(office.get(f"/sammantraden/{story.meeting.held_on}/protokoll"))
    agreement = story.agree(change)

    for part in ("/beslutsmeddelande", "/overenskommelse"):
        assert row in list_table_rows(office.get(url + part)), part
        assert row in word_text(office.get(f"{url}{part}/word")), part
    story.holds(kronor)
    initiative = story.initiative
    assert [
        str(report.due_on)
        for report in grant_queries.list_initiative_report_days(story.session, initiative)
        if report.final
    ] == final
    assert all(initiative.starts_on <= payment.due_on <= initiative.ends_on for payment in agreement.payments)
    cancelled = topic == "cancel"
    assert (initiative.state == "cancelled") is cancelled
    assert any("är inställd" in email.heading for email in outbox()) is cancelled
    assert agreement.terms.count("Styrgruppen möts varje kvartal (enligt § ") == (not cancelled)  # from the first §
    for page_url in (url, f"/insatser/{initiative.id}", f"/beviljade-insatser/{initiative.id}"):
        words = story.owner.get(page_url).words
        assert ("Genomförs inte" in words) is cancelled
    assert "Avslutad" not in story.owner.get(url).words
    file = exchange.export_application(story.session, change.case.number)
    with pytest.raises(ImportRefused) as refused:  # nothing else is wrong with the file
        exchange.import_application(story.session, actor=story.actor, content=file)
    assert [problem.path for problem in refused.value.problems] == ["$.application.case.number"]


@pytest.mark.both_databases
def test_new_owner_takes_over_and_former_owner_loses_access(story, outbox):
    story.on("2017-04-03")
    change = story.write("owner")
    answers = full_answers()
    new = {"name": "Älvby kommun", "organisation_number": "222000-1933"}
    tove = {"name": "Tove Lind", "email": "tove@alvby.example"}
    people = [{"role": role, **tove} for role in ("contact", "signatory")]
    people.append({"role": "contact", "name": "Maj Ek", "email": story.world.director.email})  # never the owner's
    assert "Organisationens namn" in story.check(change)
    kwargs = {"actor": story.actor, "application_id": change.id, "version": 0}
    organisation = answers["organisation"] | new
    drafts.save_section(story.session, key="organisation", content=organisation, **kwargs)
    drafts.save_section(story.session, key="contacts", content={"people": people}, **kwargs)

    assert story.decide(story.send(change))[0] == (
        "godkänna Älvby kommun (222000-1933) som huvudman för insatsen Vägen vidare "
        "från och med den 3 april 2017 i stället för Medlefors folkhögskola (894701-8480)"
    )
    assert story.initiative.owner == "Medlefors folkhögskola"
    story.agree(change)

    initiative = story.initiative
    story.holds(ORIGINAL_KRONOR_BY_YEAR)
    assert (initiative.owner, queries.get_current_owner_application(initiative)) == ("Älvby kommun", change)
    assert [person.name for person in queries.list_owner_people(story.session, initiative)] == ["Tove Lind"]
    assert "Medlefors folkhögskola (894701-8480) Älvby kommun (222000-1933)" in word_text(
        story.office.get(f"/ansokningar/{change.id}/overenskommelse/word")
    )
    to_tove = [email for email in outbox() if email.recipient == tove["email"]]
    assert to_tove[0].heading == "Överenskommelse att underteckna: Vägen vidare"
    assert "tillbaka den till kansli@alvbygden.example" in to_tove[0].body
    assert any("/inbjudan/" in email.body for email in to_tove)
    token = to_tove[-1].body.partition("/svara/konto/")[2].split()[0]  # she has not chosen a password yet
    assert find_link(story.session, token).target == f"/insatser/{initiative.id}"
    assert not story.owner.get("/ansokningar").tree.xpath("//main//a[starts-with(@href, '/insatser/')]")
    assert "Vägen vidare" not in story.owner.get("/ansokningar/ny").words
    for address in (
        f"/insatser/{initiative.id}",
        f"/ansokningar/{story.first.id}/andra",
        f"/ansokningar/ny?utgar_fran={story.first.id}",
    ):
        assert story.owner.get(address).status_code == 404
    assert "Älvby kommun har tagit över" in story.owner.get(f"/insatser/{initiative.id}").words
    url = f"/ansokningar/{change.id}"
    own_page = story.owner.get(url)
    assert "Ni kan läsa er ansökan, men inte ändra" in own_page.words
    links = {link.get("href") for link in own_page.tree.iter("a") if url in link.get("href")}
    assert {story.owner.get(href).status_code for href in links} == {200}
    assert story.owner.get(f"{url}/fragor").status_code == 404
    public = collapse_whitespace(story.owner.get("/beviljade-insatser").words)
    assert "Sökande Medlefors folkhögskola Ny insatsägare Älvby kommun" in public
    assert public.count("med Älvby kommun som insatsägare") == 2
    application_services.add_collaborator(story.session, story.actor, change, story.user.person, WriterPart.WRITE)
    assert story.owner.get(f"/insatser/{initiative.id}").status_code == 200


def test_changes_come_one_at_a_time_and_each_begins_from_the_last(story):
    story.run("2018-05-02")
    waiting = story.write("time", ends_on="2020-06-30")
    more = story.send(story.write("money", {"ore_2019_1": "250 000"}, ends_on="2020-09-30"))
    assert "En annan ändring av insatsen behandlas" in story.check(waiting)
    page = story.owner.get(f"/insatser/{story.initiative.id}").words
    assert "Ändringar som inte gäller ännu" in page
    assert "Ansök om förlängning" not in page
    with pytest.raises(DomainError, match=r"transition\.blocked"):
        services.end_initiative(
            story.session, actor=story.actor, initiative_id=story.initiative.id, last_day=story.initiative.starts_on
        )

    clauses = story.decide(more, DecisionKind.GRANT_IN_PART, amounts={(2019, 1): 30_000 * KR})
    assert clauses[-1] == "i övrigt avslå ansökan"
    story.agree(more)
    story.holds(ORIGINAL_KRONOR_BY_YEAR | {2019: 180_000})
    assert "Insatsen har ändrats sedan" in story.owner.get(f"/ansokningar/{waiting.id}").words

    whole = drafts.create_draft(
        story.session,
        actor=story.actor,
        collaborator_id=story.user.person_id,
        kind=ApplicationKind.CHANGE,
        extends_id=story.first.id,
    )
    assert (whole.topic, whole.extends, whole.ends_on) == (None, more, date(2020, 9, 30))
    assert applying_queries.is_empty_change(story.session, whole)
    assert agreement_queries.find_last_earlier_report_day(story.session, whole) == date(2020, 11, 29)
    assert "Inget saknas" in story.check(whole)

    longer = story.send(story.write("time", ends_on="2020-12-31"))
    assert "i stället för den 30 september 2020" in story.decide(longer)[0]
    story.agree(longer)
    story.holds(ORIGINAL_KRONOR_BY_YEAR | {2019: 180_000})


def test_a_granted_change_waits_while_the_first_decision_is_in_doubt(story):
    change = story.send(story.write("time", ends_on="2020-06-30"))
    story.decide(change)
    story.offer(change)
    finding = audit.Finding("a1", FindingKind.VIOLATION, "I4", "Fel.", story.first.case_id, None)
    audit.store_findings(story.session, [finding])
    story.session.commit()

    story.sign(change)
    story.session.expire_all()
    assert story.initiative.ends_on == date(2020, 3, 31)
    assert "/sammantraden/beslut/kontroll/a1" in story.office.get(f"/ansokningar/{change.id}").tree.xpath("//a/@href")

    audit.close_findings(story.session, actor=story.actor, key="a1", shown="a1", note="Kontrollerat.")
    story.sign(change)
    story.session.expire_all()
    assert story.initiative.ends_on == date(2020, 6, 30)


def test_a_draft_is_offered_before_another_is_begun(story):
    draft = story.write("money")
    page = story.owner.get(f"/ansokningar/{story.first.id}/andra")
    assert "Det finns redan utkast" in page.words
    assert f'href="/ansokningar/{draft.id}"' in page.text


def test_the_board_gives_less_time_than_was_asked(story):
    change = story.send(story.write("time", ends_on="2020-12-31"))
    url = f"/ansokningar/{change.id}"
    form_values = {"kind": "grant", "ends_on": "2020-09-30", "do": "preview"}
    assert "slutar den 30 september 2020" in story.office.post(f"{url}/forslag", data=form_values).words

    assert story.decide(change, ends_on=date(2020, 9, 30))[-1] == "i övrigt avslå ansökan"
    assert "delvis bevilja" in story.office.get(f"{url}/beslutsmeddelande").words
    agreement = story.agree(change)

    assert story.initiative.ends_on == date(2020, 9, 30)
    assert agreement.reports[-1].due_on == date(2020, 11, 29)
    old = story.owner.get(f"/ansokningar/{story.first.id}/overenskommelse/las")
    assert "ersatt av en senare" in old.words
    case = story.first.case
    case.confidentiality_provision = case.confidentiality_authority = "OSL"
    case.confidentiality_marked_on = time.today()
    assert "Vägen vidare" not in story.owner.get("/beviljade-insatser").words


def test_an_early_end_counts_the_offices_moves_once_and_keeps_what_is_paid(story):
    session, initiative = story.session, story.initiative
    story.run("2017-05-02")

    def enter(year, kronor, target):
        line = {"text": "Medfinansiering", "year": year, "ore": kronor * KR, "target": target}
        by = {"note": "Enligt samtal", "made_on": time.today(), "made_by": "Maj"}
        session.add(row := LineChange(initiative_id=initiative.id, **line, **by))
        return row

    enter(2019, 7, None)
    moving = story.write("years", {"ore_2019_1": "0", "ore_2020_1": "300 000"})
    assert "2019 är 7 kr redan utbetalt, flyttat eller återfört" in story.check(moving)
    enter(2018, 5_000, "Tolk")
    enter(2020, 9_000, "Tolk")
    change = story.write("end", {"ore_2020_1": "0", "ore_2020_2": "0"}, ends_on="2019-12-31")
    url = f"/ansokningar/{change.id}"
    assert "Fortsätt på Vägen vidare: avslut i förtid" in story.owner.get(f"{url}/andra").words
    form_values = {"ore_2018_1": "+200"}
    assert "inte ökningen" in story.owner.post(f"{url}/del/amounts", data=form_values).words
    assert "Tolk 2020 från 9 000 kr till 0 kr" in story.decide(story.send(change))[1]
    assert "Kontakta kansliet" in story.owner.post(f"{url}/avsta", data={"reason": "Nej"}).words
    story.offer(change)
    meanwhile = enter(2020, 1, "Resor")
    assert "är 1 kr redan utbetalt, flyttat eller återfört" in collapse_whitespace(story.sign(change).words)
    meanwhile.struck_on = time.today()
    assert story.sign(change).status_code == 303

    assert story.frame == {2017: 150_000, 2018: 150_000, 2019: 149_993}
    lines = {line.key: line.granted // KR for line in payments.get_account(session, initiative).lines}
    assert (lines["Tolk", 2018], lines["Medfinansiering", 2018], len(lines)) == (5_000, 145_000, 4)
    assert [line_change.target for line_change in payments.map_voidable_entries(session, initiative).values()] == [None]
    public = collapse_whitespace(story.owner.get("/beviljade-insatser").words)
    assert "beviljades 600 000 kr till 1 insats" in public
    assert "återfördes 150 000 kr" in public
    assert "449 993 kr till och med 2019-12-31" in public
    assert "Av det beviljade har 7 kr återförts till förbundet." in public


def test_unchangeable_initiative_explains_why_even_on_direct_link(story):
    session, kwargs = story.session, {"actor": story.actor, "application_id": story.first.id}
    cancel, late = story.write("cancel"), story.write("time", ends_on="2021-03-31")
    on_paper = changes.begin_change(session, topic=Topic.END, on_paper=True, **kwargs)
    assert story.owner.get(f"/ansokningar/{on_paper.id}").status_code == 200
    story.run("2020-09-30")
    assert "kan inte ställas in" in story.check(cancel)
    with pytest.raises(DomainError, match=r"change\.begun"):
        changes.begin_change(session, topic=Topic.CANCEL, **kwargs)
    assert "Inget saknas" in story.check(late)

    story.on("2020-10-01")
    assert "för mer än ett halvår sedan" in story.check(late)
    form_values = {"topic": "time", "kind": "extension", "call_id": "0"}
    choose = f"/ansokningar/{story.first.id}/andra"
    for client in (story.owner, story.office):
        for address in (choose, f"/ansokningar/ny?utgar_fran={story.first.id}"):
            page = client.post(address, data=form_values, follow_redirects=True)
            assert "Insatsen slutade 2020-03-31" in page.words
    with pytest.raises(DomainError, match=r"change\.too_late"):
        changes.begin_change(session, topic=Topic.TIME, **kwargs)
    assert len(session.scalars(select(Application)).all()) == 4

    services.end_initiative(session, actor=story.actor, initiative_id=story.initiative.id)
    assert "Insatsen är avslutad" in story.owner.get(choose).words
    queries.list_owner_side(session, story.initiative)[0].part = WriterPart.COMMENT
    assert story.owner.get(choose).status_code == 404


@pytest.mark.both_databases
def test_a_change_that_is_refused_or_declined_leaves_all_as_it_was(story, outbox):
    cancel = story.send(story.write("cancel"))
    story.on("2017-04-03")
    with pytest.raises(DomainError):
        services.start_initiative(story.session, actor=story.actor, initiative_id=story.initiative.id)
    clause, reasons = story.decide(cancel, DecisionKind.REJECT, reasons="Insatsen behövs.")
    assert reasons.split() == ["Skäl:", "Insatsen", "behövs."]
    assert clause.startswith("avslå ansökan från Medlefors folkhögskola om ändring av insatsen")
    letters.send_letter(story.session, actor=story.actor, application_id=cancel.id)
    words = story.owner.get(f"/ansokningar/{cancel.id}").words
    assert "Sökt men genomförs inte" in words
    assert "Överenskommelsen gäller oförändrad" in words

    more = story.send(story.write("money", {"ore_2018_1": "200 000"}))
    story.decide(more)
    assert story.frame[2018] == 200_000
    story.office.post(f"/ansokningar/{more.id}/avsta", data={"reason": "Behövs inte längre."})
    story.holds(ORIGINAL_KRONOR_BY_YEAR)
    assert any("Insatsen fortsätter som förut" in email.body for email in outbox())

    initiative = story.initiative
    line = payments.get_account(story.session, initiative).list_year_lines(2017)[0]
    entry = Adjustment(story.actor, initiative, payments.get_account_version(story.session, initiative), "")
    release_to_frame(story.session, entry, amounts={line.key: 10_000 * KR})
    assert story.frame == ORIGINAL_KRONOR_BY_YEAR | {2017: 140_000}
    rows = list_table_rows(story.office.get("/ansokningar/ram"))
    assert "Oanvänt och återfört till ramen −10 000 kr" in rows


def test_rule_frame_referral_is_shown_and_declined_grant_frees_frame(undecided_story, outbox):
    """Rule FRAME."""
    story, application = undecided_story, undecided_story.first
    url, kwargs = (f"/ansokningar/{application.id}", {"actor": story.actor, "application_id": application.id})
    story.decide(application, DecisionKind.REFER_BACK, refer_to="för att beskriva målgruppen")
    assert "Återremitterad" in story.owner.get("/ansokningar").words
    assert "återremittera ärendet för att beskriva målgruppen" in story.owner.get(url).words
    assert story.owner.post(f"{url}/avsta", data={"reason": "Nej."}).status_code == 422
    letters.send_letter(story.session, **kwargs)
    advance_application(story.session, story.actor, application, ApplicationEvent.MAKE_READY, "gick vidare")
    story.decide(application)
    assert "Läs beslutet" not in story.owner.get(url).words  # only the referral has been sent
    with pytest.raises(DomainError, match=r"agreement\.no_initiative"):
        changes.begin_change(story.session, topic=Topic.TIME, **kwargs)
    agreement = story.offer(application)
    assert story.frame == ORIGINAL_KRONOR_BY_YEAR

    assert "Beviljat i det här beslutet 600 000 kr 0 kr" in list_table_rows(story.owner.get(f"{url}/avsta"))
    story.owner.post(f"{url}/avsta", data={"reason": "ESF sade nej."})

    assert (story.frame, agreement.state) == ({}, "given_up")
    for client in (story.owner, story.office):
        for address in (url, "/ansokningar?vy=tabell"):
            assert "Sökanden har avstått" in client.get(address).words
    assert "Sökanden avstod" in story.owner.get("/beviljade-insatser").words
    (mail,) = (email for email in outbox() if email.heading == "Ni har avstått: Vägen vidare")
    assert mail.attachments[0]["filename"] == "Anmälan om avstående Vägen vidare.docx"
    assert (
        after_decision.list_awaiting_letter(story.session)
        == after_decision.list_awaiting_agreement(story.session)
        == []
    )
    with pytest.raises(DomainError, match=r"change\.declined"):
        agreement_services.begin_agreement(story.session, **kwargs)


@pytest.mark.both_databases
def test_declined_grant_is_reported_to_board_once(undecided_story):
    story, application, session = undecided_story, undecided_story.first, undecided_story.session
    story.decide(application)
    story.owner.post(f"/ansokningar/{application.id}/avsta", data={"reason": "ESF sade nej."})
    meeting = create_meeting(session, story.world, held_on=time.today() + timedelta(days=9))
    agenda = story.office.get(f"/sammantraden/{meeting.held_on}/dagordning")
    assert "Meddelande om avstående, Vägen vidare" in agenda.words
    url = f"/sammantraden/{meeting.held_on}/dagordning/vantar"

    responses = [story.office.post(url, data={"do": f"case:{application.case_id}"}) for _ in range(2)]

    assert [response.status_code for response in responses] == [303, 404]
    board.summon_and_open(session, story.world, meeting)
    board.close_and_attest(session, story.world, meeting)
    assert board.get_case_clauses(session, meeting, application.case_id) == ("lägga meddelandet till handlingarna",)
    assert (list_unnoted_declined_grants(session), story.frame, application.outcome) == ([], {}, "granted")
    assert "Sökanden har avstått" in story.office.get(f"/ansokningar/{application.id}").words


def test_change_without_new_money_is_public_unless_confidential(story):
    story.decide(story.send(story.write("time", ends_on="2020-12-31")))
    headline = "Vägen vidare får ja till förlängning utan nya medel"
    (link,) = (anchor for anchor in story.owner.get("/beslut").tree.iter("a") if anchor.text == headline)
    assert "Nya medel 0 kr" in collapse_whitespace(story.owner.get(link.get("href")).words)

    case = story.first.case
    case.confidentiality_provision = case.confidentiality_authority = "OSL"
    case.confidentiality_marked_on = time.today()
    assert "Vägen vidare" not in story.owner.get("/beslut").words


def test_the_agreement_has_the_lines_of_the_paragraph_and_needs_its_initiative(story):
    change = story.send(story.write("lines", **KINDS["lines"][0]))
    story.decide(change)
    agreement = agreement_services.begin_agreement(story.session, actor=story.actor, application_id=change.id)
    agreement.budget = agreement_queries.find_agreement(story.session, story.first.id).budget
    page = story.office.get(f"/ansokningar/{change.id}/overenskommelse")
    assert "Tolk 2018 ska vara 40 000 kr" in collapse_whitespace(page.words)

    change.extends_id = board.create_ready_application(story.session, story.world).id  # as after an import
    with pytest.raises(DomainError, match=r"agreement\.no_initiative"):
        build_default_terms(story.session, change)


def test_the_group_cannot_divide_a_change_that_gives_money_back(story):
    change = story.send(story.write("end", **KINDS["end"][0]))
    about = {"actor": story.actor, "application_id": change.id}
    rounds.reopen_preparation(story.session, **about)
    round_ = rounds.assign_to_group(story.session, **about, body_id=story.world.group.id, meets_on=time.today())

    (column,) = meeting_page.load_sheet(story.session, round_.meeting, story.actor).columns

    assert (column.is_divisible, column.takes_in_full) == (False, {2019: -75_000 * KR, 2020: -150_000 * KR})


def test_a_granted_initiative_is_not_rewritten_as_an_own_project(story):
    initiative = story.initiative
    description = OwnDescription("Nytt namn", initiative.direction, initiative.starts_on, initiative.ends_on, 2017)

    with pytest.raises(NotFound):
        services.describe_own_project(
            story.session, actor=story.actor, initiative_id=initiative.id, description=description
        )

    assert initiative.name == "Vägen vidare"


def test_a_change_that_payments_have_overtaken_is_cautioned_with_the_amounts(story):
    session = story.session
    story.run("2017-05-02")
    change = story.send(story.write("years", {"ore_2017_1": "100 000", "ore_2018_1": "200 000"}))
    matter = ApplicationMatter(session, change)
    ruling = board.build_ruling(session, change)

    def pay(kronor):
        entry = Adjustment(story.actor, story.initiative, payments.get_account_version(session, story.initiative), "")
        record_earlier_payment(session, entry, amounts={Key("Medfinansiering", 2017): kronor * KR}, day=time.today())

    pay(100_000)
    assert matter.list_cautions(ruling) == []
    pay(20_000)
    assert matter.list_cautions(ruling) == []  # an advance follows the move, until it is reported as used
    story.on("2017-08-10")
    send_report(session, story.actor, story.initiative, {("Medfinansiering", 2017): 120_000 * KR})

    caution = (
        "sänker Medfinansiering 2017 till 100 000 kr, men 120 000 kr är redan utbetalt, flyttat eller återfört. "
        "Insatsägaren kan behöva betala tillbaka 20 000 kr innan överenskommelsen kan skickas."
    )
    assert list(map(collapse_whitespace, matter.list_cautions(ruling))) == [f"beslutet {caution}"]
    assert caution in collapse_whitespace(story.office.get(f"/ansokningar/{change.id}/forslag").words)
    story.decide(change)
    (error,) = check_not_below_paid(session, change)
    assert "lämnar 100 000 kr. Mellanskillnaden på 20 000 kr" in collapse_whitespace(format_error(error))


def test_a_withdrawn_change_is_resumed_only_while_no_other_is_under_way(story):
    owner = actor_for(story.user)
    first = story.send(story.write("time", ends_on="2020-12-31"))
    submissions.withdraw_application(story.session, actor=owner, application_id=first.id)
    second = story.send(story.write("time", ends_on="2020-10-31"))

    with refused(story.session, "change.under_way"):
        intake.resume_application(story.session, actor=story.actor, application_id=first.id)
    submissions.withdraw_application(story.session, actor=owner, application_id=second.id)
    intake.resume_application(story.session, actor=story.actor, application_id=first.id)

    assert first.state is ApplicationState.REGISTERED
