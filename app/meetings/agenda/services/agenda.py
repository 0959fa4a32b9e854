"""Writing the agenda: items with proposals, in order; nobody's text is lost (rule O4)."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import asdict
from functools import partial
from typing import Any, TypedDict, Unpack

from sqlalchemy import delete, update
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain import BodyKind
from app.association.register import services as register
from app.association.register.domain.rulings import MatterRuling, MatterStage, ruling_to_json
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, db, editing
from app.kernel.text.cleaning import split_att_clauses
from app.meetings.agenda import domain, models, queries
from app.meetings.agenda.domain import agenda
from app.meetings.agenda.domain.agenda import StandingItem
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.queries.meetings import meetings_of_body

previous_changed: Hook[[Session, int, Callable[[str], str]], None] = Hook()


_WRITTEN = frozenset({domain.MeetingState.IN_SESSION, domain.MeetingState.MINUTES_DRAFTING})


@contextmanager
def following(session: Session, *, actor: Actor | None, body_id: int) -> Iterator[None]:
    """Wrap changes to a body's meetings, then update their items on the previous minutes."""
    names = {meeting.id: name for meeting, name in previous(session, body_id).items()}
    yield
    session.flush()
    after = previous(session, body_id)
    held = frozenset(filter(None, after.values()))
    for meeting, now in after.items():
        before = names.get(meeting.id, now)
        anew = partial(agenda.follow_previous, before=before, now=now, held=held)
        if meeting.state in _WRITTEN:
            previous_changed(session, meeting.id, anew)
        if meeting.state in domain.AGENDA_OPEN:
            if now and not before and meeting.body.kind is not BodyKind.BOARD:
                _add_previous(session, actor, meeting, now)
            _follow(session, actor, meeting, anew)


def previous(session: Session, body_id: int) -> dict[models.Meeting, str]:
    """Return the body's meetings in order, each with the name of the one before ("" for none)."""
    meetings = meetings_of_body(session, body_id)
    names = agenda.named([(one.held_on, one.starts_at) for one in meetings])
    return dict(zip(meetings, ("", *names), strict=False))


def _follow(
    session: Session, actor: Actor | None, meeting: models.Meeting, anew: Callable[[str], str]
) -> None:
    for item in item_queries.items(session, meeting.id):
        wrong = [one for one in item.clauses if anew(one.text) != one.text]
        if item.standing is not domain.StandingPart.PREVIOUS_MINUTES or not wrong:
            continue
        for clause in wrong:
            clause.text = anew(clause.text)
        flag_modified(item, "heading")  # bump the version, in case somebody has the item open
        why = "eftersom ett annat sammanträde nu är det föregående"
        _note_item(session, actor, item, "edited", f"ändrade ärendet ”{item.heading}”, {why}")
    session.flush()


def _add_previous(session: Session, actor: Actor | None, meeting: models.Meeting, now: str) -> None:
    """Add the item on the previous minutes to what was a committee's first meeting."""
    items = item_queries.items(session, meeting.id)
    charter = organisation_queries.get_charter(session)
    fixed = agenda.standing_items(charter.fixed_items, now)
    place = next(
        (n for n, x in enumerate(fixed) if x.standing is domain.StandingPart.PREVIOUS_MINUTES), None
    )
    if place is None or any(
        item.standing is domain.StandingPart.PREVIOUS_MINUTES for item in items
    ):
        return
    earlier = {one.heading for one in fixed[:place]}
    at = max((n for n, item in enumerate(items, start=1) if item.heading in earlier), default=0)
    for position, item in enumerate(items, start=1):
        item.position = position if position <= at else position + 1
    added = standing_row(meeting, at + 1, fixed[place])
    session.add(added)
    sentence = f"lade till ärendet ”{added.heading}”, eftersom ett sammanträde nu kommer före"
    _note_item(session, actor, added, "added", sentence)


def standing_row(meeting: models.Meeting, position: int, fixed: StandingItem) -> models.AgendaItem:
    """Build the AgendaItem for a standing item, with its default proposal."""
    return models.AgendaItem(
        meeting_id=meeting.id,
        position=position,
        kind=fixed.kind,
        standing=fixed.standing,
        heading=fixed.heading,
        clauses=_clauses(fixed.clauses),
    )


def renumber(session: Session, meeting: models.Meeting) -> None:
    """Number the annexes 1, 2, 3 in the order of the agenda; a sent number stays as it is."""
    if meeting.state not in domain.UNSENT:
        return
    session.flush()
    papers = item_queries.annex_entities(session, meeting.id)
    wanted = {paper.id: number for number, paper in enumerate(papers, start=1)}
    wrong = [paper for paper in papers if paper.number != wanted[paper.id]]
    for sign in (-1, 1):  # go through negative numbers, since the numbers are unique
        for paper in wrong:
            session.execute(
                update(models.Annex)
                .where(models.Annex.id == paper.id)
                .values(number=sign * wanted[paper.id])
            )


def next_number(session: Session, meeting: models.Meeting) -> int:
    """Return the number of an annex that is added now; a number that was sent is not used again."""
    queries.lock_meeting(session, meeting.id)
    present = [paper.number for paper in item_queries.annex_entities(session, meeting.id)]
    sent = queries.last_document(session, meeting.id)
    items = sent.data.get("arenden", ()) if sent else ()
    frozen = [int(paper["nr"]) for item in items for paper in item["bilagor"]]
    return max([0, *present, *frozen]) + 1


def update_case(session: Session, *, actor: Actor | None, case_id: int | None) -> None:
    """Update a case's matter after the case has been added to or removed from an agenda."""
    session.flush()
    if case_id is not None:
        register.treatment_changed(session, actor, case_id)


def may_return(session: Session, case_id: int | None) -> bool:
    """Return whether an item with a proposed ruling can be restored: no other agenda has it."""
    matter = register.find_matter(session, case_id)
    return matter is None or matter.stage is MatterStage.WAITING


def wait_again(session: Session, matters: Iterable[models.WaitingMatter]) -> None:
    """Requeue matters whose item was removed or whose meeting was cancelled."""
    for matter in matters:
        matter.agenda_item_id = None
    session.flush()


_step = audit_log.Transitioner(domain.MEETING_MACHINE)
_note = audit_log.Recorder("agenda")
_note_item = audit_log.Recorder("agenda_item")
LONGEST = 24 * 60  # minutes
_FIELDS = ("heading", "kind", "background", "presenter", "case_id", "subordinate")
_LABELS = {"heading": "Rubrik", "background": "Bakgrund", "presenter": "Föredragande"}


class ItemValues(TypedDict, total=False):
    """An item's editable fields, besides its proposal."""

    heading: str
    kind: domain.ItemKind
    background: str
    presenter: str
    case_id: int | None
    subordinate: bool
    details: domain.ItemDetails


def add_standing_items(session: Session, meeting: models.Meeting) -> None:
    """Give a new meeting the standing items of the rules of procedure, with their proposals.

    A committee's first meeting gets no item on the previous minutes. The board always does, since
    it met before it had Klubba.
    """
    charter = organisation_queries.get_charter(session)
    before = previous(session, meeting.body_id)[meeting]
    fixed_items = agenda.standing_items(charter.fixed_items, before)
    if not before and meeting.body.kind is not BodyKind.BOARD:
        fixed_items = tuple(
            x for x in fixed_items if x.standing is not domain.StandingPart.PREVIOUS_MINUTES
        )
    session.add_all(standing_row(meeting, at, one) for at, one in enumerate(fixed_items, start=1))
    session.flush()


def add_item(
    session: Session,
    *,
    actor: Actor | None,
    meeting: models.Meeting,
    clauses: Iterable[str] = (),
    standing: domain.StandingPart = domain.StandingPart.NONE,
    added_late: bool = False,
    once: str = "",
    former_id: int | None = None,
    ruling: MatterRuling | None = None,
    **values: Unpack[ItemValues],
) -> models.AgendaItem:
    """Add an item ahead of the fixed ones at the end; a subordinate one goes last ("13 a").

    ``once`` identifies the submitted form, so that a double submit can be detected. A restored item
    passes its ``former_id``, by which a summons knows it. ``clauses`` follow those of the
    ``ruling``.

    Raises:
        DomainError: ``agenda.no_heading`` on ``heading``; what is wrong with the details;
            ``meeting.agenda_closed`` once the meeting has begun, unless ``added_late``.
    """
    wanted = _kept({"heading": "", "kind": domain.ItemKind.DECISION, "background": "", **values})
    if added_late:
        begin_agenda(session, actor=actor, meeting=meeting)
    else:
        open_agenda(session, actor, meeting)
    item = models.AgendaItem(
        meeting_id=meeting.id, position=0, standing=standing, added_late=added_late, **wanted
    )
    if former_id is not None and session.get(models.AgendaItem, former_id) is None:
        item.id = former_id
    item.ruling = ruling_to_json(ruling)
    item.clauses = _clauses((*item.ruling_texts, *split_att_clauses(clauses)))
    _place(session, meeting, item, last=wanted.get("subordinate", False))
    origin = {"item": item.id, "form": once} if once else {}
    _note(session, actor, meeting, "item_added", f"lade till ärendet ”{item.heading}”", **origin)
    return item


def _kept(values: Mapping[str, Any]) -> dict[str, Any]:
    """Validate an item's input and return it as cleaned column values; raises DomainError."""
    found = dict(values)
    if not found["heading"].strip():
        raise DomainError("agenda.no_heading", field="heading")
    details = found.pop("details", domain.ItemDetails())
    if details.planned_minutes is not None and not 0 < details.planned_minutes <= LONGEST:
        raise DomainError("agenda.minutes", field="planned_minutes")
    if details.election_count is not None and details.election_count < 1:
        raise DomainError("agenda.election_count", field="election_count")
    if "details" in values:
        found |= asdict(details)
    for name, value in found.items():
        if type(value) is str:  # and not a kind
            found[name] = value.strip()
    return found | {"heading": agenda.clean_heading(found["heading"])}


def details_of(item: models.AgendaItem) -> domain.ItemDetails:
    """Return an item's planned minutes, election fields and secrecy as ``ItemDetails``."""
    return db.from_row(domain.ItemDetails, item)


def _clauses(texts: Iterable[str]) -> list[models.ProposalClause]:
    return [
        models.ProposalClause(position=position, text=text)
        for position, text in enumerate(texts, start=1)
    ]


def find_new_position(session: Session, headings: Sequence[str], *, subordinate: bool) -> int:
    """Return the index that a new item gets among items with these headings."""
    charter = organisation_queries.get_charter(session)
    closing = [line.strip() for line in charter.closing_items.splitlines()]
    return len(headings) if subordinate else agenda.place_of_new(headings, closing)


def _place(
    session: Session, meeting: models.Meeting, item: models.AgendaItem, *, last: bool
) -> None:
    present = list(item_queries.items(session, meeting.id))
    at = find_new_position(session, [other.heading for other in present], subordinate=last)
    session.add(item)
    session.flush()
    order = [other.id for other in present]
    _write_order(session, meeting, [*order[:at], item.id, *order[at:]])


def open_agenda(session: Session, actor: Actor | None, meeting: models.Meeting) -> None:
    """Refuse once the meeting has begun; move a planned meeting to drafting."""
    if meeting.state not in domain.AGENDA_OPEN:
        raise DomainError("meeting.agenda_closed")
    begin_agenda(session, actor=actor, meeting=meeting)


def begin_agenda(session: Session, *, actor: Actor | None, meeting: models.Meeting) -> None:
    """Move a planned meeting to the drafting state; does nothing in other states."""
    if meeting.state is domain.MeetingState.PLANNED:
        event, sentence = domain.MeetingEvent.BEGIN_AGENDA, "började skriva dagordningen"
        step(session, actor=actor, meeting=meeting, event=event, sentence=sentence)


def step(
    session: Session,
    *,
    actor: Actor | None,
    meeting: models.Meeting,
    event: domain.MeetingEvent,
    sentence: str,
    facts: domain.MeetingFacts | None = None,
    **noted: Any,
) -> None:
    """Apply a state machine event to the meeting and log it; other packages use it too.

    Raises:
        DomainError: when the event is not allowed in the present state.
    """
    _step(session, actor, meeting, event, sentence, facts or domain.MeetingFacts(), **noted)


def edit_item(
    session: Session,
    *,
    actor: Actor | None,
    meeting: models.Meeting,
    item_id: int,
    version: int,
    clauses: Iterable[str] | None = None,
    autosaved: bool = False,
    ruling: MatterRuling | None = None,
    **values: Unpack[ItemValues],
) -> models.AgendaItem:
    """Save the given fields of an item; the earlier wording is kept in the audit log.

    ``clauses`` are the free att-satser. Those of a proposed ruling change only with the ``ruling``.

    Raises:
        NotFound: when the item is not on this meeting's agenda.
        DomainError: ``agenda.no_heading``, ``agenda.has_ruling``, ``meeting.agenda_closed``; what
            is wrong with the details.
        EditConflict: with both texts, when somebody else saved other ones since ``version``.
    """
    item = item_queries.item(session, meeting_id=meeting.id, item_id=item_id)
    wanted = _kept({**{name: getattr(item, name) for name in _FIELDS}, **values})
    open_agenda(session, actor, meeting)
    before = {name: getattr(item, name) for name in wanted}
    earlier = tuple(clause.text for clause in item.clauses)
    if item.ruling and wanted["case_id"] != item.case_id:
        raise DomainError("agenda.has_ruling", field="case_id")
    if item.ruling and wanted["kind"] is not domain.ItemKind.DECISION:
        raise DomainError("agenda.has_ruling", field="kind")
    free = item.free_texts if clauses is None else split_att_clauses(clauses)
    proposal = (*(ruling.clauses if ruling else item.ruling_texts), *free)
    texts = editing.pair_clauses(free, item.free_texts)
    if ruling:
        wanted["ruling"] = ruling.to_json()
    saved = editing.save(session, item, wanted, version=version, labels=_LABELS, texts=texts)
    if not saved:
        return item
    if earlier != proposal:
        _write_clauses(session, item, proposal)
    was = {
        "before": {name: None if value is None else str(value) for name, value in before.items()},
        "clauses": list(earlier),
        "replaced": saved["replaced"],
    }
    action = "autosaved" if autosaved else "edited"
    _note_item(session, actor, item, action, f"ändrade ärendet ”{item.heading}”", **was)
    if before["case_id"] != item.case_id:
        update_case(session, actor=actor, case_id=before["case_id"])
    return item


def _write_clauses(session: Session, item: models.AgendaItem, proposal: Sequence[str]) -> None:
    item.clauses = []
    session.flush()  # the old rows leave before the new ones take their places
    item.clauses = _clauses(proposal)


def move_item(
    session: Session, *, actor: Actor | None, meeting: models.Meeting, item_id: int, step: int
) -> None:
    """Move an item ``step`` places (-1 up, 1 down); at the end it stays where it is."""
    order = [item.id for item in item_queries.items(session, meeting.id)]
    if item_id not in order:
        raise DomainError("agenda.item_unknown")
    order_items(session, actor=actor, meeting=meeting, order=agenda.moved(order, item_id, step))


def order_items(
    session: Session, *, actor: Actor | None, meeting: models.Meeting, order: Sequence[int]
) -> None:
    """Put the items in this order.

    Raises:
        DomainError: ``agenda.order_unknown`` unless ``order`` names every item exactly once.
    """
    open_agenda(session, actor, meeting)
    present = [item.id for item in item_queries.items(session, meeting.id)]
    if sorted(order) != sorted(present):
        raise DomainError("agenda.order_unknown")
    if list(order) == present:
        return
    _write_order(session, meeting, order)
    _note(session, actor, meeting, "reordered", "ändrade ordningen på dagordningen", order=present)


def _write_order(session: Session, meeting: models.Meeting, order: Sequence[int]) -> None:
    """Write the positions without bumping versions, so a move causes no edit conflict."""
    for position, item_id in enumerate(order, start=1):
        session.execute(
            update(models.AgendaItem)
            .where(models.AgendaItem.id == item_id, models.AgendaItem.position != position)
            .values(position=position)
        )
    renumber(session, meeting)


def remove_item(
    session: Session, *, actor: Actor | None, meeting: models.Meeting, item_id: int
) -> None:
    """Remove an item with its proposal and annexes; its text is kept in the audit log."""
    item = item_queries.item(session, meeting_id=meeting.id, item_id=item_id)
    open_agenda(session, actor, meeting)
    papers = item_queries.papers_of(session, item)
    matters = queries.matters_of_item(session, item.id)
    _note(
        session,
        actor,
        meeting,
        "item_removed",
        f"tog bort ärendet ”{item.heading}”",
        **{name: getattr(item, name) for name in (*_FIELDS, "marked_up", "standing")},
        background_blocks=item.background_blocks,
        more=asdict(details_of(item)),
        item_id=item.id,
        order=[one.id for one in item_queries.items(session, meeting.id)],
        clauses=[clause.text for clause in item.clauses],
        ruling=item.ruling,
        annexes=[paper.title for paper in papers],
        matters=[matter.id for matter in matters],
        papers=[[paper.title, paper.file_version_id, paper.secrecy] for paper in papers],
    )
    for paper in papers:
        session.delete(paper)
    wait_again(session, matters)
    session.execute(delete(models.ItemAuthor).where(models.ItemAuthor.agenda_item_id == item.id))
    earlier = item.case_id
    session.delete(item)
    renumber(session, meeting)
    update_case(session, actor=actor, case_id=earlier)
