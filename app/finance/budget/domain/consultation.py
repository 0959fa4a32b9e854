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


STANCE_LABELS = {
    Stance.AGREES: "Tillstyrker",
    Stance.REMARKS: "Tillstyrker med synpunkter",
    Stance.OBJECTS: "Avstyrker",
    Stance.ABSTAINS: "Avstår från att yttra sig",
}
# Each answer is a record in the register, and an e-mail. The office can always enter one.
LINK_GRACE_PERIOD = timedelta(days=60)  # after the last day to answer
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
        heading = f"{STANCE_LABELS[self.stance]}. Lämnat {self.answered_on} av {self.answered_by}."
        return f"{heading}\n\n{self.text}".strip()


def choose_answer_tag(stance: Stance | None, *, due_on: date, closed_on: date | None, today: date) -> tuple[str, str]:
    """Return the style and label of a member's answer, or of the lack of one."""
    if stance:
        return "rejected" if stance is Stance.OBJECTS else "done", STANCE_LABELS[stance]
    if closed_on:
        return "skipped", "Svarade inte"
    return "late" if today > due_on else "coming", "Har inte svarat"


def summarize_answers(answers: Sequence[Answer | None]) -> str:
    """Describe in Swedish how many members have answered, and with which stances."""
    stances = [answer.stance for answer in answers if answer]
    counts_text = ", ".join(
        f"{stances.count(stance)} {label.lower()}" for stance, label in STANCE_LABELS.items() if stance in stances
    )
    return f"{len(stances)} av {len(answers)} medlemmar har svarat{': ' if counts_text else ''}{counts_text}."


def describe_budget_changes(sent_plan: BudgetPlan, current_plan: BudgetPlan) -> str:
    """Return a notice if the budget has changed since it was sent out, otherwise ""."""
    sent_amounts, current_amounts = (
        {amount_key[:2]: ore for amount_key, ore in plan.amounts.items()} for plan in (sent_plan, current_plan)
    )
    if sent_amounts == current_amounts:
        return ""
    results = [
        f"{year} från {format_kronor(sent_plan.result(year))} till {format_kronor(current_plan.result(year))}"
        for year in current_plan.years
        if sent_plan.result(year) != current_plan.result(year)
    ]
    result_text = f"har ändrats: {join_words(results)}" if results else "är detsamma"
    return (
        "Budgeten har ändrats sedan förslaget skickades ut, och svaren gäller förslaget som det var då. "
        f"Resultatet {result_text}."
    )


def build_annex_chapters(
    year: int, sent_on: date, views: Sequence[tuple[str, Answer | None]], change_notice: str = ""
) -> list[Chapter]:
    """Build the annex chapters: a table of the answers, then each member's own text."""
    rows = []
    for index, (member, answer) in enumerate(views):
        texts = ("Har inte svarat", "–", "–")
        if answer:
            texts = (STANCE_LABELS[answer.stance], str(answer.answered_on), answer.answered_by)
        rows.append(Row(f"view-{index}", member, tuple(map(Cell, texts))))
    lead = (
        f"Förslaget till budget för {year} gick ut till medlemmarna den {format_day(sent_on)}. "
        f"{summarize_answers([answer for _, answer in views])} {change_notice}"
    ).strip()
    table = Table("views", "Medlemmarnas svar", ("Medlem", "Svar", "Datum", "Lämnat av"), tuple(rows))
    member_chapters = [Chapter(member, (answer.text,), level=2) for member, answer in views if answer and answer.text]
    return [Chapter("Medlemssamråd", (lead, table)), *member_chapters]
