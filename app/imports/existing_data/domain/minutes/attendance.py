"""Suggest the attendance for ``--json``. It is never saved: the front page is kept."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from app.imports.existing_data.domain.grant_facts import PARTY_PATTERN
from app.imports.existing_data.domain.minutes import front
from app.imports.existing_data.domain.minutes.layout import BULLET, Block
from app.imports.existing_data.domain.minutes.paragraphs import Suggestion
from app.imports.existing_data.domain.source import SourceTable, build_table, comparison_key
from app.kernel.text.cleaning import clean_line
from app.meetings.legacy_minutes.domain import EarlierAttendee, EarlierCapacity

_FORMATTING_HINT_PATTERN = re.compile(r"(?i)fet ?stil|kursiv|understruk|överstruk")
_BOX = re.compile(r"[☐☒☑✓✗]\s*|[\[(][ xX]?[\])]\s*")
_EMPTY_BOX = re.compile(r"☐|[\[(] ?[\])]")
_WORD = r"[A-ZÅÄÖÉÜØÆ][\w'’-]+"
_NAME = rf"{_WORD}(?: (?:(?:von|af|de|van|der|la|el|al) )*(?:{_WORD}|[A-ZÅÄÖ]\.?(?= )))+"
_NO_NAME = re.compile(
    r"region\b|kommun|landsting|förbund|kassan|förmedling|ordf|ledamot|ersätt|\bvice\b", re.IGNORECASE
)
_REPLACES = re.compile(rf"(?:\b[Ff]ör|[Ee]rsätter|[Ee]rs\.) ({_NAME})")
_UNENDED = re.compile(
    rf"\([^()]*\)|\b(?:(?:för|ersätter)(?: {_WORD}(?!\n{_NAME}))?|von|af|van)\n"
    r"|\n(?=(?:von|af|de|van) )"
)  # in a PDF
_A_PARTY = re.compile(rf"(?:, | )(?=(?:{PARTY_PATTERN.pattern})(?!\w))")
# Two columns that have been copied out of a PDF stand on one line.
_NEXT_NAME = re.compile(rf"(, (?:vice )?(?:ordf\w*\.?|ledamot|ersättare)|§ ?\d[\d ,–-]*) +(?={_NAME})")
_POLITICAL_PARTY_PATTERN = re.compile(r" ?\((?:[A-ZÅÄÖ]{1,3}|[a-z]{1,2}|-)\)")
_TICKED = re.compile(r"[xX✓✔✗☒☑]|(?i:ja|närv\w*|digitalt|tjg)\b")
_SERVING = re.compile(r"(?i)(?:tjänstgörande|tjg\.?) ers|ersatt av|ersätts av")
_SERVES_FOR = re.compile(r"(?i)(?:tjänstgör\w*|ersättare|i stället) för|ersätter")
_ABSENT = r"frånv|förhind|(?:ej|inte) närv|\bsjuk\b"
_SURNAME_FIRST_PATTERN = re.compile(rf"^((?:von |af )?{_WORD}(?: {_WORD})?), ({_WORD})(?=,| \(| i stället|$)")
_TICKS = {"närvarande": True, "närvaro": True, "närv": True, "frånvarande": False}
_ROLES = (
    (EarlierCapacity.VICE_CHAIR, r"\bv(?:ice|\.)? ?ordf"),
    (EarlierCapacity.CHAIR, r"\bordf"),
    (EarlierCapacity.SUBSTITUTE, r"\bers(?:ätt|\b)|\btjg\b|suppleant|(?:tjänstgör|i stället) för"),
    (EarlierCapacity.OFFICIAL, r"chef\b|sekr|samordnare|revisor|ekonom\b|administratör|koordinator"),
)
_LISTS = {
    "members": EarlierCapacity.REGULAR,
    "substitutes": EarlierCapacity.SUBSTITUTE,
    "others": EarlierCapacity.OFFICIAL,
    "absent": EarlierCapacity.REGULAR,
    "chair": EarlierCapacity.CHAIR,
    "vice": EarlierCapacity.VICE_CHAIR,
    "secretary": EarlierCapacity.OFFICIAL,
}


def convert_tick_tables(blocks: Iterable[Block]) -> Iterator[Block]:
    """Convert each table that marks attendance with crosses into a list of people."""
    for block in blocks:
        ticked = list(_list_ticked_people(block)) if isinstance(block, SourceTable) else []
        yield build_table([line] for line in ("Närvarande:", *ticked)) if ticked else block


def _list_ticked_people(table: SourceTable) -> Iterator[str]:
    """Yield a line per person in a table that marks attendance with crosses."""
    head, *lines = table.lines
    serving = (n for n, header_cell in enumerate(head.cells) if n and _SERVING.match(header_cell.text))
    substitute_column = next(serving, None)
    replaced_column = next((n for n, header_cell in enumerate(head.cells) if _SERVES_FOR.match(header_cell.text)), None)
    for column, cell in enumerate(head.cells):
        marks = [line.at(column).text for line in lines]
        if comparison_key(cell.text) in _TICKS and any(map(_TICKED.match, marks)):
            if any(re.match(_NAME, mark) for mark in marks):
                continue
            for line, mark in zip(lines, marks, strict=True):
                is_present = bool(_TICKED.match(mark)) == _TICKS[comparison_key(cell.text)]
                substitute = clean_line(line.at(substitute_column).text)
                parts = [clean_line(text) for text in line.filled if text not in {mark, substitute}]
                parts = [f"ersätter {part}" if part == line.at(replaced_column).text else part for part in parts]
                is_label = len(line.filled) == 1 and front.LABEL.fullmatch(line.text)
                yield ", ".join(parts if is_present or is_label else [*parts, "frånvarande"])
                if substitute and parts and not is_present:
                    yield f"{substitute}, ersättare för {parts[0]}"
            return


def suggest_attendees(
    labelled: front.TextsByLabel, outer_text: str, paragraphs: Sequence[Suggestion]
) -> list[EarlierAttendee]:
    """Suggest the attendees and whom they replaced; ``outer_text`` is all but the §§."""
    by_name: dict[str, EarlierAttendee] = {}
    for label, capacity in _LISTS.items():
        for name, notes in _parse_people(labelled.get(label, ())):
            attendee = _build_attendee(name, notes, capacity, present=label != "absent")
            if label == "chair" and name in by_name:
                by_name[name] = replace(by_name[name], capacity=EarlierCapacity.CHAIR)
            by_name.setdefault(name, attendee)
    for attendee in list(by_name.values()):
        if attendee.replaces:
            by_name.setdefault(attendee.replaces, EarlierAttendee(attendee.replaces, present=False))
    attester_clauses = [c for paragraph in paragraphs for c in paragraph.clauses if re.search(r"\bjustera(?:re)?\b", c)]
    attesters = " ".join(labelled.get("attester") or attester_clauses[:1])
    secretaries = re.findall(rf"(?i:sekreterare|vid protokollet)[^\n]*?[\W_]+({_NAME})", outer_text)[:1]
    secretaries += re.findall(rf"({_NAME}), (?i:sekr|protokollförare)", outer_text)
    secretaries += re.findall(rf"(?m)^({_NAME})(?:\t.*)?\n(?i:sekreterare)", outer_text)
    secretaries = [n for n in secretaries if n in by_name and by_name[n].capacity is EarlierCapacity.OFFICIAL]
    people = [
        replace(
            attendee,
            attests=attendee.attests or (attendee.name in attesters and attendee.capacity is not EarlierCapacity.CHAIR),
            takes_minutes=attendee.takes_minutes or attendee.name in (*labelled.get("secretary", ())[:1], *secretaries),
            recused_from=tuple(p.number for p in paragraphs if _is_recused(attendee.name, p)),
        )
        for attendee in by_name.values()
    ]
    return sorted(people, key=lambda attendee: list(EarlierCapacity).index(attendee.capacity))


def is_doubtful(labelled: front.TextsByLabel, outer_text: str, people: Sequence[EarlierAttendee]) -> bool:
    """Say whether the parsed attendance is unreliable: empty, misaligned or implausible."""
    lists = [labelled.get(label, ()) for label in ("members", "substitutes", "others", "absent")]
    chairs = sum(person.capacity is EarlierCapacity.CHAIR for person in people)
    return bool(
        labelled.get(front.UNPLACED)
        or any(map(front.LABEL.fullmatch, labelled.get("members", ())[:1]))  # two lists in one
        or _FORMATTING_HINT_PATTERN.search(outer_text)
        or not people
        or chairs != ("ordf" in outer_text.lower())
        or any(cells and not _parse_people(cells[:1]) and len(cells[0]) > len("Inga.") for cells in lists)
        or any(re.search(r"(?: [a-zåäö]+){4}\.$", cell) for cells in lists for cell in cells)
    )


def _parse_people(cells: Iterable[str]) -> list[tuple[str, list[str]]]:
    """Parse cells into names, each with the notes that follow it."""
    people: list[tuple[str, list[str]]] = []
    lines = _UNENDED.sub(lambda match: match[0].replace("\n", " "), "\n".join(cells)).split("\n")
    if any(_SURNAME_FIRST_PATTERN.match(line) and not re.match(_NAME, line) for line in lines):  # "Ek, Eva"
        lines = [_SURNAME_FIRST_PATTERN.sub(r"\2 \1", line) for line in lines]
    for cell in lines:
        text = re.sub(r"^§ ?\d+ ", "", BULLET.sub("", cell, 1) if BULLET.match(cell) else cell)
        text = _A_PARTY.sub(", ", _NEXT_NAME.sub(r"\1, ", _POLITICAL_PARTY_PATTERN.sub("", text)))
        if _EMPTY_BOX.search(text):
            text = f"{text}, frånvarande"
        text = _BOX.sub("", text)
        for part in filter(None, re.split(r"\s*(\([^)]*\))\s*|[,;]\s*| och | [-–] (?!\d)", text)):
            name = re.match(_NAME, part)
            if name and not _NO_NAME.search(name[0]):
                people.append((name[0], [part[name.end() :].strip()]))
            elif people:
                people[-1][1].extend(re.split(", |/", part.strip("() ")))
    return people


def _build_attendee(name: str, notes: Sequence[str], listed_as: EarlierCapacity, *, present: bool) -> EarlierAttendee:
    text = ", ".join(notes)
    roles = (role for role, words in _ROLES if re.search(words, text, re.IGNORECASE))
    capacity = next(roles, listed_as)
    if listed_as is EarlierCapacity.OFFICIAL and capacity is not EarlierCapacity.SUBSTITUTE:
        capacity = listed_as  # a guest may be the chair of something else
    replaced = _REPLACES.search(text) if capacity is EarlierCapacity.SUBSTITUTE else None
    remarks = (remark.lower() if re.fullmatch(r"\w+(?:chef|are|ör)", remark) else remark for remark in notes)
    titles = (
        remark for remark in remarks if remark[:1].islower() and not remark.startswith(("sekr", "ej ", "protokoll"))
    )
    return EarlierAttendee(
        name,
        capacity,
        present=present and not re.search(_ABSENT, text, re.IGNORECASE),
        title=next(titles, "") if capacity is EarlierCapacity.OFFICIAL else "",
        replaces=replaced[1] if replaced else "",
        attests="juster" in text.lower(),
        takes_minutes=re.search(r"(?i)sekr|protokoll(?:för|\b)", text) is not None,
    )


def _is_recused(name: str, paragraph: Suggestion) -> bool:
    sentences = re.split(r"[.\n]", paragraph.background)
    return any(name in sentence and re.search(r"\bjäv", sentence, re.IGNORECASE) for sentence in sentences)
