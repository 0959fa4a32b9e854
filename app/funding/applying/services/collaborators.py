"""Change, remove and replace an application's collaborators, and store their comments."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.services import quotas
from app.funding.applications import notifications
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import PART_WORDS, WriterPart
from app.funding.applications.models import Application, Collaborator
from app.funding.applications.services import (
    IN_ANSWERS,
    Colleague,
    add,
    let_in,
    note,
    refuse_personal_numbers,
)
from app.funding.applying import queries
from app.funding.applying.domain import completions, limits
from app.funding.applying.models import SectionComment
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.mail.templating import render_email

if TYPE_CHECKING:
    from app.association.accounts.models import Person


def mail_invited(
    session: Session,
    application: Application,
    person: Person,
    colleague: Colleague,
    page: str,
    *,
    actor: Actor | None,
) -> None:
    """E-mail a person that they have been added to an application, with its URL."""
    email = render_email(
        "funding/applying/email/collaborator_added.txt",
        application=application,
        invited_subject=queries.INVITED,
        inviter=actor.name if actor else "",
        part=PART_WORDS[colleague.part],
        link=page,
    )
    to = [notifications.Recipient(person.name, person.email or colleague.email)]
    notifications.queue_emails(session, application, email, to=to)


def colleague(session: Session, application_id: int, person_id: int) -> Collaborator:
    """Return an application's collaborator by person id; raises NotFound."""
    everybody = application_queries.collaborators(session, application_id)
    return db.or_404(next((one for one in everybody if one.person_id == person_id), None))


def change_part(
    session: Session, *, actor: Actor, application_id: int, person_id: int, part: WriterPart
) -> None:
    """Change what a colleague may do; somebody who can submit must remain.

    Raises:
        DomainError: ``application.last_to_submit``.
        NotFound: the person does not work with the application.
    """
    application = application_queries.application_for_update(session, application_id)
    found = _found(session, application_id, person_id, leaves=part is not WriterPart.SUBMIT)
    if found.part is part:
        return
    found.part = part
    sentence = f"ändrade uppgiften för {found.person.name}: {PART_WORDS[part].lower()}"
    details = {"person_id": person_id, "part": part}
    note(session, actor, application, "change_part", sentence, **details)


def remove_collaborator(
    session: Session, *, actor: Actor, application_id: int, person_id: int
) -> None:
    """Remove a collaborator; what they wrote stays.

    Raises:
        DomainError: ``application.last_to_submit``.
        NotFound: the person does not work with the application.
    """
    application = application_queries.application_for_update(session, application_id)
    found = _found(session, application_id, person_id, leaves=True)
    leaves = person_id == actor.person_id
    sentence = "lämnade ansökan" if leaves else f"tog bort {found.person.name} från ansökan"
    session.delete(found)
    note(session, actor, application, "remove_collaborator", sentence, person_id=person_id)


def _found(session: Session, application_id: int, person_id: int, *, leaves: bool) -> Collaborator:
    """Return a collaborator; refuse if the change would leave nobody who can submit."""
    found = colleague(session, application_id, person_id)
    people = application_queries.collaborators(session, application_id)
    if leaves and find_only_submitter(people) is found:
        raise DomainError("application.last_to_submit")
    return found


def find_only_submitter(people: Iterable[Collaborator]) -> Collaborator | None:
    """Return the only collaborator who can submit, or None if there is not exactly one."""
    submitters = [row for row in people if row.part is WriterPart.SUBMIT]
    return submitters[0] if len(submitters) == 1 else None


def replace_contact(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    colleague: Colleague,
    leaving_id: int | None,
    link_of: Callable[[str], str],
    page: str,
) -> Collaborator:
    """Make a person the application's submitter, optionally removing another.

    Everybody on the applicant's side is notified, including the one who leaves.

    Raises:
        DomainError: on ``email`` or ``family_name``; ``application.replaced_by_same``.
    """
    application = application_queries.application_for_update(session, application_id)
    told = notifications.list_recipients(session, application)
    person = let_in(session, actor=actor, colleague=colleague, link_of=link_of)
    if person.id == leaving_id:
        raise DomainError("application.replaced_by_same", field="email", name=person.name)
    there = {
        one.person_id: one for one in application_queries.collaborators(session, application_id)
    }
    found = there.get(person.id) or add(session, actor, application, person, WriterPart.SUBMIT)
    found.part = WriterPart.SUBMIT
    leaving = there.get(leaving_id or 0)
    instead = ""
    if leaving is not None:
        session.delete(leaving)
        instead = f" i stället för {leaving.person.name}"
    what = "insatsen" if application.moved_in else "ansökan"
    sentence = f"gjorde {person.name} till kontakt för {what}{instead}"
    details = {"person_id": person.id, "left": leaving_id if leaving is not None else None}
    note(session, actor, application, "replace_contact", sentence, **details)
    mail_invited(session, application, person, colleague, page, actor=actor)
    email = render_email(
        "funding/applying/email/contact_replaced.txt",
        application=application,
        editor=actor.name,
        change=sentence,
    )
    others = [row for row in told if row.email.lower() != (person.email or "").lower()]
    notifications.queue_emails(session, application, email, to=others)
    return found


def remarks_place(application_id: int) -> str:
    """Return the screening key for comments; an approval there does not cover letters."""
    return f"{SectionComment.__tablename__}:{application_id}"


def add_comment(
    session: Session, *, actor: Actor, application_id: int, key: str, text: str
) -> SectionComment:
    """Add a comment on one form page; it is never part of the submission.

    Raises:
        DomainError: on ``text`` when it is empty or holds a personnummer (rule F4).
        NotFound: when the application has no such part.
    """
    application = application_queries.application(session, application_id)
    title = db.or_404(completions.titles(application.form).get(key))
    if not text.strip():
        raise DomainError("application.comment_missing", field="text")
    refuse_personal_numbers(session, remarks_place(application.id), IN_ANSWERS, text=text)
    quotas.spend_unless_office(session, limits.COMMENTS, actor)
    made = SectionComment(
        application_id=application_id,
        key=key,
        text=text.strip(),
        person_id=actor.person_id,
        written_by=actor.name,
        written_at=clock.now(),
    )
    session.add(made)
    note(session, actor, application, "commented", f"kommenterade delen {title}")
    return made


def settle_comment(
    session: Session, *, actor: Actor, application_id: int, comment_id: int
) -> SectionComment:
    """Mark a comment as settled, idempotently; raises NotFound."""
    found = queries.comment(session, application_id, comment_id)
    if found.settled_at is None:
        found.settled_at = clock.now()
        application = application_queries.application(session, application_id)
        sentence = f"markerade en kommentar från {found.written_by} som klar"
        note(session, actor, application, "comment_settled", sentence)
    return found
