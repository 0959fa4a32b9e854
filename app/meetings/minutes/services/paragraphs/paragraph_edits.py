"""Writing the minutes: one § at a time, by several people, without losing any text."""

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
from app.kernel.database import audit_log, edit_conflicts, secrecy
from app.kernel.text.clauses import format_clause
from app.kernel.text.cleaning import split_att_clauses
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart, move_in_order, strip_heading_number
from app.meetings.minutes import queries
from app.meetings.minutes.domain.attendance.presence import has_recusal
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.ruling_entry import with_ruling
from app.meetings.minutes.domain.standing_item_text import APPROVE_AGENDA, agenda_clause, list_added_paragraphs
from app.meetings.minutes.models import Paragraph, QuotedParagraph, UnsavedText
from app.meetings.minutes.queries import draft_rows, minutes_facts
from app.meetings.minutes.services.access import (
    get_editable_paragraph,
    paragraph_leaving,
    record_audit,
    require_frozen_unchanged,
    require_writable,
)
from app.meetings.minutes.services.attendance.arrivals import follow_order
from app.meetings.minutes.services.decision import decision_clauses
from app.meetings.minutes.services.decision.decision_clauses import LockedMinutes
from app.meetings.minutes.services.decision.rulings import drop_worded_clauses

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_EDITING_SESSION_LENGTH = timedelta(minutes=15)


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
    presented_by: str | None = None,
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
    row, facts, stored = decision_clauses.lock_decision_for_edit(session, meeting, paragraph_id, locked)
    if not heading.strip():
        raise DomainError("minutes.heading_missing", field="heading")
    values: dict[str, object] = {
        "heading": strip_heading_number(heading),
        "background": background.strip(),
        "notes": notes.strip(),
        "dispatch_to": dispatch_to.strip(),
        "presented_by": row.presented_by if presented_by is None else presented_by.strip(),
        "kind": kind or row.kind,
    }
    decision, typed_clauses = compute_decision(facts, stored), _split_pasted_clauses(clauses, keys)
    shown_keys = [clause.key or 0 for clause in decision.typed]
    draft = stored.draft.with_typed(typed_clauses, shown_keys=shown_keys, additional=decision.replaces_all)
    texts = edit_conflicts.pair_clauses((text for _, text in typed_clauses), (c.text for c in decision.typed))
    if ruling or remove_ruling:
        draft = drop_worded_clauses(session, facts, stored, with_ruling(draft, decision, ruling))
        texts.append(("", "Beslut", _format_ruling(ruling), _format_ruling(decision.ruling)))
    if draft != stored.draft:
        values["draft"] = draft.to_json()
    saved_changes = edit_conflicts.save(session, row, values, version=version, labels=_LABELS, texts=texts)
    touched = row.from_proposal and (confirmed or draft != stored.draft)
    if touched:
        row.from_proposal = False
    decision_clauses.store_decision(session, row, draft, facts=facts)
    if saved_changes or touched:
        _audit_save_once(session, actor, row, saved_changes["replaced"] if saved_changes else [])
    return row


def _split_pasted_clauses(texts: Iterable[str], keys: Iterable[int | None]) -> list[tuple[int | None, str]]:
    """Split several att-satser that were pasted into one field; the first keeps its key."""
    return [
        (None if index else key, clause)
        for text, key in zip(texts, chain(keys, repeat(None)), strict=False)
        for index, clause in enumerate(split_att_clauses([text]))
    ]


def _format_ruling(ruling: MatterRuling | None) -> str:
    return "\n".join(format_clause(text) for text in (ruling.clauses if ruling else ()))


_LABELS = {
    "heading": "Rubrik",
    "background": "Bakgrund",
    "notes": "Anteckningar efter beslutet",
    "dispatch_to": "Expedieras till",
    "presented_by": "Föredragande",
}


def _audit_save_once(
    session: Session, actor: Actor | None, paragraph: Paragraph, replaced: Sequence[tuple[str, str]]
) -> None:
    """Write one audit entry per person and editing session, not per autosave (rule O4).

    The entry keeps the replaced text, so that nothing that somebody else wrote is lost.
    """
    own_save = ("minutes.saved", actor.user_id if actor else None)
    for latest in audit_log.list_entries(session, paragraph, limit=1):
        if (latest.action, latest.user_id) == own_save and clock.now() - latest.at < _EDITING_SESSION_LENGTH:
            return
    sentence = f"skrev i paragrafen ”{paragraph.heading}”"
    record_audit(session, actor, paragraph, "saved", sentence, replaced=replaced)


def add_paragraph(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    heading: str,
    kind: ItemKind = ItemKind.DECISION,
    after_id: int | None = None,
    divided_id: int = 0,
) -> Paragraph:
    """Add a § for something that came up at the meeting, after another one or last, but before the close.

    It comes after every § that has its number already (rule NUM). ``divided_id`` is the § that a sub-item leaves.

    Raises:
        DomainError: ``minutes.heading_missing`` on ``heading``; ``minutes.not_open``.
    """
    require_writable(session, meeting)
    if not heading.strip():
        raise DomainError("minutes.heading_missing", field="heading")
    rows = queries.list_paragraphs(session, meeting.id)
    ids = [row.id for row in rows]
    index = ids.index(after_id) + 1 if after_id in ids else len(rows)
    if rows and rows[-1].is_close:
        index = min(index, len(rows) - 1)
    index = max(index, sum(row.number is not None for row in rows))
    before = queries.load_minutes(session, meeting.id)
    paragraph = Paragraph(
        meeting_id=meeting.id, position=index + 1, kind=kind, heading=strip_heading_number(heading), from_proposal=False
    )
    paragraph.is_lettered = bool(divided_id)
    if paragraph.is_close:
        paragraph.standing = StandingPart.CLOSING
        paragraph.kind = ItemKind.INFORMATION
        index = len(rows)
        paragraph.position = index + 1
    session.add(paragraph)
    session.flush()
    order = [*ids[:index], paragraph.id, *ids[index:]]
    follow_order(session, meeting, before, order, divided_id)
    _write_order(session, order)
    record_audit(session, actor, meeting, "paragraph_added", f"lade till paragrafen ”{paragraph.heading}”")
    return paragraph


def move_paragraph(session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, step: int) -> None:
    """Move a § ``step`` places (-1 up, 1 down), as far as it goes after those with numbers.

    Raises:
        DomainError: ``minutes.numbered`` once it has its number; ``minutes.breaks_attendance``.
    """
    require_writable(session, meeting)
    paragraph = get_editable_paragraph(session, meeting, paragraph_id)
    rows = {row.id: row for row in queries.list_paragraphs(session, meeting.id)}
    if paragraph.number is not None:
        raise DomainError("minutes.numbered")
    numbered_ids = [row_id for row_id, row in rows.items() if row.number is not None]
    movable_ids = [row_id for row_id, row in rows.items() if row.number is None]
    moved_ids = move_in_order(movable_ids, paragraph.id, step)
    order = (*numbered_ids, *sorted(moved_ids, key=lambda n: rows[n].is_close))
    if order == tuple(rows):
        return
    before = queries.load_minutes(session, meeting.id)
    follow_order(session, meeting, before, order, paragraph.id)
    following = before.beside(before.by_id(paragraph.id), 1)
    for adjournment in draft_rows.list_adjournments(session, meeting.id):
        if adjournment.resumes_on and adjournment.paragraph_id == paragraph.id and following:
            adjournment.paragraph_id = following.id  # it begins a new day, which the other §§ must not enter or leave
    _write_order(session, order)
    require_frozen_unchanged(session, meeting)
    record_audit(session, actor, meeting, "paragraph_moved", f"flyttade ”{paragraph.heading}”")


def _write_order(session: Session, order: Sequence[int]) -> None:
    """Write the positions without bumping versions, so a move causes no edit conflict."""
    for position, paragraph_id in enumerate(order, start=1):
        session.execute(
            update(Paragraph)
            .where(Paragraph.id == paragraph_id, Paragraph.position != position)
            .values(position=position)
        )


def remove_paragraph(session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int) -> None:
    """Remove a § that has no number yet; its text is kept in the audit log (rules NUM, O4).

    Raises:
        DomainError: ``minutes.numbered``, ``minutes.used_in_attendance``, ``minutes.has_break``,
            ``minutes.used_in_deliberations``, ``minutes.has_files``, ``minutes.secret_is_quoted``, or what
            somebody who needs the § refuses with.
    """
    require_writable(session, meeting)
    paragraph = get_editable_paragraph(session, meeting, paragraph_id)
    if paragraph.number is not None:
        raise DomainError("minutes.numbered")
    changes = draft_rows.list_attendance_changes(session, meeting.id)
    facts = queries.load_minutes(session, meeting.id)
    is_recused = any(has_recusal(person, facts.by_id(paragraph.id).place) for person in facts.attendees)
    if is_recused or any(paragraph.id in {c.from_paragraph_id, c.to_paragraph_id} for c in changes):
        raise DomainError("minutes.used_in_attendance")
    if any(
        adjournment.paragraph_id == paragraph.id for adjournment in draft_rows.list_adjournments(session, meeting.id)
    ):
        raise DomainError("minutes.has_break")
    if minutes_facts.has_any_act(session, paragraph.id):
        raise DomainError("minutes.used_in_deliberations")
    if draft_rows.list_added_files(session, paragraph.id):
        raise DomainError("minutes.has_files")
    if _is_secret_and_quoted(session, paragraph):
        raise DomainError("minutes.secret_is_quoted")
    paragraph_leaving(session, paragraph.id)
    log_removed_paragraph(session, actor, meeting, paragraph)
    case_id = paragraph.case_id
    session.delete(paragraph)
    session.flush()
    rows = queries.list_paragraphs(session, meeting.id)
    _write_order(session, [row.id for row in rows])
    require_frozen_unchanged(session, meeting)  # a sub-item returns to the § that it shared, with its annexes
    agenda_services.notify_case_of_agenda_change(session, actor=actor, case_id=case_id)


def log_removed_paragraph(
    session: Session, actor: Actor | None, meeting: Meeting, paragraph: Paragraph, beside: Sequence[str] = ()
) -> None:
    """Keep a §'s text where it can be read and restored. ``beside`` are its motions and the like, only to be read."""
    earlier_ids = [row.id for row in queries.list_paragraphs(session, meeting.id) if row.position < paragraph.position]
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
        behind_closed_doors=paragraph.behind_closed_doors,
        is_lettered=paragraph.is_lettered,
        marked_up=paragraph.marked_up,
        notes_marked_up=paragraph.notes_marked_up,
        background_blocks=paragraph.background_blocks,
        notes_blocks=paragraph.notes_blocks,
        beside="\n".join(beside),
        earlier_ids=earlier_ids,
        **{name: getattr(paragraph, name) for name in _LABELS},
    )


def _is_secret_and_quoted(session: Session, paragraph: Paragraph) -> bool:
    """Return whether the decision on the agenda would keep a secret heading, without its ground (rule O3)."""
    if not secrecy.list_grounds(session, paragraph):
        return False
    other_ids = secrecy.trace(session, paragraph)[Paragraph.__tablename__] - {paragraph.id}
    return any(session.get_one(Paragraph, other_id).standing is StandingPart.AGENDA for other_id in other_ids)


def restore_paragraph(session: Session, actor: Actor, meeting: Meeting, entry: audit_log.AuditEntry) -> None:
    """Recreate a removed § from its audit entry, after the nearest § that stood before it and is still there.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    details = entry.details
    kind = ItemKind(details.get("kind", ItemKind.DECISION))
    earlier_ids = details.get("earlier_ids", ())  # earlier releases stored none, and the § then goes last
    before = [row.id for row in queries.list_paragraphs(session, meeting.id) if row.id in earlier_ids]
    values = {"heading": details["heading"], "kind": kind, "after_id": before[-1] if before else None}
    paragraph = add_paragraph(session, actor=actor, meeting=meeting, **values)
    for name in _LABELS:
        setattr(paragraph, name, details.get(name, ""))
    decision_clauses.write_clauses(paragraph, details["clauses"])
    paragraph.marked_up = details.get("marked_up", False)
    paragraph.notes_marked_up = details.get("notes_marked_up", False)
    paragraph.background_blocks = details.get("background_blocks")
    paragraph.notes_blocks = details.get("notes_blocks")
    paragraph.is_lettered = details.get("is_lettered", False)
    paragraph.case_id = details.get("case_id")
    paragraph.behind_closed_doors = details.get("behind_closed_doors", False)
    used_item_ids = {row.agenda_item_id for row in queries.list_paragraphs(session, meeting.id)}
    agenda_item_ids = {item.id for item in draft_rows.list_agenda_items(session, meeting.id)}
    if details.get("agenda_item_id") in agenda_item_ids - used_item_ids:
        paragraph.agenda_item_id = details["agenda_item_id"]
    paragraph.draft = details.get("draft")
    decision_clauses.store_decision(session, paragraph)


def write_additions_to_agenda_decision(session: Session, *, actor: Actor | None, meeting: Meeting) -> Paragraph:
    """Rewrite the decision on the agenda so that it names every § added at the meeting.

    Raises:
        DomainError: ``minutes.no_agenda_paragraph``, ``minutes.no_additions``.
    """
    require_writable(session, meeting)
    facts = queries.load_minutes(session, meeting.id)
    agenda_paragraph = next((p for p in facts.paragraphs if p.standing is StandingPart.AGENDA), None)
    if agenda_paragraph is None:
        raise DomainError("minutes.no_agenda_paragraph")
    added = list_added_paragraphs(facts.paragraphs)
    if not added:
        raise DomainError("minutes.no_additions")
    secret = secrecy.map_grounds(session, Paragraph)
    clause = agenda_clause(added, facts.paragraphs, secret)
    row = get_editable_paragraph(session, meeting, agenda_paragraph.id)
    typed_clauses = decision_clauses.list_typed_clauses(session, row)
    other_clauses = [text for text in typed_clauses if not text.startswith(APPROVE_AGENDA)]
    if not any("”" in text for text in other_clauses):  # a reworded att-sats stays, with the headings that it quotes
        session.execute(delete(QuotedParagraph).where(QuotedParagraph.quoted_in_id == row.id))
    for addition in added:
        if addition.id not in secret:
            session.merge(QuotedParagraph(paragraph_id=addition.id, quoted_in_id=row.id))
    decision_clauses.replace_typed_clauses(session, row, [clause, *other_clauses])
    row.from_proposal = False
    _audit_save_once(session, actor, row, [("Att-sats", text) for text in typed_clauses if text not in other_clauses])
    return row


def store_unsaved_text(session: Session, *, actor: Actor, paragraph_id: int, text: str) -> None:
    """Store text that a user could not save in a §, replacing their earlier one."""
    if not text.strip():
        return
    delete_own_unsaved_text(session, actor=actor, paragraph_id=paragraph_id)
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


def delete_own_unsaved_text(session: Session, *, actor: Actor, paragraph_id: int) -> None:
    """Delete the user's unsaved text for a §, once they have saved it."""
    conditions = (UnsavedText.paragraph_id == paragraph_id, UnsavedText.user_id == actor.user_id)
    session.execute(delete(UnsavedText).where(*conditions))


def dismiss_unsaved_text(session: Session, *, actor: Actor, meeting: Meeting, unsaved_id: int) -> None:
    """Discard an unsaved text and log it; does nothing if it is already gone."""
    for unsaved_text in queries.list_unsaved_texts(session, meeting.id):
        if unsaved_text.id == unsaved_id:
            session.delete(unsaved_text)
            sentence = f"tog bort osparad text av {unsaved_text.written_by}"
            record_audit(session, actor, unsaved_text.paragraph, "unsaved_dismissed", sentence, text=unsaved_text.text)


def on_previous_meeting_changed(session: Session, meeting_id: int, update_clause: Callable[[str], str]) -> None:
    """Update the default att-sats on the previous minutes with ``update_clause``."""
    for paragraph in queries.list_paragraphs(session, meeting_id):
        if paragraph.standing is not StandingPart.PREVIOUS_MINUTES:
            continue
        if any(update_clause(text) != text for text in paragraph.texts):
            decision_clauses.replace_typed_clauses(
                session, paragraph, [*map(update_clause, decision_clauses.list_typed_clauses(session, paragraph))]
            )
