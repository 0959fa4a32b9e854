"""Restoring a removed agenda item or § from its audit log entry.

The package's ``__init__`` must not import this module: the minutes' services import that one.
"""

from sqlalchemy.orm import Session

from app.association.register.domain.rulings import MatterRuling
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.database.audit_log import AuditEntry
from app.meetings.agenda import queries
from app.meetings.agenda.domain import ItemDetails, ItemKind, StandingPart
from app.meetings.agenda.models import AgendaItem, Meeting, WaitingMatter
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.services import agenda, annexes
from app.meetings.minutes.services import writing


def put_back(session: Session, *, actor: Actor, meeting: Meeting, entry_id: int) -> str:
    """Restore the agenda item or § that an audit entry removed, and return its heading.

    Raises:
        NotFound: it was not removed from this meeting, or has been put back.
        DomainError: the agenda, or the minutes, can no longer be written;
            ``agenda.matter_elsewhere``.
    """
    rows = item_queries.removed(session, meeting.id)
    found = db.or_404(next((row for row in rows if row.id == entry_id), None))
    case_id = found.details.get("case_id")
    if found.details.get("ruling") and not agenda.may_return(session, case_id):
        raise DomainError("agenda.matter_elsewhere")
    if found.action == item_queries.ITEM_REMOVED:
        _put_back_item(session, actor, meeting, found)
    else:
        writing.put_back_paragraph(session, actor, meeting, found)
    agenda.update_case(session, actor=actor, case_id=case_id)
    heading = item_queries.heading_of(found)
    sentence = f"lade tillbaka ”{heading}”"
    audit_log.Recorder("meeting")(session, actor, meeting, "put_back", sentence, entry=found.id)
    return heading


def _put_back_item(session: Session, actor: Actor, meeting: Meeting, entry: AuditEntry) -> None:
    kept = entry.details
    ruling = MatterRuling.from_json(kept.get("ruling"))
    item = agenda.add_item(
        session,
        actor=actor,
        meeting=meeting,
        heading=item_queries.heading_of(entry),
        kind=ItemKind(kept.get("kind", ItemKind.DECISION)),
        background=AgendaItem.background.read(
            kept.get("background"),
            kept.get("background_blocks"),
            marked=bool(kept.get("marked_up")),
        ),
        presenter=kept.get("presenter", ""),
        clauses=kept.get("clauses", ())[len(ruling.clauses) if ruling else 0 :],
        ruling=ruling,
        case_id=kept.get("case_id"),
        standing=StandingPart(kept.get("standing", StandingPart.NONE)),
        subordinate=kept.get("subordinate", False),
        details=ItemDetails(**kept.get("more", {})),
        former_id=kept.get("item_id"),
    )
    for matter_id in kept.get("matters", ()):
        matter = session.get(WaitingMatter, matter_id)
        if matter is not None and matter.waits:
            matter.agenda_item_id = item.id
    papers = kept.get("papers", ())
    annexes.add_stored(session, actor=actor, meeting=meeting, item_id=item.id, papers=papers)
    if "order" in kept:
        order = [one.id for one in item_queries.items(session, meeting.id) if one is not item]
        above = kept["order"][: kept["order"].index(kept["item_id"])]
        order.insert(max((order.index(n) + 1 for n in above if n in order), default=0), item.id)
        agenda.order_items(session, actor=actor, meeting=meeting, order=order)
        _number_as_sent(session, meeting, item, kept["item_id"])


def _number_as_sent(session: Session, meeting: Meeting, item: AgendaItem, former_id: int) -> None:
    """Give an item and its annexes the numbers that the last summons has for them (rule SUM)."""
    sent = queries.last_document(session, meeting.id)
    for was in sent.data.get("arenden", ()) if sent else ():
        if was["id"] == item.id == former_id:
            item.sent_as = was["nr"]
            numbers = {(one["titel"], one.get("sha256")): int(one["nr"]) for one in was["bilagor"]}
            for paper in item_queries.papers_of(session, item):
                paper.number = numbers.pop((paper.title, paper.file_version.sha256), paper.number)
