"""The commands, options, variables, URLs and template fields that the user docs name exist (releasing.md)."""

import re
from dataclasses import replace

import click
import pytest

from app import create_app
from app.command import main
from app.config import ROOT
from app.documents.kinds import KINDS
from tests.conftest import build_settings
from tests.releases.test_variables import list_variables

FOLDERS = ("docs/operations", "docs/reference", "docs/handbok")  # without the upgrade notes, which name what is gone
PAGES = [ROOT / "README.md", *(path for folder in FOLDERS for path in sorted((ROOT / folder).glob("*.md")))]
SYSTEM_PATHS = ("/etc/", "/home", "/mnt/", "/opt/", "/root", "/usr/", "/var/", "/favicon")  # the last is for nginx


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    settings = build_settings("sqlite://", tmp_path_factory.mktemp("program"))
    return create_app(replace(settings, developer=True, metrics_token="x" * 40))


def find_in_code(pattern):
    """Return the matches of a pattern in the pages' code spans and in the lines of their code blocks."""
    pieces = []
    for page in PAGES:
        for index, part in enumerate(page.read_text("utf-8").split("```")):
            pieces += part.splitlines() if index % 2 else re.findall(r"`([^`]+)`", part)
    found = {match for piece in pieces for match in re.findall(pattern, piece)}
    assert len(found) > 10, pattern
    return sorted(found)


def is_command(command, line):
    words = line.split()
    while isinstance(command, click.Group) and words and re.fullmatch(r"[a-z][a-z-]*", words[0]):
        command = command.commands.get(words.pop(0))
    if command is None:
        return False
    options = {name for option in command.params for name in option.opts + option.secondary_opts}
    return set(re.findall(r"--[a-z-]+", line)) <= {*options, "--help", "--version"}


def test_commands_and_their_options(program):
    klubba = click.Group(commands=main.commands | program.cli.commands, params=main.params)
    lines = find_in_code(r"(?:^|bin/|sudo )klubba (?:--for \S+ )?([^|#;&]+)")

    assert [line for line in lines if not is_command(klubba, line)] == []
    assert not is_command(klubba, "audit finns-inte")
    assert not is_command(klubba, "audit verify --finns-inte")


def test_make_targets():
    targets = re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text("utf-8"), re.MULTILINE)

    assert [target for target in find_in_code(r"^make ([a-z-]+)") if target not in targets] == []


def test_variables():
    known = list_variables()

    assert [name for name in find_in_code(r"\b(?:KLUBBA|SMTP)_[A-Z0-9_]*[A-Z0-9]\b") if name not in known] == []


def test_urls(program):
    """A path that ends with a slash is the beginning of others."""
    paths = [path for path in find_in_code(r"^/[a-z][^ ?]*") if not path.startswith(SYSTEM_PATHS)]
    rules = [re.sub(r"<[^>]+>", "[^/]+", rule.rule).rstrip("/") for rule in program.url_map.iter_rules()]

    def exists(path):
        return any(f"{rule}/".startswith(path) if path.endswith("/") else re.fullmatch(rule, path) for rule in rules)

    assert [path for path in paths if not exists(path)] == []


@pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)
def test_template_fields(kind):
    page = (ROOT / "docs/reference/mallar.md").read_text("utf-8")
    section = page.partition(f"## Fält i {kind.title.lower()}\n")[2].partition("\n## ")[0]
    fields = set(re.findall(r"^\| `(?:\{\{)?([a-z0-9_.]+)", section, re.MULTILINE))

    assert fields
    assert fields <= set(kind.vocabulary.paths)
