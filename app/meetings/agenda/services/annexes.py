"""Annexes: files that belong to the meeting, numbered per meeting."""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import choose_annex_title, strip_annex_number
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log
from app.meetings.agenda import queries
from app.meetings.agenda.models import Annex, Meeting
from app.meetings.agenda.queries import agenda
from app.meetings.agenda.services.agenda import next_number, open_agenda, renumber

_note = audit_log.Recorder("agenda")


def add_annex(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    item_id: int | None,
    filename: str,
    content: bytes,
    title: str = "",
    secrecy: str = "",
) -> Annex:
    """Store an uploaded file as the meeting's next annex; the title defaults to the filename.

    Raises:
        DomainError: on ``file`` when the file is not what it says, ``meeting.agenda_closed``.
        NotFound: when the item is not on this meeting's agenda.
    """
    open_agenda(session, actor, meeting)
    if item_id is not None:
        agenda.item(session, meeting_id=meeting.id, item_id=item_id)
    media_type = files.validate_upload(filename, content)
    named = choose_annex_title(title, filename)
    version = files.store(
        session,
        actor=actor,
        kind="bilaga",
        title=named,
        filename=filename,
        media_type=media_type,
        content=content,
    )
    made = Annex(title=named, file_version_id=version.id, secrecy=secrecy.strip())
    return _add(session, actor, meeting, item_id, made)


def _add(
    session: Session, actor: Actor | None, meeting: Meeting, item_id: int | None, annex: Annex
) -> Annex:
    annex.meeting_id, annex.agenda_item_id = meeting.id, item_id
    annex.number = next_number(session, meeting)
    session.add(annex)
    renumber(session, meeting)
    _log(session, actor, meeting, annex, "annex_added", "lade till")
    return annex


def add_stored(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    item_id: int,
    papers: Iterable[tuple[str, int, str]],
) -> None:
    """Attach stored files to an item as annexes; a newer version replaces an older one.

    ``papers`` holds (title, id of the file's version, provision on secrecy).

    Raises:
        DomainError: ``meeting.agenda_closed``.
    """
    for title, version_id, secrecy in papers:
        open_agenda(session, actor, meeting)
        found = queries.annex_of_document(session, item_id=item_id, file_version_id=version_id)
        if found is None:
            made = Annex(title=title, file_version_id=version_id, secrecy=secrecy)
            _add(session, actor, meeting, item_id, made)
        elif found.file_version_id != version_id:
            found.file_version_id = version_id
            _log(session, actor, meeting, found, "annex_renewed", "bytte ut")


def edit_annex(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    number: int,
    title: str,
    secrecy: str = "",
) -> None:
    """Set an annex's title and the secrecy provision that may apply to it.

    An empty title changes nothing; an empty provision takes the mark away.
    """
    open_agenda(session, actor, meeting)
    annex = agenda.annex(session, meeting_id=meeting.id, number=number)
    if strip_annex_number(title) not in {"", annex.title}:
        annex.title = strip_annex_number(title)
        _log(session, actor, meeting, annex, "annex_renamed", "döpte om")
    if secrecy.strip() != annex.secrecy:
        annex.secrecy = secrecy.strip()
        did = "sekretessmarkerade" if annex.secrecy else "tog bort sekretessmarkeringen på"
        _log(session, actor, meeting, annex, "annex_marked", did)


def remove_annex(session: Session, *, actor: Actor | None, meeting: Meeting, number: int) -> None:
    """Remove an annex from the meeting; its file is kept only if it has been sent."""
    open_agenda(session, actor, meeting)
    annex = agenda.annex(session, meeting_id=meeting.id, number=number)
    session.delete(annex)
    renumber(session, meeting)
    _log(session, actor, meeting, annex, "annex_removed", "tog bort")
    files.files_detached(session, actor, [annex.file_version_id])


def _log(
    session: Session, actor: Actor | None, meeting: Meeting, annex: Annex, action: str, verb: str
) -> None:
    """Log an annex change by number, since its title may have to be erased (ADR 58)."""
    file_id = annex.file_version_id
    sentence = f"{verb} bilaga {annex.number} (fil {file_id})"
    _note(session, actor, meeting, action, sentence, file_version_id=file_id)
