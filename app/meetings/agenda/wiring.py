"""Registers the agenda package with the application."""

from flask import Flask

from app.association.bounces.services import addressed_at, misaddressed, outdated, written_anew
from app.association.organisation.services.closing import open_work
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
from app.meetings.agenda import domain, routes
from app.meetings.agenda.domain.outside import SENTENCES as OUTSIDE_SENTENCES
from app.meetings.agenda.domain.reported import SENTENCES as REPORTED_SENTENCES
from app.meetings.agenda.queries import sending
from app.meetings.agenda.queries.addresses import is_summons
from app.meetings.agenda.queries.by_link import map_frozen_marks, select_annex_file_ids
from app.meetings.agenda.queries.meetings import MovedMeeting, select_meeting_case_ids
from app.meetings.agenda.queries.replies import is_email_outdated
from app.meetings.agenda.queries.reported import map_notes
from app.meetings.agenda.routes import (  # add pages
    agenda,
    by_link,
    change_notices,
    headings,
    listing,
    offers,
    outside,
    parts,
    planning,
    reported,
    summons,
    tasks,
    withdrawing,
    workspace,
)
from app.meetings.agenda.routes.summons import find_stopped_summons_url
from app.meetings.agenda.services import (
    attachments,
    handover,
    inviting,
    reminders,
    replies_by_mail,
    replying,
    reporting,
    resending,
    returned_links,
    summoning,
)
from app.meetings.agenda.services.closing import load_open_work
from app.meetings.agenda.services.withdrawing import list_exposures


def init_app(app: Flask) -> None:
    duties.subscribe(handover.list_duties)
    open_work.subscribe(load_open_work)
    link_kinds.subscribe(returned_links.list_link_kinds)
    errors.register_messages(domain.SENTENCES)
    errors.register_messages(OUTSIDE_SENTENCES)
    app.url_map.converters["day"] = routes.DayConverter
    app.register_blueprint(routes.pages)
    app.register_blueprint(by_link.pages)
    app.register_blueprint(reported.pages)
    errors.register_messages(REPORTED_SENTENCES)
    followers.record_changed.subscribe(reporting.on_record_changed)
    followers.records_ended.subscribe(reporting.on_records_ended)
    followers.report_notes.provide(map_notes)
    app.add_template_global(parts.list_draft_rows, "agenda_draft_rows")
    app.add_template_global(parts.item_url, "agenda_item_url")
    app.add_template_global(parts.append_open_item, "open_agenda_item")
    app.register_error_handler(MovedMeeting, routes.redirect_moved_meeting)
    register_renderer("kallelse", summoning.render_summons)
    register_hooks.case_panels.subscribe(workspace.build_case_panel)
    register_hooks.meeting_cases.subscribe(select_meeting_case_ids)
    addressed_at.subscribe(find_stopped_summons_url)
    misaddressed.subscribe(resending.list_misaddressed)
    outdated.subscribe(is_email_outdated)
    written_anew.provide(is_summons)
    follow_ups.offered.subscribe(replies_by_mail.list_follow_ups)
    exposures.subscribe(list_exposures)
    saved_mail.destinations.subscribe(attachments.list_items)
    saved_mail.attachment_sent.subscribe(attachments.on_attachment_sent)
    outgoing_files.subscribe(select_annex_file_ids)
    summoning.summons_sent.subscribe(inviting.on_summons_sent)
    seat_used.subscribe(sending.was_summoned_during_seat)
    todo.tasks.subscribe(tasks.list_summons_tasks)
    todo.tasks.subscribe(agenda.list_author_tasks)
    todo.tasks.subscribe(tasks.list_reply_tasks)
    awaited.subscribe(reminders.list_awaited_replies)
    urgently_awaited.subscribe(reminders.list_awaited)
    worker.periodic_tasks.subscribe(worker.throttle(replying.update_substitutes_after_lost_seats))
    printed_marks.subscribe(map_frozen_marks)
