"""Read the carry-overs of an initiative: unused money that a signed extension moves from one year to the next.

The extension decides which years may be carried over, and a ``CarryOver`` row stores an amount that has been moved.
A ``Line`` is a budget line, as the pair of a cost's name and a year.
"""

from collections import Counter
from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.applications.domain.grant_changes import Change, Line, list_carrying_years
from app.funding.applications.models import Application
from app.funding.initiatives.models import Initiative
from app.funding.payments.models import CarryOver
from app.funding.rulings import queries as ruling_queries
from app.kernel.database import memo


def _map_signed_changes(initiative: Initiative) -> dict[Application, Change]:
    """Map the application of each signed extension to the change that it asked for, if it was made as a change."""
    applications = [extension.application for extension in initiative.extensions]
    return {application: change for application in applications if (change := application.form.change)}


def map_carrying_years(session: Session, initiative: Initiative) -> dict[int, Application]:
    """Map each year whose unused money is to be carried over to the first extension that decided so."""
    extensions: dict[int, Application] = {}
    for application, change in _map_signed_changes(initiative).items():
        after = ruling_queries.get_grant_after_change(session, application, change)
        for year in list_carrying_years(change, after):
            extensions.setdefault(year, application)
    return dict(sorted(extensions.items()))


def list_carry_overs(session: Session, initiative: Initiative) -> Sequence[CarryOver]:
    if not _map_signed_changes(initiative):  # only a change can carry money over, so skip the query
        return ()
    query = select(CarryOver).where(CarryOver.application_id.in_(initiative.application_ids)).order_by(CarryOver.id)
    return memo.memoize(session, f"carry-overs {initiative.id}", lambda: session.scalars(query).all())


def sum_carried_by_line(session: Session, initiative: Initiative) -> dict[Line, int]:
    """Sum the öre that each budget line has gained by carry-overs. The sum is negative for a line that gave money."""
    gains = Counter[Line]()
    for row in list_carry_overs(session, initiative):
        gains[row.text, row.year] -= row.ore
        gains[row.text, row.year + 1] += row.ore
    return {line: ore for line, ore in gains.items() if ore}


def sum_carried_since_agreement(session: Session, initiative: Initiative) -> Counter[Line]:
    """Sum the carry-overs that the latest signed budget does not include.

    The budget of a change includes those that were made before its application was begun (``change.carried``).
    """
    gains = Counter(sum_carried_by_line(session, initiative))
    if changes := list(_map_signed_changes(initiative).values()):
        gains.subtract(dict(changes[-1].carried))
    return gains
