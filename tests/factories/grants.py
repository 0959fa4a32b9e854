"""Running grants from before Klubba, and a signed § that changes them in words."""

from dataclasses import replace
from datetime import date, datetime, time

from sqlalchemy import select

from app.association.register.services import cases as register_cases
from app.funding.agreements import services as agreements
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.agreements.domain.states import SignedBy
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.models import Application
from app.funding.initiatives import services as initiatives
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_initiative
from app.kernel.core import clock
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.items import agenda
from app.meetings.corrections.domain.correction import CorrectionRequest
from app.meetings.corrections.services import drafts, signatures
from app.meetings.minutes.models import Paragraph
from tests.factories import board, cycle
from tests.factories.decisions import countersign_correction
from tests.factories.meetings import PDF, create_meeting
from tests.factories.people import PASSWORD
from tests.support.second_factor import build_signing_credentials

KR = 100


def import_grant(session, world, name, kronor, starts_on=date(2016, 3, 1), ends_on=date(2017, 3, 31)):
    ore = {year: amount * KR for year, amount in kronor.items()}
    grant = replace(EarlierGrant(name, "Älvby kommun", ore, starts_on, ends_on), decided_on=starts_on, paragraph=7)
    case = register_cases.open_case(session, actor=cycle.office(world), heading=name)
    return initiatives.import_initiative(session, actor=cycle.office(world), grant=grant, case_id=case.id)


def read_kronor(session, initiative):
    """Return what the ledger has as granted, by year."""
    session.expire_all()
    return {
        year: ore // KR for year, ore in read_initiative(session, initiative).by_year(Measure.GRANTED).items() if ore
    }


def find_last_application(session):
    return session.scalars(select(Application).order_by(Application.id.desc())).first()


def add_typed_item(session, world, meeting, heading, clauses):
    about = {"actor": cycle.office(world), "meeting": meeting}
    return agenda.add_item(session, heading=heading, kind=ItemKind.DECISION, clauses=clauses, **about)


def hold_and_sign(session, world, meeting):
    board.close_and_attest(session, world, board.summon_and_open(session, world, meeting))


def sign_in_words(session, world, heading, *clauses):
    """Sign the minutes of a meeting with one typed item, and return the meeting and the §."""
    meeting = create_meeting(session, world)
    item = add_typed_item(session, world, meeting, heading, clauses)
    hold_and_sign(session, world, meeting)
    return meeting, session.scalars(select(Paragraph).filter_by(agenda_item_id=item.id)).one()


def propose_new_words(session, world, meeting, paragraph, was, should_be):
    """Let the director sign a rättelse of a §'s text, and return the hash that the others must sign."""
    request = CorrectionRequest(was, should_be, "Skrivfel", leaves_ruling=True)
    arguments = {"actor": cycle.office(world), "meeting": meeting, "number": paragraph.number, "request": request}
    sha256 = drafts.prepare_correction(session, **arguments).sha256
    proof = build_signing_credentials(session, world.director, PASSWORD)
    signatures.sign_correction(session, sha256=sha256, credentials=proof, **arguments)
    return sha256


def correct_words(session, world, meeting, paragraph, was, should_be):
    sha256 = propose_new_words(session, world, meeting, paragraph, was, should_be)
    countersign_correction(session, world, meeting, paragraph.number, sha256)


def sign_agreement(session, world, application, **signatories):
    """Offer the application's agreement, and register that it is signed on the day of the decision."""
    about = {"actor": cycle.office(world), "application_id": application.id}
    with clock.frozen_at(max(clock.now(), datetime.combine(application.decided_on, time(18), clock.STOCKHOLM))):
        agreement = agreements.begin_agreement(session, **about)
        terms = replace(read_terms(agreement), **signatories)
        agreements.save_agreement(session, version=agreement.version_id, terms=terms, **about)
        agreements.offer_agreement(session, **about)
        paper = {"signed_by": SignedBy.ON_PAPER, "filename": "sida.pdf", "content": PDF}
        return agreements.sign_agreement(session, signed_on=clock.today(), **paper, **about)
