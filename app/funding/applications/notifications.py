"""E-mails about an application, and who on the applicant's side gets them."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name, has_login
from app.association.organisation.queries.departures import may_email
from app.documents.screening import queries as screening
from app.documents.secret_text import queries as secret_text
from app.funding.applications import queries
from app.funding.applications.models import Application
from app.kernel.core import settings
from app.kernel.database import memo, secrecy
from app.kernel.mail import outbox
from app.kernel.mail.templates import Email, find_secret_case, queue_rendered
from app.kernel.text.sensitive_content import SensitiveFinding

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


SUBJECT_TYPE = Application.__tablename__
"""E-mails are filed under the application, so that its page can show them."""


@dataclass(frozen=True, slots=True)
class Recipient:
    """Someone who gets e-mail about an application."""

    name: str
    email: str
    named_only: bool = False  # named in the answers, which gives no access to the application


def get_addressee(session: Session, application: Application) -> Application:
    """Return the application whose organisation and contacts a letter names, and is sent to.

    The answer to a short change goes to the grant's owner, also when another is to take over.
    """
    return session.get_one(Application, application.people_id) if application.topic else application


def list_recipients(session: Session, application: Application) -> list[Recipient]:
    """List the addressee's collaborators, and on paper also its contacts. A granted new owner's contacts come last.

    If that gives nobody, as an idea may, the organisation's e-mail address is used. Those who have left are not listed.
    """
    if application.is_office_proposal:
        return []
    rows = queries.recall_remaining_collaborators(session, application.id)
    people = _drop_leavers(session, [Recipient(row.person.name, row.person.email) for row in rows])
    if application.on_paper and not (application.topic and people):
        addressee = get_addressee(session, application)
        people += _drop_leavers(session, list_contacts(session, addressee))
        people = people or _drop_leavers(session, _list_organisation_address(session, addressee))
    if application.names_successor and application.awaits_agreement:
        people += _drop_leavers(session, list_contacts(session, application))
    return people


def list_agreement_recipients(session: Session, application: Application) -> list[Recipient]:
    """List those with an address who get an agreement to sign. An owner that leaves is no party to it."""
    people = (
        list_contacts(session, application) if application.names_successor else list_recipients(session, application)
    )
    return [person for person in people if person.email]


def _drop_leavers(session: Session, people: list[Recipient]) -> list[Recipient]:
    return [person for person in people if not person.email or may_email(session, person.email)]


def _list_organisation_address(session: Session, application: Application) -> list[Recipient]:
    section = queries.find_section_row(session, application.id, "organisation")
    email = section.content.get("email") if section else None
    return [Recipient(application.organisation, email, named_only=True)] if email else []


def list_contacts(session: Session, application: Application) -> list[Recipient]:
    """List the contact persons that the answers name."""
    people = queries.get_answers(session, application.id).get("contacts", {}).get("people") or ()
    return [
        Recipient(person.get("name") or "", person.get("email") or "", named_only=True)
        for person in people
        if person.get("role") == "contact"
    ]


def list_named_only(session: Session, table_name: str, row_id: int) -> set[str]:
    """Return the addresses that get e-mail about an application without being its collaborators."""
    if table_name != SUBJECT_TYPE:
        return set()
    recipients = list_recipients(session, session.get_one(Application, row_id))
    collaborators = {row.email.lower() for row in recipients if not row.named_only}
    return {row.email.lower() for row in recipients} - collaborators


def is_secret(session: Session, application: Application) -> bool:
    """Say whether e-mail about the application goes without names, typed text and attachments (rule O3)."""
    key = f"secrecy of application {application.id}"
    return memo.memoize(session, key, lambda: find_secret_case(session, SUBJECT_TYPE, application.id) is not None)


def split_by_delivery(
    session: Session, application: Application, *, is_withheld: bool
) -> tuple[list[Recipient], list[Recipient]]:
    """Return those whom a document reaches by e-mail, and those with an address who need it by post.

    A document that ``is_withheld`` from the e-mail reaches only those who can log in and open the application.
    """
    by_address: dict[str, Recipient] = {}
    for recipient in list_recipients(session, application):
        if recipient.email:
            by_address.setdefault(recipient.email.lower(), recipient)
    recipients = list(by_address.values())
    if not is_withheld:
        return recipients, []
    reached = [row for row in recipients if not row.named_only and has_login(session, row.email)]
    return reached, [row for row in recipients if row not in reached]


def get_screening_place(application: Application) -> str:
    """Return the key under which the application's sensitive findings are approved.

    All its texts share the key, so that a finding is approved only once.
    """
    return f"{SUBJECT_TYPE}:{application.id}"


def build_application_path(application: Application, suffix: str = "") -> str:
    return f"/ansokningar/{application.id}{suffix}"


def build_application_url(application: Application, suffix: str = "") -> str:
    return settings.absolute_url(build_application_path(application, suffix))


def list_letter_findings(session: Session, application: Application, data: object) -> list[SensitiveFinding]:
    """Find personnummer and other matters' confidential text in the data of a document for the applicant."""
    place = get_screening_place(application)
    check = secret_text.load_check(session)
    return secret_text.list_text_findings(check, data, place=place, where="Brevet", about=application)


def screen_attachment(session: Session, application: Application, file: FileVersion) -> list[dict[str, str]]:
    """Return the attachments: the file, or none if it is secret or has an unapproved finding (rules O3, GDPR)."""
    attachments = [outbox.to_attachment(file)]
    findings = list_letter_findings(session, application, file.data or file.filename)  # an upload has no data
    is_withheld = screening.list_unapproved_findings(session, findings) or secrecy.list_grounds(session, file)
    return [] if is_withheld else attachments


def queue_emails(
    session: Session,
    application: Application,
    email: Email,
    *,
    to: Iterable[Recipient] | None = None,
    attachments: Sequence[dict[str, str]] = (),
) -> int:
    """Queue the e-mail once for each address, and return how many there are.

    It goes to :func:`list_recipients` unless ``to`` is given.
    """
    sender = get_sender_name(session)
    queued_addresses: set[str] = set()
    for recipient in list_recipients(session, application) if to is None else to:
        if not may_email(session, recipient.email) or recipient.email.lower() in queued_addresses:
            continue
        queued_addresses.add(recipient.email.lower())
        queue_rendered(
            session,
            email,
            sender=sender,
            address=recipient.email,
            name=recipient.name,
            subject_type=SUBJECT_TYPE,
            subject_id=application.id,
            attachments=attachments,
        )
    return len(queued_addresses)
