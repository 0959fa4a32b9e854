"""What somebody typed goes from every copy: rows, the log, e-mail, documents and the index.

Each test types a marker into every free-text field on the way to a record, erases the record, and
searches the whole installation. A neighbouring text must stay.
"""

import re
from dataclasses import replace
from datetime import date, time
from pathlib import Path

import pytest
from sqlalchemy import select

import app
from app.association.register.models import Record
from app.finance.budget.domain.consultation import Answer, Stance
from app.finance.budget.services import consultation as consultation_services
from app.funding.agreements import services as agreements
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.states import ApplicationState
from app.funding.applying.services import completions, questions, submissions
from app.funding.payments import queries as payments
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.models import RepaymentClaim
from app.funding.payments.services import adjustments
from app.funding.payments.services import requests as request_services
from app.funding.preparation.domain import Occasion
from app.funding.preparation.queries.summonses import list_points
from app.funding.preparation.services.group_meeting import send_summons, summons_content
from app.funding.preparation.services.group_meeting.meetings import plan_meetings
from app.funding.reports import services as reports
from app.kernel.core.actor import Role
from app.kernel.database import audit_chain
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.mail import outbox as mail
from app.records.erasure import services
from app.records.record_requests import domain as request_domain
from app.records.record_requests import services as requests
from app.records.record_requests.services.answers import answer_request
from tests.factories import board, economy
from tests.factories import reports as report_factories
from tests.factories.applications import create_application
from tests.factories.meetings import PDF
from tests.factories.people import actor_for, create_login, create_person
from tests.integration.records.erasure.conftest import DIAGNOSIS, GROUND, NAME
from tests.support import traces

MARKED = f"Det gäller {NAME}.\n\nHon har {DIAGNOSIS} (sedan 2016?)"


def find_last_record(session):
    session.flush()
    return session.scalars(select(Record).order_by(Record.id.desc())).first()


def erase_and_assert_no_trace(session, actor, *records):
    audit_chain.seal_new_rows(session)
    session.commit()
    assert traces.find_traces(NAME), "the text was never stored"
    for record in records:
        services.erase_record(session, actor=actor, record_id=record.id, ground=GROUND)
    session.commit()
    traces.assert_erased(NAME, DIAGNOSIS)


def test_every_writer_of_a_text_file_has_a_test_here():
    root = Path(app.__file__).parent
    writers = {
        path.relative_to(root).as_posix()
        for path in root.rglob("*.py")
        if re.search(r"\b(store_text_file|store_message)\(", path.read_text())
    }
    assert writers == {
        "association/outgoing/services.py",  # in association/outgoing/test_own_lines.py
        "documents/files/services/versions.py",
        "finance/budget/services/consultation.py",
        "funding/agreements/services.py",
        "funding/applications/services.py",
        "funding/applying/services/completions.py",
        "funding/applying/services/questions.py",
        "funding/payments/services/__init__.py",
        "funding/preparation/services/group_meeting/send_summons.py",
        "records/record_requests/services/answers.py",
    }


def test_the_reason_for_returning_an_agreement_is_erased_everywhere(db_session, world, director):
    application = board.create_decided_application(db_session, world)
    about = {"actor": director, "application_id": application.id}
    agreement = agreements.begin_agreement(db_session, **about)
    terms = replace(read_terms(agreement), our_signatory="Maj Ek")
    agreements.save_agreement(db_session, version=agreement.version_id, terms=terms, **about)
    agreements.offer_agreement(db_session, **about)
    agreements.hand_in_agreement(db_session, filename="avtal.pdf", content=PDF, **about)
    agreements.return_copy(db_session, reason=MARKED, **about)

    erase_and_assert_no_trace(db_session, director, find_last_record(db_session))

    assert agreements.find_returned_copy(db_session, agreement).reason == ""


def test_question_and_completion_texts_are_erased_everywhere(db_session, director, outbox):
    user = create_login(db_session, create_person(db_session, email="asa@sokande.example"))
    application = create_application(db_session, applicant=user.person)
    applicant = {"actor": actor_for(user, (Role.APPLICANT, None)), "application_id": application.id}
    office = applicant | {"actor": director}
    submissions.submit_application(db_session, **applicant)
    due_on = date(2017, 3, 1)
    completions.request_completion(db_session, points=[("budget", "Förklara")], due_on=due_on, **office)
    other = questions.ask_question(db_session, text="Det gäller", **applicant)
    question = questions.ask_question(db_session, text=MARKED, wanted_until=date(2017, 3, 9), **applicant)
    question_record = find_last_record(db_session)
    questions.answer_question(db_session, question_id=question.id, text=f"Hälsa {NAME}", **office)
    answer_record, message = find_last_record(db_session), outbox()[-1]
    completion = completions.submit_completion(db_session, text=f"Svar: {MARKED}", **applicant)
    record = find_last_record(db_session)
    file = {"record_id": record.id, "file_version_id": record.files[1].file_version_id}

    services.erase_file(db_session, actor=director, ground=GROUND, **file)
    erase_and_assert_no_trace(db_session, director, question_record, answer_record)

    assert {question.text, question.answer, completion.answer_text} == {ERASED_TEXT}
    assert (other.text, application.state) == ("Det gäller", ApplicationState.SUBMITTED)
    assert [row for row in outbox() if row.failed_at] == [message]


@pytest.mark.both_databases
def test_payment_return_and_claim_reasons_are_erased_everywhere(db_session, world, director, clock):
    initiative, user = economy.create_financed_initiative(db_session, world)
    clock.stop("2017-04-10T10:00")
    owner = actor_for(user, (Role.APPLICANT, None))
    amounts = RequestContent({economy.STAFF: 1_000_000}, "Löner", "Bankgiro", "670-6600", "Gunvor Hedlund")
    request = request_services.save_request(
        db_session, actor=owner, initiative=initiative, version=0, content_entered=amounts
    )
    records = []
    for note in (f"Stryk {NAME}", MARKED):  # the first is left only in the log and the e-mail
        db_session.flush()
        request_services.submit_request(db_session, actor=owner, row=request, version=request.version_id)
        db_session.flush()
        request_args = {"actor": director, "row": request, "version": request.version_id}
        request_services.return_request(db_session, note=note, **request_args)
        records.append(find_last_record(db_session))

    def enter(note):
        db_session.flush()
        version = payments.get_account_version(db_session, initiative)
        return adjustments.Adjustment(director, initiative, version, note)

    earlier = {"amounts": {economy.RENT: 500_000}, "day": date(2017, 4, 3)}
    payment = adjustments.record_earlier_payment(db_session, enter("Förskott"), **earlier)
    # As a settlement does, with one reason for both.
    adjustments.release_to_frame(db_session, enter(f"Lön till {NAME}"), amounts={economy.RENT: 100_000})
    claim = RepaymentClaim(
        initiative_id=initiative.id,
        ore=100_000,
        giro="",
        note=f"Lön till {NAME}",
        made_on=date(2017, 4, 10),
        due_on=date(2017, 6, 1),
    )
    adjustments.send_claim(db_session, director, initiative, claim, payments.list_line_changes(db_session, initiative))

    erase_and_assert_no_trace(db_session, director, *records, find_last_record(db_session))

    (claimed,) = payments.list_outstanding_claims(db_session, initiative)
    assert (claimed.ore, claimed.note, payment.note) == (100_000, ERASED_TEXT, "Förskott")


def test_consultation_answers_are_erased_everywhere(db_session, office, world, director):
    office.post("/budget/2018")
    form = office.get("/budget/2018/1/andra").form() | {"individual-0": "5 000 000"}
    office.post("/budget/2018/1/andra", data=form)
    emails = {member.id: "kansli@medlem.example" for member in world.members}
    consultation = consultation_services.send_proposal(
        db_session, actor=director, year=2018, due_on=date(2017, 3, 1), message="", emails=emails
    )
    view, other = consultation.views[:2]
    records = []
    for member, text, name in (
        (view, f"Om {NAME}", "Siv"),
        (view, MARKED, f"Petra {NAME}"),
        (other, "Det gäller", "Siv"),
    ):
        answer = Answer(Stance.REMARKS, text, name, date(2017, 2, 15))
        consultation_services.save_answer(db_session, actor=None, view=member, version=member.version_id, answer=answer)
        records.append(find_last_record(db_session))

    erase_and_assert_no_trace(db_session, director, *records[:2])

    assert (view.stance, view.text, other.text) == (Stance.REMARKS, ERASED_TEXT, "Det gäller")


@pytest.mark.both_databases
@pytest.mark.parametrize("erases_first", [True, False])
def test_report_return_and_correction_reasons_are_erased_everywhere(db_session, director, erases_first):
    initiative = report_factories.create_initiative(db_session, director, year=2016)
    report = report_factories.send_report(db_session, director, initiative)
    first = find_last_record(db_session)
    report_args = {"actor": director, "initiative": initiative, "number": report.number}
    reports.return_report(db_session, version=report.version_id, reason=MARKED, **report_args)
    db_session.flush()
    answers = report.answers | {"reason": f"{NAME} är borttagen"}
    reports.save_report(db_session, version=report.version_id, answers=answers, **report_args)
    reports.send_report(db_session, version=report.version_id, **report_args)

    erase_and_assert_no_trace(db_session, director, *[first] * erases_first, find_last_record(db_session))

    assert [version.batch.reason for version in report.versions] == ["", ERASED_TEXT]


@pytest.mark.parametrize("erased", ["the record", "the answer"])
def test_reason_for_emailing_a_personnummer_is_erased(db_session, office, director, erased, outbox):
    requests.receive_request(
        db_session,
        actor=director,
        received_on=date(2017, 2, 15),
        subject="Ett annat ärende",
        uploads=[request_domain.Upload("intyg.txt", b"Om 19121212-1212")],
    )
    record = find_last_record(db_session)
    request = requests.receive_request(db_session, actor=director, received_on=date(2017, 2, 15), subject="Intyget")
    request_args = {"actor": director, "request_id": request.id}
    requests.add_records(db_session, record_ids=[record.id], **request_args)
    answer = request_domain.Answer(
        request_domain.Outcome.GIVEN,
        request_domain.Delivery.EMAIL,
        "fragar@annat.example",
        frozenset({record.id}),
        message=MARKED if erased == "the answer" else "",
    )
    answer_request(db_session, answer=answer, release_reason=f"{NAME} frågar själv", **request_args)
    mail.mark_sent(outbox()[-1])

    erase_and_assert_no_trace(db_session, director, record if erased == "the record" else find_last_record(db_session))


def test_a_groups_summons_and_its_cancellation_are_erased_everywhere(db_session, world, director, clock):
    occasion = Occasion(time(13), time(15), "Rum 2")
    days = [date(2017, 3, 1)]
    (meeting,) = plan_meetings(db_session, actor=director, body_id=world.group.id, days=days, occasion=occasion)
    about = {"actor": director, "meeting": meeting}
    summons_content.add_points(db_session, headings=[f"{NAME} har {DIAGNOSIS}", "Läget", "Lokaler"], **about)
    send_summons.send_summons(db_session, actor=director, meeting_id=meeting.id)
    summons = find_last_record(db_session)
    _, reworded, removed = list_points(db_session, meeting.id)
    summons_content.save_plan(
        db_session, version=meeting.version_id, occasion=occasion, headings={reworded: "Kön"}, **about
    )
    summons_content.remove_point(db_session, row_id=removed.id, **about)
    summons_content.add_points(db_session, headings=["Utbildning"], **about)
    send_summons.cancel_meeting(db_session, actor=director, meeting_id=meeting.id)

    erase_and_assert_no_trace(db_session, director, summons, find_last_record(db_session))

    assert [point.heading for point in list_points(db_session, meeting.id)] == [ERASED_TEXT, "Kön", "Utbildning"]
