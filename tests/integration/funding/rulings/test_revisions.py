"""A decision in effect is replaced, and grant, letter, agreement and money follow it."""

import json
from dataclasses import replace
from datetime import date, timedelta

import pytest
from sqlalchemy import select

from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements import services as agreements
from app.funding.agreements.documents import get_agreement_context
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.domain.terms import PlannedPayment
from app.funding.agreements.queries import drafts
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.states import ApplicationKind, ApplicationOutcome, ApplicationState, DecisionKind
from app.funding.applying.services import declines
from app.funding.casework import exchange
from app.funding.casework.queries import after_decision
from app.funding.initiatives import services as initiative_services
from app.funding.initiatives.domain import InitiativeState
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.ledger.queries import read_entries, sum_granted
from app.funding.payments import queries as payments
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.requests import RequestContent, RequestState
from app.funding.payments.services import adjustments, requests
from app.funding.rulings import queries
from app.funding.rulings.domain.clauses import build_clauses
from app.funding.rulings.domain.ruling import Ruling, Stage, normalise_ruling
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.funding.rulings.queries import extracts, frame, open_data
from app.funding.rulings.queries.invariants import list_money_violations
from app.funding.rulings.services import letters
from app.funding.rulings.services.revisions import check_revision, revise_decision
from app.kernel.core import clock as time
from app.kernel.core.errors import DomainError
from tests.factories import board, cycle
from tests.factories.applications import full_answers
from tests.factories.changes import Story, collapse_whitespace, create_agreed_application
from tests.factories.economy import KR, RENT, STAFF, create_financed_initiative
from tests.factories.meetings import create_meeting
from tests.factories.people import actor_for, create_world
from tests.integration.meetings.minutes.exchange_help import reset_database

pytestmark = pytest.mark.thorough(reason="few grants change; CI has the ordinary grant and its balance")

CAUSE = "Rättelse 1 av § 5"
REJECTION = Ruling(DecisionKind.REJECT, reasons="Ramen är förbrukad.")
REFERRAL = Ruling(DecisionKind.REFER_BACK, refer_to="till kansliet")
FULL_GRANT = Ruling(DecisionKind.GRANT)


@pytest.fixture
def world(db_session, clock):
    """An association whose board has logins and can sign minutes."""
    return create_world(db_session)


def grant_in_part(kronor, **values):
    amounts = {cell: amount * KR for cell, amount in kronor.items()}
    return Ruling(DecisionKind.GRANT_IN_PART, amounts, **values)


def revise(session, application, ruling, paragraph=None, *, violations=()):
    lines = queries.list_applied_lines(session, application.id)
    ruling = normalise_ruling(ruling, lines)
    decision = revise_decision(
        session,
        None,
        application,
        ruling,
        paragraph or queries.find_decision_with_paragraph(session, application.id)[1],
        clauses=build_clauses(ruling, queries.build_subject(application), lines),
        cause=CAUSE,
    )
    assert [code for code, _ in list_money_violations(session, application)] == list(violations)
    return decision


def assert_refused(session, application, ruling, code):
    with pytest.raises(DomainError) as raised:
        check_revision(
            session, application, normalise_ruling(ruling, queries.list_applied_lines(session, application.id))
        )
    assert raised.value.code == code


def record_later_paragraph(session, application):
    record = register_records.register_record(
        session, actor=None, case_id=application.case_id, content="Protokollsutdrag"
    )
    session.flush()
    paragraph = RecordedDecision(
        case_id=application.case_id,
        record_id=record.id,
        meeting_on=date(2017, 3, 24),
        body_name="Arbetsutskottet",
        paragraph_label="§ 12",
        clauses=["ändra beslutet"],
        recorded_at=time.now(),
    )
    session.add(paragraph)
    return paragraph


def get_frame(session):
    return {year: ore // KR for year, ore in frame.load_frame_facts(session).decided.items() if ore}


def list_letters_due(session):
    return [row.application_id for row in after_decision.list_awaiting_letter(session)]


BOARDS = {"mellanrubrik": "Styrelsens villkor"}


def send_letter(session, world, application):
    return letters.send_letter(session, actor=cycle.office(world), application_id=application.id)


def offer_agreement(session, world, application):
    arguments = {"actor": cycle.office(world), "application_id": application.id}
    draft = agreements.begin_agreement(session, **arguments)
    terms = replace(read_terms(draft), our_signatory="Maj Ek")
    agreements.save_agreement(session, version=draft.version_id, terms=terms, **arguments)
    return agreements.offer_agreement(session, **arguments)


def test_a_lower_amount_reaches_letter_agreement_frame_and_pages(db_session, world, office):
    application = board.create_decided_application(db_session, world)
    old_letter = send_letter(db_session, world, application)
    old_agreement = offer_agreement(db_session, world, application)

    decision = revise(db_session, application, grant_in_part({(2017, 0): 90_000}, conditions=("Rapport i maj",)))

    assert application.outcome is ApplicationOutcome.GRANTED_IN_PART
    assert application.granted_ore == 90_000 * KR
    assert get_frame(db_session) == {2017: 90_000}
    assert [(row.granted_ore, row.cause) for row in open_data.list_public_grants(db_session)] == [(90_000 * KR, CAUSE)]
    assert old_letter.decision.stage is Stage.SUPERSEDED
    assert old_agreement.state is AgreementState.GIVEN_UP
    assert list_letters_due(db_session) == [application.id]
    letter = send_letter(db_session, world, application).file_version.data
    assert collapse_whitespace(letter["inledning"]) == (
        "Styrelsen har beslutat att delvis bevilja er ansökan. Det här ersätter det tidigare "
        "beslutet i ärendet och beslutsmeddelandet den 15 februari 2017. "
        f"Grund för ändringen: {CAUSE}."
    )
    assert (letter["beslut"], collapse_whitespace(letter["summa"])) == (decision.clauses, "90 000 kr")
    agreement = offer_agreement(db_session, world, application)
    assert collapse_whitespace(agreement.file_version.data["beviljat"]) == "90 000 kr"
    assert agreement.file_version.data["beslutet"].endswith(f" ({CAUSE})")
    assert agreement.file_version.data["villkor"][:2] == [BOARDS, {"punkt": "Rapport i maj."}]
    for address in (f"/ansokningar/{application.id}", "/beviljade-insatser"):
        words = collapse_whitespace(office.get(address).words)
        assert CAUSE in words
        assert "90 000 kr" in words
    application.form_version = 2  # a later form needs version 4 by itself
    exported = json.loads(exchange.export_application(db_session, application.case_number))
    assert [row.get("cause") for row in exported["decisions"]] == [CAUSE, None, None]


@pytest.mark.parametrize("copy", ["", "Styrelsens villkor:\n- Rapport i maj\n\n"], ids=["new", "of an earlier release"])
def test_a_draft_follows_the_ruling_and_keeps_what_was_typed(db_session, world, office, copy):
    application = board.create_decided_application(db_session, world, conditions=["Rapport i maj"])
    draft = agreements.begin_agreement(db_session, actor=cycle.office(world), application_id=application.id)
    draft.terms, draft.owner_signatory = f"{copy}Lokalen ingår.", "Bo Ek"
    url = f"/ansokningar/{application.id}/overenskommelse"
    own = [{"mellanrubrik": "Övriga villkor"}, {"stycke": "Lokalen ingår."}]
    context = get_agreement_context(db_session, application, draft)
    assert context["villkor"] == [BOARDS, {"punkt": "Rapport i maj."}, *own]
    board.choose_to_pay_in_advance(db_session)
    shown = office.get(url).form(f"{url}/steg")

    revise(db_session, application, grant_in_part({(2017, 0): 90_000}, conditions=("Rapport i juni",)))
    office.post(f"{url}/steg", data=shown)

    db_session.expire_all()
    context = get_agreement_context(db_session, application, draft)
    assert (draft.state, draft.owner_signatory) == (AgreementState.DRAFT, "Bo Ek")
    assert context["villkor"] == [BOARDS, {"punkt": "Rapport i juni."}, *own]
    assert read_terms(draft).budget.by_period() == {"2017": 90_000 * KR}
    assert drafts.find_readiness(db_session, application).can_be_offered

    draft.payments[0].due_on = date(2017, 6, 1)
    revise(db_session, application, grant_in_part({(2017, 0): 80_000}))

    assert read_terms(draft).payments == (PlannedPayment(date(2017, 6, 1), 90_000 * KR),)
    assert [p.code for p in drafts.find_readiness(db_session, application).open_points] == ["agreement.payments"]

    revise(db_session, application, REJECTION)

    assert (draft.state, drafts.find_readiness(db_session, application)) == (AgreementState.GIVEN_UP, None)


def test_another_paragraph_changes_only_the_citation(db_session, world):
    application = board.create_decided_application(db_session, world)
    send_letter(db_session, world, application)
    agreement = offer_agreement(db_session, world, application)
    paragraph = record_later_paragraph(db_session, application)

    revise(db_session, application, FULL_GRANT, paragraph)

    assert (application.paragraph_label, application.decided_on) == ("§ 12", date(2017, 3, 24))
    assert application.decision_record_id == paragraph.record_id
    assert application.granted_ore == 600_000 * KR
    assert agreement.state is AgreementState.DRAFT
    context = get_agreement_context(db_session, application, agreement)
    assert collapse_whitespace(context["beslutet"]) == "Arbetsutskottet, § 12 den 24 mars 2017"
    opening = letters.get_decision_and_letter(db_session, application)[1]["inledning"]
    assert opening.startswith("Arbetsutskottet har beslutat att bevilja er ansökan.")
    assert [row.body_name for row in open_data.list_public_grants(db_session)] == ["Arbetsutskottet"]
    rows = extracts.list_decision_letters(db_session, [application.case_id])
    assert [row.sent_at is not None for row in rows] == [True, False]

    terms = read_terms(agreement)
    revise(db_session, application, replace(FULL_GRANT, reasons="Behovet är stort."))
    assert (agreement.state, read_terms(agreement)) == (AgreementState.DRAFT, terms)


def test_a_closed_rejection_becomes_a_grant_and_is_revoked_again(db_session, world):
    application = board.create_decided_application(db_session, world, DecisionKind.REJECT, reasons="Ramen är slut.")
    send_letter(db_session, world, application)
    assert application.state is ApplicationState.CLOSED

    revise(db_session, application, FULL_GRANT)
    assert application.awaits_agreement
    assert sum(get_frame(db_session).values()) == 600_000

    revise(db_session, application, REJECTION)
    send_letter(db_session, world, application)
    assert (application.state, application.granted_ore) == (ApplicationState.CLOSED, 0)
    assert (get_frame(db_session), open_data.list_public_grants(db_session)) == ({}, [])


def test_a_grant_that_was_referred_back_waits_for_the_board_again(db_session, world, office):
    application = board.create_decided_application(db_session, world)

    revise(db_session, application, REFERRAL, record_later_paragraph(db_session, application))

    assert (application.state, application.outcome) == (ApplicationState.REGISTERED, None)
    assert (application.granted_ore, application.decision_record_id) == (None, None)
    assert (queries.get_current_round(db_session, application.id), get_frame(db_session)) == (2, {})
    assert office.get(f"/ansokningar/{application.id}").status_code == 200

    decision = revise(db_session, application, replace(REFERRAL, refer_to="till LSG"))
    assert (decision.refer_to, application.state, application.outcome) == (
        "till LSG",
        ApplicationState.REGISTERED,
        None,
    )


def test_a_tabled_grant_keeps_its_proposal_until_it_is_decided(db_session, world):
    application = board.create_decided_application(db_session, world)
    tabling = Ruling(DecisionKind.TABLE)

    revise(db_session, application, tabling)
    assert application.state is ApplicationState.READY_FOR_BOARD
    assert queries.find_proposal(db_session, application.id).round == 2
    assert list_letters_due(db_session) == [application.id]

    revise(db_session, application, FULL_GRANT)
    assert application.awaits_agreement
    assert set(db_session.scalars(select(ApplicationDecision.round))) == {1}

    revise(db_session, application, tabling, record_later_paragraph(db_session, application))
    board.place_on_agenda(db_session, world, application, create_meeting(db_session, world, held_on=date(2017, 5, 5)))
    assert after_decision.list_awaiting_stated_decision(db_session) == []
    assert_refused(db_session, application, FULL_GRANT, "revision.moved_on")


class Ledger:
    """A signed grant of 80 000 kr for staff and 20 000 kr for rent in 2017."""

    def __init__(self, session, clock):
        self.session, self.world = session, create_world(session)
        self.initiative, self.owner = create_financed_initiative(session, self.world)
        self.application, self.office = self.initiative.application, cycle.office(self.world)
        clock.stop("2017-04-03T12:00")

    @property
    def account(self):
        return payments.get_account(self.session, self.initiative)

    @property
    def claims(self):
        return [claim.outstanding // KR for claim in payments.list_outstanding_claims(self.session, self.initiative)]

    def entry(self):
        version = payments.get_account_version(self.session, self.initiative)
        return adjustments.Adjustment(self.office, self.initiative, version, "Enligt samtal")

    def check(self, kronor):
        owner = actor_for(self.owner)
        giro = payments.load_payee(self.session, self.initiative).giros[0].split()
        request_values = RequestContent({STAFF: kronor * KR}, "Löner", *giro, "Gunvor Hedlund")
        row = requests.save_request(
            self.session, actor=owner, initiative=self.initiative, version=0, content_entered=request_values
        )
        requests.submit_request(self.session, actor=owner, row=row, version=row.version_id)
        requests.mark_request_checked(self.session, actor=self.office, row=row, version=row.version_id)
        return row

    def approve(self, row):
        chair = actor_for(self.world.chair)
        requests.approve_request(self.session, actor=chair, row=row, version=row.version_id)
        return row

    def pay(self, kronor):
        amounts = {STAFF: kronor * KR}
        adjustments.record_earlier_payment(self.session, self.entry(), amounts=amounts, day=time.today())

    def cut_staff_to(self, kronor, **expected):
        ruling = grant_in_part({(2017, 1): kronor, (2017, 2): 20_000})
        revise(self.session, self.application, ruling, **expected)


@pytest.fixture
def ledger(db_session, clock):
    return Ledger(db_session, clock)


def test_a_cut_limits_payments_and_leaves_the_signed_agreement_as_it_is(db_session, ledger):
    agreement = agreement_queries.find_agreement(db_session, ledger.application.id)
    signed_terms, signed_file = read_terms(agreement), agreement.file_version_id
    fitting, excessive = ledger.approve(ledger.check(30_000)), ledger.approve(ledger.check(25_000))
    pending = ledger.check(21_000)

    ledger.cut_staff_to(50_000)

    assert (fitting.state, excessive.state) == (RequestState.APPROVED, RequestState.REFUSED)
    with pytest.raises(DomainError, match="over_line"):
        ledger.approve(pending)
    assert sum_granted(db_session, ledger.initiative) == 70_000 * KR
    assert {line.key: line.left // KR for line in ledger.account.lines} == {STAFF: 20_000, RENT: 20_000}
    plan = grant_queries.list_planned_payments(db_session, ledger.initiative)
    assert [payment.ore // KR for payment in plan] == [50_000, 20_000]
    assert (read_terms(agreement), agreement.file_version_id) == (signed_terms, signed_file)
    assert ledger.claims == []


def test_a_listed_payment_is_held_and_reported_until_the_office_stops_it(db_session, ledger):
    request = ledger.approve(ledger.check(80_000))
    payment_list = requests.create_payment_list(db_session, actor=ledger.office)

    ledger.cut_staff_to(50_000, violations=["I2"])

    assert request.state is RequestState.APPROVED
    with pytest.raises(DomainError, match="held"):
        requests.mark_list_paid(db_session, actor=ledger.office, listed=payment_list, day=time.today())


def test_the_claim_follows_each_cut_below_what_is_paid(db_session, ledger):
    ledger.pay(60_000)

    ledger.cut_staff_to(50_000)
    assert ledger.claims == [10_000]
    ledger.cut_staff_to(30_000)
    assert ledger.claims == [30_000]
    revise(db_session, ledger.application, FULL_GRANT)
    assert (ledger.claims, ledger.account.left) == ([], 40_000 * KR)


def test_the_frame_does_not_get_released_money_twice(db_session, ledger):
    ledger.pay(40_000)
    adjustments.release_to_frame(db_session, ledger.entry(), amounts={STAFF: 30_000 * KR})

    ledger.cut_staff_to(60_000)

    assert get_frame(db_session) == {2017: 70_000}
    assert (ledger.account.get_line(STAFF).left, ledger.claims) == (10_000 * KR, [])


def test_revoking_a_signed_grant_claims_what_is_paid(db_session, ledger, new_client, sign_in):
    ledger.pay(40_000)
    adjustments.move_between_lines(db_session, ledger.entry(), source=STAFF, target=RENT, ore=5_000 * KR)
    assert_refused(db_session, ledger.application, REFERRAL, "revision.signed_postponed")

    revise(db_session, ledger.application, REJECTION)

    assert (ledger.initiative.state, sum_granted(db_session, ledger.initiative)) == (InitiativeState.CANCELLED, 0)
    assert (ledger.claims, ledger.account.left, get_frame(db_session)) == ([40_000], 0, {})
    assert list_letters_due(db_session) == [ledger.application.id]
    assert_refused(db_session, ledger.application, FULL_GRANT, "revision.revoked")
    send_letter(db_session, ledger.world, ledger.application)
    owner, office = new_client(), new_client()
    sign_in(owner, ledger.owner)
    sign_in(office, ledger.world.director)
    application, initiative = (f"/ansokningar/{ledger.application.id}", f"/insatser/{ledger.initiative.id}")
    assert CAUSE in collapse_whitespace(office.get(f"{application}/overenskommelse").words)
    for client in (owner, office):
        for address in (application, initiative, f"{initiative}/pengar"):
            assert CAUSE in collapse_whitespace(client.get(address).words)

    amounts = {STAFF: 40_000 * KR}
    adjustments.record_repayment(db_session, ledger.entry(), amounts=amounts, day=time.today(), to_frame=True)
    assert (ledger.claims, ledger.account.owed, get_frame(db_session)) == ([], 0, {})


def test_a_revised_application_survives_export_and_import(app, db_session, shared_database, clock):
    *_, application = create_agreed_application(db_session)
    clock.stop("2017-02-24T12:00")
    kronor = {(2017, 0): 120_000, (2018, 0): 150_000, (2019, 0): 150_000, (2020, 0): 150_000}
    revise(db_session, application, grant_in_part(kronor))
    number = application.case_number
    db_session.commit()
    exported = exchange.export_application(db_session, number)

    session = reset_database(app, db_session, shared_database)
    exchange.import_application(session, actor=None, content=exported)

    assert exchange.export_application(session, number) == exported
    assert json.loads(exported)["agreements"][0]["cuts"] == {"Medfinansiering": {"2017": 30_000 * KR}}


def test_a_declined_grant_stays_declined_when_its_amount_is_corrected(db_session, world, clock):
    application = board.create_decided_application(db_session, world)
    declines.decline_grant(db_session, actor=cycle.office(world), application_id=application.id, reason="")
    declined_on = application.declined_on
    clock.stop(f"{declined_on + timedelta(days=1)}T12:00")

    revise(db_session, application, grant_in_part({(2017, 0): 90_000}))
    assert (application.state, get_frame(db_session)) == (ApplicationState.CLOSED, {})

    revise(db_session, application, REFERRAL)
    assert (application.state, application.declined_on) == (ApplicationState.REGISTERED, None)
    assert {entry.counts_on(None, declined_on) for entry in read_entries(db_session)} == {False}


def test_amounts_that_disagree_are_reported(db_session, ledger):
    queries.find_decision_in_effect(db_session, ledger.application.id).lines[0].ore -= 1

    violations = list_money_violations(db_session, ledger.application)

    assert [code for code, _ in violations] == ["I1", "I2"]


def test_changes_build_on_a_cut_and_are_revised_themselves(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    revise(db_session, story.first, grant_in_part({(2017, 0): 100_000, (2018, 0): 150_000}))
    story.holds({2017: 100_000, 2018: 150_000})

    change = story.send(story.write("money", {"ore_2017_1": "160 000"}))
    assert_refused(db_session, story.first, REJECTION, "revision.change_under_way")
    story.decide(change)
    revise(db_session, change, REJECTION)
    revise(db_session, change, grant_in_part({(2017, 1): 40_000}))
    story.agree(change)
    story.holds({2017: 140_000, 2018: 150_000})
    assert_refused(db_session, story.first, FULL_GRANT, "revision.changed_since")
    assert_refused(db_session, change, FULL_GRANT, "revision.above_agreement")

    revise(db_session, change, grant_in_part({(2017, 1): 10_000}))
    story.holds({2017: 110_000, 2018: 150_000})
    line = payments.get_account(db_session, story.initiative).get_line(Key("Medfinansiering", 2017))
    assert (line.left, line.moved) == (110_000 * KR, 0)
    revise(db_session, change, REJECTION)
    story.holds({2017: 100_000, 2018: 150_000})
    assert story.initiative.state is InitiativeState.AGREED


def test_an_extension_is_revoked_only_until_it_is_signed(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    change = story.send(story.write("time", ends_on="2021-06-30"))
    story.decide(change, ends_on=date(2021, 3, 31))

    revise(db_session, change, REJECTION)
    assert change.ends_on == date(2021, 6, 30)
    revise(db_session, change, Ruling(DecisionKind.GRANT, ends_on=date(2021, 4, 30)))
    story.agree(change)

    assert story.initiative.ends_on == date(2021, 4, 30)
    assert_refused(db_session, change, REJECTION, "revision.change_carried_out")


def test_a_first_grant_is_cut_beneath_an_extension_that_only_adds(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    answers = full_answers(
        initiative={"kind": "extension", "ends_on": "2021-12-31"},
        budget={
            "periods": ["2021"],
            "costs": [{"category": "staff", "text": "Personal", "amounts": {"2021": 50_000 * KR}}],
            "applied": {"2021": 50_000 * KR},
        },
    )
    extension = board.create_ready_application(db_session, story.world, answers=answers)
    extension.kind, extension.extends_id = ApplicationKind.EXTENSION, story.first.id
    revise(db_session, story.first, grant_in_part({(2017, 0): 120_000}))
    story.decide(extension, DecisionKind.REJECT, reasons="Ramen är slut.")
    revise(db_session, extension, FULL_GRANT)
    story.agree(extension)

    revise(db_session, story.first, grant_in_part({(2017, 0): 100_000}))
    revise(db_session, extension, grant_in_part({(2021, 1): 20_000}))

    story.holds({2017: 100_000, 2021: 20_000})
    assert_refused(db_session, story.first, REJECTION, "revision.changed_since")
    assert_refused(db_session, extension, REJECTION, "revision.change_carried_out")


def test_revoking_a_grant_ends_a_running_initiative(db_session, ledger):
    initiative_services.start_initiative(db_session, actor=ledger.office, initiative_id=ledger.initiative.id)

    revise(db_session, ledger.application, REJECTION)

    assert (ledger.initiative.state, ledger.claims) == (InitiativeState.ENDED, [])


def test_an_imported_grant_cannot_be_revised(db_session, ledger):
    grant = EarlierGrant("Steget", "Älvby kommun", {2016: KR}, date(2016, 1, 1), date(2016, 12, 31))
    case = register_cases.open_case(db_session, actor=ledger.office, heading="Steget")
    imported = initiative_services.import_initiative(db_session, actor=None, grant=grant, case_id=case.id)

    assert_refused(db_session, imported.application, REJECTION, "revision.moved_in")


def test_a_rejected_change_is_not_revived_once_another_has_been_sent(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    rejected = story.send(story.write("money", {"ore_2017_1": "160 000"}))
    story.decide(rejected, DecisionKind.REJECT, reasons="Ramen är slut.")

    later = story.send(story.write("money", {"ore_2017_1": "155 000"}))
    assert_refused(db_session, rejected, FULL_GRANT, "change.under_way")

    story.decide(later)
    story.agree(later)
    assert_refused(db_session, rejected, FULL_GRANT, "revision.changed_since")


def test_a_revision_needs_a_decision_and_a_cause(db_session, world):
    application = board.create_ready_application(db_session, world)
    paragraph = record_later_paragraph(db_session, application)

    assert_refused(db_session, application, REJECTION, "agreement.nothing_decided")
    with pytest.raises(ValueError, match="needs a cause"):
        revise_decision(db_session, None, application, REJECTION, paragraph, clauses=["avslå"], cause="")
