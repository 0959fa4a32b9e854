"""Registering an application that came as a file or by e-mail."""

from datetime import date
from email.message import EmailMessage
from io import BytesIO
from random import Random

import pytest
from PIL import Image
from sqlalchemy import select

from app.association.inbox.models import InboxMessage
from app.association.register.models import Record
from app.devtools.seed_files import one_page_pdf
from app.documents.files.models import FileVersion
from app.documents.files.services import read_content
from app.funding.applications import queries
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.domain.states import ApplicationState, Stance
from app.funding.applications.models import Application, Preparation
from app.funding.casework.services import received_files
from app.funding.preparation.services.board.agenda import list_application_papers
from app.funding.preparation.services.board.briefs import build_brief
from app.funding.rulings.queries import find_proposal, read_ruling
from app.kernel.core.actor import Role
from app.kernel.database import secrecy
from app.kernel.text.emails import Attachment
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.queries.items.agenda import list_item_annexes, list_items_about_case
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes.queries.draft_rows import list_paragraphs
from app.records.erasure.queries.unsent import list_unsent_files
from app.records.erasure.services import erase_unsent_files
from tests.factories.economy import create_financed_initiative
from tests.factories.inbox import create_inbox_message
from tests.factories.meetings import create_meeting, director
from tests.factories.minutes import seed_minutes_opened
from tests.factories.people import create_world
from tests.integration.funding.applying.applicant_acts import open_call
from tests.support.effects import refused
from tests.support.emails import build_eml

PAGE = "/ansokningar/registrera"
FILE, BUDGET = one_page_pdf("Ansökan"), one_page_pdf("Budget")
SENT = "Wed, 01 Feb 2017 09:00:00 +0100"
FACTS = {
    "organisation": "Älvsta folkhögskola",
    "name": "Steget vidare",
    "signatory": "Rut Ek, rektor",
    "starts_on": "2017-05-01",
    "ends_on": "2018-04-30",
    "ore_2017": "100 000",
    "ore_2018": "50 000 kr",
    "direction": "individual",
    "received_on": "2017-02-01",
}


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


def drop(office, content=FILE, name="Ansökan.pdf", query=""):
    response = office.post(PAGE + query, data={"file": (BytesIO(content), name)})
    assert response.status_code == 303, response.words
    return response.location


def submit(office, url, facts=FACTS, status=303, **values):
    response = office.post(url, data={**office.get(url).form(), **facts, **values})
    assert response.status_code == status, response.words
    return response


def find_latest(session):
    return session.scalar(select(Application).order_by(Application.id.desc()))


def read_all(rows):
    return [read_content(row.file_version) for row in rows]


def add_item(session, world, *clauses):
    meeting = create_meeting(session, world)
    return agenda.add_item(
        session,
        actor=director(world),
        meeting=meeting,
        kind=ItemKind.DECISION,
        heading="Ansökan från skolan",
        background="Egen text.",
        clauses=clauses,
    )


def add_annex(office, item):
    office.post(
        f"/sammantraden/{item.meeting.day}/dagordning/{item.id}/bilagor", data={"file": (BytesIO(FILE), "Egen.pdf")}
    )


def test_file_reaches_the_register_and_the_board_once(office, db_session, world):
    create_meeting(db_session, world)
    url = drop(office)
    assert not office.get(url).value("received_on")
    submit(office, url, do="agenda", stance="grant", taken_on="2017-02-08")

    application = find_latest(db_session)
    assert (application.state, application.applied_ore) == (ApplicationState.ON_AGENDA, 150_000_00)
    record = db_session.scalars(select(Record).filter_by(case_id=application.case_id, direction="in")).one()
    assert (record.dated, read_all(record.files)) == (date(2017, 2, 1), [FILE])
    (item,) = list_items_about_case(db_session, application.case_id)
    assert read_all(list_item_annexes(db_session, item))[1:] == [FILE]
    round_ = db_session.scalars(select(Preparation)).one()
    assert (round_.position, round_.meets_on, round_.is_outdated) == (Stance.GRANT, date(2017, 2, 8), False)
    submit(office, url, status=422)
    assert find_latest(db_session) is application


@pytest.mark.parametrize("is_in_inbox", [True, False])
def test_email_proposes_its_sender_and_is_registered_whole(office, db_session, is_in_inbox):
    email = build_eml(date=SENT, files={"Budget.pdf": BUDGET, "Ansökan.pdf": FILE, "Kort.vcf": b"BEGIN:VCARD"})
    if is_in_inbox:
        url, day = f"{PAGE}?meddelande={create_inbox_message(db_session, email).id}", "2017-02-15"
    else:
        url, day = drop(office, email, "Post.eml"), "2017-02-01"
    page = office.get(url)
    proposed = [page.value(name) or "" for name in ("contact_name", "contact_email", "received_on", "name")]
    assert proposed == ["Åsa Öberg", "asa@kommun.example", day, ""]
    submit(office, url, do="group", status=422)  # which of the two is the application?
    submit(office, url, do="group", main_file="2", other_files=["1", "2"])

    application = find_latest(db_session)
    assert application.state is ApplicationState.IN_PREPARATION
    assert read_all(queries.list_attachments(db_session, application.id)) == [FILE, BUDGET]
    record = db_session.scalars(select(Record).filter_by(case_id=application.case_id, direction="in")).one()
    assert read_all(record.files) == [email, BUDGET, FILE, b"BEGIN:VCARD"]
    assert db_session.scalar(select(InboxMessage)) is None


def test_text_of_an_email_can_be_the_application(office, db_session):
    response = submit(office, drop(office, build_eml("Vi söker medel.", date=SENT), "Post.eml"), do="delegate")
    application = find_latest(db_session)
    assert read_all(queries.list_attachments(db_session, application.id)) == ["Vi söker medel.\n".encode("utf-8-sig")]
    assert office.get(response.location).value("case_id") == str(application.case_id)


@pytest.mark.parametrize(
    "wrong",
    [
        {"ends_on": "2017-01-01"},
        {"ore_2019": "5"},
        {"ore_2017": "", "ore_2018": ""},
        {"received_on": "2017-03-01"},
        {"organisation_number": "123"},
        {"stance": "reject"},
        {"stance": "grant", "do": "group"},
    ],
)
def test_refusal_keeps_the_file_and_the_values(office, db_session, wrong):
    url = drop(office)
    page = submit(office, url, status=422, **wrong)
    assert (page.value("name"), find_latest(db_session)) == ("Steget vidare", None)
    submit(office, url)
    assert find_latest(db_session).state is ApplicationState.REGISTERED


def test_late_application_needs_a_reason(office, db_session):
    call = open_call(db_session)
    call.opens_on, call.closes_on = date(2017, 1, 1), date(2017, 1, 31)
    url = drop(office)
    submit(office, url, call_id=str(call.id), status=422)
    submit(office, url, call_id=str(call.id), late_reason="Postgången")
    assert find_latest(db_session).call_id == call.id


@pytest.mark.parametrize("is_dropped_again", [True, False])
def test_item_keeps_its_place_text_and_annex(office, db_session, world, is_dropped_again):
    item = add_item(db_session, world, "bevilja 150 000 kr")
    position, query = item.position, f"?punkt={item.id}"
    add_annex(office, item)
    submit(office, drop(office, query=query) if is_dropped_again else PAGE + query, do="agenda", proposal="grant")

    application = find_latest(db_session)
    assert list_items_about_case(db_session, application.case_id) == [item]
    assert (application.state, item.position, item.heading) == (
        ApplicationState.ON_AGENDA,
        position,
        "Ansökan från skolan",
    )
    assert item.background.words == "Egen text."
    assert [annex.title for annex in list_item_annexes(db_session, item)] == ["Egen", "Beredningsunderlag"]


@pytest.mark.parametrize(
    ("clause", "values"),
    [
        ("bevilja 90 000 kr", {}),
        ("avslå ansökan", {"proposal": ""}),
        ("bevilja ansökan", {"writes_proposal": "y"}),
        ("bevilja ansökan", {"stance": "grant_in_part", "ore": "90 000", "text": "Ramen räcker inte."}),
    ],
)
def test_a_person_writes_any_other_proposal(office, db_session, world, clause, values):
    item = add_item(db_session, world, clause)
    response = submit(office, drop(office, query=f"?punkt={item.id}"), do="agenda", **values)
    application = find_latest(db_session)
    assert (find_proposal(db_session, application.id), item.case_id) == (None, application.case_id)
    assert response.location == f"/ansokningar/{application.id}/forslag"
    assert office.get(response.location).status_code == 200


@pytest.mark.parametrize(
    ("clause", "values", "by_year"),
    [
        ("bevilja skolan 150 000 kr", {"proposal": "grant", "proposed_2017": "5"}, {2017: 100_000_00, 2018: 50_000_00}),
        ("finansiera med 90 000 kr", {"proposal": "grant_in_part", "proposed_2017": "90 000"}, {2017: 90_000_00}),
        ("avslå ansökan eftersom medel saknas", {"proposal": "reject", "reasons": "Medel saknas."}, {}),
        (
            "bevilja 90 000 kr om regionen deltar",
            {"proposal": "grant_in_part", "proposed_2017": "90 000", "conditions": "Regionen deltar"},
            {2017: 90_000_00},
        ),
    ],
)
def test_the_chosen_proposal_replaces_the_typed_one(office, db_session, world, clause, values, by_year):
    item = add_item(db_session, world, clause, "följa upp frågan i höst")
    agenda_url = f"/sammantraden/{item.meeting.day}/dagordning"
    for query in ("", f"?oppen={item.id}"):
        assert len(office.get(agenda_url + query).tree.xpath(f"//a[@href='{PAGE}?punkt={item.id}']")) == 1
    url = drop(office, query=f"?punkt={item.id}")
    page = office.get(url)
    assert clause in " ".join(page.words.split())
    assert page.tree.xpath("//*[@name='proposal'][@checked]") == []

    response = submit(office, url, do="agenda", **values)

    application = find_latest(db_session)
    ruling = read_ruling(find_proposal(db_session, application.id))
    assert (ruling.kind, ruling.by_year, ruling.reasons) == (values["proposal"], by_year, values.get("reasons", ""))
    assert "".join(ruling.conditions) == values.get("conditions", "")
    assert (application.state, response.location) == (ApplicationState.ON_AGENDA, f"{agenda_url}#arende-{item.id}")
    assert (list(item.free_texts), item.background.words) == (["följa upp frågan i höst"], "Egen text.")


@pytest.mark.parametrize(
    ("values", "field"),
    [
        ({"proposal": "reject"}, "reasons"),
        ({"proposal": "reject", "reasons": "Gäller 19121212-1212."}, "reasons"),
        ({"proposal": "table"}, "proposal"),
        ({"proposal": "grant_in_part"}, "proposal"),
        ({"proposal": "grant_in_part", "proposed_2017": "100 001"}, "proposal"),
        ({"proposal": "grant_in_part", "proposed_2017": "1", "proposed_2019": "1"}, "proposal"),
        ({"proposal": "grant_in_part", "proposed_2017": "100 000", "proposed_2018": "50 000"}, "proposal"),
    ],
)
def test_a_refused_proposal_registers_nothing(office, db_session, world, values, field):
    item = add_item(db_session, world, "avslå ansökan")
    page = submit(office, drop(office, query=f"?punkt={item.id}"), status=422, do="agenda", **values)

    assert set(page.tree.xpath("//*[contains(@class, 'field-invalid')]//input/@name")) == {field}
    assert (find_latest(db_session), list(item.free_texts)) == (None, ["avslå ansökan"])


def test_a_number_in_the_reasons_can_be_explained(office, db_session, world):
    url = drop(office, query=f"?punkt={add_item(db_session, world, 'avslå ansökan').id}")
    submit(office, url, do="agenda", proposal="reject", reasons="Se 19121212-1212.", what_number="Ett diarienummer")
    assert read_ruling(find_proposal(db_session, find_latest(db_session).id)).reasons == "Se 19121212-1212."


def test_secret_annex_needs_a_marked_case(office, db_session, world):
    item = add_item(db_session, world, "bevilja ansökan")
    add_annex(office, item)
    item.secrecy = "OSL 31 kap. 16 §"
    submit(office, f"{PAGE}?punkt={item.id}", status=422)
    submit(office, f"{PAGE}?punkt={item.id}", provision=item.secrecy)
    assert secrecy.list_grounds(db_session, find_latest(db_session))
    file_id = list_item_annexes(db_session, item)[0].file_version_id
    assert office.get(f"{PAGE}/fil?fil={file_id}&nr=1").status_code == 404


def test_paragraph_gets_the_case_and_its_fields(client, sign_in, db_session, clock):
    seed = seed_minutes_opened(db_session)
    sign_in(client, Role.DIRECTOR)
    row = [row for row in list_paragraphs(db_session, seed.meeting.id) if row.kind == "decision" and not row.case_id][
        -1
    ]
    url = drop(client, query=f"?paragraf={row.id}")
    submit(client, url, status=422)  # it cannot have come after the meeting
    response = submit(client, url, received_on="2016-11-01")
    assert row.case_id == find_latest(db_session).case_id
    assert 'name="ruling_verdict"' in client.get(response.location).text


@pytest.mark.parametrize(
    ("amounts", "topic", "ore"), [({}, Topic.TIME, 0), ({"ore_2018_1": "40 000"}, Topic.MONEY, 40_000_00)]
)
def test_extension_is_filled_in_from_the_grant(office, db_session, world, amounts, topic, ore):
    initiative, _ = create_financed_initiative(db_session, world)
    url = drop(office, query=f"?insats={initiative.application_id}")
    submit(office, url, {"received_on": "2017-02-01"}, status=422)
    response = submit(office, url, {"received_on": "2017-02-01", "ends_on": "2018-06-30", **amounts}, do="agenda")

    change = find_latest(db_session)
    assert (change.topic, change.applied_ore, change.ends_on) == (topic, ore, date(2018, 6, 30))
    assert (change.name, change.extends_id) == (initiative.name, initiative.application_id)
    (attachment,) = queries.list_attachments(db_session, change.id)
    assert [paper.file_version_id for paper in list_application_papers(db_session, change)] == [
        attachment.file_version_id
    ]
    assert "Inte besvarat" not in office.get(response.location).words


@pytest.mark.parametrize(("adds_time", "words"), [(True, "förlängning med nya medel"), (False, "ytterligare medel")])
def test_more_money_is_named_after_its_period_and_shows_what_is_paid(office, db_session, world, adds_time, words):
    initiative, _ = create_financed_initiative(db_session, world)
    url = drop(office, query=f"?insats={initiative.application_id}")
    values = {"ends_on": "2019-12-31"} if adds_time else {}
    submit(office, url, {"received_on": "2017-02-01", "ore_2017_1": "900 000"}, **values)

    change = find_latest(db_session)
    brief = build_brief(db_session, change)
    assert change.title == f"{initiative.name}: {words}"
    assert change.title in office.get("/ansokningar").words
    assert brief["ansoker"].endswith(f"ansöker om {words}.")
    paid, no_report = (" ".join(block["stycke"].split()) for block in brief["sammanfattning"][-2:])
    assert paid.startswith("Förbundet har betalat ut 0 kr av beviljade ")
    assert no_report == "Ingen godkänd rapport om insatsen är registrerad."


def test_unregistered_file_is_kept_for_a_day(office, db_session, clock):
    drop(office)
    assert list_unsent_files(db_session) == []
    clock.stop("2017-02-17T12:00")
    assert [file.filename for file in list_unsent_files(db_session)] == ["Ansökan.pdf"]


def store_and_read(session, world, email):
    (file_id,) = received_files.store_uploads(session, actor=director(world), uploads=[Attachment("Post.eml", email)])
    return received_files.read_stored(session, [session.get(FileVersion, file_id)])


def test_an_upload_needs_a_file(db_session, world):
    with refused(db_session, "registering.no_file"):
        received_files.store_uploads(db_session, actor=director(world), uploads=[])


def test_an_email_cannot_be_uploaded_with_other_files(db_session, world):
    uploads = [Attachment("Post.eml", build_eml(date=SENT)), Attachment("Budget.pdf", BUDGET)]
    with refused(db_session, "registering.one_message"):
        received_files.store_uploads(db_session, actor=director(world), uploads=uploads)


def test_an_upload_that_was_erased_cannot_be_registered(db_session, world, clock):
    (file_id,) = received_files.store_uploads(
        db_session, actor=director(world), uploads=[Attachment("Ansökan.pdf", FILE)]
    )
    clock.stop("2017-02-17T12:00")
    erase_unsent_files(db_session)
    db_session.flush()
    db_session.expire_all()

    with refused(db_session, "registering.gone"):
        received_files.read_stored(db_session, [db_session.get(FileVersion, file_id)])


def test_a_message_that_is_not_in_the_inbox_cannot_be_registered(db_session):
    with refused(db_session, "inbox.handled"):
        received_files.read_inbox(db_session, 1)


def test_an_email_without_text_offers_only_its_files(db_session, world):
    read = store_and_read(db_session, world, build_eml("", date=SENT, files={"Ansökan.pdf": FILE}))
    assert (read.text, [file.filename for file in read.files]) == ("", ["Ansökan.pdf"])


def test_an_email_without_text_or_a_usable_file_is_refused(db_session, world):
    with refused(db_session, "registering.nothing_usable"):
        store_and_read(db_session, world, build_eml("", date=SENT, files={"Kort.vcf": b"BEGIN:VCARD"}))


def test_a_logotype_in_the_signature_is_not_offered_as_the_application(db_session, world):
    logotype = BytesIO()  # noise, so that it has too many bytes to be left out for its size alone
    Image.frombytes("RGB", (100, 100), Random(0).randbytes(30_000)).save(logotype, "PNG")
    email = EmailMessage()
    email["From"], email["Date"] = "asa@kommun.example", SENT
    email.set_content("Vi söker medel.")
    email.add_attachment(logotype.getvalue(), "image", "png", filename="logo.png", disposition="inline", cid="<logo>")

    read = store_and_read(db_session, world, email.as_bytes())

    assert [file.filename for file in read.message.files] == ["logo.png"]
    assert ([file.filename for file in read.files], read.refusals) == (["Meddelandets text"], [])


@pytest.mark.parametrize("purposes", [[], ["follow_up"]])
def test_purpose_is_not_asked_for_but_a_posted_one_is_kept(office, db_session, purposes):
    url = drop(office)
    assert office.get(url).tree.xpath("//*[@name='purposes']") == []
    submit(office, url, purposes=purposes)

    correction = office.get(f"{PAGE}?rattar={find_latest(db_session).id}")
    assert correction.tree.xpath("//*[@name='purposes'][@checked]/@value") == purposes


def test_a_long_application_has_an_amount_for_every_year(office, db_session, world):
    url, amounts = drop(office), {f"ore_{year}": "600 000" for year in range(2018, 2026)}
    period = {"starts_on": "2018-01-01", "ore_2017": ""}

    submit(office, url, status=422, ends_on="2030-12-31", **period, **amounts)
    submit(office, url, ends_on="2025-12-31", **period, **amounts)

    assert find_latest(db_session).applied_ore == 4_800_000_00
