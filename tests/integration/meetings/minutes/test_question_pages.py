"""Who takes part in one question of a §, from the forms to the minutes (rules K12, K14, SUB)."""

from __future__ import annotations

from typing import Any

import pytest
from sqlalchemy.orm import Session

from tests.factories.minutes import SeedMeeting, mark_present, seed_minutes_opened
from tests.support.html_client import HtmlClient

DAY = "/sammantraden/2016-11-18"
EDITOR = f"{DAY}/protokoll/skriv"
WAY = "stödet till Vägen vidare"
AT = 8  # § 64


@pytest.fixture
def opened(db_session: Session) -> SeedMeeting:
    made = seed_minutes_opened(db_session)
    for who in ("rolf", "ulla"):
        mark_present(made, who, present=True)
    return made


def recused(made: SeedMeeting, **values: Any) -> dict[str, Any]:
    """Return the form data that recuses Göran from one question of § 64."""
    return {
        "person": made.attendee("goran"),
        "from_paragraph": made.paragraph(64),
        "ruling": "undisputed",
        "question": f"Frågan om {WAY}",
        "substitute": made.attendee("ulla"),
        **values,
    }


def names(made: SeedMeeting, question: str = "") -> set[str]:
    """Return the names of the members serving at § 64, or in one question of it."""
    return {one.person.name for one in made.facts.table.serving(AT, question)}


def test_one_submit_recuses_from_one_question_and_lets_a_substitute_serve_there(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    assert office.post(f"{DAY}/narvaro/jav", data=recused(opened)).status_code == 303
    opened.session.expire_all()
    assert "Göran Lidgren" in names(opened)
    assert "Ulla Marklén" not in names(opened)
    assert "Göran Lidgren" not in names(opened, WAY)
    assert "Ulla Marklén" in names(opened, WAY)

    page = office.get(f"{EDITOR}?oppen={AT}").text
    assert "Kommunallagen säger vem som får delta i ett ärende" in page
    assert f"Göran Lidgren anmäler jäv i frågan om {WAY} och lämnar sammanträdet" in page
    assert "Ulla Marklén tjänstgör i frågan." in page
    assert "olika personer deltar i olika frågor" in page
    roster = office.get(f"{DAY}/narvaro").text
    assert f"§ 64 i frågan om {WAY}" in roster
    assert f"jäv i frågan om {WAY}, § 64" in roster


def test_a_question_belongs_to_one_paragraph(office: HtmlClient, opened: SeedMeeting) -> None:
    several = recused(opened, to_paragraph=opened.paragraph(65))
    page = office.post(f"{DAY}/narvaro/jav", data=several)
    assert page.status_code == 422
    assert "En fråga hör till en enda paragraf." in page.text
    address = f"{DAY}/narvaro/{opened.attendee('goran')}"
    left = {"kind": "left", "from_paragraph": opened.paragraph(64), "question": WAY}
    assert "En fråga hör till en enda paragraf." in office.post(address, data=left).text


def test_who_takes_no_part_in_one_decision_says_in_which(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    address = f"{DAY}/narvaro/{opened.attendee('karin')}"
    aside = {"kind": "aside", "from_paragraph": opened.paragraph(64)}
    assert "Skriv vilken fråga det gäller." in office.post(address, data=aside).text
    assert office.post(address, data={**aside, "question": WAY}).status_code == 303
    minutes = office.get(f"{DAY}/protokoll").text
    assert f"Karin Wallmark deltar inte i beslutet i frågan om {WAY}." in minutes
    assert f'href="{address}"' in office.get(f"{EDITOR}?oppen={AT}").text


def test_the_same_question_in_other_letters_is_one(office: HtmlClient, opened: SeedMeeting) -> None:
    office.post(f"{DAY}/narvaro/jav", data=recused(opened))
    address = f"{DAY}/narvaro/{opened.attendee('karin')}"
    away = {"kind": "absent", "from_paragraph": opened.paragraph(64), "question": WAY.upper()}
    office.post(address, data=away)
    opened.session.expire_all()
    assert opened.facts.table.questions_at(AT) == ("", WAY)


def test_a_ballot_on_the_question_is_held_among_those_who_take_part_in_it(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    office.post(f"{DAY}/narvaro/jav", data=recused(opened))
    page = office.get(f"{EDITOR}/{AT}/omrostning")
    assert "Paragrafen i övrigt" in page.text
    assert "Ulla Marklén" not in page.open_row

    asked = office.get(f"{EDITOR}/{AT}/omrostning", query_string={"fraga": WAY})
    assert "Ulla Marklén" in asked.open_row
    assert "Göran Lidgren" not in asked.open_row
    values = {
        **{name: value for name, value in asked.form().items() if "votes" in name},
        "paragraph": opened.paragraph(64),
        "version": "0",
        "yes_means": "bifall",
        "no_means": "avslag",
        "majority": "simple",
    }
    values |= {name.replace("person", "choice"): "ja" for name in values if "person" in name}
    sent = office.post(f"{EDITOR}/{AT}/omrostning", query_string={"fraga": WAY}, data=values)
    assert sent.status_code == 303
    opened.session.expire_all()
    (ballot,) = opened.facts.at(AT).deliberation.ballots
    assert ballot.question == WAY
    assert opened.attendee("ulla") in dict(ballot.votes)
    row = office.get(f"{EDITOR}/{AT}/omrostning/{ballot.id}").text
    assert f"Frågan om {WAY}" in row
    minutes = office.get(f"{DAY}/protokoll").text
    assert f"Votering begärs i frågan om {WAY} och verkställs." in minutes
    assert "del av § 64" in minutes
