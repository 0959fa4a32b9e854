"""Which items adopt a budget, and so make their meeting public (rule F19)."""

from sqlalchemy import ColumnElement, Select, and_, false, or_

from app.kernel.core.hooks import Hook
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import AgendaItem

budget_cases: Hook[[], Select[*tuple[int | None]]] = Hook()
"""Answers with a statement that selects the ids of cases in which a budget is adopted."""


def adopts_budget() -> ColumnElement[bool]:
    """Build the SQL condition that an item is a decision in a budget's case."""
    has_case = or_(false(), *(AgendaItem.case_id.in_(cases) for cases in budget_cases()))
    return and_(AgendaItem.kind == ItemKind.DECISION, has_case)
