"""A search without hits offers the nearest word that this user may see, and the list of terms keeps no other."""

import pytest
from sqlalchemy import select

from app.association.register.services import cases as register_cases
from app.kernel.database import db
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.records.erasure import services as erasure
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.site.search import services
from app.site.search.domain import Kind
from app.site.search.models import SearchTerm
from tests.factories import meetings, office_files
from tests.integration.site.search.test_files import MARK, register_file, run_worker
from tests.support import traces

pytestmark = pytest.mark.both_databases


def suggest(browser, text):
    page = browser.get(f"/sok?q={text}")
    assert "Inget hittades" in page.words
    return page.tree.findtext(".//a[@id='forslag']")


def list_terms(session, beginning):
    session.commit()
    return set(session.scalars(select(SearchTerm.word).where(SearchTerm.word.startswith(beginning))))


def test_the_misspelt_words_are_replaced_if_that_gives_hits(db_session, office):
    case = register_cases.open_case(db_session, actor=None, heading="Rehabilitering enligt Wikanderson och Ekströmmer")
    register_cases.open_case(db_session, actor=None, heading="Lokalhyra")
    expected = {
        "rehabilitring": "rehabilitering",
        "Vikanderson": "Wikanderson",
        "Wikandersson rehab Ekstrommer": "Wikanderson rehab Ekströmmer",
        '"rehabilitring enligt"': '"rehabilitering enligt"',
        "trädgård": None,
        "lokalhir": "lokalhyra",  # not its stem, which is nearer
    }

    assert {text: suggest(office, text) for text in expected} == expected
    address = office.get("/sok?q=rehabilitring").tree.find(".//a[@id='forslag']").get("href")
    assert f'href="/diarium/{case.id}"' in office.get(address).text


def test_a_misspelt_word_beside_a_name_is_replaced_only_if_that_gives_hits(db_session, office):
    case = register_cases.open_case(db_session, actor=None, heading="Lokalhyra för trädgården")
    register_cases.open_case(db_session, actor=None, heading="Rehabilitering")

    for text, suggestions in {"trädgorden lokalhyra": ["trädgården lokalhyra"], "rehabilitring lokalhyra": []}.items():
        page = office.get(f"/sok?q={text}").tree
        assert page.xpath("//ol[@class='search-hits']/li/a/@href") == [f"/diarium/{case.id}"]
        assert page.xpath("//a[@id='forslag']/text()") == suggestions


def test_a_word_of_a_secret_file_is_neither_offered_nor_hinted_at(
    db_session, world, director, office, as_user, new_client
):
    meeting_args = {"actor": director, "meeting": meetings.create_meeting(db_session, world)}
    item = agenda.add_item(db_session, heading="Kvarnbergsskolan och Lindqvist", **meeting_args)
    content = office_files.pdf("Kvarnberg och Lindkvist har långtidsmigrän")
    paper = annex_files.add_annex(db_session, item_id=item.id, filename="intyg.pdf", content=content, **meeting_args)
    meetings.send_summons(db_session, world, meeting_args["meeting"])
    run_worker(db_session)
    member, typos = as_user(world.board_users[3]), ("kvarnbreg", "lindkvisd", "lågtidsmigrän")
    secret_words = ["kvarnberg", "lindkvist", "långtidsmigrän"]
    assert [suggest(member, typo) for typo in typos] == secret_words

    paper.secrecy = MARK.provision
    db_session.commit()

    # "kvarnberg" would give the member a hit on the school, but only the file has that word.
    assert [suggest(member, typo) for typo in typos] == [None, "lindqvist", None]
    assert [suggest(member, text) for text in ("migrän", '"har långtidsmigrän"')] == [None, None]
    assert [suggest(new_client(), typo) for typo in typos] == [None] * 3
    assert [suggest(office, typo) for typo in typos] == secret_words


def test_an_erased_word_is_not_offered_and_is_left_nowhere(db_session, director, office):
    record = register_file(db_session, office_files.pdf("Hittepa-\nsjukan i växthuset"))
    register_file(db_session, office_files.pdf("Om växthuset"))
    run_worker(db_session)
    assert suggest(office, "hitepasjukan") == "hittepasjukan"

    ground = Ground(GroundKind.NOT_A_RECORD, "Uppladdad av misstag")
    erasure.erase_record(db_session, actor=director, record_id=record.id, ground=ground)
    db_session.commit()

    assert (suggest(office, "hitepasjukan"), suggest(office, "vexthuset")) == (None, "växthuset")
    db_session.commit()
    traces.assert_erased("Hittep", "sjukan")


def test_a_term_stays_until_its_last_use_is_gone(db_session):
    first, second = (register_cases.open_case(db_session, actor=None, heading="Zebra") for _ in range(2))
    assert list_terms(db_session, "zebra") == {"zebra"}

    with db.trial(db_session):
        first.heading = second.heading = "Zebrafink"
        db_session.flush()
        services.reindex(db_session, Kind.CASE, [first.id, second.id])
    assert list_terms(db_session, "zebra") == {"zebra"}
    first.heading = "Häst"
    assert list_terms(db_session, "zebra") == {"zebra"}
    second.heading = "Häst"
    assert list_terms(db_session, "zebra") == set()
