"""Reading one file as the kind that the person has chosen. Nothing is stored."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from app.documents.files.domain import clean_filename
from app.imports.existing_data import documents
from app.imports.existing_data.domain.mapping import Choice, Mapper
from app.imports.existing_data.domain.rows import Context, ImportRow
from app.imports.existing_data.domain.source import Source, SourceFormat, describe_doubtful_dates
from app.imports.existing_data.domain.unread import Unread, Usage
from app.imports.existing_data.services.kind import Kind
from app.kernel.core.errors import DomainError, format_error
from app.kernel.text.sensitive_content import mask_personal_numbers


@dataclass(frozen=True, slots=True)
class Reading:
    """The result of parsing one file, or the error message if it gave nothing."""

    name: str
    kind: Kind | None = None
    rows: Sequence[ImportRow] = ()
    content: bytes = b""
    refusal: str = ""
    source: Source | None = None
    answers: Mapping[str, str] = field(default_factory=dict)
    choices: Sequence[Choice] = ()
    unread: Sequence[Unread] = ()
    remarks: Sequence[str] = ()  # warnings about the whole file

    def dump_mapping(self) -> dict[str, Any]:
        """Serialize the answers, choices and unread parts that a draft stores with the rows."""
        return {
            "answers": dict(self.answers),
            "choices": list(map(asdict, self.choices)),
            "unread": list(map(str, self.unread)),
            "remarks": list(self.remarks),
        }


def read_file(
    filename: str, content: bytes, context: Context, kind: Kind, answers: Mapping[str, str] | None = None
) -> Reading:
    """Read a file. One that gives no rows is refused, unless it has columns to be mapped."""
    name = mask_personal_numbers(clean_filename(filename))
    try:
        source = documents.read_source(name, content)
        reading = read_source(source, context, kind, answers or {})
    except DomainError as error:
        return Reading(name, refusal=format_error(error))
    if reading.rows or reading.choices:
        return replace(reading, name=name, content=content if kind.keeps_file else b"")
    is_scan = source.form is SourceFormat.PDF and not source.blocks
    refusal = format_error(DomainError("moving_in.scanned", name=name))
    return Reading(name, refusal=refusal if is_scan else explain_no_rows(name, kind))


def read_source(source: Source, context: Context, kind: Kind, answers: Mapping[str, str]) -> Reading:
    """Parse a source with the user's mapping answers, and list what was left unread."""
    mapper = Mapper(answers)
    rows = kind.rows(source, context, mapper)
    usage = Usage(kind.by_name, rows, mapper, mapper.list_questions())
    choices = mapper.list_choices(usage)
    unread = [] if kind.keeps_file else usage.list_unread(source)
    unread += [Unread("", text) for text in source.unread]
    remarks = [*source.remarks, *describe_doubtful_dates(source), *mapper.remarks]
    return Reading(
        source.name, kind, rows, source=source, answers=answers, choices=choices, unread=unread, remarks=remarks
    )


def explain_no_rows(name: str, kind: Kind) -> str:
    """Return the error message for a file with no rows of the chosen kind."""
    error = DomainError("moving_in.no_rows", name=name, what=kind.label.lower(), hint=kind.hint)
    return format_error(error)


def refuse_too_large(filename: str, size: int) -> Reading:
    """Build the failed result for a file that was too large to upload."""
    name = mask_personal_numbers(clean_filename(filename))
    return Reading(name, refusal=format_error(documents.build_too_large_error(name, size)))
