"""Registers the screening package with the application."""

from flask import Flask

from app.documents.screening.services.scan_job import scan_next_file
from app.kernel.core import errors
from app.kernel.jobs import worker

SENTENCES = {"release.holds_number": "Skriv inget personnummer här. Texten visas i loggen."}


def init_app(_app: Flask) -> None:
    errors.register_messages(SENTENCES)
    worker.long_jobs.subscribe(scan_next_file)
