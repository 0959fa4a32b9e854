"""The operator's command for a login that no approver can confirm."""

import click
from flask.cli import AppGroup

from app.funding.approvers import services
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db

approvers = AppGroup("approvers", help="Manage the approvers of payments.")


@approvers.command("confirm")
@click.argument("email")
def confirm(email: str) -> None:
    """Confirm the approver who logs in with EMAIL, after speaking to that person yourself."""
    try:
        with db.transaction() as session:
            name = services.confirm_as_operator(session, email=email)
    except DomainError as error:
        raise click.ClickException(format_error(error)) from None
    click.echo(f"{name} är bekräftad som attestant.")
