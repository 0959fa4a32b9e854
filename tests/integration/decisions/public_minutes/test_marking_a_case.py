"""Minutes stay on the web in spite of a case's mark only if the office saw them named and chose so."""

import pytest

from app.association.register.domain.records import Confidentiality
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.decisions.public_minutes import queries
from app.kernel.core import clock
from app.meetings.minutes.models import Paragraph
from tests.factories import cycle
from tests.integration.decisions.public_minutes.minutes import PLACE, draft_with_background


@pytest.mark.parametrize(
    ("is_opened_first", "left_out", "published"),
    [(False, (), 0), (False, ("unpublish",), 1), (True, (), 0)],
    ids=["as offered", "declined", "never shown"],
)
def test_the_mark_page_keeps_minutes_published_by_choice(
    db_session, world, office, browser, publish, is_opened_first, left_out, published
):
    case = register_cases.open_case(db_session, actor=office, heading="Hyresavtal")
    meeting = draft_with_background(db_session, world, "Om hyran.")
    db_session.get_one(Paragraph, cycle.load_minutes_facts(db_session, meeting).paragraphs[PLACE].id).case_id = case.id
    cycle.freeze_and_sign(db_session, world, meeting)
    path = f"/diarium/{case.id}/sekretess"
    early_page = browser.get(path)
    publish(meeting)
    page = early_page if is_opened_first else browser.get(path)
    data = {name: value for name, value in page.form().items() if name not in left_out}

    assert browser.post(path, data=data | {"provision": "19 kap. 3 § OSL"}).status_code == 303

    assert len(queries.list_published_minutes(db_session, clock.today())) == published


def test_keeping_minutes_published_for_one_case_does_not_answer_for_another(db_session, world, office, publish):
    meeting = cycle.create_closed_meeting(db_session, world)
    first, second = cycle.load_minutes_facts(db_session, meeting).paragraphs[PLACE : PLACE + 2]
    case = register_cases.open_case(db_session, actor=office, heading="Hyresavtal")
    db_session.get_one(Paragraph, second.id).case_id = case.id
    cycle.freeze_and_sign(db_session, world, meeting)
    publish(meeting)
    marking = {"actor": office, "mark": Confidentiality("19 kap. 3 § OSL", "Förbundet", clock.today())}
    register_marks.mark_case(db_session, case_id=first.case_id, **marking)

    register_marks.mark_case(db_session, case_id=case.id, keep_published=True, **marking)

    assert len(queries.list_published_minutes(db_session, clock.today())) == 0
    register_marks.mark_case(db_session, case_id=first.case_id, keep_published=True, **marking)
    assert len(queries.list_published_minutes(db_session, clock.today())) == 1
