"""Everybody finds what their pages show, and nothing else: tried on the whole demonstration."""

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
from app.site.search.models import SearchEntry, SearchFileWord, SearchTerm, SearchWord
from app.site.search.queries import sources
from app.site.search.queries.readable import map_readable_ids
from tests.support import people
from tests.support.html_client import Page

# Of these each § or agenda is found once, where somebody reads most of it.
ONCE = {Kind.ITEM, Kind.SUMMONS, Kind.PUBLISHED}


def list_all_documents(session: Session) -> Iterator[tuple[Kind, SearchDocument]]:
    for kind, source in sources.SOURCES.items():
        ids = session.scalars(select(source.table.__table__.c.id)).all()
        for document in sources.load_documents(session, kind, ids).values():
            yield kind, document


def list_findable_keys(session: Session, actor: Actor | None) -> set[tuple[Kind, int]]:
    bodies = tuple(session.scalars(select(Body.id).order_by(Body.id)))
    readable_ids = map_readable_ids(actor, bodies, kernel_clock.today())
    keys = set()
    readable_ids.pop(Kind.FILE, None)  # test_files.py tries these
    for kind, ids in readable_ids.items():
        all_ids = select(sources.SOURCES[kind].table.__table__.c.id)
        keys |= {(kind, number) for number in session.scalars(all_ids if ids is None else ids)}
    return keys


def read_page_text(client: FlaskClient, url: str, pages: dict[str, str]) -> str:
    """Return the words of a page, or nothing when the person may not read it."""
    path = url.partition("#")[0]
    if path not in pages:
        response = client.get(path)
        assert isinstance(response, Page)
        pages[path] = " ".join(response.words.split()) if response.status_code == 200 else ""
    return pages[path]


@pytest.mark.slow
@pytest.mark.parametrize("who", ["jonas", "ingrid", "karin", "lena", "margareta", "fatima", ""])
def test_user_finds_exactly_what_their_pages_show(demonstrated, who):
    client = FlaskClient(demonstrated, Page)
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        actor = None
        if who:
            email = f"{who}@klubba.example"
            user = session.scalars(select(User).where(User.email == email)).one()
            actor = people.sign_in(session, client, user)
        findable_keys = list_findable_keys(session, actor)
        all_documents = list(list_all_documents(session))
    with demonstrated.test_request_context():
        urls = {(kind, document.id): routes._build_hit(kind, document, []).href for kind, document in all_documents}

    pages: dict[str, str] = {}
    mismatches = []
    for kind, document in all_documents:
        key = kind, document.id
        if kind is Kind.CALL or (kind in ONCE and key not in findable_keys):
            continue
        page = read_page_text(client, urls[key], pages)
        heading = " ".join(document.heading.split())
        shows_heading = heading in page or kind in {Kind.MEETING, Kind.SUMMONS}
        if (key in findable_keys) != (bool(page) and shows_heading):
            mismatches.append((key, urls[key], heading))

    assert mismatches == []
    assert findable_keys


def test_index_matches_the_source_rows(demonstrated):
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        stored: dict[tuple[Kind, int], dict[str, int]] = {}
        rows = select(SearchEntry.kind, SearchEntry.subject_id, SearchWord.word, SearchWord.weight)
        for kind, number, word, weight in session.execute(rows.join_from(SearchEntry, SearchWord)):
            stored.setdefault((Kind(kind), number), {})[word] = weight
        expected = {
            (kind, document.id): services.compute_word_weights(document)
            for kind, document in list_all_documents(session)
        }
        words = {*session.scalars(select(SearchWord.word)), *session.scalars(select(SearchFileWord.word))}
        terms = set(session.scalars(select(SearchTerm.word)))

    assert stored == expected
    assert terms == {word for word in words if word[0].isalpha()}
    assert len(stored) > 300
