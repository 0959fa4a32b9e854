"""The index that 0.3.0 stored is searchable after an upgrade, and the worker builds it again."""

import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

from sqlalchemy import select

from app import create_app
from app.kernel.database import db
from app.site.search import services, wiring
from app.site.search.models import SearchFileWord, SearchPassage, SearchTerm, SearchWord
from app.site.search.queries import results
from tests.conftest import build_settings
from tests.support import releases
from tests.support.installations import run

pytestmark = releases.OLDER
# The release's worker had not run when its data was recorded.
AFTER_THE_WORKER = """
    INSERT OR REPLACE INTO search_filling SELECT DISTINCT kind, 1000000, 1 FROM search_entry;
    INSERT INTO search_word SELECT 'gammaldel', min(id), 2 FROM search_entry;
    INSERT INTO search_file (id, state, due_at, attempts, scans_left, problem)
        SELECT max(file_version_id), 'done', '2000-01-01 00:00:00', 0, '[]', '' FROM annex;
    INSERT INTO search_passage (file_id, page, words, text) SELECT id, '', '', 'Felläst' FROM search_file;
"""


def test_the_index_of_a_release_is_built_again(tmp_path: Path):
    backup = releases.unpack(releases.ALL[2], tmp_path / "release") / "backup-sqlite"
    database = shutil.copyfile(backup / "database.sqlite3", tmp_path / "klubba.sqlite3")
    with closing(sqlite3.connect(database)) as connection:
        connection.executescript(AFTER_THE_WORKER)
    app = create_app(build_settings(f"sqlite:///{database}", tmp_path))
    shutil.copytree(backup / "files", app.extensions["settings"].storage_dir, dirs_exist_ok=True)

    assert run(app, "db", "upgrade").exit_code == 0
    with app.app_context():
        with db.new_session(read_only=True) as session:
            assert results.has_hits(session, None, results.parse_query(session, "ordningsförbund"))
        services.backfill()
        assert wiring.read_files()
        with db.new_session(read_only=True) as session:
            words = {*session.scalars(select(SearchWord.word)), *session.scalars(select(SearchFileWord.word))}
            terms, texts = (set(session.scalars(select(column))) for column in (SearchTerm.word, SearchPassage.text))
    app.extensions["engine"].dispose()

    assert terms == {word for word in words if word[0].isalpha()}
    assert texts
    assert not {"gammaldel", "Felläst"} & (words | texts)
