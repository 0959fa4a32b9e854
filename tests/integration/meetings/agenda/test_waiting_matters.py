"""The queue of matters awaiting a meeting: adding, taking up, dropping, requeuing."""

from datetime import date

import pytest
from sqlalchemy import select, update

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.domain.offices import Office
from app.association.organisation.models import Seat
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database.audit_log import AuditEntry, Recorder
from app.meetings.agenda import queries, services
from app.meetings.agenda.domain.items.agenda import ItemKind, Origin, WaitingReason
from app.meetings.agenda.queries.items.agenda import list_item_entities, list_removal_entries
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.items.restore_item import restore_removed
from app.meetings.agenda.services.items.vacant_offices import list_offices_to_elect
from app.meetings.agenda.services.items.waiting_matters import take_up_matter
from app.meetings.agenda.services.summons import send_summons
from tests.factories.meetings import create_meeting
from tests.factories.people import create_body

DAY = date(2017, 2, 24)


@pytest.fixture
def wait(db_session, director, world):
    def queue_matter(heading, **values):
        defaults = {"reason": WaitingReason.WISHED, "kind": ItemKind.DECISION}
        return services.enqueue_matter(
            db_session,
            actor=values.pop("actor", director),
            body_id=values.pop("body_id", world.board.id),
            heading=heading,
            **{**defaults, **values},
        )

    return queue_matter


@pytest.fixture
def waiting(db_session, world):
    def headings(day=DAY):
        rows = queries.list_waiting_matters(db_session, body_id=world.board.id, day=day)
        return [row.heading for row in rows]

    return headings


def list_log_messages(db_session, action):
    return db_session.scalars(select(AuditEntry.sentence).where(AuditEntry.action == f"waiting.{action}")).all()


def test_due_matters_come_first_and_later_deferrals_last(wait, waiting):
    wait("Om våren", not_before=date(2017, 4, 28))
    wait("När som helst")
    wait("Till februari", not_before=DAY)
    wait("Sedan januari", not_before=date(2017, 1, 20))

    assert waiting() == ["Sedan januari", "Till februari", "När som helst", "Om våren"]


def test_the_same_origin_never_waits_twice(db_session, director, wait, waiting):
    origin = Origin(wished_by_id=director.person_id, checksum=2**32 - 1)
    first = wait("Budget", origin=origin, actor=None)
    again = wait("Budget 2018", origin=origin)

    assert again is first
    assert waiting() == ["Budget"]
    assert first.added_by == "Klubba"
    assert list_log_messages(db_session, "added") == ["lade ”Budget” bland det som väntar"]


def test_a_matter_needs_a_heading(wait):
    with pytest.raises(DomainError, match=r"waiting\.no_heading"):
        wait("  ")


def test_a_matter_that_is_taken_up_becomes_an_item_with_all_its_words(db_session, director, meeting, wait, waiting):
    matter = wait(
        "Ny konstskola",
        background="Bordlagt.",
        clauses=["att  anta planen", ""],
        case_id=meeting.case_id,
        presenter="Lena Berg",
        reason=WaitingReason.TABLED,
    )

    item = take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=matter.id)

    assert [clause.text for clause in item.clauses] == ["anta planen"]
    assert (item.heading, item.background, item.presenter, item.case_id) == (
        "Ny konstskola",
        "Bordlagt.",
        "Lena Berg",
        meeting.case_id,
    )
    assert matter.agenda_item_id == item.id
    assert waiting() == []
    assert list_log_messages(db_session, "taken_up") == ["tog upp ”Ny konstskola” den 2017-02-24"]


def test_matter_is_taken_up_or_dropped_only_once(db_session, director, meeting, wait):
    matter = wait("Budget")
    take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=matter.id)

    for act in (
        lambda: take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=matter.id),
        lambda: services.drop_matter(db_session, actor=director, waiting_id=matter.id, reason="Klart"),
    ):
        with pytest.raises(DomainError, match=r"waiting\.gone"):
            act()


def test_a_matter_is_taken_up_only_by_its_own_body(db_session, director, world, meeting, wait):
    matter = wait("Om gruppen", body_id=world.group.id)

    with pytest.raises(NotFound):
        take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=matter.id)
    with pytest.raises(NotFound):
        take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=999)


def test_dropped_matter_keeps_its_reason_and_leaves_the_queue(db_session, director, wait, waiting):
    matter = wait("Julfest")

    services.drop_matter(db_session, actor=director, waiting_id=matter.id, reason=" Ryms inte ")

    assert waiting() == []
    assert matter.dropped_because == "Ryms inte"
    assert list_log_messages(db_session, "dropped") == ["strök ”Julfest” från det som väntar"]


def test_dropping_a_matter_requires_a_reason(db_session, director, wait):
    with pytest.raises(DomainError, match=r"waiting\.no_reason"):
        services.drop_matter(db_session, actor=director, waiting_id=wait("Julfest").id, reason=" ")


def test_rule_f17_k16_mandatory_notification_cannot_be_dropped(db_session, director, wait, waiting):
    matter = wait("Anmälan", reason=WaitingReason.NOTIFICATION, kind=ItemKind.NOTIFICATION)

    with pytest.raises(DomainError, match=r"waiting\.must_notify"):
        services.drop_matter(db_session, actor=director, waiting_id=matter.id, reason="Glömt")
    assert waiting() == ["Anmälan"]


def test_a_matter_whose_item_is_removed_waits_again(db_session, director, meeting, wait, waiting):
    matter = wait("Budget")
    item = take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=matter.id)

    agenda.remove_item(db_session, actor=director, meeting=meeting, item_id=item.id)

    assert waiting() == ["Budget"]


def test_the_matters_of_a_cancelled_meeting_wait_again(db_session, director, meeting, wait, waiting):
    matter = wait("Budget")
    take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=matter.id)

    send_summons.cancel_meeting(db_session, actor=director, meeting=meeting, reason="Snöstorm")

    assert waiting() == ["Budget"]


def test_queue_excludes_other_bodies_matters(world, wait, waiting):
    wait("Om gruppen", body_id=world.group.id)

    assert waiting() == []


def test_restoring_an_item_leaves_its_dropped_matter_dropped(db_session, director, meeting, wait):
    common_args, matter = {"actor": director, "meeting": meeting}, wait("Budget")
    item = take_up_matter(db_session, waiting_id=matter.id, **common_args)
    agenda.remove_item(db_session, item_id=item.id, **common_args)
    services.drop_matter(db_session, actor=director, waiting_id=matter.id, reason="Klart")
    [entry] = list_removal_entries(db_session, meeting.id)

    assert restore_removed(db_session, entry_id=entry.id, **common_args) == "Budget"
    assert (matter.agenda_item_id, matter.dropped_because) == (None, "Klart")


def test_item_logged_without_a_position_is_restored_as_new(db_session, director, meeting):
    log_message = "tog bort ärendet ”Budget”"
    Recorder("agenda")(db_session, director, meeting, "item_removed", log_message, heading="Budget")
    [entry] = list_removal_entries(db_session, meeting.id)

    restore_removed(db_session, actor=director, meeting=meeting, entry_id=entry.id)

    assert [item.heading for item in list_item_entities(db_session, meeting.id)].count("Budget") == 1


def test_an_election_to_a_vacant_office_waits_only_for_the_board(db_session, world, meeting):
    committee = create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)
    db_session.execute(update(Seat).filter_by(person_id=world.chair.person_id).values(body_id=committee.id))
    of_committee = create_meeting(db_session, world, body_id=committee.id, held_on=date(2017, 3, 3))

    assert list_offices_to_elect(db_session, meeting) == [Office.CHAIR]
    assert list_offices_to_elect(db_session, of_committee) == []
