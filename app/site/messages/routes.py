"""The page where the office writes a message, reached from a case, a meeting, a call, a body or an e-mail."""

from collections.abc import Callable
from dataclasses import replace
from datetime import date
from functools import partial
from typing import cast

from flask import Blueprint, Response, flash, redirect, request, url_for

from app.association.accounts.services.send_check import check_before_send
from app.kernel.core import clock
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import pluralize
from app.site.messages import queries, services
from app.site.messages.domain import SEND_MESSAGES, Audience
from app.site.messages.forms import MessageForm
from app.site.messages.services import answers, attachments, audiences

pages = Blueprint("messages", __name__, url_prefix="/meddelande")


@pages.route("/arende/<int:case_id>", methods=GET_POST)
@requires(SEND_MESSAGES)
def from_case(case_id: int) -> ViewResponse:
    """Write to the applicant of a case, or to those who prepare or decide it."""
    back = url_for("registry.case", case_id=case_id)
    return _write(partial(audiences.load_for_case, case_id=case_id), "Ärendet", back)


@pages.route("/sammantrade/<day:day>", methods=GET_POST)
@requires(SEND_MESSAGES)
def from_meeting(day: date) -> ViewResponse:
    """Write to those who are called to a meeting."""
    back = url_for("meetings.workspace", day=day)
    return _write(partial(audiences.load_for_meeting, day=day), "Sammanträdet", back)


@pages.route("/utlysning/<int:call_id>", methods=GET_POST)
@requires(SEND_MESSAGES)
def from_call(call_id: int) -> ViewResponse:
    """Write to those who have begun or submitted an application in a call."""
    back = url_for("applications.call", call_id=call_id)
    return _write(partial(audiences.load_for_call, call_id=call_id), "Utlysningen", back)


@pages.route("/grupp/<int:body_id>", methods=GET_POST)
@requires(SEND_MESSAGES)
def from_body(body_id: int) -> ViewResponse:
    """Write to those who have a seat in a group or another body today."""
    back = url_for("association.body", body_id=body_id)
    return _write(partial(audiences.load_for_body, body_id=body_id), "Uppdragen", back)


@pages.route("/svar/<int:case_id>/<int:serial>/<int:file_version_id>", methods=GET_POST)
@requires(SEND_MESSAGES)
def answer(case_id: int, serial: int, file_version_id: int) -> ViewResponse:
    """Answer a registered e-mail in its thread. With ``nasta``, go on in Inkommet afterwards."""
    load_audience = partial(answers.load_for_answer, case_id=case_id, serial=serial, file_version_id=file_version_id)
    if "nasta" in request.args:
        return _write(load_audience, "Inkommet", url_for("inbox.index", nasta=request.args.get("nasta", type=int)))
    return _write(load_audience, "Ärendet", url_for("registry.case", case_id=case_id))


def _write(load_audience: Callable[..., Audience], origin: str, back: str) -> ViewResponse:
    session = db.session()
    audience = load_audience(session)
    groups = audience.list_offered()
    case_files = queries.list_case_files(session, audience.case_id) if audience.case_id else []
    form = MessageForm.of(groups, case_files, audience.answered.subject if audience.answered else "")
    if form.validate_on_submit():
        if audience.answered:
            load_audience = partial(load_audience, typed_address=form.other_address.data or "")
        values = form.service_kwargs
        with db.reading_ahead() as reading:
            attachments.screen_ahead(reading, audience.case_id, values["enclosures"])
        sent = form.run_for_result(services.send_message, actor=require_actor(), load_audience=load_audience, **values)
        if not form.summary_errors:
            flash(*_describe_outcome(sent))
            return cast("Response", redirect(back))
    case = queries.find_case(session, audience, clock.today())
    without_address = (person.name for person in audience.everybody if person.name and not person.email)
    return form.render(
        "site/messages/write.html",
        audience=audience,
        groups=groups,
        case=case,
        is_secret=case is not None and queries.is_case_secret(session, case),
        answers_secret=queries.is_answered_secret(session, audience),
        # The message has no link, so no login is needed.
        send_check=replace(check_before_send(session), without_address=tuple(dict.fromkeys(without_address))),
        origin=origin,
        back=back,
    )


def _describe_outcome(sent: services.Sent | None) -> tuple[str, str]:
    if sent is None:
        return "Meddelandet är skickat. Ingen får samma meddelande två gånger på en dag.", "info"
    if not settings().smtp_host:  # every page that queues e-mail then warns
        return f"Meddelandet är diariefört som {sent.record.number}.", "success"
    people = pluralize(sent.recipient_count, "en person", "personer")
    return f"Meddelandet skickas till {people} och är diariefört som {sent.record.number}.", "success"
