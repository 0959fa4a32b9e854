"""Who may enter a reservation against a decision, and how the minutes word it (rule K2). Pure."""

from collections.abc import Sequence

from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.facts import BallotFacts, DissentFacts, MinutesFacts, split_nonblank_lines
from app.meetings.minutes.domain.terms import Choice
from app.meetings.minutes.domain.voting import ballot_results, majorities, motions, question_results, question_wording


def list_possible_dissenters(facts: MinutesFacts, place: int) -> list[Attendee]:
    """Return the people who took part in a §'s decision, and so may dissent (rule K2).

    They serve at the §, are not recused, and have not opted out of the decision. One who lost on
    postponing the matter, and only then opted out, may dissent from that.
    """
    table = facts.table
    voters = [
        voter for question in table.questions_at(place) for voter in majorities.list_voters(facts, place, question)
    ]
    voters += [person for person in table.servers(place) if person.id in list_beaten_postponers(facts, place)]
    return [person for person in facts.attendees if person in voters]


def list_beaten_postponers(facts: MinutesFacts, place: int) -> set[int]:
    """Return the ids of those who moved or voted for a postponement that lost."""
    paragraph, ids = facts.at(place), set[int]()
    for answer in question_results.list_answers(facts, paragraph):
        if answer.winner == question_wording.TODAY and (motion := question_wording.motion_of(paragraph, answer.loser)):
            ids.update(motion.movers)
            if isinstance(answer.act, BallotFacts):
                losing = Choice.YES if answer.act.yes == answer.loser else Choice.NO
                ids.update(attendee_id for attendee_id, choice in answer.act.votes if choice is losing)
    return ids


def dissent_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the text of a §'s dissents: identical ones share a sentence, motivations follow."""
    lines: list[str] = []
    seen_ids: set[int] = set()
    dissents, aside_ids = facts.at(place).deliberation.dissents, facts.at(place).deliberation.not_taking_part
    for dissent in dissents:
        if dissent.id in seen_ids:
            continue
        alike = (other for other in dissents if (other.attendee_id in aside_ids) == (dissent.attendee_id in aside_ids))
        group = [dissent, *(other for other in alike if _can_share_sentence(dissent, other))]
        seen_ids |= {other.id for other in group}
        lines += dissent_lines(facts, place, group)
    return lines


def dissent_lines(facts: MinutesFacts, place: int, dissents: Sequence[DissentFacts]) -> list[str]:
    """Return one sentence for a group of identical dissents, then the first one's motivation."""
    attendee_ids = [dissent.attendee_id for dissent in dissents]
    favour = _describe_favoured_motion(facts, place, dissents[0], attendee_ids)
    is_aside = attendee_ids[0] in facts.at(place).deliberation.not_taking_part
    today = " att avgöra ärendet i dag" if is_aside and attendee_ids[0] in list_beaten_postponers(facts, place) else ""
    sentence = f"{motions.format_names(facts, attendee_ids)} reserverar sig mot beslutet{today}{favour}."
    first, *rest = split_nonblank_lines(dissents[0].motivation) or [""]
    return [sentence, f"Motivering till reservationen: {first}", *rest] if first else [sentence]


def _can_share_sentence(dissent: DissentFacts, other: DissentFacts) -> bool:
    """Return whether two dissents can share a sentence: same motion, and same motivation if any."""
    return (
        dissent.id != other.id
        and (dissent.motion_id, dissent.is_for_proposal) == (other.motion_id, other.is_for_proposal)
        and dissent.motivation == other.motivation
    )


def _describe_favoured_motion(
    facts: MinutesFacts, place: int, dissent: DissentFacts, attendee_ids: Sequence[int]
) -> str:
    """Return " till förmån för … yrkande", or "" if the dissent backs neither the proposal nor a motion."""
    if dissent.is_for_proposal:
        return " till förmån för förslaget"
    active_motions = facts.at(place).deliberation.active_motions
    motion = next((motion for motion in active_motions if motion.id == dissent.motion_id), None)
    if motion is None:
        return ""
    if set(attendee_ids) <= set(motion.movers):
        possessive = "sitt eget" if len(attendee_ids) == 1 else "sitt gemensamma"
        return f" till förmån för {possessive} yrkande"
    return f" till förmån för {motions.to_genitive(motions.format_names(facts, motion.movers))} yrkande"


def reservation_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return dissents, then who takes no part in the decision and who abstained (rules K1, K2)."""
    return [
        *dissent_sentences(facts, place),
        *ballot_results.not_taking_part_sentences(facts, place),
        *ballot_results.abstention_sentences(facts, place),
    ]


def reservation_heading(facts: MinutesFacts, place: int) -> str:
    """Return the heading for :func:`reservation_sentences`; abstaining is no dissent (K1)."""
    non_participation = [
        *ballot_results.not_taking_part_sentences(facts, place),
        *ballot_results.abstention_sentences(facts, place),
    ]
    if not facts.at(place).deliberation.dissents:
        return "Deltagande i beslutet" if non_participation else ""
    return "Reservationer och deltagande i beslutet" if non_participation else "Reservationer"
