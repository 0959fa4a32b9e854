"""The one way in which an agenda item and its brief follow the office's proposal.

They follow it until the summons is sent. From then on only ``update_item`` changes them, at the
office's own press, and ``Placement.differs`` holds until it has acted.
"""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import format_mid_sentence
from app.association.register.domain.rulings import MatterRuling
from app.association.register.domain.wording import format_advice, list_wordings
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.funding.preparation.services.board import briefs
from app.funding.rulings import queries
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.queries.agenda import find_placement, is_unsent
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN

if TYPE_CHECKING:
    from app.meetings.agenda.models import AgendaItem


def follow_proposal(
    session: Session, actor: Actor, application: Application, proposed: Ruling, former: Ruling | None
) -> None:
    """Rewrite the items about an application that no summons has sent, and their briefs."""
    for item in agenda_queries.list_items_about_case(session, application_queries.get_case_id(application)):
        if item.meeting.state not in AGENDA_OPEN:
            continue
        agenda_queries.lock_meeting(session, item.meeting_id)  # a summons may be on its way out
        session.refresh(item)
        if not is_unsent(item):
            continue
        ruling = queries.build_matter_ruling(session, application, proposed)
        if item.ruling:
            agenda_services.replace_ruling(session, actor, item, ruling)
        elif former:
            former_ruling = queries.build_matter_ruling(session, application, former)
            _reword(session, actor, application, item, former_ruling, ruling)
        briefs.renew_attached_brief(session, actor, application, item)


def catch_up(session: Session, actor: Actor | None, case_id: int) -> None:
    """Let an item follow a proposal that was changed while the item was removed or its meeting cancelled."""
    application = application_queries.find_application_for_case(session, case_id)
    placement = find_placement(session, application) if application else None
    if actor and placement and placement.differs:
        follow_proposal(session, actor, placement.application, queries.read_ruling(placement.proposal), None)


def _reword(
    session: Session,
    actor: Actor,
    application: Application,
    item: AgendaItem,
    former: MatterRuling,
    ruling: MatterRuling,
) -> None:
    """Replace the former proposal in an item that holds it in words, unless somebody has changed them.

    A body that only prepares has such an item, and so had every body in 0.1.0 and 0.2.0.
    """
    board = organisation.get_board(session)
    board_name = format_mid_sentence(board.name)
    decides = item.meeting.body_id in {board.id, application.delegated_body_id}
    if decides and application.state is not ApplicationState.ON_AGENDA:
        return
    for wording in list_wordings(former.clauses, str(former.terms.get("reasons") or "")):
        held = wording if decides else format_advice(board_name, wording)
        if item.free_texts[: len(held)] == held:
            advice = () if decides else format_advice(board_name, ruling.clauses)
            agenda_services.update_item(
                session,
                actor,
                item,
                clauses=(*advice, *item.free_texts[len(held) :]),
                ruling=ruling if decides else None,
                kind=ItemKind.DECISION if decides else item.kind,
            )
            return


def update_item(session: Session, *, actor: Actor, application_id: int) -> None:
    """Give a sent item the office's proposal, for a revised summons. Its own text stays."""
    application = application_queries.get_application(session, application_id)
    placement = find_placement(session, application)
    if placement is None:
        raise DomainError("board.not_on_agenda")
    agenda_queries.lock_meeting(session, placement.item.meeting_id)
    if placement.item.meeting.state not in AGENDA_OPEN:
        raise DomainError("board.meeting_begun")
    ruling = queries.build_matter_ruling(session, application, queries.read_ruling(placement.proposal))
    agenda_services.replace_ruling(session, actor, placement.item, ruling)
    briefs.renew_attached_brief(session, actor, application, placement.item)
