"""Years of one association's life for measuring lists, put in as plain rows.

Each year holds six meetings of twenty §§, all attested and posted, 120 other cases with forty
applications, a thousand records and three thousand rows in the log. Of the newest year's
applications a few wait for a decision, and a few for its letter.
"""

from collections.abc import Iterator, Mapping
from datetime import UTC, date, datetime, time, timedelta
from itertools import chain
from typing import Any

from sqlalchemy import func, insert, select
from sqlalchemy.orm import Session

from app.association.organisation.models import Body, NoticeBoard
from app.association.register.domain.records import CaseState, RecordDirection
from app.association.register.models import Case, Record
from app.decisions.notice_board.models import Posting
from app.devtools.bench.minutes import SampleMinutes, create_sample
from app.documents.files.domain import DOCX
from app.documents.files.models import Document, FileVersion
from app.funding.agreements.domain.states import AgreementState, SignedBy
from app.funding.agreements.models import Agreement
from app.funding.applications import models
from app.funding.applications.domain.states import (
    ApplicationKind,
    ApplicationOutcome,
    ApplicationState,
    DecisionKind,
    InitiativeDirection,
)
from app.funding.rulings.domain.ruling import Stage
from app.funding.rulings.models import ApplicationDecision, DecisionLetter, GrantLine, RecordedDecision
from app.kernel.core import clock
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.audit_text import AuditText, prepare_text
from app.kernel.database.db import Base
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.models import (
    Attendance,
    Attestation,
    DecisionClause,
    Minutes,
    MinutesVersion,
    Paragraph,
    Signer,
)

MEETINGS, PARAGRAPHS, CASES, RECORDS, ENTRIES = 6, 20, 120, 1000, 3000
APPLICATIONS = 40
_PENDING = 6  # of the newest year: the others are decided
_WITHOUT_LETTER = 2  # of those that were decided last
_ORE = 40_000_000
_PLACES = ("Norsjö", "Skellefteå")
_TO_ATTEST, _APPEAL = timedelta(days=7), timedelta(days=21)
_KEYED = (Case, Record, Meeting, Paragraph, Document, FileVersion, MinutesVersion, models.Application, AuditEntry)

_Row = tuple[type[Base], dict[str, Any]]
_FirstIds = Mapping[Any, int]  # the first free key of each model


def seed_years(session: Session, *, years: int, until: date) -> None:
    """Bulk-insert ``years`` years of cases, meetings and applications before ``until``."""
    board = session.scalars(select(Body).order_by(Body.id).limit(1)).one()
    notice_board = session.scalars(select(NoticeBoard).order_by(NoticeBoard.id).limit(1)).one()
    sample = create_sample(session)
    for years_back in reversed(range(years)):
        start = until - timedelta(days=365 * (years_back + 1))
        first_ids = {model: (session.scalar(select(func.max(model.id))) or 0) + 1 for model in _KEYED}
        tables: dict[type[Base], list[dict[str, Any]]] = {}  # in the order that they refer in
        for model, row in chain(
            _list_register_rows(start, first_ids),
            _list_application_rows(start, first_ids, is_newest=not years_back),
            _list_letter_and_agreement_rows(start, first_ids, sample.file.id, is_newest=not years_back),
            _list_meeting_rows(start, first_ids, board),
            _list_minutes_rows(start, first_ids, sample),
            _list_posting_rows(start, first_ids, board, notice_board.id),
            _list_paragraph_rows(start, first_ids, board),
        ):
            tables.setdefault(model, []).append(row)
        for model, rows in tables.items():
            session.execute(insert(model), rows)


def _row(model: type[Base], **values: Any) -> _Row:
    return model, values


def _spread_days(start: date, day_count: int) -> list[date]:
    """Return ``day_count`` days spread over a year, the last one not long before its end."""
    return [start + timedelta(days=(n + 1) * 365 // day_count - 10) for n in range(day_count)]


def _to_datetime(day: date) -> datetime:
    return datetime.combine(day, time(10), tzinfo=UTC)


def _list_register_rows(start: date, first_ids: _FirstIds) -> Iterator[_Row]:
    """Yield the cases with their records and their rows in the log."""
    for n, day in enumerate(_spread_days(start, CASES)):
        yield _row(
            Case,
            id=first_ids[Case] + n,
            number=f"D{first_ids[Case] + n}",
            heading=f"Insatsen Stegen vidare, del {n + 1}",
            counterpart="Arbetsförmedlingen" if n % 2 else "Försäkringskassan",
            state=CaseState.OPEN if n % 3 else CaseState.CLOSED,
            opened_on=day,
            version_id=1,
        )
    for n, day in enumerate(_spread_days(start, RECORDS)):
        late = timedelta(days=9 if n % 20 == 0 else 0)
        yield _row(
            Record,
            id=first_ids[Record] + n,
            case_id=first_ids[Case] + n % CASES,
            serial=n // CASES + 1,
            direction=(RecordDirection.IN, RecordDirection.OUT, RecordDirection.INTERNAL)[n % 3],
            dated=day,
            counterpart="Region Västerbotten",
            content=f"Underlag {n + 1} om rehabilitering och planering",
            registered_at=_to_datetime(day + late),
            registered_by="Kansliet",
        )
    for n, day in enumerate(_spread_days(start, ENTRIES)):
        text = prepare_text(f"registrerade handling {n + 1}", {})
        yield _row(
            AuditEntry,
            id=first_ids[AuditEntry] + n,
            at=_to_datetime(day),
            actor_name="Kansliet",
            action="registry.record_registered",
            subject_type=Case.__tablename__,
            subject_id=first_ids[Case] + n % CASES,
            text_sha256=text.sha256,
        )
        yield _row(AuditText, id=first_ids[AuditEntry] + n, **text._asdict())


def _list_meeting_rows(start: date, first_ids: _FirstIds, board: Body) -> Iterator[_Row]:
    for n, day in enumerate(_spread_days(start, MEETINGS)):
        yield _row(
            Meeting,
            id=first_ids[Meeting] + n,
            body_id=board.id,
            case_id=first_ids[Case] + n,
            held_on=day,
            starts_at=time(9),
            ends_at=time(15),
            place="Kansliet",
            state=MeetingState.FINAL,
            calendar_uid=f"{day}@klubba.example",
            version_id=1,
        )


def _list_minutes_rows(start: date, first_ids: _FirstIds, sample: SampleMinutes) -> Iterator[_Row]:
    """Yield each meeting's minutes, frozen and signed by all."""
    for n, day in enumerate(_spread_days(start, MEETINGS)):
        meeting, file, version = (first_ids[key] + n for key in (Meeting, FileVersion, MinutesVersion))
        yield _row(Minutes, meeting_id=meeting, opened_at=time(9), closed_at=time(15), version_id=1)
        for person in sample.attendance:
            yield Attendance, {**person, "meeting_id": meeting}
        document = first_ids[Document] + n
        yield _row(Document, id=document, kind="protokoll", title="Protokoll")
        yield _row(
            FileVersion,
            id=file,
            document_id=document,
            number=1,
            sha256=sample.file.sha256,
            size=sample.file.size,
            media_type=DOCX,
            filename=f"protokoll-{day}.docx",
            data=sample.copy_data(day, range(n * PARAGRAPHS + 1, (n + 1) * PARAGRAPHS + 1)),
            edited_by_hand=False,
            created_at=_to_datetime(day),
            created_by="Kansliet",
        )
        yield _row(
            MinutesVersion,
            id=version,
            meeting_id=meeting,
            number=1,
            file_version_id=file,
            sha256=sample.file.sha256,
            frozen_at=_to_datetime(day),
            is_transcript=False,
            frozen_by="Kansliet",
            void_reason="",
        )
        for signer in sample.signers:
            keys = {"minutes_version_id": version, "person_id": signer.person_id}
            yield _row(Signer, **keys, role=signer.role, name=signer.name)
            yield _row(
                Attestation,
                **keys,
                sha256=sample.file.sha256,
                method=AttestationMethod.ON_PAPER,
                attested_on=day + _TO_ATTEST,
                registered_at=_to_datetime(day + _TO_ATTEST),
                registered_by="Kansliet",
                scan_id=file,
            )


def _list_posting_rows(start: date, first_ids: _FirstIds, board: Body, notice_board_id: int) -> Iterator[_Row]:
    """Yield the notices of the minutes; the newest is still up."""
    for n, day in enumerate(_spread_days(start, MEETINGS)):
        posted = day + _TO_ATTEST
        take_down_on = posted + _APPEAL + timedelta(days=1)
        yield _row(
            Posting,
            notice_board_id=notice_board_id,
            minutes_version_id=first_ids[MinutesVersion] + n,
            body_name=board.name,
            meeting_on=day,
            paragraphs="§§ 1–20",
            attested_on=posted,
            posted_on=posted,
            posted_at=_to_datetime(posted),
            posted_by="Kansliet",
            last_day=posted + _APPEAL,
            take_down_on=take_down_on,
            kept_at="Kansliet",
            taken_down_at=_to_datetime(take_down_on) if take_down_on < clock.today() else None,
        )


def _list_paragraph_rows(start: date, first_ids: _FirstIds, board: Body) -> Iterator[_Row]:
    for n in range(MEETINGS * PARAGRAPHS):
        key = first_ids[Paragraph] + n
        yield _row(
            Paragraph,
            id=key,
            meeting_id=first_ids[Meeting] + n // PARAGRAPHS,
            position=n % PARAGRAPHS + 1,
            kind=ItemKind.DECISION,
            series=f"{board.id}:{start}",
            number=n + 1,
            heading=f"Ärende {n + 1} om samverkan kring rehabilitering",
            version_id=1,
        )
        for m in (1, 2):
            text = f"godkänna punkt {m} i ärendet"
            yield _row(DecisionClause, paragraph_id=key, position=m, text=text)


def _list_application_rows(start: date, first_ids: _FirstIds, *, is_newest: bool) -> Iterator[_Row]:
    """Yield a year's applications, one on each of the first cases, with its first record."""
    for n in range(APPLICATIONS):
        key, case_id, record_id = (first_ids[model] + n for model in (models.Application, Case, Record))
        pending, granted = is_newest and n >= APPLICATIONS - _PENDING, _is_granted(n)
        outcome = ApplicationOutcome.GRANTED if granted else ApplicationOutcome.REJECTED
        if not pending:
            yield _row(
                RecordedDecision,
                case_id=case_id,
                record_id=record_id,
                round=1,
                body_name="Styrelsen",
                paragraph_label="§ 12",
                meeting_on=start + timedelta(days=200),
                clauses=[],
                recorded_at=_to_datetime(start + timedelta(days=205)),
            )
        yield _row(
            models.Application,
            id=key,
            case_id=case_id,
            form_version=1,
            state=ApplicationState.REGISTERED if pending else ApplicationState.CLOSED,
            name=f"Insatsen Vägen {n + 1}",
            organisation="Medlefors folkhögskola" if n % 3 else "Norsjö kommun",
            organisation_number="894701-8480",
            kind=(ApplicationKind.NEW, ApplicationKind.EXTENSION, ApplicationKind.ESF)[n % 3],
            direction=InitiativeDirection.STRUCTURAL if n % 5 == 0 else InitiativeDirection.INDIVIDUAL,
            starts_on=start + timedelta(days=220),
            ends_on=start + timedelta(days=580),
            applied_ore=_ORE,
            created_at=_to_datetime(start + timedelta(days=n)),
            submitted_at=_to_datetime(start + timedelta(days=n + 5)),
            outcome=None if pending else outcome,
            granted_ore=None if pending else _ORE * granted,
            paragraph_label="" if pending else "§ 12",
            decided_on=None if pending else start + timedelta(days=200),
            decision_record_id=None if pending else record_id,
            version_id=1,
        )
        for year in (start.year, start.year + 1):
            yield _row(models.AppliedYear, application_id=key, year=year, ore=_ORE // 2)
        yield _row(models.ApplicationPlace, application_id=key, municipality=_PLACES[n % 2])
        if not pending:
            yield _row(
                ApplicationDecision,
                id=key,
                application_id=key,
                round=1,
                stage=Stage.DECISION,
                kind=DecisionKind.GRANT if granted else DecisionKind.REJECT,
                reasons="" if granted else "Ramen räcker inte.",
                record_id=record_id,
                written_at=_to_datetime(start + timedelta(days=200)),
                written_by="Kansliet",
                version_id=1,
            )
            if granted:
                yield _row(GrantLine, decision_id=key, year=start.year, position=0, ore=_ORE)


def _is_granted(place: int) -> bool:
    """Return whether the application at this index is granted; three in four are."""
    return place % 4 != 0


def _list_letter_and_agreement_rows(
    start: date, first_ids: _FirstIds, file_id: int, *, is_newest: bool
) -> Iterator[_Row]:
    """Yield decision letters and agreements. The initiatives come from ``figures``."""
    day = start + timedelta(days=207)
    for n in range(APPLICATIONS - (_PENDING + _WITHOUT_LETTER if is_newest else 0)):
        key = first_ids[models.Application] + n
        yield _row(DecisionLetter, decision_id=key, file_version_id=file_id, sent_at=_to_datetime(day))
        if _is_granted(n):
            yield _row(
                Agreement,
                application_id=key,
                number=1,
                state=AgreementState.SIGNED,
                budget={},
                signed_on=day,
                signed_by=SignedBy.ON_PAPER,
                file_version_id=file_id,
                signed_file_version_id=file_id,
                version_id=1,
            )
