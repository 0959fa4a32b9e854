"""An association that starts with an empty database: the set-up, and the first colleague."""

import pytest

from tests.browser import acts

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

PASSWORD = "älven rinner sakta förbi"
ADDRESS = "astrid.modig@exempel.se"


def load_nothing(session):
    """Load an empty database."""


@pytest.mark.parametrize("scripts", [True, False], ids=["with scripts", "without scripts"])
def test_an_association_is_set_up_and_invites_its_first_colleague(open_house, clock, scripts):
    clock.stop("2017-02-13T09:00")
    house = open_house(load_nothing, scripts=scripts)
    founder = house.visitor()
    set_up_association(founder)
    address = invite_colleague(founder)
    accept_invitation(house.visitor(), address)


def set_up_association(founder):
    founder.goto("/", "Kom igång med Klubba")
    founder.link("Börja", "Förbundet")
    founder.fill("Förbundets namn", "Samordningsförbundet Älvbygden")
    founder.fill("Organisationsnummer", "123")
    founder.fill("Ort", "Älvby")
    founder.press("Spara och fortsätt", "Förbundet")
    founder.expect_text("Organisationsnummer")
    founder.fill("Organisationsnummer", "222000-0000")
    founder.press("Spara och fortsätt", "Medlemmarna")
    founder.fill("Region", "Region Västerbotten")
    founder.fill("Kommuner", "Älvby kommun\nForsby kommun")
    founder.press("Spara och fortsätt", "Styrelsen")
    founder.press("Spara och fortsätt", "Delar som används")
    founder.press("Spara och fortsätt", "Ditt konto")
    founder.fill("Förnamn", "Astrid")
    founder.fill("Efternamn", "Modig")
    founder.fill("E-postadress", ADDRESS)
    founder.press("Spara och fortsätt", "Kontrollera dina svar")
    founder.expect_text("Forsby kommun")
    founder.fill("Välj ett lösenord", PASSWORD)
    founder.fill("Samma lösenord en gång till", PASSWORD)
    founder.press("Skapa förbundet", acts.OVERVIEW)
    founder.expect_text("Förbundet är skapat och du är inloggad.")


def log_in(visitor, address):
    visitor.fill("E-postadress", address)
    visitor.fill("Lösenord", PASSWORD)
    visitor.press("Logga in", acts.OVERVIEW)


def invite_colleague(founder):
    founder.place("Förbundet", "Personer", "Personer")
    founder.link("Lägg till en person")
    founder.fill("Förnamn", "Örjan")
    founder.fill("Efternamn", "Ström")
    founder.press("Lägg till personen", "Örjan Ström")
    founder.link("Skicka en inbjudan", "Bjud in Örjan Ström")
    founder.fill("E-postadress", "orjan.strom@exempel.se")
    founder.press("Skicka inbjudan", "Lämna länken till Örjan Ström")
    link = founder.field("Länk till Örjan Ström").input_value()
    return "/inbjudan/" + link.strip().rsplit("/", 1)[1]


def accept_invitation(invited, url):
    invited.goto(url, "Välj ett lösenord")
    invited.fill("Nytt lösenord", PASSWORD)
    invited.fill("Samma lösenord en gång till", PASSWORD)
    invited.press("Spara lösenordet och logga in", acts.OVERVIEW)
    invited.expect_text("Lösenordet är sparat och du är inloggad.")
