"""Problems in the minutes, as links to the field that fixes each (rule K6)."""

from collections.abc import Iterable
from datetime import date
from typing import Any

from flask import url_for

from app.meetings.minutes.domain.terms import FixLocation, Problem, Severity
from app.meetings.minutes.routes import ACTS_ANCHOR, build_act_url, build_editor_url

COURSE = "arendets-gang"  # the section of the matter's course on the page of the §
IMMEDIATE = "omedelbar"  # the section of an immediate attestation there
QUORUM = "kvorum"

_UNWRITTEN = ("freeze.untouched", "freeze.empty")
_PAGES = {
    FixLocation.ATTENDANCE: ("minutes.attendance", "people"),
    FixLocation.DISTANCE: ("minutes.distance", "basis"),
    FixLocation.DUTIES: ("minutes.duties", "attesters"),
    FixLocation.STAND_IN: ("minutes.replace_signer", "innehall"),
    FixLocation.CLOSING: ("minutes.close_meeting", "closed_at"),
    FixLocation.NEW_PARAGRAPH: ("minutes.edit", "ny-rubrik"),
    FixLocation.MEETING: ("meetings.workspace", "innehall"),
}
ANCHORS = {
    "no_chair": "chair",
    "no_secretary": "secretary",
    "no_attester": "attesters",
    "two_roles": "attesters",
    "no_decision": "clauses",
    "annex": "background",
    "annex_in_clause": "clauses",
    "empty": "background",
    "empty_clause": "clauses",
    "untouched": "clauses",
    "earlier_not_frozen": "rader",
    "withdrawn_decides": "clauses",
    "immediate_differs": IMMEDIATE,
    "immediate_not_frozen": IMMEDIATE,
    "immediate_not_attested": IMMEDIATE,
    "no_quorum": QUORUM,
    "break_outside": COURSE,
    "referred_no_reason": COURSE,
    "outcome_not_said": COURSE,
    "outcome_against": COURSE,
    "matter_gone": COURSE,
    "assignment_not_said": COURSE,
}


def build_fix_url(day: date, problem: Problem) -> str:
    """Return the URL where a problem is fixed, with the anchor of the field to focus."""
    day = problem.held_on or day
    if problem.act:
        return build_act_url(day, problem.position, *problem.act)
    anchor = problem.field or ANCHORS.get(problem.code.partition(".")[2])
    if problem.place is FixLocation.PARAGRAPH:  # most problems there concern a motion or ballot
        return build_editor_url(day, problem.position, anchor or ACTS_ANCHOR)
    endpoint, default_anchor = _PAGES[problem.place]
    person_anchor = f"person-{problem.attendee_id}" if problem.attendee_id else None
    return url_for(endpoint, day=day, _anchor=anchor or person_anchor or default_anchor)


def list_problem_links(
    day: date, problems: Iterable[Problem], weight: Severity, *, in_session: bool = False
) -> list[dict[str, Any]]:
    """Return display rows, each with a link to its fix, for problems of one severity (K6).

    While the meeting is ``in_session``, a § that is not written yet is no cause for a warning.
    """
    kind = "missing" if weight is Severity.ERROR else "warning"
    links = []
    for problem in problems:
        if problem.weight is weight:
            mark = "coming" if in_session and problem.code in _UNWRITTEN else kind
            links.append({"text": problem.sentence, "href": build_fix_url(day, problem), "kind": mark})
    return links
