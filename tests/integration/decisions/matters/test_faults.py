"""What takes effect for an application is what its § says, whatever happens there (ADR 52)."""

from dataclasses import replace
from datetime import date

import pytest

from app.decisions.assignments import queries as assignments
from app.funding.agreements import services as agreements
from app.funding.agreements.domain.states import SignedBy
from app.funding.agreements.queries import drafts
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.states import ApplicationOutcome, ApplicationState, DecisionKind
from app.funding.initiatives.models import Initiative
from app.funding.ledger.queries import sum_granted
from app.funding.payments import queries as payments
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.services import requests
from app.funding.rulings import queries
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.items.agenda import add_item, edit_item, remove_item
from app.meetings.minutes import exchange
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services import set_ruling
from app.meetings.minutes.services.decision.outcomes import approve_decision
from tests.factories import board, cycle
from tests.factories.applications import full_answers
from tests.factories.meetings import PDF, create_meeting, send_summons
from tests.integration.decisions.matters.sitting import KR, PROPOSAL, REJECTION, TODAY, Sitting, grant, hold
from tests.integration.meetings.minutes.exchange_help import reset_database
from tests.support.paper import decline_follow_up

LOWERED = "beloppet ändras till 200 000 kr"
TO_SIGN = "uppdra till förbundschefen att teckna överenskommelsen"


def sum_ruling(ruling):
    return sum(ore for name, ore in ruling.terms.items() if name.startswith("ore_")) // KR


def sign_agreement(session, world, application):
    """Return the initiative of a grant whose agreement is signed."""
    where = {"actor": cycle.office(world), "application_id": application.id}
    draft = agreements.begin_agreement(session, **where)
    terms = replace(read_terms(draft), our_signatory="Maj Lindell")
    agreements.save_agreement(session, version=draft.version_id, terms=terms, **where)
    agreements.offer_agreement(session, **where)
    signature = {"signed_on": date(2017, 3, 10), "signed_by": SignedBy.ON_PAPER}
    agreements.sign_agreement(session, filename="avtal.pdf", content=PDF, **signature, **where)
    return session.query(Initiative).one()


def test_an_added_clause_stops_the_lock_until_its_amount_is_in_the_ruling(
    db_session, world, application, sitting, clock
):
    sitting.save(LOWERED)
    sitting.assert_lock_refuses("unconfirmed", "bekrafta")

    sitting.save("", **grant(50_000))
    sitting.attest()

    assert application.granted_ore == 200_000 * KR
    clock.stop("2017-03-10T12:00")
    initiative = sign_agreement(db_session, world, application)
    assert sum_granted(db_session, initiative) == 200_000 * KR
    lines = payments.get_account(db_session, initiative).lines
    assert [line.left for line in lines] == [50_000 * KR] * 4
    giro = payments.load_payee(db_session, initiative).giros[0].split()
    request = RequestContent({lines[0].key: 70_000 * KR}, "Löner", *giro, "Gunvor Hedlund")
    actor = cycle.office(world)
    with pytest.raises(DomainError, match="over_line"):
        requests.save_request(db_session, actor=actor, initiative=initiative, version=0, content_entered=request)


def test_an_amendment_needs_its_amounts_which_are_granted_when_it_wins(application, sitting):
    address = f"{sitting.editor}/yrkande"
    in_words = {"movers": sitting.chair_id, "kind": "amendment", "parts": RULING_KEY, "text": LOWERED}
    refused = sitting.office.post(address, data=sitting.office.get(address).form() | in_words)
    assert refused.status_code == 422
    assert refused.tree.find(".//a[@href='#ruling_verdict']") is not None

    sitting.vote(PROPOSAL, sitting.amend(50_000), "jjnnn")
    sitting.attest()

    assert application.granted_ore == 200_000 * KR


def test_a_rejection_that_wins_grants_nothing(application, sitting):
    sitting.move("rejection")
    sitting.vote(REJECTION, PROPOSAL, "jjjnn")
    sitting.assert_lock_refuses("ruling_missing", "ruling_verdict")
    sitting.save(**grant(150_000))
    sitting.assert_lock_refuses("ruling_missing")

    sitting.save(ruling_verdict="reject", ruling_reasons="Ramen är förbrukad.")
    sitting.attest()

    assert (application.outcome, application.granted_ore) == (ApplicationOutcome.REJECTED, 0)


def test_a_referral_that_wins_grants_nothing(application, sitting):
    referral = sitting.move("referral_back", reason="till LSG för en ny kalkyl")
    sitting.vote(TODAY, referral, "jjnnn")

    sitting.attest()

    assert sitting.paragraph.outcome is Outcome.REFERRED_BACK
    assert (application.state, application.outcome) == (ApplicationState.REGISTERED, None)


def test_an_amendment_that_loses_is_not_granted(application, sitting):
    sitting.save(**grant(50_000))
    sitting.vote(PROPOSAL, sitting.amend(50_000), "jjjjn")
    sitting.assert_lock_refuses("ballot_against", "ruling_verdict")

    sitting.save(do="restore")
    sitting.attest()

    assert application.granted_ore == 600_000 * KR


def test_changed_amounts_and_own_clauses_are_both_signed(db_session, application, sitting):
    sitting.save(TO_SIGN, **grant(125_000))
    sitting.assert_lock_refuses("unconfirmed", "bekrafta")

    sitting.save(do="confirm")
    decline_follow_up(sitting.office, f"{sitting.home}/las")
    sitting.attest()

    assert application.granted_ore == 500_000 * KR
    assert sitting.paragraph.clauses == (*sitting.paragraph.ruling.clauses, TO_SIGN)
    assert (
        tuple(queries.find_decision_with_paragraph(db_session, application.id)[1].clauses) == sitting.paragraph.clauses
    )


def test_the_signers_see_the_confirmation_which_lapses_when_the_decision_changes(world, sitting, as_user):
    sitting.save(TO_SIGN)
    stale_digest = sitting.read_form()["digest"]
    sitting.save(do="confirm")
    sitting.save(LOWERED)
    sitting.save(do="confirm", digest=stale_digest)
    sitting.assert_lock_refuses("unconfirmed")

    sitting.save(do="confirm")
    sitting.lock()

    answer = sitting.paragraph.draft.confirmation
    assert answer.name == world.director.person.name
    page = as_user(world.chair).get(f"{sitting.home}/justering")
    assert f"{answer.name} har bekräftat: {answer.statement}." in page.words


def test_deciding_as_proposed_takes_one_click(db_session, world, office):
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    sitting = Sitting(db_session, world, office, meeting, application.case_id)
    assert office.get(sitting.opened, follow_redirects=True).tree.find(".//button[@value='as_proposed']") is not None

    answer = sitting.save(do="as_proposed")

    assert answer.location.endswith(f"#rad-{sitting.place + 1}")
    assert sitting.list_problems() == []
    assert (sitting.paragraph.outcome, sum_ruling(sitting.paragraph.ruling)) == (Outcome.DECIDED, 600_000)


def test_as_proposed_grants_what_the_summons_said(db_session, world, office):
    application = board.create_ready_application(db_session, world)
    board.propose(db_session, world, application, DecisionKind.GRANT_IN_PART, amounts=board.HALF)
    meeting = board.place_on_agenda(db_session, world, application)
    send_summons(db_session, world, meeting)
    board.propose(db_session, world, application)
    cycle.hold(db_session, world, meeting)
    sitting = Sitting(db_session, world, office, meeting, application.case_id)

    sitting.save(do="restore")
    sitting.save(do="as_proposed")
    sitting.attest()

    assert application.granted_ore == 300_000 * KR


def test_a_changed_amount_keeps_the_assignment_and_the_other_clauses(db_session, sitting):
    sitting.submit("uppdrag", to_words="kansliet", what="upphandla en utvärdering")
    sitting.save("notera att kommunen står för lokalen")
    others = sitting.paragraph.clauses[1:]

    sitting.save(**grant(100_000))
    sitting.save(do="confirm")
    sitting.attest()

    assert (len(others), sitting.paragraph.clauses[1:]) == (2, others)
    assert sum_ruling(sitting.paragraph.ruling) == 400_000
    (assignment,) = assignments.list_commissions(db_session)
    assert (assignment.stands, assignment.clause) == (True, others[-1])


def test_the_clause_of_an_assignment_cannot_be_reworded_or_guessed(db_session, sitting):
    sitting.submit("uppdrag", to_words="kansliet", what="upphandla en utvärdering")
    (assignment,) = assignments.list_commissions(db_session)
    assert assignment.clause not in sitting.read_form().values()
    reworded = "uppdra till ordföranden att inte upphandla en utvärdering"

    sitting.save(reworded, **{"clauses-0-key": assignment.clause_key})
    assert sitting.paragraph.clauses[1:] == (reworded, assignment.clause)
    sitting.office.post(f"/uppdrag/{assignment.id}/ta-bort")
    sitting.save(do="confirm")
    decline_follow_up(sitting.office, f"{sitting.home}/las")
    sitting.attest()

    assert sitting.paragraph.clauses[1:] == (reworded,)
    assert assignments.list_commissions(db_session) == []


def test_concurrent_edits_of_different_amounts_conflict_and_are_not_merged(world, sitting, as_user):
    colleague = as_user(world.administrator)
    stale = colleague.get(sitting.opened, follow_redirects=True).form(sitting.editor)
    sitting.save(ruling_ore_2017_0="50 000")

    conflict = colleague.post(sitting.editor, data=stale | {"ruling_ore_2018_0": "50 000"})

    assert conflict.status_code == 409
    assert sum_ruling(sitting.paragraph.ruling) == 500_000
    colleague.post(sitting.editor, data=conflict.form())
    terms = sitting.paragraph.ruling.terms
    assert (terms["ore_2017_0"], terms["ore_2018_0"]) == (150_000 * KR, 50_000 * KR)


def test_the_decisions_address_leads_to_the_paragraph(application, sitting):
    address = f"/ansokningar/{application.id}/beslut"

    assert sitting.office.get(address).location == f"{sitting.opened}#ruling_verdict"
    sitting.attest()
    assert sitting.office.get(address).location.startswith(f"{sitting.home}/protokoll#")


def test_ruling_motion_and_ballot_survive_export_and_import(app, db_session, shared_database, sitting):
    sitting.vote(sitting.amend(50_000), PROPOSAL, "jjjnn")
    before, day = sitting.paragraph, sitting.meeting.held_on
    content = exchange.export_meeting(db_session, day)

    session = reset_database(app, db_session, shared_database)
    meeting = exchange.import_meeting(session, actor=None, content=content)

    facts = cycle.load_minutes_facts(session, meeting)
    after = facts.at(sitting.place)
    (motion,), (ballot,) = after.deliberation.motions, after.deliberation.ballots
    assert (after.draft, after.clauses) == (before.draft, before.clauses)
    assert after.proposed_ruling == before.proposed_ruling
    assert ballot.yes.motion_id == motion.id
    assert compute_decision(facts, after).ruling == after.ruling == motion.ruling == before.ruling
    assert sum_ruling(after.ruling) == 200_000
    assert exchange.export_meeting(session, day) == content


def test_the_agreement_keeps_the_signed_lines_and_conditions(db_session, world, office):
    costs = [{"category": "staff", "text": text, "amounts": {"2017": 50_000 * KR}} for text in ("Personal", "Övrigt")]
    answers = full_answers(
        initiative={"ends_on": "2017-12-31"},
        budget={"periods": ["2017"], "costs": costs, "applied": {"2017": 100_000 * KR}},
    )
    application = board.create_ready_application(db_session, world, answers=answers)
    meeting = hold(db_session, world, board.place_on_agenda(db_session, world, application))
    sitting = Sitting(db_session, world, office, meeting, application.case_id)
    sitting.save(ruling_conditions="Kommunen står för lokalen.")
    sitting.attest()
    where = {"actor": cycle.office(world), "application_id": application.id}
    draft = agreements.begin_agreement(db_session, **where)
    signed = replace(read_terms(draft), our_signatory="Maj Lindell")
    first, *others = signed.budget.costs
    renamed = replace(signed.budget, costs=(replace(first, text="Resor"), *others))

    def list_faults(terms):
        agreements.save_agreement(db_session, version=draft.version_id, terms=terms, **where)
        db_session.flush()
        return {fault.code for fault in drafts.find_readiness(db_session, application).open_points}

    assert list_faults(replace(signed, budget=renamed)) == {"agreement.line"}
    assert list_faults(replace(signed, terms="")) == set()
    offered = agreements.offer_agreement(db_session, **where).file_version.data
    assert offered["villkor"] == [{"mellanrubrik": "Styrelsens villkor"}, {"punkt": "Kommunen står för lokalen."}]


def call_at_paragraph(sitting, service, **values):
    where = {"meeting": sitting.meeting, "paragraph_id": sitting.paragraph.id}
    return service(sitting.session, actor=cycle.office(sitting.world), **where, **values)


def test_a_postponement_needs_its_reason_or_a_later_day_and_a_removed_ruling_is_not_as_proposed(sitting):
    before = sitting.paragraph
    for ending, code, field in (
        (Ending(Outcome.REFERRED_BACK), "outcome.no_reason", "ruling_reason"),
        (Ending(Outcome.TABLED, until=sitting.meeting.held_on), "outcome.day_passed", "ruling_until"),
    ):
        with pytest.raises(DomainError) as refusal:
            call_at_paragraph(sitting, set_ruling, ruling=ending.to_ruling())
        assert (refusal.value.code, refusal.value.field) == (code, field)
    assert sitting.paragraph == before

    call_at_paragraph(sitting, set_ruling, ruling=None)
    with pytest.raises(DomainError, match=r"decision\.not_as_proposed"):
        call_at_paragraph(sitting, approve_decision, as_proposed=True)

    assert (sitting.paragraph.ruling, sitting.paragraph.outcome) == (None, before.outcome)
    assert sitting.list_problems() == ["freeze.no_decision", "freeze.ruling_missing"]


def test_a_ruling_is_not_locked_while_another_meeting_has_one_or_when_the_matter_is_gone(
    db_session, world, application, sitting
):
    ruling = sitting.paragraph.ruling
    later = {"actor": cycle.office(world), "meeting": create_meeting(db_session, world, held_on=date(2017, 3, 24))}
    item = add_item(
        db_session, heading="Ansökan", kind=ItemKind.DECISION, case_id=sitting.case_id, ruling=ruling, **later
    )
    assert sitting.list_problems() == ["freeze.ruling_elsewhere"]

    with pytest.raises(DomainError, match=r"agenda\.has_ruling") as refusal:
        edit_item(db_session, item_id=item.id, version=item.version_id, kind=ItemKind.INFORMATION, **later)
    assert (refusal.value.field, item.kind) == ("kind", ItemKind.DECISION)
    remove_item(db_session, item_id=item.id, **later)
    assert sitting.list_problems() == []

    application.state = ApplicationState.WITHDRAWN
    assert sitting.list_problems() == ["freeze.matter_gone"]
    with pytest.raises(DomainError, match=r"decision\.no_matter"):
        call_at_paragraph(sitting, set_ruling, ruling=ruling)
