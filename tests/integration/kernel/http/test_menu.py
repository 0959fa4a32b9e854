"""The six menu sections: who sees which, and what each contains."""

from __future__ import annotations

import re

import pytest
from flask import url_for

from app.kernel.core.actor import Role
from app.kernel.http.menu import PUBLIC_PAGES, SECTIONS
from tests.factories.people import create_world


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
        (Role.CHAIR, ("Översikt", "Möten", "Ansökningar", "Ekonomi", "Verksamhetsår")),
        (Role.REGULAR, ("Översikt", "Möten", "Ansökningar", "Ekonomi", "Verksamhetsår")),
        (Role.APPLICANT, ("Översikt", "Ansökningar", "Insatser")),
    ],
)
def test_each_role_sees_only_its_menu_sections(client, db_session, sign_in, role, sections):
    create_world(db_session, logins=False)
    sign_in(client, role)

    assert tuple(read_nav_links(client.get("/oversikt"), "Huvudmeny")) == sections


def test_submenu_is_shown_on_list_pages_only(client, db_session, sign_in):
    create_world(db_session, logins=False)
    sign_in(client, Role.DIRECTOR)

    page = client.get("/uppdrag")
    assert read_nav_links(page, "Huvudmeny")["Möten"] == "page"
    submenu = read_nav_links(page, "Möten")
    assert list(submenu) == ["Sammanträden", "Beslutsförteckning", "Uppdrag", "Delegationsbeslut", "Styrdokument"]
    assert [name for name, current in submenu.items() if current] == ["Uppdrag"]

    page = client.get("/sammantraden/nytt")
    assert read_nav_links(page, "Huvudmeny")["Möten"] == "page"
    assert read_nav_links(page, "Möten") == {}


def test_user_menu_depends_on_the_role(client, db_session, sign_in):
    create_world(db_session, logins=False)
    sign_in(client, Role.REGULAR)
    assert list(read_nav_links(client.get("/oversikt"), "Min meny")) == ["Mitt konto", "Publika sidor"]

    sign_in(client, Role.DIRECTOR)
    director_links = ["Mitt konto", "Förbundet", "Importera", "Publika sidor"]
    assert list(read_nav_links(client.get("/oversikt"), "Min meny")) == director_links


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
    labels = [item.label for item in app.extensions["menu"]]

    assert sorted(labels) == sorted(set(labels))


def test_every_menu_item_has_the_heading_of_its_page(app, client, db_session, sign_in):
    create_world(db_session, logins=False)
    sign_in(client, Role.DIRECTOR)
    # "Publika sidor" leads to another menu, not to a page of its own.
    items = [item for item in app.extensions["menu"] if item.label != PUBLIC_PAGES]
    with app.test_request_context():
        urls = {item.label: url_for(item.endpoint) for item in items if not item.shown_if or item.shown_if()}

    headings = {}
    for label, url in urls.items():
        heading = client.get(url, follow_redirects=True).heading.replace("\N{SOFT HYPHEN}", "")
        headings[label] = re.sub(r" \d{4}$", "", heading)

    assert headings == {label: label for label in urls}
