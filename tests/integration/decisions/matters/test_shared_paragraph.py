"""A § whose words concern other grants than that of its own case."""

from datetime import date

import pytest

from app.association.register.services.cases import open_case
from app.decisions.matters.queries import list_unconfirmed
from app.decisions.matters.queries.findings import list_open
from app.decisions.matters.routes import list_tasks
from app.decisions.matters.services import audit, late_rulings, missing_rulings
from app.funding.applications.domain.states import ApplicationState
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.documents import build_letter_context
from app.kernel.core.errors import DomainError
from app.meetings.minutes.domain.terms import Severity
from app.meetings.minutes.services.decision import rulings
from tests.factories import board, cycle
from tests.factories.applications import full_answers
from tests.integration.decisions.matters.test_at_the_table import add_at_the_table, list_problems
from tests.integration.decisions.matters.test_recusals import recuse
from tests.support.people import actor_of


def create_named(session, world, name, state=ApplicationState.REGISTERED):
    answers = full_answers()
    answers["initiative"]["name"] = name
    return board.create_ready_application(session, world, state=state, answers=answers)


def create_grant(session, world, name, ends_on=date(2018, 12, 31)):
    grant = create_named(session, world, name, ApplicationState.DECIDED)
    grant.decided_on, grant.starts_on, grant.ends_on = date(2016, 1, 1), date(2016, 1, 1), ends_on
    session.flush()
    return grant


def list_letter_clauses(session, application):
    decision, paragraph = ruling_queries.find_decision_with_paragraph(session, application.id)
    return build_letter_context(session, application, decision, paragraph, appeal_ends=None)["beslut"]


def state_from_finding(session, world, application, paragraph):
    """Link the § to the application and state a full grant; return the arguments that confirm it."""
    actor = cycle.office(world)
    (finding,) = (row for row in list_open(session) if row.case_id == application.case_id)
    missing_rulings.link_paragraph(session, actor=actor, key=finding.key)
    ids = {"case_id": application.case_id, "record_id": paragraph.record_id}
    stated = late_rulings.state_ruling(session, actor=actor, ruling=board.build_ruling(session, application), **ids)
    return ids | {"ruling_id": stated.id}


def test_carrying_out_one_decision_leaves_the_other_findings_and_quotes_only_its_own(db_session, world, office):
    first, second = (create_named(db_session, world, name) for name in ("Lotsen", "Fyren"))
    meeting, paragraph = add_at_the_table(db_session, world, "Övrigt", "säga ja till Lotsen och låta Fyren vänta")
    cycle.freeze_and_sign(db_session, world, meeting)
    keys = {row.case_id: row.key for row in list_open(db_session)}

    stated = state_from_finding(db_session, world, first, paragraph)
    late_rulings.confirm_ruling(db_session, actor=actor_of(db_session, world.chair), **stated)

    assert [finding.key for finding in audit.list_findings(db_session)] == [keys[second.case_id]]
    assert list_letter_clauses(db_session, first) == list(board.build_ruling(db_session, first).clauses)
    assert office.get(f"/sammantraden/beslut/kontroll/{keys[second.case_id]}").status_code == 200


@pytest.mark.parametrize(
    ("clause", "names"),
    [
        ("avsluta Fyren den 31 december och inte betala ut medlen för 2018", ["Fyren"]),
        ("Fyren och Fyren i norr ska upphöra den 30 juni", ["Fyren", "Fyren i norr"]),
        ("föra 40 000 kr till Fyren i norr", ["Fyren i norr"]),
        ("anteckna att budgeten är i balans och avsätta 40 000 kr för utbildning", []),
        ("Fyren ska pågå till och med mars", ["Fyren"]),
        ("bjuda in Fyren till konferensen", []),
        ("löpande utbyta erfarenheter med den pågående insatsen Fyren", []),
        ("ta emot deltagare som har avslutat Fyren", []),
        ("lägga rapporten om medlen till Fyren till handlingarna", []),
        ("återföra outnyttjade medel från Ankaret", []),  # it has ended
    ],
)
def test_words_beside_another_case_raise_a_finding_for_each_running_grant(db_session, world, clause, names):
    grants = {name: create_grant(db_session, world, name) for name in ("Fyren", "Fyren i norr")}
    create_grant(db_session, world, "Ankaret", ends_on=date(2016, 12, 31))
    case = open_case(db_session, actor=cycle.office(world), heading="Budget 2018")
    meeting, paragraph = add_at_the_table(db_session, world, "Budget 2018", clause, case.id)
    warnings = list_problems(db_session, meeting, paragraph)

    cycle.freeze_and_sign(db_session, world, meeting)

    assert warnings == [("freeze.names_other_case", Severity.WARNING)] * len(names)
    assert [row.case_id for row in list_open(db_session)] == [grants[name].case_id for name in names]


@pytest.mark.parametrize("name", ["Fyren", "Lotsen"])
def test_words_beside_a_ruling_are_found_and_left_out_of_the_letter_only_if_about_another_grant(
    db_session, world, name
):
    other, application = create_grant(db_session, world, "Fyren"), create_named(db_session, world, "Lotsen")
    clause = f"betala ut medlen till {name} i efterskott"
    meeting, paragraph = add_at_the_table(db_session, world, "Lotsen", clause, application.case_id)
    ruling = board.enter_ruling(db_session, world, application).ruling
    rulings.confirm_text(db_session, actor=cycle.office(world), meeting=meeting, paragraph_id=paragraph.id)

    cycle.freeze_and_sign(db_session, world, meeting)

    is_other = name == other.name
    assert [row.case_id for row in list_open(db_session)] == ([other.case_id] if is_other else [])
    assert set(list_letter_clauses(db_session, application)) - set(ruling.clauses) == (set() if is_other else {clause})


def test_a_recused_person_neither_states_nor_confirms_a_ruling(db_session, world):
    application, chair = create_named(db_session, world, "Lotsen"), actor_of(db_session, world.chair)
    meeting, paragraph = add_at_the_table(db_session, world, "Övrigt", "bevilja Lotsen medel")
    cycle.freeze_and_sign(db_session, world, meeting)
    stated = state_from_finding(db_session, world, application, paragraph)
    (row,) = list_unconfirmed(db_session)
    assert late_rulings.may_confirm(db_session, chair, row)

    recuse(db_session, world, application.case_id, world.chair, day=date(2017, 3, 24))

    assert list_tasks(db_session, chair, date(2017, 3, 24)) == []
    with pytest.raises(DomainError, match=r"recusal\.recorded"):
        late_rulings.confirm_ruling(db_session, actor=chair, **stated)
    with pytest.raises(DomainError, match=r"recusal\.recorded"):
        late_rulings.state_ruling(db_session, actor=chair, case_id=row.case_id, record_id=row.record_id, ruling=None)
    assert application.granted_ore is None
