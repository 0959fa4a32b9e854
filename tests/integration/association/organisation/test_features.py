"""Only the features that an association uses are shown."""

import pkgutil
from dataclasses import replace
from urllib.parse import urlsplit

import pytest

from app.association.organisation import queries
from app.association.organisation.queries import get_association
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.association.organisation.services.features import choose_features
from app.association.reminders import services as reminders
from app.kernel.core.actor import Role
from app.kernel.core.features import FEATURES_BY_NAME, Feature, find_features
from app.kernel.core.hooks import Hook
from tests.factories import meetings as make

PAGE = "/forbundet/installningar/delar"


@pytest.fixture
def browser(client, world, sign_in):
    sign_in(client, world.director)
    return client


def list_menu(page):
    return page.tree.xpath("//nav[@aria-label='Huvudmeny']//a/text()")


def test_every_name_in_the_table_of_features_exists():
    for name in FEATURES_BY_NAME:
        pkgutil.resolve_name(name)


@pytest.mark.parametrize(
    ("features", "sections", "public"),
    [({Feature.MEETINGS}, ["Möten"], {"Beslut", "Anslagstavla", "Protokoll"}), ({Feature.MONEY}, ["Ekonomi"], set())],
)
def test_menus_hide_what_is_off_and_its_urls_answer(browser, db_session, features, sections, public):
    choose_features(db_session, actor=None, features=features)

    assert list_menu(browser.get("/oversikt")) == ["Översikt", *sections, "Diarium", "Förbundet"]
    assert set(list_menu(browser.get("/anslagstavla"))) == public
    for path in ("/ansokningar", "/ansokningar/ram", "/sammantraden", "/bokforing"):
        assert browser.get(path).status_code == 200


@pytest.mark.parametrize("path", ["/", "/sok?q=zzqq", "/oversikt/vantar-pa-andra"])
def test_pages_in_use_do_not_link_to_hidden_features(app, browser, new_client, db_session, path):
    choose_features(db_session, actor=None, features={Feature.MEETINGS})
    client = browser if path.startswith("/oversikt") else new_client()

    links = client.get(path).tree.xpath("//main//a[starts-with(@href, '/')]/@href")

    routes = app.url_map.bind("localhost")
    views = [app.view_functions[routes.match(urlsplit(link).path)[0]] for link in links]
    needed = {feature for view in views for feature in find_features(view)}
    assert needed.isdisjoint({Feature.APPLICATIONS, Feature.MONEY})


def test_open_work_is_listed_before_it_is_hidden_and_returns_with_its_feature(browser, db_session, world):
    make.create_seed_meeting(db_session, world)

    def list_meeting_tasks():
        return browser.get("/oversikt/att-gora").tree.xpath("//main//a[contains(@href, '/2017-02-24')]/@href")

    before = list_meeting_tasks()
    question = browser.post(PAGE, data={"features": ["money"]})
    assert question.status_code == 200
    assert list_meeting_tasks() == before != []

    browser.post(PAGE, data={"features": ["money"], "confirmed": question.value("confirmed")})
    assert list_meeting_tasks() == []

    assert browser.post(PAGE, data={"features": ["money", "meetings"]}).status_code < 400
    assert list_meeting_tasks() == before


@pytest.mark.parametrize("features", [[], ["applications"], ["meetings", "year"], ["annat"]])
def test_a_feature_is_refused_without_those_it_requires(browser, db_session, features):
    assert browser.post(PAGE, data={"features": features, "group_name": ""}).status_code == 422
    assert queries.get_hidden_features(db_session) == set()


def test_hidden_settings_keep_their_values_when_the_others_are_saved(browser, db_session):
    stored = replace(settings_queries.get_charter(db_session), move_percent=25)
    association_services.change_settings(db_session, actor=None, charter=stored)
    choose_features(db_session, actor=None, features={Feature.MEETINGS})

    page = browser.get("/forbundet/installningar")
    (form,) = page.tree.xpath("//main//form")
    values = dict(form.form_values())
    assert not {"move_percent", "interim_report", "arrivals_by_mail"} & set(form.inputs.keys())
    browser.post("/forbundet/installningar", data=values | {"summons_days": "9"})

    db_session.expire_all()
    assert settings_queries.get_charter(db_session) == replace(stored, summons_days=9)


def test_reminders_pause_while_their_feature_is_off(db_session, world, monkeypatch):
    calls = []

    def remind(*_):
        calls.append("called")
        return []

    remind.__module__ = "app.funding.reports.notifications"
    monkeypatch.setattr(reminders, "awaited", Hook())
    reminders.awaited.subscribe(remind)
    for features, count in (({Feature.MEETINGS}, 0), (set(Feature), 1)):
        choose_features(db_session, actor=None, features=features)
        reminders.list_awaited_states(db_session)
        assert len(calls) == count


def test_applicants_are_not_listed_with_the_office(browser, new_client, sign_in):
    def list_office():
        return browser.get("/forbundet").tree.xpath("//section[.//@id='kansli' or @id='kansli']//li//text()")

    before = list_office()
    sign_in(new_client(), Role.APPLICANT)

    assert list_office() == before != []


def test_surveys_have_their_own_switch(browser, db_session):
    chosen = {"features": ["meetings", "applications", "money", "year"]}
    shown = []
    for values in (chosen, {"features": [*chosen["features"], "surveys"]}):
        assert browser.post(PAGE, data=values).status_code == 303
        page = browser.get(
            browser.get("/oversikt").tree.xpath("//nav//a[.='Verksamhetsår']/@href")[0], follow_redirects=True
        )
        shown.append({"Enkäter", "Indikatorer"} & set(page.tree.xpath("//a/text()")))

    assert shown == [set(), {"Enkäter", "Indikatorer"}]


def test_surveys_stay_off_where_the_year_was_turned_off_before_they_had_a_switch(browser, db_session):
    get_association(db_session).hidden_features = ["year"]

    assert browser.get(PAGE).form()["features"] == ["meetings", "applications", "money"]
