"""One § of earlier minutes: its heading, case, text, decision and who was to get it."""

import re
from collections.abc import Iterator, Sequence
from enum import Enum, auto
from itertools import groupby

from app.kernel.text.cleaning import clean_line
from app.meetings.legacy_minutes.domain import EarlierParagraphFacts
from app.site.imports.domain.minutes.layout import (
    ABOUT,
    ATT,
    BULLET,
    COUNTED,
    Block,
    Section,
    decides,
)
from app.site.imports.domain.source import SECRECY, SourceParagraph, SourceTable, table_of

_NUMBER = r"(?P<number>(?:[A-ZÅÄÖ]{1,6}[ ./-]?)?\d{1,6}(?:[-–/:.]\d{1,6}){1,2})"
_DNR = re.compile(
    rf"[(,]?\s*\b(?i:d\.?nr|diarienr|diarienummer|ärendenr|ärendenummer)[.:\s]*{_NUMBER}\.?\)?"
)
_BARE_NUMBER = re.compile(rf"(?:^|\t|[(\[](?!20\d\d[-–/]20\d\d)(?=\S*[)\]]$)){_NUMBER}[)\]]?$")
_SENT = re.compile(
    r"(?:(?:beslut(?:et)?|protokollsutdrag|utdrag|kopia)(?: ska)?(?: skickas| sänds| expedieras)?"
    r" till(?=\s*[:\t]|$)|(?:beslut(?:et)? )?(?:skickas|expedieras|expedierat) till\b"
    r"|(?:exp|expedieras|\w*expediering|sändlista|delges|delgivning|\w*utdrag)"
    r"\.?(?=\s*[:\t]|$)|exp\. )[\s:]*",
    re.IGNORECASE,
)
_PROPOSED = re.compile(
    r"(?:[\w-]+ ){0,3}(?:förslag till beslut|föreslås besluta|föreslår(?: \w+){0,3}:?$)"
    r"|(?:\w+s )?(?:besluts)?förslag:?$|yrkanden?:?$",
    re.IGNORECASE,
)
_OTHER = re.compile(r"(?:besluts)?underlag:?$|reservation\w*:?$|bilag(?:a|or):?$", re.IGNORECASE)
_RULED = re.compile(r"[-_–—.…\s]+$")
_JOINT = re.compile(r"(?:[,;]?\s+(?:samt|och)|[,;.])$")
_INFINITIVE = re.compile(r"(?:\w+a|Utse|Ge|Avslå|Föreslå|Anse|Avge|Inte|Ej)\b(?! \w+[ae]r\b)")
_DECIDING = re.compile(
    r"(?:Godkänna|Bevilja|Avslå|Utse|Välja|Anta|Fastställa|Lägga|Notera|Uppdra|Ge|Överlämna|Avsätta"
    r"|Förlänga|Bordlägga|Återremittera|Delegera|Föreslå|Tacka) "
)
_NO_NAME = re.compile(r"(?:Paragrafen|Beslutet|Ärendet|Protokollet|Ansökan|Förbundet|Medlen) ")
# Not after an "att" of the clause's own: "uppdra åt chefen att utreda och att återkomma" is one.
_NEXT_CLAUSE = re.compile(
    r"((?:(?! att ).)+?(?=(?:[,;]? (?:samt|och)|;) att )|.+?(?=\. Att )).*? [Aa]tt (.+)"
)
_IN_THE_LINE = re.compile(r"(?<=[.!]) +(?=[-•] |\w+ (?:beslutar|beslutade|beslöt)\b|Beslut:)")
_A_SENTENCE = 5  # words
_IN_SO_MANY_WORDS = re.compile(  # a decision that nothing announces
    r"(?:Styrelsen|\w+utskottet) (?:godkänner|beviljar|avslår|fastställer|utser|antar|väljer)\b"
    r"|\w+ (?:godkänns|fastställs|godkändes|fastställdes)\b"
)
_NEXT_SENTENCE = re.compile(rf"\. (?={_DECIDING.pattern}|Paragrafen )")
_OF_APPEAL = re.compile(r"Beslutet (?:kan|får) (?:inte )?överklagas")
_RECEIVERS = re.compile(r"\s*[,;]\s*| (?:och|samt) (?=[A-ZÅÄÖ])(?!\w+ kommuner)")


class _Part(Enum):
    TEXT = auto()
    PROPOSAL = auto()
    DECISION = auto()
    SENT = auto()


def read(section: Section) -> EarlierParagraphFacts:
    """Return what a § says."""
    reader = _Reader()
    for block in (*map(SourceParagraph, _run_in(section.rest)), *_with_tables(section.blocks)):
        reader.take(block)
    if not reader.clauses and reader.text and _IN_SO_MANY_WORDS.match(reader.text[-1]):
        reader.clauses, reader.plain = [reader.text.pop()], True
    text = "\n".join(reader.text)
    return EarlierParagraphFacts(
        number=section.number,
        heading=reader.heading,
        case_number=reader.case_number,
        background=text,
        clauses=tuple(reader.clauses),
        plain=reader.plain,
        dispatch_to=tuple(reader.sent_to),
        tables=tuple(reader.tables),
        withheld=bool(SECRECY.search("\n".join([reader.heading, text, *reader.clauses]))),
    )


def _run_in(rest: str) -> list[str]:
    """Part a heading from text that follows it on its line, and that text from its decision."""
    heading, colon, text = rest.partition(": ")
    if not colon or not text.rstrip().endswith(".") or len(text.split()) < _A_SENTENCE:
        return [rest]
    return [heading, *_IN_THE_LINE.split(text.strip())]


def _with_tables(blocks: Sequence[Block]) -> Iterator[Block]:
    """Make a table of lines that have equally many tabs."""
    for width, own in groupby(blocks, key=_width):
        run = list(own)
        if width > 1 and len(run) > 1:
            yield table_of(
                re.split(r"\t+", one.text) for one in run if isinstance(one, SourceParagraph)
            )
        else:
            yield from run


def _width(block: Block) -> int:
    if isinstance(block, SourceTable):
        return 0
    marks = (ATT, BULLET, COUNTED, _SENT, _DNR, ABOUT)
    marked = decides(block.text) or any(mark.match(block.text) for mark in marks)
    return 0 if marked else len(re.split(r"\t+", block.text))


class _Reader:
    """Goes down a §; a line is what the last subheading above it says."""

    def __init__(self) -> None:
        self.heading = self.case_number = ""
        self.text: list[str] = []
        self.clauses: list[str] = []
        self.sent_to: list[str] = []
        self.tables: list[tuple[tuple[str, ...], ...]] = []
        self.plain = False
        self._part = _Part.TEXT
        self._led = False  # by "beslutar", which an infinitive follows
        self._marked = False  # the clauses have "att" or a number, so a line without is none

    def take(self, block: Block) -> None:
        if isinstance(block, SourceTable):
            columns = range(max(len(line.cells) for line in block.lines))
            rows = (tuple(clean_line(line.at(n).text) for n in columns) for line in block.lines)
            self.tables.append(tuple(rows))
            return
        text = self._without_case(block.text)
        if _RULED.match(text) or not text:
            return
        if not self.heading:
            self.heading = clean_line(text)
            return
        text = self._opened(text, bold=block.bold or block.heading)
        if self._part is _Part.SENT:
            self.sent_to += filter(None, _RECEIVERS.split(_bare(text).rstrip(".")))
        elif text and not self._decided(text):
            self.text.append(clean_line(BULLET.sub("- ", text, 1) if BULLET.match(text) else text))

    def _without_case(self, text: str) -> str:
        """Take the case's number out of the heading, or of a line of its own."""
        if self.case_number:
            return text
        found = _DNR.fullmatch(text)
        if not self.heading:
            found = _DNR.search(text) or _BARE_NUMBER.search(text)
        if found is None:
            return text
        self.case_number = found["number"].replace("–", "-")
        return f"{text[: found.start()]} {text[found.end() :]}".strip(" \t,-–")

    def _opened(self, text: str, *, bold: bool) -> str:
        """Note which part a line opens, and return what is left of it."""
        if found := _SENT.match(text):
            self._part = _Part.SENT
        elif _PROPOSED.match(text):
            self._part = _Part.PROPOSAL
        elif found := decides(text):
            self._part, self._led, self._marked = _Part.DECISION, bool(found["verb"]), False
            rest = text[found.end() :]
            if self._led and rest and not (ATT.match(rest) or ":" in found["verb"]):
                self._led = rest.lower().rstrip(":") == "att"
                return "" if self._led else text[found.start("verb") :]
        elif (found := ABOUT.match(text)) or self._is_subheading(text, bold=bold):
            self._part = _Part.TEXT
        return text[found.end() :] if found else text

    def _is_subheading(self, text: str, *, bold: bool) -> bool:
        """Say whether a line heads more text; some offices write their decisions in bold."""
        sentence = not self.clauses or ATT.match(text) or text.endswith(".")
        return bool(_OTHER.match(text)) or (
            bold and not (self._part is _Part.DECISION and sentence)
        )

    def _decided(self, text: str) -> bool:
        """Take a line as a part of the decision, if it is one."""
        bare = _bare(text)
        att = ATT.match(bare)
        if self._part is not _Part.DECISION:
            if self._part is _Part.PROPOSAL or not text.startswith(
                ("att\t", "att ", "ATT ", "ATT\t")
            ):
                return False
        elif _OF_APPEAL.match(text) or (self._marked and not att and bare == clean_line(text)):
            return False
        self._marked = bool(att) or bare != clean_line(text)
        clause = bare[att.end() :] if att else bare
        verb = (_INFINITIVE if self._led else _DECIDING).match(clause)
        if not att and (verb or (self.clauses and _NO_NAME.match(clause))):
            clause = clause[0].lower() + clause[1:]
        if not self.clauses:
            self.plain = not att and clause[:1].isupper()
        if self.plain:
            self.clauses.append(bare)
            return True
        while two := _NEXT_CLAUSE.fullmatch(clause):
            self.clauses.append(two[1])
            clause = two[2]
        first, *more = _NEXT_SENTENCE.split(clause) if not att else [clause]
        for one in (first, *(text[0].lower() + text[1:] for text in more)):
            self.clauses.append(_JOINT.sub("", one))
        return True


def _bare(text: str) -> str:
    """Return a line without its bullet or number."""
    mark = BULLET.match(text) or COUNTED.match(text)
    return clean_line(text[mark.end() :] if mark else text)
