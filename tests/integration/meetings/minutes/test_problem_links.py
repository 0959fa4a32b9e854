"""Each problem in the minutes links to the place where it is fixed (rule K6)."""

import re
from datetime import date
from pathlib import Path

import pytest
from sqlalchemy import update

from app.meetings.minutes import queries
from app.meetings.minutes.domain.terms import FixLocation, Problem, Severity
from app.meetings.minutes.models import Attendance, Minutes
from app.meetings.minutes.routes.locking import problem_links
from app.meetings.minutes.services.lifecycle import open_and_close
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.factories import meetings as make
from tests.support.paper import map_notes
from tests.support.snapshots import snapshot

DAY = "/sammantraden/2016-11-18"
ROOT = Path(__file__).parents[4]
DOMAIN = ROOT / "app/meetings/minutes/domain"
SERVICES = (
    "app/meetings/minutes/queries/annex_references.py",
    "app/meetings/minutes/services/decision/rulings.py",
    "app/decisions/assignments/services.py",
)
FOCUSABLE_TAGS = ("input", "select", "textarea", "button", "a")


def is_focusable(page, anchor):
    """Return whether the element with this id can receive focus."""
    match = re.search(rf'<(\w+)[^>]*\bid="{re.escape(anchor)}"[^>]*>', page.text)
    assert match, f"{anchor} is not on the page"
    return match[1] in FOCUSABLE_TAGS or "tabindex" in match[0]


def build_problem(place, code="freeze.other", **values):
    return Problem(code, 1, "Något saknas.", place, **values)


@pytest.mark.parametrize("place", list(FixLocation))
def test_rule_k6_every_place_has_a_page_where_something_takes_focus(app, db_session, world, as_user, place):
    meeting = cycle.create_summoned_meeting(db_session, world)
    open_and_close.open_meeting(db_session, actor=cycle.office(world), meeting=meeting)
    db_session.commit()
    with app.test_request_context():
        address, _, anchor = problem_links.build_fix_url(cycle.HELD, build_problem(place)).partition("#")

    page = as_user(world.director).get(address)

    assert page.status_code == 200
    assert is_focusable(page, anchor)


@pytest.mark.parametrize("code", sorted(problem_links.ANCHORS))
def test_rule_k6_every_anchor_of_a_code_is_named_by_a_rule(code):
    texts = "".join(path.read_text("utf-8") for path in [*DOMAIN.rglob("*.py"), *(ROOT / name for name in SERVICES)])

    assert f'"{code}"' in texts or f'"freeze.{code}"' in texts


def test_rule_k6_problem_about_an_attendee_links_to_that_attendee(app, db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    attester = db_session.scalars(
        Attendance.__table__.select().where(Attendance.person_id == world.board_users[2].person_id)
    ).one()
    db_session.commit()
    office = as_user(world.director)

    for place in (FixLocation.ATTENDANCE, FixLocation.DISTANCE):
        with app.test_request_context():
            attendee_problem = build_problem(place, attendee_id=attester)
            url, _, anchor = problem_links.build_fix_url(meeting.held_on, attendee_problem).partition("#")
        page = office.get(url)
        assert anchor == f"person-{attester}"
        assert is_focusable(page, anchor)


def test_rule_num_the_earlier_minutes_that_should_be_frozen_first_are_a_click_away(db_session, world, as_user):
    for held_on in (date(2015, 12, 4), date(2016, 9, 8), cycle.HELD, date(2016, 12, 9)):
        meeting = cycle.create_closed_meeting(db_session, world, held_on)
    cycle.create_frozen_minutes(db_session, world, date(2016, 10, 18))  # has its numbers
    db_session.commit()
    office = as_user(world.director)
    page = office.get(f"/sammantraden/{meeting.held_on}/las")
    links = re.findall(r'href="/sammantraden/([-0-9]+)/protokoll/skriv\?oppen=1#rader"', page.text)

    assert links == ["2016-09-08", str(cycle.HELD)]
    assert is_focusable(office.get(f"/sammantraden/{links[0]}/protokoll/skriv?oppen=1"), "rader")


def test_an_earlier_meeting_that_was_never_held_is_pointed_out(db_session, world, as_user):
    for held_on in (date(2016, 9, 8), date(2016, 12, 9)):
        make.create_meeting(db_session, world, held_on=held_on)
    cycle.create_closed_meeting(db_session, world)
    db_session.commit()

    page = as_user(world.director).get(f"{DAY}/las")

    assert "Sammanträdet den 8 september 2016 har inte hållits" in page.words
    assert "9 december" not in page.words


@snapshot
def draft_incomplete_minutes(db_session, world):
    """Draft minutes that lack an attester and a decision, and are to be signed too late."""
    meeting = cycle.create_closed_meeting(db_session, world)
    db_session.execute(update(Attendance).values(attests=False))
    db_session.execute(update(Minutes).values(attestation_on=date(2017, 1, 1)))
    paragraph = next(p for p in cycle.load_minutes_facts(db_session, meeting).paragraphs if "Förlängning" in p.heading)
    paragraph_edits.save_paragraph(
        db_session,
        actor=cycle.office(world),
        meeting=meeting,
        paragraph_id=paragraph.id,
        version=paragraph.version,
        heading=paragraph.heading,
        background="",
        clauses=[],
        notes="",
        confirmed=True,
    )
    db_session.commit()
    return meeting


def test_rule_k6_the_editor_and_the_freezing_page_lead_to_every_place(app, db_session, world, as_user):
    meeting = draft_incomplete_minutes(db_session, world)
    findings = minutes_lock.list_freezing_problems(db_session, queries.load_minutes(db_session, meeting.id))
    with app.test_request_context():
        links = {problem_links.build_fix_url(meeting.held_on, finding) for finding in findings}
    db_session.commit()
    office = as_user(world.director)

    assert {finding.weight for finding in findings} == set(Severity)
    assert len(links) >= 3
    for path in (f"{DAY}/protokoll/skriv?oppen=1", f"{DAY}/las"):
        page = office.get(path)
        assert {link for link in links if f'href="{link}"' not in page.text} == set(), path
    for link in links:
        url, _, anchor = link.partition("#")
        assert is_focusable(office.get(url), anchor), link


def test_rule_k6_errors_and_warnings_are_shown_separately(db_session, world, as_user):
    draft_incomplete_minutes(db_session, world)
    office = as_user(world.director)

    words = office.get(f"{DAY}/protokoll/skriv?oppen=1").words
    notes = map_notes(office.get(f"{DAY}/las").text)

    assert "Att se över" in words
    assert "Ingen är utsedd att justera." in words
    assert "Inget saknas" not in words
    assert (notes["no_attester"].kind, notes["late_attestation"].kind) == ("blocking", "warning")
    assert notes["no_attester"].text.startswith("Ingen är utsedd att justera.")


def test_member_who_cannot_edit_sees_no_problems(db_session, world, as_user):
    draft_incomplete_minutes(db_session, world)

    assert "Ingen är utsedd" not in as_user(world.board_users[3]).get(DAY).text
