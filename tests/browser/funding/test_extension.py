"""An extension without new funds in chromium: application, decision and new dates."""

import re
from dataclasses import replace

import pytest
from playwright.sync_api import expect

from app.association.accounts.queries import find_user_by_email
from app.devtools.seed_applications import build_answers
from app.funding.agreements import services
from app.funding.agreements.domain.states import SignedBy
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.states import ApplicationState
from app.kernel.core.actor import Role
from tests.browser import acts
from tests.browser.funding import test_application_chain as chain
from tests.browser.funding.test_application_chain import NAME, SEED
from tests.factories.applications import create_application
from tests.factories.meetings import PDF
from tests.factories.people import actor_for

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

ASKED = "Förlängning utan nya medel"
SAME = re.compile(r"480\s000\skr \(oförändrat\)")


def load_granted_initiative(session):
    acts.load_association_only(session)
    helena, fatima = (find_user_by_email(session, f"{key}@klubba.example") for key in ("helena", "fatima"))
    granted = create_application(
        session, applicant=fatima.person, state=ApplicationState.DECIDED, answers=build_answers(SEED)
    )
    service_args = {"actor": actor_for(helena, (Role.DIRECTOR, None)), "application_id": granted.id}
    agreement = services.begin_agreement(session, **service_args)
    terms = replace(read_terms(agreement), our_signatory="Ingrid Sandahl")
    services.save_agreement(session, version=agreement.version_id, terms=terms, **service_args)
    services.offer_agreement(session, **service_args)
    signed = {"signed_on": granted.decided_on, "signed_by": SignedBy.ON_PAPER}
    services.sign_agreement(session, filename="sida.pdf", content=PDF, **signed, **service_args)


def test_extension_without_new_funds_changes_dates_but_not_amounts(open_house, clock):
    clock.stop("2017-02-10T09:00")
    house = open_house(load_granted_initiative)
    fatima, helena = house.visitor("fatima"), house.visitor("helena")
    apply_for_extension(fatima)
    chain.plan_a_meeting(helena)
    propose(helena)
    clock.stop("2017-02-16T13:00")
    chain.send_summons(helena)
    clock.stop("2017-02-24T08:55")
    chain.open_meeting(helena)
    decide(helena)
    clock.stop("2017-02-24T14:40")
    chain.close_and_lock(helena)
    clock.stop("2017-03-02T10:00")
    chain.attest(house, helena)
    open_the_change(helena)
    helena.link("Skriv beslutsmeddelandet", "Beslutsmeddelande om")
    helena.expect_text(SAME)
    helena.press(re.compile("^Skicka till"), "Beslutsmeddelande om")
    chain.sign_agreement(helena)

    fatima.log_in_by_request("fatima")
    open_the_initiative(fatima)
    fatima.expect_text(re.compile("2017-05-01 – 2019-06-30"))
    fatima.link("Rapporter", NAME)
    expect(fatima.page.locator("main")).to_contain_text("2019-08-29")  # the final report
    expect(fatima.page.locator("main")).not_to_contain_text("2019-03-01")
    fatima.goto("/insatser", "och insatser")
    fatima.expect_text(re.compile(r"beviljat 480\s000\skr"))


def open_the_initiative(visitor):
    visitor.goto("/insatser", "och insatser")
    visitor.link(re.compile(f"^{NAME}$"), NAME)


def open_the_change(visitor):
    open_the_initiative(visitor)
    visitor.link(ASKED, NAME)


def apply_for_extension(fatima):
    open_the_initiative(fatima)
    fatima.link("Ansök om förlängning eller ändring", "Förläng eller ändra")
    chain.choose_radio_by_prefix(fatima, ASKED)
    fatima.press("Påbörja ansökan", "Ändringen")
    fatima.fill("Nytt slutdatum", "2019-06-30")
    fatima.fill("Skäl för ändringen", "Den sista gruppen behöver en termin till.")
    fatima.press("Spara och fortsätt", "Medlen")
    fatima.fill("Medfinansiering, 2019", "60 000")
    fatima.expect_text(re.compile(r"60\s000\skr mer"))
    fatima.fill("Medfinansiering, 2018", "240 000")
    fatima.expect_text(SAME)
    fatima.press("Spara och fortsätt", "Kontrollera ansökan")
    fatima.link("Granska och skicka in", "Skicka in ansökan")
    fatima.expect_text(SAME)
    fatima.choose("Jag har läst igenom ansökan och får skicka in den för organisationen")
    fatima.press("Skicka in ansökan", "")


def propose(helena):
    open_the_change(helena)
    helena.press("Markera som komplett", NAME)
    helena.link("Lämna till beredning", "Lämna till beredning")
    helena.link("Till styrelsen utan beredning", "Till styrelsen utan beredning")
    helena.fill("Skäl", "Inga nya medel söks.")
    helena.press("Lämna ansökan till styrelsen", "")
    open_the_change(helena)
    helena.link("Skriv förslag till beslut", "Förslag till beslut")
    helena.expect_text(SAME)
    helena.press("Spara förslaget", f"Lägg {NAME} på dagordningen")
    helena.press("Lägg på dagordningen", "")


def decide(helena):
    helena.link(re.compile(NAME))
    expect(helena.page.locator("[data-part=decision]")).to_contain_text(
        "slutar den 30 juni 2019 i stället för den 31 december 2018"
    )
    chain.accept_all_proposals(helena)
