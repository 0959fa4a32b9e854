"""``flask audit verify`` detects changes made with full access to disk and database.

The triggers are bypassed here: the point is what is detected although nothing refused it.
"""

import json
from collections.abc import Callable
from dataclasses import dataclass

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.decisions.notice_board.models import Posting
from app.documents.files.models import FileVersion
from app.kernel.database import audit_chain
from app.kernel.database.audit_log import AuditEntry
from app.meetings.minutes.models import Attestation, MinutesVersion
from tests.factories import cycle, immediately
from tests.support import tampering

pytestmark = pytest.mark.thorough(reason="it tests the check of a package, which is made once a year")


@pytest.fixture
def attested_session(db_session, world):
    """Minutes that everybody has signed, put up on the board; returns the session."""
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    cycle.post_at_members(db_session, world, meeting)
    db_session.commit()
    return db_session


@dataclass(frozen=True)
class Attack:
    """Something changed, and what the findings must name and say."""

    change: Callable[[Session], str]  # returns the place that must be named
    words: str
    sealed_only: bool = False  # found by the chain alone


def change_minutes_byte(session: Session) -> str:
    version = session.scalars(select(MinutesVersion)).one()
    tampering.change_a_byte(version.sha256)
    return f"minutes_version {version.id}"


def change_file_byte(session: Session) -> str:
    file = session.scalars(select(FileVersion).order_by(FileVersion.id)).first()
    tampering.change_a_byte(file.sha256)
    return f"file_version {file.id}"


def delete_stored_file(session: Session) -> str:
    file = session.scalars(select(FileVersion).order_by(FileVersion.id)).first()
    tampering.get_stored_path(file.sha256).unlink()
    return f"file_version {file.id}"


def sql(table: str, statement: str, model: type, where: str = "") -> Callable[[Session], str]:
    """Run an UPDATE or DELETE on the first row of a table."""

    def change(session: Session) -> str:
        row = session.scalars(select(model).order_by(model.id)).first()
        number = row.id
        tampering.execute(session, f"{statement} WHERE id = :id", id=number)
        return f"{table} {number}"

    return change


def change_posting_id(session: Session) -> str:
    """Give a notice an id that the log does not know."""
    sql("posting", "UPDATE posting SET id = 999", Posting)(session)
    return "posting 999"


def misdate_single_proof(session: Session) -> str:
    """Give a notice the kind of proof that earlier releases made for each board, with another day on it."""
    posting = session.scalars(select(Posting).order_by(Posting.id)).first()
    data = json.dumps({"anslaget_satts_upp": "2016-11-20", "anslaget_tas_ned": "2016-12-13"})
    tampering.execute(session, "UPDATE file_version SET data = :data WHERE id = :id", data=data, id=posting.proof_id)
    return f"posting {posting.id}"


def replace_signed_bytes(session: Session) -> str:
    """Put other bytes in place of the signed ones, on disk and in every row but the log."""
    version = session.scalars(select(MinutesVersion)).one()
    number, file_id = version.id, version.file_version_id
    other = session.scalars(select(FileVersion).where(FileVersion.id != file_id)).first().sha256
    tampering.execute(session, "UPDATE file_version SET sha256 = :sha WHERE id = :id", sha=other, id=file_id)
    tampering.execute(session, "UPDATE minutes_version SET sha256 = :sha", sha=other)
    tampering.execute(session, "UPDATE attestation SET sha256 = :sha", sha=other)
    return f"minutes_version {number}"


def delete_signature_and_log_entry(session: Session) -> str:
    row = session.scalars(select(Attestation).order_by(Attestation.id.desc())).first()
    version_id = row.minutes_version_id
    tampering.execute(session, "DELETE FROM attestation WHERE id = :id", id=row.id)
    entry = session.scalars(
        select(AuditEntry).where(AuditEntry.action == "minutes.attested").order_by(AuditEntry.id.desc())
    ).first()
    tampering.execute(session, "DELETE FROM audit_entry WHERE id = :id", id=entry.id)
    return f"minutes_version {version_id}"


ATTACKS = {
    "a byte of the minutes": Attack(change_minutes_byte, "inte längre den som undertecknades"),
    "a byte of a stored document": Attack(change_file_byte, "har ändrats på disken"),
    "a stored document": Attack(delete_stored_file, "finns inte på disken"),
    "a row of the log": Attack(
        sql("audit_entry", "UPDATE audit_entry SET sentence = 'annat'", AuditEntry),
        "är ändrad sedan kontrollsumman beräknades",
        sealed_only=True,
    ),
    "a row of the log taken away": Attack(
        sql("audit_entry", "DELETE FROM audit_entry", AuditEntry),
        "är borttagen sedan kontrollsumman beräknades",
        sealed_only=True,
    ),
    "a signature's day": Attack(
        sql("attestation", "UPDATE attestation SET attested_on = '2016-11-20'", Attestation), "loggen säger 2016-11-21"
    ),
    "a signature's method": Attack(
        sql("attestation", "UPDATE attestation SET method = 'remote', evidence_id = 1", Attestation),
        "loggen säger in_tool",
    ),
    "a signature's person": Attack(
        sql("attestation", "UPDATE attestation SET person_id = 9999", Attestation), "inte bland dem som ska underteckna"
    ),
    "a signature's bytes": Attack(
        sql("attestation", f"UPDATE attestation SET sha256 = '{'0' * 64}'", Attestation),
        "gäller en annan fil än protokollet",
    ),
    "a signature taken away": Attack(delete_signature_and_log_entry, "är justerat, men 1 underskrift saknas"),
    "other bytes in every row": Attack(replace_signed_bytes, "annan kontrollsumma än den som loggen har"),
    "a posting date": Attack(
        sql("posting", "UPDATE posting SET posted_on = '2016-11-22'", Posting), "dagarna stämmer inte"
    ),
    "a posting date that comes out even": Attack(
        sql(
            "posting",
            "UPDATE posting SET posted_on = '2016-11-22', last_day = '2016-12-13', take_down_on = '2016-12-14'",
            Posting,
        ),
        "loggen anger en annan sista dag",
    ),
    "a last day to appeal": Attack(
        sql("posting", "UPDATE posting SET last_day = '2016-12-11'", Posting),
        "beviset om anslag anger 2016-12-12 i stället för 2016-12-11",
    ),
    "the day on an earlier release's proof": Attack(
        misdate_single_proof, "beviset om anslag anger 2016-11-20 i stället för 2016-11-21"
    ),
    "a notice taken down too early": Attack(
        sql("posting", "UPDATE posting SET taken_down_at = '2016-12-01 12:00:00'", Posting),
        "det togs ned före den 2016-12-13",
    ),
    "attested minutes voided": Attack(
        sql(
            "meeting",
            "UPDATE minutes_version SET voided_at = '2016-12-01 12:00:00', void_reason = 'fel'",
            MinutesVersion,
        ),
        "är justerat, men dess version är upphävd",
    ),
    "a notice that was never put up": Attack(change_posting_id, "det finns inte i loggen"),
    "a notice": Attack(sql("posting", "DELETE FROM posting", Posting), "finns i loggen men har tagits bort"),
}


def verify(app):
    return app.test_cli_runner().invoke(args=["audit", "verify"])


def test_untouched_data_has_no_findings(app, attested_session):
    audit_chain.seal_new_rows(attested_session)
    attested_session.commit()

    verification = verify(app)

    assert verification.exit_code == 0, verification.output
    for checked_count in ("1 låst protokoll", "3 underskrifter", "4 anslag"):
        assert f"  {checked_count}" in verification.output


@pytest.mark.parametrize("name", ATTACKS)
def test_verification_names_the_tampered_row(app, attested_session, name):
    audit_chain.seal_new_rows(attested_session)
    attested_session.commit()
    place = ATTACKS[name].change(attested_session)
    attested_session.commit()

    verification = verify(app)

    assert verification.exit_code == 1
    finding_lines = [line for line in verification.output.splitlines() if line.startswith(f"FEL {place}:")]
    assert any(ATTACKS[name].words in line for line in finding_lines), verification.output


@pytest.mark.parametrize("name", [name for name, attack in ATTACKS.items() if not attack.sealed_only])
def test_tampering_is_detected_before_sealing(app, attested_session, name):
    place = ATTACKS[name].change(attested_session)
    attested_session.commit()

    verification = verify(app)

    assert verification.exit_code == 1
    assert f"FEL {place}:" in verification.output, verification.output


@pytest.mark.parametrize("table", ["attestation", "signer", "posting", "file_version", "record"])
def test_rows_of_every_append_only_table_are_sealed(app, attested_session, table):
    """A row of any append-only table, changed in a way that no package would see."""
    columns = {
        "attestation": "registered_by",
        "signer": "name",
        "posting": "kept_at",
        "file_version": "filename",
        "record": "case_id",
    }
    audit_chain.seal_new_rows(attested_session)
    attested_session.commit()
    value = "case_id + 1000" if table == "record" else "'Någon annan'"
    tampering.execute(attested_session, f"UPDATE {table} SET {columns[table]} = {value}")

    verification = verify(app)

    assert f"FEL {table} " in verification.output
    assert "är ändrad sedan kontrollsumman beräknades" in verification.output


def test_other_bytes_under_an_immediately_attested_paragraph_are_named(app, db_session, world):
    immediately.create_attested_paragraph(db_session, world)
    db_session.commit()
    assert verify(app).exit_code == 0

    replace_signed_bytes(db_session)
    db_session.commit()

    assert "annan kontrollsumma än den som loggen har" in verify(app).output
