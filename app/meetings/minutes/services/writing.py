"""Writing the minutes: one § at a time, by several people, without losing any text."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from datetime import timedelta
from itertools import chain, repeat
from typing import TYPE_CHECKING

from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from app.association.register.domain.rulings import MatterRuling
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, editing
from app.kernel.text.cleaning import split_att_clauses
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import ItemKind, StandingPart
from app.meetings.agenda.domain.agenda import clean_heading, moved
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision import decide, with_ruling
from app.meetings.minutes.domain.sentences import APPROVE_AGENDA, additions, agenda_clause
from app.meetings.minutes.models import Paragraph, UnsavedText
from app.meetings.minutes.queries import whole, writing
from app.meetings.minutes.services.access import note, open_paragraph, paragraph_leaving, writable
from app.meetings.minutes.services.decisions import (
    LockedMinutes,
    list_typed,
    open_decision,
    rewrite_typed,
    store_decision,
    write_clauses,
)

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_SAME_SITTING = timedelta(minutes=15)


def save_paragraph(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    version: int,
    heading: str,
    background: str = "",
    clauses: Iterable[str] = (),
    keys: Iterable[int | None] = (),
    notes: str = "",
    dispatch_to: str = "",
    kind: ItemKind | None = None,
    confirmed: bool = False,
    ruling: MatterRuling | None = None,
    remove_ruling: bool = False,
    locked: LockedMinutes | None = None,
) -> Paragraph:
    """Save one §; ``clauses`` are its typed att-satser, with or without the word "att".

    ``keys`` says which stored att-sats each of them is. Generated att-satser are left alone, and so
    is the ruling unless one is given. It need not be complete: the locks check it.

    ``confirmed`` means that a person has read the decision and pressed save: it no longer counts as
    copied from the proposal, changed or not. The audit log gets one entry per person and editing
    session.

    Raises:
        EditConflict: when somebody else saved another text since ``version``.
        DomainError: ``minutes.heading_missing`` on ``heading``; ``decision.set_by_motion``;
            ``minutes.not_open``.
    """
    row, facts, stored = open_decision(session, meeting, paragraph_id, locked)
    if not heading.strip():
        raise DomainError("minutes.heading_missing", field="heading")
    values: dict[str, object] = {
        "heading": clean_heading(heading),
        "background": background.strip(),
        "notes": notes.strip(),
        "dispatch_to": dispatch_to.strip(),
        "kind": kind or row.kind,
    }
    decision, typed = decide(facts, stored), _split(clauses, keys)
    shown = [clause.key or 0 for clause in decision.typed]
    draft = stored.draft.with_typed(typed, shown=shown, additional=decision.replaces_all)
    texts = editing.pair_clauses((text for _, text in typed), (c.text for c in decision.typed))
    if ruling or remove_ruling:
        draft = with_ruling(draft, decision, ruling)
        texts.append(("", "Beslut", _format_ruling(ruling), _format_ruling(decision.ruling)))
    if draft != stored.draft:
        values["draft"] = draft.to_json()
    earlier = editing.save(session, row, values, version=version, labels=_LABELS, texts=texts)
    touched = row.from_proposal and (confirmed or draft != stored.draft)
    if touched:
        row.from_proposal = False
    store_decision(session, row, draft, facts=facts)
    if earlier or touched:
        _note_once(session, actor, row, earlier["replaced"] if earlier else [])
    return row


def _split(texts: Iterable[str], keys: Iterable[int | None]) -> list[tuple[int | None, str]]:
    """Split several att-satser that were pasted into one field; the first keeps its key."""
    return [
        (None if index else key, clause)
        for text, key in zip(texts, chain(keys, repeat(None)), strict=False)
        for index, clause in enumerate(split_att_clauses([text]))
    ]


def _format_ruling(ruling: MatterRuling | None) -> str:
    return "\n".join(f"att {text}" for text in (ruling.clauses if ruling else ()))


_LABELS = {
    "heading": "Rubrik",
    "background": "Bakgrund",
    "notes": "Anteckningar efter beslutet",
    "dispatch_to": "Expedieras till",
}


def _note_once(
    session: Session,
    actor: Actor | None,
    paragraph: Paragraph,
    replaced: Sequence[tuple[str, str]],
) -> None:
    """Write one audit entry per person and editing session, not per autosave (rule O4).

    The entry keeps the replaced text, so that nothing that somebody else wrote is lost.
    """
    own = ("minutes.saved", actor.user_id if actor else None)
    for latest in audit_log.list_entries(session, paragraph, limit=1):
        if (latest.action, latest.user_id) == own and clock.now() - latest.at < _SAME_SITTING:
            return
    sentence = f"skrev i paragrafen ”{paragraph.heading}”"
    note(session, actor, paragraph, "saved", sentence, replaced=replaced)


def add_paragraph(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    heading: str,
    kind: ItemKind = ItemKind.DECISION,
    after_id: int | None = None,
) -> Paragraph:
    """Add a § for something that came up at the meeting, after another one or last.

    It comes after every § that has its number already (rule NUM).

    Raises:
        DomainError: ``minutes.heading_missing`` on ``heading``; ``minutes.not_open``.
    """
    writable(session, meeting)
    if not heading.strip():
        raise DomainError("minutes.heading_missing", field="heading")
    rows = queries.paragraphs_of(session, meeting.id)
    ids = [row.id for row in rows]
    at = ids.index(after_id) + 1 if after_id in ids else len(rows)
    at = max(at, sum(row.number is not None for row in rows))
    made = Paragraph(
        meeting_id=meeting.id,
        position=at + 1,
        kind=kind,
        heading=clean_heading(heading),
        from_proposal=False,
    )
    session.add(made)
    session.flush()
    _write_order(session, [*ids[:at], made.id, *ids[at:]])
    note(session, actor, meeting, "paragraph_added", f"lade till paragrafen ”{made.heading}”")
    return made


def move_paragraph(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, step: int
) -> None:
    """Move a § ``step`` places (-1 up, 1 down), as far as it goes after those with numbers.

    Raises:
        DomainError: ``minutes.numbered`` once it has its number; ``minutes.breaks_attendance``.
    """
    writable(session, meeting)
    paragraph = open_paragraph(session, meeting, paragraph_id)
    rows = {row.id: row for row in queries.paragraphs_of(session, meeting.id)}
    if paragraph.number is not None:
        raise DomainError("minutes.numbered")
    numbered = [key for key, row in rows.items() if row.number is not None]
    free = [key for key, row in rows.items() if row.number is None]
    order = (*numbered, *moved(free, paragraph.id, step))
    if order == tuple(rows):
        return
    _check_spans(session, meeting, order)
    _write_order(session, order)
    note(session, actor, meeting, "paragraph_moved", f"flyttade ”{paragraph.heading}”")


def _write_order(session: Session, order: Sequence[int]) -> None:
    """Write the positions without bumping versions, so a move causes no edit conflict."""
    for position, paragraph_id in enumerate(order, start=1):
        session.execute(
            update(Paragraph)
            .where(Paragraph.id == paragraph_id, Paragraph.position != position)
            .values(position=position)
        )


def _check_spans(session: Session, meeting: Meeting, order: Sequence[int]) -> None:
    for change in writing.changes_of(session, meeting.id):
        last = change.to_paragraph_id
        if last is not None and order.index(last) < order.index(change.from_paragraph_id):
            raise DomainError("minutes.breaks_attendance")


def remove_paragraph(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int
) -> None:
    """Remove a § that has no number yet; its text is kept in the audit log (rules NUM, O4).

    Raises:
        DomainError: ``minutes.numbered``, ``minutes.used_in_attendance``, ``minutes.has_break``,
            ``minutes.used_in_deliberations``, or what somebody who needs the § refuses with.
    """
    writable(session, meeting)
    paragraph = open_paragraph(session, meeting, paragraph_id)
    if paragraph.number is not None:
        raise DomainError("minutes.numbered")
    changes = writing.changes_of(session, meeting.id)
    if any(paragraph.id in {c.from_paragraph_id, c.to_paragraph_id} for c in changes):
        raise DomainError("minutes.used_in_attendance")
    if any(one.paragraph_id == paragraph.id for one in writing.adjournments(session, meeting.id)):
        raise DomainError("minutes.has_break")
    if whole.happened_at(session, paragraph.id):
        raise DomainError("minutes.used_in_deliberations")
    paragraph_leaving(session, paragraph.id)
    audit_log.record(
        session,
        actor=actor,
        action="minutes.paragraph_removed",
        subject=meeting,
        sentence=f"tog bort paragrafen ”{paragraph.heading}”",
        clauses=list(paragraph.texts),
        draft=paragraph.draft,
        ruling=paragraph.ruling,
        kind=paragraph.kind,
        agenda_item_id=paragraph.agenda_item_id,
        case_id=paragraph.case_id,
        marked_up=paragraph.marked_up,
        notes_marked_up=paragraph.notes_marked_up,
        background_blocks=paragraph.background_blocks,
        notes_blocks=paragraph.notes_blocks,
        **{name: getattr(paragraph, name) for name in _LABELS},
    )
    case_id = paragraph.case_id
    session.delete(paragraph)
    session.flush()
    rows = queries.paragraphs_of(session, meeting.id)
    _write_order(session, [row.id for row in rows])
    agenda_services.update_case(session, actor=actor, case_id=case_id)


def put_back_paragraph(
    session: Session, actor: Actor, meeting: Meeting, entry: audit_log.AuditEntry
) -> None:
    """Recreate a removed § from its audit entry.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    kept = entry.details
    kind = ItemKind(kept.get("kind", ItemKind.DECISION))
    made = add_paragraph(session, actor=actor, meeting=meeting, heading=kept["heading"], kind=kind)
    for name in _LABELS:
        setattr(made, name, kept[name])
    write_clauses(made, kept["clauses"])
    made.marked_up = kept.get("marked_up", False)
    made.notes_marked_up = kept.get("notes_marked_up", False)
    made.background_blocks = kept.get("background_blocks")
    made.notes_blocks = kept.get("notes_blocks")
    made.case_id = kept.get("case_id")
    taken = {row.agenda_item_id for row in queries.paragraphs_of(session, meeting.id)}
    on_agenda = {item.id for item in writing.agenda(session, meeting.id)}
    if kept.get("agenda_item_id") in on_agenda - taken:
        made.agenda_item_id = kept["agenda_item_id"]
    made.draft = kept.get("draft")
    store_decision(session, made)


def name_additions(session: Session, *, actor: Actor | None, meeting: Meeting) -> Paragraph:
    """Rewrite the decision on the agenda so that it names every § added at the meeting.

    Raises:
        DomainError: ``minutes.no_agenda_paragraph``, ``minutes.no_additions``.
    """
    writable(session, meeting)
    facts = queries.minutes_whole(session, meeting.id)
    agenda = next((p for p in facts.paragraphs if p.standing is StandingPart.AGENDA), None)
    if agenda is None:
        raise DomainError("minutes.no_agenda_paragraph")
    added = additions(facts.paragraphs)
    if not added:
        raise DomainError("minutes.no_additions")
    clause = agenda_clause(added, facts.paragraphs)
    row = open_paragraph(session, meeting, agenda.id)
    typed = list_typed(session, row)
    kept = [text for text in typed if not text.startswith(APPROVE_AGENDA)]
    rewrite_typed(session, row, [clause, *kept])
    row.from_proposal = False
    _note_once(session, actor, row, [("Att-sats", text) for text in typed if text not in kept])
    return row


def keep_unsaved(session: Session, *, actor: Actor, paragraph_id: int, text: str) -> None:
    """Store text that a user could not save in a §, replacing their earlier one."""
    if not text.strip():
        return
    forget_unsaved(session, actor=actor, paragraph_id=paragraph_id)
    session.add(
        UnsavedText(
            paragraph_id=paragraph_id,
            user_id=actor.user_id,
            written_by=actor.name,
            written_at=clock.now(),
            text=text.strip(),
        )
    )
    session.flush()


def forget_unsaved(session: Session, *, actor: Actor, paragraph_id: int) -> None:
    """Delete the user's unsaved text for a §, once they have saved it."""
    own = (UnsavedText.paragraph_id == paragraph_id, UnsavedText.user_id == actor.user_id)
    session.execute(delete(UnsavedText).where(*own))


def dismiss(session: Session, *, actor: Actor, meeting: Meeting, unsaved_id: int) -> None:
    """Discard an unsaved text and log it; does nothing if it is already gone."""
    for one in queries.unsaved(session, meeting.id):
        if one.id == unsaved_id:
            session.delete(one)
            sentence = f"tog bort osparad text av {one.written_by}"
            note(
                session,
                actor,
                session.get_one(Paragraph, one.paragraph_id),
                "unsaved_dismissed",
                sentence,
                text=one.text,
            )


def follow(session: Session, meeting_id: int, anew: Callable[[str], str]) -> None:
    """Update the default att-sats on the previous minutes with ``update_clause``."""
    for paragraph in queries.paragraphs_of(session, meeting_id):
        if paragraph.standing is not StandingPart.PREVIOUS_MINUTES:
            continue
        if any(anew(text) != text for text in paragraph.texts):
            rewrite_typed(session, paragraph, [*map(anew, list_typed(session, paragraph))])
