"""Routes for the review before signing, and its panels and tasks on other pages."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor, Permission, is_office, is_signed_in, permission
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import ViewResponse, flash_and_redirect
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.panels import Panel, PanelLack
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.documents import build_signed_context
from app.meetings.minutes.policies import ATTEST_MINUTES, FREEZE_MINUTES, READ_MINUTES, WRITE_MINUTES, is_signer
from app.meetings.review import queries, services
from app.meetings.review.domain import draft_changes
from app.meetings.review.forms import CommentForm, RefusalForm
from app.meetings.review.models import ReviewComment
from app.meetings.review.services.reminders import remind_signer

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion

pages = Blueprint("review", __name__, url_prefix="/sammantraden/<day:day>/granskning")

# Read the review: the text, the comments, who is ready. Working material until attested (rule O5).
READ_REVIEW = permission("review.read", is_office, (is_signed_in, is_signer))
# Write a comment at a §.
COMMENT_MINUTES = permission("review.comment", is_office, (is_signed_in, is_signer))
# Say that one is ready, or send the minutes back.
JUDGE_MINUTES = permission("review.judge", (is_signed_in, is_signer))

REMIND_SIGNERS = permission("review.remind", is_office)


@pages.get("")
@requires(READ_REVIEW)
def newest(day: date) -> ViewResponse:
    """Show the version that was frozen last."""
    meeting = agenda_queries.get_meeting_on(db.session(), day)
    return review(day, db.or_404(queries.find_review_status(db.session(), meeting.id)).version_id)


@pages.get("/<int:version_id>")
@requires(READ_REVIEW)
def review(day: date, version_id: int) -> ViewResponse:
    """Show a version with its comments and changes, and record a signer's reading."""
    version = _get_version_or_404(day, version_id, READ_REVIEW)
    actor = require_actor()
    if services.is_open(version) and version.is_signer(actor.person_id):
        services.record_reading_separately(db.session(), version=version, person_id=actor.person_id)
    return _render_review_page(version)


@pages.post("/<int:version_id>/kommentera")
@requires(COMMENT_MINUTES)
def comment(day: date, version_id: int) -> ViewResponse:
    """Write a comment at a §."""
    version = _get_version_or_404(day, version_id, COMMENT_MINUTES)
    form = CommentForm()
    place = form.place_number
    if place is None or place not in draft_changes.map_parts_by_place(version.data):
        raise NotFound
    form.bind_to_place(place, draft_changes.map_labels_by_place(version.data)[place])
    if form.validate_on_submit() and form.run_service(
        services.add_comment,
        actor=require_actor(),
        version_id=version.id,
        paragraph_id=queries.map_paragraph_ids(db.session(), version.meeting_id)[place] if place else None,
        text=form.text.data or "",
    ):
        return _redirect_to_review(version, "Kommentaren är sparad.", place)
    return _render_review_page(_reload_version(version), comment_form=form)


@pages.post("/<int:version_id>/klar")
@requires(JUDGE_MINUTES)
def ready(day: date, version_id: int) -> ViewResponse:
    """Mark the minutes as read and ready to sign."""
    return _run_signer_action(day, version_id, services.mark_ready, "Du har klarmarkerat protokollet.")


@pages.post("/<int:version_id>/inte-klar")
@requires(JUDGE_MINUTES)
def not_ready(day: date, version_id: int) -> ViewResponse:
    """Remove the user's ready mark."""
    return _run_signer_action(day, version_id, services.unmark_ready, "Klarmarkeringen är borttagen.")


@pages.post("/<int:version_id>/paminn/<int:person_id>")
@requires(REMIND_SIGNERS)
def remind(day: date, version_id: int, person_id: int) -> ViewResponse:
    """Send a signer a reminder with a new link, for instance after the address was corrected."""
    version = _get_version_or_404(day, version_id, REMIND_SIGNERS)
    with db.transaction() as session:
        email = remind_signer(session, actor=require_actor(), version=version, person_id=person_id)
    return flash_and_redirect(f"Påminnelsen skickas till {email}.", "signing.attestation", day=day)


def _run_signer_action(day: date, version_id: int, service: Callable[..., None], success_message: str) -> ViewResponse:
    version = _get_version_or_404(day, version_id, JUDGE_MINUTES)
    form = RefusalForm(formdata=None)
    if form.run_service(service, actor=require_actor(), version_id=version.id):
        return _redirect_to_review(version, success_message)
    return _render_review_page(_reload_version(version), refusal_form=form)


@pages.post("/<int:version_id>/skicka-tillbaka")
@requires(JUDGE_MINUTES)
def refuse(day: date, version_id: int) -> ViewResponse:
    """Send the minutes back with a reason, which voids the version and its signatures."""
    version = _get_version_or_404(day, version_id, JUDGE_MINUTES)
    form = RefusalForm()
    if form.run_on_submit(services.send_back, version_id=version.id):
        return _redirect_to_review(version, "Protokollet är skickat tillbaka till sekreteraren.")
    return _render_review_page(_reload_version(version), refusal_form=form)


@pages.post("/kommentar/<int:comment_id>/atgardad")
@requires(WRITE_MINUTES)
def resolve(day: date, comment_id: int) -> ViewResponse:
    """Mark a review comment as resolved."""
    return _change_comment_state(day, comment_id, services.resolve_comment, "Kommentaren är avslutad.")


@pages.post("/kommentar/<int:comment_id>/oppna")
@requires(WRITE_MINUTES)
def reopen(day: date, comment_id: int) -> ViewResponse:
    """Reopen a resolved review comment."""
    return _change_comment_state(day, comment_id, services.reopen_comment, "Kommentaren är öppen igen.")


def _change_comment_state(
    day: date, comment_id: int, service: Callable[..., Any], success_message: str
) -> ViewResponse:
    """Authorize, resolve or reopen a comment through ``service``, and redirect to its §."""
    session = db.session()
    meeting = agenda_queries.get_meeting_on(session, day)
    if not require_actor().may(READ_MINUTES, meeting):
        raise NotFound
    authorize(WRITE_MINUTES, meeting)
    if queries.get_comment(session, comment_id).meeting_id != meeting.id:
        raise NotFound
    with db.transaction() as write_session:
        changed_comment = service(write_session, actor=require_actor(), comment_id=comment_id)
    # Back to the § in the editor, or to the review while the minutes are frozen.
    facts = minutes.load_minutes(db.session(), meeting.id)
    paragraph = facts.paragraph(changed_comment.paragraph_id or 0)
    if facts.writable and paragraph is not None:
        return flash_and_redirect(
            success_message, "minutes.edit", day=meeting.day, oppen=paragraph.place, _anchor=f"rad-{paragraph.place}"
        )
    place = paragraph.number if paragraph else draft_changes.FRONT
    if changed_comment.version is not None:
        return _redirect_to_review(changed_comment.version, success_message, place)
    endpoint = "review.draft" if facts.writable else "review.newest"
    return flash_and_redirect(success_message, endpoint, day=meeting.day, _anchor=f"granska-{place}")


def _get_version_or_404(day: date, version_id: int, permission: Permission) -> MinutesVersion:
    """Return a version of the day's meeting; 404 without the permission (rule O5)."""
    session = db.session()
    meeting = agenda_queries.get_meeting_on(session, day)
    version = minutes.get_version(session, version_id)
    if version.meeting is not meeting or not require_actor().may(permission, version):
        raise NotFound
    return version


def _reload_version(version: MinutesVersion) -> MinutesVersion:
    """Reload the version after a refused action."""
    return minutes.get_version(db.session(), version.id)


def _redirect_to_review(version: MinutesVersion, message: str, place: int | None = None) -> ViewResponse:
    """Flash a message and redirect to the version's review, at one § or at the top."""
    anchor = None if place is None else f"granska-{place}"
    day = version.meeting.day
    return flash_and_redirect(message, "review.review", day=day, version_id=version.id, _anchor=anchor)


@dataclass(frozen=True, slots=True)
class Beside:
    """The comments, changes and comment form shown beside one §."""

    place: int
    label: str
    comments: tuple[ReviewComment, ...]
    changes: tuple[draft_changes.Difference, ...]
    new: bool
    form: CommentForm | None


def _render_review_page(
    version: MinutesVersion, *, comment_form: CommentForm | None = None, refusal_form: RefusalForm | None = None
) -> ViewResponse:
    session, actor = db.session(), require_actor()
    context = version.data
    open_ = services.is_open(version)
    is_signer = version.is_signer(actor.person_id)
    readings = queries.list_readings(session, version)
    last_read = _find_last_read_version(readings, version, actor.person_id) if is_signer else None
    margins = _build_margins(version, last_read, comment_form, open_=open_)
    invalid_form = next((form for form in (comment_form, refusal_form) if form and form.summary_errors), None)
    ready_ids = queries.list_ready_person_ids(session, version.id)
    page = render_template(
        "meetings/review/review.html",
        meeting=version.meeting,
        inside=actor.may(READ_MEETINGS, version.meeting),
        version=version,
        d=context if version.voided_at else build_signed_context(version),
        immediate=draft_changes.map_labels_by_place(context) if version.paragraph_id else None,
        paragraphs=[place for place in margins if place != draft_changes.FRONT],
        beside_template="meetings/review/_beside.html",
        beside=margins,
        comment_url=url_for("review.comment", day=version.meeting.day, version_id=version.id),
        changed=[margin for margin in margins.values() if margin.changes],
        unresolved=[margin for margin in margins.values() if any(row.open for row in margin.comments)],
        applicable_ids=[row.id for margin in margins.values() for row in margin.comments if row.is_applicable],
        earlier=last_read,
        open=open_,
        signs=is_signer,
        ready=actor.person_id in ready_ids,
        signed=version.signature_of(actor.person_id) is not None,
        writes=actor.may(WRITE_MINUTES, version.meeting),
        is_locked=version.meeting.state is MeetingState.FROZEN,
        may_fetch=actor.may(READ_MINUTES, version.meeting),
        attests=actor.may(ATTEST_MINUTES, version) and is_signer,
        rows=_build_signer_rows(version, readings, ready_ids),
        dates=minutes.get_attestation_dates(session, version.meeting_id),
        today=clock.today(),
        refusal=queries.find_refusal(session, version.id),
        newest=_find_replacing_version_id(version),
        refuse=(refusal_form or RefusalForm(formdata=None)) if open_ and is_signer else None,
        invalid_form=invalid_form,
    )
    return page, 422 if invalid_form else 200


def _find_replacing_version_id(version: MinutesVersion) -> int | None:
    """Return the id of the version that replaced a voided one, or None."""
    if version.voided_at is None or version.paragraph_id is not None:
        return None
    newest_id = db.or_404(queries.find_review_status(db.session(), version.meeting_id)).version_id
    return newest_id if newest_id != version.id else None


def _find_last_read_version(
    readings: list[draft_changes.ReadingRow], version: MinutesVersion, person_id: int
) -> MinutesVersion | None:
    """Return the version that a signer read last before this one, None for the first."""
    earlier_readings = [row for row in readings if row.person_id == person_id and row.version_id != version.id]
    return minutes.get_version(db.session(), earlier_readings[-1].version_id) if earlier_readings else None


def _build_margins(
    version: MinutesVersion, last_read: MinutesVersion | None, comment_form: CommentForm | None, *, open_: bool
) -> dict[int, Beside]:
    """Build the comments, changes since last read and comment form for each place."""
    context = version.data
    labels = draft_changes.map_labels_by_place(context)
    ids_by_number = queries.map_paragraph_ids(db.session(), version.meeting_id)
    by_paragraph: dict[int | None, list[ReviewComment]] = {}
    for row in queries.list_comments(db.session(), version):
        by_paragraph.setdefault(row.paragraph_id, []).append(row)
    old_parts = draft_changes.map_parts_by_place(last_read.data) if last_read else {}
    return {
        place: Beside(
            place=place,
            label=labels[place],
            comments=tuple(by_paragraph.get(ids_by_number[place] if place else None, ())),
            changes=tuple(draft_changes.diff_part(place, old_parts.get(place), part)) if last_read else (),
            new=bool(last_read) and place not in old_parts,
            form=_choose_comment_form(place, labels[place], comment_form, open_=open_),
        )
        for place, part in draft_changes.map_parts_by_place(context).items()
    }


def _choose_comment_form(
    place: int, label: str, submitted_form: CommentForm | None, *, open_: bool
) -> CommentForm | None:
    """Return a §'s comment form; a submitted one keeps its text even if it came too late."""
    if submitted_form is not None and submitted_form.place_number == place:
        return submitted_form
    return CommentForm(formdata=None).bind_to_place(place, label) if open_ else None


def _build_signer_rows(
    version: MinutesVersion, readings: list[draft_changes.ReadingRow], ready_ids: set[int]
) -> list[dict[str, Any]]:
    addresses = queries.map_signer_emails(db.session(), version.id)
    last_readings = {row.person_id: row for row in readings}  # the newest of each comes last
    return [
        {
            "name": signer.name,
            "role": signer.title,
            "reading": last_readings.get(signer.person_id),
            "current": signer.person_id in last_readings and last_readings[signer.person_id].version_id == version.id,
            "since": _describe_changes_since(last_readings.get(signer.person_id), version),
            "ready": signer.person_id in ready_ids,
            "signed": version.signature_of(signer.person_id),
            "email": addresses[signer.person_id],
        }
        for signer in version.signers
    ]


def _describe_changes_since(reading: draft_changes.ReadingRow | None, version: MinutesVersion) -> str:
    """Return what has changed since a signer read an earlier version."""
    if reading is None or reading.version_id == version.id:
        return ""
    return draft_changes.describe_changed_places(reading.fingerprints, version.data)


_PANEL_STATES = frozenset({MeetingState.FROZEN, MeetingState.MINUTES_DRAFTING})


def record_signer_reading(session: Session, version: MinutesVersion, actor: Actor) -> None:
    """Record that a signer has read a version on the signing page."""
    if request.method == "GET":  # a refused POST holds a lock that the write would wait for
        services.record_reading_separately(session, version=version, person_id=actor.person_id)


def find_version_read_before(session: Session, version: MinutesVersion, actor: Actor) -> MinutesVersion | None:
    """Return the earlier version that a signer read last, if she has read any."""
    readings = queries.list_readings(session, version) if version.number > 1 else []
    return _find_last_read_version(readings, version, actor.person_id)


def build_review_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build the meeting page's link to the review, with open comments for the office."""
    if meeting.state not in _PANEL_STATES:
        return Panel()
    status = queries.find_review_status(session, meeting.id, actor.person_id)
    is_office = actor.may(FREEZE_MINUTES, meeting)
    if status is None or not (is_office or status.signs):
        return Panel()
    href = url_for("review.newest", day=meeting.day)
    state_label, kind = ("Pågår", "current") if status.open else ("Återsänt till sekreteraren", "warning")
    warning_text = pluralize(status.unresolved, "1 kommentar är inte avslutad", "kommentarer är inte avslutade")
    lack = PanelLack(warning_text, href, "warning")
    return Panel(
        heading="Granskning",
        links=(PanelLink("Granska och kommentera", href, state=state_label, kind=kind),),
        lacks=(lack,) if is_office and status.unresolved else (),
    )


def list_review_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the office's tasks for returned and commented minutes (rule UNL).

    The tasks about missing signatures come from the minutes package.
    """
    if not actor.may(FREEZE_MINUTES):
        return []
    tasks = []
    for returned in queries.list_sent_back(session):
        text = f"Rätta protokollet från den {ui.long_date(returned.held_on)} och lås det igen"
        href = url_for("minutes.edit", day=returned.held_on)
        tasks.append(Task(text, href, rule=f"{returned.name} skickade tillbaka det"))
    for commented in queries.list_meetings_with_open_comments(session):
        count_text = pluralize(commented.comments, "en kommentar", "kommentarer")
        if commented.version_id is not None:
            href = url_for("review.review", day=commented.held_on, version_id=commented.version_id)
        else:
            href = url_for("review.newest" if commented.is_locked else "review.draft", day=commented.held_on)
        tasks.append(Task(f"Läs {count_text} till protokollet från den {ui.long_date(commented.held_on)}", href))
    return tasks
