"""The log's words are not sealed, can be blanked a passage at a time, and cannot be changed unnoticed (rule O4)."""

import hashlib
import json

import pytest
from sqlalchemy import insert, select, text
from sqlalchemy.exc import DBAPIError

from app.kernel.core import clock
from app.kernel.database import audit_chain, audit_log, db, erasure
from app.kernel.database.audit_log import AuditEntry, StateChange
from app.kernel.database.audit_text import AuditText
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.domain.passages import Passage
from app.records.erasure.services import record_act
from app.records.erasure.services.passages import blank_in_log
from tests.integration.kernel.database.test_audit_chain import Thing, list_findings
from tests.support import tampering, traces

SENTENCE = "lade till ärendet ”Klagomål från Anna Qzberg i Lycksele”"
DETAILS = {"item": 3, "replaced": [["Bakgrund", "anna\nqzberg är sjukskriven"]]}
pytestmark = pytest.mark.both_databases


def write_today(session, sentence=SENTENCE, details=DETAILS):
    audit_log.record(session, actor=None, action="x", subject=Thing(), sentence=sentence, **details)


def write_in_a_batch(session, sentence=SENTENCE, details=DETAILS):
    with audit_log.batch(session):
        write_today(session, sentence, details)


def write_as_release_3(session):
    about = {"at": clock.now(), "subject_type": "thing", "subject_id": 7}
    values = {"actor_name": "Klubba", "action": "x", "sentence": SENTENCE, "details": DETAILS}
    session.execute(insert(db.get_table(AuditEntry)).values(**about, **values))
    session.add(StateChange(**about, source="a", event="b", target="c", note="Anna Qzberg ringde"))


def seal(session) -> AuditEntry:
    session.flush()
    audit_chain.seal_new_rows(session)
    session.commit()
    return session.scalars(select(AuditEntry)).one()


def blank(session, entry, passage) -> int:
    act = record_act(session, None, "en text", Ground(GroundKind.DECISION, "§ 1"))
    count = blank_in_log(session, act, Passage(passage), [entry])
    erasure.request_compaction(session)
    session.commit()
    return count


@pytest.mark.parametrize("write", [write_today, write_in_a_batch])
def test_the_sealed_row_holds_a_salted_hash_and_no_words(db_session, write):
    write(db_session)
    entry = seal(db_session)

    assert (entry.sentence, entry.details) == (SENTENCE, DETAILS)
    salt = db_session.scalars(select(AuditText.salt)).one()
    sha256 = hashlib.sha256(json.dumps([salt, SENTENCE, json.dumps(DETAILS)]).encode()).hexdigest()
    sealed = db_session.execute(text("SELECT sentence, CAST(details AS TEXT), text_sha256 FROM audit_entry")).one()
    assert (tuple(sealed), len(salt)) == (("", "{}", sha256), 32)


@pytest.mark.parametrize("write", [write_today, write_in_a_batch])
def test_rule_gdpr_a_personnummer_is_not_copied_but_a_checksum_is_left_alone(db_session, write):
    sha256 = "a8002252388".ljust(64, "f")
    blocks = [["Bo 19800226-", "2387"]]  # half of the number in bold
    details = {"notes": "Bo 19800226-2387", "notes_blocks": blocks, "sha256": sha256, "clauses": ("800227-2386",)}
    write(db_session, "lade till ”Anna 19800225-2388”", details)
    entry = seal(db_session)

    masked = "[maskat: personnummer]"
    assert entry.sentence == f"lade till ”Anna {masked}”"
    assert entry.details == {"notes": f"Bo {masked}", "notes_blocks": None, "sha256": sha256, "clauses": [masked]}
    assert blank(db_session, entry, "19800225-2388") == 0
    assert blank(db_session, entry, "Anna 19800225-2388") == 1
    assert entry.sentence == "lade till ”(texten är gallrad)”"


@pytest.mark.parametrize("write", [write_today, write_as_release_3])
def test_passages_are_blanked_one_at_a_time(db_session, write):
    write(db_session)
    entry = seal(db_session)
    salts = db_session.scalars(select(AuditText.salt)).all()

    assert blank(db_session, entry, "Anna Qzberg") == 1
    assert entry.sentence == "lade till ärendet ”Klagomål från (texten är gallrad) i Lycksele”"
    both_lines = "(texten är gallrad)\n(texten är gallrad) är sjukskriven"
    assert entry.details == {"item": 3, "replaced": [["Bakgrund", both_lines]]}
    assert list_findings(db_session) == []
    assert [blank(db_session, entry, passage) for passage in ("Lycksele", "Lycksele", "Klago")] == [1, 0, 0]
    traces.assert_erased("Qzberg", "Lycksele", *salts)

    erasure.blank_log_entry(db_session, record_act(db_session, None, "allt", Ground(GroundKind.DECISION, "§ 2")), entry)
    assert (entry.sentence, entry.details, list_findings(db_session)) == ("(texten är gallrad)", {}, [])


CHANGES = {
    "UPDATE audit_text SET sentence = 'annat'": "ändrad",
    "UPDATE audit_text SET details = '{}'": "ändrad",
    "DELETE FROM audit_text": "borttagen",
}


@pytest.mark.parametrize("statement", CHANGES)
@pytest.mark.parametrize("write", [write_today, write_as_release_3])
def test_a_change_is_refused_and_else_noticed(db_session, write, statement):
    write(db_session)
    entry = seal(db_session)
    if write is write_today:
        with pytest.raises(DBAPIError, match="append-only"), db_session.begin_nested():
            db_session.execute(text(statement))
    else:
        blank(db_session, entry, "Anna Qzberg")
    place = f"audit_entry {entry.id}"

    tampering.execute(db_session, statement)

    assert list_findings(db_session) == [(place, f"Händelsens text är {CHANGES[statement]} utan gallring.")]


def test_an_old_entry_cannot_be_given_other_words(db_session, monkeypatch):
    """Its seal does not cover the column of the hash, which came later."""
    table, columns = audit_chain.SEALED_TABLES["audit_entry"]
    monkeypatch.setitem(audit_chain.SEALED_TABLES, "audit_entry", (table, columns[: columns.index("text_sha256")]))
    write_as_release_3(db_session)
    entry_id = seal(db_session).id
    sha256 = hashlib.sha256(json.dumps(["", "annat", "{}"]).encode()).hexdigest()

    tampering.execute(db_session, "INSERT INTO audit_text VALUES (:id, '', 'annat', '{}')", id=entry_id)
    tampering.execute(db_session, "UPDATE audit_entry SET text_sha256 = :sha256", sha256=sha256)

    assert [place for place, _ in list_findings(db_session)] == [f"audit_entry {entry_id}"]


def test_logging_goes_on_after_the_last_entry_was_removed(db_session):
    write_today(db_session)
    tampering.execute(db_session, "DELETE FROM audit_entry")

    write_today(db_session, "gjorde något annat")

    assert db_session.scalars(select(AuditEntry.sentence)).all() == ["gjorde något annat"]
