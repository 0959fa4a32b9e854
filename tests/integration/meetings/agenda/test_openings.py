"""Who has opened the summons, what is new to each reader, and the reminder to the others."""

from datetime import date, time

import pytest
from sqlalchemy import func, select
from sqlalchemy.exc import OperationalError

from app.association.organisation.models import Seat
from app.association.reminders.services import send_urgent_reminders
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.jobs import worker
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.models import SummonsOpening
from app.meetings.agenda.queries.items.agenda import list_item_entities
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import replies, send_summons
from app.meetings.agenda.services.summons.reminders import REMINDER_SUBJECT_TYPE, set_reminder
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY
from tests.support.paper import list_notes


@pytest.fixture
def member(as_user, world):
    """The browser of a regular who does not lead the board."""
    return as_user(world.board_users[4])


def get_delivery(db_session, summons, user):
    rows = deliveries.list_deliveries(db_session, summons.id)
    return next(row for row in rows if row.person_id == user.person_id)


def send_revised_summons(db_session, director, world, seed, heading="Nytt ärende"):
    agenda.add_item(db_session, actor=director, meeting=seed, heading=heading)
    return make.send_summons(db_session, world, seed)


class TestOpening:
    @pytest.mark.parametrize("path", ["", "/kallelse", "/kallelse/1", "/kallelse/1.docx"])
    def test_opening_the_page_or_the_file_is_noted_once(self, member, db_session, world, seed, clock, path):
        sent = make.send_summons(db_session, world, seed)
        assert get_delivery(db_session, sent, world.board_users[4]).opened_at is None

        moment = clock.move(hours=2)
        member.get(DAY + path)
        clock.move(hours=2)
        member.get(DAY + path)

        assert get_delivery(db_session, sent, world.board_users[4]).opened_at == moment
        assert get_delivery(db_session, sent, world.board_users[5]).opened_at is None

    def test_first_opening_time_is_kept(self, db_session, world, seed, clock):
        summons = make.send_summons(db_session, world, seed)
        person_id = world.board_users[4].person_id
        first = clock.move(hours=1)
        for _ in range(2):
            send_summons.record_opening(db_session, summons_id=summons.id, person_id=person_id)
            clock.move(hours=1)

        opened_at = deliveries.find_opened_at(db_session, summons_id=summons.id, person_id=person_id)
        assert opened_at == first

    def test_a_busy_database_keeps_nobody_from_reading(self, member, db_session, world, seed, monkeypatch):
        make.send_summons(db_session, world, seed)

        real = db.new_session

        def busy(*, read_only=False):
            if read_only:
                return real(read_only=True)
            raise OperationalError("INSERT", {}, Exception("database is locked"))

        monkeypatch.setattr(db, "new_session", busy)
        assert member.get(f"{DAY}/kallelse").status_code == 200

    def test_rule_sum_each_reader_sees_what_is_new_since_they_read(
        self, member, as_user, db_session, world, director, seed, clock
    ):
        make.send_summons(db_session, world, seed)
        clock.stop("2017-02-15T13:30")
        member.get(f"{DAY}/kallelse")
        send_revised_summons(db_session, director, world, seed, "Första tillägget")
        send_revised_summons(db_session, director, world, seed, "Andra tillägget")

        words = member.get(f"{DAY}/kallelse").words
        assert "Nytt sedan du läste 15 februari 2017 kl. 13.30" in words
        assert "Första tillägget, är nytt." in words
        assert "Andra tillägget, är nytt." in words
        assert words.count("Nytt sedan du läste") == 3

        other = as_user(world.board_users[5])
        assert "sedan du läste" not in other.get(f"{DAY}/kallelse").words
        assert "sedan du läste" in member.get(f"{DAY}/kallelse").words


class TestDelivery:
    def test_the_office_sees_how_each_mail_has_gone_and_who_has_opened(
        self, office, member, as_user, db_session, world, director, seed, outbox, clock
    ):
        world.board_users[9].person.email = ""
        make.send_summons(db_session, world, seed)
        as_user(world.board_users[6]).get(f"{DAY}/kallelse")
        sent = send_revised_summons(db_session, director, world, seed)
        mails = {m.recipient: m for m in outbox() if m.subject_id == sent.id}
        people = world.board_users
        mails[people[4].person.email].sent_at = clock.move(minutes=1)
        failed = mails[people[5].person.email]
        failed.attempts, failed.failed_at = 8, clock.move(minutes=1)
        failed.last_error = "550 okänd mottagare"
        mails[people[6].person.email].last_error = "Upptaget."
        member.get(f"{DAY}/kallelse")

        words = office.get(f"{DAY}/kallelse").words
        assert "1 av 12 har öppnat kallelsen i Klubba." in words
        for expected in (
            f"Skickat {people[4].person.email}, 15 februari 2017",
            f"Kom inte fram {people[5].person.email}. 550 okänd mottagare",
            f"Försöker igen {people[6].person.email}. Upptaget. Inte öppnad Har läst en tidigare",
            f"Skickas strax {people[7].person.email} Inte öppnad",
            "På papper Inte öppnad",
        ):
            assert expected in words
        assert "Mottagare av kallelsen" not in member.get(f"{DAY}/kallelse").words

    def test_summons_page_stays_within_its_statement_budget(self, office, db_session, world, seed, counting):
        make.send_summons(db_session, world, seed)
        db_session.commit()
        with counting() as statements:
            office.get(f"{DAY}/kallelse")

        assert len(statements) <= 33  # three ask whether the packet may go by mail, and four read the secret text


class TestMissing:
    def test_each_warning_links_to_the_page_that_fixes_it(
        self, client, sign_in, db_session, world, seed, clock, director
    ):
        clock.stop("2017-02-20T09:00")
        sign_in(client, world.director)
        person = world.board_users[9].person
        person.email = ""
        item = list_item_entities(db_session, seed.id)[8]
        item.background = "Avtalet finns i bilagan."

        page = client.get(f"{DAY}/kallelse")

        notes = {note.title: note for note in list_notes(page.text)}
        assert notes["Ärende 9 nämner en bilaga, men ingen fil är tillagd"].links == {
            "Lägg till bilagan": f"{DAY}/dagordning?oppen={item.id}#arende-{item.id}"
        }
        on_paper = notes[f"{person.name} saknar e-postadress och får kallelsen på papper"]
        assert on_paper.links == {"Ange e-postadress": f"/forbundet/personer/{person.id}"}
        assert on_paper.marked == (person.name,)
        assert "Kallelsen är sen Kallelsen skulle ha skickats senast 17 februari 2017" in page.words


class TestReminder:
    def test_the_office_turns_it_on_and_off(self, office, db_session, world, seed):
        make.send_summons(db_session, world, seed)
        page = office.get(f"{DAY}/kallelse")
        assert "Slå på påminnelsen" in page.words
        form = page.form(f"{DAY}/kallelse/paminnelse") | {"wanted": "1"}

        assert office.post(f"{DAY}/kallelse/paminnelse", data=form).status_code == 303
        words = office.get(f"{DAY}/kallelse").words
        assert "får en påminnelse med e-post 21 februari 2017." in words
        office.post(f"{DAY}/kallelse/paminnelse", data=form)
        acts = select(func.count()).where(AuditEntry.action == "meeting.reminder")
        assert db_session.scalar(acts) == 1

        office.post(f"{DAY}/kallelse/paminnelse", data=form | {"wanted": "0"})
        db_session.expire_all()
        assert seed.remind_unopened is False

    def test_a_reader_cannot_turn_it_on(self, member, office, db_session, world, seed):
        make.send_summons(db_session, world, seed)
        form = office.get(f"{DAY}/kallelse").form(f"{DAY}/kallelse/paminnelse")

        assert member.post(f"{DAY}/kallelse/paminnelse", data=form).status_code in {400, 403}

    def test_rule_sum_unopened_summons_is_reminded_of_only_once(
        self, app, member, db_session, world, director, seed, clock, outbox
    ):
        world.board_users[9].person.email = ""
        summons = make.send_summons(db_session, world, seed)
        set_reminder(db_session, actor=director, meeting=seed, enabled=True)
        member.get(f"{DAY}/kallelse")
        informed = {p.email for p in deliveries.load_convened(db_session, seed).for_information}
        waiting = {
            row.email
            for row in deliveries.list_deliveries(db_session, summons.id)
            if row.email and row.opened_at is None and row.email not in informed
        }

        def reminders():
            return [m for m in outbox() if m.subject_type == REMINDER_SUBJECT_TYPE]

        for early in ("2017-02-20T12:00", "2017-02-21T06:30"):
            clock.stop(early)
            send_urgent_reminders(db_session)
        assert reminders() == []

        clock.stop("2017-02-21T07:30")
        settings = app.extensions["settings"]
        db_session.commit()
        worker.run_round(settings, worker.create_mailer(settings))
        clock.stop("2017-02-22T07:30")
        worker.run_round(settings, worker.create_mailer(settings))

        assert {m.recipient for m in reminders()} == waiting
        assert len(reminders()) == len(waiting)
        assert world.board_users[4].person.email not in waiting
        first = reminders()[0]
        assert first.heading == "Påminnelse: kallelse till styrelsens sammanträde 2017-02-24"
        assert "fredag den 24 februari 2017 kl. 09.00–15.00 finns att läsa" in first.body
        assert "/sammantraden/2017-02-24/las-handlingar/kallelse\n" in first.body
        sentences = db_session.scalars(select(AuditEntry.sentence).where(AuditEntry.action == "reminder.sent")).all()
        (sentence,) = sentences
        named = {row.email for row in deliveries.list_deliveries(db_session, summons.id) if row.name in sentence}
        assert named == waiting

    @pytest.mark.parametrize("case", ["off", "cancelled", "over", "not sent", "no document"])
    def test_no_reminder_without_reason(self, db_session, world, director, seed, clock, outbox, case):
        if case == "no document":
            seed.state = MeetingState.SUMMONED
        elif case != "not sent":
            make.send_summons(db_session, world, seed)
        set_reminder(db_session, actor=director, meeting=seed, enabled=case != "off")
        if case == "cancelled":
            send_summons.cancel_meeting(db_session, actor=director, meeting=seed, reason="Sjukdom")
        before = len(outbox())

        clock.stop("2017-02-24T08:00" if case == "over" else "2017-02-23T08:00")
        send_urgent_reminders(db_session)

        assert len(outbox()) == before

    def test_when_everybody_but_one_has_opened_that_one_is_reminded(
        self, db_session, world, director, seed, clock, outbox
    ):
        summons = make.send_summons(db_session, world, seed)
        set_reminder(db_session, actor=director, meeting=seed, enabled=True)
        last = world.board_users[4].person_id
        for row in deliveries.list_deliveries(db_session, summons.id):
            if row.person_id != last:
                db_session.add(
                    SummonsOpening(summons_id=summons.id, person_id=row.person_id, first_at=clock.move(minutes=1))
                )
        clock.stop("2017-02-22T08:00")
        send_urgent_reminders(db_session)

        (reminder,) = [m for m in outbox() if m.subject_type == REMINDER_SUBJECT_TYPE]
        assert reminder.recipient == world.board_users[4].person.email
        assert (
            db_session.scalars(select(AuditEntry.sentence).where(AuditEntry.action == "reminder.sent")).one()
            == f"påminde {world.board_users[4].person.name} om att öppna kallelsen"
        )

    def test_former_member_is_not_reminded(self, db_session, world, director, seed, clock, outbox):
        make.send_summons(db_session, world, seed)
        set_reminder(db_session, actor=director, meeting=seed, enabled=True)
        person = world.board_users[4].person
        seat = db_session.scalars(select(Seat).where(Seat.person_id == person.id)).one()
        seat.valid_to = date(2017, 2, 20)
        db_session.flush()
        clock.stop("2017-02-22T08:00")
        send_urgent_reminders(db_session)

        reminded = {m.recipient for m in outbox() if m.subject_type == REMINDER_SUBJECT_TYPE}
        assert world.board_users[3].person.email in reminded
        assert person.email not in reminded


class TestReminderFollowsChanges:
    @pytest.fixture
    def summons(self, db_session, world, director, seed):
        sent = make.send_summons(db_session, world, seed)
        set_reminder(db_session, actor=director, meeting=seed, enabled=True)
        return sent

    @pytest.fixture
    def remind_on(self, db_session, clock, outbox):
        """Run the worker's task on a morning, and return the e-mails that it queued."""

        def remind(day):
            clock.stop(f"{day}T08:00")
            before = len(outbox())
            send_urgent_reminders(db_session)
            return outbox()[before:]

        return remind

    @pytest.mark.parametrize("answer", [ReplyAnswer.ABSENT, ReplyAnswer.ATTENDS])
    def test_somebody_who_has_answered_is_not_reminded(self, db_session, world, seed, summons, remind_on, answer):
        answered, silent = (user.person for user in world.board_users[3:5])
        replies.give_answer(db_session, actor=None, meeting=seed, person_id=answered.id, answer=answer)

        reminded = {message.recipient for message in remind_on("2017-02-21")}

        assert (answered.email in reminded, silent.email in reminded) == (False, True)

    def test_a_changed_time_is_reminded_of_once_it_is_sent(self, db_session, world, seed, summons, remind_on):
        seed.starts_at = time(13)
        assert remind_on("2017-02-21") == []
        revised = make.send_summons(db_session, world, seed)

        messages = remind_on("2017-02-22")

        assert {message.subject_id for message in messages} == {revised.id}
        assert all("kl. 13.00–15.00" in message.body for message in messages)

    def test_a_moved_meeting_is_reminded_of_again_but_a_new_item_is_not(
        self, db_session, world, director, seed, summons, remind_on
    ):
        first = remind_on("2017-02-21")
        agenda.add_item(db_session, actor=director, meeting=seed, heading="Nytt ärende")
        make.send_summons(db_session, world, seed)
        assert remind_on("2017-02-22") == []

        seed.held_on = date(2017, 3, 17)
        make.send_summons(db_session, world, seed)
        again = remind_on("2017-03-14")

        assert len(again) == len(first) > 0
        assert all("17 mars 2017" in message.body for message in again)
        assert remind_on("2017-03-15") == []

    def test_both_pages_turn_the_same_switch(self, db_session, world, seed, summons, as_user, clock, remind_on):
        clock.stop("2017-02-21T06:00")
        office, path = as_user(world.director), f"{DAY}/kallelse/paminnelse"

        office.post("/paminnelser/stoppa", data=office.get("/oversikt/vantar-pa-andra").form("/paminnelser/stoppa"))
        form = office.get(f"{DAY}/kallelse").form(path)
        assert (form["wanted"], remind_on("2017-02-21")) == ("1", [])

        office.post(path, data=form)
        assert office.get("/oversikt/vantar-pa-andra").form("/paminnelser/stoppa")["stoppad"] == "ja"
        assert remind_on("2017-02-21") != []
        assert "Ingen påminnelse är planerad." in office.get(f"{DAY}/kallelse").words
