"""A change of a summoned meeting reaches those who hold the old version, and old answers do not count."""

from datetime import date, time, timedelta

import pytest
from sqlalchemy import select, update

from app.association.organisation.models import Seat
from app.association.register.models import Record
from app.kernel.core import clock as real_clock
from app.meetings.agenda import queries
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.domain.summons.sent_elsewhere import OutsideMethod, OutsideSending
from app.meetings.agenda.queries.summons.replies import list_upcoming_replies
from app.meetings.agenda.routes.meeting.tasks import list_summons_tasks
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.meeting import change_notices
from app.meetings.agenda.services.summons import sent_elsewhere
from app.meetings.agenda.services.summons.replies import give_answer
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from tests.factories import board
from tests.factories import meetings as make
from tests.factories.people import create_person
from tests.integration.meetings.agenda.samples import DAY
from tests.integration.meetings.agenda.test_replies import edit_meeting

APRIL = "/sammantraden/2017-04-07"


@pytest.fixture
def summoned(db_session, world, meeting):
    """The meeting of 24 February, to which the chair has answered that she cannot come."""
    make.send_summons(db_session, world, meeting)
    give_answer(db_session, actor=None, meeting=meeting, person_id=world.chair.person_id, answer=ReplyAnswer.ABSENT)
    return meeting


@pytest.fixture
def due(app, db_session, director):
    """Return a function that maps the office's tasks on meetings to their last days."""

    def map_tasks():
        db_session.commit()
        db_session.expire_all()
        with app.test_request_context():
            return {task.text: task.due for task in list_summons_tasks(db_session, director, real_clock.today())}

    return map_tasks


def change(office, path=DAY, *, tell=True, **values):
    fields = office.get(f"{path}/andra").form() | values
    if not tell:
        del fields["tell"]
    return office.post(f"{path}/andra", data=fields)


def list_answers(session, meeting):
    rows = queries.list_replies(session, meeting.id)
    return [(row.answer, row.serves_for_id) for row in rows if row.answer or row.serves_for_id]


def test_a_move_is_told_in_the_same_press_without_the_agenda(
    office, db_session, world, director, summoned, outbox, due
):
    agenda.add_item(db_session, actor=director, meeting=summoned, heading="Halvskrivet ärende")
    recipients = queries.find_last_summons(db_session, summoned.id).recipients
    words = office.get(f"{DAY}/andra").words
    assert all(recipient.name in words for recipient in recipients)
    count = len(outbox())

    assert change(office, held_on="2017-04-07").status_code == 303

    emails = outbox()[count:]
    assert [email.recipient for email in emails] == [recipient.email for recipient in recipients]
    assert emails[0].heading == "Styrelsens sammanträde är flyttat: fredag den 7 april 2017 kl. 09.00–15.00"
    assert "Svara på nytt" in emails[0].body
    assert (emails[0].calendar_method, emails[0].attachments) == ("REQUEST", [])
    assert ":20170407T" in emails[0].calendar
    assert "Halvskrivet" not in emails[0].body
    assert list(due()) == ["Skicka en reviderad kallelse till sammanträdet 7 april 2017"]
    assert list_answers(db_session, summoned) == []
    give_answer(db_session, actor=None, meeting=summoned, person_id=world.chair.person_id, answer=ReplyAnswer.ATTENDS)


@pytest.mark.parametrize("is_drafting", [False, True])
def test_before_the_summons_a_move_tells_nobody_and_moves_the_last_day(
    office, db_session, director, meeting, outbox, due, is_drafting
):
    if is_drafting:
        agenda.add_item(db_session, actor=director, meeting=meeting, heading="Lokaler")
    (last_day,) = due().values()
    fields = office.get(f"{DAY}/andra").form()

    office.post(f"{DAY}/andra", data=fields | {"held_on": "2017-02-17"})

    assert ("tell" in fields, len(outbox())) == (False, 0)
    assert due() == {"Skicka kallelsen till sammanträdet 17 februari 2017": last_day - timedelta(days=7)}


def test_an_untold_move_is_a_task_for_today_until_it_is_told(office, summoned, outbox, due):
    task = "Meddela att sammanträdet 7 april 2017 är flyttat"
    count = len(outbox())

    change(office, held_on="2017-04-07", tell=False)

    assert (len(outbox()), due()[task]) == (count, real_clock.today())
    fields = office.get(f"{APRIL}/meddela").form()
    for _ in range(2):
        office.post(f"{APRIL}/meddela", data=fields)
    assert len(outbox()) == count + 12
    assert task not in due()


@pytest.mark.parametrize("moved", [{"held_on": "2017-04-07"}, {"starts_at": "17:00", "ends_at": "20:00"}])
def test_an_answer_to_another_time_counts_nowhere(office, db_session, world, director, summoned, moved):
    assert len(list_answers(db_session, summoned)) == 2  # the chair's, and the substitute who is asked for her

    change(office, tell=False, **moved)

    db_session.expire_all()
    assert list_answers(db_session, summoned) == []
    assert {(row.answer, row.serves_for) for row in list_upcoming_replies(db_session, date(2017, 2, 1))} == {
        (None, None)
    }
    open_meeting(db_session, actor=director, meeting=summoned)
    present_ids = [row.person_id for row in draft_rows.list_attendances(db_session, summoned.id) if row.present]
    assert world.chair.person_id in present_ids


def test_a_revised_summons_with_new_hours_asks_again(office, db_session, world, summoned, due):
    change(office, tell=False, starts_at="17:00", ends_at="20:00")
    db_session.expire_all()

    make.send_summons(db_session, world, summoned)

    assert {(row.answer, row.moved) for row in queries.list_replies(db_session, summoned.id)} == {(None, False)}
    assert due() == {}


def test_a_move_taken_back_untold_leaves_the_answers_and_tells_nobody(office, db_session, summoned, outbox, due):
    answers = list_answers(db_session, summoned)
    count = len(outbox())
    change(office, held_on="2017-04-07", tell=False)

    change(office, APRIL, held_on="2017-02-24")

    assert (due(), len(outbox()), list_answers(db_session, summoned)) == ({}, count, answers)


def test_a_move_taken_back_after_it_was_told_must_be_told_too(office, db_session, world, summoned, due):
    change(office, held_on="2017-04-07")
    change(office, APRIL, held_on="2017-02-24", tell=False)
    assert due()["Meddela att sammanträdet 24 februari 2017 är flyttat"] == real_clock.today()

    summons = make.send_summons(db_session, world, summoned)

    assert summons.data["andringar"] == [
        "Sammanträdet är flyttat till fredag den 24 februari 2017 (tidigare fredag den 7 april 2017)."
    ]
    assert due() == {}


def test_a_new_place_keeps_the_answers_and_is_shown_once_told(office, as_user, db_session, world, summoned, due):
    answers = list_answers(db_session, summoned)

    change(office, place="Stadshuset")

    assert (due(), list_answers(db_session, summoned)) == ({}, answers)
    assert "kl. 09.00–15.00, Stadshuset" in as_user(world.chair).get(DAY).words


def test_a_day_within_the_notice_period_must_be_confirmed(office, db_session, summoned, outbox):
    tomorrow = real_clock.today() + timedelta(days=1)
    count = len(outbox())

    refused = change(office, held_on=tomorrow.isoformat())

    db_session.expire_all()
    assert (refused.status_code, summoned.held_on, len(outbox())) == (422, date(2017, 2, 24), count)
    assert "Meddela dem trots att beskedet är sent" in refused.words
    office.post(f"{DAY}/andra", data=refused.form() | {"late_accepted": "y"})
    assert len(outbox()) == count + 12
    assert "senare än arbetsordningen säger" in office.get(f"/sammantraden/{tomorrow}/handelser").words


def test_after_a_summons_outside_the_office_tells_them_itself(office, db_session, director, meeting, outbox, due):
    sending = OutsideSending(real_clock.today(), OutsideMethod.POST)
    sent_elsewhere.record_outside_summons(db_session, actor=director, meeting=meeting, outside=sending, after_version=0)
    assert "Meddela själv" in office.get(f"{DAY}/andra").words

    office.post(f"{DAY}/stall-in", data={"reason": "Snöoväder"})

    assert due() == {"Meddela att sammanträdet 24 februari 2017 är inställt": real_clock.today()}
    office.post(f"{DAY}/meddela", data=office.get(f"{DAY}/meddela").form() | {"do": "by_hand"})
    assert (due(), len(outbox())) == ({}, 0)


@pytest.mark.parametrize("tell", [True, False])
def test_a_reinstated_meeting_is_told_or_a_task_for_today(office, summoned, outbox, due, tell):
    office.post(f"{DAY}/stall-in", data={"reason": "Fel dag"})
    assert due() == {}
    count = len(outbox())

    office.post(f"{DAY}/hall-anda", data=office.get(DAY).form(f"{DAY}/hall-anda") if tell else {})

    assert [email.calendar_method for email in outbox()[count:]] == ["REQUEST"] * 12 * tell
    assert due().get("Meddela att sammanträdet 24 februari 2017 hålls ändå") == (None if tell else real_clock.today())


def test_an_applicant_is_told_of_a_move_and_of_a_cancellation(office, db_session, world, meeting, outbox, due):
    applicant = create_person(db_session, "Fatima Hadad")
    applicant.email = "fatima@medlefors.example"
    application = board.create_ready_application(db_session, world, applicant=applicant)
    board.place_on_agenda(db_session, world, application, meeting)
    make.send_summons(db_session, world, meeting)

    subjects = ("Ändrad dag för behandlingen", "Sammanträdet om er ansökan är inställt")

    def list_notices():
        return [email.body for email in outbox() if email.heading.startswith(subjects)]

    change(office, place="Stadshuset")
    assert list_notices() == []
    change(office, held_on="2017-04-07", tell=False)
    db_session.expire_all()
    make.send_summons(db_session, world, meeting)
    assert list(due()) == ["Meddela att sammanträdet 7 april 2017 är flyttat"]  # a summons does not reach her

    office.post(f"{APRIL}/meddela", data=office.get(f"{APRIL}/meddela").form())
    office.post(f"{APRIL}/stall-in", data=office.get(f"{APRIL}/stall-in").form() | {"reason": "Snöoväder"})

    moved, cancelled = list_notices()
    assert "tas upp vid sammanträdet den 7 april 2017" in moved
    assert "Sammanträdet den 7 april 2017 är inställt" in cancelled
    assert [email.body for email in outbox() if email.heading.startswith(subjects[1])] == [cancelled]
    assert due() == {}


def test_a_move_past_the_end_of_a_seat_takes_the_meeting_out_of_that_calendar(
    db_session, world, director, summoned, outbox
):
    leaver = world.board_users[3].person
    db_session.execute(update(Seat).filter_by(person_id=leaver.id).values(valid_to=date(2017, 3, 31)))
    edit_meeting(db_session, world, summoned, held_on=date(2017, 4, 7))
    count = len(outbox())

    change_notices.notify_recipients(db_session, actor=director, meeting=summoned)

    (removal,) = (email for email in outbox()[count:] if email.recipient == leaver.email)
    assert removal.calendar_method == "CANCEL"
    assert removal.heading == "Du kallas inte längre: Styrelsens sammanträde fredag den 24 februari 2017"


def test_somebody_without_an_address_is_told_by_hand_and_that_is_registered_once(
    db_session, world, director, summoned, outbox
):
    world.board_users[3].person.email = ""
    edit_meeting(db_session, world, summoned, starts_at=time(10))
    count = len(outbox())

    change_notices.notify_recipients(db_session, actor=director, meeting=summoned)
    for _ in range(2):
        change_notices.record_notified_by_hand(db_session, actor=director, meeting=summoned)

    notices = select(Record.counterpart).filter_by(content="Besked om att sammanträdet 2017-02-24 har ny tid")
    assert db_session.scalars(notices.order_by(Record.id)).all() == ["11 mottagare", "1 mottagare"]
    assert len(outbox()) == count + 11
