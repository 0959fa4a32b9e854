"""Finds folders that hold more than one association's data, and so must not be deleted or handed over.

All paths are compared with their symbolic links resolved.
"""

import os
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from app.config import data_home
from app.kernel.ops.backup import KEYS_DIR

FILE_VARIABLES = (
    *("KLUBBA_SEAL_KEY", "KLUBBA_SEAL_TRUST", "KLUBBA_SEAL_PASSWORD_FILE", "KLUBBA_SIGNING"),
    *("SMTP_PASSWORD_FILE", "SMTP_CA_FILE", "SMTP_OAUTH_CLIENT_SECRET_FILE"),
    *("KLUBBA_IMAP_PASSWORD_FILE", "KLUBBA_IMAP_CA_FILE"),
)
_OPERATOR_FILE_VARIABLES = ("KLUBBA_LOGIN", "KLUBBA_S3_SECRET_KEY_FILE")
ADVICE = "Flytta förbundets data till en egen mapp (docs/operations/fleet.md)."
_SQLITE = "sqlite:///"


@dataclass(frozen=True, slots=True)
class Place:
    """A folder or file of an association. ``label`` is Swedish."""

    label: str
    path: Path
    is_backed_up: bool = field(default=True, compare=False)  # a backup copies what it finds there


@dataclass(frozen=True, slots=True)
class Overlap:
    """A place that holds, or is, something of the ``owners`` or of the fleet itself."""

    place: Place
    owners: tuple[str, ...]
    is_common: bool

    @property
    def sentence(self) -> str:
        contents = [f"data som tillhör {', '.join(self.owners)}"] if self.owners else []
        if self.is_common:
            contents.append("en mapp som är gemensam för alla förbund")
        return f"{self.place.label} {self.place.path} omfattar {' och '.join(contents)}, och får inte raderas."


def list_places(env: Mapping[str, str]) -> Iterator[Place]:
    """Yield where an association keeps its data. Reads the variables, since a closed one has no settings."""
    home = data_home(env)
    files = Path(env.get("KLUBBA_FILES") or home / "files")
    yield Place("Hemmappen", home, is_backed_up=False)
    yield Place("Filmappen", files)
    yield Place("Sigillmappen", files.parent / KEYS_DIR)
    database_url = env.get("DATABASE_URL") or f"{_SQLITE}{home / 'klubba.sqlite3'}"
    if database_url.startswith(_SQLITE):
        yield Place("Databasen", Path(database_url.removeprefix(_SQLITE).partition("?")[0]))


class Layout:
    """Who has something in which folder."""

    def __init__(self, associations: Iterable[tuple[str, Mapping[str, str]]], common_folders: Iterable[Path]) -> None:
        """Take each association's name and variables, and the folders of the fleet itself."""
        self._common = {folder for path in common_folders for folder in _list_enclosing(path)}
        self._owners: dict[Path, set[str]] = defaultdict(set)
        for name, env in associations:
            keys = [Path(env[variable]) for variable in (*FILE_VARIABLES, *_OPERATOR_FILE_VARIABLES) if variable in env]
            for path in (*keys, *(place.path for place in list_places(env))):
                for folder in _list_enclosing(path):
                    self._owners[folder].add(name)

    def find_overlaps(self, name: str, places: Iterable[Place]) -> list[Overlap]:
        """Return those of an association's places that are not its alone."""
        overlaps = []
        for place in places:
            path = _resolve(place.path)
            owners = sorted(self._owners.get(path, set()) - {name})
            if owners or path in self._common:
                overlaps.append(Overlap(place, tuple(owners), is_common=path in self._common))
        return overlaps


def _list_enclosing(path: Path) -> list[Path]:
    resolved = _resolve(path)
    return [resolved, *resolved.parents]


def _resolve(path: Path) -> Path:
    return Path(os.path.realpath(path))  # Path.resolve raises on a loop of links
