"""E-mail comes from the association, and a reply finds both the association and the case."""

from dataclasses import replace
from email import message_from_bytes
from email.header import decode_header, make_header
from email.utils import parseaddr

import pytest
from sqlalchemy import select

from app.association.outgoing.queries import find_case_id_of_sent
from app.funding.applications.models import Preparation
from app.kernel.database.db import Base
from app.kernel.mail.message import Author, WholeTextPolicy, build_envelope, build_message
from app.kernel.mail.outbox import SUBJECT_TABLES
from app.meetings.agenda.models import SummonsRecipient
from tests.factories import meetings, people
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation
from tests.integration.kernel.mail.test_outbox import deliver_all, queue_email
from tests.support import smtp


def test_the_server_gets_the_associations_name_and_its_address_for_replies(app, db_session, tmp_path):
    people.create_association(db_session)
    queue_email(db_session)
    db_session.commit()
    with smtp.serving(tmp_path, security="none") as box:
        deliver_all(replace(smtp.build_smtp_settings(app, box, "none"), mail_from="Drift <klubba@drift.example>"))

    [sender] = box.received[0]["From"].addresses
    assert (sender.display_name, sender.addr_spec) == ("Samordningsförbundet Älvbygden", "klubba@drift.example")
    assert box.received[0]["Reply-To"] == "kansli@alvbygden.example"


@pytest.mark.parametrize(
    ("author", "name", "reply_to"),
    [
        (Author("Samordningsförbundet Östra Södertörn, Härnösand, Timrå och Ånge", ""), None, None),
        (Author('Finsam "Lund", <a@b.se>', "info@älvby.se"), None, "info@xn--lvby-koa.se"),
        (Author("Finsam\nBcc: a@b.se", "åsa@b.se"), "Finsam Bcc: a@b.se", None),
        (Author("=?utf-8?q?a=0ABcc:_b?=", "a@b.se, c@d.se"), "= ?utf-8?q?a=0ABcc:_b?=", None),
    ],
)
def test_a_name_stays_one_name_and_an_unusable_address_is_left_out(db_session, author, name, reply_to):
    message = build_message(queue_email(db_session), sender="klubba@drift.example", storage=None, author=author)

    sent = message_from_bytes(message.as_bytes(policy=WholeTextPolicy(linesep="\r\n")))
    encoded_name, address = parseaddr(sent["From"].replace("\r\n", ""))
    assert (str(make_header(decode_header(encoded_name))), address) == (name or author.name, "klubba@drift.example")
    assert (sent["Reply-To"], sent["Bcc"]) == (reply_to, None)
    assert build_envelope(message, utf8=False, host="").sender == "klubba@drift.example"


@pytest.mark.both_databases
def test_a_message_id_leads_to_its_case(db_session, world, outbox):
    meeting = meetings.create_meeting(db_session, world)
    meetings.send_summons(db_session, world, meeting)
    summons = outbox()[-1].message_id
    application = create_application_in_preparation(db_session, world)

    def send_about(subject_type, subject_id):
        message = queue_email(db_session, subject_type=subject_type, subject_id=subject_id)
        db_session.flush()
        return message.message_id

    request = send_about("preparation", db_session.scalar(select(Preparation.id)))
    resent = send_about("summons_recipient", db_session.scalar(select(SummonsRecipient.id)))
    invitation = send_about("user_account", world.chair.id)
    expected = {
        (summons,): meeting.case_id,
        (resent,): meeting.case_id,
        (send_about("meeting_announcement", meeting.id),): meeting.case_id,
        (send_about("application", application.id),): application.case_id,
        ("<other@example.org>", invitation, request, summons): application.case_id,
        (invitation, send_about("application", 999), send_about("no_table", 1)): None,
        (): None,
    }

    assert {ids: find_case_id_of_sent(db_session, ids) for ids in expected} == expected
    assert set(SUBJECT_TABLES.values()) <= Base.metadata.tables.keys()
