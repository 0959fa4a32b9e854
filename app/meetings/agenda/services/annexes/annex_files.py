"""Annexes: files that belong to the meeting, numbered per meeting."""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import choose_annex_title, strip_annex_number
from app.documents.files.queries import get_file_version
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log
from app.meetings.agenda import queries
from app.meetings.agenda.domain.meeting.states import OPENED, MeetingState
from app.meetings.agenda.models import AgendaItem, Annex, Meeting
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.items.agenda import changing_annexes, ensure_agenda_open, next_annex_number
from app.meetings.agenda.services.items.secrecy_marks import keep_on_files

_record_audit = audit_log.Recorder("agenda")

annex_leaving: Hook[[Session, Annex], None] = Hook()
"""Called before the office removes an annex. A subscriber refuses with a DomainError."""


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
    ensure_agenda_open(session, actor, meeting)
    if item_id is not None:
        agenda.get_item(session, meeting_id=meeting.id, item_id=item_id)
    return _insert_annex(
        session, actor, meeting, item_id, _store_upload(session, actor, filename, content, title, secrecy)
    )


def _store_upload(
    session: Session, actor: Actor | None, filename: str, content: bytes, title: str, secrecy: str
) -> Annex:
    """Store the file, and return an annex that has no place yet."""
    media_type = files.validate_upload(filename, content)
    annex_title = choose_annex_title(title, filename)
    version = files.store(
        session,
        actor=actor,
        kind="bilaga",
        title=annex_title,
        filename=filename,
        media_type=media_type,
        content=content,
    )
    return Annex(title=annex_title, file_version_id=version.id, secrecy=secrecy.strip())


def _insert_annex(session: Session, actor: Actor | None, meeting: Meeting, item_id: int | None, annex: Annex) -> Annex:
    """Add an annex with the next number, renumber the annexes, and log it."""
    annex.meeting_id, annex.agenda_item_id = meeting.id, item_id
    annex.number = next_annex_number(session, meeting)
    with changing_annexes(session, meeting, added=annex):
        session.add(annex)
    _audit_annex(session, actor, meeting, annex, "annex_added", "lade till")
    return annex


def attach_stored_files(
    session: Session, *, actor: Actor | None, meeting: Meeting, item_id: int, papers: Iterable[tuple[str, int, str]]
) -> None:
    """Attach stored files to an item as annexes; a newer version replaces an older one.

    ``papers`` holds (title, id of the file's version, provision on secrecy). Signed minutes bring their rättelser.

    Raises:
        DomainError: ``meeting.agenda_closed``.
    """
    for title, version_id, secrecy in papers:
        ensure_agenda_open(session, actor, meeting)
        file = get_file_version(session, version_id)
        files.refuse_macros(file.sha256, file.filename, file.media_type)
        existing_annex = queries.find_annex_of_document(session, item_id=item_id, file_version_id=version_id)
        if existing_annex is None:
            if not secrecy and _has_same_bytes(session, meeting, item_id, file.sha256):
                continue  # the office has already uploaded its own copy
            annex = Annex(title=title, file_version_id=version_id, secrecy=secrecy)
            _insert_annex(session, actor, meeting, item_id, annex)
        else:
            renew_annex(session, actor=actor, meeting=meeting, annex=existing_annex, file_version_id=version_id)
        corrections = [(each.document.title, each.id, secrecy) for each in files.list_corrections(session, version_id)]
        attach_stored_files(session, actor=actor, meeting=meeting, item_id=item_id, papers=corrections)


def copy_annexes(session: Session, actor: Actor | None, item: AgendaItem, originals: Iterable[Annex]) -> None:
    """Attach the files of other annexes to an item, with their titles and marks."""
    papers = [(annex.title, annex.file_version_id, annex.secrecy) for annex in originals]
    attach_stored_files(session, actor=actor, meeting=item.meeting, item_id=item.id, papers=papers)


def _has_same_bytes(session: Session, meeting: Meeting, item_id: int, sha256: str) -> bool:
    item = agenda.get_item(session, meeting_id=meeting.id, item_id=item_id)
    return any(annex.file_version.sha256 == sha256 for annex in agenda.list_item_annexes(session, item))


def renew_annex(session: Session, *, actor: Actor | None, meeting: Meeting, annex: Annex, file_version_id: int) -> None:
    """Give an annex another stored file. It keeps its number, its mark and the references to it."""
    if annex.file_version_id != file_version_id:
        ensure_agenda_open(session, actor, meeting)
        keep_on_files(session, annex)
        annex.file_version_id = file_version_id
        _audit_annex(session, actor, meeting, annex, "annex_renewed", "bytte ut")


def set_ruling_annex(
    session: Session, *, actor: Actor | None, meeting: Meeting, item_id: int, paper: tuple[str, int, str] | None
) -> None:
    """Set or remove the annex that shows an item's ruling, while its minutes are written.

    ``paper`` is (title, id of the file's version, digest of the ruling). No other annex gets a new
    number, since the summons and the minutes cite them.
    """
    number = next_annex_number(session, meeting)
    annexes = (annex for annex in agenda.list_annex_entities(session, meeting.id) if annex.agenda_item_id == item_id)
    annex = next((annex for annex in annexes if annex.ruling_digest), None)
    if paper:
        action = ("annex_renewed", "bytte ut") if annex else ("annex_added", "lade till")
        annex = annex or Annex(meeting_id=meeting.id, agenda_item_id=item_id, number=number)
        annex.title, annex.file_version_id, annex.ruling_digest = paper
        session.add(annex)
        _audit_annex(session, actor, meeting, annex, *action)
    elif annex:
        session.delete(annex)
        _audit_annex(session, actor, meeting, annex, "annex_removed", "tog bort")
    session.flush()


def add_paragraph_annex(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    item_id: int | None,
    filename: str,
    content: bytes,
    title: str,
    secrecy: str,
) -> Annex:
    """Add an upload to a § with the meeting's next number. The minutes say when that may be done."""
    number = next_annex_number(session, meeting)
    annex = _store_upload(session, actor, filename, content, title, secrecy)
    annex.meeting_id = meeting.id
    annex.agenda_item_id = item_id
    annex.paragraph_id = paragraph_id
    annex.number = number
    session.add(annex)
    _audit_annex(session, actor, meeting, annex, "annex_added", "lade till")
    return annex


def remove_paragraph_annex(session: Session, *, actor: Actor | None, meeting: Meeting, annex: Annex) -> None:
    """Remove an upload from its §, and its file unless something else has it. No annex gets a new number."""
    session.delete(annex)
    session.flush()
    _audit_annex(session, actor, meeting, annex, "annex_removed", "tog bort")
    files.files_detached(session, actor, [annex.file_version_id])


def edit_annex(
    session: Session, *, actor: Actor | None, meeting: Meeting, number: int, title: str, secrecy: str = ""
) -> None:
    """Set an annex's title and the secrecy provision that may apply to it.

    An empty title changes nothing; an empty provision takes the mark away. Both can be corrected until the lock.
    """
    if meeting.state not in {MeetingState.IN_SESSION, MeetingState.MINUTES_DRAFTING}:
        _require_annexes_open(session, actor, meeting)
    annex = agenda.get_annex(session, meeting_id=meeting.id, number=number)
    if strip_annex_number(title) not in {"", annex.title}:
        annex.title = strip_annex_number(title)
        _audit_annex(session, actor, meeting, annex, "annex_renamed", "döpte om")
    if secrecy.strip() != annex.secrecy:
        annex.secrecy = secrecy.strip()
        verb = "sekretessmarkerade" if annex.secrecy else "tog bort sekretessmarkeringen på"
        _audit_annex(session, actor, meeting, annex, "annex_marked", verb)


def _require_annexes_open(session: Session, actor: Actor | None, meeting: Meeting) -> None:
    if meeting.state in OPENED:
        raise DomainError("meeting.annexes_closed")
    ensure_agenda_open(session, actor, meeting)


def replace_annex(session: Session, *, actor: Actor | None, meeting: Meeting, number: int, by_number: int) -> None:
    """Give an annex the file of a later one, which is removed. It keeps its number, its title and the references."""
    _require_annexes_open(session, actor, meeting)
    annex, later = (agenda.get_annex(session, meeting_id=meeting.id, number=each) for each in (number, by_number))
    annex_leaving(session, annex)
    former_file_id = annex.file_version_id
    renew_annex(session, actor=actor, meeting=meeting, annex=annex, file_version_id=later.file_version_id)
    annex.secrecy = annex.secrecy or later.secrecy
    session.flush()
    remove_annex(session, actor=actor, meeting=meeting, number=by_number)
    files.files_detached(session, actor, [former_file_id])


def remove_annex(session: Session, *, actor: Actor | None, meeting: Meeting, number: int) -> None:
    """Remove an annex from the meeting; its file is kept only if it has been sent."""
    _require_annexes_open(session, actor, meeting)
    annex = agenda.get_annex(session, meeting_id=meeting.id, number=number)
    annex_leaving(session, annex)
    keep_on_files(session, annex)
    with changing_annexes(session, meeting):
        session.delete(annex)
    _audit_annex(session, actor, meeting, annex, "annex_removed", "tog bort")
    files.files_detached(session, actor, [annex.file_version_id])


def _audit_annex(session: Session, actor: Actor | None, meeting: Meeting, annex: Annex, action: str, verb: str) -> None:
    """Log an annex change by number, since its title may have to be erased (ADR 58)."""
    file_id = annex.file_version_id
    sentence = f"{verb} bilaga {annex.number} (fil {file_id})"
    _record_audit(session, actor, meeting, action, sentence, file_version_id=file_id)
