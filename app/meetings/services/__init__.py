"""Everything that can be done with meetings, agendas and summonses."""

from sqlalchemy.orm import Session

from app.kernel.actor import Actor
from app.kernel.hooks import Hook, PanelLink
from app.meetings.documents import SinceSent, since_sent
from app.meetings.domain import Panel, PaperPanel
from app.meetings.models import Meeting
from app.meetings.notifications import calendar_event
from app.meetings.queries import AnnexRow
from app.meetings.services.agenda import (
    add_item,
    case_left,
    edit_item,
    move_item,
    order_items,
    previous_changed,
    remove_item,
    step,
    wait_again,
)
from app.meetings.services.annexes import add_annex, edit_annex, remove_annex
from app.meetings.services.planning import (
    create_meeting,
    edit_meeting,
    reinstate_meeting,
    set_invitees,
)
from app.meetings.services.summoning import (
    cancel_meeting,
    draft_summons,
    remember_opening,
    render_summons,
    send_summons,
    summons_data,
    whom_it_concerns,
)
from app.meetings.services.waiting import (
    copy_item,
    drop,
    put_back,
    put_back_other,
    set_authors,
    take_up,
    wait,
)

own_notes: Hook[[Session, int, int], list[tuple[int | None, str]]] = Hook("meetings.own_notes")
"""Answers with a person's own notes on a meeting: the agenda item's id, and the text."""

held_earlier: Hook[[Session, Actor], list[tuple[int, PanelLink]]] = Hook("meetings.held_earlier")
"""Answers with the meetings from before Klubba that somebody may read of, each with its year."""

workspace_panels: Hook[[Session, Meeting, Actor], Panel] = Hook("meetings.workspace_panels")
"""Answers with what minutes and publication show on the meeting's page."""

paper_panels: Hook[[Session, Meeting, Actor], PaperPanel | None] = Hook("meetings.paper_panels")
"""Answers with what others show beside the summons, None to those whom it does not concern."""

may_read_annex: Hook[[Session, Actor, AnnexRow], bool] = Hook("meetings.may_read_annex")
"""Answers whether somebody may read an annex for another reason than a seat in the body."""
