"""The close stays last in the minutes, and neither it nor unused information gets a decision."""

from datetime import time

import pytest

from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision.quick_outcomes import NO_INFORMATION, Shortcut, find_shortcut
from app.meetings.minutes.domain.decision.standard_clauses import NOTED_CLAUSE
from app.meetings.minutes.domain.locking.unconfirmed_defaults import with_closing
from app.meetings.minutes.services.decision import quick_outcomes
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting
from app.meetings.minutes.services.locking.close_and_freeze import correct_opening
from app.meetings.minutes.services.paragraphs import paragraph_edits

CLOSED = "Ordföranden avslutar sammanträdet kl. 14.00."


def test_the_close_stays_last_and_is_not_decided(opened):
    about = {"actor": opened.actor, "meeting": opened.meeting}
    close = paragraph_edits.add_paragraph(opened.session, heading="Mötets avslutande", **about)
    unused = paragraph_edits.add_paragraph(opened.session, heading="Informationsärenden", kind=close.kind, **about)
    close.from_proposal = unused.from_proposal = True
    paragraph_edits.move_paragraph(opened.session, paragraph_id=unused.id, step=1, **about)

    finished_ids = quick_outcomes.apply_shortcuts(opened.session, paragraph_ids={close.id, unused.id}, **about)

    assert finished_ids == [unused.id]
    assert [row.id for row in queries.list_paragraphs(opened.session, opened.meeting.id)][-2:] == [unused.id, close.id]
    assert (unused.background, unused.clauses) == (NO_INFORMATION, [])
    assert (close.standing, close.clauses) == (StandingPart.CLOSING, [])


@pytest.mark.parametrize(
    ("clauses", "expected"),
    [((), (StandingPart.CLOSING, ItemKind.INFORMATION)), (("avsluta",), (StandingPart.NONE, ItemKind.DECISION))],
)
def test_an_item_with_a_proposal_is_not_made_the_close_by_its_heading(opened, clauses, expected):
    about = {"actor": opened.actor, "meeting": opened.meeting}

    item = agenda.add_item(opened.session, heading="Avslutning", clauses=clauses, added_late=True, **about)

    assert (item.standing, item.kind) == expected


def test_a_sub_items_own_paragraph_is_not_the_close(opened):
    about = {"actor": opened.actor, "meeting": opened.meeting}
    first, second, *others = (paragraph.id for paragraph in opened.facts.paragraphs)
    own = paragraph_edits.add_paragraph(
        opened.session, heading="Avslutning", kind=ItemKind.INFORMATION, after_id=first, divided_id=first, **about
    )
    own.from_proposal = True

    paragraph_edits.move_paragraph(opened.session, paragraph_id=own.id, step=1, **about)

    facts = opened.facts
    assert [paragraph.id for paragraph in facts.paragraphs] == [first, second, own.id, *others]
    assert (own.standing, find_shortcut(facts, facts.by_id(own.id))) == (StandingPart.NONE, Shortcut.NOTED)


@pytest.mark.parametrize(
    ("background", "expected"),
    [("", (CLOSED, "")), ("Tack för i dag.", ("Tack för i dag.", CLOSED))],
    ids=["empty", "written"],
)
def test_the_closing_sentence_is_stored_where_the_preview_had_it(opened, background, expected):
    about = {"actor": opened.actor, "meeting": opened.meeting}
    paragraph_edits.add_paragraph(opened.session, heading="Avslutning", **about).background = "Ordföranden tackar."
    paragraph_edits.add_paragraph(opened.session, heading="Mötet avslutas", **about).background = background
    preview = with_closing(opened.facts, time(14), None)

    close_meeting(opened.session, closed_at=time(14), **about)

    for facts in (preview, opened.facts):
        assert [(p.background, p.notes) for p in facts.paragraphs[-2:]] == [("Ordföranden tackar.", ""), expected]


def test_the_roll_call_notes_the_attendance_and_decides_nothing(opened):
    about = {"actor": opened.actor, "meeting": opened.meeting}
    roll_call = paragraph_edits.add_paragraph(opened.session, heading="Upprop", kind=ItemKind.INFORMATION, **about)
    roll_call.from_proposal = True

    quick_outcomes.apply_shortcut(opened.session, paragraph_id=roll_call.id, shortcut=Shortcut.ROLL_CALL, **about)

    assert (roll_call.background, roll_call.clauses) == ("Närvaron antecknas i protokollet.", [])


def test_information_is_noted_with_one_click(opened):
    about = {"actor": opened.actor, "meeting": opened.meeting}
    report = paragraph_edits.add_paragraph(opened.session, heading="Hyran", kind=ItemKind.INFORMATION, **about)
    report.from_proposal = True

    quick_outcomes.apply_shortcut(opened.session, paragraph_id=report.id, shortcut=Shortcut.NOTED, **about)

    assert report.texts == (NOTED_CLAUSE,)


def test_a_paragraph_that_is_finished_as_written_keeps_its_text_and_decides_nothing(opened):
    about = {"actor": opened.actor, "meeting": opened.meeting}
    report = paragraph_edits.add_paragraph(opened.session, heading="Hyran", kind=ItemKind.INFORMATION, **about)
    report.from_proposal, report.background = True, "Hyran höjs i mars."

    quick_outcomes.apply_shortcut(opened.session, paragraph_id=report.id, shortcut=Shortcut.AS_WRITTEN, **about)

    assert (report.background, report.clauses, report.from_proposal) == ("Hyran höjs i mars.", [], False)


def test_a_refused_lock_leaves_the_times_of_a_meeting_that_another_has_closed(db_session, held_meeting):
    correct_opening(db_session, actor=held_meeting.actor, meeting=held_meeting.meeting, opened_at=time(8))

    assert (held_meeting.facts.hours.starts_at, held_meeting.facts.closed_at) == (time(9), time(14))
