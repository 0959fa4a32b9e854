"""Registers the applying package with the application."""

from flask import Flask

from app.association.organisation.services.duties import duties
from app.association.personal_links.services import link_kinds
from app.association.register.services import hooks as register_hooks
from app.association.register.services.followers import record_corrected
from app.association.register.services.readers import exposures
from app.association.saved_mail import services as saved_mail
from app.association.saved_mail.services import follow_ups
from app.funding.applying import queries
from app.funding.applying.domain import checks
from app.funding.applying.domain import completions as completion_rules
from app.funding.applying.domain import invitations as invitation_rules
from app.funding.applying.routes import (
    changes,
    collaborators,
    completions,
    drafts,
    invitations,
    questions,
    start,
    submissions,
)
from app.funding.applying.services import (
    attachments,
    board_day,
    completions_by_mail,
    declines,
    handover,
    misfiled_attachments,
)
from app.funding.applying.services.corrections import on_record_corrected
from app.funding.applying.services.invitations import delete_old_invitations, list_link_kinds
from app.kernel.core import errors
from app.kernel.jobs import worker
from app.meetings.agenda.queries.meeting.notice_recipients import other_recipients
from app.meetings.agenda.queries.summons.sent_papers import withdrawn_cases
from app.meetings.agenda.services.meeting.change_notices import others_notified
from app.meetings.agenda.services.meeting.resumption import resumption_changed


def init_app(app: Flask) -> None:
    duties.subscribe(handover.list_duties)
    link_kinds.subscribe(list_link_kinds)
    errors.register_messages(checks.SENTENCES)
    errors.register_messages(completion_rules.SENTENCES)
    errors.register_messages(invitation_rules.SENTENCES)
    app.register_blueprint(invitations.pages)
    worker.periodic_tasks.subscribe(worker.throttle(delete_old_invitations, worker.SWEEP_INTERVAL))
    register_hooks.matters_waiting.subscribe(declines.list_declines_awaiting_agenda)
    register_hooks.matter_called.subscribe(declines.put_decline_on_agenda)
    other_recipients.subscribe(board_day.list_notice_recipients)
    others_notified.subscribe(board_day.on_change_notice)
    withdrawn_cases.provide(queries.map_withdrawn_cases)
    resumption_changed.subscribe(board_day.on_resumption)
    record_corrected.subscribe(on_record_corrected)
    exposures.subscribe(misfiled_attachments.list_exposures)
    saved_mail.destinations.subscribe(attachments.list_applications)
    saved_mail.attachment_sent.subscribe(attachments.on_attachment_sent)
    follow_ups.offered.subscribe(completions_by_mail.list_follow_ups)
    exposures.subscribe(completions_by_mail.list_exposures)
