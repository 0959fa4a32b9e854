"""The pages and tasks for dispatching extracts."""

import pytest
from sqlalchemy import select

from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.decisions.extracts import queries
from app.decisions.extracts.models import Dispatch
from app.documents.files import services as files
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.todo import tasks
from tests.factories import cycle
from tests.factories.cycle import sign_all
from tests.integration.decisions.after_meeting.page import fill_press, map_rows, press
from tests.integration.decisions.extracts.conftest import freeze_with_recipients

DAY = "/sammantraden/2016-11-18"
PAGE = f"{DAY}/efter"
EXTRACTS = f"{DAY}/expediering"
SEND = f"{EXTRACTS}/skicka?p=5"
TASK_TEXT = "Expediera beslut från den 18 november 2016"


def fill_form(page, **changed):
    """Return the form as the page suggests it, with some rows changed: way_0="letter"."""
    form = page.form()
    for name, value in changed.items():
        field, _, row = name.partition("_")
        form[f"recipients-{row}-{field}"] = value
    return form


def list_extracts(page, section):
    return [words for key, words in map_rows(page, section).items() if key.startswith("extract")]


def test_the_press_sends_to_known_addresses_and_leaves_the_rest(decided, world, as_user, outbox):
    after = press(as_user(world.director), PAGE, only="extract")

    assert [message.recipient for message in outbox()] == ["asa.oberg@norrsele.example"]
    assert len(list_extracts(after, "utfort")) == 2
    assert ["Adress saknas" in words for words in list_extracts(after, "aterstar")] == [True, True]


def test_the_press_does_not_email_a_secret_paragraph(db_session, decided, world, as_user, outbox):
    office = as_user(world.director)
    form = fill_press(office.get(PAGE), only="extract")
    case_id = queries.map_paragraphs_by_number(db_session, decided.id)[5].case_id
    mark = Confidentiality("26 kap. 1 § OSL", "Förbundet", kernel_clock.today())
    register_marks.mark_case(db_session, actor=cycle.office(world), case_id=case_id, mark=mark)

    after = office.post(f"{PAGE}/utfor", data=form, follow_redirects=True)

    assert outbox() == []
    assert "behöver prövas" in list_extracts(after, "aterstar")[0]


def test_the_office_sends_what_the_register_suggests(db_session, decided, world, as_user, outbox):
    office = as_user(world.director)
    page = office.get(SEND)
    assert page.value("recipients-0-address") == "asa.oberg@norrsele.example"
    assert page.value("recipients-1-address") == ""
    assert page.value("recipients-2-address") == "Utdraget finns i ärendets akt."

    sent = office.post(SEND, data=fill_form(page, way_1="letter", address_1="Storgatan 2"))
    after = office.get(PAGE)

    assert sent.location.endswith(PAGE)
    assert "Utdraget skickas med e-post till en adress. Ett brev väntar" in after.words
    assert "Skickas strax" in after.words
    assert "Brev att skriva ut och posta" in after.words
    assert "Behövs inte: Utdraget finns i ärendets akt." in after.words
    assert len(outbox()) == 1
    dispatch = db_session.scalars(select(Dispatch).order_by(Dispatch.id)).first()
    file = office.get(f"{EXTRACTS}/{dispatch.id}/utdrag.docx")
    assert file.data == files.read_content(dispatch.extract.file_version)
    again = office.get(SEND)
    assert again.location.endswith(PAGE)
    assert "har redan fått sitt utdrag" in office.get(PAGE).words


def test_invalid_recipients_show_field_errors_and_keep_the_input(decided, world, as_user, outbox):
    office = as_user(world.director)
    page = office.get(SEND)

    response = office.post(SEND, data=fill_form(page, address_0="åsa", way_2="not_needed", address_2=""))

    assert response.status_code == 422
    assert "Skriv e-postadressen med @ och punkt" in response.words
    assert "Skriv e-postadressen till Vilma vuxenutbildning" in response.words
    assert "Skriv varför Akten inte behöver något utdrag." in response.words
    assert response.value("recipients-0-address") == "åsa"
    assert outbox() == []


def test_letter_is_marked_posted_and_resending_an_email_needs_confirmation(db_session, decided, world, as_user, outbox):
    office = as_user(world.director)
    page = office.get(SEND)
    office.post(SEND, data=fill_form(page, way_1="letter"))
    mail, letter = db_session.scalars(select(Dispatch).order_by(Dispatch.id))
    posted_url = f"{EXTRACTS}/{letter.id}/postat"
    future_response = office.post(posted_url, data={"posted_on": "2031-01-01"})
    assert (future_response.status_code, "Datumet ligger i framtiden." in future_response.words) == (422, True)
    office.post(posted_url, data=office.get(posted_url).form())
    assert "Postat 21 november 2016" in office.get(PAGE).words
    assert office.get(posted_url).status_code == 404

    resend_url = f"{EXTRACTS}/{mail.id}/igen"
    assert "har inte gått fram" in office.get(resend_url).words
    (queued,) = outbox()
    queued.sent_at = kernel_clock.now()
    db_session.flush()
    confirmation_page = office.get(resend_url)
    assert (
        "Skicka det en gång till bara om adressen var fel, en bilaga saknades eller mottagaren har bett om det."
        in confirmation_page.words
    )
    office.post(resend_url, data=confirmation_page.form())
    assert len(outbox()) == 2
    assert office.get(f"{EXTRACTS}/{letter.id}/igen").status_code == 404


def test_failed_email_shows_the_server_reply_and_can_be_reopened(db_session, decided, world, as_user, outbox):
    office = as_user(world.director)
    office.post(SEND, data=fill_form(office.get(SEND), way_1="letter"))
    (queued,) = outbox()
    queued.failed_at, queued.last_error = kernel_clock.now(), "550 okänd mottagare"
    db_session.flush()

    page = office.get(PAGE)
    assert "Kom inte fram. 550 okänd mottagare" in page.words
    row = next(recipient for recipient in queries.list_recipients(db_session, decided.id) if recipient.position == 0)
    opened = office.post(f"{EXTRACTS}/mottagare/{row.id}/oppna")

    assert opened.location.endswith(SEND)
    assert "Norrsele kommun" in office.get(SEND).words


def test_several_paragraphs_are_chosen_together(decided, world, as_user):
    office = as_user(world.director)

    page = office.get(f"{EXTRACTS}/skicka?p=5&p=6&p=x")

    assert page.heading == "Expediera § 5, § 6"
    assert "Mottagare av § 5, § 6" in page.words
    assert office.get(f"{EXTRACTS}/skicka").location.endswith(PAGE)
    assert "Välj minst en paragraf" in office.get(PAGE).words


def test_rule_o5_the_page_is_not_there_before_the_attestation(db_session, world, as_user):
    meeting, version = freeze_with_recipients(db_session, world, {5: "Akten"})
    office = as_user(world.director)
    assert office.get(SEND).status_code == office.post(f"{PAGE}/utfor").status_code == 404
    assert list_extracts(office.get(PAGE), "klart-att-skicka") == []
    sign_all(db_session, world, meeting, version)

    assert len(list_extracts(office.get(PAGE), "klart-att-skicka")) == 1


def test_the_auditor_reads_and_only_the_office_sends(decided, world, as_user):
    auditor, member = as_user(world.auditor), as_user(world.board_users[3])

    assert len(list_extracts(auditor.get(PAGE), "aterstar")) == 4
    assert "/skicka" not in auditor.get(PAGE).text
    for path in (SEND, f"{EXTRACTS}/1/igen", f"{EXTRACTS}/1/postat"):
        assert auditor.get(path).status_code == 403
    assert auditor.post(f"{EXTRACTS}/mottagare/1/oppna").status_code == 403
    assert member.get(SEND).status_code == 403
    assert list_extracts(member.get(PAGE), "aterstar") == []


def list_dispatch_tasks(app, session, world):
    session.flush()
    with app.test_request_context():
        actor = world.actor(world.director, Role.DIRECTOR)
        all_tasks = [task for answer in tasks(session, actor, kernel_clock.today()) for task in answer]
    return [(task.text, task.href) for task in all_tasks if task.text.startswith("Expediera")]


def test_dispatch_task_remains_until_every_recipient_is_handled(app, db_session, decided, world, as_user):
    office = as_user(world.director)
    assert list_dispatch_tasks(app, db_session, world) == [(TASK_TEXT, PAGE)]
    assert "4 mottagare väntar på protokollsutdrag" in office.get(DAY).words

    office.post(SEND, data=fill_form(office.get(SEND), way_1="letter"))
    other = f"{EXTRACTS}/skicka?p=6"
    office.post(other, data=fill_form(office.get(other), way_0="not_needed", address_0="Har fått det."))
    assert list_dispatch_tasks(app, db_session, world) == [(TASK_TEXT, PAGE)]
    letter = db_session.scalars(select(Dispatch).where(Dispatch.way == "letter")).one()
    office.post(f"{EXTRACTS}/{letter.id}/postat", data={"posted_on": "2016-11-21"})

    assert list_dispatch_tasks(app, db_session, world) == []
    assert len(list_extracts(office.get(PAGE), "utfort")) == 4
    assert "väntar på protokollsutdrag" not in office.get(DAY).words


def test_the_case_shows_what_was_sent_about_it(db_session, decided, world, as_user):
    office = as_user(world.director)
    office.post(SEND, data=fill_form(office.get(SEND), way_1="letter"))
    case_id = queries.map_paragraphs_by_number(db_session, decided.id)[5].case_id

    words = office.get(f"/diarium/{case_id}").words

    assert "Norrsele kommun, § 5" in words
    assert "Brev att posta" in words


@pytest.mark.parametrize(("path", "most"), [(PAGE, 44), (SEND, 19)])
def test_pages_stay_within_their_query_budget(decided, world, as_user, counting, path, most):
    office = as_user(world.director)
    office.get(path)

    with counting() as statements:
        office.get(path)

    selects = [statement for statement in statements if statement.startswith("SELECT")]
    assert len(selects) <= most, "\n\n".join(selects)
