"""Turn a text file's bytes into text. Pure."""

import re

_UNICODE = ("utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be")
_WINDOWS, _MAC, _DOS = "cp1252", "mac-roman", "cp850"
# chardet weighs all pairs of bytes and cannot be told the language, so a list of addresses and amounts outweighs its
# few Swedish letters. It is therefore shown those letters and their neighbours between common Swedish words,
# which replace runs of ASCII and of padding, and follow the end. UTF-16 is left as it is, by its zero bytes.
_UNINFORMATIVE = re.compile(rb"(?<=[\x01-\x7f])[\x01-\x7f]{2,}(?=[\x01-\x7f])|\0{2,}|(?<=[^\0]{2})\Z")
_SWEDISH = b"  och att det som har till inte med om ett den av "  # of even length, which keeps UTF-16 in step
_MAX_REPLACEMENTS = 1000  # more than chardet weighs


def detect_encoding(content: bytes, *, dos: str = _DOS) -> str:
    """Name the encoding, among those that Swedish offices meet. ``dos`` is the format's DOS code page."""
    import chardet  # noqa: PLC0415 -- large, and seldom needed

    sample = _UNINFORMATIVE.sub(lambda run: _SWEDISH[len(run[0]) % 2 :], content, _MAX_REPLACEMENTS)
    encodings = (*_UNICODE, _WINDOWS, _MAC, dos)
    detected = chardet.detect(sample, max_bytes=len(sample) + 1, include_encodings=encodings, compat_names=False)
    return detected["encoding"] or _WINDOWS  # binary data has none, and shows by its control characters


def decode_text(content: bytes) -> str:
    """Decode any bytes; those that mean nothing in the file's encoding become U+FFFD."""
    return content.decode(detect_encoding(content), "replace")
