"""Amend the facts that the office has typed for an application that came as a file.

The amendment is a completion if the applicant has sent new files, and otherwise a correction of the office's own
typing. Either becomes a new version of the application. Once the decision is locked, only the facts that it does not
rest on can be corrected.
"""

from dataclasses import replace
from datetime import datetime, time

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.agreements.exchange import merge_answers
from app.funding.applications import queries
from app.funding.applications.domain.answer_diff import compare_answers
from app.funding.applications.domain.form import Content
from app.funding.applications.domain.states import RECEIVED_TITLE, UNDECIDED, ApplicationState
from app.funding.applications.models import Application, CompletionRequest
from app.funding.applications.notifications import get_screening_place, list_contacts
from app.funding.applications.services import IN_ANSWERS, record_audit, require_no_personal_numbers
from app.funding.applying.services import collaborators, completions, corrections, misfiled_attachments, submissions
from app.funding.casework.domain.registration import Registration, choose_topic, read_decided_facts
from app.funding.casework.queries.registration import has_unsigned_ruling, is_decision_locked
from app.funding.casework.services.received_files import Received
from app.funding.casework.services.registration import attach_files, save_answers
from app.funding.initiatives.queries import find_initiative_for_application
from app.funding.preparation.queries import list_rounds, map_applied_years
from app.funding.preparation.services.board.proposal_updates import refreshing_agendas
from app.funding.preparation.services.opinions.change_notices import tell_of_completion
from app.funding.rulings.services import proposals
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.text.swedish import format_day

_CLOSED_UNDECIDED = frozenset({ApplicationState.WITHDRAWN, ApplicationState.DISMISSED})


def find_file_obstacle(session: Session, application: Application) -> DomainError | None:
    """Return the reason why the application cannot get new files now, if there is one."""
    if application.state in _CLOSED_UNDECIDED:
        return DomainError("registering.closed")
    has_begun = application.state is ApplicationState.ON_AGENDA and proposals.meeting_has_begun(session, application)
    if application.state not in UNDECIDED or has_begun or has_unsigned_ruling(session, application):
        return DomainError("registering.file_too_late")
    return None


def amend(
    session: Session, *, actor: Actor, application_id: int, version: int, received: Received, facts: Registration
) -> Application:
    """Store the facts as the version after ``version``: a completion of received files, or a correction."""
    application = queries.get_application_for_update(session, application_id)
    if received.files and (obstacle := find_file_obstacle(session, application)):
        raise obstacle
    if version != application.submissions[-1].number:
        raise DomainError("registering.stale")
    # An application to change a grant must keep its topic.
    if (change := application.form.change) and choose_topic(change.before, facts.answers) is not change.topic:
        raise DomainError("registering.other_topic")
    old_name, old_contacts = application.name, list_contacts(session, application)[:1]
    with refreshing_agendas(session, actor, application), corrections.following_names(session, actor, application):
        if received.files and not facts.is_correction:
            _add_completion(session, actor, application, received, facts)
        else:
            _correct(session, actor, application, received, facts)
    _rename_changes(session, actor, application, old_name)
    for contact in old_contacts:
        successor = next(iter(list_contacts(session, application)), None)
        if successor != contact:
            collaborators.retire_contact(session, actor, application, contact.email, successor)
    return application


def correct_name(session: Session, *, actor: Actor, application_id: int, name: str) -> None:
    """Correct the name of an application that the office has not registered. The submitted versions stay as sent."""
    application = queries.get_application_for_update(session, application_id)
    require_no_personal_numbers(session, get_screening_place(application), IN_ANSWERS, name=name)
    old_name = application.name
    if name == old_name:
        raise DomainError("registering.unchanged")
    with refreshing_agendas(session, actor, application), corrections.following_names(session, actor, application):
        application.name = name
        merge_answers(session, actor.name, application, "initiative", {"name": name})
        session.flush()
    record_audit(session, actor, application, "renamed", f"rättade namnet från ”{old_name}” till ”{name}”")
    _rename_changes(session, actor, application, old_name)


def _rename_changes(session: Session, actor: Actor, application: Application, old_name: str) -> None:
    """Pass a corrected name on to the extensions and changes that have inherited it."""
    if application.name != old_name:
        heirs = select(Application.id).filter_by(extends_id=application.id, name=old_name)
        for heir_id in session.scalars(heirs).all():
            correct_name(session, actor=actor, application_id=heir_id, name=application.name)


def _require_same_decided_facts(session: Session, application: Application, typed: Content) -> None:
    """Refuse a correction of anything that the locked decision rests on."""
    stored = queries.get_answers(session, application.id)
    old, new = read_decided_facts(stored), read_decided_facts({**stored, **typed})
    if "initiative" in typed and find_initiative_for_application(session, application.id):  # rule TYPE
        old["direction"], new["direction"] = application.direction, typed["initiative"]["direction"]
    code = "registering.closed" if application.state in _CLOSED_UNDECIDED else "registering.decided"
    for name in sorted({*old, *new}):
        if old.get(name) != new.get(name):
            raise DomainError(code, field=name)


def _correct(session: Session, actor: Actor, application: Application, received: Received, facts: Registration) -> None:
    """Correct the day of arrival, the answers and the file. A new day alone makes no new version."""
    is_redated = facts.received_on != clock.local_date(db.require(application.submitted_at))
    if is_redated:
        corrections.correct_arrival_day(session, actor, application, facts.received_on, "received_on")
    request = queries.find_open_completion_request(session, application.id)
    # The answers to an open request have been edited but not submitted, and would become part of the correction.
    if request and completions.list_changed_page_keys(session, application, request):
        raise DomainError("registering.unsent")
    old_answers = queries.get_answers(session, application.id)
    if not is_decision_locked(session, application):
        save_answers(session, actor, application, facts)
    else:
        _require_same_decided_facts(session, application, facts.answers)
        if not application.topic:  # a change has no other answers than those
            granted_end = application.ends_on
            save_answers(session, actor, application, facts)
            application.ends_on = granted_end  # the decision may have given another than the answers have
    if received.files:
        _attach(session, actor, application, received, replace(facts, replaces_file=True))
    if received.files or queries.get_answers(session, application.id) != old_answers:
        _submit_correction(session, actor, application, facts, request, has_new_file=bool(received.files))
    elif not is_redated:
        raise DomainError("registering.unchanged")


def _submit_correction(
    session: Session,
    actor: Actor,
    application: Application,
    facts: Registration,
    request: CompletionRequest | None,
    *,
    has_new_file: bool,
) -> None:
    before = application.submissions[-1]
    years = map_applied_years(session, [application.id])[application.id]
    groups_knew_amount = facts.is_known_to_groups
    if not has_new_file and before.applied_years == {year: ore for year, ore in years.items() if ore}:
        groups_knew_amount = True
    # A group that has met may have had both the right amount or file and the wrong one. Ask the office which it used.
    for round_ in list_rounds(session, application.id):
        has_met = round_.position or (round_.meets_on and round_.meets_on < clock.today())
        # ``earlier_version`` is set if the group saw an older version, and so not the one that is corrected.
        if groups_knew_amount is None and has_met and not round_.earlier_version:
            raise DomainError("registering.group_saw", field="group_saw")
    correction = {"is_known_to_groups": bool(groups_knew_amount)}
    after = submissions.create_submission(session, actor=actor, application=application, correction=correction)
    if request:
        request.before_number = after.number  # the applicant's answer will be compared with the corrected version
    pages = compare_answers(application.form, before.content["sections"], after.content["sections"])
    replaced = [(row.label, f"{row.before or '–'} → {row.after or '–'}") for page in pages for row in page.fields]
    log_text = f"rättade {'filen' if has_new_file else 'uppgifterna'}, version {after.number}"
    record_audit(session, actor, application, "corrected", log_text, replaced=replaced, **correction)
    if has_new_file and not groups_knew_amount:
        tell_of_completion(session, application, is_new_file=True)


def _attach(session: Session, actor: Actor, application: Application, received: Received, facts: Registration) -> None:
    """Attach received files. With ``replaces_file`` the first one becomes the application."""
    attachments = queries.list_attachments(session, application.id)
    if {attachment.file_version for attachment in attachments}.intersection(received.stored):
        raise DomainError("registering.done", number=application.case_number)
    for attachment in attachments:
        if facts.replaces_file and attachment.title == RECEIVED_TITLE:
            misfiled_attachments.set_detached(
                session, actor, application_id=application.id, file_id=attachment.id, detached=True
            )
    title = RECEIVED_TITLE if facts.replaces_file else f"Komplettering den {format_day(facts.received_on)}"
    attach_files(session, actor, application, received, facts, title)


def _add_completion(
    session: Session, actor: Actor, application: Application, received: Received, facts: Registration
) -> None:
    day = facts.received_on
    submissions.check_arrival_day(day)
    if day < (applied_on := clock.local_date(db.require(application.submitted_at))):
        raise DomainError("registering.before_application", field="received_on", day=str(applied_on))
    save_answers(session, actor, application, facts)
    _attach(session, actor, application, received, facts)
    if request := queries.find_open_completion_request(session, application.id):
        completions.close_with_answer(session, actor, request, "", received_on=str(day))
        request.read_at = clock.now()
        if day < clock.today():  # only the day of arrival is known, so use noon
            request.answered_at = datetime.combine(day, time(12), clock.STOCKHOLM)
    else:
        submissions.create_submission(session, actor=actor, application=application, received_on=str(day))
    record_audit(session, actor, application, "completed", f"diarieförde en komplettering, som kom in {day}")
    tell_of_completion(session, application)
