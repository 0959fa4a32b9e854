"""The mails about an application to those on the applicant's side."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.documents.screening import queries as screening
from app.funding.applications import queries
from app.funding.applications.domain.changes import Topic
from app.funding.applications.models import Application
from app.kernel.core import settings
from app.kernel.mail import outbox

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


SUBJECT = Application.__tablename__
"""Mails are filed under the application, so that its page can show them."""


@dataclass(frozen=True, slots=True)
class Recipient:
    """Somebody who gets a mail."""

    name: str
    email: str
    named_only: bool = False  # stands in the answers, which opens no page to them


def recipients(session: Session, application: Application) -> list[Recipient]:
    """Return those on the applicant's side; for one on paper also the contacts that it names.

    One on paper that names nobody, as an idea may, is answered at its organisation's address.
    """
    found = [
        Recipient(one.person.name, one.person.email)
        for one in queries.collaborators(session, application.id)
    ]
    if application.topic is Topic.OWNER:  # the new owner hears from us when it is granted
        named = application.awaits_agreement
    else:  # the contacts that a change has inherited may have left since
        named = application.on_paper and not (application.topic and found)
    if not named:
        return found
    return found + contacts(session, application) or _organisation(session, application)


def _organisation(session: Session, application: Application) -> list[Recipient]:
    section = queries.section_row(session, application.id, "organisation")
    email = section.content.get("email") if section else None
    return [Recipient(application.organisation, email, named_only=True)] if email else []


def contacts(session: Session, application: Application) -> list[Recipient]:
    """Return the contact persons that the answers name."""
    section = queries.section_row(session, application.id, "contacts")
    people = (section.content.get("people") or ()) if section else ()
    return [
        Recipient(one.get("name") or "", one.get("email") or "", named_only=True)
        for one in people
        if one.get("role") == "contact"
    ]


_FRAME = """Hej {name}

{text}

Med vänlig hälsning
{association}

--
Du får det här brevet för att du {why} {what} {title}.
"""


_ATTACHED = ("sha256", "filename", "media_type")
_READ_INSIDE = (
    "Dokumentet har uppgifter som inte skickas med vanlig e-post. Logga in och läs det hos "
    "ansökan, eller hör av dig till kansliet."
)

_NO_LOGIN = (
    "\n\nLänken kräver en inloggning till ansökan. Hör av dig till kansliet om du vill ha en, "
    "eller svara oss på samma sätt som ni sökte."
)


def letter_place(application: Application) -> str:
    """Return where a find in a letter stands: what is let out once is not asked about again."""
    return f"{SUBJECT}:{application.id}"


def page_of(application: Application, path: str = "") -> str:
    """Return the address of an application's page, or of one that goes on from it."""
    return f"/ansokningar/{application.id}{path}"


def link_to(application: Application, path: str = "") -> str:
    """Return the same address as it is written in a letter."""
    return settings.absolute_url(page_of(application, path))


def mail(
    session: Session,
    application: Application,
    heading: str,
    text: str,
    *,
    to: Iterable[Recipient] | None = None,
    file: FileVersion | None = None,
    attached: str = "",
    last: str = "",
    why: str = "arbetar med",
) -> int:
    """Put the same mail to each recipient in the outbox, once per address; return how many.

    It goes to :func:`recipients` when nobody else is named. ``attached`` is what is said about or
    from the ``file``, and ``last`` comes after it. A document with something that may have to stay
    inside is not attached; the letter says where it is read instead (rule GDPR). ``why`` says what
    the application is to them.
    """
    place = letter_place(application)
    attachments = [{name: getattr(file, name) for name in _ATTACHED}] if file else []
    if screening.list_unapproved_findings(
        session, screening.scan_generated_documents(session, attachments, place=place)
    ):
        attachments, attached = [], _READ_INSIDE
    text = "\n\n".join(filter(None, [text, attached, last]))
    association = organisation_queries.find_association(session)
    no_login = _NO_LOGIN if link_to(application) in text else ""
    seen: set[str] = set()
    for one in recipients(session, application) if to is None else to:
        if not one.email or one.email.lower() in seen:
            continue
        seen.add(one.email.lower())
        outbox.queue_mail(
            session,
            recipient=one.email,
            heading=heading,
            body=_FRAME.format(
                name=one.name,
                text=text + no_login if one.named_only else text,
                association=association.name if association else "Klubba",
                title=application.name.rstrip(".") or "utan namn",
                why=why,
                what="insatsen" if application.moved_in else "ansökan",
            ),
            subject_type=SUBJECT,
            subject_id=application.id,
            attachments=attachments,
        )
    return len(seen)
