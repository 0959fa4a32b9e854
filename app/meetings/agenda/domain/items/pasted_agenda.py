"""Reads the lines that are typed or pasted into the agenda's new row. Pure."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import NamedTuple

from app.association.register.domain.funding_cases import states_verdict
from app.kernel.text.cleaning import MID_SENTENCE_END
from app.kernel.text.swedish import join_words
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart, is_closing_heading, strip_heading_number
from app.meetings.agenda.domain.items.heading_words import read_kind, read_standing_part

MAX_HEADINGS = 60  # in one paste
MAX_LINES = 2000  # with the text under the headings
MAX_HEADING_LENGTH = 300  # characters

_SYMBOL = r"[\ue000-\uf8ff]"  # private use: a sign in a font such as Wingdings, which other fonts print as a box
_BULLET = re.compile(rf"(?:(?:[•·‣⁃→⇒■-◿☐-☒✓-➿]|{_SYMBOL})+|[-–*](?=\s+[^\d\s])|-(?=[A-ZÅÄÖ])|o(?=\t))\s*")
_ANNEX_LABEL = re.compile(r"(?i)(?:\(?(?:bilag(?:a|or):?|bil\.?) ?(?:nr\.? )?\d(?:[\d ,–-]|och|[a-h]\b)*+[).]?\s*)+")
_BEFORE_CITATION = re.compile(r"(?i)\b(?:enligt|se|i|av|som|och|samt)$")
# A space and three digits continue an amount ("1 000 kr"), and four digits are a year.
_NUMBER = re.compile(
    r"(?P<sign>§\s*)?(?P<number>[0-9]{1,3}(?:\.[0-9]{1,2})*)(?! [0-9]{3}\b)"
    r"(?:\s?(?P<letter>[a-z])(?:[.)]|(?=\t| [A-ZÅÄÖ]))|(?P<stop>[.):]| §)?)"
    r"(?:\s+(?=\S)|(?:(?<=\d[.)])|(?(sign)|(?!)))(?=[A-ZÅÄÖ][a-zåäö]))"
)
# A table's first cells, copied as a line above the heading.
_NUMBER_ABOVE = re.compile(
    r"(?m)^([ \t]*(?:• ?)?(?:§ ?\d{1,3}|\d{1,3}[.)])(?: Dnr:? [\w /:.-]{1,25}\d)?)[ \t\r]*\n\s*(?=[A-ZÅÄÖ])"
)
_LETTER = re.compile(r"(?:\(?[a-zA-Z]\)|[a-z]\.)\s+(?=\S)")
_TIME = r"(?:[01]?\d|2[0-3])[.:][0-5]\d"
_CLOCK = rf"(?:ca )?(?:kl\.? ?)?{_TIME}(?: ?[-–] ?{_TIME})?"
_LEADING_CLOCK = re.compile(rf"(?i)({_CLOCK})\s+(?:[-–] )?(?=\S)")
# A run of dots is tried only from its first character; trying it from each would take quadratic time.
_DOT_LEADER = r"(?<![.… \t])(?=[.… \t]*+\d{0,3}$)(?P<before>[.… \t]*?)(?:\.{4}|…{2}).*"
_PAGE_NUMBER = re.compile(_DOT_LEADER + r"|(?:\t|(?:\.{3}|…) ?|(?<=\d\)) )\d{1,3}[ _]*$")
_KIND_MARKS = {
    "beslut": ItemKind.DECISION,
    "information": ItemKind.INFORMATION,
    "info": ItemKind.INFORMATION,
    "diskussion": ItemKind.INFORMATION,
    "anmälan": ItemKind.NOTIFICATION,
    "anmälning": ItemKind.NOTIFICATION,
    "val": ItemKind.ELECTION,
}
_KIND = rf"(?:för )?(?P<kind>{'|'.join(_KIND_MARKS)})"
_MARK = (
    rf"(?:{_KIND}(?:s?(?:ärende|punkt))?|(?:föredragande|föredras av|föredr\.):? (?P<presenter>[^\t()]{{1,200}}?)"
    rf"|(?:ca )?(?P<minutes>[1-9]\d{{0,2}}) ?min(?:uter)?|(?P<clock>{_CLOCK})"
    r"|(?P<note>(?:bilag(?:a|or)|bil\.)(?: ?\d[\d ,–-]*(?:och \d+)?)?|dnr:? [\w /:.-]{1,25}\d))"
)
_WHOLE_MARK = re.compile(rf"(?i)[(\[]?{_MARK}[)\]]?\.?")
_MARK_START = re.compile(r"(?i)(?:[,.;]| [-–—]) | (?=[(\[]|föredragande:|(?:besluts|informations)ärende\.?$)")
_CLOSE_WITH_CLOCK = re.compile(rf"(?i)(.+?) ({_CLOCK})")
_LEADING_KIND = re.compile(rf"(?i)\[?{_KIND}(?:s?(?:ärende|punkt))?[:\]] (?=(?-i:[A-ZÅÄÖ]))")
_GROUP = re.compile(rf"(?i)(?:ärenden )?{_KIND}(?P<plural>s?(?:ärenden|punkter))?:?")
_TITLE = re.compile(
    r"(?i)(?:(?:förslag till |preliminär )?(?:dagordning|föredragningslista|ärende(?:lista|förteckning)|agenda"
    r"|innehåll(?:sförteckning)?|nr|punkt|paragraf|§|ärenden(?: som behandlas| till behandling)?|ärende|rubrik|dnr"
    r"|bilag(?:a|or)|föredragande|tid|sida|sid|\d{4}-\d\d-\d\d):?\s*)+"
)
_PROPOSAL_LEAD = re.compile(
    r"(?i)(?:\w+ ){1,3}föreslås besluta:?|förslag till beslut:?(?: (?:\w+ ){1,3}(?:beslutar|föreslås besluta):?)?"
)
_LIST_LEAD = re.compile(
    r"(?i)(?:(?:\w+ ){1,4}(?:föreslås|beslutar?)|(?:\w+ )?(?:besluts)?förslag(?: till beslut)?)(?: att| följande)?:?"
)
_ATT = re.compile(r"(?i)att\b\s*")
# "Att" may also begin or continue a heading, such as "Att arbeta med unga". Before these verbs it does not.
_DECIDING = r"(?:anta|anteckna|avslå|bevilja|bifalla|fastställa|förlänga|godkänna|lägga|notera|uppdra|utse)\b"
_CAPITAL_ATT = re.compile(rf"^Att(?=\s{_DECIDING})")
_ABBREVIATION_END = re.compile(r"\b(?:m\. ?m|m\. ?fl|o\.s\.v|osv|etc)\.$")
# A pronoun as its subject, a common finite verb, or more words than a heading has.
_WHOLE_SENTENCE = re.compile(
    r"^(?:Vi|De[nt]?|Detta|Här|Nu) |\b(?:är|var|har|hade|ska|kan|bör|måste|vill|får|blir|finns|behöver|föreslå[rs])\b"
    r"|^(?:\S+ ){8}"
)
_EXPECTS_ATT = re.compile(r"(?i)\b(?:om|för|med|till|på|av|i|och|förslag)$|^(?:uppdrag|bemyndigande|rätt)\b")
_SHORTEST_WRAPPED_LINE = 55  # characters
_ENDING_LENGTH = 10  # characters that show whether a growing text ends in mid-sentence
_NAME = re.compile(r"[A-ZÅÄÖ][a-zåäöé-]+(?: [A-ZÅÄÖ][\w-]+){1,3}(?:, .{1,80})?|\w*(?:chef|[Oo]rdförande)(?:e?n)?")
_SUBHEADING = re.compile(r"[A-ZÅÄÖ][\w-]+(?: [a-zåäö-]+){0,2}")
_NOT_HEADINGS = (_WHOLE_MARK, _GROUP, _PROPOSAL_LEAD)


@dataclass(slots=True)
class PastedItem:
    """What was read for one item. ``notes`` is the text that fits no field."""

    heading: str = ""
    kind: ItemKind = ItemKind.DECISION
    is_kind_stated: bool = False
    standing: StandingPart = StandingPart.NONE
    subordinate: bool = False
    presenter: str = ""
    minutes: int | None = None
    clock: str = ""
    notes: list[str] = field(default_factory=list)
    clauses: list[str] = field(default_factory=list)


@dataclass(slots=True)
class _Line:
    """A line without its list mark."""

    text: str
    indent: int
    number: tuple[int, ...] = ()
    has_letter: bool = False
    has_bullet: bool = False
    inner_mark: str = ""  # its number in a list within an item
    clock: str = ""


class _Numbered(NamedTuple):
    """A line that begins with a number."""

    line: _Line
    mark: re.Match[str]
    above: str  # the line before it

    @property
    def style(self) -> str:
        """What sets "§ 1", "1." and "1)" apart. A bare number has none."""
        return "§" if self.mark["sign"] else self.mark["stop"] or ""

    @property
    def main_number(self) -> int:
        return _parse_number(self.mark)[0]

    @property
    def words(self) -> str:
        return self.mark.string[self.mark.end() :]


def read_agenda(text: str) -> list[PastedItem]:
    """Read an item from each line. In a numbered list, a line without a mark belongs to the item above.

    So do the proposals and the sentences in an unnumbered agenda that has proposals.
    """
    lines = _split_lines(text)
    has_proposals = any(_PROPOSAL_LEAD.match(line.text) or line.text.startswith("att ") for line in lines)
    is_numbered = any(line.number for line in lines)
    is_lettered_list = len(lines) > 1 and all(line.has_letter or _TITLE.fullmatch(line.text) for line in lines)
    items: list[PastedItem] = []
    parent: tuple[_Line, PastedItem] | None = None
    group_kind = None
    for line, following in zip(lines, [*lines[1:], None], strict=False):
        if line.inner_mark and items:
            _add_inner_line(items[-1], line)
            continue
        if not (line.number or line.has_letter or line.has_bullet or line.clock):
            if following and not items and _TITLE.fullmatch(line.text):
                continue
            if kind := _read_group(line, following, is_numbered=is_numbered):
                group_kind = kind
                parent = None
                continue
            is_text = has_proposals and bool(items) and _is_item_text(line, following, items[-1])
            if parent and _continue_item(items[-1], line.text, is_listed=bool(parent[0].number or is_text)):
                continue
        elif line.has_bullet and not (line.number or line.has_letter) and parent and _add_bullet(items[-1], line.text):
            continue
        item = _read_item(line)
        if parent and _is_under(line, parent[0], is_lettered_list=is_lettered_list):
            item.subordinate = True
            _settle_kind(item, parent[1].kind if parent[1].kind is not ItemKind.DECISION else group_kind)
        else:
            item.subordinate = line.has_letter and not line.number and len(lines) == 1
            item.standing = StandingPart.NONE if item.subordinate else read_standing_part(item.heading)[0]
            _settle_kind(item, group_kind)
            parent = (line, item)
        items.append(item)
    return [_settle_close(item) for item in items]


def _is_item_text(line: _Line, following: _Line | None, above: PastedItem) -> bool:
    """Tell the text of the item above from the next heading, in an unnumbered agenda with proposals.

    The line before an att-sats is a heading, whatever it ends with, unless it is a whole sentence under a heading that
    has no att-sats yet. The full stop of an abbreviation does not make a sentence either.
    """
    if _PROPOSAL_LEAD.match(line.text) or line.text[0].islower():
        return True
    is_before_clause = following is not None and following.text.startswith(("att ", "att\t"))
    if is_before_clause and above.clauses:
        return False
    is_wrapped = following is not None and following.text[0].islower() and len(line.text) >= _SHORTEST_WRAPPED_LINE
    if is_wrapped and not (is_before_clause or above.clauses):
        return True
    if (is_before_clause or _ABBREVIATION_END.search(line.text)) and not _WHOLE_SENTENCE.search(line.text):
        return False
    return _is_sentence(line.text)


def _add_bullet(item: PastedItem, text: str) -> bool:
    """Add a bulleted line to the item's proposal or text. Return False if it begins a sub-item instead."""
    if item.clauses and _ATT.match(text):
        item.clauses.append(_strip_att(text))
    elif item.notes and not item.subordinate:
        item.notes.append(f"– {text}")
    else:
        return False
    return True


def _add_inner_line(item: PastedItem, line: _Line) -> None:
    """Add a numbered line as an att-sats if it is introduced or worded as one, and otherwise as text."""
    text = line.text.replace("\t", " ")
    has_lead = bool(item.notes and _LIST_LEAD.fullmatch(item.notes[-1]))
    if has_lead:
        item.notes.pop()
    if has_lead or item.clauses or _ATT.match(text):
        item.clauses.append(_strip_att(text))
    else:
        item.notes.append(f"{line.inner_mark} {text}")


def _strip_att(text: str) -> str:
    att = _ATT.match(text)
    return text[att.end() :] if att else text


def _settle_close(item: PastedItem) -> PastedItem:
    """Make an item that is headed as the close an ordinary one, if the lines below it gave it att-satser."""
    if item.standing is StandingPart.CLOSING and any(item.clauses):
        item.standing = StandingPart.NONE
    return item


def _split_lines(text: str) -> list[_Line]:
    """Take the list marks off the lines. A bare number is a mark only if the lines count upward."""
    lines: list[_Line] = []
    numbered: list[_Numbered] = []
    for raw in _NUMBER_ABOVE.sub(r"\1\t", text).splitlines():
        words = re.sub(r" ?\t\s*", "\t", re.sub(r"[^\S\t]+", " ", raw)).strip()
        line = _Line(_CAPITAL_ATT.sub("att", words), len(raw) - len(raw.lstrip()))
        if bullet := _BULLET.match(words):
            line.text = words[bullet.end() :]
            line.has_bullet = True
        above = lines[-1].text if lines else ""
        line.text = _drop_annex_column(re.sub(_SYMBOL, "–", line.text), above)
        previous = numbered[-1].mark["number"] if numbered else ""
        if not _is_next_sub_number(line.text, previous):
            _take_clock(line)
        if letter := _LETTER.match(line.text):
            line.text = line.text[letter.end() :]
            line.has_letter = True
        elif number := _NUMBER.match(line.text):
            numbered.append(_Numbered(line, number, above))
        if line.text:
            lines.append(line)
    outer = _take_inner_lists(numbered)
    is_list = _counts_upward([each.mark for each in outer if not each.mark["letter"]])
    is_list = is_list or any(line.inner_mark for line in lines)
    for line, number, _ in outer:
        if is_list or number["sign"] or number["stop"] or number["letter"] or line.text[number.end() - 1] == "\t":
            line.number = _parse_number(number)
            line.has_letter = bool(number["letter"])
            line.text = line.text[number.end() :].removeprefix("– ").removeprefix("- ")
            _take_clock(line)
    lines = _join_wrapped(lines)
    _number_gaps(lines)
    return lines


def _drop_annex_column(text: str, above: str) -> str:
    """Drop the cells that only number annexes, since Klubba prints its own. The end of a wrapped sentence stays."""
    is_wrapped = _BEFORE_CITATION.search(above) or (text.endswith(".") and not text.startswith("B"))
    if is_wrapped and "\t" not in text:
        return text
    return "\t".join(cell for cell in text.split("\t") if not _ANNEX_LABEL.fullmatch(cell))


def _take_inner_lists(numbered: Sequence[_Numbered]) -> list[_Numbered]:
    """Mark the lines of numbered lists within items, and return the lines that may number the items themselves.

    An inner list begins at 1, and goes on while its numbers count upward in one style. If that is the items' style
    too, a number can fit both counts. The line is then an item unless it reads as a sentence, or the same number
    comes again. A bare number before a lower-case word, out of turn, is wrapped text such as "1 mars".
    """
    outer: list[_Numbered] = []
    last_inner = None
    for each, following in zip(numbered, [*numbered[1:], None], strict=False):
        if not outer or each.mark["letter"] or "." in each.mark["number"]:
            outer.append(each)
            continue
        item = outer[-1]
        is_next_item = each.style == item.style and each.main_number == item.main_number + 1
        if last_inner and each.style == last_inner.style and each.main_number == last_inner.main_number + 1:
            comes_again = following is not None and following.main_number == each.main_number
            is_inner = not is_next_item or comes_again or _is_sentence(each.words)
        else:
            is_inner = each.main_number == 1 and _begins_inner_list(each, item)
        if is_inner:
            each.line.inner_mark = each.mark[0].strip()
            each.line.text = each.words
            last_inner = each
        elif is_next_item or not _is_quantity(each):
            outer.append(each)
            if last_inner and last_inner.style == each.style:
                last_inner = None
    return outer


def _begins_inner_list(first: _Numbered, item: _Numbered) -> bool:
    if _ATT.match(first.words) or _LIST_LEAD.fullmatch(first.above):
        return True
    if first.style in {item.style, "§"} or _is_quantity(first) or _is_quantity(item):
        return False
    if item.style and first.line.indent > item.line.indent and not _is_sentence(first.words):
        return False  # sub-items
    return read_standing_part(first.words)[0] is not StandingPart.OPENING  # what came before was a title


def _is_sentence(text: str) -> bool:
    return bool(_ATT.match(text)) or text[0].islower() or text.endswith((".", ","))


def _is_quantity(numbered: _Numbered) -> bool:
    return not numbered.style and not numbered.mark[0].endswith("\t") and not numbered.words[0].isupper()


def _join_wrapped(lines: Iterable[_Line]) -> list[_Line]:
    """Join a heading in a table of contents with its second line, which has the page number."""
    joined: list[_Line] = []
    for line in lines:
        is_rest = not (line.number or line.has_letter or line.has_bullet) and _PAGE_NUMBER.search(line.text)
        if is_rest and joined and joined[-1].number and not _PAGE_NUMBER.search(joined[-1].text):
            start = joined[-1].text
            joined[-1].text = start + ("" if re.search(r"\w-$", start) else " ") + line.text
        else:
            joined.append(line)
    return joined


def _number_gaps(lines: Sequence[_Line]) -> None:
    """Number the headings between 5 and 8 if they are exactly two. A copy from a PDF file can lose numbers."""
    places = [place for place, line in enumerate(lines) if line.number]
    for first, last in pairwise(places):
        between = lines[first + 1 : last]
        start = lines[first].number[0]
        if len(between) == lines[last].number[0] - start - 1 and all(map(_may_be_heading, between)):
            for number, line in enumerate(between, start + 1):
                line.number = (number,)


def _may_be_heading(line: _Line) -> bool:
    text = line.text
    is_marked = (
        line.inner_mark or line.has_letter or line.has_bullet or any(each.fullmatch(text) for each in _NOT_HEADINGS)
    )
    return not is_marked and text[0].isupper() and not text.endswith((".", ":"))


def _is_next_sub_number(text: str, previous: str) -> bool:
    """Return whether "9.10" is the number after "9.9", and not a time."""
    main, _, sub = previous.partition(".")
    return sub.isdigit() and text.startswith(f"{main}.{int(sub) + 1}")


def _take_clock(line: _Line) -> None:
    if not line.clock and (clock := _LEADING_CLOCK.match(line.text)):
        line.clock = clock[1]
        line.text = line.text[clock.end() :]


def _parse_number(match: re.Match[str]) -> tuple[int, ...]:
    return tuple(map(int, match["number"].split(".")))


def _counts_upward(matches: Sequence[re.Match[str]]) -> bool:
    """Return whether two or more leading numbers ascend, as in a numbered list.

    Gaps are allowed only if no heading starts in lower case: "3 nya insatser" and "10 år av
    samverkan" are not a list.
    """
    steps = list(pairwise(map(_parse_number, matches)))
    has_gaps = any(second[0] - first[0] > 1 for first, second in steps)
    if has_gaps and any(match.string[match.end()].islower() for match in matches):
        return False
    return bool(steps) and all(first < second for first, second in steps)


def _read_group(line: _Line, following: _Line | None, *, is_numbered: bool) -> ItemKind | None:
    """Return the kind that a line such as "Beslutsärenden" gives to the lines below it."""
    group = _GROUP.fullmatch(line.text)
    if not group or not following or not (group["plural"] or line.text.endswith(":") or is_numbered):
        return None
    if following.has_letter or read_standing_part(following.text)[0] is not StandingPart.NONE:
        return None
    return _KIND_MARKS[group["kind"].casefold()]


def _continue_item(item: PastedItem, text: str, *, is_listed: bool) -> bool:
    """Add a line without a list mark to the item above, if it belongs there."""
    if not (_GROUP.fullmatch(text) or _ANNEX_LABEL.fullmatch(text)) and _apply_mark(item, text):
        return True
    part, is_plain = read_standing_part(text)
    is_last_part = is_plain and part in {StandingPart.OTHER_QUESTIONS, StandingPart.CLOSING}
    if not is_listed or (is_last_part and part is not item.standing) or _GROUP.fullmatch(text):
        return False
    words = text.replace("\t", " ")
    lead = _PROPOSAL_LEAD.match(words)
    after_lead = words[lead.end() :].strip() if lead else ""
    if lead and (not after_lead or _ATT.match(after_lead)):
        _apply_mark(item, "beslut")
        item.clauses.append(_strip_att(after_lead))
    elif _begins_clause(item, words):
        item.clauses.append(_strip_att(words))
    elif item.clauses and item.clauses[-1] and not item.clauses[-1].endswith(".") and not words[0].isupper():
        item.clauses[-1] += f" {words}"
    elif words[0].islower() and not (item.notes or item.clauses) and len(item.heading + words) < MAX_HEADING_LENGTH:
        item.heading += f" {words}"
    elif item.notes and (words[0].islower() or MID_SENTENCE_END.search(item.notes[-1][-_ENDING_LENGTH:])):
        item.notes[-1] = _continue_line(item.notes[-1], words)
    else:
        item.notes.append(words)
    return True


def _begins_clause(item: PastedItem, words: str) -> bool:
    """Tell an att-sats from a wrapped heading or sentence that goes on with "att"."""
    if item.clauses:
        return bool(_ATT.match(words))
    if item.subordinate or not words.startswith("att "):
        return False
    if item.notes:
        return item.notes[-1].endswith(".")
    decides = states_verdict(_strip_att(words)) or re.match(_DECIDING, _strip_att(words))
    may_be_wrapped = len(item.heading) >= _SHORTEST_WRAPPED_LINE and not decides
    return not may_be_wrapped and not _EXPECTS_ATT.search(item.heading)


def _continue_line(line: str, continuation: str) -> str:
    """Join "SUS-" and "stödjare" without a space, but not "hälso-" and "och sjukvård"."""
    is_compound = re.fullmatch(r"\w-", line[-2:]) and continuation.split(maxsplit=1)[0] not in {"och", "eller", "samt"}
    return line + continuation if is_compound else f"{line} {continuation}"


def _is_under(line: _Line, parent: _Line, *, is_lettered_list: bool) -> bool:
    """Return whether a line is a sub-item of the last line that is not one."""
    if not line.number:
        if line.has_letter:
            return not is_lettered_list
        return line.has_bullet and (not parent.has_bullet or line.indent > parent.indent > 0)
    if line.has_letter or len(line.number) > 1:
        return parent.number == line.number[:1] and not parent.has_letter
    return bool(parent.number) and line.indent > parent.indent and line.number <= parent.number


def _read_item(line: _Line) -> PastedItem:
    """Read a line's heading, and the marks around it and in the cells after it."""
    item = PastedItem(clock=line.clock)
    heading, *cells = (_PAGE_NUMBER.sub(r"\g<before>", line.text).strip() or line.text).split("\t")
    while cells and not _GROUP.fullmatch(heading) and _apply_mark(item, heading):
        heading = cells.pop(0)
    for cell in cells:
        if not _apply_mark(item, cell) and not (_NAME.fullmatch(cell) and _apply_mark(item, f"föredragande {cell}")):
            item.notes.append(cell)
    if leading := _LEADING_KIND.match(heading):
        _apply_mark(item, leading["kind"])
        heading = heading[leading.end() :]
    if (timed := _CLOSE_WITH_CLOCK.fullmatch(heading)) and is_closing_heading(timed[1]) and _apply_mark(item, timed[2]):
        heading = timed[1]
    if len(heading) <= 2 * MAX_HEADING_LENGTH:  # a longer one is refused anyway
        for start in reversed(list(_MARK_START.finditer(heading))):
            if start.start() and _apply_mark(item, heading[start.end() :]):
                heading = heading[: start.start()]
    if line.text.endswith(")") and heading.count("(") > heading.count(")"):  # "Budget (utkast, 5 min)"
        heading += ")"
    item.heading = strip_heading_number(heading)
    return item


def _apply_mark(item: PastedItem, text: str) -> bool:
    """Note a kind, presenter, time or annex. Return False for other text, or if the field is taken."""
    mark = _WHOLE_MARK.fullmatch(text)
    if not mark:
        return False
    if mark["kind"]:
        kind = _KIND_MARKS[mark["kind"].casefold()]
        if item.is_kind_stated and kind is not item.kind:
            return False
        item.kind = kind
        item.is_kind_stated = True
    elif mark["presenter"] and not item.presenter:
        item.presenter = mark["presenter"]
    elif mark["minutes"] and not item.minutes:
        item.minutes = int(mark["minutes"])
    elif mark["clock"] and not item.clock:
        item.clock = mark["clock"]
    elif mark["note"]:
        item.notes.append(mark["note"][0].upper() + mark["note"][1:])
    else:
        return False
    return True


def _settle_kind(item: PastedItem, inherited: ItemKind | None) -> None:
    """Give an item that states no kind that of the heading above it, or what its own words suggest."""
    if item.is_kind_stated:
        return
    suggested = read_kind(item.heading)
    is_more_exact = suggested in {ItemKind.ELECTION, ItemKind.NOTIFICATION} or item.heading.startswith("Beslut om")
    item.kind = (suggested if is_more_exact else inherited or suggested) or ItemKind.DECISION


def is_subheading(text: str, following: str) -> bool:
    """Say whether a line of an item's text is a few words above a sentence. Pasted text has lost its bold type."""
    return bool(_SUBHEADING.fullmatch(text)) and not _WHOLE_MARK.fullmatch(text) and following.endswith(".")


def leaves_name_blank(clause: str) -> bool:
    """Say whether an att-sats is "utse … att justera", with a gap that was meant for a pen."""
    return bool(re.match(r"utse[ ._…]+att ", clause))


def quote_headings(headings: Iterable[str]) -> str:
    return join_words(f"”{heading}”" for heading in headings)
