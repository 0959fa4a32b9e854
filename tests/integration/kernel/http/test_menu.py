"""The six menu sections: who sees which, and what each contains."""

from __future__ import annotations

import re

import pytest
from flask import url_for

from app.kernel.core.actor import Role
from app.kernel.http.menu import PUBLIC_PAGES, SECTIONS
from tests.factories.people import create_world


def links(page, name):
    """Map each link text in a navigation element to its ``aria-current`` value."""
    (found,) = page.tree.xpath(f"//nav[@aria-label='{name}']") or [None]
    if found is None:
        return {}
    return {a.text_content().strip(): a.get("aria-current") for a in found.iter("a")}


@pytest.mark.parametrize(
    ("role", "doors"),
    [
        (Role.DIRECTOR, SECTIONS),
        (Role.AUDITOR, SECTIONS),
        (Role.CHAIR, ("Översikt", "Möten", "Ansökningar", "Ekonomi", "Verksamhetsår")),
        (Role.REGULAR, ("Översikt", "Möten", "Ansökningar", "Ekonomi", "Verksamhetsår")),
        (Role.APPLICANT, ("Översikt", "Ansökningar")),
    ],
)
def test_everybody_sees_the_doors_that_lead_somewhere(client, db_session, sign_in, role, doors):
    create_world(db_session, logins=False)
    sign_in(client, role)

    assert tuple(links(client.get("/oversikt"), "Huvudmeny")) == doors


def test_a_list_shows_the_others_behind_its_door_and_a_page_of_a_list_does_not(
    client, db_session, sign_in
):
    create_world(db_session, logins=False)
    sign_in(client, Role.DIRECTOR)

    page = client.get("/uppdrag")
    assert links(page, "Huvudmeny")["Möten"] == "page"
    places = links(page, "Möten")
    assert list(places) == ["Sammanträden", "Beslutsförteckning", "Uppdrag", "Delegationsbeslut"]
    assert [name for name, current in places.items() if current] == ["Uppdrag"]

    page = client.get("/sammantraden/nytt")
    assert links(page, "Huvudmeny")["Möten"] == "page"
    assert links(page, "Möten") == {}


def test_what_is_ones_own_is_under_ones_initials(client, db_session, sign_in):
    create_world(db_session, logins=False)
    sign_in(client, Role.REGULAR)
    assert list(links(client.get("/oversikt"), "Min meny")) == ["Mitt konto", "Publika sidor"]

    sign_in(client, Role.DIRECTOR)
    own = ["Mitt konto", "Förbundet", "Importera", "Publika sidor"]
    assert list(links(client.get("/oversikt"), "Min meny")) == own


def test_visitors_have_the_public_pages(client, db_session):
    create_world(db_session, logins=False)

    page = client.get("/anslagstavla")
    assert links(page, "Huvudmeny") == {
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
        urls = {item.label: url_for(item.endpoint) for item in items}

    headings = {}
    for label, url in urls.items():
        heading = client.get(url, follow_redirects=True).heading.replace("\N{SOFT HYPHEN}", "")
        headings[label] = re.sub(r" \d{4}$", "", heading)

    assert headings == {label: label for label in urls}
