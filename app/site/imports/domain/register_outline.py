"""Parse a register with a heading per case and its records listed below. Pure."""

import re
from collections.abc import Iterator

from app.site.imports.domain import flow, times
from app.site.imports.domain.heads import Head, Synonyms, find_head
from app.site.imports.domain.mapping import Mapper
from app.site.imports.domain.source import Source, SourceParagraph, SourceTable, key, table_of

Told = dict[str, str]
"""What is said of a case or a record, by the names of a register's columns."""

_CASE = re.compile(
    r"(?:(?i:dnr|diarien(?:umme)?r|ärende)[.:]?\s*)?"
    r"(?P<number>(?:[A-ZÅÄÖ]{1,6} ?)?(?:20\d\d[-/:.]\d{1,4}|\d{1,4}/(?:20)?[12]\d))"
    r"(?:[\s,:–-]*\s(?P<heading>\D.*))?",
    re.DOTALL,
)
_SECRET = re.compile(r"[\s,–-]*[(\[](sekretess|[^()]*OSL[^()]*)[)\]]$", re.IGNORECASE)
_CLOSED = re.compile(
    r"(?i)[\s,.(–-]*\b(?:(?:ärendet )?avsluta(?:t|d|des)|ad acta):? (?:den )?(\d[^)]*?)[).]*$"
)
_LABELLED = re.compile(r"([^:\t\d]{2,25})[:\t]\s*(.+)", re.DOTALL)
_BEFORE = re.compile(r"(?:[•*-]|\d\d?[.)\t])?\s*")
_WAY = re.compile(
    r"(?P<way>in|ut|[iu](?=\t)|ink\w*|utg\w*|uppr\w*|skicka\w+|exp\w*|från|till)\b\.?[\s,]*"
    r"(?:(?:från|till) )?(?:(?P<party>[^:\t]*?)(?::|\t| [-–] ))?\s*(?P<content>.+)",
    re.IGNORECASE,
)
_WAY_LAST = re.compile(
    r"(?P<content>.+?)[\s,]+\(?(?P<way>ink\w*|in|utg\w*|ut|uppr\w*|skicka\w+)"
    r"(?:,? (?:från|till) (?P<party>[^)]+)|(?=\)?$))\)?",
    re.IGNORECASE,
)
_WAYS = {"från": "in", "till": "ut"}
_OF_A_CASE = {"number", "heading", "counterpart", "closed_on", "opened_on", "state", "secrecy"}


def head_of(source: Source, columns: Synonyms, mapper: Mapper) -> Head | None:
    """Convert a register in outline form to a table with a row per case and record."""
    labels = {key(word): name for name in _OF_A_CASE for word in columns[name]}
    rows: list[Told] = []
    case: Told = {}
    used: list[str] = []
    for part in _parts(source, columns):
        if isinstance(part, dict):
            rows += [part] if case else []
            used += [" ".join(part.values())] if case else []
            continue
        label = _LABELLED.fullmatch(part)
        name = labels.get(key(label[1]), "") if label else ""
        if found := _CASE.fullmatch(part):
            case = {"number": found["number"]} | _heading(found["heading"] or "")
            rows.append(case)
        elif label and name:
            case[name] = label[2]
        elif closed := _CLOSED.match(part):
            case["closed_on"] = closed[1]
        elif case and (record := _record(part)):
            rows.append(record)
        elif case and not case.get("heading") and "\t" not in part:
            case |= _heading(part)
        else:
            continue
        used.append(part)
    if all("number" in row for row in rows):
        return None
    for text in used:
        mapper.use_text(text)
    return _as_a_table(rows)


def listed(cell: str) -> Head | None:
    """Return the records of a cell whose lines each begin with a day."""
    lines = re.split(r"\n(?=\W*\d)|(?<=\)) (?=\d{4}-)", cell)
    rows = [_record(line.replace("\n", " ")) for line in lines]
    return _as_a_table(list(filter(None, rows))) if all(rows) else None


def _as_a_table(rows: list[Told]) -> Head:
    names = list(dict.fromkeys(["number", "heading", "content", *(n for r in rows for n in r)]))
    table = table_of([row.get(name, "") for name in names] for row in [{}, *rows])
    return Head(table, table.lines[0], {name: n for n, name in enumerate(names)}, (), table.lines)


def _parts(source: Source, columns: Synonyms) -> Iterator[str | Told]:
    """Yield lines of text, and the rows of tables that name their columns."""
    whole = flow.flowed(source, lambda _, text: text[0].isdigit() or text[0].isupper())
    named = source.separated and find_head(source.separated, columns, at_least=3)
    for block in [named.table] if named else whole.blocks:
        if isinstance(block, SourceParagraph):
            yield from block.text.split("\n")
        else:
            yield from _of_table(block, find_head(block, columns, at_least=3))


def _of_table(table: SourceTable, head: Head | None) -> Iterator[str | Told]:
    for line in table.lines:
        if head and line.filled == head.line.filled:
            continue
        said = {name: head.text(line, name) for name in head.columns} if head else {}
        if len(line.filled) > 1 and said and not _CASE.fullmatch(line.filled[0]):
            said.setdefault("content", said.pop("heading", "") or said.pop("both", ""))
            said.setdefault("party", said.pop("counterpart", ""))
            yield {
                name: text for name, text in said.items() if name not in {"serial", "number"}
            } | {
                "read": " ".join([*head.line.filled, *(head.text(line, n) for n in head.columns)])
                if head
                else ""
            }
        elif len(line.cells) % 2 == 0 and line.cells[2:] and line.at(0).text[:1].isalpha():
            texts = [one.text for one in line.cells]  # labels and values, two and two
            yield from map("\t".join, zip(texts[::2], texts[1::2], strict=True))
        else:
            yield "\t".join(line.filled)


def _heading(text: str) -> Told:
    closed = _CLOSED.search(text)
    return (
        {"heading": text[: closed.start()], "closed_on": closed[1]} if closed else {"heading": text}
    )


def without_secrecy(heading: str) -> tuple[str, str]:
    """Split "Klagomål (sekretess)" into the heading and the secrecy mark."""
    found = _SECRET.search(heading)
    return (heading[: found.start()], found[1]) if found else (heading, "")


def _record(line: str) -> Told | None:
    """Parse a line that starts with a date into a record's fields; None otherwise."""
    text = _BEFORE.sub("", line, 1)
    day = times.DAY.match(times.flat(text))
    if day is None:
        return None
    rest = text[day.end() :].strip(" \t,:–-.")
    found = _WAY.fullmatch(rest) or _WAY_LAST.fullmatch(rest)
    if found is None:
        return {"dated": day["day"], "content": rest}
    way = _WAYS.get(found["way"].lower(), found["way"])
    said = {"party": found["party"] or "", "content": found["content"]}
    return {"dated": day["day"], "direction": way} | said
