"""A matter keeps its marks, and what the office has added, whichever way it returns to an agenda (rule O3)."""

from datetime import date

import pytest

from app.association.register.domain.matters import AgendaMatter
from app.association.register.domain.rulings import MatterRuling
from app.association.register.services import cases as register_cases
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind, WaitingReason
from app.meetings.agenda.domain.meeting.not_held import NotHeldCause
from app.meetings.agenda.queries.items import agenda as items
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda, waiting_matters
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons as summons_services
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.lifecycle import not_held
from tests.factories import board, cycle
from tests.factories.meetings import create_meeting, send_summons
from tests.factories.people import create_world

PROVISION = "19 kap. 3 § OSL"
OF_ANNEX = "21 kap. 1 § OSL"
TEXT = "Hyresvärden kräver mer."


class Scene:
    def __init__(self, session, world):
        self.session = session
        self.world = world
        self.actor = cycle.office(world)
        self.first = create_meeting(session, world)
        self.second = create_meeting(session, world, held_on=date(2017, 3, 24))

    def enqueue(self, heading="Lokalen", reason=WaitingReason.WISHED):
        values = {"reason": reason, "kind": ItemKind.DECISION, "heading": heading}
        return waiting_matters.enqueue_matter(self.session, actor=self.actor, body_id=self.first.body_id, **values)

    def take_up(self, matter, meeting):
        return waiting_matters.take_up_matter(self.session, actor=self.actor, meeting=meeting, waiting_id=matter.id)

    def place(self, application, meeting):
        board.place_on_agenda(self.session, self.world, application, meeting)
        return items.find_item_about_case(self.session, meeting_id=meeting.id, case_id=application.case_id)

    def mark(self, item):
        on_item = {"actor": self.actor, "meeting": item.meeting, "item_id": item.id}
        details = ItemDetails(secrecy=PROVISION)
        agenda.edit_item(self.session, **on_item, version=item.version_id, background=TEXT, details=details)
        annex_files.add_annex(
            self.session, **on_item, filename="Bud.txt", content=b"Bud", title="Budet", secrecy=OF_ANNEX
        )

    def cancel(self, meeting):
        summons_services.cancel_meeting(self.session, actor=self.actor, meeting=meeting, reason="Snöoväder")

    def clear(self, item):
        on_item = {"actor": self.actor, "meeting": item.meeting, "item_id": item.id}
        agenda.edit_item(self.session, **on_item, version=item.version_id, details=ItemDetails())

    def remove(self, item):
        agenda.remove_item(self.session, actor=self.actor, meeting=item.meeting, item_id=item.id)

    def map_annex_marks(self, item):
        return {annex.title: annex.secrecy for annex in items.list_item_annexes(self.session, item)}


@pytest.fixture
def scene(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return Scene(db_session, create_world(db_session))


@pytest.fixture
def application(scene):
    return board.create_ready_application(scene.session, scene.world)


@pytest.mark.parametrize("reason", [WaitingReason.WISHED, WaitingReason.TABLED])
def test_a_waiting_matter_returns_as_it_last_read_and_is_not_emailed(scene, outbox, reason):
    matter = scene.enqueue(reason=reason)
    scene.mark(scene.take_up(matter, scene.first))
    scene.cancel(scene.first)

    item = scene.take_up(matter, scene.second)
    send_summons(scene.session, scene.world, scene.second)

    assert (item.secrecy, item.background, scene.map_annex_marks(item)) == (PROVISION, TEXT, {"Budet": OF_ANNEX})
    assert outbox()
    assert not [mail for mail in outbox() if "Lokalen" in mail.body or TEXT in mail.body]


def test_a_removed_item_leaves_its_mark_with_the_matter_until_the_office_clears_it(scene):
    matter = scene.enqueue()
    item = scene.take_up(matter, scene.first)
    scene.mark(item)
    scene.remove(item)

    item = scene.take_up(matter, scene.second)
    assert item.secrecy == PROVISION

    item.secrecy = ""
    scene.remove(item)
    assert scene.take_up(matter, scene.first).secrecy == ""


@pytest.mark.parametrize("is_cancelled", [True, False])
def test_an_application_that_returns_or_is_moved_keeps_text_annex_and_marks(scene, application, is_cancelled):
    scene.mark(scene.place(application, scene.first))
    if is_cancelled:
        scene.cancel(scene.first)

    item = scene.place(application, scene.second)

    assert (item.secrecy, item.background, scene.map_annex_marks(item)["Budet"]) == (PROVISION, TEXT, OF_ANNEX)


def test_a_case_that_was_taken_off_keeps_the_marks_of_its_item_and_its_papers(scene, application):
    item = scene.place(application, scene.first)
    paper = items.list_item_annexes(scene.session, item)[0]
    title = paper.title
    paper.secrecy = OF_ANNEX
    scene.mark(item)
    scene.remove(item)

    item = scene.place(application, scene.second)

    assert (item.secrecy, scene.map_annex_marks(item)[title]) == (PROVISION, OF_ANNEX)


def test_a_tabled_application_keeps_its_mark(as_user, scene, application, clock):
    scene.mark(scene.place(application, scene.first))
    board.summon_and_open(scene.session, scene.world, scene.first)
    clock.stop("2017-02-24 15:00")
    paragraph = next(
        row
        for row in cycle.load_minutes_facts(scene.session, scene.first).paragraphs
        if row.case_id == application.case_id
    )
    outcomes.set_outcome(
        scene.session, actor=scene.actor, meeting=scene.first, paragraph_id=paragraph.id, outcome=Outcome.TABLED
    )
    cycle.freeze_and_sign(scene.session, scene.world, cycle.close(scene.session, scene.world, scene.first))

    item = scene.place(application, scene.second)

    assert (item.secrecy, scene.map_annex_marks(item)["Budet"]) == (PROVISION, OF_ANNEX)
    page = as_user(scene.world.director).get(f"/ansokningar/{application.id}/dagordning").text
    assert [f"/sammantraden/{day}/dagordning" in page for day in ("2017-02-24", "2017-03-24")] == [False, True]


def test_the_agenda_says_what_did_not_come_along(as_user, scene, application):
    former = scene.place(application, scene.first)
    scene.mark(former)
    title = items.list_item_annexes(scene.session, former)[0].title
    scene.cancel(scene.first)
    ruling = MatterRuling.from_json(former.ruling)
    proposal = AgendaMatter(application.case_id, former.heading, background="En ny text.", ruling=ruling)

    waiting_matters.put_case_on_agenda(scene.session, scene.actor, scene.second.id, proposal)

    words = as_user(scene.world.director).get("/sammantraden/2017-03-24/dagordning").words
    assert f"Där har det en annan text. Bilagor som inte har följt med: ”{title}”" in words


def test_a_reinstated_meeting_gets_a_mark_that_was_made_meanwhile(scene):
    matter = scene.enqueue()
    item = scene.take_up(matter, scene.first)
    scene.cancel(scene.first)
    scene.mark(scene.take_up(matter, scene.second))
    scene.cancel(scene.second)

    planning.reinstate_meeting(scene.session, actor=scene.actor, meeting=scene.first)

    assert item.secrecy == PROVISION


def test_a_decision_that_is_notified_elsewhere_leaves_the_reinstated_list(scene):
    kept, moved = (scene.enqueue(heading, WaitingReason.NOTIFICATION) for heading in ("Inköp", "Kursavgift"))
    scene.take_up(kept, scene.first)
    item = scene.take_up(moved, scene.first)
    scene.cancel(scene.first)
    scene.take_up(moved, scene.second)

    planning.reinstate_meeting(scene.session, actor=scene.actor, meeting=scene.first)

    assert item.background.blocks == [{"punkt": "Inköp"}]


def test_closed_doors_follow_a_matter_whose_draft_minutes_are_dropped(scene, clock):
    matter = scene.enqueue()
    item = scene.take_up(matter, scene.first)
    send_summons(scene.session, scene.world, scene.first)
    clock.stop(f"{scene.first.held_on}T12:00")
    cycle.open_with_duties(scene.session, scene.world, scene.first)
    (paragraph,) = (
        p for p in cycle.load_minutes_facts(scene.session, scene.first).paragraphs if p.agenda_item_id == item.id
    )
    at = {"actor": scene.actor, "meeting": scene.first}
    outcomes.set_closed_doors(scene.session, **at, paragraph_id=paragraph.id, closed=True)

    not_held.record_not_held(scene.session, **at, cause=NotHeldCause.NOBODY_CAME, nothing_decided=True)

    assert {each.heading: each.secrecy for each in scene.first.items if each.secrecy} == {"Lokalen": "stängda dörrar"}
    assert scene.take_up(matter, scene.second).secrecy == "stängda dörrar"


@pytest.mark.parametrize("is_cleared", [True, False])
@pytest.mark.parametrize("is_application", [True, False])
def test_the_latest_item_says_whether_a_matter_is_secret(scene, is_application, is_cleared):
    subject = board.create_ready_application(scene.session, scene.world) if is_application else scene.enqueue()
    place = scene.place if is_application else scene.take_up
    scene.mark(place(subject, scene.first))
    scene.cancel(scene.first)
    second = place(subject, scene.second)
    if is_cleared:
        scene.clear(second)
    scene.cancel(scene.second)

    item = place(subject, create_meeting(scene.session, scene.world, held_on=date(2017, 4, 21)))

    assert (item.secrecy, scene.map_annex_marks(item)["Budet"]) == ("" if is_cleared else PROVISION, OF_ANNEX)


@pytest.mark.parametrize("is_decided", [True, False])
def test_a_decided_item_does_not_mark_another_in_its_case(scene, clock, is_decided):
    case_id = register_cases.open_case(scene.session, actor=scene.actor, heading="Årsredovisning").id
    values = {"heading": "Tvisten", "case_id": case_id, "clauses": ["godta budet"]}
    scene.mark(agenda.add_item(scene.session, actor=scene.actor, meeting=scene.first, **values))
    if is_decided:
        board.summon_and_open(scene.session, scene.world, scene.first)
        clock.stop("2017-02-24 15:00")
        cycle.freeze_and_sign(scene.session, scene.world, cycle.close(scene.session, scene.world, scene.first))

    waiting_matters.put_case_on_agenda(
        scene.session, scene.actor, scene.second.id, AgendaMatter(case_id, "Årsredovisning")
    )

    item = items.find_item_about_case(scene.session, meeting_id=scene.second.id, case_id=case_id)
    assert item.secrecy == ("" if is_decided else PROVISION)
