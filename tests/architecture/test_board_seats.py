"""One function counts the board's seats, so that no quorum forgets the vacant ones."""

import re

from tests.architecture.shape import ROOT

READS = re.compile(r"""\.board_seats\b|\[["']board_seats["']\]|attr\(.*["']board_seats["']""")
READERS = {
    "app/association/organisation/domain/board_size.py",  # counts
    "app/association/organisation/services/board_size.py",  # turns a changed setting into a confirmation
}


def test_only_the_count_of_seats_reads_the_setting():
    paths = [*(ROOT / "app").rglob("*.py"), *(ROOT / "templates").rglob("*.html"), *(ROOT / "templates").rglob("*.txt")]
    readers = {path.relative_to(ROOT).as_posix() for path in paths if READS.search(path.read_text("utf-8"))}

    assert readers == READERS, "ask organisation.queries.count_board_seats for the day, not Charter.board_seats"
