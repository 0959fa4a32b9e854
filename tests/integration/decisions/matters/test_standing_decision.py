"""In a § without a proposal, a motion has the amounts, and stands against the decision in effect."""

from datetime import date

import pytest

from app.kernel.text.swedish import format_day
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes import queries
from app.meetings.minutes.services.decision.rulings import cite_standing_decision
from tests.factories import board, cycle
from tests.factories.meetings import create_meeting
from tests.integration.decisions.matters.sitting import PROPOSAL, Sitting, grant, hold


@pytest.mark.parametrize(("votes", "kronor"), [("jjnnn", 200_000), ("jjjnn", 600_000)])
def test_the_amounts_of_a_reconsideration_are_typed_in_the_motion(db_session, world, office, votes, kronor):
    application = board.create_decided_application(db_session, world)
    standing = f"att beslutet i {application.paragraph_label} den {format_day(application.decided_on)} står fast"
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    about = {"meeting": meeting, "heading": "Omprövning", "case_id": application.case_id}
    agenda.add_item(db_session, actor=cycle.office(world), **about)
    sitting = Sitting(db_session, world, office, hold(db_session, world, meeting), application.case_id)
    sitting.save("")

    sitting.vote(PROPOSAL, sitting.move("amendment", **grant(50_000)), votes)
    if kronor == 600_000:
        sitting.save("inte ändra det tidigare beslutet")
        sitting.save(do="confirm")
    sitting.attest()

    (signed,) = (p for p in queries.find_current_version(db_session, meeting.id).data["paragrafer"] if p["dnr"])
    (ballot,) = signed["omrostningar"]
    assert " ".join(f"Ja-röst innebär {standing}".split()) in " ".join(ballot["inledning"].split())
    assert "förslaget" not in str(signed)
    assert application.granted_ore == kronor * 100


def test_no_paragraph_is_cited_for_a_matter_that_no_meeting_has_treated(db_session, world):
    application = board.create_ready_application(db_session, world)

    assert cite_standing_decision(db_session, application.case_id) == "det tidigare beslutet"


def test_a_later_paragraph_that_changed_nothing_is_not_cited(db_session, world, office):
    application = board.create_decided_application(db_session, world)
    standing = f"beslutet i {application.paragraph_label} den {format_day(application.decided_on)}"
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    agenda.add_item(
        db_session, actor=cycle.office(world), meeting=meeting, heading="Läget", case_id=application.case_id
    )
    sitting = Sitting(db_session, world, office, hold(db_session, world, meeting), application.case_id)
    sitting.save("inte ändra det tidigare beslutet")
    sitting.save(do="confirm")
    sitting.attest()

    assert cite_standing_decision(db_session, application.case_id).split() == standing.split()
