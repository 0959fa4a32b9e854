"""Who may read the papers without logging in, and what is withheld (rules O3, GDPR)."""

from collections.abc import Collection, Mapping, Sequence
from datetime import date
from operator import attrgetter
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.organisation import queries as organisation
from app.association.register.models import Case, Record, RecordFile
from app.documents.files.models import FileVersion
from app.documents.screening import queries as screening
from app.kernel.core import clock
from app.kernel.core.hooks import Hook
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.domain.by_link import LASTS, Withheld, annexes_in
from app.meetings.agenda.domain.journey import finds_in_summons
from app.meetings.agenda.models import Annex, Meeting, Summons
from app.meetings.agenda.queries.agenda import agenda
from app.meetings.agenda.queries.sending import invitees

marked_documents: Hook[[Session, Collection[str]], set[str]] = Hook()
"""Answers with those of the files (SHA-256) that tell of something that is marked as secret now."""


def readers(session: Session, meeting: Meeting) -> set[int]:
    """Return the ids of the people who may read the papers by link today, without a login."""
    return entitled(session, meeting) if organisation.get_charter(session).papers_by_link else set()


def entitled(session: Session, meeting: Meeting) -> set[int]:
    """Return the ids of the body's members and guests who are entitled to a link.

    People whose login is closed are left out.
    """
    today = clock.today()
    if today > meeting.hours.last_day + LASTS:
        return set()
    then, now = (
        {
            seat.person_id
            for seat in organisation.list_seats_on(session, body_id=meeting.body_id, day=day)
        }
        for day in (meeting.held_on, max(today, meeting.held_on))
    )
    closed = select(User.person_id).where(User.closed_at.is_not(None))
    return ((then & now) | _guests(session, meeting)) - set(session.scalars(closed))


def _guests(session: Session, meeting: Meeting) -> set[int]:
    """Return the ids of the invitees outside the office; office staff log in instead."""
    return {row.person_id for row in invitees(session, meeting) if row.office_role is None}


def last_day(session: Session, meeting: Meeting, person_id: int) -> date:
    """Return the last day that a reader's link is valid; earlier if their seat ends first."""
    if person_id in _guests(session, meeting):
        return meeting.hours.last_day + LASTS
    seats = organisation.list_person_seats(session, person_id)
    last = max(clock.today(), meeting.held_on)
    for seat in sorted(seats, key=attrgetter("valid_from")):
        if seat.body_id == meeting.body_id and (seat.valid_from - last).days <= 1:  # no gap
            last = max(last, seat.valid_to or date.max)
    return min(last, meeting.hours.last_day + LASTS)


def can_log_in(session: Session) -> set[int]:
    """Return the ids of the people who have an activated login that is not closed."""
    able = select(User.person_id).where(User.closed_at.is_(None), User.is_activated)
    return set(session.scalars(able))


def withheld(session: Session, meeting: Meeting, context: Mapping[str, Any]) -> Withheld:
    """Return the items and annexes of a summons that need a login to read.

    They were marked as secret when sent, are marked now, or have unapproved findings. A secrecy
    mark applies even when somebody has approved e-mailing the summons itself.
    """
    sent, papers = context.get("arenden", ()), annexes_in(context)
    names = {one.get("sha256", ""): one["text"] for one in papers}
    finds = [*finds_in_summons(context), *screening.list_file_findings(session, names)]
    places = {
        tuple(one.place.split(":")[:2])
        for one in screening.list_unapproved_findings(session, finds)
    }
    marked = {one.id for one in agenda(session, meeting.id, ()) if one.secrecy}
    items = [
        one
        for one in sent
        if one.get("sekretess") or one["id"] in marked or ("agenda_item", str(one["id"])) in places
    ]
    files = {
        *(one.get("sha256", "") for item in items for one in item["bilagor"]),
        *(one["sha256"] for one in papers if one.get("sekretess")),
        *(sha256 for sha256 in names if ("file", sha256) in places),
        *_marked_files(session, names, marked),
    }
    return Withheld(frozenset(one["id"] for one in items), frozenset(files))


def _marked_files(session: Session, among: Collection[str], items: Collection[int]) -> set[str]:
    """Return the files marked as secret: as annex, by item, in the register or by source."""
    as_annex = select(Annex.file_version_id).where(
        (Annex.secrecy != "") | Annex.agenda_item_id.in_(items)
    )
    registered = (
        select(RecordFile.file_version_id)
        .join(Record, Record.id == RecordFile.record_id)
        .join(Case, Case.id == Record.case_id)
        .where((Record.confidentiality_provision != "") | (Case.confidentiality_provision != ""))
    )
    marked = FileVersion.id.in_(as_annex) | FileVersion.id.in_(registered)
    asked = select(FileVersion.sha256).where(FileVersion.sha256.in_(among), marked)
    return set(session.scalars(asked)).union(*marked_documents(session, among))


def waiting_for_packet(session: Session, meeting_id: int) -> Sequence[OutboxMessage]:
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
