"""Files of JSON from outside are read within limits, which refuse before anything is costly."""

import json
from io import BytesIO, RawIOBase

import pytest

from app.kernel.text import json_files
from app.kernel.text.json_files import ImportRefused, load


class Endless(RawIOBase):
    """A file that begins in one way and goes on in another for ever."""

    def __init__(self, start: bytes, more: bytes) -> None:
        self._start, self._more = start, more

    def read(self, size: int = -1) -> bytes:
        """Give as much as is asked for; nobody can ask for all of it."""
        assert size > 0
        chunk = self._start + self._more * (size // len(self._more))
        self._start = b""
        return chunk[:size]


def get_load_error(source) -> str:
    with pytest.raises(ImportRefused) as refusal:
        load(source)
    [problem] = refusal.value.problems
    return str(problem)


@pytest.mark.parametrize(
    ("start", "more", "expected_error"),
    [
        (b'{"rows": [', b'{"a": 1, "b": "text"},', "filen har för många uppgifter."),
        (b'{"text": "', b"ord ", "filen innehåller för mycket text."),
        (b'{"text": "', b"xxxx", "filen innehåller för mycket text."),
        (b'{"content": "', b"QUJD", "filen är för stor. Den får vara högst 3 MB."),
        (b"", b"[", "filen innehåller för mycket text."),
    ],
)
def test_what_is_too_large_is_refused_before_all_of_it_is_read(monkeypatch, start, more, expected_error):
    monkeypatch.setattr(json_files, "MAX_BYTES", 3_000_000)
    monkeypatch.setattr(json_files, "MAX_TEXT_LENGTH", 1_000_000)
    monkeypatch.setattr(json_files, "MAX_VALUES", 10_000)

    assert get_load_error(Endless(start, more)).startswith(f"$: {expected_error}")


def test_the_contents_of_files_are_no_text(monkeypatch):
    monkeypatch.setattr(json_files, "MAX_TEXT_LENGTH", 300)
    monkeypatch.setattr(json_files, "_PIECE", 7)
    document = {"documents": [{"content": "QUJD" * 200, "title": "x"} for _ in range(3)]}

    assert load(json.dumps(document).encode()) == document
    assert "för mycket text" in get_load_error(json.dumps(document | {"more": "QUJD" * 60}).encode())


def test_nesting_depth_is_limited_everywhere():
    deep = {"a": [1, {"b": json.loads("[" * 60 + "]" * 60)}]}

    assert get_load_error(json.dumps(deep).encode()).startswith("$.a[1].b: här ligger fler än 50")


def test_a_file_as_powershell_writes_it_is_read():
    assert load('{"namn": "Åsa"}\r\n'.encode("utf-16")) == {"namn": "Åsa"}


def test_invalid_utf8_error_gives_the_byte_offset(monkeypatch):
    monkeypatch.setattr(json_files, "_PIECE", 4)

    assert get_load_error(BytesIO('{"a": "åä'.encode() + b'\xe5"}')) == (
        "$: filen är inte text i UTF-8: byte 11 går inte att läsa."
    )


def test_of_many_keys_the_double_one_is_named():
    keys = ", ".join(f'"k{number}": 1' for number in range(500))

    assert get_load_error(f'{{{keys}, "k499": 2}}'.encode()).startswith("$: nyckeln k499 står två")
