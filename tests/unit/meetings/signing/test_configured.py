"""The signing settings file: relative paths, and errors reported at startup."""

from __future__ import annotations

from pathlib import Path

import pytest

from app.config import Settings, SettingsError
from app.meetings.signing.services.methods import load_signing_config

UPLOAD = """
[uploaded]
name = "Signera"
address = "https://signera.example/api"
trust = "trust.pem"
"""


def build_settings(path):
    return Settings("sqlite://", "x" * 40, Path("files"), signing_file=path, signing_token="t")


def test_without_a_file_nothing_outside_is_offered():
    assert not load_signing_config(build_settings(None)).offered.asks_outside


def test_paths_are_relative_to_the_settings_file(tmp_path):
    (tmp_path / "signing.toml").write_text(UPLOAD)
    (tmp_path / "trust.pem").write_text("")

    configuration = load_signing_config(build_settings(tmp_path / "signing.toml"))

    assert configuration.offered.upload.trust == str(tmp_path / "trust.pem")
    assert configuration.token == "t"


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (UPLOAD, "filer som inte finns: .*trust.pem"),
        ('methods = ["fax"]', "fax är inget .* Skriv in_tool, on_paper, uploaded i methods"),
        ("methods = [", "går inte att läsa som TOML"),
        (None, "går inte att läsa som TOML"),
    ],
)
def test_invalid_settings_file_raises_a_specific_error(tmp_path, text, words):
    path = tmp_path / "signing.toml"
    if text is not None:
        path.write_text(text)

    with pytest.raises(SettingsError, match=words):
        load_signing_config(build_settings(path))
