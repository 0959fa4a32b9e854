"""The office's changes to governing documents (styrdokument).

A new version is either proposed to the board, whose signed § then puts it into effect (see ``matter``), or registered
directly, if it was decided by the members or outside Klubba.

A ``treatment`` is an open agenda item or an unsigned § in the document's case. It has a ``ruling`` if it is about the
proposed version, and none if it is about something else, such as a review.
"""

from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy.orm import Session

from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.association.register.services.readers import Exposure, Rows
from app.decisions.governing import domain, queries
from app.decisions.governing.domain import GoverningKind
from app.decisions.governing.models import GoverningDocument, GoverningVersion
from app.decisions.governing.services import adopted_wording
from app.decisions.governing.services.matter import GoverningMatter, record_audit
from app.decisions.matters.queries import list_signed
from app.decisions.matters.services import list_deciding
from app.decisions.own_duties import services as own_duties
from app.decisions.own_duties.queries import list_for_case
from app.documents.files import services as files
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import secrecy
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.minutes.queries import list_open_treatments

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


class Upload(NamedTuple):
    filename: str
    content: bytes


@dataclass(frozen=True, slots=True)
class DocumentFacts:
    name: str
    kind: GoverningKind
    is_public: bool = False
    repealed_on: date | None = None
    repeal_reference: str = ""


@dataclass(frozen=True, slots=True)
class DecidedVersion:
    """A version that was decided without a proposal here, as the office enters it."""

    file: Upload | None = None
    reference: str = ""
    decided_on: date | None = None
    applies_from: date | None = None  # by default the day of the decision


def add_document(
    session: Session, *, actor: Actor, facts: DocumentFacts, decided: DecidedVersion, review_on: date | None = None
) -> GoverningDocument:
    """Add a document with a case of its own. One that is yet to be adopted has no version."""
    case = register_cases.open_case(session, actor=actor, heading=facts.name)
    document = GoverningDocument(name=facts.name, kind=facts.kind, is_public=facts.is_public, case=case)
    session.add(document)
    record_audit(session, actor, document, "added", "lade till styrdokumentet")
    if decided != DecidedVersion():  # some field about the decision was filled in
        register_version(session, actor=actor, document=document, decided=decided)
    if review_on:
        own_duties.check_due_day(review_on, "review_on")
        review = own_duties.DutyFacts(f"Översyn av {facts.name}", review_on)
        own_duties.add_duty(session, actor=actor, facts=review, case_id=case.id)
    return document


def edit_document(session: Session, *, actor: Actor, document: GoverningDocument, facts: DocumentFacts) -> None:
    GoverningMatter(session, document).lock()
    # The board can adopt neither a repealed document nor the förbundsordning (CHARTER), which the members adopt.
    if document.proposed_file and (facts.repealed_on or facts.kind is GoverningKind.CHARTER):
        raise DomainError("governing.proposed")
    if facts.kind is GoverningKind.CHARTER and any(version.record_id for version in document.versions):
        raise DomainError("governing.by_members", field="kind")
    if facts.repealed_on and not facts.repeal_reference:
        raise DomainError("governing.no_reference", field="repeal_reference")
    if facts.repealed_on != document.repealed_on:
        _end_or_resume_reviews(session, actor, document, facts.repealed_on)
    document.name = facts.name
    document.kind = facts.kind
    document.is_public = facts.is_public
    document.repealed_on = facts.repealed_on
    document.repeal_reference = facts.repeal_reference
    repeal = f", upphävt från {facts.repealed_on}" if facts.repealed_on else ""
    sentence = f"ändrade uppgifterna: {'publikt' if facts.is_public else 'inte publikt'}{repeal}"
    record_audit(session, actor, document, "changed", sentence)


def _end_or_resume_reviews(
    session: Session, actor: Actor, document: GoverningDocument, repealed_on: date | None
) -> None:
    """End the document's review duties when it is repealed, or resume those that ended with a repeal that is undone."""
    wording_check_ids = {version.wording_check_id for version in document.versions}
    for duty in list_for_case(session, document.case_id):
        # ``document.repealed_on`` is still the old value, so a duty that was ended for another reason is skipped.
        if duty.ended_on == document.repealed_on and duty.id not in wording_check_ids:
            own_duties.set_ended(session, actor=actor, duty=duty, is_ended=repealed_on is not None, day=repealed_on)


def _require_day(day: date | None, field: str) -> date:
    if day is None or not domain.FIRST_YEAR <= day.year <= domain.LAST_YEAR:
        raise DomainError("governing.day", field=field)
    return day


def _register_file(
    session: Session,
    actor: Actor,
    document: GoverningDocument,
    upload: Upload,
    description: str,
    after: FileVersion | None = None,
) -> FileVersion:
    file = files.store(
        session,
        actor=actor,
        kind="bilaga",
        title=document.name,
        filename=upload.filename,
        media_type=files.validate_upload(*upload),
        content=upload.content,
        after=after,
    )
    content = f"{document.name}, {description}"
    register_records.register_record(
        session, actor=actor, case_id=document.case_id, content=content, file_version_ids=[file.id]
    )
    return file


def register_version(session: Session, *, actor: Actor, document: GoverningDocument, decided: DecidedVersion) -> None:
    """Register a version decided by the members or outside Klubba. Refused for a day when the board ruled on it."""
    GoverningMatter(session, document).lock()
    if decided.file is None:
        raise DomainError("governing.no_file", field="file")
    if not decided.reference:
        raise DomainError("governing.no_reference", field="reference")
    decided_on = _require_day(decided.decided_on, "decided_on")
    first_day = _require_day(decided.applies_from or decided_on, "applies_from")
    if decided_on > clock.today():
        raise DomainError("governing.future", field="decided_on")
    ruled_days = [signed.meeting_on for signed in list_signed(session, document.case_id) if signed.ruling]
    if decided_on in [document.meeting_on, *ruled_days]:
        raise DomainError("governing.in_minutes", field="decided_on")
    # A pending proposal builds on the latest version, so only older ones may be added, or a first one.
    latest_decided_on = max((version.decided_on for version in document.versions), default=date.max)
    if document.proposed_file and decided_on >= latest_decided_on:
        raise DomainError("governing.proposed")
    file = _register_file(session, actor, document, decided.file, f"gäller från {first_day}")
    document.versions.append(
        GoverningVersion(file=file, applies_from=first_day, decided_on=decided_on, reference=decided.reference)
    )
    record_audit(session, actor, document, "registered", f"registrerade en version som gäller från {first_day}")


def correct_file(
    session: Session, *, actor: Actor, document: GoverningDocument, version: GoverningVersion, file: Upload
) -> None:
    """Replace the file of a version that the office registered. The earlier file stays in the register.

    A version that a § adopted is kept, and the file with the board's amendments becomes a new one from the same §.
    """
    if version.record_id is None:
        version.file = _register_file(session, actor, document, file, f"rättad, gäller från {version.applies_from}")
    else:
        stored = _register_file(session, actor, document, file, f"med ändringarna i {version.paragraph_label}")
        names = ("applies_from", "decided_on", "record_id", "paragraph_label")
        decision = {name: getattr(version, name) for name in names}
        document.versions.append(GoverningVersion(file=stored, is_correction=True, **decision))
    sentence = f"laddade upp en rättad fil för versionen från {version.applies_from}"
    record_audit(session, actor, document, "corrected", sentence)
    adopted_wording.follow_correction(session, actor, document, version)


def remove_version(session: Session, *, actor: Actor, document: GoverningDocument, version: GoverningVersion) -> None:
    """Remove a version or a corrected file that the office added by mistake. The file stays in the register."""
    if version.record_id and not version.is_correction:
        raise DomainError("governing.adopted")
    sentence = f"tog bort en felregistrerad version från {version.applies_from}"
    record_audit(session, actor, document, "removed", sentence, file_version_id=version.file_version_id)
    document.versions.remove(version)
    adopted_wording.follow_correction(session, actor, document, version)


def _lock_for_proposal(session: Session, document: GoverningDocument) -> GoverningMatter:
    """Lock the document, unless the board has begun to decide on the proposal or has signed a § about it."""
    matter = GoverningMatter(session, document)
    matter.lock()
    has_begun = any(
        treatment.ruling and treatment.meeting.state not in AGENDA_OPEN for treatment in list_deciding(matter)
    )
    if has_begun or document.awaiting_record_id:
        raise DomainError("matter.meeting_begun")
    return matter


def propose_version(
    session: Session,
    *,
    actor: Actor,
    document: GoverningDocument,
    file: Upload | None,
    applies_from: date,
    meeting_id: int,
) -> None:
    """Propose a version, or replace the proposal. Without a meeting it waits for one."""
    matter = _lock_for_proposal(session, document)
    if document.kind is GoverningKind.CHARTER:
        raise DomainError("governing.by_members")
    if document.repealed_on:
        raise DomainError("governing.repealed")
    document.proposed_from = _require_day(applies_from, "applies_from")
    if file:
        document.proposed_file = _register_file(session, actor, document, file, "förslag", document.proposed_file)
    elif document.proposed_file is None:
        raise DomainError("governing.no_proposal", field="file")
    record_audit(session, actor, document, "proposed", f"föreslog en version från {applies_from}")
    if meeting_id:
        matter.place(actor, meeting_id)
    else:
        _take_off_agenda(session, actor, document)


def follow_replaced_proposal(session: Session, actor: Actor | None, case_id: int) -> None:
    """When a cancelled meeting is reinstated, update its agenda item if the proposal was replaced in the meantime."""
    document = queries.find_by_case(session, case_id)
    if actor is None or document is None or document.proposed_file is None:
        return
    matter = GoverningMatter(session, document)
    for treatment in list_open_treatments(session, case_id):
        if treatment.ruling and not treatment.paragraph:
            matter.update_agenda_item(actor, treatment.meeting.id, treatment.ruling)


def withdraw_proposal(session: Session, *, actor: Actor, document: GoverningDocument) -> None:
    if _lock_for_proposal(session, document).is_undecided:
        _take_off_agenda(session, actor, document)
        document.proposed_file = document.proposed_from = None
        record_audit(session, actor, document, "withdrawn", "återtog förslaget")


def _take_off_agenda(session: Session, actor: Actor, document: GoverningDocument) -> None:
    """Remove the proposal's item. Other items in the case, such as a review, stay."""
    treatments = list_open_treatments(session, document.case_id)
    proposal_meeting_ids = {treatment.meeting.id for treatment in treatments if treatment.ruling}
    other_ids = {treatment.meeting.id for treatment in treatments} - proposal_meeting_ids
    agenda_services.take_case_off_agenda(session, actor, document.case_id, keep_meeting_ids=other_ids)
    document.meeting_on = None


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List the governing documents through which people outside the office can read any of the files in ``rows``."""
    has_file = GoverningDocument.versions.any(GoverningVersion.file_version_id.in_(rows.get(secrecy.FILES, ())))
    readable = queries.list_versions(session, None, queries.list_documents(session, None, has_file))
    return [
        Exposure(
            f"Styrdokument: {document.name}",
            f"Läses av alla {'på webben' if document.is_public else 'med ett uppdrag'}. En markering döljer det.",
            endpoint="governing.show",
            url_values={"document_id": document.id},
        )
        for document in dict.fromkeys(row.document for row in readable if row.is_readable)
    ]
