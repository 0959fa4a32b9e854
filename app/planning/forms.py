"""Forms of a plan's days and of what the year asked for."""

from datetime import date

from flask import request

from app.kernel import reading
from app.kernel.forms import Clock, Day, StoredForm, Text
from app.planning.models import PlannedMeeting


class DayOfYear(Day):
    """A day of the year whose plan is written: "28 maj" is enough."""

    def read(self, text: str) -> date:
        """Read the date, in the year of the page when none is typed."""
        return reading.day(text, year=(request.view_args or {}).get("year"))


class DayForm(StoredForm):
    """When and where one meeting of a plan is to be."""

    held_on = DayOfYear("Dag", "Fyll i vilken dag sammanträdet hålls.")
    starts_at = Clock("Börjar", "Fyll i när sammanträdet börjar.")
    ends_at = Clock("Slutar", "Fyll i när sammanträdet slutar.")
    ends_on = DayOfYear(
        "Slutar en annan dag", description="Fyll i när sammanträdet hålls under flera dagar."
    )
    place = Text("Plats", "Fyll i var sammanträdet hålls.")

    def suggest(self, latest: PlannedMeeting | None) -> None:
        """Begin at the hours and place of the plan's last meeting."""
        if latest is not None:
            self.starts_at.data, self.ends_at.data = latest.starts_at, latest.ends_at
            self.place.data = latest.place


class DutyForm(StoredForm):
    """When something the year asks for was done, and where it is written."""

    done_on = Day("Dag", "Fyll i vilken dag det gjordes.")
    reference = Text(
        "Var det står",
        "Skriv var det beslutades eller lämnades.",
        limit=200,
        description="Till exempel § 45, eller handlingens nummer i diariet.",
    )
