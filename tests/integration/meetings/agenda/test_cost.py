"""SQL statement counts of the pages, which must not grow with the number of rows."""

from datetime import date, timedelta

import pytest

from app.kernel.core.todo import tasks
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from tests.factories import cycle
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY, item_id

OPENED = 14
ATTESTED = 16  # asks also what is left to send and to publish, and whether the notice is shown


def record_statements(browser, counting, path):
    browser.get(path)
    with counting() as statements:
        assert browser.get(path).status_code == 200
    return statements


def fill_agenda(db_session, director, meeting):
    """Grow the agenda to about twenty items, a hundred clauses and sixty annexes."""
    for number in range(14):
        item = agenda.add_item(
            db_session,
            actor=director,
            meeting=meeting,
            heading=f"Ärende {number}",
            background="Bakgrund. " * 40,
            clauses=[f"punkt {n}" for n in range(7)],
        )
        for n in range(4):
            annex_files.add_annex(
                db_session,
                actor=director,
                meeting=meeting,
                item_id=item.id,
                filename=f"bilaga {number} {n}.pdf",
                content=make.PDF,
            )


@pytest.mark.slow
@pytest.mark.parametrize("summoned", [False, True])
def test_the_workspace_takes_as_many_statements_however_much_it_holds(
    office, db_session, world, director, meeting, counting, summoned
):
    if summoned:
        make.send_summons(db_session, world, meeting)
    small_statements = record_statements(office, counting, DAY)
    fill_agenda(db_session, director, meeting)

    large_statements = record_statements(office, counting, DAY)

    assert len(large_statements) == len(small_statements), "\n\n".join(large_statements)


@pytest.mark.slow
@pytest.mark.parametrize("summoned", [False, True])
def test_the_agenda_takes_as_many_statements_however_much_it_holds(
    office, db_session, world, director, seed, counting, summoned
):
    if summoned:
        make.send_summons(db_session, world, seed)
    path = f"{DAY}/dagordning?oppen={item_id(db_session, seed, '5')}"
    small_statements = record_statements(office, counting, path)
    fill_agenda(db_session, director, seed)

    large_statements = record_statements(office, counting, path)

    assert len(large_statements) == len(small_statements), "\n\n".join(large_statements)


def test_the_year_takes_as_many_statements_for_one_meeting_as_for_twenty(office, db_session, world, meeting, counting):
    few = record_statements(office, counting, "/sammantraden")
    for number in range(20):
        day = date(2017, 3, 1) + timedelta(days=number)
        make.create_meeting(db_session, world, held_on=day)

    many = record_statements(office, counting, "/sammantraden")

    assert len(many) == len(few), "\n\n".join(many)


def test_rule_sum_the_office_is_reminded_of_summonses_to_send(app, db_session, world, director, meeting, clock):
    make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    with app.test_request_context():
        summons_tasks = [
            task
            for task_list in tasks(db_session, director, date(2017, 2, 18))
            for task in task_list
            if "kallelsen" in task.text
        ]

    (task,) = summons_tasks
    assert task.text == "Skicka kallelsen till sammanträdet 24 februari 2017"
    assert (task.href, task.due) == (f"{DAY}/kallelse", date(2017, 2, 17))
    assert task.is_overdue(date(2017, 2, 18))


def test_members_are_not_reminded_of_the_offices_duties(app, db_session, world, meeting):
    from app.kernel.core.actor import Role

    member = world.actor(world.board_users[2], Role.REGULAR)
    with app.test_request_context():
        member_tasks = [t for task_list in tasks(db_session, member, date(2017, 2, 18)) for t in task_list]

    assert not [task for task in member_tasks if "Skicka kallelsen" in task.text]


@pytest.mark.slow
@pytest.mark.parametrize("create_meeting", cycle.STAGES)
def test_the_workspace_keeps_within_its_statements_through_the_meetings_life(
    office, db_session, world, counting, create_meeting
):
    create_meeting(db_session, world)

    executed = record_statements(office, counting, f"/sammantraden/{cycle.HELD}")

    assert len(executed) <= (ATTESTED if create_meeting is cycle.STAGES[-1] else OPENED), "\n\n".join(executed)
