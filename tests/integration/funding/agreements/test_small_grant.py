"""A small grant on delegation, from a received file to an approved payment, by the pages' own links and buttons."""

from hashlib import sha256
from io import BytesIO

import pytest

from app.devtools.seed_files import one_page_pdf
from app.funding.agreements.queries import find_agreement
from app.funding.initiatives.queries import find_initiative_for_application
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_initiative
from app.funding.payments.queries import get_account, list_requests
from tests.factories import board
from tests.factories.economy import KR
from tests.factories.meetings import PDF
from tests.factories.people import PASSWORD
from tests.integration.decisions.after_meeting import test_press
from tests.integration.funding.casework.test_registration import FACTS, FILE, drop, find_latest
from tests.support.html_client import form_values
from tests.support.second_factor import build_signing_credentials

world = test_press.world
SMALL = FACTS | {"starts_on": "2017-03-01", "ends_on": "2017-03-31", "ore_2017": "8 000", "ore_2018": ""}
CONTACT = {"contact_name": "Rut Ek", "contact_email": "rut@alvsta.example"}


class Visitor:
    """Follows links and submits forms by their labels, and counts the forms."""

    def __init__(self, client):
        self.client = client
        self.page = None
        self.forms = 0

    def open(self, url):
        self.page = self.client.get(url, follow_redirects=True)

    def follow(self, label):
        self.open(self.page.tree.xpath("//main//a[normalize-space()=$label]/@href", label=label)[0])

    def submit(self, label, **typed):
        (button,) = self.page.tree.xpath("//main//button[starts-with(normalize-space(), $label)]", label=label)
        form = next(button.iterancestors("form"))
        values = form_values(form) | typed
        if button.get("name"):
            values[button.get("name")] = button.get("value")
        response = self.client.post(form.get("action") or self.page.request.full_path, data=values)
        assert response.status_code == 303, response.words
        self.forms += 1
        self.open(response.location)


@pytest.fixture
def director(db_session, world, office):
    board.choose_to_pay_in_advance(db_session)
    return Visitor(office)


def register_and_grant(director, world, content=FILE):
    director.open(drop(director.client, content))
    director.submit("Registrera och besluta på delegation", **SMALL, **CONTACT)
    decision = {"decided_on": "2017-02-24", "decided_by_id": world.director.person_id, "ground": "Punkt 3.2"}
    director.submit("Registrera beslutet", ruling_verdict="adopt", **decision)
    director.follow("Fortsätt med ansökan")
    director.follow("Skicka beslut och överenskommelse")


def test_six_forms_and_two_people_pay_a_small_grant(db_session, world, director, new_client, sign_in, outbox):
    register_and_grant(director, world)
    director.submit("Skicka för underskrift")

    application = find_latest(db_session)
    letter, offer = outbox()[-2:]
    assert letter.heading.startswith("Beslut om er ansökan")
    assert [attachment["sha256"] for attachment in offer.attachments[1:]] == [sha256(FILE).hexdigest()]
    assert "inkommen den 1 februari 2017)" in find_agreement(db_session, application.id).file_version.data["bilaga"]

    director.follow("Registrera underskriften")
    director.submit("Registrera underskriften", signed_on="2017-02-24", file=(BytesIO(PDF), "Avtal.pdf"))
    initiative = find_initiative_for_application(db_session, application.id)
    director.open(f"/insatser/{initiative.id}")
    director.follow("Ekonomi")
    director.follow("Rekvirera medel")
    invoice = {"purpose": "Föreläsning", "giro": "5050-1055", "file": (BytesIO(PDF), "Faktura.pdf")}
    director.submit("Registrera och lämna till attest", **invoice, **{"entry-assured": "y"})
    (request,) = list_requests(db_session, initiative)
    assert (request.state, request.account_confirmed_by_id) == ("checked", None)

    def fill_approval(user):
        values = build_signing_credentials(db_session, user, PASSWORD) | {"confirmed": "y"}
        db_session.commit()
        return {f"approve-{name}": value for name, value in values.items()}

    own_approval = fill_approval(world.director) | {"do": "approve", "approve-version": request.version_id}
    assert director.client.post(request.place, data=own_approval).status_code == 422
    chair = Visitor(new_client())
    sign_in(chair.client, world.chair)
    approval = fill_approval(world.chair)
    chair.open(request.place)
    chair.submit("Attestera", **approval)

    db_session.expire_all()
    assert (director.forms, chair.forms) == (5, 1)
    assert (request.state, request.ore) == ("approved", 8000 * KR)
    assert request.checked_by_id == world.director.person_id
    assert request.approved_by_id == request.account_confirmed_by_id == world.chair.person_id
    ledger = read_initiative(db_session, initiative)
    assert (ledger.total(Measure.GRANTED), ledger.total(Measure.PAID_FOR_YEAR)) == (8000 * KR, 0)
    assert get_account(db_session, initiative).left == 0


def test_a_changed_letter_stops_both_and_a_file_with_a_personnummer_is_not_attached(
    db_session, world, director, outbox
):
    register_and_grant(director, world, one_page_pdf("Deltagare 121212-1212"))
    already_sent = len(outbox())
    test_press.set_court(db_session, "Förvaltningsrätten i Luleå")

    director.submit("Skicka för underskrift")
    assert len(outbox()) == already_sent
    director.submit("Skicka för underskrift", letter="")

    (offer,) = outbox()[already_sent:]
    assert len(offer.attachments) == 1
    assert "Ansökan, som är bilaga 1, är inte bifogad" in offer.body
