"""Helpers for exporting a meeting and importing it into an empty database."""

import json
from collections.abc import Callable
from typing import Any

from flask import Flask
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.models import Body, MemberOrganisation
from app.kernel.database import db
from app.kernel.text.json_files import ImportRefused
from app.meetings.minutes import exchange
from tests.support.database import TestDatabase

Document = dict[str, Any]


def reset_database(app: Flask, session: Session, database: TestDatabase) -> Session:
    """Empty the database, recreate only the bodies and members, and return a session."""
    bodies = [(body.name, body.kind) for body in organisation.list_bodies(session)]
    members = [(m.name, m.party_type, m.position) for m in organisation.list_members(session)]
    session.close()
    app.extensions["engine"].dispose()
    database.clean()
    session = db.session()
    # Other ids than in the first association, so that none can be in the file unseen.
    session.add(Body(name="Ett annat organ", kind="preparatory"))
    session.add_all(Body(name=name, kind=kind) for name, kind in reversed(bodies))
    session.add_all(
        MemberOrganisation(name=name, party_type=kind, position=position) for name, kind, position in reversed(members)
    )
    session.commit()
    return session


def modify_export(content: bytes, change: Callable[[Document], None]) -> bytes:
    """Return the export file with ``change`` applied to its JSON."""
    document = json.loads(content)
    change(document)
    return json.dumps(document).encode()


def list_import_problems(session: Session, content: bytes) -> list[str]:
    """Try to import a file, roll back, and return the reasons it was refused."""
    try:
        exchange.import_meeting(session, actor=None, content=content)
    except ImportRefused as refused:
        return [str(problem) for problem in refused.problems]
    finally:
        session.rollback()
    return []


CHANGE: dict[str, Any] = {
    "kind": "absent",
    "from": 1,
    "to": None,
    "partly": False,
    "clock": None,
    "replaces": None,
    "ground": "",
    "ground_kind": None,
    "raised_by": None,
    "ruling": None,
}
BALLOT: dict[str, Any] = {
    "kind": "question",
    "secret": False,
    "yes_means": "",
    "no_means": "",
    "majority": "simple",
    "votes": [],
    "yes_count": None,
    "no_count": None,
    "abstain_count": None,
    "casting": None,
    "lot_fell_on": "",
    "candidates": [],
}


def get_first_deliberation(document: dict[str, Any]) -> dict[str, Any]:
    """Return the deliberation of the first §."""
    deliberation: dict[str, Any] = document["paragraphs"][0]["deliberation"]
    return deliberation


def get_first_attendee(document: dict[str, Any]) -> dict[str, Any]:
    """Return a reference to the first person on the attendance list."""
    return {"person": document["attendance"][0]["person"]}


def add_non_attendee(document: dict[str, Any]) -> str:
    """Add a person who is not on the attendance list and return their key."""
    document["people"].append(document["people"][0] | {"key": "okand", "email": "okand@x.example"})
    return "okand"
