"""What other packages may do with meetings, agendas and summonses."""

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook, PanelLink
from app.meetings.agenda.documents import SinceSent, since_sent
from app.meetings.agenda.domain import Panel, PaperPanel
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.notifications import calendar_event
from app.meetings.agenda.queries import AnnexRow
from app.meetings.agenda.services.agenda import case_left, previous_changed, step, wait_again
from app.meetings.agenda.services.planning import create_meeting
from app.meetings.agenda.services.summoning import draft_summons, summons_data
from app.meetings.agenda.services.waiting import drop, put_back_other, wait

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
