"""Tasks that the minutes create: writing, signing and reminding."""

from __future__ import annotations

from datetime import date

from app.kernel.core.actor import Role
from app.meetings.minutes.routes.panel import list_minutes_tasks
from tests.factories import cycle


def test_minutes_that_are_being_written_wait_for_the_office_alone(db_session, world, as_user):
    cycle.drafted(db_session, world)
    app = as_user(world.director).application

    def asked(actor):
        with app.test_request_context():
            return list_minutes_tasks(db_session, actor, cycle.HELD)

    (task,) = asked(cycle.office(world))
    assert task.text == "Skriv klart protokollet från den 18 november 2016"
    assert task.due == date(2016, 12, 2)
    assert asked(world.actor(world.chair, Role.CHAIR)) == []


def test_rule_k7_the_office_is_reminded_from_day_ten(db_session, world, as_user, clock):
    cycle.frozen(db_session, world)
    office = cycle.office(world)
    app = as_user(world.director).application

    def asked(day, *, others=False):
        with app.test_request_context():
            tasks = list_minutes_tasks(db_session, office, day)
        return [task.text for task in tasks if task.others is others]

    assert asked(date(2016, 11, 27)) == ["Justera protokollet från den 18 november 2016"]
    waiting = asked(date(2016, 11, 27), others=True)
    assert len(waiting) == 2
    assert "Bo Almqvist ska justera protokollet från den 18 november 2016" in waiting
    assert "Bo Almqvist har inte justerat protokollet från den 18 november 2016" in asked(
        date(2016, 11, 28), others=True
    )
