"""A recorded jäv follows the person in the case, until it is released."""

import re
from dataclasses import replace
from datetime import date

import pytest

from app.association.organisation.models import Setting
from app.association.register.services import cases as register_cases
from app.association.register.services.hooks import map_recusal_hints
from app.config import ROOT
from app.decisions.delegated import services as delegated
from app.decisions.delegated.domain import DecisionKind
from app.decisions.matters.queries.recusals import list_recusals, list_releases
from app.decisions.matters.services.recusals import release_recusal, require_impartial, undo_release
from app.decisions.per_capsulam import services as per_capsulam
from app.decisions.per_capsulam.domain import FormAnswer
from app.funding.agreements import services as agreements
from app.funding.agreements.queries import drafts, signatory
from app.funding.payments import queries as payments
from app.funding.payments.domain.requests import REQUEST_MACHINE, RequestEvent, RequestState
from app.funding.payments.models import PaymentRequest
from app.funding.rulings.documents import get_office_signatory
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import Outcome, Ruling
from app.meetings.minutes.services.attendance import presence_changes
from tests.factories import board, cycle
from tests.factories.economy import create_financed_initiative
from tests.factories.meetings import create_meeting
from tests.factories.people import PASSWORD, actor_for, create_world
from tests.integration.decisions.per_capsulam.conftest import FACTS
from tests.support.second_factor import code_for

HELD = date(2017, 2, 10)


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


@pytest.fixture
def case(db_session, world):
    return register_cases.open_case(db_session, actor=cycle.office(world), heading="Hyra av lokal")


def open_on(session, world, case_id, day=HELD):
    """Open a meeting with a § on the case, and return both."""
    meeting = create_meeting(session, world, held_on=day)
    item = agenda.add_item(session, actor=cycle.office(world), meeting=meeting, heading="Ärendet", case_id=case_id)
    send_summons.send_summons(session, actor=cycle.office(world), meeting=meeting, after_version=0, late_accepted=True)
    cycle.open_with_duties(session, world, meeting)
    return meeting, next(row for row in minutes.list_paragraphs(session, meeting.id) if row.agenda_item_id == item.id)


def recuse(session, world, case_id, user, day=HELD, **values):
    meeting, paragraph = open_on(session, world, case_id, day)
    attendees = cycle.load_minutes_facts(session, meeting).attendees
    presence_changes.recuse(
        session,
        actor=cycle.office(world),
        meeting=meeting,
        attendance_id=next(row.id for row in attendees if row.person_id == user.person_id),
        from_paragraph_id=paragraph.id,
        to_paragraph_id=paragraph.id,
        **values,
    )
    session.flush()
    return paragraph


def decide(session, world, case, user, day=date(2017, 2, 13)):
    return delegated.register_decision(
        session,
        actor=cycle.office(world),
        kind=DecisionKind.URGENT,
        decided_on=day,
        decided_by_id=user.person_id,
        heading="Hyra av lokal",
        clauses=["hyra lokalen"],
        ground="Delegationsordningen 1.1",
        urgency="Avtalet går ut.",
        case_id=case.id,
    )


def test_the_vice_chair_decides_for_a_recused_chair_and_is_told(db_session, world, case, outbox):
    recuse(db_session, world, case.id, world.chair)

    with pytest.raises(DomainError) as refusal:
        decide(db_session, world, case, world.chair)

    assert (refusal.value.code, refusal.value.field) == ("recusal.recorded", "decided_by_id")
    assert decide(db_session, world, case, world.vice_chair).decided_by == "Ann Edvall, vice ordförande"
    assert outbox()[-1].heading == "Ordförandebeslut 1/2017 är registrerat i ditt namn"
    assert decide(db_session, world, case, world.chair, date(2017, 2, 9)).number == 2
    other = register_cases.open_case(db_session, actor=cycle.office(world), heading="Annat")
    assert list_recusals(db_session, [other.id]) == []


def test_a_later_meeting_is_reminded_and_its_ruling_ends_the_recusal(db_session, world, case, as_user):
    recuse(db_session, world, case.id, world.chair)
    meeting, paragraph = open_on(db_session, world, case.id, date(2017, 2, 13))

    page = as_user(world.director).get(f"/sammantraden/2017-02-13/protokoll/skriv?oppen={paragraph.position}")

    assert "Tidigare jävig" in page.words
    assert not any(row.changes for row in cycle.load_minutes_facts(db_session, meeting).attendees)
    recuse(db_session, world, case.id, world.chair, date(2017, 2, 14), ruling=Ruling.NOT_RECUSED)
    assert list_recusals(db_session, [case.id]) == []
    assert [row.name for row in list_recusals(db_session, [case.id], date(2017, 2, 13))] == ["Bo Almqvist"]


def test_a_recusal_that_has_ceased_is_released_from_that_day_and_that_can_be_undone(db_session, world, case, as_user):
    recuse(db_session, world, case.id, world.chair)
    browser = as_user(world.director)
    path = f"/sammantraden/beslut/arende/{case.id}/jav"
    form = {"person_id": world.chair.person_id, "cause": "ceased", "reason": "Han har lämnat föreningen."}
    assert browser.post(path, data=form).status_code == 422

    page = browser.post(path, data=form | {"ceased_on": "2017-02-14"}, follow_redirects=True)

    assert "jävet upphörde den 14 februari 2017" in page.words
    held = [len(list_recusals(db_session, [case.id], date(2017, 2, day))) for day in (13, 14)]
    assert held == [1, 0]
    browser.post(path, data={"undo": list_releases(db_session, [case.id])[0].id})
    assert len(list_recusals(db_session, [case.id])) == 1


def test_a_mistake_is_released_by_somebody_else_and_a_new_recusal_counts(db_session, world, case):
    recuse(db_session, world, case.id, world.chair)
    mistake = {"case_id": case.id, "person_id": world.chair.person_id, "ceased_on": None, "reason": "Fel person."}
    with pytest.raises(DomainError, match=r"recusal\.own"):
        release_recusal(db_session, actor=actor_for(world.chair), **mistake)

    release_recusal(db_session, actor=cycle.office(world), **mistake)

    assert list_recusals(db_session, [case.id], HELD) == []
    recuse(db_session, world, case.id, world.chair, date(2017, 2, 14))
    assert [row.recorded_on for row in list_recusals(db_session, [case.id])] == [date(2017, 2, 14)]


def test_the_form_shows_the_tabling_and_the_recusal_before_it_registers(db_session, world, case, as_user):
    paragraph = recuse(db_session, world, case.id, world.chair)
    paragraph.outcome = Outcome.TABLED
    browser = as_user(world.director)
    path = "/delegationsbeslut/nytt"
    typed = {"decided_on": "2017-02-13", "decided_by_id": world.director.person_id, "heading": "Hyra", "ground": "3.2"}
    typed |= {"clauses-0": "hyra lokalen", "case_id": case.id, "do": "save"}

    held = browser.post(path, data=browser.get(path).form() | typed)

    assert held.status_code == 422
    assert "Styrelsen bordlade ärendet den 10 februari 2017. Bo Almqvist är jävig" in held.words
    assert browser.post(path, data=held.form() | {"do": "save"}).status_code == 303


def test_a_recusal_in_an_answer_stops_the_next_question_per_capsulam(db_session, world, case):
    db_session.add(Setting(name="per_capsulam", value=True, changed_at=kernel_clock.now()))
    actor = cycle.office(world)
    facts = per_capsulam.QuestionFacts(**FACTS, case_id=case.id)
    first, second = (per_capsulam.create_question(db_session, actor=actor, facts=facts) for _ in range(2))
    per_capsulam.send_question(db_session, actor=actor, decision_id=first.id, nobody_recused=True)
    proof = {"password": PASSWORD, "code": code_for(db_session, world.chair)}
    per_capsulam.record_answer(
        db_session, actor=actor_for(world.chair), decision_id=first.id, form=FormAnswer.RECUSED, matter=None, **proof
    )

    with pytest.raises(DomainError) as refusal:
        per_capsulam.send_question(db_session, actor=actor, decision_id=second.id, nobody_recused=True)

    (reason,) = refusal.value.details["reasons"]
    assert reason.startswith("Bo Almqvist antecknades som jävig i ärendet den 15 februari 2017.")


def test_a_recused_chair_is_neither_proposed_nor_accepted_as_signatory(db_session, world, clock):
    clock.stop("2017-02-24T16:00")
    application = board.create_decided_application(db_session, world)
    chair = "Bo Almqvist, styrelsens ordförande"
    assert signatory.propose_signatory(db_session, application, chair) == chair
    recuse(db_session, world, application.case_id, world.chair)
    terms = replace(drafts.build_default_terms(db_session, application), owner_signatory="Gun Ek", our_signatory=chair)
    arguments = {"actor": cycle.office(world), "application_id": application.id}
    agreements.save_agreement(db_session, **arguments, version=0, terms=terms)

    with pytest.raises(DomainError) as refusal:
        agreements.offer_agreement(db_session, **arguments)

    assert (refusal.value.code, refusal.value.field) == ("recusal.recorded", "our_signatory")
    assert signatory.propose_signatory(db_session, application, chair) == "Ann Edvall, vice ordförande"


def test_a_recused_chair_does_not_approve_the_payments(db_session, world):
    initiative, _ = create_financed_initiative(db_session, world)
    recuse(db_session, world, initiative.case_id, world.chair)
    request = PaymentRequest(initiative=initiative, state=RequestState.CHECKED)

    def list_reasons(user, event=RequestEvent.APPROVE):
        with db_session.no_autoflush:
            participants = payments.load_participants(db_session, request, user.person_id)
        return REQUEST_MACHINE.blocking_reasons(request.state, event, participants)

    for event in (RequestEvent.APPROVE, RequestEvent.RETURN, RequestEvent.REFUSE):
        assert list(list_reasons(world.chair, event)) == ["payment.recused"]
    assert list(list_reasons(world.vice_chair)) == []


def test_a_release_needs_a_recusal_a_possible_day_and_a_reason_and_is_undone_by_its_own_id(db_session, world, case):
    recuse(db_session, world, case.id, world.chair)
    about = {"actor": cycle.office(world), "case_id": case.id}
    release = {"person_id": world.chair.person_id, "ceased_on": HELD, "reason": "Han har lämnat föreningen."}
    for fault, code in (
        ({"person_id": world.vice_chair.person_id}, "recusal.not_recorded"),
        ({"ceased_on": date(2017, 2, 9)}, "recusal.day"),
        ({"ceased_on": date(2017, 2, 16)}, "recusal.day"),
        ({"reason": " "}, "recusal.no_reason"),
    ):
        with pytest.raises(DomainError) as refusal:
            release_recusal(db_session, **about, **release | fault)
        assert refusal.value.code == code
    release_recusal(db_session, **about, **release)
    (stored,) = list_releases(db_session, [case.id])

    undo_release(db_session, **about, release_id=stored.id + 1)

    assert [row.id for row in list_releases(db_session, [case.id])] == [stored.id]


def create_change(session, world, earlier):
    return board.create_ready_application(session, world, extends_id=earlier.id)


@pytest.mark.parametrize("recorded_in", range(4))
def test_a_recusal_follows_a_grant_and_all_its_changes(db_session, world, recorded_in):
    initiative, _ = create_financed_initiative(db_session, world)
    grant = initiative.first_application
    first, sibling = create_change(db_session, world, grant), create_change(db_session, world, grant)
    family = [grant, first, sibling, create_change(db_session, world, first)]
    other = create_change(db_session, world, board.create_ready_application(db_session, world))
    case_ids = [application.case_id for application in family]

    recuse(db_session, world, case_ids[recorded_in], world.chair)

    hints = map_recusal_hints(db_session, [*case_ids, other.case_id])
    assert [key for key, rows in hints.items() if any(hint.is_recorded for hint in rows)] == case_ids
    request = PaymentRequest(initiative=initiative, state=RequestState.CHECKED)
    with db_session.no_autoflush:
        assert payments.load_participants(db_session, request, world.chair.person_id).recused == {world.chair.person_id}
    for application in family:
        with pytest.raises(DomainError, match=r"recusal\.recorded"):
            require_impartial(db_session, [application.case_id], world.chair.person_id)
        assert signatory.propose_signatory(db_session, application, "Bo Almqvist") == "Ann Edvall, vice ordförande"
    mistake = {"person_id": world.chair.person_id, "ceased_on": None, "reason": "Fel person."}
    release_recusal(db_session, actor=cycle.office(world), case_id=sibling.case_id, **mistake)
    assert list_recusals(db_session, case_ids) == []


@pytest.mark.parametrize(("ceased_on", "days"), [(None, [date(2017, 1, 20)]), (HELD, [])])
def test_a_mistake_in_a_change_leaves_the_grants_earlier_recusal_standing(db_session, world, ceased_on, days):
    grant = board.create_ready_application(db_session, world)
    change = create_change(db_session, world, grant)
    recuse(db_session, world, grant.case_id, world.chair, day=date(2017, 1, 20))
    recuse(db_session, world, change.case_id, world.chair)
    release = {"person_id": world.chair.person_id, "ceased_on": ceased_on, "reason": "Utrett."}

    release_recusal(db_session, actor=cycle.office(world), case_id=change.case_id, **release)

    assert [row.recorded_on for row in list_recusals(db_session, [grant.case_id])] == days


def test_a_recusal_in_a_grant_stops_a_question_per_capsulam_about_its_change(db_session, world):
    db_session.add(Setting(name="per_capsulam", value=True, changed_at=kernel_clock.now()))
    grant = board.create_ready_application(db_session, world)
    facts = per_capsulam.QuestionFacts(
        **FACTS, case_id=create_change(db_session, world, grant).case_id, leaves_matter=True
    )
    question = per_capsulam.create_question(db_session, actor=cycle.office(world), facts=facts)
    before = per_capsulam.list_blockers(db_session, question)

    recuse(db_session, world, grant.case_id, world.chair)

    (reason,) = set(per_capsulam.list_blockers(db_session, question)) - set(before)
    assert reason.startswith("Bo Almqvist antecknades som jävig")


def test_a_recused_director_is_under_no_document_of_a_change(db_session, world):
    grant = board.create_ready_application(db_session, world)
    change = create_change(db_session, world, grant)
    assert get_office_signatory(db_session, change)["namn"] == world.director.person.name

    recuse(db_session, world, grant.case_id, world.director)

    assert get_office_signatory(db_session, change) == {"namn": "Kansliet", "roll": ""}
    sources = "".join(path.read_text() for path in (ROOT / "app/funding").rglob("documents.py"))
    assert set(re.findall(r'"underskrift": (\w+)', sources)) == {"get_office_signatory", "above_signatures"}
