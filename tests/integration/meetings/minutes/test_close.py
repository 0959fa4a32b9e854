"""The close stays last in the minutes, and neither it nor unused information gets a decision."""

from app.meetings.agenda.domain import StandingPart
from app.meetings.minutes import queries
from app.meetings.minutes.domain.shortcuts import NO_INFORMATION
from app.meetings.minutes.services import shortcuts, writing


def test_the_close_stays_last_and_is_not_decided(opened):
    about = {"actor": opened.actor, "meeting": opened.meeting}
    close = writing.add_paragraph(opened.session, heading="Mötets avslutande", **about)
    unused = writing.add_paragraph(opened.session, heading="Informationsärenden", kind=close.kind, **about)
    close.from_proposal = unused.from_proposal = True
    writing.move_paragraph(opened.session, paragraph_id=unused.id, step=1, **about)

    finished_ids = shortcuts.apply_shortcuts(opened.session, paragraph_ids={close.id, unused.id}, **about)

    assert finished_ids == [unused.id]
    assert [row.id for row in queries.list_paragraphs(opened.session, opened.meeting.id)][-2:] == [unused.id, close.id]
    assert (unused.background, unused.clauses) == (NO_INFORMATION, [])
    assert (close.standing, close.clauses) == (StandingPart.CLOSING, [])
