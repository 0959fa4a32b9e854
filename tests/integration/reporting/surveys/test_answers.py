"""Answering by a link, and what is left of it."""

import logging
import re
from copy import deepcopy
from datetime import date

import pytest
from sqlalchemy import MetaData, select

from app.funding.figures.domain.measures import Gender
from app.kernel.core.actor import Role
from app.kernel.database import engines
from app.reporting.surveys import queries, services
from tests.factories import surveys
from tests.factories.surveys import FIRST, YES_OR_NO


def post_answers(browser, link, page=None, **chosen):
    page = page or browser.get(f"/svara/{link.code}")
    data = page.form() | (chosen or {FIRST.key: "5", YES_OR_NO.key: "1", "kon": "women"})
    return browser.post(page.request.full_path, data=data, without_token=True)


def dump_database(session):
    """Return every row of every table, found by reflecting the database."""
    tables = MetaData()
    tables.reflect(session.connection())
    return {
        name: sorted((dict(row._mapping) for row in session.execute(select(table))), key=repr)
        for name, table in tables.tables.items()
    }


@pytest.mark.both_databases
@pytest.mark.filterwarnings("ignore:(Skipped unsupported reflection|Did not recognize type)")
def test_rule_anon_an_answer_changes_nothing_in_the_database_but_counts(
    db_session, link, new_client, sign_in, clock, caplog, app
):
    stranger, member = new_client(), new_client()
    sign_in(member, Role.REGULAR)
    db_session.commit()
    before, files = (dump_database(db_session), set(app.extensions["settings"].storage_dir.rglob("*")))
    clock.move(minutes=20)  # long enough for a login's use to be noted
    caplog.clear()

    with caplog.at_level(logging.DEBUG, logger="app"):
        for browser in (stranger, member):
            page = browser.get(f"/svara/{link.code}")
            for fetched in re.findall(r'"(/static/[^"]+)"', page.text):
                assert browser.get(fetched).status_code == 200
            sent = post_answers(browser, link, page)
            thanks = browser.get(sent.location)
            assert thanks.heading == "Tack för dina svar!"
            assert not any("Set-Cookie" in response.headers for response in (page, sent, thanks))

    after, expected = dump_database(db_session), deepcopy(before)
    (row,) = expected["survey_invitation"]
    women = row["counts"]["women"]
    women["sheets"][0] = women[FIRST.key][5] = women[YES_OR_NO.key][1] = 2
    row["marks"] = after["survey_invitation"][0]["marks"]
    assert after == expected
    assert [len(mark) for mark in row["marks"].split()] == [12, 12]
    assert not [log_record for log_record in caplog.records if log_record.name.startswith("app")]
    assert set(app.extensions["settings"].storage_dir.rglob("*")) == files


def test_rule_anon_nothing_is_shown_until_it_closes_and_it_never_opens_again(
    db_session, client, director, link, new_client
):
    survey, link_url = surveys.build_survey_path(link), surveys.build_link_path(link)
    pages = ["/oversikt", "/enkater", survey, f"{survey}/steg/stang", link_url, f"{link_url}/bunt/ny"]
    pages += ["/indikatorer/2017", f"/svara/{link.code}"]
    before = [client.get(url).words for url in pages]
    assert not [page_text for page_text in before if "Sidan finns inte" in page_text]

    post_answers(new_client(), link)

    assert [client.get(url).words for url in pages] == before
    assert queries.load_counted_surveys(db_session, 2017) == queries.list_counted_years(db_session) == []
    assert surveys.close_survey(db_session, director, link).answers(FIRST) == [0, 0, 0, 0, 0, 1]
    assert link.marks == ""
    client.post(f"{survey}/steg/oppna")
    assert link.survey.state == "closed"


def test_a_double_tap_counts_once_and_the_next_person_counts_too(db_session, director, link, new_client):
    tablet = new_client()
    page = tablet.get(f"/svara/{link.code.upper()}.")

    post_answers(tablet, link, page)
    assert "De räknas en gång" in tablet.get(post_answers(tablet, link, page).location).words
    post_answers(tablet, link)

    assert surveys.close_survey(db_session, director, link).sheets(Gender.WOMEN) == 2


def test_questions_may_be_skipped_but_not_all_of_them(db_session, director, link, new_client):
    phone = new_client()

    nothing = post_answers(phone, link, **{FIRST.key: "6", YES_OR_NO.key: "", "kon": "men"})
    post_answers(phone, link, **{FIRST.key: "0", YES_OR_NO.key: "-1", "3.staff": "1", "kon": "all"})

    assert (nothing.status_code, "minst en fråga" in nothing.words) == (422, True)
    link_counts = surveys.close_survey(db_session, director, link)
    assert (link_counts.sheets(), link_counts.sheets(Gender.NOT_STATED)) == (1, 1)
    assert (link_counts.answers(FIRST), link_counts.answers(YES_OR_NO)) == ([1, 0, 0, 0, 0, 0], [0, 0])


def test_a_link_says_when_it_takes_no_answers(db_session, client, director, link, new_client, clock):
    phone, draft = new_client(), surveys.create_draft_survey(db_session, director, 2018)
    link.survey.last_day = date(2017, 2, 15)
    page = phone.get(f"/svara/{link.code}")
    assert "har inte öppnat" in phone.get(f"/svara/{draft.code}").words
    assert "felskriven" in phone.get("/svara/finnsinte").words
    assert phone.post(f"/svara/{draft.code}%20", without_token=True).status_code == 409
    assert "Stäng eller förläng" not in client.get("/oversikt").words

    clock.stop("2017-02-16T00:01")
    assert "kom inte med" in post_answers(phone, link, page).words
    assert "är stängd" in phone.get(f"/svara/{link.code}").words
    assert [survey.id for survey in queries.list_overdue_surveys(db_session)] == [link.survey_id]

    link.survey.last_day = None
    db_session.flush()
    surveys.close_survey(db_session, director, link)
    assert post_answers(phone, link, page).status_code == 409
    assert queries.load_counted_surveys(db_session, 2017)[0].links[0].sheets() == 0


def test_a_link_that_is_added_to_an_open_survey_counts_by_itself(db_session, director, link, new_client):
    staff = services.create_invitation(db_session, actor=director, survey=link.survey, group="staff")
    phone = new_client()

    assert "kvinna" not in phone.get(f"/svara/{staff.code}").words
    post_answers(phone, staff, **{"3.staff": "4", "kon": "men"})

    assert surveys.close_survey(db_session, director, staff).sheets(Gender.ALL) == 1


def test_a_translation_is_read_from_the_right_with_swedish_where_it_lacks(client, link, new_client):
    address = f"{surveys.build_survey_path(link)}/sprak"
    assert "Tigrinja" in client.get(address).words
    page = client.get(f"{address}?sprak=ar")
    names = {label.text.strip(): label.get("for") for label in page.tree.iter("label")}
    typed = page.form() | {names[FIRST.text]: "سؤال <b>", names["Tack för dina svar!"]: "شكرا"}
    client.post(f"{address}?sprak=ar", data=typed)

    phone = new_client()
    translated_page = phone.get(f"/svara/{link.code}?sprak=ar")

    assert (translated_page.tree.get("lang"), translated_page.tree.get("dir")) == ("ar", "rtl")
    assert "1. سؤال <b>" in translated_page.words
    assert '<span lang="sv" dir="ltr">Alltid</span>' in translated_page.text
    assert phone.get(post_answers(phone, link, translated_page).location).heading == "شكرا"
    assert "Arabiska , 2 av" in client.get(surveys.build_survey_path(link)).words
    assert client.post(f"{address}?sprak=ar", data=typed).status_code == 303  # the same again
    client.post(f"{address}?sprak=ar", data=page.form() | {names["Alltid"]: "دائما"})
    assert sorted(link.survey.translations["ar"].values()) == ["دائما", "سؤال <b>", "شكرا"]
    stale = client.post(f"{address}?sprak=ar", data=page.form() | {"version": 1})
    assert (stale.status_code, stale.value(names[FIRST.text])) == (409, "سؤال <b>")
    client.post(f"{address}?sprak=ar", data=page.form() | {"version": link.survey.version_id})
    assert link.survey.translations == {}


@pytest.mark.both_databases
def test_a_trial_is_thrown_away_and_its_forms_count_nowhere(db_session, client, director, link, new_client):
    phone, home = new_client(), surveys.build_survey_path(link)
    wrong = services.create_invitation(db_session, actor=director, survey=link.survey, group="ongoing", name="Fel")
    post_answers(phone, wrong)
    page = phone.get(f"/svara/{wrong.code}")

    client.post(f"{surveys.build_link_path(wrong)}/ta-bort")
    right = services.create_invitation(db_session, actor=director, survey=link.survey, group="ongoing", name="Rätt")
    assert post_answers(phone, wrong, page).heading == "Vi hittar inte enkäten"
    assert surveys.close_survey(db_session, director, right).sheets() == 0
    assert "är stängd" in client.post(f"{surveys.build_link_path(right)}/ta-bort").words

    assert "alla svar" in client.get(f"{home}/ta-bort").words
    client.post(f"{home}/ta-bort")
    assert queries.list_counted_years(db_session) == []


@pytest.mark.both_databases
def test_rule_anon_the_closing_leaves_no_earlier_counts_in_sqlites_files(app, db_session, client, link, new_client):
    post_answers(new_client(), link)
    post_answers(new_client(), link)

    assert client.post(f"{surveys.build_survey_path(link)}/steg/stang").status_code == 303

    if file := engines.sqlite_path(app.extensions["engine"]):
        raw_bytes = b"".join(path.read_bytes() for path in file.parent.glob(f"{file.name}*"))
        assert (b'"sheets": [2]' in raw_bytes, b'"sheets": [1]' in raw_bytes) == (True, False)
