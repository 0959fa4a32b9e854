"""The links in post that 1.0.0 has stored open nothing after the upgrade.

``personal_links/4.tar.xz`` is a backup that 1.0.0 (commit a7867d569) took of a small association on 2017-02-15, and the
paths of six links that all worked then. A reply with an invitation is registered. A reply to the summons, which the
chair has answered, is dropped but not registered. A bounce of a new password waits in Inkommet. A PDF with a link for
an opinion is an ordinary record's file. One member's link stands in no post. Never make it anew with later code.
"""

import json
import shutil
from pathlib import Path

import pytest
from sqlalchemy import select

from app import create_app
from app.association.personal_links.services.revocation import check_next_file
from app.kernel.database import db
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.ops import schema
from tests.conftest import build_settings, prepare_app
from tests.support import releases
from tests.support.installations import empty_app, run
from tests.support.returned_links import SEND, find_path

pytestmark = pytest.mark.usefixtures("clock")
ON_POSTGRESQL = [pytest.mark.postgres, pytest.mark.thorough(reason="CI runs the same test on SQLite")]
STOPPED = dict.fromkeys(("registered", "dropped_papers", "dropped_reply", "fetched", "printed"), 410)


@pytest.fixture(scope="module")
def stored(tmp_path_factory):
    return releases.unpack(Path(__file__).parent / "personal_links" / "4.tar.xz", tmp_path_factory.mktemp("links"))


@pytest.fixture
def links(stored):
    return json.loads((stored / "links.json").read_text("utf-8"))


@pytest.fixture
def installation(stored, tmp_path):
    database = shutil.copyfile(stored / "backup" / "database.sqlite3", tmp_path / "klubba.sqlite3")
    shutil.copytree(stored / "backup" / "files", tmp_path / "files")
    app = create_app(build_settings(f"sqlite:///{database}", tmp_path))
    prepare_app(app)
    yield app
    app.extensions["engine"].dispose()


def open_all(app, links):
    return {name: app.test_client().get(path).status_code for name, path in links.items()}


def test_the_upgrade_stops_them_and_the_owner_gets_a_new_one(installation, links):
    assert run(installation, "db", "upgrade").exit_code == 0
    assert open_all(installation, links) == STOPPED | {"untouched": 200}

    client = installation.test_client()
    assert client.post(SEND, data=client.get(links["dropped_reply"]).form(SEND)).status_code == 303
    with installation.app_context(), db.new_session(read_only=True) as session:
        new_link = find_path(session.scalars(select(OutboxMessage).order_by(OutboxMessage.id.desc())).first())
    assert "Ditt svar: Deltar på distans" in client.get(new_link).words


def test_after_an_interrupted_upgrade_no_link_opens_until_the_worker_has_looked(installation, links):
    schema.migrate(installation.extensions["engine"])
    assert set(open_all(installation, links).values()) == {503}

    with installation.app_context():
        while check_next_file():
            pass

    assert open_all(installation, links) == STOPPED | {"untouched": 200}


@pytest.mark.parametrize("kind", ["sqlite", pytest.param("postgresql", marks=ON_POSTGRESQL)])
def test_a_restore_stops_them(kind, stored, links, tmp_path):
    with empty_app(kind, tmp_path) as app:
        prepare_app(app)
        assert run(app, "restore", stored / "backup", "--verify").exit_code == 0
        assert open_all(app, links) == STOPPED | {"untouched": 200}
