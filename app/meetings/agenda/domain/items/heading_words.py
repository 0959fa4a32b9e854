"""Guess from an agenda item's Swedish heading which kind it has, and whether it is a standing item. Pure.

This is used when the office pastes or types headings. A standing item is one that most meetings have, such as the
opening or the choice of attesters. The heading is casefolded and matched against tables of common phrasings. The first
match wins.
"""

import re

from app.meetings.agenda.domain.items.agenda import MEETING_WORD, ItemKind, StandingPart, is_closing_heading

# "Approval of …" and its synonyms. MEETING_WORD matches the words for a meeting, such as "styrelsemötet".
_APPROVAL = r"(?:(?:godkännande|fastställande|genomgång|uppföljning) av |beslut om |(?:godkänna|fastställa) )"
_STANDING_PHRASES = {
    StandingPart.OPENING: (
        rf"{MEETING_WORD} öppna(?:s|des|nde)|öppn(?:andet?|ing) av (?:dagens )?{MEETING_WORD}"
        rf"|(?:ordföranden? )?öppnar? {MEETING_WORD}|ordföranden? hälsar (?:alla )?välkom\w+$"
        r"|(?:\w*(?:fullmäktiges|styrelsens|nämndens|utskottets) )?öppnande$"
    ),
    StandingPart.AGENDA: (
        rf"{_APPROVAL}(?:\w+ och )?(?:dagordning|föredragningslist|ärendelist)\w*"
        r"|(?:dagordning|föredragningslist)\w*(?: godkän(?:ns|des)| faststäl(?:ls|ldes)| godkännande| fastställande)?$"
    ),
    StandingPart.ATTESTERS: (
        r"(?:val av|utse(?:ende av)?|förslag (?:på|till)(?= justerare)) (?:\w+ )?"
        r"(?:\w*juster(?:are|ande|ing)\w*|\w+ att (?:\w+ ){0,4}justera)"
        r"|justering av (?:dagens )?protokoll(?:et)?(?=$| och| samt)"
        r"|(?:protokollets |protokolls?)?juster(?:are|ing)$"
    ),
    StandingPart.PREVIOUS_MINUTES: (
        rf"{_APPROVAL}?(?:(?:föregående|förra|senaste|tidigare) (?:{MEETING_WORD} )?\w*protokoll\w*"
        rf"|protokoll(?:et)? från (?:föregående|förra|senaste) {MEETING_WORD})"
    ),
    StandingPart.OTHER_QUESTIONS: r"(?:eventuella |ev\. )?övriga frågor|(?:övriga ärenden|övrigt)(?=$| \()",
}
_OPENING_PARTS = {StandingPart.OPENING, StandingPart.AGENDA, StandingPart.ATTESTERS}
# The roll call, a welcome and the like, which can share a heading with one of the opening parts.
_FORMALITY = re.compile(r"upprop|närvaro|välkom|inledning|presentation|anmälan av övriga frågor")
_KIND_PHRASES = {
    ItemKind.ELECTION: (  # "val av" a supplier, a bank, a system or premises is not an election
        r"^(?:eventuella |ev\.? )?(?:fyllnads|om|ny|in)?val"
        r"(?:$|ärenden?$|:| av\b(?! (?:\w*leverantör|bank|\w*system|lokal))| till\b)"
    ),
    ItemKind.NOTIFICATION: (
        r"^(?:(?:anmälan|redovisning) (?:av|om) )?(?:delegations|delegerings|ordförande)(?:beslut|ärenden)"
        r"|^(?:övriga )?anmälning(?:ar|särenden?)"
        r"|^anmälan (?:av|om) (?:nya|inkomna|protokoll|beslut|motioner|interpellationer)\b"
    ),
    ItemKind.DECISION: r"^(?:beslut|förslag|ansökan|godkännande|fastställande|antagande|yttrande|remiss)",
    ItemKind.INFORMATION: (
        r"^(?:info\b|information(?:er|särenden?|spunkter)?\b|rapport(?:er|ering)?\b|lägesrapport|återrapport|läget\b"
        r"|nuläge|redogörelse|presentation|besök|(?:\w+ )?meddelanden?\b|delgivning|inkomna skrivelser|\w*diskussion"
        r"|aktuellt|ekonomisk (?:rapport|lägesrapport|genomgång|redogörelse)|muntlig|föredragning"
        r"|närvar(?:o|ande)\b|laget runt|fika|lunch|paus)"
        r"|^(?:nästa (?:möte|sammanträde)|kurser och konferenser|upprop)$|^upprop (?:och|samt) (?:anmälan|närvaro)"
        r"|\b(?:informerar|rapporterar|har ordet|frågestund)\b|^\w+ (?:information|rapport)(?:$|/| \()"
        r"|^\w+s information\b|^(?:uppföljning av insatser(?:na)?|insatsuppföljning)\b"
    ),
}


def read_standing_part(heading: str) -> tuple[StandingPart, bool]:
    """Return the standing item that the start of a heading names, and whether the heading says nothing more."""
    part, is_whole_heading = _match_standing_phrase(heading)
    words = heading.casefold().rstrip(".: ")
    if part is not StandingPart.NONE or not _FORMALITY.match(words):
        return part, is_whole_heading
    # A formality may come first, as in "Upprop och val av justerare". The second half then decides.
    second_half = re.split(" och | samt ", words, maxsplit=1)[-1]
    part, is_whole_half = _match_standing_phrase(second_half)
    if is_whole_half and part in _OPENING_PARTS:
        return part, False  # the heading also names the formality
    return StandingPart.NONE, False


def _match_standing_phrase(heading: str) -> tuple[StandingPart, bool]:
    if is_closing_heading(heading):
        return StandingPart.CLOSING, True
    words = heading.casefold().rstrip(".: ")
    for part, phrase in _STANDING_PHRASES.items():
        if match := re.match(rf"(?:{phrase})\b", words):
            return part, match.end() == len(words)
    return StandingPart.NONE, False


def read_kind(heading: str) -> ItemKind | None:
    """Return the kind that a heading's own words suggest, if any."""
    words = heading.casefold().rstrip(". ")
    return next((kind for kind, phrase in _KIND_PHRASES.items() if re.search(phrase, words)), None)
