"""Decide whether a sent summons must be revised because the meeting has changed, and by which day (rule SUM).

The result becomes a task for the office. A removed item is urgent. A new day or a new member needs the same notice as
a first summons. Any other change can wait until the day of the meeting.
"""

from datetime import date
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.meetings.agenda import documents, queries
from app.meetings.agenda.domain.summons import revision_text
from app.meetings.agenda.domain.summons.deadline import last_summons_day
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.meeting.time_and_place import get_present_occasion
from app.meetings.agenda.queries.summons.deliveries import load_convened
from app.meetings.agenda.queries.summons.sent_papers import is_moved


class Revision(NamedTuple):
    due: date
    rule: str  # the reason, as the office's task shows it


def plan_revision(session: Session, meeting: Meeting, today: date) -> Revision | None:
    """Return when a revised summons is due, or None. New hours, a new place or a new link need only a notice."""
    sent = queries.find_last_summons_with_document(session, meeting.id)
    context = documents.build_summons_context(session, meeting, sent)  # the data of a summons that is sent now
    if sent is None or not context["andringar"]:  # "andringar" lists its differences from the sent one
        return None
    if revision_text.has_removed_items(sent.data, context):
        return Revision(today, "Ett ärende i kallelsen har utgått")
    in_time = max(today, last_summons_day(meeting.held_on, settings_queries.get_charter(session).summons_days))
    if is_moved(meeting, sent):
        return Revision(in_time, "Kallelsen och handlingarna anger den tidigare dagen")
    convened = load_convened(session, meeting)
    summoned_ids = {row.person_id for row in sent.recipients}
    if any(person.person_id not in summoned_ids for person in (*convened.regulars, *convened.substitutes)):
        return Revision(in_time, "En ny ledamot eller ersättare har inte fått kallelsen")
    # Give the sent summons the present time and place, so that only other changes count.
    sent_with_new_time = {**sent.data, "tid": sent.data["tid"] | get_present_occasion(meeting).as_time()}
    if revision_text.describe_changes(sent_with_new_time, context):
        return Revision(meeting.day, "Något har ändrats sedan kallelsen skickades")
    return None
