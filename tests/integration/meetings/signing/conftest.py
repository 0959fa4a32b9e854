"""The association of these tests, and fake signing services."""

from __future__ import annotations

from dataclasses import replace
from itertools import count

import pytest

from app.documents.files import services as files
from app.documents.sealing import queries as sealing
from app.kernel.core import clock as kernel_clock
from app.kernel.core.state_machine import JobState
from tests.integration.after_the_meeting import world
from tests.support.signing_services import Authority, RemoteService, UploadService, serving, small_pdf, write_pem

__all__ = ["world"]


@pytest.fixture(scope="session")
def people_authority():
    """The certificate authority that issues personal certificates."""
    return Authority()


@pytest.fixture
def offering(app, tmp_path, people_authority):
    """Return a function that configures the signing services from TOML text."""
    before = app.extensions["settings"]
    (tmp_path / "trust.pem").write_bytes(people_authority.pem())

    number = count()

    def offer(text):
        path = tmp_path / f"signing-{next(number)}.toml"
        path.write_text(text)
        app.extensions["settings"] = replace(before, signing_file=path, signing_token="hemligt")

    yield offer
    app.extensions["settings"] = before


@pytest.fixture
def remote(offering, tmp_path, people_authority):
    """A service that signs digests, offered to everybody."""
    service = RemoteService(people_authority)
    (tmp_path / "service.pem").write_bytes(service.own.pem())
    write_pem(tmp_path, "Samordningsförbundet", Authority("Vår egen"))
    offering("""
[remote]
name = "Provtjänsten"
address = "https://prov.example/sign"
entity = "https://klubba.example"
trust = "trust.pem"
service = "service.pem"
key = "own-key.pem"
certificate = "own.pem"
""")
    return service


@pytest.fixture
def upload(offering, people_authority):
    """A local fake service that documents are uploaded to for signing."""
    with serving(UploadService(people_authority)) as service:
        offering(f"""
[uploaded]
name = "Signeringen"
address = "{service.address}"
trust = "trust.pem"
""")
        yield service


@pytest.fixture
def printed(db_session):
    """Return a function that completes a frozen version's PDF without LibreOffice."""

    def make(version):
        export = sealing.find_export(db_session, version.file_version_id, sealed=False)
        stored = files.store(
            db_session,
            actor=None,
            kind="protokoll",
            title="Protokoll",
            filename="protokoll-2016-11-18.pdf",
            media_type="application/pdf",
            content=small_pdf(),
        )
        db_session.flush()
        export.state, export.file_version_id = JobState.DONE, stored.id
        export.finished_at = kernel_clock.now()
        db_session.commit()
        return stored

    return make
