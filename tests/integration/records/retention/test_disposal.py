"""Retention terms, what is due, and that disposal needs a person and a ground."""

from datetime import date
from io import BytesIO

import docx
import pytest
from sqlalchemy import select, update

from app.association.bounces import services as bounces
from app.association.register import queries as register_queries
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.devtools.bench.saving import list_statements
from app.documents.files import services as files
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.funding.applying.services import drafts
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.services import requests as request_services
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_chain
from app.kernel.database.erasure_log import ERASED_TEXT, Erasure
from app.kernel.jobs import worker
from app.kernel.mail import outbox as mail
from app.meetings.agenda.services.items import agenda
from app.records.record_requests import services as requests
from app.records.record_requests.domain import Answer, Delivery, Outcome
from app.records.record_requests.services.answers import answer_request
from app.records.retention import queries, services
from app.records.retention.domain.kinds import KINDS, Disposable
from app.records.retention.domain.terms import Term, describe_plan_line
from app.records.retention.queries import due
from app.records.retention.services import disposal
from tests.factories import economy, meetings
from tests.factories.applications import create_application, full_answers
from tests.factories.people import PASSWORD, actor_for
from tests.support import traces
from tests.support.oidc_provider import bind
from tests.support.second_factor import build_signing_credentials

PATH = "/diarium/gallringsplan"
TERM = Term(2, "Styrelsen, § 12", date(2017, 1, 20))
NAME = "Påhittsdotter"


@pytest.fixture
def add_letter(db_session, director):
    """Register a letter with a file in a case of its own, closed unless told otherwise."""

    def add(content="Brev", *, kind="handling", is_closed=True):
        case = register_cases.open_case(db_session, actor=director, heading="Fråga")
        names = {"title": content, "filename": "brev.txt", "media_type": "text/plain"}
        file = files.store(db_session, actor=director, kind=kind, content=content.encode(), **names)
        record = register_records.register_record(
            db_session, actor=director, case_id=case.id, content=content, file_version_ids=[file.id]
        )
        if is_closed:
            register_cases.close_case(db_session, actor=director, case_id=case.id)
        db_session.flush()
        return record

    return add


@pytest.fixture
def dispose_all(db_session, world, director, clock):
    """Enter a term, wait it out, and confirm all that is due; return the ids."""

    def dispose(key, term=TERM):
        services.set_term(db_session, actor=director, key=key, term=term)
        audit_chain.seal_new_rows(db_session)
        clock.stop(f"{2017 + term.years}-12-31T23:30")
        assert due.list_due_items(db_session, key, term) == []
        clock.stop(f"{2018 + term.years}-01-01T00:30")
        ids = [item.id for item in due.list_due_items(db_session, key, term)]
        credentials = build_signing_credentials(db_session, world.director, PASSWORD)
        disposal.dispose_items(db_session, actor=director, key=key, item_ids=ids, credentials=credentials)
        db_session.commit()
        assert due.list_due_items(db_session, key, term) == []
        db_session.commit()
        return ids

    return dispose


def test_rule_o7_nothing_is_erased_without_a_term_and_a_confirmation(
    office, db_session, world, director, sign_in, clock, add_letter, outbox
):
    letter, spared = add_letter(f"Brev från {NAME}"), add_letter()
    ongoing = add_letter(is_closed=False)
    page = f"{PATH}/ovriga-arenden/gallra"
    with pytest.raises(DomainError, match="no_term"):
        disposal.dispose_items(db_session, actor=director, key=Disposable.OTHER_CASES, item_ids=[1], credentials={})
    term = {"years": "1", "decision": TERM.decision, "decided_on": "2017-01-20"}
    office.post(f"{PATH}/ovriga-arenden/frist", data=term)
    clock.stop("2019-02-15T12:00")
    for task in worker.periodic_tasks:
        task(db_session)
    assert db_session.scalars(select(Erasure)).all() == []

    sign_in(office, world.director)
    credentials = build_signing_credentials(db_session, world.director, PASSWORD)
    assert "item_ids" not in office.get(page).form()  # nothing is ticked for the person
    for fault in ({"item_ids": []}, {"item_ids": ongoing.id}, {"code": "000000"}):
        form = credentials | {"item_ids": letter.id} | fault
        assert office.post(page, data=form).status_code == 422
    assert office.post(page, data=credentials | {"item_ids": letter.id}).status_code == 303

    (act,) = db_session.scalars(select(Erasure))
    assert (act.erased_by, act.ground, act.subject) == (director.name, "plan", "handling 2017/0001-1")
    assert act.reference == "Handlingar i övriga ärenden, 1 år (Styrelsen, § 12, 2017-01-20)"
    assert (spared.erased_at, outbox()[-1].recipient) == (None, world.chair.person.email)
    db_session.commit()
    traces.assert_erased(NAME)


@pytest.mark.parametrize(
    ("kind", "fault"),
    [
        ("rekvisitioner", {"years": "6"}),
        ("e-post", {"years": "0"}),
        ("e-post", {"decision": ""}),
        ("e-post", {"decided_on": "2017-02-16"}),
    ],
)
def test_a_term_needs_its_decision_and_keeps_the_books_seven_years(office, db_session, kind, fault):
    form = {"years": "7", "decision": TERM.decision, "decided_on": "2017-01-20"}

    assert office.post(f"{PATH}/{kind}/frist", data=form | fault).status_code == 422
    assert queries.get_terms(db_session) == {}


def test_the_review_is_a_task_once_a_year(office, db_session, director):
    services.finish_review(db_session, actor=director)
    assert [queries.is_review_due(db_session, year) for year in (2017, 2018)] == [False, False]
    services.set_term(db_session, actor=director, key=Disposable.EMAILS, term=TERM)
    assert PATH in office.get("/oversikt").text

    office.post(PATH, data=office.get(PATH).form())

    assert [queries.is_review_due(db_session, year) for year in (2017, 2018)] == [False, True]
    office.post(f"{PATH}/e-post/frist", data={"do": "remove"})
    assert (queries.get_terms(db_session), queries.is_review_due(db_session, 2018)) == ({}, False)


@pytest.mark.parametrize("is_due", [False, True])
def test_the_worker_ends_the_review_only_if_nothing_is_due(db_session, world, director, clock, is_due):
    meetings.send_summons(db_session, world, meetings.create_seed_meeting(db_session, world))
    db_session.execute(update(mail.OutboxMessage).values(sent_at=kernel_clock.now()))
    year = 2020 if is_due else 2019
    clock.stop(f"{year}-03-01T09:00")
    services.set_term(db_session, actor=director, key=Disposable.EMAILS, term=TERM)

    services.finish_empty_review(db_session)

    assert queries.is_review_due(db_session, year) is is_due


def test_one_table_gives_the_documents_and_the_privacy_notice(office, db_session, director):
    term = TERM._replace(years=13)
    services.set_term(db_session, actor=director, key=Disposable.EMAILS, term=term)
    texts = {"notice": office.get("/personuppgifter").words}
    for name in ("dokumenthanteringsplan", "beskrivning", "behandlingar"):
        document = docx.Document(BytesIO(office.get(f"{PATH}/{name}.docx").data))
        texts[name] = " ".join(document.element.xpath("//w:t/text()"))

    for name, text in texts.items():
        words = " ".join(text.split())
        assert [kind.name for kind in KINDS if kind.name not in words] == []
        assert "Gallras 13 år" in words
        assert ("Gallras 2 år" in words) == (name == "dokumenthanteringsplan")  # a proposal


def test_the_plan_runs_no_more_statements_in_a_year_when_records_are_due(
    app, office, db_session, world, director, sign_in, clock, add_letter
):
    for day in (date(2017, 3, 24), date(2017, 4, 21)):
        meeting = meetings.create_meeting(db_session, world, held_on=day)
        agenda.add_item(db_session, actor=director, meeting=meeting, heading="Lokaler")
        meetings.send_summons(db_session, world, meeting)
    for kind in ("handling", "handling", "rekvisition"):
        add_letter(kind=kind)
    for key in Disposable:
        services.set_term(db_session, actor=director, key=key, term=TERM._replace(years=7))

    def view(year):
        clock.stop(f"{year}-03-01T09:00")
        sign_in(office, world.director)
        links = office.get(PATH).tree.xpath("//td//a[strong]")
        counts = {link.get("href").split("/")[-2]: int(link.findtext("strong").split()[-1]) for link in links}
        return counts, len(list_statements(app, lambda: office.get(PATH)))

    counts_before, statements_before = view(2018)
    counts_after, statements_after = view(2025)

    assert (counts_before, counts_after) == ({}, {"kallelser": 2, "rekvisitioner": 1, "ovriga-arenden": 3})
    assert statements_after == statements_before


def test_summons_is_erased_and_its_annexes_are_kept(db_session, world, dispose_all):
    meeting = meetings.create_seed_meeting(db_session, world)
    meetings.send_summons(db_session, world, meeting)

    dispose_all(Disposable.SUMMONSES)

    (record,) = register_queries.list_records(db_session, meeting.case_id)
    assert [file.is_erased for file in record.files] == [True] + [False] * 8


def test_payment_records_are_erased_after_the_seventh_year(add_letter, dispose_all):
    payment, _ = add_letter(kind="rekvisition"), add_letter()

    assert dispose_all(Disposable.PAYMENTS, TERM._replace(years=7)) == [payment.id]


def test_a_payment_request_is_due_only_when_handled_and_is_never_ticked_in_advance(
    db_session, world, director, clock, as_user
):
    initiative, user = economy.create_financed_initiative(db_session, world)
    clock.stop("2017-04-10T10:00")
    owner = actor_for(user, (Role.APPLICANT, None))
    amounts = RequestContent({economy.STAFF: 1_000_000}, "Löner", "Bankgiro", "670-6600", "Gunvor Hedlund")
    request = request_services.save_request(
        db_session, actor=owner, initiative=initiative, version=0, content_entered=amounts
    )
    db_session.flush()
    request_services.submit_request(db_session, actor=owner, row=request, version=request.version_id)
    term = TERM._replace(years=7)
    services.set_term(db_session, actor=director, key=Disposable.PAYMENTS, term=term)
    clock.stop("2025-01-02T10:00")
    assert due.list_due_items(db_session, Disposable.PAYMENTS, term) == []

    request_services.refuse_request(db_session, actor=director, row=request, version=request.version_id, note="Sen")

    build_signing_credentials(db_session, world.director, PASSWORD)
    page = as_user(world.director).get(f"{PATH}/rekvisitioner/gallra")
    boxes = [box for box in page.tree.iter("input") if box.get("name") == "item_ids"]
    assert [box.get("checked") for box in boxes] == [None]


def test_the_plan_proposes_only_what_waits_for_a_decision():
    lines = {kind.name: describe_plan_line(kind, {Disposable.EMAILS: TERM})[1] for kind in KINDS}

    assert lines["Skickad e-post"] == TERM.citation
    assert lines["Kallelser"] == "Förslag"
    assert lines["Användarkonton"] == lines["Prenumerationer"] == "Gäller redan"


def test_requested_records_and_application_cases_are_not_due(db_session, director, add_letter, dispose_all):
    free, awaited = add_letter("Ett"), add_letter("Två")
    application = create_application(db_session, state=ApplicationState.SUBMITTED)
    register_records.register_record(db_session, actor=director, case_id=application.case_id, content="Brev")
    register_cases.close_case(db_session, actor=director, case_id=application.case_id)
    request = requests.receive_request(db_session, actor=director, received_on=date(2017, 2, 15), subject="Brevet")
    requests.add_records(db_session, actor=director, request_id=request.id, record_ids=[awaited.id])

    assert dispose_all(Disposable.OTHER_CASES) == [free.id]


def test_request_is_erased_with_its_name_address_and_emails(db_session, director, dispose_all):
    address = "petra@annat.example"
    request = requests.receive_request(
        db_session, actor=director, received_on=date(2017, 2, 15), subject=f"Om {NAME}", name=NAME
    )
    answer = Answer(Outcome.NOT_HELD, Delivery.EMAIL, address, provision="TF", message=NAME)
    answer_request(db_session, actor=director, request_id=request.id, answer=answer)

    assert len(dispose_all(Disposable.REQUESTS)) == 2

    traces.assert_erased(NAME, address)


@pytest.mark.both_databases
def test_sent_emails_are_erased_after_their_term(db_session, world, dispose_all, outbox, client, sign_in):
    meeting = meetings.create_meeting(db_session, world)
    meetings.send_summons(db_session, world, meeting)
    subject_args = {"subject_type": "association", "subject_id": 1}
    refused = mail.queue_mail(db_session, recipient=f"{NAME}@a.example", heading=NAME, body="", **subject_args)
    *summonses, _ = outbox()
    for message in summonses:
        mail.mark_sent(message)
    mail.mark_refused(refused, f"550 {NAME} finns inte")
    bounces.resend_email(db_session, actor=None, message_id=refused.id)  # the log quotes the address
    mail.mark_refused(refused, f"550 {NAME} finns inte")
    sent_at = kernel_clock.now()

    assert dispose_all(Disposable.EMAILS) == [2017]

    copies = {(row.recipient, row.body, row.calendar, row.sent_at) for row in summonses}
    assert copies == {(ERASED_TEXT, "", None, sent_at)}
    db_session.commit()
    traces.assert_erased(NAME)
    sign_in(client, world.director)
    assert client.get("/sammantraden/2017-02-24/kallelse").status_code == 200


@pytest.mark.both_databases
def test_idle_draft_is_deleted_with_its_files_and_a_submitted_one_is_kept(db_session, director, dispose_all):
    sent = create_application(db_session, state=ApplicationState.SUBMITTED)
    on_paper = create_application(db_session, on_paper=True)
    draft = create_application(db_session, answers=full_answers(initiative={"name": NAME}))
    upload = {"filename": f"{NAME}.txt", "content": NAME.encode(), "title": NAME}
    drafts.add_file(db_session, actor=director, application_id=draft.id, **upload)
    draft_id = draft.id
    about_draft = {"subject_type": "application", "subject_id": draft_id}
    reminder = mail.queue_mail(db_session, recipient="asa@a.example", heading="Påminnelse", body="", **about_draft)

    assert dispose_all(Disposable.DRAFTS) == [draft_id]

    assert set(db_session.scalars(select(Application.id))) == {sent.id, on_paper.id}
    assert (reminder.heading, reminder.subject_id) == ("Påminnelse", 0)
    db_session.commit()
    traces.assert_erased(NAME)


@pytest.mark.oidc
def test_a_disposal_is_confirmed_with_eid(db_session, world, director, as_user, clock, add_letter, provider):
    key, record = Disposable.OTHER_CASES, add_letter()
    services.set_term(db_session, actor=director, key=key, term=TERM)
    bind(db_session, world.director)
    clock.stop("2020-01-02T10:00")
    office, path = as_user(world.director), f"{PATH}/{key}/gallra"

    provider.visit(office, path, office.get(path).form() | {"item_ids": record.id})

    assert due.list_due_items(db_session, key, TERM) == []
    assert len(db_session.scalars(select(Erasure)).all()) == 1


def test_a_terms_decision_is_checked_and_the_review_stays_while_any_term_does(db_session, director):
    for decision, code in ((" ", "reference_missing"), ("Om 19121212-1212", "reference_has_number")):
        with pytest.raises(DomainError, match=code):
            services.set_term(db_session, actor=director, key=Disposable.EMAILS, term=TERM._replace(decision=decision))
    assert queries.get_terms(db_session) == {}
    for key in (Disposable.EMAILS, Disposable.DRAFTS):
        services.set_term(db_session, actor=director, key=key, term=TERM)

    for _ in range(2):
        services.remove_term(db_session, actor=director, key=Disposable.EMAILS)

    assert (queries.get_terms(db_session), queries.is_review_due(db_session, 2017)) == ({Disposable.DRAFTS: TERM}, True)
