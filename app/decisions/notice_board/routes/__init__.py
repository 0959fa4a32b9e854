"""The notices about one meeting's minutes: where, how long, proofs; and panels about them."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from datetime import date, timedelta
from functools import partial
from typing import TYPE_CHECKING, Any

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session
from wtforms import RadioField
from wtforms.validators import InputRequired

from app.association.organisation import queries as organisation
from app.decisions.notice_board import domain, notifications, queries, services
from app.decisions.notice_board.models import Posting
from app.decisions.notice_board.routes import public
from app.decisions.notice_board.services import proving
from app.kernel.core import clock, days
from app.kernel.core.actor import (
    Actor,
    Permission,
    has_meeting_seat,
    is_auditor,
    is_office,
    permission,
)
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import Task
from app.kernel.core.settings import has_public_address, settings
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import DateField, Form
from app.kernel.http.web import ViewResponse, download_stored, flash_and_redirect
from app.kernel.mail import outbox
from app.kernel.text.swedish import format_datetime, join_words
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import MeetingState, Panel, PanelLack, PanelLink
from app.meetings.agenda.policies import in_its_body
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain import terms
from app.meetings.minutes.domain.freezing import AttestedMinutes

if TYPE_CHECKING:
    from app.association.organisation.models import NoticeBoard
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import Meeting

# See where and how long a meeting's minutes are announced, and the proofs.
READ_POSTINGS = permission(
    "publication.read", is_office, (has_meeting_seat, in_its_body), is_auditor
)
# Register manual posting and removal, and repost a broken notice.
POST_NOTICES = permission("publication.post", is_office)


SHOWN, HIDDEN = "visades", "visades-inte"


class PostingForm(Form):
    """The day when the notice was put up on a physical board, or anew."""

    posted_on = DateField("Uppsatt den", "Ange den dag då anslaget sattes upp.")


class TakenDownForm(Form):
    """The day when the notice was taken down from a physical board."""

    taken_down_on = DateField("Nedtaget den", "Ange den dag då anslaget togs ned.")


class ShownForm(Form):
    """Whether a notice was shown while nobody noted it."""

    answer = RadioField(
        "Visades anslaget under den tiden?",
        [InputRequired("Svara på om anslaget visades.")],
        choices={
            SHOWN: "Ja, anslagstavlan gick att läsa",
            HIDDEN: "Nej, sätt upp anslaget på nytt i dag",
        },
    )


pages = Blueprint("publication", __name__, url_prefix="/sammantraden/<day:day>/anslag")

_ONE = "/<int:posting_id>"
_ALL = "alla"  # in place of a board's id


def _meeting(day: date, needed: Permission) -> tuple[Meeting, list[AttestedMinutes]]:
    """Return the meeting of a day and what is attested of it; 404 before that (rules O5, IMM)."""
    session = db.session()
    found = agenda_queries.get_meeting_on(session, day)
    authorize(needed, found)
    versions = queries.attested_versions(session, found.id)
    if not versions:
        raise NotFound
    return found, [minutes_services.build_attested_minutes(session, one) for one in versions]


@pages.get("")
@requires(READ_POSTINGS)
def board(day: date) -> ViewResponse:
    """Show every board, with its notice or what is left to do."""
    return _page(*_meeting(day, READ_POSTINGS), {})


@pages.post("/tavla/<int:board_id>/paragraf/<int:paragraph_id>")
@pages.post("/tavla/<int:board_id>")
@requires(POST_NOTICES)
def put_up(day: date, board_id: int, paragraph_id: int | None = None) -> ViewResponse:
    """Register that the notice was put up on a physical board; of one § alone, or of the whole."""
    name = _missing_name(board_id, paragraph_id)
    form = PostingForm(prefix=f"{name}-")
    act = partial(
        services.register_posting,
        board_id=board_id,
        posted_on=_day(form.posted_on),
        paragraph_id=paragraph_id,
    )
    return _do(day, form, name, act, "Anslaget är registrerat.")


@pages.post("/alla/paragraf/<int:paragraph_id>")
@pages.post("/alla")
@requires(POST_NOTICES)
def put_up_all(day: date, paragraph_id: int | None = None) -> ViewResponse:
    """Register the same posting day for all the boards that the page listed."""
    name = _missing_name(_ALL, paragraph_id)
    form = PostingForm(prefix=f"{name}-")
    act = partial(
        services.register_postings,
        board_ids=db.or_404(request.form.getlist("board", type=int) or None),
        posted_on=_day(form.posted_on),
        paragraph_id=paragraph_id,
    )
    return _do(day, form, name, act, "Anslagen är registrerade.")


@pages.post("/tavla/<int:board_id>/paragraf/<int:paragraph_id>/skicka")
@pages.post("/tavla/<int:board_id>/skicka")
@requires(POST_NOTICES)
def send_to_registrar(day: date, board_id: int, paragraph_id: int | None = None) -> ViewResponse:
    """Send the notice to the registrar who posts on a member's board (rule F7)."""
    act = partial(services.send_to_registrar, board_id=board_id, paragraph_id=paragraph_id)
    message = "Anslaget skickas till registratorn."
    if not settings().smtp_host:
        message = "Meddelandet sparas som fil: ingen e-postserver är inställd."
    return _do(day, Form(), f"skicka-{board_id}", act, message)


def _missing_name(board_id: int | str, paragraph_id: int | None) -> str:
    return f"tavla-{board_id}" + (f"-paragraf-{paragraph_id}" if paragraph_id else "")


@pages.post(f"{_ONE}/pa-nytt")
@requires(POST_NOTICES)
def put_up_anew(day: date, posting_id: int) -> ViewResponse:
    """Repost a broken notice, which starts a new appeal period."""
    form = PostingForm(prefix=f"anslag-{posting_id}-")
    act = partial(services.post_anew, posting_id=posting_id, posted_on=_day(form.posted_on))
    words = "Anslaget är uppsatt på nytt, med en ny överklagandetid."
    return _do(day, form, f"anslag-{posting_id}", act, words)


@pages.post(f"{_ONE}/visades")
@requires(POST_NOTICES)
def was_shown(day: date, posting_id: int) -> ViewResponse:
    """Take the office's answer to whether a notice was shown all the time (rule K20)."""
    form = ShownForm(prefix=f"visades-{posting_id}-")
    shown = form.answer.data == SHOWN
    act = partial(services.answer, posting_id=posting_id, shown=shown)
    words = (
        "Det är registrerat att anslaget visades. Överklagandetiden gäller."
        if shown
        else "Anslaget är uppsatt på nytt, med en ny överklagandetid."
    )
    return _do(day, form, f"visades-{posting_id}", act, words)


@pages.post(f"{_ONE}/nedtaget")
@requires(POST_NOTICES)
def taken_down(day: date, posting_id: int) -> ViewResponse:
    """Register that the notice was taken down from a physical board."""
    form = TakenDownForm(prefix=f"ned-{posting_id}-")
    down_on = _day(form.taken_down_on)
    act = partial(services.register_taken_down, posting_id=posting_id, taken_down_on=down_on)
    return _do(day, form, f"ned-{posting_id}", act, "Det är registrerat att anslaget är nedtaget.")


@pages.post(f"{_ONE}/brutet")
@requires(POST_NOTICES)
def broken(day: date, posting_id: int) -> ViewResponse:
    """Mark a notice as not displayed for the whole period."""
    act = partial(services.mark_broken, posting_id=posting_id)
    words = "Det är registrerat. Sätt upp anslaget på nytt."
    return _do(day, Form(), f"brutet-{posting_id}", act, words)


def _day(field: Any) -> date:
    return field.data or clock.today()


def _do(day: date, form: Form, name: str, act: Callable[..., object], done: str) -> ViewResponse:
    """Run a service for a form on the page; redirect, or show the page again with errors."""
    meeting, attested = _meeting(day, POST_NOTICES)
    if form.validate_on_submit() and form.run_service(
        act, actor=require_actor(), meeting_id=meeting.id
    ):
        return flash_and_redirect(done, "publication.board", day=day)
    return _page(meeting, attested, {name: form})


@pages.get(f"{_ONE}/bevis")
@requires(READ_POSTINGS)
def proof(day: date, posting_id: int) -> ViewResponse:
    """Show the proof of posting for one board."""
    return _proof_page(day, posting_id, "proof")


@pages.get(f"{_ONE}/anslagstid")
@requires(READ_POSTINGS)
def closing(day: date, posting_id: int) -> ViewResponse:
    """Show the proof of how long the notice was up on one board."""
    return _proof_page(day, posting_id, "closing_proof")


@pages.get(f"{_ONE}/bevis.docx")
@requires(READ_POSTINGS)
def proof_file(day: date, posting_id: int) -> ViewResponse:
    """Download the stored proof of posting."""
    return download_stored(_proof(day, posting_id, "proof")[2])


@pages.get(f"{_ONE}/anslagstid.docx")
@requires(READ_POSTINGS)
def closing_file(day: date, posting_id: int) -> ViewResponse:
    """Download the stored proof of how long the notice was up."""
    return download_stored(_proof(day, posting_id, "closing_proof")[2])


def _proof_page(day: date, posting_id: int, which: str) -> ViewResponse:
    meeting, found, file = _proof(day, posting_id, which)
    shown = {"meeting": meeting, "posting": found, "d": file.data, "closing": which != "proof"}
    return render_template("decisions/notice_board/proof.html", **shown)


def _proof(day: date, posting_id: int, which: str) -> tuple[Meeting, Posting, FileVersion]:
    meeting, _ = _meeting(day, READ_POSTINGS)
    found = queries.posting(db.session(), meeting_id=meeting.id, posting_id=posting_id)
    return meeting, found, db.or_404(getattr(found, which))


def _page(
    meeting: Meeting, attested: list[AttestedMinutes], forms: dict[str, Form]
) -> ViewResponse:
    wrong = next((form for form in forms.values() if form.summary_errors), None)
    page = render_template(
        "decisions/notice_board/board.html",
        meeting=meeting,
        groups=[_group(one, forms) for one in attested],
        kept_at=attested[0].kept_at,
        wrong=wrong,
        has_public_address=has_public_address(),
        has_mail_server=bool(settings().smtp_host),
    )
    return page, 422 if wrong else 200


def _group(minutes: AttestedMinutes, forms: dict[str, Form]) -> dict[str, Any]:
    """Build the page's section for one attested version: the whole minutes, or one §."""
    session, office = db.session(), require_actor().may(POST_NOTICES)
    due = domain.post_by(minutes.attested_on)
    meeting_id, paragraph_id = minutes.meeting_id, minutes.paragraph_id
    requests = notifications.get_latest_requests(session, minutes.version_id)
    return {
        "period": queries.appeal_period(session, minutes.version_id),
        "without_board": queries.members_without_board(session, minutes.version_id),
        "notice_text": notifications.format_notice(session, minutes),
        "requests": {
            address: (message.created_at, outbox.get_status(message))
            for address, message in requests.items()
        },
        "for_all": _form(forms, PostingForm, _missing_name(_ALL, paragraph_id)) if office else None,
        "minutes": minutes,
        "due": due,
        "late": clock.today() > due,
        "rows": [
            _row(one, forms, office=office)
            for one in queries.postings_about(session, meeting_id, paragraph_id)
        ],
        "missing": [
            _missing(one, paragraph_id, forms, office=office)
            for one in queries.missing_boards(session, meeting_id, paragraph_id)
        ],
    }


def _row(posting: Posting, forms: dict[str, Form], *, office: bool) -> dict[str, Any]:
    down, cut = posting.taken_down_at is not None, posting.broken_at is not None
    physical = not posting.notice_board.digital
    over = clock.today() >= posting.take_down_on
    seen = proving.shown(db.session(), posting)
    asked = services.unanswered(db.session(), [posting]).get(posting.id, ())
    anew = office and cut and not down and not asked
    by_hand = office and physical and not down and not cut
    return {
        "posting": posting,
        "appeal_until": proving.appeal_day_on(db.session(), posting),
        "take_down_on": domain.by_hand_on(posting.take_down_on)
        if physical
        else posting.take_down_on,
        "kind": "late" if (cut or asked) and not down else _state_mark(posting),
        "word": "Visades anslaget hela tiden?" if asked else _state_word(posting),
        "unseen": domain.between(asked),
        "was_shown": _form(forms, ShownForm, f"visades-{posting.id}") if asked and office else None,
        "new_last_day": domain.last_day_to_appeal(clock.today()),
        "seen": seen.sentence if seen else "",
        "pauses": _pauses(seen) if seen else [],
        "anew": _form(forms, PostingForm, f"anslag-{posting.id}") if anew else None,
        "down": _form(forms, TakenDownForm, f"ned-{posting.id}") if by_hand and over else None,
        "may_break": by_hand,
    }


def _pauses(seen: domain.Shown) -> list[list[str]]:
    """Return the longer times when the notice was not seen, as rows (rule K20)."""
    return [
        [ui.date_and_time(one.begins), ui.date_and_time(one.ends), domain.duration(one.length)]
        for one in seen.notable
    ]


def _state_mark(posting: Posting) -> str:
    if not posting.reachable:
        return "warning"
    return "done" if posting.taken_down_at else "current"


def _state_word(posting: Posting) -> str:
    if posting.broken_at is not None:
        return "Ersatt av ett nytt anslag" if posting.taken_down_at else "Måste sättas upp på nytt"
    if not posting.reachable:
        return "Allmänheten når inte anslaget"
    if posting.taken_down_at is not None:
        proof = posting.closing_proof.data if posting.closing_proof else None
        day = date.fromisoformat(proof["anslaget_togs_ned"]) if proof else posting.taken_down_at
        return f"Nedtaget {ui.short_date(day)}"
    return f"Anslaget till och med {ui.short_date(posting.last_day)}"


def _missing(
    board: NoticeBoard, paragraph_id: int | None, forms: dict[str, Form], *, office: bool
) -> dict[str, Any]:
    name = _missing_name(board.id, paragraph_id)
    return {
        "board": board,
        "id": name,
        "form": _form(forms, PostingForm, name) if office else None,
    }


def _form(forms: dict[str, Form], kind: type[Form], name: str) -> Form:
    """Return the form that was sent, or an empty one with today's date."""
    today = dict.fromkeys(("posted_on", "taken_down_on"), clock.today())
    return forms.get(name) or kind(formdata=None, prefix=f"{name}-", data=today)


_A_WHILE = timedelta(minutes=15)


def notice_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build the meeting's panel with its notices and what remains to be posted."""
    if meeting.state not in terms.ATTESTED or not actor.may(READ_POSTINGS, meeting):
        return Panel()
    href = url_for("publication.board", day=meeting.day)
    postings, periods = queries.postings_with_periods(session, meeting.id)
    waiting = _waiting(session, meeting, postings) if actor.may(POST_NOTICES, meeting) else []
    asked = services.unanswered(session, postings)
    unstarted = any(not (period.last_day or period.restarts) for period in periods.values())
    no_board = PanelLack("Anslagstavla saknas, så överklagandetiden har inte börjat", href)
    lacks_board = unstarted and not waiting and actor.may(POST_NOTICES, meeting)
    return Panel(
        heading="Anslag",
        links=tuple(
            _link(one, href, periods[one.minutes_version_id], asked=one.id in asked)
            for one in postings
        ),
        lacks=tuple(
            PanelLack(
                f"Svara på om anslaget på {one.notice_board.name} visades hela tiden"
                if one.id in asked
                else f"Anslaget på {one.notice_board.name} måste sättas upp på nytt",
                href,
                "late",
            )
            for one in postings
            if one.id in asked or (one.broken_at is not None and one.taken_down_at is None)
        )
        + tuple(_lack(session, row, href) for row in waiting)
        + ((no_board,) if lacks_board else ()),
        next_text=_next_text(waiting),
    )


def _next_text(waiting: Sequence[queries.WaitingBoard]) -> str:
    if not any(row.paragraph_id is None for row in waiting):
        return ""
    names = join_words(dict.fromkeys(row.board_name for row in waiting))
    act = "Registrera" if any(row.at_member for row in waiting) else "Sätt upp"
    return f"Protokollet är justerat. {act} anslaget på {names}."


def _waiting(
    session: Session, meeting: Meeting, postings: Sequence[Posting]
) -> list[queries.WaitingBoard]:
    """Return the boards that the notice of this meeting's minutes is not on yet (rule F7)."""
    immediate = any(one.minutes_version.paragraph_id is not None for one in postings)
    if meeting.state is not MeetingState.ATTESTED and not immediate:
        return []
    rows = queries.waiting_boards(session, clock.today())
    return [row for row in rows if days.date_slug(row.held_on) == meeting.day.slug]


def _lack(session: Session, row: queries.WaitingBoard, href: str) -> PanelLack:
    late = clock.today() > domain.post_by(row.attested_on)
    what = "Anslaget" if row.number is None else f"Anslaget om {_label(session, row)}"
    text = f"{what} är inte uppsatt på {row.board_name}"
    return PanelLack(text, href, "late" if late else "missing")


def _label(session: Session, row: queries.WaitingBoard) -> str:
    """Return "§ 62", as the body calls its §§ of that year (rule NUM)."""
    pattern = organisation.get_charter(session).get_paragraph_pattern(row.body_id, row.held_on.year)
    return terms.format_label(pattern, row.number or 0, row.held_on.year)


def _link(posting: Posting, href: str, period: domain.AppealPeriod, *, asked: bool) -> PanelLink:
    last_day = period.day_on_notice(posting.last_day, reachable=posting.reachable)
    appeal = "Överklagandetiden har inte börjat"
    if last_day is not None:
        appeal = f"Sista dag för överklagande {ui.short_date(last_day)}"
    down = posting.taken_down_at is not None
    cut = posting.broken_at is not None
    state = "Nedtaget" if down else "Obesvarat" if asked else "Avbrutet" if cut else "Anslaget"
    return PanelLink(
        posting.notice_board.name,
        href,
        note=(f"{posting.paragraphs}. " if posting.minutes_version.paragraph_id else "") + appeal,
        state=state,
        kind="done" if down else "late" if cut or asked else "current",
    )


def notice_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks to post, vouch for, repost or take down notices (K19, K20)."""
    if not actor.may(POST_NOTICES):
        return []
    up = queries.still_up(session)
    asked = services.unanswered(session, up)
    tasks = [
        *_out_of_reach(),
        *(_put_up(session, row) for row in queries.waiting_boards(session, today)),
        *filter(None, (_see_to(one, asked.get(one.id, ()), today) for one in up)),
    ]
    # The members' boards share one task for the same minutes; the first that is due stands.
    unique: dict[tuple[str, str], Task] = {}
    for task in sorted(tasks, key=lambda task: task.due or date.max):
        unique.setdefault((task.text, task.href), task)
    return list(unique.values())


def _see_to(one: Posting, unseen: Sequence[domain.Pause], today: date) -> Task | None:
    """Build the task that an active posting needs, if any."""
    day = one.minutes_version.meeting.day
    href = url_for("publication.board", day=day)
    where = f"{one.notice_board.name} för protokollet från den {ui.long_date(day)}"
    if unseen:
        text = f"Svara på om anslaget visades på {where}"
        return Task(
            text, href, clock.local_date(unseen[0].ends), f"inte sett {domain.between(unseen)}"
        )
    if one.broken_at is not None:
        text = f"Anslaget måste sättas upp på nytt på {where}"
        return Task(text, href, clock.local_date(one.broken_at), "överklagandetiden är bruten")
    if not one.notice_board.digital and one.take_down_on <= today:
        text = f"Ta ned anslaget på {where}"
        if one.notice_board.member_organisation_id is not None:
            text = f"Registrera nedtagna anslag för protokollet från den {ui.long_date(day)}"
        return Task(text, href, domain.by_hand_on(one.take_down_on))
    return None


def _out_of_reach() -> Iterator[Task]:
    """Yield a task to check the board if the server has not reached it for a while."""
    since = public.window().out_of_reach_since
    if since is not None and clock.now() - since >= _A_WHILE:
        text = f"Kontrollera att anslagstavlan kan läsas på {proving.board_address()}"
        rule = f"servern når inte sidan sedan {format_datetime(since)}"
        yield Task(text, url_for("notices.index"), clock.local_date(since), rule)


def _put_up(session: Session, row: queries.WaitingBoard) -> Task:
    due = domain.post_by(row.attested_on)
    what = "protokollet"
    if row.number is not None:
        what = f"den omedelbart justerade {_label(session, row)}"
    act = (
        "Registrera medlemmarnas anslag"
        if row.at_member
        else f"Sätt upp anslaget på {row.board_name}"
    )
    return Task(
        f"{act} för {what} från den {ui.long_date(row.held_on)}",
        url_for("publication.board", day=row.held_on),
        due,
        "andra dagen efter justeringen",
    )
