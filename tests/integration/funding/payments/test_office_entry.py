"""The office enters and checks a request in one form, unless a step needs its attention."""

from io import BytesIO

import pytest


@pytest.mark.parametrize(
    ("assured", "content", "state"), [("y", b"new", "checked"), ("", b"new", "draft"), ("y", b"paid", "sent")]
)
def test_a_missing_assurance_or_a_duplicate_invoice_stops_at_its_step(desk, assured, content, state):
    desk.approved(staff=2000, rent=0, uploads=[("Faktura.csv", b"paid")])
    values = {"do": "check", "entry-assured": assured, "file": (BytesIO(content), "Faktura.csv")}

    desk.write(desk.clerk, staff="1 000", rent="", **values)

    assert (desk.row.number, desk.row.state, len(desk.row.files)) == (2, state, 1)


def test_the_owner_cannot_check_her_own_request(desk):
    desk.write(do="check", **{"entry-assured": "y"})

    assert desk.row.state == "draft"


def test_an_amount_ahead_of_the_plan_that_the_form_showed_is_left_to_the_approver(desk):
    desk.approved()
    values = {"do": "check", "entry-assured": "y", "file": (BytesIO(b"new"), "Faktura.csv")}

    desk.write(desk.clerk, staff="1 000", rent="", **values)

    assert desk.row.state == "checked"
    assert "mer än utbetalningsplanen" in desk.director.get(desk.row.place).words
