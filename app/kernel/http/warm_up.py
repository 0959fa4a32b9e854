"""Work that a server does once before it forks, so that its processes share the result."""

import gc
import gzip
import hashlib
import pickle
import zlib
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from importlib.metadata import version
from pathlib import Path
from types import CodeType

from flask import Flask
from jinja2 import Environment, FileSystemBytecodeCache, TemplateError
from jinja2.bccache import Bucket
from sqlalchemy.orm import configure_mappers

from app import __version__
from app.config import INSTALLED, ROOT, data_home
from app.kernel.http import components, ui
from app.kernel.text import search_keys

_LOADED = "warm_up.loaded"


@contextmanager
def freeze_loaded_objects() -> Iterator[None]:
    """Keep what the block loads out of garbage collection, which would be slow and find nothing."""
    gc.disable()
    try:
        yield
    finally:
        gc.collect()
        gc.freeze()
        gc.enable()


@freeze_loaded_objects()
def configure_models() -> None:
    configure_mappers()


@freeze_loaded_objects()
def load_shared(app: Flask) -> None:
    """Load the mappers, compiled templates and search dictionary, once per application."""
    if app.extensions.get(_LOADED):
        return
    app.extensions[_LOADED] = True
    configure_mappers()
    load_templates(app, _get_cache_dir() / "templates")
    load_dictionary(_get_cache_dir())


@freeze_loaded_objects()
def compile_templates_while(app: Flask, is_waiting: Callable[[], bool]) -> None:
    """Use a wait to compile templates, beginning with those that every page needs."""
    names = app.jinja_env.list_templates(extensions=["html"])
    names.sort(key=lambda name: not name.startswith(("components/", "layouts/", "site/dashboard/", "meetings/")))
    for name in names:
        if not is_waiting():
            return
        with suppress(TemplateError):  # the archive's templates have filters of their own
            app.jinja_env.get_template(name)


def _get_cache_dir() -> Path:
    # An installed program may not write to its own folder.
    return (data_home() if INSTALLED else ROOT) / ".cache"


def share_templates(apps: Sequence[Flask]) -> None:
    """Let applications load templates, when they need them, from the same compiled code."""
    compiled = create_template_cache(apps[0])
    for app in apps:
        app.jinja_env.cache, app.jinja_env.bytecode_cache = {}, compiled
    _load_compiled(apps[0].jinja_env, compiled)


def create_template_cache(app: Flask) -> FileSystemBytecodeCache:
    """Return a cache of compiled templates, on disk and in memory, that several applications may use."""
    return _CompiledTemplates(_get_cache_dir() / "templates", _fingerprint_compiler(app))


def load_dictionary(cache_dir: Path) -> None:
    """Load the search's dictionary. Its index is slow to build, so it is kept in ``cache_dir``."""
    file = cache_dir / f"simplemma-{version('simplemma')}.pickle.gz"
    try:
        # gzip's checksum tells of any damage. The folder is trusted: it holds the templates' code.
        search_keys.load_dictionary(pickle.loads(gzip.decompress(file.read_bytes())))  # noqa: S301
    except OSError, EOFError, zlib.error:
        content = gzip.compress(pickle.dumps(search_keys.load_dictionary()), compresslevel=0)
        with suppress(OSError):
            file.write_bytes(content)


def load_templates(app: Flask, cache_dir: Path) -> None:
    """Load the templates whose code is in ``cache_dir``. Another is compiled and saved there at its first use.

    Compiling all of them takes seconds, which the first start of each version would have to wait for.
    """
    compiled = _CompiledTemplates(cache_dir, _fingerprint_compiler(app))
    app.jinja_env.cache = {}  # the default holds fewer than there are
    app.jinja_env.bytecode_cache = compiled
    _load_compiled(app.jinja_env, compiled)


def _load_compiled(environment: Environment, compiled: FileSystemBytecodeCache) -> None:
    loader = environment.loader
    assert loader is not None  # noqa: S101 -- Flask always gives one
    for name in environment.list_templates(extensions=["html"]):
        source, filename, _ = loader.get_source(environment, name)
        if compiled.get_bucket(environment, name, filename, source).code is not None:
            environment.get_template(name)


def _fingerprint_compiler(app: Flask) -> str:
    """Hash what decides a template's code, apart from its own text."""
    files = [
        Path(ui.__file__),
        Path(components.__file__),
        *sorted(Path(str(app.template_folder), "components").rglob("*.html")),
    ]
    digest = hashlib.sha256(f"{__version__} {version('jinja2')}".encode())
    for file in files:
        digest.update(file.name.encode() + file.read_bytes())
    return digest.hexdigest()


class _CompiledTemplates(FileSystemBytecodeCache):
    """Keeps code in memory and on disk. It holds no values, so associations may share it.

    The folder may be missing, damaged or impossible to write: then a page's first view is slower.
    """

    def __init__(self, directory: Path, fingerprint: str) -> None:
        super().__init__(str(directory))
        self._fingerprint = fingerprint
        self._code: dict[tuple[str, str], CodeType | None] = {}

    def get_source_checksum(self, source: str) -> str:
        return super().get_source_checksum(self._fingerprint + source)

    def load_bytecode(self, bucket: Bucket) -> None:
        bucket.code = self._code.get((bucket.key, bucket.checksum))
        if bucket.code is None:
            with suppress(Exception):  # pickle raises all kinds at a damaged file
                super().load_bytecode(bucket)
            self._code[bucket.key, bucket.checksum] = bucket.code

    def dump_bytecode(self, bucket: Bucket) -> None:
        self._code[bucket.key, bucket.checksum] = bucket.code
        with suppress(OSError):
            folder = Path(self.directory)
            for path in (folder.parent, folder):  # not the data folder, which has its own rules
                path.mkdir(exist_ok=True)
            super().dump_bytecode(bucket)
