"""The page that says that the application is up, and what every answer carries."""

import shutil
from types import SimpleNamespace

from sqlalchemy import text

from app.kernel.health import heartbeat, locks


def test_the_health_page_answers_without_a_login(client):
    answer = client.get("/halsa")

    assert answer.status_code == 200
    assert answer.text == "ok\n"


def test_a_signed_in_person_also_gets_the_health_page(client, sign_in):
    sign_in(client)

    assert client.get("/halsa").status_code == 200


def get_plain_and_strict_health(client):
    """Return status, first line and number of problems, of the plain and the strict page."""
    responses = [client.get(path) for path in ("/halsa", "/halsa?strikt")]
    return [(response.status_code, response.text.split()[0], response.text.count("\n") - 1) for response in responses]


def test_a_silent_worker_fails_the_strict_check(client, db_session, clock):
    heartbeat.record_worker_alive(db_session)
    assert get_plain_and_strict_health(client) == [(200, "ok", 0), (200, "ok", 0)]

    clock.move(minutes=6)
    assert get_plain_and_strict_health(client) == [(200, "ok", 1), (503, "fel", 1)]


def test_a_full_disk_fails_the_strict_check(client, monkeypatch):
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: SimpleNamespace(free=4096))

    assert get_plain_and_strict_health(client) == [(200, "ok", 1), (503, "fel", 1)]
    assert "/" not in client.get("/halsa?strikt").text  # no path for strangers


def test_a_held_lock_fails_the_strict_check(app, client, monkeypatch):
    monkeypatch.setattr(locks, "WAIT_MS", 20)
    with app.extensions["engine"].begin() as holder:  # on SQLite, this takes the write lock
        if holder.dialect.name == "postgresql":
            holder.execute(text("LOCK TABLE audit_entry IN SHARE MODE"))
        assert get_plain_and_strict_health(client) == [(200, "ok", 0), (503, "fel", 1)]

    assert client.get("/halsa?strikt").status_code == 200


def test_a_database_that_is_down_gets_the_same_plain_answer(make_app, tmp_path):
    client = make_app(database_url=f"postgresql+psycopg://klubba@/klubba?host={tmp_path}").test_client()

    for path in ("/halsa", "/halsa?strikt"):
        answer = client.get(path)
        assert (answer.status_code, answer.mimetype, answer.text) == (
            503,
            "text/plain",
            "fel\nDatabasen svarar inte.\n",
        )
