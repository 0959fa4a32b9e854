"""A question per capsulam: prepared, sent frozen to every regular, answered, ended (rule PC)."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from functools import partial

from sqlalchemy.orm import Session

from app.association.accounts.services.strong import confirm_strongly
from app.association.organisation import queries as organisation_queries
from app.association.organisation import services as organisation
from app.association.organisation.domain.numbers import Numbered, NumberSeries
from app.association.register import queries as register
from app.association.register import services as register_services
from app.decisions.delegated import services as outside
from app.decisions.per_capsulam import documents as papers
from app.decisions.per_capsulam import domain, models, notifications, queries
from app.decisions.per_capsulam.domain import (
    AskingFacts,
    FormAnswer,
    MatterAnswer,
    PcEvent,
    PcState,
    label,
)
from app.documents import kinds
from app.documents.files import services as files
from app.documents.sealing import services as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import audit_log, counters
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.mail.templating import Email, render_email
from app.kernel.text import cleaning
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.minutes.domain.freezing import AttestedMinutes

_note = audit_log.Recorder("per_capsulam")

_step = audit_log.Transitioner(domain.per_capsulam_machine)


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
    if not organisation_queries.get_charter(session).per_capsulam:
        raise DomainError("per_capsulam.off")
    made = models.PerCapsulamDecision(
        body_id=organisation_queries.get_board(session).id,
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
        found.case_id = register.get_case(session, facts.case_id).id
    found.heading = facts.heading.strip()
    found.reason = facts.reason.strip()
    background = facts.background.strip()
    if background != found.background:
        found.background = background
    found.clauses = list(cleaning.split_att_clauses(facts.clauses))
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
    media_type = files.validate_upload(filename, content)
    title = title.strip() or filename.rpartition(".")[0] or filename
    stored = files.store(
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
    sentence = f"lade till en handling (fil {stored.id})"
    _note(session, actor, found, "paper", sentence, file_version_id=stored.id)
    return paper


def remove_paper(session: Session, *, actor: Actor, decision_id: int, paper_id: int) -> None:
    """Take a paper from a draft. It was never sent, so its file is erased."""
    found = _draft(session, decision_id)
    paper = queries.paper(found, paper_id)
    file_id = paper.file_version_id
    sentence = f"tog bort en handling (fil {file_id})"
    _note(session, actor, found, "paper", sentence, file_version_id=file_id)
    session.delete(paper)
    session.flush()
    files.files_detached(session, actor, [file_id])
    session.refresh(found, ["papers"])


def lacking(session: Session, found: models.PerCapsulamDecision) -> list[str]:
    """List the reasons that block sending a draft, other than recusal."""
    return _reasons(queries.asking_facts(session, found, nobody_recused=True))


def _reasons(facts: AskingFacts) -> list[str]:
    """Return what stops a question: codes, and a whole sentence where people are named."""
    names = join_words(facts.unreachable)
    return [
        format_error(DomainError(code, names=names)) if code == "per_capsulam.no_login" else code
        for code in domain.per_capsulam_machine.blocking_reasons(PcState.DRAFT, PcEvent.SEND, facts)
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
        found.case = register_services.open_case(session, actor=actor, heading=found.heading)
        session.flush()
    seats = queries.regulars(session, found.body_id)
    led_by = queries.leader(seats)
    session.add_all(_voter_of(found, seat, led_by=led_by) for seat in seats)
    session.flush()
    session.refresh(found, ["voters"])
    _freeze(session, found)
    sentence = f"skickade frågan till {len(seats)} ordinarie ledamöter"
    _step(session, actor, found, PcEvent.SEND, sentence, facts)
    for voter in found.voters:
        notifications.queue_question(session, found, voter)


def _freeze(session: Session, found: models.PerCapsulamDecision) -> None:
    found.frozen = domain.frozen_text(
        association=organisation.get_association_name(session),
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
    """Withdraw a question before everybody has answered, and notify the voters.

    Raises:
        DomainError: ``per_capsulam.no_withdrawal_reason`` on ``reason``; it has ended already.
    """
    if not reason.strip():
        raise DomainError("per_capsulam.no_withdrawal_reason", field="reason")
    found = queries.decision(session, decision_id, locked=True)
    stop = "" if reason.strip().endswith((".", "!", "?")) else "."  # a sentence follows it
    _end(session, actor, found, PcEvent.WITHDRAW, reason.strip() + stop)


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
    """Record a voter's answer; one no to the form stops the question, the last decides.

    ``credentials`` are the fields of a ReauthForm; a passkey assertion is bound to the SHA-256 of
    the frozen question.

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
    wording = f"Jag lämnar mitt svar på fråga {found.id} per capsulam"
    assurance = confirm_strongly(session, actor=actor, bound_to=sha256, statement=wording, **strong)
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
    event = _outcome(session, found)
    if event is PcEvent.DECIDE:
        _decide(session, actor, found)
    elif event is PcEvent.STOP:
        _end(session, actor, found, event, _BECAUSE[form].format(name=voter.name))


def _voter(
    session: Session, found: models.PerCapsulamDecision, actor: Actor
) -> models.PerCapsulamVoter:
    """Return the actor's voter row; raise unless they hold a place and have not answered."""
    if found.state is not PcState.ASKED:
        raise DomainError("per_capsulam.not_asked")
    seated = _follow(session, found).seated
    voter = next((one for one in seated if one.person_id == actor.person_id), None)
    if voter is None:
        raise DomainError("per_capsulam.not_a_voter")
    if any(one.voter_id == voter.id for one in found.answers):
        raise DomainError("per_capsulam.answered")
    return voter


_MORNING = 7  # the hour in Sweden before which nobody is reminded


def watch_deadlines(session: Session) -> None:
    """Ask successors, send one reminder to non-responders, and lapse overdue questions."""
    for decision_id in queries.asked(session):
        _watch(session, decision_id)


def _watch(session: Session, decision_id: int) -> None:
    found = queries.decision(session, decision_id, locked=True)
    if found.state is not PcState.ASKED:
        return
    if _outcome(session, found) is PcEvent.DECIDE:  # who was missing sits in the board again
        _decide(session, None, found)
    elif clock.today() > found.deadline:
        _lapse(session, found)
    else:
        asked_before = {voter.id for voter in found.voters}
        seated = _follow(session, found).seated
        if found.reminded_at is None and _is_time(found):
            _remind(session, found, [voter for voter in seated if voter.id in asked_before])


def _is_time(found: models.PerCapsulamDecision) -> bool:
    return (
        clock.today() >= found.deadline - domain.REMIND_BEFORE
        and clock.local_now().hour >= _MORNING
    )


def _silent(
    found: models.PerCapsulamDecision, voters: Iterable[models.PerCapsulamVoter]
) -> list[models.PerCapsulamVoter]:
    answered = {one.voter_id for one in found.answers}
    return [voter for voter in voters if voter.id not in answered]


def _lapse(session: Session, found: models.PerCapsulamDecision) -> None:
    places = queries.places(session, found)
    silent = [voter.name for voter in _silent(found, places.seated)]
    silent += [seat.name for seat, _ in places.new]
    missing = [f"Svar saknades från {join_words(silent)} när svarstiden gick ut."] if silent else []
    if places.vacant:
        names = ", ".join(voter.name for voter in places.vacant)
        missing.append(f"Ingen hade tagit över uppdraget efter {names}.")
    _end(session, None, found, PcEvent.LAPSE, " ".join(missing))


def _remind(
    session: Session, found: models.PerCapsulamDecision, voters: Iterable[models.PerCapsulamVoter]
) -> None:
    found.reminded_at = clock.now()
    silent = _silent(found, voters)
    for voter in silent:
        notifications.queue_reminder(session, found, voter)
    people = pluralize(len(silent), "en ledamot", "ledamöter")
    if silent:
        _note(session, None, found, "reminded", f"påminde {people} om att svara")


_ENDS = {  # what the log says
    PcEvent.STOP: "stoppade frågan",
    PcEvent.LAPSE: "avslutade frågan, eftersom svarstiden gick ut",
    PcEvent.WITHDRAW: "tog tillbaka frågan",
}


def _end(
    session: Session,
    actor: Actor | None,
    found: models.PerCapsulamDecision,
    event: PcEvent,
    because: str,
) -> None:
    """End a question without a decision, and notify its current voters and the office."""
    found.ended_because = because
    _step(session, actor, found, event, _ENDS[event])
    recused = any(one.form is FormAnswer.RECUSED and one.voter.leads for one in found.answers)
    email = render_email(
        "decisions/per_capsulam/email/ended.txt",
        decision=found,
        is_withdrawn=event is PcEvent.WITHDRAW,
        has_lapsed=event is PcEvent.LAPSE,
        ended_by=actor.name if actor else "",
        chair_is_recused=recused,
    )
    _queue_outcome(session, found, email)


def _queue_outcome(session: Session, found: models.PerCapsulamDecision, email: Email) -> None:
    if found.sent_at is None:
        return
    places = queries.places(session, found)
    addressees = {voter.person.email: voter.name for voter in places.seated}
    office = organisation_queries.list_office_seats(session, clock.today())
    addressees |= {seat.email: seat.name for seat in office}
    for address, name in addressees.items():
        notifications.queue_email(session, found, email, address=address, name=name)


def _decide(session: Session, actor: Actor | None, found: models.PerCapsulamDecision) -> None:
    """Number and write the decision that all have answered, and queue it for notification.

    The Word document is registered in the case, and a sealed PDF of it is asked for (rule PC).
    """
    today = clock.today()
    number = counters.allocate(session, domain.series(today.year))
    name, seats = label(number, today.year), queries.regulars(session, found.body_id)
    answers = queries.answers_of(found, led_by=queries.leader(seats))
    won, roles = domain.carried(answers), {seat.person_id: seat.role_word for seat in seats}
    head = outside.head(session, found.body, found.case, found.heading, name, today)
    context = head | papers.decision_context(session, found, won=won, roles=roles)
    stored = outside.write(session, actor, kinds.PER_CAPSULAM, context)
    found.year, found.number, found.decided_on = today.year, number, today
    found.carried, found.file_version = won, stored
    sentence = f"{'svarade sist; ' if actor else ''}{name} är beslutat"
    _step(session, actor, found, PcEvent.DECIDE, sentence)
    sealing.request_pdf(session, source=stored, sealed=True)
    told = f"beslutat per capsulam den {today.isoformat()}"
    files = [paper.file_version_id for paper in found.papers]
    outside.register_and_notify(
        session, actor, found, today, told=told, source=domain.SOURCE, papers=files
    )
    email = render_email(
        "decisions/per_capsulam/email/decided.txt",
        decision=found,
        votes=domain.votes_words(answers),
    )
    _queue_outcome(session, found, email)


def notified(session: Session, actor: Actor | None, attested: AttestedMinutes) -> None:
    """Mark the decisions that the attested §§ notified; requeue the rest (rule PC)."""
    outside.mark_notified(session, actor, attested, _note, domain.SOURCE, queries.decision)


def _voter_of(
    found: models.PerCapsulamDecision,
    seat: organisation_queries.SeatRow,
    *,
    led_by: int | None,
    replaces: models.PerCapsulamVoter | None = None,
) -> models.PerCapsulamVoter:
    """Return the row of somebody who is asked, as the seat is today."""
    return models.PerCapsulamVoter(
        decision_id=found.id,
        person_id=seat.person_id,
        name=seat.name,
        role=seat.role_word,
        member=seat.member_organisation or "",
        leads=seat.person_id == led_by,
        replaces=replaces,
    )


def _follow(session: Session, found: models.PerCapsulamDecision) -> queries.Places:
    """Ask the people who have taken a place since sending, and return the places.

    Somebody who lacks a login or an e-mail address is asked as soon as that is fixed.
    """
    places = queries.places(session, found)
    ready = [(seat, before) for seat, before in places.new if not queries.lacks(session, seat)]
    if not ready:
        return places
    for seat, before in ready:
        _ask(session, None, found, seat, before)
    return queries.places(session, found)


def _outcome(session: Session, found: models.PerCapsulamDecision) -> PcEvent | None:
    """Return the event the answers trigger; no decision while somebody is not yet asked."""
    event = domain.event_after(queries.answers_of(found), len(found.holders))
    if event is PcEvent.DECIDE and not queries.places(session, found).complete:
        return None
    return event


def call_in(
    session: Session, *, actor: Actor, decision_id: int, voter_id: int, person_id: int
) -> None:
    """Ask a substitute instead of a regular whose seat has ended, until there is a successor.

    Raises:
        DomainError: ``per_capsulam.not_asked``; ``per_capsulam.place_held``; and on ``person_id``
            ``per_capsulam.no_substitute`` or ``per_capsulam.substitute_lacks``.
    """
    found = queries.decision(session, decision_id, locked=True)
    if found.state is not PcState.ASKED:
        raise DomainError("per_capsulam.not_asked")
    places = queries.places(session, found)
    before = next((voter for voter in places.vacant if voter.id == voter_id), None)
    if before is None:
        raise DomainError("per_capsulam.place_held")
    seat = next((one for one in places.substitutes if one.person_id == person_id), None)
    if seat is None:
        raise DomainError("per_capsulam.no_substitute", field="person_id")
    if what := queries.lacks(session, seat):
        raise DomainError(
            "per_capsulam.substitute_lacks", field="person_id", name=seat.name, what=what
        )
    _ask(session, actor, found, seat, before)


def _ask(
    session: Session,
    actor: Actor | None,
    found: models.PerCapsulamDecision,
    seat: organisation_queries.SeatRow,
    before: models.PerCapsulamVoter | None,
) -> None:
    led_by = queries.leader(queries.regulars(session, found.body_id))
    voter = _voter_of(found, seat, led_by=led_by, replaces=before)
    session.add(voter)
    session.flush()
    session.refresh(found, ["voters"])
    why = ""
    if earlier := voter.successor_of:
        why = f"i stället för {earlier.name}, vars uppdrag har upphört"
    notifications.queue_question(session, found, voter, why=why)
    if before is not None and before.serves:
        notifications.queue_replaced(session, found, before, successor=voter.name)
    _note(session, actor, found, "asked", f"frågade {voter.name} {why}".strip())


def verify_answers(session: Session) -> Iterable[Verification]:
    """Check every frozen question, what each answer was about, and the decision's document."""
    sent = queries.decisions(session, drafts=False)
    findings = tuple(finding for one in sent for finding in _faults(one))
    yield Verification(f"{len(sent)} frågor per capsulam", findings)


def _faults(found: models.PerCapsulamDecision) -> Iterator[Finding]:
    place = f"per_capsulam_decision {found.id}"
    if domain.hash_of(found.frozen or "") != found.frozen_sha256:
        yield Finding(place, "Den låsta frågan har ändrats sedan den skickades.")
    if any(one.frozen_sha256 != found.frozen_sha256 for one in found.answers):
        yield Finding(place, "Ett svar gäller en annan fråga än den som är låst.")
    for paper in found.papers:
        if paper.file_version.sha256 not in (found.frozen or ""):
            yield Finding(place, f"Handlingen {paper.title} hörde inte till den låsta frågan.")
    if found.file_version is not None and files.describe_file_damage(found.file_version.sha256):
        yield Finding(place, f"Beslutet {found.label} är ändrat eller borta.")


def decision_series(session: Session, year: int) -> list[NumberSeries]:
    """Return the year's series, where the association decides per capsulam (rule NUM)."""
    asked, written = "Nästa beslut per capsulam", partial(label, year=year)
    used = organisation_queries.get_charter(session).per_capsulam
    return [NumberSeries(domain.series(year), Numbered.OUTSIDE, asked, written)] if used else []
