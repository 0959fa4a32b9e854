"""The board changes or makes a grant that nobody has applied for: as a proposal, or in words that are signed."""

from dataclasses import replace
from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.association.register.domain.records import RecordDirection
from app.association.register.models import Record
from app.decisions.matters.queries import list_unconfirmed
from app.decisions.matters.queries.findings import list_open
from app.decisions.matters.services import audit
from app.devtools.seed_files import one_page_pdf
from app.finance.budget import queries as budgets
from app.funding.agreements.queries import find_agreement
from app.funding.agreements.services import apply_by_letter
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.notifications import list_recipients
from app.funding.applications.queries.doubts import list_doubts
from app.funding.casework.queries.after_decision import list_awaiting_agreement, list_awaiting_letter
from app.funding.initiatives.queries import find_initiative_for_application
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_grants
from app.funding.payments.queries import load_payee
from app.funding.rulings.queries import find_sent_letter
from app.funding.rulings.services.letters import get_decision_and_letter
from app.kernel.core.errors import DomainError
from app.meetings.agenda.queries.items.agenda import list_item_annexes, list_items_about_case
from app.meetings.agenda.services.items.agenda import add_item
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.decision import decision_clauses
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import board, cycle, grants
from tests.factories.changes import Story
from tests.factories.grants import KR, find_last_application, import_grant, read_kronor, sign_in_words
from tests.factories.meetings import create_meeting
from tests.factories.people import create_world
from tests.integration.decisions.matters.sitting import Sitting, hold
from tests.integration.decisions.matters.test_faults_of_other_matters import hold_on_budget
from tests.integration.funding.casework.test_registration import drop, submit
from tests.support.clicks import Visitor

START, CHECK = "/ansokningar/styrelsens-initiativ", "/sammantraden/beslut/kontroll"
MYRAN, BRON, KOMPASSEN = "Aktivitetslots Myran", "Ungdomslots Bron", "Kartläggning Kompassen"
KRONOR = {
    MYRAN: {2016: 240_000, 2017: 60_000},
    BRON: {2016: 300_000, 2017: 90_000},
    KOMPASSEN: {2016: 120_000, 2017: 30_000},
}
ENDS = {MYRAN: "2017-06-30", BRON: "2017-08-31", KOMPASSEN: "2017-09-30"}
EXTENSIONS = [f"förlänga projekttiden för {name} till {day}" for name, day in ENDS.items()]
TOP_UP = f"tilldela {BRON} ytterligare 45 000 kr för 2017 och förlänga insatsen till den 31 maj 2017"


@pytest.fixture
def world(db_session, clock):
    world = create_world(db_session)
    change_settings(db_session, actor=None, charter=replace(get_charter(db_session), appeal_court="Umeå"))
    return world


@pytest.fixture
def running(db_session, world):
    return {name: import_grant(db_session, world, name, kronor) for name, kronor in KRONOR.items()}


def open_form(office, initiative, paragraph):
    return Visitor(office, f"{START}/andring/{initiative.case_id}?paragraf={paragraph.id}")


def confirm(chair):
    return Visitor(chair, "/").follow("Bekräfta beslutet").submit("Bekräfta att det stämmer")


def list_changes(session):
    return session.scalars(select(Application).filter_by(is_board_initiated=True).order_by(Application.id)).all()


def list_held(session, running):
    return [name for name, each in running.items() if list_doubts(session, each.application_ids)]


def read_letter(session, application):
    return get_decision_and_letter(session, application)[1]


def list_incoming(session, application):
    return session.scalars(select(Record).filter_by(case_id=application.case_id, direction=RecordDirection.IN)).all()


def send_letters_alone(visitor, count):
    for _ in range(count):
        visitor.submit("Låt beslutsmeddelandet räcka")
    ticked = [value for value in visitor.page.tree.xpath("//input[@name='row']/@value") if value.startswith("letter")]
    visitor.submit("Skicka och registrera", row=ticked, progress=[])


def name_contacts(office, running):
    for number, initiative in enumerate(running.values()):
        contact = {"given_name": "Rut", "family_name": f"Ek{'e' * number}", "email": f"rut{number}@alvby.example"}
        visitor = Visitor(office, f"/insatser/{initiative.id}").follow("Bjud in en kontakt")
        visitor.page = office.post(visitor.page.request.path, data=visitor.page.form() | contact)
        assert visitor.page.status_code == 303, visitor.page.words


def test_three_extensions_in_one_signed_paragraph_are_carried_out_in_twenty_clicks(
    db_session, world, office, as_user, running
):
    name_contacts(office, running)
    meeting, paragraph = sign_in_words(db_session, world, "Mer tid för tre projekt", *EXTENSIONS)
    assert list_held(db_session, running) == list(ENDS)

    clerk = Visitor(office, "/").follow("Kontrollera beslutet")
    for day in ENDS.values():
        clerk.follow("Ändra enligt paragrafen").submit("Lämna för bekräftelse", ends_on=day)
    assert list_held(db_session, running) == list(ENDS)  # until a second person has read it
    chair = confirm(as_user(world.chair))
    assert list_held(db_session, running) == [BRON, KOMPASSEN]
    chair.submit("Bekräfta att det stämmer").submit("Bekräfta att det stämmer")
    assert {each.ends_on for each in running.values()} == {date(2017, 3, 31)}  # until the letters are sent
    send_letters_alone(clerk.open(f"/sammantraden/{meeting.day.slug}").follow("Efter mötet"), 3)

    assert clerk.clicks + chair.clicks <= 20
    assert {name: str(each.ends_on) for name, each in running.items()} == ENDS
    assert {name: read_kronor(db_session, each) for name, each in running.items()} == KRONOR
    for change, clause in zip(list_changes(db_session), EXTENSIONS, strict=True):
        letter = find_sent_letter(db_session, change.id).file_version.data
        assert (change.paragraph_label, letter["beslut"]) == (f"§ {paragraph.number}", [clause])
        assert [word for word in ("ansök", *ENDS) if word in str(letter)] == [change.name]
        assert list_incoming(db_session, change) == []
    assert audit.list_findings(db_session) == list_open(db_session) == []
    assert list_awaiting_letter(db_session) == list_awaiting_agreement(db_session) == []


def test_three_extensions_are_proposed_from_the_agenda_in_ten_clicks(db_session, world, office, running, outbox):
    name_contacts(office, running)
    meeting, sent = create_meeting(db_session, world), len(outbox())
    clerk = Visitor(office, f"/sammantraden/{meeting.day.slug}/dagordning")

    for name, day in ENDS.items():
        clerk.follow("Föreslå ett beslut utan ansökan").follow(name)
        clerk.submit("Spara förslaget", ends_on=day, reason="Personal har saknats")

    assert clerk.clicks <= 10
    assert len(outbox()) == sent
    for change in list_changes(db_session):
        (item,) = list_items_about_case(db_session, change.case_id)
        assert (item.meeting, item.heading) == (meeting, f"Förlängning, {change.name}")
        assert "ansök" not in f"{item.background} {item.ruling}".lower()
        assert "Personal har saknats." in item.background
        assert list(list_item_annexes(db_session, item)) == []
    grants.hold_and_sign(db_session, world, meeting)
    send_letters_alone(clerk.open(f"/sammantraden/{meeting.day.slug}/efter"), 3)
    assert {name: str(each.ends_on) for name, each in running.items()} == ENDS
    assert audit.list_findings(db_session) == []


def add_beside_budget(session, world, clause):
    """Sign a § that adopts the budget for 2018, and has one more att-sats."""
    budget, meeting = hold_on_budget(session, world)
    case_id = budgets.find_budget_year(session, 2018).case_id
    paragraph = next(row for row in cycle.load_minutes_facts(session, meeting).paragraphs if row.case_id == case_id)
    decision_clauses.add_clause(
        session, actor=cycle.office(world), meeting=meeting, paragraph_id=paragraph.id, clause=clause
    )
    cycle.read_every_decision(session, world, meeting)
    cycle.freeze_and_sign(session, world, meeting)
    return budget


def test_an_early_end_beside_the_budget_returns_the_later_years_money(db_session, world, office, as_user):
    kronor = {2017: 247_500, 2018: 600_000}
    stegen = import_grant(db_session, world, "Stegen vidare", kronor, date(2017, 1, 1), date(2018, 12, 31))
    clause = "avsluta Stegen vidare den 31 december 2017 och inte betala ut medlen för 2018"
    budget = add_beside_budget(db_session, world, clause)
    assert budget.adopted_by_id
    assert list_doubts(db_session, stegen.application_ids)

    clerk = Visitor(office, "/").follow("Kontrollera beslutet").follow("Ändra enligt paragrafen")
    clerk.submit("Lämna för bekräftelse", ends_on="2017-12-31", ore_2018_1="0")
    assert read_kronor(db_session, stegen) == kronor
    confirm(as_user(world.chair))
    change = find_last_application(db_session)
    clerk.open(f"/ansokningar/{change.id}/beslutsmeddelande").submit("Låt beslutsmeddelandet räcka")
    clerk.submit("Registrera brevet")

    assert (change.topic, change.granted_ore) == (Topic.END, -600_000 * KR)
    assert (read_kronor(db_session, stegen), stegen.ends_on) == ({2017: 247_500}, date(2017, 12, 31))
    assert read_letter(db_session, change)["beslut"] == [clause]
    assert audit.list_findings(db_session) == []


def test_no_continuation_is_closed_with_a_note_for_each_grant(db_session, world, office, running):
    add_beside_budget(db_session, world, f"inte bevilja fortsatta medel för 2018 till {MYRAN} och {BRON}")
    assert list_held(db_session, running) == [MYRAN, BRON]

    clerk = Visitor(office, CHECK)
    for name in (MYRAN, BRON):
        clerk.follow(name).submit("Avsluta med anteckningen", note="Inget ändras.")

    assert audit.list_findings(db_session) == list_changes(db_session) == list_awaiting_letter(db_session) == []
    assert {name: read_kronor(db_session, each) for name, each in running.items()} == KRONOR


def test_a_top_up_adds_its_amount_once_and_needs_an_agreement(db_session, world, office, as_user, running):
    _, paragraph = sign_in_words(db_session, world, "Mer pengar", TOP_UP)
    clerk = Visitor(office, f"/insatser/{running[BRON].id}").follow("Ändra enligt paragrafen").follow("Mer pengar")

    clerk.submit("Lämna för bekräftelse", ends_on="2017-05-31", ore_2017_1="135 000")
    confirm(as_user(world.chair))

    change = find_last_application(db_session)
    assert (change.granted_ore, change.paragraph_label) == (45_000 * KR, f"§ {paragraph.number}")
    assert list_incoming(db_session, change) == []
    assert [row.application_id for row in list_awaiting_agreement(db_session)] == [change.id]
    assert office.post(f"/ansokningar/{change.id}/beslutsmeddelande/val", follow_redirects=True).status_code < 500
    assert not change.letter_suffices
    names = {"owner_signatory": "Rut Ek", "our_signatory": "Maj Ek"}
    agreement = clerk.open(f"/ansokningar/{change.id}/overenskommelse").page
    assert "enligt ansökan" not in agreement.words
    grants.sign_agreement(db_session, world, change, **names)
    assert read_kronor(db_session, running[BRON]) == {2016: 300_000, 2017: 135_000}
    assert running[BRON].ends_on == date(2017, 5, 31)


@pytest.mark.parametrize(
    ("typed", "field"),
    [
        ({"ends_on": "2017-06-30", "ore_2017_1": "135 000"}, "ends_on"),
        ({"ore_2017_1": "135 000"}, "ends_on"),  # the new end is forgotten
        ({"ends_on": "2017-05-31", "ore_2017_1": "45 000"}, None),  # only the increase is typed
        ({"ends_on": "2017-05-31", "ore_2017_1": "153 000"}, None),
        ({"ends_on": "2017-05-31"}, None),
        ({"ends_on": "2017-05-31", "ore_2017_1": "135 000", "clause_positions": []}, "clause_positions"),
    ],
)
def test_values_that_the_words_do_not_have_are_refused(db_session, world, office, running, typed, field):
    _, paragraph = sign_in_words(db_session, world, "Mer pengar", TOP_UP)

    clerk = open_form(office, running[BRON], paragraph).submit("Lämna för bekräftelse", **typed)

    assert list_changes(db_session) == list_unconfirmed(db_session) == []
    assert clerk.page.status_code == 422
    assert field is None or clerk.page.tree.xpath(f"//a[starts-with(@href, '#{field}')]")


CUT = f"minska medlen till {BRON} för 2017 med 20 000 kr"


@pytest.mark.parametrize(
    ("clause", "right", "slips"),
    [
        (CUT, "70 000", ["20 000", "110 000"]),
        (f"minska medlen till {BRON} för 2017 till 20 000 kr", "20 000", ["70 000"]),
        (f"höja medlen till {BRON} för 2017 med högst 20 000 kr", "110 000", ["20 000", "70 000"]),
        (f"tilldela {BRON} ytterligare medel om 20 000 kr", "110 000", ["20 000"]),
    ],
)
def test_a_difference_is_not_taken_for_the_new_amount(db_session, world, office, running, clause, right, slips):
    _, paragraph = sign_in_words(db_session, world, "Andra medel", clause)

    for typed in slips:
        open_form(office, running[BRON], paragraph).submit("Lämna för bekräftelse", ore_2017_1=typed)
        assert list_changes(db_session) == []
    open_form(office, running[BRON], paragraph).submit("Lämna för bekräftelse", ore_2017_1=right)

    assert len(list_changes(db_session)) == 1


def test_the_same_words_change_the_money_once_and_again_only_by_a_rattelse(db_session, world, office, as_user, running):
    name_contacts(office, running)
    meeting, paragraph = sign_in_words(db_session, world, "Mindre medel", CUT)

    def carry_out(typed):
        clerk = open_form(office, running[BRON], paragraph).submit("Lämna för bekräftelse", ore_2017_1=typed)
        if clerk.page.status_code != 422:
            confirm(as_user(world.chair))
            send_letters_alone(clerk.open(f"/sammantraden/{meeting.day.slug}/efter"), 1)
        return read_kronor(db_session, running[BRON])[2017]

    assert [carry_out("70 000"), carry_out("50 000")] == [70_000, 70_000]
    grants.correct_words(db_session, world, meeting, paragraph, "20 000", "25 000")
    assert [carry_out("45 000"), carry_out("65 000")] == [70_000, 65_000]


def test_each_grant_gets_its_own_day_from_one_att_sats(db_session, world, office, running):
    clause = f"förlänga {MYRAN} till 2017-06-30, {BRON} till 2017-08-31 och {KOMPASSEN} till den 30 september 2017"
    _, paragraph = sign_in_words(db_session, world, "Mer tid", clause)

    for name, right_day in ENDS.items():
        for day in [*sorted({*ENDS.values(), "2017-07-30"} - {right_day}), right_day]:
            open_form(office, running[name], paragraph).submit("Lämna för bekräftelse", ends_on=day)

    assert {change.name: str(change.ends_on) for change in list_changes(db_session)} == ENDS


def test_the_letter_after_a_rattelse_words_the_decision_from_the_start(db_session, world, office, as_user, running):
    name_contacts(office, running)
    clause = f"förlänga {BRON} till 2017-08-31 och {MYRAN} till 2017-06-30"
    meeting, paragraph = sign_in_words(db_session, world, "Mer tid", clause)

    for day in ("2017-08-31", "2017-07-31"):
        if day not in clause:
            grants.correct_words(db_session, world, meeting, paragraph, "2017-08-31", day)
        clerk = open_form(office, running[BRON], paragraph).submit("Lämna för bekräftelse", ends_on=day)
        confirm(as_user(world.chair))
        send_letters_alone(clerk.open(f"/sammantraden/{meeting.day.slug}/efter"), 1)

    first, second = list_changes(db_session)
    letter = find_sent_letter(db_session, second.id).file_version.data
    assert running[BRON].ends_on == date(2017, 7, 31)
    assert first.case_number in letter["inledning"]
    assert letter["beslut"][0].startswith("förlänga")
    assert ("31 mars" in letter["beslut"][0], "31 juli" in letter["beslut"][0]) == (True, True)


def test_the_board_gives_more_time_than_the_office_proposed(db_session, world, office, running):
    meeting = create_meeting(db_session, world)
    Visitor(office, f"{START}/andring/{running[BRON].case_id}").submit("Spara", ends_on="2017-06-30", reason="Tid.")
    change = find_last_application(db_session)

    board.summon_and_open(db_session, world, meeting)
    board.enter_ruling(db_session, world, change, DecisionKind.GRANT, ends_on=date(2017, 8, 31))
    board.close_and_attest(db_session, world, meeting)
    grants.sign_agreement(db_session, world, change, owner_signatory="Rut Ek", our_signatory="Maj Ek")

    assert running[BRON].ends_on == date(2017, 8, 31)
    assert audit.list_findings(db_session) == []


def test_an_unconfirmed_change_is_replaced_or_removed_by_the_same_form(db_session, world, office, as_user, running):
    _, paragraph = sign_in_words(db_session, world, "Mer tid", f"förlänga {BRON} med tre månader och {MYRAN} med två")
    open_form(office, running[KOMPASSEN], paragraph).submit("Lämna", ends_on="2017-06-30")
    wrong = find_last_application(db_session)
    Visitor(office, f"{START}/{wrong.case_id}").submit("Avskriv ärendet")
    open_form(office, running[BRON], paragraph).submit("Lämna", ends_on="2017-05-31", ore_2017_1="99 000")
    change, (first,) = find_last_application(db_session), [row.id for row in list_unconfirmed(db_session)]
    stale = Visitor(as_user(world.chair), "/").follow("Bekräfta beslutet")

    clerk = Visitor(office, CHECK).follow(BRON).follow("Visa ändringen").follow("Rätta eller ta bort")
    clerk.submit("Lämna för bekräftelse", ends_on="2017-06-30", ore_2017_1="90 000")
    stale.submit("Bekräfta att det stämmer")
    assert change.outcome is None
    assert [row.id for row in list_unconfirmed(db_session)] != [first]
    stale.submit("Bekräfta att det stämmer")

    assert wrong.state is ApplicationState.DISMISSED
    assert list_changes(db_session) == [wrong, change]
    assert (change.topic, change.ends_on, change.granted_ore) == (Topic.TIME, date(2017, 6, 30), 0)
    assert [name for name in KRONOR if name in str(read_letter(db_session, change))] == [BRON]
    assert list_held(db_session, running) == [MYRAN]


def test_a_proposal_is_corrected_and_its_item_follows(db_session, world, office, running):
    meeting = create_meeting(db_session, world)
    clerk = Visitor(office, f"/insatser/{running[BRON].id}").follow("Föreslå en ändring")
    clerk.submit("Spara förslaget", ends_on="2017-06-30", reason="Mer tid behövs.")
    change = find_last_application(db_session)

    clerk.follow("Rätta eller ta bort").submit("Spara förslaget", ends_on="2017-03-31", ore_2017_1="70 000")

    (item,) = list_items_about_case(db_session, change.case_id)
    assert (change.topic, item.heading, change.case.heading) == (Topic.REDUCTION, change.heading, change.heading)
    grants.hold_and_sign(db_session, world, meeting)
    assert (change.granted_ore, change.ends_on) == (-20_000 * KR, date(2017, 3, 31))
    Visitor(office, f"{START}/{change.case_id}").submit("Spara förslaget", ore_2017_1="60 000")
    assert change.applied_ore == -20_000 * KR


def test_a_proposal_that_falls_is_closed_and_the_owner_gets_no_letter(db_session, world, office, running):
    meeting = create_meeting(db_session, world)
    Visitor(office, f"{START}/andring/{running[BRON].case_id}").submit("Spara", ends_on="2017-06-30", reason="Tid.")
    change = find_last_application(db_session)

    board.summon_and_open(db_session, world, meeting)
    ruling = board.enter_ruling(db_session, world, change, DecisionKind.REJECT, reasons="Behövs inte.").ruling
    board.close_and_attest(db_session, world, meeting)

    assert ruling.clauses[0] == f"avslå förslaget om förlängning av insatsen {BRON}"
    assert (change.state, running[BRON].ends_on) == (ApplicationState.CLOSED, date(2017, 3, 31))
    assert list_awaiting_letter(db_session) == []


def test_a_proposal_needs_a_reason(db_session, world, office, running):
    create_meeting(db_session, world)

    clerk = Visitor(office, f"{START}/andring/{running[BRON].case_id}").submit("Spara", ends_on="2017-06-30")

    assert (clerk.page.tree.xpath("//*[@aria-invalid='true']/@name"), list_changes(db_session)) == (["reason"], [])


def test_the_owner_learns_of_a_proposal_only_when_it_is_decided(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    change = story.propose(ore_2020_1="100 000")
    page = f"/ansokningar/{change.id}"

    def is_known():
        links = [story.owner.get(url).tree.xpath("//a/@href") for url in ("/", f"/insatser/{story.initiative.id}")]
        is_linked = any(href.startswith(page) for hrefs in links for href in hrefs)
        return is_linked, story.owner.get(page).status_code, [row.email for row in list_recipients(db_session, change)]

    assert is_known() == (False, 404, [])
    assert story.owner.post(f"{page}/aterta").status_code == 404
    story.decide(change)
    assert is_known() == (True, 200, ["fatima@medlefors.example"])


NEW = {
    "organisation": "Älvsta folkhögskola",
    "contact_name": "Rut Ek",
    "contact_email": "rut@alvsta.example",
    "name": "Träffpunkt Vega",
    "in_short": "En öppen mötesplats",
    "starts_on": "2017-04-01",
    "ends_on": "2017-12-31",
    "ore_2017": "180 000",
    "direction": "individual",
}


@pytest.mark.parametrize("is_signed", [False, True])
def test_a_new_grant_needs_a_purpose_and_an_agreement_but_no_file(db_session, world, office, as_user, is_signed):
    if is_signed:
        sign_in_words(db_session, world, "Ny mötesplats", "avsätta 180 000 kr till en mötesplats")
    else:
        meeting = create_meeting(db_session, world)
    clerk = Visitor(office, START).follow("Föreslå en ny insats")
    if is_signed:
        clerk.follow("Välj den justerade paragrafen").follow("Ny mötesplats")
    label = "Lämna för bekräftelse" if is_signed else "Spara förslaget"
    clerk.submit(label, **NEW)
    assert list_changes(db_session) == []

    clerk.submit(label, purposes=clerk.page.tree.xpath("//input[@name='purposes']/@value")[:1])
    confirm(as_user(world.chair)) if is_signed else grants.hold_and_sign(db_session, world, meeting)

    (grant,) = list_changes(db_session)
    assert find_initiative_for_application(db_session, grant.id) is None
    assert "ansök" not in str(read_letter(db_session, grant))
    agreement = grants.sign_agreement(db_session, world, grant, owner_signatory="Rut Ek", our_signatory="Maj Ek")
    assert ("enligt ansökan" in str(agreement.file_version.data), agreement.file_version.data["bilaga"]) == (False, "")
    initiative = find_initiative_for_application(db_session, grant.id)
    assert (initiative.owner, read_kronor(db_session, initiative)) == ("Älvsta folkhögskola", {2017: 180_000})
    assert load_payee(db_session, initiative).giros == ()
    assert list_incoming(db_session, grant)[0].content == "Undertecknad överenskommelse"
    assert audit.list_findings(db_session) == []


def test_the_signed_agreements_own_clause_stands_beside_the_choice(db_session, world, office):
    change_settings(db_session, actor=None, charter=replace(get_charter(db_session), clauses_changes="Allt på papper."))
    first = board.create_decided_application(db_session, world)
    grants.sign_agreement(db_session, world, first, our_signatory="Maj Ek")
    change_settings(
        db_session, actor=None, charter=replace(get_charter(db_session), clauses_changes="Ett brev räcker.")
    )
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    Visitor(office, f"{START}/andring/{first.case_id}").submit("Spara", ends_on="2021-06-30", reason="Tid.")
    grants.hold_and_sign(db_session, world, meeting)
    change = find_last_application(db_session)

    clerk = Visitor(office, f"/ansokningar/{change.id}/overenskommelse")
    assert ("Allt på papper." in clerk.page.words.partition("Låt besluts")[0], change.letter_suffices) == (True, False)
    clerk.submit("Låt beslutsmeddelandet räcka").submit("Skriv en ny överenskommelse ändå").submit("Skicka till")

    initiative = find_initiative_for_application(db_session, first.id)
    office.post(f"/ansokningar/{change.id}/beslutsmeddelande/val")  # the letter has promised an agreement
    assert (change.letter_suffices, change.state, initiative.ends_on) == (
        False,
        ApplicationState.DECIDED,
        first.ends_on,
    )


def test_a_real_meetings_decisions_reach_the_ledger_and_the_letters(db_session, world, office, as_user, running):
    """A budget that ends two grants, three extensions with a slip, a grant agreed by e-mail, and a refusal."""
    ended = [import_grant(db_session, world, name, {2017: 10_000}) for name in ("Håll takten", "Gruppen Vinga")]
    budget, meeting = hold_on_budget(db_session, world)
    about = {"actor": cycle.office(world), "meeting": meeting}
    last = cycle.load_minutes_facts(db_session, meeting).paragraphs[-2]
    by_mail = "protokollföra per capsulambeslutet den 10 februari att bevilja Älvsta folkhögskola 180 000 kr"
    clauses_by_heading = {
        None: ["inte bevilja fortsatta medel för 2018 till projekten Håll takten och Gruppen Vinga"],
        "Förlängning av projekttiden för tre projekt": [*EXTENSIONS[:2], EXTENSIONS[2].replace("09-30", "06-31")],
        "Utvecklingsmedel till en mötesplats": [by_mail],
        "Ansökan om en mötesplats för nyanlända": [],
    }
    ids = [next(row.id for row in cycle.load_minutes_facts(db_session, meeting).paragraphs if row.case_id)]
    for heading, clauses in clauses_by_heading.items():
        if heading:
            last = paragraph_edits.add_paragraph(db_session, heading=heading, after_id=last.id, **about)
            ids.append(last.id)
        for clause in clauses:
            decision_clauses.add_clause(db_session, paragraph_id=ids[-1], clause=clause, **about)
    applied = []
    for paragraph_id, name, ruling in (
        (ids[2], "Träffpunkt Vega", {"ruling_verdict": "adopt", "ruling_ore_2017_0": "180 000"}),
        (ids[3], "Mötesplats Norr", {"ruling_verdict": "reject", "ruling_reasons": "Medlen räcker inte."}),
    ):
        address = drop(office, one_page_pdf(name), query=f"?paragraf={paragraph_id}")
        submit(office, address, NEW | {"name": name, "received_on": "2017-02-01"}, do="register")
        applied.append(find_last_application(db_session))
        Sitting(db_session, world, office, meeting, applied[-1].case_id).save(**ruling)
    cycle.read_every_decision(db_session, world, meeting)
    cycle.freeze_and_sign(db_session, world, meeting)
    extending = db_session.get_one(Paragraph, ids[1])

    clerk = Visitor(office, CHECK)
    for initiative in ended:
        clerk.follow(initiative.name).submit("Avsluta med anteckningen", note="Inget ändras.")
    for name, day in (ENDS | {KOMPASSEN: "2017-06-30"}).items():
        clerk.open(CHECK).follow(name).follow("Ändra enligt paragrafen").submit("Lämna för bekräftelse", ends_on=day)
    assert [change.name for change in list_changes(db_session)] == [MYRAN, BRON]  # 31 June is refused
    grants.correct_words(db_session, world, meeting, extending, "2017-06-31", "2017-06-30")
    clerk.open(CHECK).follow(KOMPASSEN).follow("Ändra enligt").submit("Lämna för bekräftelse", ends_on="2017-06-30")
    confirm(as_user(world.chair)).submit("Bekräfta att det stämmer").submit("Bekräfta att det stämmer")
    for application in (*list_changes(db_session), *applied):
        clerk.open(f"/ansokningar/{application.id}/beslutsmeddelande")
        if application.topic:
            clerk.submit("Låt beslutsmeddelandet räcka")
        clerk.submit("Registrera brevet" if application.topic else "Skicka till")

    assert budget.adopted_by_id
    assert {name: str(each.ends_on) for name, each in running.items()} == ENDS | {KOMPASSEN: "2017-06-30"}
    imported = 60_000 + 90_000 + 30_000 + 2 * 10_000
    assert read_grants(db_session).by_year(Measure.GRANTED) == {2016: 660_000 * KR, 2017: (imported + 180_000) * KR}
    *extended, granted, refused = (
        find_sent_letter(db_session, each.id).file_version.data for each in (*list_changes(db_session), *applied)
    )
    assert [letter["beslut"] for letter in extended] == [
        [clause] for clause in (*EXTENSIONS[:2], EXTENSIONS[2].replace("09-30", "06-30"))
    ]
    assert (granted["beslut"][-1], granted["summa"].split()) == (by_mail, ["180", "000", "kr"])
    assert granted["beslutet"].split() == ["den", "24", "februari", "2017,", "§", str(extending.number + 1)]
    assert (applied[1].granted_ore, refused["summa"], bool(refused["overklagande"])) == (0, "", True)
    assert audit.list_findings(db_session) == list_open(db_session) == list_awaiting_letter(db_session) == []


def test_a_removed_proposal_leaves_its_agenda(db_session, world, office, running):
    create_meeting(db_session, world)
    clerk = Visitor(office, f"/insatser/{running[BRON].id}").follow("Föreslå en ändring")
    clerk.submit("Spara förslaget", ends_on="2017-06-30", reason="Mer tid behövs.")
    change = find_last_application(db_session)
    assert change.state is ApplicationState.ON_AGENDA

    Visitor(office, f"{START}/{change.case_id}").submit("Avskriv ärendet")

    assert (change.state, list(list_items_about_case(db_session, change.case_id))) == (ApplicationState.DISMISSED, [])


def test_one_att_sats_gives_two_grants_more_money_and_no_new_day(db_session, world, office, running):
    _, paragraph = sign_in_words(db_session, world, "Mer pengar", f"ge {BRON} 10 000 kr och {MYRAN} 5 000 kr till")

    open_form(office, running[BRON], paragraph).submit("Lämna för bekräftelse", ore_2017_1="100 000")

    assert [(change.name, change.applied_ore) for change in list_changes(db_session)] == [(BRON, 10_000 * KR)]


@pytest.fixture
def extension(db_session, world, office, running):
    meeting = create_meeting(db_session, world)
    Visitor(office, f"{START}/andring/{running[BRON].case_id}").submit("Spara", ends_on="2017-06-30", reason="Tid.")
    grants.hold_and_sign(db_session, world, meeting)
    return find_last_application(db_session)


def test_choosing_the_letter_voids_a_drafted_agreement(db_session, office, extension):
    clerk = Visitor(office, f"/ansokningar/{extension.id}/overenskommelse").submit("Spara")
    assert find_agreement(db_session, extension.id) is not None

    clerk.open(f"/ansokningar/{extension.id}/overenskommelse").submit("Låt beslutsmeddelandet räcka")

    assert (extension.letter_suffices, find_agreement(db_session, extension.id)) == (True, None)


def test_the_letter_waits_while_a_new_decision_on_the_change_awaits_signatures(db_session, world, office, extension):
    Visitor(office, f"/ansokningar/{extension.id}/beslutsmeddelande").submit("Låt beslutsmeddelandet räcka")
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    add_item(db_session, actor=cycle.office(world), meeting=meeting, heading="Omprövning", case_id=extension.case_id)
    sitting = Sitting(db_session, world, office, hold(db_session, world, meeting), extension.case_id)
    sitting.save("", ruling_verdict="reject", ruling_reasons="Tiden behövs inte.")
    sitting.lock()

    with pytest.raises(DomainError, match=r"decision\.awaits_signatures"):
        apply_by_letter(db_session, cycle.office(world), extension)
