"""Commissions given at a §, followed until they are reported, and brought up at a meeting."""

from __future__ import annotations

from datetime import date, time

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError, IntegrityError

from app.association.register.models import Record
from app.decisions.assignments import queries, services
from app.decisions.assignments.domain import CommissionState
from app.decisions.assignments.models import Commission
from app.decisions.assignments.routes import list_commission_tasks
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import ItemKind, WaitingReason
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.services import waiting
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services import freezing, outcomes, writing
from tests.factories import cycle

DUE = date(2017, 1, 31)
CLAUSE = "uppdra till kansliet att ta fram en plan och återrapportera senast den 31 januari 2017"


class Given:
    """A meeting whose minutes give commissions."""

    def __init__(self, session, world):
        self.session, self.world = session, world
        self.actor = cycle.office(world)
        self.meeting = cycle.drafted(session, world)

    @property
    def paragraph(self):
        rows = cycle.facts(self.session, self.meeting).paragraphs
        return next(one for one in rows if one.heading.startswith("Förlängning"))

    def give(self, **values):
        given = {"what": "att ta fram en plan.", "to_words": "kansliet", "due_on": DUE} | values
        values = {"paragraph_id": self.paragraph.id, **given}
        made = services.give_commission(
            self.session, actor=self.actor, meeting=self.meeting, **values
        )
        self.session.flush()
        return made

    def attest(self):
        cycle.freeze_and_sign(self.session, self.world, self.meeting)

    def row(self, made):
        self.session.flush()
        return queries.get_commission(self.session, made.id)

    def report(self, made, **values):
        values = {"text": "Planen är klar.", "reported_on": kernel_clock.today()} | values
        services.report_commission(self.session, actor=self.actor, commission_id=made.id, **values)
        self.session.flush()


@pytest.fixture
def given(db_session, world):
    return Given(db_session, world)


@pytest.fixture
def later(clock):
    """Return a function that sets the clock, by default to the commission's due day."""

    def go(day: str = "2017-01-31T12:00"):
        clock.stop(day)

    return go


def queue(session):
    return session.scalars(select(WaitingMatter).order_by(WaitingMatter.id)).all()


def test_a_commission_writes_its_clause_and_waits_for_attestation(given, world):
    made = given.give(person_id=world.administrator.person_id)
    assert given.paragraph.clauses[-1] == CLAUSE
    row = given.row(made)
    assert row.state(kernel_clock.today()) is CommissionState.WAITING
    assert row.given_at == "sammanträdet den 18 november 2016"
    assert row.whom.startswith("Kansliet (")
    given.attest()
    row = given.row(made)
    assert row.state(kernel_clock.today()) is CommissionState.OPEN
    assert row.given_at == f"{given.paragraph.label}, 18 november 2016"
    assert [event.action for event in audit_log.list_entries(given.session, made)] == [
        "commission.given"
    ]


def test_the_name_of_the_person_is_used_when_nothing_else_is_written(given, world):
    made = given.give(to_words=" ", person_id=world.director.person_id, due_on=None)
    name = world.director.person.name
    assert made.to_words == name
    assert given.paragraph.clauses[-1] == f"uppdra till {name} att ta fram en plan"


@pytest.mark.parametrize(
    ("values", "code", "field"),
    [
        ({"what": " att "}, "commission.no_what", "what"),
        ({"to_words": ""}, "commission.no_one", "to_words"),
        ({"due_on": cycle.HELD}, "commission.due_passed", "due_on"),
    ],
)
def test_a_commission_that_lacks_something_is_refused(given, values, code, field):
    with pytest.raises(DomainError) as refused:
        given.give(**values)
    assert (refused.value.code, refused.value.field) == (code, field)


def test_a_commission_beside_a_tabling_is_signed_and_stands(given):
    commission = given.give()
    outcomes.set_outcome(
        given.session,
        actor=given.actor,
        meeting=given.meeting,
        paragraph_id=given.paragraph.id,
        outcome=Outcome.TABLED,
    )
    given.attest()
    assert given.paragraph.clauses == ("bordlägga ärendet till nästa sammanträde", CLAUSE)
    assert given.row(commission).stands


def test_a_commission_of_an_earlier_release_stops_the_lock_if_its_clause_was_reworded(given):
    commission = given.give()
    paragraph = given.session.get(Paragraph, commission.paragraph_id)
    paragraph.draft = commission.clause_key = None
    paragraph.clauses[-1].text = reworded = CLAUSE.replace("31 januari", "1 maj")
    problems = freezing.list_freezing_problems(
        given.session, cycle.facts(given.session, given.meeting)
    )
    own = [problem.code for problem in problems if problem.position == paragraph.position]
    assert own == ["freeze.assignment_not_said"]

    services.remove_commission(given.session, actor=given.actor, commission_id=commission.id)
    commission = given.give(due_on=date(2017, 5, 1))
    given.attest()

    assert given.paragraph.clauses[1:] == (reworded,)
    assert given.row(commission).due_on == date(2017, 5, 1)


def test_it_is_taken_back_with_its_clause_while_the_minutes_are_written(given):
    before = given.paragraph.clauses
    made = given.give()
    services.remove_commission(given.session, actor=given.actor, commission_id=made.id)
    assert given.paragraph.clauses == before
    assert queries.list_commissions(given.session) == []
    stays = given.give()
    given.attest()
    with pytest.raises(DomainError) as refused:
        services.remove_commission(given.session, actor=given.actor, commission_id=stays.id)
    assert refused.value.code == "commission.stands"


def test_a_paragraph_that_gives_a_commission_is_not_removed(given):
    given.give()
    values = {"actor": given.actor, "meeting": given.meeting}
    with pytest.raises(DomainError) as refused:
        writing.remove_paragraph(given.session, paragraph_id=given.paragraph.id, **values)
    assert refused.value.code == "commission.given_here"
    other = next(
        one
        for one in cycle.facts(given.session, given.meeting).paragraphs
        if one.heading.startswith("Förstudie")
    )
    writing.remove_paragraph(given.session, paragraph_id=other.id, **values)


def test_a_report_stands_once_and_comes_up_at_the_next_meeting(given, later):
    made = given.give()
    given.attest()
    later("2017-01-10T12:00")
    given.report(made, text=" Planen är klar. ", register=True)
    row = given.row(made)
    assert (row.reported_on, row.report) == (date(2017, 1, 10), "Planen är klar.")
    assert row.reported_by == given.actor.name
    assert row.state(DUE) is CommissionState.REPORTED
    record = given.session.get(Record, made.record_id)
    assert record is not None
    assert record.content.startswith("Redovisning av uppdraget i § ")
    [matter] = queue(given.session)
    assert (matter.reason, matter.kind) == (WaitingReason.COMMISSION, ItemKind.INFORMATION)
    assert matter.heading == "Redovisning av uppdrag: Ta fram en plan"
    assert matter.background.endswith("Planen är klar.")
    assert (matter.source, matter.not_before) == (f"commission:{made.id}", None)
    with pytest.raises(DomainError) as refused:
        given.report(made)
    assert refused.value.code == "commission.reported"


@pytest.mark.parametrize(
    ("values", "code"),
    [
        ({"text": " "}, "commission.no_report"),
        ({"reported_on": date(2016, 11, 17)}, "commission.reported_early"),
        ({"reported_on": date(2099, 1, 1)}, "commission.reported_late"),
    ],
)
def test_a_report_that_lacks_something_is_refused(given, values, code):
    made = given.give()
    given.attest()
    with pytest.raises(DomainError) as refused:
        given.report(made, **values)
    assert refused.value.code == code


def test_before_attestation_nothing_is_reported_and_nothing_comes_up(given, later):
    made = given.give()
    later()
    with pytest.raises(DomainError) as refused:
        given.report(made)
    assert refused.value.code == "commission.waits"
    services.queue_due_commissions(given.session)
    assert queue(given.session) == []


def test_a_report_is_registered_only_where_there_is_a_case(given):
    without = next(
        one
        for one in cycle.facts(given.session, given.meeting).paragraphs
        if one.heading.startswith("Förstudie")
    )
    made = given.give(paragraph_id=without.id)
    given.attest()
    with pytest.raises(DomainError) as refused:
        given.report(made, register=True)
    assert (refused.value.code, refused.value.field) == ("commission.no_case", "register")


def test_what_is_due_before_long_comes_up_once_by_itself(given, later):
    made, endless = given.give(), given.give(what="ringa", due_on=None)
    given.attest()
    later("2017-01-09T12:00")
    services.queue_due_commissions(given.session)
    assert queue(given.session) == []
    later("2017-01-10T12:00")
    for _ in range(2):
        services.queue_due_commissions(given.session)
        given.session.flush()
    [matter] = queue(given.session)
    assert (matter.source, matter.not_before) == (f"commission:{made.id}", DUE)
    assert matter.added_by == audit_log.SYSTEM_NAME
    assert "senast den 31 januari 2017" in matter.background
    assert given.row(endless).due_on is None


def test_the_report_takes_the_place_of_what_said_that_it_was_due(given, later):
    made = given.give()
    given.attest()
    later()
    services.queue_due_commissions(given.session)
    given.report(made)
    due, told = queue(given.session)
    assert due.dropped_because == "Uppdraget är redovisat."
    assert (told.source, told.dropped_at) == (f"commission:{made.id}:report", None)
    services.queue_due_commissions(given.session)
    assert len(queue(given.session)) == 2


@pytest.mark.parametrize("tabled", [False, True])
def test_what_came_up_when_due_is_reported_once_that_meeting_is_attested(
    given, later, world, tabled
):
    made = given.give()
    given.attest()
    later()
    services.queue_due_commissions(given.session)
    meeting = cycle.summoned(given.session, world, date(2017, 1, 31))
    [due] = queue(given.session)
    waiting.take_up_matter(given.session, actor=given.actor, meeting=meeting, waiting_id=due.id)
    later("2017-02-01T12:00")
    given.meeting = cycle.hold(given.session, world, meeting)
    treated = next(
        one
        for one in cycle.facts(given.session, meeting).paragraphs
        if one.heading == "Redovisning av uppdrag: Ta fram en plan"
    )
    if tabled:
        outcomes.set_outcome(
            given.session,
            actor=given.actor,
            meeting=meeting,
            paragraph_id=treated.id,
            outcome=Outcome.TABLED,
        )
    given.attest()

    row = given.row(made)
    if tabled:
        assert row.reported_on is None
    else:
        assert (row.reported_on, row.reported_by) == (date(2017, 1, 31), "Kansliet")
        assert row.report == "Redovisat på sammanträdet den 31 januari 2017, § 7."


def test_a_report_comes_up_again_after_it_was_due_at_a_meeting(given, later, world):
    made = given.give()
    given.attest()
    later()
    services.queue_due_commissions(given.session)
    [due] = queue(given.session)
    meeting = agenda_services.create_meeting(
        given.session,
        actor=given.actor,
        body_id=world.board.id,
        held_on=date(2017, 2, 24),
        starts_at=time(9),
        ends_at=time(15),
        place="Norrsele",
    )
    waiting.take_up_matter(given.session, actor=given.actor, meeting=meeting, waiting_id=due.id)
    given.report(made)
    _, told = queue(given.session)
    assert due.dropped_at is None
    assert told.agenda_item_id is None


def test_whoever_has_it_finds_it_in_the_list_of_what_to_do(given, later, world):
    own = given.give(person_id=world.chair.person_id)
    loose = given.give(what="ringa", due_on=None)
    given.attest()
    later("2017-01-15T12:00")
    day = kernel_clock.today()
    chair, office = world.actor(world.chair, Role.CHAIR), given.actor

    [mine] = commission_tasks_in(given, chair, day)
    assert (mine.text, mine.due, mine.mine) == ("Redovisa uppdraget: ta fram en plan", DUE, True)
    [theirs] = commission_tasks_in(given, office, day)
    assert (theirs.text, theirs.mine) == ("Redovisa uppdraget: ringa", False)

    later("2017-02-01T12:00")
    day = kernel_clock.today()
    assert len(commission_tasks_in(given, office, day)) == 2
    given.report(own)
    given.report(loose)
    assert commission_tasks_in(given, office, day) == []


def commission_tasks_in(given, actor, day):
    from flask import current_app

    with current_app.test_request_context():
        return list_commission_tasks(given.session, actor, day)


@pytest.mark.parametrize(
    "values",
    [
        {"what": ""},
        {"to_words": ""},
        {"reported_on": DUE},
        {"report": "x"},
        {"reported_by": "x"},
    ],
)
def test_the_database_itself_holds_what_a_commission_is(given, values):
    row = {"what": "x", "to_words": "y", "due_on": None, "reported_on": None, "record_id": None}
    given.session.add(
        Commission(
            paragraph_id=given.paragraph.id,
            person_id=None,
            given_at=kernel_clock.now(),
            given_by="z",
            **{**row, **values},
        )
    )
    with pytest.raises(IntegrityError):
        given.session.flush()


def test_what_is_not_there_is_not_found(given):
    for asked in (queries.get_commission, queries.lock_commission):
        with pytest.raises(NotFound):
            asked(given.session, 4711)


def test_the_database_itself_keeps_what_was_reported(given):
    made = given.give()
    given.attest()
    given.report(made)
    with pytest.raises(DBAPIError):
        given.session.execute(text("UPDATE commission SET report = 'annat'"))


def come_up(given, later, day, outcome=None):
    """Hold and attest a meeting that takes up the one matter that waits."""
    later(f"{day}T08:00")
    meeting = cycle.summoned(given.session, given.world, day)
    [matter] = (one for one in queue(given.session) if one.waits)
    at = {"actor": given.actor, "meeting": meeting}
    item = waiting.take_up_matter(given.session, waiting_id=matter.id, **at)
    later(f"{day}T18:00")
    given.meeting = cycle.hold(given.session, given.world, meeting)
    if outcome:
        rows = cycle.facts(given.session, meeting).paragraphs
        [treated] = (one.id for one in rows if one.agenda_item_id == item.id)
        outcomes.set_outcome(given.session, paragraph_id=treated, outcome=outcome, **at)
    given.attest()


@pytest.mark.parametrize("meanwhile", [False, True])
def test_a_tabled_report_counts_when_it_comes_up_again_unless_one_was_given_meanwhile(
    given, later, meanwhile
):
    made = given.give()
    given.attest()
    later()
    services.queue_due_commissions(given.session)
    come_up(given, later, DUE, Outcome.TABLED)
    if meanwhile:
        given.report(made)
        told = queue(given.session)[-1]
        waiting.drop_matter(
            given.session, actor=given.actor, waiting_id=told.id, reason="Väntar redan"
        )

    come_up(given, later, date(2017, 2, 24))

    assert given.row(made).reported_on == (DUE if meanwhile else date(2017, 2, 24))
