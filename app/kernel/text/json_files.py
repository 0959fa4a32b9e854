"""Load untrusted JSON within size limits and validate it, reporting each error with its path."""

import codecs
import json
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from io import SEEK_END, BytesIO
from typing import Any, BinaryIO, cast

from jsonschema import Draft202012Validator, FormatChecker
from jsonschema.exceptions import ValidationError
from jsonschema.validators import extend

from app.kernel.text import parsing

MAX_BYTES = 300_000_000
MAX_TEXT_LENGTH = 20_000_000  # characters, not counting embedded files
MAX_VALUES = 250_000  # estimated by counting commas
MAX_DEPTH = 50  # nested lists and objects

_MB = 1_000_000
_MAX_QUOTED_LENGTH = 60  # characters of an invalid value that a message quotes
_MAX_KEY_LENGTH = 40  # characters, including the colon
_PIECE = 1 << 20
_CONTENT = re.compile(r'"content"\s*:\s*"([A-Za-z0-9+/=]*)')  # a file's bytes in base64
_BASE64_RUN = re.compile(r"[A-Za-z0-9+/=]*")
_CONTROL = re.compile("[\x00-\x08\x0b-\x1f\x7f\ufffe\uffff\ud800-\udfff]")


@dataclass(frozen=True, slots=True)
class JsonProblem:
    """A validation error: the JSON path of the value and a message saying what was expected."""

    path: str
    sentence: str

    def __str__(self) -> str:
        return f"{self.path}: {self.sentence}"


class ImportRefused(Exception):  # noqa: N818 -- an expected outcome, like DomainError
    """The file cannot be imported, and no part of it has been."""

    def __init__(self, problems: Iterable[JsonProblem]) -> None:
        self.problems = tuple(problems)
        super().__init__("; ".join(map(str, self.problems)))


def raise_if_problems(problems: Iterable[JsonProblem]) -> None:
    """Raise ImportRefused with the distinct problems, if there are any."""
    distinct = list(dict.fromkeys(problems))
    if distinct:
        raise ImportRefused(distinct)


def format_path(steps: Sequence[str | int]) -> str:
    """Format as ``$.paragraphs[3].heading``. List indexes start at 0, as in JSONPath."""
    return "$" + "".join(f"[{step}]" if isinstance(step, int) else f".{step}" for step in steps)


def load(source: bytes | BinaryIO) -> Any:
    """Parse an untrusted JSON file, within the limits on size, depth and characters.

    Raises:
        ImportRefused: it is too large, not UTF-8, not JSON, or contains control characters.
    """
    document = _parse_json(_read_text(BytesIO(source) if isinstance(source, bytes) else source))
    raise_if_problems(_find_unsafe_values(document, []))
    return document


def _read_text(file: BinaryIO) -> str:
    """Decode in chunks, so that an oversized file is refused before it fills the memory."""
    if file.seekable():
        _check_size(file.seek(0, SEEK_END))
        file.seek(0)
    first_chunk = file.read(_PIECE)
    # Windows PowerShell writes "meeting export > file" in UTF-16.
    is_utf16 = first_chunk.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    decoder = codecs.getincrementaldecoder("utf-16" if is_utf16 else "utf-8-sig")()
    limiter, chunks, bytes_read = _SizeLimiter(), [], 0
    chunk = first_chunk
    while True:
        buffered = len(decoder.getstate()[0])
        try:
            text = decoder.decode(chunk, final=not chunk)
        except UnicodeDecodeError as error:
            offset = bytes_read - buffered + error.start
            raise _file_error(f"filen är inte text i UTF-8: byte {offset} går inte att läsa.") from None
        limiter.add(text)
        chunks.append(text)
        bytes_read += len(chunk)
        _check_size(bytes_read)
        if not chunk:
            return _join_chunks(chunks, is_utf16=is_utf16)
        chunk = file.read(_PIECE)


def _check_size(size: int) -> None:
    if size > MAX_BYTES:
        raise _file_error(f"filen är för stor. Den får vara högst {MAX_BYTES // _MB} MB.")


def _join_chunks(chunks: list[str], *, is_utf16: bool) -> str:
    text = "".join(chunks)
    if is_utf16 and not text.lstrip().startswith(("{", "[")):
        raise _file_error("filen är inte text i UTF-8: byte 0 går inte att läsa.")
    return text


class _SizeLimiter:
    """Enforces the limits on text and values while reading. Embedded files do not count as text."""

    def __init__(self) -> None:
        self._text_length = self._value_count = 0
        self._in_content = False
        self._tail = ""  # a "content" key may be split across two chunks

    def add(self, chunk: str) -> None:
        """Count a chunk.

        Raises:
            ImportRefused: a limit is exceeded.
        """
        self._value_count += chunk.count(",")
        self._text_length += len(chunk) - self._count_file_content(chunk)
        if self._value_count > MAX_VALUES:
            raise _file_error(f"filen har för många uppgifter. Den får ha högst {MAX_VALUES}.")
        if self._text_length > MAX_TEXT_LENGTH:
            raise _file_error(
                "filen innehåller för mycket text. Utöver bifogade filer får den ha högst "
                f"{MAX_TEXT_LENGTH // _MB} miljoner tecken."
            )

    def _count_file_content(self, chunk: str) -> int:
        """Count the characters of the chunk that belong to embedded files."""
        length = 0
        if self._in_content:
            continuation = _BASE64_RUN.match(chunk)
            length = continuation.end() if continuation else 0
            self._in_content = length == len(chunk)
        window = self._tail + chunk
        for match in _CONTENT.finditer(window, length):
            if match.end() > len(self._tail):
                length += len(match[1])
                self._in_content = match.end() == len(window)
        self._tail = "" if self._in_content else window[-_MAX_KEY_LENGTH:]
        return length


class _DuplicateKeyError(ValueError):
    """An object has the same key twice."""


def _reject_duplicate_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    members = dict(pairs)
    if len(members) < len(pairs):
        key_counts = Counter(key for key, _ in pairs)
        raise _DuplicateKeyError(key_counts.most_common(1)[0][0])
    return members


def _reject_constant(text: str) -> None:
    raise ValueError(text)


def _parse_json(text: str) -> Any:
    try:
        return json.loads(text, object_pairs_hook=_reject_duplicate_keys, parse_constant=_reject_constant)
    except json.JSONDecodeError as error:
        message = f"filen är inte JSON: fel på rad {error.lineno}, tecken {error.colno}."
    except _DuplicateKeyError as error:
        key = format_value(str(error)).strip('"')
        message = f"nyckeln {key} står två gånger i samma objekt. Behåll en av dem."
    except ValueError, RecursionError:
        message = "filen är inte JSON: den innehåller tal eller lager som JSON inte har."
    raise _file_error(message)


def format_value(value: Any) -> str:
    """Format an invalid value for an error message, truncated if it is long."""
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) <= _MAX_QUOTED_LENGTH else f"{text[:_MAX_QUOTED_LENGTH]}…"


def _file_error(message: str) -> ImportRefused:
    return ImportRefused([JsonProblem("$", message)])


def _find_unsafe_values(value: Any, path: list[str | int]) -> Iterator[JsonProblem]:
    """Yield a problem for control characters and for nesting that is too deep."""
    if isinstance(value, str):
        if match := _CONTROL.search(value):
            code = f"U+{ord(match[0]):04X}"
            yield JsonProblem(format_path(path), f"texten innehåller styrtecknet {code}. Ta bort det.")
    elif isinstance(value, (dict, list)):
        if len(path) == MAX_DEPTH:
            too_deep = f"här ligger fler än {MAX_DEPTH} listor och objekt i varandra."
            yield JsonProblem(format_path(path[:3]), f"{too_deep} Ta bort det som formatet inte har.")
            return
        children = value.items() if isinstance(value, dict) else enumerate(value)
        for step, child in children:
            if isinstance(child, (str, dict, list)):
                yield from _find_unsafe_values(child, [*path, step])


_TYPE_NAMES = {
    "object": "ett objekt",
    "array": "en lista",
    "string": "text",
    "integer": "ett heltal",
    "boolean": "true eller false",
    "null": "null",
}
_PATTERN_NAMES = {
    "words": "text",
    "date": "ett datum som 2017-02-24",
    "clock": "ett klockslag som 09:00",
    "moment": "en tidpunkt i UTC som 2017-02-24T08:00:00Z",
}

_format_checker = FormatChecker(formats=())
# JSON Schema accepts 1.0 as an integer, but a float cannot be used as a list index.
_Validator = extend(  # type: ignore[no-untyped-call]
    Draft202012Validator,
    type_checker=Draft202012Validator.TYPE_CHECKER.redefine(
        "integer", lambda _, value: isinstance(value, int) and not isinstance(value, bool)
    ),
)


@_format_checker.checks("date", ValueError)
def _is_date(text: object) -> bool:
    return not isinstance(text, str) or bool(date.fromisoformat(text))


@_format_checker.checks("date-time", ValueError)
def _is_datetime(text: object) -> bool:
    return not isinstance(text, str) or bool(datetime.fromisoformat(text))


def validate(document: Any, schema: dict[str, Any]) -> None:
    """Validate a document against a JSON Schema.

    Raises:
        ImportRefused: with every violation.
    """
    validator = _Validator(schema, format_checker=_format_checker)
    errors = sorted(validator.iter_errors(document), key=lambda error: list(map(str, error.path)))
    definitions = schema.get("$defs", {})
    raise_if_problems(problem for error in errors for problem in _to_problems(error, definitions))


def _to_problems(error: ValidationError, definitions: dict[str, Any]) -> Iterator[JsonProblem]:
    """Convert a schema error to problems. For a nullable value, report the non-null branch."""
    if error.validator == "anyOf":
        for branch_error in error.context or ():
            if branch_error.schema_path[0] == 0:
                yield from _to_problems(branch_error, definitions)
        return
    yield JsonProblem(format_path(list(error.absolute_path)), _error_message(error, definitions))


def _error_message(error: ValidationError, definitions: dict[str, Any]) -> str:
    """The Swedish message for the schema keyword that failed."""
    schema = cast("dict[str, Any]", error.schema)
    if error.validator == "pattern":
        return f"väntade {_describe_pattern(schema, definitions)}, fann {format_value(error.instance)}."
    return _MESSAGE_BUILDERS[str(error.validator)](error.validator_value, error.instance, schema)


def _required_message(expected: Any, actual: Any, _schema: dict[str, Any]) -> str:
    return f"väntade {', '.join(name for name in expected if name not in actual)}, som saknas."


def _unexpected_message(_expected: Any, actual: Any, schema: dict[str, Any]) -> str:
    names = ", ".join(sorted(set(actual) - set(schema["properties"])))
    return f"väntade inte {names}. Ta bort det som formatet inte har."


def _type_message(expected: Any, actual: Any, _schema: dict[str, Any]) -> str:
    kinds = expected if isinstance(expected, list) else [expected]
    return f"väntade {' eller '.join(_TYPE_NAMES[kind] for kind in kinds)}, fann {format_value(actual)}."


def _describe_pattern(schema: dict[str, Any], definitions: dict[str, Any]) -> str:
    return next(
        (description for name, description in _PATTERN_NAMES.items() if definitions.get(name) == schema),
        "64 hexadecimala siffror",
    )


def _date_message(text: str) -> str:
    """The message for an invalid date. Files must use ISO format, so suggest that if possible."""
    try:
        return f"Skriv datumet som {parsing.parse_date(text)}."
    except parsing.ParseError as error:
        return str(error)


_MESSAGE_BUILDERS: dict[str, Callable[[Any, Any, dict[str, Any]], str]] = {
    "required": _required_message,
    "additionalProperties": _unexpected_message,
    "type": _type_message,
    "enum": lambda expected, actual, _: (
        f"väntade något av {', '.join(map(str, expected))}, fann {format_value(actual)}."
    ),
    "const": lambda expected, actual, _: f"väntade {format_value(expected)}, fann {format_value(actual)}.",
    "format": lambda _expected, actual, _: _date_message(str(actual)[:10]),
    "minLength": lambda _expected, _actual, _: "väntade text, fann en tom text.",
    "minItems": lambda _expected, _actual, _: "väntade minst en rad i listan.",
    "minimum": lambda expected, actual, _: f"väntade minst {expected}, fann {actual}.",
    "maximum": lambda expected, actual, _: f"väntade högst {expected}, fann {actual}.",
}
