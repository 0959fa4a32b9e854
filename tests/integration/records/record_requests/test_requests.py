"""A request for a public record, from the office's form to the court."""

from datetime import date
from io import BytesIO

import docx
import pytest
from sqlalchemy import select

from app.association.bounces import services as bounces
from app.association.register import queries as register_queries
from app.association.register.domain.records import CaseState, Confidentiality
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.decisions.delegated import queries as delegated
from app.documents.files import services as files
from app.documents.files.models import FileVersion
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database.storage import get_storage
from app.kernel.mail import outbox as mail
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.items.agenda import add_item
from app.records.erasure import services as erasure
from app.records.erasure.domain.grounds import Ground, GroundKind, Protection
from app.records.record_requests import domain, queries, routes, services
from app.records.record_requests.domain import Answer, AppealResult, Delivery, Outcome, Step
from app.records.record_requests.models import RecordRequest
from app.records.record_requests.services import decisions
from app.records.record_requests.services.answers import answer_request
from tests.factories import board, meetings
from tests.factories.people import create_person, create_seat

PATH = "/diarium/utlamnande"
LAW = "28 kap. 1 § offentlighets- och sekretesslagen"
BY_EMAIL = {"delivery": "email", "email": "fragar@annat.example"}
REFUSAL = BY_EMAIL | {"outcome": "refused", "provision": LAW}
DECISION = BY_EMAIL | {"reasons": "Uppgifterna rör hälsa.", "court": "Kammarrätten i Sundsvall"}
GROUND = Ground(GroundKind.DECISION, "§ 4")


@pytest.fixture
def add_record(db_session, director):
    case = register_cases.open_case(db_session, actor=director, heading="Lokaler")

    def add(content, text=None):
        names = {"kind": "handling", "title": content, "filename": f"{content}.txt"}
        file = text and files.store(db_session, actor=director, media_type="text/plain", content=text.encode(), **names)
        db_session.flush()
        record = register_records.register_record(
            db_session, actor=director, case_id=case.id, content=content, file_version_ids=[file.id] if file else []
        )
        db_session.flush()
        return record

    return add


@pytest.fixture
def ask(office, db_session):
    """Register an anonymous request for some records; return it and its URL."""

    def register_request(*records):
        form = {"subject": "Allt om lokalerna", "received_on": "2017-02-14"}
        page = office.post(f"{PATH}/ny", data=form).location
        office.post(f"{page}/handlingar", data={"record_ids": [record.id for record in records]})
        return db_session.scalars(select(RecordRequest).order_by(-RecordRequest.id)).first(), page

    return register_request


def list_attached(message):
    return [get_storage().get(attachment["sha256"]) for attachment in message.attachments]


def test_an_anonymous_request_is_a_task_from_its_first_day_until_it_is_answered(
    app, office, db_session, director, add_record, ask, outbox
):
    def list_due_days():
        with app.test_request_context():
            return [task.due for task in routes.list_tasks(db_session, director, date.min)]

    lease, other = add_record("Hyresavtal", "Hyra 4 500 kr"), add_record("Offert", "Annat")
    request, page = ask(lease, other)
    assert list_due_days() == [date(2017, 2, 14)]
    assert page in office.get("/oversikt").tree.xpath("//main//a/@href")
    assert page in office.get(f"/diarium/{request.case_id}").text
    office.post(f"{page}/handlingar", data={"remove": other.id})
    for text in ("offert", "2017/0001-2", "2017/1"):
        assert queries.search_records(db_session, request, text) == [other]
    assert office.get(f"{page}?text=offert").status_code == 200

    form = BY_EMAIL | {"outcome": "given", "record_ids": lease.id}
    assert office.post(f"{page}/svar", data=form).status_code == 303

    (message,) = outbox()
    assert (message.recipient, list_attached(message)) == (BY_EMAIL["email"], [b"Hyra 4 500 kr"])
    assert "6 kap. 3 §" not in message.body
    assert (request.outcome, request.case.state) == (Outcome.GIVEN, CaseState.CLOSED)
    records = register_queries.list_records(db_session, request.case_id)
    assert [(row.direction, row.counterpart) for row in records] == [("in", "Anonym"), ("out", domain.REQUESTER)]
    assert list_due_days() == []
    assert office.get(PATH).status_code == office.get(page).status_code == 200


def test_partial_release_sends_the_masked_copy_and_never_the_original(office, add_record, ask, outbox):
    request, page = ask(add_record("Intyg", "Anna är sjuk"))
    copy = {"outcome": "partly_given", "file": (BytesIO(b"XXX"), "maskad.txt")}

    office.post(f"{page}/svar", data=REFUSAL | copy)

    (message,) = outbox()
    assert list_attached(message) == [b"XXX"]
    assert LAW in message.body
    assert "6 kap. 3 §" in message.body
    assert request.outcome is Outcome.PARTLY_GIVEN


@pytest.mark.parametrize("is_marked", [True, False], ids=["mark", "personnummer"])
def test_secrecy_is_assessed_again_for_every_request(office, db_session, director, add_record, ask, outbox, is_marked):
    record = add_record("Intyg", "Intyg" if is_marked else "Gäller 121212-1212")
    if is_marked:
        mark = Confidentiality(LAW, "Förbundet", date(2017, 2, 1))
        register_marks.mark_case(db_session, actor=director, case_id=record.case_id, mark=mark)
    form = BY_EMAIL | {"outcome": "given", "record_ids": record.id}

    for sent in (0, 1):
        _, page = ask(record)
        assert office.post(f"{page}/svar", data=form).status_code == 422
        assert len(outbox()) == sent
        office.post(f"{page}/svar", data=form | {"release_reason": "Gäller personen själv"})
        assert len(outbox()) == sent + 1


def test_paper_or_oversized_records_must_be_delivered_by_hand(office, add_record, ask, outbox, monkeypatch):
    paper, large = add_record("Brev"), add_record("Bok", "Lång text")
    request, page = ask(paper, large)
    form = BY_EMAIL | {"outcome": "given", "record_ids": [paper.id, large.id]}
    assert office.post(f"{page}/svar", data=form).status_code == 422
    monkeypatch.setattr(domain, "MAX_ATTACHED_MB", 0)
    part = REFUSAL | {"outcome": "partly_given", "record_ids": large.id}
    assert office.post(f"{page}/svar", data=part).status_code == 422
    assert request.outcome is None

    office.post(f"{page}/svar", data=form | {"delivery": "by_hand"})

    assert (request.outcome, outbox()) == (Outcome.GIVEN, [])


def test_a_refusal_is_decided_in_word_and_appealed_to_kammarratten(office, db_session, add_record, ask, outbox):
    record = add_record("Intyg")
    request, page = ask(record)
    for action in ("ask", "forward"):
        office.post(page, data={"do": action})
    assert office.post(f"{page}/overklagande", data={"received_on": "2017-02-15"}).status_code == 422
    assert request.steps == (Step.ANSWER,)
    office.post(f"{page}/svar", data=REFUSAL)
    office.post(page, data={"do": "ask"})
    assert (request.steps, request.case.state) == ((Step.DECIDE,), CaseState.OPEN)
    form = office.get(f"{page}/beslut").form() | DECISION
    assert office.post(f"{page}/beslut", data=form).status_code == 422  # no ground for delegation

    office.post(f"{page}/beslut", data=form | {"ground": "Delegationsordningen 2.4"})

    (decision,) = delegated.list_unreported(db_session)
    assert (decision.case_id, decision.clauses) == (request.case_id, ["avslå begäran"])
    (content,) = list_attached(outbox()[-1])
    refused = ("svarade den 15 februari 2017", f"lämnas inte ut: {record.number}.")
    assert refused[1] in outbox()[0].body
    text = " ".join(paragraph.text for paragraph in docx.Document(BytesIO(content)).paragraphs)
    for words in (LAW, DECISION["reasons"], DECISION["court"], "tre veckor", *refused):
        assert words in text.replace("\N{NO-BREAK SPACE}", " ")
    assert "förvaltningsrätt" not in text.lower()
    assert "laglighet" not in text.lower()
    assert (request.steps, request.stage) == ((), "Skriftligt beslut")

    for day, status in (("2017-02-14", 422), ("2017-02-16", 422), ("2017-02-15", 303)):
        assert office.post(f"{page}/overklagande", data={"received_on": day}).status_code == status
    office.post(f"{page}/handlingar", data={"remove": record.id})
    assert set(db_session.scalars(queries.select_awaited_record_ids())) > {record.id, request.record_id}
    assert request.steps == (Step.FORWARD,)
    assert office.get(page).status_code == 200
    office.post(page, data={"do": "forward"})
    last = register_queries.list_records(db_session, request.case_id)[-1]
    assert (last.direction, last.counterpart) == ("out", DECISION["court"])
    assert (request.steps, request.case.state) == ((), CaseState.CLOSED)
    assert request.appeal_result is domain.AppealResult.FORWARDED
    assert request.stage in office.get(PATH).words


def test_the_decision_can_be_a_signed_paragraph(office, db_session, world, director, ask):
    request, page = ask()
    office.post(f"{page}/svar", data=REFUSAL)
    office.post(page, data={"do": "ask"})
    meeting = meetings.create_meeting(db_session, world)
    item = {"heading": "Utlämnande", "kind": ItemKind.DECISION, "case_id": request.case_id}
    add_item(db_session, actor=director, meeting=meeting, clauses=["avslå begäran"], **item)
    board.summon_and_open(db_session, world, meeting)
    assert queries.list_decisions(db_session, request.case_id) == []
    board.close_and_attest(db_session, world, meeting)
    (decision,) = queries.list_decisions(db_session, request.case_id)

    form = office.get(f"{page}/beslut").form() | DECISION | {"decision_key": decision.key}
    office.post(f"{page}/beslut", data=form)

    context = db_session.scalars(select(FileVersion.data).order_by(-FileVersion.id)).first()
    assert (context["beslutsfattare"], context["att"]) == ("Styrelsen", ["avslå begäran"])
    assert (request.decided_on, delegated.list_unreported(db_session)) == (meeting.held_on, [])


def test_a_withdrawn_request_is_closed(office, ask, as_user, world):
    request, page = ask()
    assert as_user(world.chair).post(page, data={"do": "withdraw"}).status_code == 403

    office.post(page, data={"do": "withdraw"})

    assert (request.outcome, request.case.state) == (Outcome.WITHDRAWN, CaseState.CLOSED)


def test_a_record_is_not_erased_while_a_request_waits_and_is_listed_as_erased_afterwards(
    office, db_session, director, add_record, ask
):
    lease, paper = add_record("Hyresavtal", "Hyra"), add_record("Brev")
    request, page = ask(lease, paper)
    erase_args = {"actor": director, "ground": GROUND}
    for service, target in (
        (erasure.erase_record, {"record_id": paper.id}),
        (erasure.erase_record, {"record_id": lease.id}),
        (erasure.erase_file, {"record_id": lease.id, "file_version_id": lease.files[0].file_version_id}),
    ):
        with pytest.raises(DomainError) as refusal:
            service(db_session, **target, **erase_args)
        assert refusal.value.details == {"reason": Protection.REQUESTED.value}

    office.post(f"{page}/svar", data=REFUSAL)
    erasure.erase_record(db_session, record_id=lease.id, **erase_args)

    assert queries.list_records(db_session, request.id) == [paper]
    assert queries.list_erased_records(db_session, request.id) == [lease]
    assert f"{lease.number} Gallrad" in office.get(page).words


def test_a_queued_email_is_stopped_when_its_attachment_is_erased(office, db_session, director, add_record, ask, outbox):
    lease, offer = add_record("Hyresavtal", "Hyra"), add_record("Offert", "Pris")
    _, page = ask(lease, offer)
    form = BY_EMAIL | {"outcome": "given", "record_ids": [lease.id, offer.id]}
    office.post(f"{page}/svar", data=form)
    (message,) = outbox()

    erasure.erase_record(db_session, actor=director, record_id=lease.id, ground=GROUND)

    assert mail.claim_next(db_session) is None
    bounces.resend_email(db_session, actor=director, message_id=message.id)
    assert list_attached(mail.claim_next(db_session)) == [b"Pris"]


def test_a_partial_answer_names_what_is_not_given_whole(office, add_record, ask, outbox):
    lease, offer = add_record("Hyresavtal", "Hyra"), add_record("Offert", "Pris")
    _, page = ask(lease, offer)

    office.post(f"{page}/svar", data=REFUSAL | {"outcome": "partly_given", "record_ids": lease.id})

    assert f"lämnas inte ut, eller bara delvis: {offer.number}." in outbox()[0].body


def test_only_the_office_and_the_board_can_be_named_as_deciders(office, db_session, world, ask):
    outsiders = [create_person(db_session, name) for name in ("Sara Sökande", "Rut Revisor")]
    for person, role in zip(outsiders, (Role.APPLICANT, Role.AUDITOR), strict=True):
        create_seat(db_session, person, role)
    _, page = ask()
    office.post(f"{page}/svar", data=REFUSAL)
    form = office.get(f"{page}/beslut").form() | DECISION | {"ground": "Delegationsordningen"}

    for person_id, status in (*((person.id, 422) for person in outsiders), (world.chair.person_id, 303)):
        response = office.post(f"{page}/beslut", data=form | {"decided_by_id": person_id})
        assert response.status_code == status


def test_a_decision_on_paper_is_asked_for_once_and_a_late_appeal_is_dismissed(db_session, director, outbox):
    today = date(2017, 2, 15)
    request = services.receive_request(db_session, actor=director, received_on=today, subject="Allt")
    target = {"actor": director, "request_id": request.id}
    with_unlisted_record = Answer(Outcome.GIVEN, Delivery.BY_HAND, record_ids=frozenset({request.record_id}))
    with pytest.raises(NotFound):
        answer_request(db_session, answer=with_unlisted_record, **target)
    assert request.outcome is None
    answer_request(db_session, answer=Answer(Outcome.REFUSED, Delivery.BY_HAND, provision=LAW), **target)
    with pytest.raises(DomainError, match="nothing_waiting"):
        services.withdraw_request(db_session, **target)
    for _ in range(2):
        decisions.ask_for_decision(db_session, **target)
    delegation = {"decided_on": today, "decided_by_id": director.person_id, "ground": "Delegationsordningen 2.4"}
    key = decisions.decide_by_delegation(db_session, **delegation, **target)
    decision = {"provision": LAW, "reasons": "Hälsa", "court": DECISION["court"], "delivery": Delivery.BY_HAND}
    with pytest.raises(DomainError, match="decision_unknown"):
        decisions.send_decision(db_session, decision_key=f"{key}0", **decision, **target)
    decisions.send_decision(db_session, decision_key=key, **decision, **target)
    decisions.receive_appeal(db_session, received_on=today, **target)
    with pytest.raises(DomainError, match="appeal_waiting"):
        decisions.receive_appeal(db_session, received_on=today, **target)

    decisions.dismiss_appeal(db_session, **target)

    contents = [record.content for record in register_queries.list_records(db_session, request.case_id)]
    assert contents.count("Begäran om skriftligt beslut") == contents.count("Överklagande") == 1
    assert contents[-1] == "Överklagande avvisat som för sent inkommet"
    assert (request.appeal_result, request.case.state, outbox()) == (AppealResult.DISMISSED, CaseState.CLOSED, [])
