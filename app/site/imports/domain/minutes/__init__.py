"""Parse old minutes into rows to confirm: body, date, § range and decisions. Pure.

The text is carried verbatim in ``extra``. Everything parsed from it is a suggestion.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import asdict
from itertools import chain
from typing import Any

from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive import MASKED
from app.meetings.legacy_minutes import domain
from app.meetings.legacy_minutes.domain import EarlierFacts, EarlierParagraphFacts, TextBlock
from app.site.imports.domain.minutes import attendance, front, layout, paragraphs
from app.site.imports.domain.rows import Context, Field, Group, ImportRow, Type, plain
from app.site.imports.domain.source import SECRECY, Source, SourceFormat, SourceParagraph, key

SENTENCES = {
    "moving_in.minutes_body": (
        "Organet {body} finns inte här. Lägg till det först, eller välj ett av dessa: {known}."
    ),
    "moving_in.minutes_number": (
        "§ {number} har redan getts i Klubba, i {body} {year}. Samma nummer kan inte stå i två "
        "protokoll. Kontrollera dag, organ och paragrafnummer."
    ),
    "moving_in.minutes_range": (
        "§§ {first}–{last} kan inte stämma. Ange protokollets första och sista paragraf. Ett "
        "protokoll kan ha högst {most} paragrafer."
    ),
    "moving_in.minutes_outside": "§ {number} ligger utanför §§ {first}–{last}. Rätta numren.",
    "moving_in.minutes_unconfirmed": (
        "Första och sista paragraf är osäkra och måste bekräftas. Importera filen i webbläsaren."
    ),
}
_MAX_PARAGRAPHS = 500
_MAX_SHOWN = 600  # letters of the front page

_CONFIRMED = (
    Field("body", "Organ", required=True, suggests="bodies"),
    Field("held_on", "Sammanträdesdatum", Type.DAY, required=True),
    Field("first_number", "Första paragraf", Type.WHOLE, required=True),
    Field("last_number", "Sista paragraf", Type.WHOLE, required=True),
)
_DETAILS = (
    Field("opened_at", "Började", Type.CLOCK),
    Field("closed_at", "Slutade", Type.CLOCK),
    Field("place", "Plats"),
    Field("attested_on", "Justerat", Type.DAY),
    Field("posted_on", "Anslaget", Type.DAY),
)
_WITHHELD = Field("withheld", "Sekretess: text utanför paragraferna sparas bara i filen", Type.YES)
_SCAN_WITHHELD = Field(
    "withheld",
    "Sekretess i filen",
    Type.CHOICE,
    required=True,
    choices={"nej": "Nej", "ja": "Ja, eller vet inte"},
)
GROUPS = (
    Group(
        "minutes",
        "Protokoll",
        (*_CONFIRMED, *_DETAILS, _WITHHELD),
        ("body", "held_on"),
        adds={"paragraph": "en paragraf"},
    ),
    Group(
        "scan",
        "Inskannade protokoll",
        (*_CONFIRMED, *_DETAILS, _SCAN_WITHHELD),
        ("body", "held_on"),
    ),
    Group("attendee", "Närvaro", (), saved=False),  # only carries a warning about ``attendance``
    Group(
        "paragraph",
        "Paragrafer",
        (
            Field("number", "Paragraf", Type.WHOLE, required=True),
            Field("heading", "Rubrik"),
            Field("case_number", "Diarienummer"),
            Field("clauses", "Möjligt beslut", Type.LINES),
            Field("confirmed", "Visa som beslut", Type.YES),
            Field("withheld", "Sekretess: rubrik och text sparas bara i filen", Type.YES),
        ),
        title=("number", "heading"),
        title_prefix="§",
    ),
)
_BODIES = re.compile(r"styrelse|arbetsutskott|beredningsgrupp|presidi", re.IGNORECASE)
_NAMED = {
    "arbetsutskott": "Arbetsutskottet",
    "beredningsgrupp": "Beredningsgruppen",
    "presidi": "Presidiet",
}
_PRESENT = re.compile(r"(?:Närvarande|Beslutande)(?: ledamöter)?(?:[:\t]|$)")


def read(source: Source, context: Context) -> Iterator[ImportRow]:
    """Parse a minutes file into a single row for its meeting."""
    if source.form is SourceFormat.WORKBOOK:
        return
    parts = layout.split_minutes(source)
    above = list(front.lines_of(attendance.spell_out_ticks(parts.front)))
    around = "\n".join([*above, *front.lines_of(parts.signatures)])
    labelled = front.labelled(above)
    values, doubts = _read_meeting(labelled, parts, source.name, context)
    for name, day in (
        ("attested_on", front.attested_on(around)),
        ("posted_on", front.posted_on(around)),
    ):
        values[name] = day
        if day and day < (values["held_on"] or day):
            doubts[name] = "Datumet ligger före sammanträdet."
    stated = front.find_stated_range([around, *parts.margins, source.name])
    numbers = (parts.sections[0].number, parts.sections[-1].number) if parts.sections else stated
    values["first_number"], values["last_number"] = numbers or (None, None)
    if doubt := _describe_range_doubt(source, parts, stated):
        doubts |= {"first_number": "Jämför med filen.", "last_number": doubt}
    outside = {
        "before": _keep(parts.front),
        "after": _keep([*parts.signatures, *parts.annexes]),
        "margins": _keep(map(SourceParagraph, parts.margins)),
    }
    is_mentioned = any(SECRECY.search(domain.join_text(part)) for part in outside.values())
    values["withheld"] = "ja" if is_mentioned else ""
    if doubt := _describe_secrecy_doubt(source, parts, is_mentioned=is_mentioned):
        doubts["withheld"] = doubt
    if MASKED in source.text:
        doubts[""] = "Filen innehåller personnummer. De läses inte av, men står kvar i filen."
    own_name = " ".join(
        [context.association, *labelled.get("", ()), *labelled.get("body", ()), *parts.margins]
    )
    suggestions = [paragraphs.suggest(s, values["body"], own_name) for s in parts.sections]
    children = list(_list_paragraph_rows(parts.sections, suggestions))
    # Without §§ nothing tells where the front page ends and the body text begins.
    people = attendance.suggest(labelled, around, suggestions) if suggestions else []
    if source.blocks and attendance.is_doubtful(labelled, around, people):
        warning = "Närvaron gick inte att läsa av säkert. Den sparas som den står i texten."
        children.append(ImportRow("attendee", {}, doubts={"": warning}, left_out=True))
    listed = [{k: v for k, v in asdict(person).items() if v or k == "present"} for person in people]
    yield ImportRow(
        "minutes" if source.blocks else "scan",
        values,
        "\n".join(above)[:_MAX_SHOWN],
        doubts=doubts,
        children=tuple(children),
        extra={"outside": outside, "attendance": listed},
    )


def _keep(blocks: Iterable[layout.Block]) -> list[TextBlock]:
    return [
        {"text": block.text, "bold": block.bold or block.heading}
        if isinstance(block, SourceParagraph)
        else {"rows": paragraphs.list_rows(block)}
        for block in blocks
    ]


def _describe_secrecy_doubt(source: Source, parts: layout.Layout, *, is_mentioned: bool) -> str:
    if is_mentioned:
        return "Texten nämner sekretess. Ta bort krysset om den är offentlig."
    unseen = "Klubba kan inte se om en inskannad sida omfattas av sekretess."
    if not source.blocks:
        return f"{unseen} Bara om du svarar nej kan ledamöterna hämta filen och söka i den."
    # Some pages have no text, or all the text may be a signing service's stamp on a scan.
    if source.form is SourceFormat.PDF and (source.remarks or not parts.sections):
        return f"{unseen} Utan kryss kan ledamöterna hämta hela filen och söka i den."
    return ""


def _describe_range_doubt(
    source: Source, parts: layout.Layout, stated: tuple[int, int] | None
) -> str:
    if not parts.sections:
        reason = "Inga paragrafer hittades" if source.blocks else "Filen är en bild utan text"
        return f"{reason}. Ange 0 i båda fälten om protokollet saknar paragrafnummer."
    later = [*(block for section in parts.sections for block in section.blocks), *parts.signatures]
    first, *others = (key(section.rest.text) for section in parts.sections)
    if (first.isalpha() and first in others) or any(map(_PRESENT.match, front.lines_of(later))):
        return "Filen verkar ha flera sammanträden. Dela den, så att varje får sin egen fil."
    return next(_list_number_doubts(parts, stated), "")


def _list_number_doubts(parts: layout.Layout, stated: tuple[int, int] | None) -> Iterator[str]:
    first, last = parts.sections[0].number, parts.sections[-1].number
    if stated and stated != (first, last):
        yield f"Filen anger paragraferna {stated[0]}–{stated[1]}."
    inside = front.lines_of(block for section in parts.sections for block in section.blocks[1:])
    signed = filter(None, map(layout.signed, inside))
    beyond = [match[0] for match in signed if not first <= int(match[1] or match[2]) <= last]
    if strays := [*beyond, *parts.strays]:
        yield f"”{strays[-1][:40]}” kan också vara en av protokollets paragrafer."
    if last - first >= len(parts.sections):
        yield "Paragrafernas nummer följer inte på varandra."
    for section in parts.sections[:-1] if not stated else ():
        if paragraphs.CLOSING.fullmatch(section.rest.text) or layout.is_signed_off(section):
            yield f"Protokollet kan sluta med § {section.number}, och resten vara en bilaga."


def _read_meeting(
    labelled: front.Labelled, parts: layout.Layout, filename: str, context: Context
) -> tuple[dict[str, Any], dict[str, str]]:
    written = {name: list(labelled.get(name, ())) for name in ("", "when", "where")}
    dated = {name: list(map(front.keep_first_day, texts)) for name, texts in written.items()}
    title, when = [*dated[""], *parts.margins], [*dated["when"], *dated["where"]]
    opening = front.lines_of(section.blocks[0] for section in parts.sections[:1])
    day, doubt = front.find_day(when, [*title, *opening], filename)
    if dated != written:
        doubt = "Filen anger flera dagar. Är det här sammanträdets första dag?"
    doubts = {"held_on": doubt} if doubt else {}
    names = [*labelled.get("body", ()), *title, filename]
    body = _find_body([text for text in names if not layout.signed(text)], context)
    if not body:
        doubts["body"] = "Det står inte vilket organ som sammanträdde."
    elif context.bodies and body not in context.bodies:
        doubts["body"] = f"{body} finns inte här. Välj ett annat organ, eller lägg till det först."
    timed = [*when, *dated[""]]
    timed = timed if front.hours(timed)[0] else front.find_stray_hours(chain(*labelled.values()))
    opened, closed = front.hours(timed)
    place = front.place(dated["where"][:2])
    if not place and (place := front.place_by_hours(timed)):
        doubts["place"] = "Det står bredvid klockslaget. Är det platsen?"
    values = {"held_on": day, "opened_at": opened, "closed_at": closed, "place": place}
    return values | {"body": body or context.board}, doubts


def _is_named(body: str, text: str) -> bool:
    """Say whether a text names the body; "Lokala samverkansgruppen (LSG)" has two names."""
    names = filter(None, (name.strip() for name in re.split(r"[()]", body)))
    return any(re.search(rf"(?i)(?<![^\W_]){re.escape(name)}s?(?![^\W_])", text) for name in names)


def _find_body(texts: Sequence[str], context: Context) -> str:
    for text in texts:
        named = [body for body in context.bodies if _is_named(body, text)]
        words = {word.lower() for word in _BODIES.findall(text)}
        # "Styrelsens arbetsutskott" is not the board.
        others = [one for one in named if one != context.board]
        for word in sorted(words & set(_NAMED)):
            others += [one for one in context.bodies if word in key(one)] or [_NAMED[word]]
        if others or named or words:
            return others[0] if others else context.board
    return ""


def _list_paragraph_rows(
    sections: Sequence[layout.Section], suggestions: Sequence[paragraphs.Suggestion]
) -> Iterator[ImportRow]:
    for n, (section, suggestion) in enumerate(zip(sections, suggestions, strict=True)):
        blocks = _keep([section.blocks[0], *paragraphs.with_tables(section.blocks[1:])])
        text, doubts = domain.join_text(blocks), {}
        if n and section.number != sections[n - 1].number + 1:
            doubts["number"] = f"Paragrafen före har nummer {sections[n - 1].number}."
        if inside := next(filter(layout.signed, text.splitlines()[1:]), None):
            doubts[""] = f"”{inside[:40]}” kan vara en egen paragraf."
        if withheld := bool(SECRECY.search(f"{suggestion.heading}\n{text}")):
            doubts["withheld"] = "Paragrafen nämner sekretess. Ta bort krysset om den är offentlig."
        if suggestion.doubt:
            doubts["clauses"] = suggestion.doubt
        values = asdict(suggestion) | {"withheld": withheld}
        extra = {name: values[name] for name in ("background", "dispatch_to", "tables")}
        yield ImportRow("paragraph", values, text, doubts=doubts, extra=extra | {"blocks": blocks})


def facts_of(row: ImportRow) -> EarlierFacts:
    """Build the facts to save from a reviewed row, with a § for each number in its range.

    A § outside the confirmed range is not part of these minutes, so its text goes before or after
    them.
    """
    first, last = row["first_number"], row["last_number"]
    if not (first == last == 0 or 0 < first <= last < first + _MAX_PARAGRAPHS):
        raise DomainError(
            "moving_in.minutes_range",
            field="last_number",
            first=first,
            last=last,
            most=_MAX_PARAGRAPHS,
        )
    kept: list[EarlierParagraphFacts] = []
    before: list[TextBlock] = []
    after: list[TextBlock] = []
    for child in row.of("paragraph"):
        if first <= child["number"] <= last:
            kept.append(_paragraph_facts(child))
        elif child["confirmed"] or "blocks" not in child.extra:
            raise DomainError(
                "moving_in.minutes_outside", number=child["number"], first=first, last=last
            )
        else:
            (after if kept else before).extend(child.extra["blocks"])
    missing = set(range(first or 1, last + 1)) - {paragraph.number for paragraph in kept}
    kept += [EarlierParagraphFacts(number, domain.SEE_FILE) for number in missing]
    outside = row.extra["outside"]
    return EarlierFacts(
        row["held_on"],
        **{field.name: row[field.name] for field in _DETAILS},
        paragraphs=tuple(sorted(kept, key=lambda paragraph: paragraph.number)),
        outside=outside | {"before": outside["before"] + before, "after": after + outside["after"]},
        withheld=is_withheld(row),
    )


def is_withheld(row: ImportRow) -> bool:
    """Say whether the file is withheld from members. A scan is, unless answered no."""
    own = row["withheld"] != "nej" if row.group == "scan" else row["withheld"]
    return own or any(child["withheld"] for child in row.children if child.values)


def _paragraph_facts(row: ImportRow) -> EarlierParagraphFacts:
    return EarlierParagraphFacts(
        row["number"],
        row["heading"] or domain.NO_HEADING,
        row["case_number"],
        blocks=tuple(row.extra.get("blocks", ())),
        decision=row["clauses"],
        confirmed=row["confirmed"],
        withheld=row["withheld"],
    )


def as_json(rows: Sequence[ImportRow]) -> dict[str, Any]:
    """Return one file's meeting, attendance and §§ as JSON."""
    if not rows:
        return {}
    return rows[0].as_json("body", "held_on", *(field.name for field in _DETAILS)) | {
        "attendance": rows[0].extra["attendance"],
        "paragraphs": [_paragraph_json(row) for row in rows[0].of("paragraph")],
    }


def _paragraph_json(row: ImportRow) -> dict[str, Any]:
    seldom = {"tables": row.extra.get("tables"), "withheld": row["withheld"]}
    return row.as_json("number", "heading") | {
        "background": row.extra.get("background", ""),
        "clauses": plain(domain.split_decision(row["clauses"])[0]),
        "dispatch_to": row.extra.get("dispatch_to", []),
        "case": row["case_number"] or None,
        **{name: value for name, value in seldom.items() if value},
    }
