"""Each sample file parses as its forvantat.json says, through the page and the command."""

import json
from functools import cache
from pathlib import Path

import pytest
from sqlalchemy import Select, func, select

from app.imports.existing_data.domain import drafts
from app.imports.existing_data.models import MovePart
from app.imports.existing_data.queries import is_derived_table
from app.imports.existing_data.services import KINDS
from app.kernel.database.append_only import SEALED_TABLES
from app.kernel.database.db import Base
from tests.factories.moving import DATA, submit_review, upload_for_import

pytestmark = pytest.mark.thorough(reason="an association imports once; CI has the import pages")

FOLDERS = {"people": "1", "minutes": "2", "register": "3", "initiatives": "4", "calendar": "5"}
OF_KIND = {
    kind: [path for path in sorted(DATA.glob(f"{FOLDERS[kind]}-*/*")) if path.suffix != ".json"] for kind in KINDS
}
FILES = [pytest.param(kind, path, id=path.name) for kind in KINDS for path in OF_KIND[kind]]


def load_expected(path: Path):
    return json.loads((path.parent / "forvantat.json").read_text())


@cache
def select_row_counts() -> Select:
    """Count the rows of every table that anything can be removed from; files stay for ever, with the worker's queue."""
    counts = (
        select(func.count()).select_from(table).scalar_subquery().label(table.name)
        for table in Base.metadata.tables.values()
        if table.name not in {*SEALED_TABLES, "document", "unchecked_post"} and not is_derived_table(table.name)
    )
    return select(*counts)


def count_rows_by_table(session) -> dict[str, int]:
    return session.execute(select_row_counts()).one()._asdict()


@pytest.mark.parametrize(("kind", "path"), FILES)
def test_file_is_parsed_as_expected_and_saved_once(app, db_session, office, kind, path):
    run = app.test_cli_runner().invoke
    review = upload_for_import(office, path)
    before = count_rows_by_table(db_session)

    part = db_session.scalars(select(MovePart)).one()
    draft_rows = [drafts.deserialize_row(KINDS[kind].by_name, row) for row in part.rows]
    assert part.kind == kind
    assert KINDS[kind].as_json(draft_rows) == load_expected(path)
    db_session.commit()
    checked = run(args=["import", kind, str(path), "--check", "--json"])
    printed = json.loads(checked.stdout)
    assert all(entry["text"] for entry in printed.pop("unread"))
    assert (checked.exit_code, printed) == (0, load_expected(path))
    assert count_rows_by_table(db_session) == before

    result_page = submit_review(office, review)
    assert result_page.heading == "Importen är sparad", result_page.words[:600]
    assert "fanns redan" not in result_page.words
    saved = count_rows_by_table(db_session)
    db_session.commit()
    # Another file of the same minutes is kept beside the first, so it is something new.
    same_files = [path] if KINDS[kind].keeps_file else OF_KIND[kind]
    second_run = run(args=["import", kind, *map(str, same_files)])
    assert second_run.stdout.count(": Inget nytt, ") == len(same_files), second_run.output
    assert count_rows_by_table(db_session) == saved


@pytest.mark.both_databases
@pytest.mark.parametrize("kind", KINDS)
def test_import_of_each_kind_can_be_undone_and_repeated(app, db_session, office, kind):
    review = upload_for_import(office, *OF_KIND[kind])
    before = count_rows_by_table(db_session)
    result_page = submit_review(office, review)
    saved = count_rows_by_table(db_session)
    db_session.commit()

    undo_response = office.post(f"{result_page.request.path}/ta-tillbaka")
    assert undo_response.status_code == 303, undo_response.words
    assert count_rows_by_table(db_session) == before != saved
    db_session.commit()
    second_run = app.test_cli_runner().invoke(args=["import", kind, *map(str, OF_KIND[kind])])
    assert second_run.exit_code == 0, second_run.output
    assert "fanns redan" not in second_run.stdout.splitlines()[0]
    assert count_rows_by_table(db_session) == saved


def test_importing_all_kinds_continues_numbering_and_undo_resets_it(db_session, office):
    one_of_each = dict(param.values for param in FILES)
    result_page = submit_review(office, upload_for_import(office, *one_of_each.values()))

    numbers = office.get("/forbundet/nummer").words
    assert "Nästa blir § 8." in numbers
    assert "Nästa blir 2025-14." in numbers
    assert office.post(f"{result_page.request.path}/ta-tillbaka").status_code == 303
    assert "Nästa blir § 1." in office.get("/forbundet/nummer").words
