"""Every page of the demonstration, as everybody: accessible, in Swedish, never too wide."""

from __future__ import annotations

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
addresses = cache(samples.addresses)  # nobody changes the demonstration


def test_every_route_has_sample_values(demonstration):
    missing = [r.rule for r in samples.routes(demonstration.app) if samples.maker_of(r) is None]

    assert not missing, f"add sample values to {samples.__name__} for {missing}"


def browser_of(app: Flask, key: str) -> HtmlClient:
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


def belongs(endpoint: str, part: str) -> bool:
    """Say whether a route belongs to a part of the pages."""
    package = endpoint.partition(".")[0]
    return part in {ALL, package if package in PARTS else REST}


class Met(NamedTuple):
    """A path, its status, and the element signatures of its main part and its frame."""

    path: str
    status: int
    main: tuple[str, ...]
    frame: tuple[str, ...]


def made_of(page: Page) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the kinds of elements in the main part, and those of the frame with their words."""
    body = next(page.tree.iter("body"))
    main = {body, *next(body.iter("main"), body).iter()}
    inner = {f"{e.tag} {e.get('class')}" for e in main}
    outer = {
        f"{e.tag} {e.get('class')} {(e.text or '').strip()}" for e in body.iter() if e not in main
    }
    return tuple(sorted(inner)), tuple(sorted(outer))


def pages(app: Flask, client: HtmlClient, part: str) -> Iterator[Met]:
    """Yield the sample pages that are distinct enough to be worth checking.

    A page of the same route is looked at again when its parts differ (other classes), for the
    office; each refusal once.
    """
    seen: set[object] = set()
    for address in addresses(app):
        if not belongs(address.endpoint, part):
            continue
        answer = client.get(address.path)
        if answer.location or answer.mimetype != "text/html":
            continue
        refused = answer.status_code >= 400
        what = str(answer.status_code) if refused else address.endpoint
        main, frame = made_of(answer)
        key = (what, main, frame) if part and not refused else what
        if key not in seen:
            seen.add(key)
            yield Met(address.path, answer.status_code, (what, *main), frame)


@pytest.mark.parametrize(("role", "part"), CASES)
def test_every_page_is_accessible_and_fits(
    demonstration, chromium, clock, looks_with_scripts, role, part
):
    clock.stop(loaded.TODAY)
    app = demonstration.app
    client = browser_of(app, ROLES[role])
    look = partial(looks_with_scripts, leaving=True)
    house = acts.House(chromium, demonstration.address, look, scripts=True)
    visitor = house.visitor()
    if ROLES[role]:
        acts.hand_over(client, app, visitor.context)

    met = list(pages(app, client, part))
    first = looks_with_scripts.first
    for path, status, main, frame in met:
        # One role is mostly shown what another is, in a frame of its own.
        with first(*main) as new_main, first(*frame) as new_frame:
            if new_main or new_frame:
                assert visitor.page.goto(path).status == status, path
                visitor.arrive()

    house.close()
    assert len(met) > 5
    assert 500 not in [one.status for one in met]
