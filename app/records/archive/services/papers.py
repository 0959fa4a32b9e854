"""Collect a year's attested documents and their files for the archive package."""

from collections.abc import Collection, Iterable, Iterator, Sequence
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
from app.kernel.database import db, secrecy
from app.meetings.corrections import queries as corrections
from app.meetings.legacy_minutes import queries as legacy_minutes
from app.meetings.minutes.domain.terms import AttestationMethod, SignerRole
from app.meetings.signing.domain import describe_signature
from app.meetings.signing.queries import find_attested_document
from app.records.archive import domain, queries
from app.reporting.annual_report import queries as annual
from app.reporting.annual_report.domain.states import SignatureAnswer

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.decisions.delegated.models import DelegatedDecision
    from app.decisions.notice_board.models import Posting
    from app.decisions.per_capsulam.models import PerCapsulamDecision
    from app.documents.files.models import FileVersion
    from app.meetings.minutes.models import Attestation, MinutesVersion, Signer
    from app.reporting.annual_report.models import YearDocument


@dataclass(frozen=True, slots=True)
class CompanionFile:
    """A file that is archived beside the archival PDF."""

    file: FileVersion
    name: str  # The file name without its extension, such as "original"
    words: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Paper(domain.RecordFacts):
    """A document to archive, with the source of its PDF and its companion files."""

    source: FileVersion
    sealed: bool
    others: tuple[CompanionFile, ...]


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


def build_inherited_marks(
    grounds: Iterable[secrecy.Ground], stated: Collection[tuple[str, int]]
) -> list[domain.MarkFacts]:
    """Return a mark for each provision that comes from another row than the ``stated`` ones (rule O3)."""
    provisions = dict.fromkeys(ground.provision for ground in grounds if (ground.table, ground.row_id) not in stated)
    return [
        domain.MarkFacts(provision, "Handlingen återger något som kan omfattas av sekretess.")
        for provision in provisions
    ]


def build_confidentiality_mark(case: Case) -> domain.MarkFacts:
    """Return the confidentiality mark of a case (rule O3)."""
    return domain.MarkFacts(
        regulation=case.confidentiality_provision,
        explanation=f"Ärende {case.number} är sekretessmarkerat av "
        f"{case.confidentiality_authority} den {case.confidentiality_marked_on}.",
    )


def _parse_main_signatory(name_and_role: str) -> domain.AgentFacts:
    """Parse "Bo Almqvist, ordförande" into a main signatory; the role may be empty."""
    name, _, role = name_and_role.partition(", ")
    return domain.AgentFacts("main_signatory", name, role)


_ORIGINAL_DECISION_LABEL = "Beslutet i original (Word)"


def list_decision_bundles(session: Session, year: int) -> Iterator[Bundle]:
    """Yield a bundle for each of the year's decisions made outside meetings."""
    for decision in delegated.list_decisions(session, year=year):
        paper = _build_delegated_paper(decision)
        yield _build_single_paper_bundle(paper, decision.body.name, decision.case, decision.label)
    for question in per_capsulam.list_questions(session, drafts=False):
        if question.year == year and question.file_version and question.decided_on:
            paper = _build_per_capsulam_paper(question, question.file_version, question.decided_on)
            yield _build_single_paper_bundle(paper, question.body.name, question.case, question.label)


def _build_single_paper_bundle(paper: Paper, body_name: str, case: Case | None, label: str) -> Bundle:
    return Bundle(
        key=f"outside {paper.key}",
        title=paper.title,
        folder_name=label,
        body_name=body_name,
        held_on=paper.decided_on,
        case_number=case.number if case else "",
        papers=(paper,),
        marks=(build_confidentiality_mark(case),) if case and case.confidentiality_provision else (),
    )


def _format_notification_notes(notified_in: str | None, day: object) -> list[str]:
    return [f"Anmält {day}, {notified_in}"] if notified_in else []


def _build_delegated_paper(decision: DelegatedDecision) -> Paper:
    """Build the paper of a delegated or urgent chair's decision (rules F17/K16)."""
    file = decision.file_version
    return Paper(
        key=f"delegated_decision {decision.id}",
        kind=domain.RecordKind.DELEGATED,
        title=f"{decision.label}: {decision.heading}",
        decided_on=decision.decided_on,
        source=file,
        sealed=False,
        others=(CompanionFile(file, "original", _ORIGINAL_DECISION_LABEL),),
        created=file.created_at,
        agents=(_parse_main_signatory(decision.decided_by),),
        acts=(domain.ActFacts(decision.ground, "beslut", (("decision_date", decision.decided_on),)),),
        notes=(*decision.clauses, *_format_notification_notes(decision.notified_in, decision.notified_on)),
        sha256=file.sha256,
    )


def _build_per_capsulam_paper(decision: PerCapsulamDecision, file: FileVersion, day: date) -> Paper:
    """Build the paper of a per capsulam decision, with its voters (rule PC)."""
    outcome = "Frågan bifölls" if decision.carried else "Frågan avslogs"
    return Paper(
        key=f"per_capsulam_decision {decision.id}",
        kind=domain.RecordKind.PER_CAPSULAM,
        title=f"{decision.label}: {decision.heading}",
        decided_on=day,
        source=file,
        sealed=True,
        others=(CompanionFile(file, "original", _ORIGINAL_DECISION_LABEL),),
        created=file.created_at,
        agents=tuple(domain.AgentFacts("other_signatory", voter.name, voter.role) for voter in decision.voters),
        acts=(domain.ActFacts(f"{outcome} per capsulam", "beslut", (("decision_date", day),)),),
        notes=(*decision.clauses, *_format_notification_notes(decision.notified_in, decision.notified_on)),
        e_signed=True,
        sha256=decision.frozen_sha256 or "",
    )


def list_bundles(session: Session, year: int) -> list[Bundle]:
    """List everything to archive for the year, in chronological order."""
    versions = queries.list_attested_versions(session, year)
    meetings = [
        _build_meeting_bundle(session, list(meeting_versions))
        for _, meeting_versions in groupby(versions, key=lambda version: version.meeting_id)
    ]
    all_bundles = [*meetings, *list_decision_bundles(session, year), *_list_legacy_minutes_bundles(session, year)]
    all_bundles += [
        _build_year_document_bundle(session, document) for document in annual.list_final_documents(session, year)
    ]
    return sorted(all_bundles, key=lambda bundle: (bundle.held_on, bundle.key))


def _build_year_document_bundle(session: Session, document: YearDocument) -> Bundle:
    """Build the bundle of an annual report or similar, with related files as received."""
    final, frozen = db.require(document.final), db.require(document.frozen)
    companions = [
        CompanionFile(frozen, "original", "Fastställt original (Word)"),
        CompanionFile(final, "faststalld", "Med beslut och underskrifter (Word)"),
    ]
    scan_ids = dict.fromkeys(row.paper_id for row in document.signatures if row.paper_id)
    companions += _list_scanned_pages(file_queries.get_file_version(session, file_id) for file_id in scan_ids)
    for number, report in enumerate(document.audits, start=1):
        name = "revisionsberattelse" if number == 1 else f"revisionsberattelse-{number}"
        companions.append(CompanionFile(report.file, name, f"Revisionsberättelse från {report.auditor}"))
    for number, picture in enumerate(document.pictures, start=1):
        companions.append(CompanionFile(picture.file, f"bild-{number}", f"Bild: {picture.alt_text}"))
    for number, file in enumerate(filter(None, (row.extract for row in document.discharges)), start=1):
        companions.append(CompanionFile(file, f"ansvarsfrihet-{number}", f"Beslut om ansvarsfrihet {number}"))
    signatures = [row for row in document.signatures if row.way is not SignatureAnswer.EXCUSED]
    replacement_notes = [f"Ersatt av en rättad version {document.replaced_on}"] if document.replaced_on else []
    paper = Paper(
        key=f"year_document {document.id}",
        kind=domain.RecordKind.YEAR_DOCUMENT,
        title=document.title,
        decided_on=db.require(document.adopted_on),
        source=final,
        sealed=True,
        others=tuple(companions),
        created=final.created_at,
        agents=tuple(domain.AgentFacts("other_signatory", row.name, row.function) for row in signatures),
        notes=(f"Fastställd i {document.paragraph_label}", *replacement_notes),
        e_signed=any(row.way is SignatureAnswer.LOGIN for row in signatures),
        sha256=frozen.sha256,
    )
    return _build_single_paper_bundle(
        paper, organisation.get_board(session).name, document.case, f"{document.title} {document.id}"
    )


def _list_legacy_minutes_bundles(session: Session, year: int) -> Iterator[Bundle]:
    """Yield bundles for minutes from before Klubba, whose signatures are unknown."""
    for imported_minutes in legacy_minutes.list_minutes_of_year(session, year):
        records = [row for row in register.list_records(session, imported_minutes.case_id) if row.moved_in]
        case = imported_minutes.case
        marks = [build_confidentiality_mark(case)] if case.confidentiality_provision else []
        marks += [
            domain.MarkFacts(row.provision, f"Sekretessmarkerat av {row.authority} den {row.marked_on}.")
            for row in records
            if row.provision
        ]
        files = [file_queries.get_file_version(session, file.id) for row in records for file in row.files]
        yield Bundle(
            key=f"earlier case {imported_minutes.case_id}",
            title=f"{imported_minutes.body.name}, sammanträde {imported_minutes.held_on}",
            folder_name=f"{imported_minutes.body.name} inflyttat {imported_minutes.case_id}",
            body_name=imported_minutes.body.name,
            held_on=imported_minutes.held_on,
            case_number=imported_minutes.case.number,
            papers=tuple(_build_imported_paper(file, imported_minutes.held_on) for file in files),
            marks=tuple(marks),
        )


def _build_imported_paper(file: FileVersion, day: date) -> Paper:
    return Paper(
        key=f"earlier file {file.id}",
        kind=domain.RecordKind.EARLIER,
        title=file.document.title,
        decided_on=day,
        source=file,
        sealed=False,
        others=(CompanionFile(file, "original", "Filen som den importerades"),),
        created=file.created_at,
        sha256=file.sha256,
    )


def _build_meeting_bundle(session: Session, versions: list[MinutesVersion]) -> Bundle:
    """Build a meeting's bundle: its minutes, corrections and proofs of posting."""
    meeting = versions[0].meeting
    papers = [_build_minutes_paper(session, version) for version in versions]
    papers += _list_correction_papers(session, meeting.id)
    papers += [paper for version in versions for paper in _list_posting_proof_papers(session, version)]
    cases = queries.list_confidential_cases(session, meeting.id)
    grounds = (ground for version in versions for ground in secrecy.list_grounds(session, version))
    inherited = build_inherited_marks(grounds, {(case.__tablename__, case.id) for case in cases})
    return Bundle(
        key=f"meeting {meeting.id}",
        title=f"{meeting.body.name}, sammanträde {meeting.day.text}",
        folder_name=meeting.body.name + days.format_meeting_number(meeting.day),
        body_name=meeting.body.name,
        held_on=meeting.held_on,
        case_number=meeting.case.number,
        papers=tuple(papers),
        marks=(*map(build_confidentiality_mark, cases), *inherited),
    )


def _build_minutes_paper(session: Session, version: MinutesVersion) -> Paper:
    """Build the paper of whole minutes or of an immediately attested §."""
    frozen = version.file_version
    signed_file = find_attested_document(session, version.id)
    companions = [CompanionFile(frozen, "original", "Undertecknat original (Word)")]
    if signed_file is not None:
        companions.append(CompanionFile(signed_file, "med-underskrifter", "Med underskrifterna ifyllda (Word)"))
    document_data: dict[str, Any] = frozen.data or {}
    immediate = version.paragraph_id is not None
    kind_label = "Omedelbart justerad" if immediate else "Protokoll"
    day = version.meeting.day.text
    return Paper(
        key=f"minutes_version {version.id}",
        kind=domain.RecordKind.IMMEDIATE if immediate else domain.RecordKind.MINUTES,
        title=f"{kind_label} {day}, {document_data['paragrafspann']}",
        decided_on=version.meeting.held_on,
        source=signed_file or frozen,
        sealed=True,
        others=(*companions, *_list_signature_evidence(session, version.attestations)),
        created=version.frozen_at,
        agents=tuple(map(_build_signatory, version.signers)),
        acts=tuple(_list_signature_acts(version)),
        notes=tuple(_list_paragraph_headings(document_data)),
        e_signed=any(attestation.method is not AttestationMethod.ON_PAPER for attestation in version.attestations),
        sha256=version.sha256,
    )


def _build_signatory(signer: Signer) -> domain.AgentFacts:
    kind = "main_signatory" if signer.role is SignerRole.CHAIR else "other_signatory"
    return domain.AgentFacts(kind, signer.name, signer.title)


def _list_signature_acts(version: MinutesVersion) -> Iterator[domain.ActFacts]:
    agents = {signer.person_id: _build_signatory(signer) for signer in version.signers}
    for attestation in version.attestations:
        agent = agents[attestation.person_id]
        day = agent.kind.replace("signatory", "signature"), attestation.attested_on
        yield domain.ActFacts(describe_signature(attestation), "justering", (day,), (agent,))


def _list_paragraph_headings(document_data: dict[str, Any]) -> Iterator[str]:
    for row in document_data.get("paragrafer", ()):
        yield " ".join(filter(None, (row.get("nummer") or f"§ {row['tal']}", row["rubrik"])))


def _list_scanned_pages(pages: Iterable[FileVersion]) -> Iterator[CompanionFile]:
    for number, page in enumerate(pages, start=1):
        yield CompanionFile(page, f"skannad-sida-{number}", f"Undertecknad sida {number}, inskannad")


def _list_signature_evidence(session: Session, attestations: Sequence[Attestation]) -> Iterator[CompanionFile]:
    """Yield the scanned pages and external signature files, each once."""
    scan_ids = dict.fromkeys(attestation.scan_id for attestation in attestations if attestation.scan_id)
    scan_document_ids = [file_queries.get_file_version(session, file_id).document_id for file_id in scan_ids]
    # A wrong scan that has been replaced is kept too.
    yield from _list_scanned_pages(
        page for document_id in scan_document_ids for page in file_queries.list_versions(session, document_id)
    )
    evidence_ids = dict.fromkeys(attestation.evidence_id for attestation in attestations if attestation.evidence_id)
    for number, file_id in enumerate(evidence_ids, start=1):
        proof = file_queries.get_file_version(session, file_id)
        yield CompanionFile(proof, f"underskrift-{number}", f"Underskrift {number}, från en tjänst")


def _list_correction_papers(session: Session, meeting_id: int) -> Iterator[Paper]:
    for correction in corrections.list_meeting_corrections(session, meeting_id):
        file = file_queries.get_file_version(session, correction.file_version_id)
        day = correction.made_on
        scans = [file_queries.get_file_version(session, correction.scan_id)] if correction.scan_id else []
        yield Paper(
            key=f"correction {correction.id}",
            kind=domain.RecordKind.CORRECTION,
            title=f"Rättelse {correction.number}",
            decided_on=day,
            source=file,
            sealed=True,
            others=(CompanionFile(file, "original", "Undertecknat original (Word)"), *_list_scanned_pages(scans)),
            created=correction.made_at,
            agents=tuple(map(_parse_main_signatory, correction.made_by.split(", och "))),
            acts=(domain.ActFacts("Rättelsen undertecknad", "rättelse", (("main_signature", day),)),),
            notes=(f"Stod: {correction.was}", f"Ska stå: {correction.should_be}", f"Skäl: {correction.reason}"),
            corrects=f"minutes_version {correction.minutes_version_id}",
            e_signed=not scans,
            sha256=correction.sha256,
        )


def _list_posting_proof_papers(session: Session, version: MinutesVersion) -> Iterator[Paper]:
    period = notice_board.get_appeal_period(session, version.id)
    postings_by_file: dict[FileVersion, list[Posting]] = {}
    for posting in notice_board.list_version_postings(session, version.id):
        for file in filter(None, (posting.proof, posting.closing_proof)):
            postings_by_file.setdefault(file, []).append(posting)
    for file, postings in postings_by_file.items():
        yield Paper(
            key=f"posting {postings[0].id} file {file.id}",
            kind=domain.RecordKind.PROOF,
            title=file.document.title,
            decided_on=max(posting.posted_on for posting in postings),
            source=file,
            sealed=False,
            others=(CompanionFile(file, "original", "Beviset i original (Word)"),),
            created=file.created_at,
            acts=tuple(_build_posting_act(posting, period.last_day_up(posting.last_day)) for posting in postings),
        )


def _build_posting_act(posting: Posting, last_day: date | None) -> domain.ActFacts:
    if last_day is None or posting.broken_at:
        last_day = posting.last_day
    remarks = ["Anslaget visades inte hela tiden."] if posting.broken_at else []
    if not posting.reachable:
        remarks.append("Allmänheten nådde inte anslaget, så det räknas inte.")
    heading = f"Överklagandetid enligt anslaget på {posting.notice_board.name}"
    return domain.ActFacts(
        text=f"{heading}. {' '.join(remarks)}" if remarks else heading,
        kind="anslag",
        days=(("start", posting.posted_on), ("end", last_day)),
    )


ARCHIVAL = "arkivexemplar"


def build_package_facts(session: Session, year: int, bundles: Iterable[Bundle]) -> domain.PackageFacts:
    """Build the facts of a year's package; documents without a PDF go in ``missing``."""
    association = organisation.get_association(session)
    aggregations = [_build_aggregation(session, association.organisation_number, bundle) for bundle in bundles]
    missing = tuple(
        f"{record.title} saknar arkivexemplar"
        for aggregation in aggregations
        for record in aggregation.records
        if record.kind is not domain.RecordKind.EARLIER
        and not any(file.path.endswith(f"/{ARCHIVAL}.pdf") for file in record.files)
    )
    return domain.PackageFacts(
        name=domain.format_package_name(association.organisation_number, year, complete=not missing),
        year=year,
        association=association.name,
        organisation_number=association.organisation_number,
        made_at=clock.now(),
        aggregations=tuple(aggregations),
        missing=missing,
    )


def find_archival_pdf(session: Session, paper: Paper) -> FileVersion | None:
    """Find a paper's PDF/A, preferring the sealed one; None if not yet generated."""
    exports = [sealing.find_export(session, paper.source.id, sealed=sealed) for sealed in (True, False)]
    return next((export.file_version for export in exports if export and export.file_version), None)


def _build_aggregation(session: Session, organisation_number: str, bundle: Bundle) -> domain.AggregationFacts:
    folder = domain.format_meeting_folder(bundle.held_on, bundle.folder_name)
    records = []
    for number, paper in enumerate(bundle.papers, start=1):
        files = tuple(_list_paper_files(session, paper, f"{folder}/{number:02d}-{domain.slugify(paper.kind)}"))
        identifier = domain.compute_stable_uuid(organisation_number, paper.key)
        records.append(replace(paper, identifier=identifier, files=files))
    identifier = domain.compute_stable_uuid(organisation_number, bundle.key)
    return db.from_row(domain.AggregationFacts, bundle, identifier=identifier, folder=folder, records=tuple(records))


def _list_paper_files(session: Session, paper: Paper, folder: str) -> Iterator[domain.FileFacts]:
    """Yield a paper's archival PDF, if it exists, and then its companion files."""
    if pdf := find_archival_pdf(session, paper):
        seal = " med förbundets sigill" if (pdf.data or {}).get("sealed_by") else ""
        yield _build_file_facts(pdf, f"{folder}/{ARCHIVAL}", f"Arkivexemplar{seal} (PDF/A)")
    for companion in paper.others:
        yield _build_file_facts(companion.file, f"{folder}/{companion.name}", companion.words)


def _build_file_facts(file: FileVersion, path: str, description: str) -> domain.FileFacts:
    path += PurePath(file.filename).suffix.lower()
    return db.from_row(domain.FileFacts, file, path=path, words=description, created=file.created_at)
