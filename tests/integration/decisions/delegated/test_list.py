"""Decisions between meetings in the list of decisions (Beslutsförteckning)."""

from datetime import date

import pytest

from app.decisions.delegated.domain import DecisionKind
from tests.factories import cycle

LIST = "/sammantraden/beslut"


def list_notes(page, group="*"):
    notes = page.tree.xpath(f"//{group}[contains(@class, 'list-group')]//*[@class='list-note']")
    return [note.text_content().strip().partition(",")[0] for note in notes]


def test_every_row_names_its_body_or_kind_and_the_unreported_come_first(office, db_session, world, decide):
    cycle.create_attested_minutes(db_session, world, date(2016, 11, 18))
    decide()

    page = office.get(f"{LIST}/2016")

    assert list_notes(page, "section") == ["Delegationsbeslut 1/2017"]
    assert list_notes(page, "details") == ["Styrelsen", "Styrelsen"]
    assert "Övriga beslut 2016 2" in page.words
    assert page.tree.xpath("//section//*[@class='list-next']/a/text()")[0] == "Anmäl"


@pytest.mark.parametrize(
    ("query", "location", "notes"),
    [
        ("", "?slag=delegation", ["Delegationsbeslut 1/2017", "Ordförandebeslut 1/2017"]),
        ("?ar=2017&slag=urgent", "/2017?slag=delegation-urgent", ["Ordförandebeslut 1/2017"]),
        ("?ar=1999&slag=x", "?slag=delegation", ["Delegationsbeslut 1/2017", "Ordförandebeslut 1/2017"]),
    ],
)
def test_the_shortcut_keeps_its_filters(office, world, decide, query, location, notes):
    decide()
    decide(kind=DecisionKind.URGENT, decided_by_id=world.chair.person_id, urgency="Svaret kan inte vänta.")

    answer = office.get(f"/delegationsbeslut{query}")

    assert answer.location == LIST + location
    assert list_notes(office.get(answer.location)) == notes


def test_the_board_and_the_auditor_read_the_list_and_the_group_does_not(as_user, world, decide):
    decide()

    for user in (world.chair, world.auditor):
        page = as_user(user).get(LIST)
        assert list_notes(page) == ["Delegationsbeslut 1/2017"]
        assert page.tree.xpath("//*[@class='page-actions']//a | //*[@class='list-next']/a") == []
        assert "capsulam" not in page.words
    member = as_user(world.group_users[0])
    assert [member.get(path).status_code for path in (LIST, "/delegationsbeslut", "/per-capsulam")] == [403] * 3


def test_the_statements_do_not_grow_with_the_decisions(office, db_session, world, decide, counting):
    def count_statements():
        office.get(f"{LIST}/2016")
        with counting() as statements:
            office.get(f"{LIST}/2016")
        return len(statements)

    cycle.create_attested_minutes(db_session, world, date(2016, 9, 8))
    decide()
    few = count_statements()
    cycle.create_attested_minutes(db_session, world, date(2016, 11, 18))
    for number in range(5):
        decide(heading=f"Inköp {number}")

    assert count_statements() == few
