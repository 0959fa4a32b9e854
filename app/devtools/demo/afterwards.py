"""Demo events after the minutes were frozen: review, extracts, corrections, publishing."""

from contextlib import AbstractContextManager
from datetime import date, timedelta
from typing import Any

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from app.decisions.circulation import services as circulation
from app.decisions.circulation.domain import Audience
from app.decisions.extracts import queries as extracts_queries
from app.decisions.extracts import services as extracts
from app.decisions.extracts.domain import DeliveryMethod
from app.decisions.public_minutes import queries as public_queries
from app.decisions.public_minutes import services as public_minutes
from app.decisions.public_minutes.domain.findings import Kind
from app.devtools import seed_people
from app.devtools.demo import frozen_on, meeting_events, people
from app.devtools.demo.play import Player
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.days import working_day_on_or_before
from app.kernel.database import db
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.corrections.domain.correction import CorrectionRequest
from app.meetings.corrections.services import drafts, signatures
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.models import Paragraph
from app.meetings.review import services as review

_S = MeetingState
_PUBLISHED_AFTER = timedelta(days=2)  # days from the last signature
_CORRECTED_AFTER = timedelta(days=20)
_MASKED_AFTER = timedelta(days=9)
_READ_AFTER = timedelta(days=4)  # days from the meeting
_ILLNESS = "Orsakerna är sjukdom"
_WRONG_AMOUNT = "212\u00a0000\u00a0kr"
_ERROR = CorrectionRequest.of(
    _WRONG_AMOUNT, "221\u00a0000\u00a0kr", "Siffrorna kastades om när protokollet skrevs. I underlaget står 221 000 kr."
)


def play_post_meeting_events(player: Player) -> None:
    """Publish the finished minutes, mask one and correct one, and let the signers read the frozen ones."""
    session = player.session
    finished_meetings = select(Meeting).where(Meeting.state.in_([_S.POSTED, _S.FINAL]))
    for meeting in session.scalars(finished_meetings.order_by(Meeting.held_on)).all():
        with _frozen_after_attestation(player, meeting, _PUBLISHED_AFTER):
            _publish_minutes(player, meeting)
            _close_extracts(player, meeting)
    _mask_and_republish(player)
    _correct_and_republish(player)
    for meeting in session.scalars(select(Meeting).where(Meeting.state == _S.FROZEN)):
        _play_review(player, meeting)


def send_published_minutes(player: Player) -> None:
    """Send the published minutes to all who should get them, on the day of their last version."""
    session = player.session
    for meeting in session.scalars(select(Meeting).where(Meeting.state.in_([_S.POSTED, _S.FINAL]))).all():
        newest = public_queries.list_versions(session, player.version(meeting).id)[0]
        with clock.frozen_at(newest.published_at):
            for audience in Audience:
                circulation.send_minutes(**player.cast.office, meeting_id=meeting.id, audience=audience)
            player.mark_emails_sent()


def get_last_attestation_day(player: Player, meeting: Meeting) -> date:
    return max(attestation.attested_on for attestation in player.version(meeting).attestations)


def _frozen_after_attestation(player: Player, meeting: Meeting, after: timedelta) -> AbstractContextManager[None]:
    """Freeze the clock on a workday the given time after the last signature."""
    return frozen_on(working_day_on_or_before(get_last_attestation_day(player, meeting) + after))


def _publish_minutes(player: Player, meeting: Meeting) -> None:
    """Publish the current minutes; old ones stay until they are unpublished."""
    session = player.session
    end = public_minutes.get_default_unpublish_day(session)
    public_minutes.publish_minutes(
        **player.cast.office,
        meeting_id=meeting.id,
        sha256=public_minutes.load_masking_review(session, meeting.id).sha256,
        unpublish_on=end if end is not None and end > player.today else None,
        withdrawals=public_minutes.count_withdrawals(public_queries.list_versions(session, player.version(meeting).id)),
    )


def get_paragraph(session: Session, condition: ColumnElement[bool], *states: MeetingState) -> tuple[Meeting, Paragraph]:
    """Return the first § that meets a condition in a meeting in one of these states, and that meeting."""
    rows = (
        select(Meeting, Paragraph)
        .join(Paragraph, Paragraph.meeting_id == Meeting.id)
        .where(condition, Meeting.state.in_(states))
        .order_by(Meeting.held_on, Paragraph.position)
    )
    return db.require(session.execute(rows).first())


def _mask_and_republish(player: Player) -> None:
    """Mask what can be read as somebody's illness, and publish the minutes once more."""
    meeting, paragraph = get_paragraph(
        player.session, Paragraph.background_words.contains(_ILLNESS), _S.POSTED, _S.FINAL
    )
    with _frozen_after_attestation(player, meeting, _MASKED_AFTER):
        public_minutes.mask_by_hand(
            **player.cast.office,
            meeting_id=meeting.id,
            place=paragraph.position - 1,
            part="bakgrund",
            text="sjukdom",
            kind=Kind.PERSONAL_DATA,
            reason="Insatserna har så få anställda att det går att förstå vem som avses.",
        )
        _publish_minutes(player, meeting)


def _correct_and_republish(player: Player) -> None:
    """Correct two figures that changed places, and publish the minutes with the rättelse."""
    meeting, paragraph = get_paragraph(player.session, Paragraph.background_words.contains(_WRONG_AMOUNT), _S.FINAL)
    with _frozen_after_attestation(player, meeting, _CORRECTED_AFTER):
        correction_args: dict[str, Any] = {"number": paragraph.number, "request": _ERROR}
        prepared = drafts.prepare_correction(**player.cast.on(meeting), **correction_args)
        credentials = {"password": seed_people.PASSWORD, "code": seed_people.current_totp_code()}
        signatures.sign_correction(
            **player.cast.on(meeting), **correction_args, sha256=prepared.sha256, credentials=credentials
        )
        _publish_minutes(player, meeting)


def _close_extracts(player: Player, meeting: Meeting) -> None:
    """Leave no extract of a meeting that is long over to be sent."""
    lines = extracts_queries.list_recipients(player.session, meeting.id) if meeting.state is _S.FINAL else ()
    if numbers := sorted({db.require(line.paragraph.number) for line in lines}):
        choice = extracts.Choice(
            tuple(line.id for line in lines), DeliveryMethod.NOT_NEEDED, "Har fått hela protokollet"
        )
        extracts.send_extracts(**player.cast.office, meeting_id=meeting.id, numbers=numbers, choices=[choice])


def _play_review(player: Player, meeting: Meeting) -> None:
    """Let all signers review the minutes: the chair approves, the attester comments."""
    session, cast = player.session, player.cast
    version = player.version(meeting)
    follow_up = meeting_events.get_item_paragraph(cast, meeting, "follow_up")
    (before,) = (row for row in minutes.list_paragraphs(session, meeting.id) if row.position == follow_up.position - 1)
    ingrid, karin = (people.build_actor(cast.people[key], Role.REGULAR) for key in ("ingrid", "karin"))
    with frozen_on(meeting.held_on + _READ_AFTER, 9):
        review.record_reading(session, version=version, person_id=player.cast.director.person_id)
    with frozen_on(meeting.held_on + _READ_AFTER, 12):
        review.record_reading(session, version=version, person_id=ingrid.person_id)
        chair_comment = review.add_comment(
            session,
            actor=ingrid,
            version_id=version.id,
            paragraph_id=before.id,
            text="Det här stämmer med vad vi kom fram till. Jag har inget att tillägga.",
        )
        review.mark_ready(session, actor=ingrid, version_id=version.id)
    with frozen_on(meeting.held_on + _READ_AFTER + timedelta(days=1), 9):
        review.resolve_comment(session, actor=player.cast.director, comment_id=chair_comment.id)
        review.record_reading(session, version=version, person_id=karin.person_id)
        review.add_comment(
            session,
            actor=karin,
            version_id=version.id,
            paragraph_id=follow_up.id,
            text="Ska det inte framgå när styrgruppen återkommer? Jag minns att vi sade inom två månader.",
        )
