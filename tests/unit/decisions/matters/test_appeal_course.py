"""What an appeal's course means for its decision, and which courses cannot have happened."""

from datetime import date

import pytest

from app.decisions.matters.domain import AppealCourse, AppealOutcome, DoubtKind, check_appeal_course, classify_appeal
from app.kernel.core.errors import DomainError

DECIDED, APPEALED, STAYED, LATER, TODAY = (date(2027, 2, day) for day in (1, 5, 10, 15, 20))


@pytest.mark.parametrize(
    ("facts", "kind"),
    [
        ({}, DoubtKind.APPEALED),
        ({"stayed_on": STAYED}, DoubtKind.STAYED),
        ({"stayed_on": STAYED, "stay_lifted_on": LATER}, DoubtKind.APPEALED),
        ({"outcome": AppealOutcome.REJECTED}, DoubtKind.APPEALED),
        ({"stayed_on": STAYED, "outcome": AppealOutcome.REJECTED}, DoubtKind.STAYED),
        ({"stayed_on": STAYED, "outcome": AppealOutcome.REJECTED, "final_on": LATER}, None),
        ({"outcome": AppealOutcome.WITHDRAWN, "final_on": LATER}, None),
        ({"outcome": AppealOutcome.ANNULLED}, DoubtKind.ANNULLED),
        ({"outcome": AppealOutcome.ANNULLED, "final_on": LATER, "remedied_on": TODAY}, DoubtKind.ANNULLED),
    ],
)
def test_the_doubt_follows_the_course(facts, kind):
    course = AppealCourse(APPEALED, "1234-27, 56-28", **facts)

    check_appeal_course(course, decided_on=DECIDED, today=TODAY)
    assert classify_appeal(course) is kind


@pytest.mark.parametrize(
    ("facts", "field"),
    [
        ({"appealed_on": date(2027, 1, 31)}, "appealed_on"),
        ({"appealed_on": date(2027, 2, 21)}, "appealed_on"),
        ({"court_case": "Anna Ek"}, "court_case"),
        ({"court_case": "121212-1212"}, "court_case"),
        ({"stayed_on": DECIDED}, "stayed_on"),
        ({"stay_lifted_on": LATER}, "stayed_on"),
        ({"stayed_on": LATER, "stay_lifted_on": STAYED}, "stay_lifted_on"),
        ({"final_on": LATER}, "final_on"),
    ],
)
def test_an_impossible_course_is_refused_on_its_field(facts, field):
    with pytest.raises(DomainError) as refusal:
        check_appeal_course(AppealCourse(**{"appealed_on": APPEALED} | facts), decided_on=DECIDED, today=TODAY)

    assert refusal.value.field == field
