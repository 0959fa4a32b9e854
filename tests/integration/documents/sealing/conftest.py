"""A stored Word document that becomes a PDF, and keys to seal it with."""

import dataclasses
from datetime import UTC, datetime, timedelta
from io import BytesIO
from pathlib import Path

import pikepdf
import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.serialization import pkcs12

from app.config import SealSettings
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds import ANSLAGSBEVIS, DocumentKind
from app.documents.sealing.services import keys, pades
from app.documents.sealing.services.keys import SealKey
from app.documents.word import Properties, render

NOW = datetime(2017, 2, 15, 11, 0, tzinfo=UTC)
NAME = "Samordningsförbundet Älvdalen"


def word(kind: DocumentKind = ANSLAGSBEVIS, title: str = "Bevis om anslag") -> bytes:
    """Return a document of the kind, filled with its sample."""
    properties = Properties(title, "Anslag", "anslag", NAME, NOW)
    template, data = files.read_disk_template(kind), files.load_sample(kind)
    return render(template, data, properties=properties, vocabulary=kind.vocabulary).content


def own_seal(folder: Path, name: str = NAME) -> SealKey:
    """Return a seal whose authority lies in a folder."""
    return keys.ensure_self_issued_key(folder, name, NOW, timedelta(days=60))


@pytest.fixture
def store(db_session, world):
    """``store(content)`` keeps a Word document."""

    def store_document(content: bytes | None = None, filename: str = "Bevis om anslag.docx"):
        stored = files.store(
            db_session,
            actor=None,
            kind="anslagsbevis",
            title="Bevis om anslag",
            filename=filename,
            media_type=DOCX,
            content=content or word(),
        )
        db_session.flush()
        return stored

    return store_document


@pytest.fixture
def reader():
    """Let somebody read every PDF, or nobody: ``reader.may = True``."""
    from app.documents.sealing.services import may_read_pdf

    class Answer:
        may = True

        def __call__(self, _session, _actor, _export) -> bool:
            return self.may

    answer = Answer()
    may_read_pdf.subscribe(answer)
    yield answer
    may_read_pdf._subscribers.remove(answer)


@pytest.fixture(scope="module")
def tagged() -> bytes:
    """A small tagged PDF with one page, as an archival one is built."""
    pdf = pikepdf.new()
    pdf.add_blank_page()
    document = pdf.make_indirect(pikepdf.Dictionary(Type=pikepdf.Name.StructElem, S=pikepdf.Name.Document))
    part = pikepdf.Dictionary(Type=pikepdf.Name.StructElem, S=pikepdf.Name.P, P=document)
    document.K = pdf.make_indirect(part)
    pdf.Root.StructTreeRoot = pdf.make_indirect(
        pikepdf.Dictionary(
            Type=pikepdf.Name.StructTreeRoot,
            K=document,
            ParentTree=pdf.make_indirect(pikepdf.Dictionary(Nums=pikepdf.Array())),
        )
    )
    stream = BytesIO()
    pdf.save(stream)
    return stream.getvalue()


@pytest.fixture
def own_key(tmp_path) -> SealKey:
    return own_seal(tmp_path / "own")


@pytest.fixture
def configure_seal(app, clock, monkeypatch):
    """``configure_seal(key_file=…)`` runs the application with settings of the seal."""

    def use(*, production: bool = False, **values):
        settings = dataclasses.replace(app.extensions["settings"], production=production, seal=SealSettings(**values))
        monkeypatch.setitem(app.extensions, "settings", settings)

    with app.app_context():
        yield use


def pem(key: SealKey, password: bytes | None = None) -> bytes:
    encryption = serialization.BestAvailableEncryption(password) if password else serialization.NoEncryption()
    private = key.key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, encryption)
    chain = [key.certificate, *key.others]
    return b"".join([private, *(c.public_bytes(serialization.Encoding.PEM) for c in chain)])


def p12(key: SealKey, password: bytes) -> bytes:
    encryption = serialization.BestAvailableEncryption(password)
    return pkcs12.serialize_key_and_certificates(b"sigill", key.key, key.certificate, key.others, encryption)


def seal(tagged: bytes, key: SealKey, **values) -> bytes:
    return pades.seal(tagged, key=key, moment=NOW, **values)
