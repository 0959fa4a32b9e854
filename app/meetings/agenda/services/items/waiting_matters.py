"""Agenda items from elsewhere (cases, waiting matters, copies), and their co-authors."""

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import asdict, replace
from datetime import date
from typing import Any

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import BodyKind
from app.association.register.domain.funding_cases import states_verdict
from app.association.register.domain.matters import AgendaMatter
from app.association.register.domain.rulings import MatterRuling
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, db, secrecy
from app.kernel.text import cleaning
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind, Origin, StandingPart, WaitingReason
from app.meetings.agenda.domain.items.case_links import names_report, only_repeats
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.models import (
    AgendaItem,
    Annex,
    ItemAuthor,
    ItemCopy,
    Meeting,
    QuotedMatter,
    RequeuedMatter,
    WaitingMatter,
    WithdrawnAnnex,
)
from app.meetings.agenda.queries import ItemRow
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.queries.items import earlier_items
from app.meetings.agenda.services.annexes import annex_files, annex_references
from app.meetings.agenda.services.items import agenda, reported_item, secrecy_marks
from app.meetings.legacy_minutes import queries as legacy_queries

default_backgrounds: Hook[[Session, int], str] = Hook()
"""The package that owns a case answers with the background that Klubba words for its item."""


def put_case_on_agenda(session: Session, actor: Actor, meeting_id: int, matter: AgendaMatter) -> None:
    """Put a case on a meeting's agenda, or update the item that it already has there.

    Papers are stored files: one that is an annex already is not added again, and a newer version
    of the same document takes the place of the older. A new item follows the one that the case last had.

    Raises:
        DomainError: ``meeting.agenda_closed`` when the meeting has begun.
        NotFound: when there is no such meeting.
    """
    meeting = queries.get_meeting(session, meeting_id)
    item = queries.find_item_about_case(session, meeting_id=meeting.id, case_id=matter.case_id)
    if item is None and matter.ruling:
        item = _link_by_heading(session, actor, meeting, matter)
    is_new = item is None or bool(matter.ruling and not item.ruling)
    former = _find_former_item(session, matter.case_id) if item is None and not matter.starts_anew else None
    if former and matter.ruling and former.ruling == matter.ruling.to_json():  # its text is about this proposal
        last = earlier_items.find_paragraph_summary(session, former) or former
        background = matter.background or last.background
        presenter = matter.presenter or former.presenter
        matter = replace(
            matter, background=background, presenter=presenter, clauses=matter.clauses or tuple(last.free_texts)
        )
    item_values: agenda.ItemValues = {
        "heading": matter.heading,
        "kind": ItemKind.DECISION,
        "background": matter.background,
        "presenter": matter.presenter or (item.presenter if item else ""),
        "case_id": matter.case_id,
    }
    if item is None:
        item = agenda.add_item(
            session, actor=actor, meeting=meeting, ruling=matter.ruling, clauses=matter.clauses, **item_values
        )
    elif is_new and meeting.body.kind is BodyKind.BOARD:  # the office has written the item itself
        extend_item(session, actor, item, matter.background, matter.presenter, matter.clauses, matter.ruling)
    else:
        clauses = None if item.ruling and not matter.clauses else matter.clauses  # None keeps its free att-satser
        agenda.update_item(session, actor, item, ruling=matter.ruling, clauses=clauses, **item_values)
    papers = [(paper.title, paper.file_version_id, "") for paper in matter.papers]
    annex_files.attach_stored_files(session, actor=actor, meeting=meeting, item_id=item.id, papers=papers)
    if former:
        session.add(ItemCopy(agenda_item_id=item.id, original_id=former.id))
        annex_files.copy_annexes(session, actor, item, earlier_items.list_added_annexes(session, former))
        follow_item(session, actor, item, former)
        former_annexes = item_queries.list_item_annexes(session, former)
        text = former.read_text({annex.id: annex.number for annex in former_annexes})
        annex_references.carry_references(session, item, text, _map_files(former_annexes))
    if is_new:
        secrecy_marks.follow_marks(session, item)


def _link_by_heading(session: Session, actor: Actor, meeting: Meeting, matter: AgendaMatter) -> AgendaItem | None:
    """Link the item that has the matter's own heading and no case, unless it proposes a grant or a refusal in words."""
    for item in item_queries.list_item_entities(session, meeting.id):
        is_free = item.case_id is None and not any(map(states_verdict, item.free_texts))
        if is_free and item.heading.casefold() == matter.heading.casefold():
            return agenda.update_item(session, actor, item, case_id=matter.case_id)
    return None


def extend_item(
    session: Session,
    actor: Actor,
    item: AgendaItem,
    background: str,
    presenter: str,
    clauses: Sequence[str],
    ruling: MatterRuling | None,
) -> None:
    """Add a matter's text and proposal to an item. Of its own text, only att-satser that the ruling repeats go.

    An item that has a background gets none of Klubba's, only what somebody has written.
    """
    defaults = default_backgrounds(session, db.require(item.case_id)) if item.background.words else ()
    if RichText.from_text(background).words in {RichText.from_text(text).words for text in defaults}:
        background = ""
    own_clauses = [text for text in item.free_texts if not (ruling and only_repeats(text, ruling))]
    agenda.update_item(
        session,
        actor,
        item,
        kind=ItemKind.DECISION if ruling else item.kind,
        background=_join_backgrounds(item, background),
        presenter=item.presenter or presenter,
        clauses=dict.fromkeys([*own_clauses, *clauses]),
        ruling=ruling,
    )


def _join_backgrounds(item: AgendaItem, background: str) -> RichText:
    added = RichText.from_text(background)
    return item.background if added.words in item.background.words else item.background.append(*added.blocks)


def _find_former_item(session: Session, case_id: int) -> AgendaItem | None:
    return next((item for item in earlier_items.list_for_case(session, case_id) if item.ruling), None)


def follow_item(session: Session, actor: Actor | None, item: AgendaItem, former: AgendaItem) -> None:
    """Keep the annexes withdrawn that were, and the co-authors who can still write."""
    for annex in item_queries.list_annexes(session, former.meeting_id):
        if annex.item_id == former.id and annex.is_withdrawn:
            session.merge(WithdrawnAnnex(meeting_id=item.meeting_id, file_version_id=annex.file_version_id))
    author_ids = item_queries.map_possible_authors(session).keys() & item_queries.list_author_ids(session, former.id)
    set_authors(session, actor=actor, meeting=item.meeting, item_id=item.id, person_ids=author_ids)


def take_case_off_agenda(
    session: Session, actor: Actor | None, case_id: int, *, keep_meeting_ids: Collection[int] = ()
) -> bool:
    """Remove a case from every agenda that is still open; return whether it was on any.

    Meetings in ``keep_meeting_ids`` keep it.
    """
    open_items = [
        item
        for item in item_queries.list_items_about_case(session, case_id)
        if item.meeting.state in AGENDA_OPEN and item.meeting_id not in keep_meeting_ids
    ]
    for item in open_items:
        agenda.remove_item(session, actor=actor, meeting=item.meeting, item_id=item.id)
    return bool(open_items)


def replace_ruling(session: Session, actor: Actor, item: AgendaItem, ruling: MatterRuling) -> None:
    """Give an item another proposed ruling, and leave what people have written in it."""
    agenda.update_item(
        session,
        actor,
        item,
        kind=ItemKind.DECISION,
        clauses=[text for text in item.free_texts if text not in ruling.clauses],
        ruling=ruling,
    )


def set_authors(
    session: Session, *, actor: Actor | None, meeting: Meeting, item_id: int, person_ids: Iterable[int]
) -> None:
    """Set an item's co-authors, who may edit its text, proposal and annexes.

    Raises:
        NotFound: when the item is not on this meeting's agenda.
        DomainError: ``agenda.author_without_login`` on ``people``; ``meeting.agenda_closed``.
    """
    item = item_queries.get_item(session, meeting_id=meeting.id, item_id=item_id)
    if meeting.state not in AGENDA_OPEN:
        raise DomainError("meeting.agenda_closed")
    names_by_id = item_queries.map_possible_authors(session)
    new_ids = set(person_ids)
    if new_ids - names_by_id.keys():
        raise DomainError("agenda.author_without_login", field="people")
    current_ids = set(item_queries.list_author_ids(session, item.id))
    if new_ids == current_ids:
        return
    session.execute(delete(ItemAuthor).where(ItemAuthor.agenda_item_id == item.id))
    for person_id in sorted(new_ids):
        session.add(ItemAuthor(agenda_item_id=item.id, person_id=person_id))
    names = ", ".join(names_by_id[person_id] for person_id in sorted(new_ids)) or "ingen"
    sentence = f"ändrade medförfattare till ”{item.heading}”: {names}"
    audit_log.Recorder("agenda_item")(session, actor, item, "authors", sentence)


def copy_item(
    session: Session, *, actor: Actor | None, meeting: Meeting, item_id: int, with_annexes: bool = False
) -> AgendaItem:
    """Copy an item of another meeting of the same body to a meeting's agenda.

    Heading, kind, background, proposal, presenter, case and details go along; the annexes, which
    stay the same stored files, only when that is asked for.

    Raises:
        NotFound: when there is no such item in the meetings of the body.
        DomainError: ``meeting.agenda_closed``.
    """
    source = item_queries.get_item_of_body(session, body_id=meeting.body_id, item_id=item_id)
    return _copy_item(session, actor, meeting, source, with_annexes=with_annexes)


def _copy_item(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    source: AgendaItem,
    *,
    with_annexes: bool,
    paragraph: earlier_items.ParagraphSummary | None = None,
    into: AgendaItem | None = None,
) -> AgendaItem:
    clauses = [*source.ruling_texts, *(paragraph or source).free_texts]
    papers = item_queries.list_item_annexes(session, source) if with_annexes else ()
    details = replace(agenda.get_item_details(source), secrecy=secrecy_marks.choose_mark_of_copy(session, source))
    heading, background = (paragraph.heading, paragraph.background) if paragraph else ("", None)
    item = _add_item_from(session, actor, meeting, source, clauses, details, papers, heading, background, into)
    session.merge(ItemCopy(agenda_item_id=item.id, original_id=source.id))
    text = source.read_text(item_queries.map_annex_numbers(session, source.id))
    annex_references.carry_references(session, item, text, _map_files(papers))
    return item


def _map_files(source_annexes: Sequence[Annex]) -> dict[int, int]:
    return {annex.id: annex.file_version_id for annex in source_annexes}


def _add_item_from(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    source: AgendaItem | WaitingMatter,
    clauses: Iterable[str],
    details: ItemDetails,
    source_annexes: Iterable[Annex],
    heading: str = "",
    background: str | None = None,
    into: AgendaItem | None = None,
) -> AgendaItem:
    """Copy another item or a waiting matter with its annexes to a new item, or ``into`` one that is already written.

    A written item keeps its place, its heading, its text and its att-satser.
    """
    text = source.background if background is None else background
    values: dict[str, Any] = {"kind": source.kind, "case_id": source.case_id}
    if into is None:
        values |= {"heading": heading or source.heading, "background": text, "presenter": source.presenter}
        item = agenda.add_item(session, actor=actor, meeting=meeting, clauses=clauses, details=details, **values)
    else:
        values |= {"background": _join_backgrounds(into, text), "presenter": into.presenter or source.presenter}
        values["case_id"] = into.case_id or source.case_id
        details = replace(details, planned_minutes=into.planned_minutes, secrecy=into.secrecy or details.secrecy)
        item = agenda.update_item(session, actor, into, clauses=into.free_texts or clauses, details=details, **values)
    annex_files.copy_annexes(session, actor, item, source_annexes)
    return item


NOTIFY_HEADING = "Anmälan av beslut på delegation"
CORRECTIONS_HEADING = "Anmälan av rättelser"
NOTIFY_CLAUSES = ("lägga anmälan till handlingarna",)
_record_audit = audit_log.Recorder("waiting")

matter_taken_up: Hook[[Session, Actor | None, WaitingMatter], None] = Hook()
"""Lets the package that queued a matter add its papers to the item."""

matter_names: Hook[[Session, WaitingMatter], str] = Hook()
"""The package that queued a decision to notify answers with its number alone: "Delegationsbeslut 2/2026"."""


def enqueue_matter(
    session: Session,
    *,
    actor: Actor | None,
    body_id: int,
    reason: WaitingReason,
    kind: ItemKind,
    heading: str,
    background: str = "",
    clauses: Iterable[str] = (),
    case_id: int | None = None,
    presenter: str = "",
    not_before: date | None = None,
    source_label: str = "",
    origin: Origin | None = None,
    earlier_item_id: int | None = None,
) -> WaitingMatter:
    """Queue a matter for a coming meeting of a body; one origin is never queued twice.

    ``source_label`` names the ``origin`` for readers ("§ 63, 24 februari 2017"). ``not_before`` is
    the day that it was postponed until. Annexes and election details come from ``earlier_item_id``.
    ``actor`` is None when Klubba queues it automatically.

    Raises:
        DomainError: ``waiting.no_heading`` on ``heading``.
    """
    if not heading.strip():
        raise DomainError("waiting.no_heading", field="heading")
    existing_matter = queries.find_matter_by_origin(session, origin) if origin else None
    if existing_matter is not None:
        return existing_matter
    matter = WaitingMatter(
        body_id=body_id,
        reason=reason,
        kind=kind,
        heading=heading.strip(),
        background=background.strip(),
        clauses=list(cleaning.split_att_clauses(clauses)),
        case_id=case_id,
        presenter=presenter.strip(),
        not_before=not_before,
        told=source_label.strip(),
        **asdict(origin or Origin()),
        earlier_item_id=earlier_item_id,
        added_at=clock.now(),
        added_by=actor.name if actor else audit_log.SYSTEM_NAME,
    )
    session.add(matter)
    _record_audit(session, actor, matter, "added", f"lade ”{matter.heading}” bland det som väntar")
    return matter


def reword_matter(
    session: Session, actor: Actor | None, matter: WaitingMatter, *, heading: str, background: str, presenter: str
) -> None:
    """Correct a matter's texts. On an agenda that is still open, the parts that nobody has edited follow."""
    item = session.get(AgendaItem, matter.agenda_item_id) if matter.agenda_item_id else None
    if item and item.meeting.state in AGENDA_OPEN:
        agenda.update_item(
            session,
            actor,
            item,
            heading=heading if item.heading == matter.heading else item.heading,
            background=background if item.background == matter.background else item.background,
            presenter=presenter if item.presenter == matter.presenter else item.presenter,
        )
    matter.heading, matter.background, matter.presenter = heading, background, presenter


def take_up_matter(session: Session, *, actor: Actor | None, meeting: Meeting, waiting_id: int) -> AgendaItem:
    """Make an item of a waiting matter on the agenda of a meeting of its body.

    If the office has already written an item for it, that item is filled. Decisions to notify are gathered in one item
    (rules F17/K16). Any other matter that has been on an agenda returns as it last read there.

    Raises:
        NotFound: when the matter waits for another body.
        DomainError: ``waiting.gone`` when it has been taken up or struck already;
            ``meeting.agenda_closed``.
    """
    matter = _lock_matter_still_waiting(session, waiting_id)
    if matter.body_id != meeting.body_id:
        raise NotFound
    is_secret = bool(secrecy.list_grounds(session, matter))
    is_notification = matter.reason is WaitingReason.NOTIFICATION
    latest = next(iter(earlier_items.list_for_matters(session, [matter.id])), None)
    written = _find_written_item(session, meeting, matter)
    if matter.record_id:
        item = reported_item.add_record(session, actor, meeting, matter)
    elif is_notification:
        item = _add_to_notification_item(session, actor, meeting, matter, written, is_secret=is_secret)
    elif matter.is_carried:
        item = _copy_carried_item(session, actor, meeting, db.require(matter.earlier_item), written)
    elif written and matter.kind is ItemKind.GROUP_REPORT and not matter.earlier_item:
        item = written
        _add_to_prepared_item(session, actor, item, latest)
    elif latest and not latest.ruling:
        item = _copy_carried_item(session, actor, meeting, latest, written)
    else:
        earlier_item = matter.earlier_item
        details = agenda.get_item_details(earlier_item) if earlier_item else ItemDetails()
        papers = _list_returning_annexes(session, matter)
        is_secret_report = is_secret and matter.reason is WaitingReason.COMMISSION
        heading = f"Redovisning av uppdrag, {matter.told}" if is_secret_report else ""
        background: str = matter.background
        if matter.commission_id and written and written.background.words:
            background = background.partition("\n\n")[2]  # the report, without Klubba's account of the uppdrag
        item = _add_item_from(
            session, actor, meeting, matter, matter.clauses, details, papers, heading, background, written
        )
        if earlier_item:  # the matter has the text of its §, which was written beside these annexes
            numbering = {annex.id: annex.number for annex in papers}
            earlier_text = earlier_item.read_text(numbering)
            text = earlier_text.edit(item.wording, numbering, numbering)
            annex_references.carry_references(session, item, text, _map_files(papers))
    matter.agenda_item_id = item.id
    if not (matter.is_carried or matter.record_id or (is_notification and is_secret)):
        session.merge(QuotedMatter(waiting_matter_id=matter.id, agenda_item_id=item.id))
    day = meeting.day.text
    _record_audit(session, actor, matter, "taken_up", f"tog upp ”{matter.heading}” den {day}")
    matter_taken_up(session, actor, matter)
    secrecy_marks.follow_marks(session, item)
    return item


def _find_written_item(session: Session, meeting: Meeting, matter: WaitingMatter) -> AgendaItem | None:
    """Return the item that already exists for a matter. Only a report's or an uppdrag's item takes several matters."""
    is_report = matter.kind is ItemKind.GROUP_REPORT
    taken_up = queries.list_matters_on_agenda(session, meeting.id)
    for other in taken_up:
        if matter.commission_id and other.commission_id == matter.commission_id:
            return session.get_one(AgendaItem, other.agenda_item_id)
    filled_ids = {other.agenda_item_id for other in taken_up}
    for item in item_queries.list_item_entities(session, meeting.id):
        is_in_use = item.id in filled_ids or item.standing is not StandingPart.NONE
        if item.ruling or item.case_id not in {None, matter.case_id} or (is_in_use and not is_report):
            continue
        if matter.reason is WaitingReason.NOTIFICATION:
            word = "rättelse" if matter.correction_id else "delegation"
            is_match = item.kind is ItemKind.NOTIFICATION and word in item.heading.casefold()
        elif matter.reason is WaitingReason.COMMISSION:  # "Redovisning av uppdrag: Ta fram en plan", or its first part
            is_match = item.heading.casefold() in {matter.heading.casefold(), "redovisning av uppdrag"}
        else:
            is_match = item.heading.casefold() == matter.heading.casefold()
        if is_match or (is_report and names_report(item.heading, matter.heading)):
            return item
    return None


def _list_returning_annexes(session: Session, matter: WaitingMatter) -> Sequence[Annex]:
    if matter.earlier_item:
        return item_queries.list_item_annexes(session, matter.earlier_item)
    return earlier_items.list_paragraph_annexes(session, matter.paragraph_id) if matter.paragraph_id else ()


def _copy_carried_item(
    session: Session, actor: Actor | None, meeting: Meeting, source: AgendaItem, into: AgendaItem | None = None
) -> AgendaItem:
    """Copy an item that was not treated, as it last read and with its annexes."""
    paragraph = earlier_items.find_paragraph_summary(session, source)
    item = _copy_item(session, actor, meeting, source, with_annexes=True, paragraph=paragraph, into=into)
    follow_item(session, actor, item, source)
    if into is None and (parent_id := item_queries.find_parent_id(session, source)):
        _put_under_heading(session, actor, meeting, item, session.get_one(AgendaItem, parent_id).heading)
    return item


def _put_under_heading(session: Session, actor: Actor | None, meeting: Meeting, item: AgendaItem, heading: str) -> None:
    """Make a new item the last sub-item of the item with this heading, if the agenda has one."""
    groups = item_queries.map_item_groups(session, meeting.id)
    others = [group for first, group in groups.items() if first != item.id]
    if parent := next((group for group in others if session.get_one(AgendaItem, group[0]).heading == heading), None):
        parent.append(item.id)
        item.subordinate = True
        agenda.order_items(session, actor=actor, meeting=meeting, order=[each for group in others for each in group])


def _add_to_prepared_item(session: Session, actor: Actor | None, item: AgendaItem, former: AgendaItem | None) -> None:
    """Set a written item's kind to report, and copy the background and annexes of its untreated ``former`` item."""
    if not item.clauses:
        agenda.update_item(session, actor, item, kind=ItemKind.GROUP_REPORT)
    if former is None or former is item:
        return
    if not item.background:
        background = (earlier_items.find_paragraph_summary(session, former) or former).background
        agenda.update_item(session, actor, item, background=background)
    annex_files.copy_annexes(session, actor, item, earlier_items.list_added_annexes(session, former))


def name_matter(session: Session, matter: WaitingMatter) -> str:
    """Return what a decision to notify is called when none of its words may be printed (rule O3)."""
    return f"{''.join(matter_names(session, matter)) or 'Ett beslut'}, som läses efter inloggning"


def _quote_matter(matter: WaitingMatter) -> str:
    return ", ".join(filter(None, (matter.heading, matter.told)))


def strike_notification(session: Session, actor: Actor | None, item: AgendaItem, matter: WaitingMatter) -> None:
    """Take a decision or a record out of an item that goes on notifying others."""
    if matter.record_id:
        reported_item.strike_record(session, actor, item, matter)
        return
    bullets = {_quote_matter(matter), name_matter(session, matter)}
    blocks = list(item.background.blocks)
    bullet = next((block for block in blocks if block.get("punkt") in bullets), None)
    if bullet is None:  # the office has reworded it
        return
    blocks.remove(bullet)
    background = RichText.from_blocks(blocks)
    agenda.update_item(session, actor, item, background=background)


def replace_notification(session: Session, actor: Actor | None, old: Origin, new: Origin) -> None:
    """Notify a corrected decision in place of the mistyped one, unless a meeting that has begun has that."""
    matter, successor = (db.require(queries.find_matter_by_origin(session, origin)) for origin in (old, new))
    if matter.agenda_item_id:
        item = session.get_one(AgendaItem, matter.agenda_item_id)
        if item.meeting.state not in AGENDA_OPEN:
            return
        take_up_matter(session, actor=actor, meeting=item.meeting, waiting_id=successor.id)
        strike_notification(session, actor, item, matter)
    matter.agenda_item_id, matter.dropped_at, matter.dropped_because = None, clock.now(), "Beslutet är rättat."


def _add_to_notification_item(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    matter: WaitingMatter,
    written: AgendaItem | None,
    *,
    is_secret: bool,
) -> AgendaItem:
    """Add a bullet to the notification item, creating it if needed. Rättelser have an item of their own."""
    is_correction = matter.correction_id is not None
    bullet = {"punkt": name_matter(session, matter) if is_secret else _quote_matter(matter)}
    item_ids = (
        other.agenda_item_id
        for other in queries.list_matters_on_agenda(session, meeting.id)
        if other.reason is WaitingReason.NOTIFICATION
        and not other.record_id
        and (other.correction_id is not None) == is_correction
    )
    item_id = next(item_ids, written.id if written else None)
    if item_id is None:
        return agenda.add_item(
            session,
            actor=actor,
            meeting=meeting,
            heading=CORRECTIONS_HEADING if is_correction else NOTIFY_HEADING,
            kind=ItemKind.NOTIFICATION,
            background=RichText.from_blocks([bullet]),
            clauses=NOTIFY_CLAUSES,
        )
    item = item_queries.get_item(session, meeting_id=meeting.id, item_id=item_id)
    return agenda.update_item(
        session, actor, item, background=item.background.append(bullet), clauses=item.free_texts or NOTIFY_CLAUSES
    )


def drop_matter(session: Session, *, actor: Actor | None, waiting_id: int, reason: str) -> WaitingMatter:
    """Drop a waiting matter, so that no meeting takes it up; the reason is stored.

    Raises:
        DomainError: ``waiting.no_reason`` on ``reason``; ``waiting.gone``; ``waiting.must_notify``
            for a decision that has to be notified (rules F17/K16).
    """
    if not reason.strip():
        raise DomainError("waiting.no_reason", field="reason")
    matter = _lock_matter_still_waiting(session, waiting_id)
    if matter.reason is WaitingReason.NOTIFICATION:
        raise DomainError("waiting.must_notify")
    matter.dropped_at = clock.now()
    matter.dropped_because = reason.strip()
    sentence = f"strök ”{matter.heading}” från det som väntar"
    _record_audit(session, actor, matter, "dropped", sentence, reason=matter.dropped_because)
    return matter


def delete_matter(session: Session, matter: WaitingMatter) -> None:
    """Delete a matter that was queued by mistake and is on no agenda, so that its origin can be queued again."""
    session.execute(delete(RequeuedMatter).filter_by(waiting_matter_id=matter.id))
    session.delete(matter)


def _lock_matter_still_waiting(session: Session, waiting_id: int) -> WaitingMatter:
    """Lock and return a matter; raise DomainError if it is taken up or dropped."""
    matter = item_queries.lock_waiting_matter(session, waiting_id)
    if not matter.waits:
        raise DomainError("waiting.gone")
    return matter


_STANDING_HEADING = re.compile(  # what every agenda has already, in whatever words
    r"(?i)öppna|justera|dagordning|föregående|övriga frågor|mötets? avslut|^avslut|^se filen$"
)


def _map_ids_by_heading(items: Sequence[AgendaItem]) -> dict[str, int]:
    """Map each casefolded heading to the id of the first item that has it."""
    return {item.heading.casefold(): item.id for item in reversed(items)}


def list_items_to_copy(session: Session, meeting: Meeting, source: Meeting) -> list[ItemRow]:
    """Return the items of the ``source`` that the meeting's agenda does not have."""
    present = _map_ids_by_heading(item_queries.list_item_entities(session, meeting.id))
    return [row for row in item_queries.load_agenda(session, source.id) if row.heading.casefold() not in present]


def list_imported_headings_to_copy(session: Session, meeting: Meeting) -> tuple[date | None, dict[int, str]]:
    """Return the latest imported minutes' date, and by § the headings that the agenda lacks."""
    current_headings = _map_ids_by_heading(item_queries.list_item_entities(session, meeting.id))
    last_minutes = legacy_queries.find_last_headings(session, meeting.body_id, meeting.held_on)
    held_on, headings = last_minutes or (None, {})
    return held_on, {
        number: heading
        for number, heading in headings.items()
        if heading.casefold() not in current_headings and not _STANDING_HEADING.search(heading)
    }


def copy_imported_headings(
    session: Session, *, actor: Actor | None, meeting: Meeting, numbers: Collection[int]
) -> None:
    """Add an agenda item for each chosen § of the latest imported minutes."""
    queries.lock_meeting(session, meeting.id)
    for number, heading in list_imported_headings_to_copy(session, meeting)[1].items():
        if number in numbers:
            agenda.add_item(session, actor=actor, meeting=meeting, heading=heading)


def copy_agenda(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    source: Meeting,
    items: Collection[int],
    with_texts: bool,
) -> None:
    """Copy chosen items from another meeting, in their order, without cases and annexes.

    Raises:
        DomainError: ``meeting.agenda_closed``.
    """
    queries.lock_meeting(session, meeting.id)
    current_items = item_queries.list_item_entities(session, meeting.id)
    order, index, has_parent = [item.id for item in current_items], 0, False
    ids_by_heading = _map_ids_by_heading(current_items)
    for row in item_queries.load_agenda(session, source.id):
        existing_id = ids_by_heading.get(row.heading.casefold())
        has_parent = has_parent if row.subordinate else bool(existing_id or row.id in items)
        if existing_id:
            index = order.index(existing_id) + 1
        elif row.id in items:
            copied = row._replace(subordinate=row.subordinate and has_parent)
            order.insert(index, _add_item_from_row(session, actor, meeting, copied, with_texts=with_texts).id)
            index += 1
    agenda.order_items(session, actor=actor, meeting=meeting, order=order)


def _add_item_from_row(
    session: Session, actor: Actor | None, meeting: Meeting, row: ItemRow, *, with_texts: bool
) -> AgendaItem:
    item = agenda.add_item(
        session,
        actor=actor,
        meeting=meeting,
        heading=row.heading,
        kind=row.kind,
        presenter=row.presenter,
        subordinate=row.subordinate,
        background=row.background if with_texts else "",
        clauses=row.clauses if with_texts else (),
        details=replace(row.details, secrecy=row.secrecy),  # whatever its source
    )
    if row.standing is StandingPart.NONE:
        session.add(ItemCopy(agenda_item_id=item.id, original_id=row.id))
    annex_references.carry_references(session, item, row.citing_text, {})
    return item
