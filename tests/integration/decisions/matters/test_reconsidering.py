"""A proposal falls: a decided matter keeps its decision, and a pending one needs another."""

from __future__ import annotations

import pytest

from app.decisions.matters.services.audit import list_findings
from app.meetings.minutes import queries
from app.meetings.minutes.services import access
from tests.factories import board, cycle
from tests.integration.decisions.matters.office import Office, create_association
from tests.integration.decisions.matters.sitting import PROPOSAL, REJECTION, Sitting
from tests.integration.decisions.matters.test_machine import SIGNED, play
from tests.support import snapshots

REJECT = {"ruling_verdict": "reject", "ruling_reasons": "Ramen är förbrukad."}


@pytest.mark.sqlite_only
def test_the_earlier_grant_stands_when_its_reconsideration_falls_under_a_pending_change(db_session, clock, new_client):
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()
    play(office, [*SIGNED, "offer_agreement", "sign_agreement", "ask_for_more", "reconsider", "send", "hold"])
    application = office.get_application(office.cases[0])
    before = (application.outcome, application.granted_ore, application.decision_record_id)
    meeting = office.get_meeting(office.meetings[-1])
    sitting = Sitting(db_session, office.world, office.get_writer(0), meeting, application.case_id)
    sitting.save(ruling_verdict="adopt")
    sitting.move("rejection")
    sitting.submit("proposition", finding=f"{REJECTION}-{PROPOSAL}")

    refused = sitting.office.post(sitting.editor, data=sitting.read_form() | REJECT)
    assert (refused.status_code, "utgår från det här beslutet" in refused.words) == (422, True)
    sitting.save(ruling_verdict="none")
    assert sitting.list_problems() == ["freeze.unconfirmed"]
    sitting.save(do="confirm")
    assert sitting.paragraph.draft.confirmation.statement.endswith("står fast")
    assert sitting.list_problems() == []
    play(office, ["lock", "sign"])

    (signed,) = (p for p in queries.find_current_version(db_session, meeting.id).data["paragrafer"] if p["dnr"])
    assert (signed["beslut"], sitting.paragraph.ruling) == (["avslå förslaget"], None)
    assert (application.outcome, application.granted_ore, application.decision_record_id) == before
    assert before[1] > 0
    assert list_findings(db_session) == []


def test_rule_k6_a_pending_application_needs_a_ruling_when_its_proposal_falls(db_session, world, office, as_user):
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    cycle.read_every_decision(db_session, world, meeting)
    sitting = Sitting(db_session, world, office, meeting, application.case_id)
    access.set_current_paragraph(db_session, actor=None, meeting=meeting, paragraph_id=sitting.paragraph.id)
    sitting.move("rejection")
    sitting.vote(PROPOSAL, REJECTION, "jjnnn")

    sitting.save(do="confirm")

    assert sitting.list_problems() == ["freeze.ruling_missing"]
    assert "Ange vad som beslutades i stället" in as_user(world.chair).get(f"{sitting.home}/motet/led").words
