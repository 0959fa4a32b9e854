"""Finding text that may need masking, and applying masking decisions (rule GDPR). Pure."""

import copy
import glob
import hashlib
import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from typing import Any

from app.decisions.public_minutes.domain import attendees, public_text
from app.decisions.public_minutes.domain.findings import (
    KIND_WORDS,
    MASK,
    Decision,
    Kind,
    MarkedName,
    ParagraphGround,
    Passage,
    SecrecyFinding,
    Verdict,
    explain_mask,
    format_mask,
)
from app.decisions.public_minutes.domain.public_text import Data
from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive_content import compile_names, personal_number_spans
from app.meetings.agenda.domain.items.reported_records import is_citation

Span = tuple[int, int]
Marks = Mapping[str, Sequence[str]]
"""The provisions of the register's confidentiality marks, by case number (rule O3)."""

_CLOSED_DOORS = "Ärendet behandlades inom stängda dörrar."  # part of the keys of stored decisions
_PARAGRAPH = "paragraph"  # the table of that mark
_CONTEXT = 60  # letters on each side
_EMAIL = re.compile(r"[\w.+-]+@[\w-]+(?:\.[\w-]+)+", re.UNICODE)
_TELEPHONE = re.compile(
    r"(?<![\d/])(?<!\d[.,‐–-])"  # nor a month or a day
    r"(?:(?:\+|00)46[ \u00a0-]?(?:\(0\)[ \u00a0-]?)?[1-9]|0[1-9])"
    r"(?:[ \u00a0]?[-–/]?[ \u00a0]?\d){6,9}(?![\d])",
    re.ASCII,
)
_THOUSANDS = re.compile(r"0\d\d(?:[ \u00a0]\d{3})+", re.ASCII)  # the rest of 1 050 000 000
_NATIONAL = range(8, 11)  # digits of a Swedish number, its leading zero included
_CLOSED = re.compile(r"\b(?:stängda|lyckta) dörrar\b", re.IGNORECASE)
_SECRET = re.compile(
    r"\bOSL\b|\b(?:sekretess|tystnadsplikt|konfidentiell|offentlighets- och sekretess)\w*", re.IGNORECASE
)


def list_findings(
    snapshot: Mapping[str, Any],
    marks: Marks | None = None,
    names: Iterable[MarkedName] = (),
    secret_annexes: Iterable[SecrecyFinding] = (),
    grounds: Sequence[ParagraphGround] = (),
) -> list[SecrecyFinding]:
    """List everything in a public snapshot that needs a masking decision, in order.

    A finding about a whole confidential § comes before the others in that §.
    """
    unsorted = [
        *_iter_pattern_findings(snapshot),
        *_iter_confidential_findings(snapshot, marks or {}, grounds),
        *find_names(snapshot, names),
        *secret_annexes,
    ]
    order = {path: index for index, (path, _) in enumerate(public_text.iter_texts(snapshot))}
    return sorted(
        unsorted,
        key=lambda finding: (
            -1 if finding.passage.place is None else finding.passage.place,
            not finding.passage.whole,
            order.get(finding.passage.path, 0),
            finding.passage.start,
        ),
    )


def list_remaining_personal_numbers(snapshot: Mapping[str, Any], decisions: Iterable[Decision] = ()) -> list[str]:
    """List where something still looks like a personnummer: "§ 63, Bakgrund" (rule GDPR).

    Matches that one of the ``decisions`` declares not to be a personnummer are not counted.
    """
    cleared_counts = Counter(
        decision.passage.path
        for decision in decisions
        if decision.kind is Kind.PERSONAL_NUMBER and decision.verdict is Verdict.STAND
    )
    return [
        public_text.describe_path(snapshot, path)
        for path, text in public_text.iter_texts(snapshot)
        if len(personal_number_spans(text)) > cleared_counts[path]
    ]


def _iter_pattern_findings(snapshot: Mapping[str, Any]) -> Iterator[SecrecyFinding]:
    for path, text in public_text.iter_texts(snapshot):
        for kind, span in find_sensitive_spans(text):
            yield build_finding(snapshot, path, text, kind, span)


def find_names(snapshot: Mapping[str, Any], names: Iterable[MarkedName]) -> list[SecrecyFinding]:
    """Find the mentions of marked cases' names outside those cases' own §§ (rule O3)."""
    by_key = {}
    for marked in names:
        pattern = compile_names([marked.name])
        ground = _describe_register_mark(marked.case_number, {marked.case_number: [marked.provision]})
        for path, text in public_text.iter_texts(snapshot):
            place = Passage(path).place
            if place is None or snapshot["paragrafer"][place]["dnr"] != marked.case_number:
                for match in pattern.finditer(text):
                    finding = build_finding(snapshot, path, text, Kind.CONFIDENTIALITY, match.span())
                    by_key[finding.key] = replace(finding, grounds=(ground,), provision=marked.provision)
    return list(by_key.values())


def find_secret_annexes(frozen: Mapping[str, Any], provisions: Mapping[int, str]) -> Iterator[SecrecyFinding]:
    """Find the titles of the annexes that have a provision, given by the annex's number (rule O3)."""
    for place, paragraph in enumerate(frozen["paragrafer"]):
        for index, annex in enumerate(paragraph["bilagor"]):
            if (provision := provisions.get(int(annex["nr"]))) and not is_citation(annex["titel"]):
                path, text = f"paragrafer.{place}.bilagor.{index}.text", annex["text"]
                title = (len(text) - len(annex["titel"]), len(text))
                finding = build_finding(frozen, path, text, Kind.CONFIDENTIALITY, title)
                yield replace(
                    finding, grounds=(f"Bilagan kan omfattas av sekretess ({provision}).",), provision=provision
                )


def build_finding(snapshot: Mapping[str, Any], path: str, text: str, kind: Kind, span: Span) -> SecrecyFinding:
    start, end = span
    return SecrecyFinding(
        f"{kind}:{path}:{start}-{end}",
        kind,
        Passage(path, start, end),
        public_text.describe_path(snapshot, path),
        ("…" if start > _CONTEXT else "") + text[max(0, start - _CONTEXT) : start],
        text[start:end],
        text[end : end + _CONTEXT] + ("…" if end + _CONTEXT < len(text) else ""),
    )


def find_sensitive_spans(text: str) -> list[tuple[Kind, Span]]:
    """Return the personnummer, telephone numbers and e-mail addresses of a text, none twice."""
    matches: list[tuple[Kind, Span]] = []
    for kind, candidates in (
        (Kind.PERSONAL_NUMBER, personal_number_spans(text)),
        (Kind.EMAIL, [match.span() for match in _EMAIL.finditer(text)]),
        (Kind.TELEPHONE, [match.span() for match in _TELEPHONE.finditer(text) if _is_telephone(match)]),
    ):
        matches += [(kind, span) for span in candidates if not _overlaps(span, matches)]
    return sorted(matches, key=lambda entry: entry[1])


def _overlaps(span: Span, taken: Iterable[tuple[Kind, Span]]) -> bool:
    return any(span[0] < end and start < span[1] for _, (start, end) in taken)


def _is_telephone(match: re.Match[str]) -> bool:
    before = match.string[: match.start()].rstrip(" \u00a0")
    if before[-1:].isdecimal() and _THOUSANDS.fullmatch(match[0]):
        return False
    digits = re.sub(r"\D", "", match[0].replace("(0)", ""))
    abroad = re.match(r"(?:00)?46", digits)
    national = f"0{digits[abroad.end() :]}" if abroad else digits
    return len(national) in _NATIONAL


def _iter_confidential_findings(
    snapshot: Mapping[str, Any], marks: Marks, secret: Sequence[ParagraphGround]
) -> Iterator[SecrecyFinding]:
    """Yield each § that is secret, that speaks of secrecy, or whose case has a marked record (rule O3)."""
    if snapshot["dnr"] in marks:
        front = _describe_register_mark(snapshot["dnr"], marks)
        yield _build_confidential_finding("dnr", "Första sidan", [front], marks[snapshot["dnr"]])
    for place, paragraph in enumerate(snapshot["paragrafer"]):
        registered = [_describe_register_mark(paragraph["dnr"], marks)] if paragraph["dnr"] in marks else []
        own = [ground for ground in secret if ground.number == paragraph["tal"]]
        described = (_describe_ground(ground, is_registered=bool(registered)) for ground in own)
        grounds = [*registered, *filter(None, dict.fromkeys([*_iter_secrecy_grounds(paragraph), *described]))]
        if grounds:
            named = (ground.provision for ground in own if ground.mark_table != _PARAGRAPH)
            provisions = [*marks.get(paragraph["dnr"], ()), *named]
            path = f"paragrafer.{place}"
            yield _build_confidential_finding(path, public_text.describe_path(snapshot, path), grounds, provisions)


def _describe_ground(ground: ParagraphGround, *, is_registered: bool) -> str:
    """Return a sentence about the ground, or "" where the one about the register says it."""
    if ground.is_own and ground.mark_table == _PARAGRAPH:
        return _CLOSED_DOORS
    if ground.is_own and ground.mark_table == "agenda_item":
        return f"Ärendet är sekretessmarkerat på dagordningen ({ground.provision})."
    if ground.is_own and is_registered:
        return ""
    return f"Paragrafen återger något som kan omfattas av sekretess ({ground.provision})."


def _build_confidential_finding(
    path: str, place: str, grounds: Sequence[str], provisions: Sequence[str]
) -> SecrecyFinding:
    # The grounds are part of the key, so a new ground needs a new decision.
    digest = hashlib.sha256("\n".join(grounds).encode()).hexdigest()[:12]
    return SecrecyFinding(
        f"{Kind.CONFIDENTIALITY}:{path}:{digest}",
        Kind.CONFIDENTIALITY,
        Passage(path),
        place,
        grounds=tuple(grounds),
        provision=provisions[0] if provisions else "",
    )


def _describe_register_mark(number: str, marks: Marks) -> str:
    provisions = "; ".join(marks[number])
    return f"Ärendet {number} är sekretessmarkerat i diariet ({provisions})."  # part of the keys of stored decisions


def reword_record_marks(findings: Iterable[SecrecyFinding], marks: Marks) -> list[SecrecyFinding]:
    """Say that it is a record that is marked in these cases. The keys, which stored decisions have, stay."""
    shown = {
        _describe_register_mark(number, marks): (
            f"En handling i ärendet {number} är sekretessmarkerad i diariet ({'; '.join(provisions)})."
        )
        for number, provisions in marks.items()
    }
    return [replace(finding, grounds=tuple(shown.get(text, text) for text in finding.grounds)) for finding in findings]


def _iter_secrecy_grounds(paragraph: Mapping[str, Any]) -> Iterator[str]:
    """Yield what in the text of the § speaks of secrecy."""
    for path, text in public_text.iter_texts(paragraph):
        if _CLOSED.search(text):
            yield _CLOSED_DOORS
        secret = _SECRET.search(text)
        if secret:
            part = public_text.get_path_part(f"paragrafer.0.{path}")
            yield f"Texten nämner ”{secret[0]}” ({public_text.FIELD_WORDS[part].lower()})."


_NO_REASON = {Kind.CONFIDENTIALITY: "disclosure.no_trial", Kind.PERSONAL_NUMBER: "disclosure.no_other_number"}
_SHORTEST = 2  # letters that may be masked by hand


def map_decisions_in_force(decisions: Iterable[Decision]) -> dict[str, Decision]:
    """Return the decision that holds about each key: the latest, unless it was undone."""
    latest = {decision.key: decision for decision in decisions}
    return {key: decision for key, decision in latest.items() if decision.verdict is not Verdict.UNDONE}


def list_undecided(findings: Iterable[SecrecyFinding], decisions: Mapping[str, Decision]) -> list[SecrecyFinding]:
    """Return the findings that nobody has decided about."""
    return [finding for finding in findings if finding.key not in decisions]


def check_verdict(finding: SecrecyFinding, verdict: Verdict, *, reason: str = "", provision: str = "") -> None:
    """Require a reason or provision as needed, and no leak in them (rules GDPR, O3).

    Raises:
        DomainError: on ``reason`` or ``provision`` when one is missing or holds what must not be
            told.
    """
    secret = finding.kind is Kind.CONFIDENTIALITY
    if verdict is Verdict.STAND and not reason.strip():
        raise DomainError(_NO_REASON.get(finding.kind, "disclosure.no_reason"), field="reason")
    if verdict is Verdict.MASK and secret:
        check_provision(provision)
    check_no_leak(finding.text, reason=reason, provision=provision)


def check_provision(provision: str) -> None:
    """Refuse to mask as secret without the provision; raises DomainError on ``provision``."""
    if not provision.strip():
        raise DomainError("disclosure.no_provision", field="provision")


def check_no_leak(masked_text: str, **words: str) -> None:
    """Reject a reason or provision with the masked text or a personnummer: both are logged.

    Raises:
        DomainError: ``disclosure.holds_number`` or ``disclosure.holds_masked`` on the field.
    """
    for field, text in words.items():
        if personal_number_spans(text):
            raise DomainError("disclosure.holds_number", field=field)
        if masked_text and masked_text.casefold() in text.casefold():
            raise DomainError("disclosure.holds_masked", field=field)


def find_occurrences(snapshot: Mapping[str, Any], *, place: int | None, part: str, text: str) -> list[Passage]:
    """Find every occurrence of a text in a § or on the front page; raise if none.

    ``part`` is a field of it, or nothing for all of them.

    Raises:
        DomainError: on ``text`` when it is too short or does not stand there.
    """
    needle = text.strip()
    if len(needle) < _SHORTEST:
        raise DomainError("disclosure.too_short", field="text")
    passages = _search_passages(snapshot, place, part, needle)
    if not passages:
        raise DomainError("disclosure.not_there", field="text")
    return passages


def _search_passages(snapshot: Mapping[str, Any], place: int | None, part: str, text: str) -> list[Passage]:
    # Any whitespace matches, including non-breaking spaces
    pattern = r"\s+".join(map(re.escape, text.split()))
    return [
        Passage(path, *hit.span())
        for path, whole in public_text.iter_texts(snapshot)
        if Passage(path).place == place and part in {"", public_text.get_path_part(path)}
        for hit in re.finditer(pattern, whole)
    ]


def iter_correction_masks(snapshot: Mapping[str, Any], masks: Iterable[Decision]) -> Iterator[Decision]:
    """Yield the same masks in the rättelser of their §§, which quote them and come later."""
    texts = dict(public_text.iter_texts(snapshot))
    for mask in masks:
        if words := texts.get(mask.passage.path, "")[mask.passage.start : mask.passage.end].strip():
            for passage in _search_passages(snapshot, mask.passage.place, "rattelser", words):
                yield replace(mask, passage=passage)


def apply_masks(snapshot: Mapping[str, Any], decisions_by_key: Mapping[str, Decision]) -> Data:
    """Return a copy of the snapshot with each masked passage replaced by its reason."""
    public: Data = copy.deepcopy(dict(snapshot))
    masks = [decision for decision in decisions_by_key.values() if decision.verdict is Verdict.MASK]
    masks_by_path: dict[str, list[Decision]] = {}
    for decision in (*masks, *iter_correction_masks(snapshot, masks)):
        if not decision.passage.whole:
            masks_by_path.setdefault(decision.passage.path, []).append(decision)
    for path, decisions in masks_by_path.items():
        _mask_text_at(public, path, decisions)
    for decision in masks:
        if decision.passage.whole and decision.passage.place is not None:
            _mask_paragraph(public["paragrafer"][decision.passage.place], decision)
        elif decision.key.startswith(attendees.KEY_PREFIX):
            group, index, _ = decision.passage.path.split(".")
            public[group][int(index)].update(dict.fromkeys(attendees.DETAILS, ""))
    return public


def _mask_text_at(node: Any, path: str, decisions: Sequence[Decision]) -> None:
    *steps, key = [int(step) if step.isdecimal() else step for step in path.split(".")]
    for step in steps:
        node = node[step]
    masks = _merge_masks(decisions)
    text = node[key]
    for start, end, word in reversed(masks):
        text = f"{text[:start]}{word}{text[end:]}"
    node[key] = text
    if isinstance(node, dict) and "utseende" in node:
        node["utseende"] = [_shift_style(masks, style) for style in node["utseende"]]


def _merge_masks(decisions: Sequence[Decision]) -> list[tuple[int, int, str]]:
    """Return (start, end, replacement) spans; overlapping ones merge under the first label."""
    masks: list[tuple[int, int, str]] = []
    for decision in sorted(decisions, key=lambda candidate: (candidate.passage.start, -candidate.passage.end)):
        start, end = decision.passage.start, decision.passage.end
        if masks and start < masks[-1][1]:
            masks[-1] = (masks[-1][0], max(masks[-1][1], end), masks[-1][2])
        else:
            masks.append((start, end, format_mask(decision.kind, decision.provision)))
    return masks


def _shift_style(masks: Sequence[tuple[int, int, str]], style: Data) -> Data:
    """Shift a bold, italic or link span to match the text after masking."""

    def shift(edge: int) -> int:
        offset = 0
        for start, end, word in masks:
            if edge >= end:
                offset += len(word) - (end - start)
            elif edge > start:
                return start + offset + (len(word) if edge == style["till"] else 0)
        return edge + offset

    if "lank" in style and any(style["fran"] < end and start < style["till"] for start, end, _ in masks):
        style = {**style, "lank": ""}  # The URL may reveal the masked text
    return {**style, "fran": shift(style["fran"]), "till": shift(style["till"])}


def _mask_paragraph(paragraph: Data, decision: Decision) -> None:
    """Mask a whole secret § in place, leaving only its number and case number."""
    word = format_mask(decision.kind, decision.provision)
    paragraph.update(dict.fromkeys(public_text.PARAGRAPH_WORDS, ""))
    paragraph.update({name: [] for name in public_text.PARAGRAPH_LISTS})
    paragraph.update(rubrik=word, bakgrund=[{"stycke": word}])


def is_wholly_masked(paragraph: Mapping[str, Any]) -> bool:
    heading = paragraph["rubrik"]
    return bool(MASK.fullmatch(heading)) and public_text.build_search_text(paragraph) == f"{heading}\n{heading}"


def check_publishable(
    snapshot: Mapping[str, Any], findings: Sequence[SecrecyFinding], decisions: Mapping[str, Decision]
) -> None:
    """Refuse to publish with undecided findings or a visible personnummer (rule GDPR).

    ``snapshot`` is what would be shown, after masking.

    Raises:
        DomainError: ``disclosure.undecided``, ``disclosure.number_left``.
    """
    pending = list_undecided(findings, decisions)
    if pending:
        summary = ", ".join(f"{KIND_WORDS[finding.kind]} i {finding.where}" for finding in pending[:5])
        more = f" och {len(pending) - 5} till" if len(pending) > 5 else ""  # noqa: PLR2004
        raise DomainError("disclosure.undecided", left=f"avgör först {summary}{more}.")
    places = list_remaining_personal_numbers(snapshot, decisions.values())
    if places:
        raise DomainError("disclosure.number_left", places=", ".join(places))


def list_mask_explanations(snapshot: Mapping[str, Any]) -> list[str]:
    """Return why things are masked, each explanation once, in the order they come."""
    labels = dict.fromkeys(label for _, text in public_text.iter_texts(snapshot) for label in MASK.findall(text))
    return list(dict.fromkeys(explain_mask(label) for label in labels))


def shows_between(published: str, before: str, after: str) -> bool:
    """Return whether a published text shows any original words between ``before`` and ``after`` unmasked."""
    pattern = "*".join(map(glob.escape, MASK.split(published)[::2]))  # each mask becomes a wildcard
    return bool(published) and not fnmatchcase(f"{before}\0{after}", pattern)  # only a wildcard matches the gap


def snapshot_sha256(data: Mapping[str, Any]) -> str:
    """Return the SHA-256 of the snapshot, written the same way every time."""
    text = json.dumps(data, ensure_ascii=False, sort_keys=True, separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()
