"""Runs alone the benchmark of another person's wait while documents are sent after a meeting."""

import sys
import tempfile
from pathlib import Path

import click

from app.devtools.bench import after_meeting

if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        row = after_meeting.measure(Path(folder))
    click.echo(row.line())
    sys.exit(not row.is_within)
