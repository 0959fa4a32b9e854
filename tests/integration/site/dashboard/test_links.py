"""Users may open every link they are given: in tasks, the overview and e-mails."""

from __future__ import annotations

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


def what_happened(app: Flask, session: Session) -> None:
    """Change what e-mails referred to: move and cancel meetings, withdraw a question."""
    director = session.scalars(select(User).where(User.email == DIRECTOR)).one()
    office = signed_in(app, session, director)
    session.merge(Setting(name="per_capsulam", value=True, changed_at=clock.now()))
    session.commit()  # a session that reads on SQLite holds the lock

    def send(address: str, **values: str) -> str:
        form = office.get(address).form()
        answer = office.post(address, data=form | values)
        assert answer.status_code == 303, (address, answer.words)
        return answer.location

    send("/sammantraden/2018-11-23/kallelse", late_accepted="y")
    send("/sammantraden/2018-11-23/stall-in", reason="Flera kan inte komma.")
    send("/sammantraden/2018-10-26/andra", held_on="2018-10-30")
    send("/sammantraden/2018-10-30/kallelse", late_accepted="y")
    question = {
        "considered": "y",
        "reason": "Svar behövs före månadsskiftet.",
        "clauses-0": "bevilja 20 000 kr",
        "deadline": "2018-10-24",
        "do": "save",
    }
    for heading in ("Medfinansiering av föräldrakurs", "Lokal för öppet hus"):
        papers = send("/per-capsulam/ny", heading=heading, **question)
        own = papers.removesuffix("/handlingar")
        send(f"{own}/skicka", nobody_recused="y")
    send(f"{own}/aterta", reason="Lokalen är redan bokad.")


def letters(app: Flask, session: Session) -> dict[str, set[str]]:
    """Map each recipient to this installation's URLs in their e-mails."""
    base = re.escape(app.extensions["settings"].base_url.rstrip("/"))
    found: dict[str, set[str]] = {}
    for letter in session.scalars(select(OutboxMessage)):
        links = re.findall(rf"{base}(/\S*[^\s.,)])", letter.body)
        found.setdefault(letter.recipient.lower(), set()).update(links)
    return found


def links_on(client: FlaskClient, address: str) -> set[str]:
    """Return where the links of a page lead, without those of its menu."""
    page = client.get(address, follow_redirects=True)
    assert isinstance(page, Page)
    main = page.tree.find(".//main")
    hrefs = [a.get("href") or "" for a in main.iter("a")] if main is not None else []
    return {href.partition("#")[0] for href in hrefs if href.startswith("/")}


def walk(client: FlaskClient, start: str) -> tuple[dict[str, str], int]:
    """Follow a link of every kind from every kind of page; return the refused, and how many.

    The menu is the same on every page and is followed from the first alone.
    """
    followed: set[tuple[str, str]] = set()
    seen: set[str] = set()
    wrong: dict[str, str] = {}
    waiting = [(start, "")]
    while waiting:
        address, page = waiting.pop(0)
        if address in seen or (way := (kind_of(address), kind_of(page))) in followed:
            continue
        followed.add(way)
        seen.add(address)
        answer = client.get(address, follow_redirects=True)
        if answer.status_code >= 400:
            wrong[address] = page
        elif answer.mimetype == "text/html" and isinstance(answer, Page):
            part = answer.tree.find(".//main") if page else answer.tree
            links = (a.get("href") or "" for a in part.iter("a")) if part is not None else ()
            waiting += [(link.partition("#")[0], address) for link in links if link[:1] == "/"]
    return wrong, len(followed)


def kind_of(address: str) -> str:
    """Return a URL without the numbers that identify a meeting, case or year."""
    return re.sub(r"\d[\d-]*", "0", address.partition("?")[0])


def refused(client: FlaskClient, addresses: set[str]) -> dict[str, int]:
    statuses = {one: client.get(one, follow_redirects=True).status_code for one in addresses}
    return {one: status for one, status in statuses.items() if status >= 400}


def signed_in(app: Flask, session: Session, user: User) -> FlaskClient:
    """Return a browser that does not lint: here only where the links lead counts."""
    client = FlaskClient(app, Page)
    people.sign_in(session, client, user)
    return client


@pytest.mark.slow
def test_nobody_is_sent_where_they_may_not_come(demonstrated):
    # Signed in first: within an application context every request would be by the same person.
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        what_happened(demonstrated, session)
        end_seats(session, FORMER)
        sent = letters(demonstrated, session)
        users = session.scalars(select(User).order_by(User.id)).all()
        browsers = {user.email: signed_in(demonstrated, session, user) for user in users}

    walked, wrong = {}, {}
    for email, client in browsers.items():
        # What is signed is read whole: minutes, annexes and files.
        starts = (*STARTS, *(SIGNED if email == FORMER else ()))
        walked[email] = set().union(sent.get(email, ()), *(links_on(client, s) for s in starts))
        if found := refused(client, walked[email]):
            wrong[email] = found

    assert not wrong
    assert SIGNED[0] in walked[FORMER]
    assert any("/bilaga/" in link for link in walked[FORMER])
    assert "/per-capsulam/1" in walked[FORMER]
    assert len(walked) > 20

    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        everybody = set(browsers) - OFFICE
        for email in everybody:
            end_seats(session, email)
    old = {email: refused(browsers[email], sent.get(email, set())) for email in everybody}
    assert {email: found for email, found in old.items() if found} == {}


def test_every_address_in_a_letter_can_be_opened_from_it(demonstrated):
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        bodies = session.scalars(select(OutboxMessage.body)).all()

    assert bodies
    assert [one for body in bodies for one in re.findall(r"(?<!\S)/\w+/\S*", body)] == []


@pytest.mark.slow
@pytest.mark.parametrize("who", ["margareta", "karin", "lena", "fatima"])
def test_no_page_links_to_what_its_reader_may_not_open(demonstrated, who):
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        user = session.scalars(select(User).where(User.email == f"{who}@klubba.example")).one()
        client = signed_in(demonstrated, session, user)

    wrong, followed = walk(client, "/oversikt")

    assert not wrong
    assert followed > 20
