"""A meeting that is cancelled before its summons: the members know the day from the plan."""

import pytest

from tests.factories import meetings

MEETING = "/sammantraden/2017-02-24"


@pytest.mark.parametrize("tell", ["y", ""])
def test_the_members_are_told_if_the_office_wants(db_session, world, office, outbox, tell):
    meetings.create_meeting(db_session, world)
    form = office.get(f"{MEETING}/stall-in").form()
    assert form["tell"]

    office.post(f"{MEETING}/stall-in", data=form | {"reason": "Inga ärenden.", "tell": tell})
    office.post(f"{MEETING}/hall-anda", data={"tell": "y"})

    assert sorted((mail.heading, mail.recipient) for mail in outbox()) == [
        (f"Styrelsens sammanträde 2017-02-24 {change}", address)
        for change in (("hålls ändå", "är inställt") if tell else ())
        for address in sorted(user.email for user in world.board_users)
    ]
    assert all("Skäl: Inga ärenden." in mail.body for mail in outbox()[:10])


@pytest.mark.parametrize("tell", ["y", ""])
def test_a_group_is_told_if_the_office_wants(world, office, outbox, tell):
    form = office.get("/ansokningar/grupper/ny").form()
    page = office.post(
        "/ansokningar/grupper/ny", data=form | {"body_id": world.group.id, "held_on": "2017-03-02"}
    ).location
    assert 'name="tell"' in office.get(page).text

    office.post(f"{page}/stall-in", data={"tell": tell})

    assert {mail.recipient for mail in outbox()} == {user.email for user in world.group_users if tell}
