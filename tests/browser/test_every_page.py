"""Every page of the demonstration, as everybody: accessible, in Swedish, never too wide."""

from collections.abc import Iterator
from functools import cache, partial
from typing import NamedTuple

import pytest
from flask import Flask
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from tests.browser import acts, samples
from tests.support import demonstration as loaded
from tests.support import people
from tests.support.html_client import HtmlClient, Page

ROLES = {
    "anonymous": "",
    "director": "helena",
    "chair": "ingrid",
    "regular": "karin",
    "substitute": "rolf",
    "member of a preparatory group": "lena",
    "auditor": "margareta",
    "applicant": "fatima",
}
# The office sees everything in every state, a part at a time; the others less of the same.
ALL, REST = "", "the rest"
PARTS = ("applications", "meetings", "minutes", REST)
CASES = [("director", part) for part in PARTS] + [(r, ALL) for r in ROLES if r != "director"]
addresses = cache(samples.list_sample_urls)  # nobody changes the demonstration


def test_every_route_has_sample_values(demonstration):
    missing = [
        route.rule for route in samples.list_get_routes(demonstration.app) if samples.find_sampler(route) is None
    ]

    assert not missing, f"add sample values to {samples.__name__} for {missing}"


def create_signed_in_client(app: Flask, key: str) -> HtmlClient:
    """Return a page-checking client, signed in as the demo user ``key`` if given."""
    client = app.test_client()
    client.response_wrapper = Page
    assert isinstance(client, HtmlClient)
    if key:
        with app.app_context(), Session(app.extensions["engine"]) as session:
            email = f"{key}@klubba.example"
            user = session.scalars(select(User).where(User.email == email)).one()
            people.sign_in(session, client, user)
    return client


def is_in_part(endpoint: str, part: str) -> bool:
    """Say whether a route belongs to a part of the pages."""
    package = endpoint.partition(".")[0]
    return part in {ALL, package if package in PARTS else REST}


class FetchedPage(NamedTuple):
    """A path, its status, and the element signatures of its main part and its frame."""

    path: str
    status: int
    main: tuple[str, ...]
    frame: tuple[str, ...]


def compute_layout_signature(page: Page) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the kinds of elements in the main part, and those of the frame with their words."""
    body = next(page.tree.iter("body"))
    main = {body, *next(body.iter("main"), body).iter()}
    inner = {f"{element.tag} {element.get('class')}" for element in main}
    outer = {
        f"{element.tag} {element.get('class')} {(element.text or '').strip()}"
        for element in body.iter()
        if element not in main
    }
    return tuple(sorted(inner)), tuple(sorted(outer))


def iter_distinct_pages(app: Flask, client: HtmlClient, part: str) -> Iterator[FetchedPage]:
    """Yield the sample pages that are distinct enough to be worth checking.

    A page of the same route is looked at again when its parts differ (other classes), for the
    office; each refusal once.
    """
    seen_keys: set[object] = set()
    for address in addresses(app):
        if not is_in_part(address.endpoint, part):
            continue
        response = client.get(address.path)
        if response.location or response.mimetype != "text/html":
            continue
        refused = response.status_code >= 400
        page_kind = str(response.status_code) if refused else address.endpoint
        main, frame = compute_layout_signature(response)
        key = (page_kind, main, frame) if part and not refused else page_kind
        if key not in seen_keys:
            seen_keys.add(key)
            yield FetchedPage(address.path, response.status_code, (page_kind, *main), frame)


@pytest.mark.parametrize(("role", "part"), CASES)
def test_every_page_is_accessible_and_fits(demonstration, chromium, clock, looks_with_scripts, role, part):
    clock.stop(loaded.TODAY)
    app = demonstration.app
    client = create_signed_in_client(app, ROLES[role])
    look = partial(looks_with_scripts, leaving=True)
    house = acts.House(chromium, demonstration.address, look, scripts=True)
    visitor = house.visitor()
    if ROLES[role]:
        acts.copy_session_cookie(client, app, visitor.context)

    fetched_pages = list(iter_distinct_pages(app, client, part))
    first = looks_with_scripts.first
    for path, status, main, frame in fetched_pages:
        # One role is mostly shown what another is, in a frame of its own.
        with first(*main) as new_main, first(*frame) as new_frame:
            if new_main or new_frame:
                assert visitor.page.goto(path).status == status, path
                visitor.wait_for_page()

    house.close()
    assert len(fetched_pages) > 5
    assert 500 not in [fetched_page.status for fetched_page in fetched_pages]
