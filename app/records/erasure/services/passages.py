"""Blank one passage in the cells, log entries, e-mails and documents that hold it (ADR 67)."""

import json
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from pathlib import PurePath
from typing import TYPE_CHECKING, Any

from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services.authentication import confirm_strongly
from app.association.organisation.queries import get_association
from app.association.outgoing.services import check_typed_text
from app.documents.files import services as files
from app.documents.files.queries import get_file_version
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db, erasure, holds
from app.kernel.database.erasure_log import ERASED_TEXT, Erasure
from app.kernel.text.rich.stored_text import BLOCKS_SUFFIX
from app.kernel.text.swedish import join_words
from app.records.erasure.domain import grounds
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.domain.passages import Passage
from app.records.erasure.notifications import notify_chair
from app.records.erasure.queries import traces
from app.records.erasure.queries.choices import COPY_TABLES
from app.records.erasure.queries.hits import Findings, Hit, find_passage
from app.records.erasure.queries.links import FILE, Ref, find_row, get_table
from app.records.erasure.queries.passage_search import CALENDAR, CONTENT, is_json
from app.records.erasure.queries.protection import is_recent_bookkeeping
from app.records.erasure.services import record_act
from app.records.erasure.services.emails import stop_email
from app.records.erasure.services.files import drop_draft_packets, get_document_data, redact_document, redact_message

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

_LOG_TABLES = {"audit_entry", "audit_text"}
_record_audit = audit_log.Recorder("erasure")


def record_search(session: Session, *, actor: Actor) -> None:
    """Log that somebody searched everything, but never for what."""
    _record_audit(session, actor, accounts.get_user(session, actor.user_id), "searched", "sökte efter text att gallra")


def confirm_and_blank(
    session: Session,
    *,
    actor: Actor,
    passage: Passage,
    keys: Collection[str],
    shown: str,
    ground: Ground,
    credentials: Mapping[str, str],
) -> Erasure:
    """Confirm the actor with two factors, blank, and notify the chair. ``shown`` is the page's ``findings.sha256``."""
    findings = find_passage(session, actor, passage).only(keys)  # again, now that nobody can lock the minutes
    if shown != findings.sha256:
        raise DomainError("erasure.hits_changed")
    _require_usable_ground(session, findings, ground)
    check_typed_text(session, get_association(session), reference=ground.reference)
    statement = f"Jag gallrar {findings.subject}"
    confirm_strongly(session, actor=actor, bound_to=findings.sha256, statement=statement, **credentials)
    act = blank_passage(session, actor=actor, findings=findings, ground=ground)
    notify_chair(session, [act])
    return act


def require_blankable(session: Session, *, actor: Actor, findings: Findings) -> None:
    """Try the blanking of the typed texts and undo it, to name those that the database would refuse."""
    if not findings.blankable:
        raise DomainError("erasure.nothing_to_blank")
    refused = []
    with db.trial(session):
        act = record_act(session, actor, findings.subject, Ground(GroundKind.NOT_A_RECORD, ""))
        for hit in findings.blankable:
            if hit.ref.table in COPY_TABLES or (row := find_row(session, hit.ref)) is None:
                continue
            try:
                with session.begin_nested():
                    erasure.change_texts(session, act, row, **_blank_cell(findings.passage, row, hit.column))
            except IntegrityError:
                refused.append(hit)
    if refused:
        raise DomainError("erasure.not_blankable", places=_describe(refused))


def describe_bookkeeping(session: Session, findings: Findings) -> str:
    """Name the hits that cannot be blanked on the plan's ground yet, or return ""."""
    file_hits = [hit for hit in findings.blankable if hit.ref.table == FILE]
    return _describe([hit for hit in file_hits if is_recent_bookkeeping(get_file_version(session, hit.ref.key))])


def _describe(hits: Sequence[Hit]) -> str:
    return join_words(list(dict.fromkeys(hit.description for hit in hits))) if hits else ""


def _require_usable_ground(session: Session, findings: Findings, ground: Ground) -> None:
    grounds.require_valid_ground(ground)
    passage = findings.passage
    if word := passage.find_repeated_word(ground.reference):
        raise DomainError("erasure.reference_has_passage", field="reference", word=word)
    if passage.pattern.search(ground.reference):
        raise DomainError("erasure.reference_has_passage", field="reference", word=passage.text)
    if ground.kind is GroundKind.PLAN and (places := describe_bookkeeping(session, findings)):
        raise DomainError("erasure.bookkeeping_text_by_plan", field="kind", places=places)


def blank_passage(session: Session, *, actor: Actor, findings: Findings, ground: Ground) -> Erasure:
    """Blank the passage in every hit that may be blanked, and make the documents again."""
    _require_usable_ground(session, findings, ground)
    require_blankable(session, actor=actor, findings=findings)
    act = record_act(session, actor, findings.subject, ground)
    try:
        _blank_hits(session, act, findings.passage, findings.blankable)
    except IntegrityError as error:
        copies = [hit for hit in findings.blankable if hit.ref.table in COPY_TABLES]
        raise DomainError("erasure.not_blankable", places=_describe(copies or findings.blankable)) from error
    erasure.request_compaction(session)
    owners = {hit.find_owner(table) for hit in findings.blankable for table in ("case_file", "meeting")}
    subjects = [row for ref in sorted(filter(None, owners)) if (row := find_row(session, ref)) is not None]
    for subject in subjects or [act]:  # e-mail and the log outlive a meeting that was removed
        _record_audit(session, actor, subject, "erased", f"gallrade text {ground.words}", erasure_id=act.id)
    return act


def _blank_hits(session: Session, act: Erasure, passage: Passage, hits: Sequence[Hit]) -> None:
    columns_by_row = defaultdict(list)
    for hit in hits:
        columns_by_row[hit.ref].append(hit.column)
    log_ids = {ref.key for ref in columns_by_row if ref.table in _LOG_TABLES}
    entries = [find_row(session, Ref("audit_entry", key)) for key in sorted(log_ids)]
    blank_in_log(session, act, passage, entries)
    # Files go last: one of an early release is made again from rows that have been blanked.
    for ref, columns in sorted(columns_by_row.items(), key=lambda pair: pair[0].table == FILE):
        if ref.table in _LOG_TABLES or (row := find_row(session, ref)) is None:
            continue
        if ref.table == FILE:
            _blank_file(session, act, passage, row, columns)
        else:
            _blank_row(session, act, passage, row, columns)
    for meeting in {hit.find_owner("meeting") for hit in hits}:
        if meeting is not None:
            drop_draft_packets(session, act, meeting.key)
    session.flush()


def blank_in_log(session: Session, act: Erasure, passage: Passage, entries: Sequence[Any]) -> int:
    """Blank the passage in entries of the audit log, and return how many had it."""
    return erasure.redact_log(session, act, entries, lambda text: passage.blank_json(text, ERASED_TEXT))


def _blank_row(session: Session, act: Erasure, passage: Passage, row: Any, columns: Sequence[str]) -> None:
    values: dict[str, Any] = {}
    if row.__tablename__ == "earlier_wording":  # the editor's tree has the words again, cut up by their look
        values["tree"] = ""
    for name in set(columns) - values.keys():
        values |= _blank_cell(passage, row, name)
    erasure.change_texts(session, act, row, **values)
    if row.__tablename__ == "outbox_message":
        stop_email(row)
    if row.__tablename__ == "application_submission" and not row.file_version.data and not row.file_version.is_erased:
        _blank_file(session, act, passage, row.file_version, [CONTENT])


def _blank_cell(passage: Passage, row: Any, name: str) -> dict[str, Any]:
    """Return the new value of a column, and of the one with its look."""
    table = get_table(row.__tablename__)
    column, value, look_name = table.c[name], erasure.read_cell(row, name), name + BLOCKS_SUFFIX
    if value is None or column is CALENDAR:
        return {name: None}
    if look_name in table.c:
        blanked = passage.blank_running_text(value, erasure.read_cell(row, look_name), ERASED_TEXT)
        return dict(zip((name, look_name), blanked, strict=True))
    if holds.get_holding(column).is_json:
        return {name: json.dumps(passage.blank_json(json.loads(value), ERASED_TEXT), ensure_ascii=False)}
    return {name: passage.blank_json(value, ERASED_TEXT) if is_json(column) else passage.blank(value, ERASED_TEXT)}


def _blank_file(session: Session, act: Erasure, passage: Passage, file: FileVersion, columns: Sequence[str]) -> None:
    if "filename" in columns:
        name, suffix = passage.blank(file.filename, ERASED_TEXT), PurePath(file.filename).suffix
        erasure.overwrite(session, act, file, filename=name.removesuffix(suffix) + suffix)
        for export in traces.list_pdf_exports(session, file):
            if (pdf := export.file_version) is not None:
                erasure.overwrite(session, act, pdf, filename=passage.blank(pdf.filename, ERASED_TEXT))
    if set(columns) == {"filename"}:
        return
    if data := get_document_data(session, file):
        redact_document(session, act, file, passage.blank_json(data, ERASED_TEXT))
    elif not file.is_erased:
        redact_message(session, act, file, passage.blank(files.read_content(file).decode(), ERASED_TEXT))
