"""Forms for a plan's meeting days and for the yearly duties."""

from datetime import date

from flask import request

from app.kernel.http.forms import DateField, InlineConflictForm, TextField, TimeField
from app.kernel.text import parsing


class DayOfYear(DateField):
    """A day of the year whose plan is written: "28 maj" is enough."""

    def parse(self, text: str) -> date:
        """Read the date, in the year of the page when none is typed."""
        return parsing.parse_date(text, year=(request.view_args or {}).get("year"))


class DayForm(InlineConflictForm):
    """When and where one meeting of a plan is to be."""

    held_on = DayOfYear("Datum", "Fyll i vilken dag sammanträdet hålls.")
    starts_at = TimeField("Börjar", "Fyll i när sammanträdet börjar.")
    ends_at = TimeField("Slutar", "Fyll i när sammanträdet slutar.")
    ends_on = DayOfYear("Slutar en annan dag", description="Fyll i när sammanträdet hålls under flera dagar.")
    place = TextField("Plats", "Fyll i var sammanträdet hålls.")


class DutyForm(InlineConflictForm):
    """When a yearly duty was done, and where that is recorded."""

    done_on = DateField("Datum", "Fyll i vilken dag det gjordes.")
    reference = TextField(
        "Hänvisning",
        "Skriv var det beslutades eller lämnades.",
        limit=200,
        description="Till exempel § 45, eller handlingens nummer i diariet.",
    )
