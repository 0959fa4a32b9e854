"""Delegated decisions, urgent ones and those per capsulam on a pending matter, through the pages."""

from datetime import time, timedelta

import pytest
from sqlalchemy import func, select, text

from app.association.organisation.models import Setting
from app.decisions.delegated.models import DelegatedDecision
from app.decisions.matters.queries.between_meetings import map_settled
from app.decisions.matters.services.audit import list_findings
from app.decisions.per_capsulam.domain import PcState
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.finance.budget.queries import find_budget_year
from app.funding.agreements.documents import get_agreement_context
from app.funding.applications.domain.states import ApplicationOutcome, ApplicationState, Stance
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_grants
from app.funding.preparation.services.opinions import rounds
from app.funding.rulings.services import frame, letters
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import audit_log
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes.services import access
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting
from tests.conftest import NOON
from tests.factories import board, cycle
from tests.factories.meetings import send_summons
from tests.factories.people import PASSWORD
from tests.integration.decisions.matters.office import Office, create_association
from tests.integration.decisions.matters.sitting import KR, Sitting, grant
from tests.integration.decisions.matters.test_faults_of_other_matters import hold_on_budget, hold_on_report
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation, get_latest_round
from tests.support import snapshots
from tests.support.second_factor import build_signing_credentials
from tests.support.snapshots import snapshot

DELEGATION, QUESTION = "/delegationsbeslut/nytt", "/per-capsulam/ny"
ERRORS = "//*[contains(@class, 'error-summary') or contains(@class, 'field-error')]"
REJECT = {"ruling_verdict": "reject", "ruling_reasons": "Ramen är förbrukad."}


@snapshot
def place_application(session, world):
    """Return an application for 600 000 kr, and the meeting whose agenda it is on."""
    session.add(Setting(name="per_capsulam", value=True, changed_at=clock.now()))
    application = board.create_ready_application(session, world)
    return application, board.place_on_agenda(session, world, application)


@pytest.fixture
def placed(db_session, world):
    return place_application(db_session, world)


def choose_case(office, address, case_id, person_id=0):
    """Send the form with a pending matter's case, and return it as it comes back with its fields."""
    typed = {"heading": "Vägen vidare", "case_id": case_id, "do": "save"}
    if address == DELEGATION:
        typed |= {"decided_on": str(clock.today()), "decided_by_id": person_id, "ground": "Punkt 3.2"}
    else:
        typed |= {"reason": "Besked behövs nu.", "deadline": "2017-02-22", "considered": "y"}
    page = office.post(address, data=office.get(address).form() | typed)
    return read_offered_form(page)


def read_offered_form(page):
    assert (page.status_code, page.tree.xpath(ERRORS)) == (422, [])
    assert "Nästa steg: ange beslutet" in page.words
    return page.form() | {"do": "save"}


def count_rows(session, model):
    return session.scalar(select(func.count()).select_from(model))


def is_on_agenda(session, application, meeting):
    return agenda_queries.find_item_about_case(session, meeting_id=meeting.id, case_id=application.case_id) is not None


def read(client, address):
    return " ".join(client.get(address).words.split())


def open_meeting(session, world, meeting):
    meeting = board.summon_and_open(session, world, meeting)
    cycle.read_every_decision(session, world, meeting)
    return meeting


def list_warned(session, world, office, placed, warning):
    """Hold the meeting, and tell whether the application's page, the §, the chair and the lock have a warning."""
    application, meeting = placed
    sitting = Sitting(session, world, office, open_meeting(session, world, meeting), application.case_id)
    access.set_current_paragraph(session, actor=None, meeting=sitting.meeting, paragraph_id=sitting.paragraph.id)
    addresses = (f"/ansokningar/{application.id}", sitting.opened, f"{sitting.home}/motet/led")
    pages = [read(office, address) for address in addresses]
    close_meeting(session, actor=cycle.office(world), meeting=sitting.meeting, closed_at=time(14))
    return [warning in page for page in (*pages, read(office, f"{sitting.home}/las"))]


def says(page, code):
    return page.status_code == 422 and format_error(DomainError(code)) in page.words


def test_a_delegated_grant_reaches_the_letter_and_the_ledger(db_session, world, placed, office):
    application, meeting = placed
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)
    assert "ruling_verdict" not in form
    assert "".join(form["ruling_ore_2017_0"].split()) == "150000"
    assert says(office.post(DELEGATION, data=form | grant(1) | {"clauses-0": "bevilja mer"}), "matter.own_clauses")

    assert office.post(DELEGATION, data=form | grant(22_500)).status_code == 303

    assert (application.granted_ore, application.paragraph_label) == (90_000 * KR, "Delegationsbeslut 1/2017")
    assert read_grants(db_session).total(Measure.GRANTED) == 90_000 * KR
    assert not is_on_agenda(db_session, application, meeting)
    letter = letters.send_letter(db_session, actor=cycle.office(world), application_id=application.id).file_version.data
    assert letter["beslut_inledning"] == f"Förbundschef {world.director.person.name} beslutar"
    assert letter["beslut"] == db_session.scalars(select(DelegatedDecision)).one().clauses
    assert list_findings(db_session) == []
    assert "Delegationsbeslut 1/2017" in office.get(f"/ansokningar/{application.id}").words
    db_session.execute(text("UPDATE application_decision SET conditions = 'Tillagt i efterhand'"))
    db_session.expire_all()
    assert [finding.invariant for finding in list_findings(db_session)] == ["I1"]


def test_a_decision_that_does_not_settle_the_matter_says_so(db_session, world, placed, office):
    application, meeting = placed
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)
    form["clauses-0"] = "inhämta ett yttrande"
    assert office.post(DELEGATION, data=form).status_code == 422

    registered = office.post(DELEGATION, data=form | {"ruling_verdict": "none"})

    assert (application.state, application.granted_ore) == (ApplicationState.ON_AGENDA, None)
    assert is_on_agenda(db_session, application, meeting)
    assert list_findings(db_session) == []
    page = f"/ansokningar/{application.id}"
    assert "Delegationsbeslut 1/2017, ”Vägen vidare”, fattades den" in read(office, page)
    assert office.get(page).tree.xpath("//a[. = 'Läs beslutet']/@href") == [registered.location]


def test_a_ruling_that_was_entered_for_another_case_is_asked_for_again(world, placed, office):
    application, _ = placed
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)

    page = office.post(DELEGATION, data=form | grant(1) | {"ruled_case_id": application.case_id + 1})

    assert (page.status_code, application.granted_ore) == (422, None)
    assert "ruling_verdict" not in page.form()


def test_only_the_board_and_the_office_can_be_delegates(db_session, world, placed, office):
    application, _ = placed
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)

    page = office.post(DELEGATION, data=form | grant(22_500) | {"decided_by_id": world.group_users[0].person_id})

    assert (page.status_code, page.tree.xpath('//select[@aria-invalid="true"]/@name')) == (422, ["decided_by_id"])
    assert (count_rows(db_session, DelegatedDecision), application.granted_ore) == (0, None)


@pytest.mark.sqlite_only
def test_a_budget_is_decided_only_at_a_meeting(db_session, clock, new_client):
    machine = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()
    db_session.add(Setting(name="per_capsulam", value=True, changed_at=NOON))
    machine.do("propose_budget")
    office, case_id = machine.get_writer(0), machine.cases[-1].case_id

    for address in (DELEGATION, QUESTION):
        form = choose_case(office, address, case_id, machine.world.director.person_id)
        assert says(office.post(address, data=form | {"ruling_verdict": "adopt"}), "authority.needs_meeting")

    assert machine.find_budget().decided_on is None


def ask(session, office, application, **ruling):
    assert office.post(QUESTION, data=choose_case(office, QUESTION, application.case_id) | ruling).status_code == 303
    question = session.scalars(select(PerCapsulamDecision)).one()
    return question, f"/per-capsulam/{question.id}"


def send(office, address):
    return office.post(f"{address}/skicka", data=office.get(f"{address}/skicka").form() | {"nobody_recused": "y"})


def answer(session, as_user, address, users, matter="yes"):
    for user in users:
        answers = {"form": "yes", "matter": matter} | build_signing_credentials(session, user, PASSWORD)
        assert as_user(user).post(f"{address}/svara", data=answers).status_code == 303


def test_a_rejection_per_capsulam_settles_the_application(db_session, world, placed, office, as_user):
    application, meeting = placed
    question, address = ask(db_session, office, application, **grant(22_500))
    draft = office.get(f"{address}/andra").form()
    assert (draft["ruling_verdict"], "".join(draft["ruling_ore_2017_0"].split())) == ("adopt", "22500")
    assert office.post(f"{address}/andra", data=draft | REJECT | {"do": "save"}).status_code == 303
    assert send(office, address).status_code == 303

    answer(db_session, as_user, address, world.board_users[:4])
    assert application.outcome is None
    assert "formen" not in " ".join(entry.sentence for entry in audit_log.list_entries(db_session, question))
    answer(db_session, as_user, address, world.board_users[4:5])

    assert (application.outcome, application.granted_ore) == (ApplicationOutcome.REJECTED, 0)
    assert application.paragraph_label == "Per capsulam 1/2017"
    assert "genom Per capsulam 1/2017" in map_settled(db_session, [application.case.number])[application.case.number]
    assert not is_on_agenda(db_session, application, meeting)
    assert list_findings(db_session) == []


def test_a_proposal_that_falls_leaves_the_application_on_the_agenda(db_session, world, placed, office, as_user):
    application, meeting = placed
    question, address = ask(db_session, office, application, **grant(22_500))
    send(office, address)

    answer(db_session, as_user, address, world.board_users[:5], matter="no")

    assert (question.state, question.carried, application.granted_ore) == (PcState.DECIDED, False, None)
    assert list_findings(db_session) == []
    assert is_on_agenda(db_session, application, meeting)
    warning = "Styrelsen röstade ned förslaget i Per capsulam 1/2017, ”Vägen vidare”"
    assert list_warned(db_session, world, office, placed, warning) == [True] * 4


def test_a_question_ends_without_a_decision_when_a_meeting_has_begun(db_session, world, placed, office, as_user):
    application, meeting = placed
    question, address = ask(db_session, office, application, **REJECT)
    send(office, address)
    answer(db_session, as_user, address, world.board_users[:4])
    open_meeting(db_session, world, meeting)

    answer(db_session, as_user, address, world.board_users[4:5])

    assert (question.state, question.number, application.outcome) == (PcState.STOPPED, None, None)
    assert "”Vägen vidare” avslutades utan beslut." in read(office, f"/ansokningar/{application.id}")


def test_a_draft_in_words_alone_is_not_sent_on_a_pending_matter(db_session, placed, office):
    question, address = ask(db_session, office, placed[0], ruling_verdict="none", **{"clauses-0": "avslå ansökan"})
    question.leaves_matter = False  # as releases 1-3 stored a draft

    assert (send(office, address).status_code, question.state) == (422, PcState.DRAFT)


def test_a_draft_gets_its_ruling_when_it_is_moved_to_a_pending_matter(db_session, placed, office):
    typed = {"heading": "Fråga", "reason": "Bråttom.", "deadline": "2017-02-22", "considered": "y", "do": "save"}
    office.post(QUESTION, data=office.get(QUESTION).form() | typed)
    question = db_session.scalars(select(PerCapsulamDecision)).one()
    address = f"/per-capsulam/{question.id}/andra"
    moved = office.get(address).form() | {"case_id": placed[0].case_id, "do": "save"}

    saved = office.post(address, data=read_offered_form(office.post(address, data=moved)) | grant(22_500))

    assert saved.status_code == 303, saved.words
    assert question.ruling["terms"]["ore_2017_0"] == 22_500 * KR


def test_an_open_question_is_shown_wherever_the_matter_is_handled(db_session, world, placed, office, as_user):
    _, address = ask(db_session, office, placed[0], **REJECT)
    page, warning = f"/ansokningar/{placed[0].id}", "”Vägen vidare” väntar på styrelsens svar"
    assert "per capsulam" not in read(office, page)
    send(office, address)

    assert warning not in read(as_user(world.group_users[0]), page)
    assert list_warned(db_session, world, office, placed, warning) == [True] * 4


@pytest.mark.parametrize("kind", ["delegated", "urgent"])
def test_nobody_decides_for_the_board_while_it_is_being_asked(db_session, world, placed, office, kind):
    application, _ = placed
    question, address = ask(db_session, office, application, **REJECT)
    send(office, address)
    form = choose_case(office, DELEGATION, application.case_id, world.chair.person_id)
    form |= grant(22_500) | {"kind": kind, "urgency": "Kursen börjar."}

    assert says(office.post(DELEGATION, data=form), "authority.board_is_asked")
    assert (question.state, count_rows(db_session, DelegatedDecision)) == (PcState.ASKED, 0)

    office.post(f"{address}/aterta", data=office.get(f"{address}/aterta").form() | {"reason": "Kan inte vänta."})
    assert office.post(DELEGATION, data=form).status_code == 303
    assert application.granted_ore == 90_000 * KR


@pytest.mark.parametrize("kind", ["delegated", "urgent"])
def test_a_decision_is_not_older_than_its_application(world, placed, office, kind):
    application, _ = placed
    came_in = clock.local_date(application.submitted_at)
    form = choose_case(office, DELEGATION, application.case_id, world.chair.person_id)
    form |= grant(22_500) | {"kind": kind, "urgency": "Kursen börjar."}

    page = office.post(DELEGATION, data=form | {"decided_on": str(came_in - timedelta(days=1))})
    assert ("Ansökan kom in den" in page.words, application.granted_ore) == (True, None)

    assert office.post(DELEGATION, data=form | {"decided_on": str(came_in)}).status_code == 303


def test_a_grant_above_the_frame_is_shown_with_its_total_before_it_is_registered(db_session, world, placed, office):
    application, _ = placed
    frame.write_frame(db_session, actor=None, year=2017, ore=100_000 * KR, source="Budget", version=0)
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)

    page = office.post(DELEGATION, data=form | grant(120_000))

    assert (page.status_code, page.tree.xpath(ERRORS), application.granted_ore) == (422, [], None)
    warning = "Sammanlagt 480 000 kr, 120 000 kr mindre än sökt. Med beslutet överskrids ramen för 2017 med 20 000 kr."
    assert warning in " ".join(page.words.split())
    assert office.post(DELEGATION, data=page.form() | {"do": "save"}).status_code == 303
    assert application.granted_ore == 480_000 * KR


def test_a_warning_that_the_second_step_showed_takes_no_further_press(db_session, world, placed, office):
    application, _ = placed
    frame.write_frame(db_session, actor=None, year=2017, ore=100_000 * KR, source="Budget", version=0)
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)
    page = office.post(DELEGATION, data=form | {"ruled_case_id": ""})
    assert "ramen för 2017 med 50 000 kr." in " ".join(page.words.split())

    assert office.post(DELEGATION, data=page.form() | {"do": "save", "ruling_verdict": "adopt"}).status_code == 303
    assert application.granted_ore == 600_000 * KR


def test_a_question_above_the_frame_is_warned_of_before_it_is_sent(db_session, placed, office):
    frame.write_frame(db_session, actor=None, year=2017, ore=100_000 * KR, source="Budget", version=0)
    _, address = ask(db_session, office, placed[0], **grant(120_000))

    assert "mindre än sökt. Med beslutet överskrids ramen för 2017 med 20 000 kr." in read(office, f"{address}/skicka")


def test_the_conditions_of_a_delegate_are_headed_with_the_name(db_session, world, placed, office):
    application, _ = placed
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)
    office.post(DELEGATION, data=form | grant(22_500) | {"ruling_conditions": "Rapport lämnas i maj"})

    heading, condition, *_ = get_agreement_context(db_session, application, None)["villkor"]

    assert heading["mellanrubrik"].startswith(f"Förbundschef {world.director.person.name}")
    assert condition == {"punkt": "Rapport lämnas i maj."}


@pytest.mark.parametrize("is_budget", [True, False])
def test_a_decision_in_words_is_shown_on_a_pending_budget_or_report(db_session, world, as_user, is_budget):
    row, _ = (hold_on_budget if is_budget else hold_on_report)(db_session, world)
    case_id = find_budget_year(db_session, 2018).case_id if is_budget else row.case_id
    page = "/budget/2018/1" if is_budget else row.path
    office = as_user(world.director)
    form = choose_case(office, DELEGATION, case_id, world.director.person_id)

    office.post(DELEGATION, data=form | {"ruling_verdict": "none", "clauses-0": "inhämta ett yttrande"})

    assert "Beslutet finns bara som text" in read(office, page)


def test_a_question_in_words_is_saved_only_when_it_says_that_it_leaves_the_matter(
    db_session, world, placed, office, as_user
):
    application, _ = placed
    form = choose_case(office, QUESTION, application.case_id) | {"clauses-0": "avslå ansökan"}
    assert office.post(QUESTION, data=form).status_code == 422
    assert says(office.post(QUESTION, data=form | REJECT), "matter.own_clauses")
    assert count_rows(db_session, PerCapsulamDecision) == 0

    question, address = ask(db_session, office, application, ruling_verdict="none", **{"clauses-0": "avslå ansökan"})
    assert "beviljar eller avslår ingen ansökan" in read(office, f"{address}/skicka")
    send(office, address)
    answer(db_session, as_user, address, world.board_users[:5])

    assert (question.carried, application.outcome) == (True, None)
    assert list_warned(db_session, world, office, placed, "Beslutet finns bara som text") == [True] * 4


@pytest.mark.parametrize("names_it", [True, False])
def test_a_free_question_that_names_a_pending_application_is_pointed_out(db_session, world, placed, office, names_it):
    application, _ = placed
    clause = f"avslå ansökan om {application.name.upper()}" if names_it else "teckna hyresavtalet"
    typed = {"heading": "Fråga", "reason": "Bråttom.", "deadline": "2017-02-22", "considered": "y", "do": "save"}
    office.post(QUESTION, data=office.get(QUESTION).form() | typed | {"clauses-0": clause})
    question = db_session.scalars(select(PerCapsulamDecision)).one()

    assert send(office, f"/per-capsulam/{question.id}").status_code == 303

    assert question.case_id != application.case_id
    warning = f"Frågan per capsulam ”Fråga” nämner {application.name}"
    assert list_warned(db_session, world, office, placed, warning) == [False, *[names_it] * 3]


def test_members_and_the_public_see_a_grant_between_meetings(db_session, world, placed, office, as_user, new_client):
    application, meeting = placed
    send_summons(db_session, world, meeting)
    member, home = as_user(world.board_users[2]), f"/sammantraden/{meeting.day.slug}"
    pages = (home, f"{home}/dagordning", f"{home}/las-handlingar")
    assert not any("Redan avgjort" in read(member, page) for page in pages)
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)

    office.post(DELEGATION, data=form | grant(22_500))

    note = "genom Delegationsbeslut 1/2017 och utgår från dagordningen."
    assert [read(member, page).count(note) for page in pages] == [1, 1, 1]
    line = f"{application.name} får 90 000 kr av sökta 600 000 kr Delegationsbeslut 1/2017."
    assert line in read(new_client(), "/beslut")
    case = application.case
    case.confidentiality_provision, case.confidentiality_marked_on = "21 kap. 1 § OSL", clock.today()
    case.confidentiality_authority = "Kansliet"
    db_session.commit()
    assert application.name not in read(new_client(), "/beslut")


def test_a_delegated_decision_closes_a_round_that_was_left_open(db_session, world, office):
    application = create_application_in_preparation(db_session, world)
    about = {"actor": cycle.office(world), "application_id": application.id}
    rounds.set_position(
        db_session, **about, version=get_latest_round(db_session, application).version_id, stance=Stance.GRANT
    )
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)

    assert office.post(DELEGATION, data=form | REJECT).status_code == 303

    assert (get_latest_round(db_session, application).open, application.outcome) == (False, ApplicationOutcome.REJECTED)
