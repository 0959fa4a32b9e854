"""What becomes of a matter at a § (rule F13), and the sentences that say so. Pure."""

from bisect import bisect_right
from collections.abc import Iterator, Sequence

from app.kernel.text.swedish import format_day
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.decision.postponed_matters import list_returning
from app.meetings.minutes.domain.decision.standard_clauses import (
    RETURNS,
    UNDECIDED,
    Ending,
    format_referral_purpose,
    format_until,
)
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Outcome, Problem

OUTCOME_WORDS = {
    Outcome.NONE: "Inget särskilt",
    Outcome.DECIDED: "Beslut i sak",
    Outcome.TABLED: "Bordläggs",
    Outcome.REFERRED_BACK: "Återremitteras",
    Outcome.WITHDRAWN: "Utgår",
    Outcome.FILED: "Läggs till handlingarna",
    Outcome.NOTED: "Informationen antecknas",
    Outcome.UNTREATED: "Behandlas inte",
}
# What a body without quorum may still do with a matter (rule F13).
_WITHOUT_QUORUM = frozenset({Outcome.NONE, Outcome.TABLED, Outcome.NOTED})

WITHDRAWN_SENTENCE = "Ärendet utgår."
UNTREATED_SENTENCE = "Ärendet behandlas inte, eftersom för få är närvarande för att beslut ska kunna fattas."
NEVER_REACHED_SENTENCE = "Ärendet behandlas inte, eftersom sammanträdet inte återupptas."
ATTESTED_AT_ONCE = "Paragrafen justeras omedelbart."
OWN_DOCUMENT = "i ett eget dokument"  # what the minutes say of a § attested by itself


def list_allowed_outcomes(*, has_quorum: bool) -> tuple[Outcome, ...]:
    """Return the outcomes to choose from; without a quorum only non-decisions (rule F13)."""
    offered = (outcome for outcome in OUTCOME_WORDS if outcome is not Outcome.UNTREATED)  # it has a page of its own
    return tuple(outcome for outcome in offered if has_quorum or outcome in _WITHOUT_QUORUM)


def is_dealt_with(paragraph: ParagraphFacts) -> bool:
    """Return whether a § leaves nothing of its matter for a later meeting."""
    return paragraph.outcome not in RETURNS | UNDECIDED


def describe_outcome(facts: MinutesFacts, paragraph: ParagraphFacts) -> str:
    """Describe for the page the outcome of the matter at a §, and of its parts."""
    if returning := list_returning(facts, paragraph):
        return " ".join(describe_ending(part.ending, partly=part.partly) for part in returning)
    if paragraph.outcome is Outcome.UNTREATED and facts.is_never_reached(paragraph.place):
        return NEVER_REACHED_SENTENCE
    return describe_ending(Ending(paragraph.outcome))


def describe_ending(ending: Ending, *, partly: bool = False) -> str:
    """Return the outcome in a sentence for the page: "Ärendet bordläggs till …"."""
    subject = "En del av ärendet" if partly else "Ärendet"
    sentences = {
        Outcome.TABLED: f"{subject} bordläggs till {format_until(ending)}.",
        Outcome.REFERRED_BACK: (f"{subject} återremitteras {format_referral_purpose(ending.reason)}".rstrip()) + ".",
        Outcome.WITHDRAWN: WITHDRAWN_SENTENCE,
        Outcome.UNTREATED: UNTREATED_SENTENCE,
        Outcome.FILED: "Redovisningen läggs till handlingarna.",
        Outcome.NOTED: "Informationen antecknas till protokollet.",
        Outcome.DECIDED: "Ärendet avgörs.",
    }
    return sentences.get(ending.outcome, "")


def closing_notes(paragraph: ParagraphFacts, *, is_never_reached: bool = False) -> list[str]:
    """Return the minutes' note for a withdrawn or untreated matter; empty for other outcomes."""
    if paragraph.outcome is Outcome.UNTREATED and is_never_reached:
        return [NEVER_REACHED_SENTENCE]
    return [describe_ending(Ending(paragraph.outcome))] if paragraph.outcome in UNDECIDED else []


def list_untreatable(facts: MinutesFacts) -> list[ParagraphFacts]:
    """List the §§ without a quorum that nothing else has become of (rule F13)."""
    return [
        paragraph
        for paragraph in facts.paragraphs
        if paragraph.standing not in {StandingPart.OPENING, StandingPart.CLOSING}
        and paragraph.outcome in {Outcome.NONE, Outcome.DECIDED, Outcome.FILED}
        and not paragraph.at_once
        and not facts.table.quorum(paragraph.place).reached
    ]


def list_decided(facts: MinutesFacts, first_place: int = 1) -> list[ParagraphFacts]:
    """List the §§ whose decision somebody has confirmed or written, and that have a quorum."""
    return [
        paragraph
        for paragraph in facts.paragraphs[first_place - 1 :]
        if paragraph.clauses
        and not paragraph.from_proposal
        and paragraph.standing is not StandingPart.ATTESTERS  # it follows the choice of signers
        and facts.table.quorum(paragraph.place).reached
    ]


def untreated_problems(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Report a § that is left untreated for lack of a quorum which the attendance now shows."""
    if facts.is_never_reached(paragraph.place):
        return
    if paragraph.outcome is Outcome.UNTREATED and facts.table.quorum(paragraph.place).reached:
        sentence = "ärendet lämnas obehandlat, men tillräckligt många är närvarande. Rätta närvaron eller utfallet."
        yield paragraph.problem("outcome_against", sentence)


def immediate_sentence(paragraph: ParagraphFacts) -> str:
    """Return the sentence of a § that is attested at once, or nothing (rule IMM).

    One that is never locked alone is attested with the rest, and has no sentence. Once everybody
    has signed it, the sentence refers to the separate document by its date.
    """
    if not paragraph.at_once or paragraph.immediate_version is None:
        return ""
    if paragraph.immediate_version.attested_on is None:
        return ATTESTED_AT_ONCE
    day = format_day(paragraph.immediate_version.attested_on)
    return f"{ATTESTED_AT_ONCE} Den justerades den {day} {OWN_DOCUMENT}."


def outcome_problems(paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Point out a referral without a reason, and a withdrawn matter that has a decision or a dissent from one."""
    deliberation, is_locked = paragraph.deliberation, paragraph.immediate_version is not None
    if paragraph.outcome in UNDECIDED and (deliberation.dissents or deliberation.not_taking_part) and not is_locked:
        sentence = "inget beslut fattas, men någon reserverar sig eller deltar inte i det. Ändra det eller utfallet."
        yield paragraph.problem("dissent_undecided", sentence)
    if paragraph.outcome is Outcome.REFERRED_BACK and not paragraph.outcome_reason:
        yield paragraph.warning(
            "referred_no_reason", "det framgår inte varför ärendet återremitteras. Ange det under Utfall."
        )
    if paragraph.outcome is Outcome.WITHDRAWN and paragraph.clauses:
        yield paragraph.warning("withdrawn_decides", "ärendet utgår men har ett beslut.")


CLOSED_DOORS = "Ärendet behandlas inom stängda dörrar."


def course_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return a §'s first sentences: that it is out of agenda order, or behind closed doors."""
    doors = [CLOSED_DOORS] if facts.at(place).behind_closed_doors and not facts.is_never_reached(place) else []
    return [*_describe_out_of_order(facts, place), *doors]


def _describe_out_of_order(facts: MinutesFacts, place: int) -> Iterator[str]:
    """Yield a sentence if the § was taken up before or after its turn on the agenda."""
    if facts.is_in_agenda_order:
        return
    paragraph = facts.at(place)
    summoned = [p for p in facts.paragraphs if p.agenda_position is not None and not p.added]
    in_order = _longest_run_in_agenda_order(summoned)
    if paragraph not in summoned or paragraph in in_order:
        return
    later = [p for p in in_order if p.place > place and _agenda_position(p) < _agenda_position(paragraph)]
    earlier = [p for p in in_order if p.place < place and _agenda_position(p) > _agenda_position(paragraph)]
    prefix = f"Ärende {paragraph.agenda_number} på dagordningen behandlas"
    if later:
        yield f"{prefix} före ärende {later[0].agenda_number}."
    else:  # the run is the longest, so one of the two lists has an entry
        yield f"{prefix} efter ärende {earlier[-1].agenda_number}."


def _agenda_position(paragraph: ParagraphFacts) -> int:
    return paragraph.agenda_position or 0


def _longest_run_in_agenda_order(paragraphs: Sequence[ParagraphFacts]) -> list[ParagraphFacts]:
    """Return the longest subsequence of §§ that kept the agenda's order.

    On a tie, the one with the earlier items: an item is described as taken before its turn, rather
    than another one as after.
    """
    ends: list[int] = []  # the last position of the best run of each length
    best_runs: list[list[ParagraphFacts]] = []
    for paragraph in paragraphs:
        length = bisect_right(ends, _agenda_position(paragraph))
        run = [*(best_runs[length - 1] if length else ()), paragraph]
        ends[length:] = [_agenda_position(paragraph), *ends[length + 1 :]]
        best_runs[length:] = [run, *best_runs[length + 1 :]]
    return best_runs[-1] if best_runs else []
