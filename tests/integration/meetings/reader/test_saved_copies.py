"""A device asks, without a login, whether its copy of the papers may stay. The e-mail leads to the papers."""

import re
from datetime import date
from urllib.parse import urlsplit

import pytest
from sqlalchemy import update

from app.association.accounts.services import sessions
from app.association.organisation.models import Seat
from app.kernel.core import clock as time
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.summons import send_summons
from tests.factories import meetings as make

DAY = "/sammantraden/2017-02-24"
PAGE = f"{DAY}/las-handlingar"


@pytest.fixture
def receipt(member):
    return member.get(PAGE).headers["X-Saved-Copy"]


def ask(browser, receipt):
    return browser.get("/sammantraden/sparad-kopia", headers={"X-Saved-Copy": receipt}).text


def end_seat(session, user):
    session.execute(update(Seat).filter_by(person_id=user.person_id).values(valid_to=date(2017, 2, 14)))


def test_the_copy_outlives_the_session_and_a_revised_summons(
    db_session, world, director, meeting, member, receipt, clock
):
    annex_files.remove_annex(db_session, actor=director, meeting=meeting, number=1)
    make.send_summons(db_session, world, meeting)
    clock.stop("2017-02-24T23:00")

    assert (member.get(PAGE).status_code, ask(member, receipt)) == (303, "ja")
    clock.stop("2017-02-25T00:01")
    assert ask(member, receipt) == "nej"


@pytest.mark.parametrize("reason", ["logout", "sessions closed", "account closed", "seat ended", "cancelled"])
def test_the_copy_goes_with_the_access(db_session, world, director, meeting, member, client, receipt, reason):
    user = world.board_users[2]
    assert ask(client, receipt) == "ja"

    {
        "logout": lambda: member.post("/logga-ut"),
        "sessions closed": lambda: sessions.revoke_all_sessions(db_session, user.id),
        "account closed": lambda: setattr(user, "closed_at", time.now()),
        "seat ended": lambda: end_seat(db_session, user),
        "cancelled": lambda: send_summons.cancel_meeting(db_session, actor=director, meeting=meeting, reason="Sjukdom"),
    }[reason]()

    assert ask(client, receipt) == "nej"


def test_a_stranger_is_always_told_no(client, receipt):
    assert {ask(client, text) for text in ("", "1.1.1.2017-02-24.1..x", f"1{receipt}", "å.ä")} == {"nej"}


def test_the_link_in_the_summons_leads_to_the_papers_or_says_why_not(db_session, world, as_user, outbox):
    make.send_summons(db_session, world, make.create_meeting(db_session, world), link=f"https://klubba.example{DAY}")
    link = urlsplit(re.search(r"Läs handlingarna: (\S+)", outbox()[-1].body)[1]).path
    end_seat(db_session, world.board_users[3])

    assert as_user(world.board_users[2]).get(link).location == PAGE
    assert as_user(world.board_users[3]).get(link).location == DAY
