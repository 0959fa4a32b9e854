"""An annex that is withdrawn is read by nobody but the office, by any way, and the register keeps it."""

import json
from datetime import time
from io import BytesIO

import pytest
from flask import url_for
from sqlalchemy import select

from app.association.register.models import RecordFile
from app.association.register.services import cases as register_cases
from app.documents.files import services as files
from app.documents.files.domain import PDF
from app.documents.files.models import FileVersion
from app.documents.screening.services.scan_job import scan_next_file
from app.kernel.core.settings import settings
from app.kernel.core.state_machine import JobState
from app.kernel.database import audit_log
from app.kernel.database.secrecy import FILES
from app.kernel.mail import delivery, transport
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import ItemAuthor, WithdrawnAnnex
from app.meetings.agenda.services.annexes import annex_files, annex_withdrawal
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes import exchange
from app.meetings.minutes.services.lifecycle.already_held import record_held_meeting
from app.meetings.packets import services as packets
from app.meetings.packets.models import Packet
from app.meetings.packets.services import annex_withdrawal as withdrawal_services
from app.meetings.packets.services import build_job
from app.site.messages.queries import list_case_files
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY
from tests.integration.meetings.agenda.test_personal_links import PROVISION, get_papers_link, set_papers_by_link
from tests.integration.meetings.minutes.exchange_help import reset_database
from tests.integration.site.search.test_files import run_worker, search
from tests.unit.meetings.packets.test_concatenation import build_pdf

SHARED = f"{DAY}/utskickade-bilagor"
REMOVE = f"{DAY}/bilaga/1/ta-bort"
STATEMENT = "Det här kan fortfarande läsas utanför kansliet"
SALARY = build_pdf("Ny månadslön")


@pytest.fixture
def item(db_session, director, meeting):
    return agenda.add_item(db_session, actor=director, meeting=meeting, heading="Lokaler")


@pytest.fixture
def annex(db_session, director, meeting, item):
    """Annex 1, which is wrong. Annex 2 is right."""
    place = {"actor": director, "meeting": meeting, "item_id": item.id}
    wrong = annex_files.add_annex(db_session, filename="Lönesamtal.pdf", content=SALARY, **place)
    annex_files.add_annex(db_session, filename="Hyresavtal.pdf", content=build_pdf("Hyra"), **place)
    db_session.commit()
    while scan_next_file():
        pass
    return wrong


@pytest.fixture
def file_id(annex):
    return annex.file_version_id


@pytest.fixture
def sent(db_session, world, director, meeting, annex):
    set_papers_by_link(db_session, director, on=True)
    return make.send_summons(db_session, world, meeting)


@pytest.fixture
def member(as_user, world):
    return as_user(world.board_users[2])


def submit(browser, path, **changes):
    """Send a page's form as it stands, with some changes; None unticks."""
    data = browser.get(path).form() | changes
    response = browser.post(path, data={name: value for name, value in data.items() if value is not None})
    assert response.status_code == 303, response.words


def fetch_first(browser):
    return browser.get(f"{DAY}/bilaga/1?kallelse=1").status_code


def finish_packet(session, content):
    """Do the job of the worker, without LibreOffice."""
    session.commit()

    def finish(lease):
        packet = session.get_one(Packet, lease.row_id)
        contents = packets.build_contents(session, packet.meeting)
        packet.fingerprint = contents.fingerprint()
        session.commit()
        build_job._finish(lease, contents, BytesIO(content), pages=1, left_out=0)

    assert build_job.packets.run_next(finish)
    session.expire_all()


def list_ways(app, meeting, item, link):
    """Return every URL of annex 1 that the URL map has."""
    values = {"day": meeting.day, "meeting_id": meeting.id, "item_id": item.id, "number": 1, "page": 1}
    values["token"] = link.rpartition("/")[2]
    ways = {}
    with app.test_request_context():
        for rule in app.url_map.iter_rules():
            is_of_meeting = rule.arguments & {"day", "meeting_id"}
            if (
                "GET" in rule.methods
                and is_of_meeting
                and "/bilag" in rule.rule
                and rule.arguments - {"day", "item_id"}
            ):
                assert rule.arguments <= values.keys(), f"give {rule.endpoint} its values here"
                ways[rule.endpoint] = url_for(rule.endpoint, **{name: values[name] for name in rule.arguments})
    return ways


@pytest.mark.parametrize("state", [MeetingState.SUMMONED, MeetingState.IN_SESSION])
def test_no_way_leads_to_a_withdrawn_annex(
    app, db_session, world, meeting, item, file_id, sent, office, member, outbox, state
):
    db_session.add(ItemAuthor(agenda_item_id=item.id, person_id=world.board_users[2].person_id))
    meeting.state = state
    run_worker(db_session)
    link = get_papers_link(outbox, world.chair)
    ways = list_ways(app, meeting, item, link)

    def list_open():
        return {
            (endpoint, query)
            for endpoint, url in ways.items()
            for query in ("", "?kallelse=1")
            if member.get(url + query).status_code == 200
        }

    def list_pages_with_title():
        paths = (DAY, f"{DAY}/dagordning", f"{DAY}/kallelse", f"{DAY}/kallelse/1", f"{DAY}/las-handlingar", link)
        return [path for path in paths if "Lönesamtal" in member.get(path).words]

    before = list_open()
    never_open = {"meetings.edit_annex", "meetings.remove_annex", "budget_meeting.proposal_file"}
    if state is MeetingState.IN_SESSION:
        never_open.add("meetings.written_annex")
    assert ways.keys() - {endpoint for endpoint, _ in before} == never_open
    assert (len(search(member, "månadslön")), len(list_pages_with_title())) == (1, 6)

    assert office.post(f"{SHARED}/{file_id}").status_code == 303

    assert (list_open(), search(member, "månadslön"), list_pages_with_title()) == (set(), [], [])
    assert member.get(f"{DAY}/bilaga/2").status_code == 200
    assert office.get(f"{DAY}/bilaga/1").data == SALARY

    office.post(f"{SHARED}/{file_id}", data=office.get(SHARED).form(f"{SHARED}/{file_id}"))
    assert list_open() == before


def test_removing_says_who_reads_and_withdraws_in_the_same_press(
    db_session, world, meeting, file_id, sent, office, member
):
    words = office.get(REMOVE).words
    assert "kan fortfarande läsa den efter inloggning, i version 1 av kallelsen och under Läs handlingar" in words
    assert "med sin egen länk" in words

    submit(office, REMOVE)

    assert member.get(f"{DAY}/bilaga/1").status_code == 404
    db_session.expire_all()
    make.send_summons(db_session, world, meeting)
    assert (fetch_first(member), fetch_first(office)) == (404, 200)
    assert "Bilaga 1, återkallad" in member.get(f"{DAY}/kallelse/1").words
    assert office.get(f"/diarium/{meeting.case_id}/handling/1/fil/{file_id}").data == SALARY
    logged = [entry.sentence for entry in audit_log.list_entries(db_session, meeting) if "annex.w" in entry.action]
    assert logged == [f"återkallade bilaga 1 (fil {file_id})"]


def test_an_annex_that_was_never_sent_is_removed_without_a_word_more(annex, item, office):
    for path in (REMOVE, f"{DAY}/bilaga/1/andra", f"{DAY}/dagordning/{item.id}/ta-bort"):
        assert STATEMENT not in office.get(path).words


@pytest.mark.parametrize(
    "post", [{"withdraw": None}, {"withdraw": None, "offered": None}], ids=["declined", "not yet offered"]
)
def test_the_agenda_offers_to_withdraw_afterwards(file_id, sent, office, member, post):
    submit(office, REMOVE, **post)
    assert fetch_first(member) == 200

    action = f"{SHARED}/{file_id}"
    data = office.get(f"{DAY}/dagordning").form(action)
    assert [office.post(action, data=data).status_code for _ in range(2)] == [303, 303]

    assert fetch_first(member) == 404
    assert "Återkalla bilaga" not in office.get(f"{DAY}/dagordning").words


def test_only_a_file_of_this_meeting_can_be_withdrawn(db_session, sent, office):
    assert office.post(f"{SHARED}/{sent.file_version_id}").status_code == 404
    assert db_session.scalars(select(WithdrawnAnnex)).all() == []


def test_the_button_asks_before_it_removes_an_item_that_was_sent(meeting, item, sent, office):
    path = f"{DAY}/dagordning/{item.id}/ta-bort"

    assert office.post(path, data={"do": "ask_if_shared"}).location == path
    assert "Det här kan fortfarande läsas" in office.get(path).words


def test_removing_an_item_withdraws_the_ticked_annexes_and_restoring_it_does_not_share_them(
    db_session, meeting, item, file_id, sent, office, member
):
    submit(office, f"{DAY}/dagordning/{item.id}/ta-bort", withdraw=f"annex:{meeting.id}:{file_id}")
    assert (fetch_first(member), member.get(f"{DAY}/bilaga/2").status_code) == (404, 200)

    action = office.get(f"{DAY}/borttaget").tree.find(".//main//form").get("action")
    assert office.post(action).status_code == 303

    assert fetch_first(member) == 404
    assert "Lönesamtal, är återkallad" in office.get(f"{DAY}/dagordning").words


def test_of_two_annexes_with_the_same_bytes_only_the_removed_one_is_withdrawn(
    db_session, world, director, meeting, item, annex, office, member
):
    annex_files.add_annex(
        db_session, actor=director, meeting=meeting, item_id=item.id, filename="b.pdf", content=SALARY
    )
    make.send_summons(db_session, world, meeting)

    submit(office, f"{DAY}/bilaga/3/ta-bort")

    assert [member.get(f"{DAY}/bilaga/{number}").status_code for number in (1, 3)] == [200, 404]


def test_a_replaced_annex_is_read_until_it_is_withdrawn(
    db_session, world, director, meeting, item, annex, sent, office, member
):
    action = f"{SHARED}/{annex.file_version_id}"
    names = {"kind": "bilaga", "title": "Ny", "filename": "ny.pdf", "media_type": PDF}
    new = files.store(db_session, actor=director, content=build_pdf("Rättad"), after=annex.file_version, **names)
    annex.secrecy = PROVISION
    annex_files.attach_stored_files(
        db_session, actor=director, meeting=meeting, item_id=item.id, papers=[("Ny", new.id, "")]
    )
    assert member.get(f"{DAY}/bilaga/1").data == SALARY

    office.post(action, data=office.get(f"{DAY}/dagordning").form(action))

    assert member.get(f"{DAY}/bilaga/1").status_code == 404
    db_session.expire_all()
    make.send_summons(db_session, world, meeting, release_reason="Går i säker e-post")
    assert (fetch_first(member), member.get(f"{DAY}/bilaga/1").data) == (404, files.read_content(new))


def test_a_mark_on_the_record_stops_a_removed_annex_but_not_one_on_the_agenda(
    db_session, director, meeting, sent, office, member
):
    annex_files.remove_annex(db_session, actor=director, meeting=meeting, number=1)
    path = f"/diarium/{meeting.case_id}/handling/1/sekretess"
    words = office.get(path).words
    assert "Återkalla bilaga 1" in words
    assert "Bilaga 2 till sammanträdet 2017-02-24" in words
    assert "Ledamöter, ersättare och revisorer läser den efter inloggning" in words

    submit(office, path, provision=PROVISION, withdraw=None)

    assert (fetch_first(member), member.get(f"{DAY}/bilaga/2").status_code) == (404, 200)
    assert "Stängd av en sekretessmarkering" in office.get(SHARED).words
    office.post(path, data={"do": "unmark"})
    assert fetch_first(member) == 200


def test_a_marked_annex_stays_secret_when_it_is_removed(db_session, director, meeting, annex, sent, member):
    annex.secrecy = PROVISION
    assert fetch_first(member) == 200

    annex_files.remove_annex(db_session, actor=director, meeting=meeting, number=1)

    assert fetch_first(member) == 404


def test_a_marked_item_says_who_reads_it_and_offers_its_removed_annex(
    db_session, world, director, meeting, item, file_id, sent, office, member
):
    annex_files.remove_annex(db_session, actor=director, meeting=meeting, number=1)
    path = f"{DAY}/dagordning/{item.id}"
    page = office.get(path, follow_redirects=True)
    assert STATEMENT not in page.words

    saved = office.post(path, data=page.form() | {"secrecy": PROVISION}, headers={"Accept": "application/json"})

    assert "Ledamöter, ersättare och revisorer läser dem efter inloggning" in saved.json["regions"]["lasare"]
    page = office.get(path, follow_redirects=True)
    (key,) = [button.get("value") for button in page.tree.iterfind(".//button[@name='withdraw']")]
    office.post(path, data=page.form() | {"withdraw": key})
    assert (fetch_first(member), member.get(f"{DAY}/bilaga/2").status_code) == (404, 200)


def test_marking_a_case_names_those_who_got_its_item_by_email(
    db_session, world, director, meeting, item, office, outbox
):
    case = register_cases.open_case(db_session, actor=director, heading="Tvist")
    path = f"/diarium/{case.id}/sekretess"
    assert STATEMENT not in office.get(path).words
    item.case_id = case.id
    make.send_summons(db_session, world, meeting)
    for email in outbox():
        email.sent_at = email.created_at

    words = office.get(path).words

    sent_to = words.partition("Skickat med e-post till ")[2].partition("Det kan inte återkallas")[0]
    assert world.chair.person.name in sent_to


def test_a_packet_with_a_withdrawn_annex_is_closed_and_made_anew(db_session, director, meeting, sent, office, member):
    packets.request_packet(db_session, actor=director, meeting=meeting)
    finish_packet(db_session, b"%PDF with")
    assert "Handlingspaketet till sammanträdet" in office.get(REMOVE).words

    submit(office, REMOVE)

    assert member.get(f"{DAY}/handlingspaket.pdf").status_code == 404
    assert office.get(f"{DAY}/handlingspaket.pdf").data == b"%PDF with"
    db_session.expire_all()
    assert [paper.number for paper in packets.build_contents(db_session, meeting).papers] == [2]
    assert list(db_session.scalars(select(Packet.state).order_by(Packet.id))) == [JobState.DONE, JobState.QUEUED]
    finish_packet(db_session, b"%PDF without")
    assert member.get(f"{DAY}/handlingspaket.pdf").data == b"%PDF without"


def test_a_packet_that_has_left_names_its_recipients_and_one_in_the_queue_is_held_back(
    db_session, world, meeting, annex, office, outbox
):
    make.send_summons(db_session, world, meeting, with_packet=True)
    finish_packet(db_session, b"%PDF with")
    gone = next(email for email in outbox() if email.recipient == world.chair.person.email)
    gone.sent_at = gone.created_at
    assert f"Det har skickats med e-post till {world.chair.person.name} och kan" in office.get(REMOVE).words
    assert "med e-post till en person och kan" in office.get(f"{DAY}/bilaga/1/andra").words

    submit(office, REMOVE)

    db_session.expire_all()
    shapes = {(email is gone, len(email.attachments), "som en PDF" in email.body) for email in outbox()}
    assert shapes == {(True, 2, True), (False, 1, False)}


@pytest.mark.parametrize("path", ["/diarium/{case_id}/handling/1/sekretess", f"{DAY}/bilaga/1/andra"])
def test_a_mark_offers_to_withdraw_an_annex_on_the_agenda(meeting, file_id, sent, office, member, path):
    path = path.format(case_id=meeting.case_id)
    key = f"annex:{meeting.id}:{file_id}"
    assert office.get(path).tree.find(f".//input[@type='checkbox'][@value='{key}']").get("checked") is None

    submit(office, path, provision=PROVISION, secrecy=PROVISION, withdraw=key)

    assert (fetch_first(member), member.get(f"{DAY}/bilaga/2").status_code) == (404, 200)
    assert "Bilagan är återkallad" in member.get(f"{DAY}/bilaga/1").words
    assert "Skickad med kallelsens version 1." in office.get(SHARED).words


def test_many_annexes_are_folded_and_the_next_summons_warns_of_a_withdrawn_one(
    db_session, world, director, meeting, item, file_id, office
):
    annex_files.add_annex(
        db_session, actor=director, meeting=meeting, item_id=item.id, filename="c.pdf", content=SALARY
    )
    make.send_summons(db_session, world, meeting)
    page = office.get(f"/diarium/{meeting.case_id}/sekretess")
    assert len(page.tree.findall(".//details//input[@name='withdraw']")) == 3

    office.post(f"{SHARED}/{file_id}")
    agenda.add_item(db_session, actor=director, meeting=meeting, heading="Ett till")

    assert "står kvar på dagordningen Bilaga 1, Lönesamtal" in office.get(f"{DAY}/kallelse").words


@pytest.mark.parametrize("marked", ["", "/handling/1"], ids=["case", "record"])
def test_a_summons_that_a_mark_stops_is_sent_anew_without_what_is_secret(
    db_session, meeting, sent, office, outbox, marked
):
    def deliver():
        db_session.commit()
        mailer = transport.create_mailer(settings())
        while delivery.deliver_next(settings(), mailer):
            pass
        db_session.expire_all()

    path = f"/diarium/{meeting.case_id}{marked}/sekretess"
    assert "Den stoppar e-posten som är i kö" in office.get(path).words
    submit(office, path, provision=PROVISION)
    deliver()
    stopped = outbox()
    assert f"Skicka kallelsen på nytt till {len(stopped)} personer" in office.get("/oversikt").words
    page = office.get("/brev")
    assert ("Skicka igen" in page.words, "Rätta adressen" in page.words) == (False, False)
    assert f'href="{DAY}/kallelse"' in page.text
    office.post(f"/brev/{stopped[0].id}/igen")
    db_session.expire_all()
    assert stopped[0].failed_at

    action = f"{DAY}/kallelse/skicka-igen"
    office.post(action, data=office.get(f"{DAY}/kallelse").form(action))
    deliver()

    anew = outbox()[len(stopped) :]
    assert [email.recipient for email in anew if email.sent_at] == [email.recipient for email in stopped]
    assert sent.file_version.sha256 not in {file["sha256"] for email in anew for file in email.attachments}
    assert "stoppade" not in office.get("/oversikt").words


def test_unmarking_a_removed_annex_twice_is_logged_once(db_session, director, meeting, annex, file_id, sent):
    annex.secrecy = PROVISION
    annex_files.remove_annex(db_session, actor=director, meeting=meeting, number=1)

    for _ in range(2):
        annex_withdrawal.unmark_file(db_session, director, meeting=meeting, file_id=file_id)

    assert [entry.action for entry in audit_log.list_entries(db_session, meeting)].count("annex.unmarked") == 1


def test_an_annex_that_the_newest_summons_lacks_is_read_only_in_the_older(
    db_session, world, director, meeting, file_id, sent
):
    annex_files.remove_annex(db_session, actor=director, meeting=meeting, number=1)
    make.send_summons(db_session, world, meeting)

    (exposure,) = annex_withdrawal.list_exposures(db_session, {FILES: {file_id}})

    assert exposure.readers.endswith("kan fortfarande läsa den efter inloggning, i version 1 av kallelsen.")


def test_a_meeting_that_was_held_without_a_summons_is_read_only_after_login(
    db_session, director, meeting, file_id, clock
):
    set_papers_by_link(db_session, director, on=True)
    clock.stop("2017-02-27T12:00")
    record_held_meeting(db_session, actor=director, meeting=meeting, opened_at=time(9), closed_at=time(11))

    (exposure,) = annex_withdrawal.list_exposures(db_session, {FILES: {file_id}})

    assert ("efter inloggning" in exposure.readers, "utan inloggning" in exposure.readers) == (True, False)


def test_a_closed_packet_exposes_nothing_and_opens_when_the_annex_is_shared_again(
    db_session, director, meeting, file_id, sent
):
    packets.request_packet(db_session, actor=director, meeting=meeting)
    finish_packet(db_session, b"%PDF with")

    annex_withdrawal.set_withdrawn(db_session, director, meeting=meeting, file_id=file_id, withdrawn=True)
    assert withdrawal_services.list_exposures(db_session, {FILES: {file_id}}) == []

    annex_withdrawal.set_withdrawn(db_session, director, meeting=meeting, file_id=file_id, withdrawn=False)
    assert len(withdrawal_services.list_exposures(db_session, {FILES: {file_id}})) == 1


def test_a_message_does_not_offer_a_withdrawn_annex(db_session, meeting, file_id, sent, office):
    before = {row.file.id for row in list_case_files(db_session, meeting.case_id)}
    submit(office, REMOVE)
    assert before - {row.file.id for row in list_case_files(db_session, meeting.case_id)} == {file_id}


def test_a_release_of_the_summons_asks_about_a_withdrawn_annex(db_session, file_id, sent, office):
    record_id = db_session.scalar(select(RecordFile.record_id).filter_by(file_version_id=file_id))
    submit(office, REMOVE)
    request = office.post("/diarium/utlamnande/ny", data={"subject": "Kallelsen", "received_on": "2017-02-14"}).location
    office.post(f"{request}/handlingar", data={"record_ids": record_id})
    form = {"outcome": "given", "record_ids": record_id, "delivery": "email", "email": "fragar@annat.example"}

    page = office.post(f"{request}/svar", data=form)

    assert page.status_code == 422
    assert "fil 2: bilagan är återkallad" in page.words
    assert "Fil 2: Lönesamtal.pdf" in page.words
    assert office.post(f"{request}/svar", data=form | {"release_reason": "Den är offentlig"}).status_code == 303


def test_an_annex_stays_withdrawn_where_its_meeting_is_imported(
    app, db_session, shared_database, meeting, file_id, sent, office
):
    submit(office, REMOVE)
    content = exchange.export_meeting(db_session, meeting.day)
    reset_database(app, db_session, shared_database)

    exchange.import_meeting(db_session, actor=None, content=content)

    withdrawn = select(FileVersion.filename).join(WithdrawnAnnex)
    assert (json.loads(content)["version"], db_session.scalars(withdrawn).all()) == (7, ["Lönesamtal.pdf"])
