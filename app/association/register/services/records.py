"""Registers and corrects the records (handlingar) of a case in the register (diarium).

A record's ``content`` is the line that describes it, not its text. Its ``serial`` is its number within the case.
"""

from collections.abc import Mapping, Sequence
from dataclasses import asdict
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register import queries
from app.association.register.domain import change_log, records
from app.association.register.models import Case, Record, RecordFile
from app.association.register.services.followers import FormerRecord, record_changed, record_corrected
from app.documents.files import services as files
from app.documents.secret_text.queries import load_check
from app.documents.word.marks import Mark
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, counters, db

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.documents.kinds import DocumentKind
    from app.documents.word import Value


_record_audit = audit_log.Recorder("registry")


def build_record_counter_name(case: Case) -> str:
    return f"record:{case.id}"


def allocate_serial(session: Session, case: Case) -> int:
    return counters.allocate(session, build_record_counter_name(case))


def register_record(
    session: Session,
    *,
    actor: Actor | None,
    case_id: int,
    content: str,
    direction: records.RecordDirection = records.RecordDirection.INTERNAL,
    dated: date | None = None,
    counterpart: str = "",
    file_version_ids: Sequence[int] = (),
    moved_in: bool = False,
    is_public: bool = False,
) -> Record:
    """Register a record with its files in a case (rule O2). ``content`` describes it, and ``dated`` defaults to today.

    ``moved_in`` marks a record imported from another register, which never counts as registered late. Set ``is_public``
    only if ``content`` has no text that a user typed, since the public register then shows it unreviewed.

    Raises:
        DomainError: on ``dated``, ``counterpart`` or ``content``.
        NotFound: when there is no such case.
    """
    today = clock.today()
    facts = records.RecordFacts(direction, dated or today, counterpart.strip(), content.strip())
    records.check_record(facts, today=today)
    case = queries.get_case(session, case_id)
    return add_record(session, actor, case, facts, file_version_ids, moved_in=moved_in, is_public=is_public)


def register_document(
    session: Session,
    kind: DocumentKind,
    context: Mapping[str, Value],
    *,
    actor: Actor | None,
    filename: str,
    case_id: int,
    content: str,
    after: FileVersion | None = None,
    mark: Mark | None = None,
    direction: records.RecordDirection = records.RecordDirection.INTERNAL,
    counterpart: str = "",
    is_public: bool = False,
) -> FileVersion:
    """Render and store a document, and register it as ``content`` in a case."""
    version = files.render_and_store(session, kind, context, actor=actor, filename=filename, after=after, mark=mark)
    register_record(
        session,
        actor=actor,
        case_id=case_id,
        content=content,
        direction=direction,
        counterpart=counterpart,
        file_version_ids=[version.id],
        is_public=is_public,
    )
    return version


def add_record(
    session: Session,
    actor: Actor | None,
    case: Case,
    facts: records.RecordFacts,
    file_ids: Sequence[int],
    *,
    moved_in: bool = False,
    is_public: bool = False,
    serial: int | None = None,
) -> Record:
    """Add and audit a record, allocating the case's next serial unless one is given."""
    record = Record(
        case=case,
        serial=serial or allocate_serial(session, case),
        registered_at=clock.now(),
        registered_by=actor.name if actor else audit_log.SYSTEM_NAME,
        moved_in=moved_in,
        is_public=is_public,
        files=[RecordFile(file_version_id=file_id) for file_id in dict.fromkeys(file_ids)],
        **asdict(facts),
    )
    session.add(record)
    sentence = f"registrerade handlingen {case.number}-{record.serial}"
    details = {"serial": record.serial, "direction": record.direction, "dated": record.dated.isoformat()}
    _record_audit(session, actor, case, "register_record", sentence, **details)
    return record


def store_uploads(
    session: Session, actor: Actor | None, uploads: Sequence[tuple[str, bytes]], *, title: str, kind: str = "handling"
) -> list[FileVersion]:
    """Store files of any type, given by name and content, for a record to hold. All are checked first."""
    typed = [(name, content, files.detect_incoming_type(name, content)) for name, content in uploads]
    return [
        files.store(session, actor=actor, kind=kind, title=title, filename=name, media_type=media_type, content=content)
        for name, content, media_type in typed
    ]


def add_file(record: Record, file: FileVersion) -> None:
    """Add a file extracted from one of the record's files, such as the text of an e-mail."""
    record.files.append(RecordFile(file_version=file))


def correct_record(
    session: Session,
    *,
    actor: Actor | None,
    case_id: int,
    serial: int,
    facts: records.RecordFacts,
    approves_title: bool = False,
) -> None:
    """Change a record's facts. New content retitles its files, and stays public only with ``approves_title``.

    The audit log names the changed fields, but keeps earlier values only of the direction and the date.

    Raises:
        DomainError: as :func:`register_record`; ``registry.record_erased``.
    """
    record = queries.get_record(session, case_id=case_id, serial=serial)
    session.refresh(record, with_for_update={"of": Record})
    if record.erased_at is not None:
        raise DomainError("registry.record_erased")
    records.check_record(facts, today=clock.today())
    former, values = db.from_row(records.RecordFacts, record), asdict(facts)
    before = {name: str(getattr(record, name)) for name in values}
    changes = change_log.diff_fields(before, {name: str(value) for name, value in values.items()})
    if not changes:
        return
    for name, value in values.items():
        setattr(record, name, value)
    if "content" in changes:
        record.is_public = record.is_public and approves_title
        _require_open_title(session, record)
        retitle_files(record, before["content"], facts.content)
        record_changed(session, actor, record, FormerRecord(record.id, record.number, before["content"]))
    fields = ", ".join(records.RECORD_FIELD_WORDS[name] for name in changes)
    logged = {name: changes[name] for name in ("direction", "dated") if name in changes}
    sentence = f"rättade handlingen {record.number}: {fields}"
    _record_audit(session, actor, record.case, "correct_record", sentence, serial=serial, changes=logged)
    record_corrected(session, actor, record, former)


def set_record_public(session: Session, actor: Actor | None, record: Record, *, is_public: bool) -> None:
    """Store whether the record's content may be printed: in the public register, and where it is reported."""
    if record.is_public == is_public:
        return
    record.is_public = is_public
    _require_open_title(session, record)
    action, verb = ("show", "visade") if is_public else ("hide", "dolde")
    sentence = f"{verb} handling {record.number} i det publika diariet"
    audit_log.Recorder("web_register")(session, actor, record.case, action, sentence)
    record_changed(session, actor, record, FormerRecord(record.id, record.number, record.content))


def _require_open_title(session: Session, record: Record) -> None:
    if record.is_public and load_check(session).list_certain_sources(record.content):
        raise DomainError("registry.secret_title", number=record.number)


def retitle_files(record: Record, old_title: str, new_title: str) -> None:
    """Retitle the uploaded files whose title was copied from the record's old content."""
    for link in record.files:
        document = link.file_version.document
        if document.kind == "handling" and document.title == old_title:  # the kind of a file uploaded to a record
            document.title = new_title


def register_decision(
    session: Session,
    *,
    actor: Actor | None,
    case_id: int,
    meeting_on: date,
    body_name: str,
    paragraph_label: str,
    file_version_id: int | None = None,
) -> Record:
    """Register an attested § in its case. The caller then calls ``decision_recorded``.

    Raises:
        NotFound: when there is no such case.
    """
    content = f"Beslut {paragraph_label}, {body_name} {meeting_on}"
    facts = records.RecordFacts(records.RecordDirection.INTERNAL, meeting_on, body_name, content)
    files = () if file_version_id is None else (file_version_id,)
    record = add_record(session, actor, queries.get_case(session, case_id), facts, files, is_public=True)
    session.flush()
    return record
