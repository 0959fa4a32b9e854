"""Commissions given at a §, followed until they are reported, and brought up at a meeting."""

from datetime import date, time, timedelta

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError, IntegrityError

from app.association.organisation.models import Seat
from app.association.register.models import Record
from app.decisions.assignments import queries, services
from app.decisions.assignments.domain import CommissionState
from app.decisions.assignments.models import Commission
from app.decisions.assignments.routes import list_commission_tasks
from app.funding.preparation.queries.summonses import list_points
from app.funding.preparation.services.group_meeting import meetings as group_meetings
from app.funding.preparation.services.group_meeting.summons_content import add_commissions
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, WaitingReason
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.services.items import waiting_matters
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.factories.leaving import record_leaving
from tests.factories.people import create_person, create_seat
from tests.support.snapshots import snapshot

DUE = date(2017, 1, 31)
CLAUSE = "uppdra till kansliet att ta fram en plan och återrapportera senast den 31 januari 2017"


@snapshot
def give_commission(session, **values):
    commission = services.give_commission(session, **values)
    session.flush()
    return commission


class CommissionScenario:
    """A meeting whose minutes give commissions."""

    def __init__(self, session, world):
        self.session, self.world = session, world
        self.actor = cycle.office(world)
        self.meeting = cycle.create_closed_meeting(session, world)

    @property
    def paragraph(self):
        rows = cycle.load_minutes_facts(self.session, self.meeting).paragraphs
        return next(row for row in rows if row.heading.startswith("Förlängning"))

    def give(self, **values):
        arguments = {"what": "att ta fram en plan.", "to_words": "kansliet", "due_on": DUE} | values
        values = {"paragraph_id": self.paragraph.id, **arguments}
        return give_commission(self.session, actor=self.actor, meeting=self.meeting, **values)

    def attest(self):
        cycle.freeze_and_sign(self.session, self.world, self.meeting)

    def row(self, commission):
        self.session.flush()
        return queries.get_commission(self.session, commission.id)

    def report(self, commission, **values):
        values = {"text": "Planen är klar.", "reported_on": kernel_clock.today()} | values
        services.report_commission(self.session, actor=self.actor, commission_id=commission.id, **values)
        self.session.flush()


@pytest.fixture
def scenario(db_session, world):
    return CommissionScenario(db_session, world)


@pytest.fixture
def set_clock(clock):
    """Return a function that sets the clock, by default to the commission's due day."""

    def stop_at(day: str = "2017-01-31T12:00"):
        clock.stop(day)

    return stop_at


def list_waiting_matters(session):
    return session.scalars(select(WaitingMatter).order_by(WaitingMatter.id)).all()


def test_a_commission_writes_its_clause_and_waits_for_attestation(scenario, world):
    commission = scenario.give(person_id=world.administrator.person_id)
    assert scenario.paragraph.clauses[-1] == CLAUSE
    row = scenario.row(commission)
    assert row.state(kernel_clock.today()) is CommissionState.WAITING
    assert row.given_at == "sammanträdet den 18 november 2016"
    assert row.whom.startswith("Kansliet (")
    scenario.attest()
    row = scenario.row(commission)
    assert row.state(kernel_clock.today()) is CommissionState.OPEN
    assert row.given_at == f"{scenario.paragraph.label}, 18 november 2016"
    assert [event.action for event in audit_log.list_entries(scenario.session, commission)] == ["commission.given"]


def test_assignee_wording_defaults_to_the_persons_name(scenario, world):
    commission = scenario.give(to_words=" ", person_id=world.director.person_id, due_on=None)
    name = world.director.person.name
    assert commission.to_words == name
    assert scenario.paragraph.clauses[-1] == f"uppdra till {name} att ta fram en plan"


@pytest.mark.parametrize(
    ("values", "code", "field"),
    [
        ({"what": " att "}, "commission.no_what", "what"),
        ({"to_words": ""}, "commission.no_one", "to_words"),
        ({"due_on": cycle.HELD}, "commission.due_passed", "due_on"),
    ],
)
def test_invalid_commission_is_refused(scenario, values, code, field):
    with pytest.raises(DomainError) as refused:
        scenario.give(**values)
    assert (refused.value.code, refused.value.field) == (code, field)


def test_commission_in_a_tabled_paragraph_takes_effect_when_attested(scenario):
    commission = scenario.give()
    outcomes.set_outcome(
        scenario.session,
        actor=scenario.actor,
        meeting=scenario.meeting,
        paragraph_id=scenario.paragraph.id,
        outcome=Outcome.TABLED,
    )
    scenario.attest()
    assert scenario.paragraph.clauses == ("bordlägga ärendet till nästa sammanträde", CLAUSE)
    assert scenario.row(commission).stands


def test_a_commission_of_an_earlier_release_stops_the_lock_if_its_clause_was_reworded(scenario):
    commission = scenario.give()
    paragraph = scenario.session.get(Paragraph, commission.paragraph_id)
    paragraph.draft = commission.clause_key = None
    paragraph.clauses[-1].text = reworded = CLAUSE.replace("31 januari", "1 maj")
    problems = minutes_lock.list_freezing_problems(
        scenario.session, cycle.load_minutes_facts(scenario.session, scenario.meeting)
    )
    codes = [problem.code for problem in problems if problem.position == paragraph.position]
    assert codes == ["freeze.assignment_not_said"]

    services.remove_commission(scenario.session, actor=scenario.actor, commission_id=commission.id)
    commission = scenario.give(due_on=date(2017, 5, 1))
    scenario.attest()

    assert scenario.paragraph.clauses[1:] == (reworded,)
    assert scenario.row(commission).due_on == date(2017, 5, 1)


def test_commission_is_removed_with_its_clause_only_before_attestation(scenario):
    before = scenario.paragraph.clauses
    commission = scenario.give()
    services.remove_commission(scenario.session, actor=scenario.actor, commission_id=commission.id)
    assert scenario.paragraph.clauses == before
    assert queries.list_commissions(scenario.session) == []
    attested_commission = scenario.give()
    scenario.attest()
    with pytest.raises(DomainError) as refused:
        services.remove_commission(scenario.session, actor=scenario.actor, commission_id=attested_commission.id)
    assert refused.value.code == "commission.stands"


def test_a_paragraph_that_gives_a_commission_is_not_removed(scenario):
    scenario.give()
    values = {"actor": scenario.actor, "meeting": scenario.meeting}
    with pytest.raises(DomainError) as refused:
        paragraph_edits.remove_paragraph(scenario.session, paragraph_id=scenario.paragraph.id, **values)
    assert refused.value.code == "commission.given_here"
    other = next(
        paragraph
        for paragraph in cycle.load_minutes_facts(scenario.session, scenario.meeting).paragraphs
        if paragraph.heading.startswith("Förstudie")
    )
    paragraph_edits.remove_paragraph(scenario.session, paragraph_id=other.id, **values)


def test_report_is_recorded_once_and_queued_for_the_next_meeting(scenario, set_clock):
    commission = scenario.give()
    scenario.attest()
    set_clock("2017-01-10T12:00")
    scenario.report(commission, text=" Planen är klar. ", register=True)
    row = scenario.row(commission)
    assert (row.reported_on, row.report) == (date(2017, 1, 10), "Planen är klar.")
    assert row.reported_by == scenario.actor.name
    assert row.state(DUE) is CommissionState.REPORTED
    record = scenario.session.get(Record, commission.record_id)
    assert record is not None
    assert record.content.startswith("Redovisning av uppdraget i § ")
    [matter] = list_waiting_matters(scenario.session)
    assert (matter.reason, matter.kind) == (WaitingReason.COMMISSION, ItemKind.INFORMATION)
    assert matter.heading == "Redovisning av uppdrag: Ta fram en plan"
    assert matter.background.endswith("Planen är klar.")
    assert (matter.commission_id, matter.part, matter.not_before) == (commission.id, 1, None)
    with pytest.raises(DomainError) as refused:
        scenario.report(commission)
    assert refused.value.code == "commission.reported"


@pytest.mark.parametrize(
    ("values", "code"),
    [
        ({"text": " "}, "commission.no_report"),
        ({"reported_on": date(2016, 11, 17)}, "commission.reported_early"),
        ({"reported_on": date(2099, 1, 1)}, "commission.reported_late"),
    ],
)
def test_invalid_report_is_refused(scenario, values, code):
    commission = scenario.give()
    scenario.attest()
    with pytest.raises(DomainError) as refused:
        scenario.report(commission, **values)
    assert refused.value.code == code


def test_unattested_commission_is_neither_reported_nor_queued(scenario, set_clock):
    commission = scenario.give()
    set_clock()
    with pytest.raises(DomainError) as refused:
        scenario.report(commission)
    assert refused.value.code == "commission.waits"
    services.queue_due_commissions(scenario.session)
    assert list_waiting_matters(scenario.session) == []


def test_a_report_is_registered_only_where_there_is_a_case(scenario):
    caseless_paragraph = next(
        paragraph
        for paragraph in cycle.load_minutes_facts(scenario.session, scenario.meeting).paragraphs
        if paragraph.heading.startswith("Förstudie")
    )
    commission = scenario.give(paragraph_id=caseless_paragraph.id)
    scenario.attest()
    with pytest.raises(DomainError) as refused:
        scenario.report(commission, register=True)
    assert (refused.value.code, refused.value.field) == ("commission.no_case", "register")


def test_commission_due_soon_is_queued_automatically_once(scenario, set_clock):
    commission, without_deadline = scenario.give(), scenario.give(what="ringa", due_on=None)
    scenario.attest()
    set_clock("2017-01-09T12:00")
    services.queue_due_commissions(scenario.session)
    assert list_waiting_matters(scenario.session) == []
    set_clock("2017-01-10T12:00")
    for _ in range(2):
        services.queue_due_commissions(scenario.session)
        scenario.session.flush()
    [matter] = list_waiting_matters(scenario.session)
    assert (matter.commission_id, matter.part, matter.not_before) == (commission.id, 1, DUE)
    assert matter.added_by == audit_log.SYSTEM_NAME
    assert "senast den 31 januari 2017" in matter.background
    assert scenario.row(without_deadline).due_on is None


def test_report_replaces_the_due_item_in_the_queue(scenario, set_clock):
    commission = scenario.give()
    scenario.attest()
    set_clock()
    services.queue_due_commissions(scenario.session)
    scenario.report(commission)
    due_matter, report_matter = list_waiting_matters(scenario.session)
    assert due_matter.dropped_because == "Uppdraget är redovisat."
    assert (report_matter.commission_id, report_matter.part, report_matter.dropped_at) == (commission.id, 2, None)
    services.queue_due_commissions(scenario.session)
    assert len(list_waiting_matters(scenario.session)) == 2

    hold_meeting_on_waiting_matter(scenario, set_clock, date(2017, 2, 24))
    assert (commission.reported_on, commission.report) == (DUE, "Planen är klar.")


@pytest.mark.parametrize("was_due", [False, True])
def test_a_report_is_taken_back_and_given_again(scenario, set_clock, world, as_user, was_due):
    commission = scenario.give()
    scenario.attest()
    set_clock()
    if was_due:
        services.queue_due_commissions(scenario.session)
    scenario.report(commission, text="Gäller ett annat uppdrag.")
    scenario.session.commit()
    office, url = as_user(world.director), f"/uppdrag/{commission.id}"

    office.post(f"{url}/ratta-redovisning")

    assert (scenario.row(commission).reported_on, list_waiting_matters(scenario.session)) == (None, [])
    office.post(url, data=office.get(url).form() | {"text": "Planen är klar.", "register": ""})
    [matter] = list_waiting_matters(scenario.session)
    assert (matter.waits, matter.background.splitlines()[-1]) == (True, "Planen är klar.")


def test_taking_a_report_back_twice_is_logged_once(scenario, set_clock):
    commission = scenario.give()
    scenario.attest()
    set_clock()
    scenario.report(commission)

    for _ in range(2):
        services.undo_report(scenario.session, actor=scenario.actor, commission_id=commission.id)

    actions = [event.action for event in audit_log.list_entries(scenario.session, commission)]
    assert (commission.reported_on, actions.count("commission.report_undone")) == (None, 1)


def test_a_report_fills_the_item_that_said_it_was_due(scenario, set_clock, world):
    commission = scenario.give()
    scenario.attest()
    set_clock()
    services.queue_due_commissions(scenario.session)
    [due] = list_waiting_matters(scenario.session)
    about = {
        "actor": scenario.actor,
        "meeting": cycle.create_summoned_meeting(scenario.session, world, date(2017, 2, 24)),
    }
    item = waiting_matters.take_up_matter(scenario.session, waiting_id=due.id, **about)
    scenario.report(commission)
    _, report = list_waiting_matters(scenario.session)

    assert waiting_matters.take_up_matter(scenario.session, waiting_id=report.id, **about) is item
    assert item.background.words == report.background


def test_taking_a_report_back_leaves_the_due_matter_on_its_agenda(scenario, set_clock, world):
    commission = scenario.give()
    scenario.attest()
    set_clock()
    services.queue_due_commissions(scenario.session)
    [due] = list_waiting_matters(scenario.session)
    meeting = cycle.create_summoned_meeting(scenario.session, world, date(2017, 2, 24))
    item = waiting_matters.take_up_matter(scenario.session, actor=scenario.actor, meeting=meeting, waiting_id=due.id)
    scenario.report(commission)
    assert len(list_waiting_matters(scenario.session)) == 2

    services.undo_report(scenario.session, actor=scenario.actor, commission_id=commission.id)

    assert list_waiting_matters(scenario.session) == [due]
    assert (commission.reported_on, due.agenda_item_id) == (None, item.id)


@pytest.mark.parametrize("is_registered", [False, True])
def test_a_report_that_is_registered_or_on_an_agenda_stays(scenario, set_clock, is_registered):
    commission = scenario.give()
    scenario.attest()
    set_clock()
    scenario.report(commission, register=is_registered)
    if not is_registered:
        hold_meeting_on_waiting_matter(scenario, set_clock, date(2017, 2, 24))

    with pytest.raises(DomainError) as refused:
        services.undo_report(scenario.session, actor=scenario.actor, commission_id=commission.id)

    assert (refused.value.code, commission.reported_on) == ("commission.report_in_use", DUE)


@pytest.mark.parametrize("tabled", [False, True])
def test_due_commission_counts_as_reported_when_its_meeting_is_attested(scenario, set_clock, world, tabled):
    commission = scenario.give()
    scenario.attest()
    set_clock()
    services.queue_due_commissions(scenario.session)
    meeting = cycle.create_summoned_meeting(scenario.session, world, date(2017, 1, 31))
    [due] = list_waiting_matters(scenario.session)
    waiting_matters.take_up_matter(scenario.session, actor=scenario.actor, meeting=meeting, waiting_id=due.id)
    set_clock("2017-02-01T12:00")
    scenario.meeting = cycle.hold(scenario.session, world, meeting)
    treated = next(
        paragraph
        for paragraph in cycle.load_minutes_facts(scenario.session, meeting).paragraphs
        if paragraph.heading == "Redovisning av uppdrag: Ta fram en plan"
    )
    if tabled:
        outcomes.set_outcome(
            scenario.session, actor=scenario.actor, meeting=meeting, paragraph_id=treated.id, outcome=Outcome.TABLED
        )
    scenario.attest()

    row = scenario.row(commission)
    if tabled:
        assert row.reported_on is None
    else:
        assert (row.reported_on, row.reported_by) == (date(2017, 1, 31), "Kansliet")
        assert row.report == "Redovisat på sammanträdet den 31 januari 2017, § 7."


def test_report_is_queued_separately_when_the_due_item_is_on_an_agenda(scenario, set_clock, world):
    commission = scenario.give()
    scenario.attest()
    set_clock()
    services.queue_due_commissions(scenario.session)
    [due] = list_waiting_matters(scenario.session)
    meeting = agenda_services.create_meeting(
        scenario.session,
        actor=scenario.actor,
        body_id=world.board.id,
        held_on=date(2017, 2, 24),
        starts_at=time(9),
        ends_at=time(15),
        place="Norrsele",
    )
    waiting_matters.take_up_matter(scenario.session, actor=scenario.actor, meeting=meeting, waiting_id=due.id)
    scenario.report(commission)
    _, report_matter = list_waiting_matters(scenario.session)
    assert due.dropped_at is None
    assert report_matter.agenda_item_id is None


def test_commission_is_a_task_for_its_assignee_and_the_office(scenario, set_clock, world):
    assigned = scenario.give(person_id=world.chair.person_id)
    unassigned = scenario.give(what="ringa", due_on=None)
    scenario.attest()
    set_clock("2017-01-15T12:00")
    day = kernel_clock.today()
    chair, office = world.actor(world.chair, Role.CHAIR), scenario.actor

    [chair_task] = list_tasks(scenario, chair, day)
    assert (chair_task.text, chair_task.due, chair_task.mine) == ("Redovisa uppdraget: ta fram en plan", DUE, True)
    [office_task] = list_tasks(scenario, office, day)
    assert (office_task.text, office_task.mine) == ("Redovisa uppdraget: ringa", False)

    set_clock("2017-02-01T12:00")
    day = kernel_clock.today()
    assert len(list_tasks(scenario, office, day)) == 2
    scenario.report(assigned)
    scenario.report(unassigned)
    assert list_tasks(scenario, office, day) == []


def list_tasks(scenario, actor, day):
    from flask import current_app

    with current_app.test_request_context():
        return list_commission_tasks(scenario.session, actor, day)


@pytest.mark.parametrize(
    "values", [{"what": ""}, {"to_words": ""}, {"reported_on": DUE}, {"report": "x"}, {"reported_by": "x"}]
)
def test_database_rejects_invalid_commissions(scenario, values):
    row = {"what": "x", "to_words": "y", "due_on": None, "reported_on": None, "record_id": None}
    scenario.session.add(
        Commission(
            paragraph_id=scenario.paragraph.id,
            person_id=None,
            given_at=kernel_clock.now(),
            given_by="z",
            **{**row, **values},
        )
    )
    with pytest.raises(IntegrityError):
        scenario.session.flush()


def test_unknown_commission_raises_not_found(scenario):
    for query in (queries.get_commission, queries.lock_commission):
        with pytest.raises(NotFound):
            query(scenario.session, 4711)


def test_database_rejects_changing_a_registered_report(scenario):
    commission = scenario.give()
    scenario.attest()
    scenario.report(commission, register=True)
    with pytest.raises(DBAPIError):
        scenario.session.execute(text("UPDATE commission SET report = 'annat'"))


def hold_meeting_on_waiting_matter(scenario, set_clock, day, outcome=None):
    """Hold and attest a meeting that takes up the one matter that waits."""
    set_clock(f"{day}T08:00")
    meeting = cycle.create_summoned_meeting(scenario.session, scenario.world, day)
    [matter] = (queued for queued in list_waiting_matters(scenario.session) if queued.waits)
    arguments = {"actor": scenario.actor, "meeting": meeting}
    item = waiting_matters.take_up_matter(scenario.session, waiting_id=matter.id, **arguments)
    set_clock(f"{day}T18:00")
    scenario.meeting = cycle.hold(scenario.session, scenario.world, meeting)
    if outcome:
        rows = cycle.load_minutes_facts(scenario.session, meeting).paragraphs
        [treated] = (paragraph.id for paragraph in rows if paragraph.agenda_item_id == item.id)
        outcomes.set_outcome(scenario.session, paragraph_id=treated, outcome=outcome, **arguments)
    scenario.attest()


@pytest.mark.parametrize("meanwhile", [False, True])
def test_a_tabled_report_counts_when_it_comes_up_again_unless_one_was_given_meanwhile(scenario, set_clock, meanwhile):
    commission = scenario.give()
    scenario.attest()
    set_clock()
    services.queue_due_commissions(scenario.session)
    hold_meeting_on_waiting_matter(scenario, set_clock, DUE, Outcome.TABLED)
    if meanwhile:
        scenario.report(commission)
        report_matter = list_waiting_matters(scenario.session)[-1]
        waiting_matters.drop_matter(
            scenario.session, actor=scenario.actor, waiting_id=report_matter.id, reason="Väntar redan"
        )

    hold_meeting_on_waiting_matter(scenario, set_clock, date(2017, 2, 24))

    assert scenario.row(commission).reported_on == (DUE if meanwhile else date(2017, 2, 24))


def test_an_open_commission_to_the_director_follows_the_office(db_session, world, clock):
    scenario = CommissionScenario(db_session, world)
    former_id = world.director.person_id
    by_office = scenario.give(to_words="Förbundschefen", person_id=former_id)
    by_name = scenario.give(to_words="", person_id=former_id, what="skriva en rapport")
    scenario.attest()
    db_session.scalars(select(Seat).filter_by(person_id=former_id)).one().valid_to = kernel_clock.today()

    def list_holder_ids():
        rows = {row.id: row.person_id for row in queries.list_unreported(db_session)}
        return [rows[by_office.id], rows[by_name.id]]

    assert list_holder_ids() == [former_id, former_id]
    clock.move(days=1)
    assert list_holder_ids() == [None, former_id]
    nora = create_person(db_session, "Nora Vidmark")
    create_seat(db_session, nora, Role.DIRECTOR, valid_from=kernel_clock.today())
    assert list_holder_ids() == [nora.id, former_id]
    to_hand_over = db_session.execute(queries.select_open_by_person(kernel_clock.today()))
    assert [row.row_id for row in to_hand_over] == [by_name.id]

    services.report_commission(
        db_session, actor=scenario.actor, commission_id=by_office.id, text="Klart.", reported_on=kernel_clock.today()
    )
    assert by_office.person_id == nora.id


def test_somebody_who_has_left_cannot_open_her_commission(db_session, world, as_user):
    user = world.group_users[0]
    scenario = CommissionScenario(db_session, world)
    path = f"/uppdrag/{scenario.give(person_id=user.person_id).id}"
    scenario.attest()
    assert as_user(user).get(path).status_code == 200

    record_leaving(db_session, scenario.actor, user.person_id)

    assert as_user(user).get(path).status_code == 404


@pytest.mark.parametrize("is_planned", [True, False])
def test_a_commission_to_a_group_is_a_point_at_its_next_meeting(scenario, db_session, world, clock, is_planned):
    def plan():
        about = {"actor": scenario.actor, "body_id": world.group.id}
        days = [kernel_clock.today() + timedelta(days=days) for days in (200, 230)]
        return [group_meetings.create_meeting(db_session, **about, held_on=day) for day in days]

    world.group.name = "Lokala samverkansgruppen (LSG)"
    scenario.give(to_words="LSG")
    scenario.give(what="boka en lokal")
    planned = plan() if is_planned else []
    assert [list_points(db_session, meeting.id) for meeting in planned] == [[]] * len(planned)

    scenario.attest()

    headings = [[point.heading for point in list_points(db_session, meeting.id)] for meeting in planned or plan()]
    source = f"Styrelsen {scenario.meeting.held_on}, {scenario.paragraph.label}"
    assert headings == [[f"Uppdrag att ta fram en plan ({source})"], []]


def test_a_later_meeting_passes_on_only_its_own_commissions(scenario, db_session, world, clock):
    scenario.give(to_words=world.group.name)
    held_on = kernel_clock.today() + timedelta(days=200)
    meeting = group_meetings.create_meeting(db_session, actor=scenario.actor, body_id=world.group.id, held_on=held_on)
    scenario.attest()
    (point,) = list_points(db_session, meeting.id)
    point.heading = "Planen"

    add_commissions(db_session, scenario.actor, world.group, paragraph_ids={scenario.paragraph.id + 1})

    assert [point.heading for point in list_points(db_session, meeting.id)] == ["Planen"]
