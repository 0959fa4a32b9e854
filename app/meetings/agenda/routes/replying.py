"""Routes for replying to a summons, and the display of the replies."""

from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any

from flask import make_response, render_template, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain import BodyKind
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.core.hooks import PanelLink
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.rate_limits import client_network
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.meetings.agenda import queries, routes
from app.meetings.agenda.domain import ANSWER_WORDS, MeetingState, PanelLack, ReplyAnswer
from app.meetings.agenda.domain.replying import (
    Forecast,
    answer_words,
    forecast,
    may_answer,
    worries,
)
from app.meetings.agenda.forms import ReplyForm
from app.meetings.agenda.models import Meeting, Reply
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_MEETINGS, chairs_its_body
from app.meetings.agenda.queries import ReplyRow, sending
from app.meetings.agenda.queries.meetings import Convened, Convenee, MeetingWhole
from app.meetings.agenda.queries.replies import called_by_column, is_called, reply_of
from app.meetings.agenda.services import replying

_Answers = Mapping[int, ReplyAnswer | None]  # by person
_COLUMNS = ("Ledamöter", "Ersättare", "Övriga kallade")  # the fourth is not asked


def foreseen(meeting: Meeting, convened: Convened, rows: Sequence[ReplyRow]) -> Forecast:
    """Forecast the quorum from the current replies (rule F13/K11)."""
    board = meeting.body.kind is BodyKind.BOARD
    seats = organisation_queries.get_charter(db.session()).board_seats if board else 0
    return forecast(called_by_column(convened, rows), seats)


def listed(convened: Convened, rows: Sequence[ReplyRow]) -> list[tuple[str, list[dict[str, Any]]]]:
    """Group the reply lines of everyone asked by their column in the summons."""
    by_person = {row.person_id: row for row in rows}
    serving = {row.serves_for_id: row for row in rows if row.serves_for_id}
    found = []
    for heading, people in zip(_COLUMNS, convened, strict=False):
        lines = [
            _line(one, row, serving.get(one.person_id), regular=one in convened.regulars)
            for one in people
            if (row := by_person.get(one.person_id))
        ]
        if lines:
            found.append((heading, lines))
    return found


def _line(
    one: Convenee, row: ReplyRow, stand_in: ReplyRow | None, *, regular: bool
) -> dict[str, Any]:
    mark, word = answer_words(row.answer)
    unserved = regular and row.answer is ReplyAnswer.ABSENT and stand_in is None
    return {
        "person_id": one.person_id,
        "name": one.name,
        "organisation": one.organisation,
        "telephone": row.telephone,
        "word": word,
        "kind": mark,
        "at": row.answered_at,
        "by": row.answered_by if row.answered_by != row.name else "",
        "comment": row.comment,
        "note": "Ingen ersättare kvar att tillfråga" if unserved else _serving_note(row, stand_in),
    }


def _serving_note(row: ReplyRow, stand_in: ReplyRow | None) -> str:
    if row.serves_for_id is not None:
        verb = "Tillfrågad om att tjänstgöra" if row.answer is None else "Tjänstgör"
        return f"{verb} för {row.serves_for}"
    if stand_in is not None:
        verb = "är frågad" if stand_in.answer is None else "tjänstgör"
        return f"{stand_in.name} {verb}"
    return ""


def columns_of(called: Convened, said: _Answers) -> list[tuple[str, list[dict[str, str]]]]:
    """List the convened people by column of the summons, each with their answer."""
    columns = zip(("Ledamöter", "Ersättare", "Övriga", "För kännedom"), called, strict=True)
    return [(head, [_called(one, said) for one in people]) for head, people in columns if people]


def _called(called: Convenee, said: _Answers) -> dict[str, str]:
    note = ", ".join(filter(None, (called.role, called.organisation)))
    person = {"name": called.name, "note": note}
    if called.person_id in said:
        person["kind"], person["state"] = answer_words(said[called.person_id])
    return person


def replies_part(whole: MeetingWhole, actor: Actor, *, office: bool) -> dict[str, Any] | None:
    """Build the replies panel of the meeting's page; None unless summoned and upcoming."""
    meeting = whole.meeting
    if meeting.state is not MeetingState.SUMMONED or meeting.held_on < clock.today():
        return None
    rows = queries.replies(db.session(), meeting.id)
    own = next((row for row in rows if row.person_id == actor.person_id), None)
    follows = office or chairs_its_body(actor, meeting)
    if not rows or not (follows or own):
        return None
    found = foreseen(meeting, whole.convened, rows) if follows else None
    mark, word = answer_words(own.answer if own else None)
    return {
        "own": own,
        "word": word,
        "kind": mark,
        "moved": own is not None and own.asked_for != meeting.held_on,
        "forecast": found,
        "silent": sum(row.answer is None for row in rows),
        "asked": len(rows),
        "lacks": _lacks(meeting, found) if office else [],
        "by_person": {row.person_id: row.answer for row in rows} if follows else {},
    }


def _lacks(meeting: Meeting, found: Forecast | None) -> list[PanelLack]:
    """Return a warning for the office if the quorum is at risk (rule F13/K11)."""
    if found is None or not worries(found, meeting.held_on, clock.today()):
        return []
    href = url_for("meetings.replies", day=meeting.day)
    return [PanelLack(f"{meeting.body.name} är {found.text}", href, "warning")]


_GONE, _REFUSED, _TOO_MANY = 410, 422, 429
_TOKEN = "/svar/<token>"  # noqa: S105 -- an address
_THANKS = {
    ReplyAnswer.ATTENDS: "Tack. Vi räknar med att du kommer.",
    ReplyAnswer.DISTANCE: "Tack. Vi räknar med att du deltar på distans.",
    ReplyAnswer.ABSENT: "Tack för beskedet att du inte kan komma.",
}


def way_to_answer(meeting: Meeting, person_id: int) -> list[PanelLink]:
    """Return the person's own reply link as a list; empty when they cannot reply."""
    rows = queries.replies(db.session(), meeting.id)
    own = next((row for row in rows if row.person_id == person_id), None)
    if own is None or own.asked_for != meeting.held_on:
        return []
    if not may_answer(meeting.state, meeting.held_on, clock.today()):
        return []
    email = accounts.get_person_entity(db.session(), person_id).email
    href = url_for("meetings.reply", token=replying.seal_token(meeting, person_id, email))
    if own.answer is None:
        return [PanelLink("Svara om du kommer", href)]
    return [PanelLink("Ändra ditt svar", href, f"Ditt svar: {ANSWER_WORDS[own.answer]}.")]


@routes.pages.get(_TOKEN)
@requires(PUBLIC)
def reply(token: str) -> ViewResponse:
    """Show the reply form of a personal link. GET never answers: mail scanners open links."""
    return _by_link(token, ReplyForm())


@routes.pages.post(_TOKEN)
@requires(PUBLIC)
def reply_post(token: str) -> ViewResponse:
    """Save the reply submitted through a personal link, and show it."""
    form = ReplyForm()
    if not (form.validate_on_submit() and form.run_service(_answer_by_link, form, token)):
        return _by_link(token, form)
    return flash_and_redirect(_THANKS[form.answer.data], "meetings.reply", token=token)


def _answer_by_link(session: Session, form: ReplyForm, token: str) -> None:
    found = _behind(session, token)
    _answer(session, form, queries.meeting(session, found.meeting_id), found.person_id, None)


def _answer(
    session: Session, form: ReplyForm, meeting: Meeting, person_id: int, actor: Actor | None
) -> None:
    who: dict[str, Any] = {"actor": actor, "meeting": meeting, "person_id": person_id}
    replying.give_answer(session, **who, **form.service_kwargs, link_of=replying.reply_link)


def _behind(session: Session, token: str) -> Reply:
    return replying.reply_behind(session, token=token, address=client_network())


def _by_link(token: str, form: ReplyForm) -> ViewResponse:
    session = db.session()
    try:
        found = _behind(session, token)
    except DomainError as error:
        return _no_link(error)
    meeting = queries.meeting(session, found.meeting_id)
    page = render_template("meetings/agenda/reply.html", form=form, **_facts(meeting, found))
    return _unlisted(page, _REFUSED if form.summary_errors else 200)


def _no_link(error: DomainError) -> ViewResponse:
    """Render the invalid-link page, and count the failed guess for the client's network."""
    too_many = error.code == "reply.too_many"
    if not too_many:
        with db.new_transaction() as own:
            replying.count_unknown(own, client_network())
    page = render_template("meetings/agenda/reply_lapsed.html", reason=format_error(error))
    return _unlisted(page, _TOO_MANY if too_many else _GONE)


def _unlisted(page: str, code: int) -> ViewResponse:
    """Make a response that search engines do not index.

    Keeping the URL from leaking to others is handled for all pages.
    """
    answer = make_response(page, code)
    answer.headers["X-Robots-Tag"] = "noindex, nofollow"
    return answer


def _facts(meeting: Meeting, row: Reply) -> dict[str, Any]:
    called = is_called(db.session(), row)
    return {
        "meeting": meeting,
        "reply": row,
        "called": called,
        "open": called and may_answer(meeting.state, meeting.held_on, clock.today()),
        "moved": row.asked_for != meeting.held_on,
        "word": ANSWER_WORDS[row.answer] if row.answer else "",
    }


@routes.pages.post("/<day:day>/svar")
@requires(READ_MEETINGS)
def reply_own(day: date) -> ViewResponse:
    """Save the logged-in user's reply to the summons."""
    meeting = routes.meeting_for(day, READ_MEETINGS)
    form = ReplyForm()
    if not form.validate_on_submit():
        own = reply_of(db.session(), meeting_id=meeting.id, person_id=require_actor().person_id)
        return form.render("meetings/agenda/reply.html", **_facts(meeting, own))
    with db.transaction() as session:
        _answer(session, form, meeting, require_actor().person_id, require_actor())
    return flash_and_redirect(_THANKS[form.answer.data], "meetings.workspace", day=day)


@routes.pages.get("/<day:day>/svar")
@requires(PLAN_MEETINGS)
def replies(day: date) -> ViewResponse:
    """Show the office all replies, the substitutes asked and the quorum forecast."""
    meeting = routes.meeting_for(day, PLAN_MEETINGS)
    session = db.session()
    rows = queries.replies(session, meeting.id)
    convened = sending.convened(session, meeting)
    return render_template(
        "meetings/agenda/replies.html",
        meeting=meeting,
        open=may_answer(meeting.state, meeting.held_on, clock.today()),
        groups=listed(convened, rows),
        asked=bool(rows),
        forecast=foreseen(meeting, convened, rows),
        over=meeting.state not in {MeetingState.SUMMONED, MeetingState.CANCELLED},
    )


@routes.pages.route("/<day:day>/svar/<int:person_id>", methods=GET_POST)
@requires(PLAN_MEETINGS)
def reply_for(day: date, person_id: int) -> ViewResponse:
    """Let the office note what somebody has answered by telephone."""
    meeting = routes.meeting_for(day, PLAN_MEETINGS)
    row = reply_of(db.session(), meeting_id=meeting.id, person_id=person_id)
    facts = _facts(meeting, row)
    if not facts["open"]:
        raise NotFound
    form = ReplyForm(data={"answer": row.answer, "comment": row.comment})
    if form.validate_on_submit() and form.run_service(
        _answer, form, meeting, person_id, require_actor()
    ):
        return flash_and_redirect(
            f"Svaret från {row.person.name} är registrerat.", "meetings.replies", day=day
        )
    return form.render("meetings/agenda/reply_for.html", **facts)
