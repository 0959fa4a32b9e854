"""How the chair put the question: what is offered, and what a vote is about (rule K3)."""

from __future__ import annotations

from app.meetings.minutes.domain.terms import MotionKind
from tests.factories.minutes import SeedMeeting
from tests.integration.meetings.minutes.test_deliberating_pages import ONE, WHOLE, happened, send
from tests.support.html_client import HtmlClient

TODAY = "Proposition på återremiss mot avgörande i dag: ärendet ska avgöras i dag."


def test_the_usual_questions_are_offered_and_one_choice_is_enough(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    karin = opened.attendee("karin")
    for kind in (MotionKind.REFERRAL_BACK, MotionKind.REJECTION):
        send(office, "yrkande", movers=[karin], kind=str(kind))
    page = office.get(f"{ONE}/proposition")
    assert TODAY in page.words
    send(office, "proposition", usual=TODAY)
    send(
        office, "proposition", usual="egen", asked="bifall respektive avslag", found="ja", do="save"
    )
    send(office, "proposition", usual=WHOLE)
    words = office.get(ONE).words
    assert "Ordföranden ställer först proposition på återremiss mot avgörande i dag" in words
    assert "därefter proposition på bifall respektive avslag och finner att styrelsen" in words
    put = happened(opened).propositions[1]
    send(office, f"proposition/{put.id}", found="styrelsen avslår förslaget")
    assert happened(opened).propositions[1].found == "styrelsen avslår förslaget"
    page = send(office, "proposition")
    assert "Skriv vad ordföranden ställde proposition på." in page.words


def test_the_next_question_is_offered_first_and_a_vote_is_about_the_last_one_put(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    karin = opened.attendee("karin")
    for kind in (MotionKind.REFERRAL_BACK, MotionKind.REJECTION):
        send(office, "yrkande", movers=[karin], kind=str(kind))
    send(office, "proposition", usual=TODAY)
    words = office.get(f"{ONE}/proposition").words
    assert words.index(WHOLE) < words.index(TODAY)
    send(office, "proposition", usual=WHOLE)
    form = office.get(f"{ONE}/omrostning").form()
    assert (form["yes_means"], form["no_means"]) == (
        "bifall till förslaget",
        "avslag på förslaget",
    )


def test_a_question_is_kept_as_it_was_read_though_a_motion_came_before_it(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    karin = opened.attendee("karin")
    send(office, "yrkande", movers=[karin], kind="rejection")
    shown = office.get(f"{ONE}/proposition").form()
    send(office, "yrkande", movers=[karin], kind="referral_back")
    office.post(f"{ONE}/proposition", data=shown | {"usual": WHOLE})
    assert happened(opened).propositions[0].asked == "bifall respektive avslag"
