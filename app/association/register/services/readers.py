"""Lists where people outside the office can read a case, a record or a file, and withdraws that access.

The office sees this list when it marks something as confidential, moves it or removes it. Each package that shows or
sends such material contributes through the ``exposures`` hook.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field

from sqlalchemy.orm import Session

from app.association.register.models import Case
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.database import db, secrecy

Rows = Mapping[str, Collection[int]]
"""Ids by table name: a row and everything that a mark on it would cover, such as a case's records and files."""


@dataclass(frozen=True, slots=True)
class Withdrawal:
    """An action that ends outside access, shown as a checkbox. It is ticked by default if ``is_advised``."""

    key: str
    label: str
    is_advised: bool
    run: Callable[[Session, Actor | None], None]


@dataclass(frozen=True, slots=True)
class Exposure:
    """One place where the material can be read, and by whom. ``endpoint`` is the office's page for that place.

    ``options`` are further withdrawals, of parts that are meant to be read there. They are never ticked by default.
    """

    what: str  # the place, in Swedish
    readers: str  # a Swedish sentence on who can read it there
    withdrawal: Withdrawal | None = None
    endpoint: str = ""
    url_values: Mapping[str, object] = field(default_factory=dict)
    options: Sequence[Withdrawal] = ()
    is_queued: bool = False  # an e-mail that a mark would stop

    @property
    def withdrawals(self) -> list[Withdrawal]:
        return [*filter(None, [self.withdrawal]), *self.options]


@dataclass(frozen=True, slots=True)
class WithdrawalChoice:
    """The withdrawals that a form offered and those that were ticked. One that was not offered runs if advised."""

    offered: Collection[str]
    ticked: Collection[str]

    def includes(self, withdrawal: Withdrawal) -> bool:
        return withdrawal.key in self.ticked or (withdrawal.is_advised and withdrawal.key not in self.offered)


exposures: Hook[[Session, Rows], list[Exposure]] = Hook()
"""Subscribers return the places where any of the rows can be read outside the office, or has been e-mailed."""

files_naming: QuestionHook[[Session, Collection[int]], Collection[int]] = QuestionHook()
"""Returns the ids of files that mention these cases' contents, but that a mark on the cases would not cover."""

copies: QuestionHook[[Session, Rows], Rows] = QuestionHook()
"""Returns the ids of the e-mails and the published minutes into which the rows' text has been copied."""
COPIED_TO_WEB = "published copy"  # the key of those minutes in ``Rows``, in place of a table name

mark_set: Hook[[Session], None] = Hook()
"""Called after a case or record is marked confidential, or minutes are masked, to recheck public pages."""


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List the places where the rows can be read, starting with those where access can be withdrawn."""
    unsorted = [exposure for answer in exposures(session, rows) for exposure in answer]
    return sorted(
        unsorted, key=lambda exposure: (exposure.withdrawal is None, not exposure.options, not exposure.endpoint)
    )


def list_exposures_of(session: Session, row: db.Base, *, with_copies: bool = False) -> list[Exposure]:
    """List who can read a case, a record, an agenda item, an annex or a file, or anything made from it.

    ``with_copies`` also looks for copies of its text, which means reading all published minutes and the outbox.
    """
    rows = secrecy.trace(session, row)  # the row, and all that a mark on it would cover
    if with_copies:
        rows |= {kind: set(ids) for kind, ids in copies(session, rows).items()}
    if case_ids := rows.get(Case.__tablename__):
        rows.setdefault(secrecy.FILES, set()).update(files_naming(session, case_ids))
    return list_exposures(session, rows)


def withdraw(session: Session, actor: Actor | None, row: db.Base, choice: WithdrawalChoice) -> None:
    """Run the chosen withdrawals of a row. Call this before the row is marked or moved."""
    for exposure in list_exposures_of(session, row):
        for withdrawal in filter(choice.includes, exposure.withdrawals):
            withdrawal.run(session, actor)


def withdraw_ticked(
    session: Session, *, actor: Actor | None, among: Sequence[Exposure], ticked: Collection[str]
) -> bool:
    """Run the withdrawals that were ticked, and no others; return whether there was one."""
    chosen = [withdrawal for exposure in among for withdrawal in exposure.withdrawals if withdrawal.key in ticked]
    for withdrawal in chosen:
        withdrawal.run(session, actor)
    return bool(chosen)
