"""The menu sections: who sees which, and what each contains."""

from __future__ import annotations

import re

import pytest
from flask import url_for

from app.kernel.core.actor import Role
from app.kernel.http.menu import PUBLIC_PAGES
from tests.factories.people import create_world

SECTIONS = ("Översikt", "Möten", "Ansökningar", "Ekonomi", "Verksamhetsår", "Diarium", "Förbundet")


def read_nav_links(page, name):
    """Map each link text in a navigation element to its ``aria-current`` value."""
    (nav,) = page.tree.xpath(f"//nav[@aria-label='{name}']") or [None]
    if nav is None:
        return {}
    return {a.text_content().strip(): a.get("aria-current") for a in nav.iter("a")}


@pytest.mark.parametrize(
    ("role", "sections"),
    [
        (Role.DIRECTOR, SECTIONS),
        (Role.AUDITOR, SECTIONS),
        (Role.CHAIR, ("Översikt", "Möten", "Ansökningar", "Ekonomi", "Verksamhetsår", "Förbundet")),
        (Role.REGULAR, ("Översikt", "Möten", "Ansökningar", "Ekonomi", "Verksamhetsår", "Förbundet")),
        (Role.APPLICANT, ("Översikt", "Ansökningar")),
    ],
)
def test_each_role_sees_only_its_menu_sections(client, db_session, sign_in, role, sections):
    create_world(db_session, logins=False)
    sign_in(client, role)

    assert tuple(read_nav_links(client.get("/oversikt"), "Huvudmeny")) == sections


@pytest.mark.parametrize(("role", "limit"), [(Role.DIRECTOR, 18), (Role.CHAIR, 10), (Role.REGULAR, 10)])
def test_the_number_of_tabs_is_limited(app, client, db_session, sign_in, role, limit):
    create_world(db_session, logins=False)
    sign_in(client, role)

    tabs = []
    for href in client.get("/oversikt").tree.xpath("//nav[@id='huvudmeny']//a/@href"):
        page = client.get(href, follow_redirects=True)
        tabs += page.tree.xpath("//nav[contains(@class, 'site-places')]//a/text()")
    if role is Role.DIRECTOR:
        tabs += [item.tab for item in app.extensions["menu"] if item.shown_if]

    assert "Kalender" in tabs
    assert len(tabs) <= limit, "make the new page a filter or a section under an existing tab"


def test_tabs_and_filter_are_shown_on_list_pages_only(client, db_session, sign_in):
    create_world(db_session, logins=False)
    sign_in(client, Role.DIRECTOR)

    page = client.get("/delegationsbeslut")
    assert read_nav_links(page, "Huvudmeny")["Möten"] == "page"
    assert read_nav_links(page, "Möten") == {"Kalender": None, "Beslut": "page", "Styrelsens uppdrag": None}
    assert read_nav_links(page, "Visa") == {
        "Beslutsförteckning": None,
        "Delegationsbeslut": "page",
        "Beslut per capsulam": None,
    }

    page = client.get("/delegationsbeslut/nytt")
    assert read_nav_links(page, "Huvudmeny")["Möten"] == "page"
    assert read_nav_links(page, "Möten") == read_nav_links(page, "Visa") == {}


def test_the_year_links_to_its_pages_that_have_no_tab(client, db_session, sign_in):
    create_world(db_session, logins=False)
    sign_in(client, Role.REGULAR)

    hrefs = client.get("/aret", follow_redirects=True).tree.xpath("//aside//a/@href")

    headings = [client.get(href, follow_redirects=True).heading.replace("\N{SOFT HYPHEN}", "") for href in hrefs]
    names = [re.sub(r" \d{4}$", "", heading) for heading in headings]
    assert names == ["Årets dokument", "Sammanträdesplan", "Mål", "Enkäter", "Indikatorer"]


def test_every_prefix_in_the_menu_matches_a_view(app):
    prefixes = [prefix for item in app.extensions["menu"] for prefix in (*item.lists, *item.covers)]

    assert [prefix for prefix in prefixes if not any(name.startswith(prefix) for name in app.view_functions)] == []


def test_the_user_menu_has_only_the_account_and_the_public_pages(client, db_session, sign_in):
    create_world(db_session, logins=False)
    sign_in(client, Role.DIRECTOR)

    assert list(read_nav_links(client.get("/oversikt"), "Min meny")) == ["Mitt konto", "Publika sidor"]


def test_visitors_have_the_public_pages(client, db_session):
    create_world(db_session, logins=False)

    page = client.get("/anslagstavla")
    assert read_nav_links(page, "Huvudmeny") == {
        "Beslut": None,
        "Sök medel": None,
        "Beviljade insatser": None,
        "Anslagstavla": "page",
        "Protokoll": None,
        "Resultat": None,
    }


def test_no_two_menu_items_share_a_label(app):
    labels = [item.label for item in app.extensions["menu"] if not item.fallback_for]

    assert sorted(labels) == sorted(set(labels))


def test_every_menu_item_has_the_heading_of_its_page(app, client, db_session, sign_in):
    create_world(db_session, logins=False)
    sign_in(client, Role.DIRECTOR)
    # "Publika sidor" leads to another menu, not to a page of its own. A fallback is not in this menu.
    items = [item for item in app.extensions["menu"] if item.label != PUBLIC_PAGES and not item.fallback_for]
    with app.test_request_context():
        urls = {item.label: url_for(item.endpoint) for item in items if not item.shown_if or item.shown_if()}

    headings = {}
    for label, url in urls.items():
        heading = client.get(url, follow_redirects=True).heading.replace("\N{SOFT HYPHEN}", "")
        headings[label] = re.sub(r" \d{4}$", "", heading)

    assert headings == {label: label for label in urls}
