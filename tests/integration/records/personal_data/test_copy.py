"""The privacy notice, and each person's export of their own data."""

import json
from base64 import urlsafe_b64encode
from io import BytesIO

import openpyxl
import pytest

from app.association.accounts.models import OutsideAttempt
from app.association.accounts.services import PersonFacts, edit_person
from app.association.reminders.models import Reminder
from app.association.reminders.services import Awaited, ReminderEmail, send_reminder
from app.documents.files import services as files
from app.funding.applications.models import ApplicationSection
from app.funding.figures.domain.exhibits import iter_words
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log, holds
from app.kernel.database.db import Base
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.mail.outbox import OutboxMessage, queue_mail
from app.kernel.mail.templates import Email
from app.meetings.reader.models import PrivateNote
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.services import record_act
from app.records.erasure.services.emails import blank_email
from app.records.personal_data.queries import list_person_data
from app.records.retention.documents import build_processing_record
from tests.factories import cycle
from tests.factories import meetings as make
from tests.factories.applications import create_application
from tests.factories.people import create_person


@pytest.fixture
def member(db_session, world):
    """Somebody in the board, who has been summoned and has written a note."""
    user = world.board_users[2]
    meeting = make.create_meeting(db_session, world)
    make.send_summons(db_session, world, meeting)
    db_session.add(
        PrivateNote(
            meeting_id=meeting.id,
            person_id=user.person_id,
            heading="Budget",
            text="Fråga om hyran",
            written_at=clock.now(),
        )
    )
    return user


def test_privacy_notice_names_the_controller_and_contact(client, new_client, world, sign_in, db_session):
    sign_in(client, world.director)
    form = client.get("/forbundet/installningar").form()
    typed = {"data_protection_officer": "Siv Ek\nombud@alvbygden.example"}
    assert client.post("/forbundet/installningar", data=form | typed).status_code == 303

    notice_text = new_client().get("/personuppgifter").words

    assert "organisationsnummer 222000-0000, är personuppgiftsansvarigt" in notice_text
    assert "Siv Ek" in notice_text
    assert "Integritetsskyddsmyndigheten" in notice_text


def test_user_can_view_and_download_their_own_data(client, sign_in, member):
    sign_in(client, member)

    page = client.get("/personuppgifter/mina")
    book = openpyxl.load_workbook(BytesIO(client.get("/personuppgifter/mina.xlsx").data))

    cells = [cell for row in book.active.iter_rows(values_only=True) for cell in row]
    for words in (member.person.family_name, member.email, "Fråga om hyran", "ledamot"):
        assert words in page.words
        assert words in cells
    assert "Inte svarat på kallelsen till: 2017-02-24" in page.words


@pytest.mark.both_databases
def test_export_includes_emails_to_a_former_address_until_it_changed(db_session, world, clock, client, sign_in):
    person, old = create_person(db_session, "Gun Gäst", email="gun@a.example"), "gun@a.example"
    email_args = {"recipient": old, "body": "Hej", "subject_type": "person", "subject_id": person.id}
    queue_mail(db_session, heading="Till Gun", **email_args).sent_at = clock.move(days=1)
    facts = PersonFacts(given_name="Gun", family_name="Gäst", email="gun@b.example")
    person_args = {"actor": cycle.office(world), "person_id": person.id, "version": person.version_id}
    edit_person(db_session, **person_args, facts=facts)
    clock.move(days=1)
    queue_mail(db_session, heading="Till efterträdaren", **email_args)
    sign_in(client, world.director)

    export_text = client.post(f"/personuppgifter/om/{person.id}", data={"som": "sida"}).words

    assert "Till Gun" in export_text
    assert "ändrade uppgifterna om Gun Gäst" in export_text
    assert "Till efterträdaren" not in export_text


def test_office_export_for_a_person_without_login_is_logged(client, sign_in, db_session, world, member):
    requester = create_person(db_session, "Gun Gäst", email="gun@alvbygden.example")
    queue_mail(
        db_session,
        recipient="Gun@alvbygden.example",
        heading="Svar på din fråga",
        body="Hej",
        subject_type="person",
        subject_id=requester.id,
    )
    sign_in(client, world.director)
    url = f"/personuppgifter/om/{requester.id}"

    assert "Svar på din fråga" not in client.get(url).words
    page = client.post(url, data={"som": "sida"})
    file = client.post(url, data={"som": "fil"})

    assert "Svar på din fråga" in page.words
    assert file.data.startswith(b"PK")
    log_sentence = "tog fram en kopia av det som finns lagrat om Gun Gäst"
    assert [row.sentence for row in audit_log.list_entries(db_session, requester)][:2] == [log_sentence, log_sentence]
    others = client.post(f"/personuppgifter/om/{member.person_id}", data={"som": "sida"})
    assert "Fråga om hyran" not in others.words


def test_member_cannot_export_another_persons_data(client, sign_in, world, member):
    sign_in(client, member)

    assert client.get(f"/personuppgifter/om/{world.director.person_id}").status_code == 403


def test_the_copy_names_the_applications_where_somebody_is_a_contact(client, sign_in, db_session, world, member):
    application = create_application(db_session)
    contact = {"role": "contact", "name": "K. Berg", "email": member.email, "telephone": "0920-1"}
    contacts = db_session.query(ApplicationSection).filter_by(application_id=application.id, key="contacts")
    contacts.one().content = {"people": [contact]}
    audit_log.record(
        db_session,
        actor=Actor(member.id, member.person_id, "K. Berg"),
        action="application.section_saved",
        subject=application,
        sentence="skrev i delen Budget",
    )
    sign_in(client, member)

    export_text = client.get("/personuppgifter/mina").words

    assert "Ansökan Vägen vidare Uppgift Kontaktperson Namn K. Berg Telefon 0920-1" in export_text
    assert "skrev i delen Budget Ansökan Vägen vidare" in export_text


def test_the_office_finds_somebody_who_is_only_a_contact_in_an_application(client, sign_in, db_session, world, member):
    application = create_application(db_session)
    contacts = db_session.query(ApplicationSection).filter_by(application_id=application.id, key="contacts")
    other = {"role": "contact", "name": "Åke Östberg", "email": "ake@kommun.example"}
    member_contact = {"role": "contact", "name": member.person.name, "email": "annan@kommun.example"}
    contacts.one().content = {"people": [other, member_contact]}
    queue_mail(
        db_session,
        recipient="ake@kommun.example",
        heading="Svar på din fråga",
        body="Hej",
        subject_type="application",
        subject_id=application.id,
    )
    sign_in(client, world.director)
    url = "/personuppgifter/om"
    assert f'href="{url}"' in client.get("/forbundet/personer").text

    by_name = client.post(url, data={"name": "åke  östberg", "email": ""})
    by_address = client.post(url, data={"name": "Å. Ö", "email": "Ake@Kommun.example"})
    as_file = client.post(url, data={"name": "Åke", "email": "", "som": "fil"})
    in_list = client.post(url, data={"name": member.person.name, "email": ""})
    nobody = client.post(url, data={"name": "Ingen Alls", "email": ""})

    assert "Namn Åke Östberg" in by_name.words.replace(":", "")
    assert "Svar på din fråga" not in by_name.words
    assert "Svar på din fråga" in by_address.words
    assert as_file.data.startswith(b"PK")
    assert "Står i listan över personer" in in_list.words
    assert "annan@kommun.example" in in_list.words
    assert "Inget mer hittades" in nobody.words
    log_sentence = "tog fram en kopia av det som finns lagrat om åke östberg"
    assert log_sentence in [row.sentence for row in audit_log.list_entries(db_session, world.association)]
    full_export = client.post(f"/personuppgifter/om/{member.person_id}", data={"som": "sida"})
    assert "annan@kommun.example" in full_export.words


def test_the_copy_has_what_an_eid_token_says_but_not_the_personnummer(client, sign_in, db_session, world, member):
    claims = json.dumps({"name": "Märta Berg", "personal_number": "191212121212"}).encode()
    evidence = {"id_token": f"head.{urlsafe_b64encode(claims).decode().rstrip('=')}.signature"}
    about = {"kind": "underskrift", "title": "Bevis", "filename": "bevis.json", "media_type": "application/json"}
    file = files.store(db_session, actor=None, content=json.dumps(evidence).encode(), **about)
    texts = dict.fromkeys(("reference_hash", "provider", "statement", "salt", "verifier", "continuation"), "")
    signed = {"purpose": "sign", "bound_to": "0" * 64, "created_at": clock.now()}
    db_session.add(OutsideAttempt(user_id=member.id, evidence_id=file.id, **signed, **texts))
    sign_in(client, world.director)

    theirs = client.post(f"/personuppgifter/om/{member.person_id}", data={"som": "sida"}).words

    assert "name: Märta Berg, personal_number: " in theirs
    assert "1212121212" not in theirs
    assert "Märta Berg" not in client.get("/personuppgifter/mina").words


@pytest.mark.both_databases
def test_a_reminder_is_in_its_recipients_copy_until_the_email_is_erased(db_session, world, member):
    email = ReminderEmail([(member.person.name, member.person.email)], Email("Svara nu", "Vi väntar.", ""))
    today = clock.today()
    send_reminder(db_session, None, Awaited(world.board, "Svar", "svaret", "Berg", today, today, lambda _: email))
    db_session.flush()

    def list_reminders(user):
        rows = list_person_data(db_session, user.person, is_own_request=False)
        return [dict(row.facts) for row in rows if row.facts[0][0] == "Påminnelse"]

    assert list_reminders(member) == [{"Påminnelse": "Svara nu", "Skickad": today, "Text": "Vi väntar."}]
    assert list_reminders(world.director) == []

    act = record_act(db_session, None, "e-post", Ground(GroundKind.NEVER_SENT, ""))
    blank_email(db_session, act, db_session.query(OutboxMessage).filter_by(heading="Svara nu").one())

    reminder = db_session.query(Reminder).one()
    assert (reminder.sent_on, reminder.people, reminder.heading, reminder.text) == (today, ERASED_TEXT, ERASED_TEXT, "")
    assert list_reminders(member) == []


def test_the_record_of_processing_names_every_field_that_is_declared_personal(db_session, world):
    paper = build_processing_record(db_session)

    words = " ".join(text for chapter in paper.chapters for part in chapter.parts for text in iter_words(part)).lower()
    labels = {h.label.lower() for _, h in holds.list_holdings(Base.metadata) if h.personal and h.label}
    assert len(labels) > 30
    assert [label for label in labels if label not in words] == []
