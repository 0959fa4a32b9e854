"""A request for completion: what it has to say."""

from datetime import date
from types import SimpleNamespace

import pytest

from app.funding.applications.domain.call_form import TailoredForm
from app.funding.applications.domain.states import ApplicationState
from app.funding.applying.domain.completions import (
    CompletionEmail,
    map_section_titles,
    suggest_due_date,
    validate_request,
)
from app.kernel.core.errors import DomainError
from app.kernel.mail.templates import render_email

TODAY = date(2017, 2, 15)
DUE = date(2017, 3, 1)
POINTS = [("budget", "Kostnaden för lokaler saknas."), ("files", "Bifoga intyget.")]


def check_request_with(**changes):
    defaults = {
        "form": TailoredForm(1),
        "state": ApplicationState.REGISTERED,
        "points": POINTS,
        "due_on": DUE,
        "today": TODAY,
    }
    validate_request(**{**defaults, **changes})


def get_refusal(**changes) -> DomainError:
    with pytest.raises(DomainError) as refusal:
        check_request_with(**changes)
    return refusal.value


PENDING = {
    ApplicationState.SUBMITTED,
    ApplicationState.REGISTERED,
    ApplicationState.IN_PREPARATION,
    ApplicationState.READY_FOR_BOARD,
}


@pytest.mark.parametrize("state", list(ApplicationState))
def test_completion_is_asked_for_from_the_submission_until_the_agenda(state):
    if state in PENDING:
        check_request_with(state=state)
    else:
        assert get_refusal(state=state).code == "completion.not_now"


@pytest.mark.parametrize("points", [[], [("budget", " ")], [*POINTS, ("goals", "")]])
def test_every_point_says_what_is_missing(points):
    assert (get_refusal(points=points).code, get_refusal(points=points).field) == ("completion.no_points", "points")


def test_a_page_that_the_form_does_not_have_is_refused():
    assert get_refusal(points=[("salaries", "Saknas.")]).code == "completion.unknown_section"


def test_there_is_one_point_for_each_page():
    assert get_refusal(points=[*POINTS, ("budget", "Mer.")]).code == "completion.twice"


def test_point_text_length_is_limited():
    refusal = get_refusal(points=[("budget", "x" * 2001)])
    assert (refusal.code, refusal.details) == ("completion.too_long", {"most": 2000})
    check_request_with(points=[("budget", "x" * 2000)])


@pytest.mark.parametrize("day", [date(2017, 2, 14), TODAY])
def test_the_applicant_gets_at_least_a_day(day):
    assert (get_refusal(due_on=day).code, get_refusal(due_on=day).field) == ("completion.due_past", "due_on")


def test_every_page_can_be_asked_about_and_the_attachments():
    titles_by_key = map_section_titles(TailoredForm(1))
    assert titles_by_key["budget"] == "Budget"
    assert list(titles_by_key)[-1] == "files"
    assert len(titles_by_key) == 17


@pytest.mark.parametrize(
    ("today", "day"),
    [
        (date(2017, 2, 15), date(2017, 3, 1)),
        (date(2017, 12, 11), date(2017, 12, 27)),  # not on Christmas Day or the day after
    ],
)
def test_two_weeks_are_suggested_past_days_off(today, day):
    assert suggest_due_date(today) == day


class TestMails:
    letter = CompletionEmail(DUE, [("Budget", "Lokaler saknas."), ("Bilagor", "Intyget.")], "Ring.", "LÄNK")

    def render_request(self, request):
        application = SimpleNamespace(name="Språket", moved_in=False, is_board_initiated=False)
        return render_email(
            "funding/applying/email/completion_request.txt",
            application=application,
            request=request,
            lead_in="Inledning.",
            attachments=[],
        ).text

    def test_request_email_has_every_point_and_link(self):
        text = self.render_request(self.letter)
        assert text.startswith("Inledning.\n\nBudget\nLokaler saknas.\n\nBilagor\nIntyget.\n\nRing.")
        assert "LÄNK" in text

    def test_a_request_without_a_message_leaves_no_hole(self):
        text = self.render_request(CompletionEmail(DUE, [("Budget", "Lokaler saknas.")], "", "LÄNK"))
        assert "\n\n\n" not in text

    @pytest.mark.parametrize(("is_late", "verb"), [(False, "ska vara hos oss"), (True, "skulle ha kommit")])
    def test_the_reminder_says_whether_the_day_has_passed(self, is_late, verb):
        email = render_email(
            "funding/casework/email/completion_reminder.txt", name="Språket", request=self.letter, is_late=is_late
        )
        assert f"{verb} senast den 1 mars 2017" in email.text
