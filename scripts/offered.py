"""A release's public interface, which must keep working (docs/development/releasing.md).

``python -m scripts.offered NUMBER`` writes it beside that release's stored data; the tests
compare every later version with it.
"""

import io
import json
import re
import sys
import tempfile
import zipfile
from collections.abc import Iterator, Mapping
from dataclasses import fields
from inspect import signature
from pathlib import Path
from typing import Any

import click
from flask import Flask
from werkzeug.routing import Rule
from werkzeug.routing.converters import AnyConverter, IntegerConverter

from app import create_app
from app.config import ROOT, Settings
from app.documents.files.services import TEMPLATES
from app.documents.kinds import KINDS
from app.environment import WatchedEnvironment

RELEASES = ROOT / "tests" / "releases"
_TARGET = re.compile(r"^([a-z-]+):.*?## (.*)$", re.MULTILINE)
_VARIABLE = re.compile(r'environ\.(?:get|setdefault)\("(\w+)"')
_EXAMPLES = {
    "day": "2017-02-24",
    "path": "css/base.css",
    "string": "abcdefabcdef",
    "uuid": "12345678-1234-4234-8234-123456789abc",
}
_IMPLICIT_METHODS = {"HEAD", "OPTIONS"}


def describe_public_interface(app: Flask) -> dict[str, Any]:
    """Return the URLs, commands, variables and templates that outsiders may rely on."""
    return {
        "addresses": dict(_list_urls(app)),
        "commands": dict(_list_commands(app.cli, "")),
        "make": map_make_targets(),
        "variables": list_environment_variables(),
        "templates": {
            name: {
                "template": str(kind.template),
                "fields": {path: type(entry).__name__ for path, entry in kind.vocabulary.paths.items()},
            }
            for name, kind in sorted(KINDS.items())
        },
        "python": {
            "wsgi": ["app"],
            "app.create_app": list(signature(create_app).parameters),
            "app.config.Settings": [field.name for field in fields(Settings)],
        },
    }


def _list_urls(app: Flask) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each URL rule with its methods and example URLs."""
    details_by_path: dict[str, tuple[set[str], list[str]]] = {}
    for rule in app.url_map.iter_rules():
        methods, _ = details_by_path.setdefault(rule.rule, (set(), _build_example_urls(rule)))
        methods |= (rule.methods or set()) - _IMPLICIT_METHODS
    for path, (methods, examples) in sorted(details_by_path.items()):
        yield path, {"methods": sorted(methods), "examples": examples}


def _build_example_urls(rule: Rule) -> list[str]:
    paths = [rule.rule]
    for placeholder in re.findall(r"<[^>]+>", rule.rule):
        kind, _, name = placeholder.strip("<>").rpartition(":")
        converter = rule._converters[name]  # noqa: SLF001 -- nothing else tells the choices
        if isinstance(converter, AnyConverter):
            values = sorted(converter.items)
        elif isinstance(converter, IntegerConverter):
            values = [converter.to_url(converter.min or 1)]
        else:
            values = [_EXAMPLES[kind.partition("(")[0] or "string"]]
        paths = [path.replace(placeholder, value) for path in paths for value in values]
    return paths


def _list_commands(group: click.Group, prefix: str) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each command by its whole name, with the flags and the arguments that it takes."""
    for name, command in sorted(group.commands.items()):
        if isinstance(command, click.Group):
            yield from _list_commands(command, f"{prefix}{name} ")
            continue
        options = [p for p in command.params if isinstance(p, click.Option)]
        yield (
            f"{prefix}{name}",
            {
                "arguments": [p.name for p in command.params if isinstance(p, click.Argument)],
                "options": {opt: o.is_flag for o in options for opt in o.opts + o.secondary_opts},
            },
        )


def map_make_targets() -> dict[str, str]:
    """Return each target's description, also of those that `make help` leaves out."""
    return dict(_TARGET.findall((ROOT / "Makefile").read_text("utf-8")))


def list_environment_variables() -> list[str]:
    """Return the names of the variables that settings and the web server are read from."""
    environment = WatchedEnvironment()
    Settings.from_env(environment)
    server = _VARIABLE.findall((ROOT / "gunicorn.conf.py").read_text("utf-8"))
    return sorted(environment.asked | set(server))


def zip_templates() -> bytes:
    """Zip the Word templates and their samples, as an office may have them."""
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as file:
        for kind in KINDS.values():
            for path in (kind.template, kind.sample):
                file.writestr(zipfile.ZipInfo(str(path)), (TEMPLATES / path).read_bytes())
    return archive.getvalue()


def write_release_interface(number: int, folder: Path = RELEASES) -> None:
    """Write the current version's public interface and templates as release ``number``."""
    with tempfile.TemporaryDirectory() as scratch:
        app = create_app(Settings("sqlite://", "x" * 40, Path(scratch)))
    text = json.dumps(describe_public_interface(app), ensure_ascii=False, indent=1, sort_keys=True)
    folder.mkdir(parents=True, exist_ok=True)
    (folder / f"{number}.offered.json").write_text(text + "\n", "utf-8")
    (folder / f"{number}.templates.zip").write_bytes(zip_templates())


def read_release_interface(path: Path) -> Mapping[str, Any]:
    """Read the public interface that was recorded for a release."""
    interface: dict[str, Any] = json.loads(path.read_text("utf-8"))
    return interface


if __name__ == "__main__":
    write_release_interface(int(sys.argv[1]))
