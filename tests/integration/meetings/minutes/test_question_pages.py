"""Who takes part in one question of a §, from the forms to the minutes (rules K12, K14, SUB)."""

from typing import Any

import pytest
from sqlalchemy.orm import Session

from tests.factories.minutes import SeedMeeting, mark_present, seed_minutes_opened
from tests.support.html_client import HtmlClient

DAY = "/sammantraden/2016-11-18"
EDITOR = f"{DAY}/protokoll/skriv"
QUESTION = "stödet till Vägen vidare"
PLACE = 8  # § 64


@pytest.fixture
def opened(db_session: Session) -> SeedMeeting:
    seed_meeting = seed_minutes_opened(db_session)
    for key in ("rolf", "ulla"):
        mark_present(seed_meeting, key, present=True)
    return seed_meeting


def build_recusal_form(seed_meeting: SeedMeeting, **values: Any) -> dict[str, Any]:
    """Return the form data that recuses Göran from one question of § 64."""
    return {
        "person": seed_meeting.attendee("goran"),
        "from_paragraph": seed_meeting.paragraph(64),
        "ruling": "undisputed",
        "question": f"Frågan om {QUESTION}",
        "substitute": seed_meeting.attendee("ulla"),
        **values,
    }


def list_serving_names(seed_meeting: SeedMeeting, question: str = "") -> set[str]:
    """Return the names of the members serving at § 64, or in one question of it."""
    return {service.person.name for service in seed_meeting.facts.table.serving(PLACE, question)}


def test_one_submit_recuses_from_one_question_and_lets_a_substitute_serve_there(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    assert office.post(f"{DAY}/narvaro/jav", data=build_recusal_form(opened)).status_code == 303
    opened.session.expire_all()
    assert "Göran Lidgren" in list_serving_names(opened)
    assert "Ulla Marklén" not in list_serving_names(opened)
    assert "Göran Lidgren" not in list_serving_names(opened, QUESTION)
    assert "Ulla Marklén" in list_serving_names(opened, QUESTION)

    page = office.get(f"{EDITOR}?oppen={PLACE}").text
    assert "Kommunallagen säger vem som får delta i ett ärende" in page
    assert f"Göran Lidgren anmäler jäv i frågan om {QUESTION} och lämnar sammanträdet" in page
    assert "Ulla Marklén tjänstgör i frågan." in page
    assert "olika personer deltar i olika frågor" in page
    roster = office.get(f"{DAY}/narvaro").text
    assert f"§ 64 i frågan om {QUESTION}" in roster
    assert f"jäv i frågan om {QUESTION}, § 64" in roster


def test_a_question_belongs_to_one_paragraph(office: HtmlClient, opened: SeedMeeting) -> None:
    several = build_recusal_form(opened, to_paragraph=opened.paragraph(65))
    page = office.post(f"{DAY}/narvaro/jav", data=several)
    assert page.status_code == 422
    assert "En fråga hör till en enda paragraf." in page.text
    url = f"{DAY}/narvaro/{opened.attendee('goran')}"
    departure_form = {"kind": "left", "from_paragraph": opened.paragraph(64), "question": QUESTION}
    assert "En fråga hör till en enda paragraf." in office.post(url, data=departure_form).text


def test_standing_aside_requires_naming_the_question(office: HtmlClient, opened: SeedMeeting) -> None:
    url = f"{DAY}/narvaro/{opened.attendee('karin')}"
    aside = {"kind": "aside", "from_paragraph": opened.paragraph(64)}
    assert "Skriv vilken fråga det gäller." in office.post(url, data=aside).text
    assert office.post(url, data={**aside, "question": QUESTION}).status_code == 303
    minutes = office.get(f"{DAY}/protokoll").text
    assert f"Karin Wallmark deltar inte i beslutet i frågan om {QUESTION}." in minutes
    assert f'href="{url}"' in office.get(f"{EDITOR}?oppen={PLACE}").text


def test_question_names_are_case_insensitive(office: HtmlClient, opened: SeedMeeting) -> None:
    office.post(f"{DAY}/narvaro/jav", data=build_recusal_form(opened))
    url = f"{DAY}/narvaro/{opened.attendee('karin')}"
    away = {"kind": "absent", "from_paragraph": opened.paragraph(64), "question": QUESTION.upper()}
    office.post(url, data=away)
    opened.session.expire_all()
    assert opened.facts.table.questions_at(PLACE) == ("", QUESTION)


def test_ballot_on_a_question_lists_only_its_participants(office: HtmlClient, opened: SeedMeeting) -> None:
    office.post(f"{DAY}/narvaro/jav", data=build_recusal_form(opened))
    page = office.get(f"{EDITOR}/{PLACE}/omrostning")
    assert "Paragrafen i övrigt" in page.text
    assert "Ulla Marklén" not in page.open_row

    question_page = office.get(f"{EDITOR}/{PLACE}/omrostning", query_string={"fraga": QUESTION})
    assert "Ulla Marklén" in question_page.open_row
    assert "Göran Lidgren" not in question_page.open_row
    values = {
        **{name: value for name, value in question_page.form().items() if "votes" in name},
        "paragraph": opened.paragraph(64),
        "version": "0",
        "yes_means": "bifall",
        "no_means": "avslag",
        "majority": "simple",
    }
    values |= {name.replace("person", "choice"): "ja" for name in values if "person" in name}
    response = office.post(f"{EDITOR}/{PLACE}/omrostning", query_string={"fraga": QUESTION}, data=values)
    assert response.status_code == 303
    opened.session.expire_all()
    (ballot,) = opened.facts.at(PLACE).deliberation.ballots
    assert ballot.question == QUESTION
    assert opened.attendee("ulla") in dict(ballot.votes)
    row = office.get(f"{EDITOR}/{PLACE}/omrostning/{ballot.id}").text
    assert f"Frågan om {QUESTION}" in row
    minutes = office.get(f"{DAY}/protokoll").words
    assert f"Votering begärs i frågan om {QUESTION} och verkställs." in minutes
    assert "del av § 64" in minutes
