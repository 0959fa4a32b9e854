"""What applicants and the board are told when a call or an application has changed."""

from dataclasses import replace
from datetime import date

import pytest

from app.funding.applications.domain.calls import CallTerms, compare_terms
from app.funding.applications.domain.opinions import describe_early_opinions


@pytest.mark.parametrize(("day", "sentences"), [(9, ("Första ansökningsdag är nu den 10 mars 2017.",)), (10, ())])
def test_a_new_first_day_is_news_until_it_has_come(day, sentences):
    before = CallTerms("Unga", "Behov", date(2017, 3, 1), None)
    after = replace(before, opens_on=date(2017, 3, 10))

    changes = compare_terms(before, after, is_draft=True, reopened_until=None, today=date(2017, 3, day))

    assert changes.sentences == sentences


def test_a_completion_that_came_before_every_opinion_needs_no_remark():
    assert describe_early_opinions([], date(2017, 3, 1), "kompletterades") == ""
