"""What other capabilities may do with meetings, agendas and summonses."""

from sqlalchemy.orm import Session

from app.kernel.actor import Actor
from app.kernel.hooks import Hook, PanelLink
from app.meetings.documents import SinceSent, since_sent
from app.meetings.domain import Panel, PaperPanel
from app.meetings.models import Meeting
from app.meetings.notifications import calendar_event
from app.meetings.queries import AnnexRow
from app.meetings.services.agenda import case_left, previous_changed, step, wait_again
from app.meetings.services.planning import create_meeting
from app.meetings.services.summoning import draft_summons, summons_data
from app.meetings.services.waiting import drop, put_back_other, wait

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
