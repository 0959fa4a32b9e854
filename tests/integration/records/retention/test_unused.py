"""Unconfirmed addresses and unused self-registered logins are deleted automatically."""

import re
from datetime import date

import pytest
from sqlalchemy import func, select

from app.association.accounts.models import User
from app.association.organisation.services.seats import SeatValues, add_seat
from app.funding.applications.models import Application, ApplicationSection, Call
from app.funding.applying.models import Question
from app.funding.calls.services import sign_ups
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.database import audit_chain
from app.kernel.mail.outbox import mark_sent, queue_mail
from app.records.retention.services.unsent import delete_unused_logins
from tests.factories.people import PASSWORD
from tests.support import traces

NORA, NEVER = "nora@annat.example", "aldrig@annat.example"


@pytest.fixture
def nora(db_session, world, client, outbox):
    """Somebody who signs up, chooses a password and writes nothing. Another never confirms."""
    days = {"opens_on": date(2017, 1, 1), "closes_on": date(2017, 3, 31)}
    call = Call(title="Insatser", open_to_all=True, published_at=kernel_clock.now(), **days)
    db_session.add(call)
    db_session.flush()
    for name, email in (("Obekräftad", NEVER), ("Nykomling", NORA)):
        form = {"given_name": "Nora", "family_name": name, "email": email}
        client.post(f"/sok-medel/{call.id}/ansok", data=form)
    link = re.search(r"/sok-medel/borja/\S+", outbox()[-1].body)[0]
    page = client.post(link).location
    passwords = {name: PASSWORD for name in client.get(page).form() if "csrf" not in name}
    assert client.post(page, data=passwords).status_code == 303
    for message in outbox():
        mark_sent(message)
    audit_chain.seal_new_rows(db_session)
    return db_session.scalars(select(User).filter_by(email=NORA)).one()


def run_cleanup(session):
    sign_ups.delete_old_sign_ups(session)
    delete_unused_logins(session)
    session.commit()


def count(session, model):
    return session.scalar(select(func.count()).select_from(model))


@pytest.mark.both_databases
def test_p3_an_unused_login_and_an_unconfirmed_address_leave_no_trace(db_session, clock, nora):
    logins = count(db_session, User)
    about_login = {"subject_type": User.__tablename__, "subject_id": nora.id}
    mark_sent(queue_mail(db_session, recipient=NORA, heading="Lösenordet är ändrat", body="", **about_login))
    clock.move(days=31)
    run_cleanup(db_session)
    assert traces.find_traces_in_new_backup(NEVER, "Obekräftad") == set()
    clock.move(days=330)
    run_cleanup(db_session)
    assert count(db_session, User) == logins
    assert traces.find_traces("Nykomling") >= {"person.family_name", "audit_entry.actor_name"}

    clock.move(days=10)
    run_cleanup(db_session)

    assert (count(db_session, User), count(db_session, Application)) == (logins - 1, 0)
    db_session.commit()
    traces.assert_erased(NORA, NEVER, "Nykomling")


@pytest.mark.parametrize("reason", ["wrote", "asked", "seated", "invited", "returned"])
def test_a_login_that_was_used_for_something_stays(db_session, clock, new_client, nora, reason):
    now, application_args = (kernel_clock.now(), {"application_id": db_session.scalar(select(Application.id))})
    if reason == "wrote":
        section = {"key": "initiative", "content": {"name": "Idé"}, "saved_by": "Nora"}
        db_session.add(ApplicationSection(saved_at=now, **application_args, **section))
    elif reason == "asked":
        asker = {"asked_by_id": nora.person_id, "asked_by": "Nora", "asked_at": now}
        db_session.add(Question(text="Får vi söka?", **application_args, **asker))
    elif reason == "seated":
        seat = SeatValues(person_id=nora.person_id, role=Role.AUDITOR, valid_from=now.date())
        add_seat(db_session, actor=None, values=seat)
    elif reason == "invited":
        nora.person.self_registered = False
    clock.move(days=200)
    if reason == "returned":
        new_client().post("/logga-in", data={"email": NORA, "password": PASSWORD})
    clock.move(days=200)

    run_cleanup(db_session)

    assert db_session.scalar(select(User.id).filter_by(email=NORA)) is not None
    assert count(db_session, Application) == 1
