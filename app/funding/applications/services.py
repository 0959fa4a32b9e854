"""Shared application services: state changes, audit log, case records, collaborators."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts import services as people
from app.association.accounts.services import person_lookup
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services.seats import SeatValues, add_seat
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.association.reminders.services import arrivals
from app.documents.files import services as files
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.funding.applications import queries
from app.funding.applications.domain import states
from app.funding.applications.domain.access import PART_WORDS, WriterPart
from app.funding.applications.domain.states import ApplicationEvent, ApplicationFacts
from app.funding.applications.models import Application, ApplicationFile, Collaborator
from app.funding.applications.notifications import build_application_path
from app.funding.applications.queries import get_case_id
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.text import sensitive_content
from app.kernel.text.rich.stored_text import spell_out_links

if TYPE_CHECKING:
    from app.association.accounts.models import Person
    from app.documents.files.models import FileVersion


record_audit = audit_log.Recorder("application")
_transition = audit_log.Transitioner(states.APPLICATION_MACHINE)
advance_request = audit_log.Transitioner(states.COMPLETION_MACHINE)


def advance_application(
    session: Session,
    actor: Actor | None,
    application: Application,
    event: ApplicationEvent,
    log_text: str,
    *,
    reason: str = "",
    **facts: bool,
) -> None:
    """Apply an event to the application's state machine, and log it.

    ``facts`` go to the guards; whether a completion is open is looked up if not given.

    Raises:
        DomainError: if its state does not allow it.
    """
    if "completion_open" not in facts:
        facts["completion_open"] = queries.find_open_completion_request(session, application.id) is not None
    _transition(session, actor, application, event, log_text, ApplicationFacts(**facts), note_text=reason)
    arrivals.forget_arrivals(session, actor=actor, path=build_application_path(application))


def create_collaborator(
    session: Session, actor: Actor | None, application: Application, person_id: int, part: WriterPart
) -> Collaborator:
    """Add a collaborator row to an application, without logging."""
    collaborator = Collaborator(application_id=application.people_id, person_id=person_id, part=part)
    collaborator.added_at, collaborator.added_by = (clock.now(), actor.name if actor else audit_log.SYSTEM_NAME)
    session.add(collaborator)
    return collaborator


def attach_file(
    session: Session, actor: Actor, application: Application, title: str, file: FileVersion
) -> ApplicationFile:
    """Make a stored file an attachment of an application."""
    attachment = ApplicationFile(application_id=application.id, title=title, file_version=file)
    attachment.added_at, attachment.added_by = clock.now(), actor.name
    session.add(attachment)
    return attachment


def register_in_case(
    session: Session,
    actor: Actor | None,
    application: Application,
    direction: RecordDirection,
    content: str,
    files: Sequence[int] = (),
    *,
    dated: date | None = None,
) -> None:
    """Register a record to or from the applicant in the case, with its files (rule O2)."""
    register_records.register_record(
        session,
        actor=actor,
        case_id=get_case_id(application),
        direction=direction,
        dated=dated,
        counterpart=application.organisation,
        content=content,
        file_version_ids=files,
    )


def store_text_file(
    session: Session, actor: Actor | None, title: str, text: str, sources: Sequence[files.Source]
) -> FileVersion:
    """Store a written message as a text file, so that its record can be read. ``sources`` have the same text."""
    return files.store_message(
        session,
        actor=actor,
        title=title,
        filename=f"{title} {clock.today().isoformat()}.txt",
        content=f"{text}\n".encode(),
        sources=sources,
    )


def notify_office(session: Session, actor: Actor | None, application: Application, text: str, path: str = "") -> None:
    """E-mail the office about an arrival; ``path`` extends the application's URL."""
    arrivals.record_arrival(
        session, actor=actor, about=application, text=text, path=build_application_path(application, path)
    )


def store_scan(
    session: Session, actor: Actor, title: str, filename: str, media_type: str, content: bytes
) -> FileVersion:
    """Store the scan of a paper document."""
    return files.store(
        session, actor=actor, kind="skanning", title=title, filename=filename, media_type=media_type, content=content
    )


def require_no_personal_number_in_reason(reason: str) -> None:
    if sensitive_content.personal_number_spans(reason):
        raise DomainError("release.holds_number", field="what_number")


# The personnummer error code depends on where the text goes.
IN_ANSWERS, IN_DECISION = "application.personal_number", "grant.personal_number"
IN_OPINION = "opinion.personal_number"


def require_no_personal_numbers(session: Session, place: str, code: str, **texts: str) -> None:
    """Refuse texts, keyed by field, with an unapproved personnummer (rule F4, rule F6).

    ``place`` is their subject (``notifications.get_screening_place``); numbers approved there by
    :func:`approve_false_positives` pass.

    Raises:
        DomainError: ``code`` on the field, with the ``number``.
    """
    for field, text in texts.items():
        for number in _iter_unapproved(session, sensitive_content.find_personal_numbers(spell_out_links(text)), place):
            raise DomainError(code, field=field, number=number)


def _iter_unapproved(session: Session, numbers: Iterable[str], place: str) -> Iterator[str]:
    for number in numbers:
        if screening_queries.list_unapproved_findings(
            session, sensitive_content.scan_text(number, place=place, where="")
        ):
            yield number


def approve_false_positives(
    session: Session, *, actor: Actor, place: str, where: str, texts: Mapping[str, Any], reason: str
) -> None:
    """Record why numbers in ``texts`` are not personnummer; do nothing without a reason.

    ``where`` names the text for the audit log.

    Raises:
        DomainError: ``release.holds_number`` on ``what_number``.
    """
    require_no_personal_number_in_reason(reason)
    spelled = {name: spell_out_links(text) if isinstance(text, str) else text for name, text in texts.items()}
    findings = sensitive_content.scan_data(spelled, place=place, where=where)
    screening.approve_findings(session, actor=actor, findings=findings, reason=reason, is_false_positive=True)


def mask_personal_numbers(session: Session, text: str, *, place: str) -> str:
    """Mask unapproved personnummer in a text that is e-mailed without review."""
    numbers = [text[start:end] for start, end in sensitive_content.personal_number_spans(text)]
    for number in _iter_unapproved(session, numbers, place):
        text = text.replace(number, sensitive_content.MASKED)
    return text


@dataclass(frozen=True, slots=True)
class Colleague:
    """A person to add as a collaborator: name, e-mail address and part."""

    given_name: str
    family_name: str
    email: str
    part: WriterPart = WriterPart.SUBMIT


def ensure_applicant_login(
    session: Session,
    *,
    actor: Actor | None,
    colleague: Colleague,
    build_link: Callable[[str], str],
    self_service: bool = False,
    send_email: bool = True,
) -> Person:
    """Find or create a person, seat them as applicant, and invite them if they lack a login.

    Raises:
        DomainError: as :func:`find_or_create_colleague`.
    """
    person = find_or_create_colleague(session, actor, colleague, self_service=self_service)
    ensure_applicant_seat(session, actor, person.id)
    if person.user is None or not person.user.is_activated:
        people.invite(
            session,
            actor=actor,
            person_id=person.id,
            email=colleague.email,
            build_link=build_link,
            send_email=send_email,
        )
    return person


def is_office_address(session: Session, email: str) -> bool:
    """Return whether an e-mail address belongs to someone in the office.

    The office checks and approves what applicants ask for, so it is never on their side.
    """
    office = seat_queries.list_office_seats(session, clock.today())
    user = accounts.find_user_by_email(session, email)
    if user is not None:
        return any(seat.person_id == user.person_id for seat in office)
    return any(seat.email.lower() == email.strip().lower() for seat in office)


def ensure_applicant_seat(session: Session, actor: Actor | None, person_id: int) -> None:
    today = clock.today()
    seats = seat_queries.get_person_roles(session, person_id, today)
    if not any(role is Role.APPLICANT for role, _ in seats):
        values = SeatValues(person_id=person_id, role=Role.APPLICANT, valid_from=today)
        add_seat(session, actor=actor, values=values)


def find_or_create_colleague(
    session: Session, actor: Actor | None, colleague: Colleague, *, self_service: bool
) -> Person:
    """Find a person by e-mail address or create one; refuse a closed login.

    With ``self_service`` somebody has followed a link sent to that address; otherwise the office
    asks.

    Raises:
        DomainError: on ``email`` or ``family_name``; ``application.login_closed``,
            ``accounts.address_reserved``.
    """
    if not colleague.email.strip():
        raise DomainError("application.collaborator_email_missing", field="email")
    user = accounts.find_user_by_email(session, colleague.email)
    if user is not None and user.closed_at is not None:
        # Only the office opens a login that it has closed.
        raise DomainError("application.login_closed", field="email")
    if user is not None:
        return user.person
    facts = people.PersonFacts(
        given_name=colleague.given_name.strip(),
        family_name=colleague.family_name.strip(),
        email=colleague.email.strip(),
    )
    if self_service:
        registered = person_lookup.find_mailbox_owner(session, facts.email)
    else:
        without_login = [row for row in accounts.list_people(session) if row.user_id is None]
        registered = person_lookup.find_by_address_and_name(without_login, facts.name, facts.email)
    if registered is not None:
        return accounts.get_person_entity(session, registered.id)
    person = people.create_person(session, actor=actor, facts=facts, self_registered=self_service)
    session.flush()
    return person


def add_collaborator(
    session: Session, actor: Actor | None, application: Application, person: Person, part: WriterPart
) -> Collaborator:
    """Add a person as a collaborator on an application, and log it."""
    former_filter = {"application_id": application.people_id, "person_id": person.id, "part": WriterPart.FORMER}
    # A former collaborator may continue with the new owner.
    session.execute(delete(Collaborator).filter_by(**former_filter))
    collaborator = create_collaborator(session, actor, application, person.id, part)
    is_own_act = actor is not None and actor.person_id == person.id
    action_text = "tackade ja till en inbjudan" if is_own_act else f"bjöd in {person.name}"
    log_text = f"{action_text}: {PART_WORDS[part].lower()}"
    details = {"person_id": person.id, "part": part}
    record_audit(session, actor, application, "add_collaborator", log_text, **details)
    return collaborator
