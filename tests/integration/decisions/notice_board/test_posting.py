"""Notices of attested minutes: put up, not touched, taken down in time (K17-K20, F7, F28)."""

from datetime import date, timedelta

import pytest
from sqlalchemy import select

from app.association.register.models import Record
from app.decisions.notice_board import queries
from app.decisions.notice_board.services import postings, proofs, take_down, verification
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from app.meetings.agenda.domain.meeting.states import MeetingState
from tests.factories import cycle
from tests.factories.people import create_notice_board
from tests.support import tampering

ATTESTED = date(2016, 11, 21)


def list_postings(session, meeting):
    session.flush()
    return list(queries.list_meeting_postings(session, meeting.id))


def put_up(session, meeting, board, day=ATTESTED, actor=None):
    return postings.register_postings(session, actor=actor, meeting_id=meeting.id, board_ids=[board.id], posted_on=day)[
        0
    ]


def test_rule_k19_the_digital_notice_goes_up_the_day_that_the_last_one_signs(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    *most, last = cycle.signers(world)
    for user in most:
        cycle.sign(db_session, meeting, version, user)
    assert list_postings(db_session, meeting) == []

    cycle.sign(db_session, meeting, version, last)

    (posting,) = list_postings(db_session, meeting)
    assert (posting.posted_on, posting.attested_on) == (ATTESTED, ATTESTED)
    assert (posting.last_day, posting.take_down_on) == (date(2016, 12, 12), date(2016, 12, 13))
    assert (posting.paragraphs, posting.kept_at) == ("§§ 1–8", "Förbundets kansli")
    assert posting.posted_by == "Klubba"
    assert meeting.state is MeetingState.POSTED


def test_rule_f7_the_meeting_is_posted_when_every_board_of_the_charter_has_its_notice(db_session, world, physical):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    assert meeting.state is MeetingState.ATTESTED
    assert queries.list_missing_boards(db_session, meeting.id) == [physical]

    put_up(db_session, meeting, physical)

    assert meeting.state is MeetingState.POSTED
    assert queries.list_missing_boards(db_session, meeting.id) == []
    assert [p.notice_board.name for p in list_postings(db_session, meeting)] == [
        "Digital anslagstavla",
        "Kansliets anslagstavla",
    ]


def test_rule_k19_digital_board_with_notices_cannot_become_physical(client, db_session, sign_in, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    address = f"/forbundet/anslagstavlor/{list_postings(db_session, meeting)[0].notice_board_id}"
    sign_in(client, world.director)
    form = client.get(address).form() | {"place": "Entrén"}

    assert client.post(address, data=form).status_code == 303
    del form["digital"]
    assert "Tavlan har haft anslag" in client.post(address, data=form).words
    assert "§§ 1–8" in client.get("/anslagstavla").words


def test_rule_f7_the_boards_share_one_registered_proof(db_session, world, physical):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    put_up(db_session, meeting, physical, actor=cycle.office(world))

    digital, other = list_postings(db_session, meeting)

    assert digital.proof is other.proof
    first, second = other.proof.data["tavlor"]
    assert first["plats"].endswith("/anslagstavla")
    assert second == {"namn": "Kansliets anslagstavla", "plats": "Kansliets entré", "uppsatt": "2016-11-21"}
    assert other.proof.data["tavla"]["namn"] == (  # for an office's own template from before the list
        "Digital anslagstavla (uppsatt 2016-11-21) och Kansliets anslagstavla (uppsatt 2016-11-21)"
    )
    assert other.proof.data["underskrift"] == {"namn": "Maj Lindell", "roll": "förbundschef"}
    assert other.proof.data["overklagande_sista_dag"] == "2016-12-12"
    contents = list(
        db_session.scalars(select(Record.content).where(Record.content.startswith("Bevis")).order_by(Record.id))
    )
    assert contents == ["Bevis om anslag §§ 1–8"]


def test_the_command_line_gives_the_newest_proof(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    draft = cycle.create_closed_meeting(db_session, world, date(2016, 12, 9))
    db_session.flush()

    proof = proofs.render_proof(db_session, meeting.held_on, None)

    assert proof.filename == "anslagsbevis-2016-11-18.docx"
    assert proof.rendered.content.startswith(b"PK")
    with pytest.raises(DomainError) as refused:
        proofs.render_proof(db_session, draft.held_on, None)
    assert refused.value.code == "posting.nothing_posted"


def test_rule_k19_the_day_on_a_physical_board_is_neither_before_the_attestation_nor_coming(
    db_session, world, physical, clock
):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    clock.move(days=1)

    for day, code in (
        (ATTESTED - timedelta(days=1), "posting.before_attestation"),
        (ATTESTED + timedelta(days=2), "posting.in_future"),
    ):
        with pytest.raises(DomainError) as refused:
            put_up(db_session, meeting, physical, day)
        assert (refused.value.code, refused.value.field) == (code, "posted_on")

    assert put_up(db_session, meeting, physical, ATTESTED).posted_on == ATTESTED


def test_a_notice_is_put_up_once_on_each_board_and_only_on_the_charters(db_session, world, physical):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    ended = create_notice_board(db_session, "Biblioteket", digital=False)
    ended.ended_on = date(2015, 12, 31)
    put_up(db_session, meeting, physical)

    for board, code in (
        (physical, "posting.already_up"),
        (world.notice_board, "posting.already_up"),
        (ended, "posting.no_such_board"),
    ):
        with pytest.raises(DomainError) as refused:
            put_up(db_session, meeting, board)
        assert refused.value.code == code


def test_rule_o5_nothing_is_posted_of_minutes_that_are_not_attested(db_session, world, physical):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)

    with pytest.raises(DomainError) as refused:
        put_up(db_session, meeting, physical)

    assert refused.value.code == "attest.not_done"


def test_a_digital_board_that_the_charter_gets_later_shows_the_notice_from_today(db_session, world, clock):
    world.notice_board.ended_on = date(2016, 1, 1)
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    assert list_postings(db_session, meeting) == []
    assert meeting.state is MeetingState.ATTESTED
    board = create_notice_board(db_session, "Nya anslagstavlan")
    clock.move(days=2)

    with pytest.raises(DomainError) as refused:
        put_up(db_session, meeting, board, ATTESTED)
    posting = put_up(db_session, meeting, board, ATTESTED + timedelta(days=2))

    assert (refused.value.code, refused.value.field) == ("posting.digital_today", "posted_on")
    assert posting.last_day == date(2016, 12, 14)
    assert meeting.state is MeetingState.POSTED


def test_rule_k20_the_digital_notice_is_taken_down_the_day_after_the_last_day(db_session, world, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    (posting,) = list_postings(db_session, meeting)

    cycle.record_board_watch(db_session, clock.stop("2016-12-12T23:59"))
    take_down.take_down_due_notices(db_session)
    assert posting.taken_down_at is None
    assert [notice.id for notice in queries.list_public_notices(db_session, date(2016, 12, 12))] == [posting.id]

    now = clock.stop("2016-12-13T00:00")
    assert queries.list_public_notices(db_session, date(2016, 12, 13)) == []
    take_down.take_down_due_notices(db_session)
    assert posting.taken_down_at == now
    assert meeting.state is MeetingState.FINAL
    assert audit_log.list_state_changes(db_session, meeting)[-1].event == "finish"


def test_rule_k20_the_meeting_is_final_only_when_every_board_is_empty(db_session, world, physical, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    other = put_up(db_session, meeting, physical)
    db_session.flush()

    cycle.record_board_watch(db_session, clock.stop("2016-12-13T09:00"))
    take_down.take_down_due_notices(db_session)
    assert meeting.state is MeetingState.POSTED

    take_down.confirm_stayed_up(db_session, actor=None, meeting_id=meeting.id, posting_id=other.id)

    assert meeting.state is MeetingState.FINAL


def test_rule_f7_a_board_that_was_forgotten_keeps_the_meeting_open(db_session, world, physical, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    cycle.record_board_watch(db_session, clock.stop("2016-12-13T00:00"))

    take_down.take_down_due_notices(db_session)
    assert meeting.state is MeetingState.ATTESTED
    put_up(db_session, meeting, physical, date(2016, 12, 13))
    assert meeting.state is MeetingState.POSTED


def test_extract_has_no_announcement_sentence_without_a_posting(db_session, world):
    world.notice_board.ended_on = date(2016, 1, 1)
    _, version = cycle.create_attested_minutes(db_session, world)

    assert postings.describe_announcement(db_session, version.id) == ""


def test_rule_k20_broken_notice_is_reposted_with_a_new_period(db_session, world, physical, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    first = put_up(db_session, meeting, physical)
    db_session.flush()
    clock.move(days=5)
    postings.mark_broken(db_session, actor=None, meeting_id=meeting.id, posting_id=first.id)

    reposted = postings.repost_notice(
        db_session, actor=None, meeting_id=meeting.id, posting_id=first.id, posted_on=date(2016, 11, 26)
    )

    assert first.broken_at is not None
    assert first.taken_down_at is not None
    assert reposted.last_day == date(2016, 12, 19)
    assert reposted.proof.data["avbrott"].startswith("Ett tidigare anslag")
    assert meeting.state is MeetingState.POSTED


def test_rule_k20_only_a_broken_notice_is_reposted_and_only_once(db_session, world, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    (posting,) = list_postings(db_session, meeting)

    def repost():
        return postings.repost_notice(
            db_session, actor=None, meeting_id=meeting.id, posting_id=posting.id, posted_on=ATTESTED
        )

    with pytest.raises(DomainError) as unbroken:
        repost()
    postings.mark_broken(db_session, actor=None, meeting_id=meeting.id, posting_id=posting.id)
    postings.mark_broken(db_session, actor=None, meeting_id=meeting.id, posting_id=posting.id)
    repost()
    with pytest.raises(DomainError) as twice:
        repost()
    with pytest.raises(DomainError) as down:
        postings.mark_broken(db_session, actor=None, meeting_id=meeting.id, posting_id=posting.id)

    assert (unbroken.value.code, twice.value.code) == ("posting.not_broken", "posting.not_broken")
    assert down.value.code == "posting.already_down"


def test_rule_k20_broken_period_does_not_end_until_the_notice_is_reposted(db_session, world, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    (posting,) = list_postings(db_session, meeting)
    postings.mark_broken(db_session, actor=None, meeting_id=meeting.id, posting_id=posting.id)
    clock.stop("2016-12-20T09:00")

    take_down.take_down_due_notices(db_session)

    assert posting.taken_down_at is None
    assert meeting.state is MeetingState.POSTED
    assert [notice.id for notice in queries.list_public_notices(db_session, date(2016, 12, 20))] == [posting.id]


def test_a_posting_of_another_meeting_is_not_found(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    other, _ = cycle.create_attested_minutes(db_session, world, date(2016, 10, 18))
    (posting,) = list_postings(db_session, meeting)

    with pytest.raises(NotFound):
        postings.mark_broken(db_session, actor=None, meeting_id=other.id, posting_id=posting.id)


def test_a_notice_without_a_proof_is_verified_by_the_log(db_session, world):
    cycle.create_attested_minutes(db_session, world)
    tampering.execute(db_session, "UPDATE posting SET proof_id = NULL")
    db_session.expire_all()
    assert verification.verify_postings(db_session)[0].findings == ()

    days = "posted_on = '2016-11-22', last_day = '2016-12-13', take_down_on = '2016-12-14'"
    tampering.execute(db_session, f"UPDATE posting SET {days}")
    db_session.expire_all()

    assert "loggen anger en annan sista dag" in str(verification.verify_postings(db_session)[0].findings[-1])


def test_an_extract_names_the_first_day_on_the_associations_own_boards(db_session, world, clock):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    clock.move(days=1)
    wall = create_notice_board(db_session, "Kansliets anslagstavla", digital=False)
    put_up(db_session, meeting, wall, date(2016, 11, 22))

    sentence = postings.describe_announcement(db_session, version.id)

    assert sentence == "Justeringen tillkännagavs på förbundets anslagstavla den 21 november 2016."


def test_a_new_notice_is_never_dated_by_the_broken_one(db_session, world, physical, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    first = put_up(db_session, meeting, physical)
    db_session.flush()
    clock.move(days=5)
    where = {"actor": None, "meeting_id": meeting.id}
    postings.mark_broken(db_session, posting_id=first.id, **where)

    with pytest.raises(DomainError, match="before_earlier"):
        postings.repost_notice(db_session, posting_id=first.id, posted_on=first.posted_on, **where)
    new = postings.repost_notice(db_session, posting_id=first.id, posted_on=date(2016, 11, 26), **where)
    with pytest.raises(DomainError, match="before_earlier"):
        postings.correct_posting_day(db_session, posting_id=new.id, posted_on=first.posted_on, all_boards=True, **where)
