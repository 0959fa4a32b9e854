"""Recognise att-satser in a Word copy of the minutes, and decide which may be changed from there (rule DEC). Pure.

An att-sats is one clause of a decision. The template prints a *lead-in* such as "Styrelsen beslutar" and the word "att"
before it, but neither is stored. A clause that something else depends on, such as a ruling on an application, an
election or a ballot, can be changed only in Klubba's own fields.
"""

import re
from collections.abc import Collection, Sequence

from app.association.register.domain.funding_cases import states_verdict
from app.kernel.text.clauses import CONDITION_LABEL, REASONS_LABEL
from app.kernel.text.word.word_lines import Line
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.decision import standard_clauses
from app.meetings.minutes.domain.decision.chair_election import digest_clause
from app.meetings.minutes.domain.decision.decision_draft import Draft
from app.meetings.minutes.domain.decision.decision_result import Clause, Decision
from app.meetings.minutes.domain.facts import ParagraphFacts
from app.meetings.minutes.domain.terms import ClauseSource, Outcome
from app.meetings.review.domain.merging import align

_ATT = re.compile(r"att\s+", re.IGNORECASE)
_COMMON_LEAD_INS = r"(?:(?:förbunds)?styrelsen|presidiet|arbetsutskottet) beslutar|beslut"
_TAKING_NOTE = {ClauseSource.NOTED, ClauseSource.FILED}


def is_clause(line: Line) -> bool:
    return line.label.strip() == "att" or line.text.split()[:1] == ["att"]


def strip_opening(text: str, decision_words: str) -> str:
    """Remove the lead-in and "att", which the template prints."""
    text = strip_lead_in(text, decision_words)
    match = _ATT.match(text)
    return text[match.end() :] if match else text


def strip_lead_in(text: str, decision_words: str) -> str:
    """Remove "Styrelsen beslutar" or the charter's own words, if they stand alone or before "att"."""
    charter_lead_in = re.escape(decision_words.strip(" :")) or _COMMON_LEAD_INS
    return re.sub(rf"(?i)^(?:{charter_lead_in}|{_COMMON_LEAD_INS})[\s:]*(?:(?:att:?)?$|(?=att\s))", "", text)


def adds_to_decision(line: Line, previous: Line, decision_words: str, *, is_in_decision: bool) -> bool:
    """Return whether an added line belongs to the decision, and not to a list such as "LSG föreslår: att …"."""
    if strip_lead_in(line.text, decision_words) != line.text:
        return True
    if is_in_decision:
        return is_clause(line) or bool(_ATT.match(line.text))
    follows_sentence = previous.is_heading or previous.text.endswith((".", "!", "?"))
    return is_clause(line) and follows_sentence and not is_clause(previous)


def has_ruling(paragraph: ParagraphFacts, decision: Decision) -> bool:
    return any((decision.ruling, paragraph.draft.ruling, paragraph.proposed_ruling))


def reads_as_ruling(text: str) -> bool:
    """Return whether an att-sats grants, refuses or sets a condition. In a § with a ruling, only the ruling may."""
    return states_verdict(text) or text.startswith((CONDITION_LABEL.strip(), REASONS_LABEL.strip()))


def list_editable(paragraph: ParagraphFacts, decision: Decision, elections: Collection[str]) -> list[Clause] | None:
    """List the att-satser that may be changed from Word, or return None if none may be added either.

    ``elections`` has the digests of the clauses that elect somebody to an office.
    """
    is_undecided = paragraph.draft.outcome in standard_clauses.UNDECIDED
    # An undecided § has no att-sats, a ballot is about the present wording, and the attesters' § is generated.
    if is_undecided or paragraph.deliberation.ballots or paragraph.standing is StandingPart.ATTESTERS:
        return None
    # A clause's ``key`` is its id within the §. A motion (yrkande) refers to clauses by their keys.
    keys_in_motions = {key for motion in paragraph.deliberation.motions for key in motion.keys}
    editable: dict[str, Clause] = {}  # a repeated text is printed once
    for clause in decision.clauses:
        if has_ruling(paragraph, decision):
            is_plain = clause.source is ClauseSource.FREE and not reads_as_ruling(clause.text)
        else:
            is_plain = clause.is_typed or clause.source in _TAKING_NOTE
        is_referred_to = clause.key in keys_in_motions or digest_clause(clause.text) in elections
        if is_plain and not is_referred_to and "\n" not in clause.text:
            editable.setdefault(clause.text, clause)
    return list(editable.values())


def with_typed_outcome(paragraph: ParagraphFacts, decision: Decision) -> Draft:
    """Return the draft of the §'s decision, prepared so that its att-satser can be reworded.

    A § that only takes note of something has a generated att-sats. The returned draft has it as typed text instead.
    """
    draft = paragraph.draft
    if has_ruling(paragraph, decision):
        return draft
    for clause in decision.clauses:
        if clause.source in _TAKING_NOTE and not clause.is_typed:
            draft = draft.with_outcome(Outcome.DECIDED)
            if all(each.text != clause.text for each in decision.typed):
                draft = draft.with_clause(clause.text, clause.source, additional=decision.replaces_all)
    return draft


def replace_clauses(typed: Sequence[Clause], old: Sequence[str], new: Sequence[str]) -> list[tuple[int | None, str]]:
    """Return the key and text of every typed att-sats, with the editable ones changed from ``old`` to ``new``.

    An added clause has the key None.
    """
    # ``kept[i]`` is the new wording of ``old[i]``, or "" if it was deleted. ``added[i]`` are the new clauses before it,
    # and ``added[-1]`` those after the last.
    alignment = align(old, new)
    clauses: list[tuple[int | None, str]] = []
    for clause in typed:
        text = clause.text
        if text in old:
            index = old.index(text)
            clauses += [(None, added) for added in alignment.added[index]]
            text = alignment.kept[index]
        if text:
            clauses.append((clause.key, text))
    return [*clauses, *((None, added) for added in alignment.added[-1])]
