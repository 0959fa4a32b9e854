"""What the lock checks and previews in a meeting that is adjourned to another day."""

from dataclasses import replace
from datetime import date, time

from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.facts import DayBreak
from app.meetings.minutes.domain.lifecycle.adjournment_days import check_sittings
from app.meetings.minutes.domain.locking.unconfirmed_defaults import with_closing
from app.meetings.minutes.domain.terms import ChangeKind, Outcome
from tests.unit.meetings.minutes.people import KARIN, board, change, minutes, paragraph, person

BREAK = DayBreak(1, 2, date(2016, 11, 18), time(12), date(2016, 12, 9), time(9))
CALLED_OFF = replace(BREAK, is_called_off=True)


def list_problems(facts):
    return [(problem.code, problem.position) for problem in check_sittings(facts)]


def test_nothing_is_decided_after_an_adjournment_that_never_resumed():
    paragraphs = [paragraph(1), paragraph(2, outcome=Outcome.UNTREATED), paragraph(3)]

    assert list_problems(minutes(board(), paragraphs=paragraphs, called_off=CALLED_OFF)) == [
        ("freeze.never_reached", 3)
    ]


def test_an_adjournment_cannot_begin_before_the_opening():
    facts = minutes(board(person(KARIN, change(ChangeKind.ABSENT, 2))), day_breaks=(BREAK,))

    assert list_problems(facts) == []
    assert list_problems(replace(facts, opened_at=time(13))) == [("freeze.break_outside", 2)]


def test_a_paragraph_about_a_matter_does_not_get_the_closing_sentence():
    facts = minutes(board(), paragraphs=[paragraph(1), paragraph(2, notes="Kaffe.")])

    assert with_closing(facts, time(12), None).paragraphs == facts.paragraphs


def test_the_chair_is_not_said_to_close_a_meeting_that_never_resumed():
    facts = minutes(
        board(), paragraphs=[paragraph(1), paragraph(2, notes="Kaffe.", standing=StandingPart.OTHER_QUESTIONS)]
    )

    assert with_closing(facts, time(12), None).at(2).notes == "Kaffe.\nOrdföranden avslutar sammanträdet kl. 12.00."
    assert with_closing(replace(facts, called_off=CALLED_OFF), time(12), None).at(2).notes == "Kaffe."
