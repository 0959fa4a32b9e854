"""Office files become PDF in the real LibreOffice, or the reason why not."""

import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from io import BytesIO
from pathlib import Path

import docx
import pypdf
import pytest
import xlsxwriter
from docx.opc.constants import RELATIONSHIP_TYPE

from app.config import ROOT
from app.documents.pdf import ConversionError, ConverterUnavailableError, libreoffice, to_pdf
from app.documents.pdf.libreoffice import ConversionTimeoutError, find_executable, list_missing_components
from app.kernel.core.errors import format_error
from app.kernel.core.state_machine import RetryableError
from app.kernel.database import storage
from tests.unit.documents.files.files import presentation

pytestmark = [pytest.mark.libreoffice, pytest.mark.slow]


def make_docx(text: str) -> bytes:
    document = docx.Document()
    document.add_paragraph(text)
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()


def make_xlsx(text: str) -> bytes:
    stream = BytesIO()
    with xlsxwriter.Workbook(stream) as book:
        book.add_worksheet().write(0, 0, text)
    return stream.getvalue()


def text_of(pdf: bytes) -> str:
    return "".join(page.extract_text() for page in pypdf.PdfReader(BytesIO(pdf)).pages)


def test_an_office_file_becomes_a_pdf_with_its_text(app):
    pdf = to_pdf(make_docx("Räksmörgås på kansliet"), suffix=".docx")

    assert "Räksmörgås på kansliet" in text_of(pdf)


@pytest.mark.parametrize(("part", "suffix", "make"), [("calc", ".xlsx", make_xlsx), ("impress", ".pptx", presentation)])
def test_sheets_and_presentations_become_pdfs(app, part, suffix, make):
    if part in list_missing_components(find_executable()):
        pytest.skip(f"libreoffice-{part}-nogui saknas")

    assert "Räksmörgås" in text_of(to_pdf(make("Räksmörgås"), suffix=suffix))


@pytest.mark.parametrize(("part", "suffix", "make"), [("calc", ".xlsx", make_xlsx), ("impress", ".pptx", presentation)])
def test_without_its_part_of_the_program_the_package_is_named(app, monkeypatch, part, suffix, make):
    monkeypatch.setattr(libreoffice, "list_missing_components", lambda program: [part])

    with pytest.raises(ConverterUnavailableError) as refused:
        to_pdf(make("Räksmörgås"), suffix=suffix)

    assert f"installera libreoffice-{part}-nogui" in format_error(refused.value)


def test_two_at_once_do_not_disturb_each_other(app):
    texts = ["Den första", "Den andra"]
    with ThreadPoolExecutor(2) as pool:
        pdfs = list(pool.map(lambda text: to_pdf(make_docx(text), suffix=".docx"), texts))

    assert [text in text_of(pdf) for text, pdf in zip(texts, pdfs, strict=True)] == [True, True]


def test_damaged_file_gives_a_clear_error(app):
    with pytest.raises(ConversionError) as refused:
        to_pdf(make_docx("Hel text")[:900], suffix=".docx")

    assert refused.value.code == "documents.pdf_failed"
    assert "kan vara skadad" in format_error(refused.value)


def test_a_file_that_takes_too_long_is_stopped(app):
    with pytest.raises(ConversionTimeoutError) as refused:
        to_pdf(make_docx("Text"), suffix=".docx", timeout=0.05)

    assert refused.value.code == "documents.pdf_too_slow"


@pytest.fixture
def fake_libreoffice(tmp_path, monkeypatch):
    """Return a function that replaces LibreOffice with a shell script."""

    def put(script: str) -> None:
        file = tmp_path / "bin" / "soffice"
        file.parent.mkdir(exist_ok=True)
        file.write_text(f"#!/bin/sh\n{script}\n")
        file.chmod(0o755)
        monkeypatch.setenv("PATH", f"{file.parent}:{os.environ['PATH']}")

    return put


def test_a_program_that_makes_nothing_is_at_fault_and_not_the_file(app, fake_libreoffice):
    fake_libreoffice("exit 1")

    with pytest.raises(ConverterUnavailableError) as refused:
        to_pdf(make_docx("Hel text"), suffix=".docx")

    assert "LibreOffice på servern inte fungerar" in format_error(refused.value)


def test_a_program_that_was_ended_by_a_restart_is_started_again(app, fake_libreoffice, tmp_path):
    once = tmp_path / "en-gang"
    fake_libreoffice(f'[ -e {once} ] || {{ touch {once}; kill $$; }}\nexec {shutil.which("soffice")} "$@"')

    assert "Hel text" in text_of(to_pdf(make_docx("Hel text"), suffix=".docx"))


@pytest.mark.parametrize("ending", ["kill -9 $$", "exit 137"])
def test_a_program_that_is_killed_twice_blames_no_file_and_leaves_none(app, fake_libreoffice, temp_root, ending):
    real = shutil.which("soffice")
    fake_libreoffice(f'case "$*" in *.docx) touch "$TMPDIR/lu1.tmp"; {ending};; esac\nexec {real} "$@"')

    with pytest.raises(RetryableError):
        to_pdf(make_docx("Hel text"), suffix=".docx")

    assert list(temp_root.iterdir()) == []


HANGS = """setsid sh -c 'sleep 60' "$@" &\nsleep 60"""


@pytest.fixture
def temp_root(tmp_path, monkeypatch):
    """A place for temporary folders of the test's own."""
    place = tmp_path / "tillfalligt"
    place.mkdir()
    monkeypatch.setenv("TMPDIR", str(place))
    monkeypatch.setattr(tempfile, "tempdir", None)
    return place


def has_process_using(folder: Path) -> bool:
    """Return whether any process has this folder in its command line."""
    for entry in Path("/proc").glob("[0-9]*/cmdline"):
        with suppress(OSError):
            if os.fsencode(folder) in entry.read_bytes():
                return True
    return False


def test_a_program_that_hangs_is_ended_with_all_that_it_started(app, fake_libreoffice, temp_root, monkeypatch):
    monkeypatch.setattr(libreoffice, "_SHORT_TIMEOUT", 0.5)
    fake_libreoffice(HANGS)

    with pytest.raises(ConverterUnavailableError):
        to_pdf(make_docx("Text"), suffix=".docx", timeout=0.5)

    assert not has_process_using(temp_root)
    assert list(temp_root.iterdir()) == []


def test_what_a_killed_worker_leaves_is_cleaned_by_the_next(app, fake_libreoffice, temp_root):
    fake_libreoffice(HANGS)
    code = "from app.documents.pdf import to_pdf; to_pdf(b'Text', suffix='.txt')"
    worker = subprocess.Popen([sys.executable, "-c", code], cwd=ROOT)
    while not has_process_using(temp_root):
        time.sleep(0.05)
    storage.clean_temp_directories()
    assert has_process_using(temp_root)  # it lives, and nobody disturbs it

    worker.kill()
    worker.wait()
    storage.clean_temp_directories()

    assert not has_process_using(temp_root)
    assert list(temp_root.iterdir()) == []


def test_without_the_program_it_says_so(app, monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))

    with pytest.raises(ConversionError) as refused:
        to_pdf(make_docx("Text"), suffix=".docx")

    assert "LibreOffice inte är installerat" in format_error(refused.value)


def test_external_picture_is_not_fetched(app):
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(0.2)
        address = f"http://127.0.0.1:{server.getsockname()[1]}/spion.png"
        pdf = to_pdf(_with_outer_picture(address), suffix=".docx")
        with pytest.raises(TimeoutError):
            server.accept()

    assert "Text bredvid" in text_of(pdf)


def _with_outer_picture(address: str) -> bytes:
    document = docx.Document()
    document.add_paragraph("Text bredvid")
    picture = BytesIO()
    from PIL import Image

    Image.new("RGB", (8, 8)).save(picture, "PNG")
    document.add_picture(picture)
    outer = document.part.relate_to(address, RELATIONSHIP_TYPE.IMAGE, is_external=True)
    blip = document.element.body.find(".//{*}blip")
    name = next(key for key in blip.attrib if key.endswith("embed"))
    del blip.attrib[name]
    blip.set(name.replace("embed", "link"), outer)
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()
