"""What may leave by the web or by plain mail although something was found in it."""

from flask import Flask

from app.kernel import errors, worker

SENTENCES = {
    "release.holds_number": "Skriv inget personnummer här. Texten visas i loggen.",
}


def init_app(_app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(SENTENCES)
    worker.long_work.subscribe(look_through)


def look_through() -> None:
    """Look through the newest file that nobody has looked through."""
    # Only the worker reads files; the libraries take memory that pages do without.
    from app.release.services.files import look_at_next  # noqa: PLC0415

    look_at_next()
