"""Requests reach the association with their host name, and a broken one stops no other."""

import sqlite3
import threading
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import closing
from itertools import islice

import pytest
from flask import request
from werkzeug.test import Client

from app.config import SettingsError
from app.documents.kinds import KINDS
from app.fleet import handover, membership
from app.kernel.http.logs import LogFormatter


def get_status(dispatcher, host, path="/halsa", **headers):
    return Client(dispatcher).get(path, headers={"Host": host, **headers}).status_code


def hold_requests(app, method="GET"):
    """Make requests wait in the application, as for a locked database, until the event is set."""
    has_entered, release = threading.Event(), threading.Event()

    def wait():
        if request.method == method:
            has_entered.set()
            release.wait(60)

    app.before_request_funcs[None].insert(0, wait)
    return has_entered, release


def test_requests_are_routed_by_host_and_broken_tenants_give_503(fleet, serve, caplog):
    fleet.create("whole")
    fleet.create("settings", SMTP_PORT="post")
    fleet.write("missing")
    fleet.create("damaged").write_bytes(b"no database" * 1000)
    with closing(sqlite3.connect(fleet.create("old"))) as connection, connection:
        connection.execute("UPDATE alembic_version SET version_num = '001'")
    template = fleet.create("template").parent / "docs_templates" / KINDS["kallelse"].template
    template.parent.mkdir(parents=True)
    template.write_bytes(b"no Word file")
    broken = ["damaged", "missing", "old", "settings", "template"]

    dispatcher = serve()

    assert [get_status(dispatcher, f"{name}.localhost") for name in broken] == [503] * len(broken)
    for host in ("whole.localhost", "WHOLE.localhost.:443"):
        assert get_status(dispatcher, host) == 200
    for host in ("localhost", "x.whole.localhost", "[", ""):
        assert get_status(dispatcher, host, **{"X-Forwarded-Host": "whole.localhost"}) == 404
    lines = [LogFormatter().format(record) for record in caplog.records]
    for name in ("missing", "old", "settings", "template"):
        assert any(f" association={name} " in line for line in lines)


def test_an_association_whose_requests_hang_cannot_take_every_thread(fleet, serve):
    fleet.create("stuck")
    fleet.create("free")
    dispatcher = serve()
    _, release = hold_requests(dispatcher.apps["stuck"])

    with ThreadPoolExecutor(20) as threads:
        stuck = [threads.submit(get_status, dispatcher, "stuck.localhost") for _ in range(30)]
        free = threads.submit(get_status, dispatcher, "free.localhost")
        try:
            assert free.result(30) == 200
            refused = [future.result() for future in islice(as_completed(stuck, 30), 14)]
        finally:
            release.set()

    assert refused == [503] * 14
    assert sum(future.result() == 200 for future in stuck) == 16


def test_pages_answer_while_saves_hang(fleet, serve):
    fleet.create("a")
    dispatcher = serve()
    has_entered, release = hold_requests(dispatcher.apps["a"], "POST")

    with ThreadPoolExecutor(15) as threads:
        for _ in range(14):
            threads.submit(Client(dispatcher).post, "/logga-in", headers={"Host": "a.localhost"})
        try:
            assert has_entered.wait(30)
            assert threads.submit(get_status, dispatcher, "a.localhost").result(30) == 200
        finally:
            release.set()


def test_idle_connections_are_closed(fleet, serve):
    fleet.create("a")
    dispatcher = serve()
    engine = dispatcher.apps["a"].extensions["engine"]
    get_status(dispatcher, "a.localhost")

    dispatcher.close_idle_connections(300)
    assert engine.pool.checkedin() == 1
    dispatcher.close_idle_connections(0)
    assert engine.pool.checkedin() == 0


def test_the_last_backup_waits_for_running_requests_and_no_new_one_starts(fleet, serve, tmp_path):
    fleet.create("a")
    dispatcher, (tenant,) = serve(), fleet.list_tenants()
    has_entered, release = hold_requests(dispatcher.apps["a"])
    is_backing_up = threading.Event()

    def back_up(_tenant, _command):
        is_backing_up.set()
        return 0

    with ThreadPoolExecutor(2) as threads:
        running = threads.submit(get_status, dispatcher, "a.localhost")
        assert has_entered.wait(30)
        leaving = threads.submit(membership.leave, tenant, tmp_path / "out", back_up)
        try:
            assert not is_backing_up.wait(0.5)
            assert get_status(dispatcher, "a.localhost") == 404
        finally:
            release.set()

    assert running.result() == 200
    assert leaving.result().exists()
    assert (tmp_path / "out" / handover.SETTINGS).exists()


def test_an_association_whose_last_backup_fails_stays(fleet, serve, tmp_path):
    fleet.create("a")
    dispatcher, (tenant,) = serve(), fleet.list_tenants()

    with pytest.raises(SettingsError):
        membership.leave(tenant, tmp_path / "out", lambda *_: 1)

    assert get_status(dispatcher, "a.localhost") == 200
    assert not (tmp_path / "out").exists()
