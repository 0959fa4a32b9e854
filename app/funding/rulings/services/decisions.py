"""What an attested §, or a decision between meetings, does to an application (rule DEC)."""

from sqlalchemy.orm import Session

from app.association.register.domain.matters import DecisionRecorded
from app.funding.applications import services
from app.funding.applications.domain.states import ApplicationEvent, DecisionKind
from app.funding.applications.models import Application
from app.funding.rulings import queries
from app.funding.rulings.domain.ruling import OUTCOMES, Ruling, Stage
from app.funding.rulings.models import RecordedDecision
from app.funding.rulings.services.proposals import write_ruling
from app.kernel.core import clock, money
from app.kernel.core.actor import Actor


def record_paragraph(
    session: Session, application: Application, signed: DecisionRecorded, *, settles_application: bool
) -> RecordedDecision:
    """Record an attested § about the case, once. Only one that settles the application belongs to the current round."""
    if existing := queries.find_recorded_decision(session, signed.record_id):
        return existing
    paragraph = RecordedDecision(
        case_id=signed.case_id,
        record_id=signed.record_id,
        round=queries.get_current_round(session, application.id) if settles_application else None,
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
    logged_as: str = "styrelsens beslut",
) -> None:
    """Store an attested §'s ruling as the current round's decision, and put it in effect.

    This is the only path to an outcome (rule DEC).
    """
    stated = queries.find_decision(session, application.id)  # as 0.1.0 and 0.2.0 kept it beforehand
    version = stated.version_id if stated else 0
    decision = write_ruling(session, actor, application, Stage.DECISION, ruling, version)
    decision.record_id, decision.meeting_on = paragraph.record_id, paragraph.meeting_on
    session.flush()
    total = queries.read_ruling(decision).total
    event = ApplicationEvent.DECIDE if decision.kind in OUTCOMES else ApplicationEvent(decision.kind)
    verdict_text = {
        DecisionKind.GRANT: f"bevilja {money.format_kronor(total) if total > 0 else application.noun}",
        DecisionKind.GRANT_IN_PART: f"bevilja {application.noun} delvis, {money.format_kronor(total)}",
        DecisionKind.REJECT: f"avslå {application.noun}",
        DecisionKind.REFER_BACK: "återremittera ärendet",
        DecisionKind.TABLE: "bordlägga ärendet",
    }[decision.kind]
    reference = f"{paragraph.paragraph_label} den {paragraph.meeting_on.isoformat()}"
    log_text = f"registrerade {logged_as} i {reference}: {verdict_text}"
    with session.no_autoflush:  # state and outcome reach the database together
        if decision.kind in OUTCOMES:
            application.outcome, application.granted_ore = OUTCOMES[decision.kind], total
            application.paragraph_label = paragraph.paragraph_label
            application.ends_on = decision.ends_on or application.ends_on
            application.decided_on = paragraph.meeting_on
            application.decision_record_id = paragraph.record_id
        services.advance_application(session, actor, application, event, log_text, paragraph_attested=True)
    if decision.kind is DecisionKind.REJECT and application.is_board_initiated:  # nobody waits for an answer
        services.advance_application(session, actor, application, ApplicationEvent.CLOSE, "avslutade ärendet")
    if decision.kind is DecisionKind.TABLE:
        _propose_again(session, application, decision.round)


def _propose_again(session: Session, application: Application, earlier_round: int) -> None:
    """Copy a tabled case's proposal into its new round."""
    earlier_proposal = queries.find_ruling_row(session, application.id, Stage.PROPOSAL, earlier_round)
    if earlier_proposal is None:
        return
    proposed = queries.read_ruling(earlier_proposal)
    new_proposal = write_ruling(session, None, application, Stage.PROPOSAL, proposed, 0)
    new_proposal.written_at, new_proposal.written_by = (earlier_proposal.written_at, earlier_proposal.written_by)
