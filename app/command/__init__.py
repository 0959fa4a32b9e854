"""The command ``klubba``: the program's commands, and those that start it (ADR 31)."""

import gc
import os
from typing import Any

import click
from flask import Flask
from flask.cli import FlaskGroup

from app import __version__, environment
from app.command import fleet, running, upgrading
from app.command.errors import explain_outages
from app.command.summaries import SUMMARIES


def _create_app() -> Flask:
    """Create the application with garbage collection paused, then freeze its objects."""
    gc.disable()  # Loaded modules are never freed, so collecting only slows the start.
    try:
        from app import create_app  # noqa: PLC0415 -- the version must be told at once

        return create_app()
    finally:
        gc.freeze()
        gc.enable()


class _Commands(FlaskGroup):
    """Everything of ``flask --app wsgi``, under a name of its own."""

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """List the commands without loading the application, which takes seconds."""
        stand_ins = [click.Command(name, help=summary) for name, summary in SUMMARIES.items()]
        listing = click.Group(commands=[*stand_ins, *self.commands.values()])
        listing.format_commands(ctx, formatter)

    def get_command(self, ctx: click.Context, name: str) -> click.Command | None:
        """Look up a command; for a whole fleet, ``worker`` is the fleet's worker."""
        if name == "worker" and environment.is_whole_fleet(os.environ):
            return fleet.worker
        return super().get_command(ctx, name)

    def invoke(self, ctx: click.Context) -> Any:
        """Enter the ``--for`` association and run the command; report outages in one line."""
        environment.tidy(os.environ)
        with explain_outages():
            if (association := ctx.params.pop("association", None)) is not None:
                fleet.enter_association(association)
            return super().invoke(ctx)


@click.group(cls=_Commands, create_app=_create_app, add_version_option=False)
@click.version_option(__version__, message="%(version)s")
def main() -> None:
    """Agenda, summons, minutes and notice board of a samordningsförbund.

    Data is stored in the folder that KLUBBA_HOME names.
    """


# Drop Flask's own options, which would name another program or need another package.
main.params = [option for option in main.params if option.name == "version"]
main.params.append(
    click.Option(["--for", "association"], metavar="NAME", help="Run the command for one association of a fleet.")
)
for command in (running.run, running.prepare, running.web, upgrading.upgrade, fleet.commands):
    main.add_command(command)
