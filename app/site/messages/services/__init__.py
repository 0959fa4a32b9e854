"""Sending a message from the office: checked, registered and queued in one transaction."""

import hashlib
from collections.abc import Callable, Collection
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.association.accounts.services import quotas
from app.association.outgoing import services as outgoing
from app.association.register.services import cases as register_cases
from app.association.register.services.records import store_uploads
from app.documents.screening.queries import list_approval_ids
from app.documents.secrecy.queries import find_approval
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.mail.outbox import to_attachment
from app.kernel.mail.templates import queue_rendered, render_email
from app.site.messages import domain, queries
from app.site.messages.models import OfficeMessage
from app.site.messages.services import attachments as attachment_services

if TYPE_CHECKING:
    from app.association.register.models import Record

_NO_FILES = domain.Enclosures()


class Sent(NamedTuple):
    record: Record
    recipient_count: int


def send_message(
    session: Session,
    *,
    actor: Actor,
    load_audience: Callable[[Session], domain.Audience],
    addresses: Collection[str],
    subject: str,
    text: str,
    enclosures: domain.Enclosures = _NO_FILES,
) -> Sent | None:
    """Send each chosen person an e-mail of their own, and register the message.

    Nobody gets the same words and files twice in a day, so a double press returns None and sends nothing.
    """
    queries.lock_writer(session, actor.person_id)
    audience, today = load_audience(session), clock.today()
    chosen = audience.choose(addresses)
    case = queries.find_case(session, audience, today)
    message = OfficeMessage(
        case_id=case.id if case else None,
        call_id=audience.call_id,
        body_id=audience.body_id,
        sent_on=today,
        subject=subject,
        text=text,
        answered_file_id=audience.answered.file_id if audience.answered else None,
    )
    enclosed = attachment_services.choose_case_files(session, audience.case_id, enclosures)
    checksums = {file.sha256 for file in enclosed} | {
        hashlib.sha256(content).hexdigest() for _, content in enclosures.uploads
    }
    reached = queries.list_reached(session, message, checksums)
    chosen = [(group, person) for group, person in chosen if person.key not in reached]
    if not chosen:
        return None
    quotas.spend(session, domain.MESSAGES, actor.person_id)
    case = case or register_cases.open_case(
        session, actor=actor, heading=audience.title, responsible_id=actor.person_id
    )
    session.flush()
    message.case_id = case.id
    session.add(message)
    session.flush()
    outgoing.require_no_secret_case(session, [message], field="text")
    enclosed += store_uploads(session, actor, enclosures.uploads, title="Bilaga till e-post")
    attachments = [to_attachment(file) for file in enclosed]
    findings = attachment_services.screen_message(session, actor, message, enclosed, enclosures, addresses)
    message.approval_ids = list_approval_ids(session, findings)
    approval = find_approval(session, findings)
    greeting, rest = domain.split_greeting(text)
    sender = f"{actor.name}\n{get_sender_name(session)}"
    for group, person in chosen:
        queued = queue_rendered(
            session,
            render_email(
                "site/messages/email/message.txt", message=message, text=rest, own_greeting=greeting, why=group.reason
            ),
            sender=sender,
            address=person.email,
            name=person.name,
            subject_type=message.__tablename__,
            subject_id=message.id,
            attachments=attachments,
            approval=approval,
        )
        queued.thread = audience.answered.thread if audience.answered else None
    people = [person for _, person in chosen]
    record = outgoing.register_typed_text(
        session,
        actor,
        domain.format_record(actor.name, people, subject, text),
        case_id=case.id,
        content=subject,
        counterpart=domain.describe_counterpart(people),
        sources=[(message, "text"), (message, "subject")],
        attached_ids=[file.id for file in enclosed],
    )
    session.flush()
    message.record_id = record.id
    return Sent(record, len(people))
