"""Add the rest of what is preserved to a package: the year's register, and every table's rows with their files.

Bytes that are in the package already are referred to where they are.
"""

import hashlib
import json
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import date
from pathlib import PurePath
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.records import CaseState, RecordDirection
from app.documents.files.domain import DOCX
from app.documents.word import marks
from app.funding.figures import services as figures
from app.funding.figures.domain.exhibits import WholeDocument
from app.kernel.core import clock
from app.kernel.database import secrecy
from app.records.archive import domain, queries
from app.records.archive.queries import rows as row_queries
from app.records.archive.services.papers import build_confidentiality_mark, build_inherited_marks
from app.reporting.indicators.documents import report_chapters

if TYPE_CHECKING:
    from app.association.register.models import Case, Record
    from app.documents.files.models import FileVersion

_BY_DIRECTION = {  # the kind of record, and the ERMS terms for its date and its counterpart
    RecordDirection.IN: (domain.RecordKind.INCOMING, "received", "sender"),
    RecordDirection.OUT: (domain.RecordKind.OUTGOING, "sent", "recipient"),
    RecordDirection.INTERNAL: (domain.RecordKind.INTERNAL, "originated", "counterpart"),
}
_FOLDER = "data/uppgifter"
_SURVEY_RESULTS = "Enkätresultat"
_Grounds = Mapping[int, list[secrecy.Ground]]
_UNSCREENED = "Uppgifterna är inte sekretessprövade och kan gälla sekretessmarkerade ärenden."


def add_holdings(session: Session, package: domain.PackageFacts) -> domain.PackageFacts:
    """Return the package with its cases and rows; unchanged if the year has nothing at all."""
    builder = _Builder(package, secrecy.map_grounds(session, "record"), secrecy.map_grounds(session, secrecy.FILES))
    cases = tuple(builder.build_case(case, records) for case, records in queries.list_register(session, package.year))
    tables = [
        (kind, table, row_queries.list_rows(session, table, package.year)) for kind, table in row_queries.list_tables()
    ]
    if not (package.aggregations or any(rows and row_queries.is_dated(table) for _, table, rows in tables)):
        return package
    files_by_kind: dict[str, list[domain.FileFacts]] = defaultdict(list)
    file_ids_by_kind: dict[str, set[int]] = defaultdict(set)
    for kind, table, rows in tables:
        if rows:
            files_by_kind[kind].append(builder.build_json(f"{domain.slugify(kind)}/{domain.slugify(table.name)}", rows))
            file_ids_by_kind[kind] |= row_queries.list_file_ids(table, rows)
    listed: dict[int, row_queries.Row] = {}
    for kind, file_ids in file_ids_by_kind.items():
        for file in queries.list_files(session, file_ids):
            is_new = file.sha256 not in builder.paths
            placed = builder.place(file, f"{_FOLDER}/{domain.slugify(kind)}/fil-{file.id}")
            listed[file.id] = _describe_file(file, placed.path)
            if is_new:
                files_by_kind[kind].append(placed)
    files_by_kind[row_queries.REFERENCES].append(builder.build_json("filer", [listed[key] for key in sorted(listed)]))
    if report := _render_indicator_report(session, package):
        files_by_kind[_SURVEY_RESULTS].append(
            builder.build_file("indikatorrapport.docx", _SURVEY_RESULTS, report, DOCX)
        )
    return replace(package, cases=cases, holdings=(builder.build_holdings(files_by_kind),))


def _render_indicator_report(session: Session, package: domain.PackageFacts) -> bytes | None:
    """Render the year's survey results as the board reads them, with small groups hidden (rule SMALL)."""
    if not (chapters := tuple(report_chapters(session, package.year))):
        return None
    title, made_on = f"Indikatorrapport {package.year}", clock.local_date(package.made_at)
    report = WholeDocument("Indikatorrapport", title, made_on, chapters)
    return figures.render_word(session, report, marks.mark_printout(package.made_at))


def _describe_file(file: FileVersion, path: str) -> row_queries.Row:
    columns = ("id", "number", "filename", "media_type", "sha256", "created_at", "created_by")
    document = {"kind": file.document.kind, "title": file.document.title}
    return {name: getattr(file, name) for name in columns} | document | {"path": path}


def _format_value(value: object) -> str:
    return value.isoformat() if isinstance(value, date) else str(value)


class _Builder:
    """Names the parts of one package, and remembers where each file's bytes are."""

    def __init__(self, package: domain.PackageFacts, secret_records: _Grounds, secret_files: _Grounds) -> None:
        self._package = package
        self._secret_records = secret_records
        self._secret_files = secret_files
        self.paths = {file.sha256: file.path for file in package.files}

    def _identify(self, key: str) -> str:
        return domain.compute_stable_uuid(self._package.organisation_number, key)

    def place(self, file: FileVersion, path: str) -> domain.FileFacts:
        extension = domain.slugify(PurePath(file.filename).suffix)
        path = self.paths.setdefault(file.sha256, f"{path}.{extension}" if extension else path)
        return domain.FileFacts(path, file.filename, file.sha256, file.size, file.media_type, file.created_at)

    def build_case(self, case: Case, records: list[Record]) -> domain.AggregationFacts:
        folder = f"data/diarium/{domain.slugify(f'{case.number} id {case.id}')}"
        return domain.AggregationFacts(
            identifier=self._identify(f"case {case.id} in {self._package.year}"),
            title=case.heading,
            body_name=self._package.association,
            held_on=case.opened_on,
            date_type="opened",
            is_open=case.state is CaseState.OPEN,
            case_number=case.number,
            folder=folder,
            records=tuple(self._build_record(record, folder) for record in records),
            marks=(build_confidentiality_mark(case),) if case.confidentiality_provision else (),
        )

    def _build_record(self, record: Record, folder: str) -> domain.RecordFacts:
        kind, date_type, agent_type = _BY_DIRECTION[record.direction]
        key = f"record {record.id}"
        files = (row.file_version for row in record.files if not row.file_version.is_erased)
        return domain.RecordFacts(
            key=key,
            identifier=self._identify(key),
            kind=kind,
            number=record.number,
            title=record.content,
            created=record.registered_at,
            decided_on=record.dated,
            date_type=date_type,
            agents=(domain.AgentFacts(agent_type, record.counterpart),) if record.counterpart.strip() else (),
            marks=(*_list_record_marks(record), *self._list_inherited_marks(record)),
            files=tuple(
                self.place(file, f"{folder}/{record.serial:03d}-{number}") for number, file in enumerate(files, start=1)
            ),
        )

    def _list_inherited_marks(self, record: Record) -> list[domain.MarkFacts]:
        """List what makes a record or its files secret, apart from its own mark and its case's."""
        of_files = (ground for row in record.files for ground in self._secret_files.get(row.file_version_id, ()))
        stated = {("record", record.id), ("case_file", record.case_id)}
        return build_inherited_marks([*self._secret_records.get(record.id, ()), *of_files], stated)

    def build_json(self, name: str, rows: list[row_queries.Row]) -> domain.FileFacts:
        content = json.dumps(rows, ensure_ascii=False, indent=1, default=_format_value).encode()
        return self.build_file(f"{name}.json", f"{PurePath(name).name}.json ({len(rows)})", content, "application/json")

    def build_file(self, name: str, words: str, content: bytes, media_type: str) -> domain.FileFacts:
        path, sha256 = f"{_FOLDER}/{name}", hashlib.sha256(content).hexdigest()
        return domain.FileFacts(path, words, sha256, len(content), media_type, self._package.made_at, content)

    def build_holdings(self, files_by_kind: dict[str, list[domain.FileFacts]]) -> domain.AggregationFacts:
        year = self._package.year
        records = (
            domain.RecordFacts(
                key=kind,
                identifier=self._identify(f"{kind} in {year}"),
                kind=domain.RecordKind.ROWS,
                title=kind,
                created=self._package.made_at,
                decided_on=date(year, 12, 31),
                date_type="end",
                notes=(_UNSCREENED,),
                files=tuple(files),
            )
            for kind, files in sorted(files_by_kind.items())
        )
        return domain.AggregationFacts(
            identifier=self._identify(f"holdings in {year}"),
            title=f"Uppgifter och övriga filer {year}",
            body_name=self._package.association,
            held_on=date(year, 12, 31),
            date_type="end",
            case_number="",
            folder=_FOLDER,
            records=tuple(records),
        )


def _list_record_marks(record: Record) -> Iterator[domain.MarkFacts]:
    if record.confidentiality_provision:
        marked = f"{record.confidentiality_authority} den {record.confidentiality_marked_on}"
        yield domain.MarkFacts(record.confidentiality_provision, f"Handlingen är sekretessmarkerad av {marked}.")
