"""The services behind the editor: order, numbers, the agenda's decision, the closing."""

from datetime import time

import pytest
from sqlalchemy.orm import Session

from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart
from app.meetings.agenda.models import AgendaItem
from app.meetings.agenda.queries.items.agenda import list_item_entities
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes.domain.terms import ChangeKind
from app.meetings.minutes.models import Minutes, Paragraph
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.decision.outcomes import set_closed_doors
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting, open_meeting
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.paragraphs.sub_items import separate_sub_item
from tests.factories.minutes import SeedMeeting, seed_minutes_summoned


def mark_karin_absent(seed_meeting: SeedMeeting, first: int, last: int) -> None:
    """Record Karin as absent between two § numbers."""
    presence_changes.add_change(
        seed_meeting.session,
        actor=seed_meeting.actor,
        meeting=seed_meeting.meeting,
        attendance_id=seed_meeting.attendee("karin"),
        kind=ChangeKind.ABSENT,
        from_paragraph_id=seed_meeting.paragraph(first),
        to_paragraph_id=seed_meeting.paragraph(last),
    )


def move_paragraph(seed_meeting: SeedMeeting, number: int, step: int) -> None:
    """Move a § by its number."""
    paragraph_edits.move_paragraph(
        seed_meeting.session,
        actor=seed_meeting.actor,
        meeting=seed_meeting.meeting,
        paragraph_id=seed_meeting.paragraph(number),
        step=step,
    )


def remove_paragraph(seed_meeting: SeedMeeting, number: int) -> None:
    """Remove a § by its number."""
    paragraph_edits.remove_paragraph(
        seed_meeting.session,
        actor=seed_meeting.actor,
        meeting=seed_meeting.meeting,
        paragraph_id=seed_meeting.paragraph(number),
    )


def list_headings(seed_meeting: SeedMeeting) -> list[str]:
    return [paragraph.heading for paragraph in seed_meeting.facts.paragraphs]


def test_the_paragraphs_come_from_the_agenda_with_standing_sentences(opened: SeedMeeting) -> None:
    facts = opened.facts
    assert facts.at(1).background == "Ordföranden förklarar sammanträdet öppnat."
    assert facts.at(2).clauses == ("godkänna dagordningen",)
    assert facts.at(3).standing is StandingPart.PREVIOUS_MINUTES
    assert facts.at(6).clauses == facts.at(6).proposal
    assert all(p.from_proposal for p in facts.paragraphs)
    assert [p.added for p in facts.paragraphs].index(True) == 11


def test_information_under_another_item_becomes_part_of_its_paragraph(db_session: Session) -> None:
    seed_meeting = seed_minutes_summoned(db_session)
    for heading in ("Rapport från Timrå", "Rapport från Sollefteå"):
        agenda.add_item(
            db_session,
            actor=seed_meeting.actor,
            meeting=seed_meeting.meeting,
            heading=heading,
            kind=ItemKind.INFORMATION,
            background="Så var det.",
            subordinate=True,
        )
    open_meeting(db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting)
    assert len(seed_meeting.facts.paragraphs) == 14
    assert seed_meeting.facts.at(14).background.blocks[-4:] == [
        {"mellanrubrik": "a) Rapport från Timrå"},
        {"stycke": "Så var det."},
        {"mellanrubrik": "b) Rapport från Sollefteå"},
        {"stycke": "Så var det."},
    ]

    shared = seed_meeting.facts.at(14)
    item_id = shared.sub_items[0][0]
    set_closed_doors(db_session, actor=None, meeting=seed_meeting.meeting, paragraph_id=shared.id, closed=True)
    separate_sub_item(
        db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting, paragraph_id=shared.id, item_id=item_id
    )
    db_session.flush()

    own = seed_meeting.facts.at(15)
    assert (own.heading, own.background, own.agenda_item_id) == ("Rapport från Timrå", "Så var det.", item_id)
    assert own.behind_closed_doors
    assert "Timrå" not in seed_meeting.facts.at(14).background
    assert [heading for _, heading in seed_meeting.facts.at(14).sub_items] == ["Rapport från Sollefteå"]
    assert seed_meeting.facts.at(14).background.blocks[-2] == {"mellanrubrik": "a) Rapport från Sollefteå"}


def test_sub_items_added_after_the_summons_are_lettered_from_a(db_session: Session) -> None:
    seed_meeting = seed_minutes_summoned(db_session)
    for item in list_item_entities(db_session, seed_meeting.meeting.id):
        item.sent_as = str(item.position)
    for index, heading in enumerate(("Rapporter", "Hyran", "Ekonomi", "Presidiet"), start=7):
        agenda.add_item(
            db_session,
            actor=seed_meeting.actor,
            meeting=seed_meeting.meeting,
            index=index,
            heading=heading,
            kind=ItemKind.DECISION if heading == "Hyran" else ItemKind.INFORMATION,
            subordinate=heading != "Rapporter",
        )

    open_meeting(db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting)

    assert list_headings(seed_meeting)[7:9] == ["Rapporter", "Hyran"]
    assert seed_meeting.facts.at(8).background.blocks == [
        {"mellanrubrik": "a) Ekonomi"},
        {"mellanrubrik": "b) Presidiet"},
    ]


def test_paragraphs_move_up_and_down_but_not_out(opened: SeedMeeting) -> None:
    before = list_headings(opened)
    move_paragraph(opened, 63, -1)
    assert list_headings(opened)[5:7] == [before[6], before[5]]
    move_paragraph(opened, 57, -1)
    assert list_headings(opened)[0] == before[0]


def test_an_absence_keeps_its_paragraphs_when_they_change_places(opened: SeedMeeting) -> None:
    mark_karin_absent(opened, 62, 63)
    move_paragraph(opened, 62, 1)
    [absence] = opened.facts.attendee(opened.attendee("karin")).changes
    assert (absence.first, absence.last) == (6, 7)


def test_a_paragraph_named_in_the_attendance_is_not_removed(opened: SeedMeeting) -> None:
    mark_karin_absent(opened, 62, 64)
    for number in (62, 64):
        with pytest.raises(DomainError, match=r"minutes\.used_in_attendance"):
            remove_paragraph(opened, number)
    remove_paragraph(opened, 63)
    assert [p.place for p in opened.facts.paragraphs] == list(range(1, 14))


def test_numbered_paragraphs_stay_and_new_ones_come_last_num(opened: SeedMeeting) -> None:
    for paragraph in opened.facts.paragraphs:
        row = opened.session.get_one(Paragraph, paragraph.id)
        row.series, row.number = opened.facts.series, paragraph.number
        opened.session.flush()
    with pytest.raises(DomainError, match=r"minutes\.numbered"):
        move_paragraph(opened, 62, 1)
    with pytest.raises(DomainError, match=r"minutes\.numbered"):
        remove_paragraph(opened, 62)
    new_paragraph = paragraph_edits.add_paragraph(
        opened.session, actor=opened.actor, meeting=opened.meeting, heading="Tillägg", after_id=opened.paragraph(60)
    )
    assert new_paragraph.position == 15
    assert all(p.numbered for p in opened.facts.paragraphs[:14])
    assert not opened.facts.at(15).numbered


def test_a_new_paragraph_follows_the_one_that_was_chosen(opened: SeedMeeting) -> None:
    paragraph_edits.add_paragraph(
        opened.session,
        actor=opened.actor,
        meeting=opened.meeting,
        heading=" Brådskande fråga ",
        kind=ItemKind.INFORMATION,
        after_id=opened.paragraph(60),
    )
    assert list_headings(opened)[4] == "Brådskande fråga"
    assert opened.facts.at(5).added
    assert [p.place for p in opened.facts.paragraphs] == list(range(1, 16))


def test_a_heading_is_needed(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"minutes\.heading_missing"):
        paragraph_edits.add_paragraph(opened.session, actor=opened.actor, meeting=opened.meeting, heading="  ")
    with pytest.raises(DomainError, match=r"minutes\.heading_missing"):
        paragraph_edits.save_paragraph(
            opened.session,
            actor=opened.actor,
            meeting=opened.meeting,
            paragraph_id=opened.paragraph(62),
            version=1,
            heading=" ",
        )


def test_a_paragraph_of_another_meeting_is_not_found(opened: SeedMeeting) -> None:
    with pytest.raises(NotFound):
        paragraph_edits.save_paragraph(
            opened.session, actor=opened.actor, meeting=opened.meeting, paragraph_id=99999, version=1, heading="Rubrik"
        )


def test_additions_need_an_agenda_and_something_added(db_session: Session) -> None:
    seed_meeting = seed_minutes_summoned(db_session)
    late = db_session.query(AgendaItem).filter_by(added_late=True).one()
    late.added_late = False
    open_meeting(db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting)

    def name() -> None:
        paragraph_edits.write_additions_to_agenda_decision(
            db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting
        )

    with pytest.raises(DomainError, match=r"minutes\.no_additions"):
        name()
    remove_paragraph(seed_meeting, 58)
    with pytest.raises(DomainError, match=r"minutes\.no_agenda_paragraph"):
        name()


def close_at(seed_meeting: SeedMeeting, closed_at: time) -> None:
    """Close the meeting."""
    close_meeting(seed_meeting.session, actor=seed_meeting.actor, meeting=seed_meeting.meeting, closed_at=closed_at)


def test_the_closing_time_comes_after_the_opening(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"minutes\.closed_before_opened"):
        close_at(opened, time(9))
    close_at(opened, time(9, 1))
    with pytest.raises(DomainError, match=r"transition\.not_allowed"):
        close_at(opened, time(15))


def test_closing_paragraph_gets_the_closing_time(opened: SeedMeeting) -> None:
    row = opened.session.get_one(Paragraph, opened.paragraph(70))
    row.standing = StandingPart.CLOSING
    row.background = ""
    close_at(opened, time(14))
    assert opened.facts.at(14).background.endswith("avslutar sammanträdet kl. 14.00.")


def test_a_meeting_without_paragraphs_or_opening_time_can_be_closed(opened: SeedMeeting) -> None:
    for number in range(70, 56, -1):
        remove_paragraph(opened, number)
    opened.session.query(Minutes).one().opened_at = None
    close_at(opened, time(8))
    assert opened.facts.span == ""


def test_a_paragraph_that_was_never_on_the_agenda_is_put_back_without_an_item(opened: SeedMeeting) -> None:
    session, common_args = opened.session, {"actor": opened.actor, "meeting": opened.meeting}
    paragraph = paragraph_edits.add_paragraph(session, heading="Lokalen", **common_args)
    paragraph_edits.remove_paragraph(session, paragraph_id=paragraph.id, **common_args)
    [removed] = audit_log.list_entries(session, opened.meeting, limit=1)

    paragraph_edits.restore_paragraph(session, opened.actor, opened.meeting, removed)

    last = opened.facts.paragraphs[-1]
    assert (last.heading, last.agenda_item_id) == ("Lokalen", None)
