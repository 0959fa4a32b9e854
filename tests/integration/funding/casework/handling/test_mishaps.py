"""Ways forward for an application beside the planned path."""

from datetime import date

import pytest

from app.association.organisation.models import Body
from app.association.register import queries as register
from app.association.register.domain.records import CaseState
from app.association.register.services.cases import open_case
from app.decisions.matters.services import late_rulings
from app.decisions.matters.services.appeals import hold_changed
from app.funding.applications import queries
from app.funding.applications.domain.states import ApplicationState as S
from app.funding.applications.domain.states import DecisionKind, Stance
from app.funding.applying.services import submissions
from app.funding.casework.routes.tasks import list_preparation_tasks
from app.funding.casework.services import intake
from app.funding.preparation import documents
from app.funding.preparation.services.opinions import rounds
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.items.agenda import add_item
from tests.factories import board, earlier_release
from tests.factories.meetings import create_meeting
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import (
    create_application_in_preparation,
    get_latest_round,
    send_opinion_for_member,
)

FATIMA = "fatima@medlefors.example"


@pytest.fixture
def round_(db_session, world, make, office_actor):
    return rounds.assign_to_group(
        db_session,
        actor=office_actor,
        application_id=make(S.REGISTERED).id,
        body_id=world.group.id,
        meets_on=date(2017, 2, 24),
    )


@pytest.fixture
def group(world):
    return [user.person.email for user in world.group_users]


def list_recipients(outbox, heading):
    return sorted(mail.recipient for mail in outbox() if mail.heading.startswith(heading))


def test_the_office_registers_a_withdrawal_by_telephone(db_session, make, office, outbox, clock):
    application = make(S.REGISTERED)
    clock.stop("2017-02-15T13:00")
    url = f"/ansokningar/{application.id}/aterta"
    for day in ("", "2017-02-14", "2017-02-16"):
        assert office.post(url, data={"received_via": "telephone", "received_on": day}).status_code == 422

    office.post(url, data={"received_via": "telephone", "received_on": "2017-02-15", "reason": "Fatima ringde."})

    db_session.expire_all()
    assert application.state is S.WITHDRAWN
    contents = {record.content for record in register.list_records(db_session, application.case_id)}
    assert "Återtagande av ansökan per telefon den 15 februari 2017: Fatima ringde." in contents
    assert [mail.recipient for mail in outbox() if "Kansliet har registrerat" in mail.body] == [FATIMA]


def test_a_withdrawn_draft_stays_private_and_is_not_resumed(db_session, make, applicant_actor, office, office_actor):
    draft = make(S.DRAFT)
    submissions.withdraw_application(db_session, actor=applicant_actor, application_id=draft.id)
    assert office.get(f"/ansokningar/{draft.id}").status_code == 404
    with pytest.raises(DomainError, match="never_sent"):
        intake.resume_application(db_session, actor=office_actor, application_id=draft.id)


def test_one_withdrawn_by_mistake_returns_to_its_group_with_its_opinions(
    db_session, world, round_, group, applicant_actor, office, outbox
):
    application = round_.application
    send_opinion_for_member(db_session, world, application, 0)
    submissions.withdraw_application(db_session, actor=applicant_actor, application_id=application.id)

    office.post(f"/ansokningar/{application.id}/ateruppta")

    db_session.expire_all()
    assert (application.state, round_.open, round_.tally.answered) == (S.IN_PREPARATION, True, 1)
    assert list_recipients(outbox, "Ansökan är återupptagen") == [FATIMA]
    assert list_recipients(outbox, "Att yttra sig om") == sorted(group[1:])
    assert office.get(f"/ansokningar/{application.id}").status_code == 200


def test_a_prepared_one_is_ready_for_the_board_when_resumed(db_session, round_, applicant_actor, office_actor):
    ids = {"application_id": round_.application_id}
    rounds.set_position(db_session, actor=office_actor, version=round_.version_id, stance=Stance.GRANT, **ids)
    rounds.close_round(db_session, actor=office_actor, **ids)
    submissions.withdraw_application(db_session, actor=applicant_actor, **ids)
    assert intake.resume_application(db_session, actor=office_actor, **ids).state is S.READY_FOR_BOARD


def test_a_prepared_one_that_is_resumed_during_the_meeting_is_on_its_agenda(db_session, clock):
    world = create_world(db_session)
    application = create_application_in_preparation(db_session, world)
    about = {"actor": world.actor(world.director, Role.DIRECTOR), "application_id": application.id}
    version = get_latest_round(db_session, application).version_id
    rounds.set_position(db_session, version=version, stance=Stance.GRANT, **about)
    rounds.close_round(db_session, **about)
    board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    submissions.withdraw_application(db_session, **about)

    intake.resume_application(db_session, **about)

    assert application.state is S.ON_AGENDA


def test_one_dismissed_by_mistake_is_resumed_as_it_was_sent(db_session, make, ask, change, office_actor):
    application = make()
    as_sent = queries.find_section_row(db_session, application.id, "target_group").content
    ask(application)
    change(application, description="Halvskrivet")
    intake.dismiss_application(db_session, actor=office_actor, application_id=application.id, reason="Fel ansökan.")

    intake.resume_application(db_session, actor=office_actor, application_id=application.id)

    assert (application.state, application.case.state) == (S.REGISTERED, CaseState.OPEN)
    assert queries.find_section_row(db_session, application.id, "target_group").content == as_sent


def test_a_dismissed_one_leaves_its_group(db_session, round_, group, office_actor, outbox):
    intake.dismiss_application(db_session, actor=office_actor, application_id=round_.application_id, reason="Dubblett.")
    assert round_.meeting is None
    assert list_recipients(outbox, "Inget yttrande behövs") == sorted(group)


def test_the_wrong_group_is_told(db_session, world, round_, group, office_actor, outbox):
    application = round_.application
    other = Body(name="Rätt grupp", kind=world.group.kind)
    db_session.add(other)
    db_session.flush()

    rounds.assign_to_group(
        db_session, actor=office_actor, application_id=application.id, body_id=other.id, meeting_only=True
    )

    assert list_recipients(outbox, "Inget yttrande behövs") == sorted(group)


def test_a_new_last_day_for_opinions_reaches_those_who_have_not_answered(
    db_session, world, round_, group, office, outbox
):
    send_opinion_for_member(db_session, world, round_.application, 0)
    url = f"/ansokningar/{round_.application_id}/beredning/tid"
    office.post(url, data={**office.get(url).form(), "due_on": "2017-02-20"})
    assert list_recipients(outbox, "Att yttra sig om") == sorted(group[1:])
    assert "20 februari" in outbox()[-1].body


def test_a_completion_reaches_those_who_gave_an_opinion_before_it(
    db_session, world, round_, group, ask, change, answer, outbox, clock
):
    application = round_.application
    send_opinion_for_member(db_session, world, application, 0)
    ask(application)
    change(application, description="En annan målgrupp")
    clock.stop("2017-02-16T12:00")
    answer(application)
    send_opinion_for_member(db_session, world, application, 1)

    assert list_recipients(outbox, "Ansökan är kompletterad") == [group[0]]
    brief = documents.build_brief_context(db_session, application, frame=(), clauses=())
    early = round_.opinions[0].organisation
    assert brief["uppgifter"][-1]["text"] == f"{early} yttrade sig innan ansökan kompletterades den 16 februari 2017."


def test_the_office_moves_the_last_day_of_a_completion(db_session, make, ask, office, outbox):
    application = make()
    completion = ask(application)
    url = f"/ansokningar/{application.id}/komplettering/1"
    assert "Ändra sista dag" in office.get(url).words
    for day in ("2017-02-14", "2017-04-03", "2017-04-03"):
        office.post(f"{url}/sista-dag", data={"due_on": day})

    db_session.expire_all()
    assert completion.due_on == date(2017, 4, 3)
    assert list_recipients(outbox, "Ny sista dag") == [FATIMA]


def test_a_resumed_request_says_so_and_names_no_day_that_has_passed(
    db_session, round_, applicant_actor, office_actor, outbox, clock
):
    clock.stop("2017-02-27T12:00")
    submissions.withdraw_application(db_session, actor=applicant_actor, application_id=round_.application_id)
    intake.resume_application(db_session, actor=office_actor, application_id=round_.application_id)

    request = [mail for mail in outbox() if mail.heading.startswith("Att yttra sig om")][-1]
    assert "är återupptagen, så ert yttrande behövs ändå" in request.body
    assert "februari" not in request.heading + request.body


def test_an_untold_last_day_for_opinions_is_a_task(app, db_session, round_, group, office, office_actor, outbox):
    def list_days():
        db_session.expire_all()
        with app.test_request_context():
            tasks = list_preparation_tasks(db_session, office_actor, date(2017, 2, 15))
        return [task.due for task in tasks if task.href == url]

    url = f"/ansokningar/{round_.application_id}/beredning/tid"
    fields = office.get(url).form() | {"due_on": "2017-02-20"}
    del fields["tell"]
    office.post(url, data=fields)
    assert (list_days(), list_recipients(outbox, "Att yttra sig om")) == ([date(2017, 2, 15)], [])

    office.post(url, data=office.get(url).form())

    assert (list_days(), list_recipients(outbox, "Att yttra sig om")) == ([], sorted(group))


def test_a_resumed_round_with_a_position_asks_nobody_and_drops_a_last_day_that_has_passed(
    db_session, round_, applicant_actor, office_actor, outbox
):
    ids = {"application_id": round_.application_id}
    rounds.set_position(db_session, actor=office_actor, version=round_.version_id, stance=Stance.GRANT, **ids)
    round_.due_on = date(2017, 2, 14)
    submissions.withdraw_application(db_session, actor=applicant_actor, **ids)

    application = intake.resume_application(db_session, actor=office_actor, **ids)

    assert (application.state, round_.due_on) == (S.IN_PREPARATION, None)
    assert list_recipients(outbox, "Att yttra sig om") == []


def test_one_that_the_board_tabled_before_the_group_had_a_position_is_resumed_as_unprepared(db_session, clock):
    world = create_world(db_session)  # with passwords, to sign the minutes
    office_actor = world.actor(world.director, Role.DIRECTOR)
    application = create_application_in_preparation(db_session, world)
    round_ = get_latest_round(db_session, application)
    ruling = board.build_ruling(db_session, application, DecisionKind.TABLE)
    meeting = create_meeting(db_session, world)
    item = {"heading": "Vägen vidare", "kind": ItemKind.INFORMATION, "case_id": application.case_id}
    add_item(db_session, actor=office_actor, meeting=meeting, **item)
    board.summon_and_open(db_session, world, meeting)
    earlier_release.attest_as_text(db_session, world, meeting, application.case_id, ["vänta med ärendet"])
    record = register.list_records(db_session, application.case_id)[-1]
    paragraph = {"case_id": application.case_id, "record_id": record.id}
    stated = late_rulings.state_ruling(db_session, actor=office_actor, ruling=ruling, **paragraph)
    late_rulings.confirm_ruling(
        db_session, actor=world.actor(world.chair, Role.CHAIR), ruling_id=stated.id, **paragraph
    )
    assert (application.state, round_.open) == (S.READY_FOR_BOARD, False)
    intake.dismiss_application(db_session, actor=office_actor, application_id=application.id, reason="Dubblett.")

    intake.resume_application(db_session, actor=office_actor, application_id=application.id)

    assert (application.state, round_.open) == (S.REGISTERED, False)


def test_an_applicant_hears_from_the_court_only_in_her_own_case(db_session, make, office_actor, outbox):
    application = make(S.DECIDED)
    other = open_case(db_session, actor=office_actor, heading="Hyresavtal")

    for case_id in (other.id, application.case_id):
        hold_changed(db_session, case_id, None)

    assert list_recipients(outbox, "Beslutet är inte längre stoppat") == [FATIMA]
