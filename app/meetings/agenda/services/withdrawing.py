"""Who reads a meeting's items and annexes, and withdrawing an annex from them. Nothing is erased."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial

from sqlalchemy.orm import Session

from app.association.register.services import readers
from app.association.register.services.readers import Exposure, Rows, Withdrawal
from app.documents.files.queries import list_versions
from app.documents.secrecy.services import drop_kept_mark
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, db, secrecy
from app.kernel.text.swedish import capfirst, join_words
from app.meetings.agenda import queries
from app.meetings.agenda.domain import MeetingState, is_agenda_shared
from app.meetings.agenda.domain.withdrawing import STANDING_WORDS, Standing
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, WithdrawnAnnex
from app.meetings.agenda.queries import agenda, by_link, shared_annexes
from app.meetings.agenda.queries.shared_annexes import SharedAnnex

readable_annexes_changed: Hook[[Session, Actor | None, Meeting], None] = Hook()
"""Called when an annex of the meeting has been withdrawn, or is shared again."""

_record_audit = audit_log.Recorder("annex")
_LEAVING = "leaving_annex"  # among the rows: the annexes that are about to be removed
_PAGE = "meetings.shared_annexes"
_BOARD = "Ledamöter, ersättare och revisorer"


def set_withdrawn(session: Session, actor: Actor | None, *, meeting: Meeting, file_id: int, withdrawn: bool) -> None:
    """Withdraw a shared file, or share it again; a second press changes nothing.

    Raises:
        NotFound: when the meeting has not shared the file.
    """
    queries.lock_meeting(session, meeting.id)
    shared = {annex.row.file_version_id: annex.row for annex in shared_annexes.list_shared_annexes(session, meeting)}
    number = db.or_404(shared.get(file_id)).number
    stored = session.get(WithdrawnAnnex, (meeting.id, file_id))
    if withdrawn == (stored is not None):
        return
    if stored is None:
        session.add(WithdrawnAnnex(meeting_id=meeting.id, file_version_id=file_id))
        action, verb = "withdrawn", "återkallade"
    else:
        session.delete(stored)
        action, verb = "shared_again", "ångrade återkallelsen av"
    session.flush()
    _record_audit(session, actor, meeting, action, f"{verb} bilaga {number} (fil {file_id})", file_version_id=file_id)
    readable_annexes_changed(session, actor, meeting)


def unmark_file(session: Session, actor: Actor | None, *, meeting: Meeting, file_id: int) -> None:
    """Take away the mark that a shared file has kept from a removed item or annex. Raises NotFound as above."""
    queries.lock_meeting(session, meeting.id)
    shared = {annex.row.file_version_id: annex.row for annex in shared_annexes.list_shared_annexes(session, meeting)}
    number = db.or_404(shared.get(file_id)).number
    if drop_kept_mark(session, file_id):
        sentence = f"tog bort sekretessmarkeringen på bilaga {number} (fil {file_id})"
        _record_audit(session, actor, meeting, "unmarked", sentence, file_version_id=file_id)
        readable_annexes_changed(session, actor, meeting)


def list_removal_exposures(session: Session, meeting: Meeting, removed: AgendaItem | Annex) -> list[Exposure]:
    """List who can still read an item or an annex once it is removed; nobody, if the meeting has not sent it."""
    annexes = [removed] if isinstance(removed, Annex) else agenda.list_item_annexes(session, removed)
    rows = secrecy.trace(session, removed) if isinstance(removed, AgendaItem) else {}
    for annex in annexes:  # an earlier version may be the one that was sent
        versions = list_versions(session, annex.file_version.document_id)
        rows.setdefault(secrecy.FILES, set()).update(version.id for version in versions)
    rows[_LEAVING] = {annex.id for annex in annexes}
    if not any(_iter_shared_exposures(session, meeting, rows)):
        return []
    own_keys = _build_key(meeting, "")
    return [
        exposure if _has_key(exposure, own_keys) else replace(exposure, withdrawal=None, options=())
        for exposure in readers.list_exposures(session, rows)
    ]


def _has_key(exposure: Exposure, prefix: str) -> bool:
    return exposure.withdrawal is not None and exposure.withdrawal.key.startswith(prefix)


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List the meetings' readers of the rows. Subscribes to the register's ``exposures``."""
    found: list[Exposure] = []
    for meeting in shared_annexes.list_meetings_with(session, rows):
        if is_agenda_shared(meeting.state, meeting.calendar_sequence):
            found += _iter_shared_exposures(session, meeting, rows)
        else:
            found.append(Exposure(f"Dagordningen till {_name_meeting(meeting)}", "Ordföranden läser utkastet."))
    return found


def _name_meeting(meeting: Meeting) -> str:
    return f"sammanträdet {meeting.day.text}"


def _iter_shared_exposures(session: Session, meeting: Meeting, rows: Rows) -> Iterator[Exposure]:
    """Yield one for each annex that has left the agenda, and one for all that is on it."""
    shared = shared_annexes.list_shared_annexes(session, meeting, leaving=rows.get(_LEAVING, ()))
    annexes = [annex for annex in shared if annex.is_among(rows) and not annex.row.is_withdrawn]
    for annex in annexes:
        if annex.standing is not Standing.CURRENT:
            yield _build_left_exposure(session, meeting, annex)
    current = [annex for annex in annexes if annex.standing is Standing.CURRENT]
    item_ids = rows.get(AgendaItem.__tablename__, ())
    is_shown = bool(item_ids) and is_agenda_shared(meeting.state, meeting.calendar_sequence)
    papers = queries.load_papers(session, meeting, as_draft=False).items if is_shown else ()
    items = [item for item in papers if item.id in item_ids]
    parts = []
    if items:
        parts.append(f"ärende {join_words(item.label for item in items)}")
    if current:
        parts.append(f"bilaga {join_words(str(annex.row.number) for annex in current)}")
    if parts:
        pronoun = "dem" if len(items) + len(current) > 1 else "det" if items else "den"
        sentences = [f"{_BOARD} läser {pronoun} efter inloggning, i kallelsen och under Läs handlingar."]
        sentences += _iter_open_ways(session, meeting, current, [item.id for item in items])
        what = f"{capfirst(' med '.join(parts))} till {_name_meeting(meeting)}"
        options = [
            _build_withdrawal(meeting, annex, f"Återkalla bilaga {annex.row.number}, {annex.row.title}")
            for annex in current
        ]
        yield Exposure(what, " ".join(sentences), None, _PAGE if current else "", {"day": meeting.day}, options)


def _build_left_exposure(session: Session, meeting: Meeting, annex: SharedAnnex) -> Exposure:
    row = annex.row
    places = f"i version {annex.version_words} av kallelsen"
    if annex.is_in_newest:
        places += " och under Läs handlingar"
    sentences = [f"{_BOARD} kan fortfarande läsa den efter inloggning, {places}."]
    sentences += _iter_open_ways(session, meeting, [annex], ())
    withdrawal = _build_withdrawal(meeting, annex, f"Återkalla bilaga {row.number}")
    state = f" ({STANDING_WORDS[annex.standing]})" if annex.standing is Standing.REPLACED else ""
    what = f"Bilaga {row.number}, {row.title}{state}, till {_name_meeting(meeting)}"
    return Exposure(what, " ".join(sentences), withdrawal, _PAGE, {"day": meeting.day})


def _build_withdrawal(meeting: Meeting, annex: SharedAnnex, label: str) -> Withdrawal:
    """Only a removed annex's is advised: the board may have no other version of a replaced one yet."""
    file_id = annex.row.file_version_id
    run = partial(set_withdrawn, meeting=meeting, file_id=file_id, withdrawn=True)
    return Withdrawal(_build_key(meeting, file_id), label, annex.standing is Standing.REMOVED, run)


def _build_key(meeting: Meeting, file_id: int | str) -> str:
    return f"annex:{meeting.id}:{file_id}"


def _iter_open_ways(
    session: Session, meeting: Meeting, annexes: Sequence[SharedAnnex], item_ids: Collection[int]
) -> Iterator[str]:
    """Yield a sentence for each way to any of these that needs no login."""
    summons = queries.find_last_summons_with_document(session, meeting.id)
    if summons is None:
        return
    has_links = bool(by_link.list_link_reader_ids(session, meeting))
    budget_item_ids = () if meeting.state is MeetingState.CANCELLED else summons.data.get("budgetarenden", ())
    if not (has_links or budget_item_ids):
        return
    withheld = by_link.compute_withheld(session, meeting, summons.data)
    open_rows = [annex.row for annex in annexes if annex.is_in_newest and annex.row.sha256 not in withheld.files]
    if has_links and (open_rows or set(item_ids) - withheld.items):
        yield "De kallade, också gäster, läser utan inloggning med sin egen länk."
    if any(row.item_id in budget_item_ids for row in open_rows):
        yield "Alla kan läsa budgetförslaget på webben."
