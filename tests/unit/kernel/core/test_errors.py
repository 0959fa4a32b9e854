"""Error codes are formatted as Swedish messages."""

import pytest

from app.kernel.core import errors, money
from app.kernel.core.errors import DomainError, EditConflict


def test_error_code_is_formatted_with_its_details(monkeypatch):
    monkeypatch.setattr(errors, "_sentences", {"letter.long": "Högst {limit} tecken."})

    assert errors.format_error(DomainError("letter.long", limit=30)) == "Högst 30 tecken."


def test_reasons_are_looked_up_in_turn(monkeypatch):
    messages = {"transition.blocked": "Nej: {reasons}", "a.b": "Det saknas en dag.", "c.d": "Och tid."}
    monkeypatch.setattr(errors, "_sentences", messages)
    error = DomainError("transition.blocked", reasons=["a.b", "c.d"])

    assert errors.format_error(error) == "Nej: Det saknas en dag. Och tid."
    assert errors.format_reasons(error) == ["Det saknas en dag.", "Och tid."]


def test_error_without_reasons_gives_one_message():
    errors.register_messages(money.SENTENCES)

    assert errors.format_reasons(DomainError("money.unreadable")) == [money.SENTENCES["money.unreadable"]]


def test_code_cannot_be_registered_with_two_messages():
    errors.register_messages(money.SENTENCES)

    with pytest.raises(ValueError, match="two sentences"):
        errors.register_messages({"money.unreadable": "Något annat."})


def test_a_conflict_carries_both_texts():
    conflict = EditConflict([("text", "Text", "mitt", "ditt")], version=7, other_person="Åsa")

    assert (conflict.code, conflict.version) == ("edit.conflict", 7)
    assert conflict.fields == (("text", "Text", "mitt", "ditt"),)
