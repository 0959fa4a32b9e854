"""Routes for replying to a summons, and the display of the replies."""

from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any

from flask import render_template, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation.queries import settings as settings_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.core.panels import PanelLink
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.rate_limits import client_network
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.meetings.agenda import queries, routes
from app.meetings.agenda.domain.meeting.panels import PanelLack
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.replies import (
    ANSWER_WORDS,
    Forecast,
    ReplyAnswer,
    accepts_replies,
    describe_answer,
    forecast_quorum,
)
from app.meetings.agenda.forms import ReplyForm
from app.meetings.agenda.models import Meeting, Reply
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_MEETINGS, chairs_its_body
from app.meetings.agenda.queries import ReplyRow
from app.meetings.agenda.queries.meeting.meetings import Convened, Convenee, MeetingWhole
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.queries.summons.replies import (
    build_summoned_from_convened,
    get_reply,
    is_still_summoned,
    list_outdated_reply_ids,
)
from app.meetings.agenda.services.summons import replies as reply_services

_Answers = Mapping[int, ReplyAnswer | None]  # by person
_COLUMNS = ("Ledamöter", "Ersättare", "Övriga kallade")  # the fourth is not asked


def compute_quorum_forecast(meeting: Meeting, convened: Convened, rows: Sequence[ReplyRow]) -> Forecast:
    """Forecast the quorum from the current replies (rule F13/K11)."""
    seats = settings_queries.count_body_seats(db.session(), meeting.body.kind, meeting.held_on).seats
    return forecast_quorum(build_summoned_from_convened(convened, rows), seats)


def group_replies_by_column(convened: Convened, rows: Sequence[ReplyRow]) -> list[tuple[str, list[dict[str, Any]]]]:
    """Group the reply lines of everyone asked by their column in the summons."""
    by_person = {row.person_id: row for row in rows}
    stand_ins_by_regular = {row.serves_for_id: row for row in rows if row.serves_for_id}
    groups = []
    for heading, people in zip(_COLUMNS, convened, strict=False):
        lines = []
        for convenee in people:
            if row := by_person.get(convenee.person_id):
                stand_in = stand_ins_by_regular.get(convenee.person_id)
                lines.append(_build_reply_line(convenee, row, stand_in, regular=convenee in convened.regulars))
        if lines:
            groups.append((heading, lines))
    return groups


def _build_reply_line(convenee: Convenee, row: ReplyRow, stand_in: ReplyRow | None, *, regular: bool) -> dict[str, Any]:
    mark, word = describe_answer(row.answer)
    unserved = regular and row.answer is ReplyAnswer.ABSENT and stand_in is None
    return {
        "person_id": convenee.person_id,
        "name": convenee.name,
        "organisation": convenee.organisation,
        "telephone": row.telephone,
        "word": word,
        "kind": mark,
        "at": row.answered_at,
        "by": row.answered_by if row.answered_by != row.name else "",
        "comment": row.comment,
        "note": "Ingen ersättare kvar att tillfråga" if unserved else _describe_substitution(row, stand_in),
    }


def _describe_substitution(row: ReplyRow, stand_in: ReplyRow | None) -> str:
    """Say whom a substitute serves for, or who stands in for a regular; else ""."""
    if row.serves_for_id is not None or row.serves_vacancy:
        verb = "Tillfrågad om att tjänstgöra" if row.answer is None else "Tjänstgör"
        return f"{verb} på vakant plats" if row.serves_vacancy else f"{verb} för {row.serves_for}"
    if stand_in is not None:
        verb = "är frågad" if stand_in.answer is None else "tjänstgör"
        return f"{stand_in.name} {verb}"
    return ""


def build_convened_columns(convened: Convened, answers: _Answers) -> list[tuple[str, list[dict[str, str]]]]:
    """List the convened people by column of the summons, each with their answer."""
    columns = zip(("Ledamöter", "Ersättare", "Övriga", "För kännedom"), convened, strict=True)
    return [
        (heading, [_build_convenee_row(convenee, answers) for convenee in people])
        for heading, people in columns
        if people
    ]


def _build_convenee_row(convenee: Convenee, answers: _Answers) -> dict[str, str]:
    note = ", ".join(filter(None, (convenee.role, convenee.organisation)))
    person = {"name": convenee.name, "note": note}
    if convenee.person_id in answers:
        person["kind"], person["state"] = describe_answer(answers[convenee.person_id])
    return person


def build_replies_panel(whole: MeetingWhole, actor: Actor, *, office: bool) -> dict[str, Any] | None:
    """Build the replies panel of the meeting's page; None unless summoned and upcoming."""
    meeting = whole.meeting
    if meeting.state is not MeetingState.SUMMONED or meeting.held_on < clock.today():
        return None
    rows = queries.list_replies(db.session(), meeting.id)
    own_reply = next((row for row in rows if row.person_id == actor.person_id), None)
    sees_all_replies = office or chairs_its_body(actor, meeting)
    if not rows or not (sees_all_replies or own_reply):
        return None
    quorum = compute_quorum_forecast(meeting, whole.convened, rows) if sees_all_replies else None
    lacks = []
    if office and quorum and not quorum.possible:  # refusals have made a quorum impossible (rule F13/K11)
        href = url_for("meetings.replies", day=meeting.day)
        lacks.append(PanelLack(f"{meeting.body.name} är {quorum.text}", href, "warning"))
    mark, word = describe_answer(own_reply.answer if own_reply else None)
    return {
        "own": own_reply,
        "word": word,
        "kind": mark,
        "moved": own_reply is not None and own_reply.moved,
        "forecast": quorum,
        "forecast_mark": quorum and _choose_quorum_mark(quorum),
        "silent": sum(row.answer is None for row in rows),
        "asked": len(rows),
        "lacks": lacks,
        "by_person": {row.person_id: row.answer for row in rows} if sees_all_replies else {},
    }


def _choose_quorum_mark(quorum: Forecast) -> str:
    """Return the forecast's mark. Answers that may still come are no cause for a warning."""
    if quorum.reached:
        return "done"
    return "coming" if quorum.possible else "warning"


_GONE, _REFUSED, _TOO_MANY = 410, 422, 429
_TOKEN = "/svar/<token>"  # noqa: S105 -- an address
_THANKS = {
    ReplyAnswer.ATTENDS: "Tack. Vi räknar med att du kommer.",
    ReplyAnswer.DISTANCE: "Tack. Vi räknar med att du deltar på distans.",
    ReplyAnswer.ABSENT: "Tack för beskedet att du inte kan komma.",
}


def list_reply_links(meeting: Meeting, person_id: int) -> list[PanelLink]:
    """Return the person's own reply link as a list; empty when they cannot reply."""
    rows = queries.list_replies(db.session(), meeting.id)
    own_reply = next((row for row in rows if row.person_id == person_id), None)
    if own_reply is None or own_reply.moved:
        return []
    if not accepts_replies(meeting.state, meeting.held_on, clock.today()):
        return []
    email = accounts.get_person_entity(db.session(), person_id).email
    href = url_for("meetings.reply", token=reply_services.seal_token(db.session(), meeting, person_id, email))
    if own_reply.answer is None:
        return [PanelLink("Svara om du kommer", href)]
    return [PanelLink("Ändra ditt svar", href, f"Ditt svar: {ANSWER_WORDS[own_reply.answer]}.")]


@routes.pages.get(_TOKEN)
@requires(PUBLIC)
def reply(token: str) -> ViewResponse:
    """Show the reply form of a personal link. GET never answers: mail scanners open links."""
    return _render_reply_page(token, ReplyForm())


@routes.pages.post(_TOKEN)
@requires(PUBLIC)
def reply_post(token: str) -> ViewResponse:
    """Save the reply submitted through a personal link, and show it."""
    form = ReplyForm()
    if not (form.validate_on_submit() and form.run_service(_save_reply_by_token, form, token)):
        return _render_reply_page(token, form)
    return flash_and_redirect(_THANKS[form.answer.data], "meetings.reply", token=token)


def _save_reply_by_token(session: Session, form: ReplyForm, token: str) -> None:
    reply_row = _get_reply_by_token(session, token)
    _save_reply(session, form, queries.get_meeting(session, reply_row.meeting_id), reply_row.person_id, None)


def _save_reply(session: Session, form: ReplyForm, meeting: Meeting, person_id: int, actor: Actor | None) -> None:
    """Save a person's answer, which may ask or release a substitute (rule SUB)."""
    common_kwargs: dict[str, Any] = {"actor": actor, "meeting": meeting, "person_id": person_id}
    reply_services.give_answer(
        session, **common_kwargs, **form.service_kwargs, build_link=reply_services.build_reply_url
    )


def _get_reply_by_token(session: Session, token: str) -> Reply:
    return reply_services.get_reply_by_token(session, token=token, address=client_network())


def _render_reply_page(token: str, form: ReplyForm) -> ViewResponse:
    """Render a personal link's reply page; an unknown token counts as a failed guess."""
    session = db.session()
    try:
        reply_row = _get_reply_by_token(session, token)
    except DomainError as error:
        return _render_invalid_link(error)
    meeting = queries.get_meeting(session, reply_row.meeting_id)
    page = render_template("meetings/agenda/reply.html", form=form, **_build_reply_context(meeting, reply_row))
    return page, _REFUSED if form.summary_errors else 200


def _render_invalid_link(error: DomainError) -> ViewResponse:
    """Render the invalid-link page, and count the failed guess for the client's network."""
    too_many = error.code == "reply.too_many"
    if not too_many:
        with db.new_transaction() as session:
            reply_services.count_unknown_token(session, client_network())
    page = render_template("meetings/agenda/reply_lapsed.html", reason=format_error(error))
    return page, _TOO_MANY if too_many else _GONE


def _build_reply_context(meeting: Meeting, reply_row: Reply) -> dict[str, Any]:
    still_summoned = is_still_summoned(db.session(), reply_row)
    return {
        "meeting": meeting,
        "reply": reply_row,
        "is_summoned": still_summoned,
        "open": still_summoned and accepts_replies(meeting.state, meeting.held_on, clock.today()),
        "moved": reply_row.id in list_outdated_reply_ids(db.session(), meeting.id),
        "word": ANSWER_WORDS[reply_row.answer] if reply_row.answer else "",
    }


@routes.pages.post("/<day:day>/svar")
@requires(READ_MEETINGS)
def reply_own(day: date) -> ViewResponse:
    """Save the logged-in user's reply to the summons."""
    meeting = routes.get_authorized_meeting(day, READ_MEETINGS)
    form = ReplyForm()
    if not form.validate_on_submit():
        own_reply = get_reply(db.session(), meeting_id=meeting.id, person_id=require_actor().person_id)
        return form.render("meetings/agenda/reply.html", **_build_reply_context(meeting, own_reply))
    with db.transaction() as session:
        _save_reply(session, form, meeting, require_actor().person_id, require_actor())
    return flash_and_redirect(_THANKS[form.answer.data], "meetings.workspace", day=day)


@routes.pages.get("/<day:day>/svar")
@requires(PLAN_MEETINGS)
def replies(day: date) -> ViewResponse:
    """Show the office all replies, the substitutes asked and the quorum forecast."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    session = db.session()
    rows = queries.list_replies(session, meeting.id)
    convened = deliveries.load_convened(session, meeting)
    return render_template(
        "meetings/agenda/replies.html",
        meeting=meeting,
        open=accepts_replies(meeting.state, meeting.held_on, clock.today()),
        groups=group_replies_by_column(convened, rows),
        has_recipients=bool(rows),
        forecast=(forecast := compute_quorum_forecast(meeting, convened, rows)),
        forecast_mark=_choose_quorum_mark(forecast),
        over=meeting.state not in {MeetingState.SUMMONED, MeetingState.CANCELLED},
    )


@routes.pages.route("/<day:day>/svar/<int:person_id>", methods=GET_POST)
@requires(PLAN_MEETINGS)
def reply_for(day: date, person_id: int) -> ViewResponse:
    """Let the office note what somebody has answered by telephone."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    reply_row = get_reply(db.session(), meeting_id=meeting.id, person_id=person_id)
    context = _build_reply_context(meeting, reply_row)
    if not context["open"]:
        raise NotFound
    form = ReplyForm(data={"answer": reply_row.answer, "comment": reply_row.comment})
    if form.validate_on_submit() and form.run_service(_save_reply, form, meeting, person_id, require_actor()):
        return flash_and_redirect(f"Svaret från {reply_row.person.name} är registrerat.", "meetings.replies", day=day)
    return form.render("meetings/agenda/reply_for.html", **context)
