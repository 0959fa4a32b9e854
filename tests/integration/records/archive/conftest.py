"""The association of these tests, a year of attested documents, PDFs without LibreOffice."""

from datetime import date

import pytest

from app.decisions.delegated import services as delegated
from app.decisions.delegated.domain import DecisionKind
from app.documents.files import services as files
from app.documents.sealing import services as sealing
from app.kernel.core import clock as time
from app.kernel.core.state_machine import JobState
from tests.factories import cycle
from tests.integration.after_the_meeting import world
from tests.support.snapshots import snapshot

__all__ = ["world"]


@snapshot
def register_delegated_decision(session, world, day: date) -> None:
    """Let the director decide something on delegation."""
    delegated.register_decision(
        session,
        actor=cycle.office(world),
        kind=DecisionKind.DELEGATED,
        decided_on=day,
        decided_by_id=world.director.person_id,
        heading="Hyra av möteslokal",
        clauses=["hyra lokalen Björnen under våren"],
        ground="Delegationsordningen punkt 3",
    )


def fake_pdf(file) -> bytes:
    """Return unique fake PDF bytes for a file."""
    return f"%PDF-1.7\n%{file.sha256}\n%%EOF\n".encode()


def make_pdfs(session, bundles) -> None:
    """Store a fake archival PDF for every paper, without LibreOffice."""
    for paper in (paper for bundle in bundles for paper in bundle.papers):
        export = sealing.request_pdf(session, source=paper.source, sealed=paper.sealed)
        if export.state is JobState.DONE:
            continue
        stored = files.store(
            session,
            actor=None,
            kind="protokoll_pdf",
            title=paper.title,
            filename="arkiv.pdf",
            media_type="application/pdf",
            content=fake_pdf(paper.source),
            data={"source_sha256": paper.source.sha256, "sealed_by": "Förbundet" if paper.sealed else ""},
        )
        session.flush()
        export.state = JobState.DONE
        export.file_version_id = stored.id
        export.finished_at = time.now()
    session.commit()


@pytest.fixture
def year(db_session, world, clock):
    """2016: a meeting with attested and posted minutes, and a delegated decision."""
    meeting, version = cycle.create_attested_minutes(db_session, world)
    cycle.post_at_members(db_session, world, meeting)
    register_delegated_decision(db_session, world, date(2016, 11, 20))
    db_session.commit()
    return meeting, version
