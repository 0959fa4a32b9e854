"""An initiative of four years, with its owner and the office, that can be changed."""

import io
from dataclasses import replace
from datetime import timedelta
from types import MappingProxyType

from sqlalchemy import select, text

from app.decisions.matters.queries.findings import list_open
from app.decisions.matters.services import lifecycle
from app.funding.agreements import services as agreement_services
from app.funding.agreements.domain.states import SignedBy
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.services import advance_application
from app.funding.initiatives import services
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_initiative, sum_granted
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.queries import open_data as open_data_queries
from app.kernel.core import clock as time
from app.kernel.core.actor import Role
from tests.factories import board, cycle
from tests.factories.grants import add_typed_item, find_last_application, hold_and_sign
from tests.factories.meetings import PDF, create_meeting
from tests.factories.people import create_login, create_person, create_seat, create_world
from tests.support.clicks import Visitor
from tests.support.snapshots import snapshot

KR = 100
OWN_CHANGE = "/ansokningar/styrelsens-initiativ/andring"


def collapse_whitespace(words: str) -> str:
    return " ".join(words.split())


@snapshot
def create_pending_application(session):
    """Return the association, the owner, and her application as it is ready for the board."""
    world = create_world(session)
    session.execute(text("UPDATE seat SET valid_to = NULL"))
    person = create_person(session, "Fatima Hadad", email="fatima@medlefors.example")
    user = create_login(session, person)
    create_seat(session, person, Role.APPLICANT).valid_to = None
    return world, user, board.create_ready_application(session, world, applicant=person)


@snapshot
def decide_at_meeting(session, world, application, kind=DecisionKind.GRANT, **values):
    """Take an application through a meeting in nine days, and return the meeting."""
    meeting = create_meeting(session, world, held_on=time.today() + timedelta(days=9))
    board.propose(session, world, application)
    lifecycle.call_up_matter(session, cycle.office(world), application.case_id, meeting.id)
    board.summon_and_open(session, world, meeting)
    board.enter_ruling(session, world, application, kind, **values)
    board.close_and_attest(session, world, meeting)
    return meeting


@snapshot
def create_agreed_application(session):
    """Return the world, the owner and her granted application, agreed on 24 February."""
    world, user, first = create_pending_application(session)
    decide_at_meeting(session, world, first, conditions=["Styrgruppen möts varje kvartal."])
    service_args = {"actor": cycle.office(world), "application_id": first.id}
    with time.frozen_at(time.now() + timedelta(days=9)):
        agreement = agreement_services.begin_agreement(session, **service_args)
        terms = replace(read_terms(agreement), our_signatory="Maj Ek")
        agreement_services.save_agreement(session, version=agreement.version_id, terms=terms, **service_args)
        agreement_services.offer_agreement(session, **service_args)
        paper = {"signed_by": SignedBy.ON_PAPER, "filename": "sida.pdf", "content": PDF}
        agreement_services.sign_agreement(session, signed_on=time.today(), **paper, **service_args)
    return world, user, first


class Story:
    """Vägen vidare, granted 150 000 kr a year 2017–2020, with its owner and the office."""

    signatories = MappingProxyType({"our_signatory": "Maj Ek"})

    def __init__(self, session, clock, new_client, sign_in, begun=create_agreed_application, day="2017-02-24"):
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

    def write(self, topic, amounts=None, **change_answers) -> Application:
        """Draft a change application as the owner, through the form pages."""
        self.owner.post(f"/ansokningar/{self.first.id}/andra", data={"topic": topic})
        application = self.session.scalars(select(Application).order_by(Application.id.desc())).first()
        if topic == "owner":
            change_answers.setdefault("owner_from", str(self.initiative.starts_on))
        parts = {"change": {"reason": "Rekryteringen tog tid.", **change_answers}, "amounts": amounts}
        for key, new_values in parts.items():
            if new_values:
                address = f"/ansokningar/{application.id}/del/{key}"
                inputs = self.owner.get(address).tree.iter("input")
                current_values = {field.get("name"): field.get("value") or "" for field in inputs}
                assert self.owner.post(address, data=current_values | new_values).status_code == 303
        return application

    def check(self, application) -> str:
        """Return the text of the application's check page."""
        return collapse_whitespace(self.owner.get(f"/ansokningar/{application.id}/kontroll").words)

    def send(self, application) -> Application:
        """Submit the application and advance it until it is ready for the board."""
        response = self.owner.post(f"/ansokningar/{application.id}/skicka-in", data={"confirmed": "y"})
        assert response.status_code == 303, response.words
        for event in (ApplicationEvent.REGISTER, ApplicationEvent.MAKE_READY):
            advance_application(self.session, self.actor, application, event, "gick vidare")
        return application

    def decide(self, application, kind=DecisionKind.GRANT, **values) -> list[str]:
        """Decide the application at a meeting and return the paragraph's clauses."""
        self.meeting = decide_at_meeting(self.session, self.world, application, kind, **values)
        self.on(self.meeting.held_on)
        return list(map(collapse_whitespace, board.get_case_clauses(self.session, self.meeting, application.case_id)))

    def propose(self, **terms) -> Application:
        """Let the office propose a change that nobody has applied for."""
        visitor = Visitor(self.office, f"{OWN_CHANGE}/{self.first.case_id}")
        visitor.submit("Spara förslaget", reason="Styrelsen vill det.", meeting_id="0", **terms)
        assert visitor.page.status_code == 200, visitor.page.words
        return find_last_application(self.session)

    def carry_out_words(self, **terms) -> Application:
        """Sign a § that changes the grant in words, enter the terms, and let the chair confirm them."""
        self.meeting = create_meeting(self.session, self.world, held_on=time.today() + timedelta(days=9))
        add_typed_item(self.session, self.world, self.meeting, "Ändring", [f"ändra medlen till {self.first.name}"])
        hold_and_sign(self.session, self.world, self.meeting)
        self.on(self.meeting.held_on)
        (finding,) = list_open(self.session)
        visitor = Visitor(self.office, f"{OWN_CHANGE}/{finding.case_id}?paragraf={finding.paragraph_id}")
        assert visitor.submit("Lämna för bekräftelse", **terms).page.status_code == 200, visitor.page.words
        self.sign_in(self.office, self.world.chair)
        Visitor(self.office, visitor.page.request.path).submit("Bekräfta att det stämmer")
        self.on(self.meeting.held_on)
        return find_last_application(self.session)

    def apply_by_letter(self, application):
        """Let the decision letter be the change's document, and send it."""
        visitor = Visitor(self.office, f"/ansokningar/{application.id}/beslutsmeddelande")
        visitor.submit("Låt beslutsmeddelandet räcka").submit("Skicka till")
        assert application.state is ApplicationState.CLOSED, visitor.page.words

    def offer(self, application):
        """Write the application's agreement and offer it for signing."""
        service_args = {"actor": self.actor, "application_id": application.id}
        agreement = agreement_services.begin_agreement(self.session, **service_args)
        assert self.office.get(f"/ansokningar/{application.id}/overenskommelse").status_code == 200
        terms = replace(read_terms(agreement), **self.signatories)
        agreement_services.save_agreement(self.session, version=agreement.version_id, terms=terms, **service_args)
        return agreement_services.offer_agreement(self.session, **service_args)

    def sign(self, application):
        """Post the agreement's paper signature and return the response."""
        form_data = {"signed_on": str(time.today()), "signed_by": "on_paper"}
        address = f"/ansokningar/{application.id}/overenskommelse/underskrift"
        return self.office.post(address, data={**form_data, "file": (io.BytesIO(PDF), "sida.pdf")})

    def agree(self, application):
        """Offer and sign the application's agreement."""
        agreement = self.offer(application)
        response = self.sign(application)
        assert response.status_code == 303, response.words
        return agreement

    def holds(self, kronor: dict[int, int]) -> None:
        """Assert that every view of the granted money matches these kronor per year."""
        initiative, total = self.initiative, sum(kronor.values()) * KR
        assert self.frame == kronor
        by_year = read_initiative(self.session, initiative).by_year(Measure.GRANTED)
        assert by_year == {year: amount * KR for year, amount in kronor.items()}
        assert sum_granted(self.session, initiative) == total
        assert sum(line.ore for line in grant_queries.list_granted_lines(self.session, initiative)) == total
        assert sum(payment.ore for payment in grant_queries.list_planned_payments(self.session, initiative)) == total
        assert sum(grant.granted_ore for grant in open_data_queries.list_public_grants(self.session)) == total
