"""Registers the preparation package with the application."""

from flask import Flask

from app.association.bounces.services import misaddressed, outdated
from app.association.organisation.services.body_closure import open_work
from app.association.organisation.services.duties import duties
from app.association.personal_links.services import link_kinds
from app.association.register.services import hooks as register_hooks
from app.association.saved_mail.services import follow_ups
from app.documents.screening.queries import outgoing_files
from app.funding.applications.domain.states import STANCE_WORDS
from app.funding.preparation import domain, notifications
from app.funding.preparation.queries import select_attached_file_ids
from app.funding.preparation.queries import summonses as summons_queries
from app.funding.preparation.queries.for_board import list_waiting_matters
from app.funding.preparation.queries.round_table import build_round_table
from app.funding.preparation.routes import (
    agenda,
    application_page,
    assignment,
    group_meetings,
    meeting_link,
    opinions,
    opinions_by_office,
    personal_links,
    rounds,
    send_summons,
)
from app.funding.preparation.services.board import agenda as agenda_services
from app.funding.preparation.services.board.annex_offers import offer_group_reports
from app.funding.preparation.services.board.briefs import renew_briefs
from app.funding.preparation.services.board.matter import find_application_matter
from app.funding.preparation.services.board.proposal_updates import follow_names_after_unlocking
from app.funding.preparation.services.board.send_to_board import attach_report, list_outdated_annexes, renew_reports
from app.funding.preparation.services.group_meeting import calendar, calendar_events, recipients, replies_by_mail
from app.funding.preparation.services.group_meeting.dissolved_group import load_open_work
from app.funding.preparation.services.group_meeting.send_summons import list_misaddressed
from app.funding.preparation.services.group_meeting.summons_content import add_attested_commissions
from app.funding.preparation.services.opinions import handover
from app.funding.preparation.services.opinions import rounds as round_services
from app.funding.preparation.services.opinions.personal_links import list_link_kinds
from app.kernel.core import errors, todo
from app.kernel.jobs import worker
from app.kernel.mail.outbox import quotes_secret
from app.meetings.agenda.documents import round_table
from app.meetings.agenda.services import (
    annex_offers,
    calendar_entries,
    matter_taken_up,
    outdated_annexes,
    summons_leaving,
    unscheduled,
)
from app.meetings.agenda.services.items.waiting_matters import default_backgrounds
from app.meetings.calendar.services import feed_events
from app.meetings.minutes.services import attested, attested_immediately, unlocked


def init_app(app: Flask) -> None:
    duties.subscribe(handover.list_duties)
    open_work.subscribe(load_open_work)
    link_kinds.subscribe(list_link_kinds)
    errors.register_messages(domain.SENTENCES)
    app.jinja_env.globals.update(
        stance_words=STANCE_WORDS,
        ground_words=domain.GROUND_WORDS,
        opinion_tag=domain.choose_opinion_tag,
        application_status=application_page.get_status,
    )
    app.register_blueprint(personal_links.pages)
    register_hooks.matter_of_case.subscribe(find_application_matter)
    register_hooks.matters_waiting.subscribe(list_waiting_matters)
    register_hooks.recusal_hints.subscribe(round_services.map_board_recusal_hints)
    default_backgrounds.subscribe(agenda_services.build_case_background)
    annex_offers.subscribe(offer_group_reports)
    matter_taken_up.subscribe(attach_report)
    outdated_annexes.provide(list_outdated_annexes)
    round_table.provide(build_round_table)
    summons_leaving.subscribe(renew_briefs)
    summons_leaving.subscribe(renew_reports)
    attested.subscribe(add_attested_commissions)
    attested_immediately.subscribe(add_attested_commissions)
    unlocked.subscribe(follow_names_after_unlocking)
    outgoing_files.subscribe(select_attached_file_ids)
    outgoing_files.subscribe(summons_queries.select_point_file_ids)
    app.register_blueprint(meeting_link.pages)
    link_kinds.subscribe(recipients.list_link_kinds)
    calendar_entries.subscribe(calendar.list_meetings)
    unscheduled.subscribe(calendar.list_unscheduled)
    todo.tasks.subscribe(send_summons.list_sending_tasks)
    feed_events.subscribe(calendar_events.list_feed_events)
    follow_ups.offered.subscribe(replies_by_mail.list_follow_ups)
    misaddressed.subscribe(list_misaddressed)
    outdated.subscribe(summons_queries.is_email_outdated)
    worker.periodic_tasks.subscribe(notifications.send_receipts)
    quotes_secret.subscribe(summons_queries.names_confidential_application)
