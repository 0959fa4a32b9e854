"""Parse old minutes into rows to confirm: body, date, § range and decisions. Pure.

The text is carried verbatim in ``extra``. Everything parsed from it is a suggestion.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import asdict
from datetime import date
from itertools import chain
from typing import Any

from app.imports.existing_data.domain.minutes import attendance, front, layout, paragraphs
from app.imports.existing_data.domain.rows import Context, Field, Group, ImportRow, Type, to_json_value
from app.imports.existing_data.domain.source import SECRECY, Source, SourceFormat, SourceParagraph, comparison_key
from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive_content import MASKED
from app.meetings.legacy_minutes import domain
from app.meetings.legacy_minutes.domain import EarlierFacts, EarlierParagraphFacts, TextBlock

SENTENCES = {
    "moving_in.minutes_body": ("Organet {body} finns inte här. Lägg till det först, eller välj ett av dessa: {known}."),
    "moving_in.minutes_number": (
        "§ {number} har redan getts i Klubba, i {body} {year}. Samma nummer kan inte stå i två "
        "protokoll. Kontrollera dag, organ och paragrafnummer."
    ),
    "moving_in.minutes_range": (
        "§§ {first}–{last} kan inte stämma. Ange protokollets första och sista paragraf. Ett "
        "protokoll kan ha högst {most} paragrafer."
    ),
    "moving_in.minutes_outside": "§ {number} ligger utanför §§ {first}–{last}. Rätta numren.",
    "moving_in.minutes_unchecked": (
        "Ingenting har sparats. Jämför organ, datum och paragrafer med protokollet och bekräfta dem för {names}."
    ),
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
_CONFIRMATION = Field("confirmed", "Organ, datum och paragrafer stämmer med protokollet", Type.YES)
_DETAILS = (
    Field("opened_at", "Började", Type.CLOCK),
    Field("closed_at", "Slutade", Type.CLOCK),
    Field("place", "Plats"),
    Field("attested_on", "Justerat", Type.DAY),
    Field("posted_on", "Anslaget", Type.DAY),
)
_WITHHELD = Field("withheld", "Sekretess: text utanför paragraferna sparas bara i filen", Type.YES)
_SCAN_WITHHELD = Field(
    "withheld", "Sekretess i filen", Type.CHOICE, required=True, choices={"nej": "Nej", "ja": "Ja, eller vet inte"}
)
GROUPS = (
    Group(
        "minutes",
        "Protokoll",
        (*_CONFIRMED, *_DETAILS, _WITHHELD, _CONFIRMATION),
        ("body", "held_on"),
        adds={"paragraph": "en paragraf"},
    ),
    Group("scan", "Inskannade protokoll", (*_CONFIRMED, *_DETAILS, _SCAN_WITHHELD, _CONFIRMATION), ("body", "held_on")),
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
_BODY_NAMES = {"arbetsutskott": "Arbetsutskottet", "beredningsgrupp": "Beredningsgruppen", "presidi": "Presidiet"}
_PRESENT = re.compile(r"(?:Närvarande|Beslutande)(?: ledamöter)?(?:[:\t]|$)")


def read_minutes(source: Source, context: Context) -> Iterator[ImportRow]:
    """Parse a minutes file into a single row for its meeting."""
    if source.form is SourceFormat.WORKBOOK:
        return
    parts = layout.split_minutes(source)
    front_lines = list(front.flatten_to_lines(attendance.convert_tick_tables(parts.front)))
    outer_text = "\n".join([*front_lines, *front.flatten_to_lines(parts.signatures)])
    labelled = front.group_by_label(front_lines)
    values, doubts = _read_meeting(labelled, parts, source.name, context)
    for name, day in (
        ("attested_on", front.find_attestation_date(outer_text)),
        ("posted_on", front.find_posting_date(outer_text)),
    ):
        values[name] = day
        if day and day < (values["held_on"] or day):
            doubts[name] = "Datumet ligger före sammanträdet."
    stated_range = front.find_stated_range([outer_text, *parts.margins, source.name])
    numbers = (parts.sections[0].number, parts.sections[-1].number) if parts.sections else stated_range
    values["first_number"], values["last_number"] = numbers or (None, None)
    if doubt := _describe_range_doubt(source, parts, stated_range):
        doubts |= {"first_number": "Jämför med filen.", "last_number": doubt}
    outside = {
        "before": _to_text_blocks(parts.front),
        "after": _to_text_blocks([*parts.signatures, *parts.annexes]),
        "margins": _to_text_blocks(map(SourceParagraph, parts.margins)),
    }
    is_mentioned = any(SECRECY.search(domain.join_text(part)) for part in outside.values())
    if doubt := _describe_secrecy_doubt(source, parts, is_mentioned=is_mentioned):
        doubts["withheld"] = doubt
    values["withheld"] = "ja" if doubt and source.blocks else ""  # a scan has no default, and must be answered
    if MASKED in source.text:
        doubts[""] = "Filen innehåller personnummer. De läses inte av, men står kvar i filen."
    own_name = " ".join([context.association, *labelled.get("", ()), *labelled.get("body", ()), *parts.margins])
    suggestions = [paragraphs.suggest_paragraph(s, values["body"], own_name) for s in parts.sections]
    children = list(_list_paragraph_rows(parts.sections, suggestions))
    # Without §§ nothing tells where the front page ends and the body text begins.
    people = attendance.suggest_attendees(labelled, outer_text, suggestions) if suggestions else []
    if source.blocks and attendance.is_doubtful(labelled, outer_text, people):
        warning = "Närvaron gick inte att läsa av säkert. Den sparas som den står i texten."
        children.append(ImportRow("attendee", {}, doubts={"": warning}, left_out=True))
    whole_text = "\n".join([source.text, *parts.margins, source.name])
    is_day_of_printing = bool(values["held_on"]) and front.is_only_day_of_printing(values["held_on"], whole_text)
    attendance_json = [{k: v for k, v in asdict(person).items() if v or k == "present"} for person in people]
    yield ImportRow(
        "minutes" if source.blocks else "scan",
        values,
        "\n".join(front_lines)[:_MAX_SHOWN],
        doubts=doubts,
        children=tuple(children),
        extra={"outside": outside, "attendance": attendance_json, "is_day_of_printing": is_day_of_printing},
    )


def find_day_to_confirm(row: ImportRow) -> date | None:
    """Return the day if the file gives it only as that of its printing, so that a command may not save it unasked."""
    day: date | None = row["held_on"]
    return day if row.extra["is_day_of_printing"] else None


def list_assumptions(row: ImportRow) -> Iterator[str]:
    """Yield what a command says of the facts that the page has a person compare with the file."""
    if day := row["held_on"]:
        yield f"Sammanträdesdatum {day} är avläst ur filen. Kontrollera att det inte är dagen för en utskrift."
    if row.extra["attendance"]:
        yield "Närvaron sparas bara som text. Listan i --json är en gissning om vilka som var där."


def _to_text_blocks(blocks: Iterable[layout.Block]) -> list[TextBlock]:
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
        return f"{unseen} Ta bort krysset om ledamöterna får hämta hela filen och söka i den."
    return ""


def _describe_range_doubt(source: Source, parts: layout.Layout, stated: tuple[int, int] | None) -> str:
    """Warn about missing §§, several meetings in one file or odd numbering; else ""."""
    if not parts.sections:
        reason = "Inga paragrafer hittades" if source.blocks else "Filen är en bild utan text"
        return f"{reason}. Ange 0 i båda fälten om protokollet saknar paragrafnummer."
    later = [*(block for section in parts.sections for block in section.blocks), *parts.signatures]
    first, *others = (comparison_key(section.rest.text) for section in parts.sections)
    if (first.isalpha() and first in others) or any(map(_PRESENT.match, front.flatten_to_lines(later))):
        return "Filen verkar ha flera sammanträden. Dela den, så att varje får sin egen fil."
    return next(_list_number_doubts(parts, stated), "")


def _list_number_doubts(parts: layout.Layout, stated: tuple[int, int] | None) -> Iterator[str]:
    """Yield a warning for each sign that the detected § range may be wrong."""
    first, last = parts.sections[0].number, parts.sections[-1].number
    if stated and stated != (first, last):
        yield f"Filen anger paragraferna {stated[0]}–{stated[1]}."
    inner_lines = front.flatten_to_lines(block for section in parts.sections for block in section.blocks[1:])
    paragraph_matches = filter(None, map(layout.match_paragraph_start, inner_lines))
    out_of_range = [match[0] for match in paragraph_matches if not first <= int(match[1] or match[2]) <= last]
    if strays := [*out_of_range, *parts.strays]:
        yield f"”{strays[-1][:40]}” kan också vara en av protokollets paragrafer."
    if last - first >= len(parts.sections):
        yield "Paragrafernas nummer följer inte på varandra."
    for section in parts.sections[:-1] if not stated else ():
        if paragraphs.CLOSING.fullmatch(section.rest.text) or layout.ends_with_signature(section):
            yield f"Protokollet kan sluta med § {section.number}, och resten vara en bilaga."


def _read_meeting(
    labelled: front.TextsByLabel, parts: layout.Layout, filename: str, context: Context
) -> tuple[dict[str, Any], dict[str, str]]:
    """Return the meeting's body, date, times and place, and the doubts by field."""
    original_texts = {name: list(labelled.get(name, ())) for name in ("", "when", "where")}
    shortened_texts = {name: list(map(front.shorten_date_ranges, texts)) for name, texts in original_texts.items()}
    title, date_texts = ([*shortened_texts[""], *parts.margins], [*shortened_texts["when"], *shortened_texts["where"]])
    opening = front.flatten_to_lines(section.blocks[0] for section in parts.sections[:1])
    day, doubt = front.find_day(date_texts, [*title, *opening], filename)
    if shortened_texts != original_texts:
        doubt = "Filen anger flera dagar. Är det här sammanträdets första dag?"
    doubts = {"held_on": doubt} if doubt else {}
    names = [*labelled.get("body", ()), *title, filename]
    body = _find_body([text for text in names if not layout.match_paragraph_start(text)], context)
    if not body:
        doubts["body"] = "Det står inte vilket organ som sammanträdde."
    elif context.bodies and body not in context.bodies:
        doubts["body"] = f"{body} finns inte här. Välj ett annat organ, eller lägg till det först."
    time_texts = [*date_texts, *shortened_texts[""]]
    time_texts = (
        time_texts if front.find_meeting_times(time_texts)[0] else front.find_stray_hours(chain(*labelled.values()))
    )
    opened, closed = front.find_meeting_times(time_texts)
    place = front.extract_place(shortened_texts["where"][:2])
    if not place and (place := front.find_place_beside_times(time_texts)):
        doubts["place"] = "Det står bredvid klockslaget. Är det platsen?"
    values = {"held_on": day, "opened_at": opened, "closed_at": closed, "place": place}
    return values | {"body": body or context.board}, doubts


def _is_body_named_in(body: str, text: str) -> bool:
    """Say whether a text names the body; "Lokala samverkansgruppen (LSG)" has two names."""
    names = filter(None, (name.strip() for name in re.split(r"[()]", body)))
    return any(re.search(rf"(?i)(?<![^\W_]){re.escape(name)}s?(?![^\W_])", text) for name in names)


def _find_body(texts: Sequence[str], context: Context) -> str:
    """Return the first body named in the texts, preferring others to the board; else ""."""
    for text in texts:
        named_bodies = [body for body in context.bodies if _is_body_named_in(body, text)]
        words = {word.lower() for word in _BODIES.findall(text)}
        # "Styrelsens arbetsutskott" is not the board.
        other_bodies = [body_name for body_name in named_bodies if body_name != context.board]
        for word in sorted(words & set(_BODY_NAMES)):
            other_bodies += [body_name for body_name in context.bodies if word in comparison_key(body_name)] or [
                _BODY_NAMES[word]
            ]
        if other_bodies or named_bodies or words:
            return other_bodies[0] if other_bodies else context.board
    return ""


def _list_paragraph_rows(
    sections: Sequence[layout.Section], suggestions: Sequence[paragraphs.Suggestion]
) -> Iterator[ImportRow]:
    for n, (section, suggestion) in enumerate(zip(sections, suggestions, strict=True)):
        blocks = _to_text_blocks([section.blocks[0], *paragraphs.convert_tabbed_lines(section.blocks[1:])])
        text, doubts = domain.join_text(blocks), {}
        if n and section.number != sections[n - 1].number + 1:
            doubts["number"] = f"Paragrafen före har nummer {sections[n - 1].number}."
        if inside := next(filter(layout.match_paragraph_start, text.splitlines()[1:]), None):
            doubts[""] = f"”{inside[:40]}” kan vara en egen paragraf."
        if withheld := bool(SECRECY.search(f"{suggestion.heading}\n{text}")):
            doubts["withheld"] = "Paragrafen nämner sekretess. Ta bort krysset om den är offentlig."
        if suggestion.doubt:
            doubts["clauses"] = suggestion.doubt
        values = asdict(suggestion) | {"withheld": withheld}
        extra = {name: values[name] for name in ("background", "dispatch_to", "tables")}
        yield ImportRow("paragraph", values, text, doubts=doubts, extra=extra | {"blocks": blocks})


def build_minutes_facts(row: ImportRow) -> EarlierFacts:
    """Build the facts to save from a reviewed row, with a § for each number in its range.

    A § outside the confirmed range is not part of these minutes, so its text goes before or after
    them.
    """
    first, last = row["first_number"], row["last_number"]
    if not (first == last == 0 or 0 < first <= last < first + _MAX_PARAGRAPHS):
        raise DomainError("moving_in.minutes_range", field="last_number", first=first, last=last, most=_MAX_PARAGRAPHS)
    paragraph_facts: list[EarlierParagraphFacts] = []
    before: list[TextBlock] = []
    after: list[TextBlock] = []
    for child in row.list_children("paragraph"):
        if first <= child["number"] <= last:
            paragraph_facts.append(_build_paragraph_facts(child))
        elif child["confirmed"] or "blocks" not in child.extra:
            raise DomainError("moving_in.minutes_outside", number=child["number"], first=first, last=last)
        else:
            (after if paragraph_facts else before).extend(child.extra["blocks"])
    missing = set(range(first or 1, last + 1)) - {paragraph.number for paragraph in paragraph_facts}
    paragraph_facts += [EarlierParagraphFacts(number, domain.SEE_FILE) for number in missing]
    outside = row.extra["outside"]
    return EarlierFacts(
        row["held_on"],
        **{field.name: row[field.name] for field in _DETAILS},
        paragraphs=tuple(sorted(paragraph_facts, key=lambda paragraph: paragraph.number)),
        outside=outside | {"before": outside["before"] + before, "after": after + outside["after"]},
        withheld=is_withheld(row),
    )


def is_withheld(row: ImportRow) -> bool:
    """Say whether the file or any § is marked secret; a scan is unless answered no."""
    is_file_withheld = row["withheld"] != "nej" if row.group == "scan" else row["withheld"]
    return is_file_withheld or any(child["withheld"] for child in row.children if child.values)


def _build_paragraph_facts(row: ImportRow) -> EarlierParagraphFacts:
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
        "paragraphs": [_paragraph_json(row) for row in rows[0].list_children("paragraph")],
    }


def _paragraph_json(row: ImportRow) -> dict[str, Any]:
    optional_fields = {"tables": row.extra.get("tables"), "withheld": row["withheld"]}
    return row.as_json("number", "heading") | {
        "background": row.extra.get("background", ""),
        "clauses": to_json_value(domain.split_decision(row["clauses"])[0]),
        "dispatch_to": row.extra.get("dispatch_to", []),
        "case": row["case_number"] or None,
        **{name: value for name, value in optional_fields.items() if value},
    }
