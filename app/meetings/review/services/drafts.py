"""The chair's reading of the minutes before they are locked."""

from typing import TYPE_CHECKING

from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation.queries.departures import may_email
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log, erasure
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.signatures.signers import SignerFacts, list_signers
from app.meetings.minutes.domain.terms import SignerRole
from app.meetings.review import notifications, queries
from app.meetings.review.models import REMOVED_COMMENT, DraftRequest, ReviewComment

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_record_audit = audit_log.Recorder("review")


def list_chairs(facts: MinutesFacts) -> list[SignerFacts]:
    """Return the people who chaired the meeting, and so will sign as chair."""
    return [signer for signer in list_signers(facts) if signer.role is SignerRole.CHAIR]


def _lock_draft(session: Session, meeting: Meeting) -> MinutesFacts:
    """Lock the meeting and return its minutes; refuse unless they are still a draft."""
    agenda_queries.lock_meeting(session, meeting.id)
    session.refresh(meeting)
    facts = minutes.load_minutes(session, meeting.id)
    if not facts.writable:
        raise DomainError("review.not_draft")
    return facts


def send_draft(session: Session, *, actor: Actor, meeting: Meeting) -> list[str]:
    """Ask the meeting's chairs to read the draft, and return their names.

    Raises:
        DomainError: ``review.not_draft``, ``review.no_chair``, ``review.chair_without_email``.
    """
    facts = _lock_draft(session, meeting)
    chairs = [
        accounts.get_person(session, chair.person_id)
        for chair in list_chairs(facts)
        if chair.person_id != actor.person_id
    ]
    if not chairs:
        raise DomainError("review.no_chair")
    recipients = [chair for chair in chairs if may_email(session, chair.email)]
    if not recipients:
        raise DomainError("review.chair_without_email", name=chairs[0].name)
    for chair in recipients:
        request = queries.find_draft_request(session, meeting.id, chair.id) or DraftRequest(
            meeting_id=meeting.id, person_id=chair.id
        )
        request.sent_by_id, request.sent_at = actor.person_id, clock.now()
        request.commented_at = request.finished_at = None
        session.add(request)
        notifications.queue_draft(session, actor, meeting, chair)
        _record_audit(session, actor, meeting, "draft_sent", f"skickade utkastet till {chair.name}")
    return [chair.name for chair in recipients]


def comment_on_draft(
    session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int | None, text: str
) -> ReviewComment:
    """Comment on a §, or on the front page. The sender is e-mailed at the chair's first comment.

    Raises:
        DomainError: ``review.not_draft``, ``review.no_text``, ``review.no_such_paragraph``.
    """
    facts = _lock_draft(session, meeting)
    if not text.strip():
        raise DomainError("review.no_text", field="text")
    paragraph = None if paragraph_id is None else facts.paragraph(paragraph_id)
    if paragraph_id is not None and paragraph is None:
        raise DomainError("review.no_such_paragraph")
    request = queries.find_draft_request(session, meeting.id, actor.person_id)
    is_chair = request is not None or actor.person_id in {chair.person_id for chair in list_chairs(facts)}
    comment = ReviewComment(
        meeting_id=meeting.id,
        paragraph_id=paragraph_id,
        paragraph_heading=paragraph.heading if paragraph else "",
        person_id=actor.person_id,
        signer_id=actor.person_id if is_chair else None,
        by_office=not is_chair,
        written_by=actor.name,
        written_at=clock.now(),
        text=text.strip(),
    )
    session.add(comment)
    label = paragraph.label if paragraph else "första sidan"
    _record_audit(session, actor, comment, "commented", f"kommenterade {label} i utkastet")
    if request is not None and request.commented_at is None:
        request.commented_at = clock.now()
        sender = accounts.get_person(session, request.sent_by_id)
        notifications.queue_draft_commented(session, actor, meeting, sender)
    return comment


def remove_comment(session: Session, *, actor: Actor, meeting: Meeting, comment_id: int) -> None:
    """Take back one's own comment on the draft. Its row is sealed, so who wrote it and when stays."""
    comment = queries.get_comment(session, comment_id)
    if comment.meeting_id != meeting.id or not comment.is_removable_by(actor.person_id):
        raise NotFound
    act = erasure.record_withdrawal(session, actor.name, f"kommentar {comment.id}")
    erasure.overwrite(session, act, comment, text=REMOVED_COMMENT)
    comment.edit = None
    erasure.request_compaction(session)
    if comment.open:
        comment.resolved_at, comment.resolved_by = clock.now(), actor.name
    _record_audit(session, actor, comment, "comment_removed", "tog bort sin kommentar till utkastet")


def finish_reading(session: Session, *, actor: Actor, meeting: Meeting) -> None:
    """Notify the sender that the chair has read the draft; a second click changes nothing.

    Raises:
        DomainError: ``review.not_draft``.
    """
    _lock_draft(session, meeting)
    request = queries.find_draft_request(session, meeting.id, actor.person_id)
    if request is None or request.finished_at is not None:
        return
    request.finished_at, request.commented_at = clock.now(), None  # a later comment is news again
    count = sum(
        comment.person_id == actor.person_id
        for comments in queries.open_comments_by_paragraph(session, meeting.id).values()
        for comment in comments
    )
    sender = accounts.get_person(session, request.sent_by_id)
    notifications.queue_draft_read(session, actor, meeting, sender, count)
    _record_audit(session, actor, meeting, "draft_read", "läste klart utkastet till protokoll")


def delete_draft_requests(session: Session, meeting_id: int) -> None:
    """Stop asking anybody to read a draft that is gone. Its comments stay for the next one."""
    session.execute(delete(DraftRequest).filter_by(meeting_id=meeting_id))


def on_paragraph_removed(session: Session, paragraph_id: int) -> None:
    """Move a removed §'s comments to the front page, where they keep its heading."""
    session.execute(update(ReviewComment).filter_by(paragraph_id=paragraph_id).values(paragraph_id=None))
