"""What makes a password too weak. Pure."""

import re
from collections.abc import Iterable

MIN_PASSWORD = 12
_MIN_DISTINCT = 5  # characters that differ


# Words that people build passwords on, without å, ä, ö, digits and signs.
_WORDS = """
    abc abcd abcdef abcdefgh admin administrator asdf asdfgh asdfghjkl change changeme choklad dator
    demo dragon fotboll football forbund forbundet forbundschef goteborg hejhej hejsan hemlig
    hemligt hemligtlosenord iloveyou jagalskardig kalle kalleanka kansli kansliet klubba kommun
    letmein losen losenord losenordet login mamma mittlosenord monkey norrland pappa pass passw
    passwd password princess qwerty qwertyui qwertyuiop qwertyuiopa sammantrade samordning
    samordningsforbund samordningsforbundet secret sommar sommarlov sommaren stockholm styrelse
    styrelsen sverige test testar vinter vintern valkommen welcome zxcvbn zxcvbnm host hosten var
    varen januari februari mars april maj juni juli augusti september oktober november december
    mandag tisdag onsdag torsdag fredag lordag sondag
"""
_COMMON = frozenset(_WORDS.split())
_PLAIN = str.maketrans("åäö", "aao")
_LEET = str.maketrans("013457@$!", "oieastasi")


def find_password_weakness(password: str, own_words: Iterable[str] = ()) -> str | None:
    """Return the error code for a weak new password, or None.

    ``own_words`` are the person's names and e-mail address, which may not be in it.
    """
    if len(password) < MIN_PASSWORD:
        return "accounts.password_short"
    if _is_common_password(password):
        return "accounts.password_common"
    lowered = password.casefold()
    parts = {part for word in own_words for part in re.split(r"[\s@.\-]+", word.casefold())}
    if any(len(part) > 3 and part in lowered for part in parts):  # noqa: PLR2004 -- "Bo" is in much
        return "accounts.password_own_name"
    return None


def _is_common_password(password: str) -> bool:
    """Return whether a password is a common word, lacks letters or varies too little."""
    lowered = password.casefold().translate(_PLAIN)
    if len(set(lowered)) < _MIN_DISTINCT or not re.search(r"[^\W\d_]", lowered):
        return True
    inner = re.sub(r"^[\W\d_]+|[\W\d_]+$", "", lowered).translate(_LEET)
    cores = {re.sub(r"[\W\d_]+", "", text) for text in (lowered, inner)}
    return any(core in _COMMON or _find_repeated_word(core) in _COMMON for core in cores)


def _find_repeated_word(text: str) -> str:
    """Return the word that the text repeats: "sommarsommar" gives "sommar"."""
    match = re.fullmatch(r"(.+?)\1+", text)
    return match[1] if match else text
