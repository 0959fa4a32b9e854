"""Write a year's archive package to disk atomically, and verify packages."""

import hashlib
import shutil
import tempfile
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from lxml import etree
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.config import COMMAND
from app.documents.files import services as files
from app.documents.sealing import services as sealing
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import ACTIVE_JOB_STATES, JobState
from app.kernel.database import audit_log, db
from app.kernel.ops.progress import Progress, ignore_progress
from app.meetings.minutes import services as minutes
from app.meetings.signing import services as signing
from app.meetings.signing.queries import find_attested_document
from app.records.archive import documents as texts
from app.records.archive import queries
from app.records.archive.domain import FileFacts, PackageFacts, RecordKind, format_xml_datetime
from app.records.archive.services.holdings import add_holdings
from app.records.archive.services.papers import build_package_facts, find_archival_pdf, list_bundles


def generate_missing_pdfs(year: int, progress: Progress = ignore_progress) -> int:
    """Request and generate the year's missing archival PDFs; return how many were made.

    The worker generates PDFs too, but never the same one. A PDF that cannot be generated is
    skipped, and the export reports it. Opens its own transactions.
    """
    with db.new_transaction() as session:
        for version in queries.list_attested_versions(session, year):
            if find_attested_document(session, version.id) is None:
                attested = minutes.build_attested_minutes(session, version)
                signing.make_attested_document(session, None, attested)
        papers = [paper for bundle in list_bundles(session, year) for paper in bundle.papers]
        papers = [paper for paper in papers if paper.kind is not RecordKind.EARLIER]
        pending_papers = [paper for paper in papers if find_archival_pdf(session, paper) is None]
        # As awaited, they need not wait for the backlog of other years.
        exports = [
            sealing.request_pdf(session, source=paper.source, sealed=paper.sealed, is_awaited=True)
            for paper in pending_papers
        ]
        export_ids = {export.id for export in exports if export.state in ACTIVE_JOB_STATES}
    return _run_pdf_exports(export_ids, progress) if export_ids else 0


def _run_pdf_exports(export_ids: Collection[int], progress: Progress) -> int:
    """Run PDF jobs until these have ended or none is due; return how many of them have their PDF."""
    # Only the worker and this make PDFs; the libraries take memory that pages do without.
    from app.documents.sealing.services.export_job import run_next_export  # noqa: PLC0415

    while True:
        with db.new_session(read_only=True) as session:
            states = queries.list_pdf_states(session, export_ids)
        done_count = states.count(JobState.DONE)
        progress("Skapar arkivexemplar (PDF)", done_count, len(export_ids))
        is_waiting = any(state in ACTIVE_JOB_STATES for state in states)
        if not is_waiting or not run_next_export(is_awaited=True):
            return done_count


SCHEMAS = Path(__file__).parents[1] / "schemas"
ERMS_PATH = "metadata/descriptive/erms.xml"
REPRESENTATION = "representations/rep1"
_REPRESENTATION_METS_PATH = f"{REPRESENTATION}/METS.xml"
# Up to 0.3.0 each record had this as "digital". ERMS 2.1.2 spells the value "digitial", and refuses any other spelling.
_REFUSED_ATTRIBUTE = "recordPhysicalOrDigital"
_FILE_ENTRY_TAGS = f"{{{texts.METS}}}file", f"{{{texts.METS}}}mdRef"


def list_package_dirs(path: Path) -> list[Path]:
    """Return the directory itself if it is a package, else the packages inside it."""
    if (path / "METS.xml").is_file() or not path.is_dir():
        return [path]
    return sorted(mets_path.parent for mets_path in path.glob("*/METS.xml")) or [path]


def verify_package(root: Path) -> list[str]:
    """List in Swedish everything that is wrong with a package; works offline.

    Both METS files are validated against the profile's grammar, the metadata against the ERMS
    schema, and every file against its size and SHA-256.
    """
    if not (root / "METS.xml").is_file():
        return [f"{root} är inget arkivpaket: METS.xml saknas."]
    faults = [
        fault
        for path in ("METS.xml", _REPRESENTATION_METS_PATH, ERMS_PATH)
        for fault in _check_against_schema(root, path)
    ]
    return [*faults, *_check_listed_files(root)]


@cache
def _load_schema(name: str) -> Any:
    if name == "erms.xml":
        return etree.XMLSchema(file=str(SCHEMAS / "erms.xsd"))
    return etree.RelaxNG(file=str(SCHEMAS / "mets.rng"))


def _check_against_schema(root: Path, path: str) -> Iterator[str]:
    try:
        document = _parse_xml(root / path)
    except (OSError, etree.XMLSyntaxError) as error:
        yield f"{path} går inte att läsa: {error}"
        return
    if document.xpath(f"//@{_REFUSED_ATTRIBUTE}"):
        yield (
            f"{path} har attributet {_REFUSED_ATTRIBUTE}, med ett värde som ERMS-schemat inte godtar. Paketet är "
            f"skapat av Klubba 0.3.0 eller tidigare. Exportera året igen med {COMMAND} archive export ÅR."
        )
        etree.strip_attributes(document, _REFUSED_ATTRIBUTE)  # or the schema repeats it for each record
    schema = _load_schema(Path(path).name)
    if not schema.validate(document):
        yield from (f"{path} rad {fault.line}: {fault.message}" for fault in schema.error_log)


def _parse_xml(path: Path) -> Any:
    # A package may come from anywhere: no network, no entities.
    parser = etree.XMLParser(resolve_entities=False, no_network=True)
    return etree.parse(str(path), parser)


def _check_listed_files(root: Path) -> Iterator[str]:
    """Yield the differences between the files listed in METS and those on disk."""
    listed_paths: set[Path] = {root / "METS.xml"}
    for mets in ("METS.xml", _REPRESENTATION_METS_PATH):
        try:
            document = _parse_xml(root / mets)
        except OSError, etree.XMLSyntaxError:
            continue  # Already reported by the schema check
        folder = (root / mets).parent
        for entry in document.iter(*_FILE_ENTRY_TAGS):
            path = folder / _get_href(entry)
            listed_paths.add(path)
            yield from _check_size_and_checksum(root, path, entry)
    for path in sorted(root.rglob("*")):
        if path.is_file() and path not in listed_paths:
            yield f"{path.relative_to(root)} ligger i paketet men finns inte i METS."


def _get_href(entry: Any) -> str:
    holder = entry.find(f"{{{texts.METS}}}FLocat")
    return str((entry if holder is None else holder).get(f"{{{texts.XLINK}}}href"))


def _check_size_and_checksum(root: Path, path: Path, entry: Any) -> Iterator[str]:
    """Yield a fault if the file is missing or its size or SHA-256 differs from METS."""
    name = path.relative_to(root) if path.is_relative_to(root) else path
    if ".." in path.parts or not path.is_file():
        yield f"{name} saknas i paketet."
        return
    if str(path.stat().st_size) != entry.get("SIZE"):
        yield f"{name} har en annan storlek än METS anger."
    if _compute_sha256(path) != entry.get("CHECKSUM"):
        yield f"{name} har en annan kontrollsumma än METS anger."


XML = "application/xml"


@dataclass(frozen=True, slots=True)
class ExportedPackage:
    """A package on disk, and the file with the SHA-256 of everything in it."""

    path: Path
    checksums: Path
    package: PackageFacts


def export_package(session: Session, *, year: int, out: Path, incomplete: bool = False) -> ExportedPackage:
    """Write a year's archive package into ``out``, without writing to the database.

    It is built under a temporary name, verified against its schemas and checksums, and then
    replaces any earlier package. Two exports of the same data differ only in their timestamps.

    Raises:
        DomainError: ``archive.nothing``, ``archive.incomplete`` (unless ``incomplete``),
            ``archive.not_ours``, ``archive.faulty``.
    """
    package = add_holdings(session, build_package_facts(session, year, list_bundles(session, year)))
    _require_exportable(package, incomplete=incomplete)
    target = out / package.name
    if target.exists() and not (target / "METS.xml").is_file():
        raise DomainError("archive.not_ours", path=str(target))
    out.mkdir(parents=True, exist_ok=True)
    temp_dir = Path(tempfile.mkdtemp(prefix=f".{package.name}-", dir=out))
    try:
        _write_package(temp_dir, package)
        if faults := verify_package(temp_dir):
            raise DomainError("archive.faulty", fault=faults[0])
        temp_dir.chmod(0o755)
        _replace_package_dir(temp_dir, target)
    finally:
        shutil.rmtree(temp_dir, ignore_errors=True)
    return ExportedPackage(target, _write_checksum_file(target), package)


def log_export(session: Session, *, actor: Actor | None, exported: ExportedPackage) -> None:
    """Record the export in the audit log, with the SHA-256 of its METS file."""
    package = exported.package
    audit_log.record(
        session,
        actor=actor,
        action="archive.exported",
        subject=organisation.get_association(session),
        sentence=f"gjorde arkivpaketet {package.name}",
        year=package.year,
        sha256=_compute_sha256(exported.path / "METS.xml"),
        missing=len(package.missing),
    )


def _require_exportable(package: PackageFacts, *, incomplete: bool) -> None:
    """Refuse an empty package, and one with missing PDFs unless ``incomplete``."""
    if not package.all_aggregations:
        raise DomainError("archive.nothing", year=str(package.year))
    if package.missing and not incomplete:
        missing = "; ".join(package.missing)
        raise DomainError("archive.incomplete", year=str(package.year), missing=missing)


def _replace_package_dir(temp_dir: Path, target: Path) -> None:
    """Rename the new package into place, keeping the previous one until then."""
    previous_dir = temp_dir.with_name(f"{temp_dir.name}-tidigare")
    if target.exists():
        target.rename(previous_dir)
    temp_dir.rename(target)
    shutil.rmtree(previous_dir, ignore_errors=True)


def _write_package(root: Path, package: PackageFacts) -> None:
    def write_file(href: str, content: bytes, media_type: str = XML) -> texts.MetsFile:
        path = root / href
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        return texts.MetsFile(href, _compute_sha256(path), len(content), media_type, package.moment)

    data_files = [_write_data_file(file, root / REPRESENTATION / file.path) for file in package.files]
    package_mets = texts.render_package_mets(
        package,
        erms=write_file(ERMS_PATH, texts.render_erms(package)),
        documentation=[
            write_file(Path(texts.PAGE).name, texts.render_index_page(package), "text/html"),
            write_file(Path(texts.STYLE).name, texts.read_stylesheet(), "text/css"),
            write_file("documentation/om-paketet.txt", texts.render_readme(package), "text/plain"),
        ],
        schemas=[
            write_file(f"schemas/{schema_path.name}", schema_path.read_bytes())
            for schema_path in sorted(SCHEMAS.iterdir())
        ],
        representation=write_file(_REPRESENTATION_METS_PATH, texts.render_representation_mets(package, data_files)),
    )
    write_file("METS.xml", package_mets)


def _write_data_file(file: FileFacts, target: Path) -> texts.MetsFile:
    target.parent.mkdir(parents=True, exist_ok=True)
    if file.content is not None:
        target.write_bytes(file.content)
    else:
        with files.open_content(file) as source, target.open("wb") as copy:
            shutil.copyfileobj(source, copy)
    return texts.MetsFile(file.path, file.sha256, file.size, file.media_type, format_xml_datetime(file.created))


def _write_checksum_file(target: Path) -> Path:
    """Write the SHA-256 of every file beside the package, as sha256sum reads them."""
    files = sorted(path for path in target.rglob("*") if path.is_file())
    lines = [f"{_compute_sha256(path)}  {path.relative_to(target.parent)}\n" for path in files]
    checksum_path = target.with_name(f"{target.name}.sha256")
    checksum_path.write_text("".join(lines), "utf-8")
    return checksum_path


def _compute_sha256(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()
