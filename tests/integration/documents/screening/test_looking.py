"""The worker scans each new annex once."""

from __future__ import annotations

import pytest

from app.documents.files import services as files
from app.documents.files.domain import TXT
from app.documents.screening import queries, services
from app.documents.screening.services.scanning import scan_next_file
from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive import SensitiveKind, scan_text
from tests.support import tampering


def store(session, content: bytes):
    return files.store(
        session,
        actor=None,
        kind="bilaga",
        title="Lista",
        filename="lista.txt",
        media_type=TXT,
        content=content,
    )


def test_a_new_annex_is_looked_through_once(app, db_session, clock):
    file = store(db_session, b"Anna 811228-9874")
    store(db_session, b"Anna 811228-9874")
    db_session.commit()

    assert scan_next_file()
    assert not scan_next_file()

    (found,) = queries.list_file_findings(db_session, {file.sha256: "Bilaga 1, Lista"})
    assert found.description == "Bilaga 1, Lista: personnummer (811228-…)"


def test_a_file_that_is_gone_is_pointed_out_as_unread(app, db_session, clock):
    file = store(db_session, b"Anna 811228-9874")
    db_session.commit()
    tampering.stored(file.sha256).unlink()

    assert scan_next_file()

    (found,) = queries.list_file_findings(db_session, {file.sha256: "Bilaga 1"})
    assert found.what is SensitiveKind.UNREAD


def test_the_reason_that_lets_something_out_holds_no_personnummer(app, db_session, clock):
    finds = list(scan_text("Anna 811228-9874", place="agenda_item:1", where="Ärende 1"))

    with pytest.raises(DomainError, match=r"release\.holds_number"):
        services.approve_findings(
            db_session, actor=None, findings=finds, reason="Hon är 811228-9874"
        )
    services.approve_findings(db_session, actor=None, findings=finds, reason=" ")
    assert queries.list_unapproved_findings(db_session, finds) == finds
    services.approve_findings(db_session, actor=None, findings=finds, reason="Påhittat")
    assert queries.list_unapproved_findings(db_session, finds) == []
