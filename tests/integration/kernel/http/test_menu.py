"""The menu sections: who sees which, and what each contains."""

import re

import pytest
from flask import url_for

from app.kernel.core.actor import Actor, Role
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


@pytest.mark.parametrize(("role", "limit"), [(Role.DIRECTOR, 24), (Role.CHAIR, 13), (Role.REGULAR, 13)])
def test_the_number_of_pages_under_the_main_menu_is_limited(app, role, limit):
    actor = Actor(1, 1, "Namn", seats=frozenset({(role, None if role is Role.DIRECTOR else 1)}))
    items = [item for item in app.extensions["menu"] if item.tab and not item.fallback_for]

    pages = {(item.section, item.tab, item.label) for item in items if item.permission.allows(actor)}

    assert ("Möten", "Alla möten", "Möten") in pages
    assert len(pages) <= limit, "merge the new page into a list, or link to it from one"
    assert len(pages) == len({(section, tab) for section, tab, _ in pages}), "a page has two rows of navigation at most"


def test_tabs_are_shown_on_list_pages_only(client, db_session, sign_in):
    create_world(db_session, logins=False)
    sign_in(client, Role.DIRECTOR)

    page = client.get("/sammantraden/beslut")
    assert read_nav_links(page, "Huvudmeny")["Möten"] == "page"
    assert read_nav_links(page, "Möten") == {"Alla möten": None, "Beslut": "page", "Styrelsens uppdrag": None}

    page = client.get("/delegationsbeslut/nytt")
    assert read_nav_links(page, "Huvudmeny")["Möten"] == "page"
    assert read_nav_links(page, "Möten") == {}


def test_the_year_links_to_its_pages_that_have_no_tab(client, db_session, sign_in):
    create_world(db_session, logins=False)
    sign_in(client, Role.REGULAR)

    hrefs = client.get("/aret", follow_redirects=True).tree.xpath("//aside//a/@href")

    headings = [client.get(href, follow_redirects=True).heading.replace("\N{SOFT HYPHEN}", "") for href in hrefs]
    names = [re.sub(r" \d{4}$", "", heading) for heading in headings]
    assert names == ["Årets dokument", "Enkäter"]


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
    # One page may have two URLs, with different permissions.
    pages = {(item.section, item.tab, item.label) for item in app.extensions["menu"] if not item.fallback_for}
    labels = [label for _, _, label in pages]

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
