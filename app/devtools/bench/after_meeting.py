"""Benchmark how long another user's save waits while the office sends everything after a large meeting.

The page "Efter mötet" has a row for each decision letter, extract and so on, and one click sends them all. SQLite has
one writer at a time, so other saves wait meanwhile. The longest wait, in wall-clock time, must be within ``BUDGET_MS``.
"""

import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from typing import Any

from flask import Flask
from flask.testing import FlaskClient
from lxml import html
from sqlalchemy import select
from sqlalchemy.orm import Session
from werkzeug.datastructures import MultiDict

from app.association.organisation.domain.grant_terms import PaymentRhythm
from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.devtools import bench
from app.devtools.bench import BenchRow
from app.devtools.demo.people import load_association
from app.devtools.demo.plans import DemoItem, DemoMeeting
from app.devtools.demo.play import Player
from app.kernel.database import db
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting

APPLICATIONS = 20
EXTRACTS = 40
BUDGET_MS = 2000
_PAUSE_SECONDS = 0.2


def create_signed_meeting(session: Session, applications: int, extracts: int) -> str:
    """Create an association with signed minutes of which nothing is sent; return the path of their page."""
    player, items = prepare_items(session, applications, extracts)
    player.play(DemoMeeting(-8, MeetingState.ATTESTED, items), sends_decisions=False)
    return f"/sammantraden/{session.scalars(select(Meeting)).one().day.slug}/efter"


def prepare_items(session: Session, applications: int, extracts: int) -> tuple[Player, tuple[DemoItem, ...]]:
    """Create an association, and return its player with an agenda of applications and of items that need extracts."""
    cast = load_association(session)
    charter = replace(get_charter(session), payment_rhythm=PaymentRhythm.YEAR_IN_ADVANCE.value, report_dates="01-15")
    change_settings(session, actor=cast.director, charter=charter)
    # The demo's ``Player`` acts out a meeting through the real services. Its ``desk`` handles the applications, which
    # here are copies of one demo application. Days (-70) are counted from today.
    player = Player(cast)
    player.desk.set_up_frames_and_calls(player.desk.today.year - 1)
    plan = player.desk.plans["vaxtplats"]
    items = []
    for number in range(1, applications + 1):
        kronor = tuple((year, 100_000) for year, _ in plan.seed.kronor)
        seed = replace(plan.seed, name=f"Växtplats {number}", kronor=kronor)
        player.desk.plans[seed.name] = replace(plan, seed=seed, submitted=-70, stances=plan.stances[:1], recused="")
        items.append(DemoItem(f"Ansökan {number}", "", application=seed.name))
    background = "Styrelsen har fått ett underlag om frågan. " * 12
    items += [
        DemoItem(f"Ärende {number}", background, ("godkänna förslaget",), dispatch_to=(cast.people["lena"].email,))
        for number in range(1, extracts + 1)
    ]
    return player, tuple(items)


def measure(folder: Path) -> BenchRow:
    """Submit every row of the page, while this thread takes the write lock again and again, as a save does."""
    app = bench.create_throwaway_app(folder)
    with bench.seeding_session(app) as session:
        path = create_signed_meeting(session, APPLICATIONS, EXTRACTS)
    client = bench.log_in_as_director(app)
    baseline_ms = time_save(app)
    waits_ms = []
    start = time.perf_counter()
    with ThreadPoolExecutor(1) as threads:
        submission = threads.submit(_submit_all_rows, client, path)
        while not submission.done():
            waits_ms.append(time_save(app))
            time.sleep(_PAUSE_SECONDS)
        rows = submission.result()
    note = f"on the clock; the longest of {len(waits_ms)}; {rows} rows took {time.perf_counter() - start:.1f} s"
    label = f"a save during sending after a meeting: {APPLICATIONS} applications, {EXTRACTS} extracts"
    return BenchRow(label, baseline_ms, max(waits_ms), BUDGET_MS, note)


def time_save(app: Flask) -> float:
    start = time.perf_counter()
    with app.app_context(), db.new_transaction() as session:
        session.execute(select(1))
    return (time.perf_counter() - start) * 1000


def _submit_all_rows(client: FlaskClient, path: str) -> int:
    """Tick every row, submit the form and then each progress page's form, and return the number of rows."""
    action = f"{path}/utfor"
    page: Any = html.fromstring(client.get(path).text)
    boxes = page.xpath("//input[@name='row']")
    for box in boxes:
        box.checked = True
    while forms := page.xpath("//form[@action=$action]", action=action):
        response = client.post(action, data=MultiDict(forms[0].form_values()), follow_redirects=True)
        if response.status_code != 200 or "utan åtgärd" in response.text:  # the page reports skipped rows
            raise RuntimeError(f"sending left rows, and answered {response.status_code}")
        page = html.fromstring(response.text)
    return len(boxes)
