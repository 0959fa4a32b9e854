"""Warnings on the meeting page about an incomplete or unsuitable agenda."""

from app.meetings.agenda.services.items import agenda
from tests.integration.meetings.agenda.samples import DAY

ONLY_FIXED = "Dagordningen har bara de fasta ärendena"


def test_item_with_only_a_heading_clears_the_empty_agenda_warning(office, db_session, director, meeting):
    assert ONLY_FIXED in office.get(DAY).words
    agenda.add_item(db_session, actor=director, meeting=meeting, heading="Besök av revisorn")
    assert ONLY_FIXED not in office.get(DAY).words


def test_a_personnummer_in_a_heading_is_pointed_out(office, db_session, director, meeting):
    agenda.add_item(db_session, actor=director, meeting=meeting, heading="Begäran från 19121212-1212")
    assert "ser ut att ha ett personnummer i rubriken" in office.get(DAY).words
    assert "personnummer i rubriken" in office.get(f"{DAY}/dagordning").words

    case_page = office.post("/diarium/nytt", data={"heading": "Begäran från 19121212-1212"}, follow_redirects=True)
    assert "Personnummer i ärendemeningen" in case_page.words
    assert "19121212-… ser ut som ett personnummer" in case_page.words
