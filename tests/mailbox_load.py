"""Fetches 1 000 and 10 000 messages from a real Dovecot, for `make bench`."""

import random
import sys
import tempfile
import time
from dataclasses import replace
from pathlib import Path

import click

from app.association.inbox import queries
from app.association.inbox.services import fetch_job
from app.devtools import bench
from app.devtools.bench import reference
from app.kernel.core import clock
from app.kernel.database import db
from tests.support import dovecot
from tests.support.emails import build_eml

COUNT, FACTOR = 1000, 10
BUDGET, GROWTH_BUDGET = 60, 12  # seconds of CPU for COUNT; times as long for FACTOR times as many
_WITH_FILE_EVERY = 5
_TEXT = "Hej!\n\n" + "Här kommer kommunens synpunkter på förslaget till budget för nästa år.\n" * 30


def _time_batches() -> float:
    """Fetch everything. Each batch is scaled by itself, since the machine's speed drifts over minutes."""
    has_more = True

    def time_batch() -> float:
        nonlocal has_more
        start = time.process_time()
        has_more = fetch_job.fetch_post()
        return time.process_time() - start

    seconds = 0.0
    while has_more:
        seconds += reference.measure_scaled(time_batch)
    return seconds


def measure(server: dovecot.Server, count: int) -> float:
    """Return the worker's scaled CPU seconds for fetching into a new installation."""
    mailbox = server.create_mailbox()
    plain = build_eml(_TEXT)
    with_file = build_eml(_TEXT, files={"Yttrande.pdf": random.Random(1).randbytes(100_000)})
    for number in range(count):
        body = plain if number % _WITH_FILE_EVERY else with_file
        mailbox.deliver(f"Message-ID: <{number}@kommun.example>\n".encode() + body, clock.now())
    with tempfile.TemporaryDirectory() as folder:
        app = bench.create_throwaway_app(Path(folder))
        app.extensions["settings"] = replace(app.extensions["settings"], imap=mailbox.settings)
        with bench.seeding_session(app):
            pass
        with app.app_context():
            seconds = _time_batches()
            with db.new_session(read_only=True) as session:
                assert queries.count_messages(session).waiting == count
        app.extensions["engine"].dispose()
    return seconds


def main() -> None:
    if dovecot.find_program() is None:
        click.echo("The mailbox is not measured, since Dovecot 2.3 or 2.4 is not installed.")
        return
    with dovecot.running() as server:
        few, many = (measure(server, count) for count in (COUNT, COUNT * FACTOR))
    is_within = few <= BUDGET and many / few <= GROWTH_BUDGET
    click.echo(f"{COUNT} messages: {few:.1f} s of CPU (budget {BUDGET} s)")
    click.echo(f"{COUNT * FACTOR} messages: {many:.1f} s, {many / few:.1f} times as long (budget {GROWTH_BUDGET})")
    click.echo(f"within the budgets: {'yes' if is_within else 'NO'}")
    sys.exit(not is_within)


if __name__ == "__main__":
    main()
