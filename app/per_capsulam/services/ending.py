"""How a question per capsulam ends, and who is asked as the board changes (rules PC, O4)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association import queries as association_queries
from app.association.domain.numbers import Numbered, NumberSeries
from app.association.queries import SeatRow
from app.delegation import services as outside
from app.documents import services as documents
from app.documents.kinds import PER_CAPSULAM
from app.kernel import clock, counters, history
from app.kernel.actor import Actor
from app.kernel.audit import Finding, Verified
from app.kernel.errors import DomainError
from app.minutes.domain.freezing import AttestedMinutes
from app.per_capsulam import documents as papers
from app.per_capsulam import domain, notifications, queries
from app.per_capsulam.domain import AskingFacts, PcEvent, PcState, label
from app.per_capsulam.models import PerCapsulamDecision, PerCapsulamVoter
from app.per_capsulam.queries import Places
from app.sealing import services as sealing

if TYPE_CHECKING:
    from app.documents.models import FileVersion

_note = history.Noting("per_capsulam")
_ENDS = {  # what the log says, and what people are told
    PcEvent.STOP: (
        "stoppade frågan",
        (
            "{because} Inget beslut har fattats. Frågan kan tas upp vid ett kort sammanträde på "
            "distans, eller avgöras av ordföranden om den är brådskande."
        ),
    ),
    PcEvent.LAPSE: (
        "avslutade frågan, eftersom svarstiden gick ut",
        "{because} Inget beslut har fattats. Frågan kan tas upp vid ett sammanträde.",
    ),
    PcEvent.WITHDRAW: (
        "tog tillbaka frågan",
        "{name} har tagit tillbaka frågan: {because} Inget beslut har fattats.",
    ),
}


def end(
    session: Session, actor: Actor | None, found: PerCapsulamDecision, event: PcEvent, because: str
) -> None:
    """End a question without a decision, and tell those who are asked today and the office."""
    sentence, told = _ENDS[event]
    found.ended_because = because
    advance(session, actor, found, event, sentence)
    _queue_outcome(session, found, told.format(because=because, name=actor.name if actor else ""))


def advance(
    session: Session,
    actor: Actor | None,
    found: PerCapsulamDecision,
    event: PcEvent,
    sentence: str,
    facts: AskingFacts | None = None,
) -> None:
    """Take a question one step further; ``facts`` are looked at before it is sent."""
    history.advance(
        session,
        actor=actor,
        subject=found,
        machine=domain.per_capsulam_machine,
        event=event,
        facts=facts,
        sentence=sentence,
    )


def _queue_outcome(session: Session, found: PerCapsulamDecision, told: str) -> None:
    if found.sent_at is None:
        return
    places = queries.places(session, found)
    addressees = {voter.person.email: voter.name for voter in places.seated}
    office = association_queries.office_at(session, clock.today())
    addressees |= {seat.email: seat.name for seat in office}
    for email, name in addressees.items():
        notifications.queue_outcome(session, found, email=email, name=name, told=told)


def decide(session: Session, actor: Actor | None, found: PerCapsulamDecision) -> None:
    """Number and write the decision that all have answered, and queue it for notification.

    The Word document is registered in the case, and a sealed PDF of it is asked for (rule PC).
    """
    today = clock.today()
    number = counters.take(session, domain.series(today.year))
    name, seats = label(number, today.year), queries.regulars(session, found.body_id)
    answers = queries.answers_of(found, led_by=queries.leader(seats))
    context = papers.decision_context(
        session,
        found,
        label=name,
        decided_on=today,
        won=domain.carried(answers),
        roles={seat.person_id: seat.role_word for seat in seats},
    )
    stored = outside.write(session, actor, PER_CAPSULAM, context)
    found.year, found.number, found.decided_on = today.year, number, today
    found.carried, found.file_version = domain.carried(answers), stored
    sentence = f"{'svarade sist; ' if actor else ''}{name} är beslutat"
    advance(session, actor, found, PcEvent.DECIDE, sentence)
    sealing.ask(session, source=stored, sealed=True)
    told = f"beslutat per capsulam den {today.isoformat()}"
    files = [paper.file_version_id for paper in found.papers]
    outside.register_and_notify(
        session, actor, found, today, told=told, source=domain.SOURCE, papers=files
    )
    result = "Förslaget är beslutat" if found.carried else "Förslaget har fallit"
    told = f"Alla har svarat och godtagit formen. {result}: {domain.votes_words(answers)}."
    _queue_outcome(session, found, told)


def notified(session: Session, actor: Actor | None, attested: AttestedMinutes) -> None:
    """Mark what the attested §§ have notified; what they have not treated waits again (rule PC)."""
    outside.mark_notified(session, actor, attested, _note, domain.SOURCE, queries.decision)


def voter_of(
    found: PerCapsulamDecision,
    seat: SeatRow,
    *,
    led_by: int | None,
    replaces: PerCapsulamVoter | None = None,
) -> PerCapsulamVoter:
    """Return the row of somebody who is asked, as the seat is today."""
    return PerCapsulamVoter(
        decision_id=found.id,
        person_id=seat.person_id,
        name=seat.name,
        role=seat.role_word,
        member=seat.member_organisation or "",
        leads=seat.person_id == led_by,
        replaces=replaces,
    )


def follow(session: Session, found: PerCapsulamDecision) -> Places:
    """Ask those who have taken a place since the question was sent; return how the places stand.

    Who cannot log in or be written to yet is asked as soon as that is mended.
    """
    places = queries.places(session, found)
    ready = [(seat, before) for seat, before in places.new if not queries.lacks(session, seat)]
    if not ready:
        return places
    for seat, before in ready:
        _ask(session, None, found, seat, before)
    return queries.places(session, found)


def outcome(session: Session, found: PerCapsulamDecision) -> PcEvent | None:
    """Return what the answers make happen; nothing is decided while somebody is not asked."""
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
    found: PerCapsulamDecision,
    seat: SeatRow,
    before: PerCapsulamVoter | None,
) -> None:
    led_by = queries.leader(queries.regulars(session, found.body_id))
    voter = voter_of(found, seat, led_by=led_by, replaces=before)
    session.add(voter)
    session.flush()
    session.refresh(found, ["voters"])
    why = ""
    if earlier := voter.successor_of:
        why = f"i stället för {earlier.name}, vars uppdrag har upphört"
    notifications.ask(session, found, voter, why=why)
    _note(session, actor, found, "asked", f"frågade {voter.name} {why}".strip())


def verify_answers(session: Session) -> Iterable[Verified]:
    """Check every frozen question, what each answer was about, and the decision's document."""
    sent = queries.decisions(session, drafts=False)
    findings = tuple(finding for one in sent for finding in _faults(one))
    yield Verified(f"{len(sent)} frågor per capsulam", findings)


def _faults(found: PerCapsulamDecision) -> Iterator[Finding]:
    place = f"per_capsulam_decision {found.id}"
    if domain.hash_of(found.frozen or "") != found.frozen_sha256:
        yield Finding(place, "Den låsta frågan har ändrats sedan den skickades.")
    if any(one.frozen_sha256 != found.frozen_sha256 for one in found.answers):
        yield Finding(place, "Ett svar gäller en annan fråga än den som är låst.")
    for paper in found.papers:
        if paper.file_version.sha256 not in (found.frozen or ""):
            yield Finding(place, f"Handlingen {paper.title} hörde inte till den låsta frågan.")
    if found.file_version is not None:
        yield from _document(place, found.label, found.file_version)


def _document(place: str, label: str, file: FileVersion) -> Iterator[Finding]:
    try:
        documents.content(file)
    except (OSError, ValueError):
        yield Finding(place, f"Beslutet {label} är ändrat eller borta.")


def decision_series(session: Session, year: int) -> list[NumberSeries]:
    """Return the year's series, where the association decides per capsulam (rule NUM)."""
    asked, written = "Nästa beslut per capsulam", partial(label, year=year)
    used = association_queries.charter(session).per_capsulam
    return [NumberSeries(domain.series(year), Numbered.OUTSIDE, asked, written)] if used else []
