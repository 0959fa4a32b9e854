"""A part of a year shows only its own figures, and a goal is judged only on a whole result."""

from dataclasses import replace
from datetime import date

from app.finance.budget.domain.contribution_shares import Basis, list_members_needing_key
from app.finance.budget.queries import list_members
from app.finance.budget.services import contributions
from app.finance.statements.domain.tables import PaperKind
from app.finance.statements.queries import build_statements
from app.funding.figures.domain.goals import GoalVerdict
from app.kernel.core import clock
from app.reporting.goals import queries
from app.reporting.goals.domain import GoalDocument
from app.reporting.surveys import queries as surveys
from tests.factories import year_documents as make
from tests.factories.changes import collapse_whitespace
from tests.factories.indicators import closed_survey
from tests.factories.reports import create_initiative, send_report
from tests.integration.reporting.goals.test_pages import YEAR, add_goal

JUNE = date(2016, 6, 30)
LEFT_OUT = ("Följs upp vid årets slut", GoalVerdict.OPEN)


def read_results(session, as_of=None):
    session.flush()
    session.expire_all()
    return [
        (collapse_whitespace(goal.result), goal.verdict) for goal in queries.load_areas(session, 2016, as_of)[0].goals
    ]


def test_half_a_year_has_no_later_result_and_no_verdict(send, db_session, director):
    send(f"{add_goal(send, db_session, 'Fyra möten', 'number', '4')}/resultat", result="2", comment="Två i höst.")
    add_goal(send, db_session, "Stödet är till nytta", "asked:1.ongoing", "90")
    add_goal(send, db_session, "Ett exempel", "examples", "1")
    add_goal(send, db_session, "Jämt", "index", "80")
    send(f"{YEAR}/jamstalldhet/nytt", name="Styrelsen", source="seats", women="3", men="2")
    closed_survey(db_session, director, 2016, Stora=(13, 16, 0, 0))
    (survey,) = surveys.list_surveys(db_session)

    for survey.last_day in (None, date(2016, 9, 15)):
        assert read_results(db_session, JUNE) == [*[LEFT_OUT] * 3, ("Uppgift saknas", GoalVerdict.OPEN)]
    survey.last_day = JUNE

    assert read_results(db_session, JUNE)[1] == ("Hittills: 13 av 16 svarande (81 %)", GoalVerdict.OPEN)
    assert [verdict for _, verdict in read_results(db_session)] == [*[GoalVerdict.MISSED] * 3, GoalVerdict.REACHED]


def test_equity_at_half_year_is_a_share_of_the_years_contributions(office, db_session, world, director):
    goal = {"text": "Lagom kapital", "measure": "equity", "target": "10"}
    office.post(f"{YEAR}/borja", data={"start": "styrkort"})
    office.post(f"{YEAR}/nytt", data=office.get(f"{YEAR}/nytt").form() | goal)
    make.import_books(db_session, world, month=6, day=30)
    keys = {member.id: 1_000 for member in list_members_needing_key(list_members(db_session, 2016))}
    contributions.split_contributions(
        db_session, actor=director, year=2016, version=0, ore=2_000_000_00, basis=Basis.INHABITANTS, keys=keys
    )

    (result,) = read_results(db_session, JUNE)

    assert result == ("Hittills: 300 000 av 2 000 000 kr i årets medlemsbidrag (15 %)", GoalVerdict.OPEN)


def test_last_years_fields_in_an_interim_report_are_those_of_the_same_period(db_session, world):
    def read_fields():
        fields = build_statements(db_session, PaperKind.INTERIM, 2016).fields
        values = (fields[f"{name}.i_fjol"].value for name in ("kostnader", "nettokostnad", "eget_kapital"))
        return [value and collapse_whitespace(value) for value in values]

    make.import_books(db_session, world, 2015, costs=900_000, equity=100_000)
    make.import_books(db_session, world, month=6, day=30, costs=450_000)
    assert read_fields() == [None, None, "200 000 kr"]

    make.import_books(db_session, world, 2015, month=6, day=30, costs=400_000, equity=100_000)

    assert read_fields() == ["400 000 kr", "400 000 kr", "200 000 kr"]


def test_participants_are_not_judged_while_a_report_is_missing(send, db_session, director):
    add_goal(send, db_session, "Fler", "new", "50")
    add_goal(send, db_session, "Jämt", "index", "80")
    send(f"{YEAR}/jamstalldhet/nytt", name="Avslut", source="work")
    initiative = create_initiative(db_session, director, "Bron", year=2016)
    send_report(db_session, director, initiative, accept=True)

    (chapter,) = queries.find_paper(db_session, 2016, GoalDocument.SCORECARD).chapters

    assert read_results(db_session)[0] == ("Hittills: 31", GoalVerdict.OPEN)
    assert chapter.parts[1].remark.endswith("Alla rapporter för året har inte kommit in från Bron.")
    send_report(db_session, director, initiative, accept=True)
    assert read_results(db_session)[0] == ("62", GoalVerdict.REACHED)


def test_a_locked_verdict_stays_and_is_not_called_outdated(send, db_session):
    goal = add_goal(send, db_session, "Nöjda", "share", "85")
    send(f"{goal}/resultat", result="111 av 131 möten", comment="Nära.")
    plan = queries.find_goal_year(db_session, 2016)
    sources = queries.Sources(db_session, plan)
    area, *others = queries.compute_areas(sources)
    rounded = replace(area.goals[0], result="111 av 131 möten (85 %)", verdict=GoalVerdict.REACHED)
    plan.frozen = queries.serialize_snapshot(sources, [replace(area, goals=(rounded,)), *others])
    plan.final_at = clock.now()

    assert read_results(db_session) == [("111 av 131 möten (85 %)", GoalVerdict.REACHED)]
    assert not queries.is_outdated(db_session, plan)
