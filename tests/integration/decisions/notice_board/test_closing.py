"""A notice that comes down keeps the record of how long it was up and that it was shown (K20)."""

from datetime import date, timedelta

from sqlalchemy import insert, select, update

from app.association.register.models import Record
from app.decisions.notice_board import queries
from app.decisions.notice_board.models import BoardWatch, Posting
from app.decisions.notice_board.services import proofs, take_down
from tests.factories import cycle
from tests.integration.decisions.notice_board.test_posting_kept import is_rejected_by_database

DAY = "/sammantraden/2016-11-18"
DOWN = "2016-12-13T00:00"


def add_watch_span(session, start, end, pause=60):
    session.add(BoardWatch(first_seen_at=start, last_seen_at=end, longest_pause=pause))


def get_digital_posting(session, meeting):
    session.flush()
    return queries.list_meeting_postings(session, meeting.id)[0]


def test_rule_k20_a_notice_comes_down_with_its_record_and_no_second_proof(db_session, world, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    add_watch_span(db_session, cycle.AFTERNOON, clock.stop("2016-12-01T02:00"))
    add_watch_span(db_session, clock.stop("2016-12-01T05:20"), clock.stop("2016-12-12T23:59"), 240)
    clock.stop(DOWN)

    take_down.take_down_due_notices(db_session)

    posting = get_digital_posting(db_session, meeting)
    assert (posting.broken_at, posting.down_on) == (None, date(2016, 12, 13))
    clock.stop("2017-02-01T10:00")
    display = proofs.load_display_record(db_session, posting)
    assert display.sentence == "Visad 22 dagar av 22, längsta uppehåll 3 timmar 20 minuter."
    contents = db_session.scalars(select(Record.content).where(Record.content.startswith("Bevis")))
    assert list(contents) == ["Bevis om anslag §§ 1–8"]


def test_the_office_and_the_auditor_see_how_the_notice_has_been_shown(db_session, world, as_user, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    posting = get_digital_posting(db_session, meeting)
    add_watch_span(db_session, cycle.AFTERNOON, clock.stop("2016-11-22T10:00"), 240)
    add_watch_span(db_session, clock.stop("2016-11-22T12:00"), clock.stop("2016-11-22T13:00"))
    page = as_user(world.auditor).get(f"{DAY}/efter")
    assert "Visningstid Visad 2 dagar av 2, längsta uppehåll 2 timmar." in page.words
    assert "2016-11-22 kl. 10.00" in page.words
    assert as_user(world.auditor).get(f"{DAY}/anslag/{posting.id}/anslagstid").status_code == 404

    add_watch_span(db_session, clock.stop("2016-11-22T13:01"), clock.stop("2016-12-12T23:50"))
    clock.stop(DOWN)
    take_down.take_down_due_notices(db_session)
    db_session.flush()

    assert "Visad 22 dagar av 22" in as_user(world.auditor).get(f"{DAY}/efter").words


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
    take_down.take_down_due_notices(db_session)
    posting = get_digital_posting(db_session, meeting)
    services_broken = update(Posting).values(broken_at=clock.move(hours=1))
    assert not is_rejected_by_database(db_session, services_broken)

    for change in (
        {"taken_down_at": None},
        {"taken_down_at": clock.move(days=1)},
        {"broken_at": None},
        {"proof_id": None},
        {"proof_id": posting.minutes_version.file_version_id},
        {"down_on": None},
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
        proofs.record_seen(db_session, at=cycle.AFTERNOON + timedelta(minutes=minutes))

    rows = db_session.scalars(select(BoardWatch).order_by(BoardWatch.id)).all()
    assert [row.longest_pause for row in rows] == [600, 0]
