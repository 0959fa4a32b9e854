"""Writing the agenda: items with proposals, in order; nobody's text is lost (rule O4)."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import asdict
from datetime import date
from functools import partial
from typing import Any, TypedDict, Unpack

from sqlalchemy import delete, update
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.rulings import MatterRuling, MatterStage, ruling_to_json
from app.association.register.services import hooks as register_hooks
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, db, edit_conflicts
from app.kernel.text.cleaning import split_att_clauses
from app.kernel.text.swedish import format_day
from app.meetings.agenda import models, queries
from app.meetings.agenda.domain.annexes.annex_mentions import Wording
from app.meetings.agenda.domain.annexes.annex_references import CitingText, Numbering
from app.meetings.agenda.domain.items import agenda
from app.meetings.agenda.domain.items.agenda import StandingItem
from app.meetings.agenda.domain.meeting import states
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingFacts, MeetingState
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.queries.meeting.meetings import list_meetings_of_body
from app.meetings.agenda.services.annexes import annex_references
from app.meetings.agenda.services.items import secrecy_marks
from app.meetings.legacy_minutes import queries as legacy_minutes

previous_changed: Hook[[Session, int, Callable[[str], str]], None] = Hook()


_MINUTES_OPEN_STATES = frozenset({MeetingState.IN_SESSION, MeetingState.MINUTES_DRAFTING})


@contextmanager
def syncing_previous_minutes(session: Session, *, actor: Actor | None, body_id: int) -> Iterator[None]:
    """Wrap changes to a body's meetings, then update their items on the previous minutes."""
    old_names = {meeting.id: name for meeting, name in map_previous_meeting_names(session, body_id).items()}
    yield
    session.flush()
    new_names = map_previous_meeting_names(session, body_id)
    meeting_names = frozenset(filter(None, new_names.values()))
    for meeting, new_name in new_names.items():
        old_name = old_names.get(meeting.id, new_name)
        update_clause = partial(
            agenda.update_previous_minutes_clause,
            old_previous=old_name,
            new_previous=new_name,
            meeting_names=meeting_names,
        )
        if meeting.state in _MINUTES_OPEN_STATES:
            previous_changed(session, meeting.id, update_clause)
        if meeting.state in states.AGENDA_OPEN:
            if new_name and not old_name and meeting.body.kind is not BodyKind.BOARD:
                _add_previous_minutes_item(session, actor, meeting, new_name)
            _update_previous_minutes_items(session, actor, meeting, update_clause)


def map_previous_meeting_names(session: Session, body_id: int) -> dict[models.Meeting, str]:
    """Return the body's meetings in order, each with the name of the one before, also an imported one."""
    meetings = list_meetings_of_body(session, body_id)
    names = agenda.format_meeting_dates([(meeting.held_on, meeting.starts_at) for meeting in meetings])
    imported_days = set(legacy_minutes.list_days(session, body_id))
    previous_names = {}
    for index, meeting in enumerate(meetings):
        # A meeting that is still going on has no minutes to file.
        ended = [(meetings[n].held_on, names[n]) for n in range(index) if not meetings[n].hours.overlaps(meeting.hours)]
        last_day, name = ended[-1] if ended else (date.min, "")
        imported_since = [day for day in imported_days if last_day < day < meeting.held_on]
        previous_names[meeting] = f"den {format_day(max(imported_since))}" if imported_since else name
    return previous_names


def _update_previous_minutes_items(
    session: Session, actor: Actor | None, meeting: models.Meeting, update_clause: Callable[[str], str]
) -> None:
    """Update outdated att-satser in the item on the previous minutes, and log it."""
    for item in item_queries.list_item_entities(session, meeting.id):
        outdated_clauses = [clause for clause in item.clauses if update_clause(clause.text) != clause.text]
        if item.standing is not agenda.StandingPart.PREVIOUS_MINUTES or not outdated_clauses:
            continue
        for clause in outdated_clauses:
            clause.text = update_clause(clause.text)
        flag_modified(item, "heading")  # bump the version, in case somebody has the item open
        reason = "eftersom ett annat sammanträde nu är det föregående"
        _audit_item(session, actor, item, "edited", f"ändrade ärendet ”{item.heading}”, {reason}")
    session.flush()


def _add_previous_minutes_item(
    session: Session, actor: Actor | None, meeting: models.Meeting, previous_name: str
) -> None:
    """Add the item on the previous minutes to what was a committee's first meeting."""
    items = item_queries.list_item_entities(session, meeting.id)
    charter = settings_queries.get_charter(session)
    standing_items = agenda.build_standing_items(charter.fixed_items, previous_name)
    previous_minutes = agenda.StandingPart.PREVIOUS_MINUTES
    standing_parts = [standing_item.standing for standing_item in standing_items]
    if previous_minutes not in standing_parts or any(item.standing is previous_minutes for item in items):
        return
    standing_index = standing_parts.index(previous_minutes)
    earlier_headings = {standing_item.heading for standing_item in standing_items[:standing_index]}
    insert_after = max((n for n, item in enumerate(items, start=1) if item.heading in earlier_headings), default=0)
    for position, item in enumerate(items, start=1):
        item.position = position if position <= insert_after else position + 1
    new_item = build_standing_item_entity(meeting, insert_after + 1, standing_items[standing_index])
    session.add(new_item)
    sentence = f"lade till ärendet ”{new_item.heading}”, eftersom ett sammanträde nu kommer före"
    _audit_item(session, actor, new_item, "added", sentence)


def build_standing_item_entity(
    meeting: models.Meeting, position: int, standing_item: StandingItem
) -> models.AgendaItem:
    """Build the AgendaItem for a standing item, with its default proposal."""
    return models.AgendaItem(
        meeting_id=meeting.id,
        position=position,
        kind=standing_item.kind,
        standing=standing_item.standing,
        heading=standing_item.heading,
        clauses=_build_clauses(standing_item.clauses),
    )


@contextmanager
def changing_annexes(session: Session, meeting: models.Meeting, *, added: models.Annex | None = None) -> Iterator[None]:
    """Wrap a change to the annexes or to the agenda's order; then number them, and let the texts follow."""
    before = _map_numberings(item_queries.list_annex_entities(session, meeting.id))
    yield
    session.flush()
    annexes = item_queries.list_annex_entities(session, meeting.id)
    if meeting.state in states.UNSENT:  # a number that has been sent is kept
        _number_in_order(session, annexes)
    after = _map_numberings(annexes)
    for changed_id in sorted({*before, *after}):
        old_numbering = before.get(changed_id, {})
        if old_numbering != after.get(changed_id) and (item := session.get(models.AgendaItem, changed_id)):
            added_id = added.id if added and added.agenda_item_id == item.id else None
            annex_references.follow_annexes(session, item, item.read_text(old_numbering), added_id=added_id)


def _map_numberings(annexes: Iterable[models.Annex]) -> dict[int, dict[int, int]]:
    numberings: dict[int, dict[int, int]] = {}
    for annex in annexes:
        if annex.agenda_item_id is not None:
            numberings.setdefault(annex.agenda_item_id, {})[annex.id] = annex.number
    return numberings


def _number_in_order(session: Session, annexes: Sequence[models.Annex]) -> None:
    misnumbered = [(annex, number) for number, annex in enumerate(annexes, start=1) if annex.number != number]
    for sign in (-1, 1):  # go through negative numbers, since the numbers are unique
        for annex, number in misnumbered:
            annex.number = sign * number
        session.flush()


def next_annex_number(session: Session, meeting: models.Meeting) -> int:
    """Lock the meeting and return its next annex number, never one that was sent."""
    queries.lock_meeting(session, meeting.id)
    current_numbers = [annex.number for annex in item_queries.list_annex_entities(session, meeting.id)]
    last_summons = queries.find_last_summons_with_document(session, meeting.id)
    items = last_summons.data.get("arenden", ()) if last_summons else ()
    sent_numbers = [int(annex["nr"]) for item in items for annex in item["bilagor"]]
    return max([0, *current_numbers, *sent_numbers]) + 1


case_returned: Hook[[Session, Actor | None, int], None] = Hook()
"""Called with a case whose item is back on an agenda, so that it can follow what has changed meanwhile."""


def notify_case_of_agenda_change(session: Session, *, actor: Actor | None, case_id: int | None) -> None:
    """Update a case's matter after the case has been added to or removed from an agenda."""
    session.flush()
    if case_id is not None:
        register_hooks.treatment_changed(session, actor, case_id)


def can_restore_ruling_item(session: Session, case_id: int | None) -> bool:
    """Return whether an item with a proposed ruling can be restored: no other agenda has it."""
    matter = register_hooks.find_matter(session, case_id)
    return matter is None or matter.stage is MatterStage.WAITING


def requeue_matters(session: Session, matters: Iterable[models.WaitingMatter]) -> None:
    """Requeue matters whose item was removed or whose meeting was cancelled."""
    for matter in matters:
        matter.agenda_item_id = None
    session.flush()


_transition = audit_log.Transitioner(states.MEETING_MACHINE)
_record_audit = audit_log.Recorder("agenda")
_audit_item = audit_log.Recorder("agenda_item")
MAX_PLANNED_MINUTES = 24 * 60  # minutes
_FIELDS = ("heading", "kind", "background", "presenter", "case_id", "subordinate")
_LABELS = {"heading": "Rubrik", "background": "Bakgrund", "presenter": "Föredragande"}


class ItemValues(TypedDict, total=False):
    """An item's editable fields, besides its proposal."""

    heading: str
    kind: agenda.ItemKind
    background: str
    presenter: str
    case_id: int | None
    subordinate: bool
    details: agenda.ItemDetails


def add_standing_items(session: Session, meeting: models.Meeting) -> None:
    """Give a new meeting the standing items of the rules of procedure, with their proposals.

    A committee's first meeting gets no item on the previous minutes. The board always does, since
    it met before it had Klubba.
    """
    charter = settings_queries.get_charter(session)
    previous_name = map_previous_meeting_names(session, meeting.body_id)[meeting]
    fixed_items = agenda.build_standing_items(charter.fixed_items, previous_name)
    if not previous_name and meeting.body.kind is not BodyKind.BOARD:
        fixed_items = tuple(item for item in fixed_items if item.standing is not agenda.StandingPart.PREVIOUS_MINUTES)
    for position, standing_item in enumerate(fixed_items, start=1):
        session.add(build_standing_item_entity(meeting, position, standing_item))
    session.flush()


def add_item(
    session: Session,
    *,
    actor: Actor | None,
    meeting: models.Meeting,
    clauses: Iterable[str] = (),
    standing: agenda.StandingPart = agenda.StandingPart.NONE,
    added_late: bool = False,
    once: str = "",
    former_id: int | None = None,
    index: int | None = None,
    shown_annexes: Numbering | None = None,
    ruling: MatterRuling | None = None,
    **values: Unpack[ItemValues],
) -> models.AgendaItem:
    """Add an item ahead of the fixed ones at the end; a subordinate one goes just before the close ("13 a").

    ``once`` identifies the submitted form, so that a double submit can be detected. A restored item
    passes its ``former_id``, by which a summons knows it. ``clauses`` follow those of the
    ``ruling``. ``shown_annexes`` is as in ``edit_item``.

    Raises:
        DomainError: ``agenda.no_heading`` on ``heading``; what is wrong with the details;
            ``meeting.agenda_closed`` once the meeting has begun, unless ``added_late``.
    """
    columns = _validate_item_values({"heading": "", "kind": agenda.ItemKind.DECISION, "background": "", **values})
    if added_late:
        begin_agenda(session, actor=actor, meeting=meeting)
    else:
        ensure_agenda_open(session, actor, meeting)
    item = models.AgendaItem(meeting_id=meeting.id, position=0, standing=standing, added_late=added_late, **columns)
    if former_id is not None and session.get(models.AgendaItem, former_id) is None:
        item.id = former_id
    item.ruling = ruling_to_json(ruling)
    item.clauses = _build_clauses((*item.ruling_texts, *split_att_clauses(clauses)))
    if item.is_close:
        item.standing = agenda.StandingPart.CLOSING
        item.kind = agenda.ItemKind.INFORMATION
    item.annex_references = CitingText(Wording(""), ()).edit(item.wording, shown_annexes, {}).to_json()
    _insert_item(session, meeting, item, index)
    origin = {"item": item.id, "form": once} if once else {}
    _record_audit(session, actor, meeting, "item_added", f"lade till ärendet ”{item.heading}”", **origin)
    return item


def _validate_item_values(values: Mapping[str, Any]) -> dict[str, Any]:
    """Validate an item's input and return it as cleaned column values; raises DomainError."""
    columns = dict(values)
    if not columns["heading"].strip():
        raise DomainError("agenda.no_heading", field="heading")
    details = columns.pop("details", agenda.ItemDetails())
    if details.planned_minutes is not None and not 0 < details.planned_minutes <= MAX_PLANNED_MINUTES:
        raise DomainError("agenda.minutes", field="planned_minutes")
    if details.election_count is not None and details.election_count < 1:
        raise DomainError("agenda.election_count", field="election_count")
    if "details" in values:
        columns |= asdict(details)
    for name, value in columns.items():
        if type(value) is str:  # and not a kind
            columns[name] = value.strip()
    return columns | {"heading": agenda.strip_heading_number(columns["heading"])}


def get_item_details(item: models.AgendaItem) -> agenda.ItemDetails:
    """Return an item's planned minutes, election fields and secrecy as ``ItemDetails``."""
    return db.from_row(agenda.ItemDetails, item)


def _build_clauses(texts: Iterable[str]) -> list[models.ProposalClause]:
    return [models.ProposalClause(position=position, text=text) for position, text in enumerate(texts, start=1)]


def find_new_position(session: Session, items: Sequence[agenda.PlacedItem], *, subordinate: bool) -> int:
    """Return the index that a new item gets among these items."""
    charter = settings_queries.get_charter(session)
    closing = [line.strip() for line in charter.closing_items.splitlines()]
    return agenda.index_for_new_item(items, closing, last=subordinate)


def _insert_item(session: Session, meeting: models.Meeting, item: models.AgendaItem, index: int | None) -> None:
    """Insert an item, by default before the fixed items at the end, and renumber items and annexes."""
    existing_items = list(item_queries.list_item_entities(session, meeting.id))
    if index is None:
        index = find_new_position(session, existing_items, subordinate=bool(item.subordinate))
    session.add(item)
    session.flush()
    _write_order(session, meeting, _order_close_last([*existing_items[:index], item, *existing_items[index:]]))


def _order_close_last(items: Iterable[models.AgendaItem]) -> list[int]:
    return [item.id for item in sorted(items, key=lambda item: item.is_close)]


def ensure_agenda_open(session: Session, actor: Actor | None, meeting: models.Meeting) -> None:
    """Refuse once the meeting has begun; move a planned meeting to drafting."""
    if meeting.state not in states.AGENDA_OPEN:
        raise DomainError("meeting.agenda_closed")
    begin_agenda(session, actor=actor, meeting=meeting)


def begin_agenda(session: Session, *, actor: Actor | None, meeting: models.Meeting) -> None:
    """Move a planned meeting to the drafting state; does nothing in other states."""
    if meeting.state is MeetingState.PLANNED:
        event, sentence = MeetingEvent.BEGIN_AGENDA, "började skriva dagordningen"
        transition_meeting(session, actor=actor, meeting=meeting, event=event, sentence=sentence)


def transition_meeting(
    session: Session,
    *,
    actor: Actor | None,
    meeting: models.Meeting,
    event: MeetingEvent,
    sentence: str,
    facts: MeetingFacts | None = None,
    **details: Any,
) -> None:
    """Apply a state machine event to the meeting and log it; other packages use it too.

    Raises:
        DomainError: when the event is not allowed in the present state.
    """
    if meeting.needs_notes and event not in {MeetingEvent.BEGIN_AGENDA, MeetingEvent.CANCEL}:
        raise DomainError("meeting.needs_notes")
    _transition(session, actor, meeting, event, sentence, facts or MeetingFacts(), **details)


def edit_item(
    session: Session,
    *,
    actor: Actor | None,
    meeting: models.Meeting,
    item_id: int,
    version: int,
    clauses: Iterable[str] | None = None,
    autosaved: bool = False,
    shown_annexes: Numbering | None = None,
    ruling: MatterRuling | None = None,
    **values: Unpack[ItemValues],
) -> models.AgendaItem:
    """Save the given fields of an item; the earlier wording is kept in the audit log.

    ``clauses`` are the free att-satser. Those of a proposed ruling change only with the ``ruling``.
    ``shown_annexes`` has the annexes' numbers on the page where the text was typed, if it was.

    Raises:
        NotFound: when the item is not on this meeting's agenda.
        DomainError: ``agenda.no_heading``, ``agenda.has_ruling``, ``meeting.agenda_closed``; what
            is wrong with the details.
        EditConflict: with both texts, when somebody else saved other ones since ``version``.
    """
    item = item_queries.get_item(session, meeting_id=meeting.id, item_id=item_id)
    columns = _validate_item_values({**{name: getattr(item, name) for name in _FIELDS}, **values})
    ensure_agenda_open(session, actor, meeting)
    old_values = {name: getattr(item, name) for name in columns}
    old_clauses = tuple(clause.text for clause in item.clauses)
    if item.ruling and columns["case_id"] != item.case_id:
        raise DomainError("agenda.has_ruling", field="case_id")
    if item.ruling and columns["kind"] is not agenda.ItemKind.DECISION:
        raise DomainError("agenda.has_ruling", field="kind")
    free_clauses = item.free_texts if clauses is None else split_att_clauses(clauses)
    ruled = ruling.clauses if ruling else item.ruling_texts
    if ruling:
        columns["ruling"] = ruling.to_json()
    wording = Wording(columns["background"], tuple(free_clauses), (columns["heading"], *ruled))
    is_parting = columns["subordinate"] != item.subordinate
    keeping = secrecy_marks.keeping_sub_items_secret(session, meeting.id) if is_parting else nullcontext()
    with keeping, annex_references.editing_text(session, item, wording, shown_annexes) as text:
        columns["background"] = text.wording.background
        texts = edit_conflicts.pair_clauses(text.wording.clauses, item.free_texts)
        saved = edit_conflicts.save(session, item, columns, version=version, labels=_LABELS, texts=texts)
    if not saved:
        return item
    item.annex_references = text.to_json()
    if old_values.get("secrecy") and not item.secrecy:
        secrecy_marks.forget_original(session, item)
    proposal = (*ruled, *text.wording.clauses)
    if old_clauses != proposal:
        write_proposal_clauses(session, item, proposal)
    audit_details = {
        "before": {name: None if value is None else str(value) for name, value in old_values.items()},
        "clauses": list(old_clauses),
        "replaced": saved["replaced"],
    }
    action = "autosaved" if autosaved else "edited"
    _audit_item(session, actor, item, action, f"ändrade ärendet ”{item.heading}”", **audit_details)
    if old_values["case_id"] != item.case_id:
        notify_case_of_agenda_change(session, actor=actor, case_id=old_values["case_id"])
    return item


def update_item(session: Session, actor: Actor | None, item: models.AgendaItem, **changes: Any) -> models.AgendaItem:
    """Call ``edit_item`` for an item as it is stored, and not as some page has shown it."""
    return edit_item(session, actor=actor, meeting=item.meeting, item_id=item.id, version=item.version_id, **changes)


def settle_reference(
    session: Session, *, actor: Actor | None, item: models.AgendaItem, key: str, annex_id: int | None
) -> None:
    """Answer a remark: name the annex that is meant, or with None keep the text. A second press does nothing."""
    ensure_agenda_open(session, actor, item.meeting)
    numbering = item_queries.map_annex_numbers(session, item.id)
    if annex_id is not None and annex_id not in numbering:
        raise DomainError("agenda.annex_gone")
    annex_references.follow_annexes(
        session, item, item.read_text(numbering).settle(key, annex_id, numbering), actor=actor
    )


def write_proposal_clauses(session: Session, item: models.AgendaItem, proposal: Sequence[str]) -> None:
    item.clauses = []
    session.flush()  # the old rows leave before the new ones take their places
    item.clauses = _build_clauses(proposal)


def move_item(session: Session, *, actor: Actor | None, meeting: models.Meeting, item_id: int, step: int) -> None:
    """Move an item ``step`` places (-1 up, 1 down), as far as it goes. Main items move with their sub-items."""
    groups = map_moving_groups(session, meeting, item_id)
    if item_id not in groups:
        raise DomainError("agenda.item_unknown")
    order = [each for first in agenda.move_in_order(list(groups), item_id, step) for each in groups[first]]
    order_items(session, actor=actor, meeting=meeting, order=order)


def map_moving_groups(session: Session, meeting: models.Meeting, moved_id: int) -> dict[int, list[int]]:
    """Return the rows that stay together while an item moves. A sub-item passes one row at a time."""
    groups = item_queries.map_item_groups(session, meeting.id)
    return groups if moved_id in groups else {each: [each] for group in groups.values() for each in group}


def order_items(session: Session, *, actor: Actor | None, meeting: models.Meeting, order: Sequence[int]) -> None:
    """Put the items in this order, but the close last.

    Raises:
        DomainError: ``agenda.order_unknown`` unless ``order`` names every item exactly once.
    """
    ensure_agenda_open(session, actor, meeting)
    items = {item.id: item for item in item_queries.list_item_entities(session, meeting.id)}
    current_order = list(items)
    if sorted(order) != sorted(current_order):
        raise DomainError("agenda.order_unknown")
    order = _order_close_last(items[item_id] for item_id in order)
    if order == current_order:
        return
    _write_order(session, meeting, order)
    _record_audit(session, actor, meeting, "reordered", "ändrade ordningen på dagordningen", order=current_order)


def _write_order(session: Session, meeting: models.Meeting, order: Sequence[int]) -> None:
    """Write the items' positions without bumping versions, so that a move causes no edit conflict."""
    with changing_annexes(session, meeting), secrecy_marks.keeping_sub_items_secret(session, meeting.id):
        for position, item_id in enumerate(order, start=1):
            session.execute(
                update(models.AgendaItem)
                .where(models.AgendaItem.id == item_id, models.AgendaItem.position != position)
                .values(position=position)
            )


def remove_item(session: Session, *, actor: Actor | None, meeting: models.Meeting, item_id: int) -> None:
    """Remove an item with its annexes and co-authors, and requeue its waiting matters.

    Its sub-items become main items. Its text and proposal are kept in the audit log, and its case is told.
    """
    item = item_queries.get_item(session, meeting_id=meeting.id, item_id=item_id)
    ensure_agenda_open(session, actor, meeting)
    annexes = item_queries.list_item_annexes(session, item)
    matters = queries.list_matters_of_item(session, item.id)
    _record_audit(
        session,
        actor,
        meeting,
        "item_removed",
        f"tog bort ärendet ”{item.heading}”",
        **{name: getattr(item, name) for name in (*_FIELDS, "marked_up", "standing")},
        background_blocks=item.background_blocks,
        more=asdict(secrecy_marks.describe_details(session, item, get_item_details(item))),
        item_id=item.id,
        parent_id=item_queries.find_parent_id(session, item),
        order=[other_item.id for other_item in item_queries.list_item_entities(session, meeting.id)],
        clauses=[clause.text for clause in item.clauses],
        ruling=item.ruling,
        annexes=[annex.title for annex in annexes],
        matters=[matter.id for matter in matters],
        links=secrecy_marks.describe_links(session, item),
        papers=[[annex.title, annex.file_version_id, annex.secrecy] for annex in annexes],
        annex_ids=[annex.id for annex in annexes],
        annex_references=item.read_text({annex.id: annex.number for annex in annexes}).to_json(),
    )
    case_id = item.case_id
    secrecy_marks.keep_item_marks(session, item, annexes)
    with changing_annexes(session, meeting), secrecy_marks.keeping_sub_items_secret(session, meeting.id):
        for sub_item_id in item_queries.list_sub_item_ids(session, meeting.id, item.id):
            session.get_one(models.AgendaItem, sub_item_id).subordinate = False
        for annex in annexes:
            session.delete(annex)
        requeue_matters(session, matters)
        session.execute(delete(models.ItemAuthor).where(models.ItemAuthor.agenda_item_id == item.id))
        session.delete(item)
    notify_case_of_agenda_change(session, actor=actor, case_id=case_id)
