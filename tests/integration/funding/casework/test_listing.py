"""The list of applications: who sees what, filters, saved views, exports, statistics, cost."""

import io
from datetime import UTC, date, datetime, timedelta

import openpyxl
import pytest
from sqlalchemy import update

from app.association.organisation.domain.bodies import BodyKind
from app.funding.applications.domain.states import ApplicationOutcome, ApplicationState
from app.funding.applications.models import Application, Preparation
from app.funding.casework.domain.lists import ApplicationFilter, StateGroup, build_export_row
from app.funding.casework.models import SavedView
from app.funding.casework.queries import lists
from app.funding.casework.services import saved_views
from app.kernel.core import clock as now
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from tests.factories.applications import create_application, full_answers
from tests.factories.people import create_body, create_person, create_world

pytestmark = pytest.mark.both_databases

S = ApplicationState


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


def answers_named(name: str, **initiative_answers: object) -> dict[str, dict[str, object]]:
    return full_answers(initiative={"name": name, **initiative_answers})


def list_visible_names(session, actor, filters=None) -> list[str]:
    return [application.name for application in lists.list_applications(session, actor, filters or ApplicationFilter())]


def test_each_sees_the_applications_that_she_may_read(db_session, world, sign_in, client):
    group = create_body(db_session, "Prövningsgruppen", BodyKind.PREPARATORY)
    fatima = create_person(db_session, "Fatima Hadad")
    create_application(db_session, applicant=fatima, answers=answers_named("Utkastet"))
    create_application(db_session, answers=answers_named("På papper"), on_paper=True)
    mine = create_application(db_session, applicant=fatima, state=S.IN_PREPARATION, answers=answers_named("I gruppen"))
    create_application(db_session, state=S.SUBMITTED, answers=answers_named("Ny"))
    create_application(db_session, state=S.ON_AGENDA, answers=answers_named("På dagordningen"))
    db_session.add(Preparation(application_id=mine.id, number=1, body_id=group.id, assigned_at=now.now()))
    db_session.flush()

    office, board = world.actor(world.director, Role.DIRECTOR), sign_in(client, Role.CHAIR)
    auditor = sign_in(client, Role.AUDITOR)
    applicant = Actor(90, fatima.id, fatima.name, frozenset({(Role.APPLICANT, None)}))
    member = Actor(91, 91, "Lena Ahlmark", frozenset({(Role.MEMBER, group.id)}))

    assert set(list_visible_names(db_session, office)) == {"På papper", "I gruppen", "Ny", "På dagordningen"}
    assert set(list_visible_names(db_session, auditor)) == {"I gruppen", "Ny", "På dagordningen"}
    assert list_visible_names(db_session, board) == ["På dagordningen"]
    assert list_visible_names(db_session, member) == ["I gruppen"]
    assert set(list_visible_names(db_session, applicant)) == {"Utkastet", "I gruppen"}


def test_list_is_filtered_by_text_year_state_kind_direction_and_kommun(db_session, world):
    office = world.actor(world.director, Role.DIRECTOR)
    create_application(db_session, state=S.SUBMITTED, answers=answers_named("Åter i arbete"))
    create_application(
        db_session,
        state=S.DECIDED,
        outcome=ApplicationOutcome.REJECTED,
        answers=answers_named("Bron", kind="pre_study", direction="structural", municipalities=["Malå"]),
    )

    for filters, names in [
        (ApplicationFilter(text="ÅTER"), ["Åter i arbete"]),
        (ApplicationFilter(text="2017/0002"), ["Bron"]),
        (ApplicationFilter(text="medlefors bron"), ["Bron"]),
        (ApplicationFilter(text="medlefors"), ["Bron", "Åter i arbete"]),
        (ApplicationFilter(year=2017), ["Bron", "Åter i arbete"]),
        (ApplicationFilter(year=2016), []),
        (ApplicationFilter(standing=StateGroup.PENDING), ["Åter i arbete"]),
        (ApplicationFilter(standing=StateGroup.REJECTED), ["Bron"]),
        (ApplicationFilter(kind="pre_study"), ["Bron"]),
        (ApplicationFilter(direction="individual"), ["Åter i arbete"]),
        (ApplicationFilter(municipality="Malå"), ["Bron"]),
    ]:
        assert list_visible_names(db_session, office, filters) == names, filters
    assert lists.list_submission_years(db_session) == (2017,)
    assert list(lists.list_municipalities(db_session)) == ["Malå", "Norsjö", "Skellefteå"]


def test_the_page_shows_each_application_once_and_the_filters(db_session, world, sign_in, client):
    create_application(db_session, state=S.SUBMITTED, answers=answers_named("Åter i arbete"))
    sign_in(client, Role.DIRECTOR)

    page = client.get("/ansokningar")

    assert page.status_code == 200
    assert page.tree.xpath("//*[@class='list-name']/a/text()") == ["Åter i arbete"]
    narrowed = client.get("/ansokningar?text=finns+inte&year=1999&kind=nonsens")
    assert "Inget matchar urvalet" in narrowed.text


def test_a_choice_of_filters_is_saved_used_and_removed(db_session, world, sign_in, client):
    create_application(db_session, state=S.SUBMITTED)
    actor = sign_in(client, Role.DIRECTOR)
    client.get("/ansokningar?kind=esf")

    saved = client.post("/ansokningar/urval", data={"name": "ESF", "kind": "esf"})
    assert saved.status_code == 303
    client.post("/ansokningar/urval", data={"name": "ESF", "kind": "new"})
    view = db_session.query(SavedView).one()
    assert (view.name, view.query, view.person_id) == ("ESF", "kind=new", actor.person_id)
    assert "/ansokningar?kind=new" in client.get("/ansokningar").text

    nameless = client.post("/ansokningar/urval", data={"name": " ", "kind": "esf"})
    assert nameless.status_code == 422
    assert "Ge urvalet ett namn" in nameless.text

    client.post(f"/ansokningar/urval/{view.id}/ta-bort")
    assert db_session.query(SavedView).count() == 0


def test_a_view_without_a_name_is_refused_by_the_service_too(db_session, world):
    office = world.actor(world.director, Role.DIRECTOR)

    with pytest.raises(DomainError) as refused:
        saved_views.save_view(db_session, actor=office, name="  ", filters=ApplicationFilter())

    assert (refused.value.code, refused.value.field) == ("application.view_without_name", "name")


def test_another_name_is_another_view(db_session, world):
    office = world.actor(world.director, Role.DIRECTOR)
    for name in ("Bron", "Alla nya"):
        saved_views.save_view(db_session, actor=office, name=name, filters=ApplicationFilter(text=name))
        db_session.flush()

    views = lists.list_saved_views(db_session, office.person_id)

    assert [(view.name, view.query) for view in views] == [("Alla nya", "text=Alla+nya"), ("Bron", "text=Bron")]


def test_nobody_removes_the_view_of_another(db_session, world, sign_in, client):
    other = create_person(db_session, "Någon Annan")
    db_session.add(SavedView(person_id=other.id, name="Andras", query="kind=new"))
    db_session.flush()
    sign_in(client, Role.DIRECTOR)

    view = db_session.query(SavedView).one()
    assert client.post(f"/ansokningar/urval/{view.id}/ta-bort").status_code == 404


def test_the_list_is_exported_as_it_is_narrowed(db_session, world, sign_in, client):
    create_application(db_session, state=S.SUBMITTED, answers=answers_named("=HYPERLINK(1)"))
    create_application(db_session, state=S.DECIDED, answers=answers_named("Bron", kind="pre_study"))
    sign_in(client, Role.DIRECTOR)

    workbook = client.get("/ansokningar/export.xlsx?kind=esf")
    rows = list(openpyxl.load_workbook(io.BytesIO(workbook.data)).active.values)
    assert [row[1] for row in rows] == ["Insats", "=HYPERLINK(1)"]
    assert rows[1][8] == 600_000

    text = client.get("/ansokningar/export.csv").data.decode("utf-8-sig")
    assert "'=HYPERLINK(1)" in text
    assert '="894701-8480"' in text.replace('""', '"')
    assert "Bron" in text


def test_applicants_cannot_export_what_others_have_applied_for(db_session, world, sign_in, client):
    sign_in(client, Role.APPLICANT)

    assert client.get("/ansokningar/export.xlsx").status_code == 403


def test_the_statistics_add_up_by_year_kind_direction_and_kommun(db_session, world, sign_in, client):
    create_application(db_session)  # a draft counts nowhere
    create_application(db_session, state=S.DECIDED, outcome=ApplicationOutcome.GRANTED_IN_PART)
    sign_in(client, Role.DIRECTOR)

    assert lists.sum_applied_since(db_session, 2017) == {str(year): 15_000_000 for year in range(2017, 2021)}
    assert sum(lists.sum_granted_since(db_session, 2004).values()) == 30_000_000
    assert lists.sum_by_kind(db_session, 2017) == [("esf", "individual", 60_000_000, 30_000_000)]
    assert [name for name, *_ in lists.sum_by_municipality(db_session, 2017)] == ["Norsjö", "Skellefteå"]
    page = client.get("/ansokningar/statistik")
    assert "Medfinansiering av ett ESF-projekt" in page.text
    assert 'width="100.0"' in page.text


def test_the_charts_show_five_years_and_as_many_as_one_asks_for(db_session, world, sign_in, client, clock):
    create_application(db_session, state=S.DECIDED, outcome=ApplicationOutcome.GRANTED)
    clock.stop("2024-03-01T12:00")
    sign_in(client, Role.DIRECTOR)

    five_years = client.get("/ansokningar/statistik?tid=femtio").text
    ten_years = client.get("/ansokningar/statistik?tid=10").text
    all_years = client.get("/ansokningar/statistik?tid=alla").text

    assert "<caption>Kronor per kalenderår" in five_years
    assert '<th scope="row">2019</th>' not in five_years
    assert '<th scope="row">2020</th>' in five_years
    assert "Per typ" not in five_years
    assert '<th scope="row">2017</th>' in ten_years
    assert "Kronor per typ bland ansökningar som kom in 2015 eller senare" in ten_years
    assert "<caption>Kronor per typ</caption>" in all_years


def test_before_the_first_application_the_pages_say_what_to_do(world, sign_in, client):
    sign_in(client, Role.DIRECTOR)

    assert "Inga ansökningar ännu" in client.get("/ansokningar").text
    assert "Ingen statistik ännu" in client.get("/ansokningar/statistik").text


def test_the_pages_of_a_long_list_hold_each_application_once(db_session, world, clock):
    office = world.actor(world.director, Role.DIRECTOR)
    for number in range(lists.PAGE_SIZE + 5):
        clock.move(hours=1)
        create_application(db_session, state=S.SUBMITTED, answers={"initiative": {"name": str(number)}})

    first = lists.list_applications(db_session, office, ApplicationFilter(), page=1)
    second = lists.list_applications(db_session, office, ApplicationFilter(), page=2)

    assert len(first) == lists.PAGE_SIZE + 1
    assert len({application.id for application in [*first[: lists.PAGE_SIZE], *second]}) == lists.PAGE_SIZE + 5
    assert first[0].submitted_at - second[-1].submitted_at > timedelta(hours=50)


def test_an_application_from_just_after_new_year_belongs_to_the_new_year(db_session, world):
    application = create_application(db_session, state=S.SUBMITTED)
    db_session.execute(update(Application).values(submitted_at=datetime(2017, 12, 31, 23, 17, tzinfo=UTC)))
    office = world.actor(world.director, Role.DIRECTOR)

    (row,) = lists.list_applications(db_session, office, ApplicationFilter(year=2018))

    assert (lists.list_submission_years(db_session), row.id) == ((2018,), application.id)
    assert build_export_row(row)[6] == date(2018, 1, 1)
