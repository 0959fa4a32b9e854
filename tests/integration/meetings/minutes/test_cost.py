"""What the minutes of a large meeting cost: to save, to fetch, and to show in a new process."""

import gzip

from lxml import html
from sqlalchemy import select

from app.command import first_views
from app.devtools import bench
from app.devtools.bench import budgets, saving
from app.kernel.database import db
from app.meetings.minutes import queries
from app.meetings.minutes.models import Paragraph


def test_large_minutes_are_cheap_to_save_and_fetch_and_are_rendered_before_the_fork(tmp_path):
    app = bench.create_throwaway_app(tmp_path)
    saving.seed_open_meeting(app)
    with app.app_context(), db.new_session() as session:
        meeting_id = session.scalars(select(Paragraph.meeting_id)).first()
        before = queries.load_minutes(session, meeting_id)
    client = bench.log_in_as_director(app)
    for field in ("heading", "background", "notes", "dispatch_to"):
        saving.make_autosave(client, field)()
    save = saving.make_autosave(client, "clauses-0")
    save()

    assert len(saving.list_statements(app, save)) <= budgets.STATEMENTS
    with app.app_context(), db.new_session() as session:
        after = queries.load_minutes(session, meeting_id)
        row = session.get_one(Paragraph, after.at(10).id)
        assert before != after == queries.with_saved_paragraph(before, row)

    page = client.get(saving.MINUTES)
    files = html.fromstring(page.text).xpath("//link/@href | //script/@src")
    bodies = [page.data, *(client.get(file, buffered=True).data for file in files)]
    assert sum(len(gzip.compress(body, 6)) for body in bodies) < 50_000  # 60 kB with the headers

    meeting = f"/sammantraden/{bench.LARGE_MEETING}"
    assert first_views.render_pages(app)[-3:] == ["/sok/forslag?q=protokoll", meeting, f"{saving.MINUTES}?oppen=1"]
    assert app.extensions["engine"].pool.checkedin() == 0


def test_the_warm_up_runs_every_statement_of_a_first_overview(tmp_path):
    app = bench.create_throwaway_app(tmp_path)
    saving.seed_open_meeting(app)
    client = bench.log_in_as_director(app)

    with bench.record_statements(app) as warm_up:
        first_views.render_pages(app)
    with bench.record_statements(app) as overview:
        assert client.get("/oversikt").status_code == 200

    assert {sql for sql, _ in overview} - {sql for sql, _ in warm_up} == set()
