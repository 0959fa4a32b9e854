"""Change, remove and replace an application's collaborators, and store their comments."""

from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.services import quotas
from app.funding.agreements.exchange import merge_answers
from app.funding.applications import notifications
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.access import PART_WORDS, WriterPart
from app.funding.applications.models import Application, Collaborator, FormerCollaborator
from app.funding.applications.notifications import Recipient
from app.funding.applications.services import (
    IN_ANSWERS,
    Colleague,
    add_collaborator,
    ensure_applicant_login,
    record_audit,
    require_no_personal_numbers,
)
from app.funding.applying import queries
from app.funding.applying.domain import completions, limits
from app.funding.applying.models import SectionComment
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db, erasure
from app.kernel.mail.templates import render_email

if TYPE_CHECKING:
    from app.association.accounts.models import Person


def notify_added_collaborator(
    session: Session, application: Application, person: Person, colleague: Colleague, url: str, *, actor: Actor | None
) -> None:
    """E-mail a person that they have been added to an application, with its URL."""
    email = render_email(
        "funding/applying/email/collaborator_added.txt",
        application=application,
        invited_subject=queries.INVITATION_SUBJECT,
        inviter=actor.name if actor else "",
        part=PART_WORDS[colleague.part],
        link=url,
    )
    recipients = [notifications.Recipient(person.name, person.email or colleague.email)]
    notifications.queue_emails(session, application, email, to=recipients)


def get_collaborator(session: Session, application_id: int, person_id: int) -> Collaborator:
    """Return an application's collaborator by person id; raises NotFound."""
    collaborators = application_queries.list_collaborators(session, application_id)
    return db.or_404(
        next((collaborator for collaborator in collaborators if collaborator.person_id == person_id), None)
    )


def change_part(session: Session, *, actor: Actor, application_id: int, person_id: int, part: WriterPart) -> None:
    """Change what a colleague may do; somebody who can submit must remain.

    Raises:
        DomainError: ``application.last_to_submit``.
        NotFound: the person does not work with the application.
    """
    application = application_queries.get_application_for_update(session, application_id)
    collaborator = get_collaborator(session, application_id, person_id)
    if collaborator.part is part:
        return
    _require_other_submitter(session, application_id, collaborator)
    collaborator.part = part
    log_text = f"ändrade uppgiften för {collaborator.person.name}: {PART_WORDS[part].lower()}"
    record_audit(session, actor, application, "change_part", log_text, person_id=person_id, part=part)


def remove_collaborator(session: Session, *, actor: Actor, application_id: int, person_id: int) -> None:
    """Remove a collaborator. What they wrote stays.

    Raises:
        DomainError: ``application.last_to_submit``.
        NotFound: the person does not work with the application.
    """
    application = application_queries.get_application_for_update(session, application_id)
    collaborator = get_collaborator(session, application_id, person_id)
    _require_other_submitter(session, application_id, collaborator)
    is_self = person_id == actor.person_id
    log_text = "lämnade ansökan" if is_self else f"tog bort {collaborator.person.name} från ansökan"
    session.delete(collaborator)
    session.merge(FormerCollaborator(application_id=application.people_id, person_id=person_id, removed_at=clock.now()))
    record_audit(session, actor, application, "remove_collaborator", log_text, person_id=person_id)


def _require_other_submitter(session: Session, application_id: int, collaborator: Collaborator) -> None:
    """Refuse a change to a collaborator that would leave nobody who can submit."""
    if find_only_submitter(application_queries.list_collaborators(session, application_id)) is collaborator:
        raise DomainError("application.last_to_submit")


def find_only_submitter(collaborators: Iterable[Collaborator]) -> Collaborator | None:
    """Return the only collaborator who can submit, or None if there is not exactly one."""
    submitters = [row for row in collaborators if row.part is WriterPart.SUBMIT]
    return submitters[0] if len(submitters) == 1 else None


NAMED_CONTACT = -1
"""Stands in a person id's place for the contact whom the answers name, if she has no account."""


def find_named_contact(session: Session, application: Application) -> Recipient | None:
    """Return the first contact in the answers who is not a collaborator."""
    taken = {row.person.email.lower() for row in application_queries.list_collaborators(session, application.id)}
    contacts = notifications.list_contacts(session, application)
    return next((contact for contact in contacts if contact.email.lower() not in taken), None)


def _list_naming_contacts(session: Session, application: Application) -> list[Application]:
    """List the applications that name the grant's contacts: the one that holds them, and those on the full form."""
    if application.names_successor:
        return [application]
    sharing = session.scalars(select(Application).where(application_queries.PEOPLE_ID.in_([application.people_id])))
    return [each for each in sharing if not (each.topic and each.people_from_id)]


def retire_contact(
    session: Session, actor: Actor, application: Application, email: str | None, successor: Recipient | None
) -> None:
    """Put a successor in the place of the contact with this address, who loses her access. None replaces nobody."""
    is_same_address = successor is not None and successor.email.lower() == (email or "").lower()
    for each in _list_naming_contacts(session, application):
        people = application_queries.get_answers(session, each.id).get("contacts", {}).get("people") or ()
        contacts = [person for person in people if person.get("role") == "contact"]
        leaving = [
            person for person in contacts if email is not None and (person.get("email") or "").lower() == email.lower()
        ]
        staying = [person for person in people if person not in leaving]
        is_listed = any(
            successor and person.get("email") == successor.email for person in contacts if person in staying
        )
        if successor and not is_listed and (leaving or each.on_paper or application.on_paper):
            entry = {"role": "contact", "name": successor.name, "email": successor.email}
            staying.insert(0 if leaving else len(staying), leaving[0] | entry if leaving and is_same_address else entry)
        if staying != list(people):
            merge_answers(session, actor.name, each, "contacts", {"people": staying})
    for row in application_queries.list_collaborators(session, application.id):
        if email and row.person.email.lower() == email.lower() and not (is_same_address or application.names_successor):
            session.delete(row)
    session.flush()


def replace_contact(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    colleague: Colleague,
    leaving_id: int | None,
    build_link: Callable[[str], str],
    page: str,
    without_login: bool = False,
) -> None:
    """Make a person the contact, in the answers and as a submitter who is invited if needed; optionally remove another.

    The collaborators are notified, including one who leaves. ``without_login`` only names the contact of an
    application on paper, and sends nothing. So does a change of owner, whose contacts get logins when it is signed.

    Raises:
        DomainError: on ``email`` or ``family_name``; ``application.replaced_by_same``.
    """
    application = application_queries.get_application_for_update(session, application_id)
    leaving = _find_leaving(session, application, leaving_id)
    successor = Recipient(f"{colleague.given_name} {colleague.family_name}", colleague.email)
    if application.names_successor or (without_login and application.on_paper):
        require_no_personal_numbers(
            session, notifications.get_screening_place(application), IN_ANSWERS, family_name=successor.name
        )
        retire_contact(session, actor, application, leaving.email if leaving else None, successor)
        log_text = f"gjorde {successor.name} till kontakt" + (f" i stället för {leaving.name}" if leaving else "")
        record_audit(session, actor, application, "replace_contact", log_text)
        return
    named = find_named_contact(session, application)
    earlier_recipients = notifications.list_recipients(session, application)
    person = ensure_applicant_login(session, actor=actor, colleague=colleague, build_link=build_link)
    if person.id == leaving_id:
        raise DomainError("application.replaced_by_same", field="email", name=person.name)
    log_text = _set_contact(session, actor, application, person, leaving_id)
    if leaving:
        retire_contact(session, actor, application, leaving.email, Recipient(person.name, person.email))
    if leaving and named and named.name == leaving.name:  # the answers have her at another address than her login
        retire_contact(session, actor, application, named.email, Recipient(person.name, person.email))
    notify_added_collaborator(session, application, person, colleague, page, actor=actor)
    email = render_email(
        "funding/applying/email/contact_replaced.txt", application=application, editor=actor.name, change=log_text
    )
    others = [row for row in earlier_recipients if row.email.lower() != (person.email or "").lower()]
    notifications.queue_emails(
        session, application, email, to=[row for row in others if row != leaving or not row.named_only]
    )


def _find_leaving(session: Session, application: Application, leaving_id: int | None) -> Recipient | None:
    if leaving_id == NAMED_CONTACT:
        return find_named_contact(session, application)
    people = (row.person for row in application_queries.list_collaborators(session, application.id))
    return next((Recipient(person.name, person.email) for person in people if person.id == leaving_id), None)


def _set_contact(
    session: Session, actor: Actor, application: Application, person: Person, leaving_id: int | None
) -> str:
    """Make the replacement among the collaborators, and return the log's text."""
    collaborator_by_person = {
        collaborator.person_id: collaborator
        for collaborator in application_queries.list_collaborators(session, application.id)
    }
    new_contact = collaborator_by_person.get(person.id) or add_collaborator(
        session, actor, application, person, WriterPart.SUBMIT
    )
    new_contact.part = WriterPart.SUBMIT
    if new_contact not in application_queries.list_remaining_collaborators(session, application.id):
        new_contact.added_at = clock.now()  # she had left, and is back
    leaving = collaborator_by_person.get(leaving_id or 0)
    replacement_text = ""
    if leaving is not None:
        session.delete(leaving)
        replacement_text = f" i stället för {leaving.person.name}"
    subject_word = "insatsen" if application.moved_in else "ansökan"
    log_text = f"gjorde {person.name} till kontakt för {subject_word}{replacement_text}"
    details = {"person_id": person.id, "left": leaving_id if leaving is not None else None}
    record_audit(session, actor, application, "replace_contact", log_text, **details)
    return log_text


def get_comments_place(application_id: int) -> str:
    """Return the screening key for comments; an approval there does not cover letters."""
    return f"{SectionComment.__tablename__}:{application_id}"


def add_comment(session: Session, *, actor: Actor, application_id: int, key: str, text: str) -> SectionComment:
    """Add a comment on one form page, within the quota; it is never submitted.

    Raises:
        DomainError: on ``text`` when it is empty or holds a personnummer (rule F4).
        NotFound: when the application has no such part.
    """
    application = application_queries.get_application(session, application_id)
    title = db.or_404(completions.map_section_titles(application.form).get(key))
    if not text.strip():
        raise DomainError("application.comment_missing", field="text")
    require_no_personal_numbers(session, get_comments_place(application.id), IN_ANSWERS, text=text)
    quotas.spend_unless_office(session, limits.COMMENTS, actor)
    comment = SectionComment(
        application_id=application_id,
        key=key,
        text=text.strip(),
        person_id=actor.person_id,
        written_by=actor.name,
        written_at=clock.now(),
    )
    session.add(comment)
    record_audit(session, actor, application, "commented", f"kommenterade delen {title}")
    return comment


def remove_comment(session: Session, *, actor: Actor, application_id: int, comment_id: int) -> SectionComment:
    """Delete one's own comment; raises NotFound for somebody else's."""
    comment = queries.get_comment(session, application_id, comment_id)
    if comment.person_id != actor.person_id:
        raise NotFound
    session.delete(comment)
    erasure.request_compaction(session)
    application = application_queries.get_application(session, application_id)
    record_audit(session, actor, application, "comment_removed", "tog bort sin kommentar")
    return comment


def settle_comment(session: Session, *, actor: Actor, application_id: int, comment_id: int) -> SectionComment:
    """Mark a comment as settled, idempotently; raises NotFound."""
    comment = queries.get_comment(session, application_id, comment_id)
    if comment.settled_at is None:
        comment.settled_at = clock.now()
        application = application_queries.get_application(session, application_id)
        log_text = f"markerade en kommentar från {comment.written_by} som klar"
        record_audit(session, actor, application, "comment_settled", log_text)
    return comment
