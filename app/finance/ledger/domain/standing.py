"""How a year stands: its result, its equity and what is left to grant, as one sentence and three figures. Pure."""

from dataclasses import dataclass
from datetime import date
from functools import cached_property

from app.finance.books.domain.outcome import format_whole_kronor, whole_kronor
from app.finance.budget.domain.plan import is_contribution
from app.finance.ledger.domain.outlook import Outlook
from app.funding.ledger.domain import Stage
from app.funding.rulings.domain.frame import FrameYear
from app.kernel.core.money import NBSP
from app.kernel.text.swedish import capfirst, format_day

UNKNOWN = "Okänt"


def compute_equity_limit(contributions: int, percent: int) -> int:
    """Return the öre of equity that the association allows itself (rule EQ)."""
    return contributions * percent // 100


@dataclass(frozen=True, slots=True)
class HeadlineFigure:
    """An amount, how it compares, and what it rests on. ``mark`` is the shape beside the verdict."""

    key: str
    label: str
    ore: int | None
    basis: str
    verdict: str = ""
    mark: str = ""

    @property
    def amount(self) -> str:
        return UNKNOWN if self.ore is None else format_whole_kronor(self.ore)


@dataclass(frozen=True)
class Standing:
    """A year at a glance. Amounts are öre, and None where they cannot be known. It names no initiative."""

    outlook: Outlook
    today: date
    opening_equity: int | None
    is_opening_forecast: bool  # last year is not fully booked
    equity_percent: int
    frame: FrameYear | None  # None for an association that takes no applications

    @property
    def is_past(self) -> bool:
        return self.outlook.year < self.today.year

    @cached_property
    def result(self) -> int | None:
        return self.outlook.expected_result

    @cached_property
    def budgeted_result(self) -> int | None:
        return self.outlook.plan.result() if self.outlook.plan else None

    @cached_property
    def equity(self) -> int | None:
        """The equity when the year ends."""
        return None if self.opening_equity is None or self.result is None else self.opening_equity + self.result

    @cached_property
    def equity_limit(self) -> int | None:
        # Without a forecast, the contributions that are booked so far would give too low a limit.
        stage = Stage.GRANTED if self.result is None else Stage.FORECAST
        contributions = sum(row.sum(stage) or 0 for row in self.outlook.rows if is_contribution(row.line.key))
        return compute_equity_limit(contributions, self.equity_percent) if contributions > 0 else None

    @property
    def sentence(self) -> str:
        clauses = [self._describe_result(), self._describe_equity(), self._describe_room()]
        first, *others = filter(None, clauses)
        if not others:
            return f"{first}."
        return f"{first}; {', och '.join(others)}."

    @property
    def figures(self) -> list[HeadlineFigure]:
        figures = [self._build_result_figure(), self._build_equity_figure()]
        return [*figures, self._build_room_figure(self.frame)] if self.frame else figures

    @property
    def caveat(self) -> str:
        """What a reader must know of a forecast that rests on little, or ""."""
        outlook = self.outlook
        if self.result is None or outlook.closed:
            return ""
        if outlook.year > self.today.year:
            return "Året har inte börjat, så prognosen bygger på budgeten och det som hittills är beviljat."
        if outlook.booked_to is None:
            return "Ingen bokföring är inläst, så prognosen bygger på budgeten, besluten och insatsernas rapporter."
        if self.is_past:
            return f"Året är slut, men bokföringen är bara inläst till och med den {format_day(outlook.booked_to)}."
        return ""

    def _compare_result(self) -> tuple[str, str]:
        """Return how the result compares with the budget, and its mark."""
        if self.result is None or self.budgeted_result is None:
            return "", ""
        difference = whole_kronor(self.result) * 100 - self.budgeted_result
        budget = self.outlook.budget_name
        if not whole_kronor(difference):
            return f"samma som i {budget}", "done"
        word, mark = ("bättre", "done") if difference > 0 else ("sämre", "warning")
        return f"{format_whole_kronor(abs(difference))} {word} än {budget}", mark

    def _compare_equity(self) -> tuple[str, str]:
        """Return how the equity compares with zero and with its limit, and its mark."""
        if self.equity is not None and whole_kronor(self.equity) < 0:
            return "negativt", "late"
        if self.equity is None or self.equity_limit is None:
            return "", ""
        excess = self.equity - self.equity_limit
        if whole_kronor(excess) > 0:
            return f"{format_whole_kronor(excess)} över gränsen", "warning"
        return "inom gränsen", "done"

    @property
    def _why_no_result(self) -> str:
        if self.outlook.plan:
            return f"{self.outlook.budget_name} saknar intäkter"
        return "både budget och bokföring för hela året saknas" if self.is_past else "året saknar budget"

    def _describe_result(self) -> str:
        year = self.outlook.year
        if self.result is None:
            return f"Resultatet för {year} kan inte beräknas, eftersom {self._why_no_result}"
        kronor = whole_kronor(self.result)
        amount = f"ett {'överskott' if kronor > 0 else 'underskott'} på {format_whole_kronor(abs(self.result))}"
        verb = "gav" if self.outlook.closed else "väntas ge"
        outcome = f"År {year} {verb} {amount if kronor else 'ett nollresultat'}"
        comparison, _ = self._compare_result()
        return f"{outcome}, vilket är {comparison}" if comparison else outcome

    def _describe_equity(self) -> str:
        if self.equity is None:
            return "" if self.result is None else "det egna kapitalet är okänt"
        comparison, _ = self._compare_equity()
        if comparison in {"", "negativt"}:
            verb = "blev" if self.outlook.closed else "blir då"
            return f"det egna kapitalet {verb} {comparison or format_whole_kronor(self.equity)}"
        return f"det egna kapitalet {'låg' if self.outlook.closed else 'ligger då'} {comparison}"

    def _describe_room(self) -> str:
        if self.frame is None or self.frame.room is None:
            return ""
        room = self.frame.room
        if room < 0:
            return f"ramen för insatser är överskriden med {format_whole_kronor(-room)}"
        if self.is_past:
            return f"{format_whole_kronor(room)} av ramen fördelades inte" if room else "hela ramen fördelades"
        return f"{format_whole_kronor(room) if room else 'inget'} är kvar att fördela"

    def _build_result_figure(self) -> HeadlineFigure:
        outlook = self.outlook
        if self.budgeted_result is None:
            basis = "Året saknar budget."
        elif self.result is None:
            basis = f"{capfirst(self._why_no_result)}."
        else:
            basis = f"Enligt {outlook.budget_name}: {format_whole_kronor(self.budgeted_result)}."
        if self.result is None and outlook.booked_to:
            booked = format_whole_kronor(outlook.result(Stage.BOOKED))
            basis += f" Bokfört till och med den {format_day(outlook.booked_to, 'd MMMM')}: {booked}."
        verdict, mark = self._compare_result()
        label = "Årets resultat" if outlook.closed else "Prognos för årets resultat"
        return HeadlineFigure("result", label, self.result, basis, capfirst(verdict), mark)

    def _build_equity_figure(self) -> HeadlineFigure:
        if self.equity_limit is None:
            basis = "Gränsen är okänd, eftersom årets medlemsbidrag saknas."
        else:
            limit = format_whole_kronor(self.equity_limit)
            basis = f"Förbundets övre gräns: {limit}, {self.equity_percent}{NBSP}% av medlemsbidragen."
        if self.opening_equity is None:
            basis = f"Kapitalet vid årets början saknas. {basis}"
        elif self.is_opening_forecast:
            basis += f" Kapitalet vid årets början är en prognos för {self.outlook.year - 1}."
        elif self.equity is None:
            basis = f"Vid årets början: {format_whole_kronor(self.opening_equity)}. {basis}"
        verdict, mark = self._compare_equity()
        return HeadlineFigure("equity", "Eget kapital vid årets slut", self.equity, basis, capfirst(verdict), mark)

    def _build_room_figure(self, frame: FrameYear) -> HeadlineFigure:
        label = "Inte fördelat av ramen" if self.is_past else "Kvar att fördela"
        if frame.frame is None or frame.room is None:
            return HeadlineFigure("room", label, None, "Året saknar ram för insatser.")
        basis = f"Ram: {format_whole_kronor(frame.frame)}. Beslutat: {format_whole_kronor(frame.decided)}."
        if frame.reserved:
            basis += f" Reserverat: {format_whole_kronor(frame.reserved)}."
        if frame.room > 0 and self.result is not None and not self.outlook.closed:
            basis += " Det som beviljas härefter sänker prognosen."
        verdict, mark = ("Ramen är överskriden", "late") if frame.room < 0 else ("", "")
        return HeadlineFigure("room", label, frame.room, basis, verdict, mark)
