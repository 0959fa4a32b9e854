"""Who may read the papers without logging in, and what is withheld (rules O3, GDPR)."""

from collections.abc import Collection, Mapping, Sequence
from datetime import date
from operator import attrgetter
from typing import Any

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.register.models import RecordFile
from app.documents.files.models import FileVersion
from app.documents.screening import queries as screening
from app.documents.screening.domain import FileFinding, Unscreened
from app.documents.secrecy.models import KeptMark
from app.documents.secret_text import queries as secret_text
from app.documents.secret_text.queries.files import list_marked_files
from app.kernel.core import clock
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind
from app.meetings.agenda.domain.meeting.progress import scan_summons
from app.meetings.agenda.domain.summons.personal_links import LINK_LIFETIME, Withheld, list_summons_annexes
from app.meetings.agenda.models import Annex, Meeting, Summons
from app.meetings.agenda.queries.items.agenda import load_agenda
from app.meetings.agenda.queries.summons.deliveries import list_invitees


def list_link_reader_ids(session: Session, meeting: Meeting) -> set[int]:
    """Return the ids of the people who may read the papers by link today, without a login."""
    return list_entitled_person_ids(session, meeting) if settings_queries.get_charter(session).papers_by_link else set()


def list_entitled_person_ids(session: Session, meeting: Meeting) -> set[int]:
    """Return the ids of members and guests entitled to a link; empty once links expire.

    A member needs a seat on the meeting's day and, after the meeting, also today. People whose
    login is closed are left out.
    """
    today = clock.today()
    if today > meeting.hours.last_day + LINK_LIFETIME:
        return set()
    seated_at_meeting, seated_now = (
        {seat.person_id for seat in seat_queries.list_seats_on(session, body_id=meeting.body_id, day=day)}
        for day in (meeting.held_on, max(today, meeting.held_on))
    )
    closed_accounts = select(User.person_id).where(User.closed_at.is_not(None))
    return ((seated_at_meeting & seated_now) | _list_guest_ids(session, meeting)) - set(
        session.scalars(closed_accounts)
    )


def _list_guest_ids(session: Session, meeting: Meeting) -> set[int]:
    """Return the ids of the invitees outside the office; office staff log in instead."""
    return {row.person_id for row in list_invitees(session, meeting) if row.office_role is None}


def compute_link_expiry(session: Session, meeting: Meeting, person_id: int) -> date:
    """Return the last day that a reader's link is valid; earlier if their seat ends first."""
    if person_id in _list_guest_ids(session, meeting):
        return meeting.hours.last_day + LINK_LIFETIME
    seats = seat_queries.list_person_seats(session, person_id)
    seated_until = max(clock.today(), meeting.held_on)
    for seat in sorted(seats, key=attrgetter("valid_from")):
        if seat.body_id == meeting.body_id and (seat.valid_from - seated_until).days <= 1:  # no gap
            seated_until = max(seated_until, seat.valid_to or date.max)
    return min(seated_until, meeting.hours.last_day + LINK_LIFETIME)


def list_person_ids_with_login(session: Session) -> set[int]:
    """Return the ids of the people who have an activated login that is not closed."""
    statement = select(User.person_id).where(User.closed_at.is_(None), User.is_activated)
    return set(session.scalars(statement))


def list_summons_findings(session: Session, context: Mapping[str, Any]) -> list[SensitiveFinding]:
    """List a summons' marks and personnummer, and the confidential text in what has no mark of its own."""
    findings = list(scan_summons(context))
    check = secret_text.load_check(session)
    for item in context.get("arenden", ()):
        if not item.get("sekretess"):
            titles = [annex["titel"] for annex in item["bilagor"] if not annex.get("sekretess")]
            place, where = f"agenda_item:{item['id']}", f"Ärende {item['nr']}"
            findings += secret_text.list_copy_findings(check, item | {"bilagor": titles}, place=place, where=where)
    for annex in context.get("ovriga_bilagor", ()):
        if not annex.get("sekretess"):
            place, where = f"file:{annex.get('sha256', '')}", f"Bilaga {annex['nr']}, namnet"
            findings += secret_text.list_copy_findings(check, annex["titel"], place=place, where=where)
    return findings


def compute_withheld(
    session: Session, meeting: Meeting, context: Mapping[str, Any], *, if_approved: bool = False
) -> Withheld:
    """Return the items and annexes of a summons that need a login to read.

    They were marked as secret when sent, are marked now, have unapproved findings or have not been
    scanned. A secrecy mark applies even when somebody has approved e-mailing the summons itself.
    With ``if_approved`` the answer is what would remain if the findings in the annexes were approved.
    """
    sent_items, summons_annexes = context.get("arenden", ()), list_summons_annexes(context)
    names = {annex.get("sha256", ""): annex["text"] for annex in summons_annexes}
    findings = screening.list_unapproved_findings(
        session, [*list_summons_findings(session, context), *screening.list_file_findings(session, names)]
    )
    if if_approved:
        findings = [
            finding for finding in findings if isinstance(finding, Unscreened) or not isinstance(finding, FileFinding)
        ]
    flagged_places = {tuple(finding.place.split(":")[:2]) for finding in findings}
    unscreened = {finding.sha256 for finding in findings if isinstance(finding, Unscreened)}
    secret_item_ids = _list_secret_item_ids(session, meeting, {item["id"] for item in sent_items})
    withheld_items = [
        item
        for item in sent_items
        if item.get("sekretess") or item["id"] in secret_item_ids or ("agenda_item", str(item["id"])) in flagged_places
    ]
    files = {
        *(annex.get("sha256", "") for item in withheld_items for annex in item["bilagor"]),
        *(annex["sha256"] for annex in summons_annexes if annex.get("sekretess")),
        *({finding.sha256 for finding in findings if isinstance(finding, FileFinding)} - unscreened),
        *list_marked_files(session, names),
    }
    item_ids = frozenset(item["id"] for item in withheld_items)
    return Withheld(item_ids, frozenset(files | unscreened), frozenset(unscreened - files))


def select_annex_file_ids() -> Select[int]:
    return select(Annex.file_version_id)


def _list_secret_item_ids(session: Session, meeting: Meeting, sent_ids: set[int]) -> set[int]:
    """Return the items that are secret now. A mark on the newest summons' record, or its case, covers them all.

    If a secret item has been removed since that summons, none of the removed ones is shown.
    """
    items = load_agenda(session, meeting.id, ())
    marks = db.fetch_rows(session, _select_summons_marks(meeting_id=meeting.id)).one()
    removed_ids = sent_ids - {item.id for item in items} if marks.is_kept else set()
    return sent_ids if marks.is_registered else removed_ids | {item.id for item in items if item.secrecy}


@prepared
def _select_summons_marks(*, meeting_id: int) -> Statement:
    newest = select(func.max(Summons.file_version_id)).where(Summons.meeting_id == meeting_id).scalar_subquery()
    registered = select(RecordFile.id).where(RecordFile.file_version_id == newest)
    is_registered = registered.where(secrecy.is_secret(RecordFile.record_id)).exists()
    is_kept = select(KeptMark).where(KeptMark.file_version_id == newest).exists()
    return select(is_registered.label("is_registered"), is_kept.label("is_kept"))


def map_frozen_marks(session: Session, checksums: Collection[str]) -> dict[str, list[SensitiveFinding]]:
    """Return the marks and copied text in the summonses among these files, also of items that are gone since."""
    files = select(FileVersion.sha256, FileVersion.data).join(Summons).where(FileVersion.sha256.in_(checksums))
    return {
        sha256: [
            finding for finding in list_summons_findings(session, data or {}) if finding.what is SensitiveKind.SECRECY
        ]
        for sha256, data in session.execute(files)
    }


def lock_emails_waiting_for_packet(session: Session, meeting_id: int) -> Sequence[OutboxMessage]:
    """Lock and return the summons e-mails that were delayed before any sending attempt."""
    return session.scalars(
        select(OutboxMessage)
        .where(
            OutboxMessage.subject_type == Summons.__tablename__,
            OutboxMessage.subject_id.in_(select(Summons.id).filter_by(meeting_id=meeting_id)),
            OutboxMessage.attempts == 0,
            OutboxMessage.last_error.is_(None),
            OutboxMessage.failed_at.is_(None),
            OutboxMessage.next_try_at > clock.now(),
        )
        .order_by(OutboxMessage.id)
        .with_for_update()
    ).all()
