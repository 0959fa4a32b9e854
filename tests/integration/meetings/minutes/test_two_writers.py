"""Saving from a stale page keeps another user's changes in the untouched fields."""

from typing import Any

import pytest

from tests.factories.minutes import SeedMeeting
from tests.integration.meetings.minutes.test_editor import JSON, WRITE, get_paragraph_form
from tests.support.html_client import HtmlClient, get_version_number
from tests.support.paragraphs import page_of

PAGE = f"{WRITE}/6"


@pytest.fixture
def stale_form(office: HtmlClient, opened: SeedMeeting) -> dict[str, Any]:
    """The form of a page that was opened before another one saved background and decision."""
    form = get_paragraph_form(office.get(page_of(PAGE)), 6)
    office.post(PAGE, data=form | {"background": "Deras", "clauses-0": "avslå"})
    return form


def test_autosave_keeps_their_text_until_the_page_writes_in_that_field_too(office, opened, stale_form):
    for notes in ("Min", "Min anteckning", "", "Till sist"):
        stale_form["notes"] = notes
        stale_form["version"] = office.post(PAGE, data=stale_form, headers=JSON).json["version"]
        paragraph = opened.facts.at(6)
        assert (paragraph.background, paragraph.clauses[0], paragraph.notes) == ("Deras", "avslå", notes)
    assert get_version_number(stale_form) < paragraph.version
    page = office.post(PAGE, data=stale_form | {"background": "Min"})
    assert (page.status_code, "Den andra skrev Deras" in page.words) == (409, True)


def test_a_save_by_hand_says_which_fields_were_kept(office, stale_form):
    page = office.post(PAGE, data=stale_form | {"notes": "Min"}, follow_redirects=True)
    assert "sedan du öppnade sidan finns kvar: ”Bakgrund” och ”Beslut”." in page.words


def test_accepting_the_other_text_saves_the_remaining_own_changes(office, opened, stale_form):
    page = office.post(PAGE, data=stale_form | {"background": "Min", "notes": "Bara min"})
    fields = page.tree.find(".//form[@id='deras']").iter("input")
    office.post(PAGE, data={field.get("name"): field.get("value") for field in fields})
    paragraph = opened.facts.at(6)
    assert (paragraph.background, paragraph.clauses[0], paragraph.notes) == ("Deras", "avslå", "Bara min")


def test_edit_made_during_conflict_resolution_is_a_new_conflict(office, opened, stale_form):
    page = office.post(PAGE, data=stale_form | {"background": "Min"})
    office.post(PAGE, data=get_paragraph_form(office.get(page_of(PAGE)), 6) | {"background": "Deras nya"})
    assert "Deras nya" in office.post(PAGE, data=page.form()).words


def test_a_refused_page_shows_their_text_and_saves_it_again(office, opened, stale_form):
    page = office.post(PAGE, data=stale_form | {"heading": "", "notes": "Min"})
    assert (page.status_code, page.value("background")) == (422, "Deras")
    office.post(PAGE, data=get_paragraph_form(page, 6) | {"heading": "Ny", "background": "Deras och min"})
    paragraph = opened.facts.at(6)
    assert (paragraph.heading, paragraph.background, paragraph.notes) == ("Ny", "Deras och min", "Min")


def test_field_skipped_by_autosave_still_conflicts_once_corrected(office, opened, stale_form):
    answer = office.post(PAGE, data=stale_form | {"background": "Klocka \x07"}, headers=JSON)
    later = stale_form | {"version": answer.json["version"], "background": "Klocka"}
    assert office.post(PAGE, data=later).status_code == 409
    assert opened.facts.at(6).background == "Deras"


def test_a_row_is_removed_among_those_that_the_page_showed(office, stale_form):
    page = office.post(PAGE, data=stale_form | {"do": "remove:1"})
    assert page.value("clauses-0") == stale_form["clauses-0"]
    assert office.post(PAGE, data=get_paragraph_form(page, 6)).status_code == 409


@pytest.mark.parametrize("marks", ["", " ", " trasigt", " 1.2", " 1.2.3.4.5.6.7"])
def test_stale_page_without_valid_field_hashes_is_a_conflict(office, opened, stale_form, marks):
    sent = stale_form | {"version": f"{get_version_number(stale_form)}{marks}", "notes": "Min"}
    assert office.post(PAGE, data=sent).status_code == 409
    assert opened.facts.at(6).background == "Deras"
