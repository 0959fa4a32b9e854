"""Everybody finds what their pages show, and nothing else: tried on the whole demonstration."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from flask.testing import FlaskClient
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.organisation.models import Body
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Actor
from app.site.search import routes, services
from app.site.search.domain import Kind, SearchDocument
from app.site.search.models import SearchEntry, SearchWord
from app.site.search.queries import sources
from app.site.search.queries.readable import map_readable_ids
from tests.support import people
from tests.support.html_client import Page

# Of these each § or agenda is found once, where somebody reads most of it.
ONCE = {Kind.ITEM, Kind.SUMMONS, Kind.PUBLISHED}


def everything(session: Session) -> Iterator[tuple[Kind, SearchDocument]]:
    for kind, source in sources.SOURCES.items():
        ids = session.scalars(select(source.table.__table__.c.id)).all()
        for told in sources.load_documents(session, kind, ids).values():
            yield kind, told


def may_find(session: Session, actor: Actor | None) -> set[tuple[Kind, int]]:
    bodies = tuple(session.scalars(select(Body.id).order_by(Body.id)))
    asked = map_readable_ids(actor, bodies, kernel_clock.today())
    found = set()
    asked.pop(Kind.FILE, None)  # test_files.py tries these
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
def test_one_finds_what_ones_pages_show_and_nothing_else(demonstrated, who):
    client = FlaskClient(demonstrated, Page)
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        actor = None
        if who:
            email = f"{who}@klubba.example"
            user = session.scalars(select(User).where(User.email == email)).one()
            actor = people.sign_in(session, client, user)
        found = may_find(session, actor)
        things = list(everything(session))
    with demonstrated.test_request_context():
        addresses = {
            (kind, told.id): routes._build_hit(kind, told, []).href for kind, told in things
        }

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


def test_the_index_holds_what_everything_says(demonstrated):
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        stored: dict[tuple[Kind, int], dict[str, int]] = {}
        rows = select(SearchEntry.kind, SearchEntry.subject_id, SearchWord.word, SearchWord.weight)
        for kind, number, word, weight in session.execute(rows.join_from(SearchEntry, SearchWord)):
            stored.setdefault((Kind(kind), number), {})[word] = weight
        said = {
            (kind, told.id): services.compute_word_weights(told)
            for kind, told in everything(session)
        }

    assert stored == said
    assert len(stored) > 300
