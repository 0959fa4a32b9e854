"""Registers the packets package with the application."""

from flask import Flask

from app.association.register.services.readers import exposures
from app.kernel.cli import audit_commands
from app.kernel.core import errors
from app.kernel.jobs import worker
from app.meetings.agenda.services import readable_annexes_changed
from app.meetings.agenda.services.summons import personal_links
from app.meetings.packets import cli, domain, routes, services
from app.meetings.packets.services import annex_withdrawal


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    audit_commands.add_command(cli.audit_pdfs)
    worker.awaited_jobs.subscribe(make_packets)
    worker.long_jobs.subscribe(copy_annexes)
    personal_links.packet_wanted.subscribe(services.on_packet_wanted)
    readable_annexes_changed.subscribe(annex_withdrawal.on_readable_annexes_changed)
    exposures.subscribe(annex_withdrawal.list_exposures)


def make_packets() -> bool:
    """Make the packet that has waited longest, if any waits."""
    # Only the worker draws and reads PDFs; the libraries take 40 MB that pages do without.
    from app.meetings.packets.services.build_job import build_next_packet  # noqa: PLC0415

    return build_next_packet()


def copy_annexes() -> bool:
    """Make the next annex that lacks a PDF copy into one."""
    from app.meetings.packets.services.build_job import convert_next_annex  # noqa: PLC0415 -- as above

    return convert_next_annex()
