"""Parse granted initiatives with yearly amounts into rows to review. Pure."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from typing import Any

from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.applications.domain.states import DIRECTION_WORDS, InitiativeDirection
from app.imports.existing_data.domain import grant_facts, grant_tables, grant_texts
from app.imports.existing_data.domain.grant_facts import Amount, GrantFacts
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.origins import Origin, Origins
from app.imports.existing_data.domain.rows import (
    Context,
    Field,
    Group,
    ImportRow,
    Type,
    list_included_rows,
    to_json_value,
)
from app.imports.existing_data.domain.source import Source, SourceFormat, comparison_key
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor

INITIATIVE = Group(
    "initiative",
    "Insatser",
    (
        Field("name", "Insats", required=True, copied=True),
        Field("owner", "Insatsägare", required=True, suggests="members", copied=True),
        Field("starts_on", "Första dag", Type.DAY),
        Field("ends_on", "Sista dag", Type.DAY),
        Field("decided_on", "Beslutsdatum", Type.DAY),
        Field("paragraph", "Paragraf", Type.WHOLE),
        Field("delegated", "På delegation", Type.YES),
        Field("case", "Diarienummer"),
        Field("direction", "Inriktning", Type.CHOICE, choices=DIRECTION_WORDS),
    ),
    title=("name",),
    adds={"amount": "ett år"},
    note=(
        "En insats utan period gäller de år som har belopp. Utan inriktning blir den "
        "individinriktad. Inriktning och mål går att ange på insatsens sida efteråt."
    ),
)
AMOUNT = Group(
    "amount",
    "Beviljat per år",
    (Field("year", "År", Type.WHOLE, required=True), Field("ore", "Belopp", Type.MONEY, required=True)),
    title=("year", "ore"),
)
GROUPS = (INITIATIVE, AMOUNT)

SENTENCES = {
    "moving_in.no_amount": "{name} har inget beviljat belopp. Utelämna insatsen, eller fyll i ett.",
    "moving_in.amount_year": "{name} har ett belopp för år {year}. Skriv året med fyra siffror.",
    "moving_in.amount_below_zero": "Beloppet för {year} är mindre än noll. Skriv det som gäller.",
    "moving_in.ends_before_start": "Insatsen slutar innan den börjar. Kontrollera dagarna.",
    "moving_in.decided_later": "Beslutsdatumet ligger i framtiden. Kontrollera det.",
}

_YEARS = range(2000, 2100)
_MERGED_FIELDS = ("owner", "decided_on", "paragraph", "delegated", "case", "direction", "doubt")
_OPTIONAL = ("starts_on", "ends_on", "decided_on", "paragraph")


def read_initiatives(source: Source, context: Context, mapper: Mapper) -> list[ImportRow]:
    """Parse a source into one row per initiative, merging its rows and sheets."""
    tables = _keep_tables_with_amounts(grant_tables.read_grant_tables(source, context, mapper))
    if not tables and not (mapper.skipped_cells and source.form is SourceFormat.WORKBOOK):
        tables = [list(grant_texts.read_grant_texts(source))]
    facts_by_key: dict[tuple[str, str, bool], list[GrantFacts]] = {}
    for table in tables:
        earlier = {name: _sum_by_year(rows) for name, rows in facts_by_key.items()}
        for facts in table:
            name = comparison_key(facts.name), comparison_key(facts.owner), bool(facts.omitted)
            _drop_repeated(facts, earlier.get(name, {}))
            facts_by_key.setdefault(name, []).append(facts)
    return _drop_shared_doubts([_merge_into_row(rows, mapper) for rows in facts_by_key.values()])


def _sum_by_year(rows: Iterable[GrantFacts]) -> Counter[int | None]:
    totals: Counter[int | None] = Counter()
    for year, ore in (amount for facts in rows for amount in facts.amounts):
        totals[year] += ore if isinstance(ore, int) else 0
    return totals


def _drop_repeated(facts: GrantFacts, earlier: Mapping[int | None, int]) -> None:
    """Drop years that an earlier table already gave; rows within one table add up."""
    for year, ore in _sum_by_year([facts]).items():
        if earlier.get(year, ore) != ore:
            facts.doubt = f"{facts.where} anger ett annat belopp, {format_kronor(ore)}, som inte läses in."
    facts.amounts = [amount for amount in facts.amounts if amount[0] not in earlier]


def _drop_shared_doubts(rows: list[ImportRow]) -> list[ImportRow]:
    """Drop the doubts about a field that the file gives for no initiative."""
    absent = {name for name in _OPTIONAL if not any(row[name] for row in rows)}
    return [row.without_doubts(absent) for row in rows]


def _keep_tables_with_amounts(tables: Sequence[list[GrantFacts]]) -> list[list[GrantFacts]]:
    """Keep tables with amounts and other tables' rows about them; fill in known owners."""
    funded_names = {comparison_key(row.name) for table in tables for row in table if row.amounts}
    owners = {(comparison_key(row.name), row.owner) for table in tables for row in table if row.owner}
    for row in (row for table in tables for row in table if not row.owner):
        candidate_owners = [owner for name, owner in owners if name == comparison_key(row.name)]
        row.owner = candidate_owners[0] if len(candidate_owners) == 1 else ""
    relevant_tables = []
    for table in tables:
        has_amounts = any(row.amounts for row in table)
        relevant_tables.append([row for row in table if has_amounts or comparison_key(row.name) in funded_names])
    return list(filter(None, relevant_tables))


def _merge_into_row(rows: Sequence[GrantFacts], mapper: Mapper) -> ImportRow:
    """Merge one initiative's facts into a review row; this modifies the first of them."""
    facts = rows[0]
    decisions = {(entry.decided_on, entry.paragraph) for entry in rows if entry.decided_on or entry.paragraph}
    for later_facts in rows[1:]:
        for name in _MERGED_FIELDS:
            setattr(facts, name, getattr(facts, name) or getattr(later_facts, name))
        facts.amounts += later_facts.amounts
        for year, origins in later_facts.amount_origins.items():
            facts.amount_origins[year] = facts.amount_origins.get(year, ()) + origins
    facts.starts_on = min(_filter_dates(entry.starts_on for entry in rows), default=facts.starts_on)
    facts.ends_on = max(_filter_dates(entry.ends_on for entry in rows), default=facts.ends_on)
    values = {field.name: getattr(facts, field.name) for field in INITIATIVE.fields}
    doubts = dict(_list_doubts(facts))
    if len(decisions) > 1:
        doubts["decided_on"] = "Insatsen har flera beslut. Beloppen räknas till det första."
    return ImportRow(
        INITIATIVE.name,
        values | {"direction": _parse_direction(facts.direction)},
        read="\n".join(entry.read for entry in rows),
        where=facts.where,
        doubts=doubts,
        children=tuple(_build_amount_rows(facts, mapper)),
        left_out=bool(facts.omitted),
        origins=_merge_origins(rows),
    )


def _merge_origins(rows: Sequence[GrantFacts]) -> Origins:
    """Name the cells of the merged values, which are in the first row, but none that disagrees."""
    merged: dict[str, tuple[Origin, ...]] = {}
    for facts in rows:
        for name, origins in facts.origins.items():
            value = getattr(facts, name, None)
            is_within_period = name in {"starts_on", "ends_on"} and isinstance(value, date)
            if name in {"", "name", "owner"} or is_within_period or value == getattr(rows[0], name):
                merged[name] = merged.get(name, ()) + origins
    return merged


def _filter_dates(candidates: Iterable[date | str]) -> list[date]:
    return [candidate for candidate in candidates if isinstance(candidate, date)]


def _parse_direction(text: str) -> str:
    if re.search("struktur", text, re.IGNORECASE):
        return InitiativeDirection.STRUCTURAL.value
    return InitiativeDirection.INDIVIDUAL.value if re.search("individ", text, re.IGNORECASE) else ""


def _list_doubts(facts: GrantFacts) -> Iterator[tuple[str, str]]:
    if facts.omitted:
        yield "", f"{facts.omitted} Den tas bara med om du väljer det."
        return
    if facts.doubt:
        yield "", facts.doubt
    if not facts.starts_on:
        yield "starts_on", "Står inte i underlaget. Utan dag gäller första årets början."
    if not facts.ends_on:
        yield "ends_on", "Står inte i underlaget. Utan dag gäller sista årets slut."
    if not facts.decided_on:
        yield "decided_on", "Står inte i underlaget."
    if not facts.paragraph and not facts.delegated:
        yield "paragraph", "Varken paragraf eller delegation står i underlaget."


def _build_amount_rows(facts: GrantFacts, mapper: Mapper) -> Iterator[ImportRow]:
    """Yield a row per amount; a multi-year amount is never split by guessing."""
    years = facts.years
    amounts: list[Amount] = facts.amounts or [(None, "")]
    for year, ore in amounts:
        origins = dict.fromkeys(("year", "ore"), facts.amount_origins.get(year, ()))
        if year is None and len(years) > 1:
            total_text = format_kronor(ore) if isinstance(ore, int) else ore or "beloppet"
            doubts = {"ore": f"Fördela {total_text} på åren."}
            for period_year in years:
                yield ImportRow(AMOUNT.name, {"year": period_year}, doubts=doubts, origins=origins)
            continue
        doubts = {}
        if isinstance(ore, int) and ore < grant_facts.SMALLEST_GRANT:
            doubts["ore"] = "Beloppet är litet. Menas tusental kronor?"
        if isinstance(ore, int) and ore < 0:
            doubts["ore"] = "Beloppet står med minustecken. Ta bort det om det bara betyder kostnad."
        if year and [amount_year for amount_year, _ in amounts].count(year) > 1:
            doubts["ore"] = "Året har flera belopp, som läggs ihop."
        if year and years and year not in years:
            doubts["year"] = "Året ligger utanför insatsens period."
        paid_in = year or next(iter(years), None) or (mapper.ask_year() if ore else None)
        yield ImportRow(AMOUNT.name, {"year": paid_in, "ore": ore}, doubts=doubts, origins=origins)


def _sum_row_by_year(row: ImportRow) -> dict[int, int]:
    """Sum a row's included amounts in öre by year, dropping years that total zero."""
    ore_by_year: dict[int, int] = {}
    for amount_row in row.list_children(AMOUNT.name):
        if amount_row["year"] is not None and amount_row["ore"]:
            ore_by_year[amount_row["year"]] = ore_by_year.get(amount_row["year"], 0) + amount_row["ore"]
    return {year: ore for year, ore in sorted(ore_by_year.items()) if ore}


def find_period(row: ImportRow) -> tuple[date, date]:
    """Return a row's first and last day; without them, those of the years that have amounts."""
    years = [year for year in _sum_row_by_year(row) if year in _YEARS] or _YEARS
    return row["starts_on"] or date(min(years), 1, 1), row["ends_on"] or date(max(years), 12, 31)


def total_by_year(rows: Sequence[ImportRow]) -> dict[int, int]:
    """Return the öre that the rows grant for each year."""
    totals: Counter[int] = Counter()
    for row in list_included_rows(rows, INITIATIVE.name):
        totals.update(_sum_row_by_year(row))
    return dict(sorted(totals.items()))


def as_json(rows: Sequence[ImportRow]) -> dict[str, Any]:
    """Return the initiatives as JSON, with whole kronor as integers."""
    initiative_rows = list_included_rows(rows, INITIATIVE.name)
    field_names = ("name", "owner", "decided_on", "paragraph", "case", "starts_on", "ends_on")
    initiatives = [
        {name: to_json_value(row[name]) or None for name in field_names}
        | {"kronor_by_year": {str(year): grant_facts.to_kronor(ore) for year, ore in _sum_row_by_year(row).items()}}
        for row in initiative_rows
    ]
    notes = [
        f"{row['name']} beviljades på delegation: ingen paragraf."
        for row in initiative_rows
        if row["delegated"] and row["paragraph"] is None
    ]
    return {"initiatives": initiatives} | ({"note": " ".join(notes)} if notes else {})


def build_grant(row: ImportRow, today: date) -> EarlierGrant:
    """Convert a reviewed row to a grant; raise DomainError if it is invalid."""
    ore_by_year = _sum_row_by_year(row)
    if not ore_by_year:
        raise DomainError("moving_in.no_amount", name=row["name"])
    for year, amount in ore_by_year.items():
        if year not in _YEARS:
            raise DomainError("moving_in.amount_year", name=row["name"], year=year)
        if amount < 0:
            raise DomainError("moving_in.amount_below_zero", year=year)
    starts_on, ends_on = find_period(row)
    if ends_on < starts_on:
        raise DomainError("moving_in.ends_before_start", field="ends_on")
    if row["decided_on"] and row["decided_on"] > today:
        raise DomainError("moving_in.decided_later", field="decided_on")
    return EarlierGrant(
        name=row["name"],
        owner=row["owner"],
        ore=ore_by_year,
        starts_on=starts_on,
        ends_on=ends_on,
        direction=InitiativeDirection(row["direction"] or InitiativeDirection.INDIVIDUAL),
        decided_on=row["decided_on"],
        paragraph=row["paragraph"],
        delegated=row["delegated"],
    )
