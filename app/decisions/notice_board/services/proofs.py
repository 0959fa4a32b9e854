"""Monitoring of the notice board, the proof of posting, and outage warnings (K20).

The worker does it: when the web server is down, no page can.

The board is fetched periodically as the public would, and visitors' page views count in between.
The result is stored as spans of time that only grow.
"""

import logging
import mmap
import socket
from collections.abc import Sequence
from datetime import UTC, date, datetime, timedelta
from enum import Enum, auto
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import ProxyHandler, Request, build_opener

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import ROLE_WORDS
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.register.services import records as register_records
from app.decisions.notice_board import domain, queries
from app.decisions.notice_board.documents import build_proof_context
from app.decisions.notice_board.domain import BOARD_PATH
from app.decisions.notice_board.models import BoardWatch, Posting
from app.documents import kinds
from app.documents.files import services as files
from app.documents.word import Rendered
from app.kernel.core import clock, clock_jumps
from app.kernel.core.actor import OFFICE_ROLES, Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import absolute_url, settings
from app.kernel.database import db
from app.kernel.mail import outbox
from app.kernel.mail.templates import queue_rendered, render_email
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes


def get_board_url() -> str:
    """Return where the digital board is read."""
    return absolute_url(BOARD_PATH)


def get_posted_minutes(session: Session, posting: Posting) -> AttestedMinutes:
    """Return the attested minutes, or the § attested at once, that a notice is about."""
    version = minutes_queries.get_version(session, posting.minutes_version_id)
    return minutes_services.build_attested_minutes(session, version)


def load_display_record(session: Session, posting: Posting) -> domain.DisplayRecord | None:
    """Return how a digital notice has been displayed so far; None for other boards."""
    if not posting.notice_board.digital or not posting.reachable:
        return None
    until = min(posting.broken_at or clock.now(), clock.now(), queries.find_display_end(session, posting))
    spans = queries.list_watch_spans(session, posting.posted_at)
    return domain.compute_display_record(spans, posted_at=posting.posted_at, until=until)


def create_proof_if_complete(
    session: Session, actor: Actor | None, minutes: AttestedMinutes, *, mistyped_day: date | None = None
) -> None:
    """Make and register the proof of posting, once every board has the notice and the last day is known (K19, F7).

    A notice that is put up anew, or whose day is corrected, has no proof yet, so a new one is made for all boards.
    """
    period = queries.get_appeal_period(session, minutes.version_id)
    if period.last_day is None or period.restarts:
        return
    all_postings = queries.list_version_postings(session, minutes.version_id)
    postings = [posting for posting in all_postings if not posting.broken_at]
    unproved = [posting for posting in postings if posting.proof_id is None]
    if not unproved or queries.list_missing_boards(session, minutes.meeting_id, minutes.paragraph_id):
        return
    context = build_proof_context(
        sorted(postings, key=lambda posting: posting.notice_board_id),
        minutes,
        charter=settings_queries.get_charter(session),
        address=get_board_url(),
        signed_by=_resolve_certifier(session, actor),
        replaces_broken=len(postings) < len(all_postings),
        mistyped_day=mistyped_day,
        appeal_until=period.last_day,
    )
    name = "Rättat bevis" if mistyped_day else "Bevis"
    proof = register_records.register_document(
        session,
        kinds.ANSLAGSBEVIS,
        context,
        actor=actor,
        filename=f"anslagsbevis-{minutes.meeting_on.isoformat()}.docx",
        case_id=minutes.case_id,
        content=f"{name} om anslag {minutes.paragraphs}",
        is_public=True,
    )
    for posting in unproved:
        posting.proof = proof


def _resolve_certifier(session: Session, actor: Actor | None) -> tuple[str, str]:
    """Return the certifier's name and role: the acting office user, else the director."""
    office_roles = [role for role in Role if actor and role in actor.roles & OFFICE_ROLES]
    if actor and office_roles:
        return actor.name, ROLE_WORDS[office_roles[0]]
    office = seat_queries.list_office_seats(session, clock.today())
    return next(((seat.name, seat.role_word) for seat in office if seat.role is Role.DIRECTOR), ("", ""))


def render_proof(session: Session, day: date, _paragraph: int | None) -> files.RenderedFile:
    """Return the newest proof of posting of a meeting for the command line.

    Raises:
        DomainError: ``posting.nothing_posted``.
    """
    meeting = agenda_queries.get_meeting_on(session, day)
    newest = queries.find_newest_proved(queries.list_postings_about(session, meeting.id))
    file = newest.proof if newest else None
    if file is None:
        raise DomainError("posting.nothing_posted")
    return files.RenderedFile(file.filename, Rendered(files.read_content(file), file.sha256, ()))


OWN_USER_AGENT = "Klubba"  # identifies our own monitoring requests
TIMEOUT = 3  # seconds
MAX_PAGE_BYTES = 2_000_000  # bytes that are read of the page
_ANY_BOARD = f'href="{BOARD_PATH}/flode.xml"'  # on every notice board that Klubba shows


class ProbeResult(Enum):
    """The result of fetching the notice board."""

    SHOWN = auto()  # every notice was there
    HIDDEN = auto()  # the public gets an error, or the board without its notices
    UNKNOWN = auto()  # nobody could be asked, or somebody else answered


def probe_public_url(base_url: str, posting_ids: Sequence[int]) -> ProbeResult:
    """Fetch the board at its public URL, bypassing proxies, and check for the notices.

    A server may be unable to reach its own address though everybody else can: that says nothing
    of what the public sees.
    """
    opener = build_opener(ProxyHandler({}))
    try:
        request = Request(  # noqa: S310 -- the address that the installation is configured with
            base_url.rstrip("/") + BOARD_PATH, headers={"User-Agent": OWN_USER_AGENT}
        )
        with opener.open(request, timeout=TIMEOUT) as response:
            return _classify_page(response.read(MAX_PAGE_BYTES), posting_ids)
    except HTTPError as error:
        error.close()
        return ProbeResult.HIDDEN if error.code >= HTTPStatus.INTERNAL_SERVER_ERROR else ProbeResult.UNKNOWN
    except OSError, ValueError, HTTPException:
        return ProbeResult.UNKNOWN


def probe_local_socket(listening: socket.socket, base_url: str, posting_ids: Sequence[int]) -> ProbeResult:
    """Fetch the board through the server's own socket, and check for the notices."""
    connection = _LocalConnection(listening)
    headers = {"User-Agent": OWN_USER_AGENT, "Host": urlsplit(base_url).netloc or "localhost"}
    try:
        connection.request("GET", BOARD_PATH, headers=headers)
        response = connection.getresponse()
        page = response.read(MAX_PAGE_BYTES)
    except OSError, ValueError, HTTPException:
        return ProbeResult.UNKNOWN
    finally:
        connection.close()
    return _classify_page(page, posting_ids) if response.status == HTTPStatus.OK else ProbeResult.HIDDEN


class _LocalConnection(HTTPConnection):
    """A connection to a socket of this machine, by TCP or by file."""

    def __init__(self, listening: socket.socket) -> None:
        super().__init__("localhost", timeout=TIMEOUT)
        self._listening = listening

    def connect(self) -> None:
        address: Any = self._listening.getsockname()
        self.sock = socket.socket(self._listening.family)
        self.sock.settimeout(TIMEOUT)
        self.sock.connect(address)


def _classify_page(page: bytes, posting_ids: Sequence[int]) -> ProbeResult:
    text = page.decode("utf-8", "replace")
    if all(f'id="anslag-{posting_id}"' in text for posting_id in posting_ids):
        return ProbeResult.SHOWN
    return ProbeResult.HIDDEN if _ANY_BOARD in text else ProbeResult.UNKNOWN


WARNING_SUBJECT_TYPE = "notice_board"
_WARN_AFTER = timedelta(minutes=45)


def queue_warning_when_unseen(session: Session) -> None:
    """E-mail the office once when the board has notices but has not been seen for a while.

    Waits until this process has run for a while too: after downtime the web server comes back
    first.
    """
    now, today = clock.now(), clock.today()
    notices = [notice for notice in queries.list_public_notices(session, today) if notice.reachable]
    if not notices or not clock_jumps.is_settled():
        return
    last_watch = queries.lock_latest_watch(session, now)
    posted_at = min(active.posted_at for active in notices)
    since = max(last_watch.last_seen_at, posted_at) if last_watch else posted_at
    posting_id = notices[-1].id
    earlier_warnings = outbox.messages_about(session, subject_type=WARNING_SUBJECT_TYPE, subject_id=posting_id)
    if now - since < _WARN_AFTER or any(message.created_at >= since for message in earlier_warnings):
        return
    people = {seat.email: seat.name for seat in seat_queries.list_office_seats(session, today) if seat.email}
    email = render_email("decisions/notice_board/email/board_unreachable.txt", since=since, link=get_board_url())
    sender = organisation.get_association(session).name
    for address, name in people.items():
        queue_rendered(
            session,
            email,
            sender=sender,
            address=address,
            name=name,
            subject_type=WARNING_SUBJECT_TYPE,
            subject_id=posting_id,
        )


log = logging.getLogger(__name__)

MIN_WRITE_INTERVAL = timedelta(minutes=4)  # between two notes, however many web processes there are
MAX_GAP_IN_SPAN = timedelta(minutes=15)  # between two looks that count as the same span


class Window:
    """In-memory monitoring state of the board, shared by the web processes.

    It is created before the server forks, so that all its processes share the memory.
    Unless ``is_shared``, each fork gets a copy instead.
    """

    def __init__(self, *, is_shared: bool = True) -> None:
        flags = mmap.MAP_SHARED if is_shared else mmap.MAP_PRIVATE
        self._moments = memoryview(mmap.mmap(-1, mmap.PAGESIZE, flags=flags)).cast("d")

    def _read_slot(self, slot: int) -> datetime | None:
        timestamp = self._moments[slot]
        return datetime.fromtimestamp(timestamp, UTC) if timestamp else None

    @property
    def read_at(self) -> datetime | None:
        """When the board was last served to a visitor with its notices, or None."""
        at = self._read_slot(0)
        return None if at and at > clock.now() else at  # the clock was ahead then

    def read(self) -> None:
        """Record that the board was served to a visitor just now."""
        self._moments[0] = clock.now().timestamp()

    @property
    def out_of_reach_since(self) -> datetime | None:
        """When probes began to fail; None if they work or a visitor has seen it since."""
        since, read_at = self._read_slot(1), self.read_at
        return None if since and read_at and read_at >= since else since

    def record_probe(self, *, failed: bool) -> None:
        """Record whether a probe of the public URL failed."""
        if not failed:
            self._moments[1] = 0
        elif not self._moments[1]:
            self._moments[1] = clock.now().timestamp()


def check_board(state: Window, listening: socket.socket | None = None) -> None:
    """Probe the board and record when it last showed every notice (rule K20).

    When the public address cannot be asked from here, what the server itself shows counts.
    """
    with db.new_session(read_only=True) as session:
        expected = [row.id for row in queries.list_public_notices(session, clock.today()) if row.reachable]
    if not expected:
        state.record_probe(failed=False)
        return
    base_url = settings().base_url
    probe = probe_public_url(base_url, expected)
    state.record_probe(failed=probe is not ProbeResult.SHOWN)
    if probe is ProbeResult.UNKNOWN and listening is not None:
        probe = probe_local_socket(listening, base_url, expected)
    seen_at = clock.now() if probe is ProbeResult.SHOWN else state.read_at
    if probe is not ProbeResult.SHOWN:
        log.warning("Den publika anslagstavlan visade inte sina anslag.")
    if seen_at is not None and clock_jumps.is_steady():
        with db.new_transaction() as session:
            record_seen(session, at=seen_at)


def record_seen(session: Session, *, at: datetime) -> None:
    """Extend the latest monitoring span, at most every four minutes, or start a new one."""
    last_watch = queries.lock_latest_watch(session, at)
    if last_watch is None or at - last_watch.last_seen_at > MAX_GAP_IN_SPAN:
        session.add(BoardWatch(first_seen_at=at, last_seen_at=at, longest_pause=0))
    elif at - last_watch.last_seen_at >= MIN_WRITE_INTERVAL:
        pause = int((at - last_watch.last_seen_at).total_seconds())
        last_watch.longest_pause = max(last_watch.longest_pause, pause)
        last_watch.last_seen_at = at
    session.flush()
