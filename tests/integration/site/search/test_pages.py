"""The page of the search and the field that leads to it."""

import pytest

from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.kernel.core.actor import Role
from app.site.search import services
from app.site.search.queries import phrases
from tests.factories import people


@pytest.fixture
def world(db_session, clock):
    return people.create_world(db_session, logins=False)


def open_case(session, heading: str):
    return register_cases.open_case(session, actor=None, heading=heading)


def test_the_field_in_the_header_leads_to_the_page(office):
    form = office.get("/oversikt").tree.find(".//header//form[@role='search']")

    assert form is not None
    assert (form.get("method"), form.get("action")) == ("get", "/sok")


def test_hit_shows_its_kind_and_highlights_the_inflected_word(office, db_session):
    matching_case = open_case(db_session, "Förlängning av insatserna <b>nu</b>")

    page = office.get("/sok?q=insats")

    hit = page.tree.find(".//ol[@class='search-hits']/li")
    assert hit.find("./span").text == "Ärende"
    assert hit.find("./a").get("href") == f"/diarium/{matching_case.id}"
    assert [mark.text for mark in hit.iter("mark")] == ["insatserna"]
    assert "<b>nu</b>" in page.words


def test_kinds_are_links_with_their_numbers(office, db_session):
    owner = open_case(db_session, "Språkkafé")
    register_records.register_record(db_session, actor=None, case_id=owner.id, content="Om språkkaféet")

    page = office.get("/sok?q=språkkafé")
    narrowed = office.get("/sok?q=språkkafé&visa=handlingar")

    links = {a.get("href"): "".join(a.itertext()) for a in page.tree.iterfind(".//nav[@class]//a")}
    assert links["/sok?q=spr%C3%A5kkaf%C3%A9&visa=arenden"] == "Ärenden (1)"
    assert "Allt (2)" in narrowed.words
    assert "Om språkkaféet" in narrowed.words
    assert len(narrowed.tree.findall(".//ol[@class='search-hits']/li")) == 1


def test_an_empty_result_says_what_to_try(office, client, new_client):
    assert "Inget hittades för ”hittepå”" in office.get("/sok?q=hittepå").words
    assert "Ta bort något av orden" not in office.get("/sok?q=hittepå").words
    assert "Ta bort något av orden" in office.get("/sok?q=hittepå ord").words
    assert "Ta bort citattecknen" in office.get('/sok?q="hittepå ord"').words
    assert "begära ut" in new_client().get("/sok?q=hittepå").words


@pytest.mark.both_databases
@pytest.mark.parametrize(
    "typed", ["", "%20", "?", "och", "%00%27%22--", "%F0%9F%92%A9", "a" * 500, "((((", "§", "1" * 99, '""a(*"[b"']
)
def test_any_query_returns_a_page(office, typed):
    assert office.get(f"/sok?q={typed}&visa=inget&sida=-3").status_code == 200


def test_the_page_says_when_a_phrase_was_not_looked_for_in_every_hit(office, db_session, monkeypatch):
    monkeypatch.setattr(phrases, "MAX_READ", 2)
    for _ in range(2):
        open_case(db_session, "Nya lokaler")
    page = office.get('/sok?q="nya lokaler"')
    assert [mark.text for mark in page.tree.iter("mark")] == ["Nya lokaler"] * 2
    assert "fler träffar" not in page.words

    open_case(db_session, "Nya lokaler")

    assert "bara i de 2 första träffarna" in office.get('/sok?q="nya lokaler"').words


def test_the_public_finds_nothing_that_is_not_published(new_client, sign_in, db_session, world):
    open_case(db_session, "Hemlig överläggning")
    citizen, applicant = new_client(), new_client()
    sign_in(applicant, Role.APPLICANT)

    for browser in (citizen, applicant):
        page = browser.get("/sok?q=överläggningen")
        assert "Inget hittades" in page.words
        assert "Hemlig" not in page.text


def test_the_page_says_so_while_the_index_is_being_filled(office, db_session):
    assert "Sökindexet uppdateras" in office.get("/sok").words
    db_session.commit()

    services.backfill()

    assert "Sökindexet uppdateras" not in office.get("/sok").words


def test_a_day_that_does_not_exist_is_found_as_it_was_written(office, db_session):
    matching_case = open_case(db_session, "Möte 2018-02-30")

    hits = office.get("/sok?q=2018-02-30").tree.findall(".//ol[@class='search-hits']/li/a")

    assert [hit.get("href") for hit in hits] == [f"/diarium/{matching_case.id}"]
