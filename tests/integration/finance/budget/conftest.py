"""The office at the budget for 2018, through the pages."""

import pytest

from app.finance.budget import queries
from app.funding.rulings.queries import frame as frame_queries
from app.meetings.calendar import queries as calendar
from tests.factories import cycle
from tests.factories.people import create_world


class Desk:
    """The office's browser, with shortcuts for posting the budget forms."""

    def __init__(self, session, client, sign_in):
        self.session, self.client, self.world = session, client, create_world(session)
        self.actor = cycle.office(self.world)
        self.ids = [member.id for member in self.world.members]
        sign_in(client, self.world.director)

    def send(self, address, data):
        self.sent = data
        return self.client.post(address, data=data, follow_redirects=True)

    def fill(self, address, more=(), **typed):
        return self.send(address, self.client.get(address).form() | dict(more) | typed)

    def share(self, year=2018, total="8 000 000", keys=("90", "10"), **form_values):
        """Post the total contribution and the key that splits it between members."""
        named = {f"key-{member_id}": key for member_id, key in zip(self.ids[3:], keys, strict=True)}
        return self.fill(f"/bidrag/{year}/nyckel", named, total=total, **form_values)

    def draft(self, year=2018, frame="5 000 000", **amounts):
        page = self.send(f"/budget/{year}", {})
        typed = {f"{line}-0": kronor for line, kronor in amounts.items()}
        return self.fill(page.request.path, {"individual-0": frame, **typed})

    def enter(self, year=2018, number=1, day="2017-02-10", reference="4"):
        """Record the board's decision to adopt a budget version."""
        return self.fill(f"/budget/{year}/{number}/beslut", day=day, reference=reference)

    def press(self, act, year=2018, number=1):
        self.session.expire_all()
        version = queries.find_budget_year(self.session, year).version_id
        return self.send(f"/budget/{year}/{number}", {"do": act, "version": version})

    def plan(self, year=2018):
        self.session.expire_all()
        return queries.find_plan(self.session, year, newest=True)

    def frames(self):
        self.session.expire_all()
        return {frame.year: frame.ore // 100 for frame in frame_queries.list_frames(self.session)}

    def duties(self):
        self.session.expire_all()
        return {duty.kind: duty.reference for duty in calendar.list_duties(self.session, 2017) if duty.done_on}


@pytest.fixture
def desk(db_session, clock, client, sign_in) -> Desk:
    return Desk(db_session, client, sign_in)
