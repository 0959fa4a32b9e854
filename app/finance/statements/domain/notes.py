"""The notes: which ones a year has, their numbers, and the rows that refer to them. Pure.

A table's key names its subject and is stored in frozen documents. ``note_1`` to ``note_5`` are the
keys of the five notes that every year has, whatever number they are printed with.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from app.finance.books.domain import lines
from app.finance.books.domain.lines import SECTION_LABELS, StatementSection
from app.finance.books.domain.outcome import BookOutcome
from app.finance.budget.domain.plan import LUMP_SUM_LINE, is_contribution
from app.finance.statements.domain.asset_movements import Movements, line_amount, revaluation
from app.finance.statements.domain.cash_flow import DIRECT_EQUITY_ITEM, Books, result_label
from app.finance.statements.domain.tables import Item, build_amounts_table, total_item
from app.funding.figures.domain.exhibits import Table

_MAIN_KEYS = {section: f"note_{number}" for number, section in enumerate(lines.MAIN_SECTIONS, 1)}
_AUDIT, _NON_CASH = "note_audit", "note_non_cash"
# A section's general line has the section's name, which says nothing under that heading.
_LINE_LABELS = {
    "fin_income": "Ränteintäkter och liknande intäkter",
    "fin_cost": "Räntekostnader och liknande kostnader",
}


def note_key(section: StatementSection) -> str:
    """Return the key of the note about a row of resultaträkning or balansräkning."""
    return _MAIN_KEYS.get(section, f"note_{section}")


# The sections that the balansräkning prints as several rows, which share a note.
_SPLIT_ROWS = {
    StatementSection.FIXED_ASSETS: ("intangible", "tangible", "financial_assets", "unsplit"),
    StatementSection.PROVISIONS: ("pensions", "other_provisions"),
}
_REFERENCES = {
    **{f"income_statement.{section}": [note_key(section)] for section in lines.RESULTS},
    **{
        f"balance_sheet.{row}": [note_key(section)]
        for section in StatementSection
        if section.is_balance
        for row in _SPLIT_ROWS.get(section, (section,))
    },
    "income_statement.cost": [note_key(StatementSection.COST), _AUDIT],
    "cash_flow.non_cash": [_NON_CASH],
    "cash_flow.investing": [note_key(StatementSection.FIXED_ASSETS), note_key(StatementSection.PLACEMENTS)],
    "cash_flow.financing": [note_key(StatementSection.LONG_DEBT)],
}


def build_notes(books: Books) -> tuple[Table, ...]:
    """Return the notes, numbered in the order in which the statements refer to them."""
    notes = [*_build_unnumbered_notes(books)]
    # With only the five main notes, keep their fixed numbering.
    if len(notes) == len(_MAIN_KEYS):
        notes.sort(key=lambda note: note.key)
    return tuple(replace(note, caption=f"Not {number}. {note.caption}") for number, note in enumerate(notes, 1))


def add_references(statement: Table, notes: Sequence[Table]) -> Table:
    """Return a statement with the numbers of the notes on its rows."""
    numbers = {note.key: str(number) for number, note in enumerate(notes, 1)}

    def reference(row_key: str) -> str:
        keys = _REFERENCES.get(f"{statement.key}.{row_key}", ())
        return ", ".join(numbers[key] for key in keys if key in numbers)

    rows = tuple(replace(row, note=reference(row.key)) for row in statement.rows)
    return replace(statement, rows=rows)


def _build_unnumbered_notes(books: Books) -> Iterator[Table]:
    """Yield the five main notes, and the others that have amounts, in statement order."""
    is_annual = books.now.whole_year
    for section in StatementSection:
        if section in _MAIN_KEYS or (section not in _WITHOUT_NOTE and books.has_amounts(section)):
            yield _BUILDERS.get(section, _build_note_by_line)(books, section)
        if section is StatementSection.COST and is_annual:
            yield from _skip_if_empty(_build_audit_note(books))
    if is_annual:
        yield from _skip_if_empty(_non_cash_note(books))


def _skip_if_empty(note: Table) -> Iterator[Table]:
    if any(cell.value for row in note.rows for cell in row.cells):
        yield note


def _build_note_by_line(books: Books, section: StatementSection) -> Table:
    section_lines = [line for line in books.lines.values() if line.section is section]

    def amounts(booked: BookOutcome) -> dict[str, int]:
        ore = booked.lines
        # Contributions that are booked together do not say that a member has paid nothing.
        known_lines = (
            line
            for line in section_lines
            if line.key in ore or not (ore.get(LUMP_SUM_LINE) and is_contribution(line.key))
        )
        return {line.key: ore.get(line.key, 0) for line in known_lines} | {"total": booked.total(section)}

    items = [Item(line.key, _LINE_LABELS.get(line.key, line.name), rare=True) for line in section_lines]
    link_keys = {"total": section.value}
    link_keys |= {section.value: lines.line_url_slug(section)} if section in books.lines else {}
    columns = books.columns(amounts, link_keys, on_day=section.is_balance, periods=not section.is_balance)
    return build_amounts_table(note_key(section), SECTION_LABELS[section], [*items, _SUM], columns)


def _build_audit_note(books: Books) -> Table:
    def amounts(booked: BookOutcome) -> dict[str, int]:
        ore = {key: line_amount(booked, key) for key in (lines.FINANCIAL_AUDIT, lines.AUDIT)}
        total_only = {"total": sum(ore.values())}
        return ore | total_only if ore[lines.FINANCIAL_AUDIT] or not total_only["total"] else total_only

    columns = books.columns(amounts)
    unsplit_headings = [column.heading for column in columns if column.ore.keys() == {"total"}]
    items = (
        Item(lines.FINANCIAL_AUDIT, "Räkenskapsrevision", rare=True),
        Item(lines.AUDIT, "Övrig revision", rare=True),
        total_item("total", "Sammanlagd kostnad för revision"),
    )
    remark = (
        f"För {' och '.join(unsplit_headings)} är räkenskapsrevisionen inte bokförd för sig. "
        "Den ingår i den sammanlagda kostnaden."
    )
    return build_amounts_table(
        _AUDIT, "Kostnad för räkenskapsrevision", items, columns, remark * bool(unsplit_headings)
    )


def _build_equity_note(books: Books, section: StatementSection) -> Table:
    def amounts(booked: BookOutcome) -> dict[str, int]:
        return books.compute_equity_change(booked) | {"total": booked.equity}

    items = (
        Item("opening", "Eget kapital vid årets början"),
        DIRECT_EQUITY_ITEM,
        Item("result", result_label(books.now)),
        total_item("total", "Summa eget kapital"),
    )
    columns = books.columns(amounts, {"total": section}, on_day=True)
    return build_amounts_table(note_key(section), SECTION_LABELS[section], items, columns)


def _fixed_asset_amounts(booked: BookOutcome, opening: BookOutcome | None) -> dict[str, int]:
    """Compute the fixed assets note's rows, with movements only if they can be derived."""
    keys = (*lines.EQUIPMENT_LINES, *lines.NET_ASSET_LINES, lines.FINANCIAL_ASSETS)
    ore = {key: line_amount(booked, key) for key in keys}
    ore["unsplit"] = line_amount(booked, StatementSection.FIXED_ASSETS)
    ore["total"] = booked.total(StatementSection.FIXED_ASSETS)
    depreciation = booked.total(StatementSection.DEPRECIATION)
    balances = [booked, *filter(None, [opening])]
    if any(line_amount(balance, key) for balance in balances for key in lines.NET_ASSET_LINES):
        return ore  # the year's depreciation is not the equipment's alone
    if depreciation and not any(line_amount(balance, lines.ACCUMULATED) for balance in balances):
        # It is written off the asset's own account, which then holds no acquisition value.
        return ore | {lines.ACQUISITION: 0, "unsplit": ore["unsplit"] + ore[lines.ACQUISITION]}
    if opening is None or ore["unsplit"] or line_amount(opening, StatementSection.FIXED_ASSETS):
        return ore
    cost, written_off = (line_amount(opening, lines.ACQUISITION), line_amount(opening, lines.ACCUMULATED))
    return ore | {
        "acquisition_opening": cost,
        "purchases": ore[lines.ACQUISITION] - cost,
        "accumulated_opening": written_off,
        "depreciation": -depreciation,
        "disposals": ore[lines.ACCUMULATED] - written_off + depreciation,
    }


def _build_fixed_assets_note(books: Books, section: StatementSection) -> Table:
    columns = books.columns(
        lambda booked: _fixed_asset_amounts(booked, books.opening(booked)), {"total": section}, on_day=True
    )
    movement = (
        Item("acquisition_opening", "Ingående anskaffningsvärde"),
        Item("purchases", "Inköp minus försäljningar och utrangeringar"),
        total_item(lines.ACQUISITION, "Utgående anskaffningsvärde"),
        Item("accumulated_opening", "Ingående ackumulerade avskrivningar"),
        Item("depreciation", "Årets av- och nedskrivningar"),
        Item("disposals", "Återfört vid försäljningar och utrangeringar", rare=True),
        total_item(lines.ACCUMULATED, "Utgående ackumulerade avskrivningar"),
    )
    is_split = any(column.ore.get(item.key) for column in columns for item in movement)
    items = (
        *(movement if is_split else ()),
        Item("unsplit", "Ej uppdelat på anskaffningsvärde och avskrivningar", rare=True),
        *(Item(key, books.lines[key].name, rare=True) for key in (*lines.NET_ASSET_LINES, lines.FINANCIAL_ASSETS)),
        total_item("total", "Redovisat värde"),
    )
    return build_amounts_table(note_key(section), SECTION_LABELS[section], items, columns)


def _compute_section_change(movements: Movements, section: StatementSection) -> dict[str, int]:
    """Compute a section's change, split into purchases and revaluation for placements.

    The lines for unrealised results do not tell placements from financial fixed assets.
    """
    growth, revalued = movements.growth(section), revaluation(movements.closing)
    balances = (movements.opening, movements.closing)
    has_long_term = any(line_amount(balance, lines.FINANCIAL_ASSETS) for balance in balances)
    if section is not StatementSection.PLACEMENTS or (revalued and has_long_term):
        return {"change": growth, "purchases": 0, "revaluation": 0}
    return {"change": 0, "purchases": growth - revalued, "revaluation": revalued}


def _build_movement_note(books: Books, section: StatementSection) -> Table:
    """Build a note showing a balance from opening to closing, and its named lines."""
    named_lines = [line for line in books.lines.values() if line.section is section and line.key != section]

    def amounts(booked: BookOutcome) -> dict[str, int]:
        ore = {line.key: line_amount(booked, line.key) for line in named_lines}
        if opening := books.opening(booked):
            ore |= _compute_section_change(Movements(booked, opening), section)
            ore["opening"] = opening.total(section)
        return ore | {"total": booked.total(section)}

    items = (
        Item("opening", "Vid årets början"),
        Item("change", "Förändring under året", rare=section is StatementSection.PLACEMENTS),
        Item("purchases", "Köp minus försäljningar", rare=True),
        Item("revaluation", "Orealiserad värdeförändring", rare=True),
        total_item("total", f"Summa {SECTION_LABELS[section].lower()}"),
        *(Item(line.key, f"varav {_name_for_mid_sentence(line)}", rare=True) for line in named_lines),
    )
    columns = books.columns(amounts, {"total": section}, on_day=True)
    return build_amounts_table(note_key(section), SECTION_LABELS[section], items, columns)


def _name_for_mid_sentence(line: lines.BookLine) -> str:
    """Return a line's name for the middle of a label; an own one may begin with a proper name."""
    return line.name.lower() if line.key in lines.DETAIL_KEYS else line.name


def _non_cash_note(books: Books) -> Table:
    def amounts(booked: BookOutcome) -> dict[str, int]:
        opening = books.opening(booked)
        ore = Movements(booked, opening).non_cash if opening else {}
        return ore | {"total": sum(ore.values())} if ore else {}

    items = (
        Item("depreciation", "Av- och nedskrivningar", rare=True),
        Item("provisions", "Förändring av avsättningar", rare=True),
        Item("revaluation", "Orealiserade värdeförändringar i värdepapper", rare=True),
        Item("sales", "Resultat av sålda anläggningstillgångar", rare=True),
        _SUM,
    )
    columns = books.columns(amounts)
    return build_amounts_table(_NON_CASH, "Ej likviditetspåverkande poster", items, columns)


_SUM = total_item("total", "Summa")
_WITHOUT_NOTE = {StatementSection.CLOSING, StatementSection.CASH}
_BUILDERS = {
    StatementSection.FIXED_ASSETS: _build_fixed_assets_note,
    StatementSection.PLACEMENTS: _build_movement_note,
    StatementSection.EQUITY: _build_equity_note,
    StatementSection.PROVISIONS: _build_movement_note,
    StatementSection.LONG_DEBT: _build_movement_note,
}
