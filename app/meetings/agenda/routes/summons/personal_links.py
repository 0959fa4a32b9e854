"""The summons and its annexes behind a personal link, for a board without logins."""

from typing import Any

from flask import Blueprint, render_template, url_for

from app.documents.files.domain import JPEG, PDF, PNG
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.web import ViewResponse, redirect_to, show_inline
from app.meetings.agenda import queries
from app.meetings.agenda.domain.annexes.annex_withdrawal import hide_withdrawn_titles
from app.meetings.agenda.domain.meeting.hours import format_day_with_weekday
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.personal_links import LINK_LIFETIME, Withheld, redact_summons
from app.meetings.agenda.domain.summons.revision_text import mark_items
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.agenda.policies import READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.queries import AnnexRow
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.queries.meeting.time_and_place import get_announced_time
from app.meetings.agenda.queries.summons.personal_links import compute_link_expiry, compute_withheld
from app.meetings.agenda.queries.summons.sent_papers import find_sent_papers, list_settled_items
from app.meetings.agenda.routes.annexes import annex_pages
from app.meetings.agenda.routes.summons.replies import list_reply_links
from app.meetings.agenda.services.summons import personal_links, send_summons

pages = Blueprint("by_link", __name__, url_prefix="/handlingar/<int:meeting_id>/<token>")

_GONE = 410
_LAPSED = (
    "Länken är felaktig eller gäller inte längre. Den gäller så länge du har uppdraget, till "
    f"{LINK_LIFETIME.days} dagar efter sammanträdet. Har du uppdraget kvar kan du logga in "
    "och läsa "
    "handlingarna. Annars hjälper kansliet dig."
)


class _InvalidLinkError(Exception):
    """The link is wrong or expired; the reason is hidden, since anybody can request it."""


@pages.errorhandler(_InvalidLinkError)
def _render_invalid_link(_error: _InvalidLinkError) -> ViewResponse:
    return render_template("meetings/agenda/reply_lapsed.html", reason=_LAPSED), _GONE


def _resolve_link(meeting_id: int, token: str) -> tuple[Meeting, Summons, int]:
    """Return a valid link's meeting, newest summons and owner id; else raise (410)."""
    session = db.session()
    summons = queries.find_last_summons_with_document(session, meeting_id)
    meeting = queries.get_meeting(session, meeting_id) if summons else None
    person_id = personal_links.find_link_owner_id(session, meeting, token, current_actor()) if meeting else None
    if summons is None or meeting is None or person_id is None:
        raise _InvalidLinkError
    return meeting, summons, person_id


def _split_withheld(meeting: Meeting, summons: Summons) -> tuple[Withheld, list[AnnexRow]]:
    """Return the parts that need a login, and the annexes that do not."""
    withheld_parts = compute_withheld(db.session(), meeting, summons.data)
    papers = db.or_404(find_sent_papers(db.session(), meeting, summons.version))
    return withheld_parts, [annex_row for annex_row in papers.annexes if annex_row.sha256 not in withheld_parts.files]


@pages.get("")
@requires(PUBLIC)
def papers(meeting_id: int, token: str) -> ViewResponse:
    """Show the newest summons without what may be secret. Its owner, if logged in, is led on to all the papers."""
    meeting, summons, person_id = _resolve_link(meeting_id, token)
    actor = current_actor()
    if actor and actor.person_id == person_id and actor.may(READ_MEETINGS, meeting) and actor.may(READ_AGENDA, meeting):
        return redirect_to("reading.from_summons", day=meeting.day)
    withheld_parts, annexes = _split_withheld(meeting, summons)
    withdrawn = db.or_404(find_sent_papers(db.session(), meeting, summons.version)).withdrawn
    time = get_announced_time(db.session(), meeting, summons.data["tid"])
    settled = {item.id: f"{item.settled_word}. {item.settled}" for item in list_settled_items(db.session(), meeting)}
    context = mark_items(summons.data, settled) | {"tid": time}
    url_values: dict[str, Any] = {"meeting_id": meeting_id, "token": token}
    return render_template(
        "meetings/agenda/by_link.html",
        meeting=meeting,
        cancelled=meeting.state is MeetingState.CANCELLED,
        moved=time["dag"] != format_day_with_weekday(meeting.held_on),
        is_changed=time != summons.data["tid"],
        d=hide_withdrawn_titles(redact_summons(context, withheld_parts), {row.number for row in withdrawn}),
        closed=withheld_parts,
        files=annexes,
        links={
            str(annex_row.number): url_for("by_link.annex_page", number=annex_row.number, **url_values)
            for annex_row in annexes
        },
        until=compute_link_expiry(db.session(), meeting, person_id),
        answer=list_reply_links(meeting, person_id),
    )


def _open_annex(meeting_id: int, token: str, number: int, *, record: bool = True) -> tuple[Meeting, AnnexRow]:
    """Return an annex and record the opening; 404 if it is withheld. Every form of an annex passes here."""
    meeting, summons, person_id = _resolve_link(meeting_id, token)
    annex_row = db.or_404(agenda.find_annex_by_number(_split_withheld(meeting, summons)[1], number))
    if record:  # here and not on the summons page, which mail scanners open
        send_summons.record_opening_separately(db.session(), summons_id=summons.id, person_id=person_id)
    return meeting, annex_row


@pages.get("/bilaga/<int:number>")
@requires(PUBLIC)
def annex(meeting_id: int, token: str, number: int) -> ViewResponse:
    """Send the original."""
    _, annex_row = _open_annex(meeting_id, token, number)
    response = annex_pages.send_annex(annex_row)
    return show_inline(response) if annex_row.media_type in {PDF, PNG, JPEG} else response


@pages.get("/bilaga/<int:number>/las")
@requires(PUBLIC)
def annex_page(meeting_id: int, token: str, number: int) -> ViewResponse:
    meeting, annex_row = _open_annex(meeting_id, token, number)
    anchor = f"arende-{annex_row.item_id}" if annex_row.item_id else None
    return annex_pages.render_annex_page(
        meeting,
        annex_row,
        url=url_for("by_link.annex", meeting_id=meeting_id, token=token, number=number),
        back=url_for("by_link.papers", meeting_id=meeting_id, token=token, _anchor=anchor),
    )


@pages.get("/bilaga/<int:number>/pdf")
@requires(PUBLIC)
def annex_pdf(meeting_id: int, token: str, number: int) -> ViewResponse:
    _, annex_row = _open_annex(meeting_id, token, number)
    return annex_pages.send_pdf(annex_row)


@pages.get("/bilaga/<int:number>/sida/<int:page>.webp")
@requires(PUBLIC)
def annex_image(meeting_id: int, token: str, number: int, page: int) -> ViewResponse:
    _, annex_row = _open_annex(meeting_id, token, number, record=False)
    return annex_pages.send_page_image(annex_row, page)
