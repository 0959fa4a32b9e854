"""What a proposal, an agenda item and a § keep when the application or its group's position is corrected."""

from datetime import date

from app.funding.applications.domain.states import RECEIVED_TITLE, DecisionKind
from app.funding.applications.queries import list_attachments
from app.funding.rulings.queries import find_proposal, read_ruling
from app.funding.rulings.services.agenda_updates import update_item
from app.meetings.agenda.queries.items.agenda import list_item_annexes
from app.meetings.minutes.queries import list_paragraphs
from app.meetings.minutes.services.locking.minutes_lock import list_freezing_problems
from tests.factories import board, cycle
from tests.factories.meetings import send_summons
from tests.integration.funding.casework.test_amendments import correct
from tests.integration.funding.casework.test_following import (
    item,
    meeting,
    placed,
    propose,
    round_,
    set_position,
    sitting,
    world,
)
from tests.integration.funding.casework.test_registration import FILE, read_all

__all__ = ["item", "meeting", "placed", "round_", "sitting", "world"]


def test_proposal_with_an_earlier_end_stays_and_is_marked_when_the_position_adds_a_year(
    office, db_session, placed, round_
):
    set_position(office, round_, "60 000", "0", "Hyran ingår inte.")
    propose(office, placed, ends_on="2017-12-31")
    assert not placed.has_unchecked_proposal

    set_position(office, round_, "60 000", "50 000", "Hyran ingår inte.")

    ruling = read_ruling(find_proposal(db_session, placed.id))
    assert (round_.position_ore, ruling.total, ruling.ends_on) == (110_000_00, 60_000_00, date(2017, 12, 31))
    assert placed.has_unchecked_proposal


def test_detached_file_stays_on_an_agenda_that_has_been_sent(office, db_session, world, meeting, placed, item):
    send_summons(db_session, world, meeting)
    (attachment,) = list_attachments(db_session, placed.id)

    office.post(f"/ansokningar/{placed.id}/bilagor/{attachment.id}/ta-bort")

    assert not list_attachments(db_session, placed.id)
    assert read_all(list_item_annexes(db_session, item))[1:] == [FILE]


def test_annex_title_from_an_earlier_release_loses_the_old_name(office, db_session, placed, item):
    annex = list_item_annexes(db_session, item)[1]
    annex.title = f"{RECEIVED_TITLE}, {placed.name}"
    db_session.commit()

    correct(office, placed, name="Nästa steg")

    assert [row.title for row in list_item_annexes(db_session, item)[1:]] == ["Ansökan, Nästa steg"]


def test_rewritten_paragraph_gets_a_warning_after_a_correction(office, db_session, sitting, placed):
    def count_cautions():
        return sum(
            problem.code.endswith("ruling_caution") for problem in list_freezing_problems(db_session, sitting.facts)
        )

    sitting.save(heading=f"Pengar till {placed.name}")
    assert count_cautions() == 0

    correct(office, placed, name="Nästa steg")

    assert (sitting.paragraph.heading, count_cautions()) == ("Pengar till Steget vidare", 1)


def test_proposal_to_refer_back_stays_in_its_paragraph_after_a_correction(
    office, db_session, world, meeting, placed, item
):
    board.propose(db_session, world, placed, DecisionKind.REFER_BACK, refer_to="LSG")
    update_item(db_session, actor=cycle.office(world), application_id=placed.id)
    board.summon_and_open(db_session, world, meeting)
    db_session.commit()
    proposed = item.ruling

    correct(office, placed, name="Nästa steg")

    (row,) = (row for row in list_paragraphs(db_session, meeting.id) if row.case_id == placed.case_id)
    assert "Nästa steg" in row.heading
    assert (item.ruling, proposed["verdict"]) == (proposed, "refer_back")


def test_an_annex_title_that_the_office_has_typed_stays(office, db_session, placed, item):
    list_item_annexes(db_session, item)[1].title = "Kommunens ansökan"
    db_session.commit()

    correct(office, placed, name="Nästa steg")

    assert [row.title for row in list_item_annexes(db_session, item)[1:]] == ["Kommunens ansökan"]
