"""What the agreement and the decision letter say, in Word, on the page and in the e-mail."""

from dataclasses import replace
from io import BytesIO

import docx
import pytest

from app.association.organisation.queries import list_members
from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.documents.files import services as files
from app.funding.agreements import queries, services
from app.funding.agreements.documents import get_agreement_context
from app.funding.agreements.domain.opening_sentences import Undertaking
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.models import Collaborator
from app.funding.applications.queries import find_section_row, list_submissions
from app.funding.rulings.services import letters
from app.kernel.core import clock
from app.kernel.core.actor import Role
from tests.factories import board
from tests.factories.people import create_person
from tests.integration.funding.agreements import test_notes

world = test_notes.world
granted = test_notes.granted


def offer(session, world, application):
    board.choose_to_pay_in_advance(session)
    actor = world.actor(world.director, Role.DIRECTOR)
    return services.prepare_and_offer(session, actor=actor, application_id=application.id)


def list_numbered(document):
    """List the headings and clauses with the numbers that their styles give them."""
    section, clause, lines = 0, 0, []
    for paragraph in document.paragraphs:
        if paragraph.style.name == "Heading 2":
            section, clause = section + 1, 0
            lines.append(f"{section} {paragraph.text}")
        elif paragraph.style.name == "Avtalspunkt":
            clause += 1
            lines.append(f"{section}.{clause} {paragraph.text}")
    return lines


@pytest.mark.slow
def test_the_offer_has_the_offices_clauses_and_the_application_and_stays_as_sent(
    db_session, world, granted, office, outbox
):
    charter = replace(get_charter(db_session), clauses_audit="Revisorn ser allt.\n\nI tio år.", clauses_ending="")
    change_settings(db_session, actor=None, charter=charter)

    file = offer(db_session, world, granted).file_version
    change_settings(db_session, actor=None, charter=replace(charter, clauses_audit="Ett senare villkor."))

    document = docx.Document(BytesIO(files.read_content(file)))
    numbered = list_numbered(document)
    page = office.get(f"/ansokningar/{granted.id}/overenskommelse").tree
    shown = page.xpath("//article//h2 | //article//p[@class='document-clause']")
    assert [" ".join(line.text_content().split()) for line in shown] == numbered
    start = numbered.index("10 Insyn och revision")
    assert numbered[start + 1 : start + 4] == ["10.1 Revisorn ser allt.", "10.2 I tio år.", "11 Ändring av insatsen"]
    assert "8.2 Insatsägaren anger kontot i rekvisitionen." in numbered
    assert numbered[start - 1].startswith("9.1 Deltagare redovisas som antal")
    assert numbered[-2].startswith(f"14.1 Bilaga 1 är ansökan Vägen vidare (dnr {granted.case_number}, version 1 från")
    [financing] = (each for each in document.paragraphs if each.text.startswith("Förbundet åtar sig att finansiera"))
    assert [run.text for run in financing.runs if run.bold] == ["600\xa0000\xa0kr"]
    annex = list_submissions(db_session, granted.id)[0].file_version
    assert [each["sha256"] for each in outbox()[-1].attachments] == [file.sha256, annex.sha256]


def test_an_unknown_account_and_contact_are_not_invented(db_session, granted):
    for key in ("contacts", "organisation"):
        find_section_row(db_session, granted.id, key).content = {}

    context = get_agreement_context(db_session, granted, None)

    assert context["utbetalningsvillkor"].endswith("\nInsatsägaren anger kontot i rekvisitionen.")
    assert context["kontakter"]["huvudman"] == ""


def test_an_agreement_from_outside_klubba_is_given_no_wording(db_session, world, granted):
    agreement = offer(db_session, world, granted)
    agreement.file_version = None

    context = get_agreement_context(db_session, granted, queries.find_agreement(db_session, granted.id))

    assert context.keys().isdisjoint({"atagande", "allmanna_villkor", "bilaga"})


def test_the_letter_goes_to_the_contact_or_to_her_successor(db_session, granted):
    def get_addressee():
        return letters.get_decision_and_letter(db_session, granted)[1]["mottagare"]["kontaktperson"]

    contact = {"role": "contact", "name": "Sune Almkvist", "email": "sune@sokande.example"}
    find_section_row(db_session, granted.id, "contacts").content = {"people": [contact]}
    assert get_addressee() == "Sune Almkvist"

    successor = create_person(db_session)
    db_session.add(
        Collaborator(
            application_id=granted.id,
            person=successor,
            part=WriterPart.SUBMIT,
            added_by="Kansliet",
            added_at=clock.now().replace(year=2018),
        )
    )
    assert get_addressee() == successor.name


@pytest.mark.parametrize(
    ("values", "words"),
    [
        ({"ore": 100_00, "restates": True}, "med sammanlagt högst 100\xa0kr."),
        ({"ore": 100_00, "continues": True}, "med högst 100\xa0kr, utöver det som har beviljats tidigare."),
        ({"ore": 0, "continues": True}, "lämnar inga nya medel till insatsen Bron."),
        ({"ore": 0, "restates": True, "cancels": True}, "insatsen Bron inte ska genomföras."),
    ],
)
def test_a_later_agreement_says_what_its_amount_is(values, words):
    assert Undertaking("Bron", **values).blocks[0]["stycke"].endswith(words)


@pytest.mark.parametrize(
    ("percent", "words"), [(15, "sammanlagt högst 15 procent av"), (0, "Att flytta medel mellan kostnader kräver en")]
)
def test_the_clause_on_moving_money_follows_the_setting(db_session, granted, percent, words):
    change_settings(db_session, actor=None, charter=replace(get_charter(db_session), move_percent=percent))

    clauses = get_agreement_context(db_session, granted, None)["allmanna_villkor"]["andring"]

    assert words in clauses
    assert ("kan medge" in clauses) is bool(percent)


def test_a_members_number_is_printed_if_the_application_has_none(db_session, world, granted, office):
    member = list_members(db_session)[0]
    url = f"/forbundet/medlemmar/{member.id}"
    values = office.get(url).form()
    assert office.post(url, data=values | {"organisation_number": "123"}).status_code == 422
    assert office.post(url, data=values | {"organisation_number": "2120002643"}).status_code == 303

    def read_number(organisation, number):
        granted.organisation, granted.organisation_number = organisation, number
        return get_agreement_context(db_session, granted, None)["huvudman"]["orgnr"]

    assert read_number(member.name, "") == "212000-2643"
    assert read_number(member.name, "212000-2593") == "212000-2593"
    assert read_number("En förening", "") == ""
