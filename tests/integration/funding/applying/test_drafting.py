"""Writing an application: drafts, form sections, concurrent edits and summary columns."""

from datetime import timedelta

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import IntegrityError

from app.association.accounts.models import Person
from app.devtools.seed_applications import VAGEN_VIDARE
from app.funding.applications import queries
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.call_form import FILES, TailoredForm, list_sections
from app.funding.applications.domain.concurrent_edits import compute_fingerprints
from app.funding.applications.domain.error_messages import AnswersRefused
from app.funding.applications.domain.states import ApplicationKind, ApplicationOutcome, ApplicationState
from app.funding.applications.models import (
    ApplicationPlace,
    ApplicationSection,
    AppliedYear,
    Collaborator,
    CompletionPoint,
    CompletionRequest,
)
from app.funding.applications.services import approve_false_positives
from app.funding.applying.domain.completions import map_section_titles
from app.funding.applying.services import collaborators, drafts
from app.kernel.core import clock as now_clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, EditConflict, NotFound
from app.kernel.database import audit_log
from tests.factories.applications import create_application, full_answers
from tests.factories.people import create_world
from tests.support.people import make_person


@pytest.fixture
def fatima(db_session):
    person = make_person(db_session, "Fatima", "Hadad")
    return Actor(user_id=1, person_id=person.id, name="Fatima Hadad")


@pytest.fixture
def arvid(db_session):
    person = make_person(db_session, "Arvid", "Tornberg")
    return Actor(user_id=2, person_id=person.id, name="Arvid Tornberg")


@pytest.fixture
def draft(db_session, fatima):
    return drafts.create_draft(db_session, actor=fatima)


def save_section(session, actor, application, key, content, version=0, seen_fingerprints=None):
    return drafts.save_section(
        session,
        actor=actor,
        application_id=application.id,
        key=key,
        version=version,
        content=content,
        base_fingerprints=seen_fingerprints,
    )


def test_draft_creator_may_write_and_submit(db_session, fatima, draft):
    (collaborator,) = queries.list_collaborators(db_session, draft.id)

    assert (collaborator.person_id, collaborator.part) == (fatima.person_id, WriterPart.SUBMIT)
    assert (draft.state, draft.kind) == (ApplicationState.DRAFT, ApplicationKind.NEW)
    assert audit_log.list_entries(db_session, draft)[0].sentence == "började skriva en ansökan"


def test_paper_draft_has_no_collaborators(db_session, fatima):
    application = drafts.create_draft(db_session, actor=fatima, on_paper=True)

    assert application.on_paper
    assert queries.list_collaborators(db_session, application.id) == []


def test_the_office_can_begin_a_draft_for_somebody_else(db_session, fatima, arvid):
    application = drafts.create_draft(db_session, actor=fatima, collaborator_id=arvid.person_id)

    assert list(queries.load_access(db_session, application).parts) == [arvid.person_id]


def test_saving_all_sections_stores_answers_and_summary_columns(db_session, fatima, draft):
    for key, content in VAGEN_VIDARE.items():
        save_section(db_session, fatima, draft, key, content)
    db_session.flush()

    assert queries.get_answers(db_session, draft.id) == VAGEN_VIDARE
    assert (draft.name, draft.organisation) == ("Vägen vidare", "Medlefors folkhögskola")
    assert draft.organisation_number == "894701-8480"
    assert (draft.kind, draft.direction) == (ApplicationKind.ESF, "individual")
    assert (str(draft.starts_on), str(draft.ends_on)) == ("2017-04-03", "2020-03-31")
    assert draft.applied_ore == 60_000_000
    years = db_session.scalars(select(AppliedYear).order_by(AppliedYear.year)).all()
    assert [(applied_year.year, applied_year.ore) for applied_year in years] == [
        (year, 15_000_000) for year in (2017, 2018, 2019, 2020)
    ]
    places = db_session.scalars(select(ApplicationPlace.municipality)).all()
    assert set(places) == {"Skellefteå", "Norsjö"}


def test_summary_columns_are_cleared_when_answers_are_removed(db_session, fatima, draft):
    first = save_section(db_session, fatima, draft, "initiative", VAGEN_VIDARE["initiative"])
    save_section(db_session, fatima, draft, "budget", VAGEN_VIDARE["budget"])
    save_section(db_session, fatima, draft, "initiative", {}, version=first.version_id)
    row = queries.find_section_row(db_session, draft.id, "budget")
    save_section(db_session, fatima, draft, "budget", {"applied": {"2018": 500}}, row.version_id)

    assert (draft.name, draft.direction, draft.starts_on) == ("", None, None)
    assert draft.kind is ApplicationKind.ESF
    assert db_session.scalars(select(ApplicationPlace)).all() == []
    assert [y.year for y in db_session.scalars(select(AppliedYear))] == [2018]
    assert draft.applied_ore == 500


def test_bad_answers_are_refused_whole(db_session, fatima, draft):
    with pytest.raises(AnswersRefused) as refused:
        save_section(db_session, fatima, draft, "organisation", {"name": "Medlefors", "bankgiro": "1"})

    assert [fault.path for fault in refused.value.faults] == [("bankgiro",)]
    assert queries.find_section_row(db_session, draft.id, "organisation") is None


def test_rule_f4_a_personnummer_is_refused_by_the_service(db_session, fatima, draft):
    with pytest.raises(AnswersRefused):
        save_section(db_session, fatima, draft, "need", {"need": "Anna 811228-9874"})


def test_an_unknown_page_does_not_exist(db_session, fatima, draft):
    with pytest.raises(NotFound):
        save_section(db_session, fatima, draft, "poetry", {})


def test_saving_the_same_again_changes_nothing(db_session, fatima, draft):
    row = save_section(db_session, fatima, draft, "need", {"need": "Stöd"})
    version = row.version_id

    assert save_section(db_session, fatima, draft, "need", {"need": "Stöd"}, 0).version_id == version


def list_log_messages(session, draft):
    return [entry.sentence for entry in audit_log.list_entries(session, draft)]


def test_the_log_has_one_row_for_each_person_and_sitting(db_session, fatima, arvid, draft, clock):
    row = save_section(db_session, fatima, draft, "need", {"need": "a"})
    save_section(db_session, fatima, draft, "need", {"need": "ab"}, row.version_id)
    assert list_log_messages(db_session, draft).count("skrev i delen Behov och analys") == 1

    save_section(db_session, arvid, draft, "need", {"need": "abc"}, row.version_id)
    assert list_log_messages(db_session, draft).count("skrev i delen Behov och analys") == 2

    clock.move(minutes=16)
    save_section(db_session, arvid, draft, "need", {"need": "abcd"}, row.version_id)
    assert list_log_messages(db_session, draft).count("skrev i delen Behov och analys") == 3


def test_concurrent_edits_of_same_field_conflict(db_session, fatima, arvid, draft):
    first = save_section(db_session, fatima, draft, "need", {"need": "Stöd", "analysis": "Delat"})
    version = first.version_id
    save_section(db_session, arvid, draft, "need", {"need": "Mer stöd", "analysis": "Delat"}, version)

    with pytest.raises(EditConflict) as conflict:
        save_section(db_session, fatima, draft, "need", {"need": "Annat", "analysis": "Delat"}, version)

    assert conflict.value.fields == (("need", "Behov", "Annat", "Mer stöd"),)
    assert conflict.value.other_person == "Arvid Tornberg"
    assert conflict.value.other_time is not None
    assert conflict.value.version == first.version_id


def test_concurrent_edits_of_different_fields_are_merged(db_session, fatima, arvid, draft):
    first = save_section(db_session, fatima, draft, "need", {"need": "Stöd", "analysis": "Delat"})
    version, seen_fingerprints = first.version_id, compute_fingerprints(first.content)
    save_section(db_session, arvid, draft, "need", {"need": "Mer stöd", "analysis": "Delat"}, version)

    own_answers = {"need": "Stöd", "analysis": "Mycket delat", "background": "Länge"}
    row = save_section(db_session, fatima, draft, "need", own_answers, version, seen_fingerprints)

    assert row.content == {"need": "Mer stöd", "analysis": "Mycket delat", "background": "Länge"}


def test_days_of_two_writers_that_do_not_fit_together_are_refused(db_session, fatima, arvid, draft):
    days = {"starts_on": "2017-04-01", "ends_on": "2018-12-31"}
    first = save_section(db_session, fatima, draft, "initiative", days)
    version, seen_fingerprints = first.version_id, compute_fingerprints(first.content)
    save_section(db_session, arvid, draft, "initiative", days | {"starts_on": "2018-06-01"}, version)

    with pytest.raises(AnswersRefused):
        save_section(
            db_session, fatima, draft, "initiative", days | {"ends_on": "2017-12-31"}, version, seen_fingerprints
        )


def test_answer_removed_by_other_writer_stays_removed(db_session, fatima, arvid, draft):
    first = save_section(db_session, fatima, draft, "need", {"need": "Stöd", "analysis": "Delat"})
    version, seen_fingerprints = first.version_id, compute_fingerprints(first.content)
    save_section(db_session, arvid, draft, "need", {"need": "Stöd"}, version)

    own_answers = {"need": "Stöd", "analysis": "Delat", "background": "Länge"}
    row = save_section(db_session, fatima, draft, "need", own_answers, version, seen_fingerprints)

    assert row.content == {"need": "Stöd", "background": "Länge"}


def test_a_list_that_both_changed_is_shown_whole(db_session, fatima, arvid, draft):
    goals = VAGEN_VIDARE["goals"]["goals"]
    first = save_section(db_session, fatima, draft, "goals", {"goals": goals})
    version, seen_fingerprints = first.version_id, compute_fingerprints(first.content)
    other_goals = [{**goals[0], "target": "50 procent"}]
    save_section(db_session, arvid, draft, "goals", {"goals": other_goals}, version)

    with pytest.raises(EditConflict) as conflict:
        changed = [{**goals[0], "target": "60 procent"}, goals[1]]
        save_section(db_session, fatima, draft, "goals", {"goals": changed}, version, seen_fingerprints)

    ((_, _, own_text, saved),) = conflict.value.fields
    parts = ("60 procent", "50 procent", "Deltagare mår bättre.")
    assert [part in own_text for part in parts] == [True, False, True]
    assert [part in saved for part in parts] == [False, True, False]


def test_a_budget_that_both_changed_is_shown_whole(db_session, fatima, arvid, draft):
    first = save_section(db_session, fatima, draft, "budget", VAGEN_VIDARE["budget"])
    version, seen_fingerprints = first.version_id, compute_fingerprints(first.content)
    theirs = {**VAGEN_VIDARE["budget"], "applied": {"2017": 100}}
    save_section(db_session, arvid, draft, "budget", theirs, version)

    with pytest.raises(EditConflict) as conflict:
        mine = {**VAGEN_VIDARE["budget"], "applied": {"2017": 20_000}}
        save_section(db_session, fatima, draft, "budget", mine, version, seen_fingerprints)

    ((_, _, *sides),) = conflict.value.fields
    mine, saved = (set(side.splitlines()) for side in sides)
    assert (mine - saved, saved - mine) == ({"2017: 200\xa0kr"}, {"2017: 1\xa0kr"})
    assert "Analys och planering" in mine & saved


def test_budget_changed_by_one_writer_does_not_conflict(db_session, fatima, arvid, draft):
    first = save_section(db_session, fatima, draft, "budget", VAGEN_VIDARE["budget"])
    version, seen_fingerprints = first.version_id, compute_fingerprints(first.content)
    other_budget = {**VAGEN_VIDARE["budget"], "applied": {"2017": 100}}
    row = save_section(db_session, arvid, draft, "budget", other_budget, version)

    merged_section = save_section(
        db_session, fatima, draft, "budget", VAGEN_VIDARE["budget"], version, seen_fingerprints
    )
    assert merged_section.content["applied"] == {"2017": 100}

    own_budget = {**VAGEN_VIDARE["budget"], "applied": {"2017": 300}}
    again = save_section(db_session, fatima, draft, "budget", own_budget, version, compute_fingerprints(row.content))
    assert again.content["applied"] == {"2017": 300}
    assert save_section(db_session, fatima, draft, "budget", own_budget, version).content == again.content


def request_completion(session, application, *keys):
    request = CompletionRequest(
        application_id=application.id,
        number=1,
        before_number=1,
        due_on=now_clock.today(),
        sent_at=now_clock.now(),
        sent_by="Kansliet",
    )
    session.add(request)
    session.flush()
    for position, key in enumerate(keys):
        point = CompletionPoint(request_id=request.id, position=position, key=key, text="Beskriv mer.")
        session.add(point)
    session.flush()
    return request


def list_writable_sections(session, application):
    return set(filter(queries.load_access(session, application).can_edit_page, map_section_titles(application.form)))


def test_every_part_of_a_draft_can_be_written(db_session, draft):
    assert list_writable_sections(db_session, draft) == {page.key for page in list_sections(TailoredForm(1))} | {FILES}


@pytest.mark.parametrize("state", [s for s in ApplicationState if s is not ApplicationState.DRAFT])
def test_submitted_application_is_not_writable(db_session, fatima, state):
    application = create_application(db_session, state=state, actor=fatima)

    assert list_writable_sections(db_session, application) == frozenset()
    with pytest.raises(DomainError) as refused:
        save_section(db_session, fatima, application, "need", {"need": "Annat"}, 1)
    assert refused.value.code == "application.not_writable"


def test_only_what_is_asked_for_can_be_completed(db_session, fatima):
    application = create_application(db_session, state=ApplicationState.REGISTERED, actor=fatima)
    request_completion(db_session, application, "need", "risks")

    assert list_writable_sections(db_session, application) == {"need", "risks"}
    request = queries.find_open_completion_request(db_session, application.id)
    assert {point.key: point.text for point in request.points} == {"need": "Beskriv mer.", "risks": "Beskriv mer."}
    assert save_section(db_session, fatima, application, "need", {"need": "Mer"}, 1).content == {"need": "Mer"}
    with pytest.raises(DomainError) as refused:
        save_section(db_session, fatima, application, "goals", {}, 1)
    assert refused.value.code == "application.section_not_asked"


@pytest.mark.parametrize("kind", [ApplicationKind.EXTENSION, ApplicationKind.CHANGE])
@pytest.mark.usefixtures("clock")
def test_an_extension_or_a_change_inherits_everything_but_money(db_session, fatima, kind):
    earlier = create_application(db_session, state=ApplicationState.DECIDED, actor=fatima)

    application = drafts.create_draft(db_session, actor=fatima, kind=kind, extends_id=earlier.id)

    answers = queries.get_answers(db_session, application.id)
    assert (application.extends_id, application.kind, application.name) == (earlier.id, kind, "Vägen vidare")
    assert answers["initiative"]["kind"] == kind
    assert answers["goals"] == full_answers()["goals"]
    assert ("budget" in answers, application.applied_ore) == (False, 0)
    assert earlier.ends_on
    the_day_after = earlier.ends_on + timedelta(days=1)
    extended = (the_day_after, None)
    same = (earlier.starts_on, earlier.ends_on)
    assert (application.starts_on, application.ends_on) == (extended if kind is ApplicationKind.EXTENSION else same)
    assert queries.get_answers(db_session, earlier.id)["initiative"]["kind"] == "esf"


@pytest.mark.parametrize("outcome", [ApplicationOutcome.REJECTED, None])
def test_only_what_was_granted_can_be_extended(db_session, fatima, outcome):
    state = ApplicationState.DECIDED if outcome else ApplicationState.SUBMITTED
    earlier = create_application(db_session, state=state, outcome=outcome or ApplicationOutcome.GRANTED, actor=fatima)

    with pytest.raises(DomainError) as refused:
        drafts.create_draft(db_session, actor=fatima, kind=ApplicationKind.EXTENSION, extends_id=earlier.id)
    assert refused.value.code == "application.cannot_extend"


def test_an_extension_of_nothing_is_refused(db_session, fatima):
    with pytest.raises(DomainError):
        drafts.create_draft(db_session, actor=fatima, kind=ApplicationKind.CHANGE)


def test_answers_are_stored_once_for_each_page(db_session, fatima, draft):
    save_section(db_session, fatima, draft, "need", {"need": "a"})

    assert len(db_session.scalars(select(ApplicationSection)).all()) == 1
    assert set(queries.map_section_rows_by_key(db_session, draft.id)) == {"need"}
    assert len(db_session.scalars(select(Collaborator)).all()) == 1


@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE application SET starts_on = '2018-01-01', ends_on = '2017-01-01'",
        "UPDATE section_comment SET text = ''",
        "UPDATE application_section SET key = 'need'",
        "UPDATE application_collaborator SET part = 'owner'",
    ],
)
def test_the_database_refuses_what_goes_around_the_services(db_session, fatima, draft, statement):
    save_section(db_session, fatima, draft, "need", {"need": "Stöd"})
    save_section(db_session, fatima, draft, "budget", {"applied": {"2018": 500}})
    collaborators.add_comment(db_session, actor=fatima, application_id=draft.id, key="need", text="Räcker det?")
    db_session.flush()

    with pytest.raises(IntegrityError):
        db_session.execute(text(statement))


def test_explanation_of_number_may_not_contain_personnummer(db_session, fatima):
    kwargs = {"place": "application:1", "where": "texten", "texts": {}}
    with pytest.raises(DomainError, match=r"release\.holds_number"):
        approve_false_positives(db_session, actor=fatima, **kwargs, reason="Det är 19121212-1212")


def test_draft_based_on_last_application_copies_only_reusable_answers(db_session, fatima):
    answers = {"organisation": {"name": "Medlefors"}, "initiative": {"name": "Bron"}}
    person = db_session.get(Person, fatima.person_id)
    create_world(db_session)
    create_application(db_session, applicant=person, state=ApplicationState.SUBMITTED, answers=answers)

    application = drafts.create_draft(db_session, actor=fatima, as_last_time=True)

    assert queries.get_answers(db_session, application.id) == {"organisation": {"name": "Medlefors"}}
