"""Any meeting that can be in a file comes out of the database as it went in."""

import json
from datetime import date
from typing import Any

import pytest
from hypothesis import HealthCheck, Phase, given, settings
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import BodyKind
from app.meetings.minutes import exchange
from tests.factories import people
from tests.integration.meetings.minutes.exchange_strategies import MEMBERS, meetings

pytestmark = pytest.mark.thorough(reason="a random search; CI has the fixed cases in test_exchange.py")


def import_and_reexport(session: Session, content: bytes, day: date) -> bytes:
    """Import a file, export it again, and roll back."""
    try:
        exchange.import_meeting(session, actor=None, content=content)
        return exchange.export_meeting(session, day)
    finally:
        session.rollback()
        session.expunge_all()


@settings(
    max_examples=15,
    deadline=None,
    # Shrinking a whole meeting takes minutes and adds no information.
    phases=[Phase.explicit, Phase.reuse, Phase.generate],
    suppress_health_check=[HealthCheck.function_scoped_fixture, HealthCheck.too_slow],
)
@given(document=meetings())
def test_any_meeting_survives_import_and_export(db_session, document: dict[str, Any]):
    people.create_body(db_session, "Styrelsen", BodyKind.BOARD)
    for name in MEMBERS:
        people.create_member(db_session, name)
    db_session.commit()
    try:
        day = date.fromisoformat(document["meeting"]["held_on"])
        first = import_and_reexport(db_session, json.dumps(document).encode(), day)

        assert import_and_reexport(db_session, first, day) == first
        assert extract_comparable_parts(json.loads(first), document) == extract_comparable_parts(document, document)
    finally:
        delete_bodies_and_members(db_session)


def extract_comparable_parts(document: dict[str, Any], original: dict[str, Any]) -> dict[str, Any]:
    """Return the parts that must match, leaving out the person keys chosen by the export."""
    verbatim_fields = ("agenda", "minutes")
    fields_with_keys = {"convener", "invitees"}
    emails = {person["key"]: person["email"] for person in document["people"]}
    return {
        "paragraphs": _replace_keys_with_emails(document["paragraphs"], emails),
        **{name: document[name] for name in verbatim_fields},
        "meeting": {k: v for k, v in document["meeting"].items() if k not in fields_with_keys},
        "people": sorted(p["email"] for p in document["people"] if p["email"] in _list_referenced_emails(original)),
        "texts": [attendee["title"] for attendee in document["attendance"]],
        "versions": [version["frozen_at"] for version in document["versions"]],
    }


def _replace_keys_with_emails(node: Any, emails: dict[str, str]) -> Any:
    """Replace person keys with e-mail addresses, recursively."""
    if isinstance(node, list):
        return [_replace_keys_with_emails(child, emails) for child in node]
    if isinstance(node, dict):
        return {
            name: emails.get(child, child) if name == "person" else _replace_keys_with_emails(child, emails)
            for name, child in node.items()
        }
    return node


def _list_referenced_emails(document: dict[str, Any]) -> set[str]:
    """Return the e-mail addresses of the people the meeting refers to."""
    text = json.dumps({k: v for k, v in document.items() if k != "people"})
    return {p["email"] for p in document["people"] if f'"{p["key"]}"' in text}


def delete_bodies_and_members(session: Session) -> None:
    from app.association.organisation.models import Body, MemberOrganisation

    session.rollback()
    session.query(MemberOrganisation).delete()
    session.query(Body).delete()
    session.commit()
