"""What earlier releases stored is erased without a trace, also where the log still quoted names."""

import re
from pathlib import Path

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.register.models import Record, RecordFile
from app.documents.files.models import FileVersion
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.records.erasure import services
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.domain.passages import Passage
from app.records.erasure.services.passages import blank_in_log
from tests.support import people, releases, traces
from tests.support.installations import empty_app, run

pytestmark = pytest.mark.thorough(reason="CI erases in today's data, with the markers")
GROUND = Ground(GroundKind.DECISION, "§ 1")
ANNEX = "Sammanträdesplan för nästa år"  # also an item's heading, and annex 1 in signed minutes
RECORD = "Förlängning av insatsen Lugn start"  # also the heading of its case
# A scanned application, an annex of a summons, and (release 2) the evidence of a payment request.
FILENAMES = ("ansokan.pdf", "sammanträdesplan-för-nästa-år.pdf", "Kostnader.csv")
PHRASES = ("i Norsjö, så som den kom in", f"bilagan ”{ANNEX}", f"Bilaga 2, {ANNEX}", f"-1: {RECORD}")


def assert_a_passage_leaves_the_log(session: Session) -> None:
    """Two passages go from the sentences that the release sealed, and the rest of each stays."""
    act = services.record_act(session, None, "en text", GROUND)
    entries = session.scalars(select(AuditEntry)).all()
    expected = [entry.sentence for entry in entries]
    for passage in ("ärendet", "till"):
        assert blank_in_log(session, act, Passage(passage), entries) > 5
        expected = [re.sub(rf"\b{passage}\b", "(texten är gallrad)", text, flags=re.IGNORECASE) for text in expected]
    assert [entry.sentence for entry in entries] == expected
    assert not session.scalars(select(AuditEntry.id).where(AuditEntry.sealed_sentence.contains("ärendet"))).all()


@pytest.mark.parametrize("kind", ["sqlite", pytest.param("postgresql", marks=pytest.mark.postgres)])
@pytest.mark.parametrize("release", releases.ALL, ids=lambda path: path.name)
def test_records_and_files_of_a_release_are_erased(release: Path, kind: str, tmp_path: Path):
    copy = releases.unpack(release, tmp_path / "release") / f"backup-{kind}"
    with empty_app(kind, tmp_path) as app:
        assert run(app, "restore", copy).exit_code == 0
        with app.app_context():
            places = traces.find_traces(*FILENAMES, *PHRASES)
            assert {"file_version.data", "word files"} <= places
            assert ("audit_entry.sentence" in places) == (release.name in {"1.tar.xz", "2.tar.xz"})
            with db.new_transaction() as session:
                service_args = {"actor": people.actor_of(session, session.get_one(User, 1)), "ground": GROUND}
                links = select(RecordFile).join(FileVersion).where(FileVersion.filename.in_(FILENAMES))
                while link := session.scalar(links):
                    file = {"record_id": link.record_id, "file_version_id": link.file_version_id}
                    services.erase_file(session, **file, **service_args)
                for record in session.scalars(select(Record).filter_by(content=RECORD)).all():
                    services.erase_record(session, record_id=record.id, **service_args)
                assert_a_passage_leaves_the_log(session)
            traces.assert_erased(*FILENAMES, *PHRASES)
        verified = run(app, "audit", "verify")
        assert verified.exit_code == 0, verified.output
