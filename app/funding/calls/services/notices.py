"""Notify applicants, and members that have given an opinion, when a call for applications (utlysning) changes.

Each change stores the terms from before it as an ``EarlierCall`` for every affected application. The row is "unsettled"
until the office sends the notice or waives it. A notice compares the oldest unsettled terms with today's, so several
changes give one e-mail, and a change that is undone gives none.
"""

from collections.abc import Iterable
from dataclasses import asdict, dataclass
from datetime import date

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.funding.applications import notifications
from app.funding.applications.domain.calls import CallChanges, CallTerms, CriteriaStatus, compute_last_day
from app.funding.applications.domain.states import ONGOING, ApplicationState
from app.funding.applications.models import Application, Call, EarlierCall
from app.funding.applications.queries import get_application_for_update
from app.funding.applications.queries.calls import compare_with_call, get_call
from app.funding.applications.services import record_audit
from app.funding.calls import queries
from app.funding.preparation.services.opinions import change_notices as reviewers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import edit_conflicts
from app.kernel.mail.templates import Email, render_email
from app.kernel.text.rich.stored_text import spell_out_links
from app.kernel.text.swedish import format_day, join_words, pluralize


@dataclass(frozen=True, slots=True)
class AffectedPeople:
    """The people whom a change to a call affects, as they are shown to the office."""

    summary: str
    emailed: list[str]
    by_hand: list[str]  # they have no address, so the office must contact them


def describe_affected_people(session: Session, applications: Iterable[Application]) -> AffectedPeople:
    """Count and name the contacts of these applications, and the members that have given an opinion on them."""
    drafts = 0
    sent = 0
    members: set[str] = set()
    people: list[notifications.Recipient] = []
    for application in applications:
        if application.state is ApplicationState.DRAFT:
            drafts += 1
        else:
            sent += 1
        # An application without contacts gets a blank one, so that its title is listed under ``by_hand``.
        contacts = notifications.list_recipients(session, application) or [notifications.Recipient("", "")]
        for person in contacts:
            name = f"{person.name} ({application.title})" if person.name else application.title
            people.append(notifications.Recipient(name, person.email))
        answered = reviewers.find_answered(session, application)  # the members that have given an opinion
        members.update(answered.members)
        people += answered.people
    counts = (
        (drafts, "ett utkast", "utkast"),
        (sent, "en inskickad ansökan", "inskickade ansökningar"),
        (len(members), "en medlem som har yttrat sig", "medlemmar som har yttrat sig"),
    )
    return AffectedPeople(
        summary=join_words(pluralize(count, singular, plural) for count, singular, plural in counts if count),
        emailed=list(dict.fromkeys(person.name for person in people if person.email)),
        by_hand=list(dict.fromkeys(person.name for person in people if not person.email)),
    )


def list_affected_applications(session: Session, call_id: int) -> list[Application]:
    """List the applications that a change to the call can still affect."""
    return [row for row in queries.list_call_applications(session, call_id) if row.state in ONGOING]


def keep_earlier_terms(session: Session, call: Call, before: CallTerms) -> None:
    """Store the terms from before a change for each application that it concerns."""
    today = clock.today()
    for application in list_affected_applications(session, call.id):
        if compare_with_call(application, before, today):  # falsy if nothing has changed for this application
            earlier = EarlierCall(application=application, changed_on=today, **asdict(before))
            # A draft that is too late both before and after the change needs no notice.
            earlier.is_settled = _is_overdue(application, before, today) and _is_overdue(application, call.terms, today)
            session.add(earlier)
    session.flush()
    unnotified = map_unnotified_changes(session, call.id)
    for earlier in _list_unsettled(session, call.id):
        earlier.is_settled = earlier.application not in unnotified  # the change was undone before a notice was sent


def _is_overdue(application: Application, terms: CallTerms, today: date) -> bool:
    """Return whether an applicant's own draft, not one that the office types in, has missed the last day."""
    last_day = compute_last_day(terms.closes_on, application.reopened_until)
    is_applicants_draft = application.state is ApplicationState.DRAFT and not application.on_paper
    return is_applicants_draft and last_day is not None and last_day < today


def _list_unsettled(session: Session, call_id: int | None) -> list[EarlierCall]:
    return [row for row in queries.list_unsettled(session) if call_id in {None, row.application.call_id}]


def map_unnotified_changes(session: Session, call_id: int | None = None) -> dict[Application, CallChanges]:
    """Map the applications of one call, or of all, to the changes that still await a notice."""
    changes: dict[Application, CallChanges] = {}
    for earlier in _list_unsettled(session, call_id):
        if earlier.application not in changes:
            changes[earlier.application] = compare_with_call(earlier.application, earlier.terms, clock.today())
    return {application: news for application, news in changes.items() if news}


def compute_unnotified_version(session: Session, call_id: int) -> int:
    """Return a checksum of the unsettled changes, so that a page that has missed a later change is refused."""
    return edit_conflicts.content_version([row.id for row in _list_unsettled(session, call_id)])


def settle_notices(session: Session, *, actor: Actor, call_id: int, tell: bool) -> int:
    """Send the outstanding notices if ``tell``, or else record that none is needed. Return the number of e-mails."""
    call = get_call(session, call_id)
    unnotified = map_unnotified_changes(session, call_id)
    for earlier in _list_unsettled(session, call_id):
        earlier.is_settled = True
    if not unnotified:
        return 0
    if not tell:
        record_audit(session, actor, call, "notice_waived", "angav att ingen e-post behövs om ändringen")
        return 0
    count = sum(_queue_notices(session, call, application, changes) for application, changes in unnotified.items())
    log_text = f"meddelade ändringen: {pluralize(count, 'ett e-postmeddelande', 'e-postmeddelanden')}"
    record_audit(session, actor, call, "notice_sent", log_text)
    return count


def _queue_notices(session: Session, call: Call, application: Application, changes: CallChanges) -> int:
    to_applicant = _render_notice(session, call, application, changes, to_reviewer=False)
    to_reviewers = _render_notice(session, call, application, changes, to_reviewer=True)
    count = notifications.queue_emails(session, application, to_applicant)
    return count + reviewers.tell_answered(session, application, to_reviewers)


def _render_notice(
    session: Session, call: Call, application: Application, changes: CallChanges, *, to_reviewer: bool
) -> Email:
    public = queries.mask_call(session, call)
    return render_email(
        "funding/applications/email/call_changed.txt",
        application=application,
        title=public.title,
        sentences=changes.sentences,
        purpose=spell_out_links(public.text) if changes.has_new_purpose else "",
        criteria=(spell_out_links(public.criteria) or "Inga.") if changes.has_new_criteria else "",
        keeps_criteria=application.criteria_status is CriteriaStatus.CHANGED,
        to_reviewer=to_reviewer,
        link=notifications.build_application_url(application),
    )


def move_application(session: Session, *, actor: Actor, call_id: int, application_id: int) -> None:
    """Move an application to the call that it was meant for, and notify its contacts and reviewers.

    It keeps its questions, and the criteria that it was sent under.

    Raises:
        DomainError: ``application.call_called_off``, ``application.not_pending``.
    """
    call = get_call(session, call_id)
    application = get_application_for_update(session, application_id)
    if call.is_called_off:
        raise DomainError("application.call_called_off")
    if application not in queries.list_movable_applications(session, call_id):
        raise DomainError("application.not_pending")
    if application.call is None and application.submitted_at is not None:
        application.criteria = ""  # it was sent without a call, and so under no criteria
    application.call = call
    session.execute(delete(EarlierCall).filter_by(application_id=application.id))
    record_audit(session, actor, application, "change_call", f"flyttade ansökan till utlysningen {call.title}")
    sentences = ["Kansliet har flyttat ansökan till den här utlysningen. Frågorna och svaren är desamma."]
    if application.state is ApplicationState.DRAFT and application.last_day:
        sentences.append(f"Sista ansökningsdag är den {format_day(application.last_day)}.")
    changes = CallChanges(tuple(sentences), has_new_purpose=True, has_new_criteria=True)
    _queue_notices(session, call, application, changes)
