"""Which § counts for an application, and how a signed ruling is stated, corrected or revoked."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.organisation.domain.bodies import BodyKind
from app.decisions.matters import queries as matters
from app.decisions.matters.services import late_rulings
from app.decisions.matters.services.audit import list_findings
from app.decisions.matters.services.invariants import list_violations
from app.funding.agreements import services as agreements
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.states import ApplicationOutcome, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.rulings import queries
from app.funding.rulings.services import letters
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.queries.items.agenda import list_removal_entries
from app.meetings.agenda.services.items import agenda
from tests.factories import board, cycle, earlier_release
from tests.factories.decisions import countersign_correction, propose_correction, state_and_confirm
from tests.factories.meetings import create_meeting
from tests.factories.people import PASSWORD, create_body, create_seat
from tests.integration.decisions.matters.sitting import KR, PROPOSAL, REJECTION, Sitting, grant, hold
from tests.integration.decisions.matters.test_between_meetings import DELEGATION, choose_case, says
from tests.support import tampering
from tests.support.second_factor import build_signing_credentials
from tests.support.snapshots import snapshot

pytestmark = pytest.mark.thorough(reason="rare in an office; CI has the ordinary decision")

PREPARED_ON, HELD_ON, NEXT = date(2017, 2, 17), date(2017, 2, 24), date(2017, 3, 24)
REJECT = {"ruling_verdict": "reject", "ruling_reasons": "Ramen är förbrukad."}


def normalize_spaces(text):
    return text.replace("\xa0", " ")


def send_letter(session, world, application):
    letter = letters.send_letter(session, actor=cycle.office(world), application_id=application.id)
    return letter.file_version.data


@snapshot
def plan_presidium(session, world):
    """Return a proposed application, and the meetings of the presidium and of the board."""
    presidium = create_body(session, "Presidiet", BodyKind.COMMITTEE)
    roles = (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR)
    for user, role in zip(world.board_users, roles, strict=False):
        create_seat(session, user.person, role, body=presidium)
    application = board.create_ready_application(session, world)
    board.propose(session, world, application)
    preparing = create_meeting(session, world, body_id=presidium.id, held_on=PREPARED_ON)
    return application, preparing, create_meeting(session, world)


def put_on_agenda(office, application, **fields):
    address = f"/ansokningar/{application.id}/dagordning"
    form = office.get(address).form() | {"with_brief": "", **fields}
    assert office.post(address, data=form).status_code == 303


def test_the_presidium_prepares_and_the_board_decides(db_session, world, as_user):
    application, preparing, deciding = plan_presidium(db_session, world)
    office = as_user(world.director)
    put_on_agenda(office, application, meeting_id=preparing.id)
    hold(db_session, world, preparing)
    advice = Sitting(db_session, world, office, preparing, application.case_id)
    assert "ruling_verdict" not in advice.read_form()
    advice.attest()
    assert (application.state, application.outcome) == (ApplicationState.READY_FOR_BOARD, None)

    put_on_agenda(office, application)
    hold(db_session, world, deciding)
    decision = Sitting(db_session, world, office, deciding, application.case_id)
    decision.save(**grant(50_000))
    decision.attest()

    assert (application.granted_ore, application.decided_on) == (200_000 * KR, HELD_ON)
    assert queries.find_decision_with_paragraph(db_session, application.id)[1].body_name == "Styrelsen"
    assert send_letter(db_session, world, application)["inledning"].startswith("Styrelsen har")


def test_the_presidium_decides_what_is_delegated_to_it(db_session, world, as_user):
    application, deciding, _ = plan_presidium(db_session, world)
    office = as_user(world.director)
    put_on_agenda(office, application, meeting_id=deciding.id, delegated="y")
    hold(db_session, world, deciding)

    Sitting(db_session, world, office, deciding, application.case_id).attest()

    assert (application.granted_ore, application.decided_on) == (600_000 * KR, PREPARED_ON)
    assert send_letter(db_session, world, application)["inledning"].startswith("Presidiet har")


def test_an_item_is_not_put_back_while_another_meeting_has_the_application(db_session, world, office):
    application = board.create_ready_application(db_session, world)
    first = board.place_on_agenda(db_session, world, application)
    where = {"meeting_id": first.id, "case_id": application.case_id}
    item = agenda_queries.find_item_about_case(db_session, **where)
    agenda.remove_item(db_session, actor=cycle.office(world), meeting=first, item_id=item.id)
    board.place_on_agenda(db_session, world, application, create_meeting(db_session, world, held_on=NEXT))
    (entry,) = list_removal_entries(db_session, first.id)

    page = office.post(f"/sammantraden/{HELD_ON}/borttaget/{entry.id}", follow_redirects=True)

    assert format_error(DomainError("agenda.matter_elsewhere")) in page.words
    assert agenda_queries.find_item_about_case(db_session, **where) is None
    assert queries.find_proposal(db_session, application.id).meeting_on == NEXT


def hold_with_review(session, world, meeting, application):
    agenda.add_item(
        session,
        actor=cycle.office(world),
        meeting=meeting,
        heading="Omprövning av Vägen vidare",
        kind=ItemKind.DECISION,
        case_id=application.case_id,
        clauses=["upphäva beslutet om Vägen vidare"],
    )
    return hold(session, world, meeting)


@pytest.mark.parametrize("day", [HELD_ON, NEXT])
def test_a_later_paragraph_revokes_the_grant(db_session, world, as_user, day):
    if day == HELD_ON:
        application = board.create_ready_application(db_session, world)
        meeting = board.place_on_agenda(db_session, world, application)
    else:
        application = board.create_decided_application(db_session, world)
        meeting = create_meeting(db_session, world, held_on=day)
    hold_with_review(db_session, world, meeting, application)
    sitting = Sitting(db_session, world, as_user(world.director), meeting, application.case_id)

    sitting.save(**REJECT)
    sitting.save(do="confirm")
    sitting.attest()

    assert (application.outcome, application.granted_ore) == (ApplicationOutcome.REJECTED, 0)
    assert (application.decided_on, application.paragraph_label) == (day, sitting.paragraph.label)


def test_a_later_paragraph_starts_from_the_grant_in_effect(db_session, world, as_user, sitting):
    application = db_session.query(Application).one()
    sitting.save(ruling_ore_2017_0="50 000", ruling_conditions="Rapport lämnas i maj")
    sitting.attest()
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    hold_with_review(db_session, world, meeting, application)
    later = Sitting(db_session, world, as_user(world.director), meeting, application.case_id)

    later.save(ruling_verdict="adopt")

    assert later.paragraph.ruling.terms == sitting.paragraph.ruling.terms


@pytest.fixture
def granted(db_session, world):
    return board.create_decided_application(db_session, world)


def build_correction_url(application):
    return f"/sammantraden/{HELD_ON}/paragraf/{application.paragraph_label.split()[-1]}/ratta"


def test_a_corrected_amount_reaches_grant_letter_agreement_and_public_page(
    db_session, world, granted, office, new_client
):
    address = build_correction_url(granted)
    form = office.get(address).form() | {"ruling_ore_2017_0": "50 000", "reason": "Räknefel."}
    signing = office.post(address, data=form).form(f"{address}/underteckna")
    credentials = build_signing_credentials(db_session, world.director, PASSWORD)

    assert office.post(f"{address}/underteckna", data=signing | credentials).status_code == 303
    meeting, number = agenda_queries.get_meeting_on(db_session, HELD_ON), int(granted.paragraph_label.split()[-1])
    countersign_correction(db_session, world, meeting, number, signing["sha256"])

    assert granted.granted_ore == 500_000 * KR
    assert normalize_spaces(send_letter(db_session, world, granted)["summa"]) == "500 000 kr"
    where = {"actor": cycle.office(world), "application_id": granted.id}
    draft = agreements.begin_agreement(db_session, **where)
    terms = replace(read_terms(draft), our_signatory="Maj Lindell")
    agreements.save_agreement(db_session, version=draft.version_id, terms=terms, **where)
    agreement = agreements.offer_agreement(db_session, **where)
    assert normalize_spaces(agreement.file_version.data["beviljat"]) == "500 000 kr"
    assert "Beviljat belopp 500 000 kr" in new_client().get("/beviljade-insatser").words
    assert list_violations(db_session) == []


def test_the_amount_cannot_be_corrected_as_text(granted, office):
    address = build_correction_url(granted)
    texts = {"was": "600 000", "should_be": "500 000", "reason": "Räknefel.", "leaves_ruling": "y"}

    refused = office.post(address, data=office.get(address).form() | texts)

    assert refused.status_code == 422
    assert refused.tree.find(".//textarea[@name='was']").get("aria-invalid") == "true"
    assert granted.granted_ore == 600_000 * KR


def test_a_misspelt_name_in_the_ruling_can_be_corrected_as_text(granted, office):
    address = build_correction_url(granted)
    texts = {"was": granted.name, "should_be": "Rätt stavat", "reason": "Stavfel."}
    typed = office.get(address).form() | texts

    assert office.post(address, data=typed).status_code == 422
    assert office.post(address, data=typed | {"leaves_ruling": "y"}).status_code < 400
    # The applicant has a field, which the agreement and the payments follow.
    assert office.post(address, data=typed | {"leaves_ruling": "y", "was": granted.organisation}).status_code == 422
    assert granted.granted_ore == 600_000 * KR


@snapshot
def sign_as_text(session, world):
    """Return an application whose § an earlier release locked in the secretary's own words."""
    application = board.create_ready_application(session, world)
    meeting = board.summon_and_open(session, world, board.place_on_agenda(session, world, application))
    earlier_release.attest_as_text(session, world, meeting, application.case_id, ["avslå ansökan"])
    return application


class Statement:
    """The page where the ruling of a signed § is stated and confirmed."""

    def __init__(self, session, application, office):
        self.session, self.application = session, application
        self.address = office.get(f"/ansokningar/{application.id}/beslut").location

    def state(self, browser, **fields):
        assert browser.post(self.address, data=fields).status_code == 303
        return matters.list_unconfirmed(self.session)[-1].id

    def confirm(self, browser, ruling_id):
        return browser.post(f"{self.address}/bekrafta", data={"ruling": ruling_id})


@pytest.fixture
def waiting(db_session, world):
    return sign_as_text(db_session, world)


@pytest.fixture
def statement(db_session, waiting, office):
    return Statement(db_session, waiting, office)


def test_a_signed_paragraph_gets_its_ruling_from_two_people(world, waiting, statement, office, as_user):
    assert "ruling_verdict" not in office.get(statement.address).form()
    granting = statement.state(office, **grant(150_000))
    statement.confirm(office, granting)
    assert (waiting.state, waiting.outcome) == (ApplicationState.ON_AGENDA, None)

    chair = as_user(world.chair)
    statement.state(office, **REJECT)
    statement.confirm(chair, granting)
    assert waiting.outcome is None

    action = f"{statement.address}/bekrafta"
    chair.post(action, data=chair.get(statement.address).form(action))
    assert (waiting.outcome, waiting.granted_ore) == (ApplicationOutcome.REJECTED, 0)
    (applied,) = matters.list_applied(statement.session, waiting.case_id)
    people = world.director.person_id, world.chair.person_id
    assert (applied.stated_by_id, applied.confirmed_by_id) == people
    assert list_violations(statement.session) == []


def test_only_the_office_states_and_only_office_or_board_confirms(world, waiting, statement, office, as_user):
    ruling_id = statement.state(office, **REJECT)
    chair, auditor = as_user(world.chair), as_user(world.auditor)
    outsider = as_user(world.group_users[0])

    answers = [
        chair.post(statement.address, data=grant(150_000)),
        auditor.post(statement.address, data=grant(150_000)),
        statement.confirm(auditor, ruling_id),
        statement.confirm(outsider, ruling_id),
        outsider.get(statement.address),
    ]

    assert [answer.status_code for answer in answers] == [403] * 5
    assert auditor.get(statement.address).tree.find(".//main//form") is None
    assert waiting.outcome is None


def test_a_paragraph_that_was_signed_with_its_ruling_gets_no_other(db_session, granted, office):
    address = f"/sammantraden/beslut/arende/{granted.case_id}/{granted.decision_record_id}"

    assert office.post(address, data=REJECT).status_code == 422

    assert matters.list_unconfirmed(db_session) == []


def test_a_grant_stands_when_a_later_paragraph_of_the_same_meeting_falls(db_session, world, as_user):
    application = board.create_ready_application(db_session, world)
    meeting = hold_with_review(db_session, world, board.place_on_agenda(db_session, world, application), application)
    later = Sitting(db_session, world, as_user(world.director), meeting, application.case_id)

    later.submit("proposition", finding=f"{REJECTION}-{PROPOSAL}")
    later.save(do="confirm")

    assert later.paragraph.draft.upholding == f"Det tidigare beslutet om ansökan {application.name} står fast."
    assert (later.paragraph.ruling, later.list_problems()) == (None, [])


def test_a_paragraph_that_decides_nothing_gets_no_ruling_after_a_delegated_decision(
    db_session, world, waiting, statement, office, as_user
):
    statement.confirm(as_user(world.chair), statement.state(office, ruling_verdict="none"))
    assert (waiting.state, waiting.outcome) == (ApplicationState.READY_FOR_BOARD, None)
    form = choose_case(office, DELEGATION, waiting.case_id, world.director.person_id)
    assert office.post(DELEGATION, data=form | grant(22_500)).status_code == 303

    assert says(office.post(statement.address, data=REJECT), "matter.later_ruling")

    assert (waiting.granted_ore, matters.list_unconfirmed(db_session)) == (90_000 * KR, [])


@pytest.mark.parametrize("is_from_release_2", [False, True])
def test_a_rattelse_of_a_paragraph_in_text_overtakes_a_statement_and_is_no_finding(
    db_session, world, waiting, is_from_release_2
):
    in_full = board.build_ruling(db_session, waiting, kind=DecisionKind.GRANT)
    in_part = board.build_ruling(db_session, waiting, kind=DecisionKind.GRANT_IN_PART, amounts={(2017, 0): 1000 * KR})
    state_and_confirm(db_session, world, waiting.case_id, in_full)
    if is_from_release_2:
        tampering.execute(db_session, "DELETE FROM signed_ruling")
    where = {"actor": cycle.office(world), "case_id": waiting.case_id, "record_id": waiting.decision_record_id}
    for ruling, code in ((None, "matter.in_effect"), (in_full, "matter.same_ruling")):
        with pytest.raises(DomainError, match=code):
            late_rulings.state_ruling(db_session, ruling=ruling, **where)
    with pytest.raises(NotFound):
        late_rulings.state_ruling(db_session, ruling=in_part, **where | {"record_id": 4711})
    assert matters.list_unconfirmed(db_session) == []
    late_rulings.state_ruling(db_session, ruling=in_part, **where)
    meeting, number = agenda_queries.get_meeting_on(db_session, HELD_ON), int(waiting.paragraph_label.split()[-1])

    sha256 = propose_correction(db_session, world, meeting, number, in_part)
    countersign_correction(db_session, world, meeting, number, sha256)

    assert (waiting.granted_ore, matters.list_unconfirmed(db_session)) == (1000 * KR, [])
    assert list_findings(db_session) == []
