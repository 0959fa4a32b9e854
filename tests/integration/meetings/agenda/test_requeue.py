"""A cancelled meeting's own items wait for another meeting."""

from datetime import date

import pytest

from app.kernel.core.errors import DomainError
from app.kernel.database import secrecy
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind, WaitingReason
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.annexes.annex_withdrawal import set_withdrawn
from app.meetings.agenda.services.items import agenda, requeue, waiting_matters
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY

LEASE = "Uppsägning av hyresavtalet"
PROVISION = "19 kap. 3 § OSL"


@pytest.fixture
def item(db_session, director, meeting):
    return agenda.add_item(
        db_session, actor=director, meeting=meeting, heading=LEASE, background="Hyran höjs.", clauses=["säga upp det"]
    )


@pytest.fixture
def march(db_session, world):
    return make.create_meeting(db_session, world, held_on=date(2017, 3, 24))


def cancel(session, director, meeting):
    own_ids = [item.id for item in requeue.list_own_items(session, meeting)]
    send_summons.cancel_meeting(session, actor=director, meeting=meeting, reason="Snöoväder", carry=own_ids)


def list_waiting(session, meeting):
    return queries.list_waiting_matters(session, body_id=meeting.body_id, day=meeting.held_on)


def take_up(session, director, meeting):
    (matter,) = list_waiting(session, meeting)
    return waiting_matters.take_up_matter(session, actor=director, meeting=meeting, waiting_id=matter.id)


def count_on_agenda(session, meeting):
    return [row.heading for row in item_queries.load_agenda(session, meeting.id)].count(LEASE)


def test_cancelling_offers_the_own_items_ticked(office, db_session, meeting, item):
    page = office.get(f"{DAY}/stall-in")
    assert LEASE in page.words

    office.post(f"{DAY}/stall-in", data=page.form("") | {"reason": "Snöoväder"})

    assert [matter.heading for matter in list_waiting(db_session, meeting)] == [LEASE]
    assert "För över ärendena" not in office.get(DAY).words


def test_a_post_without_the_field_carries_nothing_and_the_page_offers_it(office, db_session, meeting, item):
    office.post(f"{DAY}/stall-in", data={"reason": "Snöoväder"})
    assert not list_waiting(db_session, meeting)
    fields = office.get(DAY).form(f"{DAY}/for-over")

    for _ in range(2):
        office.post(f"{DAY}/for-over", data=fields)

    assert [matter.heading for matter in list_waiting(db_session, meeting)] == [LEASE]


def test_only_a_cancelled_meeting_gives_its_items_away(db_session, director, meeting, item):
    with pytest.raises(DomainError, match="not_cancelled"):
        requeue.carry_over(db_session, actor=director, meeting=meeting, item_ids=[item.id])


def test_a_matter_that_waits_by_itself_is_not_offered(db_session, director, meeting):
    waiting_matters.enqueue_matter(
        db_session,
        actor=director,
        body_id=meeting.body_id,
        reason=WaitingReason.WISHED,
        kind=ItemKind.DECISION,
        heading=LEASE,
    )
    take_up(db_session, director, meeting)

    cancel(db_session, director, meeting)

    assert len(list_waiting(db_session, meeting)) == 1
    assert requeue.list_own_items(db_session, meeting) == []


def test_text_annexes_authors_and_marks_come_along(db_session, world, director, meeting, item, march):
    on_item = {"actor": director, "meeting": meeting, "item_id": item.id}
    agenda.edit_item(db_session, **on_item, version=item.version_id, details=ItemDetails(secrecy=PROVISION))
    annex = annex_files.add_annex(db_session, **on_item, filename="Avtal.txt", content=b"Avtal", title="Avtalet")
    waiting_matters.set_authors(db_session, **on_item, person_ids=[world.chair.person_id])
    cancel(db_session, director, meeting)
    assert secrecy.find_provision(db_session, list_waiting(db_session, march)[0]) == PROVISION

    taken = take_up(db_session, director, march)

    assert (taken.heading, taken.background, taken.free_texts) == (LEASE, "Hyran höjs.", ("säga upp det",))
    assert taken.secrecy == PROVISION
    assert [row.file_version_id for row in item_queries.list_item_annexes(db_session, taken)] == [annex.file_version_id]
    assert item_queries.list_author_ids(db_session, taken.id) == [world.chair.person_id]


def test_reinstating_takes_the_item_back_once(db_session, director, meeting, item):
    cancel(db_session, director, meeting)

    assert planning.reinstate_meeting(db_session, actor=director, meeting=meeting) == []

    assert (count_on_agenda(db_session, meeting), len(list_waiting(db_session, meeting))) == (1, 0)
    assert requeue.list_own_items(db_session, meeting) == [item]


def test_an_item_that_two_cancellations_have_moved_ends_on_one_agenda(
    db_session, world, director, meeting, item, march
):
    cancel(db_session, director, meeting)
    second = take_up(db_session, director, march)
    agenda.edit_item(
        db_session, actor=director, meeting=march, item_id=second.id, version=second.version_id, background="Ny hyra."
    )
    cancel(db_session, director, march)
    april = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    assert take_up(db_session, director, april).background == "Ny hyra."

    for cancelled in (march, meeting):
        assert planning.reinstate_meeting(db_session, actor=director, meeting=cancelled) == [LEASE]

    assert [count_on_agenda(db_session, one) for one in (meeting, march, april)] == [0, 0, 1]
    assert not list_waiting(db_session, april)


def test_a_withdrawn_annex_stays_withdrawn_at_the_next_meeting(db_session, world, director, meeting, march, item):
    about = {"actor": director, "meeting": meeting}
    annex = annex_files.add_annex(db_session, item_id=item.id, filename="Lön.txt", content=b"Fel fil", **about)
    make.send_summons(db_session, world, meeting)
    set_withdrawn(db_session, file_id=annex.file_version_id, withdrawn=True, **about)
    cancel(db_session, director, meeting)

    take_up(db_session, director, march)

    assert [row.is_withdrawn for row in item_queries.list_annexes(db_session, march.id)] == [True]


@pytest.mark.parametrize(("written", "expected"), [("", "Från februari."), ("Från mars.", "Från mars.")])
def test_a_groups_report_brings_its_annex_to_the_prepared_item_and_overwrites_no_text(
    db_session, director, meeting, march, written, expected
):
    report = {"actor": director, "heading": "Rapport från gruppen", "kind": ItemKind.GROUP_REPORT}
    waiting_matters.enqueue_matter(db_session, body_id=meeting.body_id, reason=WaitingReason.WISHED, **report)
    first = take_up(db_session, director, meeting)
    first.background = "Från februari."
    annex_files.add_annex(
        db_session, actor=director, meeting=meeting, item_id=first.id, filename="Tal.txt", content=b"12"
    )
    cancel(db_session, director, meeting)
    prepared = agenda.add_item(db_session, meeting=march, background=written, **report)

    assert take_up(db_session, director, march) is prepared

    assert prepared.background == expected
    assert [row.title for row in item_queries.list_item_annexes(db_session, prepared)] == ["Tal"]


@pytest.mark.parametrize(("clauses", "kind"), [([], ItemKind.GROUP_REPORT), (["godkänna den"], ItemKind.DECISION)])
def test_a_prepared_item_becomes_a_groups_report_unless_it_proposes_a_decision(
    db_session, director, meeting, clauses, kind
):
    report = {"actor": director, "heading": "Rapport från gruppen"}
    prepared = agenda.add_item(db_session, meeting=meeting, kind=ItemKind.DECISION, clauses=clauses, **report)
    waiting_matters.enqueue_matter(
        db_session, body_id=meeting.body_id, reason=WaitingReason.WISHED, kind=ItemKind.GROUP_REPORT, **report
    )

    assert take_up(db_session, director, meeting) is prepared

    assert (prepared.kind, list(prepared.free_texts)) == (kind, clauses)


def test_reinstating_leaves_a_list_of_decisions_that_the_office_has_reworded(db_session, director, meeting, march):
    values = {"body_id": meeting.body_id, "reason": WaitingReason.NOTIFICATION, "kind": ItemKind.NOTIFICATION}
    matters = []
    for heading in ("Inköp", "Resa"):
        matters.append(waiting_matters.enqueue_matter(db_session, actor=director, heading=heading, **values))
        listing = take_up(db_session, director, meeting)
    listing.background = "Se förteckningen."
    cancel(db_session, director, meeting)
    elsewhere = waiting_matters.take_up_matter(db_session, actor=director, meeting=march, waiting_id=matters[0].id)

    planning.reinstate_meeting(db_session, actor=director, meeting=meeting)

    assert listing.background == "Se förteckningen."
    assert [matter.agenda_item_id for matter in matters] == [elsewhere.id, listing.id]
