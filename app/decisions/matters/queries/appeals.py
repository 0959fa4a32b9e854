"""Queries about appeals against decisions, and about whether a decision may be carried out.

A ``Doubt`` is a reason why a decision may not stand: an appeal, a stay, an annulment, a pending rättelse or an open
audit finding. A remedy is the matter that goes back to the board after a court has annulled its decision.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from sqlalchemy import ColumnElement, SQLColumnExpression, exists, func, select
from sqlalchemy.orm import Session, aliased

from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.authority import Origin
from app.association.register.models import RecordFile
from app.decisions.delegated.models import DelegatedDecision
from app.decisions.matters.domain import QUORUM_INVARIANT, AppealOutcome, Doubt, DoubtKind, FindingKind, classify_appeal
from app.decisions.matters.models import Appeal, DecisionFinding, SignedRuling
from app.decisions.matters.queries import findings, list_applied, shared_paragraphs
from app.decisions.matters.queries.between_meetings import map_corrections
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, prepared
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.models import AgendaItem, Meeting, WaitingMatter
from app.meetings.corrections.models import CorrectionProposal
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import ATTESTED, format_label
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries.draft_rows import find_day_of_paragraph


class Appealable(NamedTuple):
    """A decision that can be appealed. ``key`` is the id of its §, or of its record if it was made between meetings."""

    key: int
    label: str
    heading: str
    decided_on: date
    body_id: int
    case_id: int | None
    record_id: int | None
    paragraph_id: int | None = None


def list_signed_paragraphs(session: Session, meeting: Meeting) -> list[Appealable]:
    """List a meeting's fully signed §§: all of them once the minutes are attested, else those attested immediately."""
    statement = select(Paragraph).filter_by(meeting_id=meeting.id).where(Paragraph.number.is_not(None))
    if meeting.state not in ATTESTED:
        versions = minutes.list_immediate_versions(session, meeting.id)
        statement = statement.where(Paragraph.number.in_([row.paragraph_number for row in versions if not row.waiting]))
    year = meeting.held_on.year
    pattern = settings_queries.get_charter(session).get_paragraph_pattern(meeting.body_id, year)
    return [
        Appealable(
            row.id,
            format_label(pattern, row.number or 0, year),
            row.heading,
            find_day_of_paragraph(session, meeting, row),
            meeting.body_id,
            row.case_id,
            row.record_id,
            row.id,
        )
        for row in session.scalars(statement.order_by(Paragraph.number)).all()
    ]


def list_decisions_between_meetings(session: Session, case_id: int) -> list[Appealable]:
    """List a case's delegated and urgent decisions, and those made per capsulam."""
    delegated = session.scalars(select(DelegatedDecision).filter_by(case_id=case_id)).all()
    corrections = map_corrections(session, delegated)
    rows: list[DelegatedDecision | PerCapsulamDecision] = [
        *delegated,
        *session.scalars(select(PerCapsulamDecision).filter_by(case_id=case_id)),
    ]
    decisions = []
    for row in rows:
        # The decision's own record is the first that has its file.
        first_record = select(func.min(RecordFile.record_id)).filter_by(file_version_id=row.file_version_id)
        if row.decided_on and (record_id := session.scalar(first_record)):
            correction = corrections.get(row.id) if row in delegated else None
            heading = f"{row.heading} (ersatt av {correction.label})" if correction else row.heading
            decisions.append(Appealable(record_id, row.label, heading, row.decided_on, row.body_id, case_id, record_id))
    return sorted(decisions, key=lambda decision: decision.key)


def get_appeal(session: Session, appeal_id: int) -> Appeal:
    return db.or_404(session.get(Appeal, appeal_id))


def _list_appeals(session: Session, *conditions: ColumnElement[bool]) -> Sequence[Appeal]:
    return session.scalars(select(Appeal).where(*conditions).order_by(Appeal.id)).all()


def list_meeting_appeals(session: Session, meeting_id: int) -> Sequence[Appeal]:
    return _list_appeals(session, Appeal.paragraph_id.in_(select(Paragraph.id).filter_by(meeting_id=meeting_id)))


def list_case_appeals(session: Session, case_id: int) -> Sequence[Appeal]:
    return _list_appeals(session, _concerns(case_id))


def _concerns(case_id: SQLColumnExpression[int | None] | int) -> ColumnElement[bool]:
    return (Appeal.case_id == case_id) | shared_paragraphs.is_carried_out_in(Appeal.paragraph_id, case_id)


def list_concerned_case_ids(session: Session, appeal: Appeal) -> list[int]:
    """List the appealed decision's own case, and those that were opened from its §."""
    return [*filter(None, [appeal.case_id]), *shared_paragraphs.list_case_ids(session, appeal.paragraph_id)]


# A ``SignedRuling`` without content only says that its § does not decide the matter.
_IS_APPLIED_RULING = (
    (SignedRuling.case_id == Appeal.case_id) & SignedRuling.content.is_not(None) & SignedRuling.applied_at.is_not(None)
)
_IS_AGAINST_RULING = exists().where(_IS_APPLIED_RULING, SignedRuling.record_id == Appeal.record_id)
# The case has a ruling later than the appealed decision. If that decision was made between meetings (it has no §), a
# later delegated or urgent decision only corrects it, and does not count.
_IS_DECIDED_ANEW = exists().where(
    _IS_APPLIED_RULING,
    SignedRuling.record_id > Appeal.record_id,
    Appeal.paragraph_id.is_not(None) | SignedRuling.origin.not_in([Origin.DELEGATED, Origin.URGENT]),
)
_IS_ANNULLED = Appeal.outcome == AppealOutcome.ANNULLED


def _stands_annulled(case_id: int | None) -> ColumnElement[bool]:
    """Build the condition that the decision is annulled, and that this one of its cases has had no ruling since."""
    in_own_case = Appeal.case_id.is_not_distinct_from(case_id) & ~_IS_DECIDED_ANEW
    # A case that was opened from the § began with it, so a ruling from anywhere else is a later one.
    has_other_ruling = exists().where(
        SignedRuling.case_id == case_id,
        SignedRuling.content.is_not(None),
        SignedRuling.applied_at.is_not(None),
        ~shared_paragraphs.IS_SHARED,
    )
    return _IS_ANNULLED & (
        in_own_case | (shared_paragraphs.is_carried_out_in(Appeal.paragraph_id, case_id or 0) & ~has_other_ruling)
    )


def has_appeals(case_id: SQLColumnExpression[int | None]) -> ColumnElement[bool]:
    return exists().where(_concerns(case_id))


def has_meeting_appeals(meeting_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Build an EXISTS column to add to another query, so that a meeting without appeals needs no extra query."""
    appealed = aliased(Paragraph)
    return exists().where(Appeal.paragraph_id == appealed.id, appealed.meeting_id == meeting_id)


def is_record_annulled(session: Session, record_id: int) -> bool:
    """Tell whether a court has annulled this very decision, whatever has been decided since."""
    return bool(_list_appeals(session, _is_against(record_id), _IS_ANNULLED))


def _is_against(record_id: int) -> ColumnElement[bool]:
    paragraph_ids = select(Paragraph.id).where(shared_paragraphs.holds_record(record_id))
    return (Appeal.record_id == record_id) | Appeal.paragraph_id.in_(paragraph_ids)


def list_court_doubts(session: Session, case_id: int, record_id: int) -> list[Doubt]:
    """List the doubts that appeals cast on the ruling in effect (from ``record_id``), the most serious first.

    An appeal against an earlier ruling in the case counts too, while it is open or its annulment still stands.
    """
    is_against_own = (Appeal.case_id == case_id) & _IS_AGAINST_RULING
    is_against_ruling = is_against_own | shared_paragraphs.is_carried_out_in(Appeal.paragraph_id, case_id)
    is_inherited = is_against_ruling & (~_IS_ANNULLED | _stands_annulled(case_id))
    return _describe_appeals(_list_appeals(session, _is_against(record_id) | is_inherited))


def is_ruling_annulled(session: Session, case_id: int, record_id: int) -> bool:
    return any(doubt.is_annulment for doubt in list_court_doubts(session, case_id, record_id))


def has_annulled_decision(session: Session, case_id: int) -> bool:
    """Tell whether a decision in the case is annulled, and the matter has had no ruling since."""
    return bool(_list_appeals(session, _stands_annulled(case_id)))


def has_decision_between_meetings(session: Session, case_id: int) -> bool:
    """Return whether a case has a delegated decision or a question per capsulam."""
    has_delegated = exists().where(DelegatedDecision.case_id == case_id)
    has_per_capsulam = exists().where(PerCapsulamDecision.case_id == case_id)
    return bool(session.scalar(select(has_delegated | has_per_capsulam)))


def list_awaiting_remedy(session: Session) -> list[Appeal]:
    """List the final annulments that the office has yet to bring to the board (13 kap. 15 § kommunallagen)."""
    appeals = _list_appeals(session, _IS_ANNULLED, Appeal.final_on.is_not(None), Appeal.remedied_on.is_(None))
    return [appeal for appeal in appeals if list_cases_to_remedy(session, appeal)]


def list_cases_to_remedy(session: Session, appeal: Appeal) -> list[int | None]:
    """List the cases of an annulled decision that are not back before the board. None stands for a § without any."""
    case_ids: list[int | None] = [*list_concerned_case_ids(session, appeal)] or [None]
    return [
        case_id
        for case_id in case_ids
        if _list_appeals(session, Appeal.id == appeal.id, _stands_annulled(case_id))
        and not (_is_before_board(session, appeal) if case_id == appeal.case_id else _is_taken_up(session, case_id))
    ]


def list_shared_remedies(session: Session, appeal: Appeal) -> list[WaitingMatter]:
    """List the remedies that wait in the cases which were opened from the annulled §."""
    in_shared_case = WaitingMatter.case_id.in_(shared_paragraphs.list_case_ids(session, appeal.paragraph_id))
    statement = select(WaitingMatter).where(in_shared_case, WaitingMatter.paragraph_id == appeal.paragraph_id)
    return [matter for matter in session.scalars(statement) if matter.waits]


def find_open_remedy(session: Session, appeal: Appeal) -> WaitingMatter | None:
    """Return the matter that was queued for an annulment, while it waits or is on an agenda that can be changed."""
    matter = session.get(WaitingMatter, appeal.waiting_matter_id) if appeal.waiting_matter_id else None
    if matter is None or matter.dropped_at:
        return None
    is_open = matter.waits or session.get_one(AgendaItem, matter.agenda_item_id).meeting.state in AGENDA_OPEN
    return matter if is_open else None


def _is_before_board(session: Session, appeal: Appeal) -> bool:
    """Return whether the annulled decision has been brought back: it waits for a meeting or is on an agenda.

    If the decision had no ruling, it is enough that the board has since handled the remedy. Otherwise the annulment
    stands until there is a new ruling.
    """
    remedy = session.get(WaitingMatter, appeal.waiting_matter_id) if appeal.waiting_matter_id else None
    has_ruling = session.scalar(
        select(exists().where(SignedRuling.record_id == (appeal.record_id or 0), SignedRuling.content.is_not(None)))
    )
    if remedy and (remedy.waits or (remedy.dropped_at is None and not has_ruling)):
        return True
    return _is_taken_up(session, appeal.case_id)


def _is_taken_up(session: Session, case_id: int | None) -> bool:
    if case_id is None:
        return False
    in_case = select(WaitingMatter).filter_by(case_id=case_id, kind=ItemKind.DECISION)
    is_waiting = any(matter.waits for matter in session.scalars(in_case))
    return is_waiting or bool(minutes.list_open_treatments(session, case_id))


def may_have_doubts(session: Session) -> bool:
    """Return whether any of the three sources of ``list_decision_doubts`` has a row, in any case.

    Without this check, a page that lists applications would run several statements for each of them.
    """
    return memo.memoize(
        session, "may have doubts", lambda: bool(db.fetch_rows(session, _select_may_have_doubts()).scalar())
    )


@prepared
def _select_may_have_doubts() -> Statement:
    has_finding = exists().where(findings.IS_OPEN)
    has_waiting_correction = exists().where(CorrectionProposal.closed_at.is_(None))
    return select(has_finding | has_waiting_correction | select(Appeal.id).exists())


def list_decision_doubts(session: Session, case_id: int, record_id: int | None, reference: str) -> list[Doubt]:
    """List the doubts about the decision in effect in a case, the most serious first.

    ``record_id`` is the decision's record, by default that of the case's last ruling. ``reference`` names the decision
    in messages.
    """
    if record_id is None:
        applied = (row for row in reversed(list_applied(session, case_id)) if row.content)
        record_id = next((row.record_id for row in applied), None)
    doubts = [*_find_open_findings(session, case_id)]
    if record_id is not None:
        doubts += _find_waiting_corrections(session, record_id, reference)
        doubts += list_court_doubts(session, case_id, record_id)
    return _sort_by_gravity(doubts)


def find_court_hold(session: Session, case_id: int | None) -> Doubt | None:
    """Return the annulment or stay that stops the case's decision from being carried out, if there is one."""
    doubts = list_decision_doubts(session, case_id, None, "") if case_id else []
    return next((doubt for doubt in doubts if doubt.is_from_court and doubt.holds), None)  # a mere appeal stops nothing


def _sort_by_gravity(doubts: Iterable[Doubt]) -> list[Doubt]:
    return sorted(doubts, key=lambda doubt: list(DoubtKind).index(doubt.kind))


def _find_open_findings(session: Session, case_id: int) -> Iterator[Doubt]:
    """Yield a doubt for the case's first open audit finding. Findings about an uppdrag do not count.

    Of the findings about a § that the case was opened from, only a missing quorum concerns all of its att-satser.
    """
    is_about_case = (DecisionFinding.case_id == case_id) & (DecisionFinding.kind != FindingKind.ASSIGNMENT)
    is_about_paragraph = shared_paragraphs.is_carried_out_in(DecisionFinding.paragraph_id, case_id)
    lacks_quorum = is_about_paragraph & (DecisionFinding.invariant == QUORUM_INVARIANT)
    statement = select(DecisionFinding.key).where(findings.IS_OPEN, is_about_case | lacks_quorum)
    if key := session.scalar(statement.order_by(DecisionFinding.id).limit(1)):
        yield Doubt(DoubtKind.FINDING, "", "findings.review", {"key": key})


def _find_waiting_corrections(session: Session, record_id: int, reference: str) -> Iterator[Doubt]:
    statement = (
        select(Meeting.day, Paragraph.number)
        .join(Paragraph, Paragraph.meeting_id == Meeting.id)
        .join(CorrectionProposal, CorrectionProposal.paragraph_id == Paragraph.id)
        .where(shared_paragraphs.holds_record(record_id), CorrectionProposal.closed_at.is_(None))
        .where(CorrectionProposal.first_page.is_(None))  # not a rättelse of attendance, place or time
    )
    for day, number in session.execute(statement):
        yield Doubt(DoubtKind.CORRECTION, reference, "correction.waiting", {"day": day, "number": number})


def describe_appeal(appeal: Appeal) -> Doubt | None:
    """Return the doubt that an appeal casts; None once it is finally rejected or withdrawn."""
    kind = classify_appeal(appeal.course)
    return Doubt(kind, appeal.reference, "appeals.show", {"appeal_id": appeal.id}) if kind else None


def _describe_appeals(appeals: Iterable[Appeal]) -> list[Doubt]:
    return _sort_by_gravity(filter(None, map(describe_appeal, appeals)))


def map_public_doubts(session: Session, meeting_ids: Collection[int]) -> dict[tuple[int, str], Doubt]:
    """Map (meeting id, § label) to the most serious doubt from appeals, for the pages that show §§ to the public."""
    if not meeting_ids:
        return {}
    statement = (
        select(Appeal, Paragraph.meeting_id)
        .join(Paragraph, Paragraph.id == Appeal.paragraph_id)
        .where(Paragraph.meeting_id.in_(meeting_ids))
    )
    appeals_by_paragraph: dict[tuple[int, str], list[Appeal]] = {}
    for appeal, meeting_id in session.execute(statement):
        appeals_by_paragraph.setdefault((meeting_id, appeal.label), []).append(appeal)
    doubts_by_paragraph = {key: _describe_appeals(appeals) for key, appeals in appeals_by_paragraph.items()}
    return {key: replace(doubts[0], reference="") for key, doubts in doubts_by_paragraph.items() if doubts}
