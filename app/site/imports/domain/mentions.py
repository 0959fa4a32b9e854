"""Find names, roles, members, e-mail addresses and terms in a line about people. Pure."""

import re
import unicodedata
from collections.abc import Iterator, Sequence
from enum import StrEnum
from itertools import pairwise
from typing import NamedTuple

from app.kernel.core.actor import Role
from app.kernel.text.cleaning import fold_for_search
from app.kernel.text.sensitive import MASKED
from app.site.imports.domain.rows import Context
from app.site.imports.domain.source import key


class About(StrEnum):
    """The kind of a mention; most are named after the field that they fill."""

    NAME = "name"
    EMAIL = "email"
    TELEPHONE = "telephone"
    ROLE = "role"
    ORDER = "order_of_call"
    MEMBER = "member_organisation"
    BODY = "body"
    FROM = "valid_from"
    TO = "valid_to"
    YEARS = "years"  # a term without its days
    NOTHING = "nothing"  # recognised so that it is not taken for a name


class Mention(NamedTuple):
    """A recognised span in a line, with its kind and value."""

    start: int
    end: int
    about: About
    value: str


VACANT = "Vakant"
SECOND_VICE = "second_vice"
_ORDINALS = ("första", "andra", "tredje", "fjärde", "femte", "sjätte", "sjunde", "åttonde")
_CHAIR = r"ordf(?:örande[n]?|\.)?"
_ROLES = (
    (SECOND_VICE, rf"(?:2:?[ae]|andr[ae]) v(?:ice|\.)? ?{_CHAIR}"),
    (Role.VICE_CHAIR, rf"(?:(?:1:?[ae]|först[ae]) )?(?:v(?:ice|\.)?[ -]?{_CHAIR}|vice)"),
    (Role.AUDITOR, r"\w*revisor\w*"),
    (Role.CHAIR, rf"(?:styrelse|förbunds)?{_CHAIR}"),
    (Role.SUBSTITUTE, r"ersätt(?:are|arna|aren|ande ledam\w+)|ers\.?|\w*suppleant\w*|suppl\.?"),
    (Role.REGULAR, r"(?:ord(?:inarie|\.)? )?(?:styrelse)?led(?:am[oö]t\w*|\.)|ord(?:inarie|\.)"),
    (Role.DIRECTOR, r"förbunds(?:chef|direktör|samordnare)\w*|verkställande tjänste\w+"),
    (Role.ADMINISTRATOR, r"(?:förbunds)?(?:administratör|sekreterare|assistent)\w*"),
    (Role.MEMBER, r"gruppmedlem\w*"),
)
_CHAIR_ELSEWHERE = (
    rf"(?i)\b(?:f\.? ?d\.?|tidigare|för|(?:kommun|region)\w+s|\w+nämndens) (?:vice )?{_CHAIR}"
    rf"|(?:vice )?{_CHAIR} i (?:kommun|region|\w*nämnd|\w*fullmäktige)\w*"
)
_LETTERS = {"o": Role.REGULAR, "ord": Role.REGULAR, "l": Role.REGULAR, "e": Role.SUBSTITUTE}
_STATE = {
    "Arbetsförmedlingen": r"(?i:arbetsförmedlingens?)|A[Ff]",
    "Försäkringskassan": r"(?i:försäkringskassans?)|F[Kk]",
}
_WORD = r"[A-ZÀ-ÖØ-ÞĀ-Ž][^\W\d_]*(?:['’-][^\W\d_]+)*"
_PLACE = rf"(?:(?:Upplands|Lilla|Dals|Östra|Västra|Norra|Södra) )?{_WORD}"
_PUBLIC = (
    rf"(?i:region) {_PLACE}(?: (?:Härjedalen|län))?|{_PLACE} (?i:kommun|stad|läns landsting)"
    rf"|(?:Västra )?{_WORD}(?i:regionen)"
)
_BODIES = r"\w*styrelse[n]?|presidi(?:et|um)|\w*utskott(?:et)?|\w+grupp(?:en)?|LSG"
_MONTH = r"(?:jan|feb|mar|apr|maj|jun|jul|aug|sep|okt|nov|dec)[a-z]*\.?"
_DAY = (
    rf"\d{{4}}[-./]\d\d?[-./]\d\d?|\d\d?[/.]\d\d?[ /.-]+(?:\d{{4}}|\d\d)|\d\d? {_MONTH} \d{{4}}"
    r"|20\d\d[01]\d[0-3]\d|(?<!\d)[123]\d(?:0[1-9]|1[0-2])[0-3]\d"
)
_UNTIL = r"t\.? ?o\.? ?m\.?|till(?: och med)?|sluta(?:r|t|de)|avg(?:år|ått|ick)"
_PARTICLES = frozenset({"von", "af", "de", "van", "der", "den", "la", "le", "di", "da", "bin"})
_PARTICLE = rf"(?:(?:{'|'.join(sorted(_PARTICLES - {'den'}))}) (?:den )?)*"
_DAY_OF_THE_LIST = rf"(?i)(?:uppdater|revider|senast|född|beslut)\w*:? (?:den )?(?:{_DAY})"
_LAST_DAY = rf"(?i)(?:(?:{_DAY}) ?[-\t;,]+|\b(?:{_UNTIL}):?) ?(?:den )?(?P<it>{_DAY})(?!\d)"
_REPLACED = rf"(?i:ersättare för|efter|ersätter) (?P<it>{_WORD} {_PARTICLE}{_WORD})"
_NAME = re.compile(rf"(?<![\w'’]){_PARTICLE}{_WORD}(?: {{1,2}}{_PARTICLE}{_WORD})*")
_NO_NAME = (
    rf"{re.escape(MASKED)}|\((?:S|M|C|L|V|KD|MP|SD|FI|-)\)|\b\d{{3}} ?\d\d {_WORD}(?![\w-])"
    rf"|\b{_WORD}(?:gatan|vägen) \d+|\b(?i:\w*förbund(?:et|ets)?|finsam)\b(?: (?:i )?{_WORD})*"
    r"|\b(?i:tel(?:efon)?(?:nr|nummer)?|tfn|mob(?:il)?\w{0,7}|e-?post\w*|e-?mail|mejl|namn|till"
    r"|från|kopia|hej|hälsningar|mvh|mandat\w*|adress\w*|kontakt\w*|förtroendevalda|uppdaterad"
    r"|personlig|övriga|för|som|vald|utsedd|kommunalråd|regionråd|\w+chef|personnummer)\b"
)
_GONE = "\0"  # stands for what has been recognised


def mentions(line: str, context: Context) -> list[Mention]:
    """Find the names, roles, members, contact details and dates in a line, in order."""
    text = fold_for_search(line)
    found: list[Mention] = []
    for about, pattern, meaning in _patterns(context):
        for one in re.finditer(pattern, text):
            start, end = one.span("it") if "it" in one.re.groupindex else one.span()
            found.append(Mention(start, end, about, meaning or text[start:end]))
            text = f"{text[:start]}{_GONE * (end - start)}{text[end:]}"
    return sorted(one for one in (*found, *_names(text)) if one.about is not About.NOTHING)


def _patterns(context: Context) -> Iterator[tuple[About, str, str]]:
    """Yield (kind, pattern, value) by priority; matched text is hidden from later ones."""
    yield About.EMAIL, r"[^\s,;:<>()\[\]\"]+@[^\s,;<>()\[\]\"]*\w", ""
    yield About.NOTHING, _DAY_OF_THE_LIST, ""
    yield About.TO, _LAST_DAY, ""
    yield About.FROM, rf"(?i)(?<![\d-])(?:{_DAY})(?!\d)", ""
    yield About.YEARS, r"\b20\d\d ?- ?(?:20)?\d\d\b(?!-)", ""
    yield About.TELEPHONE, r"(?<![\w-])(?:(?:\+|\(?0)\d(?:[ ()/-]{0,3}\d){6,12}|7\d{8})(?!\d)", ""
    yield About.NOTHING, _REPLACED, ""
    for name in sorted(context.members, key=len, reverse=True):
        yield About.MEMBER, rf"(?i)\b{re.escape(fold_for_search(name))}\b", name
    for name, pattern in _STATE.items():
        yield About.MEMBER, rf"\b(?:{pattern})\b", name
    for number, word in enumerate(_ORDINALS, start=1):
        yield About.ORDER, rf"(?i)\b{word}(?= ers)", str(number)
    yield About.ORDER, r"(?i)\b(?P<it>\d\d?)(?::?[ae]|\.)? ?(?=ers|suppl)", ""
    yield About.NOTHING, _CHAIR_ELSEWHERE, ""
    for role, pattern in _ROLES:
        yield About.ROLE, rf"(?i)(?<![\w-])(?:{pattern})(?![^\W\d])", role
    yield About.MEMBER, rf"\b(?:{_PUBLIC})\b", ""
    yield About.NAME, r"(?i)\b(?:vakan[st]\w*|(?:ej|inte) (?:utsedd|tillsatt|vald))\b", VACANT
    for name in context.bodies:
        yield About.BODY, rf"(?i)\b{re.escape(fold_for_search(name))}\b", name
    yield About.BODY, rf"(?i)\b(?:{_BODIES})\b", ""
    yield About.NOTHING, _NO_NAME, ""
    yield About.ORDER, r"(?:^|[\0(\t]|\b(?:nr|ordning|plats):?)[ .]*(?P<it>\d\d?)(?![\d/-]|:\d)", ""
    for name in context.members:
        in_short = rf"(?:^|[\t,(] ?)(?P<it>(?i:{re.escape(_stem(name))})s?)(?=$|[\t,):])"
        yield About.MEMBER, in_short, name


def _names(text: str) -> Iterator[Mention]:
    """Yield names of two words at least; "Haddad Lind, Mirjam" and two cells are one name."""
    found = list(_NAME.finditer(text))
    while found:
        one = found.pop(0)
        between = text[one.end() : found[0].start()].strip(" ") if found else ""
        between = between.replace('"', "")
        if between in {",", "\t", ";"} and (_is_one_word(one[0]) or _is_one_word(found[0][0])):
            two = found.pop(0)
            name = f"{one[0]}, {two[0]}" if between == "," else f"{one[0]} {two[0]}"
            yield Mention(one.start(), two.end(), About.NAME, name)
        elif not _is_one_word(one[0]):
            yield Mention(*one.span(), About.NAME, one[0])


def _is_one_word(name: str) -> bool:
    return len([word for word in name.split() if word not in _PARTICLES]) == 1


def role_letter(text: str) -> str:
    """Return the role for a single-letter code such as O or E, else ""."""
    return _LETTERS.get(key(re.sub(r"\d", "", text)), "")


def name_parts(name: str, email: str = "") -> tuple[str, str, bool]:
    """Split a name into given name, family name, and whether the split is certain."""
    words = [_cased(word) for word in name.split()]
    family, comma, given = " ".join(words).partition(",")
    first, _, last = (_ascii(part) for part in email.partition("@")[0].partition("."))
    if comma:
        turned = first == _ascii(family) and last == _ascii(given)  # two cells of a CSV file
        return (family, given.strip(), True) if turned else (given.strip(), family.strip(), True)
    for at in range(1, len(words)) if first and last else ():
        before, after = " ".join(words[:at]), " ".join(words[at:])
        if _ascii(before) == first:
            return before, after, True
        if _ascii(after) == first and last.startswith(_ascii(before)):  # as Outlook has them
            return after, before, True
    at = next((n for n, word in enumerate(words) if n and word in _PARTICLES), 0)
    sure = bool(at) or len(words) <= len(("given", "family"))
    at = at or min(1, len(words) - 1)
    return " ".join(words[:at]), " ".join(words[at:]), sure


def _cased(word: str) -> str:
    if word.lower() in _PARTICLES and word.isupper():
        return word.lower()
    return word.title() if word.isupper() else word


def _ascii(text: str) -> str:
    return re.sub("[^a-z]", "", unicodedata.normalize("NFKD", text.lower()))


def _stem(member: str) -> str:
    return re.sub(r"(?i)^region |s? (?:kommun|stad)$|s$", "", member.strip())


def member_named(text: str, context: Context) -> str:
    """Resolve a text to the association's name for a member: "TALLVIK" is Tallviks kommun."""
    text = next((name for name, short in _STATE.items() if re.fullmatch(short, text)), text)
    same = [name for name in context.members if key(name) == key(text)]
    region = "region" in text.lower()
    like = [
        name
        for name in context.members
        if (key(_stem(text)) == key(_stem(name)) or key(text) in {"region", "regionen"})
        and (region == ("region" in name.lower()) or (" " not in text and not region))
    ]
    if same or len(like) == 1:
        return (same or like)[0]
    return (
        re.sub(r" (Kommun|Stad|Län)\b", lambda m: m[0].lower(), text.title())
        if text.isupper()
        else text
    )


def body_named(text: str, context: Context) -> str:
    """Resolve a text to the association's name for a body."""
    same = (name for name in context.bodies if key(name).startswith(key(text)))
    if "styrelse" in text.lower():
        return context.board
    return next(same, text.capitalize() if text.islower() else text)


def gaps(line: str, found: Sequence[Mention]) -> list[str]:
    """Return the text before each mention, and finally the text after the last."""
    text = fold_for_search(line)
    edges = [(0, 0), *((one.start, one.end) for one in found), (len(text), len(text))]
    return [text[before[1] : after[0]] for before, after in pairwise(edges)]
