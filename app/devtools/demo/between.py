"""Demo events between meetings: delegated decisions, requested items, replies, plans."""

from datetime import date, time, timedelta

from sqlalchemy import select

from app.decisions.delegated import services as delegated
from app.decisions.delegated.domain import DecisionKind
from app.devtools.demo import frozen_on, office_day
from app.devtools.demo.people import Cast, build_actor
from app.devtools.demo.plans import OFFICE_ROOM
from app.devtools.demo.recess import is_recess
from app.kernel.core.actor import Role
from app.kernel.core.days import working_day_on_or_before
from app.meetings.agenda import queries, services
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind, WaitingReason
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.items import agenda, waiting_matters
from app.meetings.agenda.services.summons import replies
from app.meetings.calendar import services as calendar
from app.meetings.calendar.domain import DutyKind
from app.meetings.calendar.models import MeetingPlan
from app.meetings.reader import services as reader

_AGO = timedelta(days=9)
# One of the regulars cannot come; the substitute for the same member serves instead.
_ANSWERS = (
    ("ingrid", ReplyAnswer.ATTENDS, ""),
    ("karin", ReplyAnswer.DISTANCE, ""),
    ("anneli", ReplyAnswer.ABSENT, "Har redan ett annat möte den dagen."),
    ("rolf", ReplyAnswer.ATTENDS, ""),
    ("sara", ReplyAnswer.ABSENT, ""),
)
_NOTE = "Fråga hur det gick förra gången, och vad kommunen själv betalar."


def play_between_meetings(cast: Cast, today: date, *, fits_plans: bool) -> None:
    """Play delegated decisions, a requested item, agenda drafting and year plans."""
    _register_delegated_decisions(cast, working_day_on_or_before(today - _AGO))
    services.enqueue_matter(
        **cast.office,
        body_id=cast.board.id,
        reason=WaitingReason.WISHED,
        kind=ItemKind.DECISION,
        heading="Insatser för föräldralediga som saknar arbete",
        background="Flera ledamöter har fått frågan från kommunernas socialtjänst.",
        source_label=f"Föreslaget av {cast.people['karin'].name}",
    )
    drafting = select(Meeting).where(Meeting.state == MeetingState.DRAFTING)
    for meeting in cast.session.scalars(drafting.order_by(Meeting.held_on).limit(1)):
        _edit_draft_agenda(cast, meeting)
    _plan_the_years(cast, today, fits_plans=fits_plans)


def _register_delegated_decisions(cast: Cast, day: date) -> None:
    with frozen_on(day):
        delegated.register_decision(
            **cast.office,
            kind=DecisionKind.DELEGATED,
            decided_on=day,
            decided_by_id=cast.director.person_id,
            heading="Hyra av lokal för föräldrakurs",
            background="Tre lokaler har jämförts. Den valda ligger närmast bussarna.",
            clauses=["hyra lokalen på Torggatan 8 till och med juni för högst 4 500 kr i månaden"],
            ground="Delegationsordningen punkt 3.2",
        )
        delegated.register_decision(
            **cast.office,
            kind=DecisionKind.URGENT,
            decided_on=day,
            decided_by_id=cast.people["ingrid"].id,
            heading="Yttrande över länets folkhälsoplan",
            clauses=["lämna yttrandet enligt kansliets förslag"],
            ground="Delegationsordningen punkt 1.1",
            urgency="Yttrandet skulle lämnas före styrelsens nästa sammanträde.",
        )


def _edit_draft_agenda(cast: Cast, meeting: Meeting) -> None:
    """Plan how long an item takes, let somebody else write it with the office, add an election."""
    item = next(row for row in item_queries.load_agenda(cast.session, meeting.id) if row.annexes)
    agenda.edit_item(**cast.on(meeting), item_id=item.id, version=item.version, details=ItemDetails(planned_minutes=45))
    waiting_matters.set_authors(**cast.on(meeting), item_id=item.id, person_ids=[cast.people["mikael"].id])
    agenda.add_item(
        **cast.on(meeting),
        heading="Val av ersättare i utvecklingsgruppen",
        kind=ItemKind.ELECTION,
        clauses=["välja två ersättare i utvecklingsgruppen"],
        details=ItemDetails(15, "ersättare i utvecklingsgruppen", 2, f"för {meeting.held_on.year}"),
    )


def reply_to_summons(cast: Cast, meeting: Meeting) -> None:
    """Let some answer the summons, and one keep a note on its papers."""
    session = cast.session
    summoned_ids = {row.person_id for row in queries.list_replies(session, meeting.id)}
    for key, answer, comment in _ANSWERS:
        if (person_id := cast.people[key].id) in summoned_ids:
            replies.give_answer(
                session, actor=None, meeting=meeting, person_id=person_id, answer=answer, comment=comment
            )
    item = next(row for row in item_queries.load_agenda(session, meeting.id) if row.annexes)
    karin = build_actor(cast.people["karin"], Role.REGULAR)
    reader.save_note(session, actor=karin, meeting=meeting, item_id=item.id, text=_NOTE, version=0)


def _plan_the_years(cast: Cast, today: date, *, fits_plans: bool) -> None:
    """Adopt this year's plan as the meetings are, and propose next year's."""
    for year in (today.year, today.year + 1):
        plan = calendar.propose_plan(**cast.office, body_id=cast.board.id, year=year)
        if fits_plans:
            _fit_plan(cast, plan, today)
        if year == today.year:
            calendar.adopt_plan(**cast.office, plan=plan)
    reported_on = office_day(date(today.year, 3, 20))
    if reported_on < today - timedelta(days=1):
        calendar.mark_duty(
            **cast.office, year=today.year, kind=DutyKind.ANNUAL_REPORT, done_on=reported_on, reference="Utanför Klubba"
        )


def _fit_plan(cast: Cast, plan: MeetingPlan, today: date) -> None:
    """Remove the proposed days in a recess, and see that the board meets for the annual report and for the budget."""
    for day in list(plan.days):
        if day.meeting is None and is_recess(day.held_on):
            calendar.remove_day(**cast.office, plan=plan, day_id=day.id)
    for months in ((1, 2, 3), (9, 10, 11)):
        held_on = working_day_on_or_before(date(plan.year, months[-1], 12))
        if held_on > today and not any(day.held_on.month in months for day in plan.days):
            calendar.add_day(**cast.office, plan=plan, facts=calendar.DayFacts(held_on, time(9), time(15), OFFICE_ROOM))
