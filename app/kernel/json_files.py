"""JSON from outside: read within limits, held against a schema, each fault with its place."""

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

from app.kernel import reading

MOST_BYTES = 300_000_000
MOST_TEXT = 20_000_000  # characters that are not the bytes of files
MOST_VALUES = 250_000  # commas, which every value of a list or an object but the first has
MOST_LAYERS = 50  # lists and objects inside each other

_MB = 1_000_000
_SHOWN = 60  # characters of a value that is not what it should be
_KEY = 40  # characters that a key and its colon may take
_PIECE = 1 << 20
_CONTENT = re.compile(r'"content"\s*:\s*"([A-Za-z0-9+/=]*)')  # a file's bytes in base64
_MORE_CONTENT = re.compile(r"[A-Za-z0-9+/=]*")
_CONTROL = re.compile("[\x00-\x08\x0b-\x1f\x7f\ufffe\uffff\ud800-\udfff]")


@dataclass(frozen=True, slots=True)
class JsonProblem:
    """One fault: the JSON path of the value, and what was expected there instead."""

    path: str
    sentence: str

    def __str__(self) -> str:
        return f"{self.path}: {self.sentence}"


class ImportRefused(Exception):  # noqa: N818 -- an answer, like DomainError
    """The file cannot be imported; nothing of it has been."""

    def __init__(self, problems: Iterable[JsonProblem]) -> None:
        self.problems = tuple(problems)
        super().__init__("; ".join(map(str, self.problems)))


def refuse_if_any(problems: Iterable[JsonProblem]) -> None:
    """Raise ImportRefused with everything that is wrong, when something is."""
    found = list(dict.fromkeys(problems))
    if found:
        raise ImportRefused(found)


def path_of(steps: Sequence[str | int]) -> str:
    """Write a JSON path: ``$.paragraphs[3].heading``; lists count from 0, as in JSONPath."""
    return "$" + "".join(f"[{step}]" if isinstance(step, int) else f".{step}" for step in steps)


def read(source: bytes | BinaryIO) -> Any:
    """Return what the file holds.

    Raises:
        ImportRefused: too large, not UTF-8, not JSON, or with control characters.
    """
    document = _json(_text(BytesIO(source) if isinstance(source, bytes) else source))
    refuse_if_any(_strange(document, []))
    return document


def _text(file: BinaryIO) -> str:
    """Read piece by piece, so that what is too large is refused before it fills the memory."""
    if file.seekable():
        _refuse_large(file.seek(0, SEEK_END))
        file.seek(0)
    first = file.read(_PIECE)
    # Windows PowerShell writes "meeting export > file" in UTF-16.
    wide = first.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    decoder = codecs.getincrementaldecoder("utf-16" if wide else "utf-8-sig")()
    measure, pieces, before = _Measure(), [], 0
    piece = first
    while True:
        waiting = len(decoder.getstate()[0])
        try:
            text = decoder.decode(piece, final=not piece)
        except UnicodeDecodeError as error:
            at = before - waiting + error.start
            raise _refusal(f"filen är inte text i UTF-8: byte {at} går inte att läsa.") from None
        measure.add(text)
        pieces.append(text)
        before += len(piece)
        _refuse_large(before)
        if not piece:
            return _whole(pieces, wide=wide)
        piece = file.read(_PIECE)


def _refuse_large(size: int) -> None:
    if size > MOST_BYTES:
        raise _refusal(f"filen är för stor. Den får vara högst {MOST_BYTES // _MB} MB.")


def _whole(pieces: list[str], *, wide: bool) -> str:
    text = "".join(pieces)
    if wide and not text.lstrip().startswith(("{", "[")):
        raise _refusal("filen är inte text i UTF-8: byte 0 går inte att läsa.")
    return text


class _Measure:
    """How much of what has been read is text and values, and not the contents of files."""

    def __init__(self) -> None:
        self._text = self._values = 0
        self._in_content = False
        self._tail = ""  # the key of a content may have been cut in two

    def add(self, piece: str) -> None:
        """Count a piece.

        Raises:
            ImportRefused: when it has become too much.
        """
        self._values += piece.count(",")
        self._text += len(piece) - self._content(piece)
        if self._values > MOST_VALUES:
            raise _refusal(f"filen har för många uppgifter. Den får ha högst {MOST_VALUES}.")
        if self._text > MOST_TEXT:
            raise _refusal(
                "filen innehåller för mycket text. Utöver bifogade filer får den ha högst "
                f"{MOST_TEXT // _MB} miljoner tecken."
            )

    def _content(self, piece: str) -> int:
        """Return how many characters of the piece are the contents of files."""
        found = 0
        if self._in_content:
            more = _MORE_CONTENT.match(piece)
            found = more.end() if more else 0
            self._in_content = found == len(piece)
        whole = self._tail + piece
        for match in _CONTENT.finditer(whole, found):
            if match.end() > len(self._tail):
                found += len(match[1])
                self._in_content = match.end() == len(whole)
        self._tail = "" if self._in_content else whole[-_KEY:]
        return found


class _DoubleKeyError(ValueError):
    """The same key stands twice in an object."""


def _once(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    found = dict(pairs)
    if len(found) < len(pairs):
        counted = Counter(key for key, _ in pairs)
        raise _DoubleKeyError(counted.most_common(1)[0][0])
    return found


def _no_number(text: str) -> None:
    raise ValueError(text)


def _json(text: str) -> Any:
    try:
        return json.loads(text, object_pairs_hook=_once, parse_constant=_no_number)
    except json.JSONDecodeError as error:
        sentence = f"filen är inte JSON: fel på rad {error.lineno}, tecken {error.colno}."
    except _DoubleKeyError as error:
        key = shown(str(error)).strip('"')
        sentence = f"nyckeln {key} står två gånger i samma objekt. Behåll en av dem."
    except (ValueError, RecursionError):
        sentence = "filen är inte JSON: den innehåller tal eller lager som JSON inte har."
    raise _refusal(sentence)


def shown(value: Any) -> str:
    """Return a value that is not what it should be, as much of it as a sentence holds."""
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) <= _SHOWN else f"{text[:_SHOWN]}…"


def _refusal(sentence: str) -> ImportRefused:
    return ImportRefused([JsonProblem("$", sentence)])


def _strange(value: Any, path: list[str | int]) -> Iterator[JsonProblem]:
    """Report control characters, and lists and objects too far inside each other."""
    if isinstance(value, str):
        if found := _CONTROL.search(value):
            code = f"U+{ord(found[0]):04X}"
            yield JsonProblem(path_of(path), f"texten innehåller styrtecknet {code}. Ta bort det.")
    elif isinstance(value, (dict, list)):
        if len(path) == MOST_LAYERS:
            layers = f"här ligger fler än {MOST_LAYERS} listor och objekt i varandra."
            yield JsonProblem(path_of(path[:3]), f"{layers} Ta bort det som formatet inte har.")
            return
        inner = value.items() if isinstance(value, dict) else enumerate(value)
        for step, one in inner:
            if isinstance(one, (str, dict, list)):
                yield from _strange(one, [*path, step])


_TYPES = {
    "object": "ett objekt",
    "array": "en lista",
    "string": "text",
    "integer": "ett heltal",
    "boolean": "true eller false",
    "null": "null",
}
_PATTERNS = {
    "words": "text",
    "date": "ett datum som 2017-02-24",
    "clock": "ett klockslag som 09:00",
    "moment": "en tidpunkt i UTC som 2017-02-24T08:00:00Z",
}

_formats = FormatChecker(formats=())
# JSON Schema takes 1.0 for an integer; a place in a list is none then.
_Validator = extend(  # type: ignore[no-untyped-call]
    Draft202012Validator,
    type_checker=Draft202012Validator.TYPE_CHECKER.redefine(
        "integer", lambda _, value: isinstance(value, int) and not isinstance(value, bool)
    ),
)


@_formats.checks("date", ValueError)
def _is_day(text: object) -> bool:
    return not isinstance(text, str) or bool(date.fromisoformat(text))


@_formats.checks("date-time", ValueError)
def _is_moment(text: object) -> bool:
    return not isinstance(text, str) or bool(datetime.fromisoformat(text))


def follow(document: Any, schema: dict[str, Any]) -> None:
    """Hold what a file has against a schema.

    Raises:
        ImportRefused: with everything that is not as the schema says.
    """
    validator = _Validator(schema, format_checker=_formats)
    errors = sorted(validator.iter_errors(document), key=lambda error: list(map(str, error.path)))
    named = schema.get("$defs", {})
    refuse_if_any(problem for error in errors for problem in _translated(error, named))


def _translated(error: ValidationError, named: dict[str, Any]) -> Iterator[JsonProblem]:
    """Say what was expected; where a value may be null, what the value itself should have been."""
    if error.validator == "anyOf":
        for inner in error.context or ():
            if inner.schema_path[0] == 0:
                yield from _translated(inner, named)
        return
    yield JsonProblem(path_of(list(error.absolute_path)), _sentence(error, named))


def _sentence(error: ValidationError, named: dict[str, Any]) -> str:
    """Return the Swedish sentence for a broken keyword of the schema."""
    schema = cast("dict[str, Any]", error.schema)
    if error.validator == "pattern":
        return f"väntade {_form(schema, named)}, fann {shown(error.instance)}."
    return _SENTENCES[str(error.validator)](error.validator_value, error.instance, schema)


def _missing(wanted: Any, found: Any, _schema: dict[str, Any]) -> str:
    return f"väntade {', '.join(name for name in wanted if name not in found)}, som saknas."


def _unexpected(_wanted: Any, found: Any, schema: dict[str, Any]) -> str:
    names = ", ".join(sorted(set(found) - set(schema["properties"])))
    return f"väntade inte {names}. Ta bort det som formatet inte har."


def _type(wanted: Any, found: Any, _schema: dict[str, Any]) -> str:
    kinds = wanted if isinstance(wanted, list) else [wanted]
    return f"väntade {' eller '.join(_TYPES[kind] for kind in kinds)}, fann {shown(found)}."


def _form(schema: dict[str, Any], named: dict[str, Any]) -> str:
    return next(
        (words for name, words in _PATTERNS.items() if named.get(name) == schema),
        "64 hexadecimala siffror",
    )


def _not_a_day(text: str) -> str:
    """Say what is wrong with a day; a file has one way only to write it."""
    try:
        return f"Skriv datumet som {reading.day(text)}."
    except reading.UnreadableError as error:
        return str(error)


_SENTENCES: dict[str, Callable[[Any, Any, dict[str, Any]], str]] = {
    "required": _missing,
    "additionalProperties": _unexpected,
    "type": _type,
    "enum": lambda wanted, found, _: (
        f"väntade något av {', '.join(map(str, wanted))}, fann {shown(found)}."
    ),
    "const": lambda wanted, found, _: f"väntade {shown(wanted)}, fann {shown(found)}.",
    "format": lambda _wanted, found, _: _not_a_day(str(found)[:10]),
    "minLength": lambda _wanted, _found, _: "väntade text, fann en tom text.",
    "minItems": lambda _wanted, _found, _: "väntade minst en rad i listan.",
    "minimum": lambda wanted, found, _: f"väntade minst {wanted}, fann {found}.",
    "maximum": lambda wanted, found, _: f"väntade högst {wanted}, fann {found}.",
}
