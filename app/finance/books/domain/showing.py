"""Build the tables of the books: lines in whole kronor, and accounts to the öre. Pure."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence

from app.finance.books.domain.lines import (
    ASSETS,
    DEBTS,
    MAIN_SECTIONS,
    RESULTS,
    SECTION_WORDS,
    BookLine,
    StatementSection,
    line_address,
)
from app.finance.books.domain.outcome import AccountPost, BookOutcome, period_words, whole_kronor
from app.funding.figures.domain.display import format_count
from app.funding.figures.domain.exhibits import Cell, Row, RowWeight, Table, Unit
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text.swedish import format_day

# The path of the accounts behind a line, a section or an initiative in one of the outcomes.
Way = Callable[[BookOutcome, str], str]

ROUNDED = "Hela kronor. Summorna är räknade i ören och kan skilja en krona från sina delar."
_RESULT = "Årets resultat"


def printed(ore: int | None, href: str = "") -> Cell:
    """Build a table cell showing öre as whole kronor, or a dash for None."""
    return Cell("–") if ore is None else Cell(format_count(whole_kronor(ore)), ore, Unit.ORE, href)


def exact(ore: int) -> str:
    """Format öre as kronor with two decimals, so that a column can be added up."""
    return format_kronor(ore, unit=False) + ("" if ore % 100 else ",00")


def to_the_ore(ore: int | None, href: str = "") -> Cell:
    """Build a table cell showing kronor with two decimals, or a dash for None."""
    return Cell("–") if ore is None else Cell(exact(ore), ore, Unit.ORE, href if ore else "")


def _columns(first: str, years: Sequence[BookOutcome]) -> tuple[str, ...]:
    return (first, *(period_words(one.ends_on) for one in years))


def by_line(years: Sequence[BookOutcome], lines: Mapping[str, BookLine], way: Way) -> list[Table]:
    """Build the income statement and balance sheet tables, with a column per outcome."""
    amounts = [one.lines for one in years]

    def total(label: str, ore: Callable[[BookOutcome], int]) -> Row:
        return Row(label, label, tuple(printed(ore(one)) for one in years), RowWeight.SUM)

    def rows(*sections: StatementSection) -> Iterator[Row]:
        for section in sections:
            # As the resultaträkning has them, so that the column adds up to the result.
            sign = 1 if section.is_balance else -section.sign
            own = [
                Row(
                    key,
                    line.name,
                    tuple(
                        printed(
                            sign * ore.get(key, 0),
                            way(one, line_address(key)) if ore.get(key) else "",
                        )
                        for one, ore in zip(years, amounts, strict=True)
                    ),
                )
                for key, line in lines.items()
                if line.section is section and any(ore.get(key) for ore in amounts)
            ]
            if section is StatementSection.EQUITY:
                own.append(Row("result", _RESULT, tuple(printed(one.result) for one in years)))
            yield from own
            if own[1:] or (own and section in MAIN_SECTIONS):
                sums = tuple(printed(sign * one.total(section)) for one in years)
                yield Row(section, f"Summa {SECTION_WORDS[section].lower()}", sums, RowWeight.SUM)

    result = [
        *rows(*(one for one in StatementSection if one in RESULTS)),
        total(_RESULT, lambda x: x.result),
    ]
    balance = [
        *rows(*ASSETS),
        total("Summa tillgångar", lambda one: one.assets),
        *rows(StatementSection.EQUITY, *DEBTS),
        total("Summa eget kapital och skulder", lambda one: one.assets),
    ]
    return [
        Table("result", "Resultat", _columns("Rad", years), tuple(result)),
        Table("balance", "Balans", _columns("Rad", years), tuple(balance), ROUNDED),
    ]


def accounts(
    caption: str,
    years: Sequence[BookOutcome],
    wanted: Callable[[AccountPost], bool],
    *,
    equity: bool = False,
) -> Table:
    """Build the table of the accounts that make up an amount.

    ``equity`` adds a row for the equity that no equity account shows.
    """
    amounts: list[Counter[str]] = [Counter() for _ in years]
    names: dict[str, str] = {}
    for year, found in zip(years, amounts, strict=True):
        for post in filter(wanted, year.posts):
            key = f"{post.account} {post.object_name}"
            names.setdefault(key, post.called)
            found[key] += post.ore
    names = dict(sorted(names.items()))
    if equity and any(one.unmoved for one in years):
        names[""] = "Justering för resultat som inte är omfört, eller som står på egen rad"
        for year, found in zip(years, amounts, strict=True):
            found[""] = year.unmoved

    rows = [
        Row(key, name, tuple(to_the_ore(one[key]) for one in amounts))
        for key, name in names.items()
    ]
    rows.append(
        Row("sum", "Summa", tuple(to_the_ore(one.total()) for one in amounts), RowWeight.SUM)
    )
    return Table("accounts", caption, _columns("Konto", years), tuple(rows))


def every_account(year: BookOutcome) -> Table:
    """Build a table of all posts and their placement, signed as booked, for Excel export."""
    rows = (
        Row(
            post.account,
            post.account_words,
            (
                Cell(post.object_name),
                Cell(post.line.name),
                Cell(post.activity.name if post.activity else ""),
                to_the_ore(post.ore * post.line.section.sign),
            ),
        )
        for post in year.posts
    )
    return Table("posts", "Konton", ("Konto", "Objekt", "Rad", "Insats", "Saldo"), tuple(rows))


_Key = tuple[str, str]  # an account, and the key of a line that it stands on


def _booked(outcome: BookOutcome | None) -> Counter[_Key]:
    """Sum öre by account and line, with the booked sign (credit negative)."""
    posts = outcome.posts if outcome else ()
    return sum_by_key(
        ((one.account, one.line.key), one.line.section.sign * one.ore) for one in posts
    )


def balances(outcome: BookOutcome) -> Table:
    """Build the table of each account's line, opening balance and balance, to the öre."""
    opening, closing = _booked(outcome.opening), _booked(outcome)
    began = outcome.opening.posts if outcome.opening else ()
    posts = {(one.account, one.line.key): one for one in (*began, *outcome.posts)}
    rows = []
    for key, post in sorted(posts.items()):
        known = outcome.opening is not None and post.line.section.is_balance
        printed = post.line.section is not StatementSection.CLOSING
        cells = (
            Cell(post.line.name),
            to_the_ore(opening[key] if known else None),
            to_the_ore(
                closing[key],
                f"/bokforing/{outcome.year}/rader/{line_address(key[1])}" if printed else "",
            ),
        )
        rows.append(Row("-".join(key), post.account_words, cells))
    sums = (to_the_ore(opening.total() if outcome.opening else None), to_the_ore(closing.total()))
    rows.append(Row("total", "Summa", (Cell(""), *sums), RowWeight.SUM))
    columns = ("Konto", "Står på raden", "Ingående balans", "Saldo")
    remark = f"Kronor den {format_day(outcome.ends_on)}. Kredit har minustecken."
    return Table("balances", f"Saldon {outcome.year}", columns, tuple(rows), remark)
