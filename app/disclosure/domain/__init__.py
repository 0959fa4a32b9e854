"""Finding and masking what may not be published, and when publication ends. Pure."""

from __future__ import annotations

from app.disclosure.domain.masking import (
    check_provision,
    check_publishable,
    check_verdict,
    check_words,
    findings,
    hides_more,
    in_force,
    masked,
    numbers_left,
    occurrences,
    reasons_for_masks,
    snapshot_sha256,
    spans,
    undecided,
)
from app.disclosure.domain.terms import (
    BY_HAND,
    FIELD_WORDS,
    IN_THE_LOG,
    KIND_WORDS,
    MASK,
    SENTENCES,
    Decision,
    Finding,
    Kind,
    Passage,
    Verdict,
    anchor,
    explanation,
    highlighted,
    last_day_default,
    mark_of,
    mask_word,
    matters,
    plain,
    public_data,
    texts,
    where,
)
