"""Commissions: their words, their state, who may read them, the data of the list."""

from datetime import date
from types import SimpleNamespace
from typing import Any

import pytest

from app.decisions.assignments.documents import build_list_context
from app.decisions.assignments.domain import (
    READ_COMMISSION,
    REPORT_COMMISSION,
    SEE_COMMISSIONS,
    CommissionRow,
    CommissionState,
    format_commission_clause,
    normalize_task,
)
from app.documents.kinds import UPPDRAGSLISTA
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role

TODAY = date(2017, 6, 12)


def build_row(**values: Any) -> CommissionRow:
    """Build an attested commission that is due in May and not reported."""
    defaults: dict[str, Any] = {
        "id": 1,
        "paragraph_id": 2,
        "what": "ta fram en plan",
        "to_words": "förbundschefen",
        "person_id": 7,
        "person": "Helena Rosvall",
        "due_on": date(2017, 5, 31),
        "reported_on": None,
        "report": "",
        "reported_by": "",
        "stands": True,
        "paragraph": "§ 63",
        "heading": "Uppföljning",
        "body_id": 1,
        "body": "Styrelsen",
        "meeting_on": date(2017, 2, 24),
        "case_id": None,
        "case_number": "",
    }
    return CommissionRow(**{**defaults, **values})


@pytest.mark.parametrize(
    ("what", "words"),
    [("Att ta fram  en plan.", "ta fram en plan"), ("ta fram en plan", "ta fram en plan"), (" att ", ""), ("", "")],
)
def test_task_is_normalised_for_use_in_a_sentence(what, words):
    assert normalize_task(what) == words


def test_the_clause_says_to_whom_what_and_by_when():
    clause = format_commission_clause("förbundschefen", "ta fram en plan", date(2017, 5, 31))
    assert clause == ("uppdra till förbundschefen att ta fram en plan och återrapportera senast den 31 maj 2017")
    assert format_commission_clause("kansliet", "ringa", None) == "uppdra till kansliet att ringa"


@pytest.mark.parametrize(
    ("values", "state"),
    [
        ({"stands": False}, CommissionState.WAITING),
        ({}, CommissionState.LATE),
        ({"due_on": TODAY}, CommissionState.OPEN),
        ({"due_on": None}, CommissionState.OPEN),
        ({"reported_on": TODAY}, CommissionState.REPORTED),
    ],
)
def test_commission_state_follows_attestation_deadline_and_report(values, state):
    assert build_row(**values).state(TODAY) is state


def test_assignee_label_combines_decision_wording_and_person():
    assert build_row().whom == "Förbundschefen (Helena Rosvall)"
    assert build_row(to_words="Helena Rosvall").whom == "Helena Rosvall"
    assert build_row(person="", person_id=None).whom == "Förbundschefen"


def test_origin_is_described_with_or_without_a_paragraph_number():
    assert build_row().given_at == "§ 63, 24 februari 2017"
    assert build_row().listed_at == "§ 63, 2017-02-24"
    assert build_row(paragraph="").listed_at == "2017-02-24"
    assert build_row(paragraph="").given_at == "sammanträdet den 24 februari 2017"


def actor(role: Role | None = None, person_id: int = 1) -> Actor:
    """Return somebody with one role, or none."""
    return Actor(1, person_id, "Någon", frozenset({(role, None)} if role else ()))


def test_rule_o5_before_the_paragraph_is_attested_only_the_office_sees_it():
    waiting = build_row(stands=False)
    assert actor(Role.ADMINISTRATOR).may(READ_COMMISSION, waiting)
    for role in (Role.CHAIR, Role.AUDITOR, None):
        assert not actor(role, person_id=7).may(READ_COMMISSION, waiting)
        assert not actor(role, person_id=7).may(REPORT_COMMISSION, waiting)
    for role in (Role.REGULAR, Role.AUDITOR):
        assert actor(role).may(READ_COMMISSION, build_row())
        assert actor(role).may(SEE_COMMISSIONS)
        assert not actor(role).may(REPORT_COMMISSION, build_row())


def test_assignee_may_read_and_report_the_commission():
    assert actor(person_id=7).may(READ_COMMISSION, build_row())
    assert actor(person_id=7).may(REPORT_COMMISSION, build_row())
    assert not actor(person_id=8).may(READ_COMMISSION, build_row())
    assert not actor().may(SEE_COMMISSIONS)
    assert not READ_COMMISSION.allows(None, build_row())


HEAD = SimpleNamespace(
    name="Förbundet",
    town="Älvby",
    organisation_number="",
    postal_address="",
    visiting_address="",
    telephone="",
    email="",
    web_page="",
)


@pytest.mark.parametrize(
    ("rows", "words"),
    [
        ([], "Alla uppdrag är redovisade."),
        ([build_row()], "Ett uppdrag är öppet, varav ett försenat."),
        ([build_row(due_on=None)], "Ett uppdrag är öppet."),
        ([build_row(), build_row(due_on=None)], "2 uppdrag är öppna, varav ett försenat."),
        ([build_row(), build_row()], "2 uppdrag är öppna, varav 2 försenade."),
    ],
)
def test_the_list_begins_with_how_many_are_left(rows, words):
    context = build_list_context(rows, HEAD, body="Styrelsen", today=TODAY)
    assert context["inledning"] == words


def test_list_has_open_and_reported_commissions_but_no_unattested():
    reported_row = build_row(reported_on=date(2017, 5, 2), report="Klart.", due_on=None)
    context: Any = build_list_context(
        [build_row(), build_row(stands=False), reported_row], HEAD, body="Styrelsen", today=TODAY
    )
    assert [entry["uppdrag"] for entry in context["oppna"]] == ["Ta fram en plan"]
    assert context["oppna"][0]["senast"] == "2017-05-31"
    [reported] = context["redovisade"]
    assert (reported["redovisat"], reported["redovisning"]) == ("2017-05-02", "Klart.")
    assert build_list_context([build_row(due_on=None)], HEAD, body="x", today=TODAY)["oppna"][0]["senast"] == ""
    empty = build_list_context([], HEAD, body="x", today=TODAY)
    assert UPPDRAGSLISTA.properties(empty, clock.now()).identifier == "2017-06-12"


def test_the_clause_is_generated_from_the_commission():
    commission = build_row(to_words="LSG", what="boka lokal", due_on=date(2017, 5, 1))
    assert commission.clause == format_commission_clause("LSG", "boka lokal", date(2017, 5, 1))
