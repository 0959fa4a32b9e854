"""The accessibility statement has its mandatory parts, and the office keeps it current."""

import pytest

from app.site.accessibility import queries

PAGE, EDIT = "/tillganglighet", "/tillganglighet/andra"


def list_shortcomings(page):
    return {
        heading.text_content(): [item.text_content() for item in heading.getnext()] for heading in page.tree.iter("h3")
    }


def list_dates(page):
    return [moment.get("datetime") for moment in page.tree.iter("time")]


def test_rule_dos_the_statement_is_complete_before_the_office_has_touched_it(world, client):
    page = client.get(PAGE)

    links = [link.get("href") for link in page.tree.iter("a")]
    assert "Webbplatsen är delvis förenlig med lagen" in page.words
    assert list(list_shortcomings(page)) == ["Bristande förenlighet med lagkraven"]
    assert len(list_dates(page)) == 2
    assert any(link.startswith("mailto:kansli@alvbygden.example") for link in links)
    assert EDIT not in links


def test_the_office_publishes_its_own_and_only_a_change_moves_the_date(office, client, clock, world, as_user):
    own = {
        "conformance": "none",
        "faults": "Kartan <b>saknar</b> text.\n\n•\tFilmen saknar textning.",
        "burdens": "Äldre protokoll är skannade.",
        "method": "independent",
        "method_note": "Granskarna i Älvby AB",
        "assessed_on": "2017-01-20",
    }
    assert office.post(EDIT, data=office.get(EDIT).form() | own).location == PAGE
    clock.move(days=1)
    office = as_user(world.director)
    office.post(EDIT, data=office.get(EDIT).form())

    page = client.get(PAGE)
    assert "Webbplatsen är inte förenlig med lagen" in page.words
    assert list_shortcomings(page) == {
        "Bristande förenlighet med lagkraven": ["Kartan <b>saknar</b> text.", "Filmen saknar textning."],
        "Oskäligt betungande anpassning": ["Äldre protokoll är skannade."],
    }
    assert list_dates(page) == ["2017-01-20", "2017-02-15"]

    office.post(EDIT, data=office.get(EDIT).form() | {"conformance": "full", "faults": "", "burdens": ""})
    page = client.get(PAGE)
    assert (list_shortcomings(page), list_dates(page)) == ({}, ["2017-01-20", "2017-02-16"])


def test_exempt_content_is_no_shortcoming_of_a_site_that_conforms(office, client):
    office.post(EDIT, data=office.get(EDIT).form() | {"conformance": "full", "faults": "", "exemptions": "Kartor."})

    assert "(2018:1937). Innehåll som inte omfattas av lagen beskrivs nedan." in client.get(PAGE).words


@pytest.mark.parametrize(
    "values",
    [
        {"conformance": "full"},
        {"faults": " "},
        {"assessed_on": "2017-02-16"},
        {"method": "independent", "method_note": ""},
        {"method": "independent"},  # with Klubba's own note
    ],
)
def test_a_statement_that_contradicts_itself_is_refused(office, db_session, values):
    page = office.post(EDIT, data=office.get(EDIT).form() | values)

    assert (page.status_code, queries.find_stored(db_session)) == (422, None)


def test_the_first_of_two_new_statements_is_not_overwritten(office, db_session):
    form = office.get(EDIT).form()
    office.post(EDIT, data=form | {"faults": "Den första."})

    page = office.post(EDIT, data=form | {"faults": "Den andra."})

    assert (page.status_code, queries.find_stored(db_session).faults) == (409, "Den första.")
