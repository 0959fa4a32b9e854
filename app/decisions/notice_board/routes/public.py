"""What everybody may see without a login, as pages and as a feed (rules K17, K18, K20)."""

import logging
import os
import socket
import threading
import time
from collections.abc import Collection
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from typing import Any, cast
from uuid import NAMESPACE_URL, uuid5

from flask import Blueprint, Flask, current_app, make_response, redirect, render_template, request, url_for
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.decisions.notice_board import domain, queries
from app.decisions.notice_board.services import postings, proofs
from app.decisions.notice_board.services.proofs import Window
from app.kernel.core import clock, settings
from app.kernel.core.panels import PanelLink
from app.kernel.database import db, outages, time_limits
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.web import ViewResponse

notices = Blueprint("notices", __name__, url_prefix="/anslagstavla")


def describe_announcement(posting: queries.NoticeRow) -> str:
    """Return the Swedish lead sentence of a notice."""
    if posting.by_members:
        opening = "Paragrafen är justerad" if posting.immediate else "Protokollet är justerat"
        return (
            f"{opening}. Tiden för att överklaga räknas från den dag då justeringen har "
            "tillkännagetts på anslagstavlan hos varje kommun och region i förbundet."
        )
    if posting.immediate:
        return (
            "Justeringen av paragrafen har tillkännagetts på förbundets anslagstavla. Resten av "
            "protokollet justeras och anslås för sig."
        )
    return "Justeringen av protokollet har tillkännagetts på förbundets anslagstavla."


def describe_last_day(last_day: date | None) -> str:
    return f"Anslaget till och med {ui.long_date(last_day)}" if last_day else "Anslaget tills vidare"


def list_notice_facts(posting: queries.NoticeRow) -> list[tuple[str, str]]:
    """List the (label, value) pairs that a notice must state (rule K19)."""
    days = [ui.full_date(date.fromisoformat(day)) for day in posting.dates.split("–")]
    last_day = posting.appeal_until
    return [
        ("Organ", posting.body_name),
        ("Sammanträdesdatum", " till ".join(days)),
        ("Paragraf" if posting.immediate else "Paragrafer", posting.paragraphs),
        ("Paragrafen justerad" if posting.immediate else "Protokollet justerat", ui.full_date(posting.attested_on)),
        ("Anslaget sätts upp", ui.full_date(posting.posted_on)),
        ("Sista dag för överklagande", ui.full_date(last_day) if last_day else domain.LAST_DAY_PENDING),
        ("Anslaget tas ned", ui.full_date(posting.take_down_on) if posting.take_down_on else domain.TAKE_DOWN_PENDING),
        ("Protokollet förvaras hos", posting.kept_at),
    ]


# What the public reads of a notice that was not shown all the time (rule K20).
_BROKEN = "Anslaget har inte visats hela tiden. Det sätts upp på nytt, och då börjar en ny överklagandetid."


@dataclass(frozen=True, slots=True)
class FeedEntry:
    """One notice; moments are RFC 3339, in UTC."""

    id: str
    title: str
    href: str
    published: str
    updated: str
    lines: tuple[str, ...]


def _build_notice_entry(notice: queries.NoticeRow, organisation_number: str) -> FeedEntry:
    broken = (_BROKEN,) if notice.broken_at else ()
    facts = tuple(f"{term}: {value}" for term, value in list_notice_facts(notice))
    return FeedEntry(
        id=_build_feed_id(organisation_number, "anslag", notice.id),
        title=notice.title,
        href=_build_absolute_url("notices.show", posting_id=notice.id),
        published=_format_timestamp(notice.posted_at),
        updated=_format_timestamp(notice.broken_at or notice.posted_at),
        lines=(describe_announcement(notice), *broken, *facts),
    )


def _build_meeting_entry(meeting: queries.MeetingNotice, organisation_number: str, page: str) -> FeedEntry:
    published = _format_timestamp(meeting.summoned_at or domain.start_of_day(clock.today()))
    lines = [f"Kl. {ui.clock_time(meeting.next_time)}, {meeting.place}"]
    if meeting.public and not meeting.cancelled:
        url = _build_absolute_url("budget_meeting.proposal", day=meeting.held_on)
        lines.append(f"Sammanträdet är offentligt. Förslaget till budget: {url}")
    prefix = "Inställt: " if meeting.cancelled else ""
    return FeedEntry(
        id=_build_feed_id(organisation_number, "sammantrade", meeting.id, *filter(None, [meeting.resumes_on])),
        title=f"{prefix}{meeting.body_name} {meeting.verb} {ui.full_date(meeting.next_day)}",
        href=f"{page}#sammantraden",
        published=published,
        updated=_format_timestamp(meeting.told_at) if meeting.told_at else published,
        lines=tuple(lines),
    )


def _build_feed_id(organisation_number: str, *parts: object) -> str:
    """Return an id that stays when the address of the installation changes."""
    return uuid5(NAMESPACE_URL, "/".join(map(str, ("klubba", organisation_number, *parts)))).urn


def _build_absolute_url(endpoint: str, **values: Any) -> str:
    return settings.absolute_url(url_for(endpoint, **values))


def _format_timestamp(at: datetime) -> str:
    return at.astimezone(UTC).isoformat(timespec="seconds").replace("+00:00", "Z")


log = logging.getLogger(__name__)

WATCH_INTERVAL = timedelta(minutes=5)
_WINDOW, _WATCHER = "notice_board", "notice_board_watcher"


def init_app(app: Flask) -> None:
    """Create the board's shared monitoring state before the server forks."""
    app.extensions[_WINDOW] = Window()


def get_window() -> Window:
    """Return the board monitoring state that the web processes share."""
    return cast("Window", current_app.extensions[_WINDOW])


def record_board_view() -> None:
    """Record cheaply that a visitor was served the board, and start the watcher."""
    get_window().read()
    app = cast("Flask", current_app._get_current_object())  # type: ignore[attr-defined]  # noqa: SLF001
    if not app.testing:
        start_watcher(app)


def start_watcher(app: Flask, listening: socket.socket | None = None, delay: float = 0) -> None:
    """Start the thread that monitors the board; ``listening`` is the server's socket.

    A server that does not start it by itself does so when the board is first shown.
    """
    if app.extensions.get(_WATCHER) == os.getpid():
        return
    app.extensions[_WATCHER] = os.getpid()
    threading.Thread(target=_watch_forever, args=(app, listening, delay), name="board", daemon=True).start()


def _watch_forever(app: Flask, listening: socket.socket | None, delay: float) -> None:
    if delay:
        time.sleep(delay)
    while True:
        with app.app_context():
            try:
                time_limits.use(time_limits.REQUEST)
                proofs.check_board(get_window(), listening)
            except SQLAlchemyError as error:
                reason = outages.explain_error(error, app.extensions["settings"])
                log.warning("Anslagstavlan kunde inte bevakas. %s", reason or error)
        time.sleep(WATCH_INTERVAL.total_seconds())


@notices.get("")
@requires(PUBLIC)
def index() -> ViewResponse:
    """Show current notices and summoned meetings (rule K18), and record the visit."""
    session, today = db.session(), clock.today()
    notices = queries.list_public_notices(session, today)
    links = _map_published_links(session, [notice.id for notice in notices])
    page = render_template(
        "decisions/notice_board/notice_board.html",
        notices=[{**_build_notice_context(notice), "reading": links.get(notice.id)} for notice in notices],
        meetings=queries.list_coming_meetings(session, today),
        appeal=settings_queries.get_charter(session).how_to_appeal,
    )
    if notices and request.user_agent.string != proofs.OWN_USER_AGENT:
        record_board_view()
    return page


def _map_published_links(session: Session, posting_ids: Collection[int]) -> dict[int, PanelLink]:
    """Map posting ids to links to the published minutes, where there are any."""
    return dict(postings.read_at(session, posting_ids)) if posting_ids else {}


@notices.get("/flode.xml")
@requires(PUBLIC)
def feed() -> ViewResponse:
    """Serve the notices and coming meetings as an Atom feed (RFC 4287)."""
    session, today = db.session(), clock.today()
    association = organisation.get_association(session)
    number, page = association.organisation_number, _build_absolute_url("notices.index")
    meetings = queries.list_coming_meetings(session, today)
    moments = filter(None, [*(meeting.told_at for meeting in meetings), queries.find_last_change_time(session)])
    context = {
        "id": _build_feed_id(number),
        "title": f"Anslagstavla, {association.name}",
        "author": association.name,
        "href": _build_absolute_url("notices.feed"),
        "page": page,
        "updated": _format_timestamp(max(moments, default=domain.start_of_day(today))),
        "entries": [
            *(_build_notice_entry(notice, number) for notice in queries.list_public_notices(session, today)),
            *(_build_meeting_entry(meeting, number, page) for meeting in meetings),
        ],
    }
    response = make_response(render_template("decisions/notice_board/feed.xml", feed=context))
    response.mimetype = "application/atom+xml"
    return response


@notices.get("/<int:posting_id>")
@requires(PUBLIC)
def show(posting_id: int) -> ViewResponse:
    """Show a notice while it is up; afterwards redirect to the published minutes."""
    session = db.session()
    minutes_link = _map_published_links(session, [posting_id]).get(posting_id)
    notice = queries.find_public_notice(session, posting_id, clock.today())
    if notice is None:
        if minutes_link is None:
            return render_template("decisions/notice_board/taken_down.html"), 410
        return redirect(minutes_link.href, 303)  # type: ignore[return-value]
    return render_template(
        "decisions/notice_board/notice.html",
        posted_notice=_build_notice_context(notice),
        reading=minutes_link,
        decisions=postings.decided_at(session, posting_id),
        appeal=settings_queries.get_charter(session).how_to_appeal,
    )


def _build_notice_context(posting: queries.NoticeRow) -> dict[str, Any]:
    return {
        "id": posting.id,  # The monitoring probe looks for this id (rule K20)
        "title": posting.title,
        "lead": describe_announcement(posting),
        "immediate": posting.immediate,
        "by_members": posting.by_members,
        "href": url_for("notices.show", posting_id=posting.id),
        "broken": posting.broken_at is not None,
        "state": describe_last_day(posting.last_day),
        "facts": list_notice_facts(posting),
    }
