"""Saving a §'s motions, propositions, ballots, dissents and statements.

Everything is checked against who serves at that § when it is saved. The decision follows each
motion, question and ballot that is saved, moved or removed.
"""

import re
from collections.abc import Callable, Iterable
from dataclasses import astuple, dataclass, replace
from typing import TYPE_CHECKING, Any

from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from app.association.register.domain.rulings import CONDITIONS, Verdict, ruling_to_json
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, EditConflict
from app.kernel.database import db, edit_conflicts
from app.kernel.text.swedish import format_day, join_words
from app.meetings.agenda.domain.items.agenda import move_in_order
from app.meetings.minutes import models, queries
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.facts import (
    ActFacts,
    ActKind,
    BallotFacts,
    CandidateFacts,
    Deliberation,
    DissentFacts,
    MinutesFacts,
    MotionFacts,
    ParagraphFacts,
    PropositionFacts,
    StatementFacts,
)
from app.meetings.minutes.domain.terms import BallotKind, Majority, MotionKind
from app.meetings.minutes.domain.voting import (
    ballot_results,
    deliberation_context,
    majorities,
    motions,
    question_wording,
    reservations,
)
from app.meetings.minutes.domain.voting.question_results import find_standing, list_pending, question_of
from app.meetings.minutes.services.access import (
    get_editable_paragraph,
    get_meeting_attendance,
    record_audit,
    require_writable,
)
from app.meetings.minutes.services.decision.decision_clauses import make_ending, store_decision
from app.meetings.minutes.services.decision.rulings import cite_standing_decision

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_MODELS: dict[ActKind, type[Any]] = {
    ActKind.MOTION: models.Motion,
    ActKind.PROPOSITION: models.Proposition,
    ActKind.BALLOT: models.Ballot,
    ActKind.DISSENT: models.Dissent,
    ActKind.STATEMENT: models.Statement,
}
_ACT_NAMES = {
    ActKind.MOTION: "ett yrkande",
    ActKind.PROPOSITION: "en proposition",
    ActKind.BALLOT: "en omröstning",
    ActKind.DISSENT: "en reservation",
    ActKind.STATEMENT: "ett yttrande",
}

_CONFLICT_LABELS = {  # the text fields shown in an edit conflict
    ActKind.MOTION: {"text": "Typ av yrkande"},
    ActKind.PROPOSITION: {"asked": "Frågan", "found": "Vad ordföranden fann"},
    ActKind.BALLOT: {"yes_means": "Ja-röst innebär", "no_means": "Nej-röst innebär"},
    ActKind.DISSENT: {"motivation": "Motivering"},
    ActKind.STATEMENT: {"text": "Texten"},
}


@dataclass(frozen=True, slots=True)
class LockedParagraph:
    """A § and its current facts, locked so that nobody else edits its acts until the commit."""

    facts: MinutesFacts
    place: int
    paragraph: models.Paragraph

    @property
    def happened(self) -> Deliberation:
        """The §'s motions, ballots and other acts."""
        return self.facts.at(self.place).deliberation

    def save[Row](
        self, session: Session, actor: Actor | None, submitted: ActFacts, version: int, write: Callable[[Row], None]
    ) -> Row:
        """Create or update an act through ``write``, log it, and recompute the decision.

        An unchanged act is left alone (rule O4). A new act goes last. So does one that somebody has
        removed meanwhile, so that nothing typed is lost.

        Raises:
            EditConflict: when somebody else changed it since ``version``, with both texts.
        """
        part, stored = submitted.part, self.happened.find(submitted.part, submitted.id)
        if stored is None:
            next_position = len(getattr(self.happened, part)) + 1
            position_kwargs = {} if part is ActKind.DISSENT else {"position": next_position}
            row: Row = _MODELS[part](paragraph_id=self.paragraph.id, **position_kwargs)
        else:
            row = session.get_one(_MODELS[part], submitted.id)
            if submitted == stored:
                return row
            if version != edit_conflicts.content_version(stored):
                raise EditConflict(
                    self._list_conflicts(submitted, stored), version=edit_conflicts.content_version(stored)
                )
        write(row)
        session.add(row)
        session.flush()
        verb, replaced = ("ändrade", [self._describe(stored)]) if stored else ("antecknade", [])
        self.note(session, actor, f"{part}_saved", f"{verb} {_ACT_NAMES[part]}", replaced=replaced)
        self._update_decision(session, part)
        return row

    def _list_conflicts(self, submitted: ActFacts, stored: ActFacts) -> list[tuple[str, str, str, str]]:
        """List the differing texts for an edit conflict, and the full wording if needed."""
        differing = [
            (name, label, getattr(submitted, name), getattr(stored, name))
            for name, label in _CONFLICT_LABELS[submitted.part].items()
            if getattr(submitted, name) != getattr(stored, name)
        ]
        if not differing or submitted.part in {ActKind.BALLOT, ActKind.PROPOSITION}:
            differing.append(("", *self._describe(submitted), self._describe(stored)[1]))
        return differing

    def remove_act(self, session: Session, actor: Actor | None, part: ActKind, row_id: int) -> None:
        """Delete an act, log its wording (rule O4), and recompute the decision."""
        wording = self._describe(self.happened.find(part, row_id))
        if part is ActKind.PROPOSITION:
            self.close_gap(session, row_id)
        session.delete(session.get_one(_MODELS[part], row_id))
        session.flush()
        self.note(session, actor, f"{part}_removed", f"tog bort {_ACT_NAMES[part]}", replaced=[wording])
        self._update_decision(session, part)

    def _update_decision(self, session: Session, part: ActKind) -> None:
        """Recompute and store the decision if this kind of act can affect it."""
        if part in {ActKind.MOTION, ActKind.PROPOSITION, ActKind.BALLOT}:
            store_decision(session, self.paragraph)

    def _describe(self, act: ActFacts) -> tuple[str, str]:
        return deliberation_context.ACT_WORDS[act.part], deliberation_context.describe_act(self.facts, self.place, act)

    def move_act(self, session: Session, actor: Actor | None, part: ActKind, row_id: int, step: int) -> None:
        """Move an act ``step`` places; does nothing if it is gone or cannot go further.

        Propositions and ballots share one order; each other kind has its own.
        """
        order: list[tuple[ActKind, int]] = [(part, act.id) for act in getattr(self.happened, part)]
        if part is ActKind.DISSENT or (part, row_id) not in order:
            return
        if part in {ActKind.PROPOSITION, ActKind.BALLOT}:
            order = [(act.part, act.id) for act in self.happened.in_turn]
        index = order.index((part, row_id))
        new_order = [order[place] for place in move_in_order(range(len(order)), index, step)]
        if new_order == order:
            return
        last_positions = dict.fromkeys(ActKind, 0)
        for kind, act_id in new_order:
            row = session.get_one(_MODELS[kind], act_id)
            last_positions[kind] = row.position = last_positions[kind] + 1
            if kind is ActKind.BALLOT:
                propositions_before = last_positions[ActKind.PROPOSITION]
                row.put_before = propositions_before if propositions_before < len(self.happened.propositions) else None
        self.note(session, actor, f"{part}_moved", f"ändrade ordningen: {_ACT_NAMES[part]}")
        self._update_decision(session, part)

    def close_gap(self, session: Session, proposition_id: int) -> None:
        """Keep the ballots in order when a proposition is removed."""
        index = [proposition.id for proposition in self.happened.propositions].index(proposition_id)
        for ballot in self.happened.ballots:
            if ballot.put_before is not None and ballot.put_before > index:
                session.get_one(models.Ballot, ballot.id).put_before = ballot.put_before - 1

    def make_room(self, session: Session, question: question_wording.Question) -> None:
        """Keep ballots ahead of a new proposition, except one on that same question."""
        paragraph, count = self.facts.at(self.place), len(self.happened.propositions)
        is_put = any(question_of(paragraph, proposition) == question for proposition in self.happened.propositions)
        is_put = is_put or self._is_renewed(question)
        comes_after = False
        for ballot in self.happened.ballots:
            if ballot.put_before is None:
                comes_after = comes_after or (question_of(paragraph, ballot) == question and not is_put)
                session.get_one(models.Ballot, ballot.id).put_before = count + comes_after

    def _is_renewed(self, question: question_wording.Question | None) -> bool:
        """Return whether a question must be put anew, so that its earlier answers keep their places."""
        pending = list_pending(self.facts, self.facts.at(self.place))
        return any(each == question and each.is_renewed for each in pending)

    def turn_of(self, ballot: BallotFacts) -> int | None:
        """Return how many propositions come before a new ballot; None is all of them.

        It follows the proposition on its question, and any earlier ballot that has no proposition,
        such as a kontravotering.
        """
        paragraph, propositions = self.facts.at(self.place), self.happened.propositions
        question = question_of(paragraph, ballot)
        if self._is_renewed(question):
            return None
        matching_numbers = [
            number
            for number, proposition in enumerate(propositions, start=1)
            if question and question_of(paragraph, proposition) == question
        ]
        put_questions = {question_of(paragraph, proposition) for proposition in propositions}
        earlier = [
            other.put_before or len(propositions)
            for other in self.happened.ballots
            if question_of(paragraph, other) not in put_questions
        ]
        turn = max([*matching_numbers, *earlier]) if matching_numbers else len(propositions)
        return turn if turn < len(propositions) else None

    def note(self, session: Session, actor: Actor | None, action: str, sentence: str, **details: Any) -> None:
        """Write an audit entry about the §."""
        full_sentence = f"{sentence} i ”{self.paragraph.heading}”"
        record_audit(session, actor, self.paragraph, action, full_sentence, **details)


def lock_paragraph(session: Session, meeting: Meeting, paragraph_id: int) -> LockedParagraph:
    """Lock an editable § until the commit, and return it with freshly loaded facts.

    Raises:
        DomainError: ``minutes.not_open``; NotFound for another meeting's §.
    """
    require_writable(session, meeting)
    paragraph = get_editable_paragraph(session, meeting, paragraph_id)
    session.flush()
    session.refresh(paragraph, with_for_update={"of": models.Paragraph})
    # Expire the act rows loaded before the lock, so that they are read again.
    for row in list(session.identity_map.values()):
        if isinstance(row, tuple(_MODELS.values())):
            session.expire(row)
    facts = queries.load_minutes(session, meeting.id)
    return LockedParagraph(facts, facts.by_id(paragraph_id).place, paragraph)


_UNKNOWN_PERSON = "Någon utanför närvaron"


def validate_ballot(facts: MinutesFacts, place: int, ballot: BallotFacts) -> BallotFacts:
    """Validate a ballot and return it normalized for storing (rules K1, K10, K12, F14, F15).

    Raises:
        DomainError: as :func:`app.meetings.minutes.services.save_ballot` says.
    """
    is_election = ballot.kind is BallotKind.ELECTION
    cleaned = _clean_election_ballot(ballot) if is_election else _clean_question_ballot(facts.at(place), ballot)
    ineligible_names = [person.name for person in ballot_results.list_ineligible_voters(facts, place, cleaned)]
    if ineligible_names:
        raise DomainError("ballot.not_serving", name=join_words(ineligible_names))
    # Refuse votes by people of another meeting.
    if not {attendee_id for attendee_id, _ in cleaned.votes} <= {person.id for person in facts.attendees}:
        raise DomainError("ballot.not_serving", name=_UNKNOWN_PERSON)
    if cleaned.majority is not Majority.SIMPLE and not facts.charter.qualified_majorities.strip():
        raise DomainError("ballot.majority_not_in_charter", field="majority")  # rule F15
    if ballot_results.has_too_many_votes(facts, place, cleaned):
        raise DomainError("ballot.too_many", number=majorities.count_voters(facts, place, cleaned))
    if ballot_results.chair_abstains_at_tie(facts, place, cleaned):
        raise DomainError("ballot.chair_abstains")  # rule K1
    return _clean_tie_breakers(facts, place, cleaned)


def _clean_question_ballot(paragraph: ParagraphFacts, ballot: BallotFacts) -> BallotFacts:
    """Validate a yes/no ballot's question, and clear the fields it has no use for."""
    question = question_of(paragraph, ballot)
    if question is None:
        raise DomainError("question.unknown", field="sides")
    yes, no = ballot.yes_means.strip().rstrip("."), ballot.no_means.strip().rstrip(".")
    for name, text in (("yes_means", yes), ("no_means", no)):
        if not text and question == question_wording.POINT_OF_ORDER:
            raise DomainError("ballot.meaning_missing", field=name)
    cleaned = replace(ballot, yes_means=yes, no_means=no, candidates=(), lot_fell_on="")
    if ballot.secret:
        return replace(cleaned, votes=())
    votes = tuple(sorted(dict(ballot.votes).items()))
    return replace(cleaned, votes=votes, yes_count=None, no_count=None, abstain_count=None)


def _clean_election_ballot(ballot: BallotFacts) -> BallotFacts:
    """Refuse missing or duplicate candidates, and clear the fields of a yes/no ballot."""
    stripped = [CandidateFacts(candidate.name.strip(), candidate.votes) for candidate in ballot.candidates]
    candidates = tuple(candidate for candidate in stripped if candidate.name)
    names = {candidate.name.casefold() for candidate in candidates}
    if len(names) < len(candidates):
        raise DomainError("ballot.candidate_twice", field="candidates")
    if not candidates:
        raise DomainError("ballot.candidate_missing", field="candidates")
    return replace(
        ballot,
        yes_means="",
        no_means="",
        yes=None,
        no=None,
        majority=Majority.SIMPLE,
        votes=(),
        yes_count=None,
        no_count=None,
        abstain_count=ballot.abstain_count if ballot.secret else None,
        casting=None,
        candidates=candidates,
        lot_fell_on=ballot.lot_fell_on.strip(),
    )


def _clean_tie_breakers(facts: MinutesFacts, place: int, ballot: BallotFacts) -> BallotFacts:
    """Keep a casting vote and a lot only where the votes are equal (rule F14)."""
    outcome = ballot_results.compute_result(facts, place, ballot)
    if not outcome.tie:
        return replace(ballot, casting=None, lot_fell_on="")
    if ballot.lot_fell_on and ballot.lot_fell_on not in outcome.tied:
        raise DomainError("ballot.lot_outside", field="lot_fell_on", names=join_words(outcome.tied))
    return ballot


_LEADING_ATT = re.compile(r"^att\s+", re.IGNORECASE)


def _strip_att_and_period(text: str) -> str:
    """Strip a leading "att" and a final full stop, for use in the middle of a sentence."""
    return _LEADING_ATT.sub("", text.strip()).rstrip(".").strip()


def save_motion(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, motion: MotionFacts, version: int = 0
) -> models.Motion:
    """Create or update a motion; ``motion.id`` is 0 for a new one (rule K3).

    ``motion.text`` follows "yrkar att". A withdrawn one is kept and never printed.

    Raises:
        EditConflict: when somebody else changed it since ``version``.
        DomainError: ``motion.mover_missing`` or ``motion.mover_not_serving`` on ``movers``,
            ``motion.text_missing`` on ``text``; on ``parts``, ``target`` or ``until``;
            ``minutes.not_open``.
    """
    locked = lock_paragraph(session, meeting, paragraph_id)
    paragraph = locked.facts.at(locked.place)
    cleaned = _tidy_motion(paragraph, motion)
    _check_motion(locked.facts, locked.place, cleaned)
    _require_version_that_won(locked, cleaned)
    if cleaned.ruling and cleaned.kind is MotionKind.AMENDMENT and not (paragraph.proposal or paragraph.draft.ruling):
        standing = cite_standing_decision(session, db.require(paragraph.case_id))
        cleaned = replace(cleaned, ruling=replace(cleaned.ruling, replaces=standing))
    if cleaned.ending:
        requested_ending = cleaned.ending
        if requested_ending.until is not None and requested_ending.until <= meeting.held_on:
            raise DomainError("outcome.day_passed", field="until", day=format_day(meeting.held_on))
        ending = make_ending(
            session, meeting, motions.POSTPONING[cleaned.kind], requested_ending.reason, requested_ending.until
        )
        cleaned = replace(cleaned, ending=ending if ending.reason or ending.until else None)

    def write(row: models.Motion) -> None:
        row.kind, row.text, row.withdrawn = cleaned.kind, cleaned.text, cleaned.withdrawn
        row.is_fallback = cleaned.is_fallback
        row.part_keys, row.target_id = list(cleaned.keys) or None, cleaned.target_id
        row.ruling = ruling_to_json(cleaned.ruling)
        row.ending = cleaned.ending.to_json() if cleaned.ending else None
        row.movers = [get_meeting_attendance(session, meeting, attendance_id) for attendance_id in cleaned.movers]

    return locked.save(session, actor, cleaned, version, write)


def _tidy_motion(paragraph: ParagraphFacts, motion: MotionFacts) -> MotionFacts:
    """Validate a motion's parts, target and ruling, and drop what its kind does not use.

    An amendment must name what it replaces, unless there is only one thing that it can replace.
    """
    kind, parts = motion.kind, paragraph.draft.parts
    target_id = motion.target_id if kind in motions.TAKES_SIDES else None
    names_parts = kind not in {MotionKind.APPROVAL, MotionKind.ADDITION} and target_id is None
    keys = motion.keys if names_parts else ()
    if not set(keys) <= parts.keys():
        raise DomainError("motion.parts_gone", field="parts")
    if kind is MotionKind.AMENDMENT and not keys and len(parts) > 1 and not motion.withdrawn:
        raise DomainError("motion.parts_missing", field="parts")
    keys = paragraph.draft.narrow(keys)
    other_ids = {other.id for other in paragraph.deliberation.motions if other.id != motion.id}
    if target_id not in {None, *other_ids}:
        raise DomainError("motion.target_gone", field="target")
    replaces_ruling = kind is MotionKind.AMENDMENT and motions.overlap(keys, [RULING_KEY])
    needs_ruling = RULING_KEY in parts and (replaces_ruling or (kind is MotionKind.REJECTION and RULING_KEY in keys))
    is_condition = kind is MotionKind.ADDITION and motion.ruling and motion.ruling.terms.keys() == {CONDITIONS}
    ruling = motion.ruling if replaces_ruling or is_condition else None
    if needs_ruling and ruling is None and not motion.withdrawn:
        code = "motion.verdict_missing" if kind is MotionKind.AMENDMENT else "motion.ruling_missing"
        raise DomainError(code, field="ruling_verdict")
    return replace(
        motion,
        text=_strip_att_and_period(motion.text),
        movers=tuple(sorted(set(motion.movers))),
        keys=keys,
        target_id=target_id,
        ruling=ruling,
        ending=motion.ending if kind in motions.POSTPONING else None,
    )


def _check_motion(facts: MinutesFacts, place: int, motion: MotionFacts) -> None:
    """Refuse a motion without movers or required text, or by someone who may not move."""
    if not motion.movers:
        raise DomainError("motion.mover_missing", field="movers")
    if motion.kind in motions.NEEDS_TEXT and not (motion.text or motion.ruling):
        raise DomainError("motion.text_missing", field="text")
    if not motion.withdrawn:
        possible_movers = motions.list_possible_movers(facts.table, place)
        _require_eligible("motion.mover_not_serving", "movers", facts, motion.movers, possible_movers)


def _require_version_that_won(locked: LockedParagraph, motion: MotionFacts) -> None:
    """Refuse to let an amendment that has won adopt another version of the matter than was voted on."""
    if motion.withdrawn or motion.ruling is None or motion.ruling.verdict is not Verdict.ADOPT:
        return
    standing = find_standing(locked.facts, locked.facts.at(locked.place))
    won = next((each.ruling for each in (*standing.replacing, *standing.put_out) if each.id == motion.id), None)
    if won and motion.kind is MotionKind.AMENDMENT and won.version != motion.ruling.version:
        raise DomainError("motion.matter_changed", field="ruling_verdict")


def _require_eligible(
    code: str, field: str, facts: MinutesFacts, attendee_ids: Iterable[int], eligible: Iterable[Attendee]
) -> None:
    """Raise a DomainError naming any of the attendees who are not eligible."""
    eligible_ids = {person.id for person in eligible}
    ineligible_ids = [attendee_id for attendee_id in attendee_ids if attendee_id not in eligible_ids]
    if ineligible_ids:
        raise DomainError(code, field=field, name=join_words(facts.names(ineligible_ids)) or _UNKNOWN_PERSON)


def save_proposition(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    proposition: PropositionFacts,
    version: int = 0,
) -> models.Proposition:
    """Create or update a proposition: the chair's question and finding (rule K3).

    Custom wording is optional except in a point of order: ``asked`` follows "ställer proposition
    på", ``found`` follows "finner att".

    Raises:
        EditConflict: when somebody else changed it since ``version``.
        DomainError: ``proposition.asked_missing`` on ``asked``, ``proposition.found_missing`` on
            ``found``, ``question.unknown`` on ``finding``; ``minutes.not_open``.
    """
    locked = lock_paragraph(session, meeting, paragraph_id)
    question_text, finding_text = (proposition.asked.strip().rstrip("."), _strip_att_and_period(proposition.found))
    question = question_of(locked.facts.at(locked.place), proposition)
    if question is None or proposition.winner is None or proposition.loser is None:
        raise DomainError("question.unknown", field="finding")
    winner, loser = proposition.winner, proposition.loser
    if not question_text and question == question_wording.POINT_OF_ORDER:
        raise DomainError("proposition.asked_missing", field="asked")
    if not finding_text and question == question_wording.POINT_OF_ORDER:
        raise DomainError("proposition.found_missing", field="found")

    def write(row: models.Proposition) -> None:
        if locked.happened.find(proposition.part, proposition.id) is None:
            locked.make_room(session, question)
        row.asked, row.found = question_text, finding_text
        row.winner_kind, row.winner_motion_id = winner.kind, winner.motion_id
        row.loser_kind, row.loser_motion_id = loser.kind, loser.motion_id

    return locked.save(session, actor, replace(proposition, asked=question_text, found=finding_text), version, write)


def save_ballot(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, ballot: BallotFacts, version: int = 0
) -> models.Ballot:
    """Create or update a ballot; saving the same twice changes nothing (F14, F15).

    Only those who serve at the § and take part in the decision have a vote, one each. A casting
    vote and a lot are kept only where the votes are equal; a ballot may wait for them.

    Raises:
        EditConflict: when somebody else changed it since ``version``.
        DomainError: ``question.unknown``, ``ballot.meaning_missing``,
            ``ballot.not_serving``, ``ballot.too_many``,
            ``ballot.chair_abstains`` (rule K1), ``ballot.candidate_twice``,
            ``ballot.lot_outside``, ``ballot.majority_not_in_charter`` on ``majority`` (rule F15);
            ``minutes.not_open``.
    """
    locked = lock_paragraph(session, meeting, paragraph_id)
    cleaned = validate_ballot(locked.facts, locked.place, ballot)

    def write(row: models.Ballot) -> None:
        if locked.happened.find(cleaned.part, cleaned.id) is None:
            row.put_before = locked.turn_of(cleaned)
        special_fields = {"id", "put_before", "votes", "candidates", "yes", "no"}
        for name in set(cleaned.__match_args__) - special_fields:
            setattr(row, name, getattr(cleaned, name))
        row.yes_kind, row.yes_motion_id = astuple(cleaned.yes) if cleaned.yes else (None, None)
        row.no_kind, row.no_motion_id = astuple(cleaned.no) if cleaned.no else (None, None)
        _write_votes(row, cleaned)
        _write_candidates(session, row, cleaned)

    return locked.save(session, actor, cleaned, version, write)


def _write_votes(row: models.Ballot, ballot: BallotFacts) -> None:
    """Replace a ballot's votes, reusing rows so that each voter has exactly one."""
    choices_by_id = dict(ballot.votes)
    for vote in list(row.votes):
        if vote.attendance_id in choices_by_id:
            vote.choice = choices_by_id.pop(vote.attendance_id)
        else:
            row.votes.remove(vote)
    for attendance_id, choice in choices_by_id.items():
        row.votes.append(models.Vote(attendance_id=attendance_id, choice=choice))


def _write_candidates(session: Session, row: models.Ballot, ballot: BallotFacts) -> None:
    new_candidates = [(candidate.name, candidate.votes) for candidate in ballot.candidates]
    if new_candidates == [(candidate.name, candidate.votes) for candidate in row.candidates]:
        return
    row.candidates = []
    session.flush()  # positions are unique: the old ones go first
    row.candidates = [
        models.Candidate(position=position, name=name, votes=votes)
        for position, (name, votes) in enumerate(new_candidates, start=1)
    ]


def set_not_taking_part(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, attendance_ids: Iterable[int]
) -> None:
    """Set who takes no part in a §'s decision, which is not the same as abstaining (rule K1).

    Raises:
        DomainError: ``deliberating.not_serving``, ``deliberating.has_voted`` or
            ``deliberating.has_dissented`` on ``people``; ``minutes.not_open``.
    """
    locked = lock_paragraph(session, meeting, paragraph_id)
    marked_ids = set(attendance_ids)
    deliberation = locked.happened
    if marked_ids == set(deliberation.not_taking_part):
        return
    added_ids = marked_ids - set(deliberation.not_taking_part)
    serving = locked.facts.table.servers(locked.place, "")
    _require_eligible("deliberating.not_serving", "people", locked.facts, added_ids, serving)
    on_substance = (ballot for ballot in deliberation.ballots if not majorities.is_about_postponing(ballot))
    voter_ids = {attendee_id for ballot in on_substance for attendee_id, _ in ballot.votes}
    dissenter_ids = {dissent.attendee_id for dissent in deliberation.dissents}
    dissenter_ids -= reservations.list_beaten_postponers(locked.facts, locked.place)
    _refuse_if_any("deliberating.has_voted", locked.facts, marked_ids & voter_ids)
    _refuse_if_any("deliberating.has_dissented", locked.facts, marked_ids & dissenter_ids)
    session.execute(delete(models.NonParticipation).where(models.NonParticipation.paragraph_id == paragraph_id))
    session.expire_all()
    for attendee_id in sorted(marked_ids):
        session.add(models.NonParticipation(paragraph_id=paragraph_id, attendance_id=attendee_id))
    locked.note(session, actor, "not_taking_part", "ändrade vilka som inte deltar i beslutet")


def _refuse_if_any(code: str, facts: MinutesFacts, attendee_ids: set[int]) -> None:
    if names := facts.names(attendee_ids):
        raise DomainError(code, field="people", name=join_words(names))


def save_dissent(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    dissent: DissentFacts,
    version: int = 0,
) -> models.Dissent:
    """Create or update a dissent (rule K2, KL 4:27).

    Only by one who took part in the decision; the motivation may come later, as long as the minutes are written.

    Raises:
        EditConflict: when somebody else changed it since ``version``.
        DomainError: ``dissent.not_taking_part`` or ``dissent.twice`` on ``person``; ``minutes.not_open``.
    """
    locked = lock_paragraph(session, meeting, paragraph_id)
    cleaned = replace(dissent, motivation=dissent.motivation.strip())
    _check_dissent(locked, cleaned)

    def write(row: models.Dissent) -> None:
        row.attendance_id, row.motion_id = cleaned.attendee_id, cleaned.motion_id
        row.is_for_proposal = cleaned.is_for_proposal and cleaned.motion_id is None
        row.motivation = cleaned.motivation

    return locked.save(session, actor, cleaned, version, write)


def _check_dissent(locked: LockedParagraph, dissent: DissentFacts) -> None:
    """Refuse an ineligible or duplicate dissent, or one for a removed motion."""
    facts, deliberation = locked.facts, locked.happened
    possible_dissenters = reservations.list_possible_dissenters(facts, locked.place)
    _require_eligible("dissent.not_taking_part", "person", facts, [dissent.attendee_id], possible_dissenters)
    if any(other.attendee_id == dissent.attendee_id and other.id != dissent.id for other in deliberation.dissents):
        raise DomainError("dissent.twice", field="person")
    if dissent.motion_id not in {None, *(motion.id for motion in deliberation.motions)}:
        raise DomainError("dissent.motion_gone", field="motion")


def save_statement(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    statement: StatementFacts,
    version: int = 0,
) -> models.Statement:
    """Create or update a särskilt yttrande or a note for the minutes.

    Raises:
        EditConflict: when somebody else changed it since ``version``.
        DomainError: ``statement.text_missing`` on ``text``; ``minutes.not_open``.
    """
    locked = lock_paragraph(session, meeting, paragraph_id)
    cleaned = replace(statement, text=statement.text.strip())
    if not cleaned.text:
        raise DomainError("statement.text_missing", field="text")
    if cleaned.attendee_id is not None:
        get_meeting_attendance(session, meeting, cleaned.attendee_id)

    def write(row: models.Statement) -> None:
        row.kind, row.text, row.attendance_id = cleaned.kind, cleaned.text, cleaned.attendee_id

    return locked.save(session, actor, cleaned, version, write)


def remove_from_paragraph(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, part: ActKind, row_id: int
) -> None:
    """Remove a motion, proposition, ballot, dissent or statement, if it still exists.

    Its wording is kept in the audit log (rule O4). A dissent in favour of a removed motion remains,
    without the link.

    Raises:
        DomainError: ``motion.in_question``.
    """
    locked = lock_paragraph(session, meeting, paragraph_id)
    if locked.happened.find(part, row_id) is None:
        return
    if part is ActKind.MOTION:
        if row_id in _referenced_motions(locked.happened):
            raise DomainError("motion.in_question")
        favours_motion = models.Dissent.motion_id == row_id
        session.execute(update(models.Dissent).where(favours_motion).values(motion_id=None))
    locked.remove_act(session, actor, part, row_id)


def _referenced_motions(deliberation: Deliberation) -> set[int | None]:
    """Return the ids of the motions that a proposition, ballot or other motion refers to."""
    sides = [side for proposition in deliberation.propositions for side in (proposition.winner, proposition.loser)]
    sides += [side for ballot in deliberation.ballots for side in (ballot.yes, ballot.no)]
    targets = {motion.target_id for motion in deliberation.motions}
    return targets | {side.motion_id for side in sides if side}


def move_in_paragraph(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, part: ActKind, row_id: int, step: int
) -> None:
    """Move a motion, question, ballot or statement ``step`` places, as far as it goes."""
    locked = lock_paragraph(session, meeting, paragraph_id)
    locked.move_act(session, actor, part, row_id, step)
