"""Register an application that came as a file or by e-mail, in one transaction.

The file itself is the application. The office types only the facts that lists, the decision and the agreement need.
``Received`` has the files, ``Registration`` the typed facts, and ``Routing`` the next step that the office chose. The
application passes through the same steps as one that is sent on the web: draft, answers, case, submission.
"""

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_association
from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.documents.files.domain import choose_annex_title
from app.documents.files.queries import lock_versions_with
from app.funding.agreements.queries.in_force import find_in_force
from app.funding.applications import notifications, queries, services
from app.funding.applications.domain.answers import list_personal_numbers
from app.funding.applications.domain.error_messages import AnswerError, AnswersRefused
from app.funding.applications.domain.states import RECEIVED_TITLE, ApplicationEvent
from app.funding.applications.models import Application
from app.funding.applying.queries import list_applications_with
from app.funding.applying.services import changes, drafts, submissions
from app.funding.casework.domain.registration import Registration, Routing, choose_topic
from app.funding.casework.services import intake
from app.funding.casework.services.next_step import send_on
from app.funding.casework.services.received_files import Received, register_received
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db, secrecy


def register_file(
    session: Session, *, actor: Actor, received: Received, registration: Registration, routing: Routing
) -> Application:
    """Create the application with its case, mark it as complete, and pass it to a group, an agenda or a §.

    Raises:
        AnswersRefused: with paths that begin with the page's key.
        DomainError: as each of the steps does.
    """
    for file in received.stored:
        lock_versions_with(session, file.sha256)  # so that a double click registers it once
    for earlier in list_applications_with(session, (), [file.id for file in received.stored]):
        raise DomainError("registering.done", number=earlier.case_number)
    application = create_draft(session, actor, registration)
    save_answers(session, actor, application, registration)
    _open_case(session, actor, application, registration)
    attach_files(session, actor, application, received, registration, RECEIVED_TITLE)
    submission = submissions.create_submission(session, actor=actor, application=application)
    log_text = f"diarieförde ansökan, som kom in {registration.received_on}"
    services.advance_application(
        session, actor, application, ApplicationEvent.SUBMIT, log_text, reason=registration.late_reason
    )
    intake.register_application(session, actor=actor, application_id=application.id)
    if routing.proposal:  # an explanation of numbers that look like personnummer covers its texts too
        place = notifications.get_screening_place(application)
        texts = {"reasons": routing.proposal.reasons, "conditions": "\n".join(routing.proposal.conditions)}
        services.approve_false_positives(
            session, actor=actor, place=place, where="beslutet", texts=texts, reason=registration.what_number
        )
    send_on(session, actor, application, routing)
    if registration.sends_receipt:  # last, since it says when the application is taken up
        submissions.email_receipt(session, application, submission)
    return application


def create_draft(session: Session, actor: Actor, registration: Registration) -> Application:
    """Create a new application or, with ``extends_id``, one that asks to extend or change an existing grant."""
    if registration.extends_id is None:
        return drafts.create_draft(session, actor=actor, call_id=registration.call_id, on_paper=True, as_file=True)
    current = db.or_404(find_in_force(session, registration.extends_id))
    latest = queries.get_application_for_update(session, current.applications[-1].id)
    topic = choose_topic(current.grant, registration.answers)
    return changes.begin_change(
        session, actor=actor, application_id=latest.id, topic=topic, on_paper=True, as_file=True
    )


def save_answers(session: Session, actor: Actor, application: Application, registration: Registration) -> None:
    """Save each page of typed answers, and raise the errors of all pages together.

    A number that looks like a personnummer is refused, unless the office has explained in ``what_number`` what kind of
    number it is. All such numbers are then passed in ``no_personal_numbers``, as confirmed not to be personnummer.
    """
    faults = []
    for key, answers in registration.answers.items():
        row = queries.find_section_row(session, application.id, key)
        try:
            drafts.save_section(
                session,
                actor=actor,
                application_id=application.id,
                key=key,
                version=row.version_id if row else 0,
                content=answers,
                no_personal_numbers=list_personal_numbers(answers) if registration.what_number else (),
                what_number=registration.what_number,
                is_office_note=True,
            )
        except AnswersRefused as refusal:
            faults += [AnswerError((key, *fault.path), fault.code, fault.text) for fault in refusal.faults]
    if not faults:  # every page is valid by itself, so check for what would block a submission
        blockers = submissions.check_answers(session, application).blockers
        faults = [AnswerError((each.section, each.field), each.code, each.text) for each in blockers]
    if faults:
        raise AnswersRefused(faults)


def _open_case(session: Session, actor: Actor, application: Application, registration: Registration) -> None:
    submissions.check_arrival_day(registration.received_on)
    if submissions.is_late(application, registration.received_on) and not registration.late_reason:
        raise DomainError("registering.late", field="late_reason")
    submissions.open_case(session, actor, application, registration.received_on)
    session.flush()
    if registration.provision:  # the office has named a legal provision that makes the case confidential
        mark = Confidentiality(registration.provision, get_association(session).name, clock.today())
        register_marks.mark_case(session, actor=actor, case_id=queries.get_case_id(application), serial=None, mark=mark)


def attach_files(
    session: Session,
    actor: Actor,
    application: Application,
    received: Received,
    registration: Registration,
    main_title: str,
) -> None:
    """Register the chosen files and attach them to the application. The first one gets ``main_title``."""
    chosen = register_received(session, actor, application, received, registration)
    texts = {"files": [file.filename for file in chosen], "text": registration.answers}
    # If the office has explained the numbers that look like personnummer, approve them in the file names and texts too.
    for place in (drafts.get_attachment_names_place(application.id), notifications.get_screening_place(application)):
        services.approve_false_positives(
            session, actor=actor, place=place, where="ansökan", texts=texts, reason=registration.what_number
        )
    for file in chosen:
        # A confidential file can be attached only to an application that is confidential too.
        if secrecy.list_grounds(session, file) and not secrecy.list_grounds(session, application):
            raise DomainError("registering.marked", field="provision")
        drafts.check_new_file(session, application.id, file.filename)
        title = main_title if file is chosen[0] else choose_annex_title("", file.filename)
        services.attach_file(session, actor, application, title, file)
    session.flush()
