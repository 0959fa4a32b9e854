"""The definition of an import kind. The pages, command and undo are shared by all kinds."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from sqlalchemy.orm import Session

from app.imports.existing_data.domain.drafts import list_faults, will_be_saved
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.rows import Context, Group, ImportRow, Question, validate_row
from app.imports.existing_data.domain.source import Source
from app.kernel.core.actor import Actor

CreatedIds = Mapping[str, Sequence[int]]
"""The ids of the rows that an import has added, by table."""


@dataclass(frozen=True, slots=True)
class SaveContext:
    """The session, actor and file that a row is saved with; ``content`` if the kind keeps it."""

    session: Session
    actor: Actor | None
    name: str
    content: bytes = b""


@dataclass(frozen=True, slots=True)
class Kind:
    """An import kind: people, minutes, the register, initiatives or the calendar.

    Attributes:
        name: the word after ``klubba import``.
        label: what the page calls it.
        hint: one sentence on what such a file is.
        groups: its sorts of rows, children too.
        read: the rows that a source gives; none when it holds nothing of the kind. It takes
            the meaning of columns and statuses from the mapper, and names the origin of each value.
        as_json: what ``--check --json`` prints of one source's settled rows.
        describe_duplicate: a message if the row already exists and is skipped; else "".
        save: saves one settled row with its children, or raises DomainError. Every row that it
            adds to the database is noted, and is removed when the import is undone.
        ask: what the office has to choose before a row can be saved, if anything.
        check: the faults, by field, that a row has with what the association has now.
        map_conflicts: what is decided in Klubba that a new row would go past, by field.
        totals: the öre by year that the person confirms before saving.
        keeps_file: whether the file itself is handed to ``save``, so that nothing is unread.
        list_undo_obstacles: messages on what depends on an import, beyond the rows that refer to
            what it created and the later changes in the audit log.
        prepare_undo: runs before those rows are removed, for example to turn a counter back.
        shown_at: the endpoint where the result is seen.
        command_answers: what the command assumes where the page suggests something else.
    """

    name: str
    label: str
    hint: str
    groups: tuple[Group, ...]
    read: Callable[[Source, Context, Mapper], Iterable[ImportRow]]
    as_json: Callable[[Sequence[ImportRow]], dict[str, Any]]
    describe_duplicate: Callable[[SaveContext, ImportRow], str]
    save: Callable[[SaveContext, ImportRow], None]
    ask: Callable[[SaveContext, ImportRow], Question | None] = lambda *_: None
    check: Callable[[Context, ImportRow], Mapping[str, str]] = lambda *_: {}
    map_conflicts: Callable[[Session, ImportRow], Mapping[str, str]] | None = None
    totals: Callable[[Sequence[ImportRow]], dict[int, int]] | None = None
    keeps_file: bool = False
    list_undo_obstacles: Callable[[Session, CreatedIds], Iterable[str]] = lambda *_: ()
    prepare_undo: Callable[[Session, Actor | None, CreatedIds], None] = lambda *_: None
    shown_at: str = ""
    command_answers: Mapping[str, str] = field(default_factory=dict)

    @property
    def by_name(self) -> dict[str, Group]:
        """Return the groups by their names."""
        return {group.name: group for group in self.groups}

    def add_conflicts(self, saving: SaveContext, row: ImportRow) -> ImportRow:
        """Add a new row's conflicts to its faults. The review, the command and the save all ask here."""
        groups = self.by_name
        if self.map_conflicts is None or not will_be_saved(groups, row) or any(list_faults(groups, row)):
            return row
        conflicts = self.map_conflicts(saving.session, row)
        return replace(row, faults=dict(conflicts)) if conflicts and not self.describe_duplicate(saving, row) else row

    def rows(self, source: Source, context: Context, mapper: Mapper | None = None) -> list[ImportRow]:
        """Parse a source into validated rows."""
        groups = self.by_name
        return [validate_row(groups, row) for row in self.read(source, context, mapper or Mapper())]
