"""Granted initiatives in a table: a row for each year, or a column for each. Pure."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from itertools import pairwise

from app.site.imports.domain import case_numbers, grant_facts, grant_words, times
from app.site.imports.domain.grant_columns import COLUMNS, map_head
from app.site.imports.domain.grant_facts import Amount, Facts
from app.site.imports.domain.grant_sums import NOTHING, RowRole, Sums
from app.site.imports.domain.grant_words import GRANTED, NOT_GRANTED
from app.site.imports.domain.heads import Head, parted, upright
from app.site.imports.domain.mapping import Mapper
from app.site.imports.domain.rows import Context, day_of
from app.site.imports.domain.source import (
    Source,
    SourceCell,
    SourceLine,
    SourceParagraph,
    SourceTable,
    key,
)

_ASIDE = re.compile(r"(?:\(|, | [-–] )([^()]+)")  # after a name
_WITH_OWNER = re.compile(rf"(.+?)(?:, | [-–/] | \()({grant_facts.A_PARTY.pattern})\)?")
_OMITTED = {
    RowRole.BARE: "Raden ser inte ut som de andra. Är det en egen insats?",
    RowRole.POSSIBLE_SUM: "Beloppet är summan av andra rader. Är raden en egen post?",
}


def read(source: Source, context: Context, mapper: Mapper) -> list[list[Facts]]:
    """Return the rows of each table that names initiatives."""
    texts = [] if source.separated else [paragraph.text for paragraph in source.paragraphs]
    notes = [text for text in texts if not grant_facts.has_money(text)]
    mapper.amount_unit = grant_facts.unit_in(*notes)
    sheets = []
    for table, caption in _list_tables(source):
        for part in parted(upright(table, COLUMNS), COLUMNS):
            head, names = map_head(part, mapper, context.today.year)
            if head and "name" in head.columns and not part.hidden:
                sheets.append(_Sheet(head, names, caption, notes, mapper))
    paying = [sheet for sheet in sheets if sheet.money]
    return [list(sheet.read_rows(is_alone=not paying[1:])) for sheet in sheets]


def _list_tables(source: Source) -> list[tuple[SourceTable, str]]:
    """Return each table with the paragraph above it. Tables under a year each are named by it."""
    captions = {
        table: above.text
        for above, table in pairwise(source.blocks)
        if isinstance(above, SourceParagraph) and isinstance(table, SourceTable)
    }
    years = {table: times.year_in(caption) for table, caption in captions.items()}
    by_year = len(set(years.values()) - {None}) > 1
    return [
        (
            replace(table, name=str(years.get(table) or "")) if by_year else table,
            captions.get(table, ""),
        )
        for table in source.tables
    ]


class _Sheet:
    """A table, with what its titles and notes say of all its rows."""

    def __init__(
        self, head: Head, names: Mapping[int, str], caption: str, notes: list[str], mapper: Mapper
    ) -> None:
        self.head, self.names, self.mapper = head, names, mapper
        above = [line.text for line in head.above[::-1]]
        lone = [line.text for line in head.below if len(line.filled) == 1]
        self.titles = [head.table.name, *above, *lone, *notes]
        self.labels = list(filter(None, [head.table.name, above[0] if above else caption]))
        self.money = [*head.years, *(n for name, n in head.columns.items() if name == "amount")]
        mapper.amount_unit = grant_facts.unit_in(*self.titles)
        mapper.use_text(caption if caption in notes else "")

    def text(self, line: SourceLine, name: str) -> str:
        return times.flat(self.head.text(line, name))

    def read_rows(self, *, is_alone: bool) -> Iterator[Facts]:
        """Yield the initiatives; rows other than those, headings and totals stay unused."""
        sums = Sums(self.head, self.money)
        statuses = _Statuses(
            self.head, self.mapper, self.labels if self.money else [], is_alone=is_alone
        )
        last, owner, heading = Facts(), "", tuple[SourceCell, ...]()
        for index, line in enumerate(self.head.below):
            if len(set(line.filled)) == 1 and not any(line.at(n).text for n in self.money):
                owner, heading = statuses.pass_heading(line.filled[0]), line.cells
                self.mapper.use_cells(heading if grant_facts.unit_in(line.text) else ())
                continue
            role = sums.classify(index)
            if role is RowRole.SUM:
                self.mapper.use_cells(line.cells)
            if role in {RowRole.SUM, RowRole.FALSE_SUM}:
                continue
            facts = self._read_facts(line)
            facts.omitted = facts.omitted or _OMITTED.get(role, "")
            if not facts.name and facts.amounts:  # another year or cost of the row above
                facts.name, facts.owner = last.name, facts.owner or last.owner
                facts.omitted = facts.omitted or last.omitted
            if facts.name and (facts.amounts or facts.starts_on):
                facts.owner = facts.owner or owner
                facts.cells += heading
                statuses.apply(facts, line, self._read_decision(facts, line))
                last = facts if role is RowRole.ITEM else last
                yield facts

    def _read_facts(self, line: SourceLine) -> Facts:
        name, _, under = self.head.text(line, "name").partition("\n")
        if "owner" not in self.head.columns and (both := _WITH_OWNER.fullmatch(name)):
            name, under = both[1], both[2]
        facts = Facts(
            name=name,
            owner=self.head.text(line, "owner").partition("\n")[0] or under,
            starts_on=times.bound(self.text(line, "starts_on"), last=False),
            ends_on=times.bound(self.text(line, "ends_on"), last=True),
            direction=self.text(line, "direction"),
            omitted="Raden är överstruken eller dold." if line.struck_or_hidden else "",
            read=line.text,
            where=self.head.table.where(line),
            cells=[line.at(n) for n in (*self.head.columns.values(), *self.head.years)],
        )
        period = self.text(line, "period").replace("\n", " ")
        if grant_facts.take_period(facts, period) == period and period:
            facts.starts_on, facts.ends_on = (
                times.bound(period, last=end) for end in (False, True)
            )
        if longer := re.search(rf"(?i)förläng.*?{times.DAY.pattern}", period):
            facts.ends_on = times.day(longer["day"])
        facts.amounts = list(self._read_amounts(line, facts))
        if remark := self.text(line, "remark"):
            facts.doubt = f"Det står också ”{remark[:80]}”. Stämmer belopp och period?"
        facts.doubt = self._check_total(line, facts) or facts.doubt
        return facts

    def _get_unit(self, line: SourceLine, column: int) -> str:
        unit = grant_facts.unit_in(self.names.get(column, ""), *self.titles)
        return unit or line.at(column).implied_unit

    def _check_total(self, line: SourceLine, facts: Facts) -> str:
        if not (self.head.years and (text := self.text(line, "amount"))):
            return ""
        column = self.head.columns["amount"]
        total = grant_facts.ore(text, self._get_unit(line, column))
        if total == sum(ore for _, ore in facts.amounts if isinstance(ore, int)):
            return ""
        return (
            f"Åren blir inte {text} tillsammans, som det står under ”{self.names.get(column, '')}”."
        )

    def _read_decision(self, facts: Facts, line: SourceLine) -> str:
        """Store the decision's date, § and case in ``facts``; return the other words."""
        number = self.text(line, "paragraph")
        decided = str(times.or_text(day_of, self.text(line, "decided_on")))
        decided = re.sub(r", (\d{1,3})$", r" § \1", decided)
        number = f"§ {number}" if re.fullmatch(r"\d{1,3}(?:/\d{4})?", number) else number
        rest = grant_facts.take_day(
            facts, grant_facts.take_decision(facts, f"{decided} ; {number}")
        )
        facts.case = case_numbers.case_number_in(self.head.cell(line, "case")) or facts.case
        return " ".join(re.findall(r"[^\W\d]+", rest))

    def _read_amounts(self, line: SourceLine, facts: Facts) -> Iterator[Amount]:
        counted = dict(enumerate(facts.years, start=1))  # "År 1"
        for column, year in sorted(self.head.years.items(), key=lambda pair: pair[::-1]):
            if not NOTHING.fullmatch(text := times.flat(line.at(column).text)):
                yield counted.get(year, year), grant_facts.ore(text, self._get_unit(line, column))
        text = self.text(line, "amount")
        if self.head.years or NOTHING.fullmatch(text):
            return
        unit = self._get_unit(line, self.head.columns["amount"])
        amount = grant_facts.ore(text, unit)
        if isinstance(amount, str) and (several := grant_facts.amounts_in(text, facts.years, unit)):
            yield from several
        elif re.search(r"(?i)årsbudget|per år", self.text(self.head.line, "amount")):
            facts.doubt = "Beloppet gäller per år. Ändra det för ett år som inte är helt."
            yield from ((year, amount) for year in facts.years or [None])
        else:
            sheet = self.head.table.name if key(self.head.table.name).isdecimal() else ""
            yield (
                times.year_in(re.sub(r"^2 (?=\d{3}$)", "2", self.text(line, "year")), sheet),
                amount,
            )


class _Statuses:
    """Asks once about each status, and about the sheet, title and heading that a row is under.

    A row with an unanswered status is left out. Other unanswered texts may be mere groupings, so
    their rows are kept and marked.
    """

    def __init__(self, head: Head, mapper: Mapper, labels: list[str], *, is_alone: bool) -> None:
        self.head, self.mapper = head, mapper
        names = {
            head.text(line, name)
            for line in head.below
            if line.filled[1:]
            for name in ("name", "owner")
        }
        self.known = frozenset(grant_words.split_words(" ".join(names)))
        # The person has said what the only table holds, so only a title against it is asked about.
        self.labels = [
            label
            for label in labels
            if not is_alone or grant_words.suggest(label, self.known) == NOT_GRANTED
        ]
        self.is_alone = is_alone
        self.heading, self.headings_are_statuses = "", False
        self.has_statuses = any(
            grant_words.says_granted(head.text(line, "state")) for line in head.below
        )

    def pass_heading(self, text: str) -> str:
        """Note the heading of the following rows; return it if it may be their owner."""
        is_party = grant_facts.A_PARTY.fullmatch(text)
        self.heading = "" if is_party else text
        self.headings_are_statuses |= grant_words.says_granted(text)
        may_own = is_party or not (grant_words.suggest(text) or re.search(r"\d", text))
        return text if may_own and "owner" not in self.head.columns else ""

    def apply(self, facts: Facts, line: SourceLine, decision: str) -> None:
        """Leave out or mark a row that is not known to be granted. Its own status goes first."""
        for text in (*_ASIDE.findall(facts.name), self.head.text(line, "remark")):
            if grant_words.says_only_no(text) or (
                text in facts.name and grant_words.suggest(text) == NOT_GRANTED
            ):
                self._ask(facts, "Anmärkning", text, "", is_status=text in facts.name)
        if status := self.head.text(line, "state"):
            self._ask(facts, "Status", status, grant_words.suggest(status), is_status=True)
            return
        if self.has_statuses and line.filled[2:] and self.head.text(line, "name"):
            self._ask(facts, "Status", "tom ruta", "", is_status=True)
        for label in self.labels:
            self._ask_label(facts, "Blad eller titel", label, is_sure=not self.is_alone)
        self._ask_label(facts, "Mellanrubrik", self.heading, is_status=self.headings_are_statuses)
        self._ask_label(facts, "Beslut", decision)

    def _ask_label(
        self, facts: Facts, topic: str, text: str, *, is_sure: bool = True, is_status: bool = False
    ) -> None:
        suggestion = grant_words.suggest(text, self.known)
        if suggestion != GRANTED and not grant_words.says_granted(text):
            self._ask(facts, topic, text, suggestion if is_sure else "", is_status=is_status)

    def _ask(
        self, facts: Facts, topic: str, text: str, suggestion: str, *, is_status: bool = False
    ) -> None:
        meaning = self.mapper.ask(topic, text, grant_words.OPTIONS, suggestion, required=True)
        question = f"Det framgår inte om ”{text[:80]}” betyder att insatsen är beviljad."
        if meaning == NOT_GRANTED:
            facts.omitted = f"”{text[:80]}” räknas som inte beviljad."
        elif not meaning and is_status:
            facts.omitted = question
        elif not meaning:
            facts.doubt = question
