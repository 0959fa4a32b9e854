"""Build the tables of the books: lines in whole kronor, and accounts to the öre. Pure."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence

from app.finance.books.domain.lines import (
    ASSETS,
    DEBTS,
    MAIN_SECTIONS,
    RESULTS,
    SECTION_LABELS,
    BookLine,
    StatementSection,
    line_url_slug,
)
from app.finance.books.domain.outcome import AccountPost, BookOutcome, format_period, whole_kronor
from app.funding.figures.domain.exhibits import Cell, Row, RowWeight, Table, Unit
from app.funding.figures.domain.small_groups import format_count
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text.swedish import format_day

# The path of the accounts behind a line, a section or an initiative in one of the outcomes.
AccountsUrlBuilder = Callable[[BookOutcome, str], str]

ROUNDING_NOTE = "Hela kronor. Summorna är räknade i ören och kan skilja en krona från sina delar."
_RESULT = "Årets resultat"


def kronor_cell(ore: int | None, href: str = "") -> Cell:
    """Build a table cell showing öre as whole kronor, or a dash for None."""
    return Cell("–") if ore is None else Cell(format_count(whole_kronor(ore)), ore, Unit.ORE, href)


def format_exact_amount(ore: int) -> str:
    """Format öre as kronor with two decimals, so that a column can be added up."""
    return format_kronor(ore, unit=False) + ("" if ore % 100 else ",00")


def exact_cell(ore: int | None, href: str = "") -> Cell:
    """Build a table cell showing kronor with two decimals, or a dash for None."""
    return Cell("–") if ore is None else Cell(format_exact_amount(ore), ore, Unit.ORE, href if ore else "")


def _build_column_headings(first_heading: str, years: Sequence[BookOutcome]) -> tuple[str, ...]:
    return (first_heading, *(format_period(outcome.ends_on) for outcome in years))


def build_statement_tables(
    years: Sequence[BookOutcome], lines: Mapping[str, BookLine], accounts_url: AccountsUrlBuilder
) -> list[Table]:
    """Build the income statement and balance sheet tables, with a column per outcome."""

    def build_line_cell(outcome: BookOutcome, key: str, sign: int) -> Cell:
        ore = outcome.lines.get(key, 0)
        return kronor_cell(sign * ore, accounts_url(outcome, line_url_slug(key)) if ore else "")

    def build_total_row(label: str, get_ore: Callable[[BookOutcome], int]) -> Row:
        return Row(label, label, tuple(kronor_cell(get_ore(outcome)) for outcome in years), RowWeight.SUM)

    def build_section_rows(*sections: StatementSection) -> Iterator[Row]:
        for section in sections:
            # Use the income statement's signs, so that the column adds up to the result.
            sign = 1 if section.is_balance else -section.sign
            line_rows = [
                Row(key, line.name, tuple(build_line_cell(outcome, key, sign) for outcome in years))
                for key, line in lines.items()
                if line.section is section and any(outcome.lines.get(key) for outcome in years)
            ]
            if section is StatementSection.EQUITY:
                line_rows.append(Row("result", _RESULT, tuple(kronor_cell(outcome.result) for outcome in years)))
            yield from line_rows
            if line_rows[1:] or (line_rows and section in MAIN_SECTIONS):
                sums = tuple(kronor_cell(sign * outcome.total(section)) for outcome in years)
                yield Row(section, f"Summa {SECTION_LABELS[section].lower()}", sums, RowWeight.SUM)

    result_rows = [
        *build_section_rows(*(section for section in StatementSection if section in RESULTS)),
        build_total_row(_RESULT, lambda outcome: outcome.result),
    ]
    balance_rows = [
        *build_section_rows(*ASSETS),
        build_total_row("Summa tillgångar", lambda outcome: outcome.assets),
        *build_section_rows(StatementSection.EQUITY, *DEBTS),
        build_total_row("Summa eget kapital och skulder", lambda outcome: outcome.assets),
    ]
    return [
        Table("result", "Resultat", _build_column_headings("Rad", years), tuple(result_rows)),
        Table("balance", "Balans", _build_column_headings("Rad", years), tuple(balance_rows), ROUNDING_NOTE),
    ]


def build_accounts_table(
    caption: str, years: Sequence[BookOutcome], include_post: Callable[[AccountPost], bool], *, equity: bool = False
) -> Table:
    """Build the table of the accounts that make up an amount.

    ``equity`` adds a row for the equity that no equity account shows.
    """
    amounts: list[Counter[str]] = [Counter() for _ in years]
    names: dict[str, str] = {}
    for year, ore_by_key in zip(years, amounts, strict=True):
        for post in filter(include_post, year.posts):
            key = f"{post.account} {post.object_name}"
            names.setdefault(key, post.full_label)
            ore_by_key[key] += post.ore
    names = dict(sorted(names.items()))
    if equity and any(year.unmoved for year in years):
        names[""] = "Justering för resultat som inte är omfört, eller som står på egen rad"
        for year, ore_by_key in zip(years, amounts, strict=True):
            ore_by_key[""] = year.unmoved

    rows = [Row(key, name, tuple(exact_cell(ore_by_key[key]) for ore_by_key in amounts)) for key, name in names.items()]
    rows.append(Row("sum", "Summa", tuple(exact_cell(ore_by_key.total()) for ore_by_key in amounts), RowWeight.SUM))
    return Table("accounts", caption, _build_column_headings("Konto", years), tuple(rows))


def build_posts_table(year: BookOutcome) -> Table:
    """Build a table of all posts and their placement, signed as booked, for Excel export."""
    rows = []
    for post in year.posts:
        texts = (post.object_name, post.line.name, post.activity.name if post.activity else "")
        balance = exact_cell(post.ore * post.line.section.sign)
        rows.append(Row(post.account, post.account_label, (*map(Cell, texts), balance)))
    return Table("posts", "Konton", ("Konto", "Objekt", "Rad", "Insats", "Saldo"), tuple(rows))


_AccountLineKey = tuple[str, str]  # An account and the key of a line that it is placed on.


def _sum_booked_ore(outcome: BookOutcome | None) -> Counter[_AccountLineKey]:
    """Sum öre by account and line, with the booked sign (credit negative)."""
    posts = outcome.posts if outcome else ()
    return sum_by_key(((post.account, post.line.key), post.line.section.sign * post.ore) for post in posts)


def build_balances_table(outcome: BookOutcome) -> Table:
    """Build the table of each account's line, opening balance and balance, to the öre."""
    opening, closing = _sum_booked_ore(outcome.opening), _sum_booked_ore(outcome)
    opening_posts = outcome.opening.posts if outcome.opening else ()
    posts = {(post.account, post.line.key): post for post in (*opening_posts, *outcome.posts)}
    rows = []
    for key, post in sorted(posts.items()):
        has_opening = outcome.opening is not None and post.line.section.is_balance
        is_printed = post.line.section is not StatementSection.CLOSING
        cells = (
            Cell(post.line.name),
            exact_cell(opening[key] if has_opening else None),
            exact_cell(closing[key], f"/bokforing/{outcome.year}/rader/{line_url_slug(key[1])}" if is_printed else ""),
        )
        rows.append(Row("-".join(key), post.account_label, cells))
    sums = (exact_cell(opening.total() if outcome.opening else None), exact_cell(closing.total()))
    rows.append(Row("total", "Summa", (Cell(""), *sums), RowWeight.SUM))
    columns = ("Konto", "Står på raden", "Ingående balans", "Saldo")
    remark = f"Kronor den {format_day(outcome.ends_on)}. Kredit har minustecken."
    return Table("balances", f"Saldon {outcome.year}", columns, tuple(rows), remark)
