"""Queries on meetings, agendas and summonses that other packages may use."""

from app.meetings.agenda.queries.agenda import (
    annex_of_document,
    budget_item_ids,
    cases_for_items,
    item_about,
    list_meetings_ahead,
    list_meetings_for_case,
    matter_from,
    matters_of_item,
    meetings_about,
    meetings_with_open_agenda,
    taken_up_at,
    waiting,
)
from app.meetings.agenda.queries.budget import budget_cases
from app.meetings.agenda.queries.by_link import withheld
from app.meetings.agenda.queries.meetings import (
    AnnexRow,
    ItemRow,
    Papers,
    free_occasion,
    lock_meeting,
    meeting,
    meeting_on,
    meeting_that_day,
    meetings,
    meetings_that_day,
)
from app.meetings.agenda.queries.replies import ReplyRow, replies
from app.meetings.agenda.queries.sending import last_document, last_summons
from app.meetings.agenda.queries.sent import annex_read, papers, sent_papers
