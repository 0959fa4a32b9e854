"""The public page of a § points to what has been decided since, as far as that is public."""

import pytest

from app.decisions.public_minutes import services as public_minutes
from app.decisions.public_minutes.domain.findings import Verdict
from app.meetings.minutes.services.decision import outcomes
from app.site.public.domain import format_paragraph_slug
from tests.factories import cycle
from tests.integration.decisions.matters.office import Office, create_association
from tests.integration.decisions.matters.sitting import Sitting
from tests.integration.decisions.matters.test_between_meetings import REJECT
from tests.integration.decisions.matters.test_machine import SIGNED, play
from tests.support import snapshots

pytestmark = pytest.mark.sqlite_only

LATER = "//main//*[contains(@class, 'notice')][contains(., 'senare beslut')]//li"


def publish_masked(session, world, meeting):
    arguments = {"actor": cycle.office(world), "meeting_id": meeting.id}
    for finding in public_minutes.load_masking_review(session, meeting.id).left:
        public_minutes.decide_finding(
            session, key=finding.key, verdict=Verdict.MASK, provision="26 kap. 1 § OSL", **arguments
        )
    sha256 = public_minutes.load_masking_review(session, meeting.id).sha256
    public_minutes.publish_minutes(session, sha256=sha256, unpublish_on=None, **arguments)


@pytest.mark.parametrize("is_secret", [False, True])
def test_a_revocation_is_named_when_signed_and_linked_when_published(db_session, clock, new_client, is_secret):
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()
    play(office, [("propose", {"percent": 100}), *SIGNED[1:], "reconsider", "send", "hold"])
    application = office.get_application(office.cases[0])
    first = office.get_meeting(office.meetings[0])
    second = office.get_meeting(office.meetings[-1])
    publish_masked(db_session, office.world, first)
    address = f"/beslut/{first.day.slug}/{format_paragraph_slug(application.paragraph_label)}"
    visitor = new_client()
    sitting = Sitting(db_session, office.world, office.get_writer(0), second, application.case_id)
    sitting.save("", **REJECT)
    outcomes.set_closed_doors(
        db_session, actor=None, meeting=second, paragraph_id=sitting.paragraph.id, closed=is_secret
    )
    sitting.lock()
    assert visitor.get(address).tree.xpath(LATER) == []

    sitting.sign()

    page = visitor.get(address)
    assert (page.status_code, len(page.tree.xpath(LATER))) == (200, 0 if is_secret else 1)
    assert page.tree.xpath(f"{LATER}/a") == []
    assert "avslå" not in page.words
    publish_masked(db_session, office.world, second)
    later = f"/beslut/{second.day.slug}/{format_paragraph_slug(application.paragraph_label)}"
    assert visitor.get(address).tree.xpath(f"{LATER}/a/@href") == ([] if is_secret else [later])
