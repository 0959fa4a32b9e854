"""When the quorum is lost, the rest of the agenda is left untreated and returns."""

import json
from datetime import date

from app.kernel.database import audit_log
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.queries.items.agenda import list_item_annexes
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import waiting_matters
from app.meetings.minutes import exchange
from app.meetings.minutes.domain.decision.outcomes import UNTREATED_SENTENCE
from app.meetings.minutes.domain.terms import ChangeKind, Outcome
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.decision import decision_clauses
from app.meetings.minutes.services.lifecycle import lost_quorum
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.factories.meetings import create_meeting
from tests.integration.meetings.minutes.test_interrupted_meeting import DAY, act, list_waiting, refusal


def lose_quorum(held_meeting, heading: str = "Förlängning") -> int:
    """Let all but the chair and the attester go before the first matter; return its id."""
    first = held_meeting.about(heading).id
    for person in held_meeting.facts.attendees:
        if person.seated and not (person.chairs or person.attests):
            span = {"from_paragraph_id": first, "to_paragraph_id": None}
            act(held_meeting, presence_changes.add_change, attendance_id=person.id, kind=ChangeKind.ABSENT, **span)
    return first


def test_rule_f13_untreated_items_print_no_decision_and_wait_again(held_meeting, db_session, world) -> None:
    first = held_meeting.about("Förlängning")
    assert refusal(held_meeting, lost_quorum.leave_untreated, from_paragraph_id=first.id) == "untreated.has_quorum"
    act(held_meeting, lost_quorum.leave_untreated, from_paragraph_id=lose_quorum(held_meeting))

    rows = cycle.freeze_and_sign(db_session, world, held_meeting.meeting).data["paragrafer"]

    assert rows[first.place - 2]["beslut"]
    assert [row["beslut"] for row in rows[first.place - 1 :] if row["beslut"] or row["beslut_inledning"]] == []
    assert rows[first.place - 1]["anteckningar"] == [UNTREATED_SENTENCE]
    assert held_meeting.row().record_id is None
    assert list_waiting(held_meeting) == [first.heading, held_meeting.facts.at(first.place + 1).heading]
    exported = json.loads(exchange.export_meeting(db_session, cycle.HELD))
    assert "untreated" in {paragraph["outcome"] for paragraph in exported["paragraphs"]}


def test_lock_leads_to_leaving_untreated_which_can_be_undone(held_meeting, db_session, world, client, sign_in) -> None:
    decided = held_meeting.about("Förlängning").clauses
    lose_quorum(held_meeting)
    db_session.commit()
    sign_in(client, world.director)
    url = f"{DAY}/protokoll/inte-beslutsfor"
    assert url in client.get(f"{DAY}/las").text

    assert client.post(url, data=client.get(url).form()).location == f"{DAY}/protokoll/skriv"
    db_session.expire_all()
    assert (held_meeting.row().outcome, held_meeting.row().texts) == (Outcome.UNTREATED, ())
    place = held_meeting.about("Förlängning").place
    for address in (f"protokoll/skriv?oppen={place}", f"protokoll/skriv/{place}/utfall", "motet", "protokoll"):
        assert client.get(f"{DAY}/{address}").status_code == 200
    db_session.commit()

    client.post(f"{url}/angra")
    db_session.expire_all()
    assert (held_meeting.row().outcome, held_meeting.row().texts) == (Outcome.NONE, decided)


def test_an_untreated_item_returns_as_it_was_rewritten_at_the_table(held_meeting, db_session, world) -> None:
    held_meeting.row().background = "Omskrivet vid bordet."
    held_meeting.row().behind_closed_doors = True
    decision_clauses.replace_typed_clauses(db_session, held_meeting.row(), ["förlänga med ett halvår"])
    act(held_meeting, lost_quorum.leave_untreated, from_paragraph_id=lose_quorum(held_meeting))
    cycle.freeze_and_sign(db_session, world, held_meeting.meeting)
    later = create_meeting(db_session, world, held_on=date(2017, 6, 9))
    matter = agenda_queries.list_waiting_matters(db_session, body_id=later.body_id, day=later.held_on)[0]

    item = waiting_matters.take_up_matter(db_session, actor=cycle.office(world), meeting=later, waiting_id=matter.id)

    assert (item.background, item.secrecy) == ("Omskrivet vid bordet.", "stängda dörrar")
    assert item.free_texts == ("förlänga med ett halvår",)


def test_an_untreated_paragraph_that_was_added_returns_with_its_annex(held_meeting, db_session, world) -> None:
    added = act(held_meeting, paragraph_edits.add_paragraph, heading="Lokalen", after_id=held_meeting.row().id)
    upload = {"filename": "Bud.txt", "content": b"Bud", "title": "Budet", "secrecy": "19 kap. 3 § OSL"}
    act(held_meeting, annex_files.add_paragraph_annex, paragraph_id=added.id, item_id=None, **upload)
    act(held_meeting, lost_quorum.leave_untreated, from_paragraph_id=lose_quorum(held_meeting))
    cycle.freeze_and_sign(db_session, world, held_meeting.meeting)
    later = create_meeting(db_session, world, held_on=date(2017, 6, 9))
    matters = agenda_queries.list_waiting_matters(db_session, body_id=later.body_id, day=later.held_on)
    (matter,) = (each for each in matters if each.heading == "Lokalen")

    item = waiting_matters.take_up_matter(db_session, actor=cycle.office(world), meeting=later, waiting_id=matter.id)

    assert [(each.title, each.secrecy) for each in list_item_annexes(db_session, item)] == [
        ("Budet", "19 kap. 3 § OSL")
    ]


def test_undoing_twice_is_logged_once(held_meeting, db_session) -> None:
    act(held_meeting, lost_quorum.leave_untreated, from_paragraph_id=lose_quorum(held_meeting))

    for _ in range(2):
        act(held_meeting, lost_quorum.resume_treatment)

    actions = [entry.action for entry in audit_log.list_entries(db_session, held_meeting.meeting)]
    assert actions.count("minutes.treatment_resumed") == 1
