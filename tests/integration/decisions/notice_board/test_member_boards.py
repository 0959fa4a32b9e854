"""Minutes are announced by every member kommun and region, and only that starts the appeal."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services import association as association_services
from app.association.organisation.services import members as member_services
from app.association.organisation.services import notice_boards as notice_board_services
from app.decisions.notice_board import domain, queries
from app.decisions.notice_board.routes import panels_and_tasks
from app.decisions.notice_board.services import postings, take_down, verification
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.meeting.states import MeetingState
from tests.factories import cycle
from tests.factories.people import create_member_boards, create_notice_board, postpone_local_members
from tests.integration.after_the_meeting import world

__all__ = ["world"]

PAGE = "/sammantraden/2016-11-18/efter"
NOTICES = "/sammantraden/2016-11-18/anslag"


def post(session, meeting, board, day):
    return postings.register_postings(session, actor=None, meeting_id=meeting.id, board_ids=[board.id], posted_on=day)[
        0
    ]


def last_day(session, version):
    session.flush()
    return queries.get_appeal_period(session, version.id).last_day


def list_posting_requests(outbox):
    return [mail for mail in outbox() if mail.subject_type == "notice_request"]


@pytest.mark.both_databases
def test_rule_f7_the_appeal_period_runs_from_the_last_members_notice(
    db_session, world, clock, outbox, client, public_address
):
    region, alvby, norrsele = create_member_boards(db_session, world)
    meeting, version = cycle.create_attested_minutes(db_session, world)
    (digital_posting,) = queries.list_meeting_postings(db_session, meeting.id)

    mails = list_posting_requests(outbox)
    assert [mail.recipient for mail in mails] == [board.registrar_email for board in (region, alvby, norrsele)]
    assert mails[0].heading.startswith("Sätt upp anslag senast 23 november 2016")
    assert "Paragrafer: §§ 1–8\nJusteringsdatum: 2016-11-21" in mails[0].body
    assert digital_posting.proof is None

    clock.stop("2016-11-24T10:00")
    post(db_session, meeting, region, date(2016, 11, 22))
    post(db_session, meeting, alvby, date(2016, 11, 24))
    assert (last_day(db_session, version), meeting.state) == (None, MeetingState.ATTESTED)
    assert postings.describe_announcement(db_session, version.id) == ""
    for address in ("/anslagstavla", "/anslagstavla/flode.xml"):
        assert domain.LAST_DAY_PENDING in client.get(address).text

    final = post(db_session, meeting, norrsele, date(2016, 11, 23))

    assert last_day(db_session, version) == date(2016, 12, 15)
    assert meeting.state is MeetingState.POSTED
    assert final.proof.data["overklagande_sista_dag"] == "2016-12-15"
    assert queries.list_public_notices(db_session, date(2016, 11, 24))[0].appeal_until == date(2016, 12, 15)
    assert postings.describe_announcement(db_session, version.id).endswith("24 november 2016.")
    assert verification.verify_postings(db_session)[0].findings == ()

    postings.mark_broken(db_session, actor=None, meeting_id=meeting.id, posting_id=final.id)
    assert last_day(db_session, version) is None


def test_rule_f7_the_period_never_ends_while_a_member_has_no_board(db_session, world, clock, public_address):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    cycle.record_board_watch(db_session, clock.stop("2017-02-01T10:00"))
    take_down.take_down_due_notices(db_session)

    assert (last_day(db_session, version), meeting.state) == (None, MeetingState.ATTESTED)
    assert queries.list_members_without_board(db_session, version.id) == world.members[2:]

    cycle.post_at_members(db_session, world, meeting)

    assert (last_day(db_session, version), meeting.state) == (date(2017, 2, 22), MeetingState.POSTED)


def test_boards_and_members_that_come_later_leave_earlier_notices_alone(db_session, world, public_address):
    postpone_local_members(db_session, world)
    meeting, version = cycle.create_attested_minutes(db_session, world)

    for member in world.members:
        member.joined_on = None
    create_member_boards(db_session, world)
    member_services.add_member(db_session, actor=None, name="Malå kommun", party_type=PartyType.MUNICIPALITY)

    assert last_day(db_session, version) == date(2016, 12, 12)
    assert queries.list_missing_boards(db_session, meeting.id) == []
    assert queries.list_waiting_boards(db_session, date(2016, 11, 21)) == []


def test_rule_k20_a_board_without_a_public_address_starts_no_appeal_period(db_session, world):
    postpone_local_members(db_session, world)
    meeting, version = cycle.create_attested_minutes(db_session, world)
    (digital_posting,) = queries.list_meeting_postings(db_session, meeting.id)

    assert (digital_posting.reachable, meeting.state) == (False, MeetingState.ATTESTED)
    assert last_day(db_session, version) is None
    assert digital_posting.proof is None

    wall = create_notice_board(db_session, "Entrén", digital=False)
    post(db_session, meeting, wall, date(2016, 11, 21))
    assert last_day(db_session, version) == date(2016, 12, 12)
    assert digital_posting.proof.data["tavlor"][0]["plats"].startswith("Ingen publik adress")


def test_the_office_names_a_members_board_sends_the_notice_and_records_the_day(
    app, db_session, world, client, sign_in, outbox, monkeypatch
):
    with_mail = replace(app.extensions["settings"], smtp_host="127.0.0.1")
    monkeypatch.setitem(app.extensions, "settings", with_mail)
    board = create_notice_board(db_session, "Stadshuset", digital=False)
    meeting, version = cycle.create_attested_minutes(db_session, world)
    alvby = world.members[3]
    sign_in(client, world.director)
    question = f"/forbundet/medlemmar/{alvby.id}/anslagstavla"
    assert question in client.get("/forbundet").text
    assert question in client.get(PAGE).text
    with pytest.raises(DomainError, match="no_registrar"):
        postings.send_to_registrar(db_session, actor=None, meeting_id=meeting.id, board_id=board.id)

    answer = {"board_id": board.id, "registrar_email": "registrator@alvby.example"}
    assert client.post(question, data=client.get(question).form() | answer).status_code == 303
    assert client.post(f"{NOTICES}/tavla/{board.id}/skicka").status_code == 303
    assert "registrator@alvby.example" in client.get(PAGE).words
    day = {f"tavla-{board.id}-posted_on": "2016-11-21"}
    assert client.post(f"{NOTICES}/tavla/{board.id}", data=day).status_code == 303

    assert [mail.recipient for mail in list_posting_requests(outbox)] == ["registrator@alvby.example"]
    assert queries.list_members_without_board(db_session, version.id) == [world.members[2], world.members[4]]
    assert question not in client.get("/forbundet").text
    with pytest.raises(DomainError, match="board_member_fixed"):
        notice_board_services.set_member_board(db_session, actor=None, member_id=world.members[4].id, board_id=board.id)


def test_the_page_warns_until_the_court_of_appeal_is_set(db_session, world, client, sign_in):
    cycle.create_attested_minutes(db_session, world)
    sign_in(client, world.director)
    link = f".//main//a[@href='/forbundet/forvaltningsratt?next={PAGE}']"

    def warns(court):
        charter = replace(get_charter(db_session), appeal_court=court)
        association_services.change_settings(db_session, actor=None, charter=charter)
        return client.get(PAGE).tree.find(link) is not None

    assert (warns(""), warns("Förvaltningsrätten i Umeå")) == (True, False)


def test_the_court_is_asked_for_at_the_lock_and_reaches_the_registrars(db_session, world, as_user, outbox):
    association_services.change_settings(
        db_session, actor=None, charter=replace(get_charter(db_session), appeal_court="")
    )
    create_member_boards(db_session, world)
    meeting = cycle.create_closed_meeting(db_session, world)
    office = as_user(world.director)
    lock = "/sammantraden/2016-11-18/las"
    question = f"/forbundet/forvaltningsratt?next={lock}"
    assert question in office.get(lock).text

    assert office.post(question, data={"appeal_court": "Förvaltningsrätten i Luleå"}).location == lock

    assert question not in office.get(lock).text
    cycle.freeze_and_sign(db_session, world, meeting)
    assert ["Förvaltningsrätten i Luleå" in mail.body for mail in list_posting_requests(outbox)] == [True] * 3


def test_the_members_boards_share_one_task(app, db_session, world):
    create_member_boards(db_session, world)
    cycle.create_attested_minutes(db_session, world)

    with app.test_request_context():
        tasks = panels_and_tasks.list_notice_tasks(db_session, cycle.office(world), date(2016, 11, 21))

    assert [(task.href, task.due) for task in tasks] == [(PAGE, date(2016, 11, 23))]


def test_announcing_again_replaces_a_notice_that_is_down_but_not_one_that_is_up(db_session, world, clock):
    boards = create_member_boards(db_session, world)
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    clock.stop("2016-11-24T10:00")
    down, broken, still_up = (post(db_session, meeting, board, date(2016, 11, 22)) for board in boards)
    where = {"actor": None, "meeting_id": meeting.id}
    down.taken_down_at, down.down_on = clock.stop("2016-12-14T10:00"), date(2016, 12, 14)
    postings.mark_broken(db_session, posting_id=broken.id, **where)  # so the period is not over after all
    assert down.broken_at is None

    postings.announce_again(db_session, posting_id=down.id, **where)

    assert (down.broken_at is not None, still_up.broken_at) == (True, None)
    with pytest.raises(DomainError, match=r"posting\.before_earlier"):
        post(db_session, meeting, boards[0], date(2016, 12, 10))  # the earlier notice was still up then
    assert post(db_session, meeting, boards[0], date(2016, 12, 14)).last_day == date(2017, 1, 4)


def test_a_notice_that_is_still_up_is_no_reason_to_announce_again(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    (posting,) = queries.list_meeting_postings(db_session, meeting.id)

    with pytest.raises(DomainError, match=r"posting\.not_early"):
        postings.announce_again(db_session, actor=None, meeting_id=meeting.id, posting_id=posting.id)
