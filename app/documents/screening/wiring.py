"""Registers the screening package with the application."""

from flask import Flask

from app.kernel.core import errors
from app.kernel.jobs import worker

SENTENCES = {"release.holds_number": "Skriv inget personnummer här. Texten visas i loggen."}


def init_app(_app: Flask) -> None:
    errors.register_messages(SENTENCES)
    worker.long_jobs.subscribe(scan_files)


def scan_files() -> bool:
    """Worker step: scan the newest upload that has not been scanned."""
    # Imported lazily: only the worker needs the file parsers, and they use a lot of memory.
    from app.documents.screening.services.scanning import scan_next_file  # noqa: PLC0415

    return scan_next_file()
