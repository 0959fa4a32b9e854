"""Decision subscriptions: confirmed by a button, one e-mail per notice, deleted on leaving."""

import re
from datetime import timedelta

import pytest
from sqlalchemy import func, select, text

from app.association.organisation.models import Setting
from app.decisions.notice_board import queries
from app.decisions.notice_board.services import postings
from app.kernel.core import clock as now
from app.kernel.core.errors import DomainError
from app.kernel.http.ui import long_date
from app.kernel.mail import outbox as mail_outbox
from app.site.public import services
from app.site.public.models import Subscription
from tests.factories import cycle
from tests.factories.people import create_notice_board, postpone_local_members
from tests.support.returned_links import assert_replaced

ASK = "/beslut/med-e-post"
EVA = "eva@post.example"


def subscribe(client, email=EVA):
    form = client.get(ASK).form()
    return client.post(ASK, data={**form, "email": email})


def links_in(email):
    return re.findall(r"https?://[^/\s]+(/\S+)", email.body)


def press_link_button(client, url):
    """Open a link from an e-mail and press the page's button."""
    page = client.get(url)
    [form] = page.tree.find(".//main").iter("form")
    return client.post(form.get("action"), data=page.form(), follow_redirects=True)


def count_subscriptions(session):
    return session.scalar(select(func.count()).select_from(Subscription))


@pytest.fixture
def subscription_link(client, db_session, world, outbox):
    """Subscribe and confirm; return the link from the confirmation e-mail."""
    assert subscribe(client).location == f"{ASK}/brevet"
    [link] = links_in(outbox()[-1])
    assert "Du får ett e-postmeddelande nästa gång" in press_link_button(client, link).words
    db_session.expire_all()
    return link


def test_no_notices_are_sent_before_confirmation(client, db_session, world, outbox):
    subscribe(client)
    [email] = outbox()
    [link] = links_in(email)

    assert client.get(link).status_code == 200  # as a mail scanner does
    cycle.create_attested_minutes(db_session, world)
    services.queue_notice_emails(db_session)

    assert email.recipient == EVA
    assert [message.recipient for message in outbox()].count(EVA) == 1
    assert db_session.scalars(select(Subscription)).one().told_until is None


def test_each_notice_gives_one_email_that_links_to_it(client, db_session, world, subscription_link, outbox, clock):
    create_notice_board(db_session, "Kansliets anslagstavla", digital=False)
    clock.move(hours=1)
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    before = len(outbox())
    for _ in range(3):
        services.queue_notice_emails(db_session)
        db_session.flush()

    [email] = outbox()[before:]
    assert email.recipient == EVA
    assert email.heading == "Styrelsens protokoll den 18 november 2016 är justerat"
    notice, unsubscribe_link = links_in(email)
    assert client.get(notice).heading == email.heading
    assert unsubscribe_link == subscription_link
    assert meeting.held_on == cycle.HELD


def test_reposted_notice_is_emailed_with_its_new_last_day(
    client, db_session, world, subscription_link, outbox, clock, public_address
):
    postpone_local_members(db_session, world)
    clock.move(hours=1)
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    services.queue_notice_emails(db_session)
    [posting] = queries.list_meeting_postings(db_session, meeting.id)
    posting_args = {"actor": cycle.office(world), "meeting_id": meeting.id, "posting_id": posting.id}
    postings.mark_broken(db_session, **posting_args)
    clock.move(days=1)
    postings.repost_notice(db_session, posted_on=now.today(), **posting_args)
    services.queue_notice_emails(db_session)

    deadline_texts = [email.body.partition("Sista dagen")[2] for email in outbox()[-2:]]
    assert deadline_texts[0].startswith(f" att överklaga är den {long_date(posting.last_day)}.")
    assert deadline_texts[1].startswith(" att överklaga är den ")
    assert deadline_texts[0] != deadline_texts[1]


def test_unsubscribing_deletes_the_address_and_its_emails(client, db_session, subscription_link, outbox):
    assert "Avsluta prenumerationen på beslut" in client.get(subscription_link).heading

    page = press_link_button(client, subscription_link)

    assert "din adress är borttagen" in page.words
    assert count_subscriptions(db_session) == 0
    assert [email for email in outbox() if email.recipient == EVA] == []
    again = client.get(subscription_link)
    assert (again.status_code, again.heading) == (410, "Länken gäller inte längre")
    assert client.post(f"{subscription_link}/sluta").status_code == 410


def test_unconfirmed_address_is_deleted(client, db_session, world, outbox, clock):
    subscribe(client)
    clock.move(days=2)
    services.delete_lapsed_subscriptions(db_session)
    assert count_subscriptions(db_session) == 1

    clock.move(days=2)
    services.delete_lapsed_subscriptions(db_session)

    assert count_subscriptions(db_session) == 0
    assert outbox() == []


def test_undeliverable_address_is_deleted(db_session, subscription_link, outbox):
    mail_outbox.mark_refused(outbox()[-1], "550 finns inte")
    services.delete_lapsed_subscriptions(db_session)

    assert count_subscriptions(db_session) == 0


def test_repeated_requests_get_the_same_response_and_are_rate_limited(client, db_session, world, outbox, clock):
    answers = {subscribe(client, email).location for email in (EVA, EVA.upper(), f" {EVA} ")}

    assert answers == {f"{ASK}/brevet"}
    assert len(outbox()) == 1
    clock.move(hours=2)
    subscribe(client)
    assert len(outbox()) == 2
    assert count_subscriptions(db_session) == 1

    for number in range(10):
        last = subscribe(client, f"nr{number}@post.example")
    assert last.status_code == 429
    assert "Försök igen om en stund." in last.words


def test_invalid_address_is_rejected(client, world, outbox):
    answer = subscribe(client, "eva")

    assert answer.status_code == 422
    assert outbox() == []


def test_turning_the_feature_off_hides_the_form_and_deletes_subscriptions(client, db_session, subscription_link, clock):
    assert ASK in client.get("/beslut").text
    db_session.add(Setting(name="decisions_by_mail", value=False, changed_at=now.now()))
    db_session.commit()

    assert ASK not in client.get("/beslut").text
    assert client.get(ASK).status_code == 404
    services.delete_lapsed_subscriptions(db_session)
    assert count_subscriptions(db_session) == 0
    with pytest.raises(DomainError, match=r"decisions\.by_mail_off"):
        services.request_subscription(db_session, email=EVA, network="")


def test_subscription_key_is_not_stored_in_plain_text_in_the_outbox(db_session, subscription_link, outbox):
    stored = db_session.execute(text("SELECT body FROM outbox_message")).scalars().all()

    assert stored
    assert not any(subscription_link.rpartition("/")[2] in body for body in stored)
    assert outbox()[-1].created_at > now.now() - timedelta(days=1)


def test_second_confirmation_changes_nothing_and_only_newer_notices_are_sent(db_session, world, outbox, clock):
    cycle.create_attested_minutes(db_session, world)
    clock.move(minutes=1)
    services.request_subscription(db_session, email=EVA, network="")
    key = db_session.scalars(select(Subscription.key)).one()
    services.confirm_subscription(db_session, key=key)
    clock.move(minutes=1)
    cycle.create_attested_minutes(db_session, world, cycle.HELD.replace(day=25))
    clock.move(minutes=1)

    services.confirm_subscription(db_session, key=key)
    services.queue_notice_emails(db_session)

    _, email = (message for message in outbox() if message.recipient == EVA)
    assert "25 november" in email.heading


def test_a_link_that_comes_back_in_post_is_replaced(client, db_session, outbox, subscription_link):
    new_link = assert_replaced(db_session, client, outbox, subscription_link, EVA)

    assert (client.post(f"{subscription_link}/sluta").status_code, count_subscriptions(db_session)) == (410, 1)
    press_link_button(client, new_link)
    assert (count_subscriptions(db_session), outbox()) == (0, [])
