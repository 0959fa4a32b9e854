"""Removed agenda items and paragraphs can be viewed and restored."""

import pytest

from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.integration.after_the_meeting import world

__all__ = ["world"]

DAY = "/sammantraden/2016-11-18"


@pytest.fixture
def office(new_client, sign_in, world):
    browser = new_client()
    sign_in(browser, world.director)
    return browser


def test_item_is_restored_with_its_text_proposal_case_and_annexes(db_session, world, office):
    meeting = cycle.create_summoned_meeting(db_session, world)
    item = next(row for row in agenda.load_agenda(db_session, meeting.id) if row.case_id)
    annex_files.add_annex(
        db_session,
        actor=cycle.office(world),
        meeting=meeting,
        item_id=item.id,
        filename="Underlag.txt",
        content=b"Underlag",
    )
    db_session.commit()
    office.post(f"{DAY}/dagordning/{item.id}/ta-bort")

    assert f"{DAY}/borttaget" in office.get(f"{DAY}/dagordning").text
    page = office.get(f"{DAY}/borttaget")
    assert "förlänga insatsen Aktivitetscoach" in page.words
    assert "Bilaga: Underlag" in page.words
    form = next(f for f in page.tree.find(".//main").iter("form"))
    office.post(form.get("action"))

    restored = next(row for row in agenda.load_agenda(db_session, meeting.id) if row.case_id)
    assert (restored.heading, restored.kind, restored.clauses) == (item.heading, item.kind, item.clauses)
    assert restored.case_id == item.case_id
    assert [paper.title for paper in restored.annexes] == ["Underlag"]
    assert "Inget är borttaget" in office.get(f"{DAY}/borttaget").words
    assert office.post(form.get("action")).status_code == 404


def test_paragraph_is_restored_with_its_content(db_session, world, office):
    meeting = cycle.create_closed_meeting(db_session, world)
    paragraph = next(p for p in cycle.load_minutes_facts(db_session, meeting).paragraphs if p.case_id)
    paragraph_edits.remove_paragraph(db_session, actor=cycle.office(world), meeting=meeting, paragraph_id=paragraph.id)
    db_session.commit()

    page = office.get(f"{DAY}/borttaget")
    assert paragraph.clauses[0] in page.words
    office.post(next(f for f in page.tree.find(".//main").iter("form")).get("action"))

    restored = next(p for p in cycle.load_minutes_facts(db_session, meeting).paragraphs if p.case_id)
    assert (restored.place, restored.heading, restored.clauses, restored.annexes) == (
        paragraph.place,
        paragraph.heading,
        paragraph.clauses,
        paragraph.annexes,
    )


def test_item_in_a_sent_summons_is_restored_in_place_without_counting_as_a_change(db_session, world, office):
    meeting = cycle.create_summoned_meeting(db_session, world)
    common_args = {"actor": cycle.office(world), "meeting": meeting}
    item = agenda.load_agenda(db_session, meeting.id)[2]
    annex_files.add_annex(db_session, **common_args, item_id=item.id, filename="Skäl.txt", content=b"Text")
    send_summons.send_summons(db_session, **common_args, after_version=1, late_accepted=True)
    before = [(row.label, row.heading) for row in agenda.load_agenda(db_session, meeting.id)]
    db_session.commit()
    office.post(f"{DAY}/dagordning/{item.id}/ta-bort")

    page = office.get(f"{DAY}/borttaget")
    office.post(next(f for f in page.tree.find(".//main").iter("form")).get("action"))

    assert [(row.label, row.heading) for row in agenda.load_agenda(db_session, meeting.id)] == before
    assert send_summons.build_draft_context(db_session, meeting)["andringar"] == []
