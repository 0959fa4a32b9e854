"""The set-up of an empty installation."""

from collections.abc import Callable
from datetime import date
from typing import Any

import pytest
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.accounts.services import PersonFacts
from app.association.organisation import queries
from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.models import Association, MemberOrganisation
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.core.features import Feature
from tests.conftest import Clock
from tests.factories import people as factory
from tests.support.html_client import HtmlClient, Page

PASSWORD = "sju blåa båtar gungar"
FACTS = {
    "name": "Samordningsförbundet Älvbygden",
    "organisation_number": "2220000000",
    "town": "Älvby",
    "postal_address": "Storgatan 1\n999 99 Älvby",
}
NUMBERS = {"next_paragraph": "§ 57", "next_case": "2017-14"}
MEMBERS = {
    "employment": "Arbetsförmedlingen",
    "insurance": "Försäkringskassan",
    "regions": "Region Älvlandet",
    "municipalities": "Älvby kommun\n\n Norrsele kommun ",
}
FEATURES = {"features": ["meetings", "applications"], "group_name": "Utvecklingsgruppen"}
DIRECTOR = {"given_name": "Maj", "family_name": "Lindell", "email": "maj@alvbygden.example"}


def submit_step(client: HtmlClient, step: str, /, **values: Any) -> Page:
    return client.post(f"/kom-igang/{step}", data=values)


def submit_all_steps(client: HtmlClient) -> None:
    submit_step(client, "forbundet", **FACTS)
    submit_step(client, "medlemmar", **MEMBERS)
    submit_step(client, "styrelsen", board_name="Förbundsstyrelsen")
    submit_step(client, "delar", **FEATURES)
    submit_step(client, "du", **DIRECTOR)


def test_the_members_addresses_are_asked_for_in_the_set_up(client: HtmlClient, db_session: Session) -> None:
    submit_all_steps(client)
    typed = {"email_0": "af@myndighet.example", "registrar_3": "registrator@alvby.example"}

    submit_step(client, "kontrollera", password=PASSWORD, again=PASSWORD, **typed)

    members = queries.list_member_boards(db_session, date.max)
    assert [(member.email, member.registrar_email) for member in members] == [
        ("af@myndighet.example", None),
        ("", None),
        ("", ""),
        ("", "registrator@alvby.example"),
        ("", ""),
    ]


def test_a_wrong_address_is_refused_with_the_name_of_its_member(client: HtmlClient) -> None:
    submit_all_steps(client)
    page = "/kom-igang/kontrollera"

    refused = client.post(page, data=client.get(page).form() | {"registrar_3": "registratorn"})

    assert refused.words.count("Registrator hos Älvby kommun: ") == 2


@pytest.mark.parametrize("typed", ["Älvby kommun, Norrsele kommun", "- Älvby kommun;\n2. Norrsele kommun"])
def test_member_list_is_split_on_common_separators(client: HtmlClient, typed: str) -> None:
    submit_step(client, "forbundet", **FACTS)
    submit_step(client, "medlemmar", **MEMBERS | {"municipalities": typed})
    submit_step(client, "styrelsen", board_name="Förbundsstyrelsen")
    submit_step(client, "delar", **FEATURES)
    submit_step(client, "du", **DIRECTOR)

    words = client.get("/kom-igang/kontrollera").words
    assert "Älvby kommun Kommun Norrsele kommun Kommun" in words


@pytest.mark.parametrize("page", ["/logga-in", "/", "/inbjudan/x"])
def test_an_empty_installation_asks_to_be_set_up(client: HtmlClient, page: str) -> None:
    assert client.get(page).location == "/kom-igang"


def test_protected_pages_redirect_to_setup_but_the_health_check_does_not(client: HtmlClient) -> None:
    assert client.get(client.get("/oversikt").location).location == "/kom-igang"
    assert client.get("/halsa").status_code == 200
    assert client.get("/finns-inte").status_code == 404


def test_setup_creates_everything_only_at_the_last_step(client: HtmlClient, db_session: Session, clock: Clock) -> None:
    assert client.get("/kom-igang").heading == "Kom igång med Klubba"
    for name, values, following in (
        ("forbundet", FACTS, "medlemmar"),
        ("medlemmar", MEMBERS, "styrelsen"),
        ("styrelsen", {"board_name": "Förbundsstyrelsen", "appeal_court": "Umeå", **NUMBERS}, "delar"),
        ("delar", FEATURES, "du"),
        ("du", DIRECTOR, "kontrollera"),
    ):
        assert client.get(f"/kom-igang/{name}").status_code == 200
        assert submit_step(client, name, **values).location == f"/kom-igang/{following}"
        assert queries.find_association(db_session) is None
    words = client.get("/kom-igang/kontrollera").words
    for expected_text in ("222000-0000", "Norrsele kommun Kommun", "Förbundsstyrelsen", "Maj Lindell"):
        assert expected_text in words
    response = submit_step(client, "kontrollera", password=PASSWORD, again=PASSWORD)
    assert response.location == "/oversikt"
    assert client.get("/oversikt").status_code == 200
    assert queries.get_hidden_features(db_session) == {Feature.MONEY, Feature.YEAR, Feature.SURVEYS}
    assert settings_queries.get_charter(db_session).appeal_court == "Umeå"
    group = queries.find_preparatory_group(db_session, date(2017, 2, 15))
    assert group.name == "Utvecklingsgruppen"
    steps = client.get("/oversikt").tree.xpath("//main//a/@href")
    assert f"/forbundet/organ/{group.id}/personer/ny" in steps
    client.post("/logga-ut")
    form = {"email": DIRECTOR["email"], "password": PASSWORD}
    assert client.post("/logga-in", data=form).location == "/oversikt"
    page = client.get("/forbundet")
    assert "Maj Lindell skapade Samordningsförbundet Älvbygden" in page.words
    assert [m.name for m in queries.list_members(db_session)][-1] == "Norrsele kommun"
    assert queries.get_board(db_session).name == "Förbundsstyrelsen"
    assert queries.list_notice_boards(db_session)[0].digital
    assert settings_queries.get_charter(db_session).papers_by_link
    [director] = seat_queries.list_office_seats(db_session, date(2017, 2, 15))
    assert (director.name, director.role) == ("Maj Lindell", Role.DIRECTOR)
    numbers = client.get("/forbundet/nummer").words
    assert "Nästa blir § 57." in numbers
    assert "Nästa blir 2017/0014." in numbers


def test_no_group_is_made_without_applications(client: HtmlClient, db_session: Session) -> None:
    submit_all_steps(client)
    assert submit_step(client, "delar", features=["applications"]).status_code == 422
    submit_step(client, "delar", **FEATURES | {"features": ["meetings"]})
    submit_step(client, "kontrollera", password=PASSWORD, again=PASSWORD)

    assert [body.name for body in queries.list_bodies(db_session)] == ["Förbundsstyrelsen"]


def test_what_was_typed_is_kept_between_the_steps(client: HtmlClient) -> None:
    submit_all_steps(client)
    assert client.get("/kom-igang/forbundet").value("town") == "Älvby"
    assert client.get("/kom-igang/du").value("email") == DIRECTOR["email"]
    assert submit_step(client, "forbundet", **FACTS | {"town": "Sele"}).location == ("/kom-igang/kontrollera")
    assert "Sele" in client.get("/kom-igang/kontrollera").words
    assert "Fortsätt" in client.get("/kom-igang").words


def test_no_step_can_be_skipped(client: HtmlClient) -> None:
    assert client.get("/kom-igang/kontrollera").location == "/kom-igang/forbundet"
    submit_step(client, "forbundet", **FACTS)
    assert submit_step(client, "kontrollera", password=PASSWORD).location == "/kom-igang/medlemmar"
    assert client.get("/kom-igang/annat").status_code == 404


@pytest.mark.parametrize(
    ("name", "values", "words"),
    [
        ("forbundet", FACTS | {"organisation_number": "222000-0001"}, "Organisationsnumret stämmer"),
        ("forbundet", FACTS | {"name": ""}, "Fyll i förbundets namn."),
        ("medlemmar", dict.fromkeys(MEMBERS, " "), "Skriv minst en medlem."),
        ("medlemmar", MEMBERS | {"regions": "Älvby kommun"}, "Älvby kommun finns redan"),
        ("styrelsen", {"board_name": ""}, "Fyll i vad styrelsen kallas."),
        ("du", DIRECTOR | {"email": "maj"}, "Skriv e-postadressen med @"),
    ],
)
def test_invalid_step_shows_an_error_and_keeps_the_input(
    client: HtmlClient, name: str, values: dict[str, str], words: str
) -> None:
    page = submit_step(client, name, **values)
    assert page.status_code == 422
    assert words in page.words
    for field, entered in values.items():
        if entered.strip() and field != "municipalities":
            assert page.value(field) == entered


@pytest.mark.parametrize(
    ("password", "again", "words"),
    [
        ("kort", "kort", "Lösenordet är för kort."),
        (PASSWORD, "något annat", "Lösenorden är olika."),
        ("heter lindell hej", "heter lindell hej", "Lösenordet innehåller ditt namn"),
    ],
)
def test_a_weak_password_makes_nothing_and_keeps_the_answers(
    client: HtmlClient, db_session: Session, password: str, again: str, words: str
) -> None:
    submit_all_steps(client)
    page = submit_step(client, "kontrollera", password=password, again=again)
    assert page.status_code == 422
    assert words in page.words
    assert "Norrsele kommun" in page.words
    for kind in (Association, MemberOrganisation, User):
        assert db_session.scalar(select(func.count()).select_from(kind)) == 0


def test_missing_parties_are_pointed_out_but_stop_nothing(client: HtmlClient) -> None:
    """Rule F1."""
    submit_all_steps(client)
    submit_step(client, "medlemmar", **MEMBERS | {"regions": "", "insurance": ""})
    page = client.get("/kom-igang/kontrollera")
    assert "Saknas ännu Försäkringskassan och en region." in page.words


def test_a_set_up_association_is_not_set_up_again(
    client: HtmlClient, new_client: Callable[[], HtmlClient], db_session: Session
) -> None:
    submit_all_steps(client)
    factory.create_association(db_session)
    for page in ("", "/forbundet", "/kontrollera"):
        assert new_client().get(f"/kom-igang{page}").status_code == 404
    assert submit_step(client, "kontrollera", password=PASSWORD, again=PASSWORD).status_code == 404
    with pytest.raises(DomainError) as refused:
        association_services.set_up(
            db_session,
            facts=association_services.AssociationFacts("Ett till", "222000-0000", "Älvby"),
            members=[("Älvby kommun", PartyType.MUNICIPALITY)],
            board_name="Styrelsen",
            director=PersonFacts("Maj", "Lindell", "maj@alvbygden.example"),
            password=PASSWORD,
        )
    assert refused.value.code == "association.exists"
