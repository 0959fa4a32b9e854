"""After a rättelse, those who hold an extract get a new one."""

import pytest

from app.decisions.extracts import queries, services
from app.decisions.extracts.domain import DeliveryMethod
from tests.factories import cycle
from tests.integration.decisions.after_meeting.page import map_rows, press
from tests.integration.meetings.corrections.test_correction import sign_correction

PAGE = "/sammantraden/2016-11-18/efter"


@pytest.mark.both_databases
@pytest.mark.parametrize("way", [DeliveryMethod.MAIL, DeliveryMethod.LETTER])
def test_an_earlier_recipient_has_a_ready_row_until_the_new_extract_is_made(db_session, world, decided, as_user, way):
    recipient = queries.list_recipients(db_session, decided.id)[0]
    choice = services.Choice((recipient.id,), way, "asa.oberg@norrsele.example")
    services.send_extracts(db_session, actor=cycle.office(world), meeting_id=decided.id, numbers=[5], choices=[choice])
    office = as_user(world.director)
    key = f"extract-{recipient.id}"
    assert key not in map_rows(office.get(PAGE), "klart-att-skicka")

    sign_correction(db_session, world, decided)

    assert "Rättat utdrag" in map_rows(office.get(PAGE), "klart-att-skicka")[key]
    assert [line.name for line in queries.list_waiting_recipients(db_session) if line.is_outdated] == [recipient.name]
    (reopen,) = office.get(PAGE).tree.xpath(f"//li[@id='{key}']//button/@formaction")
    assert reopen.endswith(f"/mottagare/{recipient.id}/oppna")
    after = press(office, PAGE, only=f"{key}:")
    dispatch = queries.list_recipients(db_session, decided.id)[0].dispatch
    assert (dispatch.way, dispatch.address) == (way, choice.address)
    assert len(dispatch.extract.file_version.data["rattelser"]) == 1
    assert key not in map_rows(after, "klart-att-skicka")
