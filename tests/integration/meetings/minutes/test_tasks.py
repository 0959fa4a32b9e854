"""Tasks that the minutes create: writing, signing and reminding."""

from datetime import date

from app.kernel.core.actor import Role
from app.meetings.minutes.routes.panels_and_tasks import list_minutes_tasks
from tests.factories import cycle


def test_draft_minutes_are_a_task_only_for_the_office(db_session, world, as_user):
    cycle.create_closed_meeting(db_session, world)
    app = as_user(world.director).application

    def list_tasks(actor):
        with app.test_request_context():
            return list_minutes_tasks(db_session, actor, cycle.HELD)

    (task,) = list_tasks(cycle.office(world))
    assert task.text == "Skriv klart protokollet från den 18 november 2016"
    assert task.due == date(2016, 12, 2)
    assert list_tasks(world.actor(world.chair, Role.CHAIR)) == []


def test_rule_k7_the_office_is_reminded_from_day_ten(db_session, world, as_user, clock):
    cycle.create_frozen_minutes(db_session, world)
    office = cycle.office(world)
    app = as_user(world.director).application

    def list_task_texts(day, *, others=False):
        with app.test_request_context():
            tasks = list_minutes_tasks(db_session, office, day)
        return [task.text for task in tasks if task.others is others]

    assert list_task_texts(date(2016, 11, 27)) == ["Justera protokollet från den 18 november 2016"]
    waiting = list_task_texts(date(2016, 11, 27), others=True)
    assert len(waiting) == 2
    assert "Bo Almqvist ska justera protokollet från den 18 november 2016" in waiting
    assert "Bo Almqvist har inte justerat protokollet från den 18 november 2016" in list_task_texts(
        date(2016, 11, 28), others=True
    )
