"""What the board decided: stated in the meeting, in effect when the § is attested (rule DEC)."""

from collections.abc import Sequence
from dataclasses import dataclass

from sqlalchemy.orm import Session

from app.association.register.domain import DecisionRecorded
from app.funding.applications import domain, notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import ApplicationEvent, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.rulings import queries
from app.funding.rulings.domain import OUTCOMES, Ruling, Stage, same_words
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.funding.rulings.services.proposals import checked, composed, write_ruling
from app.kernel.core import clock, money
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.minutes import services as minutes_services


@dataclass(frozen=True, slots=True)
class Stated:
    """A decision that was stated: in how many open §§ it was written, and whether it holds now."""

    decision: ApplicationDecision
    worded: int
    applied: bool


def state_decision(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    version: int,
    wanted: Ruling,
    ground: str = "",
) -> Stated:
    """Write what the board decided, and put its att-satser into the open minutes.

    The application's state changes only when the § is attested (rule DEC): when that has happened
    already, at once, since the office has then read the § that it states. That is final,
    so a decision in other words than the § needs a ``ground``, which stands in the log.

    Raises:
        DomainError: ``board.not_on_agenda``; on the field that is wrong (rules PART, A5, F3, F4);
            ``board.other_words`` on ``ground``.
        EditConflict: when somebody else stated another decision since ``version``.
    """
    application = application_queries.application(session, application_id)
    if application.state is not ApplicationState.ON_AGENDA:
        raise DomainError("board.not_on_agenda")

    ruling = checked(session, application, wanted)
    attested = queries.waiting_paragraph(session, application)
    texts = composed(session, application, ruling)
    sentence = "angav vad styrelsen beslutade"
    if attested is not None and not same_words(attested.clauses, texts):
        if not ground:
            raise DomainError("board.other_words", field="ground")
        place = notifications.letter_place(application)
        services.refuse_personal_numbers(session, place, services.IN_DECISION, ground=ground)
        sentence += f", med andra ord än {attested.paragraph_label}: {ground}"
    before = queries.decision(session, application.id) or queries.proposal(session, application.id)
    earlier = composed(session, application, queries.ruling_of(before)) if before else ()
    row = write_ruling(session, actor, application, Stage.DECISION, ruling, version)
    services.note(session, actor, application, "decision_stated", sentence, clauses=list(texts))
    if attested is not None:
        _apply(session, actor, application, row, attested)
        return Stated(row, 0, applied=True)
    case_id = application_queries.case_id_of(application)
    worded = minutes_services.write_case_decision(session, actor, case_id, texts, earlier)
    return Stated(row, worded, applied=False)


def record(session: Session, _actor: Actor | None, came: DecisionRecorded) -> None:
    """Keep the § that came back to its case, and apply the stated decision if it says the same.

    A § that puts the whole matter off says all there is to say by itself. Any other without a
    stated decision in its words waits for the office to state it. Safe to run again (rule DEC).
    """
    application = application_queries.application_of_case(session, came.case_id)
    if application is None or queries.recorded_by(session, came.record_id) is not None:
        return
    waiting = application.state is ApplicationState.ON_AGENDA
    paragraph = RecordedDecision(
        case_id=came.case_id,
        record_id=came.record_id,
        round=queries.current_round(session, application.id) if waiting else None,
        meeting_on=came.meeting_on,
        body_name=came.body_name,
        paragraph_label=came.paragraph_label,
        clauses=list(came.clauses),
        recorded_at=clock.now(),
    )
    session.add(paragraph)
    session.flush()
    if not waiting:
        return
    row = _stated_as(session, application, came.clauses)
    off = came.put_off
    if row is None and off and came.meeting_on == queries.board_day(session, application.id):
        kind = DecisionKind.TABLE if off.tabled else DecisionKind.REFER_BACK
        ruling = Ruling(kind, refer_to=off.purpose, table_to=off.until)
        earlier = queries.decision(session, application.id)
        version = earlier.version_id if earlier else 0
        row = write_ruling(session, None, application, Stage.DECISION, ruling, version)
    if row is not None:
        # Nobody does it: the last signature did.
        _apply(session, None, application, row, paragraph)


def returns_itself(session: Session, case_id: int) -> bool:
    """Say whether a case is that of an application on its way to a decision.

    Tabled or referred back, it goes its own way to a meeting again: nobody else puts it in a queue.
    """
    application = application_queries.application_of_case(session, case_id)
    return application is not None and application.state in domain.UNDECIDED


def is_unstated(session: Session, application: Application, clauses: Sequence[str]) -> bool:
    """Say whether a § with these att-satser would wait for the office once it is attested."""
    on_agenda = application.state is ApplicationState.ON_AGENDA
    return on_agenda and _stated_as(session, application, clauses) is None


def _stated_as(
    session: Session, application: Application, clauses: Sequence[str]
) -> ApplicationDecision | None:
    """Return the stated decision when a § holds its att-satser (rule DEC)."""
    row = queries.decision(session, application.id)
    same = row and same_words(clauses, composed(session, application, queries.ruling_of(row)))
    return row if same else None


def _apply(
    session: Session,
    actor: Actor | None,
    application: Application,
    row: ApplicationDecision,
    paragraph: RecordedDecision,
) -> None:
    """Let the attested § take effect: the only way to an outcome (rule DEC)."""
    row.record_id, row.meeting_on = paragraph.record_id, paragraph.meeting_on
    session.flush()
    total = queries.ruling_of(row).total
    event = ApplicationEvent.DECIDE if row.kind in OUTCOMES else ApplicationEvent(row.kind)
    what = {
        DecisionKind.GRANT: f"bevilja {money.format_kronor(total) if total > 0 else 'ansökan'}",
        DecisionKind.GRANT_IN_PART: f"bevilja ansökan till en del, {money.format_kronor(total)}",
        DecisionKind.REJECT: "avslå ansökan",
        DecisionKind.REFER_BACK: "återremittera ärendet",
        DecisionKind.TABLE: "bordlägga ärendet",
    }[row.kind]
    where = f"{paragraph.paragraph_label} den {paragraph.meeting_on.isoformat()}"
    sentence = f"förde in styrelsens beslut i {where}: {what}"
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
    """Give the new round of a tabled case the proposal that the board had."""
    before = queries.ruling_row(session, application.id, Stage.PROPOSAL, earlier)
    if before is None:
        return
    proposed = queries.ruling_of(before)
    row = write_ruling(session, None, application, Stage.PROPOSAL, proposed, 0)
    row.written_at, row.written_by = before.written_at, before.written_by
