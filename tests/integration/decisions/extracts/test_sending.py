"""Extracts are sent once, unchanged and registered, to each §'s recipients (A5, O1)."""

from dataclasses import replace
from datetime import date, timedelta

import pytest
from sqlalchemy import delete, insert, select, update
from sqlalchemy.exc import DBAPIError

from app.association.organisation.models import MemberOrganisation
from app.association.register.domain.records import RecordDirection
from app.association.register.models import Record
from app.decisions.extracts import queries, services
from app.decisions.extracts.domain import DeliveryMethod, DeliveryState, derive_state
from app.decisions.extracts.models import Dispatch, DispatchRecipient
from app.decisions.extracts.services import Choice
from app.documents.files import services as files
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from app.kernel.jobs import worker
from app.kernel.mail.smtp import SmtpMailer
from app.meetings.minutes.models import Extract
from tests.factories import cycle
from tests.factories.cycle import sign_all
from tests.integration.decisions.after_meeting.page import press
from tests.integration.decisions.extracts.conftest import freeze_with_recipients
from tests.support import smtp

OUTGOING = (
    select(Record)
    .where(Record.direction == RecordDirection.OUT, Record.content.startswith("Protokollsutdrag"))
    .order_by(Record.id)
)
ASA = "asa.oberg@norrsele.example"


def map_recipients(session, meeting):
    session.flush()
    return {
        (recipient.paragraph.number, recipient.name): recipient
        for recipient in queries.list_recipients(session, meeting.id)
    }


def build_choices(session, meeting, *chosen):
    """Return choices by (number, name, way, address)."""
    rows = map_recipients(session, meeting)
    return [Choice((rows[number, name].id,), way, address) for number, name, way, address in chosen]


def send(session, world, meeting, *chosen, numbers=(5,)):
    outcome = services.send_extracts(
        session,
        actor=cycle.office(world),
        meeting_id=meeting.id,
        numbers=numbers,
        choices=build_choices(session, meeting, *chosen),
    )
    session.flush()
    return outcome


TO_ASA = (5, "Norrsele kommun", DeliveryMethod.MAIL, ASA)
TO_VILMA = (5, "Vilma vuxenutbildning", DeliveryMethod.LETTER, "Vilma, Storgatan 2, Älvby")
TO_FILE = (5, "Akten", DeliveryMethod.NOT_NEEDED, "Utdraget finns i ärendets akt.")


def map_states(session, meeting):
    session.expire_all()
    return {
        recipient.name: derive_state(
            queries.build_delivery_facts(recipient.dispatch) if recipient.dispatch else None,
            not_needed=recipient.not_needed,
        )
        for recipient in queries.list_recipients(session, meeting.id)
        if recipient.paragraph.number == 5
    }


def test_the_recipients_of_the_frozen_minutes_are_listed_when_the_last_one_has_signed(db_session, world):
    meeting, version = freeze_with_recipients(db_session, world, {5: "Åsa Öberg\nAkten\nÅsa Öberg"})
    assert map_recipients(db_session, meeting) == {}

    sign_all(db_session, world, meeting, version)

    assert list(map_recipients(db_session, meeting)) == [(5, "Åsa Öberg"), (5, "Akten")]


def test_all_recipients_share_one_extract_even_when_sent_later(db_session, world, decided, outbox):
    first = send(db_session, world, decided, TO_ASA, TO_FILE)
    later = send(db_session, world, decided, TO_VILMA)

    (extract,) = db_session.scalars(select(Extract))
    assert (first.mails, first.letters, later.mails, later.letters) == (1, 0, 0, 1)
    assert extract.paragraphs == "§ 5"
    assert {dispatch.extract_id for dispatch in db_session.scalars(select(Dispatch))} == {extract.id}
    (mail,) = outbox()
    assert mail.recipient == ASA
    assert mail.attachments[0]["sha256"] == extract.file_version.sha256
    assert map_states(db_session, decided) == {
        "Norrsele kommun": DeliveryState.QUEUED,
        "Vilma vuxenutbildning": DeliveryState.PRINTED,
        "Akten": DeliveryState.NOT_NEEDED,
    }


def test_rule_o1_a_mailed_extract_says_what_was_decided_and_is_registered_on_its_case(
    db_session, world, decided, outbox
):
    send(db_session, world, decided, TO_ASA)

    (mail,) = outbox()
    assert mail.heading == "Protokollsutdrag § 5, sammanträdet den 18 november 2016"
    assert "§ 5 Förlängning av tre insatser" in mail.body
    assert "att förlänga insatsen Aktivitetscoach" in mail.body
    assert "med styrelsen i Samordningsförbundet Älvbygden" in mail.body
    assert "telefon 0999-123 45 eller kansli@alvbygden.example" in mail.body
    assert "Så överklagar du" in mail.body

    paragraph = queries.map_paragraphs_by_number(db_session, decided.id)[5]
    (record,) = db_session.scalars(OUTGOING)
    assert record.case_id == paragraph.case_id
    assert record.counterpart == "Norrsele kommun"
    assert record.content == "Protokollsutdrag § 5, expedierat med e-post"
    assert [link.file_version_id for link in record.files] == [
        db_session.scalars(select(Extract)).one().file_version_id
    ]


def test_a_paragraph_without_a_case_is_registered_on_the_meetings(db_session, world, decided):
    send(
        db_session,
        world,
        decided,
        (6, "Vilma vuxenutbildning", DeliveryMethod.MAIL, "vilma@alvby.example"),
        numbers=(6,),
    )

    (record,) = db_session.scalars(OUTGOING)
    assert record.case_id == decided.case_id


def test_several_paragraphs_go_in_one_extract_and_one_mail_to_each_address(db_session, world, decided, outbox):
    rows = map_recipients(db_session, decided)
    both = (rows[5, "Vilma vuxenutbildning"].id, rows[6, "Vilma vuxenutbildning"].id)
    services.send_extracts(
        db_session,
        actor=None,
        meeting_id=decided.id,
        numbers=(5, 6),
        choices=[
            Choice(both, DeliveryMethod.MAIL, "Vilma@Alvby.example"),
            Choice((rows[5, "Akten"].id,), DeliveryMethod.MAIL, "vilma@alvby.example "),
        ],
    )

    (mail,) = outbox()
    dispatch = db_session.scalars(select(Dispatch)).one()
    assert mail.recipient == dispatch.address == "vilma@alvby.example"
    assert dispatch.recipient == "Vilma vuxenutbildning; Akten"
    assert dispatch.made_by == audit_log.SYSTEM_NAME
    assert db_session.scalars(select(Extract)).one().paragraphs == "§§ 5–6"


def test_sending_again_by_mistake_sends_nothing(db_session, world, decided, outbox):
    send(db_session, world, decided, TO_ASA)
    again = send(db_session, world, decided, TO_ASA, TO_VILMA)
    assert (again.mails, again.letters) == (0, 1)
    send(db_session, world, decided, TO_FILE)

    with pytest.raises(DomainError) as refused:
        send(db_session, world, decided, TO_ASA)

    assert refused.value.code == "dispatch.nothing_left"
    assert len(outbox()) == 1


def test_reopened_recipient_gets_no_second_email_at_the_same_address(db_session, world, decided, outbox):
    send(db_session, world, decided, TO_ASA)
    row = map_recipients(db_session, decided)[5, "Norrsele kommun"]
    number = services.reopen_recipient(db_session, actor=None, meeting_id=decided.id, recipient_id=row.id)
    assert (number, map_states(db_session, decided)[row.name]) == (5, DeliveryState.OPEN)

    same = send(db_session, world, decided, TO_ASA)
    assert (same.mails, len(outbox())) == (0, 1)
    services.reopen_recipient(db_session, actor=None, meeting_id=decided.id, recipient_id=row.id)
    other = send(db_session, world, decided, (*TO_ASA[:3], "asa@hemma.example"))

    assert (other.mails, len(outbox())) == (1, 2)
    with pytest.raises(NotFound):
        services.reopen_recipient(db_session, actor=None, meeting_id=decided.id + 1, recipient_id=row.id)


@pytest.mark.parametrize(
    ("way", "address", "code"),
    [
        (DeliveryMethod.MAIL, " ", "dispatch.no_address"),
        (DeliveryMethod.MAIL, "kommunen", "dispatch.not_email"),
        (DeliveryMethod.NOT_NEEDED, "", "dispatch.no_reason"),
    ],
)
def test_choice_without_valid_address_or_reason_is_refused(db_session, world, decided, way, address, code):
    with pytest.raises(DomainError) as refused:
        send(db_session, world, decided, (5, "Akten", way, address))

    assert refused.value.code == code


def test_rule_o5_nothing_is_sent_before_the_attestation(db_session, world):
    meeting, _ = freeze_with_recipients(db_session, world, {5: "Akten"})

    for numbers, code in (((), "dispatch.nothing_chosen"), ((5,), "dispatch.nothing_left")):
        with pytest.raises(DomainError) as refused:
            send(db_session, world, meeting, numbers=numbers)
        assert refused.value.code == code


def test_a_letter_without_an_address_has_the_name_on_the_envelope(db_session, world, decided):
    send(db_session, world, decided, (*TO_VILMA[:3], ""))

    assert db_session.scalars(select(Dispatch)).one().address == "Vilma vuxenutbildning"


def test_a_letter_is_registered_as_outgoing_the_day_it_was_posted(db_session, world, decided, clock):
    send(db_session, world, decided, TO_VILMA)
    dispatch = db_session.scalars(select(Dispatch)).one()
    assert list(db_session.scalars(OUTGOING)) == []
    today = clock.move(days=1).date()

    def post(day):
        services.register_posted(db_session, actor=None, meeting_id=decided.id, dispatch_id=dispatch.id, posted_on=day)

    for day, code in (
        (today + timedelta(days=1), "dispatch.posted_in_future"),
        (today - timedelta(days=2), "dispatch.posted_too_early"),
    ):
        with pytest.raises(DomainError) as refused:
            post(day)
        assert (refused.value.code, refused.value.field) == (code, "posted_on")
    post(today)

    record = db_session.scalars(OUTGOING).one()
    assert (record.dated, record.counterpart) == (today, "Vilma vuxenutbildning")
    assert record.content == "Protokollsutdrag § 5, expedierat som brev"
    assert map_states(db_session, decided)["Vilma vuxenutbildning"] is DeliveryState.POSTED
    with pytest.raises(DomainError) as twice:
        post(today)
    assert twice.value.code == "dispatch.already_posted"


def test_a_mail_is_not_posted_and_a_letter_not_mailed_again(db_session, world, decided):
    send(db_session, world, decided, TO_ASA, TO_VILMA)
    mail, letter = db_session.scalars(select(Dispatch).order_by(Dispatch.id))

    with pytest.raises(DomainError) as posted:
        services.register_posted(
            db_session, actor=None, meeting_id=decided.id, dispatch_id=mail.id, posted_on=date(2016, 11, 21)
        )
    with pytest.raises(DomainError) as again:
        services.resend_extract(db_session, actor=None, meeting_id=decided.id, dispatch_id=letter.id)
    assert (posted.value.code, again.value.code) == ("dispatch.not_letter", "dispatch.is_letter")
    with pytest.raises(NotFound):
        services.resend_extract(db_session, actor=None, meeting_id=decided.id + 1, dispatch_id=mail.id)


def test_resend_retries_an_unsent_email_and_copies_a_sent_one(db_session, world, decided, outbox, clock):
    send(db_session, world, decided, TO_ASA)
    dispatch = db_session.scalars(select(Dispatch)).one()

    def again():
        services.resend_extract(db_session, actor=None, meeting_id=decided.id, dispatch_id=dispatch.id)
        db_session.flush()

    (first,) = outbox()
    first.last_error, first.next_try_at = "450 vänta", clock.move(hours=2)
    db_session.flush()
    assert map_states(db_session, decided)[TO_ASA[1]] is DeliveryState.RETRYING
    clock.stop(cycle.AFTERNOON)
    again()
    assert (len(outbox()), first.next_try_at) == (1, cycle.AFTERNOON)
    first.failed_at = cycle.AFTERNOON
    db_session.flush()
    assert map_states(db_session, decided)[TO_ASA[1]] is DeliveryState.FAILED
    again()
    assert len(outbox()) == 1
    assert map_states(db_session, decided)[TO_ASA[1]] is DeliveryState.QUEUED
    first.sent_at = cycle.AFTERNOON
    db_session.flush()
    again()

    mails = outbox()
    assert len(mails) == 2
    assert len({(mail.heading, mail.body, str(mail.attachments)) for mail in mails}) == 1
    outgoing = db_session.scalars(OUTGOING)
    assert [record.content.rpartition(", ")[2] for record in outgoing] == [
        "expedierat med e-post",
        "expedierat med e-post igen",
    ]


def test_the_mailed_attachment_is_the_extract_byte_by_byte(app, db_session, world, decided, tmp_path, clock):
    send(db_session, world, decided, TO_ASA)
    extract = db_session.scalars(select(Extract)).one()
    content = files.read_content(extract.file_version)
    db_session.commit()
    with smtp.serving(tmp_path, security="starttls") as box:
        settings = replace(
            app.extensions["settings"],
            smtp_host="127.0.0.1",
            smtp_port=box.port,
            smtp_security="starttls",
            smtp_ca_file=box.ca_file,
        )
        mailer = SmtpMailer(settings)
        while worker.deliver_next(settings, mailer):
            pass

    (mail,) = [message for message in box.received if "Protokollsutdrag" in message["Subject"]]
    (part,) = mail.iter_attachments()
    assert mail["To"] == ASA
    assert part.get_content() == content
    assert part.get_filename() == "protokollsutdrag-2016-11-18-p5.docx"
    assert map_states(db_session, decided)[TO_ASA[1]] is DeliveryState.SENT


def is_rejected_by_database(session, statement):
    try:
        with session.begin_nested():
            session.execute(statement)
    except DBAPIError:
        return True
    return False


def test_database_rejects_changed_or_invalid_dispatches(db_session, world, decided):
    send(db_session, world, decided, TO_ASA, TO_VILMA, TO_FILE)
    mail, letter = db_session.scalars(select(Dispatch).order_by(Dispatch.id))
    values = {c.name: getattr(mail, c.name) for c in Dispatch.__table__.columns} | {"id": 99}

    for change in (
        {"address": "annan@kommun.example"},
        {"extract_id": 99},
        {"recipient": "Någon annan"},
        {"way": "letter"},
        {"made_by": "Någon annan"},
    ):
        assert is_rejected_by_database(db_session, update(Dispatch).values(change)), change
    assert is_rejected_by_database(db_session, delete(Dispatch))
    assert is_rejected_by_database(db_session, insert(Dispatch).values(values))  # the same address twice
    for invalid in (
        {"address": ""},
        {"recipient": ""},
        {"way": "not_needed"},
        {"address": "a@b.example", "outbox_message_id": None},
        {"address": "a@b.example", "posted_on": date(2016, 11, 21)},
    ):
        assert is_rejected_by_database(db_session, insert(Dispatch).values(values | invalid)), invalid
    is_letter = Dispatch.id == letter.id
    db_session.execute(update(Dispatch).where(is_letter).values(posted_on=date(2016, 11, 21)))
    assert is_rejected_by_database(db_session, update(Dispatch).where(is_letter).values(posted_on=date(2016, 12, 1)))


def test_database_rejects_changed_or_invalid_recipients(db_session, world, decided):
    send(db_session, world, decided, TO_ASA)
    recipient = map_recipients(db_session, decided)[5, "Akten"]
    values = {c.name: getattr(recipient, c.name) for c in DispatchRecipient.__table__.columns}

    assert is_rejected_by_database(db_session, update(DispatchRecipient).values(name="Någon annan"))
    assert is_rejected_by_database(db_session, update(DispatchRecipient).values(paragraph_id=99))
    assert is_rejected_by_database(db_session, delete(DispatchRecipient))
    assert is_rejected_by_database(db_session, insert(DispatchRecipient).values(values | {"id": 99}))
    sent = DispatchRecipient.dispatch_id.is_not(None)
    both = update(DispatchRecipient).where(sent).values(not_needed="Nej")
    assert is_rejected_by_database(db_session, both)


def test_recipient_marked_not_needed_can_be_reopened(db_session, world, decided):
    send(db_session, world, decided, TO_FILE)
    row = map_recipients(db_session, decided)[5, "Akten"]
    assert map_states(db_session, decided)["Akten"] is not DeliveryState.OPEN

    services.reopen_recipient(db_session, actor=None, meeting_id=decided.id, recipient_id=row.id)

    assert map_states(db_session, decided)["Akten"] is DeliveryState.OPEN


def test_an_unusable_address_in_the_register_stops_the_whole_press_and_says_why(db_session, world, decided, as_user):
    db_session.scalars(select(MemberOrganisation).filter_by(email=ASA)).one().email = "asa.oberg@norrsele"

    refused = press(as_user(world.director), "/sammantraden/2016-11-18/efter", only="extract")

    assert refused.status_code == 422
    assert "e-postadress" in refused.tree.xpath("string(//*[contains(@class, 'error-summary')])").lower()
    assert set(map_states(db_session, decided).values()) == {DeliveryState.OPEN}
