"""What everybody may see without a login, as pages and as a feed (rules K17, K18, K20, DOS)."""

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

from flask import (
    Blueprint,
    Flask,
    current_app,
    make_response,
    redirect,
    render_template,
    request,
    url_for,
)
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.decisions.notice_board import domain, queries, services
from app.decisions.notice_board.services import proving
from app.decisions.notice_board.services.proving import Window
from app.kernel.core import clock, settings
from app.kernel.core.hooks import PanelLink
from app.kernel.database import db, outages, time_limits
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.web import ViewResponse

# Two, so that the menu marks the notice board only on the notice board.
site = Blueprint("site", __name__)
notices = Blueprint("notices", __name__, url_prefix="/anslagstavla")


def lead_of(posting: queries.NoticeRow) -> str:
    """Return the Swedish lead sentence of a notice."""
    if posting.by_members:
        what = "Paragrafen är justerad" if posting.immediate else "Protokollet är justerat"
        return (
            f"{what}. Tiden för att överklaga räknas från den dag då justeringen har "
            "tillkännagetts på anslagstavlan hos varje kommun och region i förbundet."
        )
    if posting.immediate:
        return (
            "Justeringen av paragrafen har tillkännagetts på förbundets anslagstavla. Resten av "
            "protokollet justeras och anslås för sig."
        )
    return "Justeringen av protokollet har tillkännagetts på förbundets anslagstavla."


def facts_of(posting: queries.NoticeRow) -> list[tuple[str, str]]:
    """List the (label, value) pairs that a notice must state (rule K19)."""
    days = [ui.full_date(date.fromisoformat(day)) for day in posting.dates.split("–")]
    last_day = posting.appeal_until
    return [
        ("Organ", posting.body_name),
        ("Sammanträdesdatum", " till ".join(days)),
        ("Paragraf" if posting.immediate else "Paragrafer", posting.paragraphs),
        (
            "Paragrafen justerad" if posting.immediate else "Protokollet justerat",
            ui.full_date(posting.attested_on),
        ),
        ("Anslaget sätts upp", ui.full_date(posting.posted_on)),
        (
            "Sista dag för överklagande",
            ui.full_date(last_day) if last_day else domain.LAST_DAY_PENDING,
        ),
        ("Anslaget tas ned", ui.full_date(posting.take_down_on)),
        ("Protokollet förvaras hos", posting.kept_at),
    ]


# What the public reads of a notice that was not shown all the time (rule K20).
_BROKEN = (
    "Anslaget har inte visats hela tiden. Det sätts upp på nytt, och då börjar en ny "
    "överklagandetid."
)


@dataclass(frozen=True, slots=True)
class FeedEntry:
    """One notice; moments are RFC 3339, in UTC."""

    id: str
    title: str
    href: str
    published: str
    updated: str
    lines: tuple[str, ...]


def _notice(one: queries.NoticeRow, number: str) -> FeedEntry:
    broken = (_BROKEN,) if one.broken_at else ()
    facts = tuple(f"{term}: {value}" for term, value in facts_of(one))
    return FeedEntry(
        id=_id(number, "anslag", one.id),
        title=one.title,
        href=_absolute("notices.show", posting_id=one.id),
        published=_moment(one.posted_at),
        updated=_moment(one.broken_at or one.posted_at),
        lines=(lead_of(one), *broken, *facts),
    )


def _meeting(one: queries.MeetingNotice, number: str, page: str) -> FeedEntry:
    at = _moment(one.summoned_at or domain.midnight(clock.today()))
    told = f"Kl. {ui.clock_time(one.starts_at)}, {one.place}"
    off = "Inställt: " if one.cancelled else ""
    return FeedEntry(
        id=_id(number, "sammantrade", one.id),
        title=f"{off}{one.body_name} sammanträder {ui.full_date(one.held_on)}",
        href=f"{page}#sammantraden",
        published=at,
        updated=_moment(one.told_at) if one.told_at else at,
        lines=(told, *_public_meeting_lines(one)),
    )


def _public_meeting_lines(meeting: queries.MeetingNotice) -> tuple[str, ...]:
    if not meeting.public or meeting.cancelled:
        return ()
    address = _absolute("budget_meeting.proposal", day=meeting.held_on)
    return (f"Sammanträdet är offentligt. Förslaget till budget: {address}",)


def _id(number: str, *parts: object) -> str:
    """Return an id that stays when the address of the installation changes."""
    return uuid5(NAMESPACE_URL, "/".join(map(str, ("klubba", number, *parts)))).urn


def _absolute(endpoint: str, **values: Any) -> str:
    return settings.absolute_url(url_for(endpoint, **values))


def _moment(at: datetime) -> str:
    return at.astimezone(UTC).isoformat(timespec="seconds").replace("+00:00", "Z")


log = logging.getLogger(__name__)

EVERY = timedelta(minutes=5)
_WINDOW, _WATCHER = "notice_board", "notice_board_watcher"


def init_app(app: Flask) -> None:
    """Create the board's shared monitoring state before the server forks."""
    app.extensions[_WINDOW] = Window()


def window() -> Window:
    """Return the board monitoring state that the web processes share."""
    return cast("Window", current_app.extensions[_WINDOW])


def shown_to_somebody() -> None:
    """Record cheaply that a visitor was served the board, and start the watcher."""
    window().read()
    app = cast("Flask", current_app._get_current_object())  # type: ignore[attr-defined]  # noqa: SLF001
    if not app.testing:
        begin(app)


def begin(app: Flask, listening: socket.socket | None = None, delay: float = 0) -> None:
    """Start the thread that monitors the board; ``listening`` is the server's socket.

    A server that does not start it by itself does so when the board is first shown.
    """
    if app.extensions.get(_WATCHER) == os.getpid():
        return
    app.extensions[_WATCHER] = os.getpid()
    threading.Thread(target=_go_on, args=(app, listening, delay), name="board", daemon=True).start()


def _go_on(app: Flask, listening: socket.socket | None, delay: float) -> None:
    if delay:
        time.sleep(delay)
    while True:
        with app.app_context():
            try:
                time_limits.use(time_limits.REQUEST)
                proving.keep_watch(window(), listening)
            except SQLAlchemyError as error:
                reason = outages.explain_error(error, app.extensions["settings"])
                log.warning("Anslagstavlan kunde inte bevakas. %s", reason or error)
        time.sleep(EVERY.total_seconds())


@notices.get("")
@requires(PUBLIC)
def index() -> ViewResponse:
    """Show the notices that are up, and the meetings that the board is summoned to (rule K18)."""
    session, today = db.session(), clock.today()
    notices = queries.notices(session, today)
    links = _readable(session, [one.id for one in notices])
    page = render_template(
        "decisions/notice_board/notice_board.html",
        notices=[{**_shown(one), "reading": links.get(one.id)} for one in notices],
        meetings=queries.coming_meetings(session, today),
        appeal=organisation.get_charter(session).how_to_appeal,
    )
    if notices and request.user_agent.string != proving.OURSELVES:
        shown_to_somebody()
    return page


def _readable(session: Session, postings: Collection[int]) -> dict[int, PanelLink]:
    """Map posting ids to links to the published minutes, where there are any."""
    answers = services.read_at(session, postings) if postings else []
    return {number: link for found in answers for number, link in found.items()}


@notices.get("/flode.xml")
@requires(PUBLIC)
def feed() -> ViewResponse:
    """Serve the notices and coming meetings as an Atom feed (RFC 4287)."""
    session, today = db.session(), clock.today()
    head = organisation.get_association(session)
    number, page = head.organisation_number, _absolute("notices.index")
    meetings = queries.coming_meetings(session, today)
    moments = filter(None, [*(one.told_at for one in meetings), queries.last_change(session)])
    whole = {
        "id": _id(number),
        "title": f"Anslagstavla, {head.name}",
        "author": head.name,
        "href": _absolute("notices.feed"),
        "page": page,
        "updated": _moment(max(moments, default=domain.midnight(today))),
        "entries": [
            *(_notice(one, number) for one in queries.notices(session, today)),
            *(_meeting(one, number, page) for one in meetings),
        ],
    }
    answer = make_response(render_template("decisions/notice_board/feed.xml", feed=whole))
    answer.mimetype = "application/atom+xml"
    return answer


@notices.get("/<int:posting_id>")
@requires(PUBLIC)
def show(posting_id: int) -> ViewResponse:
    """Show a notice while it is up; afterwards redirect to the published minutes."""
    session = db.session()
    reading = _readable(session, [posting_id]).get(posting_id)
    found = queries.notice(session, posting_id, clock.today())
    if found is None:
        if reading is None:
            return render_template("decisions/notice_board/taken_down.html"), 410
        return redirect(reading.href, 303)  # type: ignore[return-value]
    return render_template(
        "decisions/notice_board/notice.html",
        one=_shown(found),
        reading=reading,
        decisions=[line for lines in services.decided_at(session, posting_id) for line in lines],
        appeal=organisation.get_charter(session).how_to_appeal,
    )


@site.get("/tillganglighet")
@requires(PUBLIC)
def accessibility() -> ViewResponse:
    """Show how accessible the pages are and where to complain (rule DOS)."""
    return render_template("decisions/notice_board/accessibility.html")


def _shown(posting: queries.NoticeRow) -> dict[str, Any]:
    return {
        "id": posting.id,  # what the watch looks for (rule K20)
        "title": posting.title,
        "lead": lead_of(posting),
        "immediate": posting.immediate,
        "by_members": posting.by_members,
        "href": url_for("notices.show", posting_id=posting.id),
        "broken": posting.broken_at is not None,
        "state": f"Anslaget till och med {ui.short_date(posting.last_day)}",
        "facts": facts_of(posting),
    }
