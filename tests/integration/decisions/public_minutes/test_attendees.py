"""The first page does not reveal who was heard in a secret §."""

from app.decisions.circulation.services.sensitivity import list_extract_findings
from app.decisions.public_minutes.domain.findings import Kind, Verdict
from app.decisions.public_minutes.services import load_masking_review
from app.meetings.minutes.domain.terms import Capacity
from app.meetings.minutes.services.attendance import roll_call
from tests.factories import cycle
from tests.integration.decisions.public_minutes.minutes import PLACE, decide, draft_with_background


def test_the_guest_of_a_secret_paragraph_is_masked_with_the_title(db_session, world, office):
    meeting = draft_with_background(db_session, world, "Ett personalärende.", doors=True)
    paragraphs = cycle.load_minutes_facts(db_session, meeting).paragraphs
    for name, title, place in (("Sagolund", "psykiater", PLACE), ("Ytterström", "forskare", PLACE - 1)):
        guest = {"capacity": Capacity.GUEST, "given_name": "Siv", "family_name": name, "title": title}
        roll_call.add_person(db_session, actor=office, meeting=meeting, from_paragraph_id=paragraphs[place].id, **guest)
    cycle.freeze_and_sign(db_session, world, meeting)
    findings = load_masking_review(db_session, meeting.id).left
    assert [finding.text for finding in findings if finding.kind is Kind.PERSONAL_DATA] == ["Siv Sagolund"]

    decide(db_session, office, meeting, Kind.CONFIDENTIALITY, Verdict.MASK, provision="39 kap. 2 § OSL")
    decide(db_session, office, meeting, Kind.PERSONAL_DATA, Verdict.MASK)

    public = load_masking_review(db_session, meeting.id).masked
    assert [word for word in ("Sagolund", "psykiater", "forskare") if word in str(public)] == ["forskare"]
    assert list_extract_findings(db_session, meeting, [public["paragrafer"][0]["tal"]]) == []
