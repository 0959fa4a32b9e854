"""A folder that is not one association's alone is reported, and never handed over or called safe to delete."""

import pytest

from app.config import SettingsError
from app.fleet import membership, status
from app.fleet.register import Register
from app.kernel.health.conditions import HealthState
from app.kernel.ops import startup
from tests.integration.fleet.test_dispatcher import get_status


@pytest.fixture
def register(fleet):
    return Register.open(dict(fleet.env))


def list_overlaps(fleet):
    return [
        (tenant.name, overlap.place.label, overlap.owners, overlap.is_common)
        for tenant in fleet.list_tenants()
        for overlap in tenant.overlaps
    ]


def mark_as_left(fleet, name):
    (fleet.folder / f"{name}.env").rename(fleet.folder / f"{name}.env.left-20170215-120000")


def never_run(_tenant, command):
    raise AssertionError(f"{command} was run")


@pytest.mark.parametrize(
    ("first", "second", "expected"),
    [
        ({}, {}, []),
        ({}, {"KLUBBA_HOME": "{homes}/a-2"}, []),
        ({"KLUBBA_HOME": "{homes}"}, {}, [("a", "Hemmappen", ("b",), True)]),
        ({"KLUBBA_HOME": "{tmp}/link"}, {}, [("a", "Hemmappen", ("b",), True)]),
        ({"KLUBBA_HOME": "{homes}"}, {"KLUBBA_HOME": "{tmp}/b"}, [("a", "Hemmappen", (), True)]),
        ({"KLUBBA_HOME": "{tmp}/register"}, {}, [("a", "Hemmappen", (), True)]),
        ({"KLUBBA_FILES": "{homes}"}, {}, [("a", "Filmappen", ("b",), True)]),
        ({}, {"KLUBBA_HOME": "{tmp}/link/a/b"}, [("a", "Hemmappen", ("b",), False)]),
        ({}, {"KLUBBA_FILES": "{homes}/a/b/files"}, [("a", "Hemmappen", ("b",), False)]),
        ({}, {"DATABASE_URL": "sqlite:///{homes}/a/b.sqlite3"}, [("a", "Hemmappen", ("b",), False)]),
        ({}, {"SMTP_CA_FILE": "{homes}/a/ca.pem"}, [("a", "Hemmappen", ("b",), False)]),
        ({}, {"KLUBBA_HOME": "{homes}/a/b", "SMTP_PORT": "fel"}, [("a", "Hemmappen", ("b",), False)]),
        ({"KLUBBA_FILES": "{homes}/b"}, {}, [("a", "Filmappen", ("b",), False), ("b", "Hemmappen", ("a",), False)]),
    ],
)
def test_a_place_that_holds_what_is_anothers_is_found_and_closes_nobody(fleet, tmp_path, first, second, expected):
    (tmp_path / "link").symlink_to(fleet.homes)
    for name, variables in (("a", first), ("b", second)):
        fleet.write(name, **{key: value.format(tmp=tmp_path, homes=fleet.homes) for key, value in variables.items()})

    assert list_overlaps(fleet) == expected
    assert fleet.list_tenants()[0].problem == ""


def test_one_in_the_common_folder_is_served_with_a_warning_in_the_log_and_the_check(fleet, serve, caplog):
    fleet.create("joined", KLUBBA_HOME=str(fleet.homes)).rename(fleet.homes / "klubba.sqlite3")
    fleet.create("granne")

    dispatcher = serve()

    assert [get_status(dispatcher, f"{name}.localhost") for name in ("joined", "granne")] == [200, 200]
    assert [record.association for record in caplog.records if "får inte raderas" in record.message] == ["joined"]
    results = {}
    for name, app in dispatcher.apps.items():
        with app.app_context():
            (results[name],) = startup.check_health()
    assert (results["joined"].state, results["granne"].state) == (HealthState.WARNING, HealthState.OK)
    assert "granne" not in results["joined"].sentence  # its office reads it
    command_settings = startup.load_settings(fleet.list_tenants()[1].env)  # as under --for
    assert command_settings.fleet_overlap == f"Hemmappen {fleet.homes}"


def test_no_handover_is_written_of_a_folder_with_anothers_seal(fleet, tmp_path):
    (fleet.write("a") / "seal").symlink_to(fleet.write("b") / "seal")
    tenant = fleet.list_tenants()[0]

    with pytest.raises(SettingsError, match=r"Sigillmappen .* tillhör b"):
        membership.leave(tenant, tmp_path / "out", never_run)

    assert (tenant.file.exists(), (tmp_path / "out").exists()) == (True, False)


def test_a_newcomer_cannot_get_the_common_folder(fleet, register):
    newcomer = membership.Newcomer("a", {"KLUBBA_URL": "http://a.localhost", "KLUBBA_HOME": str(fleet.homes)})

    with pytest.raises(SettingsError, match="gemensam för alla förbund"):
        membership.add(register, newcomer, never_run)

    assert fleet.list_tenants() == []


def test_leftovers_are_the_existing_places_of_one_that_has_left(fleet, register, tmp_path):
    (tmp_path / "disk/files").mkdir(parents=True)
    home = fleet.write("a", KLUBBA_FILES=str(tmp_path / "disk/files"))
    fleet.write("b")
    for name, refusal in (("a", "är kvar"), ("c", "Inget förbund"), ("", "Inget förbund")):
        with pytest.raises(SettingsError, match=refusal):
            membership.list_leftovers(register, name)

    mark_as_left(fleet, "a")

    assert [place.path for place in membership.list_leftovers(register, "a")] == [home, tmp_path / "disk/files"]


@pytest.mark.parametrize("has_left_too", [False, True])
def test_the_folder_with_its_name_is_no_leftover_while_another_has_data_there(fleet, register, tmp_path, has_left_too):
    folder = fleet.write("a", KLUBBA_HOME=str(tmp_path / "elsewhere"))
    fleet.write("b", KLUBBA_HOME=str(folder))
    for name in ("a", "b") if has_left_too else ("a",):
        mark_as_left(fleet, name)

    with pytest.raises(SettingsError, match="tillhör b"):
        membership.list_leftovers(register, "a")


def test_a_database_that_another_has_taken_over_is_no_leftover(fleet, register):
    fleet.write("a", DATABASE_URL="postgresql://a@localhost/k")
    fleet.write("b", DATABASE_URL="postgres://b@/k?host=/run/postgresql")
    mark_as_left(fleet, "a")

    with pytest.raises(SettingsError, match="b använder samma databas"):
        membership.list_leftovers(register, "a")


def test_nothing_is_a_leftover_while_anothers_settings_cannot_be_read(fleet, register):
    fleet.write("a")
    mark_as_left(fleet, "a")
    (fleet.folder / "b.env").write_bytes(b"KLUBBA_HOME=\xff")

    with pytest.raises(SettingsError, match=r"b\.env"):
        membership.list_leftovers(register, "a")


def test_the_list_keeps_warning_of_one_that_has_left(fleet, register):
    fleet.write("a", KLUBBA_HOME=str(fleet.homes))
    mark_as_left(fleet, "a")

    (warning,) = status.list_overlap_warnings(register)

    assert warning.startswith(f"VARNING a: Hemmappen {fleet.homes} ")
