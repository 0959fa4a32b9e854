"""How long minutes of 20 §§ take to become an archival PDF, to be sealed, and to be checked.

The floors are what the libraries take by themselves: LibreOffice for a plain PDF, pyHanko for a
signature that neither prepares a field for screen readers nor keeps the metadata as it is, and
pyHanko's own validation. ``python -m app.devtools.bench.pdf`` measures only the check of the text.
"""

import resource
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

from app.devtools.bench import DOCUMENT_BUDGET, BenchRow, create_throwaway_app, documents, median_ms
from app.documents.pdf import archival, to_archival_pdf, to_pdf
from app.documents.pdf.completeness import find_missing_text
from app.documents.sealing.services import keys, pades

_ROUNDS = 5
_CHECK_BUDGET = 1.2
_NOW = datetime(2026, 1, 1, tzinfo=UTC)


def measure() -> list[BenchRow]:
    """Benchmark converting minutes to an archival PDF, sealing it and verifying the seal."""
    word = documents.render_sample_minutes()
    archival_pdf = to_archival_pdf(word)
    with tempfile.TemporaryDirectory() as folder:
        key = keys.ensure_self_issued_key(Path(folder), "Mätförbundet", _NOW, timedelta())
    sealed = pades.seal(archival_pdf, key=key, moment=_NOW)
    return [
        _measure_conversion(word, archival_pdf),
        measure_text_check(word),
        _measure_sealing(archival_pdf, sealed, key),
        _measure_verification(sealed, key),
    ]


def _measure_conversion(word: bytes, archival_pdf: bytes) -> BenchRow:
    plain = to_pdf(word, suffix=".docx", options=archival.EXPORT_OPTIONS)
    postprocess_ms = _median(lambda: archival.postprocess(plain, word))
    return BenchRow.relative(
        "protokoll, 20 §§ → PDF/A-2b and PDF/UA-1",
        _median(lambda: to_pdf(word, suffix=".docx")),
        _median(lambda: to_archival_pdf(word)),
        DOCUMENT_BUDGET,
        f"of which metadata {postprocess_ms:.0f} ms; {len(archival_pdf) / 1000:.0f} kB",
    )


def measure_text_check(word: bytes) -> BenchRow:
    """Compare a conversion with itself less its check, since two conversions differ by more than a check takes."""
    pdf = to_pdf(word, suffix=".docx")
    checked_ms = median_ms(lambda: to_pdf(word, suffix=".docx"), _ROUNDS, _get_processor_time)
    check_ms = median_ms(lambda: find_missing_text(word, pdf), _ROUNDS, _get_processor_time)
    return BenchRow.relative(
        "protokoll, 20 §§ → PDF, checked against the Word file",
        checked_ms - check_ms,
        checked_ms,
        _CHECK_BUDGET,
        f"processor time, with LibreOffice's; the check takes {check_ms:.0f} ms",
    )


def _get_processor_time() -> float:
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return time.process_time() + children.ru_utime + children.ru_stime


def _measure_sealing(archival_pdf: bytes, sealed: bytes, key: keys.SealKey) -> BenchRow:
    signer = PdfSigner(PdfSignatureMetadata(field_name="Sig"), pades.build_signer(key))
    return BenchRow.relative(
        "protokoll, 20 §§: sealing",
        _median(lambda: signer.sign_pdf(IncrementalPdfFileWriter(BytesIO(archival_pdf)))),
        _median(lambda: pades.seal(archival_pdf, key=key, moment=_NOW)),
        DOCUMENT_BUDGET,
        f"{(len(sealed) - len(archival_pdf)) / 1000:.1f} kB more",
    )


def _measure_verification(sealed: bytes, key: keys.SealKey) -> BenchRow:
    roots = [pades.to_asn1(other) for other in key.others]

    def validate_with_pyhanko() -> None:
        signature = PdfFileReader(BytesIO(sealed)).embedded_signatures[0]
        context = ValidationContext(trust_roots=roots, allow_fetching=False, moment=_NOW)
        validate_pdf_signature(signature, context)

    return BenchRow.relative(
        "protokoll, 20 §§: checking the seal",
        _median(validate_with_pyhanko),
        _median(lambda: pades.verify(sealed, roots=key.others)),
        DOCUMENT_BUDGET,
        f"{len(sealed) / 1000:.0f} kB",
    )


def _median(work: Callable[[], object]) -> float:
    """Return the work's median wall-clock time in milliseconds."""
    return median_ms(work, _ROUNDS, time.perf_counter)  # on the clock, for LibreOffice is a process


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as home, create_throwaway_app(Path(home)).app_context():
        print(measure_text_check(documents.render_sample_minutes()).line())
