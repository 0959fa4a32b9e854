"""Finds the files that a test file's result in the full run depends on.

Every test depends on the program and on the shared test code. A file that no rule here knows counts as the program, so
a mistake costs time and never skips a test. To those a test file adds:

1. itself, the helpers beside it, the data files of its part, and each conftest.py and __init__.py above it;
2. the test modules that any of these import, directly or not, and the data files beside them;
3. the docs that any of these name, as in ``ROOT / "docs/reference/meeting.schema.json"``.

The architecture tests read every file, and the tests of the server and the releases all docs.
"""

import re
from collections.abc import Collection
from functools import cache
from pathlib import Path, PurePosixPath

_READERS_OF_ALL_DOCS = {"server", "releases"}
_SHARED_TEST_FOLDERS = ("tests/support/", "tests/factories/", "tests/data/")
# The program reads these: the handbook at /hjalp and in every search, and the installer its configuration files.
_DOCS_OF_THE_PROGRAM = ("docs/handbok/", "docs/operations/install/")

# Patterns, since they also find a module that is named in a string and run in another process.
_FROM_IMPORT = re.compile(r"from (tests[\w.]*) import (\([^)]*\)|.*)")
_MODULE = re.compile(r"\btests(?:\.\w+)+")
_DOCS_PATH = re.compile(r'"((?<=/ ")docs(?=")|(?:docs|upgrade-notes)/[\w./-]*|changelog\.d|[A-Z]+\.md)')


def find_part(test_file: str) -> str:
    """Return a test file's folder in tests. The integration tests are divided by area."""
    names = test_file.split("/")[1:]
    return "/".join(names[: 2 if names[0] == "integration" else 1])


def is_test_file(path: str) -> bool:
    return _is_test_module(path) and path.rpartition("/")[2].startswith("test_")


def list_shared_inputs(root: Path, files: Collection[str]) -> set[str]:
    """Return those of the checkout's ``files`` whose change can change the result of any test."""
    return _add_dependencies(root, set(filter(_is_shared, files)), files)


def list_own_inputs(root: Path, test_file: str, files: Collection[str]) -> set[str]:
    """Return the files that one test file depends on, besides the shared ones."""
    part = find_part(test_file)
    if part == "architecture":
        return set(files)
    folder, part_folder = _get_folder(test_file), f"tests/{part}/"
    inputs = {test_file, *_list_files_above(test_file, "conftest.py", files)}
    for path in files:
        if path.startswith(part_folder) and not is_test_file(path):
            is_helper_elsewhere = path.endswith(".py") and _get_folder(path) != folder
            if not is_helper_elsewhere:
                inputs.add(path)
    if part in _READERS_OF_ALL_DOCS:
        inputs.update(filter(_is_doc, files))
    return _add_dependencies(root, inputs, files)


def _add_dependencies(root: Path, inputs: set[str], files: Collection[str]) -> set[str]:
    """Add the test modules that the inputs import, the data files beside those, and the docs that they name."""
    modules = _follow_imports(root, set(filter(_is_test_module, inputs)), files)
    module_folders = set(map(_get_folder, modules)) - {"tests"}  # slow.txt only chooses tiers
    data_files = {path for path in files if not path.endswith(".py") and _get_folder(path) in module_folders}
    named = tuple({name for path in modules for name in _find_named_docs(_read(root, path))})
    docs = {path for path in files if path.startswith(named) and _is_doc(path)}
    return inputs | modules | data_files | docs


def _get_folder(path: str) -> str:
    return path.rpartition("/")[0]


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
