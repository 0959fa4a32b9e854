"""Load the confidential sentences from the database, and recognise those that are only standard phrases.

The package searches other texts for these sentences, to find confidential wording that has been copied. ``FIELDS``
lists, by table, the text columns that are confidential while their row is. Those tables belong to areas that this
package may not import, so they are looked up by name.
"""

import json
from collections.abc import Collection, Iterator, Mapping
from itertools import groupby
from operator import attrgetter
from typing import Any, NamedTuple

from sqlalchemy import JSON, Column, ColumnElement, Row, Select, Text, cast, func, literal, select, union_all
from sqlalchemy.orm import Session

from app.documents.files.domain import EMAIL_ATTACHMENT_KIND
from app.documents.files.models import Document, FileVersion
from app.documents.secret_text.domain import Passage, PassageKind
from app.documents.secret_text.domain.letters import list_long_sentences, list_own_sentences, list_senders
from app.documents.secret_text.domain.words import iter_strings, list_keys, split_sentences, split_words
from app.kernel.database import db, erasure_log, secrecy
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.text import emails

_EARLIER_USES, _ANY_USES = 2, 4  # see ``is_recurring``
_FIRST_CHARACTERS = 60_000  # of a file; about twenty pages, which take 30 ms to index
_IS_EMAIL = FileVersion.media_type.in_(emails.MEDIA_TYPES)
_MAX_OTHER_EMAILS = 100  # the newest that have the longest word; see ``is_written_by_others``
_RECEIVED_KINDS = (EMAIL_ATTACHMENT_KIND, "handling")  # of documents
_SHORT_ANSWER = 4  # words; an application's answers up to this length are skipped: addresses, job titles, costs


class Fields(NamedTuple):
    """A table's text columns. They are confidential while their owner is: the row itself, or its parent."""

    kind: str  # the owner's table
    key: str  # the column with the owner's id
    columns: tuple[str, ...]


FIELDS: Mapping[str, Fields] = {
    "case_file": Fields("case_file", "id", ("heading", "counterpart")),
    "record": Fields("record", "id", ("content", "counterpart")),
    "agenda_item": Fields("agenda_item", "id", ("heading", "background")),
    "proposal_clause": Fields("agenda_item", "agenda_item_id", ("text",)),
    "annex": Fields("annex", "id", ("title",)),
    "waiting_matter": Fields("waiting_matter", "id", ("heading", "background", "clauses")),
    "paragraph": Fields("paragraph", "id", ("heading", "background", "notes", "outcome_reason")),
    "decision_clause": Fields("paragraph", "paragraph_id", ("text",)),
    "motion": Fields("paragraph", "paragraph_id", ("text",)),
    "dissent": Fields("paragraph", "paragraph_id", ("motivation",)),
    "statement": Fields("paragraph", "paragraph_id", ("text",)),
    "commission": Fields("commission", "id", ("what", "report")),
    "correction": Fields("correction", "id", ("should_be", "reason")),
    "delegated_decision": Fields("delegated_decision", "id", ("heading", "background", "clauses", "urgency")),
    "per_capsulam_decision": Fields("per_capsulam_decision", "id", ("heading", "background", "clauses")),
    "own_duty": Fields("own_duty", "id", ("heading", "note", "proposal")),
    "application_section": Fields("application", "application_id", ("content",)),
    "application_decision": Fields("application", "application_id", ("conditions", "reasons")),
    "group_point": Fields("group_meeting", "meeting_id", ("heading", "note")),
    "office_message": Fields("office_message", "id", ("subject", "text")),
}
_MAX_COLUMNS = max(len(fields.columns) for fields in FIELDS.values())


def _get_column(table: str, name: str) -> Column[Any]:
    return db.Base.metadata.tables[table].c[name]


def _select_fields(table: str) -> Select[*tuple[Any, ...]]:
    """Select the table's name, the key and the texts, padded to the same width for all tables."""
    fields = FIELDS[table]
    texts: list[ColumnElement[str]] = [cast(_get_column(table, name), Text) for name in fields.columns]
    texts += [literal("") for _ in range(_MAX_COLUMNS - len(texts))]
    key = _get_column(table, fields.key)
    statement = select(literal(table), key, *texts)
    shared_ids = _select_shared_ids(fields.kind)
    return statement if shared_ids is None else statement.where(key.not_in(shared_ids))


def _select_shared_ids(kind: str) -> Select[int] | None:
    """Select the unmarked items that report decisions or records to the board, or their §§ or annexes.

    These are secret as soon as one thing that they report is. Only that thing's own words are confidential.
    """
    item, paragraph, annex = (db.Base.metadata.tables[name].c for name in ("agenda_item", "paragraph", "annex"))
    quoting_ids = select(_get_column("quoted_matter", "agenda_item_id"))
    is_shared = (item.id.in_(quoting_ids), item.kind == "notification", item.secrecy == "", item.case_id.is_(None))
    item_ids = select(item.id).where(*is_shared).correlate(None)
    is_marked_annex = secrecy.is_secret(annex.id, "annex_itself")
    return {
        "agenda_item": item_ids,
        "paragraph": select(paragraph.id).where(paragraph.agenda_item_id.in_(item_ids), ~paragraph.behind_closed_doors),
        "annex": select(annex.id).where(annex.agenda_item_id.in_(item_ids), ~is_marked_annex),
    }.get(kind)


@prepared
def _select_secret_fields() -> Statement:
    selects = []
    for table, fields in FIELDS.items():
        selects.append(_select_fields(table).where(secrecy.is_secret(_get_column(table, fields.key), fields.kind)))
    return union_all(*selects)


def iter_secret_passages(session: Session) -> Iterator[Passage]:
    passages = [passage for row in db.fetch_rows(session, _select_secret_fields()) for passage in _split_row(row)]
    yield from passages
    for table, iter_file_passages in (("record", _iter_record_file_passages), ("annex", _iter_annex_passages)):
        yield from iter_file_passages(session, {passage.row_id for passage in passages if passage.table == table})


def iter_passages_of(session: Session, rows: Mapping[str, Collection[int]]) -> Iterator[Passage]:
    """Yield the passages of some rows, given as ids by table name, whether they are confidential yet or not."""
    for table, fields in FIELDS.items():
        if ids := rows.get(fields.kind):
            for row in session.execute(_select_fields(table).where(_get_column(table, fields.key).in_(ids))).all():
                yield from _split_row(row)
    yield from _iter_record_file_passages(session, rows.get("record", ()))


def _iter_record_file_passages(session: Session, record_ids: Collection[int]) -> Iterator[Passage]:
    """Yield the sentences of some records' e-mails and uploaded files."""
    if not record_ids:
        return
    is_received = _IS_EMAIL | FileVersion.document.has(Document.kind.in_(_RECEIVED_KINDS))
    key = _get_column("record_file", "record_id")
    for record_id, is_email, text in _iter_files(session, key, key.in_(record_ids) & is_received):
        kind = PassageKind.SENTENCE if is_email else PassageKind.ENCLOSED
        senders = list_senders(text) if is_email else ()
        for sentence in list_own_sentences(text) if is_email else list_long_sentences(text):
            yield Passage(kind, sentence, "record", record_id, senders=senders)


def _iter_annex_passages(session: Session, annex_ids: Collection[int]) -> Iterator[Passage]:
    """Yield the sentences of some annexes' uploaded files. A copy of a published file is not secret."""
    if not annex_ids:
        return
    is_uploaded = _IS_EMAIL | FileVersion.document.has(Document.kind.in_((*_RECEIVED_KINDS, "bilaga")))
    key = _get_column("annex", "id")
    for annex_id, _, text in _iter_files(
        session, key, key.in_(annex_ids) & is_uploaded & secrecy.is_secret(FileVersion.id)
    ):
        yield from (Passage(PassageKind.ENCLOSED, line, "annex", annex_id) for line in list_long_sentences(text))


def _iter_files(session: Session, key: Column[int], condition: ColumnElement[bool]) -> Iterator[tuple[int, bool, str]]:
    """Yield each file's owner (``key``), whether it is an e-mail, and its first pages as the search index has them."""
    link, part = key.table.c, db.Base.metadata.tables["search_passage"].c
    rows = session.execute(
        select(key.label("owner_id"), part.file_id, part.text, _IS_EMAIL.label("is_email"))
        .where(condition, FileVersion.id == link.file_version_id, part.file_id == FileVersion.id)
        .order_by(link.id, part.id)
    )
    for (owner_id, _, is_email), parts in groupby(rows.all(), attrgetter("owner_id", "file_id", "is_email")):
        yield owner_id, is_email, "\n".join(row.text for row in parts)[:_FIRST_CHARACTERS]


def _split_row(row: Row[*tuple[Any, ...]]) -> Iterator[Passage]:
    """Split a row from ``_select_fields`` into one passage for each sentence."""
    table, row_id, *values = row
    fields = FIELDS[table]
    for name, value in zip(fields.columns, values, strict=False):
        if not value:
            continue
        kind = PassageKind.COUNTERPART if name == "counterpart" else PassageKind.SENTENCE
        is_json = isinstance(_get_column(table, name).type, JSON)
        for text in iter_strings(json.loads(value) if is_json else value):
            for sentence in split_sentences(text.replace(erasure_log.ERASED_TEXT, "\n")):
                if table != "application_section" or sentence.count(" ") >= _SHORT_ANSWER:
                    yield Passage(kind, sentence, fields.kind, row_id, f"{table}.{name}")


def is_recurring(session: Session, passage: Passage) -> bool:
    """Return whether a sentence is a standard phrase: rows that are not confidential have it in the same field.

    A later row may be a leaked copy, which is what the check is for. So it takes two earlier rows, or four in all.
    """
    table, name = passage.field.split(".")
    key = _get_column(table, FIELDS[table].key)
    text = cast(_get_column(table, name), Text)
    as_json = json.dumps(passage.text)[1:-1]  # escaped as in a JSON column, without the quotes
    has_sentence = text.contains(passage.text, autoescape=True) | text.contains(as_json, autoescape=True)
    matter = _get_column(table, "case_id") if table == "record" else key  # an e-mail and its answers count as one
    statement = select(func.min(key)).where(has_sentence, ~secrecy.is_secret(key, passage.table), key != passage.row_id)
    ids = session.scalars(statement.group_by(matter)).all()
    return len(ids) >= _ANY_USES or sum(row_id < passage.row_id for row_id in ids) >= _EARLIER_USES


def is_written_by_others(session: Session, passage: Passage, words: str) -> bool:
    """Return whether words from a marked e-mail are a standard phrase, such as a mail server's warning.

    They are if an unmarked, incoming e-mail from another sender has them too. A forward, a quotation or the office's
    own e-mail may be a leaked copy, so those do not count.
    """
    keys = list_keys(words)
    spellings = [passage.text[word.start : word.end] for word in split_words(passage.text) if word.key in keys]
    record, link, part = (db.Base.metadata.tables[name].c for name in ("record", "record_file", "search_passage"))
    file_ids = (
        select(FileVersion.id)
        .where(_IS_EMAIL, ~secrecy.is_secret(FileVersion.id))
        .where(link.file_version_id == FileVersion.id, record.id == link.record_id, record.direction == "in")
        .where(part.file_id == FileVersion.id, part.text.contains(max(spellings, key=len), autoescape=True))
        .order_by(FileVersion.id.desc())
        .limit(_MAX_OTHER_EMAILS)
    )
    for _, _, text in _iter_files(session, link.record_id, FileVersion.id.in_(session.scalars(file_ids).all())):
        senders = list_senders(text)
        own_keys = list_keys(" ".join(list_own_sentences(text, with_forwarded=False)))
        if senders and senders[0] not in passage.senders and " ".join(keys) in " ".join(own_keys):
            return True
    return False


def list_own_name_words(session: Session) -> set[str]:
    """Return the words in the names of the association, its members, its bodies and all who have had a seat."""
    person = db.Base.metadata.tables["person"].c
    has_seat = person.id.in_(select(_get_column("seat", "person_id")))
    statement = union_all(
        select(person.given_name + " " + person.family_name).where(has_seat),
        *(select(_get_column(table, "name")) for table in ("association", "member_organisation", "body")),
    )
    return set(list_keys(" ".join(session.scalars(statement))))
