"""The groups' meetings stand among the board's, for those who may read them."""

from datetime import date

import pytest

from app.association.organisation.services.features import choose_features
from app.funding.applications.models import GroupMeeting
from app.kernel.core.features import Feature
from tests.factories import meetings

BOARD = "/sammantraden/2017-02-24"
LATER_BOARD = "/sammantraden/2017-04-21"
HELD, CANCELLED, NEXT, SUMMONED, CONSULTATION, LATER, NEXT_YEAR = (f"/ansokningar/grupper/{n}" for n in range(1, 8))


@pytest.fixture(autouse=True)
def planned(db_session, world, clock):
    for day in (date(2017, 2, 24), date(2017, 4, 21)):
        meetings.create_meeting(db_session, world, held_on=day)
    db_session.add_all(
        [
            GroupMeeting(id=1, body=world.group, held_on=date(2017, 2, 1)),
            GroupMeeting(id=2, body=world.group, held_on=date(2017, 2, 16), is_cancelled=True),
            GroupMeeting(id=3, body=world.group, held_on=date(2017, 2, 15)),
            GroupMeeting(id=4, body=world.group, held_on=date(2017, 3, 6), calendar_sequence=1),
            GroupMeeting(id=5, body=world.board, held_on=date(2017, 5, 2)),
            GroupMeeting(id=6, body=world.group, held_on=date(2017, 6, 1)),
            GroupMeeting(id=7, body=world.group, held_on=date(2018, 2, 1)),
        ]
    )


def list_links(client, path, css_class):
    return client.get(path).tree.xpath("//main//*[contains(@class, $name)]//a/@href", name=css_class)


def test_the_office_sees_all_meetings_in_order(office):
    coming = [BOARD, SUMMONED, LATER_BOARD, CONSULTATION, LATER, NEXT_YEAR]
    for path in ("/sammantraden", "/ansokningar/grupper"):
        assert list_links(office, path, "list-name") == [NEXT, HELD, *coming, CANCELLED]
    assert list_links(office, "/sammantraden", "list-next") == [f"{BOARD}/kallelse", f"{SUMMONED}/kallelse"]
    assert list_links(office, "/oversikt", "coming") == [NEXT, BOARD, SUMMONED, LATER_BOARD, CONSULTATION]


def test_members_see_only_their_own_meetings(as_user, world):
    group_member = as_user(world.group_users[0])
    assert list_links(group_member, "/oversikt", "meeting-card-head") == [NEXT, SUMMONED]
    assert list_links(group_member, "/oversikt", "buttons") == [SUMMONED]
    assert group_member.get("/sammantraden").status_code == 403
    own = [NEXT, HELD, SUMMONED, LATER, NEXT_YEAR, CANCELLED]
    assert list_links(group_member, "/ansokningar/grupper", "list-name") == own

    chair = as_user(world.chair)
    assert list_links(chair, "/oversikt", "meeting-card-head") == [BOARD, LATER_BOARD]
    assert list_links(chair, "/sammantraden", "list-name") == [BOARD, LATER_BOARD]
    assert chair.get("/ansokningar/grupper").status_code == 403


def test_the_groups_are_hidden_with_their_feature(office, db_session):
    choose_features(db_session, actor=None, features={Feature.MEETINGS})

    for path in ("/oversikt", "/sammantraden"):
        assert office.get(path).tree.xpath("//main//a[starts-with(@href, '/ansokningar')]") == []
