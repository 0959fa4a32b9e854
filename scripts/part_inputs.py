"""Finds the files that a part of the full run depends on.

Every part depends on the program and on the shared test code. A file that no rule here knows counts as the program, so
a mistake costs time and never skips a test. To those a part adds:

1. its own folder, and each conftest.py and __init__.py above it;
2. the test modules that any of these import, directly or not, and the data files beside them;
3. the docs that any of these name, as in ``ROOT / "docs/reference/meeting.schema.json"``.

The architecture tests read every file, and the tests of the server and the releases all docs.
"""

import re
from collections.abc import Collection
from functools import cache
from pathlib import Path, PurePosixPath

MACHINES = "machines"
MACHINE_FOLDERS = ("tests/integration/decisions/matters/", "tests/integration/funding/payments/machine/")
_READERS_OF_ALL_DOCS = {"server", "releases"}
_SHARED_TEST_FOLDERS = ("tests/support/", "tests/factories/", "tests/data/")
# The program reads these: the handbook at /hjalp and in every search, and the installer its configuration files.
_DOCS_OF_THE_PROGRAM = ("docs/handbok/", "docs/operations/install/")

# Patterns, since they also find a module that is named in a string and run in another process.
_FROM_IMPORT = re.compile(r"from (tests[\w.]*) import (\([^)]*\)|.*)")
_MODULE = re.compile(r"\btests(?:\.\w+)+")
_DOCS_PATH = re.compile(r'"((?<=/ ")docs(?=")|(?:docs|upgrade-notes)/[\w./-]*|changelog\.d|[A-Z]+\.md)')


def list_inputs(root: Path, part: str, files: Collection[str]) -> set[str]:
    """Return those of the checkout's ``files`` whose change can change the result of the part."""
    if part == "architecture":
        return set(files)
    folders = MACHINE_FOLDERS if part == MACHINES else (f"tests/{part}/",)
    inputs = {path for path in files if _is_shared(path) or path.startswith(folders) or path == f"tests/{part}"}
    for folder in folders:
        inputs |= _list_files_above(folder + "conftest.py", "conftest.py", files)

    modules = _follow_imports(root, {path for path in inputs if _is_test_module(path)}, files)
    module_folders = {path.rpartition("/")[0] for path in modules} - {"tests"}  # slow.txt only chooses tiers
    data_files = {path for path in files if not path.endswith(".py") and path.rpartition("/")[0] in module_folders}

    docs = {path for path in files if _is_doc(path)}
    if part not in _READERS_OF_ALL_DOCS:
        named = tuple({name for path in modules for name in _find_named_docs(_read(root, path))})
        docs = {path for path in docs if path.startswith(named)}
    return inputs | modules | data_files | docs


def _is_shared(path: str) -> bool:
    if path.startswith("tests/"):
        is_released_data = path.startswith("tests/releases/") and not path.endswith(".py")
        return path.startswith(_SHARED_TEST_FOLDERS) or is_released_data
    return not _is_doc(path)


def _is_doc(path: str) -> bool:
    if "/" not in path:
        return path.endswith(".md")
    return path.startswith(("docs/", "changelog.d/", "upgrade-notes/")) and not path.startswith(_DOCS_OF_THE_PROGRAM)


def _is_test_module(path: str) -> bool:
    return path.startswith("tests/") and path.endswith(".py")


def _list_files_above(path: str, name: str, files: Collection[str]) -> set[str]:
    """Return the files of that name in the path's folder and in each folder above it."""
    candidates = (str(folder / name) for folder in PurePosixPath(path).parents)
    return {candidate for candidate in candidates if candidate in files}


def _follow_imports(root: Path, start: set[str], files: Collection[str]) -> set[str]:
    """Return these modules, and every test module that they import, directly or not."""
    reached = set(start)
    unread = list(start)
    while unread:
        path = unread.pop()
        imported = _list_files_above(path, "__init__.py", files)
        imported.update(name for name in _find_imported_paths(_read(root, path)) if name in files)
        unread += imported - reached
        reached |= imported
    return reached


def _read(root: Path, path: str) -> str:
    return (root / path).read_text("utf-8")


@cache
def _find_imported_paths(source: str) -> list[str]:
    """Return the paths that the source's imports may mean. An imported name can be a module, a package or neither."""
    modules = _MODULE.findall(source)
    for package, names in _FROM_IMPORT.findall(source):
        modules += [f"{package}.{name}" for name in re.findall(r"\w+", names)]
    paths = []
    for module in modules:
        stem = module.replace(".", "/")
        paths += [f"{stem}.py", f"{stem}/__init__.py", f"{stem}/__main__.py"]
    return paths


@cache
def _find_named_docs(source: str) -> list[str]:
    return _DOCS_PATH.findall(source)
