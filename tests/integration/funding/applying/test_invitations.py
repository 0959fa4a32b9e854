"""An invitation to an application gives nothing until it is accepted, and has limits."""

import re

import pytest
from sqlalchemy import func, select

from app.association.accounts import queries as accounts
from app.association.accounts.models import Person, User
from app.association.organisation.models import Seat
from app.funding.applications import queries
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.models import Collaborator
from app.funding.applications.services import Colleague, find_or_create_colleague
from app.funding.applying.domain import invitations as rules
from app.funding.applying.models import ColleagueInvitation
from app.funding.applying.services import invitations
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from tests.factories import people
from tests.factories.applications import create_application
from tests.integration.funding.applying.applicant_acts import add_collaborator
from tests.support.effects import refused
from tests.support.returned_links import assert_replaced, quote_in_reply

ARVID = "arvid@medlefors.example"
PASSWORD = "fyra ord om hösten"
NEW_LOGIN = {"given_name": "Arvid", "family_name": "Tornberg"}


@pytest.fixture
def application(db_session, world, fatima):
    return create_application(db_session, applicant=fatima)


@pytest.fixture
def collaborators_url(application):
    return f"/ansokningar/{application.id}/medarbetare"


@pytest.fixture
def invite(client, collaborators_url, outbox):
    """Invite an address as Fatima; return the path in the e-mail, if one was queued."""

    def send(email, **changes):
        before = len(outbox())
        form_values = {"given_name": "A", "family_name": "B", "email": email, "part": "comment"}
        assert client.post(collaborators_url, data=form_values | changes).status_code == 303
        bodies = [message.body for message in outbox()[before:]]
        return re.search(r"/svara/medverka/\S+", bodies[0])[0] if bodies else None

    return send


def count_rows(session):
    models = Person, User, Seat, Collaborator
    return [session.scalar(select(func.count()).select_from(model)) for model in models]


def test_a_newcomer_exists_only_after_accepting(db_session, application, invite, new_client):
    before, arvid = count_rows(db_session), new_client()
    link = invite(ARVID)
    assert arvid.get(link).status_code == 200
    assert arvid.post(link, data={"given_name": "Arvid", "family_name": ""}).status_code == 422
    assert count_rows(db_session) == before

    password_page = arvid.post(link, data=NEW_LOGIN, follow_redirects=True)
    form_values = password_page.form() | {"password": PASSWORD, "again": PASSWORD}
    response = arvid.post(password_page.request.full_path, data=form_values)
    assert response.location == f"/ansokningar/{application.id}"
    assert arvid.get(f"/ansokningar/{application.id}").status_code == 200
    assert count_rows(db_session) == [count + 1 for count in before]
    joined = queries.list_collaborators(db_session, application.id)[-1]
    assert (joined.person.name, joined.part) == ("Arvid Tornberg", WriterPart.COMMENT)
    assert joined.person.self_registered
    assert arvid.get(link).location == f"/ansokningar/{application.id}"
    assert new_client().post(link, data=NEW_LOGIN).status_code == 410


def test_the_chair_accepts_with_her_own_login_and_can_leave(
    db_session, world, fatima, application, collaborators_url, invite, client, new_client, as_user
):
    world.chair.password_hash = password_hash = "her own"
    link = invite(world.chair.email)
    assert world.chair.person.name not in client.get(collaborators_url).words
    for other in (new_client(), client):
        assert other.post(link, data=NEW_LOGIN).status_code == 422
    assert queries.get_collaborator_ids(db_session, application.id) == {fatima.id}
    assert accounts.get_user(db_session, world.chair.id).password_hash == password_hash

    chair = as_user(world.chair)
    assert chair.post(link).status_code == 303
    assert queries.get_collaborator_ids(db_session, application.id) == {fatima.id, world.chair.person_id}
    assert chair.post(f"{collaborators_url}/{fatima.id}/ta-bort").status_code == 404
    assert f"{collaborators_url}/{world.chair.person_id}/ta-bort" in chair.get(collaborators_url).text
    assert chair.post(f"{collaborators_url}/{world.chair.person_id}/ta-bort").status_code == 303
    assert queries.get_collaborator_ids(db_session, application.id) == {fatima.id}


def test_office_and_closed_logins_get_no_invitation_and_inviter_is_not_informed(
    db_session, world, collaborators_url, invite, client, as_user
):
    world.chair.password_hash = "her own"
    world.auditor.closed_at = world.auditor.created_at
    assert [invite(user.email) for user in (world.director, world.auditor)] == [None, None]
    link = invite(world.chair.email)
    assert client.get(collaborators_url).words.count("Väntar på svar") == 3

    people.create_seat(db_session, world.chair.person, Role.ADMINISTRATOR)
    assert "kansli kan inte medverka" in as_user(world.chair).post(link).words


def test_invited_email_address_is_linked_to_existing_person(db_session, invite, new_client):
    lisbet = people.create_person(db_session, "Lisbet Stenvik", email="lisbet@alvby.example")
    link = invite(lisbet.email)
    assert accounts.find_user_by_email(db_session, lisbet.email) is None
    new_client().post(link, data=NEW_LOGIN)
    assert accounts.find_user_by_email(db_session, lisbet.email).person.name == "Lisbet Stenvik"


@pytest.mark.parametrize("ending", ["declined", "withdrawn", "expired", "sender left"])
def test_an_ended_invitation_cannot_be_accepted(
    db_session, fatima, application, collaborators_url, invite, client, new_client, clock, ending
):
    link = invite(ARVID)
    if ending == "declined":
        assert new_client().post(link, data={"do": "decline"}).status_code == 200
        assert "Har tackat nej" in client.get(collaborators_url).words
    elif ending == "withdrawn":
        client.post(*client.get(collaborators_url).tree.xpath('//form[contains(@action, "aterkalla")]/@action'))
    elif ending == "expired":
        clock.move(days=14)
    else:
        add_collaborator(db_session, application, people.create_person(db_session), WriterPart.SUBMIT)
        client.post(f"{collaborators_url}/{fatima.id}/ta-bort")
    assert new_client().post(link, data=NEW_LOGIN).status_code == 410
    assert accounts.find_user_by_email(db_session, ARVID) is None


def test_the_email_holds_nothing_that_a_stranger_typed_and_is_deleted(
    db_session, fatima, application, invite, outbox, clock
):
    fatima.self_registered = True
    fatima.family_name = application.name = "http://reklam.example"
    invite(ARVID, family_name="www.reklam.example")
    (message,) = outbox()
    assert "reklam" not in message.heading + message.body

    clock.move(days=31)
    invitations.delete_old_invitations(db_session)
    assert (outbox(), db_session.scalars(select(ColleagueInvitation)).all()) == ([], [])


def test_the_limits_hold_for_an_application_a_login_and_the_installation(
    db_session, world, fatima, applicant, director, outbox, clock, monkeypatch
):
    def send_until_refused(actor):
        draft = create_application(db_session, applicant=fatima)
        for number in range(40):
            colleague = Colleague("A", "B", f"{number}@utanfor.example")
            try:
                invitations.invite(db_session, actor=actor, application_id=draft.id, colleague=colleague)
            except DomainError as error:
                return number, error.code.removeprefix("invitation.too_many_")
        return None

    results = [send_until_refused(applicant) for _ in range(3)]
    assert results == [(10, "waiting"), (10, "waiting"), (0, "by_login")]
    assert len(outbox()) == 20

    clock.move(days=1)
    monkeypatch.setattr(rules, "MAX_PER_INSTALLATION", 3)
    assert send_until_refused(applicant) == (3, "today")
    assert send_until_refused(director) == (10, "waiting")


def test_an_invitation_is_sent_once_and_withdrawn_only_from_its_application(
    db_session, fatima, applicant, application, invite
):
    invite(ARVID)
    invitation, other = (
        db_session.scalars(select(ColleagueInvitation)).one(),
        create_application(db_session, applicant=fatima),
    )

    with refused(db_session, "invitation.already_waiting"):
        invitations.invite(
            db_session, actor=applicant, application_id=application.id, colleague=Colleague("A", "B", ARVID)
        )
    with pytest.raises(NotFound):
        invitations.withdraw_invitation(
            db_session, actor=applicant, application_id=other.id, invitation_id=invitation.id
        )

    assert invitation.state is rules.InvitationState.WAITING


def test_an_invitation_replaces_neither_a_password_nor_a_part(db_session, world, application, invite, as_user):
    world.chair.password_hash = "her own"
    link = invite(world.chair.email)
    with refused(db_session, "invitation.other_login"):
        invitations.accept_with_new_login(db_session, token=link.rpartition("/")[2], **NEW_LOGIN)
    add_collaborator(db_session, application, world.chair.person, WriterPart.WRITE)

    assert as_user(world.chair).post(link).status_code == 303

    parts = [row.part for row in queries.list_collaborators(db_session, application.id)]
    assert (parts, world.chair.password_hash) == ([WriterPart.SUBMIT, WriterPart.WRITE], "her own")


def test_a_colleague_needs_an_address_whose_login_is_not_closed(db_session, world):
    world.auditor.closed_at = world.auditor.created_at

    for email, code in ((" ", "collaborator_email_missing"), (world.auditor.email, "login_closed")):
        with refused(db_session, f"application.{code}"):
            find_or_create_colleague(db_session, None, Colleague("A", "B", email), self_service=True)


def test_a_link_that_comes_back_in_post_is_replaced(db_session, application, invite, new_client, outbox):
    link = assert_replaced(db_session, new_client(), outbox, invite(ARVID), ARVID)
    assert new_client().post(link, data=NEW_LOGIN).status_code == 303

    quote_in_reply(db_session, link)

    assert new_client().get(link).location == f"/ansokningar/{application.id}"


def test_an_accepted_invitation_is_not_withdrawn_from_an_old_page(db_session, applicant, application, invite):
    invite(ARVID)
    invitation = db_session.scalars(select(ColleagueInvitation)).one()
    invitation.state = rules.InvitationState.ACCEPTED
    db_session.flush()

    invitations.withdraw_invitation(
        db_session, actor=applicant, application_id=application.id, invitation_id=invitation.id
    )

    assert invitation.state is rules.InvitationState.ACCEPTED
