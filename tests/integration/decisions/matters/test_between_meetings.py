"""Delegated decisions, urgent ones and those per capsulam on a pending matter, through the pages."""

from __future__ import annotations

import pytest
from sqlalchemy import func, select, text

from app.association.organisation.models import Setting
from app.decisions.delegated.models import DelegatedDecision
from app.decisions.matters.services.audit import list_findings
from app.decisions.per_capsulam.domain import PcState
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.funding.applications.domain import ApplicationOutcome, ApplicationState
from app.funding.ledger.domain import Measure
from app.funding.ledger.queries import read_grants
from app.funding.rulings.services import letters
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import audit_log
from app.meetings.agenda import queries as agenda_queries
from tests.conftest import NOON
from tests.factories import board, cycle
from tests.factories.people import PASSWORD
from tests.integration.decisions.matters.office import Office, create_association
from tests.integration.decisions.matters.sitting import KR, grant
from tests.support import snapshots
from tests.support.second_factor import build_signing_credentials
from tests.support.snapshots import snapshot

DELEGATION, QUESTION = "/delegationsbeslut/nytt", "/per-capsulam/ny"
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
    (error,) = page.tree.xpath("//*[contains(@class, 'error-summary')]//li")
    assert error.text_content().strip().startswith("Ärendet väntar på beslut.")
    return page.form() | {"do": "save"}


def count_rows(session, model):
    return session.scalar(select(func.count()).select_from(model))


def is_on_agenda(session, application, meeting):
    return agenda_queries.find_item_about_case(session, meeting_id=meeting.id, case_id=application.case_id) is not None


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

    assert office.post(DELEGATION, data=form | {"ruling_verdict": "none"}).status_code == 303

    assert (application.state, application.granted_ore) == (ApplicationState.ON_AGENDA, None)
    assert is_on_agenda(db_session, application, meeting)
    assert list_findings(db_session) == []


def test_a_ruling_that_was_entered_for_another_case_is_asked_for_again(world, placed, office):
    application, _ = placed
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)

    page = office.post(DELEGATION, data=form | grant(1) | {"ruled_case_id": application.case_id + 1})

    assert (page.status_code, application.granted_ore) == (422, None)
    assert "ruling_verdict" not in page.form()


def test_only_the_board_and_the_office_can_be_delegates(db_session, world, placed, office):
    application, _ = placed
    form = choose_case(office, DELEGATION, application.case_id, world.group_users[0].person_id)

    assert says(office.post(DELEGATION, data=form | grant(22_500)), "authority.not_a_delegate")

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


def test_a_question_ends_without_a_decision_when_the_matter_is_decided(db_session, world, placed, office, as_user):
    application, _ = placed
    question, address = ask(db_session, office, application, **REJECT)
    send(office, address)
    form = choose_case(office, DELEGATION, application.case_id, world.director.person_id)
    office.post(DELEGATION, data=form | grant(22_500))

    answer(db_session, as_user, address, world.board_users[:5])

    assert (question.state, question.number, application.granted_ore) == (PcState.STOPPED, None, 90_000 * KR)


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
