"""What minutes say around their §§: when, where and who."""

import re
from bisect import bisect
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import date

from app.kernel.text import parsing
from app.kernel.text.cleaning import clean_line
from app.meetings.legacy_minutes.domain import (
    EarlierAttendee,
    EarlierCapacity,
    EarlierParagraphFacts,
)
from app.site.imports.domain.grant_facts import A_PARTY
from app.site.imports.domain.minutes.layout import BULLET, Block
from app.site.imports.domain.source import SourceParagraph, SourceTable, key

Labelled = Mapping[str, Sequence[str]]
"""What stands after each label; "" has what stands before the first."""

_LABELS = {
    "attested": r"justeringens.*?(?:tid|och|datum)|justering(?:sdatum)?|justerat|justeras",
    "posted": (
        r"anslaget (?:har satts|sätts|satt|tas) \w+(?: efter)?|datum (?:för|då) anslag[a-zåäö ]+"
        r"|(?:bevis om )?anslag(?:sbevis|sdatum|et)?|anslag ?/ ?bevis"
    ),
    "where": (
        r"plats och tid|tid och plats|(?:tid|plats) ?/ ?(?:plats|tid)"
        r"|(?:mötes|sammanträdes)?(?:plats|lokal)"
    ),
    "when": r"(?:sammanträdes|mötes)?(?:datum|dag|tid)(?: och tid)?|klockan",
    "body": r"organ|instans",
    "absent": r"frånvarande(?: ledamöter)?|ej närvarande|(?:anmält )?förhinder",
    "substitutes": r"(?:(?:ej|icke|närvarande) )?(?:(?:tjg|tjänstgörande)\.? )?ers(?:ättare)?\.?",
    "others": (
        r"övriga(?: (?:närvarande|deltaga\w+))?|tjänste(?:män|personer)|adjungerade|kansli"
        r"|förbundschef(?=:)"
    ),
    "members": (
        r"närvaro|närv\.?|(?:närvarande|beslutande|ordinarie)(?: ledamöter)?|ledamöter|deltagare"
    ),
    "attester": r"(?:protokolls?)?justerare|justerande|(?:utses )?att justera|justeringsperson",
    "secretary": r"sekreterare|vid protokollet|protokollförare",
    "chair": r"ordförande",
    "vice": r"vice ordförande(?=:)",
    "other": r"underskrifter|paragrafer|innehåll\w*|ärendelista|dagordning|förvaringsplats[^:\t]*",
}
_LABEL = re.compile(
    "(?:" + "|".join(f"(?P<{name}>{words})" for name, words in _LABELS.items()) + ")"
    r"(?:\s*:\s*|\t+|(?: \([^)]*\):?)?$|\s*[_.…]{3,}\s*| (?=\d)|(?<!dag) (?=(?-i:[A-ZÅÄÖ])))",
    re.IGNORECASE,
)
SIGNATURES = re.compile(
    r"(?:vid protokollet|underskrifter|justeras|justerat|justerare|justerande|sekreterare"
    r"|justeringsdatum"
    r"|ordförande|anslag(?:sbevis|et|sdatum)?|bevis om anslag|anslag ?/ ?bevis)"
    r"(?:\s*[:\t_…]|$| \d| den \d)|"
    r"(?:protokollet|dokumentet) (?:är |har )?(?:\w+t )?(?:justera|ansl[ao]g|signera)"
    r"|signaturer$|[_.…]{8,}\s+[_.…]{8,}|\w+,? (?:den \d\d? \w+ \d{4}|som ovan)$",
    re.IGNORECASE,
)
_MONTH = "jan|feb|mar|apr|maj|jun|jul|aug|sep|okt|nov|dec"
_DAY = re.compile(
    r"(?:\b\w{3,4}dag(?:en)? )?(?:den )?(?<!\d)(?P<day>\d{4}[-.]\d\d[-.]\d\d"
    rf"|\d\d?(?::[ae])? (?:{_MONTH})\w*\.? \d{{4}}|\d\d?/\d\d?[ /-]+(?:20)?\d\d"
    r"|(?:20)?\d{6})(?!\d)",
    re.IGNORECASE,
)
_HOURS = re.compile(
    r"(?:\bkl(?:ockan)?\b[.:]?\s*|(?=\d\d?[.:]\d\d))(\d\d?(?:[.:]\d\d)?)"
    r"(?:\s*(?:[-–—]|till|och (?:av)?slut\w+)\s*(?:kl\.?\s*)?(\d\d?(?:[.:]\d\d)?))?",
    re.IGNORECASE,
)
_ATTESTED = re.compile(r"\bjuster(?:ing\w*|as|at|ades)\b(?!\s*senast)", re.IGNORECASE)
_POSTED = re.compile(
    r"\banslag\w*(?! tas)(?! ned)\b|\buppsättande|\banslogs|\btillkännag\w+", re.IGNORECASE
)
_ASIDE = 8  # points that a name may stand to the left of its label
_NOBODY = "·"
_UNPLACED = "unplaced"  # lines with fewer cells than there are labels above them
_ADJOURNED = re.compile(r"(?:[^,]*journer).*")
_NEAR = 60  # letters from a word to its day

_WORD = r"[A-ZÅÄÖÉÜØÆ][\w'’-]+"
_NAME = rf"{_WORD}(?: (?:(?:von|af|de|van|der|la|el|al) )*(?:{_WORD}|[A-ZÅÄÖ]\.?(?= )))+"
_NO_NAME = re.compile(
    r"region\b|kommun|landsting|förbund|kassan|förmedling|ordf|ledamot|ersätt|\bvice\b",
    re.IGNORECASE,
)
_REPLACES = re.compile(rf"(?:\b[Ff]ör|[Ee]rsätter|[Ee]rs\.) ({_NAME})")
_UNENDED = re.compile(
    rf"\([^()]*\)|\b(?:(?:för|ersätter)(?: {_WORD}(?!\n{_NAME}))?|von|af|van)\n"
    r"|\n(?=(?:von|af|de|van) )"
)  # in a PDF
_A_PARTY = re.compile(rf"(?:, | )(?=(?:{A_PARTY.pattern})(?!\w))")
# Two columns that have been copied out of a PDF stand on one line.
_NEXT_NAME = re.compile(
    rf"(, (?:vice )?(?:ordf\w*\.?|ledamot|ersättare)|§ ?\d[\d ,–-]*) +(?={_NAME})"
)
_IN_POLITICS = re.compile(r" ?\((?:[A-ZÅÄÖ]{1,3}|[a-z]{1,2}|-)\)")
_TICKED = re.compile(r"[xX✓✔☒☑]|(?i:ja|närv\w*|digitalt|tjg)\b")
_SERVING = re.compile(r"(?i)(?:tjänstgörande|tjg\.?) ers|ersatt av|ersätts av")
_SERVES_FOR = re.compile(r"(?i)(?:tjänstgör\w*|ersättare|i stället) för|ersätter")
_ABSENT = r"frånv|förhind|(?:ej|inte) närv|\bsjuk\b"
_TURNED = re.compile(rf"^((?:von |af )?{_WORD}(?: {_WORD})?), ({_WORD})(?=,| \(| i stället|$)")
_TICKS = {"närvarande": True, "närvaro": True, "närv": True, "frånvarande": False}
_ROLES = (
    (EarlierCapacity.VICE_CHAIR, r"\bv(?:ice|\.)? ?ordf"),
    (EarlierCapacity.CHAIR, r"\bordf"),
    (EarlierCapacity.SUBSTITUTE, r"\bers(?:ätt|\b)|\btjg\b|suppleant|(?:tjänstgör|i stället) för"),
    (
        EarlierCapacity.OFFICIAL,
        r"chef\b|sekr|samordnare|revisor|ekonom\b|administratör|koordinator",
    ),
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


def lines_of(blocks: Iterable[Block]) -> Iterator[str]:
    """Yield the lines; of a table row by row, or column by column when its labels are on top."""
    lefts: Sequence[float] = ()  # of labels that stand side by side in a PDF
    for block in blocks:
        if isinstance(block, SourceParagraph):
            if _LABEL.match(block.text):
                lefts = block.starts if _side_by_side(block.text) else ()
            yield _under(lefts, block)
        elif ticked := list(_ticked(block)):
            yield from ("Närvarande:", *ticked)
        elif _labels_on_top(block):
            for column in range(len(block.lines[0].cells)):
                for line in block.lines:
                    yield from line.at(column).text.splitlines()
        else:
            for line in block.lines:
                yield from "\t".join(line.filled).splitlines()


def _side_by_side(line: str) -> list[str]:
    """Return the lists of people that a line has the labels of, if it has nothing else."""
    cells = re.split(r"\t+", line)
    labels = [one.lastgroup or "" for one in map(_LABEL.fullmatch, cells) if one]
    return labels if len(labels) == len(cells) > 1 and set(labels) <= set(_LISTS) else []


def _under(lefts: Sequence[float], line: SourceParagraph) -> str:
    """Return a line with a cell for each column: a list that has ended leaves no tab in a PDF."""
    parts = line.text.split("\t")
    if not lefts or len(parts) != len(line.starts):
        return line.text
    cells: list[list[str]] = [[] for _ in lefts]
    for part, start in zip(parts, line.starts, strict=True):
        cells[max(bisect(lefts, start + _ASIDE) - 1, 0)].append(part)
    return "\t".join(", ".join(cell) or _NOBODY for cell in cells)


def _ticked(table: SourceTable) -> Iterator[str]:
    """Yield everybody in a table where a column of crosses says who was there."""
    head, *lines = table.lines
    serving = (n for n, one in enumerate(head.cells) if n and _SERVING.match(one.text))
    beside = next(serving, None)
    whom = next((n for n, one in enumerate(head.cells) if _SERVES_FOR.match(one.text)), None)
    for column, cell in enumerate(head.cells):
        marks = [line.at(column).text for line in lines]
        if key(cell.text) in _TICKS and any(map(_TICKED.match, marks)):
            if any(re.match(_NAME, mark) for mark in marks):
                continue
            for line, mark in zip(lines, marks, strict=True):
                there = bool(_TICKED.match(mark)) == _TICKS[key(cell.text)]
                instead = clean_line(line.at(beside).text)
                said = [clean_line(text) for text in line.filled if text not in {mark, instead}]
                said = [f"ersätter {one}" if one == line.at(whom).text else one for one in said]
                alone = len(line.filled) == 1 and _LABEL.fullmatch(line.text)
                yield ", ".join(said if there or alone else [*said, "frånvarande"])
                if instead and said and not there:
                    yield f"{instead}, ersättare för {said[0]}"
            return


def _labels_on_top(table: SourceTable) -> bool:
    first = [text.split("\n")[0] for text in table.lines[0].filled]
    return len(first) > 1 and all(map(_LABEL.fullmatch, first))


def labelled(lines: Iterable[str]) -> Labelled:
    """Return what stands after each label, cell by cell."""
    found: dict[str, list[str]] = defaultdict(list)
    name = ""
    columns: list[str] = []  # labels side by side, made with tabs
    for line in lines:
        rest, cells = line, re.split(r"\t+", line)
        if labels := _side_by_side(line):
            columns = labels
            continue
        if columns and not _LABEL.match(line):
            for column, cell in zip(columns, cells, strict=False):
                found[column] += [] if cell == _NOBODY else [clean_line(cell)]
            found[_UNPLACED] += [] if len(cells) == len(columns) else [clean_line(line)]
            continue
        columns = []
        while rest := rest.strip():
            # After a name, "ordförande" is what she is; with a colon it is a label there too.
            label = _LABEL.match(rest)
            if label and (rest == line.strip() or ":" in label[0] or name not in _LISTS):
                name, rest = label.lastgroup or "", rest[label.end() :]
            else:
                cell, rest = [*re.split(r"\t| {3,}", rest, maxsplit=1), ""][:2]
                found[name].append(clean_line(cell))
    return dict(found)


def first_day(texts: Iterable[str]) -> date | None:
    """Return the first day that stands in some texts."""
    for text in texts:
        for found in _DAY.finditer(clean_line(text)):
            with suppress(parsing.ParseError):
                return parsing.parse_date(found["day"])
    return None


def is_a_title(text: str) -> bool:
    """Say whether a line names the minutes, or is a day and nothing else."""
    return "protokoll" in text.lower().split() or _DAY.fullmatch(text.strip()) is not None


def attested_on(text: str) -> date | None:
    """Return the day that the minutes say they were attested."""
    return _day_after(_ATTESTED, text, until="anslag|tillkännag|sammanträdes")


def posted_on(text: str) -> date | None:
    """Return the day that the minutes say their notice went up."""
    return _day_after(_POSTED, text, until="ned|ner|sammanträdes")


def _day_after(word: re.Pattern[str], text: str, *, until: str) -> date | None:
    near = (text[one.end() : one.end() + _NEAR] for one in word.finditer(text))
    return first_day(re.split(rf"(?i)\b(?:{until})", one)[0] for one in near)


def hours(texts: Iterable[str]) -> tuple[str, str]:
    """Return when the meeting began and ended, as they are written."""
    found = _HOURS.search(_DAY.sub("", " ".join(texts)))
    return (found[1], found[2] or "") if found else ("", "")


def place(texts: Iterable[str]) -> str:
    """Return what is left of "Plats och tid" without the day and the hours."""
    left = (_HOURS.sub("", _DAY.sub("", _ADJOURNED.sub("", text))) for text in texts)
    return ", ".join(filter(None, (part.strip(" .") for one in left for part in one.split(","))))


def place_by_hours(texts: Iterable[str]) -> str:
    """Return what stands beside the hours, in minutes that have no label for the place."""
    found = (_HOURS.search(_DAY.sub("", text)) for text in texts)
    beside = (one.string[one.end() :] or one.string[: one.start()] for one in found if one)
    return place(one for one in beside if not re.search(r"(?i)mötet?\b|sammanträdet?\b", one))


def astray(lines: Iterable[str]) -> list[str]:
    """Return the first line that says from when to when, under whichever label it has landed."""
    found = (_HOURS.search(line) for line in lines)
    return [one.string for one in found if one and one[2] and one[0][0] in "Kk"][:1]


def attendance(
    said: Labelled, around: str, paragraphs: Sequence[EarlierParagraphFacts]
) -> list[EarlierAttendee]:
    """Return who took part, and who was replaced; ``around`` is all that is not a §."""
    found: dict[str, EarlierAttendee] = {}
    for label, capacity in _LISTS.items():
        for name, notes in _people(said.get(label, ())):
            one = _attendee(name, notes, capacity, present=label != "absent")
            if label == "chair" and name in found:
                found[name] = replace(found[name], capacity=EarlierCapacity.CHAIR)
            found.setdefault(name, one)
    for one in list(found.values()):
        if one.replaces:
            found.setdefault(one.replaces, EarlierAttendee(one.replaces, present=False))
    chosen = [c for one in paragraphs for c in one.clauses if re.search(r"\bjustera(?:re)?\b", c)]
    attesters = " ".join(said.get("attester") or chosen[:1])
    writers = re.findall(rf"(?i:sekreterare|vid protokollet)[^\n]*?[\W_]+({_NAME})", around)[:1]
    writers += re.findall(rf"({_NAME}), (?i:sekr|protokollförare)", around)
    writers += re.findall(rf"(?m)^({_NAME})(?:\t.*)?\n(?i:sekreterare)", around)
    writers = [name for name in writers if _is_official(found.get(name))]
    people = [
        replace(
            one,
            attests=one.attests
            or (one.name in attesters and one.capacity is not EarlierCapacity.CHAIR),
            takes_minutes=one.takes_minutes
            or one.name in (*said.get("secretary", ())[:1], *writers),
            recused_from=tuple(p.number for p in paragraphs if _is_recused(one.name, p)),
        )
        for one in found.values()
    ]
    return sorted(people, key=lambda one: list(EarlierCapacity).index(one.capacity))


def is_unplaced(said: Labelled, name: str) -> bool:
    """Say whether lists stood side by side, and nothing tells which of them a name was in."""
    labels = (_LABEL.fullmatch(one) for one in said.get("members", ())[:1])
    run_together = any(one and one.lastgroup in _LISTS for one in labels)
    return run_together or any(name in line for line in said.get(_UNPLACED, ()))


def has_role(name: str, line: str) -> bool:
    """Say whether a line tells, after a name, what the person is."""
    notes = dict(_people(line.split("\t"))).get(name, ())
    roles = "|".join([r"\bled(?:amot|\.)", *(words for _, words in _ROLES)])
    return re.search(roles, ", ".join(notes), re.IGNORECASE) is not None


def _is_official(one: EarlierAttendee | None) -> bool:
    return one is not None and one.capacity is EarlierCapacity.OFFICIAL


def _people(cells: Iterable[str]) -> list[tuple[str, list[str]]]:
    """Return each name with what stands after it, up to the next name."""
    found: list[tuple[str, list[str]]] = []
    lines = _UNENDED.sub(lambda one: one[0].replace("\n", " "), "\n".join(cells)).split("\n")
    if any(_TURNED.match(one) and not re.match(_NAME, one) for one in lines):  # "Ek, Eva"
        lines = [_TURNED.sub(r"\2 \1", one) for one in lines]
    for cell in lines:
        text = re.sub(r"^§ ?\d+ ", "", BULLET.sub("", cell, 1) if BULLET.match(cell) else cell)
        text = _A_PARTY.sub(", ", _NEXT_NAME.sub(r"\1, ", _IN_POLITICS.sub("", text)))
        if "☐" in text:  # a box that is not ticked
            text = f"{text}, frånvarande"
        text = re.sub(r"[☐☒☑]\s*", "", text)
        for part in filter(None, re.split(r"\s*(\([^)]*\))\s*|[,;]\s*| och | [-–] (?!\d)", text)):
            name = re.match(_NAME, part)
            if name and not _NO_NAME.search(name[0]):
                found.append((name[0], [part[name.end() :].strip()]))
            elif found:
                found[-1][1].extend(re.split(", |/", part.strip("() ")))
    return found


def _attendee(
    name: str, notes: Sequence[str], listed_as: EarlierCapacity, *, present: bool
) -> EarlierAttendee:
    text = ", ".join(notes)
    roles = (role for role, words in _ROLES if re.search(words, text, re.IGNORECASE))
    capacity = next(roles, listed_as)
    if listed_as is EarlierCapacity.OFFICIAL and capacity is not EarlierCapacity.SUBSTITUTE:
        capacity = listed_as  # a guest may be the chair of something else
    replaced = _REPLACES.search(text) if capacity is EarlierCapacity.SUBSTITUTE else None
    said = (one.lower() if re.fullmatch(r"\w+(?:chef|are|ör)", one) else one for one in notes)
    titles = (
        one
        for one in said
        if one[:1].islower() and not one.startswith(("sekr", "ej ", "protokoll"))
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


def _is_recused(name: str, paragraph: EarlierParagraphFacts) -> bool:
    sentences = re.split(r"[.\n]", paragraph.background)
    return any(name in one and re.search(r"\bjäv", one, re.IGNORECASE) for one in sentences)
