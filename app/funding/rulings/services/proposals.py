"""The office's proposal to the board, and the meetings whose agenda it can be on."""

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.association.register.domain.matters import MeetingAhead
from app.funding.applications import notifications
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import PENDING, ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.services import IN_DECISION, record_audit, require_no_personal_numbers
from app.funding.rulings import queries
from app.funding.rulings.domain import clauses
from app.funding.rulings.domain.ruling import (
    GRANTING,
    Ruling,
    Stage,
    correct_lines,
    normalise_end_date,
    normalise_ruling,
    require_years_in_period,
    validate_ruling,
)
from app.funding.rulings.models import ApplicationDecision, GrantLine
from app.funding.rulings.queries.agenda import find_placement, read_placed_ruling
from app.funding.rulings.services import agenda_updates
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, edit_conflicts
from app.kernel.text.clauses import format_clause
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries

PROPOSABLE = (PENDING - {ApplicationState.SUBMITTED}) | {ApplicationState.ON_AGENDA}


def save_proposal(
    session: Session, *, actor: Actor, application_id: int, version: int, proposed_ruling: Ruling
) -> ApplicationDecision:
    """Save the office's proposal; amounts are öre by (year, applied line).

    An agenda item that no summons has sent follows it, with its brief.

    Raises:
        DomainError: on the field that is wrong (rules PART, A5, F3, F4); ``board.no_proposal_now``.
        EditConflict: when somebody else saved another proposal since ``version``.
    """
    application = application_queries.get_application(session, application_id)
    if application.state not in PROPOSABLE:
        raise DomainError("board.no_proposal_now")

    ruling = validate_proposed_ruling(session, application, proposed_ruling)
    former_row = queries.find_proposal(session, application.id)
    former = queries.read_ruling(former_row) if former_row else None
    proposal = write_ruling(session, actor, application, Stage.PROPOSAL, ruling, version)
    application.has_unchecked_proposal = False
    agenda_updates.follow_proposal(session, actor, application, ruling, former)
    clause_texts = list(compose_clauses(session, application, ruling))
    record_audit(session, actor, application, "proposed", "skrev förslaget till beslut", clauses=clause_texts)
    return proposal


def restore_placed_proposal(session: Session, *, actor: Actor, application_id: int) -> None:
    """Make the proposal what its agenda item says again."""
    placement = find_placement(session, application_queries.get_application(session, application_id))
    if placement is None:
        raise DomainError("board.not_on_agenda")
    placed = read_placed_ruling(session, placement)
    version = placement.proposal.version_id
    save_proposal(session, actor=actor, application_id=application_id, version=version, proposed_ruling=placed)


def confirm_edits(session: Session, *, actor: Actor, application_id: int) -> None:
    """Record that the office's own proposal and background stand, although their source has changed."""
    application = application_queries.get_application_for_update(session, application_id)
    application.has_unchecked_proposal = application.has_unchecked_background = False
    record_audit(session, actor, application, "edits_confirmed", "bekräftade att kansliets egen text stämmer")


def validate_proposed_ruling(session: Session, application: Application, proposed: Ruling) -> Ruling:
    """Normalise and validate a ruling for an application, and return it.

    Anything like a personnummer is refused, since it will be public (rule F4), and a grant must
    serve a purpose in 7 § of the law (rule F3).

    Raises:
        DomainError: on the field that is wrong (rules PART, A5, F3, F4).
    """
    lines = correct_lines(queries.list_applied_lines(session, application.id), proposed.applied)
    ruling = normalise_ruling(proposed, lines)
    validate_ruling(ruling, lines)
    if ruling.table_to:
        day = queries.find_board_day(session, application.id) or clock.today()
        if ruling.table_to <= day:
            raise DomainError("grant.table_to_passed", field="table_to", day=format_day(day))
    attested = bool(queries.find_paragraph_awaiting_ruling(session, application))
    agreed_end = application.extends.ends_on if ruling.ends_on and application.extends else None
    subject = queries.build_subject(application)
    ruling = normalise_end_date(ruling, subject, attested=attested, agreed_end=agreed_end)
    if not (attested or subject.change or application.decided_on):
        require_years_in_period(ruling, subject)
    require_no_personal_numbers(
        session,
        notifications.get_screening_place(application),
        IN_DECISION,
        reasons=ruling.reasons,
        conditions="\n".join(ruling.conditions),
        refer_to=ruling.refer_to,
        organisation=ruling.organisation,
    )
    purpose = application_queries.get_answers(session, application.id).get("purpose", {})
    # A short change keeps the purpose. That of an imported grant was assessed back then, and a file states its own.
    first = application_queries.list_application_chain(session, application)[-1] if application.topic else application
    is_purpose_settled = first.moved_in or first.is_received_file
    if ruling.kind in GRANTING and not (purpose.get("purposes") or is_purpose_settled):
        raise DomainError("grant.no_purpose", field="kind")
    return ruling


def write_ruling(
    session: Session, actor: Actor | None, application: Application, stage: Stage, ruling: Ruling, version: int
) -> ApplicationDecision:
    """Store a ruling as the current round's proposal or decision, reusing its row.

    Raises:
        EditConflict: when the stored one is another than ``version`` was.
    """
    lines = build_grant_lines(session, application, ruling)
    round_number = queries.get_current_round(session, application.id)
    row = queries.find_ruling_row(session, application.id, stage, round_number)
    if row is None:
        row = ApplicationDecision(application_id=application.id, round=round_number, stage=stage)
        session.add(row)
    elif (stored := queries.read_ruling(row)) != ruling:
        mine, theirs = (
            "\n".join(format_clause(clause) for clause in compose_clauses(session, application, compared_ruling))
            for compared_ruling in (ruling, stored)
        )
        fields = [("", "Förslag eller beslut", mine, theirs)]
        edit_conflicts.ensure_current(session, row, version=version, fields=fields)
        flag_modified(row, "kind")  # a new version also when only the amounts differ
    row.kind, row.reasons = ruling.kind, ruling.reasons
    row.conditions = "\n".join(ruling.conditions)
    row.refer_to, row.table_to, row.ends_on = ruling.refer_to, ruling.table_to, ruling.ends_on
    row.written_at = clock.now()
    row.written_by = actor.name if actor else audit_log.SYSTEM_NAME
    if row.lines:
        row.lines = []
        session.flush()  # the old rows leave before the new ones take their places
    row.lines = lines
    session.flush()
    return row


def build_grant_lines(session: Session, application: Application, ruling: Ruling) -> list[GrantLine]:
    """Build the rows that store a ruling's amounts."""
    texts = {line.position: line.text for line in queries.list_applied_lines(session, application.id)}
    return [
        GrantLine(year=year, position=position, text=texts.get(position, ""), ore=ore)
        for (year, position), ore in sorted(ruling.amounts.items())
    ]


def compose_clauses(session: Session, application: Application, ruling: Ruling) -> tuple[str, ...]:
    """Return the att-satser of a ruling, without the word "att"."""
    subject = queries.build_subject(application)
    return clauses.build_clauses(ruling, subject, queries.list_applied_lines(session, application.id))


def list_open_meetings(session: Session) -> tuple[MeetingAhead, ...]:
    """Return the meetings whose agenda can still be written, nearest first."""
    return agenda_queries.list_meetings_ahead(session, clock.today())


def list_meetings_with_case(
    session: Session, application: Application, *, only_unsigned: bool = False
) -> tuple[MeetingAhead, ...]:
    """List the meetings that have the application's case on their agenda, latest first."""
    if application.case_id is None:
        return ()
    return agenda_queries.list_meetings_for_case(session, application.case_id, only_unsigned=only_unsigned)


def meeting_has_begun(session: Session, application: Application) -> bool:
    """Return whether the case is only on agendas that can no longer be edited."""
    open_ids = {meeting.meeting_id for meeting in list_open_meetings(session)}
    placed_ids = {meeting.meeting_id for meeting in list_meetings_with_case(session, application)}
    return bool(placed_ids) and not placed_ids & open_ids
