"""Which meeting the form that puts an application on an agenda suggests."""

from datetime import date

import pytest

from app.association.register.domain.matters import MeetingAhead
from app.funding.preparation.forms import AgendaForm


@pytest.mark.parametrize(("summoned", "suggested"), [((False, False), 1), ((True, False), 2), ((True, True), 1)])
def test_the_next_meeting_without_a_sent_summons_is_suggested(app, summoned, suggested):
    meetings = [
        MeetingAhead(number, date(2017, 2 + number, 1), 1, "Styrelsen", summoned=is_summoned)
        for number, is_summoned in enumerate(summoned, start=1)
    ]

    with app.test_request_context():
        form = AgendaForm()
        form.set_meeting_choices(meetings)

    assert form.meeting_id.data == suggested
