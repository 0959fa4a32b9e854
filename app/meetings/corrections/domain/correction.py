"""What may be corrected in attested minutes, and its wording (rule UNL, FL 36 §). Pure."""

import hashlib
import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import date
from typing import Any, Self

from app.association.register.domain.authority import CorrectorRole
from app.association.register.domain.rulings import MatterRuling, RuledMatter
from app.association.register.domain.wording import word_as_release_4
from app.kernel.core.errors import DomainError
from app.kernel.text.clauses import join_clauses
from app.kernel.text.swedish import format_day, join_words
from app.meetings.corrections.domain.first_page import FirstPageChange
from app.meetings.corrections.domain.quotations import split_quotation

# Only a model: 2 § of that law may exclude 36 § where decisions are appealed by laglighetsprövning.
LAW = "Jämför 36 § förvaltningslagen (2017:900)"
APPROVED = "I Klubba, efter ny inloggning i två steg"
ON_PAPER = "På papper, som är originalet"
UNCHANGED = "Det justerade protokollet är inte ändrat. Rättelsen hör till paragrafen och ska läsas tillsammans med den."
FIRST_PAGE = 0  # in place of the number of a §
FIRST_PAGE_LABEL = "protokollets första sida"
FIRST_PAGE_UNCHANGED = "Det justerade protokollet är inte ändrat. Rättelsen ska läsas tillsammans med det."
MAX_TEXT_LENGTH = 500
CORRECTOR_WORDS = {
    CorrectorRole.DIRECTOR: "förbundschef",
    CorrectorRole.CHAIR: "ordförande",
    CorrectorRole.ATTESTER: "justerare",
}
STAND_IN_WORDS = {
    CorrectorRole.CHAIR: "ledamot i ordförandens ställe",
    CorrectorRole.ATTESTER: "ledamot i justerarens ställe",
}
# The parts of a § in the frozen data that say what was put to the meeting, and what it decided.
_DECIDING_PARTS = ("forslag", "yrkanden", "propositionsordning", "omrostningar", "beslut_inledning", "beslut")
_AWAITED_WORDS = {
    CorrectorRole.DIRECTOR: "förbundschefen eller ordföranden",
    CorrectorRole.CHAIR: "ordföranden",
    CorrectorRole.ATTESTER: "en justerare",
}


@dataclass(frozen=True, slots=True)
class CorrectionRequest:
    """A requested correction: what is wrong, what it should be, and why."""

    was: str
    should_be: str
    reason: str
    ruling: MatterRuling | None = None  # replaces the ruling in effect and gives the wording
    leaves_ruling: bool = False  # the answer that corrected text does not change the ruling
    first_page: FirstPageChange | None = None  # gives the wording, as a ruling does

    @classmethod
    def of(cls, was: str, should_be: str, reason: str) -> Self:
        """Build a request with its white space normalized for comparison."""
        return cls(_normalize_space(was), _normalize_space(should_be), _normalize_space(reason))


def validate_text_correction(correction: CorrectionRequest, row: Mapping[str, Any]) -> None:
    """Refuse a request that does not correct a clerical error in this § (rule UNL, FL 36 §).

    ``row`` is the § in the frozen data of the attested version.

    Raises:
        DomainError: ``correction.no_was``, ``correction.too_long``, ``correction.not_said`` or ``correction.of_case``
            on ``was``; ``correction.no_should_be``, ``correction.same`` or ``correction.too_long`` on
            ``should_be``; ``correction.no_reason`` on ``reason``.
    """
    if not correction.was:
        raise DomainError("correction.no_was", field="was")
    if not correction.should_be:
        raise DomainError("correction.no_should_be", field="should_be")
    for field in ("was", "should_be"):
        if len(getattr(correction, field)) > MAX_TEXT_LENGTH:
            raise DomainError("correction.too_long", field=field, most=MAX_TEXT_LENGTH)
    if not split_quotation(correction.was, list_paragraph_texts(row)):
        raise DomainError("correction.not_said", field="was", label=row["nummer"])
    texts_but_case = list_paragraph_texts({**row, "dnr": ""})
    if not all(split_quotation(part.was, texts_but_case) for part in list_changed_parts(correction, row)):
        raise DomainError("correction.of_case", field="was")
    if correction.was == correction.should_be:
        raise DomainError("correction.same", field="should_be")
    if not correction.reason:
        raise DomainError("correction.no_reason", field="reason")


def list_changed_parts(correction: CorrectionRequest, row: Mapping[str, Any]) -> list[CorrectionRequest]:
    """Return a request for each quoted text that the rättelse changes, or for all if it only adds or reorders."""
    parts = split_quotation(correction.was, list_paragraph_texts(row))
    changed = [part for part in parts if f" {part} " not in f" {correction.should_be} ".replace(": ", " ")]
    return [replace(correction, was=part) for part in changed or parts]


def list_quoted_votes(correction: CorrectionRequest, row: Mapping[str, Any]) -> list[str]:
    """List the votes of those whom a rättelse quotes by name. One person's vote can be corrected, as a name can."""
    voters = (voter for ballot in row.get("omrostningar") or () for voter in ballot.get("roster") or ())
    return [voter["rost"] for voter in voters if voter["namn"] in correction.was]


def touches_decision(correction: CorrectionRequest, row: Mapping[str, Any], *sentences: str) -> bool:
    """Tell whether a corrected text stands in what was proposed, moved, put or decided, or in ``sentences``."""
    parts = {key: row.get(key) for key in _DECIDING_PARTS} | {"other": sentences}
    quoted = split_quotation(correction.was, list_paragraph_texts(row)) or [correction.was]
    return any(words in text for words in quoted for text in list_paragraph_texts(parts))


def require_results_unaffected(correction: CorrectionRequest, row: Mapping[str, Any], names: Iterable[str]) -> None:
    """Refuse a text correction of what the chair found or how the votes fell, whoever signs it.

    A name can be corrected there, by those who must sign whatever :func:`touches_decision`.
    """
    results = list_paragraph_texts({key: row.get(key) for key in ("propositionsordning", "omrostningar")})
    if _is_among(correction.was, results, names):
        raise DomainError("correction.in_result", field="was")


def _is_among(text: str, passages: Iterable[str], names: Iterable[str]) -> bool:
    """Tell whether a text stands in a passage, other than as part of a name."""
    parts = [_normalize_space(passage) for passage in passages]
    for name in map(_normalize_space, names):
        if text in name:
            parts = [part for passage in parts for part in passage.split(name)]
    return any(text in part for part in parts)


def require_ruling_unaffected(
    correction: CorrectionRequest, row: Mapping[str, Any], rulings: Iterable[MatterRuling], matter: RuledMatter
) -> None:
    """Refuse a text correction of the §'s ruling, as it was signed or as it is in effect.

    Raises:
        DomainError: ``correction.in_ruling``, ``correction.beside_ruling``.
    """
    if _is_among(correction.was, (clause for ruling in rulings for clause in ruling.clauses), matter.names):
        raise DomainError("correction.in_ruling", field="was", matter=matter.title)
    if not correction.leaves_ruling and any(correction.was in _normalize_space(text) for text in row["beslut"]):
        raise DomainError("correction.beside_ruling", field="leaves_ruling", matter=matter.title)


def build_ruling_correction(
    correction: CorrectionRequest, before: MatterRuling, after: MatterRuling
) -> CorrectionRequest:
    """Return the correction of a ruling, with the old and new att-satser as its texts.

    Raises:
        DomainError: ``correction.text_and_ruling``, ``correction.same``, ``correction.no_reason``.
    """
    if correction.was or correction.should_be:
        raise DomainError("correction.text_and_ruling", field="was")
    was, should_be = (join_clauses(r.clauses) for r in (before, after))
    if was == should_be or before.clauses == word_as_release_4(after.clauses):
        # reasons that differ only in what an att-sats leaves out
        was, should_be = (f"Skäl: {_normalize_space(str(r.terms.get('reasons') or '–'))}" for r in (before, after))
    if was == should_be:
        raise DomainError("correction.same", field="ruling_verdict")
    if not correction.reason:
        raise DomainError("correction.no_reason", field="reason")
    return replace(correction, was=was, should_be=should_be)


def list_paragraph_texts(row: Mapping[str, Any]) -> list[str]:
    """Return every text of a § in the frozen data, with white space as one space."""
    return [_normalize_space(text) for text in _iter_strings(row)]


def _iter_strings(node: object) -> Iterator[str]:
    if isinstance(node, str):
        yield node
    elif isinstance(node, Mapping):
        for child in node.values():
            yield from _iter_strings(child)
    elif isinstance(node, list | tuple):
        for child in node:
            yield from _iter_strings(child)


def _normalize_space(text: str) -> str:
    return " ".join(text.split())


def format_target(number: int) -> str:
    return FIRST_PAGE_LABEL if number == FIRST_PAGE else f"§ {number}"


def format_correction_title(number: int) -> str:
    """Return "Rättelse 1"."""
    return f"Rättelse {number}"


def describe_correction(
    label: str, held_on: date, correction: CorrectionRequest, *, made_by: str, made_on: date
) -> str:
    """Return the rättelse in one sentence and by whom and when it was made."""
    return (
        f"Rättelse av {label} den {format_day(held_on)}: ”{correction.was}” ska rätteligen vara "
        f"”{correction.should_be}”. Rättelsen är gjord av {made_by}, den {format_day(made_on)}."
    )


def describe_awaited(roles: Iterable[CorrectorRole]) -> str:
    """Return "ordföranden och en justerare"."""
    return join_words(_AWAITED_WORDS[role] for role in roles)


def hash_wording(minutes_sha256: str, label: str, correction: CorrectionRequest) -> str:
    """Return the SHA-256 of all that the signers of a proposed rättelse agree to."""
    wording = [minutes_sha256, label, correction.was, correction.should_be, correction.reason]
    return hashlib.sha256(json.dumps(wording).encode()).hexdigest()
