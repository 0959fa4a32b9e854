"""Extract people from columns, side-by-side lists or running text. Pure."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace

from app.association.organisation.domain import ROLE_WORDS
from app.kernel.core.actor import Role
from app.site.imports.domain import flow
from app.site.imports.domain import mentions as told
from app.site.imports.domain.heads import Head, parted
from app.site.imports.domain.mapping import Mapper
from app.site.imports.domain.mentions import About, Mention, mentions
from app.site.imports.domain.people_columns import COLUMNS, SIDES, suggest_head, turn_upright
from app.site.imports.domain.rows import Context
from app.site.imports.domain.source import (
    Source,
    SourceCell,
    SourceFormat,
    SourceLine,
    SourceParagraph,
    SourceTable,
    key,
)

OUTSIDE = {Role.DIRECTOR, Role.ADMINISTRATOR, Role.AUDITOR}
ROLES = {
    role.value: ROLE_WORDS[role].capitalize()
    for role in (
        *(Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE),
        *(Role.MEMBER, Role.DIRECTOR, Role.ADMINISTRATOR, Role.AUDITOR),
    )
}
_NOTES = {"seated": "Har uppdraget", "former": "Har inte uppdraget"}
_FORMER = re.compile(
    r"(?i)avgång|avgått|tidigare|slutat|\bf\.? ?d\b|före detta|gamla|historik|avslut"
)
_IN_A_NOTE = re.compile(
    r"(?i)fr\.? ?o\.? ?m|t\.? ?o\.? ?m|från|mandat|vald|tillträd|slut|avg[åi]|(?:v\.|vice)? ?ordf"
)
_HAS_LEFT = re.compile(r"(?i)(?:har )?(?:slutat|avgått|avgick|entledigad|avliden|avslutad|inaktiv)")
_ABOUT_THE_LIST = re.compile(
    r"(?i)(?:från|from|skickat|sent|ämne|subject):|(?:senast )?(?:uppdaterad|reviderad|upprättad)"
    r"|samordningsförbundet[^@]*(?:kansli|info)\w*@"
)
_NOT_OF_THE_SEAT = re.compile(
    r"(?i)fax|växel|konto|giro|clearing|\bid\b|org.*nr|ort\b|tidigare|övrig|andra"
)
_REACHES = {About.EMAIL, About.TELEPHONE}
_BROKEN = re.compile(r"@\S*\n(?:[a-z]{1,3}|[a-z-]*\.[a-z]+)$")
_NO_SEATS = re.compile(r"(?i)kontaktpersoner|adjungerade|tjänste(?:män|personer)")
_SAYS_NOTHING = re.compile(r"(?i)(?:blad|sheet|aktuell\w*|nuvarande)?[\W\d]*")
_TICKS = {"x", "ja"}
_SHARED = {About.ROLE, About.MEMBER, About.BODY}
_TERM = {About.FROM, About.TO, About.YEARS}
_LONGEST_HEADING = 60  # characters
_LONGEST_LINE = 20_000

Facts = dict[str, str]


@dataclass(slots=True)
class Mentioned:
    """A person in the list, with their own facts and those from the headings above."""

    own: Facts
    above: Facts
    read: list[str]
    where: str = ""
    doubts: dict[str, str] = field(default_factory=dict)

    def learn(self, found: Iterable[Mention]) -> None:
        """Store each mention, unless a value of its kind is already known."""
        for one in found:
            if one.about is About.ROLE and self.own.get(one.about) == Role.REGULAR:
                del self.own[one.about]  # "ledamot och ordförande"
            self.own.setdefault(one.about, one.value)


class _Reader:
    """Goes through a source from the top, remembering the headings that it has passed."""

    def __init__(self, context: Context, mapper: Mapper) -> None:
        self.context, self.mapper = context, mapper
        self.entries: list[Mentioned] = []
        self.once: Facts = {}  # the term, when it is said for all
        self.above: Facts = {}
        self.sides: dict[Role, Mentioned] = {}  # the last ones, of two columns of names
        self.has_sheets = False  # with a list on each of several
        self.latest = 0  # the last year that a sheet is named after

    def _heading(self, text: str, *, ask: bool = False) -> None:
        found = {one.about: one.value for one in reversed(mentions(text, self.context))}
        if About.FROM not in found or About.TO in found or "mandat" in text.lower():
            self.once |= {about: found[about] for about in _TERM & found.keys()}
        is_short = len(text) <= _LONGEST_HEADING
        if _TERM & found.keys() or (is_short and (found or _FORMER.search(text))):
            self.mapper.use_text(text)
        if not is_short:
            return
        if About.BODY in found or self.above.get(About.ROLE) in OUTSIDE or _NO_SEATS.match(text):
            self.above = {}
        self.above |= {about: found[about] for about in _SHARED & found.keys()}
        if len({one.value for one in mentions(text, self.context) if one.about is About.ROLE}) > 1:
            del self.above[About.ROLE]  # "Ledamöter och ersättare"
        if About.ORDER in found and re.fullmatch(r"(?i)ers\w+ \d\d?:?", text):  # of the next one
            self.above[About.ORDER] = found[About.ORDER]
        self.above.pop("unsure", None)
        if _FORMER.search(text):
            self.above["former"] = text
        elif ask and not (found or _NO_SEATS.match(text) or _SAYS_NOTHING.fullmatch(text)):
            self.mapper.use_text(text)
            meaning = self.mapper.ask("Blad eller rubrik", text, _NOTES)
            self.above |= {"former" if meaning else "unsure": text} if meaning != "seated" else {}

    def table(self, table: SourceTable, *, aside: bool = False, loose: bool = False) -> None:
        """Read a table by its columns, or else row by row as text.

        A ``loose`` one is made with tabs, where an empty cell leaves no trace.
        """
        before, once = dict(self.above), dict(self.once)
        self._heading(table.name, ask=self.has_sheets and not aside)
        own_term = {about: text for about, text in self.once.items() if about not in once}
        if self.has_sheets:  # a sheet's name says nothing of the other sheets
            self.above, self.once = self.above | own_term, once
        if years := re.fullmatch(r"\D*(20\d\d ?[-–] ?(20\d\d))\D*", table.name):
            self.above[About.YEARS] = years[1]
            aside = aside or int(years[2]) < max(
                self.latest, self.context.today.year * self.has_sheets
            )
        if aside or table.hidden:
            self.above["former"] = table.name
        for part in parted(turn_upright(table), COLUMNS):
            self._list(part, loose=loose)
        self.above = before

    def _list(self, table: SourceTable, *, loose: bool) -> None:
        self.sides = {}
        if head := self.mapper.map_columns(table, suggest_head(table), COLUMNS):
            for line in head.above:
                self._heading(line.text)
            for line in head.below:
                sides = self.sides and not self._names(line.text)
                if loose and len(line.cells) != len(head.line.cells) and not sides:
                    self.text([SourceParagraph("\t".join(line.filled))])
                else:
                    self._line(head, line)
        else:
            rows = (one.replace("\n", "\t") for line in table.lines for one in self._cards(line))
            count = len(self.entries)
            self.text([SourceParagraph(row) for row in rows], where=table.name)
            names = {
                key(word)
                for e in self.entries[count:]
                for word in e.own.get(About.NAME, "").split()
            }
            self.mapper.use_cells(
                cell
                for line in table.lines
                if self.mapper.has_text(line.text)
                for cell in line.cells
                if key(cell.text) in names
                or cell.text.isdecimal()
                or mentions(cell.text.replace("\n", "\t"), self.context)
            )

    def _names(self, text: str) -> bool:
        return any(
            one.about is About.NAME for one in mentions(text.replace("\n", "\t"), self.context)
        )

    def _cards(self, line: SourceLine) -> list[str]:
        """Return a row as one line, or a line for each cell when each is a person's own."""
        own = all("\n" in text and self._names(text) for text in line.filled)
        return line.filled if own else ["\t".join(line.filled)]

    def _line(self, head: Head, line: SourceLine) -> None:
        first = line.filled[0]
        alone = len(set(line.filled)) == 1
        if self._adds(head, line):
            self.mapper.use_cells(line.cells)
            return
        if alone and not self._names(first):
            self._heading(first, ask=True)
            return
        own, cells, doubt = self._columns(head, line)
        where, count = head.table.where(line), len(self.entries)
        if head.columns.keys() & {"name", "family"} or not head.columns.keys() & {Role.SUBSTITUTE}:
            self._named(head, line, own)
        else:
            for role in SIDES:
                self._side(head, line, role, own)
        for entry in self.entries[count:]:
            entry.where = where
            self._number(head, line, entry)
            self.mapper.use_cells(cells)
            entry.doubts |= {"": doubt} if doubt else {}
            earlier = self.entries[count - 1].own.get(About.MEMBER) if count else None
            lacks = About.MEMBER not in entry.above | entry.own and "member" in head.columns
            if earlier and lacks and entry.own.get(About.ROLE) not in OUTSIDE:
                entry.own[About.MEMBER] = earlier
                entry.doubts[About.MEMBER] = "Rutan är tom. Medlemmen är hämtad från raden ovanför."

    def _adds(self, head: Head, line: SourceLine) -> bool:
        """Add a row of only contact details to the people above; return whether it was one."""
        found = mentions("\t".join(line.filled), self.context)
        reaches = {one.about for one in found} & _REACHES
        if self.sides and reaches and not self._names(line.text):
            for role, entry in self.sides.items():
                entry.learn(mentions(head.text(line, role), self.context))
            return True
        if self.entries and reaches and not re.search(r"[^\W\d]", line.text):
            ends = (one._replace(about=About.TO) for one in found if one.about is About.FROM)
            self.entries[-1].learn([*found, *ends])
            return True
        return False

    def _number(self, head: Head, line: SourceLine, entry: Mentioned) -> None:
        """Use a row number that only substitutes have as their order of call, with a doubt."""
        unnamed = "" if head.line.at(0).text else line.at(0).text
        theirs = self.above.get(About.ROLE) == Role.SUBSTITUTE or (
            entry.own.get(About.ROLE) == Role.SUBSTITUTE and not head.text(head.below[0], "number")
        )
        number = re.fullmatch(r"(\d\d?)\.?", head.text(line, "number") or unnamed)
        self.mapper.use_cells([line.at(0)] if number and unnamed else ())
        if number and theirs and About.ORDER not in entry.own:
            entry.own[About.ORDER] = number[1]
            entry.doubts[About.ORDER] = "Det är radens nummer i listan. Är det också ordningen?"

    def _columns(self, head: Head, line: SourceLine) -> tuple[Facts, list[SourceCell], str]:
        """Return a row's facts other than the name, the cells used, and any doubt."""
        said, cells = Mentioned({}, {}, []), {name: line.at(n) for name, n in head.columns.items()}
        earlier = re.search(r"20\d\d", head.text(head.line, "title"))  # "Roll 2024", of two
        for column in ("role", "title", "term", "note"):
            text = head.text(line, column)
            is_read = not (column == "title" and earlier) and (
                column != "note" or _IN_A_NOTE.match(text)
            )
            facts = [
                m for m in mentions(text, self.context) if m.about is not About.NAME and is_read
            ]
            said.learn(facts)
            if column in {"title", "term"} and not facts:
                cells.pop(column, None)
        role = head.text(line, "role")
        order = re.search(r"\d+", head.text(line, "order")) or re.search(r"(?<=^[Ee])\d+", role)
        number = head.text(line, "mobile") or head.text(line, "telephone")
        if head.text(line, "mobile"):
            cells.pop("telephone", None)
        whole = {
            About.ROLE: said.own.get(About.ROLE)
            or told.role_letter(role)
            or (role and self.mapper.ask("Uppdrag", role, ROLES))
            or role,
            About.ORDER: order[0] if order else "",
            About.EMAIL: head.text(line, "email"),
            About.TELEPHONE: re.split(r"[,;\n]| / | eller ", number)[0],
            About.MEMBER: head.text(line, "member"),
            About.BODY: head.text(line, "body"),
            About.FROM: head.text(line, "starts"),
            About.TO: head.text(line, "ends"),
        }
        said.own |= {about: text for about, text in whole.items() if key(text)}
        doubt = self._ask_status(head, line, said.own)
        unnamed = list(self._unnamed(head, line))
        said.learn(mention for _, mention in unnamed)
        used = [cell for cell, m in unnamed if said.own[m.about] == m.value]
        return said.own, [*cells.values(), *used], doubt

    def _ask_status(self, head: Head, line: SourceLine, own: Facts) -> str:
        """Mark a person who has left; return a doubt about any remark that is not mapped."""
        doubt = ""
        if line.struck_or_hidden:
            own["former"] = "Struken eller dold rad"
        for column in ("note", "active", "name", "family", "role"):
            text = head.text(line, column)
            if column not in {"note", "active"}:  # only what is said beside the name or the role
                text = self._find_aside(text, is_role=column == "role")
            if not key(text) or (
                _IN_A_NOTE.match(text)
                and own.keys() & {m.about for m in mentions(text, self.context)}
            ):
                continue
            has_left = _HAS_LEFT.match(text) or key(text) in {"nej", "n", "0", "falskt", "false"}
            is_seated = key(text) in {*_TICKS, "j", "1", "sant", "true", "aktiv"} or (
                has_left and About.TO in own
            )
            suggestion = "seated" if is_seated else "former" if has_left else ""
            meaning = self.mapper.ask(head.text(head.line, column), text, _NOTES, suggestion)
            if meaning == "former":
                own["former"] = f"{head.text(head.line, column)}: {text}"
            elif not meaning:
                doubt = f"Det står ”{text[:80]}”. Ska personen ha uppdraget nu?"
        return doubt

    def _find_aside(self, text: str, *, is_role: bool) -> str:
        """Return the words of a cell that were not understood, where something else in it was."""
        flat = text.replace("\n", "\t")
        understood = mentions(flat, self.context)
        if not understood:
            return (
                " ".join(re.findall(r"\((.*)\)", flat))
                if not is_role and _FORMER.search(flat)
                else ""
            )
        rest = " ".join(told.gaps(flat, understood))
        return " ".join(re.findall(r"(?i:\bf\.? ?d\b\.?)|\b[a-zåäö]{5,}", rest))

    def _unnamed(self, head: Head, line: SourceLine) -> Iterable[tuple[SourceCell, Mention]]:
        """Yield the unambiguous mentions in columns with unknown names."""
        sides = Role.SUBSTITUTE in head.columns and not head.columns.keys() & {"name", "family"}
        shared = line.cells[: head.columns.get(Role.REGULAR)] if sides else line.cells
        for column, cell in enumerate(shared):
            name = head.line.at(column).text
            if column in head.columns.values() or _NOT_OF_THE_SEAT.search(name):
                continue
            text = name if key(cell.text) in _TICKS else cell.text.replace("\n", "\t")
            found = mentions(text, self.context)
            rest = key("".join(told.gaps(text, found)))
            for one in found:
                if one.about in _REACHES or (one.about in _SHARED and not rest):
                    yield cell, one

    def _named(self, head: Head, line: SourceLine, own: Facts) -> None:
        given, family = (head.text(line, column) for column in ("given", "family"))
        given = given or (head.text(line, "name") if family else "")
        cell = head.text(line, "name") or head.text(line, Role.REGULAR) or f"{given} {family}"
        entry = Mentioned(own, dict(self.above), [line.text])
        found = mentions(cell.replace("\n", "\t"), self.context)
        if all(one.value != told.VACANT for one in found) and given and family:
            own[About.NAME] = f"{family}, {given}"
        entry.learn(found)
        for role in SIDES:  # a column that is ticked
            if (mark := key(head.text(line, role))) in _TICKS or mark.isdecimal():
                own.setdefault(About.ROLE, role)
                own.setdefault(About.ORDER, mark.strip("xja"))
        is_count = (
            About.NAME not in own and line.filled[1:] and all(map(str.isdecimal, line.filled[1:]))
        )
        if (key(cell) or About.ROLE in own or About.EMAIL in own) and not is_count:
            own.setdefault(About.NAME, cell if key(cell) or About.EMAIL in own else told.VACANT)
            self.entries.append(entry)

    def _side(self, head: Head, line: SourceLine, role: Role, shared: Facts) -> None:
        """Read the regular members' or substitutes' column, with adjacent contact details."""
        start = head.columns.get(role)
        if start is None:
            return
        ends = [head.columns.get(other, 0) for other in SIDES]
        end = min((one for one in ends if one > start), default=len(line.cells))
        beside = "\t".join(line.at(n).text for n in range(start + 1, end))
        inner = _Reader(self.context, Mapper())
        two = key(head.line.at(start + 1).text) in {"förnamn", "efternamn"}
        name = [line.at(start).text, line.at(start + 1).text if two else ""]
        between = ", " if key(head.line.at(start + 1).text) == "förnamn" else " "
        inner.text([SourceParagraph(between.join(filter(None, name)))], titled=False)
        for entry in inner.entries:
            found = mentions(beside, self.context)
            entry.learn(one for one in found if one.about is not About.NAME)
            self.mapper.use_cells(
                cell
                for n, cell in enumerate(line.cells[start:end])
                if n <= two
                or any(
                    entry.own.get(m.about) == m.value
                    for m in mentions(cell.text, self.context)
                    if m.about is not About.NAME
                )
            )
            of_all = {about: text for about, text in shared.items() if about not in _REACHES}
            entry.above = self.above | of_all | {About.ROLE: role} | entry.above
            entry.read += filter(None, [head.text(line, "member")])
            self.entries.append(entry)
            self.sides[role] = entry

    def text(
        self, paragraphs: Sequence[SourceParagraph], where: str = "", *, titled: bool = True
    ) -> None:
        """Read running text: a line without a name is a heading, or more about the one above."""
        lines = [
            (sentence, paragraph, mentions(sentence, self.context))
            for paragraph in paragraphs
            for sentence in re.split(
                r"\n|(?<=[^\W\d_]{5}\.|.{4}[)\d]\.) (?=[A-ZÅÄÖ])", paragraph.whole
            )
            if 0 < len(sentence.strip()) < _LONGEST_LINE and not _ABOUT_THE_LIST.match(sentence)
        ]
        terms = sum("mandat" in text.lower() for text, _, _ in lines)
        last: Mentioned | None = None
        for text, paragraph, found in lines:
            abouts = {one.about for one in found}
            alone = About.EMAIL in abouts and (last is None or About.EMAIL in last.own)
            if About.NAME in abouts or alone:
                last = self._people(text, found, where)
                self.mapper.use_text(text)
            elif last is None or (titled and self._heads(text, paragraph, abouts, last, terms)):
                self._heading(text)
                last = None
            else:
                last.learn(found)
                last.read += [text] if found else []
                self.mapper.use_text(text if found else "")

    def _heads(
        self, text: str, paragraph: SourceParagraph, abouts: set[About], last: Mentioned, terms: int
    ) -> bool:
        if abouts & _REACHES:
            return False
        if abouts & _TERM:
            return "mandat" in text.lower() and terms == 1
        marked = paragraph.bold or paragraph.heading or text.rstrip().endswith(":")
        plural = re.search(r"(?i)ledamöter|suppleanter|revisorer", text) or _FORMER.search(text)
        again = abouts & _SHARED & (last.own.keys() | self.above.keys())
        return bool(marked or plural or _NO_SEATS.match(text) or again or About.BODY in abouts)

    def _people(self, text: str, found: list[Mention], where: str) -> Mentioned | None:
        """Create an entry for each person named in a line; return the last one."""
        gaps = told.gaps(text, found)
        ahead, made = dict(self.above), list[Mentioned]()
        self.above.pop(About.ORDER, None)
        starts: list[int] = []
        for at, one in enumerate(found):
            new_address = one.about is About.EMAIL and (not made or one.about in made[-1].own)
            if one.about is About.NAME or new_address:
                made.append(Mentioned({one.about: one.value}, dict(ahead), [text], where))
                starts.append(one.start if starts else 0)
                ahead.pop(About.ORDER, None)
                if ahead.get(About.ROLE) in {Role.CHAIR, Role.VICE_CHAIR}:
                    del ahead[About.ROLE]
            elif not made or _leads(found[at:], gaps[at:]):
                ahead[one.about] = one.value
            else:
                made[-1].learn([one])
        if len(text) > _LONGEST_HEADING * 4:  # an address line: each one is shown its own part
            for entry, start, end in zip(made, starts, [*starts[1:], None], strict=True):
                entry.read = [text[start:end]]
        self.entries += made
        return made[-1]


def _leads(found: Sequence[Mention], gaps: Sequence[str]) -> bool:
    """Say whether a mention belongs to the next name, as in "…, ersättare Björn"."""
    at = next((n for n, one in enumerate(found) if one.about is About.NAME), None)
    if at is None or found[0].about not in {*_SHARED, About.ORDER}:
        return False
    between = "".join(gaps[1 : at + 1])
    return ":" in between or not re.search(r"[,;)\t]| och | med | samt ", between)


def entries(source: Source, context: Context, mapper: Mapper) -> tuple[list[Mentioned], Facts]:
    """Return every person in the source, and the facts stated once for all of them."""
    reader, source = (
        _Reader(context, mapper),
        flow.flowed(flow.unwrapped(_rejoined(source)), _another),
    )
    tables = [block for block in source.blocks if isinstance(block, SourceTable)]
    years = (int(year) for one in tables for year in re.findall(r"20\d\d", one.name))
    reader.latest = max(years, default=0)
    listed = [table for table in source.tables if suggest_head(turn_upright(table))]
    reader.has_sheets = source.form is SourceFormat.WORKBOOK and len(listed) > 1
    if not tables and (listed or (source.separated and mapper.answers)):
        reader.table((listed or source.tables)[0], loose=source.form is not SourceFormat.TEXT)
    else:
        run: list[SourceParagraph] = []
        for block in source.blocks:
            if isinstance(block, SourceParagraph):
                run.append(block)
                continue
            reader.text(run)
            run = []
            reader.table(
                block,
                aside=source.form is SourceFormat.WORKBOOK and bool(listed) and block not in listed,
            )
        reader.text(run)
    return _joined(_in_the_board(reader.entries)), reader.once


def _in_the_board(entries: list[Mentioned]) -> list[Mentioned]:
    """Treat "Presidium" as part of the board if substitutes are listed under it too."""
    under = [one for one in entries if "presidi" in one.above.get(About.BODY, "").lower()]
    if any((one.above | one.own).get(About.ROLE) == Role.SUBSTITUTE for one in under):
        for one in under:
            del one.above[About.BODY]
    return entries


def _rejoined(source: Source) -> Source:
    """Rejoin e-mail addresses that a narrow PDF column has broken across lines."""
    blocks: list[SourceParagraph | SourceTable] = []
    for one in source.blocks:
        above = blocks[-1] if blocks else None
        if (
            isinstance(above, SourceParagraph)
            and isinstance(one, SourceParagraph)
            and one.page
            and _BROKEN.search(f"{above.text}\n{one.text}")
        ):
            blocks[-1] = replace(one, text=above.text + one.text)
        else:
            blocks.append(one)
    return replace(source, blocks=tuple(blocks))


def _another(line: str, following: str) -> bool:
    """Say whether a line of a PDF is about somebody else, however full the one above is."""
    return following[0].isupper() and re.search(r"(?:@\S*|[\d.)])$", line) is not None


def _presides(entry: Mentioned) -> bool:
    """Say whether the entry is only a mention in running text as chair or vice chair."""
    role = entry.own.get(About.ROLE)
    return role in {Role.CHAIR, Role.VICE_CHAIR} and not (entry.where or About.BODY in entry.own)


def _joined(entries: Sequence[Mentioned]) -> list[Mentioned]:
    """Merge a person named twice, once without a role, as in an e-mail's header and body."""
    found: list[Mentioned] = []
    by_name: dict[frozenset[str], Mentioned] = {}
    for entry in entries:
        name = entry.own.get(About.NAME, "")
        first = by_name.setdefault(frozenset(re.findall(r"\w+", name.lower())), entry)
        roles = [About.ROLE in one.above | one.own for one in (first, entry)]
        if first.own.get(About.ROLE) == Role.REGULAR and _presides(entry):
            first.own[About.ROLE], roles = entry.own[About.ROLE], [False]
        if (
            first is not entry
            and first.where
            and not entry.where
            and not all(roles)
            and entry.own.keys() & _TERM
        ):
            first.doubts[""] = f"Det står också ”{entry.read[0][:120]}”. Stämmer uppdraget?"
        elif first is entry or all(roles) or name in {"", told.VACANT} or entry.where:
            found.append(entry)
        else:
            first.own, first.above = entry.own | first.own, entry.above | first.above
            first.read += entry.read
    return found
