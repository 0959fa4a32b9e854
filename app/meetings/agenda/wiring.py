"""Registers the agenda package with the application."""

from flask import Flask

from app.association.bounces.services import addressed_at, misaddressed, outdated, written_anew
from app.association.organisation.services.body_closure import open_work
from app.association.organisation.services.duties import duties
from app.association.organisation.services.seats import seat_used
from app.association.personal_links.services import link_kinds
from app.association.register.services import followers
from app.association.register.services import hooks as register_hooks
from app.association.register.services.readers import exposures
from app.association.reminders.services import awaited, urgently_awaited
from app.association.saved_mail import services as saved_mail
from app.association.saved_mail.services import follow_ups
from app.documents.files.services import register_renderer
from app.documents.screening.queries import outgoing_files
from app.documents.secret_text.queries.files import printed_marks
from app.kernel.core import errors, todo
from app.kernel.jobs import worker
from app.meetings.agenda import routes
from app.meetings.agenda.domain import error_messages
from app.meetings.agenda.domain.items.reported_records import SENTENCES as REPORTED_SENTENCES
from app.meetings.agenda.domain.summons.sent_elsewhere import SENTENCES as OUTSIDE_SENTENCES
from app.meetings.agenda.queries.items.reported_records import map_notes
from app.meetings.agenda.queries.meeting.meetings import MovedMeeting, select_meeting_case_ids
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.queries.summons.addresses import is_summons
from app.meetings.agenda.queries.summons.personal_links import map_frozen_marks, select_annex_file_ids
from app.meetings.agenda.queries.summons.replies import is_email_outdated
from app.meetings.agenda.routes import page_helpers
from app.meetings.agenda.routes.annexes import annex_offers, annex_withdrawal
from app.meetings.agenda.routes.items import agenda, headings, reported_records
from app.meetings.agenda.routes.meeting import change_notices, meeting_list, planning, tasks, workspace
from app.meetings.agenda.routes.summons import personal_links, send_summons, sent_elsewhere
from app.meetings.agenda.routes.summons.send_summons import find_stopped_summons_url
from app.meetings.agenda.services.annexes import email_attachments
from app.meetings.agenda.services.annexes.annex_withdrawal import list_exposures
from app.meetings.agenda.services.items import reported_records as record_services
from app.meetings.agenda.services.meeting import handover
from app.meetings.agenda.services.meeting.dissolved_body import load_open_work
from app.meetings.agenda.services.summons import (
    guests,
    reminders,
    replies,
    replies_by_mail,
    resend_summons,
    returned_links,
)
from app.meetings.agenda.services.summons import send_summons as summons_services


def init_app(app: Flask) -> None:
    duties.subscribe(handover.list_duties)
    open_work.subscribe(load_open_work)
    link_kinds.subscribe(returned_links.list_link_kinds)
    errors.register_messages(error_messages.SENTENCES)
    errors.register_messages(OUTSIDE_SENTENCES)
    app.url_map.converters["day"] = routes.DayConverter
    app.register_blueprint(routes.pages)
    app.register_blueprint(personal_links.pages)
    app.register_blueprint(reported_records.pages)
    errors.register_messages(REPORTED_SENTENCES)
    followers.record_changed.subscribe(record_services.on_record_changed)
    followers.records_ended.subscribe(record_services.on_records_ended)
    followers.report_notes.provide(map_notes)
    app.add_template_global(page_helpers.list_draft_rows, "agenda_draft_rows")
    app.add_template_global(page_helpers.item_url, "agenda_item_url")
    app.add_template_global(page_helpers.append_open_item, "open_agenda_item")
    app.register_error_handler(MovedMeeting, routes.redirect_moved_meeting)
    register_renderer("kallelse", summons_services.render_summons)
    register_hooks.case_panels.subscribe(workspace.build_case_panel)
    register_hooks.meeting_cases.subscribe(select_meeting_case_ids)
    addressed_at.subscribe(find_stopped_summons_url)
    misaddressed.subscribe(resend_summons.list_misaddressed)
    outdated.subscribe(is_email_outdated)
    written_anew.provide(is_summons)
    follow_ups.offered.subscribe(replies_by_mail.list_follow_ups)
    exposures.subscribe(list_exposures)
    saved_mail.destinations.subscribe(email_attachments.list_items)
    saved_mail.attachment_sent.subscribe(email_attachments.on_attachment_sent)
    outgoing_files.subscribe(select_annex_file_ids)
    summons_services.summons_sent.subscribe(guests.on_summons_sent)
    seat_used.subscribe(deliveries.was_summoned_during_seat)
    todo.tasks.subscribe(tasks.list_summons_tasks)
    todo.tasks.subscribe(agenda.list_author_tasks)
    todo.tasks.subscribe(tasks.list_reply_tasks)
    awaited.subscribe(reminders.list_awaited_replies)
    urgently_awaited.subscribe(reminders.list_awaited)
    worker.periodic_tasks.subscribe(worker.throttle(replies.update_substitutes_after_lost_seats))
    printed_marks.subscribe(map_frozen_marks)
