"""The state machines of applications and completion requests, by state, event and role."""

import pytest

from app.funding.applications.domain.access import Access, WriterPart
from app.funding.applications.domain.states import (
    APPLICANT_WORDS,
    APPLICATION_MACHINE,
    COMPLETION_MACHINE,
    OFFICE_WORDS,
    ApplicationEvent,
    ApplicationFacts,
    ApplicationState,
    CompletionEvent,
    CompletionState,
    get_applicant_status_label,
)
from app.funding.applications.policies import (
    HANDLE_APPLICATION,
    READ_APPLICATION,
    SUBMIT_APPLICATION,
    WITHDRAW_APPLICATION,
    WRITE_APPLICATION,
)
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError

S, E = ApplicationState, ApplicationEvent
BOARD, GROUP, PERSON = 1, 7, 42
EVERYTHING_IN_ORDER = ApplicationFacts(proposal_made=True, paragraph_attested=True)

TRANSITIONS = {
    (S.DRAFT, E.SUBMIT): S.SUBMITTED,
    (S.DRAFT, E.WITHDRAW): S.WITHDRAWN,
    (S.SUBMITTED, E.REGISTER): S.REGISTERED,
    (S.SUBMITTED, E.WITHDRAW): S.WITHDRAWN,
    (S.SUBMITTED, E.DISMISS): S.DISMISSED,
    (S.REGISTERED, E.PREPARE): S.IN_PREPARATION,
    (S.REGISTERED, E.MAKE_READY): S.READY_FOR_BOARD,
    (S.REGISTERED, E.WITHDRAW): S.WITHDRAWN,
    (S.REGISTERED, E.DISMISS): S.DISMISSED,
    (S.IN_PREPARATION, E.MAKE_READY): S.READY_FOR_BOARD,
    (S.IN_PREPARATION, E.WITHDRAW): S.WITHDRAWN,
    (S.IN_PREPARATION, E.DISMISS): S.DISMISSED,
    (S.READY_FOR_BOARD, E.TAKE_BACK): S.IN_PREPARATION,
    (S.READY_FOR_BOARD, E.PUT_ON_AGENDA): S.ON_AGENDA,
    (S.READY_FOR_BOARD, E.WITHDRAW): S.WITHDRAWN,
    (S.READY_FOR_BOARD, E.DISMISS): S.DISMISSED,
    (S.ON_AGENDA, E.TAKE_OFF_AGENDA): S.READY_FOR_BOARD,
    (S.ON_AGENDA, E.DECIDE): S.DECIDED,
    (S.REGISTERED, E.DECIDE): S.DECIDED,  # between meetings
    (S.READY_FOR_BOARD, E.DECIDE): S.DECIDED,
    (S.ON_AGENDA, E.REFER_BACK): S.REGISTERED,
    (S.ON_AGENDA, E.TABLE): S.READY_FOR_BOARD,
    (S.ON_AGENDA, E.WITHDRAW): S.WITHDRAWN,
    (S.WITHDRAWN, E.RESUME): S.REGISTERED,
    (S.DISMISSED, E.RESUME): S.REGISTERED,
    (S.DECIDED, E.CLOSE): S.CLOSED,
    (S.CLOSED, E.REVISE): S.DECIDED,
    (S.REGISTERED, E.REVISE): S.DECIDED,
    (S.READY_FOR_BOARD, E.REVISE): S.DECIDED,
    (S.DECIDED, E.REFER_BACK): S.REGISTERED,
    (S.DECIDED, E.TABLE): S.READY_FOR_BOARD,
}
OFFICE = {Role.DIRECTOR, Role.ADMINISTRATOR}
# Who sets each event going. What the board decides is brought back by the attested § alone.
BY_THE_PARAGRAPH = {E.DECIDE, E.REFER_BACK, E.TABLE, E.REVISE}
BY_THE_APPLICANT = {E.SUBMIT, E.WITHDRAW}


def actor(role: Role) -> Actor:
    inside = {Role.MEMBER: GROUP, Role.CHAIR: BOARD, Role.REGULAR: BOARD}
    return Actor(1, PERSON, "Åsa Öberg", frozenset({(role, inside.get(role))}))


def access(state: S, role: Role, part: WriterPart = WriterPart.SUBMIT, **values) -> Access:
    """The facts of an application whose applicant is the actor, when that is her role."""
    parts = {PERSON: part} if role is Role.APPLICANT else {}
    return Access(1, state, parts=parts, body_ids=frozenset({GROUP}), **values)


def may_trigger(event: E, state: S, role: Role) -> bool:
    if event in BY_THE_PARAGRAPH:
        return False
    needed = {E.SUBMIT: SUBMIT_APPLICATION, E.WITHDRAW: WITHDRAW_APPLICATION}.get(event, HANDLE_APPLICATION)
    return actor(role).may(needed, access(state, role))


@pytest.mark.parametrize("role", list(Role))
@pytest.mark.parametrize("event", list(E))
@pytest.mark.parametrize("state", list(S))
def test_application_transitions_and_permissions_match_table(state, event, role):
    if (state, event) in TRANSITIONS:
        target = APPLICATION_MACHINE.next_state(state, event, EVERYTHING_IN_ORDER)
        assert target is TRANSITIONS[state, event]
    else:
        with pytest.raises(DomainError) as refusal:
            APPLICATION_MACHINE.next_state(state, event, EVERYTHING_IN_ORDER)
        assert refusal.value.code == "transition.not_allowed"

    by_office = event not in BY_THE_PARAGRAPH | BY_THE_APPLICANT and state is not S.DRAFT
    allowed = {Role.APPLICANT} if event in BY_THE_APPLICANT else OFFICE if by_office else set()
    if event is E.WITHDRAW and state is not S.DRAFT:  # the office registers one that came by telephone or letter
        allowed = allowed | OFFICE
    assert may_trigger(event, state, role) is (role in allowed)


@pytest.mark.parametrize(
    ("state", "event", "facts", "reasons"),
    [
        (
            S.DRAFT,
            E.SUBMIT,
            ApplicationFacts(missing=2, after_last_day=True),
            ["application.incomplete", "application.after_last_day"],
        ),
        (
            S.READY_FOR_BOARD,
            E.PUT_ON_AGENDA,
            ApplicationFacts(completion_open=True),
            ["application.completion_open", "application.no_proposal"],
        ),
        (
            S.IN_PREPARATION,
            E.MAKE_READY,
            ApplicationFacts(completion_open=True, opinions_open=True),
            ["application.completion_open", "application.opinions_open"],
        ),
        (S.ON_AGENDA, E.REFER_BACK, ApplicationFacts(), ["application.not_attested"]),
        (S.ON_AGENDA, E.TABLE, ApplicationFacts(), ["application.not_attested"]),
        (S.CLOSED, E.REVISE, ApplicationFacts(), ["application.not_attested"]),
    ],
)
def test_all_blocking_reasons_are_reported_at_once(state, event, facts, reasons):
    with pytest.raises(DomainError) as refusal:
        APPLICATION_MACHINE.next_state(state, event, facts)
    assert refusal.value.details["reasons"] == reasons


@pytest.mark.parametrize(
    ("state", "event"),
    [
        (S.SUBMITTED, E.REGISTER),
        (S.REGISTERED, E.PREPARE),
        (S.REGISTERED, E.MAKE_READY),
        (S.IN_PREPARATION, E.MAKE_READY),
        (S.READY_FOR_BOARD, E.PUT_ON_AGENDA),
    ],
)
def test_nothing_moves_on_while_completion_is_awaited(state, event):
    facts = ApplicationFacts(completion_open=True, proposal_made=True)
    assert APPLICATION_MACHINE.blocking_reasons(state, event, facts) == ["application.completion_open"]


def test_rule_dec_only_an_attested_paragraph_decides():
    facts = ApplicationFacts(proposal_made=True)
    assert APPLICATION_MACHINE.blocking_reasons(S.ON_AGENDA, E.DECIDE, facts) == ["application.not_attested"]


C, CE = CompletionState, CompletionEvent


@pytest.mark.parametrize("role", list(Role))
@pytest.mark.parametrize("event", list(CE))
@pytest.mark.parametrize("state", list(C))
def test_request_is_answered_by_applicant_or_withdrawn_by_office(state, event, role):
    targets = {(C.OPEN, CE.ANSWER): C.ANSWERED, (C.OPEN, CE.WITHDRAW): C.WITHDRAWN, (C.ANSWERED, CE.REOPEN): C.OPEN}
    if target := targets.get((state, event)):
        assert COMPLETION_MACHINE.next_state(state, event, None) is target
    else:
        with pytest.raises(DomainError) as refusal:
            COMPLETION_MACHINE.next_state(state, event, None)
        assert refusal.value.code == "transition.not_allowed"

    needed = SUBMIT_APPLICATION if event is CE.ANSWER else HANDLE_APPLICATION
    facts = access(S.REGISTERED, role, completion_open=True)
    assert actor(role).may(needed, facts) is (role in ({Role.APPLICANT} if event is CE.ANSWER else OFFICE))


@pytest.mark.parametrize(
    ("part", "writes", "sends"),
    [(WriterPart.SUBMIT, True, True), (WriterPart.WRITE, True, False), (WriterPart.COMMENT, False, False)],
)
def test_what_a_collaborator_may_do_follows_from_the_part(part, writes, sends):
    facts = access(S.REGISTERED, Role.APPLICANT, part, completion_open=True)
    me = actor(Role.APPLICANT)
    assert me.may(WRITE_APPLICATION, facts) is writes
    assert me.may(SUBMIT_APPLICATION, facts) is sends


@pytest.mark.parametrize("state", list(S))
def test_a_completion_opens_only_the_pages_that_were_asked_about(state):
    facts = Access(1, state, completion_open=True, pages_to_complete=frozenset({"budget"}))
    pending = {S.SUBMITTED, S.REGISTERED, S.IN_PREPARATION, S.READY_FOR_BOARD}
    assert facts.can_edit_page("budget") is (state in {S.DRAFT, *pending})
    assert facts.can_edit_page("goals") is (state is S.DRAFT)


@pytest.mark.parametrize("state", list(S))
def test_who_reads_an_application_depends_on_how_far_it_has_come(state):
    handed_in = state is not S.DRAFT
    board_sees = state in {S.ON_AGENDA, S.DECIDED, S.CLOSED}
    expected = {
        Role.DIRECTOR: handed_in,
        Role.ADMINISTRATOR: handed_in,
        Role.AUDITOR: handed_in,
        Role.MEMBER: handed_in,
        Role.CHAIR: board_sees,
        Role.REGULAR: board_sees,
        Role.APPLICANT: True,
    }
    for role, sees in expected.items():
        assert actor(role).may(READ_APPLICATION, access(state, role)) is sees, role


@pytest.mark.parametrize("state", list(S))
def test_rule_dec_the_applicants_words_say_nothing_of_a_decision_before_it_is_attested(state):
    assert OFFICE_WORDS[state]
    assert get_applicant_status_label(state) == APPLICANT_WORDS[state]
    status_during_completion = get_applicant_status_label(state, completion_open=True)
    pending = {S.SUBMITTED, S.REGISTERED, S.IN_PREPARATION, S.READY_FOR_BOARD}
    assert (status_during_completion == "Behöver kompletteras") is (state in pending)
