"""Pasting over a fixed item, and changing an item's kind or case."""

import pytest

from app.funding.applications.domain.states import ApplicationState
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart
from app.meetings.agenda.domain.items.pasted_agenda import read_agenda
from app.meetings.agenda.queries.items.agenda import list_item_entities
from app.meetings.agenda.services.items import agenda, headings, item_kinds
from tests.factories import board


@pytest.fixture
def about(director, meeting):
    return {"actor": director, "meeting": meeting}


def test_a_pasted_line_gives_a_fixed_item_its_longer_heading_and_its_text_once(db_session, meeting, about):
    lines = read_agenda("2. Upprop och val av justerare\nRegionen står på tur.")

    added = [headings.add_headings(db_session, lines=lines, **about) for _ in range(2)]

    (item,) = (row for row in list_item_entities(db_session, meeting.id) if row.standing is StandingPart.ATTESTERS)
    assert (item.heading, item.background) == ("Upprop och val av justerare", "Regionen står på tur.")
    assert [paste.merged[0].filled_fields for paste in added] == [["rubrik", "bakgrund"], []]


def test_an_agenda_has_one_close_and_it_has_no_proposal(db_session, meeting, about):
    proposal = agenda.add_item(db_session, heading="Hyran", clauses=["säga upp avtalet"], **about)
    with pytest.raises(DomainError, match=r"agenda\.cannot_close"):
        item_kinds.make_close(db_session, item_id=proposal.id, **about)

    close = agenda.add_item(db_session, heading="Mötet avslutas", **about)
    with pytest.raises(DomainError, match=r"agenda\.has_close"):
        item_kinds.make_close(db_session, item_id=proposal.id, **about)
    with pytest.raises(DomainError, match=r"agenda\.heading_closes"):
        item_kinds.change_kind(db_session, item_id=close.id, kind=ItemKind.DECISION, **about)

    item_kinds.make_close(db_session, item_id=close.id, **about)
    assert (list_item_entities(db_session, meeting.id)[-1], close.standing) == (close, StandingPart.CLOSING)


def test_an_application_waits_again_when_its_item_loses_the_case(db_session, world, meeting, about):
    application = board.create_ready_application(db_session, world)
    board.place_on_agenda(db_session, world, application, meeting)
    item = queries.find_item_about_case(db_session, meeting_id=meeting.id, case_id=application.case_id)
    item.ruling = None  # 0.2.0 proposed in words only
    db_session.flush()
    assert application.state is ApplicationState.ON_AGENDA

    agenda.edit_item(db_session, item_id=item.id, version=item.version_id, case_id=None, **about)

    assert application.state is ApplicationState.READY_FOR_BOARD
