"""Earlier minutes as rows to look through: the meeting, who took part, and the §§. Pure."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import asdict, replace
from itertools import chain
from typing import Any

from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive import MASKED
from app.meetings.legacy_minutes import domain
from app.meetings.legacy_minutes.domain import (
    EarlierAttendee,
    EarlierCapacity,
    EarlierFacts,
    EarlierParagraphFacts,
)
from app.site.imports.domain.minutes import front, layout, paragraphs
from app.site.imports.domain.rows import Context, Field, Group, ImportRow, Type, plain
from app.site.imports.domain.source import Source, SourceFormat, SourceParagraph, key

SENTENCES = {
    "moving_in.minutes_body": "Organet {body} finns inte här. Välj ett av dessa: {known}.",
    "moving_in.minutes_number": (
        "§ {number} har redan getts i Klubba, i {body} {year}. Samma nummer kan inte stå i två "
        "protokoll. Kontrollera dag, organ och paragrafnummer."
    ),
    "moving_in.minutes_paragraph": (
        "”{line}” går inte att läsa som en paragraf. Skriv till exempel ”§ 4 Årsredovisning”, "
        "eller ”1–7” för flera utan rubriker."
    ),
}
_UNREAD_HEADING = "Se filen"
_MOST_PARAGRAPHS = 500  # typed as a span
_SHOWN = 600  # letters of what was read

_MEETING = (
    Field("body", "Organ", required=True, suggests="bodies"),
    Field("held_on", "Sammanträdets dag", Type.DAY, required=True),
    Field("opened_at", "Började", Type.CLOCK),
    Field("closed_at", "Slutade", Type.CLOCK),
    Field("place", "Plats"),
    Field("attested_on", "Justerat", Type.DAY),
    Field("posted_on", "Anslaget", Type.DAY),
)
_TYPED = Field("typed", "Paragrafer, en på varje rad, eller till exempel 1–7", Type.LINES, True)
GROUPS = (
    Group(
        "minutes",
        "Protokoll",
        _MEETING,
        title=("body", "held_on"),
        adds={"paragraph": "en paragraf", "attendee": "en deltagare"},
    ),
    Group(
        "scan", "Protokoll som inte kan läsas av", (*_MEETING, _TYPED), title=("body", "held_on")
    ),
    Group(
        "attendee",
        "Närvaro",
        (
            Field("name", "Namn", required=True),
            Field("capacity", "Uppdrag", Type.CHOICE, True, domain.CAPACITY_WORDS),
            Field("title", "Titel"),
            Field("replaces", "Tjänstgör för"),
            Field("absent", "Frånvarande", Type.YES),
            Field("attests", "Justerare", Type.YES),
            Field("takes_minutes", "Sekreterare", Type.YES),
        ),
        title=("name", "absent"),
    ),
    Group(
        "paragraph",
        "Paragrafer",
        (
            Field("number", "Paragraf", Type.WHOLE, required=True),
            Field("heading", "Rubrik", required=True),
            Field("case_number", "Diarienummer"),
            Field("background", "Text", Type.LONG),
            Field("clauses", "Beslut, ett på varje rad", Type.LINES),
            Field("dispatch_to", "Skickat till", Type.LINES),
            Field("withheld", "Sekretess: rubrik och text sparas bara i filen", Type.YES),
        ),
        title=("number", "heading"),
    ),
)
_BODIES = re.compile(r"styrelse|arbetsutskott|beredningsgrupp|presidi", re.IGNORECASE)
_NAMED = {
    "arbetsutskott": "Arbetsutskottet",
    "beredningsgrupp": "Beredningsgruppen",
    "presidi": "Presidiet",
}
_PRESENT = re.compile(r"(?:Närvarande|Beslutande)(?: ledamöter)?(?:[:\t]|$)")
_BY_LOOKS = re.compile(r"(?i)fet ?stil|kursiv|understruk|överstruk")
_A_DECISION = re.compile(
    r"(?i)\b(?:styrelsen|utskottet) (?:beslutar|beslutade|beslöt) att|utsågs|valdes"
)
_SPAN = re.compile(r"§*\s*(\d{1,4})\s*[-–]\s*§?\s*(\d{1,4})")
_ONE = re.compile(r"§?\s*(\d{1,4})\s*§?[.:]?(?:\s+(.*))?")


def recognise(source: Source) -> float:
    """Say how sure it is that a source is minutes."""
    if source.form is SourceFormat.PDF and not source.blocks:
        return 0.9 if "protokoll" in source.name.lower() else 0.3
    if source.form is SourceFormat.WORKBOOK:
        return 0
    laid = layout.laid_out(source)
    title = " ".join([source.name, *laid.margins, *front.lines_of(laid.front)]).lower()
    if not laid.sections or re.search(r"\bkallelse\b", title[:_SHOWN]):
        return 0
    return 0.95 if re.search("protokoll|närvarande|beslutande", title) else 0.4


def read(source: Source, context: Context) -> Iterator[ImportRow]:
    """Yield the one meeting that a file tells of."""
    if source.form is SourceFormat.WORKBOOK:
        return
    laid = layout.laid_out(source)
    sections, end = _without_signatures(laid.sections)
    above = list(front.lines_of(laid.front))
    around = "\n".join([*above, *end])
    said = front.labelled(above)
    values, doubts = _meeting(said, [*said.get("", ()), *laid.margins], source.name, context)
    values |= {"attested_on": front.attested_on(around), "posted_on": front.posted_on(around)}
    found = [paragraphs.read(section) for section in sections]
    people = front.attendance(said, around, found)
    attendees = (
        _attendee_row(one, above, mixed=front.is_unplaced(said, one.name)) for one in people
    )
    children = [*attendees, *_paragraph_rows(sections, found)]
    if not found:
        why = "Inga paragrafer hittades" if source.blocks else "Filen är en bild utan text"
        doubts[""] = f"{why}. Filen sparas som den är, med de uppgifter som du fyller i."
    elif not people:
        doubts[""] = "Ingen närvaro hittades. Protokollet kan sparas ändå."
    elif _BY_LOOKS.search(around) or all(
        one.capacity is not EarlierCapacity.CHAIR for one in people
    ):
        doubts[""] = "Närvaron gick inte att läsa säkert. Jämför den med filen."
    if any(_PRESENT.match(line) for one in laid.sections for line in front.lines_of(one.blocks)):
        doubts[""] = "Filen verkar ha flera sammanträden. Dela den, så att varje får sin egen fil."
    elif MASKED in source.text:
        doubts[""] = "Filen innehåller personnummer. De läses inte av, men står kvar i filen."
    group = "minutes" if found else "scan"
    yield ImportRow(
        group, values, "\n".join(above)[:_SHOWN], doubts=doubts, children=tuple(children)
    )


def _without_signatures(sections: list[layout.Section]) -> tuple[list[layout.Section], list[str]]:
    """Return the §§, and the lines that follow the last of them."""
    blocks = sections[-1].blocks if sections else ()
    for place, block in enumerate(blocks):
        if front.SIGNATURES.match(next(front.lines_of([block]), "")):
            last = replace(sections[-1], blocks=blocks[:place])
            return [*sections[:-1], last], list(front.lines_of(blocks[place:]))
    return sections, []


def _meeting(
    said: front.Labelled, title: Sequence[str], filename: str, context: Context
) -> tuple[dict[str, Any], dict[str, str]]:
    doubts = {}
    when = [*said.get("when", ()), *said.get("where", ())]
    day = front.first_day([*when, *filter(front.is_a_title, title), *title])
    if day is None and (day := front.first_day([filename])):
        doubts["held_on"] = "Dagen är tagen ur filens namn."
    body = _body([*said.get("body", ()), *title, filename], context)
    if not body:
        doubts["body"] = "Det står inte vilket organ som sammanträdde."
    elif context.bodies and body not in context.bodies:
        doubts["body"] = f"{body} finns inte här. Välj ett annat organ, eller lägg till det först."
    timed = [*when, *said.get("", ())]
    timed = timed if front.hours(timed)[0] else front.astray(chain(*said.values()))
    opened, closed = front.hours(timed)
    place = front.place(said.get("where", ())[:2])
    if not place and (place := front.place_by_hours(timed)):
        doubts["place"] = "Det står bredvid klockslaget. Är det platsen?"
    values = {"held_on": day, "opened_at": opened, "closed_at": closed, "place": place}
    return values | {"body": body or context.board}, doubts


def _body(texts: Sequence[str], context: Context) -> str:
    for text in texts:
        named = [one for one in context.bodies if re.search(rf"(?i)\b{re.escape(one)}s?\b", text)]
        words = {word.lower() for word in _BODIES.findall(text)}
        # "Styrelsens arbetsutskott" is not the board.
        others = [one for one in named if one != context.board]
        for word in sorted(words & set(_NAMED)):
            others += [one for one in context.bodies if word in key(one)] or [_NAMED[word]]
        if others or named or words:
            return others[0] if others else context.board
    return ""


def _attendee_row(one: EarlierAttendee, lines: Sequence[str], *, mixed: bool) -> ImportRow:
    text = next((line for line in lines if one.name in line), one.name)
    unsure = mixed and not any(front.has_role(one.name, line) for line in lines)
    return ImportRow(
        "attendee",
        asdict(one) | {"absent": not one.present},
        text,
        doubts={"capacity": "Det syns inte i vilken spalt personen står. Stämmer uppdraget?"}
        if unsure
        else {},
        extra={"recused_from": one.recused_from},
    )


def _paragraph_rows(
    sections: Sequence[layout.Section], found: Sequence[EarlierParagraphFacts]
) -> Iterator[ImportRow]:
    for place, (section, one) in enumerate(zip(sections, found, strict=True)):
        doubts = {}
        if place and one.number != found[place - 1].number + 1:
            doubts["number"] = f"Paragrafen före har nummer {found[place - 1].number}."
        if one.withheld:
            doubts["withheld"] = "Paragrafen nämner sekretess. Ta bort krysset om den är offentlig."
        if not one.clauses and _A_DECISION.search(one.background):
            doubts["clauses"] = "Texten kan innehålla ett beslut. Skriv det här i så fall."
        inside = [
            b for b in section.blocks if isinstance(b, SourceParagraph) and layout.signed(b.text)
        ]
        if inside:
            doubts["background"] = f"”{inside[0].text[:40]}” kan vara en egen paragraf."
        text = "\n".join([f"§ {one.number} {section.rest}", *front.lines_of(section.blocks)])
        extra = {"tables": one.tables, "plain": one.plain}
        yield ImportRow("paragraph", asdict(one), text[:_SHOWN], doubts=doubts, extra=extra)


def facts_of(row: ImportRow) -> EarlierFacts:
    """Return what a settled row says.

    Raises:
        DomainError: on ``typed``, for a line that is no §.
    """
    people = map(_attendee, row.of("attendee"))
    found = [_paragraph(one) for one in row.of("paragraph")]
    found += [one for line in row.values.get("typed", ()) for one in _typed(line)]
    told = {one.name: row[one.name] for one in _MEETING if one.name != "body"}
    found.sort(key=lambda one: one.number)
    return EarlierFacts(**told, attendance=tuple(people), paragraphs=tuple(found))


def _attendee(row: ImportRow) -> EarlierAttendee:
    told = {
        **row.values,
        "capacity": EarlierCapacity(row["capacity"]),
        "present": not row["absent"],
    }
    del told["absent"]
    return EarlierAttendee(**told, recused_from=tuple(row.extra.get("recused_from", ())))


def _paragraph(row: ImportRow) -> EarlierParagraphFacts:
    tables = tuple(tuple(map(tuple, table)) for table in row.extra.get("tables", ()))
    return EarlierParagraphFacts(**row.values, plain=row.extra.get("plain", False), tables=tables)


def _typed(line: str) -> list[EarlierParagraphFacts]:
    if span := _SPAN.fullmatch(line):
        numbers = range(int(span[1]), int(span[2]) + 1)
        if 0 < len(numbers) <= _MOST_PARAGRAPHS:
            return [EarlierParagraphFacts(number, _UNREAD_HEADING) for number in numbers]
    elif one := _ONE.fullmatch(line):
        return [EarlierParagraphFacts(int(one[1]), one[2] or _UNREAD_HEADING)]
    raise DomainError("moving_in.minutes_paragraph", field="typed", line=line)


def as_json(rows: Sequence[ImportRow]) -> dict[str, Any]:
    """Return the meeting of one file."""
    if not rows:
        return {}
    row = rows[0]
    return row.as_json(*(one.name for one in _MEETING)) | {
        "attendance": [_attendee_json(one) for one in row.of("attendee")],
        "paragraphs": [_paragraph_json(one) for one in row.of("paragraph")],
    }


def _attendee_json(row: ImportRow) -> dict[str, Any]:
    told = asdict(_attendee(row))
    return {name: plain(one) for name, one in told.items() if one or name == "present"}


def _paragraph_json(row: ImportRow) -> dict[str, Any]:
    always = ("number", "heading", "background", "clauses", "dispatch_to")
    seldom = {"tables": row.extra.get("tables"), "withheld": row["withheld"]}
    return (
        row.as_json(*always)
        | {"case": row["case_number"] or None}
        | {name: one for name, one in seldom.items() if one}
    )
