"""The documents that are written from the code: rules, statutes, permissions, states, schemas, fields."""

import json
import sys
import tempfile
from collections.abc import Iterator
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from flask import Flask

from app import PACKAGES, create_app
from app.config import ROOT, Settings
from app.documents.kinds import KINDS, DocumentKind
from app.documents.word.vocabulary import Empty, Entry, Flag, Group, Rows
from app.funding.casework.exchange import APPLICATION
from app.kernel.core import rules, statutes
from app.kernel.core.state_machine import StateMachine
from app.kernel.database import exchange
from app.meetings.minutes.exchange import MEETING
from scripts.permission_matrix import render_permission_matrix
from scripts.typed_text import render_typed_text

_STATE = """# {name}

Generated from `{module}` by `make docs`.

```mermaid
{diagram}```
"""
_GUIDE = Path("docs/reference/mallar.md")  # its tables of fields, after what is written by hand
_START = "\n## Fält i "
_WORDS = {Empty.GAP: "ska vara ifyllt", Empty.OPTIONAL: "får vara tomt", Empty.BY_HAND: "för hand"}


def _render_template_guide(text: str) -> str:
    """Return the guide with the tables that the vocabularies give."""
    return text.partition(_START)[0].rstrip() + "\n" + "".join(map(_render_field_section, KINDS.values()))


def _render_field_section(kind: DocumentKind) -> str:
    rows = "\n".join(_list_field_rows(kind))
    return f"{_START}{kind.title.lower()}\n\n| Fält | Innehåll | Krav |\n|---|---|---|\n{rows}\n"


def _list_field_rows(kind: DocumentKind) -> Iterator[str]:
    for path, entry in kind.vocabulary.paths.items():
        if not isinstance(entry, Group):
            requirement = "obligatoriskt i mallen" if path in kind.required else _describe_requirement(entry)
            yield f"| {_format_field_name(path, entry)} | {entry.help} | {requirement} |"


def _describe_requirement(entry: Entry) -> str:
    return "villkor" if isinstance(entry, (Flag, Group)) else _WORDS[entry.empty]


def _format_field_name(path: str, entry: Entry) -> str:
    if isinstance(entry, (Flag, Rows)):
        return f"`{path}`" + (" (lista)" if isinstance(entry, Rows) else "")
    return f"`{{{{{path}}}}}`"


def list_state_machines() -> Iterator[tuple[str, StateMachine[Any, Any, Any]]]:
    """Yield every state machine of the packages with the module that holds it."""
    for package in PACKAGES:
        name = f"{package.__package__}.domain"
        if find_spec(name):
            for value in vars(import_module(name)).values():
                if isinstance(value, StateMachine):
                    yield name, value


def generate_documents(app: Flask) -> dict[Path, str]:
    """Return the content of every generated document, by its path in the repository."""
    documents = {
        Path("docs/reference/rules.md"): rules.render_markdown(),
        Path("docs/reference/typed-text.md"): render_typed_text(),
        Path("docs/reference/statutes.md"): statutes.render_markdown(),
        Path("docs/reference/permissions.csv"): render_permission_matrix(app),
        _GUIDE: _render_template_guide((ROOT / _GUIDE).read_text()),
        **{
            Path(f"docs/reference/{form.key}.schema.json"): f"{text}\n"
            for form in (APPLICATION, MEETING)
            if (text := json.dumps(exchange.build_schema(form), ensure_ascii=False, indent=2))
        },
    }
    for module, machine in list_state_machines():
        path = Path(f"docs/reference/state/{machine.name}.md")
        documents[path] = _STATE.format(name=machine.name, module=module, diagram=machine.to_mermaid())
    return documents


def list_stale_documents(app: Flask, root: Path = ROOT) -> list[str]:
    """List the committed documents that differ from what the code generates."""
    expected = generate_documents(app)
    committed_paths = {path.relative_to(root) for path in (root / "docs/reference/state").glob("*.md")}
    stale = [f"{path} is no longer written" for path in sorted(committed_paths - expected.keys())]
    for path, text in expected.items():
        if not (root / path).exists() or (root / path).read_text() != text:
            stale.append(f"{path} is not what the code says")
    return stale


def main(arguments: list[str]) -> int:
    """Write the documents, or with --check only compare them; returns the exit status."""
    with tempfile.TemporaryDirectory() as folder:
        settings = Settings("sqlite://", "x" * 40, Path(folder))
        app = create_app(settings)
    if "--check" in arguments:
        stale = list_stale_documents(app)
        print("\n".join([*stale, "Run make docs."] if stale else ["docs/ is what the code says"]))
        return bool(stale)
    for path, text in generate_documents(app).items():
        (ROOT / path).parent.mkdir(parents=True, exist_ok=True)
        (ROOT / path).write_text(text)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
