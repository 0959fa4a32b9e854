"""A question per capsulam: prepared, sent frozen to every regular, answered, reminded (rule PC)."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy.orm import Session

from app.accounts.services.strong import confirm_strongly
from app.association import queries as association_queries
from app.association import services as association
from app.documents import engine
from app.documents import services as documents
from app.kernel import clock, history, texts
from app.kernel.actor import Actor
from app.kernel.errors import DomainError, sentence
from app.kernel.words import counted, listed
from app.per_capsulam import domain, models, notifications, queries
from app.per_capsulam.domain import AskingFacts, FormAnswer, MatterAnswer, PcEvent, PcState
from app.per_capsulam.services.ending import advance, decide, end, follow, outcome, voter_of
from app.registry import queries as register
from app.registry import services as registry

_note = history.Noting("per_capsulam")


@dataclass(frozen=True, slots=True)
class QuestionFacts:
    """What the office writes; ``considered`` when the safer ways have been thought of."""

    heading: str
    reason: str
    clauses: Sequence[str]
    deadline: date
    considered: bool
    background: str = ""
    case_id: int | None = None


def prepare(session: Session, *, actor: Actor, facts: QuestionFacts) -> models.PerCapsulamDecision:
    """Begin a question, as a draft that only the office sees.

    Raises:
        DomainError: ``per_capsulam.off`` while the association has not turned the form on, and
            what :func:`check_question` raises.
    """
    if not association_queries.charter(session).per_capsulam:
        raise DomainError("per_capsulam.off")
    made = models.PerCapsulamDecision(
        body_id=association_queries.board(session).id,
        created_at=clock.now(),
        created_by=actor.name,
        state=PcState.DRAFT,
    )
    _fill(session, made, facts)
    session.add(made)
    session.flush()
    _note(session, actor, made, "prepared", f"förberedde en fråga per capsulam, {made.heading}")
    return made


def edit(session: Session, *, actor: Actor, decision_id: int, facts: QuestionFacts) -> None:
    """Change a draft; raises DomainError when it is sent, or as :func:`prepare`."""
    found = _draft(session, decision_id)
    _fill(session, found, facts)
    _note(session, actor, found, "edited", "ändrade frågan")


def _fill(session: Session, found: models.PerCapsulamDecision, facts: QuestionFacts) -> None:
    domain.check_question(facts.heading, facts.reason, considered=facts.considered)
    if facts.case_id:
        found.case_id = register.case(session, facts.case_id).id
    found.heading = facts.heading.strip()
    found.reason = facts.reason.strip()
    background = facts.background.strip()
    if background != found.background:
        found.background, found.marked_up = background, engine.is_marked_up(background)
    found.clauses = list(texts.att_clauses(facts.clauses))
    found.deadline = facts.deadline


def _draft(session: Session, decision_id: int) -> models.PerCapsulamDecision:
    found = queries.decision(session, decision_id, locked=True)
    if found.state is not PcState.DRAFT:
        raise DomainError("per_capsulam.frozen")
    return found


def add_paper(
    session: Session,
    *,
    actor: Actor,
    decision_id: int,
    filename: str,
    content: bytes,
    title: str = "",
) -> models.PerCapsulamPaper:
    """Add a paper to a draft; raises DomainError when the file is refused or the draft is sent."""
    found = _draft(session, decision_id)
    media_type = documents.check_upload(filename, content)
    title = title.strip() or filename.rpartition(".")[0] or filename
    stored = documents.store(
        session,
        actor=actor,
        kind="per_capsulam_paper",
        title=title,
        filename=filename,
        media_type=media_type,
        content=content,
    )
    paper = models.PerCapsulamPaper(decision_id=found.id, file_version_id=stored.id, title=title)
    session.add(paper)
    session.flush()
    session.refresh(found, ["papers"])
    _note(session, actor, found, "paper", f"lade till handlingen {title}")
    return paper


def remove_paper(session: Session, *, actor: Actor, decision_id: int, paper_id: int) -> None:
    """Take a paper from a draft; the file stays stored (rule O7)."""
    found = _draft(session, decision_id)
    paper = queries.paper(found, paper_id)
    _note(session, actor, found, "paper", f"tog bort handlingen {paper.title}")
    session.delete(paper)
    session.flush()
    session.refresh(found, ["papers"])


def lacking(session: Session, found: models.PerCapsulamDecision) -> list[str]:
    """Return the reasons that stop a draft from being sent, but for recusal."""
    return _reasons(queries.asking_facts(session, found, nobody_recused=True))


def _reasons(facts: AskingFacts) -> list[str]:
    """Return what stops a question: codes, and a whole sentence where people are named."""
    names = listed(facts.unreachable)
    return [
        sentence(DomainError(code, names=names)) if code == "per_capsulam.no_login" else code
        for code in domain.per_capsulam_machine.reasons(PcState.DRAFT, PcEvent.SEND, facts)
    ]


def send(session: Session, *, actor: Actor, decision_id: int, nobody_recused: bool) -> None:
    """Freeze the question with its papers, and ask every regular seated today (rule PC).

    A case is opened for it when it has none. Substitutes are not asked; who takes a place later is.

    Raises:
        DomainError: ``transition.blocked`` with every reason; ``per_capsulam.frozen``.
    """
    found = _draft(session, decision_id)
    facts = queries.asking_facts(session, found, nobody_recused=nobody_recused)
    if reasons := _reasons(facts):
        raise DomainError("transition.blocked", reasons=reasons)
    if found.case_id is None:
        found.case = registry.open_case(session, actor=actor, heading=found.heading)
        session.flush()
    seats = queries.regulars(session, found.body_id)
    led_by = queries.leader(seats)
    session.add_all(voter_of(found, seat, led_by=led_by) for seat in seats)
    session.flush()
    session.refresh(found, ["voters"])
    _freeze(session, found)
    sentence = f"skickade frågan till {len(seats)} ordinarie ledamöter"
    advance(session, actor, found, PcEvent.SEND, sentence, facts)
    for voter in found.voters:
        notifications.ask(session, found, voter)


def _freeze(session: Session, found: models.PerCapsulamDecision) -> None:
    found.frozen = domain.frozen_text(
        association=association.name_of(session),
        body=found.body.name,
        case_number=found.case.number if found.case else "",
        heading=found.heading,
        reason=found.reason,
        background=found.background,
        clauses=found.clauses,
        papers=[(one.title, one.file_version.sha256) for one in found.papers],
        members=[f"{one.name}, {one.role}" for one in found.voters],
        deadline=found.deadline.isoformat(),
    )
    found.frozen_sha256, found.sent_at = domain.hash_of(found.frozen), clock.now()


def withdraw(session: Session, *, actor: Actor, decision_id: int, reason: str) -> None:
    """Take a question back before everybody has answered; those who were asked are told.

    Raises:
        DomainError: ``per_capsulam.no_withdrawal_reason`` on ``reason``; it has ended already.
    """
    if not reason.strip():
        raise DomainError("per_capsulam.no_withdrawal_reason", field="reason")
    found = queries.decision(session, decision_id, locked=True)
    stop = "" if reason.strip().endswith((".", "!", "?")) else "."  # a sentence follows it
    end(session, actor, found, PcEvent.WITHDRAW, reason.strip() + stop)


_BECAUSE = {
    FormAnswer.NO: "{name} sade nej till formen.",
    FormAnswer.RECUSED: "{name} är jävig, och då går formen inte att använda.",
}


def answer(
    session: Session,
    /,
    *,
    actor: Actor,
    decision_id: int,
    form: FormAnswer,
    matter: MatterAnswer | None,
    statement: str = "",
    **strong: str,
) -> None:
    """Keep a regular's answer; one no to the form stops the question, the last one decides it.

    ``strong`` is what a StrongForm asks for; a passkey's answer is bound to the SHA-256 of the
    frozen question.

    Raises:
        DomainError: ``per_capsulam.not_asked``, ``per_capsulam.not_a_voter``,
            ``per_capsulam.answered``, ``per_capsulam.no_matter`` on ``matter``; what
            :func:`confirm_strongly` raises.
    """
    found = queries.decision(session, decision_id, locked=True)
    voter = _voter(session, found, actor)
    if form is FormAnswer.YES and matter is None:
        raise DomainError("per_capsulam.no_matter", field="matter")
    sha256 = found.frozen_sha256 or ""
    assurance = confirm_strongly(session, actor=actor, bound_to=sha256, **strong)
    session.add(
        models.PerCapsulamAnswer(
            decision_id=found.id,
            voter_id=voter.id,
            frozen_sha256=sha256,
            form=form,
            matter=matter if form is FormAnswer.YES else None,
            statement=statement.strip(),
            answered_at=clock.now(),
            assurance=assurance,
        )
    )
    session.flush()
    session.refresh(found, ["answers"])
    _note(session, actor, found, "answered", f"svarade: {domain.FORM_WORDS[form].lower()}")
    event = outcome(session, found)
    if event is PcEvent.DECIDE:
        decide(session, actor, found)
    elif event is PcEvent.STOP:
        end(session, actor, found, event, _BECAUSE[form].format(name=voter.name))


def _voter(
    session: Session, found: models.PerCapsulamDecision, actor: Actor
) -> models.PerCapsulamVoter:
    """Return the actor among those who answer for a place today and have not done so yet."""
    if found.state is not PcState.ASKED:
        raise DomainError("per_capsulam.not_asked")
    seated = follow(session, found).seated
    voter = next((one for one in seated if one.person_id == actor.person_id), None)
    if voter is None:
        raise DomainError("per_capsulam.not_a_voter")
    if any(one.voter_id == voter.id for one in found.answers):
        raise DomainError("per_capsulam.answered")
    return voter


_MORNING = 7  # the hour in Sweden before which nobody is reminded


def watch_deadlines(session: Session) -> None:
    """Ask successors, remind who has not answered, once, and end what not all answered in time."""
    for decision_id in queries.asked(session):
        _watch(session, decision_id)


def _watch(session: Session, decision_id: int) -> None:
    found = queries.decision(session, decision_id, locked=True)
    if found.state is not PcState.ASKED:
        return
    if outcome(session, found) is PcEvent.DECIDE:  # who was missing sits in the board again
        decide(session, None, found)
    elif clock.today() > found.deadline:
        _lapse(session, found)
    else:
        asked_before = {voter.id for voter in found.voters}
        seated = follow(session, found).seated
        if found.reminded_at is None and _is_time(found):
            _remind(session, found, [voter for voter in seated if voter.id in asked_before])


def _is_time(found: models.PerCapsulamDecision) -> bool:
    hour = clock.now().astimezone(clock.STOCKHOLM).hour
    return clock.today() >= found.deadline - domain.REMIND_BEFORE and hour >= _MORNING


def _silent(
    found: models.PerCapsulamDecision, voters: Iterable[models.PerCapsulamVoter]
) -> list[models.PerCapsulamVoter]:
    answered = {one.voter_id for one in found.answers}
    return [voter for voter in voters if voter.id not in answered]


def _lapse(session: Session, found: models.PerCapsulamDecision) -> None:
    places = queries.places(session, found)
    silent = [voter.name for voter in _silent(found, places.seated)]
    silent += [seat.name for seat, _ in places.new]
    missing = [f"Svar saknades från {listed(silent)} när svarstiden gick ut."] if silent else []
    if places.vacant:
        names = ", ".join(voter.name for voter in places.vacant)
        missing.append(f"Ingen hade tagit över platsen efter {names}.")
    end(session, None, found, PcEvent.LAPSE, " ".join(missing))


def _remind(
    session: Session, found: models.PerCapsulamDecision, voters: Iterable[models.PerCapsulamVoter]
) -> None:
    found.reminded_at = clock.now()
    silent = _silent(found, voters)
    for voter in silent:
        notifications.remind(session, found, voter)
    people = counted(len(silent), "en ledamot", "ledamöter")
    if silent:
        _note(session, None, found, "reminded", f"påminde {people} om att svara")
