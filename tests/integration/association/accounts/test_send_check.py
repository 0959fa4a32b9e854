"""The check before sending lists recipients who lack an e-mail address or a login."""

from dataclasses import replace

import pytest
from flask import render_template_string

from app.association.accounts.services.send_check import SendCheck, check_before_send
from app.kernel.core import clock


def test_recipients_need_an_address_and_a_login_or_a_link(db_session, world):
    active, invited, linked, closed = world.board_users[:4]
    invited.password_hash = linked.password_hash = None
    closed.closed_at = clock.now()
    world.director.person.email = ""
    db_session.flush()
    person_ids = [user.person_id for user in (active, invited, linked, closed, world.director)]

    check = check_before_send(db_session, person_ids, with_own_link={linked.person_id})

    assert set(check.locked_out) == {invited.person.name, closed.person.name}
    assert check.without_address == (world.director.person.name,)
    assert not check.has_mail_server
    names = {active.person.email.upper(): "Har konto", "anna@example.org": "Anna"}
    assert check_before_send(db_session, names_by_address=names).locked_out == ("Anna",)


@pytest.mark.parametrize(
    ("fault", "warnings", "is_stated"),
    [
        ({}, 0, False),
        ({"has_mail_server": False}, 0, True),
        ({"has_public_address": False}, 0, False),  # said once, on Översikt
        ({"without_address": ("Åsa",), "locked_out": ("Bo",)}, 2, True),
    ],
)
def test_each_fault_is_stated_and_only_those_of_recipients_warn(app, fault, warnings, is_stated):
    check = SendCheck(has_mail_server=True, has_public_address=True, without_address=(), locked_out=())
    source = '{% from "components/sending.html" import send_warnings %}{{ send_warnings(check) }}'
    with app.test_request_context():
        html = render_template_string(source, check=replace(check, **fault))
    assert html.count("notice-heading") == warnings
    assert bool(html.strip()) is is_stated
