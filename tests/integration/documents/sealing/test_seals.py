"""The seal: its signer, what it covers, and the errors reported."""

import threading
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from io import BytesIO
from types import SimpleNamespace

import page
import pikepdf
import pytest
from asn1crypto import tsp
from cryptography.hazmat.primitives import serialization
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.sign.timestamps import DummyTimeStamper

from app.documents.sealing import services
from app.documents.sealing.services import check_seal, export_job, keys, pades
from app.documents.sealing.services.keys import SealKey
from app.documents.sealing.services.pades import add_signature_field
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import JobState
from tests.integration.documents.sealing.conftest import NOW, pem, seal

pytestmark = pytest.mark.slow


def blank() -> bytes:
    stream = BytesIO()
    pdf = pikepdf.new()
    pdf.add_blank_page()
    pdf.save(stream)
    return stream.getvalue()


def test_a_seal_stays_valid_when_the_certificate_has_ended(configure_seal, own_key, tagged, tmp_path, clock):
    file = tmp_path / "nyckel.pem"
    file.write_bytes(pem(own_key))
    configure_seal(key_file=file)
    sealed = seal(tagged, own_key)

    clock.stop(own_key.expires_at + timedelta(days=700))

    assert check_seal(sealed).valid


def test_a_seal_dated_outside_the_certificate_is_not_valid(configure_seal, own_key, tagged, tmp_path):
    file = tmp_path / "nyckel.pem"
    file.write_bytes(pem(own_key))
    configure_seal(key_file=file)

    late = pades.seal(tagged, key=own_key, moment=own_key.expires_at + timedelta(days=1))

    assert "gällde inte då" in check_seal(late).fault


def test_anothers_seal_from_a_trusted_issuer_is_not_the_associations(configure_seal, own_key, tagged, tmp_path):
    authority_pair = keys._load_key_pair(tmp_path / "own" / "authority.pem")
    key, certificate = keys._new_seal("Någon annan", *authority_pair, NOW)
    file = tmp_path / "nyckel.pem"
    file.write_bytes(pem(own_key))
    trust = tmp_path / "rot.pem"
    trust.write_bytes(authority_pair[1].public_bytes(serialization.Encoding.PEM))
    configure_seal(key_file=file, trust_file=trust)

    check = check_seal(seal(tagged, SealKey(key, certificate, (authority_pair[1],))))

    assert (check.valid, check.signer) == (False, "Någon annan")
    assert "någon annan än förbundet" in check.fault
    assert check_seal(seal(tagged, own_key)).valid


def test_every_change_of_a_sealed_file_is_seen(own_key, tagged):
    sealed = seal(tagged, own_key)
    roots = own_key.others
    assert pades.verify(sealed, roots=roots).valid
    start = sealed.index(b"<", sealed.rindex(b"/Contents <"))
    inside = range(start + 1, sealed.index(b">", start))

    # Of the seal itself: its beginning, the certificate, the signature and what fills it up.
    outside = (at for at in range(9, len(sealed), 97) if at not in inside)
    for at in (*outside, inside[0], inside[500], inside[1900], inside[-1]):
        changed = bytearray(sealed)
        changed[at] = ord("1") if changed[at] != ord("1") else ord("2")
        check = pades.verify(bytes(changed), roots=roots)
        assert not check.valid, f"byte {at} of {len(sealed)} may be changed"
        assert check.fault


def test_what_is_added_after_the_seal_is_seen(own_key, tagged):
    sealed = seal(tagged, own_key)
    writer = IncrementalPdfFileWriter(BytesIO(sealed))
    writer.update_root()
    added = BytesIO()
    writer.write(added)

    for content in (added.getvalue(), sealed + b"\n% tillagt"):
        check = pades.verify(content, roots=own_key.others)
        assert (check.valid, check.whole) == (False, False)
        assert check.fault == "Något har lagts till i filen efter att den förseglades."


def test_unknown_signer_missing_seal_and_two_seals_are_reported(own_key, tagged, tmp_path):
    assert "någon annan" in pades.verify(seal(tagged, own_key), roots=()).fault
    assert pades.verify(tagged, roots=own_key.others).fault == "Filen har inget sigill."
    assert "inte att läsa" in pades.verify(b"%PDF-1.7 trasig", roots=()).fault
    unfilled = add_signature_field(tagged)
    assert pades.verify(unfilled, roots=own_key.others).fault == "Filen har inget sigill."
    twice = _add_signature(_add_signature(tagged, "Sigill", own_key), "Ett till", own_key)
    assert "mer än ett" in pades.verify(twice, roots=own_key.others).fault


def _add_signature(content: bytes, name: str, key: SealKey) -> bytes:
    """A signature that allows more of them."""
    signer = pades.PdfSigner(pades.PdfSignatureMetadata(name), pades.build_signer(key))
    writer = IncrementalPdfFileWriter(BytesIO(content))
    return pades._run_in_thread(lambda: signer.sign_pdf(writer)).getvalue()


def test_unsealed_content_is_rejected_without_parsing(app):
    with app.app_context():
        assert check_seal(b"PK").fault == "Filen är inte en PDF."
        assert "inte hel" in check_seal(b"%PDF-1.7").fault
        assert check_seal(b"%PDF-1.7 %%EOF").fault == "Filen har inget sigill."
        assert not check_seal(b"%PDF-1.7 /ByteRange [0 1 2 3]").valid


def test_sealing_appends_without_rewriting_content_or_metadata(own_key, tagged):
    sealed = seal(tagged, own_key)

    assert sealed.startswith(add_signature_field(tagged))
    assert page.validate_pdf_bytes(sealed, profile="2b").document.page_count == 1
    with pikepdf.open(BytesIO(sealed)) as pdf:
        assert "/Metadata" not in pdf.Root
        assert pdf.pages[0].Annots[0].T == "Sigill"


class _Authority(BaseHTTPRequestHandler):
    """A timestamp authority, RFC 3161 over HTTP."""

    stamper: DummyTimeStamper
    answers = True

    def do_POST(self):
        if not self.answers:
            self.send_error(503)
            return
        request = tsp.TimeStampReq.load(self.rfile.read(int(self.headers["Content-Length"])))
        answer = self.stamper.request_tsa_response(request).dump()
        self.send_response(200)
        self.send_header("Content-Type", "application/timestamp-reply")
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_):
        """Say nothing."""


@pytest.fixture
def authority(own_key, tmp_path):
    """The address of a timestamp authority whose clock is an hour ahead."""
    key, certificate = _make_timestamp_key_pair(tmp_path)
    handler = type("Here", (_Authority,), {})
    handler.stamper = DummyTimeStamper(
        pades.to_asn1(certificate),
        pades.build_signer(SealKey(key, certificate, ())).signing_key,
        fixed_dt=NOW + timedelta(hours=1),
    )
    server = HTTPServer(("127.0.0.1", 0), handler)
    thread = threading.Thread(target=server.serve_forever, args=(0.01,))
    thread.start()
    yield f"http://127.0.0.1:{server.server_port}", handler, certificate
    server.shutdown()
    thread.join()
    server.server_close()


def _make_timestamp_key_pair(tmp_path):
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import rsa
    from cryptography.x509.oid import ExtendedKeyUsageOID

    key = rsa.generate_private_key(65537, 2048)
    name = keys._x509_name("Stämpeltjänsten", "Stämpeltjänsten")
    builder = keys._certificate_builder(name, name, key, NOW - timedelta(days=1), NOW + timedelta(days=9))
    use = x509.ExtendedKeyUsage([ExtendedKeyUsageOID.TIME_STAMPING])
    builder = builder.add_extension(use, critical=True).add_extension(keys._key_usage(authority=False), critical=True)
    return key, builder.sign(key, hashes.SHA256())


def test_with_a_timestamp_authority_its_time_counts(own_key, tagged, authority):
    address, handler, certificate = authority

    sealed = seal(tagged, own_key, timestamp_url=address)

    check = pades.verify(sealed, roots=(*own_key.others, certificate))
    assert (check.valid, check.at) == (True, NOW + timedelta(hours=1))
    unknown = pades.verify(sealed, roots=own_key.others)
    assert (unknown.valid, "tidsstämpel" in unknown.fault) == (False, True)
    handler.answers = False
    with pytest.raises(DomainError) as refused:
        seal(tagged, own_key, timestamp_url=address)
    assert refused.value.code == "sealing.no_timestamp"


@pytest.mark.libreoffice
def test_a_document_waits_while_the_timestamp_authority_is_away(
    configure_seal, own_key, authority, store, db_session, clock, tmp_path
):
    address, handler, certificate = authority
    key, roots = tmp_path / "nyckel.pem", tmp_path / "rotter.pem"
    key.write_bytes(pem(own_key))
    trusted = (*own_key.others, certificate)
    roots.write_bytes(b"".join(root.public_bytes(serialization.Encoding.PEM) for root in trusted))
    configure_seal(key_file=key, trust_file=roots, timestamp_url=address)
    sealed = services.request_pdf(db_session, source=store(), sealed=True)
    plain = services.request_pdf(db_session, source=store(), sealed=False)
    db_session.commit()

    handler.answers = False
    for _ in range(2):
        assert export_job.run_next_export()
    assert not export_job.run_next_export()
    db_session.expire_all()
    assert (sealed.state, plain.state) == (JobState.QUEUED, JobState.DONE)
    assert "tjänsten för tidsstämplar inte svarar" in sealed.trouble

    handler.answers = True
    db_session.commit()
    clock.move(minutes=2)
    assert export_job.run_next_export()
    db_session.expire_all()
    assert sealed.state is JobState.DONE


@pytest.mark.parametrize("fault", ["sealed already", "not tagged", "no PDF"])
def test_unsealable_content_raises(own_key, tagged, fault):
    content = {"sealed already": seal(tagged, own_key), "not tagged": blank(), "no PDF": b"x"}[fault]

    with pytest.raises(DomainError) as refused:
        seal(content, own_key)

    assert refused.value.code == "sealing.not_sealed"


@pytest.mark.parametrize(
    ("status", "words"),
    [
        ({"intact": False}, "har ändrats"),
        ({"valid": False}, "inte äkta"),
        ({"trusted": False}, "någon annan"),
        ({"bottom_line": False}, "tidsstämpel"),
        ({}, ""),
    ],
)
def test_most_serious_fault_is_reported(status, words):
    full_status = {"intact": True, "valid": True, "trusted": True, "bottom_line": True, **status}

    message = pades._describe_fault(SimpleNamespace(**full_status), covers_file=True, is_own_seal=True)

    assert words in message
    assert bool(message) is bool(words)


def test_corrupt_or_undated_seal_is_reported(own_key, tagged, monkeypatch):
    sealed = seal(tagged, own_key)

    def broken(*_):
        raise pades.SignatureValidationError("trasig")

    monkeypatch.setattr(pades, "_validate_signature", broken)
    assert pades.verify(sealed, roots=own_key.others).fault == "Sigillet är skadat."
    monkeypatch.setattr(pades, "_signing_time", lambda _: None)
    assert "anger inte när" in pades.verify(sealed, roots=own_key.others).fault
