"""A notice that comes down leaves a proof of how long it was up and that it was shown (K20)."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from sqlalchemy import insert, select, update

from app.association.register.models import Record
from app.decisions.notice_board import queries, services
from app.decisions.notice_board.models import BoardWatch, Posting
from app.decisions.notice_board.services import proving
from app.documents.files import services as files
from tests.factories import cycle
from tests.integration.decisions.notice_board.test_posting_kept import is_rejected_by_database

DAY = "/sammantraden/2016-11-18"
ATTESTED = date(2016, 11, 21)
DOWN = "2016-12-13T00:00"


def add_watch_span(session, start, end, pause=60):
    session.add(BoardWatch(first_seen_at=start, last_seen_at=end, longest_pause=pause))


def get_digital_posting(session, meeting):
    session.flush()
    return queries.list_meeting_postings(session, meeting.id)[0]


def test_rule_k20_the_proof_says_that_the_notice_was_shown_the_whole_time(db_session, world, clock):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    add_watch_span(db_session, cycle.AFTERNOON, clock.stop("2016-12-01T02:00"))
    add_watch_span(db_session, clock.stop("2016-12-01T05:20"), clock.stop("2016-12-12T23:59"), 240)
    clock.stop(DOWN)

    services.take_down_due_notices(db_session)

    posting = get_digital_posting(db_session, meeting)
    proof = posting.closing_proof.data
    assert posting.broken_at is None
    assert proof["slutsats"] == (
        "Anslaget satt uppe från och med den 21 november 2016 till och med den 12 december 2016, "
        "den sista dagen för överklagande."
    )
    assert proof["anslaget_togs_ned"] == "2016-12-13"
    assert proof["uppsatt_av"] == proof["nedtaget_av"]
    assert proof["nedtaget_av"].startswith("Automatiskt")
    assert proof["visning"][1:] == [
        "Visad 22 dagar av 22, längsta uppehåll 3 timmar 20 minuter.",
        "Ett uppehåll på högst 12 timmar bryter inte överklagandetiden.",
    ]
    assert proof["uppehall"] == [
        {"fran": "2016-12-01 kl. 02.00", "till": "2016-12-01 kl. 05.20", "langd": "3 timmar 20 minuter"}
    ]
    assert proof["fingeravtryck"] == version.sha256
    assert proof["avbrott"] == ""
    contents = db_session.scalars(select(Record.content).where(Record.content.startswith("Bevis")).order_by(Record.id))
    assert list(contents) == [
        "Bevis om anslag §§ 1–8, Digital anslagstavla",
        "Bevis om anslagstid §§ 1–8, Digital anslagstavla",
    ]


def test_rule_k20_the_proof_of_a_broken_notice_says_that_it_was_broken(db_session, world, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    posting = get_digital_posting(db_session, meeting)
    add_watch_span(db_session, cycle.AFTERNOON, cycle.AFTERNOON + timedelta(hours=5))
    clock.stop("2016-11-24T09:00")
    services.resolve_display_gaps(
        db_session, actor=cycle.office(world), meeting_id=meeting.id, posting_id=posting.id, was_displayed=False
    )
    db_session.expire_all()

    proof = posting.closing_proof.data
    assert proof["slutsats"] == (
        "Anslaget sattes upp den 21 november 2016 men visades inte hela tiden. Det togs ned den "
        "24 november 2016 och ersattes av ett nytt anslag."
    )
    assert proof["avbrott"].startswith("Överklagandetiden räknas från det nya anslaget")
    assert "Visad 1 dag av 4" in proof["visning"][1]
    assert proof["underskrift"] == {"namn": "Maj Lindell", "roll": "förbundschef"}


@pytest.mark.parametrize("broken", [False, True])
def test_rule_f7_a_physical_board_has_its_own_proof_of_what_was_registered(db_session, world, physical, clock, broken):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    posting = services.register_posting(
        db_session, actor=cycle.office(world), meeting_id=meeting.id, board_id=physical.id, posted_on=ATTESTED
    )
    values = {"actor": None, "meeting_id": meeting.id, "posting_id": posting.id}
    clock.stop("2016-12-14T09:00")
    if broken:
        services.mark_broken(db_session, **values)
        services.repost_notice(db_session, **values, posted_on=date(2016, 12, 14))
    else:
        services.register_taken_down(db_session, **values, taken_down_on=date(2016, 12, 13))

    proof = posting.closing_proof.data
    assert proof["uppsatt_av"] == "Maj Lindell"
    assert proof["visning"][0].startswith("Anslagstavlan är fysisk.")
    assert len(proof["visning"]) == (1 if broken else 2)
    assert proof["uppehall"] == []
    assert proof["anslaget_togs_ned"] == ("2016-12-14" if broken else "2016-12-13")


def test_the_office_and_the_auditor_see_how_the_notice_has_been_shown_and_the_proof(db_session, world, as_user, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    posting = get_digital_posting(db_session, meeting)
    add_watch_span(db_session, cycle.AFTERNOON, clock.stop("2016-11-22T10:00"), 240)
    add_watch_span(db_session, clock.stop("2016-11-22T12:00"), clock.stop("2016-11-22T13:00"))
    page = as_user(world.auditor).get(f"{DAY}/efter")
    assert "Visningstid Visad 2 dagar av 2, längsta uppehåll 2 timmar." in page.words
    assert "tis 22 nov 2016 kl. 10.00" in page.words
    assert as_user(world.auditor).get(f"{DAY}/anslag/{posting.id}/anslagstid").status_code == 404

    add_watch_span(db_session, clock.stop("2016-11-22T13:01"), clock.stop("2016-12-12T23:50"))
    clock.stop(DOWN)
    services.take_down_due_notices(db_session)
    db_session.flush()

    auditor = as_user(world.auditor)
    assert "Läs beviset om anslagstid" in auditor.get(f"{DAY}/efter").words
    read = auditor.get(f"{DAY}/anslag/{posting.id}/anslagstid")
    assert read.heading == "Bevis om anslagstid, Digital anslagstavla"
    assert "Visad 22 dagar av 22" in read.words
    word = auditor.get(f"{DAY}/anslag/{posting.id}/anslagstid.docx")
    assert word.data == files.read_content(get_digital_posting(db_session, meeting).closing_proof)


def test_rule_k20_the_database_refuses_to_take_a_whole_notice_down_early(db_session, world, physical, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    posting = get_digital_posting(db_session, meeting)
    values = {c.name: getattr(posting, c.name) for c in Posting.__table__.columns}
    early, due = clock.stop("2016-12-12T20:00"), clock.stop(DOWN)

    assert is_rejected_by_database(db_session, update(Posting).values(taken_down_at=early))
    other = values | {"id": 99, "notice_board_id": physical.id}
    assert is_rejected_by_database(db_session, insert(Posting).values(other | {"taken_down_at": early}))
    assert not is_rejected_by_database(db_session, update(Posting).values(taken_down_at=due))


def test_rule_k20_database_rejects_duplicate_short_or_premature_notices(db_session, world, physical):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    posting = get_digital_posting(db_session, meeting)
    values = {c.name: getattr(posting, c.name) for c in Posting.__table__.columns} | {"id": 99}
    elsewhere = values | {"notice_board_id": physical.id}

    assert is_rejected_by_database(db_session, insert(Posting).values(values))  # the same board twice
    short = {"last_day": date(2016, 12, 9), "take_down_on": date(2016, 12, 10)}
    assert is_rejected_by_database(db_session, insert(Posting).values(elsewhere | short))
    before = {"posted_on": date(2016, 11, 20)}
    assert is_rejected_by_database(db_session, insert(Posting).values(elsewhere | before))
    assert not is_rejected_by_database(db_session, insert(Posting).values(elsewhere))


def test_rule_k20_set_once_columns_of_a_notice_cannot_be_changed(db_session, world, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    add_watch_span(db_session, cycle.AFTERNOON, clock.stop("2016-12-12T23:59"))
    clock.stop(DOWN)
    services.take_down_due_notices(db_session)
    posting = get_digital_posting(db_session, meeting)
    services_broken = update(Posting).values(broken_at=clock.move(hours=1))
    assert not is_rejected_by_database(db_session, services_broken)

    for change in (
        {"taken_down_at": None},
        {"taken_down_at": clock.move(days=1)},
        {"broken_at": None},
        {"proof_id": None},
        {"proof_id": posting.closing_proof_id},
        {"closing_proof_id": None},
    ):
        assert is_rejected_by_database(db_session, update(Posting).values(change)), change


def test_rule_k20_watch_spans_can_only_grow(db_session, world, clock):
    now = cycle.AFTERNOON
    add_watch_span(db_session, now, now + timedelta(hours=2), 60)
    db_session.flush()

    for change in (
        {"last_seen_at": now + timedelta(hours=1)},
        {"longest_pause": 0},
        {"first_seen_at": now - timedelta(hours=1)},
    ):
        assert is_rejected_by_database(db_session, update(BoardWatch).values(change)), change
    assert not is_rejected_by_database(db_session, update(BoardWatch).values(last_seen_at=now + timedelta(hours=3)))


def test_rule_k20_longest_pause_between_probes_is_stored(db_session, world, clock):
    for minutes in (0, 5, 6, 15, 40):
        proving.record_seen(db_session, at=cycle.AFTERNOON + timedelta(minutes=minutes))

    rows = db_session.scalars(select(BoardWatch).order_by(BoardWatch.id)).all()
    assert [row.longest_pause for row in rows] == [600, 0]
