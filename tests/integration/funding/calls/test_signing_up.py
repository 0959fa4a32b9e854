"""Public sign-up for a call: a one-time link, rate limits, no account disclosure."""

import re
from datetime import date

import pytest
from sqlalchemy import func, select, text
from sqlalchemy.exc import IntegrityError

from app.association.accounts.models import Invitation, Person, User
from app.association.organisation.queries import seats as seat_queries
from app.funding.applications.domain.call_form import Requirement, TailoredForm, serialize_form
from app.funding.applications.models import Application, Call, Collaborator
from app.funding.applications.queries import get_answers
from app.funding.calls.domain.sign_up_limits import SIGN_UPS_PER_ADDRESS, SIGN_UPS_PER_EMAIL
from app.funding.calls.models import SignUp
from app.funding.calls.services import sign_ups
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from tests.factories.people import PASSWORD, create_world
from tests.support.returned_links import assert_replaced

SIGN_UP_FORM = {"given_name": "Fatima", "family_name": "Hadad", "email": "Fatima@Medlefors.example"}
_LINK = re.compile(r"https?://[^/\s]+(/sok-medel/borja/\S+)")


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


@pytest.fixture
def call(db_session, world):
    published_call = Call(
        title="Insatser 2017",
        text="Insatser för unga.\n- Vi vill ha fler försök.",
        criteria="Samverkan väger tungt.",
        opens_on=date(2017, 1, 1),
        closes_on=date(2017, 3, 31),
        open_to_all=True,
        published_at=kernel_clock.now(),
    )
    db_session.add(published_call)
    db_session.flush()
    return published_call


def request_sign_up(client, call, **changes):
    url = f"/sok-medel/{call.id}/ansok"
    client.get(url)
    return client.post(url, data={**SIGN_UP_FORM, **changes})


def extract_sign_up_link(mail):
    match = _LINK.search(mail.body)
    assert match, mail.body
    return match[1]


class TestPublicPages:
    def test_the_start_page_and_the_menu_lead_to_the_call(self, client, call):
        start = client.get("/")
        assert "Sök medel" in start.words
        listed = client.get("/sok-medel")
        assert "Insatser 2017" in listed.words
        page = client.get(f"/sok-medel/{call.id}")
        assert page.heading == "Insatser 2017"
        assert "Samverkan väger tungt." in page.words
        assert "Sista dag att söka 2017-03-31" in page.words

    def test_without_a_call_the_page_says_so(self, client, world):
        assert "Ingen utlysning är öppen just nu" in client.get("/sok-medel").words

    @pytest.mark.parametrize("change", [{"open_to_all": False}, {"published_at": None}])
    def test_drafts_and_invitations_are_not_there(self, client, db_session, call, change):
        for name, value in change.items():
            setattr(call, name, value)
        db_session.flush()
        for page in ("", "/ansok", "/brevet"):
            assert client.get(f"/sok-medel/{call.id}{page}").status_code == 404

    @pytest.mark.parametrize(
        ("change", "words"),
        [
            ({"opens_on": date(2017, 3, 1)}, "Utlysningen öppnar 1 mars 2017"),
            ({"closes_on": date(2017, 2, 14)}, "Sista ansökningsdagen har passerat"),
        ],
    )
    def test_outside_its_days_nobody_can_begin(self, client, db_session, call, change, words, outbox):
        for name, value in change.items():
            setattr(call, name, value)
        db_session.flush()
        assert words in client.get(f"/sok-medel/{call.id}").words
        assert "tar inte emot ansökningar nu" in client.get(f"/sok-medel/{call.id}/ansok").words
        assert request_sign_up(client, call).status_code == 422
        assert outbox() == []


class TestTheLink:
    def test_sign_up_link_creates_login_and_draft(self, client, db_session, call, outbox):
        assert request_sign_up(client, call).headers["Location"] == f"/sok-medel/{call.id}/brevet"
        assert client.get(f"/sok-medel/{call.id}/brevet").heading == "Kontrollera din e-post"
        (mail,) = outbox()
        assert mail.recipient == "fatima@medlefors.example"
        assert db_session.scalar(select(User).where(User.email == mail.recipient)) is None

        path = extract_sign_up_link(mail)
        page = client.get(path)
        assert "Välkommen, Fatima Hadad" in page.words
        assert db_session.scalar(select(func.count()).select_from(Application)) == 0

        response = client.post(path)
        assert response.status_code == 303
        assert response.headers["Location"].startswith("/inbjudan/")
        (application,) = db_session.scalars(select(Application))
        assert application.call_id == call.id
        (member,) = db_session.scalars(select(Collaborator))
        assert member.person.name == "Fatima Hadad"
        seats = seat_queries.get_person_roles(db_session, member.person_id, kernel_clock.today())
        assert seats == {(Role.APPLICANT, None)}

        password_form = client.get(response.headers["Location"]).form()
        password_form |= {"password": PASSWORD, "again": PASSWORD}
        draft_url = client.post(response.headers["Location"], data=password_form).headers["Location"]
        assert draft_url == f"/ansokningar/{application.id}"
        assert client.get(draft_url).status_code == 200

    def test_name_and_address_are_given_once_and_proved_once(self, client, db_session, call, outbox):
        request_sign_up(client, call)

        client.post(extract_sign_up_link(outbox()[0]))

        assert len(outbox()) == 1
        (application,) = db_session.scalars(select(Application))
        assert get_answers(db_session, application.id)["contacts"]["people"] == [
            {"role": "contact", "name": "Fatima Hadad", "email": "fatima@medlefors.example"}
        ]
        assert not db_session.scalars(select(User).filter_by(email="fatima@medlefors.example")).one().is_activated

    def test_no_contact_is_filled_in_where_the_form_can_do_without(self, client, db_session, call, outbox):
        call.own_form = serialize_form(TailoredForm(asks=frozenset({(("contacts", "people"), Requirement.OPTIONAL)})))
        request_sign_up(client, call)

        client.post(extract_sign_up_link(outbox()[0]))

        (application,) = db_session.scalars(select(Application))
        assert "contacts" not in get_answers(db_session, application.id)

    def test_it_can_be_used_once(self, client, db_session, call, outbox):
        request_sign_up(client, call)
        request_sign_up(client, call)
        older, path = map(extract_sign_up_link, outbox())
        client.post(path)
        for again in (client.get(path), client.post(path), client.post(older)):
            assert again.status_code == 410
            assert "Länken har redan använts" in again.words
        assert db_session.scalar(select(func.count()).select_from(Application)) == 1

    def test_it_lapses_after_a_week(self, client, call, outbox, clock):
        request_sign_up(client, call)
        clock.move(days=8)
        page = client.get(extract_sign_up_link(outbox()[0]))
        assert page.status_code == 410
        assert "Länken har gått ut" in page.words

    def test_an_unknown_one_says_what_to_do(self, client, call):
        page = client.get("/sok-medel/borja/" + "a" * 43)
        assert page.status_code == 410
        assert "Länken är inte giltig" in page.words

    def test_the_call_may_have_closed_in_the_meantime(self, client, db_session, call, outbox):
        request_sign_up(client, call)
        call.closes_on = date(2017, 2, 14)
        db_session.flush()
        page = client.post(extract_sign_up_link(outbox()[0]))
        assert page.status_code == 410
        assert "tar inte emot ansökningar nu" in page.words

    def test_somebody_who_has_got_a_login_since_logs_in(self, client, db_session, world, call, outbox):
        request_sign_up(client, call)
        world.auditor.email = SIGN_UP_FORM["email"].lower()
        db_session.flush()
        answer = client.post(extract_sign_up_link(outbox()[0]))
        (application,) = db_session.scalars(select(Application))
        assert answer.headers["Location"] == f"/ansokningar/{application.id}"
        (member,) = db_session.scalars(select(Collaborator))
        assert member.person_id == world.auditor.person_id

    def test_only_a_hash_of_the_token_is_kept(self, client, db_session, call, outbox):
        request_sign_up(client, call)
        token = extract_sign_up_link(outbox()[0]).rpartition("/")[2]
        (row,) = db_session.scalars(select(SignUp))
        assert token not in {row.token_hash, row.email, row.given_name}
        assert len(row.token_hash) == 64


class TestAccountsAreNotDisclosed:
    def test_known_address_gets_same_response_but_different_email(self, client, db_session, world, call, outbox):
        unknown_response = request_sign_up(client, call)
        known_response = request_sign_up(client, call, email=world.director.email)
        assert known_response.headers["Location"] == unknown_response.headers["Location"]
        mail = outbox()[1]
        assert "Du har redan ett konto" in mail.body
        assert f"/ansokningar/ny?utlysning={call.id}" in mail.body
        assert db_session.scalars(select(SignUp.token_hash).order_by(SignUp.id)).all()[1] is None

    def test_a_closed_login_is_not_opened_by_anybody_but_the_office(self, client, db_session, world, call, outbox):
        world.director.closed_at = kernel_clock.now()
        db_session.flush()
        answer = request_sign_up(client, call, email=world.director.email)
        assert answer.status_code == 303
        assert outbox() == []
        assert db_session.scalar(select(func.count()).select_from(Invitation)) == 0

    def test_emails_per_address_are_silently_rate_limited(self, client, call, outbox, clock):
        for _ in range(SIGN_UPS_PER_EMAIL + 2):
            assert request_sign_up(client, call).status_code == 303
        assert len(outbox()) == SIGN_UPS_PER_EMAIL
        clock.move(hours=2)
        request_sign_up(client, call)
        assert len(outbox()) == SIGN_UPS_PER_EMAIL + 1

    def test_an_address_silently_gets_no_more_than_ten_emails_a_day(self, client, call, outbox, clock):
        for _ in range(11):
            assert request_sign_up(client, call).status_code == 303
            clock.move(minutes=30)

        assert len(outbox()) == 10

    def test_sign_ups_are_rate_limited_per_ip_address(self, client, call, outbox):
        for number in range(SIGN_UPS_PER_ADDRESS):
            request_sign_up(client, call, email=f"person{number}@medlefors.example")
        page = request_sign_up(client, call, email="en.till@medlefors.example")
        assert page.status_code == 429
        assert "Vänta en timme" in page.words
        assert len(outbox()) == SIGN_UPS_PER_ADDRESS

    def test_abandoned_sign_ups_are_deleted(self, client, db_session, call, clock):
        request_sign_up(client, call)
        clock.move(days=40)
        call.closes_on = None
        request_sign_up(client, call, email="ny@medlefors.example")
        sign_ups.delete_old_sign_ups(db_session)
        assert db_session.scalars(select(SignUp.email)).all() == ["ny@medlefors.example"]


def test_invalid_sign_up_shows_field_errors(client, db_session, call):
    page = request_sign_up(client, call, email="fatima", family_name="")
    assert page.status_code == 422
    assert "Fyll i efternamnet." in page.words
    assert "Skriv e-postadressen med @" in page.words
    assert page.value("given_name") == "Fatima"
    assert db_session.scalar(select(func.count()).select_from(Person)) > 0


@pytest.mark.parametrize(
    "change",
    [
        "UPDATE application_sign_up SET token_hash = NULL, consumed_at = created_at",
        "UPDATE application_call SET closes_on = '2016-12-31'",
        "UPDATE application_call SET title = ''",
    ],
)
def test_the_database_refuses_what_goes_around_the_service(client, db_session, call, change):
    request_sign_up(client, call)
    with pytest.raises(IntegrityError), db_session.begin_nested():
        db_session.execute(text(change))


def test_a_link_that_comes_back_in_post_is_replaced(db_session, client, call, outbox):
    request_sign_up(client, call)
    link = assert_replaced(db_session, client, outbox, extract_sign_up_link(outbox()[0]), "fatima@medlefors.example")
    assert client.post(link).location.startswith("/inbjudan/")
