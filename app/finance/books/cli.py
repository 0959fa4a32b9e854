"""``klubba books read FILE``: show how a bookkeeping file is parsed. Nothing is saved."""

import json
from collections.abc import Iterator
from typing import IO, Any

import click
from flask.cli import AppGroup

from app.documents.files.domain import MAX_UPLOAD_SIZE
from app.finance.books import documents
from app.finance.books.domain import charts_of_accounts, checks, outcome
from app.finance.books.domain.bookkeeping_file import Balances, ParsedFile
from app.finance.books.domain.lines import all_lines
from app.finance.books.domain.states import CHART_LABELS
from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.money import format_kronor, to_kronor
from app.kernel.text import skipped_content

commands = AppGroup("books", help="Inspect bookkeeping files.")


@commands.command("read")
@click.argument("file", type=click.File("rb"))
@click.option("--json", "as_json", is_flag=True, help="Show it as JSON.")
def read(file: IO[bytes], *, as_json: bool) -> None:
    """Parse and print a SIE file or a balance list. - is standard input."""
    try:
        parsed = documents.parse_books_file(file.read(MAX_UPLOAD_SIZE + 1))
    except DomainError as error:
        raise click.ClickException(format_error(error)) from error
    if as_json:
        click.echo(json.dumps(_file_as_json(parsed), ensure_ascii=False, indent=2, default=str))
    else:
        click.echo("\n".join(_format_text_report(parsed)))
    for text in parsed.unread:
        click.echo(f"Varning. {skipped_content.HEADING}: {text}", err=True)


def _suggest_placements(parsed: ParsedFile, accounts: Balances) -> dict[str, outcome.LinePlacement]:
    """Map each account to the report line that is suggested for it."""
    chart, lines = charts_of_accounts.detect_chart(parsed), all_lines()
    keys = accounts.opening | accounts.amounts
    return {key: outcome.LinePlacement(charts_of_accounts.suggest_line(parsed, chart, key, lines)) for key in keys}


def _compute_year_result(parsed: ParsedFile, year: Balances) -> int:
    """Return årets resultat without the booking that moves it to equity."""
    placements = _suggest_placements(parsed, year)
    return -sum(
        ore
        for account, ore in year.amounts.items()
        if account not in year.closing and placements[account].line != "closing"
    )


def _format_amount(ore: int) -> str:
    return f"{to_kronor(ore):.2f}"


def _file_as_json(parsed: ParsedFile) -> dict[str, Any]:
    return {
        "form": parsed.form,
        "program": parsed.program,
        "encoding": parsed.encoding,
        "company": parsed.company,
        "organisation_number": parsed.organisation_number,
        "chart": charts_of_accounts.detect_chart(parsed),
        "made_on": parsed.made_on,
        "booked_to": checks.estimate_end_date(parsed),
        "accounts": parsed.accounts,
        "dimensions": parsed.dimensions,
        "vouchers": parsed.vouchers,
        "checksum": parsed.checksum,
        "skipped": parsed.skipped,
        "passed_over": parsed.passed_over,
        "headings": parsed.headings,
        "unread": parsed.unread,
        "remarks": parsed.remarks,
        "years": {index: _year_as_json(parsed, year) for index, year in _list_years_with_amounts(parsed)},
    }


def _list_years_with_amounts(parsed: ParsedFile) -> list[tuple[int, Balances]]:
    """Return (year index, balances) for the years that have amounts, latest first."""
    return sorted(((index, balances) for index, balances in parsed.years.items() if balances.amounts), reverse=True)


def _year_as_json(parsed: ParsedFile, year: Balances) -> dict[str, Any]:
    amounts = year.amounts
    return {
        "starts_on": year.starts_on,
        "ends_on": year.ends_on,
        "state": checks.classify_balance(year),
        **dict(zip(("sum_ib", "sum_ub", "sum_res"), map(_format_amount, year.sums), strict=True)),
        "result": _format_amount(_compute_year_result(parsed, year)),
        "balances": [
            {
                "account": account,
                "name": parsed.names.get(account, ""),
                "opening": _format_amount(year.opening.get(account, 0)),
                "closing": _format_amount(amounts.get(account, 0)),
                "suggested_line": placement.line,
                "objects": {
                    key: _format_amount(parts[account]) for key, parts in sorted(year.parts.items()) if account in parts
                },
            }
            for account, placement in sorted(_suggest_placements(parsed, year).items())
            if amounts.get(account) is not None or year.opening.get(account)
        ],
        "objects": {key: parsed.names.get(key, "") for key in sorted(year.parts)},
    }


def _format_text_report(parsed: ParsedFile) -> Iterator[str]:
    """Yield the lines of a plain-text summary of the parsed file."""
    yield from (f"{term}: {value}" for term, value in parsed.facts() if value)
    yield f"Kontoplan: {CHART_LABELS[charts_of_accounts.detect_chart(parsed)]}"
    yield from parsed.remarks
    for index, year in _list_years_with_amounts(parsed):
        period_label = f"{year.starts_on}–{year.ends_on}" if year.ends_on else f"År {index}"
        yield f"\n{period_label}: {checks.YEAR_BALANCE_LABELS[checks.classify_balance(year)]}"
        for account, ore in sorted(year.amounts.items()):
            yield f"  {parsed.format_label(account):<50.50}{_format_amount(ore):>16}"
            for key, parts in sorted(year.parts.items()):
                if account in parts:
                    yield (f"    varav {parsed.format_label(key):<42.42}{_format_amount(parts[account]):>16}")
        yield f"  Årets resultat: {format_kronor(_compute_year_result(parsed, year))}"
