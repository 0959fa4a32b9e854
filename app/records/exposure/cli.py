"""The command ``klubba audit secrecy``, which lists confidential items that have been published or e-mailed.

docs/reference/audits.md describes its output.
"""

from collections.abc import Iterator, Sequence

import click
from flask.cli import with_appcontext

from app.kernel.database import db
from app.records.exposure import queries
from app.records.exposure.models import Exposure
from app.records.exposure.services import disclosure_check


@click.command("secrecy")
@with_appcontext
def audit_secrecy() -> None:
    """List what is secret and has been published or e-mailed; exit 1 until the office has handled it."""
    disclosure_check.run_check()
    with db.new_session(read_only=True) as session:
        exposures = [exposure for exposure in queries.list_exposures(session) if exposure.handled_at is None]
        sendings = queries.map_sendings(session, exposures)
        for exposure in exposures:
            for columns in _iter_lines(exposure, sendings[exposure.id]):
                cells = [" ".join(column.split()) for column in (exposure.reference, *columns)]  # no tabs or newlines
                click.echo("\t".join(cell or "–" for cell in cells))
    if exposures:
        raise SystemExit(1)


def _iter_lines(exposure: Exposure, sendings: Sequence[queries.Sending]) -> Iterator[tuple[str, str, str, str]]:
    """Yield one line for each disclosure: the channel, the date or period, and the recipient's name and address."""
    if exposure.on_web_from:
        channel = "Publikt diarium" if exposure.is_title else "Publicerat protokoll"
        yield channel, f"{exposure.on_web_from}/{exposure.on_web_until}", "", ""
    if exposure.listed_from:
        yield "Publika listor över beslut", f"{exposure.listed_from}/{exposure.listed_until}", "", ""
    for sending in sendings:
        for receipt in sending.receipts:
            yield sending.what, str(sending.sent_on or ""), receipt.name, receipt.address
