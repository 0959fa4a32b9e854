"""Find names, roles, members, e-mail addresses and terms in a line about people. Pure."""

import re
import unicodedata
from collections.abc import Iterator, Sequence
from enum import StrEnum
from itertools import pairwise
from typing import NamedTuple

from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.domain.source import comparison_key
from app.kernel.core.actor import Role
from app.kernel.text.cleaning import fold_for_search
from app.kernel.text.sensitive_content import MASKED


class MentionKind(StrEnum):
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
    about: MentionKind
    value: str


VACANT = "Vakant"
_ORDINALS = ("första", "andra", "tredje", "fjärde", "femte", "sjätte", "sjunde", "åttonde")
_CHAIR = r"ordf(?:örande[n]?|\.)?"
_ROLES = (
    (Role.VICE_CHAIR, rf"(?:(?:[12]:?[ae]|först[ae]|andr[ae]) )?(?:v(?:ice|\.)?[ -]?{_CHAIR}|vice)"),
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
_ROLES_BY_LETTER = {"o": Role.REGULAR, "ord": Role.REGULAR, "l": Role.REGULAR, "e": Role.SUBSTITUTE}
_STATE_AGENCY_PATTERNS = {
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
POLITICAL_PARTY = r"\((?:S|M|C|L|V|KD|MP|SD|FI|-)\)"
_NO_NAME = (
    rf"{re.escape(MASKED)}|{POLITICAL_PARTY}|\b\d{{3}} ?\d\d {_WORD}(?![\w-])"
    rf"|\b{_WORD}(?:gatan|vägen) \d+|\b(?i:\w*förbund(?:et|ets)?|finsam)\b(?: (?:i )?{_WORD})*"
    r"|\b(?i:tel(?:efon)?(?:nr|nummer)?|tfn|mob(?:il)?\w{0,7}|e-?post\w*|e-?mail|mejl|namn|till"
    r"|från|kopia|hej|hälsningar|mvh|mandat\w*|adress\w*|kontakt\w*|förtroendevalda|uppdaterad"
    r"|personlig|övriga|för|som|vald|utsedd|kommunalråd|regionråd|\w+chef|personnummer)\b"
)
_MASK_CHAR = "\0"  # Replaces text that has already been matched


def find_mentions(line: str, context: Context) -> list[Mention]:
    """Find the names, roles, members, contact details and dates in a line, in order."""
    text = fold_for_search(line)
    recognised: list[Mention] = []
    for kind, pattern, meaning in _list_patterns(context):
        for match in re.finditer(pattern, text):
            start, end = match.span("it") if "it" in match.re.groupindex else match.span()
            recognised.append(Mention(start, end, kind, meaning or text[start:end]))
            text = f"{text[:start]}{_MASK_CHAR * (end - start)}{text[end:]}"
    return sorted(mention for mention in (*recognised, *_find_names(text)) if mention.about is not MentionKind.NOTHING)


def _list_patterns(context: Context) -> Iterator[tuple[MentionKind, str, str]]:
    """Yield (kind, pattern, value) by priority; matched text is hidden from later ones."""
    yield MentionKind.EMAIL, r"[^\s,;:<>()\[\]\"]+@[^\s,;<>()\[\]\"]*\w", ""
    yield MentionKind.NOTHING, _DAY_OF_THE_LIST, ""
    yield MentionKind.TO, _LAST_DAY, ""
    yield MentionKind.FROM, rf"(?i)(?<![\d-])(?:{_DAY})(?!\d)", ""
    yield MentionKind.YEARS, r"\b20\d\d ?- ?(?:20)?\d\d\b(?!-)", ""
    yield (MentionKind.TELEPHONE, r"(?<![\w-])(?:(?:\+|\(?0)\d(?:[ ()/-]{0,3}\d){6,12}|7\d{8})(?!\d)", "")
    yield MentionKind.NOTHING, _REPLACED, ""
    for name in sorted(context.members, key=len, reverse=True):
        yield MentionKind.MEMBER, rf"(?i)\b{re.escape(fold_for_search(name))}\b", name
    for name, pattern in _STATE_AGENCY_PATTERNS.items():
        yield MentionKind.MEMBER, rf"\b(?:{pattern})\b", name
    for number, word in enumerate(_ORDINALS, start=1):
        yield MentionKind.ORDER, rf"(?i)\b{word}(?= ers)", str(number)
    yield MentionKind.ORDER, r"(?i)\b(?P<it>\d\d?)(?::?[ae]|\.)? ?(?=ers|suppl)", ""
    yield MentionKind.NOTHING, _CHAIR_ELSEWHERE, ""
    for role, pattern in _ROLES:
        yield MentionKind.ROLE, rf"(?i)(?<![\w-])(?:{pattern})(?![^\W\d])", role
    yield MentionKind.MEMBER, rf"\b(?:{_PUBLIC})\b", ""
    yield MentionKind.NAME, r"(?i)\b(?:vakan[st]\w*|(?:ej|inte) (?:utsedd|tillsatt|vald))\b", VACANT
    for name in context.bodies:
        yield MentionKind.BODY, rf"(?i)\b{re.escape(fold_for_search(name))}(?!\w)", name
    yield MentionKind.BODY, rf"(?i)\b(?:{_BODIES})\b", ""
    yield MentionKind.NOTHING, _NO_NAME, ""
    yield (MentionKind.ORDER, r"(?:^|[\0(\t]|\b(?:nr|ordning|plats):?)[ .]*(?P<it>\d\d?)(?![\d/-]|:\d)", "")
    for name in context.members:
        short_name_pattern = rf"(?:^|[\t,(] ?)(?P<it>(?i:{re.escape(_strip_member_type(name))})s?)(?=$|[\t,):])"
        yield MentionKind.MEMBER, short_name_pattern, name


def _find_names(text: str) -> Iterator[Mention]:
    """Yield names of two words at least; "Haddad Lind, Mirjam" and two cells are one name."""
    matches = list(_NAME.finditer(text))
    while matches:
        first_match = matches.pop(0)
        separator = text[first_match.end() : matches[0].start()].strip(" ") if matches else ""
        separator = separator.replace('"', "")
        if separator in {",", "\t", ";"} and (_is_one_word(first_match[0]) or _is_one_word(matches[0][0])):
            second_match = matches.pop(0)
            name = f"{first_match[0]}, {second_match[0]}" if separator == "," else f"{first_match[0]} {second_match[0]}"
            yield Mention(first_match.start(), second_match.end(), MentionKind.NAME, name)
        elif not _is_one_word(first_match[0]):
            yield Mention(*first_match.span(), MentionKind.NAME, first_match[0])


def _is_one_word(name: str) -> bool:
    return len([word for word in name.split() if word not in _PARTICLES]) == 1


def parse_role_letter(text: str) -> str:
    """Return the role for a single-letter code such as O or E, else ""."""
    return _ROLES_BY_LETTER.get(comparison_key(re.sub(r"\d", "", text)), "")


def split_name(name: str, email: str = "") -> tuple[str, str, bool]:
    """Split a name into given name, family name, and whether the split is certain."""
    words = [_fix_case(word) for word in name.split()]
    family_name, comma, given_name = " ".join(words).partition(",")
    first, _, last = (_to_ascii_letters(part) for part in email.partition("@")[0].partition("."))
    if comma:
        if first == _to_ascii_letters(family_name) and last == _to_ascii_letters(given_name):  # two cells of a CSV file
            return family_name, given_name.strip(), True
        return given_name.strip(), family_name.strip(), True
    for split_index in range(1, len(words)) if first and last else ():
        before, after = " ".join(words[:split_index]), " ".join(words[split_index:])
        if _to_ascii_letters(before) == first:
            return before, after, True
        if _to_ascii_letters(after) == first and last.startswith(_to_ascii_letters(before)):  # as Outlook has them
            return after, before, True
    split_index = next((n for n, word in enumerate(words) if n and word in _PARTICLES), 0)
    is_certain = bool(split_index) or len(words) <= len(("given", "family"))
    split_index = split_index or min(1, len(words) - 1)
    return " ".join(words[:split_index]), " ".join(words[split_index:]), is_certain


def _fix_case(word: str) -> str:
    if word.lower() in _PARTICLES and word.isupper():
        return word.lower()
    return word.title() if word.isupper() else word


def _to_ascii_letters(text: str) -> str:
    return re.sub("[^a-z]", "", unicodedata.normalize("NFKD", text.lower()))


def _strip_member_type(member: str) -> str:
    return re.sub(r"(?i)^region |s? (?:kommun|stad)$|s$", "", member.strip())


def resolve_member_name(text: str, context: Context) -> str:
    """Resolve a text to the association's name for a member: "TALLVIK" is Tallviks kommun."""
    text = next((name for name, short in _STATE_AGENCY_PATTERNS.items() if re.fullmatch(short, text)), text)
    exact_matches = [name for name in context.members if comparison_key(name) == comparison_key(text)]
    is_region = "region" in text.lower()
    is_any_region = comparison_key(text) in {"region", "regionen"}
    similar_names = []
    for name in context.members:
        has_same_place = comparison_key(_strip_member_type(text)) == comparison_key(_strip_member_type(name))
        has_same_type = is_region == ("region" in name.lower()) or (" " not in text and not is_region)
        if (has_same_place or is_any_region) and has_same_type:
            similar_names.append(name)
    if exact_matches or len(similar_names) == 1:
        return (exact_matches or similar_names)[0]
    return re.sub(r" (Kommun|Stad|Län)\b", lambda m: m[0].lower(), text.title()) if text.isupper() else text


def resolve_body_name(text: str, context: Context) -> str:
    """Resolve a text to the association's name for a body; "Lokala gruppen (LSG)" has two names."""
    if "styrelse" in text.lower():
        return context.board
    matching_names = [name for name in context.bodies if comparison_key(name).startswith(comparison_key(text))]
    matching_names += [name for name in context.bodies if _split_body_names(name) & _split_body_names(text)]
    return next(iter(matching_names), text.capitalize() if text.islower() else text)


def _split_body_names(text: str) -> set[str]:
    return set(map(comparison_key, text.split("("))) - {""}


def list_text_between_mentions(line: str, line_mentions: Sequence[Mention]) -> list[str]:
    """Return the text before each mention, and finally the text after the last."""
    text = fold_for_search(line)
    edges = [(0, 0), *((mention.start, mention.end) for mention in line_mentions), (len(text), len(text))]
    return [text[before[1] : after[0]] for before, after in pairwise(edges)]
