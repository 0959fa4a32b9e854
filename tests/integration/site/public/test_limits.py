"""Rate limits on visitors and applicants: allowed up to the limit, then reset over time."""

from dataclasses import replace
from datetime import date
from io import BytesIO

import pytest

from app.funding.applying.domain import limits
from app.funding.applying.services import collaborators, questions, submissions
from app.funding.calls.services import CallFacts, create_call, publish_call, sign_ups
from app.kernel.core.actor import Role
from app.kernel.core.errors import LimitReached
from app.kernel.http import rate_limits
from tests.factories.applications import create_application


def lower_limit(monkeypatch, module, name, most=2):
    monkeypatch.setattr(module, name, replace(getattr(module, name), most=most))


def post_from(client, ip_address, path, **data):
    return client.post(path, data=data, environ_base={"REMOTE_ADDR": ip_address}).status_code


def test_forgotten_passwords_are_counted_by_network_and_by_login(client, world, clock, outbox):
    path = "/logga-in/glomt-losenord"
    statuses = [post_from(client, f"2001:db8::{n}", path, email=f"{n}@a.example") for n in range(21)]
    assert statuses == [200] * 20 + [429]
    assert post_from(client, "2001:db8:0:1::1", path, email="a@a.example") == 200

    for _ in range(11):
        clock.move(minutes=61)
        assert post_from(client, "2001:db8::1", path, email=world.chair.email) == 200
    assert len(outbox()) == 10


def test_sign_ups_are_counted_by_ipv6_network_and_for_the_installation(
    client, db_session, director, clock, outbox, monkeypatch
):
    facts = CallFacts("Medel", "Text", "", date(2017, 1, 1), None, open_to_all=True)
    call = create_call(db_session, actor=director, facts=facts)
    publish_call(db_session, actor=director, call_id=call.id)
    lower_limit(monkeypatch, sign_ups, "SIGN_UPS_IN_ALL", 11)

    def sign_up(address):
        name = {"given_name": "Nora", "family_name": "Ny", "email": f"{len(outbox())}@a.example"}
        return post_from(client, address, f"/sok-medel/{call.id}/ansok", **name)

    assert [sign_up(f"2001:db8::{n}") for n in range(11)] == [303] * 10 + [429]
    assert [sign_up("192.0.2.1"), sign_up("192.0.2.2")] == [303, 429]
    clock.move(days=1)
    assert sign_up("192.0.2.2") == 303
    assert len(outbox()) == 12


def test_searches_and_seal_checks_are_limited_except_for_the_office(office, new_client, clock, monkeypatch):
    visitor = new_client()
    lower_limit(monkeypatch, rate_limits, "SEARCHES")
    lower_limit(monkeypatch, rate_limits, "SEAL_CHECKS", 1)
    searches = ["/sok?q=bron", "/protokoll?sok=bron", "/sok?q=bron"]

    assert [visitor.get(path).status_code for path in searches] == [200, 200, 429]
    for path in searches[:2]:
        refusal = visitor.get(path)
        assert refusal.status_code == 429
        assert "bron" in refusal.tree.xpath('//main//input[@type="search"]/@value')
    assert [office.get(path).status_code for path in searches] == [200] * 3
    assert visitor.get("/protokoll").status_code == 200
    uploads = ({"file": (BytesIO(b"%PDF-1.7"), "a.pdf")} for _ in range(2))
    assert [visitor.post("/kontrollera", data=data).status_code for data in uploads] == [200, 429]
    clock.move(minutes=1)
    assert visitor.get(searches[0]).status_code == 200


def test_an_applicant_has_a_daily_number_of_questions_comments_and_submissions(
    db_session, world, client, sign_in, clock, monkeypatch
):
    applicant = sign_in(client, Role.APPLICANT)
    draft = create_application(db_session)
    draft_args = {"actor": applicant, "application_id": draft.id}
    for name, most in (("QUESTIONS", 1), ("COMMENTS", 1), ("SUBMISSIONS", 1)):
        lower_limit(monkeypatch, limits, name, most)
    acts = [
        lambda: questions.ask_question(db_session, **draft_args, text="Hur?"),
        lambda: collaborators.add_comment(db_session, **draft_args, key="initiative", text="Bra."),
        lambda: submissions.submit_application(
            db_session, actor=applicant, application_id=create_application(db_session).id
        ),
    ]

    for act in acts:
        act()
        with pytest.raises(LimitReached):
            act()
        clock.move(days=1)
        act()
