"""Each sample file parses as its forvantat.json says, through the page and the command."""

from __future__ import annotations

import json
from functools import cache
from pathlib import Path

import pytest
from sqlalchemy import Select, func, select

from app.kernel.database.append_only import SEALED_TABLES
from app.kernel.database.db import Base
from app.site.imports.domain import drafts
from app.site.imports.models import MovePart
from app.site.imports.queries import is_derived_table
from app.site.imports.services import KINDS
from tests.factories.moving import DATA, bring, press

FOLDERS = {"people": "1", "minutes": "2", "register": "3", "initiatives": "4", "calendar": "5"}
OF_KIND = {
    kind: [path for path in sorted(DATA.glob(f"{FOLDERS[kind]}-*/*")) if path.suffix != ".json"]
    for kind in KINDS
}
FILES = [pytest.param(kind, path, id=path.name) for kind in KINDS for path in OF_KIND[kind]]


def expected(path: Path):
    return json.loads((path.parent / "forvantat.json").read_text())


@cache
def counting() -> Select:
    """Count the rows of every table that anything can be removed from; files stay for ever."""
    counts = (
        select(func.count()).select_from(table).scalar_subquery().label(table.name)
        for table in Base.metadata.tables.values()
        if table.name not in {*SEALED_TABLES, "document"} and not is_derived_table(table.name)
    )
    return select(*counts)


def rows(session) -> dict[str, int]:
    return session.execute(counting()).one()._asdict()


@pytest.mark.parametrize(("kind", "path"), FILES)
def test_a_file_is_understood_and_saved_once(app, db_session, office, kind, path):
    run = app.test_cli_runner().invoke
    review = bring(office, path)
    before = rows(db_session)

    part = db_session.scalars(select(MovePart)).one()
    shown = [drafts.deserialize_row(KINDS[kind].by_name, row) for row in part.rows]
    assert part.kind == kind
    assert KINDS[kind].as_json(shown) == expected(path)
    db_session.commit()
    checked = run(args=["import", kind, str(path), "--check", "--json"])
    printed = json.loads(checked.stdout)
    assert all(entry["text"] for entry in printed.pop("unread"))
    assert (checked.exit_code, printed) == (0, expected(path))
    assert rows(db_session) == before

    done = press(office, review)
    assert done.heading == "Importen är sparad", done.words[:600]
    assert "fanns redan" not in done.words
    saved = rows(db_session)
    db_session.commit()
    # Another file of the same minutes is kept beside the first, so it is something new.
    same = [path] if KINDS[kind].keeps_file else OF_KIND[kind]
    again = run(args=["import", kind, *map(str, same)])
    assert again.stdout.count(": Inget nytt, ") == len(same), again.output
    assert rows(db_session) == saved


@pytest.mark.both_databases
@pytest.mark.parametrize("kind", KINDS)
def test_the_files_of_a_kind_are_taken_back_and_can_come_again(app, db_session, office, kind):
    review = bring(office, *OF_KIND[kind])
    before = rows(db_session)
    done = press(office, review)
    saved = rows(db_session)
    db_session.commit()

    taken = office.post(f"{done.request.path}/ta-tillbaka")
    assert taken.status_code == 303, taken.words
    assert rows(db_session) == before != saved
    db_session.commit()
    anew = app.test_cli_runner().invoke(args=["import", kind, *map(str, OF_KIND[kind])])
    assert anew.exit_code == 0, anew.output
    assert "fanns redan" not in anew.stdout.splitlines()[0]
    assert rows(db_session) == saved


def test_every_kind_comes_in_at_once_continues_the_numbers_and_goes_out_again(db_session, office):
    one_of_each = dict(one.values for one in FILES)
    done = press(office, bring(office, *one_of_each.values()))

    numbers = office.get("/forbundet/nummer").words
    assert "Nästa blir § 8." in numbers
    assert "Nästa blir 2025-14." in numbers
    assert office.post(f"{done.request.path}/ta-tillbaka").status_code == 303
    assert "Nästa blir § 1." in office.get("/forbundet/nummer").words
