"""The page of § patterns, body by body and year by year, and what refuses them (rule NUM)."""

import pytest
from sqlalchemy import insert
from sqlalchemy.exc import DBAPIError

from app.association.organisation.models import ParagraphPattern
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import numbering
from app.kernel.core.errors import DomainError
from app.meetings.minutes import services as minutes_services
from tests.factories import cycle
from tests.integration.after_the_meeting import world

__all__ = ["world"]

PAGE = "/forbundet/installningar/paragrafnummer"


def add_pattern(session, world, from_year, pattern="§ {number}/{year}", body=None):
    return numbering.add_paragraph_pattern(
        session, actor=cycle.office(world), body_id=(body or world.board).id, from_year=from_year, pattern=pattern
    )


def catch_refusal(act, *args):
    with pytest.raises(DomainError) as refusal:
        act(*args)
    return refusal.value.code, refusal.value.field


def test_rule_num_the_minutes_follow_the_bodys_pattern_of_the_year(db_session, world):
    add_pattern(db_session, world, 2016, "Nvsf {number}")
    add_pattern(db_session, world, 2017)

    meeting, version = cycle.create_frozen_minutes(db_session, world)

    data = version.file_version.data
    assert [row["nummer"] for row in data["paragrafer"]][:2] == ["Nvsf 1", "Nvsf 2"]
    assert data["paragrafspann"] == "Nvsf 1–8"
    assert cycle.load_minutes_facts(db_session, meeting).at(1).label == "Nvsf 1"


def test_rule_num_a_year_in_which_numbers_are_given_is_not_renumbered(db_session, world):
    cycle.create_frozen_minutes(db_session, world)

    assert catch_refusal(add_pattern, db_session, world, 2016) == ("association.numbers_given", "from_year")
    assert catch_refusal(add_pattern, db_session, world, 2010) == ("association.numbers_given", "from_year")
    add_pattern(db_session, world, 2017)
    add_pattern(db_session, world, 2016, body=world.group)


def test_rule_num_pattern_in_use_cannot_be_removed(db_session, world):
    in_use, later = add_pattern(db_session, world, 2016), add_pattern(db_session, world, 2018)
    db_session.flush()
    cycle.create_frozen_minutes(db_session, world)

    def remove(row):
        numbering.remove_paragraph_pattern(db_session, actor=cycle.office(world), pattern_id=row.id)

    assert catch_refusal(remove, in_use) == ("association.pattern_in_use", None)
    remove(later)
    db_session.flush()
    assert [pattern.from_year for pattern in settings_queries.get_charter(db_session).paragraph_patterns] == [2016]


def test_rule_num_default_pattern_cannot_change_while_in_use(db_session, world, client, sign_in):
    cycle.create_frozen_minutes(db_session, world)
    sign_in(client, world.director)
    form = client.get("/forbundet/installningar").form()

    refused = client.post("/forbundet/installningar", data=form | {"paragraph_pattern": "Nvsf {nummer}"})

    assert refused.status_code == 422
    assert "Styrelsen har redan numrerade paragrafer 2016" in refused.words
    assert client.post("/forbundet/installningar", data=form).status_code == 303


def test_rule_num_the_associations_own_pattern_is_free_where_every_body_has_its_own(db_session, world, client, sign_in):
    add_pattern(db_session, world, 2016)
    db_session.flush()
    cycle.create_frozen_minutes(db_session, world)
    sign_in(client, world.director)
    form = client.get("/forbundet/installningar").form()

    answer = client.post("/forbundet/installningar", data=form | {"paragraph_pattern": "Nvsf {nummer}"})

    assert answer.status_code == 303


@pytest.mark.parametrize(
    ("from_year", "pattern", "expected"),
    [
        (2018, "§", ("association.pattern_needs", "pattern")),
        (2018, "§ {nr}", ("association.pattern_unreadable", "pattern")),
        (18, "§ {number}", ("association.year_out_of_range", "from_year")),
        (2017, "§ {number}", ("association.pattern_exists", "from_year")),
    ],
)
def test_rule_num_invalid_pattern_is_refused(db_session, world, from_year, pattern, expected):
    add_pattern(db_session, world, 2017)
    db_session.flush()

    assert catch_refusal(add_pattern, db_session, world, from_year, pattern) == expected


@pytest.mark.parametrize("values", [{"from_year": 18}, {"pattern": "§"}, {"body_id": 999}, {}])
def test_database_refuses_invalid_and_duplicate_patterns(db_session, world, values):
    add_pattern(db_session, world, 2017)
    db_session.flush()
    row = {"body_id": world.board.id, "from_year": 2017, "pattern": "§ {number}", **values}

    with pytest.raises(DBAPIError), db_session.begin_nested():
        db_session.execute(insert(ParagraphPattern).values(**row))


def test_office_previews_adds_and_removes_a_pattern(db_session, world, client, sign_in):
    sign_in(client, world.administrator)
    page = client.get(PAGE)
    form = {"body": str(world.board.id), "from_year": "2017", "pattern": "§ {nummer}/{år}"}

    assert "Inget organ har ett eget mönster" in page.words
    assert "{nummer} blir § 63" in page.words
    preview = client.post(PAGE, data=form | {"do": "show"})
    assert "Exempel: § 63/2017" in preview.words
    assert client.post(PAGE, data=form).status_code == 303
    assert "Styrelsen 2017 § {nummer}/{år} § 63/2017" in client.get(PAGE).words
    stored_pattern = settings_queries.get_charter(db_session).paragraph_patterns[0]
    assert client.post(f"{PAGE}/{stored_pattern.id}/ta-bort").status_code == 303
    assert settings_queries.get_charter(db_session).paragraph_patterns == ()
    assert client.post(f"{PAGE}/{stored_pattern.id}/ta-bort").status_code == 404


def test_pattern_errors_are_shown_on_the_page(db_session, world, client, sign_in):
    in_use = add_pattern(db_session, world, 2016)
    db_session.flush()
    cycle.create_frozen_minutes(db_session, world)
    db_session.commit()
    sign_in(client, world.administrator)
    form = {"body": str(world.board.id), "from_year": "2015", "pattern": "§"}

    for do in ("show", "add"):
        page = client.post(PAGE, data=form | {"do": do})
        assert page.status_code == 422
        assert "Mönstret ska innehålla {nummer}" in page.words
    duplicate = client.post(PAGE, data=form | {"from_year": "2016", "pattern": "Nvsf {nummer}"})
    assert "Styrelsen har redan ett mönster från 2016." in duplicate.words
    assert client.post(PAGE, data=form | {"from_year": ""}).status_code == 422
    removing = client.post(f"{PAGE}/{in_use.id}/ta-bort")
    assert removing.status_code == 422
    assert "enligt mönstret, och nummer ändras aldrig" in removing.words


def test_the_board_reads_and_changes_nothing(db_session, world, client, sign_in):
    add_pattern(db_session, world, 2017)
    sign_in(client, world.auditor)

    assert client.get(PAGE).status_code in {200, 403}
    assert client.post(PAGE, data={}).status_code == 403


def test_rule_num_the_list_of_decisions_tells_why_numbers_are_missing(db_session, world, client, sign_in):
    meeting, _version = cycle.create_frozen_minutes(db_session, world)
    minutes_services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Skrivfel")
    cycle.create_attested_minutes(db_session, world, cycle.date(2016, 12, 9))
    sign_in(client, world.director)

    words = client.get("/sammantraden/beslut/2016").words

    assert "§§ 1–8" in words
    assert "Protokollet från den 18 november 2016 är upplåst och skrivs igen." in words
    assert "Beslut 2016 8" in client.get("/sammantraden/beslut/2016?visa=alla").words
