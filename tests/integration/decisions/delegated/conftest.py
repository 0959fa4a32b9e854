"""Decisions made between meetings."""

from datetime import date

import pytest

from app.decisions.delegated import services
from app.decisions.delegated.domain import DecisionKind


@pytest.fixture
def decide(db_session, world, director):
    """``decide(heading="…")`` registers a decision of the director's."""

    def register(**values):
        defaults = {
            "kind": DecisionKind.DELEGATED,
            "decided_on": date(2017, 2, 3),
            "decided_by_id": world.director.person_id,
            "heading": "Hyra av lokal",
            "clauses": ["att hyra lokalen"],
            "ground": "Delegationsordningen punkt 3.2",
        }
        return services.register_decision(db_session, actor=director, **(defaults | values))

    return register
