"""Reading and searching the handbook, and getting there from a page."""

from urllib.parse import unquote

import pytest

from app.kernel.core.actor import Role
from app.site.handbook import queries
from tests.support.people import make_association

pytestmark = pytest.mark.sqlite_only


@pytest.fixture(autouse=True)
def _association(db_session):
    make_association(db_session)


def get_help_links(page):
    return {unquote(link.get("href")) for link in page.tree.iter("a") if link.text == "Hjälp"}


def search(client, query):
    page = client.get("/hjalp", query_string={"q": query})
    hits = page.tree.findall(".//ol[@class='handbook-hits']/li/a")
    return [unquote(link.get("href")) for link in hits]


def test_every_chapter_is_read_without_login_and_passes_the_page_lint(client):
    assert client.get("/hjalp").heading == "Handbok"
    for name in queries.list_chapter_names():
        assert client.get(f"/hjalp/{name}").heading == queries.load_chapter(name).title


def test_a_picture_is_served(client):
    with client.get("/hjalp/bilder/protokoll.webp") as response:
        assert response.mimetype == "image/webp"
        assert response.data == (queries.PICTURE_FOLDER / "protokoll.webp").read_bytes()


@pytest.mark.parametrize("name", ["saknas", "README", "protokoll.md", "bilder/saknas.webp"])
def test_an_unknown_chapter_or_picture_is_not_found(client, name):
    page = client.get(f"/hjalp/{name}")

    assert page.status_code == 404
    assert get_help_links(page) == {"/hjalp"}


@pytest.mark.parametrize(
    ("role", "path", "section"),
    [
        (None, "/sok-medel", "sokande#börja-på-en-ansökan"),
        (Role.DIRECTOR, "/sammantraden", "sammantrade"),
        (Role.REGULAR, "/sammantraden", "ledamot"),
        (Role.DIRECTOR, "/ansokningar", "ansokningar"),
        (Role.APPLICANT, "/ansokningar", "sokande"),
        (Role.DIRECTOR, "/ansokningar/utlysningar", "ansokningar#skapa-en-utlysning"),
    ],
)
def test_the_help_link_leads_to_the_section_for_the_page_and_role(client, sign_in, role, path, section):
    if role:
        sign_in(client, role)

    assert get_help_links(client.get(path)) == {f"/hjalp/{section}"}


@pytest.mark.parametrize(
    ("query", "section"),
    [
        ("SKICKA KALLELSER", "sammantrade#skicka-kallelsen"),
        ("Hur låser jag protokollen?", "protokoll#lås-protokollet"),
        ("diarieföra handlingar", "diarium#diarieför-en-handling"),
        ("justera protokollet", "ledamot#justera-protokollet"),
        ("hur signerar ordföranden protokollet", "ledamot#justera-protokollet"),
        ("boka möte", "sammantrade#planera-ett-sammanträde"),
        ("e-postserver", "kom-igang#när-e-post-inte-kommer-fram"),
        ("glömt lösenord", "konto#logga-in"),
        ("attest", "utbetalningar#granska-och-attestera"),
    ],
)
def test_the_search_tolerates_case_inflections_and_questions(client, query, section):
    assert search(client, query)[0] == f"/hjalp/{section}"


@pytest.mark.parametrize("query", ["giraff", "<b>?", "och"])
def test_a_search_without_hits_says_so(client, query):
    page = client.get("/hjalp", query_string={"q": query})

    assert f"Inget avsnitt handlar om ”{query}”" in page.words
