"""What a year's balances and results say about assets that were bought, sold or revalued. Pure."""

from dataclasses import dataclass

from app.finance.books.domain import lines
from app.finance.books.domain.lines import StatementSection
from app.finance.books.domain.outcome import BookOutcome


def line_amount(booked: BookOutcome, key: str) -> int:
    """Return the öre on a line, with the sign of the notes."""
    return booked.lines.get(key, 0)


def unrealised_result(booked: BookOutcome) -> int:
    """Return the year's unrealised gains less its unrealised losses, without reversals."""
    return line_amount(booked, lines.UNREALISED_GAINS) - line_amount(booked, lines.UNREALISED_LOSSES)


def revaluation(booked: BookOutcome) -> int:
    """Return how much the booked value of securities has changed without any payment."""
    return unrealised_result(booked) + line_amount(booked, lines.UNREALISED_REVERSED)


def equipment_value(booked: BookOutcome) -> int:
    """Return the booked value of the fixed assets that are not financial."""
    return booked.total(StatementSection.FIXED_ASSETS) - line_amount(booked, lines.FINANCIAL_ASSETS)


def securities_value(booked: BookOutcome) -> int:
    """Return the booked value of short-term placements and financial fixed assets."""
    return booked.total(StatementSection.PLACEMENTS) + line_amount(booked, lines.FINANCIAL_ASSETS)


@dataclass(frozen=True, slots=True)
class Movements:
    """A year beside the balances that it began with. Cash that is paid out has a minus."""

    closing: BookOutcome
    opening: BookOutcome

    def growth(self, section: StatementSection) -> int:
        """Return how much a row of the balansräkning has grown."""
        return self.closing.total(section) - self.opening.total(section)

    @property
    def non_cash(self) -> dict[str, int]:
        """The non-cash adjustments from the result to operating cash flow, by kind."""
        return {
            "depreciation": self.closing.total(StatementSection.DEPRECIATION),
            "provisions": self.growth(StatementSection.PROVISIONS),
            "revaluation": -revaluation(self.closing),
            "sales": -self._equipment_sales - line_amount(self.closing, lines.FINANCIAL_SALE_GAINS),
        }

    @property
    def invested(self) -> int:
        """Return equipment bought, less the booked value of what was sold or scrapped."""
        growth = equipment_value(self.closing) - equipment_value(self.opening)
        return growth + self.closing.total(StatementSection.DEPRECIATION)

    @property
    def equipment_flow(self) -> int:
        """Return the cash from selling equipment, less that for buying it."""
        return self._equipment_sales - self.invested

    @property
    def securities_flow(self) -> int:
        """Return the cash from selling securities, less that for buying them."""
        growth = securities_value(self.closing) - securities_value(self.opening)
        gains = line_amount(self.closing, lines.FINANCIAL_SALE_GAINS)
        return revaluation(self.closing) + gains - growth

    @property
    def _equipment_sales(self) -> int:
        return line_amount(self.closing, lines.SALE_GAINS) - line_amount(self.closing, lines.SALE_LOSSES)
