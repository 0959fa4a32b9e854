"""Registers the package that finds confidential items that have been published or e-mailed, and tells the office."""

from flask import Flask

from app.association.outgoing.queries import blanked_receipts
from app.association.register.services import readers
from app.kernel.cli import audit_commands
from app.kernel.core import todo
from app.kernel.jobs import worker
from app.kernel.ops.upgrade import upgraded
from app.records.exposure import cli, routes
from app.records.exposure.queries import erased_recipients
from app.records.exposure.services import copies, disclosure_check


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
    audit_commands.add_command(cli.audit_secrecy)
    blanked_receipts.provide(erased_recipients.list_receipts)  # who got an e-mail whose content has since been erased
    readers.copies.provide(copies.map_rows_with_copies)  # where a text that is about to be marked has been copied
    readers.mark_set.subscribe(copies.unpublish_copies)  # something has been marked or masked as confidential
    readers.mark_set.subscribe(disclosure_check.withdraw_copies)
    todo.tasks.subscribe(routes.list_tasks)
    upgraded.subscribe(disclosure_check.check_after_upgrade)
    worker.long_jobs.subscribe(disclosure_check.run_check_if_due)
