"""Everybody finds what their pages show, and nothing else: tried on the whole demonstration."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from flask import Flask
from flask.testing import FlaskClient
from sqlalchemy import select
from sqlalchemy.orm import Session

from app import create_app
from app.accounts.models import User
from app.association.models import Body
from app.kernel import clock as kernel_clock
from app.kernel.actor import Actor
from app.search import routes, services
from app.search.domain import Kind, Told
from app.search.models import SearchEntry, SearchWord
from app.search.queries import sources
from app.search.queries.readable import readable
from tests.conftest import prepare, settings_for
from tests.support import demonstration, people
from tests.support.html_client import Page

# Of these each § or agenda is found once, where somebody reads most of it.
ONCE = {Kind.ITEM, Kind.SUMMONS, Kind.PUBLISHED}


@pytest.fixture
def loaded(tmp_path, clock) -> Iterator[Flask]:
    """The demonstration as it is on a day in the autumn."""
    clock.stop(demonstration.TODAY)
    url, file = demonstration.empty_file(tmp_path)
    app = create_app(settings_for(url, tmp_path))
    (tmp_path / "files").mkdir()
    demonstration.put_into(app, file, tmp_path / "files")
    prepare(app)
    yield app
    app.extensions["engine"].dispose()


def everything(session: Session) -> Iterator[tuple[Kind, Told]]:
    for kind, source in sources.SOURCES.items():
        ids = session.scalars(select(source.table.__table__.c.id)).all()
        for told in sources.read(session, kind, ids).values():
            yield kind, told


def may_find(session: Session, actor: Actor | None) -> set[tuple[Kind, int]]:
    bodies = tuple(session.scalars(select(Body.id).order_by(Body.id)))
    asked = readable(actor, bodies, kernel_clock.today())
    found = set()
    for kind, ids in asked.items():
        every = select(sources.SOURCES[kind].table.__table__.c.id)
        found |= {(kind, number) for number in session.scalars(every if ids is None else ids)}
    return found


def shown(client: FlaskClient, address: str, pages: dict[str, str]) -> str:
    """Return the words of a page, or nothing when the person may not read it."""
    path = address.partition("#")[0]
    if path not in pages:
        answer = client.get(path)
        assert isinstance(answer, Page)
        pages[path] = " ".join(answer.words.split()) if answer.status_code == 200 else ""
    return pages[path]


@pytest.mark.slow
@pytest.mark.parametrize("who", ["jonas", "ingrid", "karin", "lena", "margareta", "fatima", ""])
def test_one_finds_what_ones_pages_show_and_nothing_else(loaded, who):
    client = FlaskClient(loaded, Page)
    with loaded.app_context(), Session(loaded.extensions["engine"]) as session:
        actor = None
        if who:
            email = f"{who}@klubba.example"
            user = session.scalars(select(User).where(User.email == email)).one()
            actor = people.sign_in(session, client, user)
        found = may_find(session, actor)
        things = list(everything(session))
    with loaded.test_request_context():
        addresses = {(kind, told.id): routes._hit(kind, told, []).href for kind, told in things}

    pages: dict[str, str] = {}
    wrong = []
    for kind, told in things:
        key = kind, told.id
        if kind is Kind.CALL or (kind in ONCE and key not in found):
            continue
        page = shown(client, addresses[key], pages)
        heading = " ".join(told.heading.split())
        said = heading in page or kind in {Kind.MEETING, Kind.SUMMONS}
        if (key in found) != (bool(page) and said):
            wrong.append((key, addresses[key], heading))

    assert wrong == []
    assert found


def test_the_index_holds_what_everything_says(loaded):
    with loaded.app_context(), Session(loaded.extensions["engine"]) as session:
        stored: dict[tuple[Kind, int], dict[str, int]] = {}
        rows = select(SearchEntry.kind, SearchEntry.subject_id, SearchWord.word, SearchWord.weight)
        for kind, number, word, weight in session.execute(rows.join_from(SearchEntry, SearchWord)):
            stored.setdefault((Kind(kind), number), {})[word] = weight
        said = {(kind, told.id): services.words_of(told) for kind, told in everything(session)}

    assert stored == said
    assert len(stored) > 300
