"""Collect a year's attested documents and their files for the archive package."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date
from itertools import groupby
from pathlib import PurePath
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register import queries as register
from app.decisions.delegated import queries as delegated
from app.decisions.notice_board import queries as notice_board
from app.decisions.per_capsulam import queries as per_capsulam
from app.documents.files import queries as file_queries
from app.documents.sealing import queries as sealing
from app.kernel.core import clock, days
from app.kernel.database import db
from app.meetings.corrections import queries as corrections
from app.meetings.legacy_minutes import queries as legacy_minutes
from app.meetings.minutes.domain.terms import SIGNER_WORDS, AttestationMethod, SignerRole
from app.meetings.signing.domain import describe_signature
from app.meetings.signing.queries import find_attested_document
from app.reporting.annual_report import queries as annual
from app.reporting.annual_report.domain import SignatureAnswer
from app.site.archive import domain, queries

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.decisions.delegated.models import DelegatedDecision
    from app.decisions.notice_board.models import Posting
    from app.decisions.per_capsulam.models import PerCapsulamDecision
    from app.documents.files.models import FileVersion
    from app.meetings.minutes.models import Attestation, MinutesVersion, Signer
    from app.reporting.annual_report.models import YearDocument


@dataclass(frozen=True, slots=True)
class Other:
    """A file that is archived beside the archival PDF."""

    file: FileVersion
    name: str  # "original", without the ending
    words: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Paper(domain.RecordFacts):
    """A document to archive, with the source of its PDF and its companion files."""

    source: FileVersion
    sealed: bool
    others: tuple[Other, ...]


@dataclass(frozen=True, slots=True)
class Bundle:
    """A meeting, or a decision outside meetings, with its papers."""

    key: str
    title: str
    folder_name: str
    body_name: str
    held_on: date
    case_number: str
    papers: tuple[Paper, ...]
    marks: tuple[domain.MarkFacts, ...] = ()


def mark_of(case: Case) -> domain.MarkFacts:
    """Return the confidentiality mark of a case (rule O3)."""
    return domain.MarkFacts(
        regulation=case.confidentiality_provision,
        explanation=f"Ärende {case.number} är sekretessmarkerat av "
        f"{case.confidentiality_authority} den {case.confidentiality_marked_on}.",
    )


def _main_signatory(printed: str) -> domain.AgentFacts:
    """Parse "Bo Almqvist, ordförande" into a main signatory; the role may be empty."""
    name, _, role = printed.partition(", ")
    return domain.AgentFacts("main_signatory", name, role)


_AS_MADE = "Beslutet i original (Word)"


def outside(session: Session, year: int) -> Iterator[Bundle]:
    """Yield a bundle for each of the year's decisions made outside meetings."""
    for one in delegated.list_decisions(session, year=year):
        yield _bundle(_delegated(one), one.body.name, one.case, one.label)
    for asked in per_capsulam.list_questions(session, drafts=False):
        file, day = asked.file_version, asked.decided_on
        if asked.year == year and file and day:
            paper = _per_capsulam(asked, file, day)
            yield _bundle(paper, asked.body.name, asked.case, asked.label)


def _bundle(paper: Paper, body_name: str, case: Case | None, label: str) -> Bundle:
    return Bundle(
        key=f"outside {paper.key}",
        title=paper.title,
        folder_name=label,
        body_name=body_name,
        held_on=paper.decided_on,
        case_number=case.number if case else "",
        papers=(paper,),
        marks=(mark_of(case),) if case and case.confidentiality_provision else (),
    )


def _notified(where: str | None, day: object) -> list[str]:
    return [f"Anmält {day}, {where}"] if where else []


def _delegated(one: DelegatedDecision) -> Paper:
    """Build the paper of a delegated or urgent chair's decision (rules F17/K16)."""
    file = one.file_version
    return Paper(
        key=f"delegated_decision {one.id}",
        kind=domain.RecordKind.DELEGATED,
        title=f"{one.label}: {one.heading}",
        decided_on=one.decided_on,
        source=file,
        sealed=False,
        others=(Other(file, "original", _AS_MADE),),
        created=file.created_at,
        agents=(_main_signatory(one.decided_by),),
        acts=(domain.ActFacts(one.ground, "beslut", (("decision_date", one.decided_on),)),),
        notes=(*one.clauses, *_notified(one.notified_in, one.notified_on)),
        sha256=file.sha256,
    )


def _per_capsulam(one: PerCapsulamDecision, file: FileVersion, day: date) -> Paper:
    """Build the paper of a per capsulam decision, with its voters (rule PC)."""
    carried = "Frågan bifölls" if one.carried else "Frågan avslogs"
    return Paper(
        key=f"per_capsulam_decision {one.id}",
        kind=domain.RecordKind.PER_CAPSULAM,
        title=f"{one.label}: {one.heading}",
        decided_on=day,
        source=file,
        sealed=True,
        others=(Other(file, "original", _AS_MADE),),
        created=file.created_at,
        agents=tuple(domain.AgentFacts("other_signatory", v.name, v.role) for v in one.voters),
        acts=(domain.ActFacts(f"{carried} per capsulam", "beslut", (("decision_date", day),)),),
        notes=(*one.clauses, *_notified(one.notified_in, one.notified_on)),
        e_signed=True,
        sha256=one.frozen_sha256 or "",
    )


def bundles(session: Session, year: int) -> list[Bundle]:
    """List everything to archive for the year, in chronological order."""
    versions = queries.attested_versions(session, year)
    meetings = [
        _meeting(session, list(own))
        for _, own in groupby(versions, key=lambda version: version.meeting_id)
    ]
    found = [*meetings, *outside(session, year), *_earlier(session, year)]
    found += [_year_document(session, one) for one in annual.list_final_documents(session, year)]
    return sorted(found, key=lambda one: (one.held_on, one.key))


def _year_document(session: Session, one: YearDocument) -> Bundle:
    """Build the bundle of an annual report or similar, with related files as received."""
    final, frozen = db.or_404(one.final), db.or_404(one.frozen)
    others = [
        Other(frozen, "original", "Fastställt original (Word)"),
        Other(final, "faststalld", "Med beslut och underskrifter (Word)"),
    ]
    scans = dict.fromkeys(row.paper_id for row in one.signatures if row.paper_id)
    others += _scanned(file_queries.get_file_version(session, file_id) for file_id in scans)
    for number, report in enumerate(one.audits, start=1):
        name = "revisionsberattelse" if number == 1 else f"revisionsberattelse-{number}"
        others.append(Other(report.file, name, f"Revisionsberättelse från {report.auditor}"))
    for number, picture in enumerate(one.pictures, start=1):
        others.append(Other(picture.file, f"bild-{number}", f"Bild: {picture.alt_text}"))
    for number, file in enumerate(filter(None, (row.extract for row in one.discharges)), start=1):
        others.append(Other(file, f"ansvarsfrihet-{number}", f"Beslut om ansvarsfrihet {number}"))
    signed = [row for row in one.signatures if row.way is not SignatureAnswer.EXCUSED]
    replaced = [f"Ersatt av en rättad version {one.replaced_on}"] if one.replaced_on else []
    paper = Paper(
        key=f"year_document {one.id}",
        kind=domain.RecordKind.YEAR_DOCUMENT,
        title=one.title,
        decided_on=db.or_404(one.adopted_on),
        source=final,
        sealed=True,
        others=tuple(others),
        created=final.created_at,
        agents=tuple(
            domain.AgentFacts("other_signatory", row.name, row.function) for row in signed
        ),
        notes=(f"Fastställd i {one.paragraph_label}", *replaced),
        e_signed=any(row.way is SignatureAnswer.LOGIN for row in signed),
        sha256=frozen.sha256,
    )
    return _bundle(paper, organisation.get_board(session).name, one.case, f"{one.title} {one.id}")


def _earlier(session: Session, year: int) -> Iterator[Bundle]:
    """Yield bundles for minutes from before Klubba, whose signatures are unknown."""
    for one in legacy_minutes.list_minutes_of_year(session, year):
        records = [row for row in register.list_records(session, one.case_id) if row.moved_in]
        marks = [mark_of(one.case)] if one.case.confidentiality_provision else []
        marks += [
            domain.MarkFacts(
                row.provision, f"Sekretessmarkerat av {row.authority} den {row.marked_on}."
            )
            for row in records
            if row.provision
        ]
        files = [
            file_queries.get_file_version(session, file.id) for row in records for file in row.files
        ]
        yield Bundle(
            key=f"earlier case {one.case_id}",
            title=f"{one.body.name}, sammanträde {one.held_on}",
            folder_name=f"{one.body.name} inflyttat {one.case_id}",
            body_name=one.body.name,
            held_on=one.held_on,
            case_number=one.case.number,
            papers=tuple(_as_it_came(file, one.held_on) for file in files),
            marks=tuple(marks),
        )


def _as_it_came(file: FileVersion, day: date) -> Paper:
    return Paper(
        key=f"earlier file {file.id}",
        kind=domain.RecordKind.EARLIER,
        title=file.document.title,
        decided_on=day,
        source=file,
        sealed=False,
        others=(Other(file, "original", "Filen som den importerades"),),
        created=file.created_at,
        sha256=file.sha256,
    )


def _meeting(session: Session, versions: list[MinutesVersion]) -> Bundle:
    held = versions[0].meeting
    papers = [_minutes(session, version) for version in versions]
    papers += _corrections(session, held.id)
    papers += [paper for version in versions for paper in _proofs(session, version)]
    return Bundle(
        key=f"meeting {held.id}",
        title=f"{held.body.name}, sammanträde {held.day.text}",
        folder_name=held.body.name + days.format_meeting_number(held.day),
        body_name=held.body.name,
        held_on=held.held_on,
        case_number=held.case.number,
        papers=tuple(papers),
        marks=tuple(mark_of(case) for case in queries.marked_cases(session, held.id)),
    )


def _minutes(session: Session, version: MinutesVersion) -> Paper:
    """Build the paper of whole minutes or of an immediately attested §."""
    frozen = version.file_version
    made = find_attested_document(session, version.id)
    others = [Other(frozen, "original", "Undertecknat original (Word)")]
    if made is not None:
        others.append(Other(made, "med-underskrifter", "Med underskrifterna ifyllda (Word)"))
    data: dict[str, Any] = frozen.data or {}
    immediate = version.paragraph_id is not None
    what = "Omedelbart justerad" if immediate else "Protokoll"
    day = version.meeting.day.text
    return Paper(
        key=f"minutes_version {version.id}",
        kind=domain.RecordKind.IMMEDIATE if immediate else domain.RecordKind.MINUTES,
        title=f"{what} {day}, {data['paragrafspann']}",
        decided_on=version.meeting.held_on,
        source=made or frozen,
        sealed=True,
        others=(*others, *_evidence(session, version.attestations)),
        created=version.frozen_at,
        agents=tuple(map(_signatory, version.signers)),
        acts=tuple(_signatures(version)),
        notes=tuple(_headings(data)),
        e_signed=any(one.method is not AttestationMethod.ON_PAPER for one in version.attestations),
        sha256=version.sha256,
    )


def _signatory(signer: Signer) -> domain.AgentFacts:
    kind = "main_signatory" if signer.role is SignerRole.CHAIR else "other_signatory"
    return domain.AgentFacts(kind, signer.name, SIGNER_WORDS[signer.role])


def _signatures(version: MinutesVersion) -> Iterator[domain.ActFacts]:
    agents = {signer.person_id: _signatory(signer) for signer in version.signers}
    for one in version.attestations:
        agent = agents[one.person_id]
        day = agent.kind.replace("signatory", "signature"), one.attested_on
        yield domain.ActFacts(describe_signature(one), "justering", (day,), (agent,))


def _headings(data: dict[str, Any]) -> Iterator[str]:
    for row in data.get("paragrafer", ()):
        yield " ".join(filter(None, (row.get("nummer") or f"§ {row['tal']}", row["rubrik"])))


def _scanned(pages: Iterable[FileVersion]) -> Iterator[Other]:
    for number, page in enumerate(pages, start=1):
        yield Other(page, f"skannad-sida-{number}", f"Undertecknad sida {number}, inskannad")


def _evidence(session: Session, signed: Sequence[Attestation]) -> Iterator[Other]:
    """Yield the scanned pages and external signature files, each once."""
    first = dict.fromkeys(one.scan_id for one in signed if one.scan_id)
    scans = [file_queries.get_file_version(session, file_id).document_id for file_id in first]
    # A wrong scan that has been replaced is kept too.
    yield from _scanned(page for one in scans for page in file_queries.list_versions(session, one))
    proofs = dict.fromkeys(one.evidence_id for one in signed if one.evidence_id)
    for number, file_id in enumerate(proofs, start=1):
        proof = file_queries.get_file_version(session, file_id)
        yield Other(proof, f"underskrift-{number}", f"Underskrift {number}, från en tjänst")


def _corrections(session: Session, meeting_id: int) -> Iterator[Paper]:
    for one in corrections.list_meeting_corrections(session, meeting_id):
        file = file_queries.get_file_version(session, one.file_version_id)
        day = clock.local_date(one.made_at)
        yield Paper(
            key=f"correction {one.id}",
            kind=domain.RecordKind.CORRECTION,
            title=f"Rättelse {one.number}",
            decided_on=day,
            source=file,
            sealed=True,
            others=(Other(file, "original", "Undertecknat original (Word)"),),
            created=one.made_at,
            agents=(_main_signatory(one.made_by),),
            acts=(
                domain.ActFacts("Rättelsen undertecknad", "rättelse", (("main_signature", day),)),
            ),
            notes=(f"Stod: {one.was}", f"Ska stå: {one.should_be}", f"Skäl: {one.reason}"),
            corrects=f"minutes_version {one.minutes_version_id}",
            e_signed=True,
            sha256=one.sha256,
        )


def _proofs(session: Session, version: MinutesVersion) -> Iterator[Paper]:
    for posting in notice_board.list_version_postings(session, version.id):
        for file in (posting.proof, posting.closing_proof):
            if file is not None:
                yield _proof(posting, file)


def _proof(posting: Posting, file: FileVersion) -> Paper:
    period = domain.ActFacts(
        text=f"Överklagandetid enligt anslaget på {posting.notice_board.name}"
        + (". Anslaget visades inte hela tiden." if posting.broken_at else "")
        + ("" if posting.reachable else ". Allmänheten nådde inte anslaget, så det räknas inte."),
        kind="anslag",
        days=(("start", posting.posted_on), ("end", posting.last_day)),
    )
    return Paper(
        key=f"posting {posting.id} file {file.id}",
        kind=domain.RecordKind.PROOF,
        title=file.document.title,
        decided_on=posting.posted_on,
        source=file,
        sealed=False,
        others=(Other(file, "original", "Beviset i original (Word)"),),
        created=file.created_at,
        acts=(period,),
    )


ARCHIVAL = "arkivexemplar"


def gather(session: Session, year: int, bundles: Iterable[Bundle]) -> domain.PackageFacts:
    """Build the facts of a year's package; documents without a PDF go in ``missing``."""
    head = organisation.get_association(session)
    made = [_aggregation(session, head.organisation_number, one) for one in bundles]
    missing = tuple(
        f"{record.title} saknar arkivexemplar"
        for one in made
        for record in one.records
        if record.kind is not domain.RecordKind.EARLIER
        and not any(file.path.endswith(f"/{ARCHIVAL}.pdf") for file in record.files)
    )
    return domain.PackageFacts(
        name=domain.package_name(head.organisation_number, year, complete=not missing),
        year=year,
        association=head.name,
        organisation_number=head.organisation_number,
        made_at=clock.now(),
        aggregations=tuple(made),
        missing=missing,
    )


def archival_pdf(session: Session, paper: Paper) -> FileVersion | None:
    """Find a paper's PDF/A, preferring the sealed one; None if not yet generated."""
    exports = [sealing.find_export(session, paper.source.id, sealed=one) for one in (True, False)]
    return next((one.file_version for one in exports if one and one.file_version), None)


def _aggregation(session: Session, owner: str, bundle: Bundle) -> domain.AggregationFacts:
    folder = domain.folder_of(bundle.held_on, bundle.folder_name)
    records = []
    for number, paper in enumerate(bundle.papers, start=1):
        files = tuple(_files(session, paper, f"{folder}/{number:02d}-{domain.slug(paper.kind)}"))
        identifier = domain.identifier_of(owner, paper.key)
        records.append(replace(paper, identifier=identifier, files=files))
    return domain.AggregationFacts(
        identifier=domain.identifier_of(owner, bundle.key),
        title=bundle.title,
        body_name=bundle.body_name,
        held_on=bundle.held_on,
        case_number=bundle.case_number,
        folder=folder,
        records=tuple(records),
        marks=bundle.marks,
    )


def _files(session: Session, paper: Paper, folder: str) -> Iterator[domain.FileFacts]:
    if pdf := archival_pdf(session, paper):
        seal = " med förbundets sigill" if (pdf.data or {}).get("sealed_by") else ""
        yield _file(pdf, f"{folder}/{ARCHIVAL}", f"Arkivexemplar{seal} (PDF/A)")
    for other in paper.others:
        yield _file(other.file, f"{folder}/{other.name}", other.words)


def _file(file: FileVersion, path: str, words: str) -> domain.FileFacts:
    path += PurePath(file.filename).suffix.lower()
    return db.from_row(domain.FileFacts, file, path=path, words=words, created=file.created_at)
