"""Findings for confidential words that have been copied into minutes (rule O3). Pure."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from app.decisions.public_minutes.domain import Decision, Kind, Passage, SecrecyFinding, Verdict, masking


class Copy(NamedTuple):
    """Words in the minutes that are confidential or masked somewhere else."""

    passage: Passage
    whole_text: str  # at the passage's path
    source: str  # ends a sentence about the words
    kind: Kind
    provision: str


def list_findings(
    snapshot: Mapping[str, Any],
    copies: Iterable[Copy],
    others: Sequence[SecrecyFinding],
    decisions: Mapping[str, Decision],
) -> list[SecrecyFinding]:
    """Ask about each copy once: not if it is masked already, or lies within the words of another finding."""
    masks = [decision for decision in decisions.values() if decision.verdict is Verdict.MASK]
    masked = [mask.passage for mask in (*masks, *masking.iter_correction_masks(snapshot, masks))]
    asked = [finding.passage for finding in others if not finding.passage.whole]
    findings = []
    for copy in copies:
        passage = copy.passage
        span = (passage.start, passage.end)
        finding = masking.build_finding(snapshot, passage.path, copy.whole_text, copy.kind, span)
        covering = asked if finding.key in decisions else [*asked, *masked]
        if not any(_contains(outer, passage) for outer in covering):
            asked.append(passage)
            findings.append(replace(finding, grounds=(f"Texten {copy.source}.",), provision=copy.provision))
    return findings


def _contains(outer: Passage, inner: Passage) -> bool:
    if outer.whole:
        return outer.place is not None and outer.place == inner.place
    return outer.path == inner.path and outer.start <= inner.start and inner.end <= outer.end
