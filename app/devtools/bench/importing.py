"""Reading and saving a register of 5 000 rows, each a case with a record, and a tenth of that."""

import csv
import gc
import sqlite3
import statistics
import time
from contextlib import closing
from functools import partial
from pathlib import Path

from app.devtools import bench
from app.devtools.bench import BenchRow, budgets, reference
from app.devtools.demo.people import load_association
from app.kernel.text import search_keys

ROWS = 5000
_ROUNDS = 5  # a shared machine changes speed during one import, which the scaling cannot see


def measure(folder: Path, rows: int = ROWS) -> BenchRow:
    """Benchmark importing a register, compared with plain SQLite and a tenth of the rows."""
    search_keys.load_dictionary()  # as a running server has
    tenth, whole = (_measure_median(folder, count) for count in (rows // 10, rows))
    insert_plainly = partial(_insert_plainly, folder / f"{rows}.csv")
    floor = reference.measure_scaled(partial(bench.median_ms, insert_plainly, 5, time.process_time))
    return BenchRow(
        f"import of {rows:_} register rows, read, saved and indexed".replace("_", " "),
        floor,
        whole,
        budgets.IMPORT,
        f"{whole / tenth:.1f} times its time with a tenth",
    )


def _measure_median(folder: Path, rows: int) -> float:
    imports = (partial(_measure_import, folder, rows, number) for number in range(_ROUNDS))
    return statistics.median(map(reference.measure_scaled, imports))


def _measure_import(folder: Path, rows: int, number: int) -> float:
    """Import a generated CSV register into a new app, and return the CPU milliseconds."""
    app = bench.create_throwaway_app(folder / f"import-{rows}-{number}")
    file = folder / f"{rows}.csv"
    with bench.seeding_session(app) as session:
        load_association(session)
    lines = (
        f"{2005 + n // 1000}/{n % 1000 + 1};Fråga om lokal {n};"
        f"{2005 + n // 1000}-{n % 12 + 1:02}-{n % 28 + 1:02};In;Älvby kommun;Skrivelse {n}\n"
        for n in range(rows)
    )
    header = "Diarienummer;Ärendemening;Datum;Riktning;Från/Till;Handling\n"
    file.write_text(header + "".join(lines), encoding="utf-8")
    gc.collect()
    gc.freeze()  # as the command does after loading; or each collection would walk the other benchmarks' data
    start = time.process_time()
    with app.app_context():  # or the command would use the installation that runs the benchmark
        run = app.test_cli_runner().invoke(args=["import", "register", str(file)])
    seconds = time.process_time() - start
    if run.exit_code:
        raise RuntimeError(f"the import failed: {run.output[-500:]}") from run.exception
    return seconds * 1000


def _insert_plainly(file: Path) -> None:
    """Insert the CSV's rows into an in-memory SQLite table, as the floor."""
    with closing(sqlite3.connect(":memory:")) as database, file.open(encoding="utf-8") as lines:
        database.execute("CREATE TABLE line (number UNIQUE, heading, day, way, party, content)")
        rows = csv.reader(lines, delimiter=";")
        database.executemany("INSERT INTO line VALUES (?, ?, ?, ?, ?, ?)", rows)
