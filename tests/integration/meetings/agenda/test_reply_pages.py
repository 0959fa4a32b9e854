"""The pages where the summons is answered: by link, signed in, by telephone."""

from datetime import date

import pytest
from sqlalchemy import update

from app.association.organisation.models import Seat
from app.association.organisation.queries import seats as seat_queries
from app.kernel.core.actor import Role
from app.kernel.core.todo import tasks
from app.meetings.agenda import queries
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.models import Reply
from app.meetings.agenda.queries.summons.replies import list_upcoming_replies
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import replies, send_summons
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY


@pytest.fixture
def summoned(office, meeting):
    """The meeting after the office has sent the summons from its page."""
    assert office.post(f"{DAY}/kallelse", data=office.get(f"{DAY}/kallelse").form()).location
    return meeting


@pytest.fixture
def link(db_session, summoned):
    """Return a function that gives the reply URL in a user's e-mail."""

    def build_reply_url(user):
        token = replies.build_reply_key(summoned.id, user.person_id, summoned.held_on)
        return f"/sammantraden/svar/{token}"

    return build_reply_url


def get_reply(session, meeting, user):
    rows = queries.list_replies(session, meeting.id)
    return next(row for row in rows if row.person_id == user.person_id)


class TestByLink:
    def test_opening_the_link_records_no_answer_and_reveals_no_more_than_the_email(
        self, new_client, db_session, world, summoned, link, outbox
    ):
        (mail,) = [m for m in outbox() if m.recipient == world.chair.person.email]
        assert link(world.chair) in mail.body

        page = new_client().get(link(world.chair))

        assert page.heading == "Kommer du till sammanträdet?"
        assert "Svar från Bo Almqvist" in page.words
        assert "noindex" in page.headers["X-Robots-Tag"]
        assert page.headers["Referrer-Policy"] == "strict-origin"
        assert get_reply(db_session, summoned, world.chair).answer is None

        words = page.words
        others = [user.person.name for user in world.board_users[1:]]
        assert not [name for name in others if name in words]
        assert "Dagordning" not in words

    @pytest.mark.parametrize(
        ("answer", "label"), [("attends", "Kommer"), ("distance", "Deltar på distans"), ("absent", "Kan inte komma")]
    )
    def test_a_button_answers_and_can_be_changed(self, new_client, db_session, world, summoned, link, answer, label):
        browser, url = new_client(), link(world.board_users[2])
        assert browser.post(url, data={"answer": "attends"}).status_code == 303
        browser.post(url, data={"answer": answer, "comment": "Kommer kl. 10"})

        page = browser.get(url)
        row = get_reply(db_session, summoned, world.board_users[2])
        assert f"Ditt svar: {label}" in page.words
        assert "Gå till sammanträdet och handlingarna" in page.words
        assert (row.answer, row.comment) == (ReplyAnswer(answer), "Kommer kl. 10")
        assert row.answered_by == "Kent Arvidsson"

    def test_a_substitute_who_is_asked_sees_for_whom(self, new_client, db_session, world, summoned, link):
        regular, substitute = world.board_users[2], world.board_users[7]
        browser = new_client()
        browser.post(link(regular), data={"answer": "absent"})

        words = browser.get(link(substitute)).words
        assert "Kent Arvidsson kan inte komma" in words
        assert "Kan du tjänstgöra?" in words
        browser.post(link(substitute), data={"answer": "attends"})
        assert "Du tjänstgör för Kent Arvidsson." in browser.get(link(substitute)).words

    def test_invalid_answers_show_an_error_message(self, new_client, world, summoned, link):
        browser, url = new_client(), link(world.chair)

        assert "Välj ett svar" in browser.post(url, data={}).text
        assert browser.post(url, data={"answer": "kanske"}).status_code == 422
        long = browser.post(url, data={"answer": "absent", "comment": "x" * 501})
        assert "högst 500 tecken" in long.words
        assert "x" * 501 in long.text

    def test_an_unknown_link_says_so_and_guessing_is_stopped(self, new_client, summoned, world):
        browser = new_client()
        for _ in range(20):
            page = browser.get("/sammantraden/svar/nagot-annat")
            assert page.status_code == 410
        assert page.heading == "Länken kan inte användas"

        assert browser.post("/sammantraden/svar/x", data={"answer": "attends"}).status_code == 429
        assert "Vänta en kvart" in browser.get("/sammantraden/svar/x").words

    def test_after_the_meeting_has_been_opened_or_cancelled_the_link_says_so(
        self, new_client, db_session, world, director, summoned, link
    ):
        browser, address = new_client(), link(world.chair)
        browser.post(address, data={"answer": "attends"})
        send_summons.cancel_meeting(db_session, actor=director, meeting=summoned, reason="Sjukdom")

        page = browser.get(address)
        assert "Sammanträdet är inställt" in page.words
        assert "Jag kommer" not in page.words
        late = browser.post(address, data={"answer": "absent"})
        assert late.status_code == 422
        assert "Det går inte längre att svara" in late.words

    def test_the_day_after_the_link_takes_no_answer(self, new_client, world, link, clock):
        address = link(world.chair)
        clock.stop("2017-02-25T00:30")

        page = new_client().get(address)
        assert "Sammanträdet har börjat eller är över" in page.words

    def test_while_the_meeting_is_moved_the_link_waits(self, new_client, db_session, world, director, summoned, link):
        address = link(world.chair)
        summoned.held_on = date(2017, 3, 3)
        page = new_client().get(address)

        assert "Sammanträdet flyttas" in page.words
        assert "Kallad till fredag 24 februari 2017" in page.words
        assert "3 mars" not in page.words

        send_summons.cancel_meeting(db_session, actor=director, meeting=summoned, reason="Sjukdom")
        page = new_client().get(address)
        assert "Sammanträdet är inställt" in page.words
        assert "Kallad till fredag 24 februari 2017" in page.words


class TestSignedIn:
    def test_a_member_answers_on_the_meetings_page(self, as_user, db_session, world, summoned):
        member = as_user(world.board_users[2])
        assert "Kommer du till sammanträdet?" in member.get(DAY).words
        member.post(f"{DAY}/svar", data={"answer": "distance", "comment": ""})

        page = member.get(DAY)
        assert "Ditt svar: Deltar på distans" in page.words
        assert "har inte svarat än" not in page.words
        page = member.post(f"{DAY}/svar", data={"answer": "absent", "comment": "a" * 501})
        assert "Skriv högst 500 tecken" in page.words
        assert page.value("comment") == "a" * 501

    def test_substitute_sees_the_request_on_the_meeting_page(self, as_user, world, summoned, link):
        regular, substitute = as_user(world.board_users[2]), as_user(world.board_users[7])
        regular.post(f"{DAY}/svar", data={"answer": "absent"})

        assert "Kent Arvidsson kan inte komma" in substitute.get(DAY).words
        substitute.post(f"{DAY}/svar", data={"answer": "attends"})
        assert "Du tjänstgör för Kent Arvidsson." in substitute.get(DAY).words
        assert "Tillfrågad" not in regular.get(DAY).words

    def test_an_auditor_who_is_not_asked_sees_no_question(self, as_user, world, summoned):
        auditor = as_user(world.auditor)

        assert "Svar på kallelsen" not in auditor.get(DAY).words
        assert auditor.post(f"{DAY}/svar", data={"answer": "attends"}).status_code == 404

    def test_while_the_meeting_is_moved_nobody_answers(self, as_user, db_session, world, summoned):
        summoned.held_on = summoned.day = date(2017, 3, 3)
        db_session.commit()
        member = as_user(world.chair)

        words = member.get("/sammantraden/2017-03-03").words
        assert "Sammanträdet flyttas. Du får besked och svarar då på nytt." in words


class TestOffice:
    def test_the_chair_sees_who_comes_and_a_member_does_not(self, as_user, world, summoned):
        user = world.board_users[3]
        member = as_user(user)
        member.post(f"{DAY}/svar", data={"answer": "attends"})

        def line_of(reader):
            lines = ("".join(li.itertext()) for li in reader.get(DAY).tree.iter("li"))
            return next(line for line in lines if line.startswith(user.person.name))

        assert "Kommer" in line_of(as_user(world.chair))
        assert "Kommer" not in line_of(member)

    def test_quorum_forecast_shows_who_has_not_answered(self, office, as_user, world, summoned):
        for user in world.board_users[:2]:
            as_user(user).post(f"{DAY}/svar", data={"answer": "attends"})
        words = office.get(DAY).words
        assert "Inte beslutsför än: 2 av 5 har svarat att de kommer" in words
        assert "har inte svarat än" in words
        as_user(world.board_users[2]).post(f"{DAY}/svar", data={"answer": "distance"})

        page = office.get(f"{DAY}/svar")
        assert "3 av 5 har svarat att de kommer, beslutsför" in page.words
        assert "Ann Edvall" in page.words
        assert "Inget svar än" in page.words

    def test_the_office_notes_an_answer_by_telephone(self, office, as_user, db_session, world, summoned):
        regular, substitute = world.board_users[2], world.board_users[7]
        address = f"{DAY}/svar/{regular.person_id}"
        assert office.get(address).heading == "Registrera svar från Kent Arvidsson"
        assert office.post(address, data={}).status_code == 422
        office.post(address, data={"answer": "absent", "comment": "Ringde"})

        words = office.get(f"{DAY}/svar").words
        assert "registrerat av Maj Lindell" in words
        assert "Hans Jonsered är frågad" in words
        assert "Tillfrågad om att tjänstgöra för Kent Arvidsson" in words
        assert "Ringde" in words
        for user in (substitute, *world.board_users[5:]):
            office.post(f"{DAY}/svar/{user.person_id}", data={"answer": "absent"})
        assert "Ingen ersättare kvar att tillfråga" in office.get(f"{DAY}/svar").words
        assert office.get(address).value("answer") is not None

    def test_others_do_not_see_the_list_nor_answer_for_others(self, as_user, world, summoned):
        member = as_user(world.board_users[2])

        assert member.get(f"{DAY}/svar").status_code == 403
        assert member.get(f"{DAY}/svar/{world.chair.person_id}").status_code == 403

    def test_before_the_summons_nobody_is_asked(self, office, world, meeting):
        assert "Ingen är tillfrågad än" in office.get(f"{DAY}/svar").words
        assert office.get(f"{DAY}/svar/{world.chair.person_id}").status_code == 404

    def test_a_cancelled_meeting_says_so_and_takes_no_answers(self, office, db_session, world, director, summoned):
        send_summons.cancel_meeting(db_session, actor=director, meeting=summoned, reason="Sjukdom")

        assert "Sammanträdet är inställt" in office.get(f"{DAY}/svar").words
        assert office.get(f"{DAY}/svar/{world.chair.person_id}").status_code == 404

    def test_the_quorum_is_flagged_only_when_refusals_make_it_impossible(
        self, db_session, as_user, world, summoned, clock
    ):
        clock.stop("2017-02-20T09:00")
        office = as_user(world.director)
        assert "Styrelsen är inte beslutsför" not in office.get(DAY).words
        decline_for_everybody(db_session)
        assert "Styrelsen är inte beslutsför: 0 av 5" in office.get(DAY).words


def decline_for_everybody(session):
    session.execute(update(Reply).values(answer=ReplyAnswer.ABSENT, answered_at=Reply.asked_at))


class TestTasks:
    def list_tasks(self, app, session, actor, today=date(2017, 2, 16)):
        with app.test_request_context():
            return [task for task_list in tasks(session, actor, today) for task in task_list]

    def test_a_member_has_to_answer(self, app, db_session, world, summoned):
        member = world.actor(world.board_users[2], Role.REGULAR)
        texts = [task.text for task in self.list_tasks(app, db_session, member)]
        assert "Svara på kallelsen till sammanträdet 24 februari 2017" in texts

        replies.give_answer(
            db_session, actor=member, meeting=summoned, person_id=member.person_id, answer=ReplyAnswer.ABSENT
        )
        assert not [t for t in self.list_tasks(app, db_session, member) if "Svara" in t.text]
        substitute = world.actor(world.board_users[7], Role.SUBSTITUTE)
        (task,) = [t for t in self.list_tasks(app, db_session, substitute) if "Svara" in t.text]
        assert task.text == "Svara om du kan tjänstgöra för Kent Arvidsson 24 februari 2017"
        assert task.mine
        assert task.href == f"{DAY}#svar"

    def test_the_office_is_not_asked_to_answer_its_own_summons(self, app, db_session, world, director, summoned):
        summoned.convener_id = world.chair.person_id
        awaited = {row.person_id: row.is_awaited for row in list_upcoming_replies(db_session, date(2017, 2, 16))}

        assert not awaited[director.person_id]
        assert not awaited[world.chair.person_id]
        assert awaited[world.board_users[2].person_id]
        assert not [task for task in self.list_tasks(app, db_session, director) if "Svara" in task.text]

    def test_office_gets_a_task_when_the_quorum_is_impossible(self, app, db_session, director, summoned):
        early = self.list_tasks(app, db_session, director, date(2017, 2, 23))
        decline_for_everybody(db_session)
        late = self.list_tasks(app, db_session, director, date(2017, 2, 23))

        assert not [task for task in early if "beslutsför" in task.text]
        (task,) = [task for task in late if "beslutsför" in task.text]
        assert task.text == "Se till att styrelsen blir beslutsför 24 februari 2017"
        assert task.href == f"{DAY}/svar"

    def test_the_quorum_is_no_task_when_the_meeting_has_ended(self, app, db_session, director, summoned, clock):
        decline_for_everybody(db_session)
        for moment, count in ((summoned.starts_at, 1), (summoned.ends_at, 0)):
            clock.stop(f"2017-02-24T{moment:%H:%M}")
            listed = self.list_tasks(app, db_session, director, date(2017, 2, 24))
            assert sum("beslutsför" in task.text for task in listed) == count


def test_revising_from_the_page_keeps_the_links(office, db_session, world, summoned, link, outbox):
    address = link(world.chair)
    agenda.add_item(db_session, actor=make.director(world), meeting=summoned, heading="Nytt")
    before = len(outbox())
    office.post(f"{DAY}/kallelse", data=office.get(f"{DAY}/kallelse").form())

    assert [mail for mail in outbox()[before:] if address in mail.body]


class TestEndedSeat:
    """The seat ends after the summons is sent but before the day of the meeting."""

    @pytest.fixture
    def former(self, db_session, world, summoned):
        user = world.board_users[2]
        seats = seat_queries.list_seats_on(db_session, body_id=summoned.body_id, day=summoned.held_on)
        (row,) = [seat for seat in seats if seat.person_id == user.person_id]
        db_session.get_one(Seat, row.id).valid_to = date(2017, 2, 20)
        db_session.flush()
        return user

    def test_the_link_says_so_and_takes_no_answer(self, new_client, former, link):
        browser, address = new_client(), link(former)
        page = browser.get(address)
        assert page.heading == "Svar på kallelsen"
        assert "Du är inte längre kallad till sammanträdet" in page.words
        assert "Jag kommer" not in page.words

        refused = browser.post(address, data={"answer": "attends"})
        assert refused.status_code == 422
        assert "Du är inte längre kallad till sammanträdet" in refused.words

    def test_former_member_has_no_task_to_answer(self, app, office, db_session, world, former):
        page = office.get(DAY)
        assert "10 har inte svarat än" in page.words
        actor = world.actor(former)
        with app.test_request_context():
            member_tasks = [task for task_list in tasks(db_session, actor, date(2017, 2, 15)) for task in task_list]
        assert not [task for task in member_tasks if "Svara" in task.text]
