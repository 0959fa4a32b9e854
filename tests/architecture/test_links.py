"""Links between pages, and the pages that the code cites, exist; the commands are all listed."""

import re
from pathlib import Path
from urllib.parse import unquote

import click

from app import command
from tests.architecture.shape import ROOT

FENCE = re.compile(r"^ *```.*?^ *```", re.MULTILINE | re.DOTALL)
LINK = re.compile(r"\]\((?![a-z]+:|/)([^)\s]+)\)")
DOCS_PATH = re.compile(r"(?<![\w/])docs/[\w./-]*[\w/](?![\w{])")
SOURCES = ("app", "changelog.d", "docs", "requirements", "scripts", "static", "templates", "upgrade-notes")
SUFFIXES = {".py", ".md", ".html", ".js", ".css", ".sh", ".in", ".toml", ".yaml", ".conf"}


def list_anchors(page: Path) -> set[str]:
    headings = re.findall(r"^#+ (.+)", FENCE.sub("", page.read_text("utf-8")), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def list_broken_links(page: Path, base: Path) -> list[str]:
    broken = []
    text = FENCE.sub("", page.read_text("utf-8"))
    for link in LINK.findall(text) + re.findall(r"^\[[^]]+\]: (?!https?:)(\S+)$", text, re.MULTILINE):
        path, _, anchor = unquote(link).partition("#")
        target = base / path if path else page
        if not target.exists() or (anchor and anchor not in list_anchors(target)):
            broken.append(link)
    return broken


def list_source_files() -> list[Path]:
    paths = [*ROOT.glob("*"), *(path for name in SOURCES for path in (ROOT / name).rglob("*"))]
    return [ROOT / "Makefile", ROOT / "Containerfile", *(p for p in paths if p.suffix in SUFFIXES)]


def list_commands(group: click.Group, prefix: str) -> dict[str, click.Command]:
    commands = {}
    for name, subcommand in group.commands.items():
        if isinstance(subcommand, click.Group):
            commands |= list_commands(subcommand, f"{prefix} {name}")
        elif not subcommand.hidden:
            commands[f"{prefix} {name}"] = subcommand
    return commands


def test_relative_links_lead_to_existing_files_and_headings():
    pages = [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("upgrade-notes/*.md")]
    bases = {page: page.parent for page in pages}
    bases |= dict.fromkeys(ROOT.glob("changelog.d/*.md"), ROOT)  # they end up in CHANGELOG.md

    broken = {page: list_broken_links(page, base) for page, base in bases.items()}

    assert {page: links for page, links in broken.items() if links} == {}, (
        "correct these links: the file or the heading does not exist"
    )


def test_a_missing_file_or_heading_is_reported(tmp_path):
    page = tmp_path / "a.md"
    page.write_text("# Två `ord`\n[1](a.md#två-ord) [2](#tre) [3](b.md)\n```\n# tre\n```", "utf-8")

    assert list_broken_links(page, tmp_path) == ["#tre", "b.md"]


def test_cited_docs_paths_and_adrs_exist():
    text = "\n".join(path.read_text("utf-8") for path in list_source_files())
    paths = set(DOCS_PATH.findall(text))
    cited = {int(number) for number in re.findall(r"\bADR\s+(\d+)", text)}
    existing = {int(path.name[:4]) for path in ROOT.glob("docs/development/adr/0*.md")}

    assert "docs/operations/backup.md" in paths
    assert {path for path in paths if not (ROOT / path).exists()} == set(), (
        "these pages do not exist: correct the code or the text that names them"
    )
    assert cited
    assert cited - existing == set(), "these ADRs do not exist: correct the text that cites them"


def test_every_page_is_in_an_index():
    for index, pattern in (("docs", "[odr]*/*.md"), ("docs/development/adr", "0*.md"), ("upgrade-notes", "[!R]*.md")):
        folder = ROOT / index
        linked = {folder / link for link in LINK.findall((folder / "README.md").read_text("utf-8"))}

        assert set(folder.glob(pattern)) - linked == set(), f"link to these pages from {index}/README.md"


def test_the_reference_lists_every_command_option_and_make_target(shared_app):
    rows = (ROOT / "docs/reference/cli.md").read_text("utf-8").splitlines()
    usages = [row.split(" | ")[0] for row in rows if row.startswith("| `")]
    commands = list_commands(shared_app.cli, "klubba") | list_commands(command.main, "klubba")
    targets = re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text("utf-8"), re.MULTILINE)
    expected = {f"make {target}": set() for target in targets} | {
        name: {param.opts[0] for param in subcommand.params if isinstance(param, click.Option)}
        for name, subcommand in commands.items()
    }
    expected["klubba routes"] = set()  # Flask documents its options

    documented = {
        name: set(re.findall(r"--[a-z-]+", usage))
        for usage in usages
        for name in re.findall(r"`((?:klubba|make)(?: [a-z][a-z-]*)+)(?=[ `])", usage)
    }

    assert documented == expected, (
        "give each command and make target a row in docs/reference/cli.md, with exactly its options"
    )
