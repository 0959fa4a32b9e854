"""A question per capsulam: prepared, sent frozen to every regular, answered, ended (rule PC)."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from functools import partial

from sqlalchemy.orm import Session

from app.association.accounts.services.authentication import confirm_strongly
from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain.numbers import Numbered, NumberSeries
from app.association.organisation.domain.quorum import has_quorum
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.association.organisation.services.duties import Duty
from app.association.outgoing.services import check_typed_text
from app.association.register import queries as register
from app.association.register.domain.authority import PerCapsulam
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, ruling_to_json
from app.association.register.services import cases as register_cases
from app.association.register.services.readers import Exposure, Rows
from app.association.reminders.services import Awaited
from app.decisions.delegated import services as outside
from app.decisions.matters.queries.recusals import list_recusals
from app.decisions.matters.services import between_meetings, gate, recusals
from app.decisions.per_capsulam import documents, domain, models, notifications, queries
from app.decisions.per_capsulam.domain import AskingFacts, FormAnswer, MatterAnswer, PcEvent, PcState, format_label
from app.documents import kinds
from app.documents.files import services as files
from app.documents.sealing import services as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.panels import PanelLink
from app.kernel.database import audit_log, counters
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.mail.templates import Email, render_email
from app.kernel.text import cleaning
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.agenda.domain.items.agenda import Origin
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes

_record_audit = audit_log.Recorder("per_capsulam")

_transition = audit_log.Transitioner(domain.per_capsulam_machine)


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
    ruling: MatterRuling | None = None
    leaves_matter: bool = False


def create_question(session: Session, *, actor: Actor, facts: QuestionFacts) -> models.PerCapsulamDecision:
    """Begin a question, as a draft that only the office sees.

    Raises:
        DomainError: ``per_capsulam.off`` while the association has not turned the form on, and
            what :func:`check_question` raises.
    """
    if not settings_queries.get_charter(session).per_capsulam:
        raise DomainError("per_capsulam.off")
    question = models.PerCapsulamDecision(
        body_id=organisation_queries.get_board(session).id,
        created_at=clock.now(),
        created_by=actor.name,
        state=PcState.DRAFT,
    )
    _apply_facts(session, question, facts)
    session.add(question)
    session.flush()
    _record_audit(session, actor, question, "prepared", f"förberedde en fråga per capsulam, {question.heading}")
    return question


def edit_question(session: Session, *, actor: Actor, decision_id: int, facts: QuestionFacts) -> None:
    """Change a draft; raise DomainError if it has been sent or the facts are invalid."""
    question = _lock_draft(session, decision_id)
    _apply_facts(session, question, facts)
    _record_audit(session, actor, question, "edited", "ändrade frågan")


def _apply_facts(session: Session, question: models.PerCapsulamDecision, facts: QuestionFacts) -> None:
    domain.check_question(facts.heading, facts.reason, considered=facts.considered)
    if facts.case_id:
        question.case_id = register.get_case(session, facts.case_id).id
    question.heading = facts.heading.strip()
    question.reason = facts.reason.strip()
    background = facts.background.strip()
    if background != question.background:
        question.background = background
    typed = cleaning.split_att_clauses(facts.clauses)
    clauses = between_meetings.word_decision(
        session, question.case_id, typed, facts.ruling, leaves_matter=facts.leaves_matter
    )
    question.clauses, question.deadline = list(clauses), facts.deadline
    question.ruling, question.leaves_matter = ruling_to_json(facts.ruling), facts.leaves_matter
    _check_matter(session, question)


def _check_matter(session: Session, question: models.PerCapsulamDecision) -> None:
    """Refuse a question that could not settle its case's matter today, or does not say if it would."""
    ruling = MatterRuling.from_json(question.ruling)
    if ruling is None:
        between_meetings.word_decision(session, question.case_id, (), None, leaves_matter=question.leaves_matter)
    else:
        matter = between_meetings.get_matter(session, question.case_id)
        gate.check_ruling(matter, ruling, PerCapsulam(), _cite(session, question, record_id=0))


def _describe_obstacle(session: Session, question: models.PerCapsulamDecision) -> str:
    try:
        _check_matter(session, question)
    except DomainError as error:
        return format_error(error)
    return ""


def _cite(session: Session, question: models.PerCapsulamDecision, record_id: int) -> DecisionRecorded:
    return DecisionRecorded(
        question.case_id or 0,
        record_id,
        clock.today(),
        question.body_id,
        organisation_queries.get_board(session).name,
        question.label,
        tuple(question.clauses),
    )


def _lock_draft(session: Session, decision_id: int) -> models.PerCapsulamDecision:
    question = queries.get_question(session, decision_id, locked=True)
    if question.state is not PcState.DRAFT:
        raise DomainError("per_capsulam.frozen")
    return question


def add_paper(
    session: Session, *, actor: Actor, decision_id: int, filename: str, content: bytes, title: str = ""
) -> models.PerCapsulamPaper:
    """Add a paper to a draft; raises DomainError when the file is refused or the draft is sent."""
    question = _lock_draft(session, decision_id)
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
    paper = models.PerCapsulamPaper(decision_id=question.id, file_version_id=stored.id, title=title)
    session.add(paper)
    session.flush()
    session.refresh(question, ["papers"])
    sentence = f"lade till en handling (fil {stored.id})"
    _record_audit(session, actor, question, "paper", sentence, file_version_id=stored.id)
    return paper


def remove_paper(session: Session, *, actor: Actor, decision_id: int, paper_id: int) -> None:
    """Take a paper from a draft. It was never sent, so its file is erased."""
    question = _lock_draft(session, decision_id)
    paper = queries.get_paper(question, paper_id)
    file_id = paper.file_version_id
    sentence = f"tog bort en handling (fil {file_id})"
    _record_audit(session, actor, question, "paper", sentence, file_version_id=file_id)
    session.delete(paper)
    session.flush()
    files.files_detached(session, actor, [file_id])
    session.refresh(question, ["papers"])


def list_blockers(
    session: Session, question: models.PerCapsulamDecision, facts: AskingFacts | None = None
) -> list[str]:
    """Return what stops a draft from being sent: codes, and a whole sentence where people are named.

    Without ``facts``, the missing assurance that nobody is recused is not among them.
    """
    facts = facts or queries.load_asking_facts(session, question, nobody_recused=True)
    names = join_words(facts.unreachable)
    reasons = [
        format_error(DomainError(code, names=names)) if code == "per_capsulam.no_login" else code
        for code in domain.per_capsulam_machine.blocking_reasons(PcState.DRAFT, PcEvent.SEND, facts)
    ]
    regular_ids = {seat.person_id for seat in queries.list_regulars(session, question.body_id)}
    reasons += [
        format_error(DomainError("per_capsulam.recorded_recusal", recorded=recusal.sentence))
        for recusal in list_recusals(session, [question.case_id])
        if recusal.person_id in regular_ids
    ]
    obstacle = _describe_obstacle(session, question)
    return [*reasons, obstacle] if obstacle else reasons


def send_question(session: Session, *, actor: Actor, decision_id: int, nobody_recused: bool) -> None:
    """Freeze the question with its papers, and ask every regular seated today (rule PC).

    A case is opened for it when it has none. Substitutes are not asked; who takes a place later is.

    Raises:
        DomainError: ``transition.blocked`` with every reason; ``per_capsulam.frozen``.
    """
    question = _lock_draft(session, decision_id)
    facts = queries.load_asking_facts(session, question, nobody_recused=nobody_recused)
    if reasons := list_blockers(session, question, facts):
        raise DomainError("transition.blocked", reasons=reasons)
    check_typed_text(session, question, heading=question.heading)
    if question.case_id is None:
        question.case = register_cases.open_case(session, actor=actor, heading=question.heading)
        session.flush()
    seats = queries.list_regulars(session, question.body_id)
    led_by = queries.find_tie_breaker(seats)
    session.add_all(_build_voter(question, seat, led_by=led_by) for seat in seats)
    session.flush()
    session.refresh(question, ["voters"])
    _freeze(session, question)
    sentence = f"skickade frågan till {len(seats)} ordinarie ledamöter"
    _transition(session, actor, question, PcEvent.SEND, sentence, facts)
    for voter in question.voters:
        notifications.queue_question(session, question, voter)


def _freeze(session: Session, question: models.PerCapsulamDecision) -> None:
    """Store the question's serialized text, its SHA-256 and the time of sending."""
    question.frozen = domain.serialize_question(
        association=association_services.get_association_name(session),
        body=question.body.name,
        case_number=question.case.number if question.case else "",
        heading=question.heading,
        reason=question.reason,
        background=question.background,
        clauses=question.clauses,
        papers=[(paper.title, paper.file_version.sha256) for paper in question.papers],
        members=[f"{voter.name}, {voter.role}" for voter in question.voters],
        deadline=question.deadline.isoformat(),
    )
    question.frozen_sha256, question.sent_at = domain.hash_question(question.frozen), clock.now()


def withdraw_question(session: Session, *, actor: Actor, decision_id: int, reason: str) -> None:
    """Withdraw a question before everybody has answered, and notify the voters.

    Raises:
        DomainError: ``per_capsulam.no_withdrawal_reason`` on ``reason``; it has ended already.
    """
    if not reason.strip():
        raise DomainError("per_capsulam.no_withdrawal_reason", field="reason")
    question = queries.get_question(session, decision_id, locked=True)
    check_typed_text(session, question, reason=reason)
    full_stop = "" if reason.strip().endswith((".", "!", "?")) else "."  # a sentence follows it
    _end_without_decision(session, actor, question, PcEvent.WITHDRAW, reason.strip() + full_stop)


_OVERTAKEN = "Ärendet har ändrats, avgjorts eller tagits upp på ett sammanträde sedan frågan skickades."
_NO_QUORUM = "De som svarade har inte mer än hälften av styrelsens ordinarie platser."
_STOP_REASONS = {
    FormAnswer.NO: "{name} sade nej till formen.",
    FormAnswer.RECUSED: "{name} är jävig, och då går formen inte att använda.",
}


def record_answer(
    session: Session,
    /,
    *,
    actor: Actor,
    decision_id: int,
    form: FormAnswer,
    matter: MatterAnswer | None,
    statement: str = "",
    **credentials: str,
) -> None:
    """Re-authenticate and record an answer, which may stop or decide the question.

    ``credentials`` are the fields of a ReauthForm; a passkey assertion is bound to the SHA-256 of
    the frozen question.

    Raises:
        DomainError: ``per_capsulam.not_asked``, ``per_capsulam.not_a_voter``,
            ``per_capsulam.answered``, ``per_capsulam.no_matter`` on ``matter``; what
            :func:`confirm_strongly` raises.
    """
    question = queries.get_question(session, decision_id, locked=True)
    voter = _require_pending_voter(session, question, actor)
    if form is FormAnswer.YES and matter is None:
        raise DomainError("per_capsulam.no_matter", field="matter")
    if form is FormAnswer.YES:
        recusals.require_impartial(session, [question.case_id], voter.person_id, field="form")
    sha256 = question.frozen_sha256 or ""
    wording = f"Jag lämnar mitt svar på fråga {question.id} per capsulam"
    assurance = confirm_strongly(session, actor=actor, bound_to=sha256, statement=wording, **credentials)
    session.add(
        models.PerCapsulamAnswer(
            decision_id=question.id,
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
    session.refresh(question, ["answers"])
    _record_audit(session, actor, question, "answered", "svarade på frågan")
    event = _derive_event(session, question)
    if event is PcEvent.DECIDE:
        _decide(session, actor, question)
    elif event is PcEvent.STOP:
        _end_without_decision(session, actor, question, event, _STOP_REASONS[form].format(name=voter.name))


def _require_open(question: models.PerCapsulamDecision) -> None:
    """Refuse a question that has ended, or whose last day has passed although the worker has not ended it yet."""
    if question.state is not PcState.ASKED:
        raise DomainError("per_capsulam.not_asked")
    if clock.today() > question.deadline:
        raise DomainError("per_capsulam.too_late", deadline=question.deadline)


def _require_pending_voter(
    session: Session, question: models.PerCapsulamDecision, actor: Actor
) -> models.PerCapsulamVoter:
    """Ask any new seat holders, then return the actor's unanswered voter row or raise."""
    _require_open(question)
    seated = _ask_new_holders(session, question).seated
    voter = next((candidate for candidate in seated if candidate.person_id == actor.person_id), None)
    if voter is None:
        raise DomainError("per_capsulam.not_a_voter")
    if any(answer.voter_id == voter.id for answer in question.answers):
        raise DomainError("per_capsulam.answered")
    return voter


def watch_deadlines(session: Session) -> None:
    """Advance open questions: decide, lapse or ask successors."""
    for decision_id in queries.list_open_question_ids(session):
        _advance_question(session, decision_id)


def _advance_question(session: Session, decision_id: int) -> None:
    """Decide or lapse an open question, or else ask new holders."""
    question = queries.get_question(session, decision_id, locked=True)
    if question.state is not PcState.ASKED:
        return
    if _derive_event(session, question) is PcEvent.DECIDE:  # A departed voter has a seat again
        _decide(session, None, question)
    elif clock.today() > question.deadline:
        _lapse(session, question)
    else:
        _ask_new_holders(session, question)


def list_awaited(session: Session, today: date) -> list[Awaited]:
    """List the open questions that somebody has not answered."""
    awaited = []
    for decision_id in queries.list_open_question_ids(session):
        question = queries.get_question(session, decision_id)
        voters = _list_non_responders(question, queries.load_places(session, question).seated)
        if voters and question.sent_at and today <= question.deadline:
            # A question with little time to answer is reminded of on the day after it was sent.
            day_after = (clock.local_date(question.sent_at) - question.deadline).days + 1
            awaited.append(
                Awaited(
                    subject=question,
                    title=question.heading,
                    thing="svaret per capsulam",
                    who=pluralize(len(voters), "en ledamot", "ledamöter"),
                    since=clock.local_date(question.sent_at),
                    due_on=question.deadline,
                    days=[max(-domain.REMIND_BEFORE.days, day_after)],
                    place=f"/per-capsulam/{question.id}",
                    build_email=partial(notifications.build_reminder, question, voters),
                )
            )
    return awaited


def _list_non_responders(
    question: models.PerCapsulamDecision, voters: Iterable[models.PerCapsulamVoter]
) -> list[models.PerCapsulamVoter]:
    answered = {answer.voter_id for answer in question.answers}
    return [voter for voter in voters if voter.id not in answered]


def _lapse(session: Session, question: models.PerCapsulamDecision) -> None:
    places = queries.load_places(session, question)
    non_responder_names = [voter.name for voter in _list_non_responders(question, places.seated)]
    non_responder_names += [seat.name for seat, _ in places.new]
    sentences = (
        [f"Svar saknades från {join_words(non_responder_names)} när svarstiden gick ut."] if non_responder_names else []
    )
    if places.vacant:
        names = ", ".join(voter.name for voter in places.vacant)
        sentences.append(f"Ingen hade tagit över uppdraget efter {names}.")
    _end_without_decision(session, None, question, PcEvent.LAPSE, " ".join(sentences))


_ENDS = {  # what the log says
    PcEvent.STOP: "stoppade frågan",
    PcEvent.LAPSE: "avslutade frågan, eftersom svarstiden gick ut",
    PcEvent.WITHDRAW: "tog tillbaka frågan",
}


def _end_without_decision(
    session: Session, actor: Actor | None, question: models.PerCapsulamDecision, event: PcEvent, reason: str
) -> None:
    """End a question without a decision, and notify its current voters and the office."""
    question.ended_because = reason
    _transition(session, actor, question, event, _ENDS[event])
    recused = any(answer.form is FormAnswer.RECUSED and answer.voter.leads for answer in question.answers)
    email = render_email(
        "decisions/per_capsulam/email/ended.txt",
        decision=question,
        is_withdrawn=event is PcEvent.WITHDRAW,
        has_lapsed=event is PcEvent.LAPSE,
        ended_by=actor.name if actor else "",
        chair_is_recused=recused,
    )
    _queue_outcome(session, question, email)


def _queue_outcome(session: Session, question: models.PerCapsulamDecision, email: Email) -> None:
    """E-mail the outcome to the current voters and the office, unless never sent."""
    if question.sent_at is None:
        return
    places = queries.load_places(session, question)
    addressees = {voter.person.email: voter.name for voter in places.seated}
    office = seat_queries.list_office_seats(session, clock.today())
    addressees |= {seat.email: seat.name for seat in office}
    for address, name in addressees.items():
        notifications.queue_email(session, question, email, address=address, name=name)


def _decide(session: Session, actor: Actor | None, question: models.PerCapsulamDecision) -> None:
    """Number, write and register the decision, queue its notification, e-mail the result.

    The Word document is registered in the case, and a sealed PDF of it is asked for (rule PC).
    """
    today = clock.today()
    if not has_quorum(len(question.counted), settings_queries.count_board_seats(session, today).seats):
        _end_without_decision(session, actor, question, PcEvent.STOP, _NO_QUORUM)
        return
    ruling = MatterRuling.from_json(question.ruling)
    if ruling is not None:
        between_meetings.get_matter(session, question.case_id).lock()
        if _describe_obstacle(session, question):
            _end_without_decision(session, actor, question, PcEvent.STOP, _OVERTAKEN)
            return
    number = counters.allocate(session, domain.build_counter_name(today.year))
    name, seats = format_label(number, today.year), queries.list_regulars(session, question.body_id)
    answers = queries.list_counted_answers(question, led_by=queries.find_tie_breaker(seats))
    won, roles = domain.is_carried(answers), {seat.person_id: seat.role_word for seat in seats}
    head = outside.build_base_context(session, question.body, question.case, question.heading, name, today)
    context = head | documents.build_decision_context(session, question, won=won, roles=roles)
    stored = outside.store_document(session, actor, kinds.PER_CAPSULAM, context)
    question.year, question.number, question.decided_on = today.year, number, today
    question.carried, question.file_version = won, stored
    sentence = f"{'svarade sist; ' if actor else ''}{name} är beslutat"
    _transition(session, actor, question, PcEvent.DECIDE, sentence)
    sealing.request_pdf(session, source=stored, sealed=True, is_awaited=actor is not None)
    summary = f"beslutat per capsulam den {today.isoformat()}"
    paper_ids = [paper.file_version_id for paper in question.papers]
    record_id = outside.register_and_queue(
        session, actor, question, today, summary=summary, origin=Origin(per_capsulam_id=question.id), papers=paper_ids
    )
    if ruling is not None and won:
        accepted = sum(answer.form is FormAnswer.YES for answer in answers)
        authority = PerCapsulam(len(question.holders), accepted, is_carried=won)
        # No actor: the last answer triggered it.
        matter = between_meetings.get_matter(session, question.case_id)
        gate.put_into_effect(matter, ruling, authority, _cite(session, question, record_id), actor=None)
    email = render_email(
        "decisions/per_capsulam/email/decided.txt", decision=question, votes=domain.describe_votes(answers)
    )
    _queue_outcome(session, question, email)


def on_minutes_attested(session: Session, actor: Actor | None, attested: AttestedMinutes) -> None:
    """Mark the decisions that the attested §§ notified; requeue the rest (rule PC)."""
    outside.mark_notified(session, actor, attested, _record_audit, lambda m: m.per_capsulam_id, queries.get_question)


def _build_voter(
    question: models.PerCapsulamDecision,
    seat: seat_queries.SeatRow,
    *,
    led_by: int | None,
    replaces: models.PerCapsulamVoter | None = None,
) -> models.PerCapsulamVoter:
    """Return the row of somebody who is asked, as the seat is today."""
    return models.PerCapsulamVoter(
        decision_id=question.id,
        person_id=seat.person_id,
        name=seat.name,
        role=seat.role_word,
        member=seat.member_organisation or "",
        leads=seat.person_id == led_by,
        replaces=replaces,
    )


def _ask_new_holders(session: Session, question: models.PerCapsulamDecision) -> queries.Places:
    """Ask the people who have taken a place since sending, and return the places.

    Somebody who lacks a login or an e-mail address is asked as soon as that is fixed.
    """
    places = queries.load_places(session, question)
    ready = [
        (seat, predecessor) for seat, predecessor in places.new if not queries.find_missing_prerequisite(session, seat)
    ]
    if not ready:
        return places
    for seat, predecessor in ready:
        _add_and_ask_voter(session, None, question, seat, predecessor)
    return queries.load_places(session, question)


def _derive_event(session: Session, question: models.PerCapsulamDecision) -> PcEvent | None:
    """Return the event the answers trigger; no decision while somebody is not yet asked."""
    event = domain.derive_event(queries.list_counted_answers(question), len(question.holders))
    if event is PcEvent.DECIDE and not queries.load_places(session, question).complete:
        return None
    return event


def call_in_substitute(session: Session, *, actor: Actor, decision_id: int, voter_id: int, person_id: int) -> None:
    """Ask a substitute instead of a regular whose seat has ended, until there is a successor.

    Raises:
        DomainError: ``per_capsulam.not_asked``; ``per_capsulam.place_held``; and on ``person_id``
            ``per_capsulam.no_substitute`` or ``per_capsulam.substitute_lacks``.
    """
    question = queries.get_question(session, decision_id, locked=True)
    _require_open(question)
    places = queries.load_places(session, question)
    departed_voter = next((voter for voter in places.vacant if voter.id == voter_id), None)
    if departed_voter is None:
        raise DomainError("per_capsulam.place_held")
    seat = next((substitute for substitute in places.substitutes if substitute.person_id == person_id), None)
    if seat is None:
        raise DomainError("per_capsulam.no_substitute", field="person_id")
    recusals.require_impartial(session, [question.case_id], person_id, field="person_id")
    if missing := queries.find_missing_prerequisite(session, seat):
        raise DomainError("per_capsulam.substitute_lacks", field="person_id", name=seat.name, what=missing)
    _add_and_ask_voter(session, actor, question, seat, departed_voter)


def _add_and_ask_voter(
    session: Session,
    actor: Actor | None,
    question: models.PerCapsulamDecision,
    seat: seat_queries.SeatRow,
    predecessor: models.PerCapsulamVoter | None,
) -> None:
    """Add and e-mail a voter, notify a substitute who is replaced, and log it."""
    led_by = queries.find_tie_breaker(queries.list_regulars(session, question.body_id))
    voter = _build_voter(question, seat, led_by=led_by, replaces=predecessor)
    session.add(voter)
    session.flush()
    session.refresh(question, ["voters"])
    why = ""
    if regular := voter.successor_of:
        why = f"i stället för {regular.name}, vars uppdrag har upphört"
    notifications.queue_question(session, question, voter, instead_of=why)
    if predecessor is not None and predecessor.serves:
        notifications.queue_replaced(session, question, predecessor, successor=voter.name)
    _record_audit(session, actor, question, "asked", f"frågade {voter.name} {why}".strip())


def verify_answers(session: Session) -> Iterable[Verification]:
    """Check every frozen question, what each answer was about, and the decision's document."""
    questions = queries.list_questions(session, drafts=False)
    findings = tuple(finding for question in questions for finding in _iter_findings(question))
    yield Verification(pluralize(len(questions), "1 fråga per capsulam", "frågor per capsulam"), findings)


def _iter_findings(question: models.PerCapsulamDecision) -> Iterator[Finding]:
    place = f"per_capsulam_decision {question.id}"
    if domain.hash_question(question.frozen or "") != question.frozen_sha256:
        yield Finding(place, "Den låsta frågan har ändrats sedan den skickades.")
    if any(answer.frozen_sha256 != question.frozen_sha256 for answer in question.answers):
        yield Finding(place, "Ett svar gäller en annan fråga än den som är låst.")
    for paper in question.papers:
        if paper.file_version.sha256 not in (question.frozen or ""):
            yield Finding(place, f"Handlingen {paper.title} hörde inte till den låsta frågan.")
    if question.file_version is not None and files.describe_file_damage(question.file_version.sha256):
        yield Finding(place, f"Beslutet {question.label} är ändrat eller borta.")


def list_decision_series(session: Session, year: int) -> list[NumberSeries]:
    """Return the year's series, where the association decides per capsulam (rule NUM)."""
    prompt, format_number = "Nästa beslut per capsulam", partial(format_label, year=year)
    is_enabled = settings_queries.get_charter(session).per_capsulam
    return (
        [NumberSeries(domain.build_counter_name(year), Numbered.OUTSIDE, prompt, format_number)] if is_enabled else []
    )


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List the questions that the board reads. Subscribes to the register's ``exposures``."""
    questions = queries.list_sent_with(session, rows.get("per_capsulam_decision", ()), rows.get("file_version", ()))
    readers = "Styrelsen och revisorerna läser frågan och dess handlingar efter inloggning."
    return [Exposure(f"Beslut per capsulam: {question.heading}", readers) for question in questions]


def list_duties() -> list[Duty]:
    return [
        Duty(
            "per_capsulam",
            "Frågor per capsulam",
            queries.select_unanswered_by_person,
            lambda row: PanelLink(row.heading, f"/per-capsulam/{row.row_id}"),
            models.PerCapsulamVoter.person_id,
            "Den som får uppdraget tillfrågas automatiskt. På frågans sida kan du kalla in en ersättare.",
        )
    ]
