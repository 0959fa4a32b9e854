"""Users may open every link they are given: in tasks, the overview and e-mails."""

import re
from datetime import timedelta

import pytest
from flask import Flask
from flask.testing import FlaskClient
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.organisation.models import Seat, Setting
from app.kernel.core import clock
from app.kernel.mail.outbox import OutboxMessage
from tests.support import demonstration, people
from tests.support.html_client import Page

STARTS = ("/oversikt", "/oversikt/att-gora")
DIRECTOR = "helena@klubba.example"
OFFICE = {DIRECTOR, "jonas@klubba.example"}
FORMER = "karin@klubba.example"  # a member when it met, to sign, and replaced since
SIGNED = ("/sammantraden/2018-10-05/justering", "/sammantraden/2018-10-05/granskning")


def end_seats(session: Session, email: str) -> None:
    today = demonstration.TODAY.date()
    person = select(User.person_id).where(User.email == email).scalar_subquery()
    for seat in session.scalars(select(Seat).where(Seat.person_id == person)):
        if seat.valid_from >= today:
            session.delete(seat)
        elif seat.valid_to is None or seat.valid_to >= today:
            seat.valid_to = today - timedelta(days=1)
    session.commit()


def play_later_changes(app: Flask, session: Session) -> None:
    """Change what e-mails referred to: move and cancel meetings, withdraw a question."""
    director = session.scalars(select(User).where(User.email == DIRECTOR)).one()
    office = signed_in(app, session, director)
    session.merge(Setting(name="per_capsulam", value=True, changed_at=clock.now()))
    session.commit()  # a session that reads on SQLite holds the lock

    def submit(url: str, **values: str) -> str:
        form = office.get(url).form()
        response = office.post(url, data=form | values)
        assert response.status_code == 303, (url, response.words)
        return response.location

    submit("/sammantraden/2018-11-23/kallelse", late_accepted="y")
    submit("/sammantraden/2018-11-23/stall-in", reason="Flera kan inte komma.")
    submit("/sammantraden/2018-10-26/andra", held_on="2018-10-30")
    submit("/sammantraden/2018-10-30/kallelse", late_accepted="y")
    question = {
        "considered": "y",
        "reason": "Svar behövs före månadsskiftet.",
        "clauses-0": "bevilja 20 000 kr",
        "deadline": "2018-10-24",
        "do": "save",
    }
    for heading in ("Medfinansiering av föräldrakurs", "Lokal för öppet hus"):
        papers_url = submit("/per-capsulam/ny", heading=heading, **question)
        decision_url = papers_url.removesuffix("/handlingar")
        submit(f"{decision_url}/skicka", nobody_recused="y")
    submit(f"{decision_url}/aterta", reason="Lokalen är redan bokad.")


def map_email_links_by_recipient(app: Flask, session: Session) -> dict[str, set[str]]:
    """Map each recipient to this installation's URLs in their e-mails."""
    base = re.escape(app.extensions["settings"].base_url.rstrip("/"))
    links_by_recipient: dict[str, set[str]] = {}
    for message in session.scalars(select(OutboxMessage)):
        links = re.findall(rf"{base}(/\S*[^\s.,)])", message.body)
        links_by_recipient.setdefault(message.recipient.lower(), set()).update(links)
    return links_by_recipient


def links_on(client: FlaskClient, url: str) -> set[str]:
    """Return where the links of a page lead, without those of its menu."""
    page = client.get(url, follow_redirects=True)
    assert isinstance(page, Page)
    main = page.tree.find(".//main")
    hrefs = [a.get("href") or "" for a in main.iter("a")] if main is not None else []
    return {href.partition("#")[0] for href in hrefs if href.startswith("/")}


def crawl_links(client: FlaskClient, start: str) -> tuple[dict[str, str], int]:
    """Follow a link of every kind from every kind of page; return the refused, and how many.

    The menu is the same on every page and is followed from the first alone.
    """
    followed: set[tuple[str, str]] = set()
    visited: set[str] = set()
    refused_links: dict[str, str] = {}
    queue = [(start, "")]
    while queue:
        url, page = queue.pop(0)
        if url in visited or (link_kind := (url_pattern(url), url_pattern(page))) in followed:
            continue
        followed.add(link_kind)
        visited.add(url)
        response = client.get(url, follow_redirects=True)
        if response.status_code >= 400:
            refused_links[url] = page
        elif response.mimetype == "text/html" and isinstance(response, Page):
            part = response.tree.find(".//main") if page else response.tree
            links = (a.get("href") or "" for a in part.iter("a")) if part is not None else ()
            queue += [(link.partition("#")[0], url) for link in links if link[:1] == "/"]
    return refused_links, len(followed)


def url_pattern(url: str) -> str:
    """Return a URL without the numbers that identify a meeting, case or year."""
    return re.sub(r"\d[\d-]*", "0", url.partition("?")[0])


def map_refused_urls(client: FlaskClient, urls: set[str]) -> dict[str, int]:
    statuses = {url: client.get(url, follow_redirects=True).status_code for url in urls}
    return {url: status for url, status in statuses.items() if status >= 400}


def signed_in(app: Flask, session: Session, user: User) -> FlaskClient:
    """Return a browser that does not lint: here only where the links lead counts."""
    client = FlaskClient(app, Page)
    people.sign_in(session, client, user)
    return client


@pytest.mark.thorough(reason="it follows every link; CI follows one of each kind")
def test_users_may_open_every_link_in_their_tasks_and_emails(demonstrated):
    # Signed in first: within an application context every request would be by the same person.
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        play_later_changes(demonstrated, session)
        end_seats(session, FORMER)
        email_links = map_email_links_by_recipient(demonstrated, session)
        users = session.scalars(select(User).order_by(User.id)).all()
        browsers = {user.email: signed_in(demonstrated, session, user) for user in users}

    links_by_email, refusals_by_email = {}, {}
    for email, client in browsers.items():
        # What is signed is read whole: minutes, annexes and files.
        starts = (*STARTS, *(SIGNED if email == FORMER else ()))
        links_by_email[email] = set().union(email_links.get(email, ()), *(links_on(client, s) for s in starts))
        if refusals := map_refused_urls(client, links_by_email[email]):
            refusals_by_email[email] = refusals

    assert not refusals_by_email
    assert SIGNED[0] in links_by_email[FORMER]
    assert any("/bilaga/" in link for link in links_by_email[FORMER])
    assert "/per-capsulam/1" in links_by_email[FORMER]
    assert len(links_by_email) > 20

    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        everybody = set(browsers) - OFFICE
        for email in everybody:
            end_seats(session, email)
    old = {email: map_refused_urls(browsers[email], email_links.get(email, set())) for email in everybody}
    assert {email: refusals for email, refusals in old.items() if refusals} == {}


def test_emails_contain_no_relative_urls(demonstrated):
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        bodies = session.scalars(select(OutboxMessage.body)).all()

    assert bodies
    assert [relative_url for body in bodies for relative_url in re.findall(r"(?<!\S)/\w+/\S*", body)] == []


@pytest.mark.parametrize(
    "who", ["helena", "jonas", "ingrid", "osten", "karin", "rolf", "lena", "david", "margareta", "fatima"]
)
def test_every_login_can_open_every_kind_of_page_that_it_is_offered(demonstrated, who):
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        user = session.scalars(select(User).where(User.email == f"{who}@klubba.example")).one()
        client = signed_in(demonstrated, session, user)

    refused_links, followed = crawl_links(client, "/oversikt")

    assert not refused_links
    assert followed > 20
