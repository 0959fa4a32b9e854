"""A proposal falls: a decided matter keeps its decision, and a pending one needs another."""

import pytest

from app.decisions.matters.services import find_matter, late_rulings
from app.decisions.matters.services.audit import list_findings, store_findings
from app.meetings.minutes import forms, queries
from app.meetings.minutes.services import access
from app.meetings.minutes.services.decision import rulings
from tests.factories import board, cycle
from tests.factories.people import actor_for
from tests.integration.decisions.matters.office import Office, create_association
from tests.integration.decisions.matters.sitting import PROPOSAL, REJECTION, Sitting, grant
from tests.integration.decisions.matters.test_correcting import list_amounts
from tests.integration.decisions.matters.test_machine import SIGNED, do_nothing, play
from tests.support import snapshots

pytestmark = pytest.mark.thorough(reason="rare in an office; CI has the ordinary decision")

REJECT = {"ruling_verdict": "reject", "ruling_reasons": "Ramen är förbrukad."}


def let_reconsideration_fall(session, clock, new_client, proposed):
    """Return a grant of 600 000 kr, and a later § on it whose proposal has lost 2–3."""
    office = Office(session, new_client, clock, create_association(session))
    snapshots.forget()
    play(office, [("propose", {"percent": 100}), *SIGNED[1:], "reconsider", "send", "hold"])
    application, meeting = office.get_application(office.cases[0]), office.get_meeting(office.meetings[-1])
    sitting = Sitting(session, office.world, office.get_writer(0), meeting, application.case_id)
    sitting.save(**proposed)
    sitting.move("rejection")
    sitting.vote(PROPOSAL, REJECTION, "jjnnn")
    return office, application, sitting


def store_instead(sitting, fields):
    """Enter another ruling as earlier releases allowed."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(forms, "keeps_earlier_decision", do_nothing)
        sitting.save(**fields)


FALLS = [(grant(50_000), REJECT, "högst 200 000 kr", 0), (REJECT, grant(100_000), "avslå ansökan", 400_000)]


@pytest.mark.sqlite_only
@pytest.mark.parametrize("fall", FALLS, ids=["revoked", "regranted"])
def test_a_fallen_reconsideration_takes_no_other_ruling_and_says_so(db_session, clock, new_client, fall):
    proposed, instead, printed, _ = fall
    office, application, sitting = let_reconsideration_fall(db_session, clock, new_client, proposed)

    assert sitting.office.get(sitting.opened).tree.xpath("//input[@name='ruling_verdict']/@value") == ["none"]
    assert sitting.office.post(sitting.editor, data=sitting.read_form() | instead).status_code == 422
    assert office.do("enter_ruling", percent=0) == "decision.earlier_stands"
    store_instead(sitting, instead)
    sitting.assert_lock_refuses("ballot_against", "ruling_verdict")
    sitting.save(ruling_verdict="none")
    sitting.save(do="confirm")
    sitting.attest()

    version = queries.find_current_version(db_session, sitting.meeting.id)
    (signed,) = (p for p in version.data["paragrafer"] if p["dnr"])
    assert printed in " ".join(signed["yrkanden"][0].split())
    assert signed["anteckningar"] == [f"Det tidigare beslutet om ansökan {application.name} står fast."]
    assert list_amounts(db_session, application) == [600_000, 600_000]


@pytest.mark.sqlite_only
@pytest.mark.parametrize("fall", FALLS, ids=["revoked", "regranted"])
def test_the_audit_finds_a_stored_one_and_two_people_restore_the_grant(db_session, clock, new_client, fall):
    proposed, instead, _, kronor = fall
    office, application, sitting = let_reconsideration_fall(db_session, clock, new_client, proposed)
    matter = find_matter(db_session, application.case_id)
    earlier = matter.find_latest_ruling()
    store_instead(sitting, instead)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(rulings, "keeps_earlier_decision", do_nothing)
        play(office, ["confirm", "lock", "sign"])
    assert list_amounts(db_session, application) == [kronor, kronor]

    (finding,) = list_findings(db_session)
    assert (finding.invariant, finding.paragraph_id) == ("I4", sitting.paragraph.id)
    store_findings(db_session, [finding])
    db_session.flush()
    where = {"case_id": application.case_id, "record_id": application.decision_record_id}
    stated = late_rulings.state_ruling(db_session, actor=office.actor, ruling=earlier, **where)
    late_rulings.confirm_ruling(db_session, actor=actor_for(office.world.chair), ruling_id=stated.id, **where)
    db_session.commit()

    assert (list_amounts(db_session, application), list_findings(db_session)) == ([600_000, 600_000], [])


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
