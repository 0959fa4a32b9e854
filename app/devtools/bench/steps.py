"""What the slowest steps of the main job cost, from a group's meeting to sending the board's decisions."""

import sqlite3
from collections.abc import Iterator, Mapping
from contextlib import closing
from dataclasses import replace
from datetime import timedelta
from functools import partial
from io import BytesIO
from pathlib import Path
from typing import Any

from flask.testing import FlaskClient
from lxml import html
from sqlalchemy.orm import Session
from werkzeug.datastructures import MultiDict

from app.devtools import bench
from app.devtools.bench import BenchRow, after_meeting, budgets, reference
from app.devtools.demo.plans import DemoMeeting
from app.devtools.seed_files import one_page_pdf
from app.funding.applications.models import Preparation
from app.kernel.core import clock
from app.meetings.agenda.domain.meeting.states import MeetingState

APPLICATIONS, OTHER_ITEMS, IN_GROUP = 4, 16, 10
_PLAYS = 11  # one submission can differ from the median by a fifth
_HOUR = 15  # after the meeting's close, which cannot be entered in advance


def measure(folder: Path) -> Iterator[BenchRow]:
    """Play the steps several times from the same data. The first time only compiles templates and statements."""
    with clock.frozen_at(clock.local_now().replace(hour=_HOUR)):
        plays = _play_repeatedly(folder)
    yield from map(bench.choose_median_row, zip(*plays[1:], strict=True))


def _play_repeatedly(folder: Path) -> list[list[BenchRow]]:
    app = bench.create_throwaway_app(folder)
    with bench.seeding_session(app) as session:
        round_ = _seed(session)
    client, plays = bench.log_in_as_director(app), []
    with closing(sqlite3.connect(folder / "klubba.sqlite3")) as database, closing(sqlite3.connect(":memory:")) as seed:
        database.backup(seed)
        for _ in range(1 + _PLAYS):
            seed.backup(database)
            plays.append(list(_play(client, round_)))
    return plays


def _seed(session: Session) -> Preparation:
    """Create a board's meeting that is in session and a group's on the same day; return one of the group's rounds."""
    player, items = after_meeting.prepare_items(session, APPLICATIONS, OTHER_ITEMS)
    player.play(DemoMeeting(0, MeetingState.IN_SESSION, tuple(replace(item, dispatch_to=()) for item in items)))
    desk, today = player.desk, clock.today()
    desk.plans["kurs"] = replace(desk.plans["kurs"], group="")
    rounds = [desk.assign_to_group(desk.prepare("kurs"), "lsg", today - timedelta(7), today) for _ in range(IN_GROUP)]
    return rounds[0]


def _play(client: FlaskClient, round_: Preparation) -> Iterator[BenchRow]:
    submit, meeting = partial(_submit, client), f"/sammantraden/{clock.today()}"
    size = f"{APPLICATIONS + OTHER_ITEMS} §§, {APPLICATIONS} applications"
    group, notes = f"/ansokningar/grupper/{round_.meeting_id}", {f"round{round_.id}-notes": "Gruppen är enig."}
    yield submit(f"a group's autosave: {IN_GROUP} applications", group, "Spara", notes)
    yield submit(f"deciding as proposed: {size}", f"{meeting}/protokoll/skriv", "Besluta enligt förslagen")
    submit("", f"{meeting}/narvaro/avsluta", "Avsluta sammanträdet", {"closed_at": "14.00"})
    submit("", f"{meeting}/las", "Det stämmer")
    yield submit(f"locking: {size}", f"{meeting}/las", "Lås")
    scan = {"papper-file": (BytesIO(one_page_pdf("Underskrifter")), "underskrifter.pdf"), "do": "alla"}
    yield submit(f"the last signatures, on paper: {size}", f"{meeting}/justering", "Registrera", scan)
    yield submit(f"sending everything after the meeting: {size}", f"{meeting}/efter", "Skicka och registrera")


def _submit(
    client: FlaskClient, label: str, path: str, button: str, typed: Mapping[str, Any] = frozendict()
) -> BenchRow:
    """Time a page, which is the floor, and then the submission of its form with the button and every row ticked."""
    page_ms = reference.measure_scaled(partial(reference.measure_ms, partial(client.get, path)))
    page: Any = html.fromstring(client.get(path).text, base_url=path)
    for box in page.xpath("//input[@name='row']"):
        box.checked = True
    [form, *_] = page.xpath("//form[.//button[starts-with(normalize-space(), $button)]]", button=button)
    values = MultiDict([*typed.items(), *(pair for pair in form.form_values() if pair[0] not in typed)])
    accepted = "application/json" if "data-autosave" in form.attrib else "text/html"

    def post() -> None:
        response = client.post(form.action or path, data=values, headers={"Accept": accepted})
        if response.status_code not in {200, 303}:
            raise RuntimeError(f"{button} on {path} answered {response.status_code}")

    with bench.record_statements(client.application) as statements:
        post_ms = reference.measure_scaled(partial(reference.measure_ms, post))
    return BenchRow(label, page_ms, post_ms, budgets.STEP, f"floor: the form's page; {len(statements)} statements")
