"""Routes for the review before signing, and its panels and tasks on other pages."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import Charter
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Permission, is_office, is_signed_in, permission
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import PanelLink, Task
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import ViewResponse, flash_and_redirect
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import MeetingState, Panel, PanelLack
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.documents import signed_context
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.freezing import AttestationDates, attestation_dates
from app.meetings.minutes.domain.terms import SIGNER_WORDS
from app.meetings.minutes.policies import (
    ATTEST_MINUTES,
    FREEZE_MINUTES,
    READ_MINUTES,
    WRITE_MINUTES,
    signs,
)
from app.meetings.review import domain, queries, services
from app.meetings.review.forms import CommentForm, RefusalForm
from app.meetings.review.models import ReviewComment

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion

pages = Blueprint("review", __name__, url_prefix="/sammantraden/<day:day>/granskning")

# Read the review: the text, the comments, who is ready. Working material until attested (rule O5).
READ_REVIEW = permission("review.read", is_office, (is_signed_in, signs))
# Write a comment at a §.
COMMENT_MINUTES = permission("review.comment", is_office, (is_signed_in, signs))
# Say that one is ready, or send the minutes back.
JUDGE_MINUTES = permission("review.judge", (is_signed_in, signs))

REMIND_SIGNERS = permission("review.remind", is_office)


@pages.get("")
@requires(READ_REVIEW)
def newest(day: date) -> ViewResponse:
    """Show the version that was frozen last."""
    meeting = agenda_queries.meeting_on(db.session(), day)
    return review(day, db.or_404(queries.round_of(db.session(), meeting.id)).version_id)


@pages.get("/<int:version_id>")
@requires(READ_REVIEW)
def review(day: date, version_id: int) -> ViewResponse:
    """Show one version with the comments on it, and to a signer what has changed."""
    version = _version(day, version_id, READ_REVIEW)
    actor = require_actor()
    if services.is_open(version) and version.is_signer(actor.person_id):
        services.remember_reading(db.session(), version=version, person_id=actor.person_id)
    return _page(version)


@pages.post("/<int:version_id>/kommentera")
@requires(COMMENT_MINUTES)
def comment(day: date, version_id: int) -> ViewResponse:
    """Write a comment at a §."""
    version = _version(day, version_id, COMMENT_MINUTES)
    form = CommentForm()
    place = form.place_number
    if place is None or place not in domain.parts_of(version.data):
        raise NotFound
    form.stand_at(place, domain.labels_of(version.data)[place])
    if form.validate_on_submit() and form.run_service(
        services.comment,
        actor=require_actor(),
        version_id=version.id,
        paragraph_id=_paragraph_id(version, place),
        text=form.text.data or "",
    ):
        return _back(version, "Kommentaren är sparad.", place)
    return _page(_again(version), commented=form)


def _paragraph_id(version: MinutesVersion, place: int) -> int | None:
    if place == domain.FRONT:
        return None
    return queries.paragraph_ids(db.session(), version.meeting_id)[place]


@pages.post("/<int:version_id>/klar")
@requires(JUDGE_MINUTES)
def ready(day: date, version_id: int) -> ViewResponse:
    """Mark the minutes as read and ready to sign."""
    return _judge(day, version_id, services.mark_ready, "Du har klarmarkerat protokollet.")


@pages.post("/<int:version_id>/inte-klar")
@requires(JUDGE_MINUTES)
def not_ready(day: date, version_id: int) -> ViewResponse:
    """Remove the user's ready mark."""
    return _judge(day, version_id, services.take_back_ready, "Klarmarkeringen är borttagen.")


@pages.post("/<int:version_id>/paminn/<int:person_id>")
@requires(REMIND_SIGNERS)
def remind(day: date, version_id: int, person_id: int) -> ViewResponse:
    """Send a signer a reminder with a new link, for instance after the address was corrected."""
    version = _version(day, version_id, REMIND_SIGNERS)
    with db.transaction() as session:
        email = services.remind_signer(
            session, actor=require_actor(), version=version, person_id=person_id
        )
    return flash_and_redirect(f"Påminnelsen skickas till {email}.", "signing.attestation", day=day)


def _judge(day: date, version_id: int, act: Callable[..., None], done: str) -> ViewResponse:
    version = _version(day, version_id, JUDGE_MINUTES)
    form = RefusalForm(formdata=None)
    if form.run_service(act, actor=require_actor(), version_id=version.id):
        return _back(version, done)
    return _page(_again(version), refused=form)


@pages.post("/<int:version_id>/skicka-tillbaka")
@requires(JUDGE_MINUTES)
def refuse(day: date, version_id: int) -> ViewResponse:
    """Send the minutes back to the secretary with a reason."""
    version = _version(day, version_id, JUDGE_MINUTES)
    form = RefusalForm()
    if form.run_on_submit(services.refuse, version_id=version.id):
        return _back(version, "Protokollet är skickat tillbaka till sekreteraren.")
    return _page(_again(version), refused=form)


@pages.post("/kommentar/<int:comment_id>/atgardad")
@requires(WRITE_MINUTES)
def resolve(day: date, comment_id: int) -> ViewResponse:
    """Mark a review comment as resolved."""
    return _see_to(day, comment_id, services.resolve, "Kommentaren är avslutad.")


@pages.post("/kommentar/<int:comment_id>/oppna")
@requires(WRITE_MINUTES)
def reopen(day: date, comment_id: int) -> ViewResponse:
    """Reopen a resolved review comment."""
    return _see_to(day, comment_id, services.reopen, "Kommentaren är öppen igen.")


def _see_to(day: date, comment_id: int, act: Callable[..., Any], done: str) -> ViewResponse:
    session = db.session()
    meeting = agenda_queries.meeting_on(session, day)
    if not require_actor().may(READ_MINUTES, meeting):
        raise NotFound
    authorize(WRITE_MINUTES, meeting)
    if queries.comment(session, comment_id).meeting_id != meeting.id:
        raise NotFound
    with db.transaction() as writing:
        found = act(writing, actor=require_actor(), comment_id=comment_id)
    # Back to the § in the editor, or to the review while the minutes are frozen.
    facts = minutes.minutes_whole(db.session(), meeting.id)
    one = facts.paragraph(found.paragraph_id or 0)
    if facts.writable and one is not None:
        return flash_and_redirect(
            done, "minutes.edit", day=meeting.day, oppen=one.place, _anchor=f"rad-{one.place}"
        )
    place = one.number if one else domain.FRONT
    if found.version is not None:
        return _back(found.version, done, place)
    endpoint = "review.draft" if facts.writable else "review.newest"
    return flash_and_redirect(done, endpoint, day=meeting.day, _anchor=f"granska-{place}")


def _version(day: date, version_id: int, needed: Permission) -> MinutesVersion:
    """Return a version of the day's meeting; 404 without the permission (rule O5)."""
    session = db.session()
    version = minutes.version(session, version_id)
    if version.meeting.day != day or not require_actor().may(needed, version):
        raise NotFound
    return version


def _again(version: MinutesVersion) -> MinutesVersion:
    """Reload the version after a refused action."""
    return minutes.version(db.session(), version.id)


def _back(version: MinutesVersion, done: str, place: int | None = None) -> ViewResponse:
    """Flash a message and redirect to the version's review, at one § or at the top."""
    anchor = None if place is None else f"granska-{place}"
    day = version.meeting.day
    return flash_and_redirect(done, "review.review", day=day, version_id=version.id, _anchor=anchor)


@dataclass(frozen=True, slots=True)
class Beside:
    """The comments, changes and comment form shown beside one §."""

    place: int
    label: str
    comments: tuple[ReviewComment, ...]
    changes: tuple[domain.Difference, ...]
    new: bool
    form: CommentForm | None


def _page(
    version: MinutesVersion,
    *,
    commented: CommentForm | None = None,
    refused: RefusalForm | None = None,
) -> ViewResponse:
    session, actor = db.session(), require_actor()
    data = version.data
    open_ = services.is_open(version)
    signer = version.is_signer(actor.person_id)
    readings = queries.readings(session, version)
    earlier = _earlier(readings, version, actor.person_id) if signer else None
    beside = _beside(version, earlier, commented, open_=open_)
    wrong = next((form for form in (commented, refused) if form and form.summary_errors), None)
    ready_now = queries.marked(session, version.id)
    page = render_template(
        "meetings/review/review.html",
        meeting=version.meeting,
        inside=actor.may(READ_MEETINGS, version.meeting),
        version=version,
        d=data if version.voided_at else signed_context(version),
        immediate=domain.labels_of(data) if version.paragraph_id else None,
        paragraphs=[place for place in beside if place != domain.FRONT],
        beside_template="meetings/review/_beside.html",
        beside=beside,
        comment_url=url_for("review.comment", day=version.meeting.day, version_id=version.id),
        changed=[one for one in beside.values() if one.changes],
        unresolved=[one for one in beside.values() if any(row.open for row in one.comments)],
        earlier=earlier,
        open=open_,
        signs=signer,
        ready=actor.person_id in ready_now,
        signed=version.signature_of(actor.person_id) is not None,
        writes=actor.may(WRITE_MINUTES, version.meeting),
        attests=actor.may(ATTEST_MINUTES, version) and signer,
        rows=_signers(version, readings, ready_now),
        dates=minutes.attestation(session, version.meeting_id),
        today=clock.today(),
        refusal=queries.refusal(session, version.id),
        newest=_newer(version),
        refuse=(refused or RefusalForm(formdata=None)) if open_ and signer else None,
        wrong=wrong,
    )
    return page, 422 if wrong else 200


def _newer(version: MinutesVersion) -> int | None:
    """Return the id of the version that replaced a voided one, or None."""
    if version.voided_at is None or version.paragraph_id is not None:
        return None
    newest = db.or_404(queries.round_of(db.session(), version.meeting_id)).version_id
    return newest if newest != version.id else None


def _earlier(
    readings: list[domain.ReadingRow], version: MinutesVersion, person_id: int
) -> MinutesVersion | None:
    """Return the version that a signer read last before this one, None for the first."""
    before = [
        row for row in readings if row.person_id == person_id and row.version_id != version.id
    ]
    return minutes.version(db.session(), before[-1].version_id) if before else None


def _beside(
    version: MinutesVersion,
    earlier: MinutesVersion | None,
    commented: CommentForm | None,
    *,
    open_: bool,
) -> dict[int, Beside]:
    data = version.data
    labels, ids = domain.labels_of(data), queries.paragraph_ids(db.session(), version.meeting_id)
    by_paragraph: dict[int | None, list[ReviewComment]] = {}
    for row in queries.comments(db.session(), version):
        by_paragraph.setdefault(row.paragraph_id, []).append(row)
    old = domain.parts_of(earlier.data) if earlier else {}
    return {
        place: Beside(
            place=place,
            label=labels[place],
            comments=tuple(by_paragraph.get(ids[place] if place else None, ())),
            changes=tuple(domain.differences(place, old.get(place), part)) if earlier else (),
            new=bool(earlier) and place not in old,
            form=_comment_form(place, labels[place], commented, open_=open_),
        )
        for place, part in domain.parts_of(data).items()
    }


def _comment_form(
    place: int, label: str, commented: CommentForm | None, *, open_: bool
) -> CommentForm | None:
    """Return a §'s comment form; a submitted one keeps its text even if it came too late."""
    if commented is not None and commented.place_number == place:
        return commented
    return CommentForm(formdata=None).stand_at(place, label) if open_ else None


def _signers(
    version: MinutesVersion, readings: list[domain.ReadingRow], ready_now: set[int]
) -> list[dict[str, Any]]:
    addresses = queries.addresses(db.session(), version.id)
    last = {row.person_id: row for row in readings}  # the newest of each comes last
    return [
        {
            "name": one.name,
            "role": SIGNER_WORDS[one.role],
            "reading": last.get(one.person_id),
            "current": one.person_id in last and last[one.person_id].version_id == version.id,
            "since": _since(last.get(one.person_id), version),
            "ready": one.person_id in ready_now,
            "signed": version.signature_of(one.person_id),
            "email": addresses[one.person_id],
        }
        for one in version.signers
    ]


def _since(reading: domain.ReadingRow | None, version: MinutesVersion) -> str:
    """Return what has changed since a signer read an earlier version."""
    if reading is None or reading.version_id == version.id:
        return ""
    return domain.changed_words(reading.fingerprints, version.data)


_SHOWN = frozenset({MeetingState.FROZEN, MeetingState.MINUTES_DRAFTING})


def record_signer_reading(session: Session, version: MinutesVersion, actor: Actor) -> None:
    """Record that a signer has read a version on the signing page."""
    if request.method == "GET":  # a refused POST holds a lock that the write would wait for
        services.remember_reading(session, version=version, person_id=actor.person_id)


def link_to_changes(session: Session, version: MinutesVersion, actor: Actor) -> PanelLink | None:
    """Return a link saying what changed since the version that a signer last read, or None."""
    readings = queries.readings(session, version) if version.number > 1 else []
    earlier = _earlier(readings, version, actor.person_id)
    if earlier is None:
        return None
    changed = domain.changed_words(domain.fingerprints(earlier.data), version.data)
    href = url_for("review.review", day=version.meeting.day, version_id=version.id)
    return PanelLink(f"Du läste version {earlier.number}, och {changed}.", href)


def list_own_comments(session: Session, version: MinutesVersion, actor: Actor) -> list[PanelLink]:
    """Return links to the user's review comments on a version, with the replies to them."""
    rows = queries.comments(session, version)
    own = [row for row in rows if row.person_id == actor.person_id]
    if not own:
        return []
    places = {one: at for at, one in queries.paragraph_ids(session, version.meeting_id).items()}
    labels = {**domain.labels_of(version.data), domain.FRONT: "första sidan"}
    links = []
    for row in own:
        place = places.get(row.paragraph_id or 0, domain.FRONT)
        later = [one for one in rows if one.id > row.id and one.paragraph_id == row.paragraph_id]
        answers = [f"{one.written_by}: ”{one.text}”" for one in later if one not in own]
        at: dict[str, Any] = {
            "day": version.meeting.day,
            "version_id": version.id,
            "_anchor": f"granska-{place}",
        }
        links.append(
            PanelLink(
                f"Din kommentar om {labels.get(place, '')}",
                url_for("review.review", **at),
                note=" ".join([f"Du: ”{row.text}”", *answers]),
                state="Inte avslutad" if row.open else "Avslutad",
                kind="warning" if row.open else "done",
            )
        )
    return links


def review_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build the meeting page's link to the review, with open comments for the office."""
    if meeting.state not in _SHOWN:
        return Panel()
    last = queries.round_of(session, meeting.id, actor.person_id)
    office = actor.may(FREEZE_MINUTES, meeting)
    if last is None or not (office or last.signs):
        return Panel()
    href = url_for("review.newest", day=meeting.day)
    word, kind = ("Pågår", "current") if last.open else ("Återsänt till sekreteraren", "warning")
    words = pluralize(
        last.unresolved, "1 kommentar är inte avslutad", "kommentarer är inte avslutade"
    )
    lack = PanelLack(words, href, "warning")
    return Panel(
        heading="Granskning",
        links=(PanelLink("Granska och kommentera", href, state=word, kind=kind),),
        lacks=(lack,) if office and last.unresolved else (),
    )


def review_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks for returned, commented and late minutes (rules K7, UNL).

    Signers get their task from the minutes package.
    """
    if not actor.may(FREEZE_MINUTES):
        return []
    waiting = queries.waiting(session)
    charter = organisation.get_charter(session) if waiting else Charter()
    due = {
        one.meeting_on: attestation_dates(one.over_on, charter)
        for one in waiting
        if not one.paragraph_id
    }
    return [
        *(_sent_back(one) for one in queries.sent_back(session)),
        *(_commented(one) for one in queries.unresolved(session)),
        *(_late(day, dates) for day, dates in due.items() if dates.late(today)),
    ]


def _sent_back(one: queries.SentBack) -> Task:
    return Task(
        f"Rätta protokollet från den {ui.long_date(one.held_on)} och lås det igen",
        url_for("minutes.edit", day=one.held_on),
        rule=f"{one.name} skickade tillbaka det",
    )


def _commented(one: queries.Commented) -> Task:
    many = pluralize(one.comments, "en kommentar", "kommentarer")
    if one.version_id is not None:
        href = url_for("review.review", day=one.held_on, version_id=one.version_id)
    else:
        href = url_for("review.newest" if one.is_locked else "review.draft", day=one.held_on)
    return Task(
        f"Läs {many} till protokollet från den {ui.long_date(one.held_on)}",
        href,
        rule="Markera som avslutad när det är gjort",
    )


def _late(held_on: date, dates: AttestationDates) -> Task:
    return Task(
        f"Justeringen av protokollet från den {ui.long_date(held_on)} är försenad",
        url_for("review.newest", day=held_on),
        dates.last_day,
        dates.rule,
    )
