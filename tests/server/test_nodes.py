"""Two nodes on PostgreSQL and S3 lose processes and the primary, and nothing that was saved.

NODE_KILLS=40 kills a node that many more times, at random moments.
"""

import os
import random
import shutil
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from alembic import command
from sqlalchemy import create_engine, text

from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.services.authentication import compute_totp_code
from app.kernel.database.s3_storage import S3Storage
from app.kernel.ops import backup
from app.kernel.ops.schema import alembic_config
from tests.factories import cycle
from tests.factories.people import PASSWORD, create_world
from tests.kills.browser import Browser, UnclearError
from tests.kills.nodes import Node, Uploads, wait_until
from tests.support import s3, second_factor, standby
from tests.support.installations import run

pytestmark = [
    pytest.mark.thorough(reason="failover between nodes changes seldom"),
    pytest.mark.s3,
    pytest.mark.postgres,
    pytest.mark.libreoffice,
]

RANDOM_KILLS = int(os.environ.get("NODE_KILLS", "0"))


class Cluster:
    def __init__(self, folder, pair):
        self.pair, self.bucket = pair, s3.create_bucket(versioned=True)
        self.a, self.b = (Node(folder / name, pair.url, self.bucket) for name in "ab")
        self.engine = create_engine(pair.url, pool_pre_ping=True)

    def query(self, sql, **values):
        with self.engine.begin() as connection:
            return connection.execute(text(sql), values).all()

    def make_code(self):
        """Return an authenticator code that is accepted although one was just used."""
        self.query("UPDATE totp SET last_counter = 0 RETURNING user_id")
        return compute_totp_code(second_factor.SECRET, compute_totp_counter(self.b.now()))

    def log_in(self, email, *, form_from, sent_to):
        browser = Browser(form_from.address, post_to=sent_to.address)
        assert browser.send("/logga-in", email=email, password=PASSWORD).saved
        assert browser.send("/logga-in/andra-steget", code=self.make_code()).saved
        return browser

    def sign(self, browser):
        page = f"/sammantraden/{cycle.HELD}/justering"
        return browser.send(page, "justering", password=PASSWORD, code=self.make_code())

    def kill_during(self, node, *requests):
        """Kill a node when its requests have stored their files, but not committed their rows."""
        waiting = (
            "SELECT DISTINCT pid FROM pg_locks JOIN pg_stat_activity USING (pid) "
            "WHERE NOT granted AND application_name = :node"
        )
        with ThreadPoolExecutor() as pool, self.engine.begin() as connection:
            connection.execute(text("LOCK TABLE record, pdf_export IN SHARE MODE"))
            futures = [pool.submit(request) for request in requests]
            wait_until(lambda: len(self.query(waiting, node=node.name)) == len(futures), "requests")
            node.kill()
        return futures


def start(node, *names):
    for name in names:
        node.start(name)
    if "web" in names:
        node.wait_for_web()


@pytest.fixture
def signers(app, db_session, clock, tmp_path):
    """Back up an association on SQLite and disk, and return who must sign its minutes."""
    clock.stop(cycle.AFTERNOON)
    world = create_world(db_session)
    cycle.create_frozen_minutes(db_session, world)
    for user in cycle.signers(world):
        second_factor.enrol(db_session, user)
    db_session.commit()
    command.stamp(alembic_config(app.extensions["settings"].database_url), "head")
    assert run(app, "backup", tmp_path / "backup").exit_code == 0
    return [user.email for user in cycle.signers(world)]


@pytest.fixture
def cluster(signers, tmp_path):
    with standby.running_pair() as pair:
        cluster = Cluster(tmp_path, pair)
        try:
            for arguments in (("restore", str(tmp_path / "backup")), ("sealing", "init")):
                process = cluster.a.command(*arguments)
                assert process.returncode == 0, process.stderr
            shutil.copytree(cluster.a.home / "seal", cluster.b.home / "seal")
            yield cluster
        finally:
            for node in (cluster.a, cluster.b):
                node.kill()
            cluster.engine.dispose()


def kill_at_random(cluster, uploads):
    nodes = [cluster.a, cluster.b]
    with uploads.running():
        for _ in range(RANDOM_KILLS):
            for node in nodes:
                node.start("worker")
            uploads.wait_for_saves(random.randint(1, 6))
            time.sleep(random.uniform(0, 0.2))
            victim = random.choice(nodes)
            victim.kill()
            start(victim, "web")
    for node in nodes:
        if "worker" in node.processes:
            node.stop("worker")


def kill_during_upload_and_signing(cluster, uploads, uploader, signer):
    saved, signatures = list(uploads.saved), cluster.query("SELECT id FROM attestation ORDER BY id")
    files = S3Storage(cluster.bucket)
    stored = len(files.list_names())

    upload, signing = cluster.kill_during(cluster.a, lambda: uploads.upload(uploader), lambda: cluster.sign(signer))

    upload.result()
    assert isinstance(signing.exception(), UnclearError)
    assert len(files.list_names()) > stored
    assert uploads.saved == saved
    assert cluster.query("SELECT id FROM attestation ORDER BY id") == signatures
    signer.post_to = cluster.b.address
    assert cluster.sign(signer).saved


def kill_and_stall_the_sealing(cluster):
    a, b = cluster.a, cluster.b

    def wait_for(state, tries):
        sql = "SELECT state, tries FROM pdf_export WHERE sealed"
        wait_until(lambda: cluster.query(sql) == [(state, tries)], f"{state} {tries}")

    def end_lease():
        cluster.query("UPDATE pdf_export SET claimed_until = asked_at WHERE sealed RETURNING id")

    with a.stalled_conversions():
        start(a, "worker")
        wait_for("running", 1)
        a.kill()
        end_lease()
        start(a, "worker")
        wait_for("running", 2)
        end_lease()
        start(b, "worker")
        wait_for("done", 3)
        b.stop("worker")
    wait_until(lambda: "har en annan worker tagit över" in a.log.read_text(), "the stalled worker")
    a.stop("worker")


def promote_during_uploads(cluster, uploads):
    assert cluster.query("SELECT sync_state FROM pg_stat_replication") == [("sync",)]
    with uploads.running():
        uploads.wait_for_saves(4)
        cluster.pair.lose_primary()
        assert Browser(cluster.b.address).ask("/halsa").status == 503
        cluster.pair.promote_standby()
        uploads.wait_for_saves(4)


def assert_stored_once(cluster, uploads, browser):
    rows = cluster.query(
        "SELECT content, serial, file_version_id FROM record "
        "LEFT JOIN record_file ON record_id = record.id WHERE content LIKE 'uppladdning %'"
    )
    titles = [row.content for row in rows]
    assert len(set(titles)) == len(titles)
    assert set(uploads.saved) <= set(titles)
    for row in rows:  # also those whose answer never came
        path = f"/diarium/1/handling/{row.serial}/fil/{row.file_version_id}"
        assert browser.download(path) == uploads.sent[row.content]


def test_nothing_saved_is_lost_or_doubled_when_nodes_and_the_primary_fall(cluster, signers, tmp_path, record_property):
    a, b = cluster.a, cluster.b
    a.start("web")
    start(b, "web")
    a.wait_for_web()
    _, director, _ = signers
    to_a = cluster.log_in(director, form_from=b, sent_to=a)
    to_b = cluster.log_in(director, form_from=a, sent_to=b)
    uploads = Uploads([to_a, to_b])
    *first_signers, last_signer = (cluster.log_in(email, form_from=b, sent_to=a) for email in signers)
    for signer in first_signers:
        assert cluster.sign(signer).saved

    kill_at_random(cluster, uploads)
    promote_during_uploads(cluster, uploads)
    kill_during_upload_and_signing(cluster, uploads, to_a, last_signer)
    kill_and_stall_the_sealing(cluster)

    record_property("uploads", f"{len(uploads.saved)} of {len(uploads.sent)} answered as saved")
    assert uploads.list_faults() == []
    assert_stored_once(cluster, uploads, to_a)  # its pages come from b
    assert len(cluster.query("SELECT id FROM attestation")) == len(signers)
    (sealed,) = cluster.query("SELECT sha256 FROM file_version WHERE data ->> 'sealed_by' <> ''")
    assert S3Storage(cluster.bucket).get(sealed.sha256).startswith(b"%PDF")
    for arguments in (("audit", "verify"), ("backup", str(tmp_path / "after"))):
        process = a.command(*arguments)  # verifies the seal that b made, too
        assert process.returncode == 0, process.stdout + process.stderr
    assert sealed.sha256 in backup.read_manifest(tmp_path / "after").files
    assert [path for node in (a, b) for path in node.files.glob("*")] == []
