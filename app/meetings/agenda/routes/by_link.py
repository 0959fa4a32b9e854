"""The summons and its annexes behind a personal link, for a board without logins."""

from typing import Any

from flask import Blueprint, Response, render_template, url_for

from app.documents.files.domain import JPEG, PDF, PNG
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.web import ViewResponse, download_stored, show_inline
from app.meetings.agenda import queries
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.domain.by_link import LASTS, Withheld, without
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.agenda.queries import AnnexRow, agenda
from app.meetings.agenda.queries.by_link import last_day, withheld
from app.meetings.agenda.queries.sent import is_moved, sent_papers
from app.meetings.agenda.routes.replying import way_to_answer
from app.meetings.agenda.services import by_link, summoning

pages = Blueprint("by_link", __name__, url_prefix="/handlingar/<int:meeting_id>/<token>")

_GONE = 410
_LAPSED = (
    "Länken är felaktig eller gäller inte längre. Den gäller så länge du har uppdraget, till "
    f"{LASTS.days} dagar efter sammanträdet. Har du uppdraget kvar kan du logga in och läsa "
    "handlingarna. Annars hjälper kansliet dig."
)


class _LapsedError(Exception):
    """The link is wrong or expired; the reason is hidden, since anybody can request it."""


@pages.errorhandler(_LapsedError)
def _lapsed(_error: _LapsedError) -> ViewResponse:
    return render_template("meetings/agenda/reply_lapsed.html", reason=_LAPSED), _GONE


@pages.after_request
def _unlisted(answer: Response) -> Response:
    answer.headers["X-Robots-Tag"] = "noindex, nofollow"
    return answer


def _behind(meeting_id: int, token: str) -> tuple[Meeting, Summons, int]:
    """Return the meeting, its newest summons, and the id of the person whose link it is."""
    session = db.session()
    sent = queries.last_document(session, meeting_id)
    meeting = queries.meeting(session, meeting_id) if sent else None
    person_id = by_link.reader(session, meeting, token, current_actor()) if meeting else None
    if sent is None or meeting is None or person_id is None:
        raise _LapsedError
    return meeting, sent, person_id


def _parted(meeting: Meeting, sent: Summons) -> tuple[Withheld, list[AnnexRow]]:
    """Return the parts that need a login, and the annexes that do not."""
    closed = withheld(db.session(), meeting, sent.data)
    papers = db.or_404(sent_papers(db.session(), meeting, sent.version))
    return closed, [one for one in papers.annexes if one.sha256 not in closed.files]


@pages.get("")
@requires(PUBLIC)
def papers(meeting_id: int, token: str) -> ViewResponse:
    """Show the newest summons without what may be secret."""
    meeting, sent, person_id = _behind(meeting_id, token)
    closed, annexes = _parted(meeting, sent)
    here: dict[str, Any] = {"meeting_id": meeting_id, "token": token}
    return render_template(
        "meetings/agenda/by_link.html",
        meeting=meeting,
        cancelled=meeting.state is MeetingState.CANCELLED,
        moved=is_moved(meeting, sent),
        d=without(sent.data, closed),
        closed=closed,
        files=annexes,
        links={
            str(one.number): url_for("by_link.annex", number=one.number, **here) for one in annexes
        },
        until=last_day(db.session(), meeting, person_id),
        answer=way_to_answer(meeting, person_id),
    )


@pages.get("/bilaga/<int:number>")
@requires(PUBLIC)
def annex(meeting_id: int, token: str, number: int) -> ViewResponse:
    """Download a sent annex by personal link; one that may be secret gives 404."""
    meeting, sent, person_id = _behind(meeting_id, token)
    found = db.or_404(agenda.numbered(_parted(meeting, sent)[1], number))
    # Recorded here and not on the summons page, which mail scanners open.
    summoning.remember_opening(db.session(), summons_id=sent.id, person_id=person_id)
    answer = download_stored(found)
    return show_inline(answer) if found.media_type in {PDF, PNG, JPEG} else answer
