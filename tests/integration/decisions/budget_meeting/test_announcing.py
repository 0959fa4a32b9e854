"""The meeting that adopts the budget is public and announced, with its proposal (rule F19)."""

from datetime import date, time

import pytest

from app.decisions.budget_meeting import queries, services
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.meeting.not_held import NotHeldCause
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.sent_elsewhere import OutsideMethod, OutsideSending
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.meeting import change_notices, planning
from app.meetings.agenda.services.summons import send_summons
from app.meetings.agenda.services.summons.sent_elsewhere import record_outside_summons
from app.meetings.minutes.services.lifecycle import adjournment_days, not_held
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from tests.factories import cycle
from tests.factories.meetings import create_meeting
from tests.factories.people import create_member_boards, create_notice_board
from tests.integration.finance.budget.conftest import desk

__all__ = ["desk"]

PROPOSAL = "/anslagstavla/budget/2017-02-24"
ANNOUNCEMENT = "/sammantraden/2017-02-24/tillkannagivande"


@pytest.fixture
def boards(desk):
    return create_member_boards(desk.session, desk.world)


@pytest.fixture
def meeting(desk, boards):
    """A meeting with the budget for 2018 on its agenda, not yet summoned."""
    meeting = create_meeting(desk.session, desk.world)
    desk.draft(state="6 000 000")
    desk.fill("/budget/2018/1/styrelsen", meeting=meeting.id)
    desk.session.expire_all()
    return meeting


def summon(desk, meeting, after_version=0):
    return send_summons.send_summons(desk.session, actor=desk.actor, meeting=meeting, after_version=after_version)


def list_registrar_emails(outbox):
    return [mail for mail in outbox() if mail.subject_type == "meeting_announcement"]


@pytest.mark.both_databases
def test_rule_f19_the_summons_announces_the_meeting_and_opens_the_proposal(
    desk, meeting, boards, new_client, outbox, public_address
):
    anyone = new_client()
    assert anyone.get(PROPOSAL).status_code == 404
    assert "sparas som filer och når ingen" in desk.client.get("/sammantraden/2017-02-24/kallelse").words

    summons = summon(desk, meeting)

    assert summons.data["tid"]["detaljer"].startswith("Sammanträdet är offentligt")
    assert "Sammanträdet är offentligt" in outbox()[0].body
    mails = list_registrar_emails(outbox)
    assert [mail.recipient for mail in mails] == [board.registrar_email for board in boards]
    assert public_address + PROPOSAL in mails[0].body
    assert PROPOSAL in anyone.get("/anslagstavla").text
    assert PROPOSAL in anyone.get("/anslagstavla/flode.xml").text
    assert f"{PROPOSAL}/bilagor/1" in anyone.get(PROPOSAL).text
    with anyone.get(f"{PROPOSAL}/bilagor/1") as file:
        assert file.data.startswith(b"PK")

    annex_files.edit_annex(desk.session, actor=desk.actor, meeting=meeting, number=1, title="Budget", secrecy="19:3")
    assert anyone.get(f"{PROPOSAL}/bilagor/1").status_code == 404


def test_the_days_are_recorded_and_a_new_place_or_a_cancellation_is_passed_on(
    desk, meeting, boards, outbox, new_client
):
    summon(desk, meeting)
    assert ANNOUNCEMENT in desk.client.get("/oversikt").text
    assert ANNOUNCEMENT in desk.client.get("/sammantraden/2017-02-24").text
    for board, day in zip(boards, ("2017-02-14", "2017-02-15", "2017-02-16"), strict=True):
        desk.send(f"{ANNOUNCEMENT}/tavla/{board.id}", {f"tavla-{board.id}-posted_on": day})
    desk.send(f"{ANNOUNCEMENT}/tavla/{boards[2].id}/skicka", {})

    def days():
        desk.session.flush()
        desk.session.expire_all()
        rows = queries.map_announcements_by_board(desk.session, meeting.id)
        return [rows[board_id].posted_on for board_id in sorted(rows)]

    assert days() == [date(2017, 2, 14), date(2017, 2, 15), None]  # the last is in the future
    assert len(list_registrar_emails(outbox)) == 4

    values = {"held_on": meeting.held_on, "starts_at": time(9), "ends_at": time(12)}
    office = {"actor": desk.actor, "meeting": meeting}
    planning.edit_meeting(desk.session, version=meeting.version_id, place="Folkets hus", **office, **values)
    summon(desk, meeting, after_version=1)
    assert days() == [None] * 3
    assert ["Folkets hus" in mail.body for mail in list_registrar_emails(outbox)[4:]] == [True] * 3

    send_summons.cancel_meeting(desk.session, reason="Snöoväder", **office)
    assert days() == []
    assert [mail.heading[:6] for mail in list_registrar_emails(outbox)[7:]] == ["Ta ned"] * 3
    assert new_client().get(PROPOSAL).status_code == 404


def test_an_announcement_waits_for_a_missing_address(desk, meeting, boards, outbox):
    boards[0].registrar_email = ""
    summon(desk, meeting)

    assert len(list_registrar_emails(outbox)) == 2
    with pytest.raises(DomainError, match="no_registrar"):
        services.send_to_registrar(desk.session, actor=None, meeting=meeting, board_id=boards[0].id)


def test_a_meeting_without_the_budget_is_not_public(db_session, world, outbox, client):
    board, *_ = create_member_boards(db_session, world)
    meeting = cycle.create_summoned_meeting(db_session, world, date(2017, 2, 24))

    assert list_registrar_emails(outbox) == []
    assert client.get(PROPOSAL).status_code == 404
    with pytest.raises(DomainError, match="not_announced"):
        services.send_to_registrar(db_session, actor=None, meeting=meeting, board_id=board.id)


def test_a_summons_sent_outside_klubba_opens_the_proposal_and_mails_nobody(desk, meeting, boards, outbox, new_client):
    arguments = {"actor": desk.actor, "meeting": meeting}
    outside = OutsideSending(date(2017, 2, 10), OutsideMethod.EMAIL)
    record_outside_summons(desk.session, outside=outside, after_version=0, **arguments)

    assert new_client().get(PROPOSAL).status_code == 200
    assert len(queries.map_announcements_by_board(desk.session, meeting.id)) == len(boards)
    send_summons.cancel_meeting(desk.session, reason="Snöstorm", **arguments)
    assert new_client().get(PROPOSAL).status_code == 404
    assert not outbox()


def test_a_new_summons_keeps_the_announcements_and_a_new_board_gets_one(desk, meeting, boards, outbox):
    arguments = {"actor": desk.actor, "meeting": meeting}
    summon(desk, meeting)
    services.register_posting(desk.session, board_id=boards[0].id, posted_on=date(2017, 2, 15), **arguments)
    annex_files.edit_annex(desk.session, number=1, title="Förslag till budget", secrecy="", **arguments)

    summon(desk, meeting, after_version=1)
    added = create_notice_board(desk.session, "Kansliets anslagstavla", digital=False)
    added.registrar_email = "kansli@alvbygden.example"
    services.send_to_registrar(desk.session, board_id=added.id, **arguments)

    rows = queries.map_announcements_by_board(desk.session, meeting.id)
    assert [rows[board.id].posted_on for board in (*boards, added)] == [date(2017, 2, 15), None, None, None]
    recipients = [mail.recipient for mail in list_registrar_emails(outbox)]
    assert recipients == [board.registrar_email for board in (*boards, added)]


def test_a_told_move_is_announced_anew(desk, meeting, boards, outbox, new_client):
    summon(desk, meeting)
    count = len(list_registrar_emails(outbox))
    page = desk.client.get("/sammantraden/2017-02-24/andra")
    assert all(board.name in page.words for board in boards)

    desk.client.post("/sammantraden/2017-02-24/andra", data=page.form() | {"held_on": "2017-04-07"})

    mails = list_registrar_emails(outbox)[count:]
    assert [mail.recipient for mail in mails] == [board.registrar_email for board in boards]
    assert "fredag den 7 april 2017" in mails[0].body
    assert "fredag den 7 april 2017" in new_client().get("/anslagstavla/budget/2017-04-07").words.lower()


def test_rule_f19_the_day_that_the_budget_is_adjourned_to_is_announced(
    as_user, desk, meeting, boards, outbox, new_client, clock
):
    (item_id,) = summon(desk, meeting).data["budgetarenden"]
    count = len(list_registrar_emails(outbox))
    clock.stop("2017-02-24T12:00")
    at = {"actor": desk.actor, "meeting": meeting}
    open_meeting(desk.session, **at)
    facts = cycle.load_minutes_facts(desk.session, meeting)
    budget = next(each for each in facts.paragraphs if each.agenda_item_id == item_id)
    days = {
        "starts_on": meeting.held_on,
        "starts_at": time(12),
        "resumes_on": date(2017, 3, 10),
        "resumes_at": time(16),
    }

    adjournment_days.adjourn_to_day(desk.session, **at, **days, first_paragraph_id=budget.id, tell=True)

    clock.stop("2017-03-01T12:00")
    mails = list_registrar_emails(outbox)[count:]
    assert [mail.recipient for mail in mails] == [board.registrar_email for board in boards]
    assert "fredag den 10 mars 2017 kl. 16.00" in mails[0].body
    assert "fredag den 10 mars 2017 kl. 16.00" in new_client().get(PROPOSAL).words
    assert "återupptar sitt sammanträde fredag" in new_client().get("/anslagstavla").words
    assert queries.list_unposted_meetings(desk.session, date(2017, 3, 1)) == [meeting]
    services.register_posting(desk.session, **at, board_id=boards[0].id, posted_on=date(2017, 3, 1))

    adjournment_days.call_off_resumption(desk.session, **at, tell=True)

    assert "10 mars 2017 kl. 16.00" in list_registrar_emails(outbox)[-1].body
    assert list_registrar_emails(outbox)[-1].heading.startswith("Ta ned")
    assert "Inget sammanträde är utlyst" in new_client().get("/anslagstavla").words
    assert "Budgeten behandlades inte vid sammanträdet den 24 februari" in new_client().get(PROPOSAL).words
    office = as_user(desk.world.director)
    assert "Förslaget står på dagordningen" in office.get("/budget/2018/1").words
    meeting.state = MeetingState.ATTESTED
    assert "står inte längre på någon dagordning" in office.get("/budget/2018/1").words


def test_rule_f19_the_public_is_not_sent_to_the_room_of_a_remote_meeting(desk, meeting, boards, outbox, new_client):
    summon(desk, meeting)
    count = len(outbox())
    url = "/sammantraden/2017-02-24/andra"
    values = desk.client.get(url).form() | {"is_remote": "y", "digital_link": ""}
    assert "Ange länken" in desk.client.post(url, data=values).words

    desk.client.post(url, data=values | {"digital_link": "https://video.example/1"})

    assert "hålls helt på distans" in outbox()[count].heading
    public = [new_client().get(address).words for address in (PROPOSAL, "/anslagstavla")]
    for text in (*public, list_registrar_emails(outbox)[-1].body):
        assert ("på distans" in text, meeting.place in text, "video.example" in text) == (True, False, False)


def test_a_meeting_that_was_not_held_needs_no_announcement(desk, meeting, clock):
    summon(desk, meeting)
    clock.stop("2017-02-24T18:00")
    assert queries.list_unposted_meetings(desk.session, meeting.held_on) == [meeting]
    not_held.record_not_held(desk.session, actor=desk.actor, meeting=meeting, cause=NotHeldCause.NOBODY_CAME)
    assert queries.list_unposted_meetings(desk.session, meeting.held_on) == []


def list_posting_days(session, meeting):
    rows = queries.map_announcements_by_board(session, meeting.id)
    return [rows[board_id].posted_on for board_id in sorted(rows)]


def test_a_board_without_an_address_is_renewed_when_the_office_has_told_it(desk, meeting, boards, outbox):
    at = {"actor": desk.actor, "meeting": meeting}
    today = date(2017, 2, 15)
    boards[0].registrar_email = ""
    summon(desk, meeting)
    for board in boards:
        services.register_posting(desk.session, **at, board_id=board.id, posted_on=today)
    hours = {"held_on": meeting.held_on, "starts_at": time(9), "ends_at": time(12)}
    planning.edit_meeting(desk.session, **at, **hours, version=meeting.version_id, place="Folkets hus")

    change_notices.notify_recipients(desk.session, **at)
    assert list_posting_days(desk.session, meeting) == [today, None, None]
    services.register_posting(desk.session, **at, board_id=boards[1].id, posted_on=today)
    change_notices.record_notified_by_hand(desk.session, **at)

    assert list_posting_days(desk.session, meeting) == [None, today, None]
    rows = queries.map_announcements_by_board(desk.session, meeting.id).values()
    assert ["Folkets hus" in row.occasion for row in rows] == [True] * 3
    recipients = [mail.recipient for mail in list_registrar_emails(outbox)]
    assert recipients == [board.registrar_email for board in boards[1:]] * 2


def test_a_resumption_is_mailed_only_on_request_and_not_where_it_is_posted(desk, meeting, boards, outbox, clock):
    (item_id,) = summon(desk, meeting).data["budgetarenden"]
    clock.stop("2017-02-24T12:00")
    at = {"actor": desk.actor, "meeting": meeting}
    open_meeting(desk.session, **at)
    facts = cycle.load_minutes_facts(desk.session, meeting)
    adjournment = {
        "first_paragraph_id": next(each.id for each in facts.paragraphs if each.agenda_item_id == item_id),
        "starts_on": meeting.held_on,
        "starts_at": time(12),
        "resumes_on": date(2017, 3, 10),
        "resumes_at": time(16),
    }
    adjournment_days.adjourn_to_day(desk.session, **at, **adjournment)
    assert len(list_registrar_emails(outbox)) == 3
    services.register_posting(desk.session, **at, board_id=boards[0].id, posted_on=date(2017, 2, 24))

    adjournment_days.adjourn_to_day(desk.session, **at, **adjournment, tell=True)
    adjournment_days.call_off_resumption(desk.session, **at)

    recipients = [mail.recipient for mail in list_registrar_emails(outbox)[3:]]
    assert recipients == [board.registrar_email for board in boards[1:]]
    assert list_posting_days(desk.session, meeting) == [date(2017, 2, 24), None, None]
