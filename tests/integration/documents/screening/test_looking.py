"""The worker scans each new annex once."""

import pytest

from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.documents.files import services as files
from app.documents.files.domain import TXT
from app.documents.screening import queries, services
from app.documents.screening.models import FileScan
from app.documents.screening.services.scan_job import ensure_scanned, scan_next_file
from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive_content import SensitiveKind, scan_text
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.services import erase_record
from tests.support import tampering
from tests.support.races import overtaken


def store(session, content: bytes):
    return files.store(
        session, actor=None, kind="bilaga", title="Lista", filename="lista.txt", media_type=TXT, content=content
    )


def test_new_annex_is_scanned_once(app, db_session, clock):
    file = store(db_session, b"Anna 811228-9874")
    store(db_session, b"Anna 811228-9874")
    db_session.commit()

    assert scan_next_file()
    assert not scan_next_file()
    tampering.get_stored_path(file.sha256).unlink()
    ensure_scanned(file.sha256)  # as a packet does; the saved result stands

    (finding,) = queries.list_file_findings(db_session, {file.sha256: "Bilaga 1, Lista"})
    assert finding.description == "Bilaga 1, Lista: personnummer (811228-…)"


def test_a_file_that_is_gone_is_pointed_out_as_unread(app, db_session, clock):
    file = store(db_session, b"Anna 811228-9874")
    db_session.commit()
    tampering.get_stored_path(file.sha256).unlink()

    assert scan_next_file()

    (finding,) = queries.list_file_findings(db_session, {file.sha256: "Bilaga 1"})
    assert finding.what is SensitiveKind.UNREAD


def test_approval_reason_may_not_contain_a_personnummer(app, db_session, clock):
    findings = list(scan_text("Anna 811228-9874", place="agenda_item:1", where="Ärende 1"))

    with pytest.raises(DomainError, match=r"release\.holds_number"):
        services.approve_findings(db_session, actor=None, findings=findings, reason="Hon är 811228-9874")
    services.approve_findings(db_session, actor=None, findings=findings, reason=" ")
    assert queries.list_unapproved_findings(db_session, findings) == findings
    services.approve_findings(db_session, actor=None, findings=findings, reason="Påhittat")
    assert queries.list_unapproved_findings(db_session, findings) == []


def test_no_scan_is_kept_of_a_file_that_is_erased_meanwhile(db_session, director):
    file = store(db_session, b"Anna 811228-9874")
    sha256 = file.sha256
    case = register_cases.open_case(db_session, actor=director, heading="Deltagare")
    record = register_records.register_record(
        db_session, actor=director, case_id=case.id, content="Lista", file_version_ids=[file.id]
    )
    db_session.commit()

    def erase():
        erase_record(db_session, actor=director, record_id=record.id, ground=Ground(GroundKind.NOT_A_RECORD, "Fel"))
        db_session.commit()

    with overtaken(erase, at="after_transaction_end"):
        assert scan_next_file()

    assert db_session.get(FileScan, sha256) is None
