"""The ``desk`` fixture: an initiative's payment pages as owner, office and chair."""

import pytest

from app.funding.payments import queries
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.services import requests
from app.funding.rulings.queries import frame as frame_queries
from tests.factories.economy import KR, RENT, STAFF, create_financed_initiative
from tests.factories.people import PASSWORD, create_world
from tests.support.second_factor import build_signing_credentials


class Desk:
    """A signed-in browser for each role, with shortcuts for posting the payment forms."""

    def __init__(self, session, clock, new_client, sign_in):
        self.session, self.clock, self.sign_in = session, clock, sign_in
        self.world = world = create_world(session)
        self.found, user = create_financed_initiative(session, world)
        users = (user, world.administrator, world.director, world.chair)
        self.users = {new_client(): login for login in users}
        self.owner, self.clerk, self.director, self.chair = self.users
        self.home = f"/insatser/{self.found.id}"
        self.on("2017-04-03")

    def on(self, day):
        """Set the clock to noon on ``day`` and sign everybody in again."""
        self.clock.stop(f"{day}T12:00")
        self.actors = {client: self.sign_in(client, user) for client, user in self.users.items()}

    @property
    def row(self):
        """The initiative's first listed payment request, freshly loaded."""
        self.session.expire_all()
        return queries.list_requests(self.session, self.found)[0]

    @property
    def money(self):
        self.session.expire_all()
        return queries.get_account(self.session, self.found)

    @property
    def frame(self) -> int:
        """Kronor of the 2017 frame that are committed by decisions."""
        return frame_queries.load_frame_facts(self.session).decided[2017] // KR

    def fill(self, client, url, staff=None, rent=None, **form_values):
        lines = {STAFF.field: staff, RENT.field: rent}
        form_values |= {name: value for name, value in lines.items() if value is not None}
        self.sent = client.get(url).form() | form_values
        return client.post(url, data=self.sent, follow_redirects=True)

    def write(self, client=None, **form_values):
        """Fill in and post the payment request form, as the owner by default."""
        form_values.setdefault("purpose", "Löner och hyra")
        return self.fill(client or self.owner, f"{self.home}/rekvirera", **form_values)

    def enter(self, page, **form_values) -> str:
        """Post one of the money forms as the clerk and return the page text."""
        form_values.setdefault("note", "Enligt samtal")
        return self.fill(self.clerk, f"{self.home}/pengar/{page}", **form_values).words

    def step(self, client, event, **form_values):
        """Post a workflow event for the current payment request."""
        row = self.row
        data = {"version": row.version_id, "assured": "y", "note": "Fel period", **form_values}
        if event == "approve":
            data = build_signing_credentials(self.session, self.users[client], PASSWORD) | data
            self.session.commit()
        data = {f"{event}-{name}": value for name, value in data.items()}
        return client.post(row.place, data={"do": event, **data}, follow_redirects=True)

    def checked(self, staff=40_000, rent=10_000, purpose="Löner och hyra", uploads=()):
        """Prepare a request that is sent and checked; tests of these steps use the pages."""
        session, owner = self.session, self.actors[self.owner]
        giro = queries.load_payee(session, self.found).giros[0].split()
        request_values = RequestContent({STAFF: staff * KR, RENT: rent * KR}, purpose, *giro, "Gunvor Hedlund")
        row = requests.save_request(
            session, actor=owner, initiative=self.found, version=0, content_entered=request_values, uploads=uploads
        )
        self.does(requests.submit_request, self.owner, row)
        self.does(requests.mark_request_checked, self.clerk, row)
        return row

    def approved(self, **values):
        self.does(requests.approve_request, self.director, self.checked(**values))

    def does(self, act, client, row):
        """Call a payment request service as the browser's user and commit."""
        act(self.session, actor=self.actors[client], row=row, version=row.version_id)
        self.session.commit()

    def make_list(self):
        return self.clerk.post("/utbetalningar/listor", follow_redirects=True)


@pytest.fixture
def desk(db_session, clock, new_client, sign_in) -> Desk:
    return Desk(db_session, clock, new_client, sign_in)
