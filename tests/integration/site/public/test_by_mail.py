"""Decision subscriptions: confirmed by a button, one e-mail per notice, deleted on leaving."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from sqlalchemy import func, select, text

from app.association.organisation.models import Setting
from app.decisions.notice_board import queries
from app.decisions.notice_board import services as notice_board
from app.kernel.core import clock as now
from app.kernel.core.errors import DomainError
from app.kernel.http.ui import long_date
from app.kernel.mail import outbox as mail_outbox
from app.site.public import services
from app.site.public.models import Subscription
from tests.factories import cycle
from tests.factories.people import create_notice_board, postpone_local_members

ASK = "/beslut/med-e-post"
EVA = "eva@post.example"


def ask(client, email=EVA):
    form = client.get(ASK).form()
    return client.post(ASK, data={**form, "email": email})


def links_in(letter):
    return re.findall(r"https?://[^/\s]+(/\S+)", letter.body)


def press(client, address):
    """Open a link from an e-mail and press the page's button."""
    page = client.get(address)
    [form] = page.tree.find(".//main").iter("form")
    return client.post(form.get("action"), data=page.form(), follow_redirects=True)


def subscriptions(session):
    return session.scalar(select(func.count()).select_from(Subscription))


@pytest.fixture
def following(client, db_session, world, outbox):
    """Subscribe and confirm; return the link from the confirmation e-mail."""
    assert ask(client).location == f"{ASK}/brevet"
    [link] = links_in(outbox()[-1])
    assert "Du får ett e-postmeddelande nästa gång" in press(client, link).words
    db_session.expire_all()
    return link


def test_nothing_begins_before_the_button_is_pressed(client, db_session, world, outbox):
    ask(client)
    [letter] = outbox()
    [link] = links_in(letter)

    assert client.get(link).status_code == 200  # as a mail scanner does
    cycle.attested(db_session, world)
    services.queue_notice_emails(db_session)

    assert letter.recipient == EVA
    assert [one.recipient for one in outbox()].count(EVA) == 1
    assert db_session.scalars(select(Subscription)).one().told_until is None


def test_each_notice_is_one_letter_that_leads_to_it(
    client, db_session, world, following, outbox, clock
):
    create_notice_board(db_session, "Kansliets anslagstavla", digital=False)
    clock.move(hours=1)
    meeting, _ = cycle.attested(db_session, world)
    before = len(outbox())
    for _ in range(3):
        services.queue_notice_emails(db_session)
        db_session.flush()

    [letter] = outbox()[before:]
    assert letter.recipient == EVA
    assert letter.heading == "Styrelsens protokoll den 18 november 2016 är justerat"
    notice, leave = links_in(letter)
    assert client.get(notice).heading == letter.heading
    assert leave == following
    assert meeting.held_on == cycle.HELD


def test_a_notice_put_up_anew_is_told_of_with_its_new_last_day(
    client, db_session, world, following, outbox, clock, public_address
):
    postpone_local_members(db_session, world)
    clock.move(hours=1)
    meeting, _ = cycle.attested(db_session, world)
    services.queue_notice_emails(db_session)
    [posting] = queries.list_meeting_postings(db_session, meeting.id)
    about = {"actor": cycle.office(world), "meeting_id": meeting.id, "posting_id": posting.id}
    notice_board.mark_broken(db_session, **about)
    clock.move(days=1)
    notice_board.repost_notice(db_session, posted_on=now.today(), **about)
    services.queue_notice_emails(db_session)

    told = [one.body.partition("Sista dagen")[2] for one in outbox()[-2:]]
    assert told[0].startswith(f" att överklaga är den {long_date(posting.last_day)}.")
    assert told[1].startswith(" att överklaga är den ")
    assert told[0] != told[1]


def test_who_leaves_is_forgotten_with_the_letters(client, db_session, following, outbox):
    assert "Avsluta prenumerationen på beslut" in client.get(following).heading

    left = press(client, following)

    assert "din adress är borttagen" in left.words
    assert subscriptions(db_session) == 0
    assert [one for one in outbox() if one.recipient == EVA] == []
    again = client.get(following)
    assert (again.status_code, again.heading) == (410, "Länken gäller inte längre")
    assert client.post(f"{following}/sluta").status_code == 410


def test_an_address_that_nobody_confirms_is_forgotten(client, db_session, world, outbox, clock):
    ask(client)
    clock.move(days=2)
    services.delete_lapsed_subscriptions(db_session)
    assert subscriptions(db_session) == 1

    clock.move(days=2)
    services.delete_lapsed_subscriptions(db_session)

    assert subscriptions(db_session) == 0
    assert outbox() == []


def test_an_address_that_refuses_letters_is_forgotten(db_session, following, outbox):
    mail_outbox.mark_refused(outbox()[-1], "550 finns inte")
    services.delete_lapsed_subscriptions(db_session)

    assert subscriptions(db_session) == 0


def test_the_answer_is_the_same_and_nobody_fills_a_mailbox_from_here(
    client, db_session, world, outbox, clock
):
    answers = {ask(client, email).location for email in (EVA, EVA.upper(), f" {EVA} ")}

    assert answers == {f"{ASK}/brevet"}
    assert len(outbox()) == 1
    clock.move(hours=2)
    ask(client)
    assert len(outbox()) == 2
    assert subscriptions(db_session) == 1

    for number in range(10):
        last = ask(client, f"nr{number}@post.example")
    assert last.status_code == 429
    assert "Försök igen om en stund." in last.words


def test_an_address_that_cannot_be_read_is_asked_for_again(client, world, outbox):
    answer = ask(client, "eva")

    assert answer.status_code == 422
    assert outbox() == []


def test_an_association_that_sends_no_letters_asks_for_no_addresses(
    client, db_session, following, clock
):
    assert ASK in client.get("/beslut").text
    db_session.add(Setting(name="decisions_by_mail", value=False, changed_at=now.now()))
    db_session.commit()

    assert ASK not in client.get("/beslut").text
    assert client.get(ASK).status_code == 404
    services.delete_lapsed_subscriptions(db_session)
    assert subscriptions(db_session) == 0
    with pytest.raises(DomainError, match=r"decisions\.by_mail_off"):
        services.request_subscription(db_session, email=EVA, network="")


def test_the_key_in_a_letter_is_hidden_where_letters_are_kept(db_session, following, outbox):
    stored = db_session.execute(text("SELECT body FROM outbox_message")).scalars().all()

    assert stored
    assert not any(following.rpartition("/")[2] in body for body in stored)
    assert outbox()[-1].created_at > now.now() - timedelta(days=1)


def test_a_second_yes_changes_nothing_and_only_newer_notices_are_mailed(
    db_session, world, outbox, clock
):
    cycle.attested(db_session, world)
    clock.move(minutes=1)
    services.request_subscription(db_session, email=EVA, network="")
    key = db_session.scalars(select(Subscription.key)).one()
    services.confirm_subscription(db_session, key=key)
    clock.move(minutes=1)
    cycle.attested(db_session, world, cycle.HELD.replace(day=25))
    clock.move(minutes=1)

    services.confirm_subscription(db_session, key=key)
    services.queue_notice_emails(db_session)

    _, letter = (one for one in outbox() if one.recipient == EVA)
    assert "25 november" in letter.heading
