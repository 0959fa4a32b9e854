"""Sort and compare people's names and e-mail addresses. Pure."""

import re
import unicodedata

# Each letter of the Swedish alphabet gets one sign out of 7–9 and a–z, so that the key sorts the
# same under every collation of every database; 0 ends a name, 1 stands for space and hyphen.
_ALPHABET = "abcdefghijklmnopqrstuvwxyzåäö"
_SORT_CHARS = "789abcdefghijklmnopqrstuvwxyz"
_ORDER = dict(zip(_ALPHABET, _SORT_CHARS, strict=True)) | {" ": "1", "-": "1"}
_EQUIVALENT_LETTERS = {"æ": "ä", "ø": "ö", "ü": "y", "ß": "ss", "đ": "d", "ð": "d", "þ": "th", "ł": "l", "œ": "ö"}


def sort_key(family_name: str, given_name: str = "") -> str:
    """Return a key that sorts by Swedish alphabet: å, ä, ö last, é as e, v and w apart."""
    return f"{_encode_name(family_name)}0{_encode_name(given_name)}"


def _encode_name(name: str) -> str:
    composed = unicodedata.normalize("NFC", " ".join(name.casefold().split()))
    return "".join(_encode_letter(letter) for letter in composed)


def _encode_letter(letter: str) -> str:
    if letter.isdigit() and letter.isascii():
        return f"2{letter}"
    if letter in _ORDER:
        return _ORDER[letter]
    plain = _EQUIVALENT_LETTERS.get(letter) or unicodedata.normalize("NFKD", letter)
    return "".join(_ORDER.get(part, "") for part in plain)


def matches_certified_name(name: str, certified: str) -> bool:
    """Check that a certificate's name matches the person named in the minutes (rule ATT).

    A certificate holds every given name: all words of ``name`` must appear in ``certified``, in
    order, and both must end with the same word.
    """
    name_words, certified_words = _split_name(name), _split_name(certified)
    if not name_words or not certified_words or name_words[-1] != certified_words[-1]:
        return False
    remaining_words = iter(certified_words)
    return all(word in remaining_words for word in name_words)


def _split_name(name: str) -> list[str]:
    return re.findall(r"[\w'-]+", unicodedata.normalize("NFC", name).casefold())


def normalize_email(email: str) -> str:
    """Return the address as it is compared and stored for login."""
    return email.strip().lower()
