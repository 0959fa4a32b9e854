"""Services on meetings, agendas and summonses that other packages may use."""

from datetime import date

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.core.panels import PanelLink
from app.meetings.agenda.documents import ChangesSinceSummons, compute_changes_since_summons
from app.meetings.agenda.domain.meeting.calendar import CalendarEntry
from app.meetings.agenda.domain.meeting.panels import Panel
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.notifications import build_calendar_event, build_resumed_event, name_association
from app.meetings.agenda.services.annexes.annex_files import (
    add_paragraph_annex,
    attach_stored_files,
    remove_paragraph_annex,
    set_ruling_annex,
)
from app.meetings.agenda.services.annexes.annex_offers import annex_offers, list_offers
from app.meetings.agenda.services.annexes.annex_withdrawal import readable_annexes_changed
from app.meetings.agenda.services.items.agenda import (
    begin_agenda,
    edit_item,
    notify_case_of_agenda_change,
    previous_changed,
    transition_meeting,
    update_item,
)
from app.meetings.agenda.services.items.waiting_matters import (
    delete_matter,
    drop_matter,
    enqueue_matter,
    matter_taken_up,
    put_case_on_agenda,
    replace_ruling,
    reword_matter,
    take_case_off_agenda,
    take_up_matter,
)
from app.meetings.agenda.services.meeting.planning import create_meeting
from app.meetings.agenda.services.summons.personal_links import detach_queued_packets
from app.meetings.agenda.services.summons.send_summons import (
    build_draft_context,
    outdated_annexes,
    render_draft_summons,
    summons_leaving,
    summons_sent,
)
from app.meetings.agenda.services.summons.sent_elsewhere import record_past_summons

calendar_entries: Hook[[Session, Actor, date], list[CalendarEntry]] = Hook()
"""Subscribers return the other meetings that a user may see in the calendar, from a day on."""

unscheduled: Hook[[Session, Actor], list[PanelLink]] = Hook()
"""Subscribers return the applications that the user has yet to choose a meeting for."""

workspace_panels: Hook[[Session, Meeting, Actor], Panel] = Hook()
"""Answers with what minutes and publication show on the meeting's page."""
