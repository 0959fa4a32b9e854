"""Checks that stop a decision from being locked, shared by both locks (rule DEC). Pure."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from app.association.register.domain.amounts import describe_other_amounts
from app.association.register.domain.rulings import CONDITIONS, MatterRuling, Verdict
from app.kernel.text.sensitive_content import ERASED_TEXT
from app.kernel.text.swedish import capfirst, join_words
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY, Postponement
from app.meetings.minutes.domain.decision.decision_result import Decision
from app.meetings.minutes.domain.decision.standard_clauses import UNDECIDED
from app.meetings.minutes.domain.facts import (
    ActFacts,
    BallotFacts,
    MinutesFacts,
    MotionFacts,
    ParagraphFacts,
    cached_by_paragraph,
)
from app.meetings.minutes.domain.terms import ClauseSource, MotionKind, Outcome, Problem
from app.meetings.minutes.domain.voting import motions, question_results, question_wording
from app.meetings.minutes.domain.voting.question_results import Answer
from app.meetings.minutes.domain.voting.question_wording import MAIN_QUESTION, PROPOSAL, TODAY, Question

VERDICT_FIELD = "ruling_verdict"
CONFIRM_FIELD = "bekrafta"
PROPOSAL_FELL = "förslaget föll. Ange vad som beslutades i stället."
KEEPS_DECISION = "Ändrar inte beslutet"
# Never reword this. Signed §§ store it, and the audit knows their answer by it: with other words, each of
# them would get a finding, which holds back its payments. New wording needs a constant of its own beside this one.
DECIDES_NOTHING = "Paragrafen varken avgör eller ändrar beslutet om"
OPEN_PARTS = (StandingPart.NONE, StandingPart.OTHER_QUESTIONS)  # where any matter may come up
_CHANGES_NOTHING = "Texten ändrar inte beslutet"
_ENTER_IN_FIELDS = "Ange det i så fall i beslutets fält."
_MARK_CONDITION = "kryssa för ”Tillägget är ett villkor” i yrkandet"


@dataclass(frozen=True, slots=True)
class ConfirmationQuery:
    """A question to the secretary about text that the program cannot read."""

    question: str
    statement: str  # what confirming it says; the signers read this
    button: str  # the statement in short
    upholds: bool = False
    wording_statement: str = ""  # the other answer, for a document whose wording the text may change


def find_confirmation_query(
    paragraph: ParagraphFacts, decision: Decision, matter: str = "", *, is_decided: bool = False, advice: str = ""
) -> ConfirmationQuery | None:
    """Return what the secretary must confirm before locking, if anything.

    ``matter`` is the title of the matter that the § may affect, and ``is_decided`` says that its decision stands.
    ``advice`` says how to decide the matter, if the § has no fields for it.
    """
    query = _find_query_on_words(paragraph, decision, matter, is_decided=is_decided, advice=advice)
    if not any(ERASED_TEXT in text for text in decision.texts):
        return query
    question = f"En att-sats innehåller ”{ERASED_TEXT}”. Framgår det ändå vad som beslutades? Skriv annars om den."
    statement = "Beslutet framgår trots att text i en att-sats är gallrad"
    if query is None:
        return ConfirmationQuery(question, statement, "Beslutet framgår ändå")
    both = query.statement if query.upholds else f"{statement}. {query.statement}"  # what upholds is printed
    return replace(query, question=f"{question} {query.question}", statement=both)


def _find_query_on_words(
    paragraph: ParagraphFacts, decision: Decision, matter: str, *, is_decided: bool, advice: str
) -> ConfirmationQuery | None:
    if is_decided:
        return ConfirmationQuery(
            f"Förslaget föll. Ändrades det tidigare beslutet om {matter} på något annat sätt? Anteckna det i så fall "
            "som ett ändringsyrkande som vann, med ändringen i yrkandets fält. Enbart text får ingen verkan.",
            f"Det tidigare beslutet om {matter} står fast",
            "Det tidigare beslutet står fast",
            upholds=True,
        )
    if matter and decision.unprinted_motions and decision.ruling:
        words = join_words(f"”{motion.text}”" for motion in decision.unprinted_motions)
        subject = "yrkandets egna ord" if len(decision.unprinted_motions) == 1 else "yrkandenas egna ord"
        also = " och de fritt skrivna att-satserna" if decision.has_free_text else ""
        return ConfirmationQuery(
            f"{_point_out_amounts(decision)}Säger {subject}, {words},{also} något annat än beslutet "
            f"om belopp, villkor eller utgång för {matter}? {_advise_on_words(paragraph, decision)}",
            f"{capfirst(subject)}{also} ändrar inte belopp, villkor eller utgång i beslutet",
            _CHANGES_NOTHING,
        )
    if matter and decision.has_free_text and decision.ruling:
        return ConfirmationQuery(
            f"{_point_out_amounts(decision)}Ändrar någon av de fritt skrivna att-satserna belopp, villkor eller "
            f"utgång för {matter}? {_advise_on_words(paragraph, decision)}",
            "De fritt skrivna att-satserna ändrar inte belopp, villkor eller utgång",
            _CHANGES_NOTHING,
        )
    if matter and decision.has_own_words:
        return ConfirmationQuery(
            f"Avgör eller ändrar paragrafen beslutet om {matter}? {advice or _ENTER_IN_FIELDS} "
            "Enbart text får ingen verkan.",
            f"{DECIDES_NOTHING} {matter}",
            "Paragrafen avgör inte ärendet",
        )
    return _find_query_on_votes(paragraph, decision)


def _find_query_on_votes(paragraph: ParagraphFacts, decision: Decision) -> ConfirmationQuery | None:
    if any(ballot.candidates for ballot in paragraph.deliberation.ballots):
        return ConfirmationQuery(
            "Utser beslutet den som vann omröstningen?",
            "Beslutet utser den som vann omröstningen",
            "Beslutet utser den som vann",
        )
    if decision.standing.answers and _has_own_text(paragraph, decision):
        return ConfirmationQuery(
            "Att-satserna är skrivna eller ändrade för hand. Följer de propositionen och omröstningen?",
            "Att-satserna följer propositionen och omröstningen",
            "Att-satserna följer propositionen",
        )
    return None


def has_fallen_without_ruling(decision: Decision) -> bool:
    """Return whether a proposed ruling was rejected, and none has been entered in its place."""
    return decision.has_ruling_part and decision.standing.rejected and not (decision.ruling or decision.ruling_motion)


def _point_out_amounts(decision: Decision) -> str:
    """Return a leading sentence with both figures, if the words name another amount than the ruling."""
    sentence = describe_other_amounts(decision.own_words, decision.ruling) if decision.ruling else ""
    return sentence and f"{sentence} "


def _advise_on_words(paragraph: ParagraphFacts, decision: Decision) -> str:
    """Say where a change that is only in words belongs, so that the lock accepts it there."""
    if any(not motion.ruling for motion in decision.standing.additions):
        has_conditions = decision.ruling is not None and CONDITIONS in decision.ruling.terms
        condition = f"Är ett tillägg ett villkor, {_MARK_CONDITION}. " if has_conditions else ""
        return f"{condition}Annat som ändras antecknar du som ett ändringsyrkande som vann, med ändringen i dess fält."
    if decision.ruling_motion:
        return "För i så fall in ändringen i fälten i det yrkande som vann."
    if decision.standing.rejected or not (decision.unprinted_motions or has_proposal_won(paragraph, decision)):
        return "För i så fall in ändringen i beslutets fält."
    return "Anteckna den i så fall som ett ändringsyrkande som vann, med ändringen i yrkandets fält."


def _has_own_text(paragraph: ParagraphFacts, decision: Decision) -> bool:
    """Return whether the secretary has added to the proposal, changed it or removed from it."""
    ruling = paragraph.proposed_ruling
    proposed = set(paragraph.proposal[len(ruling.clauses) if ruling else 0 :])
    free_texts = {clause.text for clause in decision.clauses if clause.source is ClauseSource.FREE}
    draft_texts = {clause.text for clause in paragraph.draft.clauses}
    return bool(free_texts - proposed) or (not decision.replaces_all and bool(proposed - draft_texts))


def is_confirmed(paragraph: ParagraphFacts, decision: Decision, query: ConfirmationQuery) -> bool:
    """Return whether the stored confirmation is of this very decision and query."""
    answer = paragraph.draft.confirmation
    if answer is None or (answer.digest, answer.upholds) != (decision.digest, query.upholds):
        return False
    return answer.statement in {query.statement, query.wording_statement}


def confirmation_problems(paragraph: ParagraphFacts, decision: Decision, matter: str = "") -> Iterator[Problem]:
    """Yield a problem if the secretary has yet to confirm free text or an election."""
    query = find_confirmation_query(paragraph, decision, matter)
    if query and not is_confirmed(paragraph, decision, query):
        yield build_unconfirmed_problem(paragraph, query)


def build_unconfirmed_problem(paragraph: ParagraphFacts, query: ConfirmationQuery) -> Problem:
    sentence = f"en fråga om beslutet är obesvarad. {query.question}"
    return replace(paragraph.problem("unconfirmed", sentence), field=CONFIRM_FIELD)


def with_wording_answer(query: ConfirmationQuery, decision: Decision, document: str) -> ConfirmationQuery:
    """Ask about text beside an adopted document, whose wording no field can change."""
    is_adopted = decision.ruling is not None and decision.ruling.verdict is Verdict.ADOPT
    if not is_adopted or query.button != _CHANGES_NOTHING or any(ERASED_TEXT in text for text in decision.texts):
        return query
    return replace(
        query,
        question=f"Ändrar den fritt skrivna texten något i {document}? Utgången och dagen ändras bara i fälten.",
        wording_statement=f"Den fritt skrivna texten ändrar lydelsen i {document}, men inte utgången eller dagen",
    )


def decision_problems(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Yield where a §'s decision does not follow from its questions; skip a locked §."""
    if paragraph.immediate_version is None:
        yield from _list_decision_problems(facts, paragraph)


@cached_by_paragraph
def _list_decision_problems(facts: MinutesFacts, paragraph: ParagraphFacts) -> tuple[Problem, ...]:
    return tuple(_find_decision_problems(facts, paragraph))


def _find_decision_problems(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    decision = compute_decision(facts, paragraph)
    stored = (paragraph.clauses, paragraph.ruling)
    if paragraph.stored_draft and stored != (decision.texts, decision.ruling):
        sentence = "beslutet följer inte längre omröstningen. Öppna paragrafen och spara den."
        yield replace(paragraph.problem("decision_outdated", sentence), field="clauses")
    if any(postponement.text_only for postponement in decision.postponements):
        sentence = "det framgår inte vad som bordläggs eller återremitteras. Ange utfallet igen."
        yield paragraph.problem("outcome_not_said", sentence)
    yield from _question_problems(facts, paragraph)
    if answer := question_results.find_contradiction(paragraph, decision.standing):
        sentence = (
            "propositionerna och omröstningarna motsäger varandra, så det framgår inte vad som vann. "
            "Rätta den fråga som är fel, eller ta bort den."
        )
        yield _problem_at_act(paragraph, answer.act, "answers_in_circle", sentence)
        return  # the other checks depend on who won
    yield from _motion_problems(facts, paragraph, decision)
    yield from _outcome_conflicts(facts, paragraph, decision)
    yield from _ruling_conflicts(paragraph, decision)
    yield from _pending_problems(facts, paragraph, decision)


def _problem_at_act(paragraph: ParagraphFacts, act: ActFacts, code: str, sentence: str) -> Problem:
    return replace(paragraph.problem(code, sentence), act=(act.part, act.id))


def _question_problems(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Report a proposition or ballot with no known question, or that defies a ballot."""
    winners_by_question = {}
    for act in paragraph.deliberation.in_turn:
        is_ballot = isinstance(act, BallotFacts)
        if isinstance(act, BallotFacts) and act.candidates:
            continue
        question = question_results.question_of(paragraph, act)
        winner = question_results.find_winner(facts, paragraph, act)
        if question is None:
            act_name = "en omröstning" if is_ballot else "en proposition"
            sentence = (
                f"{act_name} gäller inget av det som föreslås eller yrkas. Välj vad den gäller, eller ta bort den."
            )
            yield _problem_at_act(paragraph, act, "question_unknown", sentence)
        elif is_ballot and winner:
            winners_by_question[question] = winner
        elif question != question_wording.POINT_OF_ORDER and winner not in {
            None,
            winners_by_question.get(question, winner),
        }:
            sentence = (
                "efter omröstningen finner ordföranden något annat än omröstningens resultat. "
                "Rätta propositionen, eller flytta den före omröstningen."
            )
            yield _problem_at_act(paragraph, act, "ballot_against", sentence)


def _motion_problems(facts: MinutesFacts, paragraph: ParagraphFacts, decision: Decision) -> Iterator[Problem]:
    """Report motions whose target is gone, and winning amendments whose fields change nothing."""
    parts, standing = paragraph.draft.parts, paragraph.deliberation.active_motions
    for motion in standing:
        name = motions.name_motion(facts, paragraph, motion)
        has_target = motion.target_id in {None, *(other.id for other in standing)}
        if not has_target or not set(motion.keys) <= parts.keys():
            sentence = f"{name} gäller något som inte finns kvar. Ange vad yrkandet gäller."
            yield _problem_at_act(paragraph, motion, "motion_without_parts", sentence)
        elif motion in decision.standing.replacing and _lacks_ruling(paragraph, motion):
            sentence = f"{name} vann, men anger inte belopp och utgång. Fyll i dem i yrkandet."
            yield _problem_at_act(paragraph, motion, "motion_without_ruling", sentence)
        elif motion in decision.standing.replacing and _changes_nothing(paragraph, motion):
            sentence = (
                f"{name} vann, men dess fält säger detsamma som förslaget. För in ändringen i fälten. "
                f"Gäller den något som saknar fält, {_advise_on_change_without_field(motion)}"
            )
            yield _problem_at_act(paragraph, motion, "motion_changes_nothing", sentence)


def _advise_on_change_without_field(motion: MotionFacts) -> str:
    """Say how the change reaches the decision, and the proposition or the votes are kept."""
    if motion.ruling and CONDITIONS in motion.ruling.terms:
        return "skriv den under Villkor i yrkandet."
    return (
        "gör om yrkandet till ett tillägg. Öppna sedan propositionen eller omröstningen och välj att den gäller "
        "tillägget. Rösterna står kvar."
    )


def _changes_nothing(paragraph: ParagraphFacts, motion: MotionFacts) -> bool:
    proposed = paragraph.proposed_ruling or paragraph.draft.ruling
    return motion.ruling is not None and motion.ruling.has_same_effect(proposed)


def _lacks_ruling(paragraph: ParagraphFacts, motion: MotionFacts) -> bool:
    replaces_ruling = motions.overlap(motion.keys, [RULING_KEY])
    return paragraph.draft.ruling is not None and replaces_ruling and motion.ruling is None


def _outcome_conflicts(facts: MinutesFacts, paragraph: ParagraphFacts, decision: Decision) -> Iterator[Problem]:
    """Refuse a § that both postpones something and settles it."""
    draft, answers = paragraph.draft, decision.standing.answers
    stated = [postponement for postponement in draft.postponements if not postponement.text_only]
    sets_aside = draft.outcome in UNDECIDED or (
        draft.ruling is not None and draft.outcome in {Outcome.NOTED, Outcome.FILED}
    )
    if (sets_aside and answers) or any(
        _contradicts(paragraph, answer, postponement) for postponement in stated for answer in answers
    ):
        sentence = (
            "utfallet är ett annat än det som propositionen eller omröstningen gav. Ändra "
            "utfallet, eller anteckna yrkandet och propositionen som ledde till det."
        )
        yield paragraph.problem("outcome_against", sentence)
    for motion in decision.standing.postponing:
        won_at = max(index for index, answer in enumerate(answers) if answer.winner.motion_id == motion.id)
        postponement = Postponement(motions.ending_of(motion), motion.keys)
        for answer in answers[won_at + 1 :]:
            if answer.question.first != TODAY and _contradicts(paragraph, answer, postponement):
                wording = question_wording.word_question(facts, paragraph, answer.question)
                sentence = (
                    f"ärendet ska inte avgöras i dag, men därefter prövas {wording}. Ta bort den "
                    "frågan, eller rätta den om bordläggning eller återremiss."
                )
                yield _problem_at_act(paragraph, answer.act, "ballot_against", sentence)


def _contradicts(paragraph: ParagraphFacts, answer: Answer, postponement: Postponement) -> bool:
    """Return whether the answer to a question conflicts with a postponement."""
    moved = [m for side in answer.question.sides if (m := question_wording.motion_of(paragraph, side))]
    if answer.question == MAIN_QUESTION or moved[0].kind is MotionKind.ADDITION:
        return not postponement.keys
    if not any(motions.overlap(motion.keys, postponement.keys) for motion in moved):
        return False
    if answer.question.first != TODAY:  # a motion about more than was postponed is put for the rest
        postponed = set(postponement.keys)
        return not postponed or any(m.keys and set(m.keys) <= postponed for m in moved)
    is_same_outcome = motions.ending_of(moved[0]).outcome is postponement.ending.outcome
    if answer.winner == TODAY:
        return is_same_outcome and (moved[0].keys == postponement.keys or bool(moved[0].keys))
    return not is_same_outcome or moved[0].keys != postponement.keys


def has_proposal_won(paragraph: ParagraphFacts, decision: Decision) -> bool:
    """Return whether the proposed ruling stands because it has won a question."""
    return not (decision.standing.rejected or decision.ruling_motion) and any(
        answer.winner == PROPOSAL
        and all(
            motions.overlap(motion.keys, [RULING_KEY])
            for motion in filter(None, [question_wording.motion_of(paragraph, answer.loser)])
        )
        for answer in decision.standing.answers
    )


def _ruling_conflicts(paragraph: ParagraphFacts, decision: Decision) -> Iterator[Problem]:
    """Report a ruling that returns after a rejection, or is changed though the proposal won.

    Whether a rejection needs a ruling at all depends on the matter; ``services.decision.rulings`` asks it.
    """
    draft, standing, ruling = paragraph.draft, decision.standing, decision.ruling
    if draft.ruling is None or decision.ruling_motion:
        return
    if any(motions.overlap(each.keys, [RULING_KEY]) for each in decision.postponements):
        return
    proposed = paragraph.proposed_ruling or draft.ruling
    if standing.rejected:
        if ruling and ruling.verdict is proposed.verdict:
            yield replace(paragraph.problem("ruling_missing", PROPOSAL_FELL), field=VERDICT_FIELD)
        return
    if not has_proposal_won(paragraph, decision) or _describe_effect(draft.ruling, decision) == _describe_effect(
        proposed, decision
    ):
        return
    if draft.ruling.version != proposed.version:
        sentence = (
            "förslaget vann, men ärendet har ändrats sedan det lades fram. Ta tillbaka ändringen och återgå till "
            "förslaget. Beslutade styrelsen den, anteckna den som ett ändringsyrkande som vann."
        )
        yield replace(paragraph.problem("ballot_against", sentence), field=VERDICT_FIELD)
        return
    in_words = next((motion for motion in standing.additions if not motion.ruling), None)
    as_proposed = replace(draft.ruling, terms={**draft.ruling.terms, CONDITIONS: proposed.terms.get(CONDITIONS)})
    if in_words and as_proposed.has_same_effect(proposed):
        sentence = (
            f"beslutet har andra villkor än förslaget, som vann. Kommer de från ett tillägg, {_MARK_CONDITION}, "
            "och skriv dem bara där."
        )
        yield _problem_at_act(paragraph, in_words, "condition_not_moved", sentence)
        return
    sentence = (
        "förslaget vann, men beslutet är ett annat än förslaget. Återgå till förslaget, eller "
        "anteckna ändringen som ett ändringsyrkande som vann."
    )
    yield replace(paragraph.problem("ballot_against", sentence), field=VERDICT_FIELD)


def _describe_effect(ruling: MatterRuling, decision: Decision) -> MatterRuling:
    """Return a ruling with the conditions that additions have won, and without its wording."""
    for motion in decision.standing.additions:
        if motion.ruling and CONDITIONS in ruling.terms:
            ruling = ruling.with_conditions(motion.ruling)
    return replace(ruling, clauses=())


def _pending_problems(facts: MinutesFacts, paragraph: ParagraphFacts, decision: Decision) -> Iterator[Problem]:
    """Report motions never put to the meeting; an error if a ruling depends on it (rule K3)."""
    if decision.replaces_all and not decision.standing.rejected:
        return
    unmet = question_results.map_unmet(facts, paragraph, decision.standing)
    for question in question_results.list_pending(facts, paragraph):
        if question in unmet:
            yield paragraph.problem("motion_not_put", _describe_unmet(facts, paragraph, question, unmet[question]))
            continue
        if question_results.is_plain_approval(paragraph, question):
            continue
        if question.is_renewed:
            answers = decision.standing.answers
            was_voted = any(a.question == question and isinstance(a.act, BallotFacts) for a in answers)
            sentence = (
                "förslaget har förlorat, och inget har beslutats i dess ställe. Anteckna den "
                f"{'nya omröstning' if was_voted else 'fråga'} som avgjorde ärendet: bifall respektive avslag på "
                "förslaget. Står frågorna i fel ordning, flytta dem."
            )
            yield paragraph.problem("proposal_lost", sentence)
            continue
        sentence = (
            f"det framgår inte att ordföranden ställde proposition på "
            f"{question_wording.word_question(facts, paragraph, question)}. Lägg till propositionen, eller "
            "ange att "
            "yrkandet är återtaget."
        )
        report = paragraph.problem if paragraph.draft.ruling else paragraph.warning
        yield report("motion_not_put", sentence)


def _describe_unmet(facts: MinutesFacts, paragraph: ParagraphFacts, question: Question, motion: MotionFacts) -> str:
    """Say that a winner is not in the decision, and how to record what the meeting meant."""
    sentence = (
        f"{motions.name_motion(facts, paragraph, motion)} vann, men står inte i beslutet, eftersom ett annat "
        "yrkande om samma att-sats vann senare. Lägg till propositionen på "
        f"{question_wording.word_question(facts, paragraph, question)}."
    )
    rival = question_wording.motion_of(paragraph, question.opposite(question_wording.option_of(motion)))
    if rival and _can_be_joined(motion.ruling, rival.ruling):
        return f"{sentence} Beslutades båda, anteckna i stället ett ändringsyrkande som vann, med båda ändringarna."
    return sentence


def _can_be_joined(ruling: MatterRuling | None, other: MatterRuling | None) -> bool:
    """Return whether two rulings change different terms of one version, such as cells of a budget."""
    if not (ruling and other and ruling.terms and other.terms):
        return False
    is_same_basis = (ruling.verdict, ruling.version) == (other.verdict, other.version)
    return is_same_basis and ruling.terms.keys().isdisjoint(other.terms)
