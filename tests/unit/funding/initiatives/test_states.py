"""The initiative's life: every state, event and role (rules AGR, TYPE)."""

from datetime import date
from itertools import product

import pytest

from app.funding.initiatives.domain import (
    EXTEND_INITIATIVE,
    HANDLE_INITIATIVE,
    INITIATIVE_MACHINE,
    READ_INITIATIVE,
    SEE_INITIATIVES,
    InitiativeAccess,
    InitiativeEvent,
    InitiativeFacts,
    InitiativeState,
    get_own_status,
    get_status_label,
    is_on_owner_side,
)
from app.kernel.core.actor import BOARD_ROLES, OFFICE_ROLES, Actor, Role
from app.kernel.core.errors import DomainError

_S, _E = InitiativeState, InitiativeEvent
ALLOWED = {
    (_S.AGREED, _E.START): _S.RUNNING,
    (_S.RUNNING, _E.END): _S.ENDED,
    (_S.ENDED, _E.REOPEN): _S.RUNNING,
    (_S.AGREED, _E.CANCEL): _S.CANCELLED,
    (_S.CANCELLED, _E.RESTORE): _S.AGREED,
}
DAY = date(2017, 4, 3)


def _facts(**changes: object) -> InitiativeFacts:
    values = {"agreement_signed": True, "starts_on": DAY, "today": DAY, **changes}
    return InitiativeFacts(**values)  # type: ignore[arg-type]


def _actor(role: Role, person_id: int = 1) -> Actor:
    return Actor(1, person_id, "Någon", frozenset({(role, None)}))


@pytest.mark.parametrize(("state", "event", "role"), list(product(_S, _E, Role)))
def test_every_state_event_and_role_of_an_initiative(state, event, role):
    may = HANDLE_INITIATIVE.allows(_actor(role), InitiativeAccess(frozenset({1})))
    assert may == (role in OFFICE_ROLES)
    target = ALLOWED.get((state, event))
    if target is None:
        with pytest.raises(DomainError, match=r"transition\.not_allowed"):
            INITIATIVE_MACHINE.next_state(state, event, _facts())
    else:
        assert INITIATIVE_MACHINE.next_state(state, event, _facts()) is target


@pytest.mark.parametrize(
    ("changes", "reasons"),
    [
        ({}, []),
        ({"agreement_signed": False}, ["initiative.no_agreement"]),
        ({"today": date(2017, 4, 2)}, ["initiative.too_early"]),
        ({"agreement_signed": False, "today": date(2017, 4, 2)}, ["initiative.no_agreement", "initiative.too_early"]),
    ],
)
def test_rule_agr_what_keeps_an_initiative_from_starting(changes, reasons):
    """Rule AGR: without a signed agreement it does not start, whatever the day."""
    assert INITIATIVE_MACHINE.blocking_reasons(_S.AGREED, _E.START, _facts(**changes)) == reasons


@pytest.mark.parametrize("role", Role)
def test_who_sees_initiatives(role):
    everybody = OFFICE_ROLES | BOARD_ROLES | {Role.AUDITOR}
    mine, others = InitiativeAccess(frozenset({1})), InitiativeAccess(frozenset({2}))
    assert SEE_INITIATIVES.allows(_actor(role)) == (role in everybody | {Role.APPLICANT})
    assert READ_INITIATIVE.allows(_actor(role), mine)  # whatever seat she has today
    assert READ_INITIATIVE.allows(_actor(role), others) == (role in everybody)
    assert EXTEND_INITIATIVE.allows(_actor(role), mine) == (role in OFFICE_ROLES | {Role.APPLICANT})
    assert EXTEND_INITIATIVE.allows(_actor(role), others) == (role in OFFICE_ROLES)


def test_nobody_signed_in_sees_none():
    assert not READ_INITIATIVE.allows(None, InitiativeAccess())
    assert not is_on_owner_side(None, InitiativeAccess())


@pytest.mark.parametrize(
    ("state", "day", "word"),
    [
        (InitiativeState.AGREED, 30, "Beviljad"),
        (InitiativeState.RUNNING, 30, "Pågår"),
        (InitiativeState.RUNNING, 31, "Slutredovisas"),
        (InitiativeState.ENDED, 31, "Avslutad"),
    ],
)
def test_what_is_past_its_last_day_is_not_said_to_run(state, day, word):
    assert get_status_label(state, date(2017, 10, 30), date(2017, 10, day)) == word


def test_an_own_projects_status_follows_its_period():
    days = [date(2017, 4, day) for day in (2, 3, 30)] + [date(2017, 5, 1)]

    labels = [get_own_status(DAY, date(2017, 4, 30), today)[1] for today in days]

    assert labels == ["Planerad", "Pågår", "Pågår", "Avslutad"]
