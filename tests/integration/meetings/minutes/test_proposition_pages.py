"""The proposition form: which findings are offered and what a vote is about (rule K3)."""

from __future__ import annotations

from app.meetings.minutes.domain.options import PROPOSAL, REJECTION
from app.meetings.minutes.domain.terms import MotionKind
from tests.factories.minutes import SeedMeeting
from tests.integration.meetings.minutes.test_deliberating_pages import APPROVED, ONE, happened, send
from tests.support.html_client import HtmlClient


def move_referral_and_rejection(office: HtmlClient, opened: SeedMeeting) -> str:
    """Enter both motions and return the finding "the matter is decided today"."""
    for kind in (MotionKind.REFERRAL_BACK, MotionKind.REJECTION):
        send(office, "yrkande", movers=[opened.attendee("karin")], kind=str(kind))
    return f"today-motion{happened(opened).motions[0].id}"


def list_findings(office: HtmlClient) -> list[str]:
    radios = office.get(f"{ONE}/proposition").tree.iterfind(".//input[@name='finding']")
    return [radio.attrib["value"] for radio in radios]


def test_the_usual_questions_are_offered_and_one_choice_is_enough(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    send(office, "proposition", finding=move_referral_and_rejection(office, opened))
    send(office, "proposition", finding=APPROVED)
    words = office.get(ONE, follow_redirects=True).words
    assert "Ordföranden ställer först proposition på återremiss mot avgörande i dag" in words
    assert "därefter proposition på bifall respektive avslag och finner att styrelsen" in words
    put = happened(opened).propositions[1]
    send(office, f"proposition/{put.id}", finding="rejection-proposal")
    assert opened.facts.at(6).clauses == ("avslå förslaget",)
    assert send(office, "proposition", asked="allt", found="ja").status_code == 422


def test_the_next_question_is_offered_first_and_a_vote_is_about_the_last_one_put(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    today = move_referral_and_rejection(office, opened)
    assert list_findings(office)[0] == today
    send(office, "proposition", finding=today)
    assert list_findings(office)[0] == APPROVED
    assert office.get(f"{ONE}/omrostning").form()["sides"] == today
    send(office, "proposition", finding=APPROVED)
    assert office.get(f"{ONE}/omrostning").form()["sides"] == APPROVED


def test_a_question_is_kept_as_it_was_read_though_a_motion_came_before_it(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    karin = opened.attendee("karin")
    send(office, "yrkande", movers=[karin], kind="rejection")
    shown = office.get(f"{ONE}/proposition").form()
    send(office, "yrkande", movers=[karin], kind="referral_back")
    office.post(f"{ONE}/proposition", data=shown | {"finding": APPROVED})
    (put,) = happened(opened).propositions
    assert (put.winner, put.loser) == (PROPOSAL, REJECTION)
