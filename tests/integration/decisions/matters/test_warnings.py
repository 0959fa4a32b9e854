"""What would be refused or regretted later is said while it can still be changed."""

from datetime import time

import pytest

from app.funding.applications.queries import find_section_row
from app.funding.preparation.services.board import agenda
from app.funding.rulings import queries as rulings
from app.funding.rulings.services import frame
from app.kernel.core.errors import DomainError
from app.meetings.agenda.queries.items.agenda import list_removal_entries
from app.meetings.agenda.services.items import restore_item
from app.meetings.minutes.services import access
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting
from tests.factories import board, cycle
from tests.integration.decisions.matters.sitting import KR, Sitting, grant, hold


def test_a_ruling_above_the_frame_is_warned_of_and_can_be_locked(db_session, world, office, as_user):
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    cycle.read_every_decision(db_session, world, meeting)
    sitting = Sitting(db_session, world, office, meeting, application.case_id)
    frame.write_frame(db_session, actor=None, year=2017, ore=100_000 * KR, source="Budget", version=0)
    access.set_current_paragraph(db_session, actor=None, meeting=sitting.meeting, paragraph_id=sitting.paragraph.id)
    chair, warning = as_user(world.chair), "beslutet överskrids ramen för 2017 med 50 000 kr."

    pages = [office.get(sitting.opened), chair.get(f"{sitting.home}/motet/led")]
    close_meeting(db_session, actor=cycle.office(world), meeting=meeting, closed_at=time(14))
    pages.append(office.get(f"{sitting.home}/las"))
    assert [warning in " ".join(page.words.split()) for page in pages] == [True] * 3

    sitting.save(**grant(100_000))
    assert "överskrids" not in sitting.office.get(sitting.opened).words
    sitting.save(do="restore")
    sitting.attest()
    assert application.granted_ore == 600_000 * KR


@pytest.mark.parametrize(("kronor", "excess"), [(200_000, "100 000"), (20_000, "280 000")])
def test_the_frame_counts_the_earlier_paragraphs_and_is_asked_about_once(db_session, world, office, kronor, excess):
    frame.write_frame(db_session, actor=None, year=2017, ore=kronor * KR, source="Budget", version=0)
    first, second = (board.create_ready_application(db_session, world) for _ in range(2))
    meeting = board.place_on_agenda(db_session, world, first)
    board.place_on_agenda(db_session, world, second, meeting)
    sitting = Sitting(db_session, world, office, hold(db_session, world, meeting), second.case_id)

    words = " ".join(office.get(f"{sitting.home}/las").words.split())

    assert words.count("överskrids") == 1
    assert (
        f"{' '.join(sitting.paragraph.label.split())}: med beslutet överskrids ramen för 2017 med {excess} kr." in words
    )


def test_a_completion_is_refused_before_its_form_and_an_outgrown_proposal_returns_to_no_agenda(
    db_session, world, office
):
    application, actor = board.create_ready_application(db_session, world), cycle.office(world)
    meeting = board.place_on_agenda(db_session, world, application)

    page = office.get(f"/ansokningar/{application.id}/komplettering/ny")
    assert "först ta bort den därifrån" in page.words
    assert page.tree.find(".//*[@name='due_on']") is None

    agenda.take_off_agenda(db_session, actor=actor, application_id=application.id)
    budget = find_section_row(db_session, application.id, "budget")  # completed, with the same sum
    moved = {"2017": 100_000 * KR, "2018": 200_000 * KR}
    budget.content = budget.content | {"applied": budget.content["applied"] | moved}
    db_session.commit()
    assert rulings.find_proposal(db_session, application.id).lines[0].ore == 150_000 * KR
    with pytest.raises(DomainError, match=r"board\.proposal_outdated"):
        agenda.put_on_agenda(db_session, actor=actor, application_id=application.id, meeting_id=meeting.id)
    entry = list_removal_entries(db_session, meeting.id)[0]
    with pytest.raises(DomainError, match=r"agenda\.proposal_outdated"):
        restore_item.restore_removed(db_session, actor=actor, meeting=meeting, entry_id=entry.id)
