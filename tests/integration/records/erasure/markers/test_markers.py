"""Whatever can be typed can be erased, down to the bytes, unless its column declares why it stays."""

import fcntl
import fnmatch
import json
import os
import shutil
import socket
import tomllib
from pathlib import Path

import pytest
from alembic import command
from sqlalchemy import select

from app import create_app
from app.documents.files.models import FileVersion
from app.documents.sealing import services as sealing
from app.documents.sealing.services.export_job import run_next_export
from app.funding.applications.models import Submission
from app.kernel.core import clock
from app.kernel.database import audit_chain, db
from app.kernel.database.holds import Erased
from app.kernel.ops import cleanup
from app.kernel.ops.schema import alembic_config
from app.site.search.wiring import read_files
from tests.conftest import build_settings
from tests.integration.kernel.http.rights import objects
from tests.integration.kernel.http.rights.test_rights import TODAY
from tests.integration.kernel.ops.test_s3 import use_bucket
from tests.integration.records.erasure.markers import emailed, eraser, itinerary, search, set_up
from tests.integration.records.erasure.markers.browser import OFFICE, Browser
from tests.integration.records.erasure.markers.fields import list_declared_fields
from tests.integration.records.erasure.markers.typist import Typist
from tests.support import demonstration, postgres, s3
from tests.support.installations import empty_app, run

pytestmark = [pytest.mark.slow, pytest.mark.libreoffice]
EXCEPTIONS = tomllib.loads((Path(__file__).parent / "unreached.toml").read_text())


def refuse(*_args, **_kwargs):
    raise OSError("the typist has no network")


def type_markers(app) -> dict:
    """Type the markers, and let the worker make a PDF, index the files and seal the rows."""
    with app.app_context(), db.new_transaction() as session:
        objects.add_missing_objects(session)
        itinerary.add_objects(session)
    typist = Typist(Browser(app))
    typist.browser.sign_in()
    observer = emailed.Observer()
    with pytest.MonkeyPatch.context() as patch, typist.browser.watching():
        patch.setattr(socket, "getaddrinfo", refuse)  # some buttons contact other servers
        patch.setattr(socket.socket, "connect", refuse)
        observer.watch(patch)
        typist.type_everywhere()
    with app.app_context():
        with db.new_transaction() as session:
            submission = session.scalars(select(Submission).order_by(Submission.id.desc())).first()
            sealing.request_pdf(session, source=submission.file_version, sealed=False, is_awaited=True)
        while run_next_export(is_awaited=True) or read_files():
            pass
        with db.new_transaction() as session:
            audit_chain.seal_new_rows(session)
    return {
        "fields": typist.stored,
        "unreached": {name: typist.obstacles.get(name) for name in typist.unreached},
        "checked": observer.checked,
        "unchecked": observer.unchecked,
        "unanswerable": observer.unanswerable,
    }


@pytest.fixture(scope="module")
def marked(tmp_path_factory) -> Path:
    """A folder with a backup of the marked demonstration, and what was typed. Made once for all workers."""
    shared = Path(os.environ[postgres.RUN_DIRECTORY]) / "markers"
    with shared.with_suffix(".lock").open("w") as lock, clock.frozen_at(TODAY):
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (shared / "typed.json").exists():
            shutil.rmtree(shared, ignore_errors=True)
            folder = tmp_path_factory.mktemp("markers")
            url, file = demonstration.create_empty_database(folder)
            app = create_app(build_settings(url, folder))
            (folder / "files").mkdir()
            demonstration.install_demo(app, file, folder / "files", TODAY)
            typed = type_markers(app)
            command.stamp(alembic_config(url), "head")
            saved = run(app, "backup", shared / "backup")
            assert saved.exit_code == 0, saved.output
            app.extensions["engine"].dispose()
            (shared / "typed.json").write_text(json.dumps(typed))
    return shared


def test_every_free_text_field_gets_a_marker_or_has_a_reason(marked):
    typed = json.loads((marked / "typed.json").read_text())
    patterns = [pattern for reason in EXCEPTIONS["unreached"] for pattern in reason["fields"].split() if reason["why"]]
    patterns += set_up.FIELDS  # the test of a new installation answers for these

    def is_excused(name):
        return any(fnmatch.fnmatchcase(name, pattern) for pattern in patterns)

    faults = {
        "lead the typist there in itinerary.py, or give a reason in unreached.toml": {
            name: said for name, said in typed["unreached"].items() if not is_excused(name)
        },
        "reached, and so needs no reason": sorted(filter(is_excused, set(typed["fields"].values()))),
        "has a reason but is gone": [
            pattern for pattern in patterns if not fnmatch.filter(typed["unreached"], pattern)
        ],
    }
    assert not any(faults.values()), json.dumps(faults, indent=1, ensure_ascii=False)


def erase_and_search(app, fields: dict[str, str]) -> tuple[set[str], set[str]]:
    """Return the columns and the formats of files that had a marker."""

    def describe(cells):
        return sorted({f"{cell.place}: {fields.get(cell.marker, cell.marker)}" for cell in cells})

    with app.app_context(), db.new_session(read_only=True) as session:
        before, files_before = search.list_cells(session), search.map_stored_files()
        must_stay = search.filter_staying(session, before)
        formats = set(session.scalars(select(FileVersion.media_type).where(FileVersion.sha256.in_(files_before))))
    places = {cell.place for cell in before}
    assert not {"audit_entry.sentence", "audit_entry.details", "state_change.note"} & places

    browser = Browser(app)
    browser.sign_in(OFFICE)
    eraser.correct_on_pages(browser, before)
    for passage in sorted({cell.marker[:-2] for cell in before}):
        eraser.blank_everywhere(browser, passage)

    with app.app_context():
        in_backup = search.find_in_new_backup()  # also before the cleanup
        cleanup.run_pending_cleanups()
        with db.new_session(read_only=True) as session:
            left = search.list_cells(session)
            staying = search.filter_staying(session, left)
            kept_files = {file.sha256 for file in search.map_kept_files(session).values()}
        files, in_sqlite = search.map_stored_files(), search.find_in_sqlite_files()
    markers = {cell.marker for cell in staying}.union(*(files[name] for name in files.keys() & kept_files))
    # The index's lists of words belong to no single row.
    words = {cell for cell in left if cell.column == "word" and cell.holding.erased is Erased.WITH_SOURCE}
    faults = {
        "left in a column": describe(left - staying - words),
        "gone but declared to stay": describe(must_stay - staying),
        "left in the index": describe(cell for cell in words if cell.marker not in markers),
        "left in a file": sorted({fields.get(m, m) for name in files.keys() - kept_files for m in files[name]}),
        "left in SQLite's bytes": sorted(fields.get(marker, marker) for marker in in_sqlite - markers),
        "left in a new backup": sorted(fields.get(marker, marker) for marker in in_backup - markers),
    }
    assert not any(faults.values()), json.dumps(faults, indent=1, ensure_ascii=False)
    verified = run(app, "audit", "verify")
    assert verified.exit_code == 0, verified.output
    return places, formats


ON_SERVERS = [pytest.mark.postgres, pytest.mark.s3, pytest.mark.thorough(reason="CI runs the same test on SQLite")]


@pytest.mark.parametrize("kind", ["sqlite", pytest.param("postgresql", marks=ON_SERVERS, id="postgresql-s3")])
def test_only_what_is_declared_to_stay_is_left(marked, kind, tmp_path, monkeypatch):
    with empty_app(kind, tmp_path) as app:
        if kind == "postgresql":
            use_bucket(app, s3.create_bucket(versioned=True), monkeypatch)
        restored = run(app, "restore", marked / "backup")
        assert restored.exit_code == 0, restored.output
        with clock.frozen_at(TODAY):
            places, formats = erase_and_search(app, json.loads((marked / "typed.json").read_text())["fields"])
    assert {"audit_text.sentence", "earlier_wording.words", "outbox_message.body", "search_passage.text"} <= places
    assert len(formats) >= 3  # Word, PDF and text: the search sees into each


def test_what_is_typed_in_a_new_installation_can_be_erased(app):
    typed = set_up.type_set_up(Browser(app))
    declared = {name for pattern in set_up.FIELDS for name in fnmatch.filter(list_declared_fields(), pattern)}
    assert declared - set(typed.values()) == set()
    with app.app_context(), db.new_transaction() as session:
        audit_chain.seal_new_rows(session)
    erase_and_search(app, typed)


def test_typed_text_passes_the_check_before_it_is_emailed(marked):
    typed = json.loads((marked / "typed.json").read_text())
    checked = {typed["fields"].get(marker) for marker in typed["checked"]}
    unchecked = {typed["fields"].get(marker, marker): subject for marker, subject in typed["unchecked"].items()}
    patterns = [pattern for reason in EXCEPTIONS["unchecked"] for pattern in reason["fields"].split() if reason["why"]]

    faults = {
        "call outgoing.services.check_typed_text, or give a reason in unreached.toml": {
            name: subject
            for name, subject in unchecked.items()
            if not any(fnmatch.fnmatchcase(name, pattern) for pattern in patterns)
        },
        "has a reason, but is checked or not e-mailed": [
            pattern for pattern in patterns if not fnmatch.filter(unchecked, pattern)
        ],
        "asks about the text, but its page has no box to tick": typed["unanswerable"],
    }
    assert not any(faults.values()), json.dumps(faults, indent=1, ensure_ascii=False)
    assert {"site.messages.MessageForm.text", "finance.budget.RequestForm.message"} <= checked  # a body and a file
