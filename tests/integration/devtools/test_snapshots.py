"""A snapshot gives a test what running the factory would have, and is never copied over the test's own changes."""

import shutil
from uuid import uuid4

import pytest
from sqlalchemy import select, text

from app.association.accounts.models import Person
from app.documents.files import services as files
from app.documents.files.models import FileVersion
from tests.factories.people import create_person, create_world
from tests.support import installations, snapshots

runs = []


@snapshots.snapshot
def add_guest(session, name):
    runs.append(name)
    installations.store(session, 1)
    return create_person(session, f"Gäst {name}")


@pytest.fixture
def name():
    """A name that no other test has built a snapshot for."""
    return uuid4().hex


@pytest.fixture
def start_over(app, db_session, shared_database, clock, name):
    """Build the snapshot, and return a function that gives the world of a new test."""

    def start():
        db_session.close()
        shared_database.clean_for(app.extensions["engine"])
        for folder in app.extensions["settings"].storage_dir.iterdir():
            shutil.rmtree(folder)
        snapshots.begin(app, shared_database.empty)
        return create_world(db_session)

    create_world(db_session)
    add_guest(db_session, name)
    return start


@pytest.mark.both_databases
def test_a_copy_has_the_rows_files_and_counters_and_keeps_who_is_signed_in(
    start_over, db_session, client, sign_in, name
):
    sign_in(client, start_over().director)

    guest = add_guest(db_session, name)

    assert (guest.family_name, runs.count(name)) == (name, 1)
    assert files.read_content(db_session.scalars(select(FileVersion)).one()) == b"Bilaga nummer 1" * 1000
    assert create_person(db_session).id == guest.id + 1
    assert client.get("/oversikt").status_code == 200


@pytest.mark.both_databases
@pytest.mark.parametrize("change", ["row", "file", "patch", "clock"])
def test_after_any_change_the_factory_runs(start_over, app, db_session, clock, monkeypatch, name, change):
    start_over()
    if change == "row":
        db_session.execute(text("UPDATE person SET given_name = 'Ändrad' WHERE id = 1"))
    elif change == "file":
        (app.extensions["settings"].storage_dir / "egen").write_text("x")
    elif change == "patch":
        monkeypatch.setenv("ANYTHING", "1")
    else:
        clock.move(minutes=1)

    add_guest(db_session, name)

    assert runs.count(name) == 2
    assert (db_session.scalar(select(Person.given_name).filter_by(id=1)) == "Ändrad") == (change == "row")
    assert [step for step, _ in snapshots.pop_unnamed_steps()] == ([] if change == "clock" else ["add_guest"])
