"""A delegation decision without a ruling is corrected by one that replaces it."""

from datetime import date

import pytest

from app.association.register.services import cases
from app.decisions.delegated import queries
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items.agenda import Origin
from app.meetings.agenda.services.items.waiting_matters import take_up_matter
from app.records.record_requests.queries import list_decisions
from app.site.search.domain import Kind
from app.site.search.queries.sources import load_documents
from tests.factories import meetings as make

PATH = "/delegationsbeslut"


def correct(office, decision, **values):
    url = f"{PATH}/nytt?rattar={decision.id}"
    return office.post(url, data=office.get(url).form() | {"do": "save"} | values)


def find_matter(session, decision):
    return agenda_queries.find_matter_by_origin(session, Origin(delegated_decision_id=decision.id))


@pytest.mark.both_databases
def test_the_correction_takes_the_place_of_the_decision(office, db_session, world, decide):
    old = decide(heading="Felrubrik", background="Lokalen behövs.")
    assert office.get(f"{PATH}/{old.id}").tree.xpath("//a[normalize-space()='Rätta beslutet']")

    correct(office, old, heading="Hyra av lokal", decided_on="2017-02-02", decided_by_id=world.chair.person_id)

    db_session.expire_all()
    (new,) = queries.list_unreported(db_session)
    assert (new.decided_on, new.decided_by_id) == (date(2017, 2, 2), world.chair.person_id)
    assert (new.clauses, new.background_words, new.case) == (old.clauses, "Lokalen behövs.", old.case)
    assert new.file_version.data["anmals"].startswith("Beslutet rättar och ersätter Delegationsbeslut 1/2017.")
    assert (old.replacement, old.case.heading) == (new, "Hyra av lokal")
    assert [find_matter(db_session, decision).waits for decision in (old, new)] == [False, True]
    page = office.get(f"{PATH}/{old.id}")
    assert "ersatt av Delegationsbeslut 2/2017" in page.words
    assert "Rätta beslutet" not in page.words


def test_an_open_agenda_reports_only_the_correction(office, db_session, world, director, decide):
    old = decide(heading="Felrubrik")
    meeting = make.create_meeting(db_session, world)
    item = take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=find_matter(db_session, old).id)

    correct(office, old, heading="Hyra av lokal")

    db_session.expire_all()
    (block,) = item.background.blocks
    assert block["punkt"].startswith("Delegationsbeslut 2/2017, Hyra av lokal")
    assert block["punkt"].endswith("som rättelse av Delegationsbeslut 1/2017")
    assert agenda_queries.list_matters_on_agenda(db_session, meeting.id) == [find_matter(db_session, old.replacement)]


def test_an_edited_heading_of_a_closed_case_stays(office, db_session, director, decide):
    old = decide(heading="Felrubrik")
    cases.edit_case(db_session, actor=director, case_id=old.case_id, version=old.case.version_id, heading="Lokaler")
    cases.close_case(db_session, actor=director, case_id=old.case_id)

    assert correct(office, old, heading="Hyra av lokal").status_code == 303

    db_session.expire_all()
    assert old.case.heading == "Lokaler"


def test_a_correction_changes_something_and_is_made_once(office, decide):
    old = decide()

    assert correct(office, old).status_code == 422
    assert correct(office, old, ground="Punkt 4").status_code == 303
    assert correct(office, old, ground="Punkt 5").status_code == 422


def test_a_replaced_decision_is_marked_in_the_search_and_not_offered(office, db_session, decide):
    old = decide()
    correct(office, old, heading="Ny rubrik")
    db_session.expire_all()

    hit = load_documents(db_session, Kind.DELEGATED, [old.id])[old.id]

    assert hit.warning == f"Ersatt av {old.replacement.label}."
    assert [decision.label for decision in list_decisions(db_session, old.case_id)] == [old.replacement.label]
    choices = office.get(f"/sammantraden/beslut/arende/{old.case_id}/overklagande").tree.xpath("//option/text()")
    assert [f"(ersatt av {old.replacement.label})" in choice for choice in choices[1:]] == [True, False]


def test_a_correction_to_the_year_before_is_refused(office, decide):
    old = decide()

    response = correct(office, old, decided_on=str(old.decided_on.replace(year=old.decided_on.year - 1)))

    assert "mer än ett halvår före" in response.words


def test_a_decision_in_the_wrong_case_is_corrected_in_the_right_one(office, db_session, director, decide):
    old = decide(heading="Hyra av lokal")
    case = cases.open_case(db_session, actor=director, heading="Lokaler")
    db_session.flush()

    correct(office, old, case_id=case.id)

    db_session.expire_all()
    assert (old.replacement.case, case.heading, old.case.heading) == (case, "Lokaler", "Hyra av lokal")
