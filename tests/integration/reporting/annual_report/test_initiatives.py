"""What a document says of reports that are to come, late, unaccepted or about other things than persons."""

from dataclasses import replace
from datetime import date

import pytest

from app.devtools.demo.reporting import invented
from app.finance.statements.domain.tables import PaperKind
from app.finance.statements.queries import build_statements
from app.funding.figures.domain import snapshots
from app.funding.figures.domain.exhibits import Cell, Chapter, Chart, Row, iter_tables
from app.funding.reports import services as reports
from app.funding.reports.queries import results, schedules
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core import clock
from app.reporting.annual_report import queries, services
from app.reporting.annual_report.services import adoption, drafts
from app.reporting.goals import queries as goal_queries
from app.reporting.goals.queries import build_goals_table
from tests.factories import year_documents as make
from tests.factories.reports import create_initiative, send_report

MISSING = "Alla rapporter för året har inte kommit in från Bron."
UNACCEPTED = "Deltagaruppgifterna från Bron är medräknade, men inte godkända av förbundet ännu."


def read_annex(session, kind=PaperKind.ANNUAL, year=2016):
    """Return the annex's first part and its first table of goals."""
    exhibits = build_statements(session, kind, year).exhibits["initiatives"]
    return exhibits[0], next(table for table in exhibits if getattr(table, "key", "").startswith("goals-"))


def test_a_report_is_missing_only_once_a_document_can_expect_it(db_session, world, director):
    make.import_books(db_session, world, month=3)
    initiative = create_initiative(db_session, director, "Bron", year=2016)

    summary, goals = read_annex(db_session, PaperKind.INTERIM)
    assert summary == "Ska rapportera senare: Bron."
    assert [row.label for row in goals.rows] == [goal["goal"] for goal in initiative.goals]
    assert "till och med 30 juni 2016" in " ".join(goals.remark.split())

    summary, goals = read_annex(db_session)
    assert (summary, goals.remark.startswith("Ingen rapport.")) == ("Utan rapport för året: Bron.", True)

    schedule = schedules.get_schedule(db_session, initiative)
    spring, year_end = schedule.period(1), date(2016, 12, 31)
    assert results.find_report_to_come(schedule, year_end, spring.deadline) == spring


def test_unaccepted_participants_are_pointed_out_wherever_they_stand(office, db_session, world, director):
    make.import_books(db_session, world, month=8)
    office.post("/mal/2016/borja", data={"start": "styrkort"})
    office.post(
        "/mal/2016/nytt",
        data=office.get("/mal/2016/nytt").form() | {"text": "Jämt", "measure": "index", "target": "80"},
    )
    office.post(
        "/mal/2016/nytt", data=office.get("/mal/2016/nytt").form() | {"text": "Fler", "measure": "new", "target": "9"}
    )
    initiative = create_initiative(db_session, director, "Bron", year=2016)
    report = send_report(db_session, director, initiative)
    document = make.create_written_document(db_session, world, PaperKind.INTERIM)

    reach = "Deltagarna i Bron är bara räknade till och med 30 juni 2016."
    assert (
        " ".join(build_goals_table(db_session, 2016, results=True).remark.split()) == f"{reach} {MISSING} {UNACCEPTED}"
    )
    assert build_goals_table(db_session, 2016, results=True, as_of=date(2016, 6, 30)).remark == UNACCEPTED
    assert reach in " ".join(read_annex(db_session)[0].split())
    assert build_goals_table(db_session, 2016, results=False).remark == ""
    assert UNACCEPTED in read_annex(db_session, PaperKind.INTERIM)[0]
    assert office.get(f"{document.path}/text").words.count(UNACCEPTED) == 3  # and on the initiative's page

    reports.accept_report(db_session, actor=director, initiative=initiative, number=1, version=report.version_id)
    printed = office.get(f"{document.path}/text").words
    assert ("inte godkända" in printed, printed.count(reach)) == (False, 3)


def test_goals_say_how_far_they_reach_and_a_new_result_reopens_their_text(office, db_session, world, director):
    make.import_books(db_session, world)
    office.post("/mal/2016/borja", data={"start": "styrkort"})
    goal = {"text": "Fler", "measure": "new", "target": "200"}
    office.post("/mal/2016/nytt", data=office.get("/mal/2016/nytt").form() | goal)
    initiative = create_initiative(db_session, director, "Bron", year=2016)
    document = make.create_written_document(db_session, world)

    send_report(db_session, director, initiative)
    assert "Förbundets mål 2016, Fler (Resultat) är nu" in office.get(f"{document.path}/las").words

    goal_year = goal_queries.find_goal_year(db_session, 2016)
    sources = goal_queries.Sources(db_session, goal_year)
    goal_year.frozen = goal_queries.serialize_snapshot(sources, goal_queries.compute_areas(sources))
    goal_year.final_at = clock.now()
    remark = build_goals_table(db_session, 2016, results=True).remark
    assert " ".join(remark.split()) == f"Deltagarna i Bron är bara räknade till och med 30 juni 2016. {MISSING}"


def test_a_small_share_is_printed_once_the_report_says_that_it_counts_things(office, db_session, director):
    initiative = create_initiative(db_session, director, "Bron", year=2016, direction="structural")
    address = f"/insatser/{initiative.id}/rapporter/1"
    fields = office.get(f"{address}/skriv").form()
    first, second = (name.removesuffix("-measure") for name in fields if name.endswith("-measure"))
    for key in (first, second):
        fields |= {f"{key}-result": "3 av 4 kurser", f"{key}-verdict": "open"}
    fields |= {name: "0" for name in fields if name.startswith(("used-", "forecast"))}
    office.post(f"{address}/skriv", data=fields | {f"{first}-measure": "things", "happened": "Kurser."})
    office.post(f"{address}/skicka", data=office.get(f"{address}/skicka").form())

    goals = read_annex(db_session)[1]

    assert [row.cells[1].text for row in goals.rows] == ["3 av 4 (75\u00a0%)", "dolt"]
    assert "räknade från 1 januari 2016." in " ".join(goals.remark.split())
    assert office.get(address).words.count("gäller inte personer") == 1
    assert office.get(f"/insatser/{initiative.id}/rapporter/2/skriv").form()[f"{first}-measure"] == "things"


def test_a_document_locked_without_awaited_goals_changes_only_when_a_report_comes(db_session, world, director):
    make.import_books(db_session, world)
    initiative = create_initiative(db_session, director, "Bron", year=2016)
    document = make.create_written_document(db_session, world)
    adoption.freeze_document(db_session, actor=director, document_id=document.id)
    paper, key = queries.load_frozen_paper(document), f"goals-awaited-{initiative.id}"
    assert key in {table.key for table in iter_tables(paper.annexes)}
    annexes = tuple(
        replace(chapter, parts=tuple(part for part in chapter.parts if getattr(part, "key", "") != key))
        for chapter in paper.annexes
    )
    document.chapters = snapshots.serialize_document(replace(paper, annexes=annexes))
    document.figures_sha256 = snapshots.hash_figures(iter_tables((*paper.chapters, *annexes)))

    assert services.find_changes_since_freeze(db_session, document) is None

    send_report(db_session, director, initiative)
    assert "Mål för Bron" in services.find_changes_since_freeze(db_session, document).captions


def test_people_at_courses_are_printed_without_revealing_a_small_group(db_session, world, director):
    for name, attended in (("Kurserna", 717), ("Samtalen", 2)):
        initiative = create_initiative(db_session, director, name, year=2016, direction="structural")
        sheet = build_sheet(db_session, schedules.get_schedule(db_session, initiative), 1)
        about = {"actor": director, "initiative": initiative, "number": 1}
        report = reports.save_report(db_session, version=0, answers=invented(sheet) | {"attended": attended}, **about)
        reports.send_report(db_session, version=report.version_id, **about)

    draft = services.build_draft(db_session, make.create_written_document(db_session, world))

    assert draft.computed.fields["deltagare.aktiviteter"].value == "minst 717"
    assert "hade minst 717 deltagare" in read_annex(db_session)[0]
    assert [page.attended for page in draft.pages] == [717, None]
    assert "hade 717 deltagare" in str(draft.pages[0].chapter.parts)


def test_a_rewritten_description_follows_to_the_next_year_unreviewed(db_session, world, director):
    initiative = create_initiative(db_session, director, "Bron", year=2016)
    edits = {"description": "Kansliets beskrivning.", "events": "Det hände 2016."}
    make.create_written_document(db_session, world).initiative_reviews = {str(initiative.id): {"edits": edits}}

    following = drafts.create_document(db_session, actor=director, kind=PaperKind.ANNUAL, year=2017)

    (page,) = services.build_draft(db_session, following).pages
    assert (page.offered_texts["description"], page.offered_texts["events"]) == (edits["description"], "")
    assert page.needs_review


def test_a_year_without_goals_gets_a_remark(db_session, world):
    draft = services.build_draft(db_session, make.create_written_document(db_session, world))

    assert [check.stops for check in draft.checks if check.href == "/mal/2016"] == [False]


def with_another_cost(part):
    if isinstance(part, Chapter):
        return replace(part, parts=tuple(map(with_another_cost, part.parts)))
    if isinstance(part, Chart) and part.table.key == "costs":
        row = Row("bron", "Bron", (Cell("1", 100), Cell("–")))
        return replace(part, table=replace(part.table, rows=(row, *part.table.rows)))
    return part


@pytest.mark.parametrize(("edition", "has_changed"), [(3, False), (4, True)])
def test_other_rows_for_a_grant_are_no_change_in_a_document_of_edition_3(
    db_session, world, director, edition, has_changed
):
    make.import_books(db_session, world)
    document = make.create_written_document(db_session, world)
    adoption.freeze_document(db_session, actor=director, document_id=document.id)
    paper = queries.load_frozen_paper(document)
    chapters = tuple(map(with_another_cost, paper.chapters))
    assert chapters != paper.chapters
    document.chapters = snapshots.serialize_document(replace(paper, chapters=chapters, edition=edition))
    document.figures_sha256 = "of other rows"

    assert (services.find_changes_since_freeze(db_session, document) is not None) is has_changed
