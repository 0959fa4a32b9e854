"""Extract people from columns, side-by-side lists or running text. Pure."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace

from app.association.organisation.domain.bodies import ROLE_WORDS
from app.imports.existing_data.domain import flow, mentions
from app.imports.existing_data.domain.headers import TableHeader, split_stacked_tables
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.mentions import Mention, MentionKind, find_mentions
from app.imports.existing_data.domain.origins import (
    Origin,
    build_passage_cell,
    from_cells,
    from_passage,
    get_origins,
    trace,
)
from app.imports.existing_data.domain.people_columns import COLUMNS, SIDES, find_people_header, transpose_people_table
from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.domain.source import (
    Source,
    SourceCell,
    SourceFormat,
    SourceLine,
    SourceParagraph,
    SourceTable,
    comparison_key,
)
from app.kernel.core.actor import Role
from app.kernel.text.cleaning import clean_line, fold_for_search

NON_BODY_ROLES = {Role.DIRECTOR, Role.ADMINISTRATOR, Role.AUDITOR}
ROLES = {
    role.value: ROLE_WORDS[role].capitalize()
    for role in (
        *(Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE),
        *(Role.MEMBER, Role.DIRECTOR, Role.ADMINISTRATOR, Role.AUDITOR),
    )
}
_NOTES = {"seated": "Har uppdraget", "former": "Har inte uppdraget"}
_FORMER = re.compile(r"(?i)avgång|avgått|tidigare|slutat|\bf\.? ?d\b|före detta|gamla|historik|avslut")
_IN_A_NOTE = re.compile(r"(?i)fr\.? ?o\.? ?m|t\.? ?o\.? ?m|från|mandat|vald|tillträd|slut|avg[åi]|(?:v\.|vice)? ?ordf")
_HAS_LEFT = re.compile(r"(?i)(?:har )?(?:slutat|avgått|avgick|entledigad|avliden|avslutad|inaktiv)")
_LIST_METADATA_PATTERN = re.compile(
    r"(?i)(?:från|from|skickat|sent|ämne|subject):|(?:senast )?(?:uppdaterad|reviderad|upprättad)"
    r"|samordningsförbundet[^@]*(?:kansli|info)\w*@"
)
_IRRELEVANT_COLUMN_PATTERN = re.compile(r"(?i)fax|växel|konto|giro|clearing|\bid\b|org.*nr|ort\b|tidigare|övrig|andra")
_CONTACT_KINDS = {MentionKind.EMAIL, MentionKind.TELEPHONE}
_BROKEN_EMAIL_PATTERN = re.compile(r"@\S*\n(?:[a-z]{1,3}|[a-z-]*\.[a-z]+)$")
_NO_SEATS = re.compile(r"(?i)kontaktpersoner|adjungerade|tjänste(?:män|personer)")
_SAYS_NOTHING = re.compile(r"(?i)(?:blad|sheet|aktuell\w*|nuvarande)?[\W\d]*")
_TICKS = {"x", "ja"}
_SHARED = {MentionKind.ROLE, MentionKind.MEMBER, MentionKind.BODY}
_TERM = {MentionKind.FROM, MentionKind.TO, MentionKind.YEARS}
_PLAIN_COLUMNS = {
    "email": MentionKind.EMAIL,
    "member": MentionKind.MEMBER,
    "body": MentionKind.BODY,
    "starts": MentionKind.FROM,
    "ends": MentionKind.TO,
}
_LONGEST_HEADING = 60  # characters
_LONGEST_LINE = 20_000

Facts = dict[str, str]
"""By kind of mention. Each text is traced to its origin."""

UNDER_OTHER_HEADING = "under_other_heading"  # a fact: an unknown heading follows the body's own


def merge_facts(first: Facts, second: Facts) -> Facts:
    """Return both sets of facts. The first prevails, and gets the origins of those that agree."""
    merged = second | first
    for kind in first.keys() & second.keys():
        is_chair_too = kind == MentionKind.ROLE and first[kind] != Role.SUBSTITUTE and second[kind] == Role.REGULAR
        if first[kind] == second[kind] or is_chair_too:
            merged[kind] = trace(first[kind], get_origins(first[kind], second[kind]))
    return merged


def _trace_cell(cell: SourceCell, text: str | None = None) -> str:
    """Return a cell's text, or what it was found to mean, with the cell as its origin."""
    return trace(cell.text if text is None else text, from_cells(cell))


@dataclass(slots=True)
class PersonEntry:
    """A person in the list, with their own facts and those from the headings above."""

    own_facts: Facts
    above: Facts
    read: list[str]
    where: str = ""
    doubts: dict[str, str] = field(default_factory=dict)
    is_beside: bool = False  # named only as the substitute on somebody's row

    def add_mentions(self, new_mentions: Iterable[Mention]) -> None:
        """Store each mention of a new kind; a later role also replaces "ledamot"."""
        for mention in new_mentions:
            new: Facts = {mention.about: mention.value}
            if mention.about is MentionKind.ROLE and self.own_facts.get(mention.about) == Role.REGULAR:
                self.own_facts |= merge_facts(new, self.own_facts)  # "ledamot och ordförande"
            else:
                self.own_facts |= merge_facts(self.own_facts, new)

    def add_repetition(self, other: PersonEntry) -> None:
        """Add the origin of another entry's name, which is this person's."""
        name = self.own_facts[MentionKind.NAME]
        self.own_facts[MentionKind.NAME] = trace(name, get_origins(name, other.own_facts[MentionKind.NAME]))


class _Reader:
    """Goes through a source from the top, remembering the headings that it has passed."""

    def __init__(self, context: Context, mapper: Mapper) -> None:
        self.context, self.mapper = context, mapper
        self.entries: list[PersonEntry] = []
        self.once: Facts = {}  # The term of office, if stated once for everyone
        self.above: Facts = {}
        # The latest entry in each of two name columns
        self.sides: dict[Role, PersonEntry] = {}
        self.has_sheets = False  # Several sheets each have a list of people
        self.latest = 0  # the last year that a sheet is named after

    def _find(self, text: str, cells: Sequence[SourceCell] = ()) -> list[Mention]:
        """Find a text's mentions, traced to the cells that it is made of, or else to itself."""
        folded, passage = fold_for_search(text), build_passage_cell(text)

        def list_origins(mention: Mention) -> Iterator[Origin]:
            for part in filter(str.strip, folded[mention.start : mention.end].split("\t")):
                holders = [cell for cell in cells if part.strip() in fold_for_search(cell.text)]
                yield Origin(min(holders, key=lambda cell: len(cell.text), default=passage), part)

        return [m._replace(value=trace(m.value, list_origins(m))) for m in find_mentions(text, self.context)]

    def _find_in(self, *cells: SourceCell) -> list[Mention]:
        return self._find("\t".join(cell.text.replace("\n", "\t") for cell in cells), cells)

    def _read_heading(self, text: str, *, ask: bool = False) -> None:
        """Remember a heading's role, body, member and term for the people below it.

        With ``ask``, the user is asked whether people under an unknown heading still hold their
        seats.
        """
        heading_mentions = find_mentions(text, self.context)
        group_name = _find_group_name(text, heading_mentions)
        values_by_kind = {m.about: trace(group_name or m.value, from_passage(text)) for m in reversed(heading_mentions)}
        if MentionKind.FROM not in values_by_kind or MentionKind.TO in values_by_kind or "mandat" in text.lower():
            self.once |= {kind: values_by_kind[kind] for kind in _TERM & values_by_kind.keys()}
        is_short = len(text) <= _LONGEST_HEADING
        if _TERM & values_by_kind.keys() or (is_short and (values_by_kind or _FORMER.search(text))):
            self.mapper.skip_text(text)
        if not is_short:
            return
        follows_non_body_role = self.above.get(MentionKind.ROLE) in NON_BODY_ROLES
        if MentionKind.BODY in values_by_kind or follows_non_body_role or _NO_SEATS.match(text):
            self.above = {}
        self.above |= {kind: values_by_kind[kind] for kind in _SHARED & values_by_kind.keys()}
        if MentionKind.BODY in self.above and not values_by_kind and not _SAYS_NOTHING.fullmatch(text):
            self.above[UNDER_OTHER_HEADING] = text
        if len({mention.value for mention in heading_mentions if mention.about is MentionKind.ROLE}) > 1:
            del self.above[MentionKind.ROLE]  # "Ledamöter och ersättare"
        if MentionKind.ORDER in values_by_kind and re.fullmatch(r"(?i)ers\w+ \d\d?:?", text):  # of the next one
            self.above[MentionKind.ORDER] = values_by_kind[MentionKind.ORDER]
        self.above.pop("unsure", None)
        if _FORMER.search(text):
            self.above["former"] = text
        elif ask and not (values_by_kind or _NO_SEATS.match(text) or _SAYS_NOTHING.fullmatch(text)):
            self.mapper.skip_text(text)
            meaning = self.mapper.ask("Blad eller rubrik", text, _NOTES)
            self.above |= {"former" if meaning else "unsure": text} if meaning != "seated" else {}

    def table(self, table: SourceTable, *, aside: bool = False, loose: bool = False) -> None:
        """Read a table by its columns, or else row by row as text.

        A ``loose`` one is made with tabs, where an empty cell leaves no trace.
        """
        previous_above, previous_defaults = dict(self.above), dict(self.once)
        self._read_heading(table.name, ask=self.has_sheets and not aside)
        own_term = {about: text for about, text in self.once.items() if about not in previous_defaults}
        if self.has_sheets:  # a sheet's name says nothing of the other sheets
            self.above, self.once = self.above | own_term, previous_defaults
        if years := re.fullmatch(r"\D*(20\d\d ?[-–] ?(20\d\d))\D*", table.name):
            self.above[MentionKind.YEARS] = trace(years[1], from_passage(table.name))
            aside = aside or int(years[2]) < max(self.latest, self.context.today.year * self.has_sheets)
        if aside or table.hidden:
            self.above["former"] = table.name
        for part in split_stacked_tables(transpose_people_table(table), COLUMNS):
            self._read_list(part, loose=loose)
        self.above = previous_above

    def _read_list(self, table: SourceTable, *, loose: bool) -> None:
        """Read one list by its mapped columns, or as text if it has no header."""
        self.sides = {}
        if head := self.mapper.map_columns(table, find_people_header(table), COLUMNS):
            for line in head.above:
                self._read_heading(line.text)
            for line in head.below:
                sides = self.sides and not self._contains_name(line.text)
                if loose and len(line.cells) != len(head.line.cells) and not sides:
                    self.text([SourceParagraph("\t".join(line.filled))], cells=[line.cells])
                else:
                    self._read_row(head, line)
        else:
            cards = [(card, line.cells) for line in table.lines for card in self._split_row_by_person(line)]
            rows = [SourceParagraph(card.replace("\n", "\t")) for card, _ in cards]
            self.text(rows, where=table.name, cells=[cells for _, cells in cards])

    def _contains_name(self, text: str) -> bool:
        return any(
            mention.about is MentionKind.NAME for mention in find_mentions(text.replace("\n", "\t"), self.context)
        )

    def _split_row_by_person(self, line: SourceLine) -> list[str]:
        """Return a row as one line, or a line for each cell when each is a person's own."""
        is_cell_per_person = all("\n" in text and self._contains_name(text) for text in line.filled)
        return line.filled if is_cell_per_person else ["\t".join(line.filled)]

    def _read_row(self, head: TableHeader, line: SourceLine) -> None:
        """Read a table row as extra contact details, a heading, or one or more people."""
        first = line.filled[0]
        is_single_cell = len(set(line.filled)) == 1
        if self._merge_contact_row(head, line):
            return
        if is_single_cell and not self._contains_name(first):
            self._read_heading(first, ask=True)
            return
        substitutes_columns = self._find_substitutes_columns(head, line)
        own_cells = (SourceCell() if n in substitutes_columns else cell for n, cell in enumerate(line.cells))
        row_facts, doubt = self._read_columns(head, replace(line, cells=tuple(own_cells)))
        where, count = head.table.where(line), len(self.entries)
        if head.columns.keys() & {"name", "family"} or not head.columns.keys() & {Role.SUBSTITUTE}:
            self._read_named_person(head, line, row_facts)
            if substitutes_columns:
                self._read_substitutes(line, substitutes_columns, row_facts)
        else:
            for role in SIDES:
                self._read_role_column(head, line, role, row_facts)
        for entry in self.entries[count:]:
            entry.where = where
            self._infer_order_from_row_number(head, line, entry)
            entry.doubts |= {"": doubt} if doubt else {}
            previous_member = self.entries[count - 1].own_facts.get(MentionKind.MEMBER) if count else None
            lacks_member = MentionKind.MEMBER not in entry.above | entry.own_facts and "member" in head.columns
            if previous_member and lacks_member and entry.own_facts.get(MentionKind.ROLE) not in NON_BODY_ROLES:
                entry.own_facts[MentionKind.MEMBER] = previous_member
                entry.doubts[MentionKind.MEMBER] = "Rutan är tom. Medlemmen är hämtad från raden ovanför."

    def _find_substitutes_columns(self, head: TableHeader, line: SourceLine) -> list[int]:
        """Return the columns of the substitute who is named on a person's row, that of the name first."""
        start = head.columns.get(Role.SUBSTITUTE)
        if start is None or not head.columns.keys() & {"name", "family"}:
            return []
        if "för" in head.line.at(start).text.lower().split() or not self._contains_name(line.at(start).text):
            return []  # "Ersättare för" names the regular member
        columns = [start]
        for n in range(start + 1, len(line.cells)):
            is_named_so = any(mention.value == Role.SUBSTITUTE for mention in self._find_in(head.line.at(n)))
            is_contact = any(mention.about in _CONTACT_KINDS for mention in self._find_in(line.at(n)))
            is_repeated = head.line.at(n).text in [cell.text for cell in head.line.cells[:start]]
            columns += [n] if is_contact and (is_named_so or is_repeated) else []
        return columns

    def _read_substitutes(self, line: SourceLine, columns: Sequence[int], row_facts: Facts) -> None:
        """Read the substitutes on a person's row. They share its member, body and term."""
        if row_facts.get(MentionKind.ROLE) in {Role.SUBSTITUTE, *NON_BODY_ROLES}:
            return  # The cell may name anybody, and stays unread
        shared_kinds = {MentionKind.MEMBER, MentionKind.BODY, *_TERM, "former"}
        shared = {kind: text for kind, text in row_facts.items() if kind in shared_kinds}
        name_cell, *contact_cells = map(line.at, columns)
        entries = self._read_people_in(name_cell.text, [name_cell])
        for entry in entries:
            entry.add_mentions(self._find_in(*contact_cells) if len(entries) == 1 else ())
            role = trace(Role.SUBSTITUTE, get_origins(entry.own_facts.get(MentionKind.NAME)))
            entry.above = self.above | shared | {MentionKind.ROLE: role} | entry.above
            entry.read, entry.is_beside = [line.text], True
        self.entries += entries

    def _read_people_in(self, text: str, cells: Sequence[SourceCell]) -> list[PersonEntry]:
        inner = _Reader(self.context, Mapper())
        inner.text([SourceParagraph(text)], titled=False, cells=[cells])
        return inner.entries

    def _merge_contact_row(self, head: TableHeader, line: SourceLine) -> bool:
        """Add a row of only contact details to the people above; return whether it was one."""
        row_mentions = self._find("\t".join(line.filled), line.cells)
        contact_kinds = {mention.about for mention in row_mentions} & _CONTACT_KINDS
        if self.sides and contact_kinds and not self._contains_name(line.text):
            for role, entry in self.sides.items():
                entry.add_mentions(self._find_in(head.cell(line, role)))
            return True
        if self.entries and contact_kinds and not re.search(r"[^\W\d]", line.text):
            ends = (
                mention._replace(about=MentionKind.TO) for mention in row_mentions if mention.about is MentionKind.FROM
            )
            self.entries[-1].add_mentions([*row_mentions, *ends])
            return True
        return False

    def _infer_order_from_row_number(self, head: TableHeader, line: SourceLine, entry: PersonEntry) -> None:
        """Use a row number that only substitutes have as their order of call, with a doubt."""
        unnamed = "" if head.line.at(0).text else line.at(0).text
        is_substitute_numbering = self.above.get(MentionKind.ROLE) == Role.SUBSTITUTE or (
            entry.own_facts.get(MentionKind.ROLE) == Role.SUBSTITUTE and not head.text(head.below[0], "number")
        )
        number = re.fullmatch(r"(\d\d?)\.?", head.text(line, "number") or unnamed)
        number_cell = head.cell(line, "number") if head.text(line, "number") else line.at(0)
        self.mapper.skip_cells([number_cell] if number else ())
        if number and is_substitute_numbering and MentionKind.ORDER not in entry.own_facts:
            entry.own_facts[MentionKind.ORDER] = _trace_cell(number_cell, number[1])
            entry.doubts[MentionKind.ORDER] = "Det är radens nummer i listan. Är det också ordningen?"

    def _read_columns(self, head: TableHeader, line: SourceLine) -> tuple[Facts, str]:
        """Return a row's facts other than the name, and any doubt."""
        entry = PersonEntry({}, {}, [])
        earlier = re.search(r"20\d\d", head.text(head.line, "title"))  # "Roll 2024", of two
        for column in ("role", "title", "term", "note"):
            cell = head.cell(line, column)
            if not (column == "title" and earlier) and (column != "note" or _IN_A_NOTE.match(cell.text)):
                entry.add_mentions(m for m in self._find(cell.text, [cell]) if m.about is not MentionKind.NAME)
        role, order_cell = head.cell(line, "role"), head.cell(line, "order")
        if letter := mentions.parse_role_letter(role.text):
            entry.own_facts = merge_facts(entry.own_facts, {MentionKind.ROLE: _trace_cell(role, letter)})
        self.mapper.skip_cells([order_cell] if order_cell.text == "0" else ())
        order = re.search(r"\d+", order_cell.text) or re.search(r"(?<=^[Ee])\d+", role.text)
        numbers = head.cell(line, "mobile" if head.text(line, "mobile") else "telephone")
        number = re.split(r"[,;\n]| / | eller ", numbers.text)[0]
        column_facts: Facts = {
            MentionKind.ROLE: entry.own_facts.get(MentionKind.ROLE)
            or _trace_cell(role, (role.text and self.mapper.ask("Uppdrag", role.text, ROLES)) or role.text),
            MentionKind.ORDER: _trace_cell(order_cell if order_cell.text else role, order[0] if order else ""),
            MentionKind.TELEPHONE: trace(number, [Origin(numbers, number)]),
            **{kind: _trace_cell(head.cell(line, column)) for column, kind in _PLAIN_COLUMNS.items()},
        }
        column_facts = {kind: text for kind, text in column_facts.items() if comparison_key(text)}
        entry.own_facts = merge_facts(column_facts, entry.own_facts)
        doubt = self._ask_status(head, line, entry.own_facts)
        entry.add_mentions(self._read_unmapped_columns(head, line))
        return entry.own_facts, doubt

    def _ask_status(self, head: TableHeader, line: SourceLine, facts: Facts) -> str:
        """Ask what a row's remarks mean, mark a former member, and return any doubt."""
        doubt = ""
        if line.struck_or_hidden:
            facts["former"] = "Struken eller dold rad"
        for column in ("note", "active", "name", "family", "role"):
            text = head.text(line, column)
            if column not in {"note", "active"}:  # only what is said beside the name or the role
                text = self._find_aside(text, is_role=column == "role")
            if not comparison_key(text) or (
                _IN_A_NOTE.match(text) and facts.keys() & {m.about for m in find_mentions(text, self.context)}
            ):
                continue
            has_left = _HAS_LEFT.match(text) or comparison_key(text) in {"nej", "n", "0", "falskt", "false"}
            is_seated = comparison_key(text) in {*_TICKS, "j", "1", "sant", "true", "aktiv"} or (
                has_left and MentionKind.TO in facts
            )
            suggestion = "seated" if is_seated else "former" if has_left else ""
            meaning = self.mapper.ask(head.text(head.line, column), text, _NOTES, suggestion)
            if meaning == "former":
                facts["former"] = f"{head.text(head.line, column)}: {text}"
            elif not meaning:
                doubt = f"Det står ”{text[:80]}”. Ska personen ha uppdraget nu?"
        return doubt

    def _find_aside(self, text: str, *, is_role: bool) -> str:
        """Return the words of a cell that were not understood, where something else in it was."""
        flat = text.replace("\n", "\t")
        understood = find_mentions(flat, self.context)
        if not understood:
            return " ".join(re.findall(r"\((.*)\)", flat)) if not is_role and _FORMER.search(flat) else ""
        rest = " ".join(mentions.list_text_between_mentions(flat, understood))
        return " ".join(re.findall(r"(?i:\bf\.? ?d\b\.?)|\b[a-zåäö]{5,}", rest))

    def _read_unmapped_columns(self, head: TableHeader, line: SourceLine) -> Iterable[Mention]:
        """Yield the unambiguous mentions in columns with unknown names."""
        sides = Role.SUBSTITUTE in head.columns and not head.columns.keys() & {"name", "family"}
        shared = line.cells[: head.columns.get(Role.REGULAR)] if sides else line.cells
        for column, cell in enumerate(shared):
            name = head.line.at(column).text
            if column in head.columns.values() or _IRRELEVANT_COLUMN_PATTERN.search(name):
                continue
            is_ticked = comparison_key(cell.text) in _TICKS
            text = name if is_ticked else cell.text.replace("\n", "\t")
            cell_mentions = self._find(text, [cell])
            rest = comparison_key("".join(mentions.list_text_between_mentions(text, cell_mentions)))
            for mention in cell_mentions:
                if mention.about in _CONTACT_KINDS or (mention.about in _SHARED and not rest):
                    yield mention._replace(value=_trace_cell(cell, mention.value)) if is_ticked else mention

    def _read_named_person(self, head: TableHeader, line: SourceLine, facts: Facts) -> None:
        given_name, family = (head.text(line, column) for column in ("given", "family"))
        given_name = given_name or (head.text(line, "name") if family else "")
        cell = head.text(line, "name") or head.text(line, Role.REGULAR) or f"{given_name} {family}"
        entry = PersonEntry(facts, dict(self.above), [line.text])
        name_cells = [head.cell(line, column) for column in ("name", Role.REGULAR, "given", "family")]
        name_mentions = self._find(cell.replace("\n", "\t"), name_cells)
        if all(mention.value != mentions.VACANT for mention in name_mentions) and given_name and family:
            facts[MentionKind.NAME] = trace(f"{family}, {given_name}", from_cells(*name_cells))
        entry.add_mentions(name_mentions)
        for role in SIDES:  # a column that is ticked
            if (mark := comparison_key(head.text(line, role))) in _TICKS or mark.isdecimal():
                ticked: Facts = {MentionKind.ROLE: role, MentionKind.ORDER: mark.strip("xja")}
                facts |= merge_facts(facts, {k: _trace_cell(head.cell(line, role), v) for k, v in ticked.items()})
        is_count = MentionKind.NAME not in facts and line.filled[1:] and all(map(str.isdecimal, line.filled[1:]))
        if (comparison_key(cell) or MentionKind.ROLE in facts or MentionKind.EMAIL in facts) and not is_count:
            name = cell if comparison_key(cell) or MentionKind.EMAIL in facts else mentions.VACANT
            facts.setdefault(MentionKind.NAME, trace(name, from_cells(*name_cells)))
            self.entries.append(entry)

    def _read_role_column(self, head: TableHeader, line: SourceLine, role: Role, shared: Facts) -> None:
        """Read the regular members' or substitutes' column, with adjacent contact details."""
        start = head.columns.get(role)
        if start is None:
            return
        ends = [head.columns.get(other, 0) for other in SIDES]
        end = min((column for column in ends if column > start), default=len(line.cells))
        has_two_name_columns = comparison_key(head.line.at(start + 1).text) in {"förnamn", "efternamn"}
        name = [line.at(start).text, line.at(start + 1).text if has_two_name_columns else ""]
        separator = ", " if comparison_key(head.line.at(start + 1).text) == "förnamn" else " "
        name_cells = line.cells[start : start + 1 + has_two_name_columns]
        text = separator.join(filter(None, name))
        for entry in self._read_people_in(text, name_cells):
            if has_two_name_columns and MentionKind.NAME in entry.own_facts:
                entry.own_facts[MentionKind.NAME] = trace(entry.own_facts[MentionKind.NAME], from_cells(*name_cells))
            adjacent_mentions = self._find_in(*line.cells[start + 1 : end])
            entry.add_mentions(mention for mention in adjacent_mentions if mention.about is not MentionKind.NAME)
            shared_facts = {about: text for about, text in shared.items() if about not in _CONTACT_KINDS}
            shared_facts[MentionKind.ROLE] = _trace_cell(head.line.at(start), role)
            entry.above = self.above | shared_facts | entry.above
            entry.read += filter(None, [head.text(line, "member")])
            self.entries.append(entry)
            self.sides[role] = entry

    def text(
        self,
        paragraphs: Sequence[SourceParagraph],
        where: str = "",
        *,
        titled: bool = True,
        cells: Sequence[Sequence[SourceCell]] = (),
    ) -> None:
        """Read people from text; a nameless line is a heading or adds to the last person.

        ``cells`` has those of each paragraph that was made from a row of a table.
        """
        lines = [
            (sentence, paragraph, self._find(sentence, cells[index] if cells else ()))
            for index, paragraph in enumerate(paragraphs)
            for sentence in re.split(r"\n|(?<=[^\W\d_]{5}\.|.{4}[)\d]\.) (?=[A-ZÅÄÖ])", paragraph.whole)
            if 0 < len(sentence.strip()) < _LONGEST_LINE and not _LIST_METADATA_PATTERN.match(sentence)
        ]
        terms = sum("mandat" in text.lower() for text, _, _ in lines)
        last: PersonEntry | None = None
        for text, paragraph, line_mentions in lines:
            kinds = {mention.about for mention in line_mentions}
            is_new_email = MentionKind.EMAIL in kinds and (last is None or MentionKind.EMAIL in last.own_facts)
            if MentionKind.NAME in kinds or is_new_email:
                last = self._split_line_into_people(text, line_mentions, where)
            elif last is None or (titled and self._is_heading(text, paragraph, line_mentions, last, terms)):
                self._read_heading(text)
                last = None
            else:
                last.add_mentions(line_mentions)
                last.read += [text] if line_mentions else []

    def _is_heading(
        self, text: str, paragraph: SourceParagraph, line_mentions: Sequence[Mention], last: PersonEntry, terms: int
    ) -> bool:
        kinds = {mention.about for mention in line_mentions}
        if kinds & _CONTACT_KINDS:
            return False
        opens_with_substitute = any(
            (mention.start, mention.about, mention.value) == (0, MentionKind.ROLE, Role.SUBSTITUTE)
            for mention in line_mentions
        )
        starts_substitutes = opens_with_substitute and kinds == {MentionKind.ROLE, MentionKind.FROM}
        if starts_substitutes and self.above.get(MentionKind.ROLE) == Role.REGULAR:
            return True
        if kinds & _TERM:
            return "mandat" in text.lower() and terms == 1
        marked = paragraph.bold or paragraph.heading or text.rstrip().endswith(":")
        plural = re.search(r"(?i)ledamöter|suppleanter|revisorer", text) or _FORMER.search(text)
        repeated_kinds = kinds & _SHARED & (last.own_facts.keys() | self.above.keys())
        return bool(marked or plural or _NO_SEATS.match(text) or repeated_kinds or MentionKind.BODY in kinds)

    def _split_line_into_people(self, text: str, line_mentions: list[Mention], where: str) -> PersonEntry | None:
        """Create an entry for each person named in a line; return the last one."""
        gaps = mentions.list_text_between_mentions(text, line_mentions)
        pending_facts, line_entries = dict(self.above), list[PersonEntry]()
        self.above.pop(MentionKind.ORDER, None)
        starts: list[int] = []
        for index, mention in enumerate(line_mentions):
            new_address = mention.about is MentionKind.EMAIL and (
                not line_entries or mention.about in line_entries[-1].own_facts
            )
            if mention.about is MentionKind.NAME or new_address:
                line_entries.append(PersonEntry({mention.about: mention.value}, dict(pending_facts), [text], where))
                starts.append(mention.start if starts else 0)
                pending_facts.pop(MentionKind.ORDER, None)
                if pending_facts.get(MentionKind.ROLE) in {Role.CHAIR, Role.VICE_CHAIR}:
                    del pending_facts[MentionKind.ROLE]
            elif not line_entries or _belongs_to_next_name(line_mentions[index:], gaps[index:]):
                pending_facts[mention.about] = mention.value
            else:
                line_entries[-1].add_mentions([mention])
        if len(text) > _LONGEST_HEADING * 4:  # an address line: each one is shown its own part
            for entry, start, end in zip(line_entries, starts, [*starts[1:], None], strict=True):
                entry.read = [text[start:end]]
        self.entries += line_entries
        return line_entries[-1]


def _find_group_name(heading: str, heading_mentions: Sequence[Mention]) -> str:
    """Return a heading that is the whole name of a group, as "Lokala samverkansgruppen (LSG)"; else ""."""
    if not heading_mentions or any(mention.about is not MentionKind.BODY for mention in heading_mentions):
        return ""
    before, *others = mentions.list_text_between_mentions(heading, heading_mentions)
    is_name = len(before.split()) == 1 and before.strip().isalpha() and not comparison_key("".join(others))
    return clean_line(heading).rstrip(":") if is_name and "grupp" in heading_mentions[0].value.lower() else ""


def _belongs_to_next_name(remaining: Sequence[Mention], gaps: Sequence[str]) -> bool:
    """Say whether a mention belongs to the next name, as in "…, ersättare Björn"."""
    name_index = next((n for n, mention in enumerate(remaining) if mention.about is MentionKind.NAME), None)
    if name_index is None or remaining[0].about not in {*_SHARED, MentionKind.ORDER}:
        return False
    between = "".join(gaps[1 : name_index + 1])
    return ":" in between or not re.search(r"[,;)\t]| och | med | samt ", between)


def read_entries(source: Source, context: Context, mapper: Mapper) -> tuple[list[PersonEntry], Facts]:
    """Return every person in the source, and the facts stated once for all of them."""
    reader = _Reader(context, mapper)
    source = flow.reflow_paragraphs(flow.strip_email_wrapping(_rejoin_broken_emails(source)), _starts_new_person)
    mapper.add_labels(name for names in COLUMNS.values() for name in names)
    tables = [block for block in source.blocks if isinstance(block, SourceTable)]
    years = (int(year) for table in tables for year in re.findall(r"20\d\d", table.name))
    reader.latest = max(years, default=0)
    people_tables = [table for table in source.tables if find_people_header(transpose_people_table(table))]
    people_sheets = people_tables if source.form is SourceFormat.WORKBOOK else []
    reader.has_sheets = len(people_sheets) > 1
    if not tables and (people_tables or (source.separated and mapper.answers)):
        reader.table((people_tables or source.tables)[0], loose=source.form is not SourceFormat.TEXT)
    else:
        run: list[SourceParagraph] = []
        for block in source.blocks:
            if isinstance(block, SourceParagraph):
                run.append(block)
                continue
            reader.text(run)
            run = []
            reader.table(block, aside=bool(people_sheets) and block not in people_sheets)
        reader.text(run)
    return _merge_duplicate_people(_fold_presidium_into_board(_drop_repeated_substitutes(reader.entries))), reader.once


def _drop_repeated_substitutes(entries: Sequence[PersonEntry]) -> list[PersonEntry]:
    """Keep one entry for a substitute who has a row too, or stands beside several members."""

    def identify(entry: PersonEntry) -> tuple[object, ...]:
        name, body = entry.own_facts.get(MentionKind.NAME, ""), entry.above.get(MentionKind.BODY)
        role = (entry.above | entry.own_facts).get(MentionKind.ROLE)
        return frozenset(map(comparison_key, name.split())), role, body

    firsts = {identify(entry): entry for entry in sorted(entries, key=lambda entry: entry.is_beside)[::-1]}
    kept = []
    for entry in entries:
        first = firsts[identify(entry)]
        is_named = entry.own_facts.get(MentionKind.NAME, "") not in {"", mentions.VACANT}
        if entry.is_beside and first is not entry and is_named:
            first.add_repetition(entry)
        else:
            kept.append(entry)
    return kept


def _fold_presidium_into_board(entries: list[PersonEntry]) -> list[PersonEntry]:
    """Treat "Presidium" as part of the board if substitutes are listed under it too."""
    presidium_entries = [entry for entry in entries if "presidi" in entry.above.get(MentionKind.BODY, "").lower()]
    if any((entry.above | entry.own_facts).get(MentionKind.ROLE) == Role.SUBSTITUTE for entry in presidium_entries):
        for entry in presidium_entries:
            del entry.above[MentionKind.BODY]
    return entries


def _rejoin_broken_emails(source: Source) -> Source:
    """Rejoin e-mail addresses that a narrow PDF column has broken across lines."""
    blocks: list[SourceParagraph | SourceTable] = []
    for block in source.blocks:
        above = blocks[-1] if blocks else None
        if isinstance(above, SourceParagraph) and isinstance(block, SourceParagraph):
            is_broken = block.page and _BROKEN_EMAIL_PATTERN.search(f"{above.text}\n{block.text}")
            if is_broken:
                blocks[-1] = replace(block, text=above.text + block.text)
                continue
        blocks.append(block)
    return replace(source, blocks=tuple(blocks))


def _starts_new_person(line: str, following: str) -> bool:
    """Say whether a PDF line starts a new person, even after a full line."""
    return following[0].isupper() and re.search(r"(?:@\S*|[\d.)])$", line) is not None


def _is_chair_mention(entry: PersonEntry) -> bool:
    """Say whether the entry is only a mention in running text as chair or vice chair."""
    role = entry.own_facts.get(MentionKind.ROLE)
    return role in {Role.CHAIR, Role.VICE_CHAIR} and not (entry.where or MentionKind.BODY in entry.own_facts)


def _merge_duplicate_people(entries: Sequence[PersonEntry]) -> list[PersonEntry]:
    """Merge a person named twice, once without a role, as in an e-mail's header and body."""
    merged: list[PersonEntry] = []
    by_name: dict[frozenset[str], PersonEntry] = {}
    for entry in entries:
        name = entry.own_facts.get(MentionKind.NAME, "")
        first = by_name.setdefault(frozenset(re.findall(r"\w+", name.lower())), entry)
        roles = [MentionKind.ROLE in candidate.above | candidate.own_facts for candidate in (first, entry)]
        if first.own_facts.get(MentionKind.ROLE) == Role.REGULAR and _is_chair_mention(entry):
            first.own_facts |= merge_facts({MentionKind.ROLE: entry.own_facts[MentionKind.ROLE]}, first.own_facts)
            roles = [False]
        if first is not entry and first.where and not entry.where and not all(roles) and entry.own_facts.keys() & _TERM:
            first.doubts[""] = f"Det står också ”{entry.read[0][:120]}”. Stämmer uppdraget?"
        elif first is entry or all(roles) or name in {"", mentions.VACANT} or entry.where:
            merged.append(entry)
        else:
            first.add_repetition(entry)
            first.own_facts = merge_facts(first.own_facts, entry.own_facts)
            first.above = merge_facts(first.above, entry.above)
            first.read += entry.read
    return merged
