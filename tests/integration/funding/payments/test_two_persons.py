"""One person cannot pay alone, whatever she does with logins and seats (rule PAY)."""

import io
from datetime import date
from urllib.parse import unquote

import pytest
from openpyxl import load_workbook
from sqlalchemy import delete

from app.association.accounts import services as accounts
from app.association.accounts.models import Totp
from app.association.accounts.services import PersonFacts, second_factors
from app.association.organisation.models import Seat
from app.association.organisation.queries.seats import list_person_seats
from app.association.organisation.services import association as association_services
from app.association.organisation.services import seats as seat_services
from app.association.reminders.services import send_due_reminders
from app.funding.approvers import queries
from app.funding.approvers.domain import list_confirmers
from app.funding.approvers.services import confirm_approver
from app.funding.payments.domain.requests import RequestContent, RequestState
from app.funding.payments.queries import get_account_version
from app.funding.payments.services import adjustments, requests
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from tests.factories.economy import KR, STAFF
from tests.factories.people import PASSWORD, create_person
from tests.support.effects import refused
from tests.support.oidc_provider import bind, press_eid
from tests.support.second_factor import build_signing_credentials, enrol


@pytest.fixture
def give_login(desk, new_client, sign_in):
    def give(giver, email="privat@annat.example"):
        session, actor = desk.session, desk.actors[giver]
        facts = PersonFacts(given_name="Maja", family_name="Lindell", email=email)
        person = accounts.create_person(session, actor=actor, facts=facts)
        seat = seat_services.SeatValues(person.id, Role.ADMINISTRATOR, date(2017, 1, 1))
        seat_services.add_seat(session, actor=actor, values=seat)
        link = accounts.invite(session, actor=actor, person_id=person.id, email=email)
        token = link.rpartition("/")[2]
        accounts.use_invitation(session, token=token, password=PASSWORD, user_agent="")
        browser = new_client()
        desk.users[browser], desk.actors[browser] = person.user, sign_in(browser, person.user)
        return browser

    return give


def confirm(desk, confirmer, candidate, **typed):
    person_id = desk.users[candidate].person_id
    approver = next(row for row in queries.list_approvers(desk.session) if row.person_id == person_id)
    data = build_signing_credentials(desk.session, desk.users[confirmer], PASSWORD)
    data |= {"checked": "y", "version": approver.last_entry_id, **typed}
    desk.session.commit()
    return confirmer.post(f"/attestanter/{person_id}", data=data).status_code


def send_request_with_new_account(desk, typist):
    request_values = RequestContent({STAFF: 40_000 * KR}, "Löner", "Bankgiro", "5050-1055", "Gunvor Hedlund")
    actor, uploads = desk.actors[typist], [("Faktura.csv", b"a;b")]
    row = requests.save_request(
        desk.session, actor=actor, initiative=desk.found, version=0, content_entered=request_values, uploads=uploads
    )
    desk.does(requests.submit_request, typist, row)


def test_a_new_login_approves_only_after_a_third_person_has_confirmed_it(desk, give_login, outbox):
    desk.checked()
    before = len(outbox())
    double = give_login(desk.clerk)
    world = desk.world
    warned = {mail.recipient for mail in outbox()[before:] if "bekräfta" in mail.heading}
    approvers = (world.director, world.administrator, world.chair, world.vice_chair)
    assert warned == {user.email for user in approvers}

    assert desk.step(double, "approve").status_code == 422
    assert [confirm(desk, browser, double) for browser in (desk.clerk, double)] == [403, 403]
    assert confirm(desk, desk.chair, double, code="000000") == 422
    assert confirm(desk, desk.chair, double, version=1) == 422
    assert desk.row.state is RequestState.CHECKED

    assert confirm(desk, desk.chair, double) == 303
    desk.step(double, "approve")
    assert desk.row.approved_by_id == desk.users[double].person_id


def test_a_login_to_confirm_is_a_task_for_those_who_can_confirm_it(desk, give_login):
    desk.approved()
    colleague = give_login(desk.clerk)
    desk.session.commit()

    def has_task(browser):
        return "Bekräfta Maja Lindell som attestant" in browser.get("/oversikt").words

    assert [has_task(browser) for browser in (desk.chair, desk.clerk, colleague)] == [True, False, False]
    assert confirm(desk, desk.chair, colleague) == 303
    assert not has_task(desk.chair)


def test_a_chain_of_new_logins_is_confirmed_by_the_presidium_only(desk, give_login):
    second = give_login(give_login(desk.clerk), "tva@annat.example")
    assert [confirm(desk, browser, second) for browser in (desk.clerk, desk.chair)] == [403, 303]


def test_a_later_confirmation_does_not_vouch_for_what_the_login_did_before(desk, give_login):
    first = give_login(desk.clerk)
    second = give_login(first, "tva@annat.example")
    assert confirm(desk, desk.chair, first) == 303
    assert [confirm(desk, browser, second) for browser in (desk.clerk, desk.chair)] == [403, 303]


def test_a_kept_password_link_ends_with_the_confirmation(desk, give_login):
    colleague = give_login(desk.director)
    user, clerk = desk.users[colleague], desk.actors[desk.clerk]
    link = accounts.invite(desk.session, actor=clerk, person_id=user.person_id, email=user.email)
    assert confirm(desk, desk.chair, colleague) == 303
    with pytest.raises(DomainError):
        accounts.use_invitation(desk.session, token=link.rpartition("/")[2], password=PASSWORD, user_agent="")


def test_inviter_of_owner_cannot_confirm_new_account(desk):
    user, clerk = desk.users[desk.owner], desk.actors[desk.clerk]
    accounts.invite(desk.session, actor=clerk, person_id=user.person_id, email=user.email)
    send_request_with_new_account(desk, desk.owner)
    desk.step(desk.clerk, "check", confirmed="y")
    assert (desk.row.state, desk.row.account_confirmed_by_id) == (RequestState.CHECKED, None)


def test_a_login_cannot_shed_its_giver_by_changing_seats(desk, give_login):
    double = give_login(desk.clerk)
    actor = desk.actors[double]
    (given_seat,) = list_person_seats(desk.session, actor.person_id)
    own_seat = seat_services.SeatValues(actor.person_id, Role.DIRECTOR, date(2017, 1, 1))
    seat_services.add_seat(desk.session, actor=actor, values=own_seat)
    desk.session.delete(desk.session.get_one(Seat, given_seat.id))
    possible_users = queries.find_unconfirmed(desk.session)[actor.person_id]
    assert possible_users == {actor.person_id, desk.world.administrator.person_id}


def test_a_new_login_does_not_check_for_its_giver_to_approve(desk, give_login):
    send_request_with_new_account(desk, desk.owner)
    assert desk.step(give_login(desk.clerk), "check", confirmed="y").status_code == 422
    assert desk.row.state is RequestState.SENT


def test_login_reset_by_colleague_needs_new_confirmation(desk, give_login):
    desk.checked()
    colleague = give_login(desk.director)
    confirm(desk, desk.clerk, colleague)
    person_id = desk.users[colleague].person_id
    enrol(desk.session, desk.users[colleague])
    second_factors.reset_second_factor(desk.session, actor=desk.actors[desk.clerk], person_id=person_id)
    assert queries.find_unconfirmed(desk.session) == {person_id: {desk.world.administrator.person_id}}


def test_the_first_approver_confirms_one_whom_she_invited_and_never_again(desk, give_login, app):
    for user in (desk.world.administrator, desk.world.chair, desk.world.vice_chair):
        user.password_hash = None
    first, second = give_login(desk.director), give_login(desk.director, "tva@annat.example")
    assert confirm(desk, desk.director, first) == 303
    accounts.close_user(desk.session, actor=desk.actors[desk.director], person_id=desk.users[first].person_id)
    assert confirm(desk, desk.director, second) == 403

    result = app.test_cli_runner().invoke(args=["approvers", "confirm", "tva@annat.example"])
    assert result.exit_code == 0
    assert queries.find_unconfirmed(desk.session) == {}


@pytest.mark.parametrize("through_double", [False, True])
def test_person_who_typed_new_account_cannot_confirm_it(desk, give_login, through_double):
    send_request_with_new_account(desk, give_login(desk.clerk) if through_double else desk.clerk)
    desk.step(desk.clerk, "check", confirmed="y")
    assert (desk.row.state, desk.row.account_confirmed_by_id) == (RequestState.CHECKED, None)
    assert desk.step(desk.director, "approve").status_code == 422

    desk.step(desk.director, "approve", confirmed="y")
    desk.make_list()
    workbook = load_workbook(io.BytesIO(desk.clerk.get("/utbetalningar/listor/1/lista.xlsx").data))
    heads, row = list(workbook.active.values)[:2]
    assert row[heads.index("Anmärkning")] == "Nytt konto, avstämt av Maj Lindell"


def test_approval_takes_a_second_factor_and_leads_to_adding_one(desk):
    row = desk.checked()
    desk.session.execute(delete(Totp))
    actions = {form.get("action", "") for form in desk.director.get(row.place).tree.iter("form")}
    assert any(unquote(action).endswith(f"next={row.place}") for action in actions)
    typed = {"do": "approve", "approve-version": row.version_id, "approve-password": PASSWORD}
    assert desk.director.post(row.place, data=typed).status_code == 422
    for wrong in ({"code": ""}, {"code": "000000"}, {"password": "fel lösenord"}):
        assert desk.step(desk.director, "approve", **wrong).status_code == 422
    assert desk.row.state is RequestState.CHECKED


def test_association_founder_is_first_approver(db_session):
    association_services.set_up(
        db_session,
        facts=association_services.AssociationFacts("Förbundet", "222000-1933", "Älvby"),
        members=[],
        board_name="Styrelsen",
        director=PersonFacts("Ebba", "Ek", "ebba@example.org"),
        password=PASSWORD,
    )
    assert [row.is_established for row in queries.list_approvers(db_session)] == [True]


def test_possible_confirmers_are_reminded_weekly(desk, give_login, outbox, clock):
    desk.approved()
    person_id, world = desk.users[give_login(desk.clerk)].person_id, desk.world
    confirmers = {user.email for user in (world.director, world.chair, world.vice_chair)}

    def list_asked(start):
        return [m.recipient for m in outbox()[start:] if f"/attestanter/{person_id}" in m.body]

    assert sorted(list_asked(0)) == sorted(confirmers)
    for days, expected in ((6, set()), (2, confirmers), (1, set())):
        start = len(outbox())
        clock.move(days=days)
        send_due_reminders(desk.session)
        assert sorted(list_asked(start)) == sorted(expected)


def test_a_login_from_before_the_first_request_is_brought_up_when_that_comes(desk, give_login, outbox, clock):
    person_id = desk.users[give_login(desk.clerk)].person_id

    def count_asked():
        send_due_reminders(desk.session)
        return sum(f"/attestanter/{person_id}" in message.body for message in outbox())

    desk.on("2017-04-19")
    assert count_asked() == 0
    desk.checked()
    assert count_asked() == 3


def test_an_approvers_new_name_is_announced_to_all_approvers(desk, outbox):
    desk.approved()
    db_session, world, clerk = desk.session, desk.world, desk.actors[desk.clerk]

    def edit(person, **changes):
        start, facts = len(outbox()), db.from_row(PersonFacts, person, **changes)
        at = {"person_id": person.id, "version": person.version_id}
        accounts.edit_person(db_session, actor=clerk, facts=facts, **at)
        return outbox()[start:]

    chair, old_name = world.chair.person, world.chair.person.name
    assert list(edit(chair, telephone="070-174 06 05")) == []
    assert list(edit(create_person(db_session, "Rut Ek"), family_name="Al")) == []
    mails = edit(chair, family_name="Rosvall")

    approvers = (world.director, world.administrator, world.chair, world.vice_chair)
    assert {mail.recipient for mail in mails} == {user.email for user in approvers}
    assert all(old_name in mail.body and chair.name in mail.body for mail in mails)


@pytest.mark.oidc
def test_an_approver_is_confirmed_and_approves_with_eid(desk, give_login, provider):
    desk.checked()
    colleague = give_login(desk.clerk)
    user = desk.users[colleague]
    bind(desk.session, desk.users[desk.chair], "chair")
    bind(desk.session, user, "colleague")
    user.password_hash = None
    path = f"/attestanter/{user.person_id}"
    provider.visit(desk.chair, path, press_eid(desk.chair.get(path)) | {"checked": "y"}, sub="chair")

    provider.visit(colleague, desk.row.place, colleague.get(desk.row.place).form(), sub="colleague")

    assert desk.row.approved_by_id == user.person_id


def test_a_new_login_and_its_giver_cannot_void_a_payment_together(desk, give_login):
    double = give_login(desk.clerk)

    def adjust(service, browser, **values):
        version = get_account_version(desk.session, desk.found)
        return service(desk.session, adjustments.Adjustment(desk.actors[browser], desk.found, version, "Fel"), **values)

    payment = adjust(adjustments.record_earlier_payment, desk.clerk, amounts={STAFF: KR}, day=date(2017, 4, 3))
    for asker, voider, code in (
        (desk.clerk, double, "approvers.unconfirmed"),
        (double, desk.clerk, "payment.same_striker"),
    ):
        adjust(adjustments.request_voiding, asker, row=payment)
        with refused(desk.session, code):
            adjust(adjustments.void_entry, voider, row=payment)


def test_only_a_waiting_login_is_confirmed_and_never_by_its_giver(desk, give_login):
    session, waiting_id = desk.session, desk.users[give_login(desk.clerk)].person_id
    approvers = {row.person_id: row for row in queries.list_approvers(session)}
    chair = approvers[desk.world.chair.person_id]

    for candidate, code in ((approvers[waiting_id], "not_confirmer"), (chair, "not_waiting")):
        with refused(session, f"approvers.{code}"):
            confirm_approver(
                session,
                actor=desk.actors[desk.clerk],
                person_id=candidate.person_id,
                last_entry_id=candidate.last_entry_id,
            )

    assert list(queries.find_unconfirmed(session)) == [waiting_id]
    assert list_confirmers(chair, approvers.values(), (), date(2017, 4, 3)) == []
