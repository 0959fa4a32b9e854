"""What an attested § does to an application (rule DEC)."""

from sqlalchemy.orm import Session

from app.association.register.domain import DecisionRecorded
from app.funding.applications import services
from app.funding.applications.domain import ApplicationEvent, DecisionKind
from app.funding.applications.models import Application
from app.funding.rulings import queries
from app.funding.rulings.domain import OUTCOMES, Ruling, Stage
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.funding.rulings.services.proposals import write_ruling
from app.kernel.core import clock, money
from app.kernel.core.actor import Actor


def keep_paragraph(
    session: Session, application: Application, signed: DecisionRecorded, *, counts: bool
) -> RecordedDecision:
    """Record an attested § about the case; one that ``counts`` belongs to this round."""
    if kept := queries.recorded_by(session, signed.record_id):
        return kept
    paragraph = RecordedDecision(
        case_id=signed.case_id,
        record_id=signed.record_id,
        round=queries.current_round(session, application.id) if counts else None,
        meeting_on=signed.meeting_on,
        body_name=signed.body_name,
        paragraph_label=signed.paragraph_label,
        clauses=list(signed.clauses),
        recorded_at=clock.now(),
    )
    session.add(paragraph)
    session.flush()
    return paragraph


def apply_ruling(
    session: Session,
    actor: Actor | None,
    application: Application,
    ruling: Ruling,
    paragraph: RecordedDecision,
) -> None:
    """Store an attested §'s ruling as the current round's decision, and put it in effect."""
    stated = queries.decision(session, application.id)  # as releases 1 and 2 kept it beforehand
    version = stated.version_id if stated else 0
    row = write_ruling(session, actor, application, Stage.DECISION, ruling, version)
    _apply(session, actor, application, row, paragraph)


def _apply(
    session: Session,
    actor: Actor | None,
    application: Application,
    row: ApplicationDecision,
    paragraph: RecordedDecision,
) -> None:
    """Put an attested § in effect; this is the only path to an outcome (rule DEC)."""
    row.record_id, row.meeting_on = paragraph.record_id, paragraph.meeting_on
    session.flush()
    total = queries.ruling_of(row).total
    event = ApplicationEvent.DECIDE if row.kind in OUTCOMES else ApplicationEvent(row.kind)
    what = {
        DecisionKind.GRANT: f"bevilja {money.format_kronor(total) if total > 0 else 'ansökan'}",
        DecisionKind.GRANT_IN_PART: f"bevilja ansökan delvis, {money.format_kronor(total)}",
        DecisionKind.REJECT: "avslå ansökan",
        DecisionKind.REFER_BACK: "återremittera ärendet",
        DecisionKind.TABLE: "bordlägga ärendet",
    }[row.kind]
    where = f"{paragraph.paragraph_label} den {paragraph.meeting_on.isoformat()}"
    sentence = f"registrerade styrelsens beslut i {where}: {what}"
    with session.no_autoflush:  # state and outcome reach the database together
        if row.kind in OUTCOMES:
            application.outcome, application.granted_ore = OUTCOMES[row.kind], total
            application.paragraph_label = paragraph.paragraph_label
            application.ends_on = row.ends_on or application.ends_on
            application.decided_on = paragraph.meeting_on
            application.decision_record_id = paragraph.record_id
        services.advance(session, actor, application, event, sentence, paragraph_attested=True)
    if row.kind is DecisionKind.TABLE:
        _propose_again(session, application, row.round)


def _propose_again(session: Session, application: Application, earlier: int) -> None:
    """Copy a tabled case's proposal into its new round."""
    before = queries.ruling_row(session, application.id, Stage.PROPOSAL, earlier)
    if before is None:
        return
    proposed = queries.ruling_of(before)
    row = write_ruling(session, None, application, Stage.PROPOSAL, proposed, 0)
    row.written_at, row.written_by = before.written_at, before.written_by
