"""The command ``klubba``: the program's commands, and those that start it (ADR 31)."""

import gc
import os
from contextlib import suppress
from typing import Any

import click
from flask import Flask
from flask.cli import FlaskGroup, ScriptInfo

from app import __version__, environment
from app.command import running


def _create_app() -> Flask:
    gc.disable()  # what is loaded stays: to look for garbage in it only slows the start
    try:
        from app import create_app  # noqa: PLC0415 -- the version must be told at once

        return create_app()
    finally:
        gc.freeze()
        gc.enable()


class _Commands(FlaskGroup):
    """Everything of ``flask --app wsgi``, under a name of its own."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        """Name the commands; a setting that is refused is told in one sentence."""
        ctx.ensure_object(ScriptInfo).load_app()
        return super().list_commands(ctx)

    def invoke(self, ctx: click.Context) -> Any:
        """Do what is asked for; what a disk or a database refuses with is told in one line."""
        environment.tidy(os.environ)
        try:
            return super().invoke(ctx)
        except click.ClickException:
            raise  # it says already what stopped it
        except Exception as error:
            if reason := _reason(error):
                raise click.ClickException(reason) from error
            raise


def _reason(error: Exception) -> str | None:
    from app.config import Settings  # noqa: PLC0415 -- as above
    from app.kernel.database import outages  # noqa: PLC0415

    given = None
    with suppress(Exception):  # they may be what failed
        given = Settings.from_env(os.environ)
    return outages.explain_error(error, given)


@click.group(cls=_Commands, create_app=_create_app, add_version_option=False)
@click.version_option(__version__, message="%(version)s")
def main() -> None:
    """Agenda, summons, minutes and notice board of a samordningsförbund.

    Everything is kept in the folder that KLUBBA_HOME names.
    """


# The framework's own, which would name another program or need another package.
main.params = [option for option in main.params if option.name == "version"]
for command in (running.run, running.prepare, running.web):
    main.add_command(command)
