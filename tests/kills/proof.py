"""What must hold when the killing is over: every finding is a fault of Klubba."""

import time
from collections import Counter
from collections.abc import Iterator, Mapping

from sqlalchemy import Connection, Engine, MetaData, func, select, text

from tests.kills import descendants
from tests.kills.installation import Installation
from tests.kills.office import Work

PATIENCE = 900
SERIES = {
    "case_file": "SELECT substr(number, 1, 4), cast(substr(number, 6) AS integer) FROM case_file",
    "record": "SELECT case_id, serial FROM record",
    "delegated_decision": "SELECT kind, number FROM delegated_decision",
    "minutes_version": "SELECT meeting_id, number FROM minutes_version WHERE paragraph_id IS NULL",
}
STORED = {
    "ärende": "SELECT heading FROM case_file",
    "handling": "SELECT content FROM record",
    "beslut": "SELECT heading FROM delegated_decision",
}


def finish_work(installation: Installation, engine: Engine) -> Iterator[str]:
    """Let an undisturbed worker finish all queued jobs; yield a finding on timeout."""
    tables = MetaData()
    tables.reflect(engine)
    leased = [table for table in tables.sorted_tables if "claimed_until" in table.columns]
    with engine.begin() as connection:  # as if the leases of the dead had run out
        for table in leased:
            connection.execute(table.update().values(claimed_until=installation.now()))
    installation.start("worker")
    deadline = time.monotonic() + PATIENCE
    unfinished_count = 1
    while unfinished_count and time.monotonic() < deadline:
        time.sleep(0.2)
        with engine.connect() as connection:
            unfinished_count = sum(
                connection.scalar(select(func.count()).select_from(table).where(table.c.finished_at.is_(None))) or 0
                for table in leased
            )
    installation.stop("worker")
    if unfinished_count:
        yield f"{unfinished_count} PDFs were not made within {PATIENCE} s"


def check_database(installation: Installation, engine: Engine, works: Mapping[str, Work]) -> list[str]:
    """Compare confirmed saves with what is stored, and verify the audit log."""
    with engine.connect() as connection:
        findings = [
            *(finding for name in SERIES for finding in _check_numbering(connection, name)),
            *(finding for name in STORED for finding in _check_stored_once(connection, works[name])),
            *_check_last_text(connection, works["text"]),
            *_check_failed_jobs(connection),
        ]
    verification = installation.command("audit", "verify")
    return (
        [*findings, f"audit verify: {verification.stdout}{verification.stderr}"]
        if verification.returncode
        else findings
    )


def check_leftovers(installation: Installation, pids_before: set[int]) -> Iterator[str]:
    """Yield processes and temporary files that nobody took away."""
    for pid, name in descendants.iter_running():
        if pid not in pids_before:
            yield f"still running: {name}"
    for path in sorted(installation.temporary.iterdir()):
        yield f"left in the temporary folder: {path.name}"


def check_backup(installation: Installation, fresh: Installation) -> Iterator[str]:
    """Restore the last complete backup into a fresh installation, and verify it."""
    if not installation.whole_backups:
        yield "no backup was finished"
        return
    restored = fresh.command("restore", str(installation.whole_backups[-1]), "--verify")
    if restored.returncode:
        yield f"restore: {restored.stdout}{restored.stderr}"


def _check_numbering(connection: Connection, table: str) -> Iterator[str]:
    numbers_by_series: dict[str, list[int]] = {}
    for series, number in connection.execute(text(SERIES[table])):
        numbers_by_series.setdefault(str(series), []).append(number)
    for series, numbers in numbers_by_series.items():
        if sorted(numbers) != list(range(1, len(numbers) + 1)):
            yield f"{table} {series}: holes or doubles in {sorted(numbers)}"


def _check_stored_once(connection: Connection, work: Work) -> Iterator[str]:
    stored = Counter(connection.scalars(text(STORED[work.name])))
    for words in work.sent:
        least = int(words in work.saved)
        if not least <= stored[words] <= 1:
            yield f"{words}: said to be saved {least} time, stored {stored[words]} times"


def _check_last_text(connection: Connection, work: Work) -> Iterator[str]:
    """Check that the stored text is the last confirmed one or a later unconfirmed one."""
    if not work.saved:
        return  # nothing was said to be there
    last = work.sent.index(work.saved[-1])
    query = text("SELECT count(*) FROM paragraph WHERE background = :words")
    if not any(connection.scalar(query, {"words": words}) for words in work.sent[last:]):
        yield f"the text after {work.sent[last]} is gone"


def _check_failed_jobs(connection: Connection) -> Iterator[str]:
    for table in ("pdf_export", "packet"):
        query = f"SELECT failed_because FROM {table} WHERE state = 'failed'"
        for reason in connection.scalars(text(query)):
            yield f"{table} failed: {reason}"
