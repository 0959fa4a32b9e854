"""Every column that points at a person says what becomes of it when she leaves."""

import re

from sqlalchemy import Column, ForeignKey, Integer, MetaData, Table

from app.association.organisation.services.duties import list_duties
from app.kernel.database import points
from app.kernel.database.db import Base
from tests.architecture.shape import ROOT

_ASKED_FOR = "it answers what the recipient has just asked for"
_SEATED = "it goes to those who have a seat today, for information"
_OUTSIDE = "it goes to an organisation, or to an address that the office sees and chooses"
# The modules that send e-mail without asking ``may_email``, and why.
UNGATED = {
    "association/accounts/notifications.py": "an invitation opens a closed account, and the rest is about the account",
    "association/personal_links/services/renewal.py": "it replaces a link that still works",
    "association/reminders/services/arrivals.py": _SEATED,
    "decisions/budget_meeting/notifications.py": _OUTSIDE,
    "decisions/circulation/services/__init__.py": _SEATED,
    "decisions/extracts/services.py": _OUTSIDE,
    "decisions/notice_board/notifications.py": _OUTSIDE,
    "decisions/notice_board/services/proofs.py": _SEATED,
    "funding/applying/services/invitations.py": "it goes to somebody who has no open account yet",
    "funding/calls/notifications.py": _ASKED_FOR,
    "funding/preparation/services/group_meeting/meetings.py": "recipients.py beside it asks for every address",
    "funding/preparation/services/group_meeting/send_summons.py": "recipients.py beside it asks for every address",
    "kernel/mail/templates.py": "it sends for the others",
    "meetings/agenda/notifications.py": "whoever has a seat must be summoned, and drop_leavers asks for the others",
    "records/erasure/notifications.py": _SEATED,
    "records/record_requests/services/__init__.py": _ASKED_FOR,
    "reporting/annual_report/services/dispatch.py": _OUTSIDE,
    "site/messages/services/__init__.py": _OUTSIDE,
    "site/public/services.py": "subscribers are no people in the register",
}


def list_undeclared(metadata: MetaData) -> list[str]:
    return [str(column) for column in points.list_person_columns(metadata) if points.find_pointing(column) is None]


def test_every_column_that_points_at_a_person_is_declared(app):
    undeclared = list_undeclared(Base.metadata)

    assert not undeclared, f"give {undeclared} info=points.OFFICE, AWAITED, HISTORY or OWN (kernel/database/points.py)"


def test_column_without_a_declaration_is_reported():
    metadata = MetaData()
    Table("person", metadata, Column("id", Integer, primary_key=True))
    Table("user_account", metadata, Column("id", Integer, primary_key=True))
    Table(
        "note",
        metadata,
        Column("id", Integer, primary_key=True),
        Column("parent_id", ForeignKey("note.id")),
        Column("written_by_id", ForeignKey("person.id"), info=points.HISTORY),
        Column("owner_id", ForeignKey("person.id")),
        Column("user_id", ForeignKey("user_account.id")),
    )

    assert list_undeclared(metadata) == ["note.owner_id", "note.user_id"]


def test_every_column_that_follows_the_office_or_waits_is_handed_over(app):
    handed_over = {str(duty.column.expression) for duty in list_duties() if duty.slot} | {"seat.person_id"}
    listed = {str(duty.column.expression) for duty in list_duties() if duty.column and not duty.slot}

    def list_declared(pointing):
        columns = points.list_person_columns(Base.metadata)
        return {str(column) for column in columns if points.find_pointing(column) is pointing}

    advice = "subscribe a Duty to `duties` in association/organisation/services/duties.py"
    assert list_declared(points.Pointing.OFFICE) == handed_over, f"{advice}, with a slot"
    assert list_declared(points.Pointing.AWAITED) == listed, f"{advice}, with the way forward as advice"


def test_every_sender_asks_whether_the_recipient_has_left():
    sources = {path.relative_to(ROOT / "app").as_posix(): path.read_text() for path in (ROOT / "app").rglob("*.py")}
    ungated = {
        name
        for name, source in sources.items()
        if re.search(r"(?<!def )queue_(mail|rendered)\(", source) and "may_email(" not in source
    }

    assert ungated == UNGATED.keys(), "ask organisation.queries.may_email, or give the reason in UNGATED"
