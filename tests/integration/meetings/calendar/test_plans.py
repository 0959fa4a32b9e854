"""The annual plan (proposing, editing, adopting, printing) and the year's duties."""

from datetime import date, time
from io import BytesIO

import docx
import pytest
from sqlalchemy import func, select
from sqlalchemy.exc import IntegrityError

from app.association.organisation import queries as organisation
from app.kernel.core.errors import DomainError, NotFound
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.services.summons import send_summons
from app.meetings.calendar import queries, services
from app.meetings.calendar.domain import DutyKind, PlanState
from app.meetings.calendar.models import DutyDone, MeetingPlan, PlannedMeeting
from app.meetings.calendar.services import DayFacts


@pytest.fixture
def board_id(db_session, world):
    return organisation.get_board(db_session).id


@pytest.fixture
def plan(db_session, director, earlier, board_id):
    return services.propose_plan(db_session, actor=director, body_id=board_id, year=2017)


def build_day_facts(day, start=time(9), end=time(15), place="Kommunhuset"):
    return DayFacts(day, start, end, place)


def test_a_proposal_follows_the_year_before(plan):
    assert [day.held_on for day in plan.days] == [date(2017, 2, 24), date(2017, 11, 17)]
    assert plan.days[0].place == "Folkets hus, Älvby"
    assert plan.state is PlanState.PROPOSED


def test_proposal_skips_past_dates(db_session, director, earlier, board_id, clock):
    clock.stop("2017-06-01T09:00")

    proposal = services.propose_plan(db_session, actor=director, body_id=board_id, year=2017)

    assert [day.held_on for day in proposal.days] == [date(2017, 11, 17)]


def test_proposal_ignores_last_years_cancelled_meeting(db_session, director, earlier, board_id):
    send_summons.cancel_meeting(db_session, actor=director, meeting=earlier[0], reason="Förhinder", link="")

    proposal = services.propose_plan(db_session, actor=director, body_id=board_id, year=2017)

    assert [day.held_on for day in proposal.days] == [date(2017, 11, 17)]


def test_meetings_that_are_planned_already_are_the_plan(db_session, director, earlier, board_id):
    proposal = services.propose_plan(db_session, actor=director, body_id=board_id, year=2016)

    assert [day.meeting_id for day in proposal.days] == [meeting.id for meeting in earlier]


def test_proposal_excludes_the_years_cancelled_meeting(db_session, director, earlier, board_id):
    send_summons.cancel_meeting(db_session, actor=director, meeting=earlier[0], reason="Förhinder", link="")

    proposal = services.propose_plan(db_session, actor=director, body_id=board_id, year=2016)

    assert [day.meeting_id for day in proposal.days] == [earlier[1].id]


def test_without_an_earlier_year_a_plan_begins_empty(db_session, director, world, board_id):
    proposal = services.propose_plan(db_session, actor=director, body_id=board_id, year=2017)

    assert proposal.days == []
    with pytest.raises(DomainError, match=r"plan\.empty"):
        services.adopt_plan(db_session, actor=director, plan=proposal)


def test_a_year_has_one_plan(db_session, director, plan, board_id):
    with pytest.raises(DomainError, match=r"plan\.exists"):
        services.propose_plan(db_session, actor=director, body_id=board_id, year=2017)


def test_two_people_at_the_same_moment_make_one_plan(db_session, director, plan, board_id, monkeypatch):
    monkeypatch.setattr(queries, "find_plan", lambda *_, **__: None)

    with pytest.raises(DomainError, match=r"plan\.exists"):
        services.propose_plan(db_session, actor=director, body_id=board_id, year=2017)
    db_session.rollback()


def test_adopting_makes_meetings_once(db_session, director, plan):
    assert services.adopt_plan(db_session, actor=director, plan=plan) == 2
    assert services.adopt_plan(db_session, actor=director, plan=plan) == 0

    assert plan.state is PlanState.ADOPTED
    dates_query = select(Meeting.held_on).where(Meeting.held_on > date(2017, 1, 1))
    assert sorted(db_session.scalars(dates_query)) == [date(2017, 2, 24), date(2017, 11, 17)]


def test_adopting_takes_a_meeting_that_somebody_planned_meanwhile(db_session, director, plan, board_id):
    existing_meeting = agenda_services.create_meeting(
        db_session,
        actor=director,
        body_id=board_id,
        held_on=date(2017, 2, 24),
        starts_at=time(10),
        ends_at=time(12),
        place="Annan plats",
    )

    assert services.adopt_plan(db_session, actor=director, plan=plan) == 1
    assert plan.days[0].meeting_id == existing_meeting.id


def test_a_day_added_to_an_adopted_plan_is_a_meeting_at_once(db_session, director, plan):
    services.adopt_plan(db_session, actor=director, plan=plan)

    planned_day = services.add_day(db_session, actor=director, plan=plan, facts=build_day_facts(date(2017, 6, 16)))

    assert planned_day.meeting_id is not None


def test_a_day_is_added_changed_and_taken_out(db_session, director, plan):
    planned_day = services.add_day(db_session, actor=director, plan=plan, facts=build_day_facts(date(2017, 6, 16)))
    services.edit_day(
        db_session, actor=director, plan=plan, day_id=planned_day.id, facts=build_day_facts(date(2017, 6, 15))
    )
    assert planned_day.held_on == date(2017, 6, 15)

    services.remove_day(db_session, actor=director, plan=plan, day_id=planned_day.id)

    assert len(plan.days) == 2


@pytest.mark.parametrize(
    ("wrong", "code"),
    [
        (build_day_facts(date(2018, 2, 24)), "plan.wrong_year"),
        (build_day_facts(date(2017, 11, 17)), "plan.day_taken"),
        (build_day_facts(date(2017, 6, 16), end=time(9)), "meeting.ends_before_start"),
        (build_day_facts(date(2017, 6, 16), place=" "), "plan.no_place"),
    ],
)
def test_invalid_day_is_refused(db_session, director, plan, wrong, code):
    with pytest.raises(DomainError, match=code):
        services.add_day(db_session, actor=director, plan=plan, facts=wrong)


def test_day_that_became_a_meeting_cannot_be_edited_in_the_plan(db_session, director, plan):
    services.adopt_plan(db_session, actor=director, plan=plan)
    day = plan.days[0]

    with pytest.raises(DomainError, match="already_meeting"):
        services.edit_day(db_session, actor=director, plan=plan, day_id=day.id, facts=build_day_facts(date(2017, 3, 1)))
    with pytest.raises(DomainError, match="already_meeting"):
        services.remove_day(db_session, actor=director, plan=plan, day_id=day.id)


def test_another_plans_day_is_not_found(plan):
    with pytest.raises(NotFound):
        queries.get_planned_day(plan, 0)


def map_done_duties(session):
    duties = queries.list_duties(session, 2017)
    return {duty.kind: (duty.done_on, duty.reference) for duty in duties if duty.done_on}


def test_duty_is_marked_corrected_and_unmarked(db_session, director, world):
    for reference in ("§ 12", "§ 13"):
        services.mark_duty(
            db_session,
            actor=director,
            year=2017,
            kind=DutyKind.ANNUAL_REPORT,
            done_on=date(2017, 2, 10),
            reference=reference,
        )
    assert map_done_duties(db_session) == {DutyKind.ANNUAL_REPORT: (date(2017, 2, 10), "§ 13")}

    for _ in range(2):
        services.unmark_duty(db_session, actor=director, year=2017, kind=DutyKind.ANNUAL_REPORT)
    assert map_done_duties(db_session) == {}


@pytest.mark.parametrize(
    ("done_on", "reference", "code"),
    [(date(2017, 2, 16), "§ 12", "duty.future"), (date(2017, 2, 15), " ", "duty.no_reference")],
)
def test_duty_needs_a_past_date_and_a_reference(db_session, director, world, done_on, reference, code):
    with pytest.raises(DomainError, match=code):
        services.mark_duty(
            db_session, actor=director, year=2017, kind=DutyKind.BUDGET, done_on=done_on, reference=reference
        )


def test_the_database_itself_refuses_impossible_rows(db_session, director, plan):
    db_session.commit()
    first = plan.days[0]
    rows = [
        PlannedMeeting(
            plan_id=plan.id,
            held_on=first.held_on,
            starts_at=time(9),
            ends_at=time(15),
            ends_on=first.held_on,
            place="x",
        ),
        PlannedMeeting(plan_id=plan.id, held_on=date(2017, 6, 16), starts_at=time(9), ends_at=time(9), place="x"),
        DutyDone(year=2017, kind=DutyKind.BUDGET, done_on=date(2017, 1, 1), reference=""),
        MeetingPlan(body_id=plan.body_id, year=2019, state=PlanState.ADOPTED),
    ]
    for row in rows:
        db_session.add(row)
        with pytest.raises(IntegrityError):
            db_session.flush()
        db_session.rollback()
    assert db_session.scalar(select(func.count(PlannedMeeting.id))) == 2


def test_the_plan_as_a_word_document(db_session, director, plan):
    services.mark_duty(
        db_session, actor=director, year=2017, kind=DutyKind.ANNUAL_REPORT, done_on=date(2017, 2, 10), reference="§ 12"
    )

    rendered = services.render_plan(db_session, plan=plan)

    document = docx.Document(BytesIO(rendered.content))
    cells = [[cell.text for cell in row.cells] for table in document.tables for row in table.rows]
    assert ["fre 24 feb", "09.00–15.00", "Folkets hus, Älvby", "13 jan"] in [row[:4] for row in cells]
    assert ["Årsredovisning för 2016", "31 mars", "2017-02-10, § 12"] in cells
    assert rendered.gaps == ()


def test_the_word_document_has_the_day_that_a_meeting_was_moved_to(db_session, director, plan):
    services.adopt_plan(db_session, actor=director, plan=plan)
    meeting = next(day.meeting for day in plan.days if day.meeting)
    meeting.held_on, meeting.place = date(2017, 3, 10), "Stadshuset"
    db_session.flush()

    rendered = services.render_plan(db_session, plan=plan)

    tables = docx.Document(BytesIO(rendered.content)).tables
    cells = [[cell.text for cell in row.cells] for table in tables for row in table.rows]
    assert ["fre 10 mars", "Stadshuset"] in [[row[0], row[2]] for row in cells]

    meeting.state = MeetingState.CANCELLED
    db_session.flush()

    rendered = services.render_plan(db_session, plan=plan)

    tables = docx.Document(BytesIO(rendered.content)).tables
    cells = [[cell.text for cell in row.cells] for table in tables for row in table.rows]
    assert ["fre 10 mars", "inställt", "Stadshuset", "–"] in [row[:4] for row in cells]


def test_adopting_leaves_a_meeting_at_other_hours_of_the_day_alone(db_session, director, plan, board_id):
    evening = {"held_on": date(2017, 2, 24), "starts_at": time(18), "ends_at": time(20)}
    evening_meeting = agenda_services.create_meeting(
        db_session, actor=director, body_id=board_id, place="Annan plats", **evening
    )

    assert services.adopt_plan(db_session, actor=director, plan=plan) == 2
    assert plan.days[0].meeting_id not in {None, evening_meeting.id}
