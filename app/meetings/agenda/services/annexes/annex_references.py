"""Keeping the annex numbers in an item's text right (ADR 64)."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import EditConflict
from app.kernel.database import audit_log
from app.meetings.agenda.domain.annexes.annex_mentions import Wording, find_mentions
from app.meetings.agenda.domain.annexes.annex_references import CitingText, Numbering
from app.meetings.agenda.models import AgendaItem
from app.meetings.agenda.queries.items import agenda as item_queries

_audit_item = audit_log.Recorder("agenda_item")


def follow_annexes(
    session: Session, item: AgendaItem, text: CitingText, *, actor: Actor | None = None, added_id: int | None = None
) -> None:
    """Store an item's text with the current number of each annex that it refers to.

    Whatever changes an item's annexes or their numbers ends here. Pages and documents print the stored text.
    """
    if not text.references:
        return
    followed = text.follow(item_queries.map_annex_numbers(session, item.id), added_id=added_id)
    old_mentions = find_mentions(item.wording)
    item.annex_references = followed.to_json()  # bumps the version, if a number changes
    changes = [
        f"från bilaga {mention.number} till bilaga {reference.number}"
        for mention, reference in zip(old_mentions, followed.references, strict=True)
        if mention.number != reference.number
    ]
    if changes:
        item.background = followed.wording.background
        for clause, words in zip(item.clauses[len(item.ruling_texts) :], followed.wording.clauses, strict=True):
            clause.text = words
        sentence = f"ändrade hänvisningar i ärendet: {', '.join(dict.fromkeys(changes))}"
        _audit_item(session, actor, item, "references_changed", sentence)
    session.flush()


def carry_references(session: Session, item: AgendaItem, source: CitingText, source_files: Mapping[int, int]) -> None:
    """Tie a copied or restored item's references to its own annexes, once they are attached.

    ``source_files`` has the file version of each of the source's annexes, by the annex's id.
    """
    if not source.references:
        return
    ids_by_file = {annex.file_version_id: annex.id for annex in item_queries.list_item_annexes(session, item)}
    new_ids = {old_id: ids_by_file[file_id] for old_id, file_id in source_files.items() if file_id in ids_by_file}
    follow_annexes(session, item, source.carry(new_ids).edit(item.wording, None, {}))


@contextmanager
def editing_text(session: Session, item: AgendaItem, wording: Wording, shown: Numbering | None) -> Iterator[CitingText]:
    """Yield an edited wording as it is to be stored, for a block that saves it.

    ``shown`` is the numbering on the writer's page. An edit conflict quotes both texts in that numbering,
    since the conflict page is posted with it.
    """
    if not find_mentions(wording) and not item.annex_references:
        yield CitingText(wording, ())
        return
    numbering = item_queries.map_annex_numbers(session, item.id)
    stored = item.read_text(numbering)
    edited = stored.edit(wording, shown, numbering).follow(numbering)
    try:
        yield edited
    except EditConflict as conflict:
        if shown is not None:
            mine = _map_texts(edited.wording, wording)
            theirs = _map_texts(stored.wording, stored.as_shown(shown).wording)
            conflict.fields = tuple(
                (name, label, mine.get(my_text, my_text), theirs.get(their_text, their_text))
                for name, label, my_text, their_text in conflict.fields
            )
        raise


def _map_texts(stored: Wording, shown: Wording) -> dict[str, str]:
    return {str(stored.background): str(shown.background), **dict(zip(stored.clauses, shown.clauses, strict=True))}
