"""Saving from a stale page keeps another user's changes in the untouched fields."""

from __future__ import annotations

from typing import Any

import pytest

from tests.factories.minutes import SeedMeeting
from tests.integration.meetings.minutes.test_editor import JSON, WRITE, form_of
from tests.support.html_client import HtmlClient, number_in

PAGE = f"{WRITE}/6"


@pytest.fixture
def older(office: HtmlClient, opened: SeedMeeting) -> dict[str, Any]:
    """The form of a page that was opened before another one saved background and decision."""
    form = form_of(office.get(PAGE, follow_redirects=True), 6)
    office.post(PAGE, data=form | {"background": "Deras", "clauses-0": "avslå"})
    return form


def test_autosave_keeps_their_text_until_the_page_writes_in_that_field_too(office, opened, older):
    for notes in ("Min", "Min anteckning", "", "Till sist"):
        older["notes"] = notes
        older["version"] = office.post(PAGE, data=older, headers=JSON).json["version"]
        found = opened.facts.at(6)
        assert (found.background, found.clauses[0], found.notes) == ("Deras", "avslå", notes)
    assert number_in(older) < found.version
    page = office.post(PAGE, data=older | {"background": "Min"})
    assert (page.status_code, "Den andra skrev Deras" in page.words) == (409, True)


def test_a_save_by_hand_says_which_fields_were_kept(office, older):
    page = office.post(PAGE, data=older | {"notes": "Min"}, follow_redirects=True)
    assert "sedan du öppnade sidan finns kvar: ”Bakgrund” och ”Beslut”." in page.words


def test_taking_their_text_saves_the_rest_of_mine(office, opened, older):
    page = office.post(PAGE, data=older | {"background": "Min", "notes": "Bara min"})
    fields = page.tree.find(".//form[@id='deras']").iter("input")
    office.post(PAGE, data={one.get("name"): one.get("value") for one in fields})
    found = opened.facts.at(6)
    assert (found.background, found.clauses[0], found.notes) == ("Deras", "avslå", "Bara min")


def test_what_is_saved_while_both_texts_are_read_is_asked_about_too(office, opened, older):
    page = office.post(PAGE, data=older | {"background": "Min"})
    office.post(
        PAGE, data=form_of(office.get(PAGE, follow_redirects=True), 6) | {"background": "Deras nya"}
    )
    assert "Deras nya" in office.post(PAGE, data=page.form()).words


def test_a_refused_page_shows_their_text_and_saves_it_again(office, opened, older):
    page = office.post(PAGE, data=older | {"heading": "", "notes": "Min"})
    assert (page.status_code, page.value("background")) == (422, "Deras")
    office.post(PAGE, data=form_of(page, 6) | {"heading": "Ny", "background": "Deras och min"})
    found = opened.facts.at(6)
    assert (found.heading, found.background, found.notes) == ("Ny", "Deras och min", "Min")


def test_a_field_that_autosave_left_is_still_disputed_when_it_is_put_right(office, opened, older):
    answer = office.post(PAGE, data=older | {"background": "Klocka \x07"}, headers=JSON)
    later = older | {"version": answer.json["version"], "background": "Klocka"}
    assert office.post(PAGE, data=later).status_code == 409
    assert opened.facts.at(6).background == "Deras"


def test_a_row_is_removed_among_those_that_the_page_showed(office, older):
    page = office.post(PAGE, data=older | {"do": "remove:1"})
    assert page.value("clauses-0") == older["clauses-0"]
    assert office.post(PAGE, data=form_of(page, 6)).status_code == 409


@pytest.mark.parametrize("marks", ["", " ", " trasigt", " 1.2", " 1.2.3.4.5.6.7"])
def test_without_its_marks_an_older_page_is_a_conflict(office, opened, older, marks):
    sent = older | {"version": f"{number_in(older)}{marks}", "notes": "Min"}
    assert office.post(PAGE, data=sent).status_code == 409
    assert opened.facts.at(6).background == "Deras"
