"""What is found by which words, in which order: the same on both databases."""

from __future__ import annotations

from datetime import date
from itertools import permutations
from pathlib import Path

import pytest
from sqlalchemy import delete, select

from app.association.accounts import services as accounts
from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.association.register.models import Case
from app.kernel.core.actor import Role
from app.site.search import queries, services
from app.site.search.domain import Kind
from app.site.search.models import SearchEntry, SearchFilling, SearchWord
from tests.factories import cycle, people
from tests.factories.applications import create_application

pytestmark = pytest.mark.both_databases
FAMILIES = Path(__file__).parents[3] / "data" / "word_families.txt"


@pytest.fixture
def world(db_session, clock):
    return people.create_world(db_session, logins=False)


@pytest.fixture
def find(db_session, world):
    """``find("insats")`` returns what the director finds: (kind, heading), the first one first."""
    actor = world.actor(world.director, Role.DIRECTOR)

    def do(text: str, *kinds: Kind, page: int = 1) -> list[tuple[Kind, str]]:
        db_session.commit()
        found = queries.search_index(
            db_session, actor, queries.parse_query(db_session, text), kinds, page=page
        )
        assert found.numbers.total() >= len(found.hits)
        return [(kind, told.heading) for kind, told in found.hits]

    return do


def case(session, heading: str, **values) -> Case:
    return register.open_case(session, actor=None, heading=heading, **values)


def record(session, owner: Case, content: str, **values) -> None:
    register.register_record(
        session,
        actor=None,
        case_id=owner.id,
        content=content,
        **{"direction": RecordDirection.IN, "counterpart": "Älvby kommun", **values},
    )


def test_words_are_found_in_every_inflection(db_session, find):
    families = [line.split() for line in FAMILIES.read_text(encoding="utf-8").splitlines()]
    for word in {word for family in families for word in family}:
        case(db_session, f"Om {word}")
    asked = found = strange = 0
    for family in families:
        for word in family:
            hits = {heading.removeprefix("Om ") for _, heading in find(word, Kind.CASE)}
            asked += len(family) - 1
            found += len(hits & set(family) - {word})
            strange += len(hits - set(family))

    assert len(families) >= 40
    assert found / asked >= 0.93
    assert strange / asked < 0.2  # "förbund" also finds "samordningsförbund", which is as it shall


@pytest.mark.parametrize(
    ("said", "asked"),
    [
        (
            "Ansökan om 480\u00a0000 kronor",
            ("480 000", "480000", "480 tkr", "0,48 mkr", "480 000 kr"),
        ),
        (
            "Sammanträde 24 februari 2017",
            ("2017-02-24", "24/2 2017", "februari 2017", "24 feb 2017"),
        ),
        ("Beslut enligt § 63", ("§ 63", "§63", "63")),
        ("Ungdomsinsatser i Malå", ("insats", "insatserna", "ungdom", "ungdomsins", "malå")),
        ("Återremiss och avslag", ("återremittera", "återremitteras", "avslå", "avslår")),
        (
            "Yttrande från Åsa Lindhé-Öberg",
            ("lindhé", "öberg", "ÅSA", "lind", "yttranden från Åsa"),
        ),
    ],
)
def test_the_same_thing_is_found_however_it_is_written(db_session, find, said, asked):
    case(db_session, said)
    case(db_session, "Något helt annat", opened_on=date(2016, 5, 2))

    found = {text: find(text, Kind.CASE) for text in asked}

    assert found == {text: [(Kind.CASE, said)] for text in asked}


def test_letters_with_and_without_marks_are_different_ones(db_session, find):
    case(db_session, "Måla lokalen")
    case(db_session, "Mala kaffe")

    assert find("måla") == [(Kind.CASE, "Måla lokalen")]
    assert find("mala") == [(Kind.CASE, "Mala kaffe")]


def test_a_case_is_found_by_its_number_before_what_lies_in_it(db_session, find):
    owner = case(db_session, "Årsredovisning")
    record(db_session, owner, "Revisionsberättelse")
    other = case(db_session, "Annat ärende")
    record(db_session, other, f"Hör till {owner.number}", dated=date(2017, 2, 15))

    hits = [heading for _, heading in find(owner.number)]

    assert hits == ["Årsredovisning", "Revisionsberättelse", f"Hör till {owner.number}"]
    assert find(f"Dnr {owner.number.replace('/000', '/')}")[0] == (Kind.CASE, "Årsredovisning")


def test_a_number_is_one_word_however_the_register_writes_it(db_session, find):
    owner = case(db_session, "Årsredovisning")
    record(db_session, owner, "Hör till 2016-04")
    record(db_session, owner, "Bilaga 4 till budgeten 2016-2018")

    for number in ("2016-04", "2016/0004", "2016:4"):
        assert find(number) == [(Kind.RECORD, "Hör till 2016-04")]
    assert len(find("2016-2018")) == 1


def test_every_word_must_be_there_and_the_newest_comes_first(db_session, find):
    old = case(db_session, "Budget för insatser", opened_on=date(2015, 1, 9))
    case(db_session, "Insatser och budgetar", opened_on=date(2016, 1, 9))
    case(db_session, "Budget", opened_on=date(2017, 1, 9))
    record(db_session, old, "Protokoll", counterpart="Budgetgruppen om insatserna")

    assert [heading for _, heading in find("insats budget")] == [
        "Budget för insatser",
        "Insatser och budgetar",
        "Protokoll",
    ]


def test_pages_and_numbers_count_all_that_is_found(db_session, world, find):
    owner = case(db_session, "Ärende")
    for number in range(queries.PAGE_SIZE + 5):
        record(db_session, owner, f"Kvartalsrapport nummer {number}")
    case(db_session, "Kvartalsrapporter")

    pages = [find("kvartalsrapport", page=page) for page in (1, 2, 3)]
    actor = world.actor(world.director, Role.DIRECTOR)
    words = queries.parse_query(db_session, "kvartalsrapporterna")
    found = queries.search_index(db_session, actor, words, [Kind.CASE])

    assert [len(page) for page in pages] == [30, 6, 0]
    assert len(set(pages[0]) | set(pages[1])) == 36
    assert found.numbers == {Kind.RECORD: 35, Kind.CASE: 1}
    assert [kind for kind, _ in found.hits] == [Kind.CASE]
    assert queries.search_index(db_session, None, words, [Kind.CASE]) == ([], {})


def test_what_holds_many_forms_of_a_word_pushes_nothing_off_the_page(db_session, find):
    owner = case(db_session, "Ärende")
    many = "samråd samtal samverkan samarbete samordning samsyn samling"
    for number in range(queries.PAGE_SIZE + 1):
        record(db_session, owner, f"{many} {number}")

    first, second = (find("sam", Kind.RECORD, page=page) for page in (1, 2))

    assert (len(set(first)), len(set(first + second))) == (30, 31)
    assert first == find("sam sam", Kind.RECORD)


def test_what_changes_is_found_by_its_new_words_alone(db_session, find):
    found = case(db_session, "Föräldrakurs")
    assert find("föräldrakursen")

    register.edit_case(
        db_session, actor=None, case_id=found.id, version=found.version_id, heading="Språkkafé"
    )

    assert find("föräldrakursen") == []
    assert find("språkkaféet") == [(Kind.CASE, "Språkkafé")]


def test_a_person_who_is_removed_is_found_no_more(db_session, find):
    person = people.create_person(db_session, "Gunvor Sällström")
    assert find("gunvor") == [(Kind.PERSON, "Gunvor Sällström")]

    accounts.remove_person(db_session, actor=None, person_id=person.id)

    assert find("gunvor") == []
    left = select(SearchEntry.id).where(SearchEntry.kind == Kind.PERSON)
    assert db_session.scalars(left.where(SearchEntry.subject_id == person.id)).all() == []


def test_a_paragraph_gets_its_number_in_the_index_when_the_minutes_are_frozen(
    db_session, world, find
):
    meeting = cycle.drafted(db_session, world)
    assert find("§ 1", Kind.PARAGRAPH) == []

    meeting, _version = cycle.frozen(db_session, world, date(2016, 12, 9))

    assert len(find("§ 1", Kind.PARAGRAPH)) == 1
    assert meeting.state == "frozen"


def test_a_draft_is_found_by_those_who_write_it_alone(db_session, world, find):
    applicant = people.create_person(db_session, "Siv Sökande")
    create_application(db_session, applicant=applicant, answers={"initiative": {"name": "Hemligt"}})

    assert find("hemligt") == []
    db_session.commit()
    words = queries.parse_query(db_session, "hemligt")
    own = people.Actor(1, applicant.id, applicant.name, frozenset({(Role.APPLICANT, None)}))
    assert queries.search_index(db_session, own, words).numbers == {Kind.APPLICATION: 1}
    assert queries.search_index(db_session, None, words).numbers == {}


def test_what_was_there_before_the_index_comes_into_it(app, db_session, find, monkeypatch):
    monkeypatch.setattr(services, "_AT_ONCE", 3)
    for number in range(3):
        case(db_session, f"Gammalt ärende {number}")
    db_session.commit()
    for table in (SearchWord, SearchEntry):
        db_session.execute(delete(table))
    assert find("gammalt") == []
    assert not queries.is_backfill_complete(db_session)
    db_session.commit()

    assert services.backfill(limit=1) > 0  # the worker's round ends, and the next goes on
    assert not queries.is_backfill_complete(db_session)
    db_session.commit()
    services.run_backfill_round()

    assert len(find("gammalt")) == 3
    assert queries.is_backfill_complete(db_session)
    assert set(db_session.scalars(select(SearchFilling.kind))) == set(Kind) - {Kind.FILE}
    db_session.commit()
    assert services.backfill() == 0


def test_the_order_is_the_same_whatever_was_indexed_first(db_session, find):
    for heading in permutations(("kurs", "plan", "stöd")):
        case(db_session, " ".join(heading))
    before = find("kursplan") + find("kurs plan")
    db_session.commit()
    numbers = db_session.scalars(select(Case.id).order_by(Case.id.desc())).all()
    for table in (SearchWord, SearchEntry):
        db_session.execute(delete(table))
    for number in numbers:
        services.reindex(db_session, Kind.CASE, [number])

    assert find("kursplan") + find("kurs plan") == before
    assert len(before) == 6
