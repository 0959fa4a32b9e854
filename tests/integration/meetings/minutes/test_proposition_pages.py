"""The proposition form: which findings are offered and what a vote is about (rule K3)."""

import pytest

from app.meetings.minutes.domain.terms import MotionKind
from app.meetings.minutes.domain.voting.question_wording import PROPOSAL, REJECTION
from app.meetings.minutes.domain.voting.reservations import dissent_sentences
from tests.factories.minutes import SeedMeeting
from tests.integration.meetings.minutes.test_deliberation_pages import (
    APPROVED,
    PARAGRAPH_URL,
    get_deliberation,
    submit_form,
)
from tests.support.html_client import HtmlClient


def move_referral_and_rejection(office: HtmlClient, opened: SeedMeeting) -> str:
    """Enter both motions and return the finding "the matter is decided today"."""
    for kind in (MotionKind.REFERRAL_BACK, MotionKind.REJECTION):
        submit_form(office, "yrkande", movers=[opened.attendee("karin")], kind=str(kind))
    return f"today-motion{get_deliberation(opened).motions[0].id}"


def list_findings(office: HtmlClient) -> list[str]:
    radios = office.get(f"{PARAGRAPH_URL}/proposition").tree.iterfind(".//input[@name='finding']")
    return [radio.attrib["value"] for radio in radios]


def test_the_usual_questions_are_offered_and_one_choice_is_enough(office: HtmlClient, opened: SeedMeeting) -> None:
    submit_form(office, "proposition", finding=move_referral_and_rejection(office, opened))
    submit_form(office, "proposition", finding=APPROVED)
    words = office.get(PARAGRAPH_URL.replace("/skriv/", "/skriv?oppen=")).words
    assert "Ordföranden ställer först proposition på återremiss mot avgörande i dag" in words
    assert "därefter proposition på bifall respektive avslag och finner att styrelsen" in words
    put = get_deliberation(opened).propositions[1]
    submit_form(office, f"proposition/{put.id}", finding="rejection-proposal")
    assert opened.facts.at(6).clauses == ("avslå förslaget",)
    assert submit_form(office, "proposition", asked="allt", found="ja").status_code == 422


def test_the_next_question_is_offered_first_and_a_vote_is_about_the_last_one_put(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    today = move_referral_and_rejection(office, opened)
    assert list_findings(office)[0] == today
    submit_form(office, "proposition", finding=today)
    assert list_findings(office)[0] == APPROVED
    assert office.get(f"{PARAGRAPH_URL}/omrostning").form()["sides"] == today
    submit_form(office, "proposition", finding=APPROVED)
    assert office.get(f"{PARAGRAPH_URL}/omrostning").form()["sides"] == APPROVED


def test_stale_proposition_form_keeps_its_options_after_a_new_motion(office: HtmlClient, opened: SeedMeeting) -> None:
    karin = opened.attendee("karin")
    submit_form(office, "yrkande", movers=[karin], kind="rejection")
    stale_form = office.get(f"{PARAGRAPH_URL}/proposition").form()
    submit_form(office, "yrkande", movers=[karin], kind="referral_back")
    office.post(f"{PARAGRAPH_URL}/proposition", data=stale_form | {"finding": APPROVED})
    (proposition,) = get_deliberation(opened).propositions
    assert (proposition.winner, proposition.loser) == (PROPOSAL, REJECTION)


def vote(office: HtmlClient, **values: str) -> int:
    """Save a ballot in which everybody votes yes, and return the status."""
    form = office.get(f"{PARAGRAPH_URL}/omrostning").form()
    votes = {name.replace("person", "choice"): "ja" for name in form if name.startswith("votes-")}
    return office.post(f"{PARAGRAPH_URL}/omrostning", data=form | votes | values).status_code


@pytest.mark.parametrize(
    ("values", "winners"), [({}, [PROPOSAL]), ({"finding": "nej"}, [REJECTION]), ({"finding": ""}, [])]
)
def test_a_vote_between_two_proposals_records_the_proposition_before_it(
    office: HtmlClient, opened: SeedMeeting, values: dict[str, str], winners: list[object]
) -> None:
    submit_form(office, "yrkande", movers=[opened.attendee("karin")], kind="rejection")

    assert vote(office, **values) == 303

    *propositions, ballot = get_deliberation(opened).in_turn
    assert ([each.winner for each in propositions], ballot.yes) == (winners, PROPOSAL)
    assert opened.facts.at(6).clauses == opened.facts.at(6).proposal


def test_a_vote_among_more_proposals_or_a_refused_one_records_no_proposition(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    assert vote(office, majority="two_thirds") == 422
    move_referral_and_rejection(office, opened)

    assert vote(office, finding="ja") == 303

    assert get_deliberation(opened).propositions == ()


def test_several_members_reserve_themselves_in_one_form(office: HtmlClient, opened: SeedMeeting) -> None:
    karin, goran = opened.attendee("karin"), opened.attendee("goran")

    submit_form(office, "reservation", person=[karin, goran], motivation="Det är för dyrt.")

    assert dissent_sentences(opened.facts, 6) == [
        "Karin Wallmark och Göran Lidgren reserverar sig mot beslutet.",
        "Motivering till reservationen: Det är för dyrt.",
    ]
