"""The demonstration has a round in which the group has to choose."""

from sqlalchemy import select

from app.funding.applications import queries
from app.funding.applications.models import GroupMeeting, Preparation
from app.funding.rulings.queries import list_applied_lines
from app.funding.rulings.queries.frame import load_frame_years
from app.kernel.database import db
from tests.support.demonstration import TODAY


def count_words(value):
    if isinstance(value, dict):
        return count_words(list(value.values()))
    if isinstance(value, list):
        return sum(map(count_words, value))
    return len(value.split()) if isinstance(value, str) else 0


def test_three_applications_in_one_call_ask_for_more_than_is_left(demonstrated):
    with demonstrated.app_context(), db.new_session() as session:
        rounds = session.scalars(select(Preparation).join(GroupMeeting).where(GroupMeeting.held_on == TODAY.date()))
        applications = [round_.application for round_ in rounds]
        year = TODAY.year + 1
        lines = [line for application in applications for line in list_applied_lines(session, application.id)]
        (left,) = (row.if_agenda for row in load_frame_years(session) if row.year == year)

        assert len(applications) == 3
        (call,) = {application.call for application in applications}
        assert len(call.criteria.splitlines()) == 4
        assert 0 < left < sum(line.years[year] for line in lines) == 950_000_00
        assert max(count_words(queries.get_answers(session, application.id)) for application in applications) > 4500
