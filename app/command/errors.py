"""Reports disk and database outages as one line on the terminal."""

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import click


@contextmanager
def explain_outages() -> Iterator[None]:
    try:
        yield
    except click.ClickException:
        raise  # it says already what stopped it
    except Exception as error:
        if reason := _explain_outage(error):
            raise click.ClickException(reason) from error
        raise


def _explain_outage(error: Exception) -> str | None:
    from app.config import Settings  # noqa: PLC0415 -- the version must be told at once
    from app.kernel.database import outages  # noqa: PLC0415

    settings = None
    with suppress(Exception):  # they may be what failed
        settings = Settings.from_env(os.environ)
    return outages.explain_error(error, settings)
