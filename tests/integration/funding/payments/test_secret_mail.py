"""E-mail about a confidential case has amounts, days and links, but no name, reason or attachment (rule O3)."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.accounts.models import Person
from app.association.register.domain.records import Confidentiality
from app.association.register.services.marks import mark_case
from app.association.reminders.models import Arrival, Reminder
from app.association.reminders.services import list_awaited_states, send_reminder
from app.funding.applications import notifications
from app.funding.applications.services import notify_office
from app.funding.payments.policies import WITHHELD, withhold_conditions
from app.funding.payments.services import adjustments
from app.funding.rulings.queries.conditions import DecidedConditions
from app.kernel.core.actor import Role
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.templates import Email
from tests.factories.applications import create_application
from tests.factories.economy import KR, RENT, STAFF, create_financed_initiative
from tests.factories.people import actor_for, create_world
from tests.integration.funding.payments.cashier import TODAY, Cashier

REASON = "Annas diagnos"


@pytest.fixture
def cashier(db_session, clock):
    return Cashier(db_session, clock)


def mark(session, case_id):
    mark_case(session, actor=None, case_id=case_id, mark=Confidentiality("26 kap. 1 § OSL", "Förbundet", TODAY))


def take_messages(session):
    messages = session.scalars(select(OutboxMessage).order_by(OutboxMessage.id)).all()
    seen, session.info["seen"] = session.info.get("seen", 0), len(messages)
    return messages[seen:]


@pytest.mark.both_databases
@pytest.mark.parametrize("is_secret", [True, False])
def test_rule_o3_a_move_a_claim_and_every_reminder_withhold_name_and_reason(cashier, is_secret):
    session, initiative = cashier.session, cashier.initiative
    cashier.pay(staff=10_000)
    if is_secret:
        mark(session, initiative.case_id)
    take_messages(session)

    cashier.adjust(adjustments.move_between_lines, note=REASON, source=STAFF, target=RENT, ore=2_000 * KR)
    claim = adjustments.Claim(5_000 * KR, date(2017, 5, 3), "Bankgiro", "670-6600", may_exceed_debt=True)
    cashier.adjust(adjustments.claim_repayment, note=REASON, claim=claim)
    cashier.clock.stop("2017-12-01T12:00")
    awaited = [state.awaited for state in list_awaited_states(session) if state.awaited.title == initiative.name]
    assert {pending.subject.__tablename__ for pending in awaited} == {"initiative", "repayment_claim"}
    for pending in awaited:
        send_reminder(session, None, pending)

    messages = take_messages(session)
    texts = [" ".join(f"{message.heading} {message.body}".split()) for message in messages]
    texts += [f"{reminder.heading} {reminder.text}" for reminder in session.scalars(select(Reminder))]
    assert [initiative.name in text for text in texts] == [not is_secret] * 6
    assert sum(REASON in text for text in texts) == (0 if is_secret else 4)
    assert all(f"/insatser/{initiative.id}/" in message.body for message in messages)
    assert "2 000 kr" in texts[0]
    assert all(fact in texts[1] for fact in ("5 000 kr", "670-6600", "3 maj 2017", initiative.case.number))


@pytest.mark.both_databases
def test_rule_o3_a_mark_covers_the_applications_of_its_initiative_and_no_other(cashier):
    session, application = cashier.session, cashier.initiative.application
    extension, other = create_application(session), create_application(session)
    extension.extends_id = application.id
    mark(session, application.case_id)
    take_messages(session)
    to = [notifications.Recipient("Eva", "eva@kommun.example")]
    attachments = [{"sha256": "0" * 64, "filename": "Beslut.docx", "media_type": "text/plain"}]

    for about in (application, extension, other):
        link = notifications.build_application_url(about)
        email = Email(REASON, f"{REASON}: {link}", REASON).with_paragraphs("Länken är personlig.")
        notifications.queue_emails(session, about, email, to=to, attachments=attachments)
        notify_office(session, None, about, REASON)
        (message,) = take_messages(session)
        arrival = session.scalars(select(Arrival).order_by(Arrival.id.desc())).first()

        shown = [REASON in message.heading, REASON in message.body, REASON in arrival.text, bool(message.attachments)]
        assert shown == [about is other] * 4
        assert f"{link}\n\nLänken är personlig." in message.body


@pytest.mark.parametrize("is_secret", [True, False])
def test_rule_o3_the_claims_page_says_what_the_email_leaves_out(cashier, client, sign_in, is_secret):
    cashier.pay(staff=10_000)
    if is_secret:
        mark(cashier.session, cashier.initiative.case_id)
    sign_in(client, cashier.session.get(Person, cashier.director.person_id).user)
    url = f"/insatser/{cashier.initiative.id}/pengar/aterkrav"

    before = client.get(url)
    typed = {"amount": "5 000", "may_exceed_debt": "y", "giro_kind": "Bankgiro", "giro": "670-6600", "note": REASON}
    after = client.post(url, data=before.form() | typed, follow_redirects=True).words

    assert "Återkravet är registrerat" in after
    assert ("utan namn och skäl" in before.words, "saknar namn och skäl" in after) == (is_secret, is_secret)


def test_secret_conditions_are_shown_to_the_owner_but_not_to_a_member_of_the_group(db_session, clock):
    world = create_world(db_session)
    initiative, owner = create_financed_initiative(db_session, world)
    member = actor_for(world.group_users[0], (Role.MEMBER, world.group.id))
    conditions = [
        DecidedConditions(1, "§ 5", ("Styrgruppen möts varje kvartal.",), is_secret=False),
        DecidedConditions(2, "§ 9", ("Projektledaren byts ut.",), is_secret=True),
    ]

    shown = withhold_conditions(db_session, member, initiative, conditions)

    assert [decided.texts for decided in shown] == [conditions[0].texts, (WITHHELD,)]
    assert withhold_conditions(db_session, actor_for(owner), initiative, conditions) == conditions
