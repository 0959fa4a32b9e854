"""Somebody in the group leaves."""

from app.association.accounts.services import close_user
from app.funding.preparation.services.opinions import opinion_requests
from tests.factories.leaving import list_handover_links


def test_the_handover_lists_an_open_opinion(db_session, world, application):
    links = list_handover_links(db_session, world.group_users[0], "opinions")
    assert [link.href for link in links] == [f"/ansokningar/{application.id}/beredning"]
    assert list_handover_links(db_session, world.auditor, "opinions") == []


def test_a_closed_account_is_not_counted_among_those_asked(db_session, world, director, application):
    (batch,) = opinion_requests.list_batches(db_session)
    asked = {row.seat.person_id for row in opinion_requests.list_addressees(db_session, batch)}

    close_user(db_session, actor=director, person_id=world.group_users[0].person_id)

    remaining = {row.seat.person_id for row in opinion_requests.list_addressees(db_session, batch)}
    assert asked - remaining == {world.group_users[0].person_id}
