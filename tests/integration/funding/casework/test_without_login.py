"""No e-mail sends an applicant to a login that she does not have."""

import re
from dataclasses import replace
from datetime import date, timedelta

import pytest
from sqlalchemy import select

from app.association.accounts.models import EntryLink
from app.association.register import queries as register
from app.association.reminders import services as reminders
from app.config import ROOT
from app.funding.agreements import services as agreements
from app.funding.agreements.domain.states import SignedBy
from app.funding.agreements.queries import drafts
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.queries import list_submissions
from app.funding.applying.services import completions, submissions
from app.funding.casework.queries.workspace import list_messages
from app.funding.initiatives.queries import find_initiative_for_application
from app.funding.payments import queries as payments
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.services import requests
from app.funding.rulings.services import letters
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from tests.factories import board, cycle
from tests.factories.applications import create_application
from tests.factories.economy import KR, PDF
from tests.factories.people import create_login, create_person, create_world
from tests.integration.funding.applications.handling import DUE, POINTS

ADDRESS = "fatima@medlefors.example"


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


def remind(session):
    """Send every reminder that the applicant can get now, and return what they are about."""
    awaited = [state.awaited for state in reminders.list_awaited_states(session)]
    hers = [row for row in awaited if ADDRESS in row.build_email(kernel_clock.today()).names_by_address]
    return [row.thing for row in hers if reminders.send_reminder(session, None, row)]


def ask_for_completion(session, world, application):
    completions.request_completion(
        session, actor=cycle.office(world), application_id=application.id, points=POINTS, due_on=DUE
    )


def grant_and_offer(session, world, application):
    about = {"actor": cycle.office(world), "application_id": application.id}
    board.choose_to_pay_in_advance(session)
    board.create_decided_application(session, world, application=application)
    letters.send_letter(session, **about)
    terms = drafts.build_default_terms(session, application)
    agreements.save_agreement(session, **about, version=0, terms=replace(terms, owner_signatory="Gun Ek"))
    return agreements.offer_agreement(session, **about)


def mark_confidential(session, application):
    case = register.get_case(session, application.case_id)
    case.confidentiality_provision, case.confidentiality_authority = "28 kap. 1 § OSL", "Förbundschefen"
    case.confidentiality_marked_on = date(2017, 2, 15)
    session.flush()


def request_and_pay(session, world, initiative):
    clerk, director = world.actor(world.administrator, Role.ADMINISTRATOR), world.actor(world.director, Role.DIRECTOR)
    line = payments.get_account(session, initiative).lines[0].key
    giro = payments.load_payee(session, initiative).giros[0].split()
    content = RequestContent({line: 1000 * KR}, purpose="Löner", giro_kind=giro[0], giro=giro[1], signatory="Gun Ek")
    request = requests.save_request(
        session,
        actor=clerk,
        initiative=initiative,
        version=0,
        content_entered=content,
        uploads=[("rekvisition.pdf", PDF)],
    )
    for step, actor, values in (
        (requests.submit_request, clerk, {}),
        (requests.mark_request_checked, clerk, {}),
        (requests.approve_request, director, {}),
        (requests.mark_paid, clerk, {"day": kernel_clock.today()}),
    ):
        session.flush()
        step(session, actor=actor, row=request, version=request.version_id, **values)


@pytest.mark.parametrize("known_as", ["nobody", "a person without a login", "the user of another application"])
def test_a_named_contact_gets_no_link_from_the_receipt_to_the_reports(db_session, world, clock, outbox, known_as):
    if known_as != "nobody":
        person = create_person(db_session, "Fatima Hadad", email=ADDRESS)
        if known_as == "the user of another application":
            create_login(db_session, person)
    application = create_application(db_session, state=ApplicationState.SUBMITTED, on_paper=True)
    about = {"actor": cycle.office(world), "application_id": application.id}

    submissions.email_receipt(db_session, application, list_submissions(db_session, application.id)[0])
    ask_for_completion(db_session, world, application)
    assert remind(db_session) == ["kompletteringen"]
    completions.withdraw_request(db_session, **about, number=1)
    application.state = ApplicationState.READY_FOR_BOARD
    agreement = grant_and_offer(db_session, world, application)
    assert remind(db_session) == ["att underteckna överenskommelsen"]
    assert [file["sha256"] for file in outbox()[-1].attachments] == [agreement.file_version.sha256]
    clock.stop("2017-03-10T12:00")
    signed = {"signed_on": kernel_clock.today(), "signed_by": SignedBy.ON_PAPER, "filename": "sida.pdf", "content": PDF}
    agreements.sign_agreement(db_session, **about, **signed)
    initiative = find_initiative_for_application(db_session, application.id)
    agreements.welcome_owner(db_session, **about, build_login_link=str, initiative_url="http://localhost/insatser/1")
    clock.stop(f"{initiative.starts_on + timedelta(days=30)}T12:00")
    request_and_pay(db_session, world, initiative)
    clock.move(days=400)
    assert len(remind(db_session)) == 1

    hers = [mail for mail in outbox() if mail.recipient == ADDRESS]
    assert len(hers) == 11
    assert [mail.heading for mail in hers if re.search(r"https?://|här:|[Ll]ogga in", mail.body)] == []
    assert [row.email for row in db_session.scalars(select(EntryLink)) if row.email == ADDRESS] == []


def test_a_confidential_agreement_is_neither_attached_nor_linked(db_session, world, outbox):
    application = board.create_ready_application(db_session, world, on_paper=True)
    grant_and_offer(db_session, world, application)
    mark_confidential(db_session, application)

    assert remind(db_session) == ["att underteckna överenskommelsen"]

    mail = outbox()[-1]
    assert (mail.attachments, re.findall(r"https?://|bifogad|Vägen vidare", mail.body)) == ([], [])


@pytest.mark.parametrize("is_confidential", [False, True])
def test_a_collaborator_gets_a_link_that_her_colleagues_cannot_read(db_session, world, outbox, client, is_confidential):
    person = create_person(db_session, "Fatima Hadad", email=ADDRESS)
    application = create_application(db_session, applicant=person, state=ApplicationState.SUBMITTED)
    if is_confidential:
        mark_confidential(db_session, application)

    ask_for_completion(db_session, world, application)

    (token,) = re.findall(r"/svara/konto/(\S+)", outbox()[-1].body)
    assert "/ansokningar/" not in outbox()[-1].body
    assert client.get(f"/svara/konto/{token}").status_code == 200
    assert [token in message.body for message in list_messages(db_session, application)] == [False]


def test_the_reminder_to_sign_waits_while_the_office_has_the_signed_copy(db_session, world):
    application = board.create_ready_application(db_session, world, on_paper=True)
    about = {"actor": cycle.office(world), "application_id": application.id}
    grant_and_offer(db_session, world, application)

    agreements.hand_in_agreement(db_session, **about, filename="sida.pdf", content=PDF)

    assert remind(db_session) == []
    agreements.return_copy(db_session, **about, reason="En sida saknas.")
    assert remind(db_session) == ["att underteckna överenskommelsen"]


def test_every_link_in_an_email_to_applicants_is_printed_by_login_link():
    not_to_applicants = {"approval_request.txt", "void_request.txt"}
    needs_no_login = {"colleague_invitation.txt"}
    packages = ("agreements", "applications", "applying", "casework", "payments", "reports", "rulings")
    paths = [path for name in packages for path in (ROOT / "templates/funding" / name / "email").glob("*.txt")]
    bare_link = re.compile(r"\{\{ (?:url\(|[\w.]*(?:link|url) \}\})")

    assert {path.name for path in paths if bare_link.search(path.read_text())} == not_to_applicants | needs_no_login
