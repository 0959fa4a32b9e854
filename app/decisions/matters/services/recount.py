"""A second count of a §'s questions, from their stored rows. Pure.

The minutes compute the winner when they write the decision. The audit must not trust that
computation, so nothing here shares code with it; an import contract sees to that.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from app.association.register.domain.rulings import MatterRuling, Verdict
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.facts import BallotFacts, MinutesFacts, MotionFacts, Option, ParagraphFacts
from app.meetings.minutes.domain.terms import BallotKind, ChangeKind, Choice, Majority, MotionKind, OptionKind

PROPOSAL, REJECTION = Option(OptionKind.PROPOSAL), Option(OptionKind.REJECTION)
_POINT_OF_ORDER = {OptionKind.ORDER_FOR, OptionKind.ORDER_AGAINST}
_POSTPONING = {MotionKind.TABLING, MotionKind.REFERRAL_BACK}
_SHARES = {Majority.TWO_THIRDS: (2, 3), Majority.THREE_QUARTERS: (3, 4), Majority.UNANIMOUS: (1, 1)}
_WORDS = {"reasons", "conditions"}


class Result(NamedTuple):
    winner: Option
    loser: Option
    is_counted: bool = False


class _Contest:
    """The wins and losses of the options that compete for one part of a decision."""

    def __init__(self) -> None:
        self.losses: dict[Option, set[Option]] = {PROPOSAL: set()}
        self.has_won_last: dict[Option, bool] = {}
        self.has_rejection_lost = False
        self.beat_proposal: set[Option] = set()

    def win(self, winner: Option) -> None:
        self.losses.setdefault(winner, set())
        self.has_won_last[winner] = True

    def lose(self, loser: Option, winner: Option) -> None:
        self.losses.setdefault(loser, set()).add(winner)
        self.has_won_last[loser] = False
        self.beat_proposal.discard(loser)

    def restore_proposal(self) -> None:
        self.losses[PROPOSAL].clear()
        self.has_won_last[PROPOSAL] = True

    def _is_rejected(self, option: Option) -> bool:
        return REJECTION in self.losses[option] and not (self.has_rejection_lost or option in self.beat_proposal)

    def list_unbeaten(self) -> list[Option]:
        return [option for option, losses in self.losses.items() if not losses]

    def list_standing(self) -> list[Option]:
        """List what has never lost, or has won since and lost only to what was beaten in turn."""
        unbeaten = self.list_unbeaten()
        standing = [
            option
            for option, losses in self.losses.items()
            if not losses
            or (self.has_won_last[option] and losses.isdisjoint(unbeaten) and not self._is_rejected(option))
        ]
        is_replaced = PROPOSAL not in self.has_won_last and set(unbeaten) - {PROPOSAL}
        return [option for option in standing if not (is_replaced and option == PROPOSAL)]


@dataclass(frozen=True, slots=True)
class Recount:
    """The last result of each question at a §, in order, and what is wrong with the rows."""

    paragraph: ParagraphFacts
    results: tuple[Result, ...]
    has_unknown_option: bool
    has_defied_ballot: bool

    def find_motion(self, option: Option | None) -> MotionFacts | None:
        moved = self.paragraph.deliberation.motions
        return next((motion for motion in moved if option and motion.id == option.motion_id), None)

    def list_carried(self, *kinds: MotionKind) -> list[MotionFacts]:
        """List the motions of these kinds that won the last question that they were in."""
        has_won = {side: side == result.winner for result in self.results for side in (result.winner, result.loser)}
        motions = (self.find_motion(side) for side, won in has_won.items() if won)
        return [motion for motion in motions if motion and motion.kind in kinds]

    def is_postponed(self, key: int) -> bool:
        """Tell whether a part was tabled or referred back, on a motion or by common consent."""
        stated = self.paragraph.draft.postponements
        return any(_covers(keys, key) for keys in (*(each.keys for each in stated), *self._list_postponed_keys()))

    def count_postponements(self) -> int:
        """Count what must return to a later meeting; motions may overlap, and so count as one."""
        stated, moved = [each.keys for each in self.paragraph.draft.postponements], self._list_postponed_keys()
        return 1 if () in (*stated, *moved) else len(stated) + bool(moved)

    def _list_postponed_keys(self) -> list[tuple[int, ...]]:
        return [motion.keys for motion in self.list_carried(*_POSTPONING)]

    def _competes(self, option: Option | None, key: int) -> bool:
        motion = self.find_motion(option)
        return (
            motion is not None
            and motion.kind in {MotionKind.AMENDMENT, MotionKind.REJECTION}
            and _covers(motion.keys, key)
        )

    def list_standing(self, key: int) -> list[Option]:
        """List the options on one part that have not fallen.

        There is usually one. An odd order of questions can leave several, or none.
        """
        fatal = set() if key == RULING_KEY else self._follow(RULING_KEY, set())[1]
        return self._follow(key, fatal)[0]

    def _follow(self, key: int, fatal: set[Result]) -> tuple[list[Option], set[Result]]:
        """Return what stands on a part, and the results that rejected what stood there.

        ``fatal`` are those of the ruling, with which the whole matter falls.
        """
        contest, is_rejected, rejections = _Contest(), False, set()
        amended: set[Option] = set()  # motions that beat the proposal on other parts, and leave this one as it is
        has_fallen = False  # the matter is rejected, and nothing has been approved since
        is_revived = False  # another part was amended after this one fell
        for result in self.results:
            winner, loser, _ = result
            if has_fallen and self._is_rival(winner) and self._is_rival(loser):
                continue  # it only chose the counter-proposal
            has_fallen &= not self._is_rival(winner)
            is_elsewhere = self._is_rival(winner) and not self._competes(winner, key)
            if {winner, loser} == {PROPOSAL, REJECTION}:
                if has_fallen and winner == PROPOSAL:
                    contest.restore_proposal()
                is_rejected = has_fallen = winner == REJECTION
                is_revived = False
                _put_main_question(contest, is_rejected=is_rejected)
            elif self._competes(winner, key) or self._competes(loser, key):
                had_replaced = loser in contest.list_standing() and bool(contest.losses[PROPOSAL])
                is_rejected |= winner == REJECTION and had_replaced
                if loser in amended:
                    contest.lose(PROPOSAL, winner)
                if winner == PROPOSAL and had_replaced:
                    contest.losses[PROPOSAL].discard(REJECTION)
                self._put_motion(contest, winner, loser, key)
                if winner == REJECTION and had_replaced and not contest.list_standing():
                    rejections.add(result)
            else:
                is_revived |= is_elsewhere and (is_rejected or winner in amended)
            has_fallen |= result in (rejections if key == RULING_KEY else fatal)
            if is_elsewhere:
                self._displace(contest, winner)
                amended.update([winner] if loser == PROPOSAL else ())
        return [*(contest.list_standing() or [PROPOSAL] * is_revived), *[REJECTION] * is_rejected], rejections

    def _put_motion(self, contest: _Contest, winner: Option, loser: Option, key: int) -> None:
        if winner != REJECTION:  # a motion about other parts leaves this one as proposed
            winner = winner if self._competes(winner, key) else PROPOSAL
            contest.win(winner)
        if loser == PROPOSAL or self._competes(loser, key):
            contest.lose(loser, winner)
        if loser == PROPOSAL:
            contest.beat_proposal.add(winner)
        contest.has_rejection_lost |= loser == REJECTION

    def _displace(self, contest: _Contest, winner: Option) -> None:
        """Let a motion about other parts put out the amendments that cover those parts too."""
        won = self.find_motion(winner)
        if won is None or any(result.loser == winner for result in self.results):
            return
        for option in contest.list_standing():
            motion = self.find_motion(option)
            if motion and any(_covers(motion.keys, key) for key in won.keys):
                contest.lose(option, PROPOSAL)

    def _is_rival(self, option: Option) -> bool:
        return any(self._competes(option, key) for key in self.paragraph.draft.parts)

    @property
    def has_proposal_won(self) -> bool:
        """Whether the proposed ruling has won a question. If not, common consent may change it."""
        return any(
            winner == PROPOSAL and (loser == REJECTION or self._competes(loser, RULING_KEY))
            for winner, loser, _ in self.results
        )

    @property
    def is_only_rejected(self) -> bool:
        """Whether the proposal fell, and no motion stands in its place."""
        return set(self.list_standing(RULING_KEY)) == {REJECTION}

    def describe_conflict(self, ruling: MatterRuling) -> str:
        """Say in a sentence how a ruling goes against the questions, or return ""."""
        if any(_covers(keys, RULING_KEY) for keys in self._list_postponed_keys()):
            return "" if ruling.verdict.postpones else "Ärendet skulle inte avgöras, men beslutet avgör det."
        if ruling.verdict.postpones and self.is_postponed(RULING_KEY):
            return ""
        conflicts = [self._compare(ruling, option) for option in self.list_standing(RULING_KEY)]
        proposed = self.paragraph.proposed_ruling or ruling
        if not conflicts and ruling.verdict is proposed.verdict is Verdict.ADOPT:
            return "Både förslaget och yrkandena föll, men beslutet är ett bifall."
        return conflicts[-1] if conflicts and all(conflicts) else ""

    def _compare(self, ruling: MatterRuling, option: Option) -> str:
        proposed = self.paragraph.proposed_ruling or self.paragraph.draft.ruling
        if motion := self.find_motion(option):
            follows = motion.ruling is None or _follows(ruling, motion.ruling)
            return "" if follows else "Ett yrkande vann, men beslutet är ett annat än yrkandet."
        if proposed is None:
            return ""
        if option == REJECTION:
            return "Förslaget föll, men beslutet har samma utgång." if ruling.verdict is proposed.verdict else ""
        follows = not self.has_proposal_won or _follows(ruling, proposed)
        return "" if follows else "Förslaget vann, men beslutet är ett annat än förslaget."

    def has_vanished_winner(self) -> bool:
        """Tell whether a motion was approved and never lost, and gave way to a later one all the same."""
        beaten = {result.loser for result in self.results}
        approved = {winner for winner, loser, _ in self.results if loser in {PROPOSAL, REJECTION}} - beaten
        last_wins = {result.winner: turn for turn, result in enumerate(self.results) if result.winner not in beaten}
        keys = [key for key in self.paragraph.draft.parts if not self.is_postponed(key)]
        for option in approved:
            later = self.results[last_wins[option] + 1 :]
            if any((winner, loser) == (REJECTION, PROPOSAL) for winner, loser, _ in later):
                continue
            rivals = [result.winner for result in later if result.winner not in beaten]
            is_replaced = any(self._competes(option, key) and self._competes(r, key) for r in rivals for key in keys)
            if is_replaced and not self._is_in_ruling(option):
                return True
        return False

    def _is_in_ruling(self, option: Option) -> bool:
        motion, ruling = self.find_motion(option), self.paragraph.ruling
        if motion is None or motion.ruling is None or ruling is None or ruling.verdict is not motion.ruling.verdict:
            return False
        terms = motion.ruling.terms
        return all(ruling.terms.get(name) == terms[name] for name in terms.keys() - _WORDS)

    def list_fallen_clauses(self) -> Iterator[str]:
        """Yield the proposed att-satser that fell, and that the decision has all the same."""
        paragraph = self.paragraph
        written = Counter(clause.text for clause in paragraph.draft.clauses)
        moved = " ".join(motion.text for motion in paragraph.deliberation.motions)
        for key, text in paragraph.draft.parts.items():
            is_kept = written[text] == 1 and text in paragraph.clauses and text not in moved
            if key != RULING_KEY and is_kept and PROPOSAL not in self.list_standing(key):
                yield text


def _put_main_question(contest: _Contest, *, is_rejected: bool) -> None:
    """Put approval against rejection. It is about whatever stands, and else about the proposal."""
    if is_rejected:
        for option in {PROPOSAL, *contest.list_standing()}:
            contest.lose(option, REJECTION)
        return
    is_open, standing = set(contest.list_unbeaten()) <= {PROPOSAL}, contest.list_standing()
    contest.has_rejection_lost = True
    if is_open:
        contest.restore_proposal()
        for option in standing:
            contest.losses[option].clear()


def _covers(keys: Sequence[int], key: int) -> bool:
    return not keys or key in keys


def list_conditions(ruling: MatterRuling) -> list[str]:
    return str(ruling.terms.get("conditions") or "").splitlines()


def has_same_figures(ruling: MatterRuling, other: MatterRuling) -> bool:
    """Tell whether two rulings have the same verdict, amounts and dates."""
    names = {*ruling.terms, *other.terms} - _WORDS
    return ruling.verdict is other.verdict and all(
        (ruling.terms.get(name) or None) == (other.terms.get(name) or None) for name in names
    )


def has_same_substance(ruling: MatterRuling, other: MatterRuling) -> bool:
    """Tell whether two rulings differ in no more than their reasons and their wording."""
    return has_same_figures(ruling, other) and list_conditions(ruling) == list_conditions(other)


def _follows(ruling: MatterRuling, winner: MatterRuling) -> bool:
    """Tell whether a ruling is the winner; additions may have given it more conditions."""
    return has_same_figures(ruling, winner) and len(list_conditions(ruling)) >= len(list_conditions(winner))


def recount(facts: MinutesFacts, paragraph: ParagraphFacts) -> Recount:
    """Count a §'s ballots again, and keep the last result of each question."""
    printed = {None, *(motion.id for motion in paragraph.deliberation.motions if not motion.withdrawn)}
    results: dict[frozenset[Option], Result] = {}
    has_unknown_option = has_defied_ballot = False
    for act in paragraph.deliberation.in_turn:
        if isinstance(act, BallotFacts) and act.kind is BallotKind.ELECTION:
            continue
        first, second = (act.yes, act.no) if isinstance(act, BallotFacts) else (act.winner, act.loser)
        if first is None or second is None or not {first.motion_id, second.motion_id} <= printed:
            has_unknown_option = True
            continue
        is_counted = isinstance(act, BallotFacts)
        first_won = _has_yes_won(facts, paragraph, act) if isinstance(act, BallotFacts) else True
        if first_won is None or first.kind in _POINT_OF_ORDER:
            continue
        result = Result(first, second, is_counted) if first_won else Result(second, first, is_counted)
        earlier = results.get(question := frozenset((first, second)))
        if earlier and earlier.is_counted and not is_counted:
            has_defied_ballot |= earlier.winner != result.winner
            continue
        results.pop(question, None)
        results[question] = result
    return Recount(paragraph, tuple(results.values()), has_unknown_option, has_defied_ballot)


def _has_yes_won(facts: MinutesFacts, paragraph: ParagraphFacts, ballot: BallotFacts) -> bool | None:
    """Count a ballot; None if nobody voted, or if a tie lacks its casting vote."""
    choices = Counter(choice for _, choice in ballot.votes)
    yes, no, abstaining = choices[Choice.YES], choices[Choice.NO], choices[Choice.ABSTAINS]
    if ballot.secret:
        yes, no, abstaining = ballot.yes_count or 0, ballot.no_count or 0, ballot.abstain_count or 0
    if not (yes or no or abstaining):
        return None
    if ballot.majority in _SHARES:
        part, whole = _SHARES[ballot.majority]
        return yes > 0 and yes * whole >= _count_voters(facts, paragraph, ballot.question) * part
    if yes != no:
        return yes > no
    return None if ballot.casting is None else ballot.casting is Choice.YES


def _count_voters(facts: MinutesFacts, paragraph: ParagraphFacts, question: str) -> int:
    aside = (ChangeKind.ASIDE, paragraph.place, question)
    return sum(
        service.person.id not in paragraph.deliberation.not_taking_part
        and all((change.kind, change.first, change.question) != aside for change in service.person.changes)
        for service in facts.table.serving(paragraph.place, question)
    )
