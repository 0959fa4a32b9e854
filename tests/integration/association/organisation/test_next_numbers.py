"""The page where the office says which number comes next (rule NUM)."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.association.organisation.services import numbering
from app.association.register.services import cases as register_cases
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, counters, db
from tests.factories import cycle
from tests.integration.after_the_meeting import world

__all__ = ["world"]

PAGE = "/forbundet/nummer"


def save_numbers(client, page=None, **fields):
    return client.post(PAGE, data=(page or client.get(PAGE)).form() | fields)


def test_rule_num_a_mistyped_start_is_corrected_until_a_number_is_given(db_session, world, client, sign_in):
    sign_in(client, world.director)
    field = f"paragraph_{world.board.id}_2016"

    assert save_numbers(client, **{field: "560"}).status_code == 303
    assert save_numbers(client, **{field: "§ 57"}).status_code == 303
    _meeting, version = cycle.create_frozen_minutes(db_session, world)

    assert version.file_version.data["paragrafspann"] == "§§ 57–64"
    refused = save_numbers(client, **{field: "64"})
    assert refused.status_code == 422
    assert "§ 64 finns redan, och inget nummer ges två gånger. Skriv 65 eller" in refused.words
    assert "ändrade nästa § för Styrelsen från § 560 till § 57" in refused.words


def test_rule_num_office_sets_the_next_case_and_delegated_decision_numbers(db_session, world, client, sign_in):
    charter = replace(settings_queries.get_charter(db_session), per_capsulam=True)
    association_services.change_settings(db_session, actor=cycle.office(world), charter=charter)
    sign_in(client, world.director)

    save_numbers(client, case_2016="2016-14", delegation_urgent_2016="3", per_capsulam_2016="2/16")

    confirmation = "Nästa nummer blir 2016/0014, Ordförandebeslut 3/2016, Per capsulam 2/2016."
    assert confirmation in client.get(PAGE).words
    assert register_cases.open_case(db_session, actor=None, heading="Budget").number == "2016/0014"
    assert "Nästa blir 2017/0001" in client.get(f"{PAGE}?ar=2017").words
    assert client.get(f"{PAGE}?ar=1999").status_code == 404


def test_rule_num_a_series_that_went_on_while_the_page_was_open_is_left_alone(db_session, world, client, sign_in):
    sign_in(client, world.director)
    page = client.get(PAGE)
    register_cases.open_case(db_session, actor=None, heading="Budget")

    assert save_numbers(client, page, delegation_delegated_2016="9").status_code == 303
    assert counters.get_last(db_session, "case:2016") == 1


def test_rule_num_all_numbers_are_kept_or_none(db_session, world, client, sign_in):
    counters.continue_from(db_session, "case:2016", 13)
    sign_in(client, world.director)

    refused = save_numbers(client, case_2016="13", **{f"paragraph_{world.board.id}_2016": "57"})

    assert "2016/0013 finns redan" in refused.words
    assert "Nästa blir § 57" not in client.get(PAGE).words
    unread = save_numbers(client, case_2016="2015-20").words
    assert "Skriv löpnumret för 2016" in unread
    assert "Skriv ett nummer från 1" not in unread


def test_the_auditor_reads_and_changes_nothing(world, client, sign_in):
    sign_in(client, world.auditor)

    assert "Nästa § för Styrelsen § 1" in client.get(PAGE).words
    assert client.post(PAGE, data={}).status_code == 403


@pytest.mark.both_databases
def test_rule_num_nothing_is_given_twice_while_others_move_the_start(app, db_session, world):
    actor = cycle.office(world)
    series = numbering.list_number_series(db_session, 2016)[0]
    db_session.commit()

    def work(turn: int) -> int | None:
        try:
            with app.app_context(), db.new_session() as session, db.committing(session):
                if turn % 2:
                    return counters.allocate(session, series.counter)
                numbering.set_next_numbers(session, actor=actor, next_numbers=[(series, turn // 3 + 1)])
        except DomainError:
            pass
        return None

    with ThreadPoolExecutor(6) as pool:
        taken = [number for number in pool.map(work, range(60)) if number]

    assert len(set(taken)) == 30


def test_rule_num_only_a_changed_number_is_logged(db_session, world):
    series = numbering.list_number_series(db_session, 2016)[0]

    for _ in range(2):
        numbering.set_next_numbers(db_session, actor=cycle.office(world), next_numbers=[(series, 57)])

    entries = audit_log.list_entries(db_session, world.association)
    changes = [entry.details for entry in entries if entry.action == "association.next_number"]
    assert [(change["before"], change["after"]) for change in changes] == [(1, 57)]
