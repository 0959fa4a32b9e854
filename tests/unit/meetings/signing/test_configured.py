"""The signing settings file: its methods, and errors reported at startup."""

import pytest

from app.config import SettingsError
from app.meetings.signing.services.methods import load_signing_options


def test_a_file_that_also_defines_services_gives_its_methods(tmp_path):
    path = tmp_path / "signing.toml"
    path.write_text('methods = ["on_paper", "remote"]\n[remote]\nname = "Signera"\ntrust = "missing.pem"')

    options = load_signing_options(path)

    assert ("on_paper" in options, "in_tool" in options, "uploaded" in options) == (True, False, False)


@pytest.mark.parametrize(
    ("text", "words"),
    [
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
        load_signing_options(path)
