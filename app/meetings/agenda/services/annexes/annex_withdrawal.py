"""Withdraw an annex that a meeting has shared, and describe who can read a meeting's items and annexes.

Withdrawing hides an annex from everybody but the office. Nothing is erased.

The descriptions are ``Exposure`` objects: one place where something can be read, with its readers and any way to
withdraw it. The office sees them when it marks something as secret, or removes an item or an annex.
"""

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
from app.meetings.agenda.domain.annexes.annex_withdrawal import STATUS_WORDS, AnnexStatus
from app.meetings.agenda.domain.meeting.states import MeetingState, is_agenda_shared
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, WithdrawnAnnex
from app.meetings.agenda.queries.annexes import shared_annexes
from app.meetings.agenda.queries.annexes.shared_annexes import SharedAnnex
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.queries.summons import personal_links

readable_annexes_changed: Hook[[Session, Actor | None, Meeting], None] = Hook()
"""Called when an annex of the meeting has been withdrawn, or is shared again."""

_record_audit = audit_log.Recorder("annex")
_BEING_REMOVED = "leaving_annex"  # an extra key in ``Rows``, for the ids of annexes that are about to be removed
_PAGE = "meetings.shared_annexes"
_BOARD = "Ledamöter, ersättare och revisorer"


def set_withdrawn(session: Session, actor: Actor | None, *, meeting: Meeting, file_id: int, withdrawn: bool) -> None:
    """Withdraw a shared file, or share it again. Safe to call twice.

    Raises:
        NotFound: when the meeting has not shared the file.
    """
    queries.lock_meeting(session, meeting.id)
    number = _get_annex_number(session, meeting, file_id)
    stored = session.get(WithdrawnAnnex, (meeting.id, file_id))
    is_withdrawn = stored is not None
    if withdrawn == is_withdrawn:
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
    """Remove the secrecy mark that a shared file has kept from a removed item or annex."""
    queries.lock_meeting(session, meeting.id)
    number = _get_annex_number(session, meeting, file_id)
    if drop_kept_mark(session, file_id):
        sentence = f"tog bort sekretessmarkeringen på bilaga {number} (fil {file_id})"
        _record_audit(session, actor, meeting, "unmarked", sentence, file_version_id=file_id)
        readable_annexes_changed(session, actor, meeting)


def _get_annex_number(session: Session, meeting: Meeting, file_id: int) -> int:
    """Return the annex number of a file that the meeting has shared, or raise NotFound."""
    shared = {annex.row.file_version_id: annex.row for annex in shared_annexes.list_shared_annexes(session, meeting)}
    return db.or_404(shared.get(file_id)).number


def list_removal_exposures(session: Session, meeting: Meeting, removed: AgendaItem | Annex) -> list[Exposure]:
    """List where an item or annex stays readable after its removal. Empty if the meeting has not shared it."""
    annexes = [removed] if isinstance(removed, Annex) else agenda.list_item_annexes(session, removed)
    # Collect the ids, by table name, of all the rows that show the removed item or annex.
    rows = secrecy.trace(session, removed) if isinstance(removed, AgendaItem) else {}
    for annex in annexes:  # an earlier version may be the one that was sent
        versions = list_versions(session, annex.file_version.document_id)
        rows.setdefault(secrecy.FILES, set()).update(version.id for version in versions)
    rows[_BEING_REMOVED] = {annex.id for annex in annexes}
    if not any(_iter_shared_exposures(session, meeting, rows)):
        return []
    # Every place is listed, but only this meeting's annexes are offered for withdrawal.
    key_prefix = _build_key(meeting, file_id="")
    exposures = []
    for exposure in readers.list_exposures(session, rows):
        if exposure.withdrawal is not None and exposure.withdrawal.key.startswith(key_prefix):
            exposures.append(exposure)
        else:
            exposures.append(replace(exposure, withdrawal=None, options=()))
    return exposures


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List where meetings show any of these items or files. Subscribes to the register's ``exposures``."""
    exposures: list[Exposure] = []
    for meeting in shared_annexes.list_meetings_with(session, rows):
        if is_agenda_shared(meeting.state, meeting.calendar_sequence):
            exposures += _iter_shared_exposures(session, meeting, rows)
        else:
            exposures.append(Exposure(f"Dagordningen till {_name_meeting(meeting)}", "Ordföranden läser utkastet."))
    return exposures


def _name_meeting(meeting: Meeting) -> str:
    return f"sammanträdet {meeting.day.text}"


def _iter_shared_exposures(session: Session, meeting: Meeting, rows: Rows) -> Iterator[Exposure]:
    """Yield an exposure for each removed or replaced annex among the rows, and one for all that is on the agenda."""
    shared = shared_annexes.list_shared_annexes(session, meeting, leaving=rows.get(_BEING_REMOVED, ()))
    readable = [annex for annex in shared if annex.is_among(rows) and not annex.row.is_withdrawn]
    current_annexes = []
    for annex in readable:
        if annex.status is AnnexStatus.CURRENT:
            current_annexes.append(annex)
        else:
            yield _build_former_annex_exposure(session, meeting, annex)
    item_ids = rows.get(AgendaItem.__tablename__, ())
    items = []
    if item_ids and is_agenda_shared(meeting.state, meeting.calendar_sequence):
        items = [item for item in queries.load_papers(session, meeting, as_draft=False).items if item.id in item_ids]
    if items or current_annexes:
        yield _build_agenda_exposure(session, meeting, items, current_annexes)


def _build_agenda_exposure(
    session: Session, meeting: Meeting, items: Sequence[queries.ItemRow], annexes: Sequence[SharedAnnex]
) -> Exposure:
    names = []
    if items:
        names.append(f"ärende {join_words(item.label for item in items)}")
    if annexes:
        names.append(f"bilaga {join_words(str(annex.row.number) for annex in annexes)}")
    what = f"{capfirst(' med '.join(names))} till {_name_meeting(meeting)}"
    pronoun = "det" if items else "den"
    if len(items) + len(annexes) > 1:
        pronoun = "dem"
    sentences = [f"{_BOARD} läser {pronoun} efter inloggning, i kallelsen och under Läs handlingar."]
    sentences += _describe_access_without_login(session, meeting, annexes, [item.id for item in items])
    # Annexes on the agenda are meant to be read, so their withdrawal is offered but not preselected.
    options = [
        _build_withdrawal(meeting, annex, f"Återkalla bilaga {annex.row.number}, {annex.row.title}")
        for annex in annexes
    ]
    endpoint = _PAGE if annexes else ""
    return Exposure(what, " ".join(sentences), endpoint=endpoint, url_values={"day": meeting.day}, options=options)


def _build_former_annex_exposure(session: Session, meeting: Meeting, annex: SharedAnnex) -> Exposure:
    row = annex.row
    places = f"i version {annex.version_words} av kallelsen"
    if annex.is_in_newest:
        places += " och under Läs handlingar"
    sentences = [f"{_BOARD} kan fortfarande läsa den efter inloggning, {places}."]
    sentences += _describe_access_without_login(session, meeting, [annex], ())
    withdrawal = _build_withdrawal(meeting, annex, f"Återkalla bilaga {row.number}")
    state = f" ({STATUS_WORDS[annex.status]})" if annex.status is AnnexStatus.REPLACED else ""
    what = f"Bilaga {row.number}, {row.title}{state}, till {_name_meeting(meeting)}"
    return Exposure(what, " ".join(sentences), withdrawal, _PAGE, {"day": meeting.day})


def _build_withdrawal(meeting: Meeting, annex: SharedAnnex, label: str) -> Withdrawal:
    """Build the offer to withdraw an annex. It is not preselected for a replaced one, whose successor may be unsent."""
    file_id = annex.row.file_version_id
    run = partial(set_withdrawn, meeting=meeting, file_id=file_id, withdrawn=True)
    return Withdrawal(_build_key(meeting, file_id), label, is_advised=annex.status is AnnexStatus.REMOVED, run=run)


def _build_key(meeting: Meeting, file_id: int | str) -> str:
    return f"annex:{meeting.id}:{file_id}"


def _describe_access_without_login(
    session: Session, meeting: Meeting, annexes: Sequence[SharedAnnex], item_ids: Collection[int]
) -> Iterator[str]:
    """Yield a sentence for each way to read these annexes or items without a login: personal links, the public web."""
    summons = queries.find_last_summons_with_document(session, meeting.id)
    if summons is None:
        return
    has_links = bool(personal_links.list_link_reader_ids(session, meeting))
    # "budgetarenden" has the ids of the items with a budget proposal, whose annexes are published on the web.
    budget_item_ids = () if meeting.state is MeetingState.CANCELLED else summons.data.get("budgetarenden", ())
    if not (has_links or budget_item_ids):
        return
    withheld = personal_links.compute_withheld(session, meeting, summons.data)  # the items and files that need a login
    open_rows = [annex.row for annex in annexes if annex.is_in_newest and annex.row.sha256 not in withheld.files]
    if has_links and (open_rows or set(item_ids) - withheld.items):
        yield "De kallade, också gäster, läser utan inloggning med sin egen länk."
    if any(row.item_id in budget_item_ids for row in open_rows):
        yield "Alla kan läsa budgetförslaget på webben."
