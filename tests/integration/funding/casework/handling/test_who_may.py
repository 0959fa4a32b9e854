"""Who may handle an application or answer a request, and the tasks that each gets."""

import pytest

from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.queries import find_open_completion_request
from app.funding.applying.services import completions
from app.kernel.core.actor import Role
from app.kernel.core.todo import sort_tasks, tasks
from tests.factories.people import create_login, create_person, create_seat
from tests.integration.funding.applications.handling import DUE, application_url

S = ApplicationState


class TestPermissions:
    ACTS = (
        "registrera",
        "avskriv",
        "reservera",
        "parter",
        "komplettering/1/ta-tillbaka",
        "komplettering/1/granskad",
        "komplettering/ny",
    )

    @pytest.mark.parametrize("who", ["applicant", "chair", "member", "auditor", "stranger"])
    def test_only_the_office_handles(self, as_user, db_session, world, make, ask, fatima, who):
        application = make()
        ask(application)
        stranger = create_login(db_session, create_person(db_session, "Sven Främling", email="sven@annat.example"))
        create_seat(db_session, stranger.person, Role.APPLICANT)
        users = {
            "applicant": fatima,
            "chair": world.chair,
            "member": world.group_users[0],
            "auditor": world.auditor,
            "stranger": stranger,
        }
        browser = as_user(users[who])
        for act in self.ACTS:
            response = browser.post(f"{application_url(application)}/{act}", data={"reason": "Nej."})
            assert response.status_code in {403, 404}, act
        assert application.state is S.SUBMITTED
        assert find_open_completion_request(db_session, application.id) is not None

    def test_only_the_applicant_answers(self, as_user, db_session, world, make, ask, change):
        application = make()
        ask(application)
        change(application, men=77)
        for user in (world.administrator, world.director, world.chair, world.auditor):
            response = as_user(user).post(f"{application_url(application)}/komplettering/1/svara")
            assert response.status_code in {403, 404}, user.email
        assert find_open_completion_request(db_session, application.id) is not None

    def test_another_applicant_finds_nothing(self, as_user, db_session, make, ask):
        application = make()
        ask(application)
        person = create_person(db_session, "Sven Främling", email="sven@annat.example")
        create_seat(db_session, person, Role.APPLICANT)
        other = as_user(create_login(db_session, person))
        for page in ("", "/komplettering/1", "/skillnad/2"):
            assert other.get(f"{application_url(application)}{page}").status_code == 404, page

    @pytest.mark.parametrize("number", ["0", "99999999999999999999"])
    def test_a_number_that_no_row_can_have_is_not_found(self, office, make, number):
        assert office.get(f"/ansokningar/{number}").status_code == 404
        assert office.get(f"{application_url(make())}/komplettering/{number}").status_code == 404


class TestTasks:
    def list_application_tasks(self, db_session, actor, day) -> list[tuple[str, str, bool]]:
        sorted_tasks = sort_tasks([task for task_group in tasks(db_session, actor, day) for task in task_group])
        return [
            (task.text, task.due.isoformat() if task.due else "", task.is_overdue(day))
            for task in sorted_tasks
            if "/ansokningar/" in task.href
        ]

    def test_rule_o1_what_has_come_is_registered_the_next_working_day(self, app, db_session, make, office_actor, clock):
        clock.stop("2017-02-17 16:00")  # a Friday
        make()
        with app.test_request_context():
            on_time = self.list_application_tasks(db_session, office_actor, DUE.replace(month=2, day=20))
            late = self.list_application_tasks(db_session, office_actor, DUE.replace(month=2, day=21))
        assert on_time == [("Gå igenom ansökan Vägen vidare", "2017-02-20", False)]
        assert late[0][2]

    def test_an_overdue_completion_is_late_at_the_office(self, app, db_session, make, ask, office_actor):
        ask(make(S.REGISTERED))
        with app.test_request_context():
            assert self.list_application_tasks(db_session, office_actor, DUE) == []
            late = self.list_application_tasks(db_session, office_actor, DUE.replace(day=2))
        assert late == [("Kompletteringen av Vägen vidare har inte kommit", "2017-03-01", True)]

    def test_an_answer_waits_for_the_office(self, app, db_session, make, ask, office_actor, fatima, world, change):
        application = make(S.REGISTERED)
        ask(application)
        change(application, men=77)
        completions.submit_completion(
            db_session, actor=world.actor(fatima, Role.APPLICANT), application_id=application.id
        )
        with app.test_request_context():
            office_tasks = self.list_application_tasks(db_session, office_actor, DUE)
        assert office_tasks == [("Granska kompletteringen av Vägen vidare", "2017-02-16", True)]

    def test_the_applicant_is_asked_and_nobody_else(self, app, db_session, make, ask, fatima, world):
        ask(make())
        me = world.actor(fatima, Role.APPLICANT)
        chair = world.actor(world.chair, Role.CHAIR)
        with app.test_request_context():
            assert ("Komplettera ansökan Vägen vidare", "2017-03-01", False) in self.list_application_tasks(
                db_session, me, DUE
            )
            assert self.list_application_tasks(db_session, chair, DUE) == []
