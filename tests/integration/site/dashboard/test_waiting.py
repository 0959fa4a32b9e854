"""The one list of what others owe."""

import re

from app.association.reminders.services import send_due_reminders
from app.meetings.agenda import queries
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.services.summons import replies
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle, meetings

PAGE = "/oversikt/vantar-pa-andra"
SEND = "/paminnelser/skicka"


def test_those_who_have_not_answered_a_summons_are_reminded_on_request(office, db_session, world, outbox, clock):
    meeting = meetings.create_seed_meeting(db_session, world)
    meetings.send_summons(db_session, world, meeting)
    absent_id = world.board_users[3].person_id
    replies.give_answer(db_session, actor=None, meeting=meeting, person_id=absent_id, answer=ReplyAnswer.ABSENT)
    asked_ids = {row.person_id for row in queries.list_replies(db_session, meeting.id)}
    earlier = len(outbox())

    form = office.get(PAGE).form(SEND)
    assert [office.post(SEND, data=form).location for _ in range(2)] == [PAGE, PAGE]
    clock.stop("2017-02-23T10:00")
    send_due_reminders(db_session)

    reminded_ids = []
    for message in outbox()[earlier:]:
        reply = replies.find_reply_by_token(db_session, re.search(r"/sammantraden/svar/(\S+)", message.body)[1])
        assert reply.person.email == message.recipient
        reminded_ids.append(reply.person_id)
    assert sorted(reminded_ids) == sorted(asked_ids - {absent_id, meeting.convener_id})


def test_a_signature_that_is_also_a_task_is_listed_once(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    version = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)

    page = as_user(world.administrator).get(PAGE)

    assert len(page.tree.xpath("//main//a[starts-with(@href, '/sammantraden/')]")) == len(version.signers)
