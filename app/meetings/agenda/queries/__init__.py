"""Queries on meetings, agendas and summonses that other packages may use."""

from app.meetings.agenda.queries.items.agenda import (
    find_annex_of_document,
    find_item_about_case,
    find_matter_by_origin,
    list_budget_item_ids,
    list_items_about_case,
    list_matters_of_item,
    list_matters_on_agenda,
    list_meetings_about_case,
    list_meetings_ahead,
    list_meetings_for_case,
    list_meetings_with_open_agenda,
    list_waiting_matters,
    load_agenda,
    map_case_choices,
)
from app.meetings.agenda.queries.meeting.budget_items import budget_cases
from app.meetings.agenda.queries.meeting.meetings import (
    AnnexRow,
    ItemRow,
    Papers,
    allocate_meeting_date,
    find_meeting_id_on_day,
    get_meeting,
    get_meeting_on,
    list_meetings_on_day,
    list_meetings_where,
    lock_meeting,
)
from app.meetings.agenda.queries.summons.deliveries import find_last_summons, find_last_summons_with_document
from app.meetings.agenda.queries.summons.personal_links import compute_withheld
from app.meetings.agenda.queries.summons.replies import ReplyRow, list_replies
from app.meetings.agenda.queries.summons.sent_papers import find_sent_papers, get_annex_for_reader, load_papers
