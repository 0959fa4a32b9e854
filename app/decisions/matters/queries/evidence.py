"""What the audit of decisions compares a ruling with: signatures, rättelser, annexes, other decisions."""

from collections.abc import Sequence
from datetime import date
from typing import Any, NamedTuple

from sqlalchemy import exists, or_, select
from sqlalchemy.orm import Session, selectinload

from app.association.organisation import queries as organisation
from app.association.register.domain.authority import CorrectorRole, Origin
from app.association.register.domain.rulings import MatterRuling, Verdict
from app.decisions.delegated.models import DelegatedDecision
from app.decisions.matters.models import EarlierDecision
from app.decisions.matters.queries import list_applied
from app.decisions.per_capsulam.domain import FormAnswer, MatterAnswer
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.documents.files.models import FileVersion
from app.meetings.agenda.models import Annex, Meeting
from app.meetings.corrections.models import Correction, CorrectionProposal
from app.meetings.minutes.models import MinutesVersion, Paragraph

_EARLIER_FILES = select(EarlierDecision.file_version_id)


def find_holding_version(session: Session, paragraph_id: int | None) -> MinutesVersion | None:
    """Return the frozen version that a § rests on: its own, or else that of the whole minutes."""
    statement = (
        select(MinutesVersion)
        .join(Paragraph, Paragraph.meeting_id == MinutesVersion.meeting_id)
        .where(Paragraph.id == paragraph_id, MinutesVersion.voided_at.is_(None))
        .where(or_(MinutesVersion.paragraph_id.is_(None), MinutesVersion.paragraph_id == Paragraph.id))
        .order_by(MinutesVersion.paragraph_id.is_(None))
    )
    return session.scalars(statement).first()


def is_locked_earlier(session: Session, paragraph_id: int | None) -> bool:
    """Tell whether 0.3.0 or an earlier release locked a §."""
    version = find_holding_version(session, paragraph_id)
    is_listed = exists().where(EarlierDecision.file_version_id == (version.file_version_id if version else 0))
    return session.scalar(select(is_listed)) is True


def is_corrected_earlier(session: Session, paragraph_id: int) -> bool:
    """Tell whether 0.3.0 or an earlier release stored a rättelse of a §."""
    is_listed = exists().where(Correction.paragraph_id == paragraph_id, Correction.file_version_id.in_(_EARLIER_FILES))
    return session.scalar(select(is_listed)) is True


def list_countersigned(session: Session, paragraph_id: int) -> list[MatterRuling]:
    """List the rulings of a §'s rättelser that both the chair and a justerare have signed."""
    made = select(CorrectionProposal).filter_by(paragraph_id=paragraph_id).where(CorrectionProposal.correction_id > 0)
    return [
        ruling
        for row in session.scalars(made)
        if {CorrectorRole.CHAIR, CorrectorRole.ATTESTER} <= {signature.role for signature in row.signatures}
        and (ruling := MatterRuling.from_json(row.ruling or None))
    ]


def has_minutes_with_rulings(session: Session, day: date) -> bool:
    """Tell whether the board's locked minutes of a day were written here, with stored decisions."""
    statement = (
        select(Paragraph.id)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .where(Meeting.body_id == organisation.get_board(session).id, Meeting.held_on == day)
        .where(Paragraph.draft.is_not(None), Paragraph.number.is_not(None))
    )
    return session.scalar(select(statement.exists())) is True


def is_overtaken(session: Session, case_id: int | None, paragraph_id: int | None) -> bool:
    """Tell whether the ruling that a § was signed with has been replaced by more than a rättelse."""
    rows = list_applied(session, case_id) if case_id else ()
    first = next((index for index, row in enumerate(rows) if row.paragraph_id == paragraph_id), None)
    later = rows[first + 1 :] if first is not None else ()
    return any(row.origin is not Origin.CORRECTION for row in later)


def find_replaced_ruling(session: Session, case_id: int | None, paragraph_id: int | None) -> MatterRuling | None:
    """Return the decision that was in effect when a §'s ruling took its place, if the matter had one."""
    rows = list_applied(session, case_id) if case_id else ()
    first = next((index for index, row in enumerate(rows) if row.paragraph_id == paragraph_id), None)
    if not first:
        return None
    earlier, later = (MatterRuling.from_json(row.content) for row in (rows[first - 1], rows[first]))
    if earlier is None or later is None or earlier.verdict.postpones or earlier.version != later.version:
        return None
    is_reopened = earlier.verdict is Verdict.REJECT and earlier.version  # a budget or a document
    return None if is_reopened else earlier


class CorrectedRuling(NamedTuple):
    """A ruling after its rättelser; ``before`` is None if the § was signed as text alone."""

    paragraph_id: int
    before: MatterRuling | None
    after: MatterRuling


def find_corrected_ruling(session: Session, case_id: int) -> CorrectedRuling | None:
    """Return what rättelser have made of a case's ruling, if one of them has the last word."""
    rows = list(list_applied(session, case_id))
    corrected = []
    while rows and rows[-1].origin is Origin.CORRECTION:
        corrected.append(rows.pop())
    after = MatterRuling.from_json(corrected[0].content) if corrected else None
    if after is None:
        return None
    is_same = bool(rows) and rows[-1].record_id == corrected[0].record_id
    before = MatterRuling.from_json(rows[-1].content) if is_same else None
    return CorrectedRuling(corrected[0].paragraph_id or 0, before, after)


def list_annex_data(session: Session, paragraph_id: int | None) -> list[dict[str, Any]]:
    """List what the generated annexes of a § were printed from."""
    statement = (
        select(FileVersion.data)
        .join(Annex, Annex.file_version_id == FileVersion.id)
        .join(Paragraph, Paragraph.agenda_item_id == Annex.agenda_item_id)
        .where(Paragraph.id == paragraph_id)
        .order_by(Annex.number)
    )
    return [data for data in session.scalars(statement) if data]


def list_delegated_wordings(session: Session, case_id: int) -> list[tuple[str, ...]]:
    """List the att-satser of each delegated or urgent decision in a case."""
    return [tuple(row) for row in session.scalars(select(DelegatedDecision.clauses).filter_by(case_id=case_id))]


def list_carried_per_capsulam(session: Session, case_id: int) -> list[MatterRuling]:
    """List the rulings that everybody has answered in that form, and that no majority opposed."""
    rulings = []
    for question in session.scalars(select(PerCapsulamDecision).filter_by(case_id=case_id)):
        votes = [answer.matter for answer in question.counted if answer.form is FormAnswer.YES]
        is_carried = len(votes) == len(question.holders) and 2 * votes.count(MatterAnswer.YES) >= len(votes) > 0
        if is_carried and (ruling := MatterRuling.from_json(question.ruling)):
            rulings.append(ruling)
    return rulings


def list_decided_per_capsulam(session: Session) -> Sequence[PerCapsulamDecision]:
    """List the questions per capsulam that were carried, with their answers."""
    answers = (selectinload(PerCapsulamDecision.voters), selectinload(PerCapsulamDecision.answers))
    return session.scalars(select(PerCapsulamDecision).filter_by(carried=True).options(*answers)).all()


class TextDecision(NamedTuple):
    """A decision between meetings that is only text."""

    case_id: int
    label: str
    decided_on: date
    clauses: Sequence[str]
    is_carried: bool = True


def list_text_decisions(session: Session) -> list[TextDecision]:
    """List the delegated and urgent decisions, and those per capsulam, that were never asked for a ruling."""
    delegated = session.scalars(select(DelegatedDecision).where(DelegatedDecision.file_version_id.in_(_EARLIER_FILES)))
    asked = session.scalars(select(PerCapsulamDecision).filter_by(leaves_matter=False))
    return [
        *(TextDecision(row.case_id, row.label, row.decided_on, row.clauses) for row in delegated),
        *(
            TextDecision(row.case_id, row.label, row.decided_on, row.clauses, bool(row.carried))
            for row in asked
            if row.case_id and row.decided_on and row.ruling is None
        ),
    ]
