"""The form of one breakdown."""

from dataclasses import replace

from wtforms import RadioField
from wtforms.validators import NumberRange, Optional

from app.figures.domain import COMMON_WORDS, Choice, Common
from app.kernel.forms import Form, Text, Whole

_YEAR = [Optional(), NumberRange(2000, 2100, "Skriv året med fyra siffror, till exempel 2026.")]


class BreakdownForm(Form):
    """A reason to end, or somebody who refers."""

    name = Text("Namn", "Skriv vad alternativet ska heta.", limit=80)
    common = RadioField(
        "Räknas som",
        choices={one.value: word for one, word in COMMON_WORDS.items()},
        description="Gör att åren kan jämföras även när förbundet byter indelning.",
    )
    first_year = Whole("Första år", _YEAR)
    last_year = Whole("Sista år", _YEAR)

    def choice(self, before: Choice) -> Choice:
        """Return the breakdown as it was typed."""
        return replace(
            before,
            name=self.name.data or "",
            common=Common(self.common.data) if "common" in self else before.common,
            first_year=self.first_year.data,
            last_year=self.last_year.data,
        )
