"""Turns confidential text that was copied into minutes into findings to review before publishing (rule O3). Pure."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from app.decisions.public_minutes.domain import masking
from app.decisions.public_minutes.domain.findings import Decision, Kind, Passage, SecrecyFinding, Verdict


class Copy(NamedTuple):
    """Words in the minutes that are confidential or masked somewhere else."""

    passage: Passage
    whole_text: str  # the text that the passage is a part of
    source: str  # where the text is confidential, in Swedish; completes the sentence "Texten …"
    kind: Kind
    provision: str


def list_findings(
    snapshot: Mapping[str, Any],
    copies: Iterable[Copy],
    others: Sequence[SecrecyFinding],
    decisions: Mapping[str, Decision],
) -> list[SecrecyFinding]:
    """Return a finding for each copy, except those inside another finding or inside a passage that is already masked.

    ``others`` are the findings of the other checks, and ``decisions`` the reviewer's answers by finding key.
    """
    masks = [decision for decision in decisions.values() if decision.verdict is Verdict.MASK]
    # A rättelse quotes its §, so masked words are masked there too.
    masked = [mask.passage for mask in (*masks, *masking.iter_correction_masks(snapshot, masks))]
    reported = [finding.passage for finding in others if not finding.passage.whole]
    findings = []
    for copy in copies:
        passage = copy.passage
        span = (passage.start, passage.end)
        finding = masking.build_finding(snapshot, passage.path, copy.whole_text, copy.kind, span)
        # A copy that the reviewer has decided on stays listed, or it would be hidden by its own mask.
        covering = reported if finding.key in decisions else [*reported, *masked]
        if not any(_contains(outer, passage) for outer in covering):
            reported.append(passage)
            findings.append(replace(finding, grounds=(f"Texten {copy.source}.",), provision=copy.provision))
    return findings


def _contains(outer: Passage, inner: Passage) -> bool:
    if outer.whole:  # it stands for the entire § at index ``place``; other passages are spans in the text at ``path``
        return outer.place is not None and outer.place == inner.place
    return outer.path == inner.path and outer.start <= inner.start and inner.end <= outer.end
