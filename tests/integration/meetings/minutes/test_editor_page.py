"""The one-page minutes editor: shortcut buttons, choosing the attester, and presence."""

from dataclasses import replace
from datetime import time

import pytest

from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision.quick_outcomes import NO_OTHER_QUESTIONS, Shortcut, find_shortcut
from app.meetings.minutes.domain.locking.unconfirmed_defaults import with_closing
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Attendance
from app.meetings.minutes.services.paragraphs import paragraph_edits

WRITE = "/sammantraden/2016-11-18/protokoll/skriv"
BUDGET_PLACE = 6  # the place of a § with three proposed att-satser


def list_forms(page, action):
    forms = (form for form in page.tree.iter("form") if form.get("action") == f"{WRITE}/{action}")
    return list(forms)


def map_shortcuts(page):
    """Map the id of each § that has a button to what the button does."""
    return {
        int(form.find("input[@name='paragraph']").get("value")): form.find("button").get("value")
        for form in list_forms(page, "klar")
    }


def press_shortcut(office, paragraph, shortcut=Shortcut.AS_PROPOSED):
    return office.post(f"{WRITE}/klar", data={"paragraph": paragraph.id, "do": shortcut})


def map_serving_to_replaced(opened, place):
    return {
        service.person.id: service.replaces and service.replaces.id for service in opened.facts.table.serving(place)
    }


def mark_presence(office, person_id, *, present):
    data = {"changed": person_id, "present": [person_id] if present else []}
    assert office.post(f"{WRITE}/narvaro", data=data).status_code == 303


def test_as_proposed_decides_moves_to_the_next_paragraph_and_can_be_undone(office, opened):
    before = opened.facts.at(BUDGET_PLACE)

    response = press_shortcut(office, before)

    decided = opened.facts.at(BUDGET_PLACE)
    assert (decided.outcome, decided.clauses) == (Outcome.DECIDED, before.proposal)
    assert response.location.endswith(f"#rad-{BUDGET_PLACE + 1}")
    page = office.get(response.location)
    assert before.id not in map_shortcuts(page)
    (undo,) = list_forms(page, "angra")
    office.post(f"{WRITE}/angra", data={"paragraph": undo.find("button").get("value")})
    restored = opened.facts.at(BUDGET_PLACE)
    assert (restored.outcome, restored.clauses) == (Outcome.NONE, before.proposal)
    assert map_shortcuts(office.get(WRITE))[before.id] == Shortcut.AS_PROPOSED


@pytest.mark.parametrize("change", ["typed", "motion"])
def test_a_button_from_an_older_page_never_decides_what_has_changed(office, opened, change):
    paragraph, address = opened.facts.at(BUDGET_PLACE), f"{WRITE}/{BUDGET_PLACE}"
    if change == "typed":
        form = office.get(f"{WRITE}?oppen={BUDGET_PLACE}").form(address)
        office.post(address, data=form | {"clauses-0": "avslå budgeten"})
    else:
        motion = {"movers": [opened.attendee("karin")], "kind": "rejection"}
        office.post(f"{address}/yrkande", data=office.get(f"{address}/yrkande").form() | motion)
    changed = opened.facts.at(BUDGET_PLACE)
    assert paragraph.id not in map_shortcuts(office.get(WRITE))

    press_shortcut(office, paragraph)
    office.post(f"{WRITE}/klara", data={"paragraph": paragraph.id})
    office.post(f"{WRITE}/angra", data={"paragraph": paragraph.id})

    assert opened.facts.at(BUDGET_PLACE) == changed


def test_one_press_finishes_the_paragraphs_that_it_lists_and_no_others(office, opened):
    facts = opened.facts
    listed = map_shortcuts(office.get(WRITE))
    assert len(listed) > 3
    del listed[facts.at(BUDGET_PLACE).id]

    office.post(f"{WRITE}/klara", data={"paragraph": list(listed)})

    assert map_shortcuts(office.get(WRITE)).keys() == {facts.at(BUDGET_PLACE).id}
    for before, after in zip(facts.paragraphs, opened.facts.paragraphs, strict=True):
        if before.id not in listed:
            assert after == before
        elif before.proposal:
            assert (after.outcome, after.clauses) == (Outcome.DECIDED, before.proposal)


def test_no_questions_shortcut_writes_the_standard_text(office, opened, db_session):
    facts = opened.facts
    last = facts.paragraphs[-1]
    row = queries.get_paragraph(db_session, last.id)
    row.standing, row.background, row.notes = StandingPart.OTHER_QUESTIONS, "", ""
    db_session.commit()
    assert find_shortcut(opened.facts, opened.facts.by_id(last.id)) is Shortcut.NO_QUESTIONS

    press_shortcut(office, last, Shortcut.NO_QUESTIONS)

    assert opened.facts.by_id(last.id).background == NO_OTHER_QUESTIONS
    with_sub_items = replace(last, standing=StandingPart.OTHER_QUESTIONS, background="", notes="", is_lettered=True)
    assert find_shortcut(facts, with_sub_items) is Shortcut.AS_WRITTEN


@pytest.mark.parametrize(
    ("notes", "shortcut"), [("", Shortcut.NO_QUESTIONS), ("En fråga om lokaler ställs.", Shortcut.AS_WRITTEN)]
)
def test_the_closing_sentence_does_not_count_as_text_in_other_questions(opened, notes, shortcut):
    *earlier, last = opened.facts.paragraphs
    last = replace(last, standing=StandingPart.OTHER_QUESTIONS, background="", notes=notes)

    closed = with_closing(replace(opened.facts, paragraphs=(*earlier, last)), time(12), None)

    assert "12.00" in closed.paragraphs[-1].notes
    assert find_shortcut(closed, closed.paragraphs[-1]) is shortcut


def test_attester_is_chosen_in_the_clause_among_serving_members(office, opened):
    facts = opened.facts
    election = next(p for p in facts.paragraphs if p.standing is StandingPart.ATTESTERS)
    (form,) = list_forms(office.get(WRITE), "justerare")
    choices = {int(o.get("value")) for o in form.iter("option") if o.get("value")}
    assert choices == map_serving_to_replaced(opened, election.place).keys() - {facts.chair.id}

    office.post(f"{WRITE}/justerare", data={"attester": opened.attendee("karin")})

    assert [person.name for person in opened.facts.attesters] == ["Karin Wallmark"]
    assert opened.facts.by_id(election.id).clauses == (
        "utse Karin Wallmark att tillsammans med ordföranden justera protokollet",
    )


@pytest.fixture
def pair(opened, db_session):
    """Karin and her substitute, with everybody else in their own seats."""
    karin = db_session.get(Attendance, opened.attendee("karin"))
    substitute = next(
        person.id
        for person in opened.facts.attendees
        if person.substitute and person.member_organisation_id == karin.member_organisation_id
    )
    for person in opened.facts.attendees:
        row = db_session.get(Attendance, person.id)
        row.changes.clear()
        row.present, row.replaces_id = not person.substitute, None
    db_session.commit()
    return karin.id, substitute


@pytest.mark.parametrize("substitute_first", [True, False])
def test_a_substitute_who_is_ticked_serves_for_her_own_absent_member(office, opened, pair, substitute_first):
    member, substitute = pair
    ticks = [(substitute, True), (member, False)]
    for person, present in ticks if substitute_first else reversed(ticks):
        mark_presence(office, person, present=present)
    assert map_serving_to_replaced(opened, 1)[substitute] == member

    mark_presence(office, member, present=True)

    assert substitute not in map_serving_to_replaced(opened, 1)


def test_leaving_holds_from_that_paragraph_and_the_substitute_takes_over(office, opened, pair):
    member, substitute = pair
    mark_presence(office, substitute, present=True)
    address = f"{WRITE}/{BUDGET_PLACE}/kom-eller-gick"

    form = office.get(address).form() | {"person": member, "movement": "left_before"}
    assert office.post(address, data=form).status_code == 303

    assert member in map_serving_to_replaced(opened, BUDGET_PLACE - 1)
    assert substitute not in map_serving_to_replaced(opened, BUDGET_PLACE - 1)
    assert member not in map_serving_to_replaced(opened, BUDGET_PLACE)
    assert map_serving_to_replaced(opened, BUDGET_PLACE)[substitute] == member


def test_ticks_from_an_older_page_leave_other_ticks_alone(office, opened, pair):
    member, substitute = pair
    older = office.get(WRITE).form(f"{WRITE}/narvaro")
    mark_presence(office, member, present=False)

    office.post(f"{WRITE}/narvaro", data=older | {"present": [*older["present"], substitute]})

    assert map_serving_to_replaced(opened, 1)[substitute] == member


@pytest.mark.parametrize("query", ["", f"?oppen={BUDGET_PLACE}", f"/{BUDGET_PLACE}/yrkande"])
def test_the_statements_do_not_grow_with_the_paragraphs(office, opened, db_session, counting, query):
    def count():
        office.get(WRITE + query)
        with counting() as statements:
            assert office.get(WRITE + query).status_code == 200
        return len(statements)

    few = count()
    for number in range(26):
        row = paragraph_edits.add_paragraph(
            db_session, actor=None, meeting=opened.meeting, heading=f"Ärende om {number} platser"
        )
        row.case_id = opened.meeting.case_id
    db_session.commit()

    assert count() == few
