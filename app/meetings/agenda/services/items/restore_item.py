"""Restoring a removed agenda item or § from its audit log entry.

The package's ``__init__`` must not import this module: the minutes' services import that one.
"""

from sqlalchemy.orm import Session

from app.association.register.domain.rulings import MatterRuling
from app.association.register.services import hooks as register_hooks
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.database.audit_log import AuditEntry
from app.meetings.agenda import queries
from app.meetings.agenda.domain.annexes.annex_references import CitingText, parse_references
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind, StandingPart
from app.meetings.agenda.domain.meeting.states import UNSENT
from app.meetings.agenda.models import AgendaItem, Meeting, WaitingMatter
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.annexes import annex_files, annex_references
from app.meetings.agenda.services.items import agenda, reported_item, secrecy_marks
from app.meetings.minutes.services.paragraphs import paragraph_edits


def restore_removed(session: Session, *, actor: Actor, meeting: Meeting, entry_id: int) -> str:
    """Restore the agenda item or § that an audit entry removed, and return its heading.

    Raises:
        NotFound: it was not removed from this meeting, or has been put back.
        DomainError: the agenda, or the minutes, can no longer be written;
            ``agenda.matter_elsewhere``, ``agenda.proposal_outdated``.
    """
    entries = item_queries.list_removal_entries(session, meeting.id)
    entry = db.or_404(next((row for row in entries if row.id == entry_id), None))
    case_id = entry.details.get("case_id")
    if entry.details.get("ruling") and not agenda.can_restore_ruling_item(session, case_id):
        raise DomainError("agenda.matter_elsewhere")
    if entry.action == item_queries.ITEM_REMOVED:
        _require_current_proposal(session, case_id, MatterRuling.from_json(entry.details.get("ruling")))
        _restore_item(session, actor, meeting, entry)
    else:
        paragraph_edits.restore_paragraph(session, actor, meeting, entry)
    agenda.notify_case_of_agenda_change(session, actor=actor, case_id=case_id)
    if case_id is not None:
        agenda.case_returned(session, actor, case_id)
    heading = item_queries.get_removed_heading(entry)
    sentence = f"lade tillbaka ”{heading}”"
    audit_log.Recorder("meeting")(session, actor, meeting, "put_back", sentence, entry=entry.id)
    return heading


def _require_current_proposal(session: Session, case_id: int | None, ruling: MatterRuling | None) -> None:
    """Refuse a proposal that its matter has outgrown since the item was removed, as by a completion."""
    if ruling and not ruling.verdict.postpones and (matter := register_hooks.find_matter(session, case_id)):
        try:
            matter.check_ruling(ruling)
        except DomainError as error:
            raise DomainError("agenda.proposal_outdated") from error


def _restore_item(session: Session, actor: Actor, meeting: Meeting, entry: AuditEntry) -> None:
    """Recreate a removed item with its annexes, waiting matters, position and numbers."""
    details = entry.details
    ruling = MatterRuling.from_json(details.get("ruling"))
    item = agenda.add_item(
        session,
        actor=actor,
        meeting=meeting,
        heading=item_queries.get_removed_heading(entry),
        kind=ItemKind(details.get("kind", ItemKind.DECISION)),
        background=AgendaItem.background.read(
            details.get("background"), details.get("background_blocks"), marked=bool(details.get("marked_up"))
        ),
        presenter=details.get("presenter", ""),
        clauses=details.get("clauses", ())[len(ruling.clauses) if ruling else 0 :],
        ruling=ruling,
        case_id=details.get("case_id"),
        standing=StandingPart(details.get("standing", StandingPart.NONE)),
        subordinate=details.get("subordinate", False),
        details=ItemDetails(**details.get("more", {})),
        former_id=details.get("item_id"),
    )
    lost_records = []  # taken back, or taken up elsewhere
    for matter_id in details.get("matters", ()):
        matter = session.get(WaitingMatter, matter_id)
        if matter is not None and matter.waits:
            matter.agenda_item_id = item.id
        elif matter is not None and matter.record_id:
            lost_records.append(matter)
    secrecy_marks.restore_links(session, item, details.get("links", {"quoted": details.get("matters", ())}))
    papers = details.get("papers", ())
    annex_files.attach_stored_files(session, actor=actor, meeting=meeting, item_id=item.id, papers=papers)
    secrecy_marks.follow_marks(session, item, is_new=False)
    if "order" in details:
        items = item_queries.list_item_entities(session, meeting.id)
        order = [other_item.id for other_item in items if other_item is not item]
        ids_above = details["order"][: details["order"].index(details["item_id"])]
        order.insert(max((order.index(n) + 1 for n in ids_above if n in order), default=0), item.id)
        agenda.order_items(session, actor=actor, meeting=meeting, order=order)
        if details.get("parent_id") not in {None, item_queries.find_parent_id(session, item)}:
            item.subordinate = False  # rather than stand under another heading
        with agenda.changing_annexes(session, meeting):
            _restore_sent_numbers(session, meeting, item, details["item_id"])
    source = CitingText(item.wording, parse_references(details.get("annex_references")))
    files = dict(zip(details.get("annex_ids", ()), (file_id for _, file_id, _ in papers), strict=False))
    annex_references.carry_references(session, item, source, files)
    for matter in lost_records:
        reported_item.strike_record(session, actor, item, matter)


def _restore_sent_numbers(session: Session, meeting: Meeting, item: AgendaItem, former_id: int) -> None:
    """Give an item and its annexes the numbers that the last summons has for them (rule SUM)."""
    summons = queries.find_last_summons_with_document(session, meeting.id)
    for sent_item in summons.data.get("arenden", ()) if summons else ():
        if sent_item["id"] == item.id == former_id:
            item.sent_as = sent_item["nr"]
            numbers = {
                (sent_annex["titel"], sent_annex.get("sha256")): int(sent_annex["nr"])
                for sent_annex in sent_item["bilagor"]
            }
            for annex in item_queries.list_item_annexes(session, item) if meeting.state not in UNSENT else ():
                annex.number = numbers.pop((annex.title, annex.file_version.sha256), annex.number)
