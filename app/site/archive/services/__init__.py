"""Write a year's archive package to disk atomically, and verify packages."""

import hashlib
import shutil
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from lxml import etree
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.documents.files import services as files
from app.documents.sealing import services as sealing
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.meetings.minutes import services as minutes
from app.meetings.signing import services as signing
from app.meetings.signing.queries import find_attested_document
from app.site.archive import documents as texts
from app.site.archive import queries
from app.site.archive.domain import FileFacts, PackageFacts, RecordKind, written
from app.site.archive.services.papers import Paper, archival_pdf, bundles, gather


def prepare(year: int) -> int:
    """Request and generate the year's missing archival PDFs; return how many were made.

    The worker generates PDFs too, but never the same one. A PDF that cannot be generated is
    skipped, and the export reports it. Opens its own transactions.
    """
    with db.new_transaction() as session:
        for version in queries.attested_versions(session, year):
            if find_attested_document(session, version.id) is None:
                told = minutes.build_attested_minutes(session, version)
                signing.make_attested_document(session, None, told)
        wanted = [paper for one in bundles(session, year) for paper in one.papers]
        wanted = [paper for paper in wanted if paper.kind is not RecordKind.EARLIER]
        waiting = [paper for paper in wanted if archival_pdf(session, paper) is None]
        for paper in waiting:
            sealing.request_pdf(session, source=paper.source, sealed=paper.sealed)
    return _make(waiting)


def _make(waiting: list[Paper]) -> int:
    # Only the worker and this make PDFs; the libraries take memory that pages do without.
    from app.documents.sealing.services.export_job import run_next_export  # noqa: PLC0415

    made = 0
    while any(_unmade(paper) for paper in waiting) and run_next_export():
        made += 1
    return made


def _unmade(paper: Paper) -> bool:
    with db.new_session(read_only=True) as session:
        return archival_pdf(session, paper) is None


SCHEMAS = Path(__file__).parents[1] / "schemas"
ERMS_PATH = "metadata/descriptive/erms.xml"
REPRESENTATION = "representations/rep1"
_INNER = f"{REPRESENTATION}/METS.xml"
_NAMING = f"{{{texts.METS}}}file", f"{{{texts.METS}}}mdRef"


def packages_in(path: Path) -> list[Path]:
    """Return the directory itself if it is a package, else the packages inside it."""
    if (path / "METS.xml").is_file() or not path.is_dir():
        return [path]
    return sorted(one.parent for one in path.glob("*/METS.xml")) or [path]


def verify_package(root: Path) -> list[str]:
    """List in Swedish everything that is wrong with a package; works offline.

    Both METS files are validated against the profile's grammar, the metadata against the ERMS
    schema, and every file against its size and SHA-256.
    """
    if not (root / "METS.xml").is_file():
        return [f"{root} är inget arkivpaket: METS.xml saknas."]
    faults = [one for path in ("METS.xml", _INNER, ERMS_PATH) for one in _by_grammar(root, path)]
    return [*faults, *_files(root)]


@cache
def _grammar(name: str) -> Any:
    if name == "erms.xml":
        return etree.XMLSchema(file=str(SCHEMAS / "erms.xsd"))
    return etree.RelaxNG(file=str(SCHEMAS / "mets.rng"))


def _by_grammar(root: Path, path: str) -> Iterator[str]:
    try:
        document = _read(root / path)
    except (OSError, etree.XMLSyntaxError) as error:
        yield f"{path} går inte att läsa: {error}"
        return
    grammar = _grammar(Path(path).name)
    if not grammar.validate(document):
        yield from (f"{path} rad {fault.line}: {fault.message}" for fault in grammar.error_log)


def _read(path: Path) -> Any:
    # A package may come from anywhere: no network, no entities.
    parser = etree.XMLParser(resolve_entities=False, no_network=True)
    return etree.parse(str(path), parser)


def _files(root: Path) -> Iterator[str]:
    """Yield the differences between the files listed in METS and those on disk."""
    told: set[Path] = {root / "METS.xml"}
    for mets in ("METS.xml", _INNER):
        try:
            document = _read(root / mets)
        except (OSError, etree.XMLSyntaxError):
            continue  # Already reported by the schema check
        folder = (root / mets).parent
        for entry in document.iter(*_NAMING):
            path = folder / _href(entry)
            told.add(path)
            yield from _wrong(root, path, entry)
    for path in sorted(root.rglob("*")):
        if path.is_file() and path not in told:
            yield f"{path.relative_to(root)} ligger i paketet men finns inte i METS."


def _href(entry: Any) -> str:
    holder = entry.find(f"{{{texts.METS}}}FLocat")
    return str((entry if holder is None else holder).get(f"{{{texts.XLINK}}}href"))


def _wrong(root: Path, path: Path, entry: Any) -> Iterator[str]:
    name = path.relative_to(root) if path.is_relative_to(root) else path
    if ".." in path.parts or not path.is_file():
        yield f"{name} saknas i paketet."
        return
    if str(path.stat().st_size) != entry.get("SIZE"):
        yield f"{name} har en annan storlek än METS anger."
    if _digest(path) != entry.get("CHECKSUM"):
        yield f"{name} har en annan kontrollsumma än METS anger."


XML = "application/xml"


@dataclass(frozen=True, slots=True)
class Exported:
    """A package on disk, and the file with the SHA-256 of everything in it."""

    path: Path
    checksums: Path
    package: PackageFacts


def export(session: Session, *, year: int, out: Path, incomplete: bool = False) -> Exported:
    """Write a year's archive package into ``out``, without writing to the database.

    It is built under a temporary name, verified against its schemas and checksums, and then
    replaces any earlier package. Two exports of the same documents differ only in their timestamps.

    Raises:
        DomainError: ``archive.nothing``, ``archive.incomplete`` (unless ``incomplete``),
            ``archive.not_ours``, ``archive.faulty``.
    """
    package = gather(session, year, bundles(session, year))
    _refuse(package, incomplete=incomplete)
    target = out / package.name
    if target.exists() and not (target / "METS.xml").is_file():
        raise DomainError("archive.not_ours", path=str(target))
    out.mkdir(parents=True, exist_ok=True)
    unfinished = Path(tempfile.mkdtemp(prefix=f".{package.name}-", dir=out))
    try:
        _write(unfinished, package)
        if faults := verify_package(unfinished):
            raise DomainError("archive.faulty", fault=faults[0])
        unfinished.chmod(0o755)
        _put_in_place(unfinished, target)
    finally:
        shutil.rmtree(unfinished, ignore_errors=True)
    return Exported(target, _checksums(target), package)


def note_export(session: Session, *, actor: Actor | None, exported: Exported) -> None:
    """Record the export in the audit log, with the SHA-256 of its METS file."""
    package = exported.package
    audit_log.record(
        session,
        actor=actor,
        action="archive.exported",
        subject=organisation.get_association(session),
        sentence=f"gjorde arkivpaketet {package.name}",
        year=package.year,
        sha256=_digest(exported.path / "METS.xml"),
        missing=len(package.missing),
    )


def _refuse(package: PackageFacts, *, incomplete: bool) -> None:
    if not package.aggregations:
        raise DomainError("archive.nothing", year=str(package.year))
    if package.missing and not incomplete:
        missing = "; ".join(package.missing)
        raise DomainError("archive.incomplete", year=str(package.year), missing=missing)


def _put_in_place(unfinished: Path, target: Path) -> None:
    """Rename the new package into place, keeping the previous one until then."""
    earlier = unfinished.with_name(f"{unfinished.name}-tidigare")
    if target.exists():
        target.rename(earlier)
    unfinished.rename(target)
    shutil.rmtree(earlier, ignore_errors=True)


def _write(root: Path, package: PackageFacts) -> None:
    def put(href: str, content: bytes, media_type: str = XML) -> texts.MetsFile:
        path = root / href
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        return texts.MetsFile(href, _digest(path), len(content), media_type, package.moment)

    data = [_copy(file, root / REPRESENTATION / file.path) for file in package.files]
    outer = texts.package_mets(
        package,
        erms=put(ERMS_PATH, texts.erms(package)),
        documentation=[
            put(Path(texts.PAGE).name, texts.index(package), "text/html"),
            put(Path(texts.STYLE).name, texts.style(), "text/css"),
            put("documentation/om-paketet.txt", texts.about(package), "text/plain"),
        ],
        schemas=[put(f"schemas/{one.name}", one.read_bytes()) for one in sorted(SCHEMAS.iterdir())],
        representation=put(_INNER, texts.representation_mets(package, data)),
    )
    put("METS.xml", outer)


def _copy(file: FileFacts, target: Path) -> texts.MetsFile:
    target.parent.mkdir(parents=True, exist_ok=True)
    with files.open_content(file) as kept, target.open("wb") as copy:
        shutil.copyfileobj(kept, copy)
    return texts.MetsFile(file.path, file.sha256, file.size, file.media_type, written(file.created))


def _checksums(target: Path) -> Path:
    """Write the SHA-256 of every file beside the package, as sha256sum reads them."""
    files = sorted(path for path in target.rglob("*") if path.is_file())
    lines = [f"{_digest(path)}  {path.relative_to(target.parent)}\n" for path in files]
    made = target.with_name(f"{target.name}.sha256")
    made.write_text("".join(lines), "utf-8")
    return made


def _digest(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()
