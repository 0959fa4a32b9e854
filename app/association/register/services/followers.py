"""Hooks that notify other packages when a record (handling) in the register is moved, reworded, voided or erased.

The agenda subscribes, to update its list of records that are reported to the board. A foreign key to a record normally
binds the record to its case. One that is marked ``FOLLOWS_RECORD`` does not, so its package must subscribe here.
"""

from collections.abc import Collection, Mapping
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.register.domain.records import RecordFacts
from app.association.register.models import Record
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook, QuestionHook


class FormerRecord(NamedTuple):  # a record's values before the change
    id: int
    number: str
    content: str


record_changed: Hook[[Session, Actor | None, Record, FormerRecord], None] = Hook()
"""Called with a record that has been moved or reworded, and with what it was."""

record_corrected: Hook[[Session, Actor | None, Record, RecordFacts], None] = Hook()
"""Called with a record whose facts have been corrected, and with the former ones. It may raise DomainError."""

records_ended: Hook[[Session, Actor | None, Collection[int]], None] = Hook()
"""Called with the ids of records that have been voided or erased."""

report_notes: QuestionHook[[Session, Collection[int]], Mapping[int, str]] = QuestionHook()
"""Answers with a line for each of these records that is reported to the board."""
