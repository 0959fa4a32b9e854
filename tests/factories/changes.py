"""An initiative of four years, with its owner and the office, that can be changed."""

from __future__ import annotations

import io
from dataclasses import replace
from datetime import timedelta
from types import MappingProxyType

from sqlalchemy import select, text

from app.decisions.matters.services import lifecycle
from app.funding.agreements import services as agreement_services
from app.funding.agreements.domain import SignedBy
from app.funding.applications.domain import (
    ApplicationEvent,
    DecisionKind,
)
from app.funding.applications.models import Application
from app.funding.applications.services import advance_application
from app.funding.initiatives import queries, services
from app.funding.initiatives.models import Initiative
from app.funding.ledger.domain import Measure
from app.funding.ledger.queries import read_initiative, sum_granted
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.queries import open_data as open_data_queries
from app.kernel.core import clock as time
from app.kernel.core.actor import Role
from tests.factories import board, cycle
from tests.factories.meetings import PDF, create_meeting
from tests.factories.people import create_login, create_person, create_seat, create_world
from tests.support.kept import kept

KR = 100


def plain(words: str) -> str:
    return " ".join(words.split())


@kept
def asked(session):
    """Return the association, the owner, and her application as it is ready for the board."""
    world = create_world(session)
    session.execute(text("UPDATE seat SET valid_to = NULL"))
    person = create_person(session, "Fatima Hadad", email="fatima@medlefors.example")
    user = create_login(session, person)
    create_seat(session, person, Role.APPLICANT).valid_to = None
    return world, user, board.ready(session, world, applicant=person)


def decided(session, world, made, kind=DecisionKind.GRANT, **values):
    """Take an application through a meeting in nine days, and return the meeting."""
    meeting = create_meeting(session, world, held_on=time.today() + timedelta(days=9))
    board.propose(session, world, made)
    lifecycle.call_up_matter(session, cycle.office(world), made.case_id, meeting.id)
    board.opened(session, world, meeting)
    board.state(session, world, made, kind, **values)
    board.attested(session, world, meeting)
    return meeting


@kept
def agreed(session):
    """Return the world, the owner and her granted application, agreed on 24 February."""
    world, user, first = asked(session)
    decided(session, world, first, conditions=["Styrgruppen möts varje kvartal."])
    own = {"actor": cycle.office(world), "application_id": first.id}
    with time.frozen_at(time.now() + timedelta(days=9)):
        row = agreement_services.begin_agreement(session, **own)
        terms = replace(agreement_services.read_terms(row), our_signatory="Maj Ek")
        agreement_services.save_agreement(session, version=row.version_id, terms=terms, **own)
        agreement_services.offer_agreement(session, **own)
        paper = {"signed_by": SignedBy.ON_PAPER, "filename": "sida.pdf", "content": PDF}
        agreement_services.sign_agreement(session, signed_on=time.today(), **paper, **own)
    return world, user, first


class Story:
    """Vägen vidare, granted 150 000 kr a year 2017–2020, with its owner and the office."""

    signatories = MappingProxyType({"our_signatory": "Maj Ek"})

    def __init__(self, session, clock, new_client, sign_in, begun=agreed, day="2017-02-24"):
        self.session, self.clock, self.sign_in = session, clock, sign_in
        self.world, self.user, self.first = begun(session)
        self.actor = cycle.office(self.world)
        self.owner, self.office = new_client(), new_client()
        self.on(day)

    def on(self, day):
        """Stop the clock at noon on the day and sign both clients in again."""
        self.clock.stop(f"{day}T12:00")
        self.sign_in(self.owner, self.user)
        self.sign_in(self.office, self.world.director)

    def run(self, day):
        """Go to the day and start the initiative."""
        self.on(day)
        services.start_initiative(self.session, actor=self.actor, initiative_id=self.initiative.id)

    @property
    def initiative(self) -> Initiative:
        return self.session.scalars(select(Initiative)).one()

    @property
    def frame(self) -> dict[int, int]:
        decided = frame_queries.load_frame_facts(self.session).decided
        return {year: ore // KR for year, ore in decided.items() if ore}

    def write(self, topic, amounts=None, **told) -> Application:
        """Draft a change application as the owner, through the form pages."""
        self.owner.post(f"/ansokningar/{self.first.id}/andra", data={"topic": topic})
        made = self.session.scalars(select(Application).order_by(Application.id.desc())).first()
        parts = {"change": {"reason": "Rekryteringen tog tid.", **told}, "amounts": amounts}
        for key, typed in parts.items():
            if typed:
                address = f"/ansokningar/{made.id}/del/{key}"
                shown = self.owner.get(address).tree.iter("input")
                kept = {one.get("name"): one.get("value") or "" for one in shown}
                assert self.owner.post(address, data=kept | typed).status_code == 303
        return made

    def check(self, made) -> str:
        """Return the text of the application's check page."""
        return plain(self.owner.get(f"/ansokningar/{made.id}/kontroll").words)

    def send(self, made) -> Application:
        """Submit the application and advance it until it is ready for the board."""
        sent = self.owner.post(f"/ansokningar/{made.id}/skicka-in", data={"confirmed": "y"})
        assert sent.status_code == 303, sent.words
        for event in (ApplicationEvent.REGISTER, ApplicationEvent.MAKE_READY):
            advance_application(self.session, self.actor, made, event, "gick vidare")
        return made

    def decide(self, made, kind=DecisionKind.GRANT, **values) -> list[str]:
        """Decide the application at a meeting and return the paragraph's clauses."""
        self.meeting = decided(self.session, self.world, made, kind, **values)
        self.on(self.meeting.held_on)
        return list(map(plain, board.clauses_of(self.session, self.meeting, made.case_id)))

    def offer(self, made):
        """Write the application's agreement and offer it for signing."""
        own = {"actor": self.actor, "application_id": made.id}
        row = agreement_services.begin_agreement(self.session, **own)
        assert self.office.get(f"/ansokningar/{made.id}/overenskommelse").status_code == 200
        terms = replace(agreement_services.read_terms(row), **self.signatories)
        agreement_services.save_agreement(self.session, version=row.version_id, terms=terms, **own)
        return agreement_services.offer_agreement(self.session, **own)

    def sign(self, made):
        """Post the agreement's paper signature and return the response."""
        data = {"signed_on": str(time.today()), "signed_by": "on_paper"}
        address = f"/ansokningar/{made.id}/overenskommelse/underskrift"
        return self.office.post(address, data={**data, "file": (io.BytesIO(PDF), "sida.pdf")})

    def agree(self, made):
        """Offer and sign the application's agreement."""
        row = self.offer(made)
        signed = self.sign(made)
        assert signed.status_code == 303, signed.words
        return row

    def holds(self, kronor: dict[int, int]) -> None:
        """Assert that every view of the granted money matches these kronor per year."""
        found, total = self.initiative, sum(kronor.values()) * KR
        assert self.frame == kronor
        by_year = read_initiative(self.session, found).by_year(Measure.GRANTED)
        assert by_year == {year: amount * KR for year, amount in kronor.items()}
        assert sum_granted(self.session, found) == total
        assert sum(one.ore for one in queries.list_granted_lines(self.session, found)) == total
        assert sum(one.ore for one in queries.list_planned_payments(self.session, found)) == total
        assert (
            sum(one.granted_ore for one in open_data_queries.list_public_grants(self.session))
            == total
        )
