"""What can be done with applications; here, what every act leaves behind in log and case."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.applications import domain
from app.applications.domain import ApplicationEvent, ApplicationFacts, CompletionEvent
from app.applications.models import Application, CompletionRequest
from app.applications.queries import open_request
from app.applications.queries.deciding import case_id_of
from app.documents import services as documents
from app.kernel import clock, finding, history
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.registry import services as registry
from app.registry.domain import Direction
from app.release import queries as release_queries
from app.release import services as release
from app.reminders.services import arriving

if TYPE_CHECKING:
    from app.documents.models import FileVersion

note = history.Noting("application")


def advance(
    session: Session,
    actor: Actor | None,
    application: Application,
    event: ApplicationEvent,
    sentence: str,
    *,
    reason: str = "",
    **known: bool,
) -> None:
    """Take one step of the application's machine.

    ``known`` are facts that its guards look at; whether a completion is waited for is looked up.

    Raises:
        DomainError: what the machine says no to.
    """
    if "completion_open" not in known:
        known["completion_open"] = open_request(session, application.id) is not None
    history.advance(
        session,
        actor=actor,
        subject=application,
        machine=domain.APPLICATION_MACHINE,
        event=event,
        facts=ApplicationFacts(**known),
        sentence=sentence,
        note_text=reason,
    )


def advance_request(
    session: Session,
    actor: Actor | None,
    found: CompletionRequest,
    event: CompletionEvent,
    sentence: str,
) -> None:
    """End a request for completion; raises DomainError when it has ended already."""
    history.advance(
        session,
        actor=actor,
        subject=found,
        machine=domain.COMPLETION_MACHINE,
        event=event,
        facts=None,
        sentence=sentence,
    )


def put_in_case(
    session: Session,
    actor: Actor | None,
    application: Application,
    direction: Direction,
    content: str,
    files: Sequence[int] = (),
    *,
    dated: date | None = None,
) -> None:
    """Register what has come from the applicant or goes there, with its files (rule O2)."""
    registry.register_record(
        session,
        actor=actor,
        case_id=case_id_of(application),
        direction=direction,
        dated=dated,
        counterpart=application.organisation,
        content=content,
        file_version_ids=files,
    )


def keep_text(session: Session, actor: Actor | None, title: str, text: str) -> FileVersion:
    """Keep what somebody has written as a text file, so that a record of it can be read."""
    return documents.store(
        session,
        actor=actor,
        kind="meddelande",
        title=title,
        filename=f"{title} {clock.today().isoformat()}.txt",
        media_type="text/plain",
        content=f"{text}\n".encode(),
    )


def news(
    session: Session, actor: Actor | None, application: Application, text: str, path: str = ""
) -> None:
    """Let the office hear by mail what has come; ``path`` goes on from the application's page."""
    arriving.arrived(session, actor=actor, text=text, place=f"/ansokningar/{application.id}{path}")


def keep_scan(
    session: Session, actor: Actor, title: str, filename: str, media_type: str, content: bytes
) -> FileVersion:
    """Keep the scan of something on paper."""
    return documents.store(
        session,
        actor=actor,
        kind="skanning",
        title=title,
        filename=filename,
        media_type=media_type,
        content=content,
    )


def refuse_number_in_reason(reason: str) -> None:
    """Refuse a reason that itself has something like a personnummer."""
    if finding.personal_number_spans(reason):
        raise DomainError("release.holds_number", field="what_number")


def refuse_personal_numbers(
    session: Session,
    text: str,
    *,
    place: str,
    field: str,
    code: str = "opinion.personal_number",
    mailed: bool = False,
) -> None:
    """Stop a text with something like a personnummer (rule F4, rule F6).

    ``place`` is what the text is about (``notifications.letter_place``): what :func:`explain` has
    been told there is let through. What is ``mailed`` is looked through as everything that leaves.

    Raises:
        DomainError: ``code`` on ``field``, with the ``number``.
    """
    for number in _undecided(session, text, place, mailed=mailed):
        raise DomainError(code, field=field, number=number)


def _undecided(session: Session, text: str, place: str, *, mailed: bool) -> Iterator[str]:
    """Yield what looks like a personnummer and that nobody has explained."""
    found = [text[start:end] for start, end in finding.personal_number_spans(text)]
    for number in found if mailed else finding.personal_numbers(text):
        if release_queries.undecided(session, finding.in_text(number, place=place, where="")):
            yield number


def explain(
    session: Session, *, actor: Actor, place: str, where: str, texts: Mapping[str, Any], reason: str
) -> None:
    """Keep why what looks like a personnummer in ``texts`` is none; without a reason, do nothing.

    ``where`` says for the log which text it stands in.

    Raises:
        DomainError: ``release.holds_number`` on ``what_number``.
    """
    refuse_number_in_reason(reason)
    finds = finding.in_data(dict(texts), place=place, where=where)
    release.still_inside(session, actor=actor, finds=finds, reason=reason, is_none=True)


def masked(session: Session, text: str, *, place: str) -> str:
    """Return a text that is mailed without anybody looking at it, as :func:`explain` allows."""
    for number in _undecided(session, text, place, mailed=True):
        text = text.replace(number, finding.MASKED)
    return text
