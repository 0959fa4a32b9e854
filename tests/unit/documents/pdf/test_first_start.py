"""LibreOffice accepts a conversion's new profile. One that it refuses, it marks anew before it starts again."""

import os

import pytest

from app.documents.pdf import libreoffice

pytestmark = pytest.mark.libreoffice


@pytest.mark.parametrize("way", ["installed", "link", "wrapper", pytest.param("sandbox", marks=pytest.mark.bubblewrap)])
def test_libreoffice_keeps_the_mark_of_a_new_profile(way, tmp_path, monkeypatch):
    installed = libreoffice.find_executable()
    program = tmp_path / "soffice"
    if way == "link":
        program.symlink_to(installed)
    elif way == "wrapper":
        program.write_text(f'#!/bin/sh\nexec "{installed}" "$@"\n')
        program.chmod(0o700)
    elif way == "sandbox":
        monkeypatch.setenv("KLUBBA_FLEET", str(tmp_path))
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    marks = []
    run = libreoffice._run_libreoffice

    def run_and_read_marks(program, folder, *arguments):
        mark = folder / "profile/user/extensions/buildid"
        marks.append(mark.read_text())
        run(program, folder, *arguments)
        marks.append(mark.read_text())

    monkeypatch.setattr(libreoffice, "_run_libreoffice", run_and_read_marks)

    assert libreoffice.to_pdf(b"Klubba", suffix=".txt").startswith(b"%PDF-")
    assert marks == ["klubba", "klubba"]
