"""Finding text that may need masking, and applying masking decisions (rule GDPR). Pure."""

import copy
import hashlib
import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from app.decisions.public_minutes import domain
from app.decisions.public_minutes.domain import (
    Data,
    Decision,
    Kind,
    MarkedName,
    Passage,
    SecrecyFinding,
    Verdict,
)
from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive import compile_names, personal_number_spans

Span = tuple[int, int]
Marks = Mapping[str, Sequence[str]]
"""The provisions of the register's confidentiality marks, by case number (rule O3)."""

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
    r"\bOSL\b|\b(?:sekretess|tystnadsplikt|konfidentiell|offentlighets- och sekretess)\w*",
    re.IGNORECASE,
)


def findings(
    data: Mapping[str, Any], marks: Marks | None = None, names: Iterable[MarkedName] = ()
) -> list[SecrecyFinding]:
    """List everything in a public snapshot that needs a masking decision, in order.

    A finding about a whole confidential § comes before the others in that §.
    """
    unsorted = [*_numbers(data), *_confidential(data, marks or {}), *find_names(data, names)]
    order = {path: at for at, (path, _) in enumerate(domain.texts(data))}
    return sorted(
        unsorted,
        key=lambda finding: (
            -1 if finding.passage.place is None else finding.passage.place,
            not finding.passage.whole,
            order.get(finding.passage.path, 0),
            finding.passage.start,
        ),
    )


def numbers_left(data: Mapping[str, Any], held: Iterable[Decision] = ()) -> list[str]:
    """List where something still looks like a personnummer: "§ 63, Bakgrund" (rule GDPR).

    Matches that one of the ``decisions`` declares not to be a personnummer are not counted.
    """
    no_numbers = Counter(
        one.passage.path
        for one in held
        if one.kind is Kind.PERSONAL_NUMBER and one.verdict is Verdict.STAND
    )
    return [
        domain.where(data, path)
        for path, text in domain.texts(data)
        if len(personal_number_spans(text)) > no_numbers[path]
    ]


def _numbers(data: Mapping[str, Any]) -> Iterator[SecrecyFinding]:
    for path, text in domain.texts(data):
        for kind, span in spans(text):
            yield _point_at(data, path, text, kind, span)


def find_names(data: Mapping[str, Any], names: Iterable[MarkedName]) -> list[SecrecyFinding]:
    """Return each mention of a marked case's name; its own §§ are judged whole (rule O3)."""
    by_key = {}
    for marked in names:
        pattern = compile_names([marked.name])
        ground = _register(marked.case_number, {marked.case_number: [marked.provision]})
        for path, text in domain.texts(data):
            place = Passage(path).place
            if place is None or data["paragrafer"][place]["dnr"] != marked.case_number:
                for match in pattern.finditer(text):
                    finding = _point_at(data, path, text, Kind.CONFIDENTIALITY, match.span())
                    by_key[finding.key] = replace(
                        finding, grounds=(ground,), provision=marked.provision
                    )
    return list(by_key.values())


def _point_at(
    data: Mapping[str, Any], path: str, text: str, kind: Kind, span: Span
) -> SecrecyFinding:
    start, end = span
    return SecrecyFinding(
        f"{kind}:{path}:{start}-{end}",
        kind,
        Passage(path, start, end),
        domain.where(data, path),
        ("…" if start > _CONTEXT else "") + text[max(0, start - _CONTEXT) : start],
        text[start:end],
        text[end : end + _CONTEXT] + ("…" if end + _CONTEXT < len(text) else ""),
    )


def spans(text: str) -> list[tuple[Kind, Span]]:
    """Return the personnummer, telephone numbers and e-mail addresses of a text, none twice."""
    taken: list[tuple[Kind, Span]] = []
    for kind, found in (
        (Kind.PERSONAL_NUMBER, personal_number_spans(text)),
        (Kind.EMAIL, [match.span() for match in _EMAIL.finditer(text)]),
        (Kind.TELEPHONE, [m.span() for m in _TELEPHONE.finditer(text) if _is_telephone(m)]),
    ):
        taken += [(kind, span) for span in found if not _overlaps(span, taken)]
    return sorted(taken, key=lambda one: one[1])


def _overlaps(span: Span, taken: Iterable[tuple[Kind, Span]]) -> bool:
    return any(span[0] < end and start < span[1] for _, (start, end) in taken)


def _is_telephone(found: re.Match[str]) -> bool:
    before = found.string[: found.start()].rstrip(" \u00a0")
    if before[-1:].isdecimal() and _THOUSANDS.fullmatch(found[0]):
        return False
    digits = re.sub(r"\D", "", found[0].replace("(0)", ""))
    abroad = re.match(r"(?:00)?46", digits)
    national = f"0{digits[abroad.end() :]}" if abroad else digits
    return len(national) in _NATIONAL


def _confidential(data: Mapping[str, Any], marks: Marks) -> Iterator[SecrecyFinding]:
    """Yield each § that may be secret, by closed doors, wording or the register (rule O3)."""
    if data["dnr"] in marks:
        front = _register(data["dnr"], marks)
        yield _confidentiality("dnr", "Första sidan", [front], marks[data["dnr"]])
    for place, one in enumerate(data["paragrafer"]):
        registered = [_register(one["dnr"], marks)] if one["dnr"] in marks else []
        grounds = [*registered, *dict.fromkeys(_grounds_in(one))]
        if grounds:
            provisions = marks.get(one["dnr"], ())
            path = f"paragrafer.{place}"
            yield _confidentiality(path, domain.where(data, path), grounds, provisions)


def _confidentiality(
    path: str, place: str, grounds: Sequence[str], provisions: Sequence[str]
) -> SecrecyFinding:
    # A new ground asks again: it is part of what the decision was about.
    digest = hashlib.sha256("\n".join(grounds).encode()).hexdigest()[:12]
    return SecrecyFinding(
        f"{Kind.CONFIDENTIALITY}:{path}:{digest}",
        Kind.CONFIDENTIALITY,
        Passage(path),
        place,
        grounds=tuple(grounds),
        provision=provisions[0] if provisions else "",
    )


def _register(number: str, marks: Marks) -> str:
    provisions = "; ".join(marks[number])
    return f"Ärendet {number} är sekretessmarkerat i diariet ({provisions})."


def _grounds_in(one: Mapping[str, Any]) -> Iterator[str]:
    """Yield what in the text of the § speaks of secrecy."""
    for path, text in domain.texts(one):
        if _CLOSED.search(text):
            yield "Ärendet behandlades inom stängda dörrar."
        secret = _SECRET.search(text)
        if secret:
            part = domain.part_of(f"paragrafer.0.{path}")
            yield f"Texten nämner ”{secret[0]}” ({domain.FIELD_WORDS[part].lower()})."


_NO_REASON = {
    Kind.CONFIDENTIALITY: "disclosure.no_trial",
    Kind.PERSONAL_NUMBER: "disclosure.no_other_number",
}
_SHORTEST = 2  # letters that may be masked by hand


def in_force(decisions: Iterable[Decision]) -> dict[str, Decision]:
    """Return the decision that holds about each key: the latest, unless it was undone."""
    latest = {one.key: one for one in decisions}
    return {key: one for key, one in latest.items() if one.verdict is not Verdict.UNDONE}


def undecided(
    found: Iterable[SecrecyFinding], held: Mapping[str, Decision]
) -> list[SecrecyFinding]:
    """Return the findings that nobody has decided about."""
    return [one for one in found if one.key not in held]


def check_verdict(
    finding: SecrecyFinding, verdict: Verdict, *, reason: str = "", provision: str = ""
) -> None:
    """Refuse a decision that the rules do not allow (rules GDPR, O3).

    Raises:
        DomainError: on ``reason`` or ``provision`` when one is missing or holds what must not be
            told.
    """
    secret = finding.kind is Kind.CONFIDENTIALITY
    if verdict is Verdict.STAND and not reason.strip():
        raise DomainError(_NO_REASON.get(finding.kind, "disclosure.no_reason"), field="reason")
    if verdict is Verdict.MASK and secret:
        check_provision(provision)
    check_words(finding.text, reason=reason, provision=provision)


def check_provision(provision: str) -> None:
    """Refuse to mask as secret without the provision; raises DomainError on ``provision``."""
    if not provision.strip():
        raise DomainError("disclosure.no_provision", field="provision")


def check_words(masked: str, **words: str) -> None:
    """Reject a reason or provision that reveals the masked text, since they are logged.

    Raises:
        DomainError: ``disclosure.holds_number`` or ``disclosure.holds_masked`` on the field.
    """
    for field, text in words.items():
        if personal_number_spans(text):
            raise DomainError("disclosure.holds_number", field=field)
        if masked and masked.casefold() in text.casefold():
            raise DomainError("disclosure.holds_masked", field=field)


def occurrences(
    data: Mapping[str, Any], *, place: int | None, part: str, text: str
) -> list[Passage]:
    """Find every occurrence of a text in a § or on the front page.

    ``part`` is a field of it, or nothing for all of them.

    Raises:
        DomainError: on ``text`` when it is too short or does not stand there.
    """
    wanted = text.strip()
    if len(wanted) < _SHORTEST:
        raise DomainError("disclosure.too_short", field="text")
    found = _passages(data, place, part, wanted)
    if not found:
        raise DomainError("disclosure.not_there", field="text")
    return found


def _passages(data: Mapping[str, Any], place: int | None, part: str, text: str) -> list[Passage]:
    pattern = r"\s+".join(map(re.escape, text.split()))  # nobody sees which space is hard
    return [
        Passage(path, *hit.span())
        for path, whole in domain.texts(data)
        if Passage(path).place == place and part in {"", domain.part_of(path)}
        for hit in re.finditer(pattern, whole)
    ]


def _quoted(data: Mapping[str, Any], masks: Iterable[Decision]) -> Iterator[Decision]:
    """Yield the same masks in the rättelser of their §§, which quote them and come later."""
    texts = dict(domain.texts(data))
    for one in masks:
        if words := texts.get(one.passage.path, "")[one.passage.start : one.passage.end].strip():
            for passage in _passages(data, one.passage.place, "rattelser", words):
                yield replace(one, passage=passage)


def masked(data: Mapping[str, Any], held: Mapping[str, Decision]) -> Data:
    """Return a copy of the snapshot with each masked passage replaced by its reason."""
    made: Data = copy.deepcopy(dict(data))
    wanted = [one for one in held.values() if one.verdict is Verdict.MASK]
    by_path: dict[str, list[Decision]] = {}
    for one in (*wanted, *_quoted(data, wanted)):
        if not one.passage.whole:
            by_path.setdefault(one.passage.path, []).append(one)
    for path, decisions in by_path.items():
        _put(made, path, decisions)
    for one in wanted:
        if one.passage.whole and one.passage.place is not None:
            _mask_paragraph(made["paragrafer"][one.passage.place], one)
    return made


def _put(data: Any, path: str, decisions: Sequence[Decision]) -> None:
    *steps, last = [int(step) if step.isdecimal() else step for step in path.split(".")]
    for step in steps:
        data = data[step]
    masks = _masks(decisions)
    text = data[last]
    for start, end, word in reversed(masks):
        text = f"{text[:start]}{word}{text[end:]}"
    data[last] = text
    if isinstance(data, dict) and "utseende" in data:
        data["utseende"] = [_look_beside(masks, one) for one in data["utseende"]]


def _masks(decisions: Sequence[Decision]) -> list[tuple[int, int, str]]:
    """Return (start, end, replacement) spans; overlapping ones merge under the first label."""
    masks: list[tuple[int, int, str]] = []
    for one in sorted(decisions, key=lambda d: (d.passage.start, -d.passage.end)):
        start, end = one.passage.start, one.passage.end
        if masks and start < masks[-1][1]:
            masks[-1] = (masks[-1][0], max(masks[-1][1], end), masks[-1][2])
        else:
            masks.append((start, end, domain.mask_word(one.kind, one.provision)))
    return masks


def _look_beside(masks: Sequence[tuple[int, int, str]], look: Data) -> Data:
    """Shift a bold, italic or link span to match the text after masking."""

    def moved(edge: int) -> int:
        by = 0
        for start, end, word in masks:
            if edge >= end:
                by += len(word) - (end - start)
            elif edge > start:
                return start + by + (len(word) if edge == look["till"] else 0)
        return edge + by

    if "lank" in look and any(
        look["fran"] < end and start < look["till"] for start, end, _ in masks
    ):
        look = {**look, "lank": ""}  # its address may tell what its words did
    return {**look, "fran": moved(look["fran"]), "till": moved(look["till"])}


def _mask_paragraph(one: Data, decision: Decision) -> None:
    """Mask a whole secret § in place, leaving only its number and case number."""
    word = domain.mask_word(decision.kind, decision.provision)
    one.update(dict.fromkeys(domain.PARAGRAPH_WORDS, ""))
    one.update({name: [] for name in domain.PARAGRAPH_LISTS})
    one.update(rubrik=word, bakgrund=[{"stycke": word}])


def check_publishable(
    data: Mapping[str, Any], found: Sequence[SecrecyFinding], held: Mapping[str, Decision]
) -> None:
    """Refuse to publish with undecided findings or a visible personnummer (rule GDPR).

    ``snapshot`` is what would be shown, after masking.

    Raises:
        DomainError: ``disclosure.undecided``, ``disclosure.number_left``.
    """
    left = undecided(found, held)
    if left:
        told = ", ".join(f"{domain.KIND_WORDS[one.kind]} i {one.where}" for one in left[:5])
        more = f" och {len(left) - 5} till" if len(left) > 5 else ""  # noqa: PLR2004
        raise DomainError("disclosure.undecided", left=f"avgör först {told}{more}.")
    places = numbers_left(data, held.values())
    if places:
        raise DomainError("disclosure.number_left", places=", ".join(places))


def reasons_for_masks(data: Mapping[str, Any]) -> list[str]:
    """Return why things are masked, each explanation once, in the order they come."""
    seen = dict.fromkeys(why for _, text in domain.texts(data) for why in domain.MASK.findall(text))
    return list(dict.fromkeys(domain.explanation(why) for why in seen))


def hides_more(earlier: Mapping[str, Any], later: Mapping[str, Any]) -> bool:
    """Say whether a later version masks something that the earlier one shows.

    Then the earlier one cannot stay at its address.
    """
    before = dict(domain.texts(earlier))
    return any(
        domain.MASK.search(text) and before.get(path, "") != text
        for path, text in domain.texts(later)
        if path in before or domain.part_of(path) != "rattelser"
    )


def snapshot_sha256(data: Mapping[str, Any]) -> str:
    """Return the SHA-256 of the snapshot, written the same way every time."""
    text = json.dumps(data, ensure_ascii=False, sort_keys=True, separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()
