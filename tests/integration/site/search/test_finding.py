"""What is found by which words, in which order: the same on both databases."""

from datetime import date
from itertools import permutations
from pathlib import Path

import pytest
from sqlalchemy import delete, select

from app.association.accounts import services as accounts
from app.association.register.domain.records import RecordDirection
from app.association.register.models import Case
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.kernel.core.actor import Role
from app.site.search import services
from app.site.search.domain import Kind
from app.site.search.models import SearchEntry, SearchFilling, SearchWord
from app.site.search.queries.results import PAGE_SIZE, is_backfill_complete, parse_query, search_index
from tests.factories import cycle, people
from tests.factories.applications import create_application
from tests.support.races import overtaken

pytestmark = pytest.mark.both_databases
FAMILIES = Path(__file__).parents[3] / "data" / "word_families.txt"


@pytest.fixture
def world(db_session, clock):
    return people.create_world(db_session, logins=False)


@pytest.fixture
def find(db_session, world):
    """``find("insats")`` returns what the director finds: (kind, heading), the first one first."""
    actor = world.actor(world.director, Role.DIRECTOR)

    def search(text: str, *kinds: Kind, page: int = 1) -> list[tuple[Kind, str]]:
        db_session.commit()
        results = search_index(db_session, actor, parse_query(db_session, text), kinds, page=page)
        assert results.numbers.total() >= len(results.hits)
        return [(kind, document.heading) for kind, document in results.hits]

    return search


def open_case(session, heading: str, **values) -> Case:
    return register_cases.open_case(session, actor=None, heading=heading, **values)


def add_record(session, parent_case: Case, content: str, **values) -> None:
    register_records.register_record(
        session,
        actor=None,
        case_id=parent_case.id,
        content=content,
        **{"direction": RecordDirection.IN, "counterpart": "Älvby kommun", **values},
    )


def test_words_are_found_in_every_inflection(db_session, find):
    families = [line.split() for line in FAMILIES.read_text(encoding="utf-8").splitlines()]
    for word in {word for family in families for word in family}:
        open_case(db_session, f"Om {word}")
    expected_count = found_count = unrelated_count = 0
    for family in families:
        for word in family:
            hits = {heading.removeprefix("Om ") for _, heading in find(word, Kind.CASE)}
            expected_count += len(family) - 1
            found_count += len(hits & set(family) - {word})
            unrelated_count += len(hits - set(family))

    assert len(families) >= 40
    assert found_count / expected_count >= 0.93
    assert unrelated_count / expected_count < 0.2  # "förbund" also finds "samordningsförbund", which is as it shall


@pytest.mark.parametrize(
    ("heading", "search_texts"),
    [
        ("Ansökan om 480\u00a0000 kronor", ("480 000", "480000", "480 tkr", "0,48 mkr", "480 000 kr")),
        ("Sammanträde 24 februari 2017", ("2017-02-24", "24/2 2017", "februari 2017", "24 feb 2017")),
        ("Beslut enligt § 63", ("§ 63", "§63", "63")),
        ("Ungdomsinsatser i Malå", ("insats", "insatserna", "ungdom", "ungdomsins", "malå")),
        ("Återremiss och avslag", ("återremittera", "återremitteras", "avslå", "avslår")),
        ("Yttrande från Åsa Lindhé-Öberg", ("lindhé", "öberg", "ÅSA", "lind", "yttranden från Åsa")),
    ],
)
def test_the_same_thing_is_found_however_it_is_written(db_session, find, heading, search_texts):
    open_case(db_session, heading)
    open_case(db_session, "Något helt annat", opened_on=date(2016, 5, 2))

    hits_by_text = {text: find(text, Kind.CASE) for text in search_texts}

    assert hits_by_text == {text: [(Kind.CASE, heading)] for text in search_texts}


def test_a_word_ranks_above_its_beginning_and_that_above_a_compound(db_session, find):
    for heading in ("Ledare", "Ledareutbildning", "Gruppledarrollen"):
        open_case(db_session, f"{heading} 2031")

    for query in ("ledare", "2031 ledare"):
        assert [heading.split()[0] for _, heading in find(query)] == ["Ledare", "Ledareutbildning", "Gruppledarrollen"]
    assert find("gruppledare") == [(Kind.CASE, "Gruppledarrollen 2031")]


def test_words_in_quotation_marks_must_stand_as_they_are_written(db_session, find):
    for heading in ("Stöd till unga", "Unga till stöd", "Stöd till ungas föräldrar", "Bostadsstöd till unga"):
        open_case(db_session, heading)

    assert len(find("stöd till unga")) == 4
    for query in ('"stöd till unga"', "”STÖD  till unga”", '"till unga" "stöd"'):
        assert find(query) == [(Kind.CASE, "Stöd till unga")], query
    assert find('"stöd till unga"', Kind.RECORD) == find('"stöd för unga"') == []
    assert len(find('"stöd till unga')) == 4


def test_letters_with_and_without_marks_are_different_ones(db_session, find):
    open_case(db_session, "Måla lokalen")
    open_case(db_session, "Mala kaffe")

    assert find("måla") == [(Kind.CASE, "Måla lokalen")]
    assert find("mala") == [(Kind.CASE, "Mala kaffe")]


def test_case_ranks_above_its_records_when_searched_by_number(db_session, find):
    owner = open_case(db_session, "Årsredovisning")
    add_record(db_session, owner, "Revisionsberättelse")
    other = open_case(db_session, "Annat ärende")
    add_record(db_session, other, f"Hör till {owner.number}", dated=date(2017, 2, 15))

    hits = [heading for _, heading in find(owner.number)]

    assert hits == ["Årsredovisning", "Revisionsberättelse", f"Hör till {owner.number}"]
    assert find(f"Dnr {owner.number.replace('/000', '/')}")[0] == (Kind.CASE, "Årsredovisning")


def test_a_number_is_one_word_however_the_register_writes_it(db_session, find):
    owner = open_case(db_session, "Årsredovisning")
    add_record(db_session, owner, "Hör till 2016-04")
    add_record(db_session, owner, "Bilaga 4 till budgeten 2016-2018")

    for number in ("2016-04", "2016/0004", "2016:4"):
        assert find(number) == [(Kind.RECORD, "Hör till 2016-04")]
    assert len(find("2016-2018")) == 1


def test_every_word_must_be_there_and_the_newest_comes_first(db_session, find):
    old = open_case(db_session, "Budget för insatser", opened_on=date(2015, 1, 9))
    open_case(db_session, "Insatser och budgetar", opened_on=date(2016, 1, 9))
    open_case(db_session, "Budget", opened_on=date(2017, 1, 9))
    add_record(db_session, old, "Protokoll", counterpart="Budgetgruppen om insatserna")

    assert [heading for _, heading in find("insats budget")] == [
        "Budget för insatser",
        "Insatser och budgetar",
        "Protokoll",
    ]


def test_pagination_and_counts_cover_all_hits(db_session, world, find):
    owner = open_case(db_session, "Ärende")
    for number in range(PAGE_SIZE + 5):
        add_record(db_session, owner, f"Kvartalsrapport nummer {number}")
    open_case(db_session, "Kvartalsrapporter")

    pages = [find("kvartalsrapport", page=page) for page in (1, 2, 3)]
    actor = world.actor(world.director, Role.DIRECTOR)
    words = parse_query(db_session, "kvartalsrapporterna")
    results = search_index(db_session, actor, words, [Kind.CASE])

    assert [len(page) for page in pages] == [30, 6, 0]
    assert len(set(pages[0]) | set(pages[1])) == 36
    assert results.numbers == {Kind.RECORD: 35, Kind.CASE: 1}
    assert [kind for kind, _ in results.hits] == [Kind.CASE]
    assert search_index(db_session, None, words, [Kind.CASE]) == ([], {}, False)


def test_entries_with_many_word_forms_do_not_shorten_the_page(db_session, find):
    owner = open_case(db_session, "Ärende")
    many = "samråd samtal samverkan samarbete samordning samsyn samling"
    for number in range(PAGE_SIZE + 1):
        add_record(db_session, owner, f"{many} {number}")

    first, second = (find("sam", Kind.RECORD, page=page) for page in (1, 2))

    assert (len(set(first)), len(set(first + second))) == (30, 31)
    assert first == find("sam sam", Kind.RECORD)


def test_edited_case_is_found_only_by_its_new_words(db_session, find):
    edited_case = open_case(db_session, "Föräldrakurs")
    assert find("föräldrakursen")

    register_cases.edit_case(
        db_session, actor=None, case_id=edited_case.id, version=edited_case.version_id, heading="Språkkafé"
    )

    assert find("föräldrakursen") == []
    assert find("språkkaféet") == [(Kind.CASE, "Språkkafé")]


def test_a_person_who_is_removed_is_found_no_more(db_session, find):
    person = people.create_person(db_session, "Gunvor Sällström")
    assert find("gunvor") == [(Kind.PERSON, "Gunvor Sällström")]

    accounts.remove_person(db_session, actor=None, person_id=person.id)

    assert find("gunvor") == []
    person_entries = select(SearchEntry.id).where(SearchEntry.kind == Kind.PERSON)
    assert db_session.scalars(person_entries.where(SearchEntry.subject_id == person.id)).all() == []


def test_a_paragraph_gets_its_number_in_the_index_when_the_minutes_are_frozen(db_session, world, find):
    meeting = cycle.create_closed_meeting(db_session, world)
    assert find("§ 1", Kind.PARAGRAPH) == []

    meeting, _version = cycle.create_frozen_minutes(db_session, world, date(2016, 12, 9))

    assert len(find("§ 1", Kind.PARAGRAPH)) == 1
    assert meeting.state == "frozen"


def test_draft_is_found_only_by_its_writers(db_session, world, find):
    applicant = people.create_person(db_session, "Siv Sökande")
    create_application(db_session, applicant=applicant, answers={"initiative": {"name": "Hemligt"}})

    assert find("hemligt") == []
    db_session.commit()
    words = parse_query(db_session, "hemligt")
    applicant_actor = people.Actor(1, applicant.id, applicant.name, frozenset({(Role.APPLICANT, None)}))
    assert search_index(db_session, applicant_actor, words).numbers == {Kind.APPLICATION: 1}
    assert search_index(db_session, None, words).numbers == {}


def test_backfill_indexes_rows_that_predate_the_index(app, db_session, find, monkeypatch):
    monkeypatch.setattr(services, "_AT_ONCE", 3)
    for number in range(3):
        open_case(db_session, f"Gammalt ärende {number}")
    db_session.commit()
    for table in (SearchWord, SearchEntry):
        db_session.execute(delete(table))
    assert find("gammalt") == []
    assert not is_backfill_complete(db_session)
    db_session.commit()

    assert services.backfill(limit=1) > 0  # the worker's round ends, and the next goes on
    assert not is_backfill_complete(db_session)
    db_session.commit()
    services.run_backfill_round()

    assert len(find("gammalt")) == 3
    assert is_backfill_complete(db_session)
    assert set(db_session.scalars(select(SearchFilling.kind))) == set(Kind) - {Kind.FILE}
    db_session.commit()
    assert services.backfill() == 0


def test_backfill_leaves_what_another_worker_has_finished_meanwhile(db_session, find):
    open_case(db_session, "Gammalt ärende")
    db_session.commit()
    for table in (SearchWord, SearchEntry):
        db_session.execute(delete(table))
    db_session.commit()

    with overtaken(services.backfill, at="after_transaction_end"):
        assert services.backfill() == 0

    assert len(find("gammalt")) == 1


def test_the_order_is_the_same_whatever_was_indexed_first(db_session, find):
    for heading in permutations(("kurs", "plan", "stöd")):
        open_case(db_session, " ".join(heading))
    before = find("kursplan") + find("kurs plan")
    db_session.commit()
    numbers = db_session.scalars(select(Case.id).order_by(Case.id.desc())).all()
    for table in (SearchWord, SearchEntry):
        db_session.execute(delete(table))
    for number in numbers:
        services.reindex(db_session, Kind.CASE, [number])

    assert find("kursplan") + find("kurs plan") == before
    assert len(before) == 6
