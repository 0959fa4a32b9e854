"""Amend the facts that the office has typed for an application that came as a file.

The amendment is a completion if the applicant has sent new files, and otherwise a correction of the office's own
typing. Either becomes a new version of the application.
"""

from datetime import datetime, time

from sqlalchemy.orm import Session

from app.association.register.services import cases as register_cases
from app.funding.applications import queries
from app.funding.applications.domain import UNDECIDED, ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.services import record_audit
from app.funding.applying.services import completions, submissions
from app.funding.casework.domain.registration import Registration, choose_topic
from app.funding.casework.queries.registration import has_unsigned_ruling
from app.funding.casework.services.received import Received
from app.funding.casework.services.registration import attach_files, save_answers
from app.funding.preparation.queries import list_rounds, map_applied_years
from app.funding.preparation.services.notices import tell_of_completion
from app.funding.preparation.services.refreshing import refreshing_agendas
from app.funding.rulings.services import proposals
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.text.swedish import format_day


def find_obstacle(session: Session, application: Application) -> DomainError | None:
    """Return the reason why the facts cannot be changed now, if there is one."""
    if application.state not in UNDECIDED:
        return DomainError("registering.settled")
    has_begun = application.state is ApplicationState.ON_AGENDA and proposals.meeting_has_begun(session, application)
    if has_begun or has_unsigned_ruling(session, application):
        return DomainError("registering.meeting_begun")
    return None


def amend(
    session: Session, *, actor: Actor, application_id: int, version: int, received: Received, facts: Registration
) -> Application:
    """Store the facts as the version after ``version``: a completion if files were received, or else a correction."""
    application = queries.get_application_for_update(session, application_id)
    if obstacle := find_obstacle(session, application):
        raise obstacle
    if version != application.submissions[-1].number:
        raise DomainError("registering.stale")
    # An application to change a grant must keep its topic, which is either more money or only more time.
    if (change := application.form.change) and choose_topic(change.before, facts.answers) is not change.topic:
        raise DomainError("registering.other_topic")
    case = db.require(application.case)
    old_heading, old_organisation = application.heading, application.organisation
    with refreshing_agendas(session, actor, application):
        if received.files:
            _add_completion(session, actor, application, received, facts)
        else:
            _correct(session, actor, application, facts)
    # The case's heading and counterpart follow, unless the office has reworded them.
    register_cases.edit_case(
        session,
        actor=actor,
        case_id=case.id,
        version=case.version_id,
        heading=application.heading if case.heading == old_heading else case.heading,
        counterpart=application.organisation if case.counterpart == old_organisation else case.counterpart,
        responsible_id=case.responsible_id,
    )
    return application


def _correct(session: Session, actor: Actor, application: Application, facts: Registration) -> None:
    before = application.submissions[-1]
    request = queries.find_open_completion_request(session, application.id)
    # The answers to an open request have been edited but not submitted, and would become part of the correction.
    if request and completions.list_changed_page_keys(session, application, request):
        raise DomainError("registering.unsent")
    save_answers(session, actor, application, facts)
    if queries.get_answers(session, application.id) == before.content["sections"]:
        raise DomainError("registering.unchanged")
    years = map_applied_years(session, [application.id])[application.id]
    groups_knew_amount = facts.is_known_to_groups
    if before.applied_years == {year: ore for year, ore in years.items() if ore}:  # no amount is corrected
        groups_knew_amount = True
    # A group that has met saw the right amount in the file and the wrong one in Klubba. Ask the office which it used.
    for round_ in list_rounds(session, application.id):
        has_met = round_.position or (round_.meets_on and round_.meets_on < clock.today())
        # ``earlier_version`` is set if the group saw an older version, and so not the one that is corrected.
        if groups_knew_amount is None and has_met and not round_.earlier_version:
            raise DomainError("registering.group_saw", field="group_saw")
    correction = {"is_known_to_groups": bool(groups_knew_amount)}
    after = submissions.create_submission(session, actor=actor, application=application, correction=correction)
    if request:
        request.before_number = after.number  # the applicant's answer will be compared with the corrected version
    record_audit(session, actor, application, "corrected", f"rättade uppgifterna, version {after.number}", **correction)


def _add_completion(
    session: Session, actor: Actor, application: Application, received: Received, facts: Registration
) -> None:
    day = facts.received_on
    submissions.check_arrival_day(day)
    if day < (applied_on := clock.local_date(db.require(application.submitted_at))):
        raise DomainError("registering.before_application", field="received_on", day=str(applied_on))
    attached_files = {attachment.file_version for attachment in queries.list_attachments(session, application.id)}
    if attached_files.intersection(received.stored):  # these uploads are already registered
        raise DomainError("registering.done", number=application.case_number)
    save_answers(session, actor, application, facts)
    attach_files(session, actor, application, received, facts, f"Komplettering den {format_day(day)}")
    if request := queries.find_open_completion_request(session, application.id):
        completions.close_with_answer(session, actor, request, "", received_on=str(day))
        request.read_at = clock.now()
        if day < clock.today():  # only the day of arrival is known, so use noon
            request.answered_at = datetime.combine(day, time(12), clock.STOCKHOLM)
    else:
        submissions.create_submission(session, actor=actor, application=application, received_on=str(day))
    record_audit(session, actor, application, "completed", f"diarieförde en komplettering, som kom in {day}")
    tell_of_completion(session, application)
