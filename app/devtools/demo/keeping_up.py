"""Complete the demonstration's old tasks, as an orderly office would have, so that its to-do list has nothing stale."""

from datetime import date, timedelta

from sqlalchemy import select

from app.association.organisation.services.board_size import confirm_board_seats
from app.decisions.own_duties import services as own_duties
from app.devtools.demo import annual, frozen_on
from app.devtools.demo.people import Cast
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries as payments
from app.funding.payments.services import adjustments
from app.funding.reports import services as reports
from app.funding.reports.models import ProgressReport, ReportVersion
from app.kernel.core import clock
from app.kernel.core.days import working_day_on_or_after
from app.meetings.agenda.domain.items.agenda import WaitingReason
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.items.agenda import list_waiting_matters
from app.meetings.agenda.services.items import waiting_matters
from app.meetings.calendar import services as calendar
from app.meetings.calendar.queries import list_duties

_STALE_AFTER = timedelta(days=21)
_SEATS = 5


def keep_up(cast: Cast, today: date) -> None:
    confirm_board_seats(**cast.office, seats=_SEATS)
    _accept_old_reports(cast, today)
    _settle_ended_initiatives(cast)
    _notify_decisions(cast)
    _mark_yearly_duties(cast, today)
    annual.record_last_discharges(cast)
    duty = own_duties.DutyFacts(
        "Säg upp eller förläng avtalet om it-stöd", working_day_on_or_after(today + _STALE_AFTER)
    )
    own_duties.add_duty(**cast.office, facts=duty)


def _accept_old_reports(cast: Cast, today: date) -> None:
    unaccepted = select(ProgressReport).join(ReportVersion).where(ReportVersion.accepted_at.is_(None))
    for report in cast.session.scalars(unaccepted.where(ProgressReport.due_on < today - _STALE_AFTER)).all():
        initiative = cast.session.get_one(Initiative, report.initiative_id)
        with frozen_on(report.due_on):
            reports.accept_report(**cast.office, initiative=initiative, number=report.number, version=report.version_id)


def _settle_ended_initiatives(cast: Cast) -> None:
    """Settle (slutreglera) the initiatives whose final report is accepted, four months after each ended."""
    for initiative, _, _ in payments.list_ending_initiatives(cast.session):
        version = payments.get_account_version(cast.session, initiative)
        with frozen_on(initiative.ends_on + timedelta(days=120)):
            entry = adjustments.Adjustment(cast.director, initiative, version, "")
            adjustments.settle_initiative(cast.session, entry, claim=None)


def _mark_yearly_duties(cast: Cast, today: date) -> None:
    """Mark last year's remaining statutory duties as done outside Klubba."""
    for duty in list_duties(cast.session, today.year - 1):
        if duty.done_on is None:
            with frozen_on(duty.due_on):
                calendar.mark_duty(
                    **cast.office,
                    year=duty.due_on.year,
                    kind=duty.kind,
                    done_on=clock.today(),
                    reference="Utanför Klubba",
                )


def _notify_decisions(cast: Cast) -> None:
    """Report the delegated decisions to the board, by putting them on the agenda that is being written."""
    meeting = cast.session.scalars(select(Meeting).filter_by(state=MeetingState.DRAFTING)).one()
    for matter in list_waiting_matters(cast.session, body_id=meeting.body_id, day=meeting.held_on):
        if matter.reason is WaitingReason.NOTIFICATION:
            waiting_matters.take_up_matter(**cast.on(meeting), waiting_id=matter.id)
