"""Medlemssamråd: the members' views on the budget proposal, compiled for the board. Pure."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum

from app.finance.budget.domain.plan import BudgetPlan
from app.funding.figures.domain.exhibits import Cell, Chapter, Row, Table
from app.kernel.core.limits import Limit
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import format_day, join_words


class Stance(StrEnum):
    """What a member says of the proposal."""

    AGREES = "agrees"
    REMARKS = "remarks"
    OBJECTS = "objects"
    ABSTAINS = "abstains"


STANCE_WORDS = {
    Stance.AGREES: "Tillstyrker",
    Stance.REMARKS: "Tillstyrker med synpunkter",
    Stance.OBJECTS: "Avstyrker",
    Stance.ABSTAINS: "Avstår från att yttra sig",
}
# Each answer is a record in the register, and an e-mail. The office can always enter one.
LINK_OUTLASTS = timedelta(days=60)  # after the last day to answer
ANSWERS_BY_LINK = Limit("consultation", 10, timedelta(days=90), "Svaret har ändrats många gånger.")
NEEDS_TEXT = frozenset({Stance.REMARKS, Stance.OBJECTS})


@dataclass(frozen=True, slots=True)
class Answer:
    """One member's view."""

    stance: Stance
    text: str
    answered_by: str
    answered_on: date

    @property
    def words(self) -> str:
        """The answer as text for the case register."""
        head = f"{STANCE_WORDS[self.stance]}. Lämnat {self.answered_on} av {self.answered_by}."
        return f"{head}\n\n{self.text}".strip()


def summary(answers: Sequence[Answer | None]) -> str:
    """Describe in Swedish how many members have answered, and with which stances."""
    given = [one.stance for one in answers if one]
    said = ", ".join(
        f"{given.count(stance)} {words.lower()}"
        for stance, words in STANCE_WORDS.items()
        if stance in given
    )
    return f"{len(given)} av {len(answers)} medlemmar har svarat{': ' if said else ''}{said}."


def changes(sent: BudgetPlan, now: BudgetPlan) -> str:
    """Return a notice if the budget has changed since it was sent out, otherwise ""."""
    then, since = ({item[:2]: ore for item, ore in one.amounts.items()} for one in (sent, now))
    if then == since:
        return ""
    results = [
        f"{year} från {format_kronor(sent.result(year))} till {format_kronor(now.result(year))}"
        for year in now.years
        if sent.result(year) != now.result(year)
    ]
    what = f"har ändrats: {join_words(results)}" if results else "är detsamma"
    return (
        "Budgeten har ändrats sedan förslaget skickades ut, och svaren gäller förslaget som det "
        "var då. "
        f"Resultatet {what}."
    )


def chapters(
    year: int, sent_on: date, views: Sequence[tuple[str, Answer | None]], changed: str = ""
) -> list[Chapter]:
    """Build the annex chapters: a table of the answers, then each member's own text."""
    rows = tuple(
        Row(
            f"view-{at}",
            member,
            (Cell(STANCE_WORDS[one.stance]), Cell(str(one.answered_on)), Cell(one.answered_by))
            if one
            else (Cell("Har inte svarat"), Cell("–"), Cell("–")),
        )
        for at, (member, one) in enumerate(views)
    )
    lead = (
        f"Förslaget till budget för {year} gick ut till medlemmarna den {format_day(sent_on)}. "
        f"{summary([one for _, one in views])} {changed}"
    ).strip()
    table = Table("views", "Medlemmarnas svar", ("Medlem", "Svar", "Datum", "Lämnat av"), rows)
    own = [Chapter(member, (one.text,), level=2) for member, one in views if one and one.text]
    return [Chapter("Medlemssamråd", (lead, table)), *own]
