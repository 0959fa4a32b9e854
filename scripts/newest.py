"""Start the installed Klubba, make every kind of document, and have other programs check them.

``newest.sh`` installs what this needs and runs it. The argument is a folder for the results.
"""

import json
import os
import platform
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import docx
import pypdfium2
from sqlalchemy import select
from sqlalchemy.orm import Session

from app import create_app
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds import KINDS, PROTOKOLL
from app.documents.sealing import services as sealing
from app.documents.sealing.models import PdfExport
from app.documents.word import parse_prose
from app.kernel.core.state_machine import JobState
from app.kernel.database import db
from scripts import smoke

TIMEOUT = 1800  # seconds for the worker to make all PDFs
LONG_LINK = f"https://forbundet.example/{'/'.join(['handlingar'] * 14)}"
# What people paste, and the samples lack.
PASTED_TEXTS = {
    "links": f"Se www.forbundet.example och {LONG_LINK}, eller kansli@forbundet.example.",
    "other-scripts": "Bra 👍, ትግርኛ, العربية, українська.",
    "wide-table": "\n".join("\t".join(f"{row}{n}" for n in range(70)) for row in "ab"),
}


def main(folder: Path) -> None:
    """Exit with a list of the faults, if there are any."""
    print(f"Python {platform.python_version()}, {_run('soffice', '--version').strip()}", flush=True)
    output = folder / "documents"
    output.mkdir()
    os.environ.update(KLUBBA_HOME=str(folder / "data"), PORT=smoke.find_free_port())
    start = [str(Path(sys.executable).with_name("klubba")), "run"]
    with smoke.serve(start, folder, dict(os.environ)) as address, create_app().app_context():
        smoke.log_in(address)
        _request_pdfs()
        _wait_for_worker()
        faults = list(_save_documents(output))
    word_files, pdfs = sorted(output.glob("*.docx")), sorted(output.glob("*.pdf"))
    faults += [fault for path in word_files for fault in _check_word_file(path)]
    faults += [fault for path in pdfs for fault in _check_first_footer(path)]
    faults += [fault for flavour in ("2b", "ua1") for fault in _check_pdfs(pdfs, flavour)]
    print(f"{len(word_files)} Word files and {len(pdfs)} PDFs in {output}: {len(faults)} faults")
    if faults:
        sys.exit("\n".join(faults))


def _request_pdfs() -> None:
    """Queue a sealed PDF of each kind's sample, in the demonstration's look, and of pasted text."""
    samples = {name: (kind, files.load_sample(kind)) for name, kind in KINDS.items()}
    for name, text in PASTED_TEXTS.items():
        minutes: dict[str, Any] = files.load_sample(PROTOKOLL)
        minutes["paragrafer"][2]["bakgrund"] = parse_prose(text, marked=True)
        samples[name] = (PROTOKOLL, minutes)
    with db.new_session() as session, db.committing(session):
        for name, (kind, context) in samples.items():
            version = files.store(
                session,
                actor=None,
                kind=name,
                title=name,
                filename=f"{name}.docx",
                media_type=DOCX,
                content=files.render_document(session, kind, context, mark=files.mark_version(context, 1)).content,
            )
            sealing.request_pdf(session, source=version, sealed=True)


def _list_exports(session: Session) -> list[PdfExport]:
    return list(session.scalars(select(PdfExport)))


def _wait_for_worker() -> None:
    deadline = time.monotonic() + TIMEOUT
    while time.monotonic() < deadline:
        with db.new_session(read_only=True) as session:
            exports = _list_exports(session)
            if all(job.trouble or job.state in {JobState.DONE, JobState.FAILED} for job in exports):
                return
        time.sleep(2)


def _save_documents(output: Path) -> Iterator[str]:
    """Write each PDF beside its Word file, and yield a fault for each that was not made."""
    with db.new_session(read_only=True) as session:
        for export in _list_exports(session):
            path = output / f"{export.id:03}-{export.source.document.kind}.docx"
            path.write_bytes(files.read_content(export.source))
            if export.file_version:
                path.with_suffix(".pdf").write_bytes(files.read_content(export.file_version))
            else:
                reason = export.failed_because or export.trouble or export.state
                yield f"{path.name}: no PDF: {reason}"


def _check_word_file(path: Path) -> Iterator[str]:
    for error in json.loads(_run("ooxml-validator", str(path)))["errors"]:
        yield f"{path.name}: Open XML: {error['description']} ({error.get('xPath')})"


def _check_pdfs(paths: list[Path], flavour: str) -> Iterator[str]:
    report = json.loads(_run("verapdf", "--format", "json", "-f", flavour, *map(str, paths)))
    jobs = report["report"]["jobs"]
    if len(jobs) != len(paths):
        yield f"veraPDF read {len(jobs)} of {len(paths)} files."
    for job in jobs:
        name = Path(job["itemDetails"]["name"]).name
        (verdict,) = job["validationResult"]
        if not verdict["compliant"]:
            rules = verdict["details"]["ruleSummaries"]
            clauses = ", ".join(f"{rule['clause']}-{rule['testNumber']}" for rule in rules)
            yield f"{name}: {verdict['profileName']}: {clauses}"


def _check_first_footer(path: Path) -> Iterator[str]:
    """Look on the PDF's first page for each word of the Word file's first footer."""
    section = docx.Document(str(path.with_suffix(".docx"))).sections[0]
    is_distinct = section.different_first_page_header_footer
    footer = (section.first_page_footer if is_distinct else section.footer).part.element
    expected = {word for text in footer.xpath(".//w:t/text()") for word in _list_words(text)}
    with pypdfium2.PdfDocument(path) as pdf:
        page = pdf[0]
        lower_third = page.get_textpage().get_text_bounded(top=page.get_height() / 3)
    if missing := sorted(word for word in expected if word not in lower_third.casefold()):
        yield f"{path.name}: the first page's footer lacks {', '.join(missing)}"


def _list_words(text: str) -> list[str]:
    """List a text's words without numbers, since page numbers are recomputed."""
    return re.findall(r"[^\W\d]+", text.casefold())


def _run(*command: str) -> str:
    """Return a program's output. The validators exit with 1 when they find a fault."""
    process = subprocess.run(command, capture_output=True, text=True, check=False)
    return process.stdout or sys.exit(f"{command[0]} gave no answer: {process.stderr}")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
