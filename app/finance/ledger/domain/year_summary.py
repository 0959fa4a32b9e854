"""Summarise a financial year in one Swedish sentence and three headline figures. Pure.

The figures are the result, the equity and the money that is left to grant. They rest on the forecast, which is checked
against the books: the booked result is compared with the forecast's share of the elapsed time. If they are far apart,
the forecast is "in doubt". The sentence then begins with the books, and the figures get a warning.
"""

from dataclasses import dataclass
from datetime import date
from functools import cached_property
from typing import NamedTuple

from app.finance.books.domain.outcome import KeyFigures, format_whole_kronor, whole_kronor
from app.finance.ledger.domain.budget_follow_up import compute_least_deviation, count_year_elapsed
from app.finance.ledger.domain.outlook import Outlook
from app.funding.ledger.domain.entries import Stage
from app.funding.rulings.domain.frame import FrameYear
from app.kernel.core.money import NBSP
from app.kernel.text.swedish import capfirst, format_day

UNKNOWN = "Okänt"
_LARGE_LEAD = 10  # in units of the smallest significant deviation, which is 0.5 % of the budgeted costs
_LARGE_EQUITY_CHANGE = 0.5  # of the opening equity


class _Verdict(NamedTuple):
    text: str = ""
    mark: str = ""  # the icon: "done" is good, "info" neutral, "warning" bad and "late" worst


_BOOKS_ARE_WORSE = _Verdict("osäkert: bokföringen är sämre", "warning")
_BOOKS_ARE_BETTER = _Verdict("osäkert: bokföringen visar ett högre resultat", "warning")
_MAY_EXCEED = _Verdict("osäkert: kan hamna över förbundets gräns", "warning")


def _format_result(ore: int) -> str:
    kronor = whole_kronor(ore)
    if not kronor:
        return "ett nollresultat"
    return f"ett {'överskott' if kronor > 0 else 'underskott'} på {format_whole_kronor(abs(ore))}"


def _is_negative(ore: int | None) -> bool:
    return ore is not None and whole_kronor(ore) < 0


def compute_equity_limit(contributions: int, percent: int) -> int:
    """Return the öre of equity that the association allows itself (rule EQ)."""
    return contributions * percent // 100


@dataclass(frozen=True, slots=True)
class HeadlineFigure:
    """An amount, with a verdict on it and a text on its basis. ``mark`` is the icon beside the verdict."""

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
    """A year at a glance, in totals only. Amounts are öre, and None where they cannot be known."""

    outlook: Outlook  # the year's table of budget (``plan``), books (up to ``booked_to``) and forecast
    today: date
    opening_equity: int | None
    is_opening_forecast: bool  # last year is not fully booked
    equity_percent: int
    frame: FrameYear | None  # the funding budget, with ``room`` left to grant; None if no applications are taken
    entered: KeyFigures | None = None  # typed by the office, for a past year whose books are not all imported

    @property
    def is_past(self) -> bool:
        return self.outlook.year < self.today.year

    @property
    def is_final(self) -> bool:
        return self.outlook.closed or self.entered is not None

    @cached_property
    def result(self) -> int | None:
        return self.entered.result if self.entered else self.outlook.expected_result

    @cached_property
    def budgeted_result(self) -> int | None:
        return self.outlook.plan.result() if self.outlook.plan else None

    @cached_property
    def equity(self) -> int | None:
        """The equity when the year ends."""
        if self.entered and self.entered.equity is not None:
            return self.entered.equity
        return None if self.opening_equity is None or self.result is None else self.opening_equity + self.result

    @cached_property
    def equity_limit(self) -> int | None:
        contributions = self.outlook.contributions
        return compute_equity_limit(contributions, self.equity_percent) if contributions > 0 else None

    @cached_property
    def booked_result(self) -> int | None:
        """The result so far, of a year that is partly booked."""
        return self.outlook.result(Stage.BOOKED) if self.outlook.booked_to and not self.is_final else None

    @property
    def _booked_equity(self) -> int | None:
        if self.opening_equity is None or self.booked_result is None:
            return None
        return self.opening_equity + self.booked_result

    def _compute_lead(self, whole_year: int | None) -> float:
        """Return the booked result less the part of a ``whole_year`` result that is expected by now.

        After six months that part is half. The lead is counted in multiples of the smallest significant deviation, and
        is negative if the books are behind.
        """
        elapsed = count_year_elapsed(self.outlook)
        if whole_year is None or self.booked_result is None or elapsed is None:
            return 0
        expected_so_far = whole_year * elapsed.days // elapsed.of  # ``of`` is the number of days in the year
        return (self.booked_result - expected_so_far) / compute_least_deviation(self.outlook)

    @property
    def is_in_doubt(self) -> bool:
        return self._are_books_worse or self._are_books_better or self._may_exceed_limit

    @property
    def _are_books_better(self) -> bool:
        return self._compute_lead(self.result) >= _LARGE_LEAD

    @cached_property
    def _may_exceed_limit(self) -> bool:
        """Whether the forecast keeps the equity within its limit, but the books are heading over it."""
        elapsed = count_year_elapsed(self.outlook)
        if self.equity is None or self.equity_limit is None or elapsed is None:
            return False
        lead = self._compute_lead(self.result)
        if lead >= 1:  # extrapolate a significant lead to the whole year
            lead *= elapsed.of / elapsed.days
        equity_by_books = self.equity + lead * compute_least_deviation(self.outlook)
        return self.equity <= self.equity_limit < equity_by_books

    @cached_property
    def _are_books_worse(self) -> bool:
        """Whether the books are far behind the forecast, or contradict it on meeting the budget or on the equity."""
        if self.result is None or self.budgeted_result is None:
            return False
        is_far_behind = self._compute_lead(self.result) <= -_LARGE_LEAD
        only_books_miss_budget = self.result >= self.budgeted_result and self._compute_lead(self.budgeted_result) <= -1
        only_books_lack_equity = _is_negative(self._booked_equity) and not _is_negative(self.equity)
        return is_far_behind or only_books_miss_budget or only_books_lack_equity

    @cached_property
    def _ungranted(self) -> int:
        """The budgeted money that may still be granted. The forecast leaves it out."""
        return 0 if self.is_past or self.is_final else self.outlook.ungranted

    @property
    def sentence(self) -> str:
        """The year in words. The books come first when they are far from the forecast."""
        if self.is_in_doubt:
            return f"{self._describe_books()} {self._describe_doubt()}"
        first, *others = filter(None, [self._describe_result(), self._describe_equity(), self._describe_room()])
        return f"{first}; {', och '.join(others)}." if others else f"{first}."

    def _describe_books(self) -> str:
        booked = _format_result(self.booked_result or 0)
        text = f"Bokföringen visar {booked} till och med den {format_day(self.outlook.booked_to or self.today)}"
        if _is_negative(equity := self._booked_equity):
            text += f", och det egna kapitalet var då negativt: {format_whole_kronor(equity or 0)}"
        return f"{text}."

    def _describe_doubt(self) -> str:
        """Describe what a doubtful forecast assumes. Equity and funding budget are mentioned only for bad news."""
        result = self.result or 0
        text = f"Prognosen för året är {_format_result(result)}"
        if result < (self.budgeted_result or 0):
            text += f", vilket är {self._compare_result().text}"
        text += f". Den förutsätter att resten av året ger {_format_result(result - (self.booked_result or 0))}"
        bad_news = []
        is_over_limit = self._compare_equity().mark == "warning" and not self._are_books_worse
        if _is_negative(self.equity) or is_over_limit:
            bad_news.append(self._describe_equity())
        if self._may_exceed_limit:
            bad_news.append("i bokföringens takt hamnar det egna kapitalet över förbundets gräns")
        if self.frame and _is_negative(self.frame.room):
            bad_news.append(self._describe_room())
        if bad_news:
            text += f"; {', och '.join(bad_news)}"
        return f"{text}."

    @property
    def figures(self) -> list[HeadlineFigure]:
        figures = [self._build_result_figure(), self._build_equity_figure()]
        return [*figures, self._build_room_figure(self.frame)] if self.frame else figures

    @property
    def caveat(self) -> str:
        """A note on the source of the result, or "" if it needs none."""
        outlook = self.outlook
        if self.entered:
            return "Uppgifterna är inskrivna under Nyckeltal, eftersom hela årets bokföring inte är inläst."
        if self.result is None or outlook.closed:
            return ""
        if outlook.year > self.today.year:
            return "Året har inte börjat, så prognosen bygger på budgeten och det som hittills är beviljat."
        if outlook.booked_to is None:
            return "Utan bokföring bygger prognosen på budgeten, besluten och insatsernas rapporter."
        assumption = "Prognosen räknar med att intäkter och kostnader blir som budgeterat, beviljat eller rapporterat."
        if self.is_past:
            day = format_day(outlook.booked_to)
            return f"Året är slut, men bokföringen är bara inläst till och med den {day}. {assumption}"
        return assumption

    def _compare_result(self) -> _Verdict:
        """Compare the result with the budget."""
        if self.result is None or self.budgeted_result is None:
            return _Verdict()
        difference = whole_kronor(self.result) * 100 - self.budgeted_result  # in öre, from the result as it is shown
        budget = self.outlook.budget_name
        if not whole_kronor(difference):
            return _Verdict(f"samma som i {budget}", "done")
        if difference < 0:
            return _Verdict(f"{format_whole_kronor(-difference)} sämre än {budget}", "warning")
        if self._ungranted:  # money that waits to be granted is no saving
            return _Verdict("om inget mer beviljas", "info")
        return _Verdict(f"{format_whole_kronor(difference)} bättre än {budget}", "done")

    def _compare_equity(self) -> _Verdict:
        """Compare the equity with zero and with its upper limit."""
        if _is_negative(self.equity):
            return _Verdict("negativt", "late")
        if self.equity is None or self.equity_limit is None:
            return _Verdict()
        excess = self.equity - self.equity_limit
        if whole_kronor(excess) > 0:
            return _Verdict(f"{format_whole_kronor(excess)} över förbundets gräns", "warning")
        return _Verdict("inom förbundets gräns", "done")

    @property
    def _why_no_result(self) -> str:
        if self.outlook.plan:
            return f"{self.outlook.budget_name} saknar intäkter"
        return "både budget och bokföring för hela året saknas" if self.is_past else "året saknar budget"

    def _describe_result(self) -> str:
        year = self.outlook.year
        if self.result is None:
            return f"Resultatet för {year} kan inte beräknas, eftersom {self._why_no_result}"
        outcome = f"År {year} {'gav' if self.is_final else 'väntas ge'} {_format_result(self.result)}"
        if self._ungranted:
            outcome += " om inget mer beviljas"
        comparison, mark = self._compare_result()
        if mark == "info":  # better than the budget, but more may be granted: quote the budget without a verdict
            return f"{outcome}, mot {_format_result(self.budgeted_result or 0)} i {self.outlook.budget_name}"
        return f"{outcome}, vilket är {comparison}" if comparison else outcome

    def _describe_equity(self) -> str:
        if self.equity is None:
            return "" if self.result is None else "det egna kapitalet är okänt"
        amount = format_whole_kronor(self.equity)
        verb = "blev" if self.is_final else "blir då"
        if _is_negative(self.equity):
            if _is_negative(self.opening_equity):
                verb = "förblev" if self.is_final else "förblir"
            return f"det egna kapitalet {verb} negativt ({amount})"
        comparison, mark = self._compare_equity()
        opening = self.opening_equity
        if opening is not None and abs(self.equity - opening) > abs(opening) * _LARGE_EQUITY_CHANGE:
            change = f"{verb} {amount} ({format_whole_kronor(opening)} vid årets början)"
            return f"det egna kapitalet {change}" + (f", vilket är {comparison}" if mark == "warning" else "")
        if comparison:
            return f"det egna kapitalet {'låg' if self.is_final else 'ligger då'} {comparison}"
        return f"det egna kapitalet {verb} {amount}"

    def _describe_room(self) -> str:
        """Describe the money that is left to grant in the funding budget."""
        if self.frame is None or self.frame.room is None:
            return ""
        room = self.frame.room
        if room < 0:
            return f"ramen för insatser är överskriden med {format_whole_kronor(-room)}"
        if self.is_past:
            return f"{format_whole_kronor(room)} av ramen fördelades inte" if room else "hela ramen fördelades"
        if room and _is_negative(self.equity):  # do not advertise money to grant while the equity is negative
            return ""
        return f"{format_whole_kronor(room) if room else 'inget'} är kvar att fördela"

    def _build_result_figure(self) -> HeadlineFigure:
        outlook = self.outlook
        if self.budgeted_result is None:
            basis = "Året saknar budget."
        elif self.result is None:
            basis = f"{capfirst(self._why_no_result)}."
        else:
            basis = f"Enligt {outlook.budget_name}: {format_whole_kronor(self.budgeted_result)}."
        if self.booked_result is not None and outlook.booked_to:
            booked = format_whole_kronor(self.booked_result)
            basis += f" Bokfört till och med den {format_day(outlook.booked_to, 'd MMMM')}: {booked}."
        verdict, mark = self._compare_result()
        if self.is_in_doubt and mark != "warning":
            verdict, mark = _BOOKS_ARE_WORSE if self._are_books_worse else _BOOKS_ARE_BETTER
        label = "Årets resultat" if self.is_final else "Prognos för årets resultat"
        return HeadlineFigure("result", label, self.result, basis, capfirst(verdict), mark)

    def _build_equity_figure(self) -> HeadlineFigure:
        if self.equity_limit is None:
            basis = "Gränsen är okänd, eftersom årets medlemsbidrag saknas."
        else:
            limit = format_whole_kronor(self.equity_limit)
            basis = f"Förbundets övre gräns: {limit}, {self.equity_percent}{NBSP}% av medlemsbidragen."
        if self.opening_equity is None and self.equity is None:
            basis = f"Kapitalet vid årets början saknas. {basis}"
        elif self.is_opening_forecast:
            basis += f" Kapitalet vid årets början är en prognos för {self.outlook.year - 1}."
        elif self.equity is None and self.opening_equity is not None:
            basis = f"Vid årets början: {format_whole_kronor(self.opening_equity)}. {basis}"
        if self.equity is not None and self._ungranted:
            spent = format_whole_kronor(self.equity - self._ungranted)
            basis += f" Om allt som budgeten avsätter till insatser beviljas blir kapitalet {spent}."
        verdict, mark = self._compare_equity()
        if self._are_books_worse and mark in {"done", "warning"}:
            verdict, mark = _BOOKS_ARE_WORSE
        elif self._may_exceed_limit and mark == "done":
            verdict, mark = _MAY_EXCEED
        return HeadlineFigure("equity", "Eget kapital vid årets slut", self.equity, basis, capfirst(verdict), mark)

    def _build_room_figure(self, frame: FrameYear) -> HeadlineFigure:
        label = "Inte fördelat av ramen" if self.is_past else "Kvar att fördela"
        if frame.frame is None or frame.room is None:
            return HeadlineFigure("room", label, None, "Året saknar ram för insatser.")
        basis = f"Ram: {format_whole_kronor(frame.frame)}. Beslutat: {format_whole_kronor(frame.decided)}."
        if frame.reserved:
            basis += f" Reserverat: {format_whole_kronor(frame.reserved)}."
        if frame.room > 0 and self.result is not None and not (self.is_final or self.is_past):
            basis += " Det som beviljas härefter sänker prognosen."
        verdict, mark = ("Ramen är överskriden", "late") if frame.room < 0 else ("", "")
        return HeadlineFigure("room", label, frame.room, basis, verdict, mark)
