"""Suggests a §'s heading, case and decision from its structure, and says when it is in doubt."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain, groupby

from app.imports.existing_data.domain.minutes.front import DAY
from app.imports.existing_data.domain.minutes.layout import (
    ATT,
    BACKGROUND_LABEL_PATTERN,
    BULLET,
    LIST_NUMBER_PATTERN,
    Block,
    Section,
    match_decision_opening,
)
from app.imports.existing_data.domain.source import SourceParagraph, SourceTable, build_table, comparison_key
from app.kernel.text.cleaning import clean_line

_NUMBER = r"(?P<number>(?:[A-ZÅÄÖ]{1,6}[ ./-]?)?\d{1,6}(?:[-–/:.]\d{1,6}){1,2})"
_DNR = re.compile(rf"[(,]?\s*\b(?i:d\.?nr|diarienr|diarienummer|ärendenr|ärendenummer)[.:\s]*{_NUMBER}\.?\)?")
_BARE_NUMBER = re.compile(rf"(?:^|\t|[(\[](?!20\d\d[-–/]20\d\d)(?=\S*[)\]]$)){_NUMBER}[)\]]?$")
_DISPATCH_PATTERN = re.compile(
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
_INFINITIVE = re.compile(  # only tells whether "att" fits before a line; "Anna Ek utses" is none
    r"(?:\w+a|Utse|Ge|Avslå|Föreslå|Anse|Avge|Inte|Ej)\b"
    r"(?! \w+[ae]r\b|(?: [A-ZÅÄÖ]\w+)? [a-zåäö]+[aej]s\b)"
)
_NEXT_SENTENCE = re.compile(rf"\. (?=(?=[A-ZÅÄÖ]){_INFINITIVE.pattern}|Paragrafen )")
CLOSING = re.compile(r"(?i)(?:(?:mötet|sammanträdet)s? )?avslut\w*(?: av (?:mötet|sammanträdet))?\.?")
_ROUTINE = re.compile(  # headings under which nobody expects a decision
    r"(?i)^(?:(?:mötet|sammanträdet)s? )?(?:öppna|avslut)\w*(?: av \w+)?\.?$|^information\b"
    r"|^övrig|^nästa (?:möte|sammanträde)"
)
_MAY_DECIDE = re.compile(  # even there: an amount, an "att", or a sentence that ends in the passive
    r"(?m)\d ?(?:t?kr|mn?kr|kronor)\b|^att\s|[Bb]esl[uö]t"
    r"|\b(?!öppn|avslut)\w{3,}(?:des|as|gs|ns)\.$"
)
# Not after an "att" of the clause's own: "uppdra åt chefen att utreda och att återkomma" is one.
_NEXT_CLAUSE = re.compile(r"((?:(?! att ).)+?(?=(?:[,;]? (?:samt|och)|;) att )|.+?(?=\. Att )).*? [Aa]tt (.+)")
_IN_THE_LINE = re.compile(r"(?<=[.!]) +(?=[-•] |\w+ (?:beslutar|beslutade|beslöt)\b|Beslut:)")
_MIN_SENTENCE_WORDS = 5  # words
_OF_APPEAL = re.compile(r"Beslutet (?:kan|får) (?:inte )?överklagas")
_RECEIVERS = re.compile(r"\s*[,;]\s*| (?:och|samt) (?=[A-ZÅÄÖ])(?!\w+ kommuner)")


@dataclass(slots=True)
class _Passage:
    """The lines under a subheading, or after the words that open a decision."""

    kind: str  # "text", "aside" (under any other subheading), "proposal", "decision" or "sent"
    lines: list[str] = field(default_factory=list)  # as written
    items: list[str] = field(default_factory=list)  # without the opening words
    is_own: bool = True  # no other body is named as the one that decides
    is_labelled: bool = False

    def accepts_line(self, text: str) -> bool:
        """Say whether a line continues this passage; only a decision can refuse one.

        A decision ends at an appeal notice, or at an unmarked line after marked clauses.
        """
        has_ended = self.items and _is_list_item(self.items[-1]) and not _is_list_item(text)
        return self.kind != "decision" or not (has_ended or _OF_APPEAL.match(text))


@dataclass(slots=True)
class Suggestion:
    """The parts parsed from one §.

    ``clauses`` are whole lines, with their "att", and ``doubt`` is a warning about them.
    """

    number: int
    heading: str = ""
    case_number: str = ""
    background: str = ""
    clauses: list[str] = field(default_factory=list)
    dispatch_to: list[str] = field(default_factory=list)
    tables: list[list[list[str]]] = field(default_factory=list)
    doubt: str = ""


def suggest_paragraph(section: Section, body: str, own_name: str) -> Suggestion:
    """Parse a § into heading, case and decision; ``own_name`` names the association."""
    paragraph, passages = Suggestion(section.number), [_Passage("text")]
    heading, *run_in = _split_run_in_heading(section.rest.text)
    first = (replace(section.rest, text=heading), *map(SourceParagraph, run_in))
    for n, block in enumerate((*first, *convert_tabbed_lines(section.blocks[1:]))):
        if isinstance(block, SourceTable):
            paragraph.tables.append([list(map(clean_line, row)) for row in list_rows(block)])
            continue
        text, bold = _extract_case_number(paragraph, block.text), block.bold or block.heading
        if not text or _RULED.match(text):
            continue
        is_first = not (paragraph.heading or passages[0].lines or passages[1:])
        is_sentence = text.endswith(".") and (n or len(text.split()) >= _MIN_SENTENCE_WORDS)
        if is_first and not (match_decision_opening(text) or (is_sentence and not bold)):
            paragraph.heading = clean_line(text)
        else:
            _add_line(passages, text, body, bold=bold)
    candidates = [passage for passage in passages if passage.kind == "decision"]
    own_decisions = [passage for passage in candidates if passage.is_own and passage.items]
    chosen = [passage for passage in own_decisions if passage.is_labelled] or own_decisions
    paragraph.clauses = [clause for passage in chosen for clause in _list_clauses(passage.items)]
    dispatch_lines = [item for passage in passages if passage.kind == "sent" for item in passage.items]
    paragraph.dispatch_to = [
        name for item in dispatch_lines for name in _RECEIVERS.split(_strip_list_marker(item).rstrip(".")) if name
    ]
    paragraph.background = "\n".join(
        clean_line(BULLET.sub("- ", line, 1) if BULLET.match(line) else line)
        for passage in passages
        if passage.kind != "sent" and passage not in chosen
        for line in passage.lines
    )
    paragraph.doubt = _describe_doubt(paragraph, passages, body)
    for match in filter(None, (match_decision_opening(line) for passage in chosen for line in passage.lines)):
        organisation = re.split(" (?:för|i) ", subject := match["subject"] or "", maxsplit=1)[1:]
        if organisation and not all(
            comparison_key(word) in comparison_key(own_name) for word in organisation[0].split()
        ):
            paragraph.doubt = f"”{subject.strip()}” kan vara en annan organisations styrelse."
    return paragraph


def _describe_doubt(paragraph: Suggestion, passages: Sequence[_Passage], body: str) -> str:
    """Warn if a §'s decision is missing, ambiguous or hard to delimit; else return ""."""
    places = [n for n, passage in enumerate(passages) if passage.kind == "decision"]
    text = "\n".join(line for p in passages if p.kind in {"text", "aside"} for line in p.lines)
    body_acts = re.search(rf"(?m)(?:^|\. ){re.escape(body)} ", text)
    if places[1:]:
        return "Flera stycken kan vara beslutet."
    if not paragraph.clauses:
        may_decide = places or body_acts or _MAY_DECIDE.search(paragraph.background)
        is_routine = _ROUTINE.search(paragraph.heading or text) and not may_decide
        has_text = paragraph.background or paragraph.tables
        return "Inget beslut hittades, men texten kan innehålla ett." if has_text and not is_routine else ""
    above, decision, *below = passages[places[0] - 1 :]
    is_quoted = above.kind == "aside" or (above.is_labelled and not above.lines)
    is_listed = all(map(_is_list_item, decision.items)) or all(map(ATT.match, paragraph.clauses))
    is_prose = decision.items[1:] and not is_listed
    has_more_text = any(passage.kind == "text" and not passage.is_labelled for passage in below)
    is_unclear = is_prose or has_more_text or (not decision.is_labelled and (is_quoted or body_acts))
    return "Det är oklart var beslutet börjar och slutar." if is_unclear else ""


def _add_line(passages: list[_Passage], text: str, body: str, *, bold: bool) -> None:
    """Add a line to the last passage, or start a new passage if the line opens one."""
    last, rest = passages[-1], text
    is_fresh = not last.items  # only a label has come so far
    if match := _DISPATCH_PATTERN.match(text):
        passages.append(_Passage("sent"))
        rest = text[match.end() :]
    elif _PROPOSED.match(text):
        passages.append(_Passage("proposal"))
        rest = text.partition(":")[2].strip()
    elif match := match_decision_opening(text):
        if match["label"] or not (is_fresh and last.kind in {"decision", "proposal"}):
            passages.append(_Passage("decision", is_labelled=bool(match["label"])))
        passages[-1].is_own &= all(_is_own_body(match[group_name], body) for group_name in ("owner", "subject"))
        rest = text[match.end() :]
        if match["lead"] and rest and not (ATT.match(f"{rest} ") or ":" in match["lead"]):
            rest = text[match.start("lead") :]
    elif match := BACKGROUND_LABEL_PATTERN.match(text):
        passages.append(_Passage("text", is_labelled=True))
        text = rest = text[match.end() :]
    elif _OTHER.match(text) or (
        bold and not (last.kind == "decision" and (is_fresh or ATT.match(text) or text[-1] == "."))
    ):
        passages.append(_Passage("aside"))
    elif last.kind in {"text", "aside"} and re.match(r"(?:att|ATT)(?:\t| {2})", text):
        passages.append(_Passage("decision"))
    elif not last.accepts_line(text):
        passages.append(_Passage("text", is_labelled=bool(_OF_APPEAL.match(text))))
    passages[-1].lines += filter(None, [text])
    passages[-1].items += [rest] if rest.lower().rstrip(":") not in {"", "att"} else []


def _is_own_body(subject: str | None, body: str) -> bool:
    """Say whether the one that decides is the meeting's own body, or is not named."""
    name = comparison_key(re.split(" (?:för|i) ", subject or "")[0])
    name = re.sub(r"^(?:samordnings)?förbund(?:ets|et|s)|^mötet$|^det$", "", name)
    return any(comparison_key(part).endswith(name) for part in re.split(r"[()]", body))


def _list_clauses(items: Sequence[str]) -> Iterator[str]:
    """Yield att-clauses, or else the sentences as they are written."""
    texts = [_strip_list_marker(item) for item in items]
    if texts[0][:1].isupper() and not (ATT.match(texts[0]) or _INFINITIVE.match(texts[0])):
        yield from texts
        return
    for text in chain.from_iterable(map(_split_sentences, texts)):
        clause = text[att.end() :] if (att := ATT.match(text)) else text
        if not att and (_INFINITIVE.match(clause) or clause.startswith("Paragrafen ")):
            clause = clause[0].lower() + clause[1:]
        while split_match := _NEXT_CLAUSE.fullmatch(clause):
            yield f"att {split_match[1]}"
            clause = split_match[2]
        yield f"att {_JOINT.sub('', clause)}"


def _split_sentences(text: str) -> list[str]:
    return [text] if ATT.match(text) else _NEXT_SENTENCE.split(text)


def _extract_case_number(paragraph: Suggestion, text: str) -> str:
    """Store a case number found in the text on ``paragraph``; return the remaining text.

    It is taken from the heading or from a line of its own.
    """
    match = _DNR.fullmatch(text)
    if not paragraph.heading:
        match = _DNR.search(text) or _BARE_NUMBER.search(text)
    if paragraph.case_number or match is None:
        return text
    if not (match.re is _BARE_NUMBER and DAY.fullmatch(match["number"])):
        paragraph.case_number = match["number"].replace("–", "-")
    return f"{text[: match.start()]} {text[match.end() :]}".strip(" \t,-–")


def list_rows(table: SourceTable) -> list[list[str]]:
    columns = range(max(len(line.cells) for line in table.lines))
    return [[line.at(n).text for n in columns] for line in table.lines]


def _is_list_item(text: str) -> bool:
    """Say whether a line starts with "att", a bullet or a list number."""
    return bool(ATT.match(text) or BULLET.match(text) or LIST_NUMBER_PATTERN.match(text))


def _split_run_in_heading(rest: str) -> list[str]:
    """Split a heading from text on the same line, and that text from its decision."""
    heading, colon, text = rest.partition(": ")
    if not colon or not text.rstrip().endswith(".") or len(text.split()) < _MIN_SENTENCE_WORDS:
        return [rest]
    return [heading, *_IN_THE_LINE.split(text.strip())]


def convert_tabbed_lines(blocks: Sequence[Block]) -> Iterator[Block]:
    """Convert runs of lines with equally many tabs into tables."""
    for width, group in groupby(blocks, key=_count_columns):
        run = list(group)
        if width > 1 and len(run) > 1:
            yield build_table(re.split(r"\t+", line.text) for line in run if isinstance(line, SourceParagraph))
        else:
            yield from run


def _count_columns(block: Block) -> int:
    """Count a line's tab-separated parts; 0 for a table, list item or labelled line."""
    if isinstance(block, SourceTable):
        return 0
    marks = (ATT, BULLET, LIST_NUMBER_PATTERN, _DISPATCH_PATTERN, _DNR, BACKGROUND_LABEL_PATTERN)
    marked = match_decision_opening(block.text) or any(mark.match(block.text) for mark in marks)
    return 0 if marked else len(re.split(r"\t+", block.text))


def _strip_list_marker(text: str) -> str:
    """Return a line without its bullet or number."""
    mark = BULLET.match(text) or LIST_NUMBER_PATTERN.match(text)
    return clean_line(text[mark.end() :] if mark else text)
