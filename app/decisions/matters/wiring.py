"""Registers the matters package with the application."""

from typing import TYPE_CHECKING

from flask import Flask
from sqlalchemy.orm import Session

from app.association.register.domain import authority
from app.association.register.services import hooks as register_hooks
from app.decisions.after_meeting import services as after_meeting
from app.decisions.matters import cli, domain, routes
from app.decisions.matters.queries import between_meetings
from app.decisions.matters.routes import appeals, findings, recusals
from app.decisions.matters.services import audit, lifecycle, signed_paragraphs
from app.decisions.matters.services.recusals import map_hints
from app.kernel.cli import audit_commands
from app.kernel.core import errors, todo
from app.kernel.core.actor import Actor
from app.kernel.jobs import worker
from app.kernel.ops.upgrade import upgraded
from app.meetings.agenda.queries.summons.sent_papers import settled_between_meetings
from app.meetings.corrections.services.drafts import ruling_correction_proposed
from app.meetings.corrections.services.registration import ruling_corrected, text_corrected
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes
from app.meetings.minutes.services import attested, attested_immediately

if TYPE_CHECKING:
    from app.meetings.corrections.models import Correction


def _audit_signed_minutes(session: Session, _actor: Actor | None, minutes: AttestedMinutes) -> None:
    audit.store_meeting_findings(session, minutes.meeting_id)


def _audit_corrected_minutes(session: Session, _actor: Actor, correction: Correction) -> None:
    audit.store_meeting_findings(session, correction.meeting_id)


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES | authority.SENTENCES)
    app.register_blueprint(routes.pages)
    app.register_blueprint(findings.pages)
    app.register_blueprint(recusals.pages)
    app.register_blueprint(appeals.pages)
    app.add_template_filter(appeals.build_doubt_url, "doubt_url")
    after_meeting.sections.subscribe(appeals.render_section)
    register_hooks.case_panels.subscribe(appeals.build_case_panel)
    todo.tasks.subscribe(appeals.list_tasks)
    register_hooks.case_panels.subscribe(recusals.build_case_panel)
    register_hooks.recusal_hints.subscribe(map_hints)
    audit_commands.add_command(cli.audit_decisions)
    register_hooks.decision_recorded.subscribe(signed_paragraphs.on_decision_recorded)
    register_hooks.treatment_changed.subscribe(lifecycle.sync_agenda_stage)
    register_hooks.matter_called.subscribe(lifecycle.call_up_matter)
    settled_between_meetings.provide(between_meetings.map_settled)
    ruling_correction_proposed.subscribe(signed_paragraphs.check_correction)
    ruling_corrected.subscribe(signed_paragraphs.on_corrected)
    todo.tasks.subscribe(routes.list_tasks)
    todo.tasks.subscribe(findings.list_tasks)
    attested.subscribe(_audit_signed_minutes)
    attested_immediately.subscribe(_audit_signed_minutes)
    text_corrected.subscribe(_audit_corrected_minutes)
    upgraded.subscribe(audit.check_after_upgrade)
    worker.long_jobs.subscribe(audit.run_check_if_due)
