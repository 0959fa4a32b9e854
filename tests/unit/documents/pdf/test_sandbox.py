"""In a fleet, the programs that open strangers' files see nothing of any association."""

import shutil
import socket
import subprocess

import pypdfium2
import pytest

from app.documents.pdf import libreoffice, ocr, page_images, sandbox
from app.kernel.health.conditions import HealthState
from tests.factories import office_files


@pytest.fixture(autouse=True)
def in_a_fleet(monkeypatch, tmp_path):
    monkeypatch.setenv("KLUBBA_FLEET", str(tmp_path))


@pytest.mark.bubblewrap
def test_a_program_has_its_folder_but_no_other_file_variable_or_network(tmp_path, monkeypatch):
    (tmp_path / "a.env").write_text("hemlighet")
    (tmp_path / "work").mkdir()
    monkeypatch.setenv("SECRET_KEY", "hemlighet")
    with socket.create_server(("127.0.0.1", 0)) as server:
        script = (
            f"cat {tmp_path}/a.env /proc/*/environ; env; echo klart > {tmp_path}/work/out;"
            f"(echo > /dev/tcp/127.0.0.1/{server.getsockname()[1]}) && echo ansluten"
        )
        command = sandbox.confine(["bash", "-c", script], tmp_path / "work")
        output = subprocess.run(command, capture_output=True, check=False).stdout

    assert (tmp_path / "work" / "out").read_text() == "klart\n"
    assert b"hemlighet" not in output
    assert b"ansluten" not in output
    assert [check.state for check in sandbox.check_sandbox()] == [HealthState.OK]


@pytest.mark.bubblewrap
@pytest.mark.libreoffice
@pytest.mark.tesseract
def test_libreoffice_and_tesseract_work_in_it():
    text = "Styrelsen beslutar att hyra växthuset."

    pdf = libreoffice.to_pdf(office_files.word(text), suffix=".docx")

    assert pypdfium2.PdfDocument(pdf)[0].get_textpage().get_text_bounded().strip() == text
    assert ocr.read_image(page_images.render_page(pdf, 1)).strip() == text


@pytest.mark.libreoffice
@pytest.mark.tesseract
def test_without_bubblewrap_neither_runs(tmp_path, monkeypatch):
    for program in (libreoffice.find_executable(), shutil.which("tesseract")):
        (tmp_path / program.rpartition("/")[2]).symlink_to(program)
    monkeypatch.setenv("PATH", str(tmp_path))

    with pytest.raises(libreoffice.ConverterUnavailableError) as refusal:
        libreoffice.to_pdf(b"text", suffix=".txt")
    with pytest.raises(ocr.OcrError) as failure:
        ocr.read_image(b"")

    assert refusal.value.__cause__.filename == failure.value.__cause__.filename == "bwrap"
    assert [check.state for check in sandbox.check_sandbox()] == [HealthState.STOPPED]


@pytest.mark.bubblewrap
def test_the_check_quotes_why_bubblewrap_does_not_start(monkeypatch):
    confine = sandbox.confine
    monkeypatch.setattr(sandbox, "confine", lambda _command: confine(["no-such-program"]))

    (check,) = sandbox.check_sandbox()

    assert check.state is HealthState.STOPPED
    assert "no-such-program: No such file or directory" in check.advice
