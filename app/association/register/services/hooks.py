"""Hooks through which the register and the meetings ask the areas above them, and the functions that ask.

Those areas answer in the same transaction, by subscribing in their ``wiring.py``.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING

from sqlalchemy import Select
from sqlalchemy.orm import Session

from app.association.register import domain
from app.association.register.domain.funding_cases import FundingCase
from app.association.register.domain.rulings import RuledMatter
from app.association.register.models import Case
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.database import memo

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

decision_recorded: Hook[[Session, Actor | None, domain.DecisionRecorded], None] = Hook()
"""Called when a board's decision has come back to its case, in the same transaction."""

case_panels: Hook[[Session, Case, Actor], domain.CasePanel] = Hook()
"""Answers with what other packages show a person on the case's page."""

# Ask for the ids of the cases that keep a meeting's own records, and of those in which something
# has come in that the office has yet to register.
meeting_cases: Hook[[], Select[int]] = Hook()
unregistered_cases: QuestionHook[[], Select[int | None]] = QuestionHook()

waiting_post: QuestionHook[[Session, Actor], int] = QuestionHook()
"""Answers with how many messages wait for a person in Inkommet."""

case_deadlines: Hook[[Session], dict[int, domain.CaseDeadline]] = Hook()
"""Answers with what open cases wait for, by their ids."""

matter_panels: Hook[[Session, int, Actor], domain.CasePanel] = Hook()
"""Answers with what stands beside a case on an agenda and in the minutes, by the case's id."""


decisions_published: Hook[[Session, Collection[domain.DecisionCited]], dict[domain.DecisionCited, str]] = Hook()
"""Answers with where everybody reads the decisions that are published, of those asked for."""

decisions_read: Hook[[Session, Actor, Collection[domain.DecisionCited]], dict[domain.DecisionCited, str]] = Hook()
"""Answers with where somebody reads decisions in the minutes, of those that she may read there."""


matters_waiting: Hook[[Session], tuple[domain.AgendaMatter, ...]] = Hook()
"""Answers with the cases that are ready for the board and stand on no agenda, the oldest first."""

matter_called: Hook[[Session, Actor, int, int], bool] = Hook()
"""Puts a waiting case (its id) on the agenda of a meeting (its id) as whoever has it would do.

Answers whether the case was waiting there.
"""


treatment_changed: Hook[[Session, Actor | None, int], None] = Hook()
"""Called when a case (its id) may have come onto or left an agenda, or got another day."""

matter_of_case: Hook[[Session, int], RuledMatter | None] = Hook()
"""Answers with the application, budget or document that a case (its id) is about."""


def find_matter(session: Session, case_id: int | None) -> RuledMatter | None:
    return next(filter(None, matter_of_case(session, case_id)), None) if case_id else None


funding_cases: QuestionHook[[Session], list[FundingCase]] = QuestionHook()
"""Answers with the cases of applications and imported grants, the oldest first."""


def list_funding_cases(session: Session) -> list[FundingCase]:
    return memo.memoize(session, "funding cases", lambda: funding_cases(session))


def find_funding_case(session: Session, case_id: int) -> FundingCase | None:
    return next((case for case in list_funding_cases(session) if case.case_id == case_id), None)


signed_copies: QuestionHook[[Session, Sequence[int]], Mapping[int, FileVersion]] = QuestionHook()
"""Answers with the documents that have the signatures in, by the registered file (its id)."""

recusal_hints: Hook[[Session, Collection[int]], Mapping[int, Sequence[domain.RecusalHint]]] = Hook()
"""Answers with who may be recused in some cases and why, by case id (rules K12, K13)."""

published_minutes: QuestionHook[[Session, Case], list[str]] = QuestionHook()
"""Answers with the titles of the minutes on the web that tell of a case."""

unpublish_minutes: Hook[[Session, Actor, Case], None] = Hook()
"""Takes those minutes off the web, since the case has been marked (rule O3)."""

keep_minutes_published: Hook[[Session, Actor, Case], None] = Hook()
"""Called when the office has seen those minutes named, and has chosen to leave them on the web."""


def map_decision_urls(
    session: Session, actor: Actor, cited: Collection[domain.DecisionCited]
) -> dict[domain.DecisionCited, str]:
    """Map decisions to a URL where the actor can read them: minutes, else the public page.

    Decisions that the actor may read nowhere are left out, so that no link is denied.
    """
    if not cited:
        return {}
    with_record = [
        decision for decision in cited if decision.record_id
    ]  # what was decided before Klubba is not published
    published = decisions_published(session, with_record) if with_record else []
    answers = [*published, *decisions_read(session, actor, cited)]
    return {decision: url for answer in answers for decision, url in answer.items()}


def map_signed_copies(session: Session, file_ids: Sequence[int]) -> dict[int, FileVersion]:
    """Map the ids of registered files to their copies that include the signatures."""
    return dict(signed_copies(session, file_ids)) if file_ids else {}


def load_sidebar(
    session: Session, case_id: int | None, actor: Actor, hints: tuple[domain.RecusalHint, ...] | None = None
) -> domain.MatterSidebar:
    """Collect the panels that other packages show beside a case, and its recusal hints unless the caller has them."""
    if case_id is None:
        return domain.MatterSidebar()
    panels = matter_panels(session, case_id, actor)
    return domain.MatterSidebar(
        panels=tuple(panel for panel in panels if panel.links),
        hints=list_recusal_hints(session, case_id) if hints is None else hints,
    )


def list_recusal_hints(session: Session, case_id: int) -> tuple[domain.RecusalHint, ...]:
    return map_recusal_hints(session, [case_id])[case_id]


def map_recusal_hints(session: Session, case_ids: Collection[int]) -> dict[int, tuple[domain.RecusalHint, ...]]:
    """Return one hint for each person, by case id. A recorded recusal comes before a suspected one."""
    answers = list(recusal_hints(session, case_ids)) if case_ids else []
    hints_by_case = {}
    for case_id in case_ids:
        hints = [hint for answer in answers for hint in answer.get(case_id, ())]
        hints.sort(key=lambda hint: hint.is_recorded)
        hints_by_case[case_id] = tuple({hint.person_id: hint for hint in hints}.values())
    return hints_by_case
