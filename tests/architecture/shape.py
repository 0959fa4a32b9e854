"""Repository layout checks: each takes a root and lists the violations of one rule."""

import ast
import re
import sys
from collections.abc import Callable, Iterator
from functools import cache
from itertools import accumulate
from pathlib import Path

from tests.architecture import syntax

ROOT = Path(__file__).resolve().parents[2]
DB_MODULE = "app/kernel/database/db.py"
ENGINES_MODULE = "app/kernel/database/engines.py"  # commits the settings of a new connection
NOT_AREAS = {"kernel", "devtools", "command", "server", "fleet"}
SHARED_TEMPLATES = {"layouts", "components", "errors", "emails", "devtools"}
MODULES = {
    "__init__", "wiring", "domain", "models", "queries", "policies", "services", "forms", "routes",
    "cli", "notifications", "documents", "exchange",
}  # fmt: skip
ALSO = {"records/archive": {"schemas"}, "site/navigation": {"catalogue"}}
# These have no pages or tables, and name their modules freely.
LIBRARIES = {f"documents/{name}" for name in ("file_text", "kinds", "letterhead", "pdf", "secret_text", "word")}
PRIVATE = {"models", "forms", "routes"}
MAY_SEE_MODELS = {"models", "queries", "exchange"}  # exchange moves whole rows as they are
# The parts of an application may use the models, forms and routes of their common base.
APPLICATION_BASE = "funding/applications"
APPLICATION_PARTS = {
    f"funding/{name}" for name in ("calls", "applying", "preparation", "rulings", "agreements", "casework")
}
# Every kind of matter is decided in the same fields, and leads to its § in the same way.
# The list of meetings has a second URL, for the groups' members.
SHARED_MODULES = (
    "app.meetings.minutes.forms.rulings",
    "app.decisions.matters.routes",
    "app.meetings.agenda.routes.meeting.meeting_list",
)
# What each of the lower layers may import, also from another package.
_READING = {"queries", "policies", "models", "domain"}
MAY_IMPORT = {"queries": _READING, "policies": _READING, "models": {"models", "domain"}, "domain": {"domain"}}
CODED_ERRORS = ("DomainError", "ConversionError", "RetryableError", "ServiceUnavailableError")
MANY_LINES = 600
MANY_LINES_OF_SCRIPT = 150
MANY_LINES_OF_INIT = 200
_LEFT_BEHIND = re.compile(r"(#|//|/\*|<!--).*\b(TODO|FIXME|XXX|HACK)\b")
_ADDRESS = re.compile(r"https?://\S+/(simple|packages)/|\"resolved\":|/home/\w+/")
_INLINE = re.compile(r"\sstyle=|\son[a-z]+=\"|<style|<script(?![^>]*\ssrc=)|\|\s*safe\b")
_ASKING = re.compile(r"(\w+\.execute|db\.fetch_rows|\bexecute)\(")
_READ_AS_TEXT = {".py", ".html", ".css", ".js", ".md", ".txt", ".in", ".toml", ".json", ".sh"}


def areas(root: Path = ROOT) -> list[str]:
    return [name for name in _subpackages(root / "app") if name not in NOT_AREAS]


def packages(root: Path = ROOT) -> list[str]:
    """Return every package of every area, as "meetings/agenda"."""
    return [f"{area}/{name}" for area in areas(root) for name in _subpackages(root / "app" / area)]


def _subpackages(folder: Path) -> list[str]:
    return sorted(path.parent.name for path in folder.glob("*/__init__.py"))


def strange_template_folders(root: Path = ROOT) -> list[str]:
    """List templates that are in neither a package's folder nor a shared one."""
    return _files_outside(root / "templates", "*.*", [*SHARED_TEMPLATES, *packages(root)])


def strange_test_folders(root: Path = ROOT) -> list[str]:
    """List unit and integration tests outside the folder of the package they test."""
    return [
        f"{kind}/{name}"
        for kind in ("unit", "integration")
        for name in _files_outside(root / "tests" / kind, "test_*.py", [*NOT_AREAS, *packages(root)])
    ]


def _files_outside(folder: Path, pattern: str, allowed: list[str]) -> list[str]:
    names = (path.relative_to(folder).as_posix() for path in sorted(folder.rglob(pattern)))
    return [name for name in names if not name.startswith(tuple(f"{top}/" for top in allowed))]


def loose_modules(root: Path = ROOT) -> list[str]:
    """List modules directly under an area, which may hold only packages."""
    return [
        f"{area}/{path.name}"
        for area in areas(root)
        for path in sorted((root / "app" / area).glob("*.py"))
        if path.name != "__init__.py"
    ]


def strange_modules(root: Path = ROOT) -> list[str]:
    """List files in a package whose names the architecture does not allow."""
    return [
        f"{name}/{path.name}"
        for name in packages(root)
        if name not in LIBRARIES
        for path in sorted((root / "app" / name).iterdir())
        if path.name != "__pycache__" and path.stem not in MODULES | ALSO.get(name, set())
    ]


def foreign_templates(root: Path = ROOT) -> list[str]:
    """List template names in a package that are neither its own nor e-mail templates."""
    return [
        f"{path.relative_to(root)}:{line} {template}"
        for name in packages(root)
        for path in sorted((root / "app" / name).rglob("*.py"))
        for line, template in _templates_named(path)
        if not template.startswith((f"{name}/", "emails/"))
    ]


def _templates_named(path: Path) -> Iterator[tuple[int, str]]:
    """Yield (line, text) for each string ending in .html; f-string fields become "{}"."""
    tree = _tree(path, ".html")
    inside = {id(part) for node in syntax.walk(tree) if isinstance(node, ast.JoinedStr) for part in node.values}
    for node in syntax.walk(tree):
        if isinstance(node, ast.JoinedStr):
            parts = [part.value if isinstance(part, ast.Constant) else "{}" for part in node.values]
            text = "".join(str(part) for part in parts)
        elif isinstance(node, ast.Constant) and isinstance(node.value, str):
            text = "" if id(node) in inside else node.value
        else:
            continue
        if text.endswith(".html"):
            yield node.lineno, text


def long_files(root: Path = ROOT) -> list[str]:
    """Return the files that may have grown past one job: a hint, since no count can tell."""
    files = [
        *(root / "app").rglob("*.py"),
        *(root / "tests").rglob("*.py"),
        *(root / "templates").rglob("*.html"),
        *(root / "static").rglob("*.js"),
    ]
    return [
        f"{path.relative_to(root)}: {lines} lines"
        for path in sorted(files)
        if (lines := len(path.read_text().splitlines()))
        > (MANY_LINES_OF_SCRIPT if path.suffix == ".js" else MANY_LINES)
    ]


def long_inits(root: Path = ROOT) -> list[str]:
    """Return the ``__init__.py`` files that are more than a front page, longest first: a hint."""
    lengths = {path: len(path.read_text().splitlines()) for path in sorted((root / "app").rglob("__init__.py"))}
    long_paths = [path for path, lines in lengths.items() if lines > MANY_LINES_OF_INIT]
    return [str(path.relative_to(root)) for path in sorted(long_paths, key=lambda path: -lengths[path])]


def other_committers(root: Path = ROOT) -> list[str]:
    """List commit and rollback calls outside the kernel's db.py and engines.py."""
    return [
        f"{path.relative_to(root)}:{node.lineno}"
        for path in sorted((root / "app").rglob("*.py"))
        if path not in {root / DB_MODULE, root / ENGINES_MODULE}
        for node in syntax.walk(_tree(path, ".commit", ".rollback"))
        if isinstance(node, ast.Call)
        and isinstance(node.func, ast.Attribute)
        and node.func.attr in {"commit", "rollback"}
    ]


def committing_services(root: Path = ROOT) -> list[str]:
    """List services that open a transaction, which only routes and forms may do."""
    return [
        f"{path.relative_to(root)}:{call.lineno}"
        for path in sorted((root / "app").glob("*/*/**/*.py"))
        if path.relative_to(root).with_suffix("").parts[3] == "services"
        for call in _calls(path, "transaction")
    ]


def trespassers(root: Path = ROOT) -> list[str]:
    """List imports of another package's private models, forms or routes.

    ``_may_see`` defines the exceptions. Imports used only for type annotations are allowed.
    """
    violations, owners = [], packages(root)
    for path in sorted((root / "app").rglob("*.py")):
        parts = path.relative_to(root / "app").with_suffix("").parts
        if parts[0] in {"devtools", "factory"}:
            continue
        for line, module in _imports(path, *PRIVATE):
            match module.split("."):
                case _ if module in SHARED_MODULES or module.rpartition(".")[0] in SHARED_MODULES:
                    pass
                case ["app", area, name, layer, *_] if layer in PRIVATE:
                    owner = f"{area}/{name}"
                    if owner in owners and not _may_see(parts, owner, layer):
                        violations.append(f"{path.relative_to(root)}:{line} imports {module}")
    return violations


def _may_see(importer: tuple[str, ...], owner: str, layer: str) -> bool:
    package, own_layer = "/".join(importer[:2]), "".join(importer[2:3])
    return (
        package == owner
        or (owner == APPLICATION_BASE and package in APPLICATION_PARTS)
        or (layer == "models" and own_layer in MAY_SEE_MODELS)
        or (layer == "routes" and (package, own_layer) == ("site/navigation", "wiring"))  # the menu lists all pages
        or (layer == own_layer == "routes" and owner.startswith(f"{importer[0]}/"))
    )


def upward_layers(root: Path = ROOT) -> list[str]:
    """List imports of a higher layer (query to service, model to query) in any package."""
    owners = packages(root)
    return [
        f"{path.relative_to(root)}:{line} imports {module}"
        for path in sorted((root / "app").glob("*/*/**/*.py"))
        if (allowed := MAY_IMPORT.get(path.relative_to(root).with_suffix("").parts[3]))
        for line, module in _imports(path)
        if "/".join((parts := module.split("."))[1:3]) in owners and set(parts[3:4]) & (MODULES - allowed)
    ]


def import_cycles(root: Path = ROOT) -> list[str]:
    """List module import cycles between the packages of an area."""
    cycles = []
    for area in areas(root):
        graph = _import_graph(root, area)
        cycles += [
            f"{module} imports {target}, which leads back to it"
            for module, targets in graph.items()
            for target in sorted(targets)
            if target.split(".")[2] != module.split(".")[2] and module in _reachable(graph, target)
        ]
    return cycles


def would_form_cycle(importer: str, target: str, root: Path = ROOT) -> bool:
    """Return whether importing a module of the same area would lead back to the importer."""
    graph = _import_graph(root, importer.split(".")[1])
    imported = set(_with_parents(target)) - set(_with_parents(importer))
    return any(importer in _reachable(graph, module) for module in imported & graph.keys())


def mutual_imports(root: Path = ROOT) -> set[tuple[str, str]]:
    """Return the pairs of packages that import each other, each pair in alphabetical order."""
    imports = {
        (name, "/".join(module.split(".")[1:3]))
        for name in packages(root)
        for path in (root / "app" / name).rglob("*.py")
        for _, module in _imports(path)
        if module.startswith("app.")
    }
    return {(first, second) for first, second in imports if first < second and (second, first) in imports}


def _import_graph(root: Path, area: str) -> dict[str, set[str]]:
    """Map each module to those of its area that importing it runs, their parents included."""
    paths = {
        ".".join(path.relative_to(root).with_suffix("").parts).removesuffix(".__init__"): path
        for path in sorted((root / "app" / area).glob("*/**/*.py"))
    }
    return {
        module: {parent for _, name in _imports(path) for parent in _with_parents(name)} & paths.keys()
        for module, path in paths.items()
    }


def _with_parents(name: str) -> Iterator[str]:
    return accumulate(name.split("."), lambda parent, child: f"{parent}.{child}")


def _reachable(graph: dict[str, set[str]], start: str) -> set[str]:
    visited, pending = set(), [start]
    while pending:
        unvisited = graph[pending.pop()] - visited
        visited |= unvisited
        pending += unvisited
    return visited


def users_of_devtools(root: Path = ROOT) -> list[str]:
    """List imports of app.devtools from anywhere but the application factory."""
    return [
        f"{path.relative_to(root)}:{line}"
        for path in sorted((root / "app").rglob("*.py"))
        if path.relative_to(root).parts[:2] != ("app", "devtools") and path != root / "app" / "factory.py"
        for line, module in _imports(path, "devtools")
        if module.startswith("app.devtools")
    ]


def read_by_place(root: Path = ROOT) -> list[str]:
    """List database rows read by position; only unpacking up to three columns is allowed."""
    return [
        f"{path.relative_to(root)}:{place.lineno}"
        for path in sorted((root / "app").rglob("*.py"))
        if path != root / DB_MODULE and _ASKING.search(path.read_text())
        for function in _tree(path).body
        for row in _rows_in(function)
        for place in _places(function, row)
    ]


def _rows_in(function: ast.AST) -> Iterator[ast.expr]:
    """Yield the assignment and loop targets that receive one row of a query result."""
    results = set()
    for node in syntax.walk(function):
        if isinstance(node, ast.Assign) and _ASKING.match(expression := ast.unparse(node.value)):
            if expression.endswith((".first()", ".one()", ".one_or_none()")):
                yield node.targets[0]
            else:
                results.add(ast.unparse(node.targets[0]))
    for node in syntax.walk(function):
        if isinstance(node, (ast.For, ast.comprehension)):
            source = ast.unparse(node.iter)
            if source in results or _ASKING.match(source):
                yield node.target


def _places(function: ast.AST, row: ast.expr) -> Iterator[ast.expr]:
    if isinstance(row, ast.Tuple) and len(row.elts) > 3:
        yield row
    name = re.escape(ast.unparse(row))
    by_place = re.compile(rf"\*{name}|{name}\[-?\d+\]")
    for node in syntax.walk(function):
        if isinstance(node, (ast.Starred, ast.Subscript)) and by_place.fullmatch(ast.unparse(node)):
            yield node


def left_behind(root: Path = ROOT) -> list[str]:
    """List comments that mark unfinished work."""
    return _lines_with(_LEFT_BEHIND, root, "app", "templates", "static", "migrations", "docs")


def addresses(root: Path = ROOT) -> list[str]:
    """List lines that contain a download URL or a machine-specific path."""
    folders = ("app", "templates", "static", "migrations", "docs", "requirements", "scripts")
    return _lines_with(_ADDRESS, root, *folders)


def inline(root: Path = ROOT) -> list[str]:
    """List template lines with inline styles or scripts, or text trusted as HTML."""
    return _lines_with(_INLINE, root, "templates")


def codes_in(root: Path = ROOT) -> dict[str, str]:
    """Map each raised error code to the first file and line that raises it."""
    location_by_code: dict[str, str] = {}
    for path in sorted((root / "app").rglob("*.py")):
        for call in _calls(path, *CODED_ERRORS):
            for code in _literals(call.args[0] if call.args else None):
                location_by_code.setdefault(code, f"{path.relative_to(root)}:{call.lineno}")
    return location_by_code


def named_rules(root: Path, folder: str, known_ids: set[str]) -> dict[str, list[str]]:
    """Map each rule id cited in the folder's files to the files that cite it."""
    names = "|".join(sorted((re.escape(rule_id) for rule_id in known_ids), key=len, reverse=True))
    pattern = re.compile(rf"(?<![\w])(?:rules?[ _])?({names})(?![\w])", re.IGNORECASE)
    paths_by_rule_id: dict[str, list[str]] = {}
    for path in sorted((root / folder).rglob("*.py")):
        for line in path.read_text().splitlines():
            if "rule" in line.lower():
                for name in _ids(line, pattern):
                    paths_by_rule_id.setdefault(name, []).append(str(path.relative_to(root)))
    return paths_by_rule_id


def _ids(line: str, pattern: re.Pattern[str]) -> Iterator[str]:
    # Test names carry ids between underscores: test_rule_k7_reminds.
    for text in (line, line.replace("_", " ")):
        yield from (match[1].upper() for match in pattern.finditer(text))


def _lines_with(pattern: re.Pattern[str], root: Path, *folders: str) -> list[str]:
    return [
        f"{path.relative_to(root)}:{number}: {line.strip()[:100]}"
        for folder in folders
        for path in sorted((root / folder).rglob("*"))
        if path.suffix in _READ_AS_TEXT and path.is_file()
        for number, line in enumerate(path.read_text().splitlines(), 1)
        if pattern.search(line)
    ]


def _tree(path: Path, *keywords: str) -> ast.Module:
    """Parse a file; for speed, treat it as empty if it contains none of the keywords."""
    text = path.read_text()
    return syntax.parse(text if not keywords or any(word in text for word in keywords) else "")


def _calls(path: Path, *names: str) -> Iterator[ast.Call]:
    for node in syntax.walk(_tree(path, *names)):
        if isinstance(node, ast.Call) and getattr(node.func, "attr", getattr(node.func, "id", "")) in names:
            yield node


def _literals(node: ast.expr | None) -> list[str]:
    if isinstance(node, ast.IfExp):
        return _literals(node.body) + _literals(node.orelse)
    return [node.value] if isinstance(node, ast.Constant) and isinstance(node.value, str) else []


def _imports(path: Path, *keywords: str) -> list[tuple[int, str]]:
    """List what a file imports when it runs, with line numbers."""
    return list_imports(_tree(path, *keywords))


@cache
def list_imports(tree: ast.Module) -> list[tuple[int, str]]:
    imports = []
    for node in _running(tree):
        if isinstance(node, ast.Import):
            imports += [(node.lineno, alias.name) for alias in node.names]
        elif isinstance(node, ast.ImportFrom) and node.module:
            imports.append((node.lineno, node.module))
            imports += [(node.lineno, f"{node.module}.{alias.name}") for alias in node.names]
    return imports


def _running(node: ast.AST) -> Iterator[ast.AST]:
    """Walk the statements, skipping ``if TYPE_CHECKING`` blocks."""
    yield node
    for child in ast.iter_child_nodes(node):
        is_type_checking = isinstance(child, ast.If) and getattr(child.test, "id", "") == "TYPE_CHECKING"
        if not (is_type_checking or isinstance(child, ast.expr)):
            yield from _running(child)


RULES: tuple[Callable[[Path], list[str]], ...] = (
    strange_template_folders,
    strange_test_folders,
    loose_modules,
    strange_modules,
    foreign_templates,
    other_committers,
    committing_services,
    trespassers,
    upward_layers,
    import_cycles,
    users_of_devtools,
    read_by_place,
    left_behind,
    addresses,
    inline,
)

if __name__ == "__main__":
    for file in long_files():
        sys.stdout.write(f"hint: {file}. Does it still have one job?\n")
    if inits := long_inits():
        sys.stdout.write(
            f"hint: {len(inits)} __init__.py files are over {MANY_LINES_OF_INIT} lines, {inits[0]} the longest. "
            "When you change one, move its code to modules named after what they do.\n"
        )
