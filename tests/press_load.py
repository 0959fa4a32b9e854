"""Runs alone the benchmark of another person's wait during the press after a meeting."""

import sys
import tempfile
from pathlib import Path

import click

from app.devtools.bench import pressing

if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        row = pressing.measure(Path(folder))
    click.echo(row.line())
    sys.exit(not row.is_within)
