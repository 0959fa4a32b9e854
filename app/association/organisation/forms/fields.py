"""Fields and help texts that several of the association's forms share."""

from collections.abc import Callable, Mapping
from enum import StrEnum
from typing import Any

from wtforms import RadioField

ADDRESS = 300


def create_enum_field(
    label: str, error_message: str, kind: Callable[[Any], StrEnum], labels: Mapping[Any, str]
) -> RadioField:
    """Create radio buttons for an enum; ``error_message`` is shown if none is chosen."""
    choices = {str(value): word for value, word in labels.items()}
    messages: dict[str, Any] = {"invalid_value_message": error_message, "invalid_choice_message": error_message}
    return RadioField(label, coerce=kind, choices=choices, **messages)


def number_or_none(value: Any) -> int | None:
    return int(value) if value not in (None, "", "None") else None
