"""The page after a meeting reads little more for each further row."""

from sqlalchemy import event

from app.devtools import bench
from app.devtools.bench.after_meeting import create_signed_meeting

MOST_PER_APPLICATION = 10


def count_statements(folder, applications, extracts):
    app = bench.create_throwaway_app(folder)
    with bench.seeding_session(app) as session:
        path = create_signed_meeting(session, applications, extracts)
    client = bench.log_in_as_director(app)
    client.get(path)
    statements = []
    event.listen(app.extensions["engine"], "before_cursor_execute", lambda *call: statements.append(call[2]))
    page = client.get(path).text
    app.extensions["engine"].dispose()
    assert all(page.count(f'value="{row}-') == applications for row in ("letter", "agreement"))
    return len(statements)


def test_the_statements_hardly_grow_with_applications_and_extracts(tmp_path, clock):
    clock.stop("2026-10-14T10:00")
    few = count_statements(tmp_path / "few", 1, 2)
    many = count_statements(tmp_path / "many", 3, 6)

    assert 0 < few <= many <= few + 2 * MOST_PER_APPLICATION
