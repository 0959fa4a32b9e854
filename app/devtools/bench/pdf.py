"""How long minutes of 20 §§ take to become an archival PDF, to be sealed, and to be checked.

The floors are what the libraries take by themselves: LibreOffice for a plain PDF, pyHanko for a
signature that neither prepares a field for screen readers nor keeps the metadata as it is, and
pyHanko's own validation.
"""

import tempfile
import time
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from io import BytesIO
from pathlib import Path

from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.signers import PdfSignatureMetadata, PdfSigner
from pyhanko.sign.validation import validate_pdf_signature
from pyhanko_certvalidator import ValidationContext

from app.devtools.bench import DOCUMENT_BUDGET, BenchRow, documents, median_ms
from app.documents.pdf import archival, to_archival_pdf, to_pdf
from app.documents.sealing.services import keys, pades

_ROUNDS = 5
_NOW = datetime(2026, 1, 1, tzinfo=UTC)


def measure() -> list[BenchRow]:
    """Benchmark converting minutes to an archival PDF, sealing it and verifying the seal."""
    word = documents.minutes_of_twenty()
    made = to_archival_pdf(word)
    with tempfile.TemporaryDirectory() as folder:
        own = keys.ensure_self_issued_key(Path(folder), "Mätförbundet", _NOW, timedelta())
    key = own
    sealed = pades.seal(made, key=key, moment=_NOW)
    return [_making(word, made), _sealing(made, sealed, key), _checking(sealed, key)]


def _making(word: bytes, made: bytes) -> BenchRow:
    plain = to_pdf(word, suffix=".docx", options=archival.EXPORT_OPTIONS)
    fixing = _median(lambda: archival.postprocess(plain, word))
    return BenchRow(
        "protokoll, 20 §§ → PDF/A-2b and PDF/UA-1",
        _median(lambda: to_pdf(word, suffix=".docx")),
        _median(lambda: to_archival_pdf(word)),
        DOCUMENT_BUDGET,
        f"of which metadata {fixing:.0f} ms; {len(made) / 1000:.0f} kB",
    )


def _sealing(made: bytes, sealed: bytes, key: keys.SealKey) -> BenchRow:
    signer = PdfSigner(PdfSignatureMetadata(field_name="Sig"), pades.build_signer(key))
    return BenchRow(
        "protokoll, 20 §§: sealing",
        _median(lambda: signer.sign_pdf(IncrementalPdfFileWriter(BytesIO(made)))),
        _median(lambda: pades.seal(made, key=key, moment=_NOW)),
        DOCUMENT_BUDGET,
        f"{(len(sealed) - len(made)) / 1000:.1f} kB more",
    )


def _checking(sealed: bytes, key: keys.SealKey) -> BenchRow:
    roots = [pades.to_asn1(other) for other in key.others]

    def bare() -> None:
        found = PdfFileReader(BytesIO(sealed)).embedded_signatures[0]
        context = ValidationContext(trust_roots=roots, allow_fetching=False, moment=_NOW)
        validate_pdf_signature(found, context)

    return BenchRow(
        "protokoll, 20 §§: checking the seal",
        _median(bare),
        _median(lambda: pades.verify(sealed, roots=key.others)),
        DOCUMENT_BUDGET,
        f"{len(sealed) / 1000:.0f} kB",
    )


def _median(work: Callable[[], object]) -> float:
    return median_ms(work, _ROUNDS, time.perf_counter)  # on the clock, for LibreOffice is a process
