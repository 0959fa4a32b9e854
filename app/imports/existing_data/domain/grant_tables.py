"""Granted initiatives in a table: a row for each year, or a column for each. Pure."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from itertools import pairwise

from app.imports.existing_data.domain import case_numbers, grant_facts, grant_words, times
from app.imports.existing_data.domain.grant_columns import COLUMNS, map_grant_columns
from app.imports.existing_data.domain.grant_facts import Amount, GrantFacts
from app.imports.existing_data.domain.grant_sums import EMPTY_AMOUNT_PATTERN, RowClassifier, RowRole
from app.imports.existing_data.domain.grant_words import GRANTED, NOT_GRANTED
from app.imports.existing_data.domain.headers import TableHeader, split_stacked_tables, transpose_if_sideways
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.origins import Origin, from_cells
from app.imports.existing_data.domain.rows import Context, parse_day
from app.imports.existing_data.domain.source import (
    Source,
    SourceCell,
    SourceLine,
    SourceParagraph,
    SourceTable,
    comparison_key,
)

_ASIDE = re.compile(r"(?:\(|, | [-–] )([^()]+)")  # after a name
_WITH_OWNER = re.compile(rf"(.+?)(?:, | [-–/] | \()({grant_facts.PARTY_PATTERN.pattern})\)?")
_OMISSION_REASONS = {
    RowRole.BARE: "Raden ser inte ut som de andra. Är det en egen insats?",
    RowRole.POSSIBLE_SUM: "Beloppet är summan av andra rader. Är raden en egen post?",
}


def read_grant_tables(source: Source, context: Context, mapper: Mapper) -> list[list[GrantFacts]]:
    """Return the rows of each table that names initiatives."""
    texts = [] if source.separated else [paragraph.text for paragraph in source.paragraphs]
    notes = [text for text in texts if not grant_facts.contains_amount(text)]
    mapper.amount_unit = grant_facts.find_amount_unit(*notes)
    sheets = []
    for table, caption in _list_tables(source):
        for part in split_stacked_tables(transpose_if_sideways(table, COLUMNS), COLUMNS):
            head, names = map_grant_columns(part, mapper, context.today.year)
            if head and "name" in head.columns and not part.hidden:
                sheets.append(_Sheet(head, names, caption, notes, mapper))
    sheets_with_amounts = [sheet for sheet in sheets if sheet.money]
    return [list(sheet.read_rows(is_only_table=not sheets_with_amounts[1:])) for sheet in sheets]


def _list_tables(source: Source) -> list[tuple[SourceTable, str]]:
    """Return each table with the paragraph above it. Tables under a year each are named by it."""
    captions = {
        table: above.text
        for above, table in pairwise(source.blocks)
        if isinstance(above, SourceParagraph) and isinstance(table, SourceTable)
    }
    years = {table: times.find_year(caption) for table, caption in captions.items()}
    by_year = len(set(years.values()) - {None}) > 1
    return [
        (replace(table, name=str(years.get(table) or "")) if by_year else table, captions.get(table, ""))
        for table in source.tables
    ]


class _Sheet:
    """A table, with what its titles and notes say of all its rows."""

    def __init__(
        self, head: TableHeader, names: Mapping[int, str], caption: str, notes: list[str], mapper: Mapper
    ) -> None:
        self.head, self.names, self.mapper = head, names, mapper
        above = [line.text for line in head.above[::-1]]
        single_cell_lines = [line.text for line in head.below if len(line.filled) == 1]
        self.titles = [head.table.name, *above, *single_cell_lines, *notes]
        self.labels = list(filter(None, [head.table.name, above[0] if above else caption]))
        self.money = [*head.years, *(n for name, n in head.columns.items() if name == "amount")]
        mapper.amount_unit = grant_facts.find_amount_unit(*self.titles)
        mapper.skip_text(caption if caption in notes else "")

    def text(self, line: SourceLine, name: str) -> str:
        return times.normalize_text(self.head.text(line, name))

    def read_rows(self, *, is_only_table: bool) -> Iterator[GrantFacts]:
        """Yield the initiatives; rows other than those, headings and totals stay unused."""
        sums = RowClassifier(self.head, self.money)
        statuses = _Statuses(self.head, self.mapper, self.labels if self.money else [], is_alone=is_only_table)
        previous, owner, heading = GrantFacts(), "", tuple[SourceCell, ...]()
        for index, line in enumerate(self.head.below):
            if len(set(line.filled)) == 1 and not any(line.at(n).text for n in self.money):
                owner, heading = statuses.enter_heading(line.filled[0]), line.cells
                self.mapper.skip_cells(heading if grant_facts.find_amount_unit(line.text) else ())
                continue
            role = sums.classify(index)
            if role is RowRole.SUM:
                self.mapper.skip_cells(line.cells)
            if role in {RowRole.SUM, RowRole.FALSE_SUM}:
                continue
            facts = self._read_facts(line)
            facts.omitted = facts.omitted or _OMISSION_REASONS.get(role, "")
            if not facts.name and facts.amounts:  # another year or cost of the row above
                facts.name, facts.owner = previous.name, facts.owner or previous.owner
                facts.omitted = facts.omitted or previous.omitted
                facts.origins["name"] = previous.origins.get("name", ())
            if facts.name and (facts.amounts or facts.starts_on):
                facts.owner = facts.owner or owner
                facts.origins["owner"] += from_cells(*heading)
                self.mapper.skip_cells(heading if statuses.is_heading_understood() else ())
                statuses.apply(facts, line, self._read_decision(facts, line))
                previous = facts if role is RowRole.ITEM else previous
                yield facts

    def _read_facts(self, line: SourceLine) -> GrantFacts:
        name, _, second_line = self.head.text(line, "name").partition("\n")
        if "owner" not in self.head.columns and (match := _WITH_OWNER.fullmatch(name)):
            name, second_line = match[1], match[2]
        facts = GrantFacts(
            name=name,
            owner=self.head.text(line, "owner").partition("\n")[0] or second_line,
            starts_on=times.parse_period_bound(self.text(line, "starts_on"), last=False),
            ends_on=times.parse_period_bound(self.text(line, "ends_on"), last=True),
            direction=self.text(line, "direction"),
            omitted="Raden är överstruken eller dold." if line.struck_or_hidden else "",
            read=line.text,
            where=self.head.table.where(line),
            origins={
                "name": self._name_cells(line, "name"),
                "owner": self._name_cells(line, "owner", "name"),
                "starts_on": self._name_cells(line, "starts_on", "period"),
                "ends_on": self._name_cells(line, "ends_on", "period"),
                "direction": self._name_cells(line, "direction"),
                "": self._name_cells(line, "remark"),
            },
        )
        period = self.text(line, "period").replace("\n", " ")
        if grant_facts.extract_period(facts, period) == period and period:
            facts.starts_on, facts.ends_on = (times.parse_period_bound(period, last=end) for end in (False, True))
        if extension := re.search(rf"(?i)förläng.*?{times.DAY.pattern}", period):
            facts.ends_on = times.parse_date_or_text(extension["day"])
        facts.amounts = list(self._read_amounts(line, facts))
        self._name_amount_cells(line, facts)
        if remark := self.text(line, "remark"):
            facts.doubt = f"Det står också ”{remark[:80]}”. Stämmer belopp och period?"
        facts.doubt = self._check_total(line, facts) or facts.doubt
        return facts

    def _name_cells(self, line: SourceLine, *names: str) -> tuple[Origin, ...]:
        return from_cells(*(self.head.cell(line, name) for name in names))

    def _name_amount_cells(self, line: SourceLine, facts: GrantFacts) -> None:
        """Name each year's cells; a zero and the row's total, which is checked, give no value."""
        years_by_ordinal = dict(enumerate(facts.years, start=1))
        for year, _ in facts.amounts:
            cells = [line.at(n) for n, named in self.head.years.items() if years_by_ordinal.get(named, named) == year]
            facts.amount_origins[year] = from_cells(*cells) or self._name_cells(line, "amount", "year")
        zeros = (
            line.at(n) for n in self.money if EMPTY_AMOUNT_PATTERN.fullmatch(times.normalize_text(line.at(n).text))
        )
        self.mapper.skip_cells([*zeros, *([self.head.cell(line, "amount")] if self.head.years else ())])

    def _get_unit(self, line: SourceLine, column: int) -> str:
        unit = grant_facts.find_amount_unit(self.names.get(column, ""), *self.titles)
        return unit or line.at(column).implied_unit

    def _check_total(self, line: SourceLine, facts: GrantFacts) -> str:
        """Return a warning if the yearly amounts differ from the row's total, else ""."""
        if not (self.head.years and (text := self.text(line, "amount"))):
            return ""
        column = self.head.columns["amount"]
        total = grant_facts.parse_amount(text, self._get_unit(line, column))
        if total == sum(ore for _, ore in facts.amounts if isinstance(ore, int)):
            return ""
        return f"Åren blir inte {text} tillsammans, som det står under ”{self.names.get(column, '')}”."

    def _read_decision(self, facts: GrantFacts, line: SourceLine) -> str:
        """Store the decision's date, § and case in ``facts``; return the other words."""
        number = self.text(line, "paragraph")
        decided = str(times.parse_or_keep_text(parse_day, self.text(line, "decided_on")))
        decided = re.sub(r", (\d{1,3})$", r" § \1", decided)
        number = f"§ {number}" if re.fullmatch(r"\d{1,3}(?:/\d{4})?", number) else number
        rest = grant_facts.extract_decision_date(facts, grant_facts.extract_decision(facts, f"{decided} ; {number}"))
        facts.case = case_numbers.parse_case_number(self.head.cell(line, "case")) or facts.case
        origins = self._name_cells(line, "decided_on", "paragraph")
        facts.origins |= {name: origins for name in ("decided_on", "paragraph", "delegated") if getattr(facts, name)}
        facts.origins["case"] = self._name_cells(line, "case") or origins
        return " ".join(re.findall(r"[^\W\d]+", rest))

    def _read_amounts(self, line: SourceLine, facts: GrantFacts) -> Iterator[Amount]:
        """Yield a row's (year, amount) pairs; a per-year amount also sets a doubt."""
        years_by_ordinal = dict(enumerate(facts.years, start=1))  # "År 1"
        for column, year in sorted(self.head.years.items(), key=lambda pair: pair[::-1]):
            if not EMPTY_AMOUNT_PATTERN.fullmatch(text := times.normalize_text(line.at(column).text)):
                yield (years_by_ordinal.get(year, year), grant_facts.parse_amount(text, self._get_unit(line, column)))
        text = self.text(line, "amount")
        if self.head.years or EMPTY_AMOUNT_PATTERN.fullmatch(text):
            return
        unit = self._get_unit(line, self.head.columns["amount"])
        amount = grant_facts.parse_amount(text, unit)
        if isinstance(amount, str) and (amounts := grant_facts.parse_yearly_amounts(text, facts.years, unit)):
            yield from amounts
        elif re.search(r"(?i)årsbudget|per år", self.text(self.head.line, "amount")):
            facts.doubt = "Beloppet gäller per år. Ändra det för ett år som inte är helt."
            yield from ((year, amount) for year in facts.years or [None])
        else:
            sheet = self.head.table.name if comparison_key(self.head.table.name).isdecimal() else ""
            yield (times.find_year(re.sub(r"^2 (?=\d{3}$)", "2", self.text(line, "year")), sheet), amount)


class _Statuses:
    """Asks once about each status, and about the sheet, title and heading that a row is under.

    A row with an unanswered status is left out. Other unanswered texts may be mere groupings, so
    their rows are kept and marked.
    """

    def __init__(self, head: TableHeader, mapper: Mapper, labels: list[str], *, is_alone: bool) -> None:
        self.head, self.mapper = head, mapper
        names = {head.text(line, name) for line in head.below if line.filled[1:] for name in ("name", "owner")}
        self.known = frozenset(grant_words.split_words(" ".join(names)))
        # The person has said what the only table holds, so only a title against it is asked about.
        self.labels = [
            label for label in labels if not is_alone or grant_words.guess_status(label, self.known) == NOT_GRANTED
        ]
        self.is_alone = is_alone
        self.heading, self.headings_are_statuses = "", False
        self.has_statuses = any(grant_words.says_granted(head.text(line, "state")) for line in head.below)

    def enter_heading(self, text: str) -> str:
        """Note the heading of the following rows; return it if it may be their owner."""
        is_party = grant_facts.PARTY_PATTERN.fullmatch(text)
        self.heading = "" if is_party else text
        self.headings_are_statuses |= grant_words.says_granted(text)
        may_own = is_party or not (grant_words.guess_status(text) or re.search(r"\d", text))
        return text if may_own and "owner" not in self.head.columns else ""

    def is_heading_understood(self) -> bool:
        """Say whether the heading is a party, says that the rows are granted, or is asked about."""
        if not self.heading or self.heading in self.mapper.list_questions():
            return True
        return grant_words.says_granted(self.heading) or grant_words.guess_status(self.heading) == GRANTED

    def apply(self, facts: GrantFacts, line: SourceLine, decision: str) -> None:
        """Leave out or mark a row that is not known to be granted. Its own status goes first."""
        for text in (*_ASIDE.findall(facts.name), self.head.text(line, "remark")):
            if grant_words.says_not_granted(text) or (
                text in facts.name and grant_words.guess_status(text) == NOT_GRANTED
            ):
                self._ask(facts, "Anmärkning", text, "", is_status=text in facts.name)
        if status := self.head.text(line, "state"):
            self._ask(facts, "Status", status, grant_words.guess_status(status), is_status=True)
            return
        if self.has_statuses and line.filled[2:] and self.head.text(line, "name"):
            self._ask(facts, "Status", "tom ruta", "", is_status=True)
        for label in self.labels:
            self._ask_label(facts, "Blad eller titel", label, is_sure=not self.is_alone)
        self._ask_label(facts, "Mellanrubrik", self.heading, is_status=self.headings_are_statuses)
        self._ask_label(facts, "Beslut", decision)

    def _ask_label(
        self, facts: GrantFacts, topic: str, text: str, *, is_sure: bool = True, is_status: bool = False
    ) -> None:
        """Ask about a title, heading or decision text, unless it suggests granted."""
        suggestion = grant_words.guess_status(text, self.known)
        if suggestion != GRANTED and not grant_words.says_granted(text):
            self._ask(facts, topic, text, suggestion if is_sure else "", is_status=is_status)

    def _ask(self, facts: GrantFacts, topic: str, text: str, suggestion: str, *, is_status: bool = False) -> None:
        """Ask if a text means granted, and mark the row as omitted or doubtful if not."""
        meaning = self.mapper.ask(topic, text, grant_words.OPTIONS, suggestion, required=True)
        question = f"Det framgår inte om ”{text[:80]}” betyder att insatsen är beviljad."
        if meaning == NOT_GRANTED:
            facts.omitted = f"”{text[:80]}” räknas som inte beviljad."
        elif not meaning and is_status:
            facts.omitted = question
        elif not meaning:
            facts.doubt = question
