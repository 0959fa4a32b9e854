"""Registering decisions outside meetings and queueing their notification (F17/K16, PC).

What all kinds share is here: the document, the record, and the place on the next agenda.
"""

from collections.abc import Callable, Iterable, Mapping
from datetime import date
from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple, Protocol

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain.bodies import BodyKind, format_genitive, format_mid_sentence
from app.association.organisation.domain.letterhead import build_letterhead
from app.association.organisation.domain.numbers import Numbered, NumberSeries
from app.association.organisation.domain.offices import covers
from app.association.organisation.queries.departures import may_email
from app.association.organisation.services.association import get_association_name
from app.association.outgoing.services import map_unreviewed, require_review
from app.association.register import queries as register
from app.association.register.domain.authority import DelegateCorrection, Delegation, UrgentDecision
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.association.register.services.readers import Exposure, Rows
from app.decisions.delegated import domain, queries
from app.decisions.delegated.domain import DecisionKind, format_label
from app.decisions.delegated.models import DelegatedDecision
from app.decisions.matters.queries.between_meetings import map_ruling_decisions
from app.decisions.matters.services import between_meetings, gate, recusals
from app.decisions.matters.services.matter import find_matter
from app.documents.files import services as files
from app.documents.kinds import DELEGATIONSBESLUT, DocumentKind
from app.documents.word import parse_prose
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, counters, secrecy
from app.kernel.http import ui
from app.kernel.mail.templates import queue_rendered, render_email
from app.kernel.text import cleaning
from app.kernel.text.swedish import capfirst
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, Origin, WaitingReason
from app.meetings.agenda.services.items.requeue import return_notification
from app.meetings.agenda.services.items.waiting_matters import replace_notification
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.decision.outcomes import is_dealt_with
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes

if TYPE_CHECKING:
    from app.association.organisation.models import Body
    from app.association.register.models import Case
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import WaitingMatter

_record_audit = audit_log.Recorder("delegation")


class Decided(audit_log.HasIdentity, Protocol):
    """A decision outside meetings, whichever way it was made."""

    body_id: Any
    case_id: Any
    heading: Any
    file_version_id: Any
    notified_in: Any
    notified_on: Any

    @property
    def label(self) -> str:
        """What it is called, with its number."""


class _Decider(NamedTuple):
    name: str
    title: str
    role: Role
    roles: frozenset[Role]  # in the board and the office

    @property
    def text(self) -> str:
        return f"{self.name}, {self.title}"


def register_decision(
    session: Session,
    *,
    actor: Actor | None,
    kind: DecisionKind,
    decided_on: date,
    decided_by_id: int,
    heading: str,
    clauses: Iterable[str],
    ground: str = "",
    urgency: str = "",
    background: str = "",
    case_id: int | None = None,
    ruling: MatterRuling | None = None,
    leaves_matter: bool = False,
    replaces: DelegatedDecision | None = None,
) -> DelegatedDecision:
    """Number, write and register a decision, and put it in the queue for notification (F17/K16).

    The number is the next of its kind and year, from a locked counter. Without ``case_id`` a case
    is opened for it. A ``ruling`` settles the case's matter, or corrects the decider's own earlier
    ruling on it; ``leaves_matter`` says that the decision does neither. It ``replaces`` a mistyped decision
    that has no ruling.

    Raises:
        DomainError: what :func:`check_decision` raises; ``delegation.not_on_board`` on
            ``decided_by_id`` for an urgent decision by somebody outside the board;
            ``delegation.no_mandate``, ``recusal.recorded``, ``delegation.twice``.
        UnreviewedTextError: when it copies confidential words to a case that is not secret.
        NotFound: when there is no such person or case.
    """
    typed, ground = cleaning.split_att_clauses(clauses), ground.strip()
    att_clauses = between_meetings.word_decision(
        session, case_id, typed, ruling, leaves_matter=leaves_matter, may_correct=True
    )
    domain.check_decision(kind, decided_on, heading, att_clauses, ground, urgency, today=clock.today())
    if replaces and not is_replaceable(session, replaces):
        raise DomainError("delegation.replaced", label=replaces.label)
    if replaces and decided_on < min(replaces.decided_on, replaces.case.opened_on) - domain.MAX_BACKDATING:
        raise DomainError("delegation.long_before", field="decided_on")
    body = organisation_queries.get_board(session)
    decision = DelegatedDecision(
        kind=kind,
        year=decided_on.year,
        body_id=body.id,
        case_id=case_id,
        decided_on=decided_on,
        decided_by_id=decided_by_id,
        heading=heading.strip(),
        background=background.strip(),
        clauses=list(att_clauses),
        ground=ground,
        urgency=urgency.strip(),
        replaces_id=replaces.id if replaces else None,
        registered_at=clock.now(),
        registered_by=actor.name if actor else audit_log.SYSTEM_NAME,
    )
    decider = _resolve_decider(session, decision)
    recusals.require_impartial(session, [case_id], decided_by_id, on=decided_on, field="decided_by_id")
    decision.decided_by = decider.text
    if duplicate := queries.find_duplicate(session, decision):
        raise DomainError("delegation.twice", label=duplicate.label)
    case = (
        register.get_case(session, case_id)
        if case_id
        else register_cases.open_case(session, actor=actor, heading=heading)
    )
    typed_text = "\n".join([heading, decision.background_words, *typed, ground, urgency])
    require_review(session, map_unreviewed(session, typed_text, about=case if case_id else body))
    decision.case_id = case.id
    decision.number = counters.allocate(session, domain.build_counter_name(kind, decision.year))
    context = build_base_context(session, body, case, decision.heading, decision.label, decided_on)
    context |= _build_decision_context(decision, decider) | {"sekretess": secrecy.find_provision(session, case)}
    corrected = between_meetings.find_delegate_ruling(between_meetings.get_matter(session, case.id)) if ruling else None
    earlier = corrected or replaces
    if earlier:
        context["anmals"] = f"Beslutet rättar och ersätter {earlier.label}. {context['anmals']}"
    decision.file_version_id = store_document(session, actor, DELEGATIONSBESLUT, context).id
    session.add(decision)
    session.flush()
    _record_audit(session, actor, decision, "registered", f"registrerade {decision.label}, {decision.heading}")
    summary = f"beslutat den {decided_on.isoformat()} av {decision.decided_by}"
    if earlier:
        summary += f", som rättelse av {earlier.label}"
    origin = Origin(delegated_decision_id=decision.id)
    record_id = register_and_queue(session, actor, decision, decided_on, summary=summary, origin=origin)
    if ruling is not None:
        mandate = UrgentDecision(decider.roles) if kind is DecisionKind.URGENT else Delegation(decider.roles)
        authority = DelegateCorrection(mandate, decided_by_id, mandate.origin) if corrected else mandate
        name = capfirst(f"{decider.title} {decider.name}")
        recorded = DecisionRecorded(case.id, record_id, decided_on, body.id, name, decision.label, ruling.clauses)
        gate.put_into_effect(between_meetings.get_matter(session, case.id), ruling, authority, recorded, actor=actor)
    if replaces:
        _retire_decision(session, actor, replaces, decision)
    _tell_decider(session, actor, decision)
    return decision


def is_replaceable(session: Session, decision: DelegatedDecision) -> bool:
    """Say whether a decision is words alone, and has not been replaced."""
    return decision.replacement is None and decision not in map_ruling_decisions(session, decision.case_id).values()


def _retire_decision(session: Session, actor: Actor | None, old: DelegatedDecision, new: DelegatedDecision) -> None:
    """Let the case's heading, unless it has been edited, and the notification follow a correction."""
    _record_audit(session, actor, old, "replaced", f"rättade {old.label} genom {new.label}")
    if new.case_id == old.case_id:
        register_cases.follow_source(session, actor, old.case, heading=(old.heading, new.heading))
    replace_notification(session, actor, Origin(delegated_decision_id=old.id), Origin(delegated_decision_id=new.id))


def find_correctable_ruling(session: Session, decision: DelegatedDecision) -> MatterRuling | None:
    """Return the ruling of a decision for as long as it is in effect and not annulled."""
    in_effect = between_meetings.find_delegate_ruling(find_matter(session, decision.case_id))
    return (
        in_effect.ruling if in_effect and in_effect.decision_id == decision.id and not in_effect.is_annulled else None
    )


def build_case_choices(session: Session) -> dict[str, str]:
    """Return the cases that a decision can belong to, a new one first."""
    return {"0": "Skapa ett nytt ärende"} | agenda_queries.map_case_choices(session)


def _resolve_decider(session: Session, decision: DelegatedDecision) -> _Decider:
    """Return the decider's name and role; refuse somebody whom the board cannot delegate to (FinsamL 10 §)."""
    person = accounts.get_person(session, decision.decided_by_id)
    seats = [
        seat
        for seat in queries.list_deciding_seats(session)
        if seat.person_id == person.id and covers(seat, decision.decided_on)
    ]
    if decision.kind is DecisionKind.URGENT:
        seats = [seat for seat in seats if seat.body_id == decision.body_id and seat.role is not Role.SUBSTITUTE]
        if not seats:
            raise DomainError("delegation.not_on_board", field="decided_by_id", name=person.name)
    if not seats:
        raise DomainError("delegation.no_mandate", field="decided_by_id", name=person.name)
    return _Decider(person.name, seats[0].role_word, seats[0].role, frozenset(seat.role for seat in seats))


def _tell_decider(session: Session, actor: Actor | None, decision: DelegatedDecision) -> None:
    """E-mail the one in whose name somebody else has registered a decision."""
    person = decision.person
    if actor is None or actor.person_id == person.id or not may_email(session, person.email):
        return
    queue_rendered(
        session,
        render_email("decisions/delegated/email/registered.txt", title=decision.label, decision_id=decision.id),
        sender=get_association_name(session),
        address=person.email,
        name=person.name,
        subject_type=DelegatedDecision.__tablename__,
        subject_id=decision.id,
    )


def build_base_context(
    session: Session, body: Body, case: Case | None, heading: str, name: str, day: date
) -> dict[str, Any]:
    """Build the template context common to all decisions outside meetings."""
    return {
        "forbund": build_letterhead(organisation_queries.get_association(session)),
        "organ": body.name,
        "datum": day.isoformat(),
        "dnr": case.number if case else "",
        "rubrik": heading,
        "beteckning": name,
        "beslutsdag": ui.long_date(day),
        "anmals": f"Beslutet anmäls vid nästa sammanträde i {format_mid_sentence(body.name)}.",
    }


def _build_decision_context(decision: DelegatedDecision, decider: _Decider) -> dict[str, Any]:
    """Return the rest of the document, in the vocabulary of DELEGATIONSBESLUT."""
    is_urgent = decision.kind is DecisionKind.URGENT
    is_chair = is_urgent and decider.role is Role.CHAIR
    return {
        "dokumenttyp": "Ordförandens brådskande beslut" if is_urgent else "Beslut på delegation",
        "beslutsfattare": decision.decided_by,
        "stod": decision.ground,
        "bakgrund": parse_prose(decision.background),
        "bradska": parse_prose(decision.urgency, marked=True),
        "beslut_inledning": "Ordföranden beslutar" if is_chair else f"{decider.text}, beslutar",
        "att": list(decision.clauses),
    }


def store_document(
    session: Session, actor: Actor | None, kind: DocumentKind, context: Mapping[str, Any]
) -> FileVersion:
    """Render and store a decision's document, named like "Delegationsbeslut 3-2017.docx"."""
    label = context["beteckning"]
    filename = f"{label.replace('/', '-')}.docx"
    return files.render_and_store(session, kind, context, actor=actor, filename=filename, title=label)


def register_and_queue(
    session: Session,
    actor: Actor | None,
    decision: Decided,
    day: date,
    *,
    summary: str,
    origin: Origin,
    papers: Iterable[int] = (),
) -> int:
    """Register a decision in its case and queue its notification; return the record's id."""
    content = f"{decision.label}, {decision.heading}"
    record = register_records.register_record(
        session,
        actor=actor,
        case_id=decision.case_id,
        dated=day,
        content=content,
        file_version_ids=[decision.file_version_id, *papers],
    )
    agenda_services.enqueue_matter(
        session,
        actor=actor,
        body_id=decision.body_id,
        reason=WaitingReason.NOTIFICATION,
        kind=ItemKind.NOTIFICATION,
        heading=content,
        case_id=decision.case_id,
        source_label=summary,
        origin=origin,
    )
    session.flush()
    return record.id


def queue_committee_minutes(session: Session, actor: Actor | None, attested: AttestedMinutes) -> None:
    """Queue a committee's attested minutes for notification to the board (F17/K16)."""
    if agenda_queries.get_meeting(session, attested.meeting_id).body.kind is not BodyKind.COMMITTEE:
        return
    day = ui.long_date(attested.meeting_on)
    agenda_services.enqueue_matter(
        session,
        actor=actor,
        body_id=organisation_queries.get_board(session).id,
        reason=WaitingReason.NOTIFICATION,
        kind=ItemKind.NOTIFICATION,
        heading=f"{format_genitive(attested.body_name)} protokoll den {day}, {attested.paragraphs}",
        case_id=attested.case_id,
        origin=Origin(minutes_version_id=attested.version_id),
    )


def on_minutes_attested(session: Session, actor: Actor | None, attested: AttestedMinutes) -> None:
    """Mark the decisions that the attested §§ notified; requeue the rest (F17/K16)."""
    mark_notified(session, actor, attested, _record_audit, lambda m: m.delegated_decision_id, queries.get_decision)
    mark_notified(
        session,
        actor,
        attested,
        _record_audit,
        lambda m: m.minutes_version_id or m.correction_id or m.record_id,
        lambda *_: None,
    )


def mark_notified(
    session: Session,
    actor: Actor | None,
    attested: AttestedMinutes,
    note: audit_log.Recorder,
    get_id: Callable[[WaitingMatter], int | None],
    find: Callable[[Session, int], Decided | None],
) -> None:
    """Mark one kind of decisions as notified by attested §§, and requeue the untreated.

    Rules F17/K16 and PC. ``get_id`` gives a matter's decision if it is of that kind, and ``find``
    returns None when there is no row to mark.
    """
    for matter in agenda_queries.list_matters_on_agenda(session, attested.meeting_id):
        decision_id = get_id(matter)
        if decision_id is None:
            continue
        facts = minutes.load_minutes(session, attested.meeting_id)
        decision = find(session, decision_id)
        item_id = matter.agenda_item_id
        paragraph = next((candidate for candidate in facts.paragraphs if candidate.agenda_item_id == item_id), None)
        if paragraph is None or not is_dealt_with(paragraph):
            return_notification(session, matter)
        elif decision:
            decision.notified_in = paragraph.label
            decision.notified_on = facts.day_of(paragraph.place) if facts.day_breaks else attested.meeting_on
            sentence = f"registrerade att {decision.label} anmäldes i {paragraph.label} den {decision.notified_on}"
            note(session, actor, decision, "notified", sentence)


def list_decision_series(_session: Session, year: int) -> list[NumberSeries]:
    """Return the year's series, one for each kind of decision (rule NUM)."""
    return [
        NumberSeries(
            domain.build_counter_name(kind, year),
            Numbered.OUTSIDE,
            f"Nästa {word.lower()}",
            partial(format_label, kind, year=year),
        )
        for kind, word in domain.KIND_WORDS.items()
    ]


def name_waiting_matter(session: Session, matter: WaitingMatter) -> str:
    if matter.delegated_decision_id:
        return queries.get_decision(session, matter.delegated_decision_id).label
    return matter.heading if matter.minutes_version_id else ""  # a committee's minutes are named by day and §§


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List the decisions that the board reads. Subscribes to the register's ``exposures``."""
    decisions = queries.list_decisions_by_ids(session, rows.get("delegated_decision", ()))
    readers = "Styrelsen och revisorerna läser beslutet efter inloggning."
    return [Exposure(f"Delegationsbeslut: {decision.heading}", readers) for decision in decisions]
