"""The office's pages and tasks for appealed decisions.

When a court has annulled a decision, the matter is brought back to the board to be put right. That waiting matter is
called the ``remedy``. An appeal's ``course`` is its progress in court: when it was made, any stay, and the outcome.
"""

from collections.abc import Mapping, Sequence
from dataclasses import asdict
from datetime import date
from typing import TYPE_CHECKING, cast

from flask import Blueprint, flash, redirect, render_template, url_for
from markupsafe import Markup
from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.association.register.domain.matters import CasePanel
from app.decisions.matters.domain import READ_RULING, RECORD_APPEAL, AppealCourse, Doubt
from app.decisions.matters.forms import AppealForm, NewAppealForm
from app.decisions.matters.models import Appeal
from app.decisions.matters.queries import appeals as queries
from app.decisions.matters.queries.appeals import Appealable
from app.decisions.matters.services import appeals as services
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires, url_if_allowed
from app.kernel.http.forms import Form, VersionForm
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.meetings.agenda.models import Meeting, WaitingMatter

pages = Blueprint("appeals", __name__, url_prefix="/sammantraden")

_APPEAL = "/beslut/overklaganden/<int:appeal_id>"


@pages.route("/<day:day>/overklagande", methods=GET_POST)
@requires(RECORD_APPEAL)
def new(day: date) -> ViewResponse:
    """Record an appeal against a signed § of a meeting."""
    meeting = agenda_queries.get_meeting_on(db.session(), day)
    decisions = queries.list_signed_paragraphs(db.session(), meeting)
    return _handle_new_appeal(decisions, url_for("after.index", day=meeting.day))


@pages.route("/beslut/arende/<int:case_id>/overklagande", methods=GET_POST)
@requires(RECORD_APPEAL)
def new_in_case(case_id: int) -> ViewResponse:
    """Record an appeal against a decision that was made between meetings."""
    case = register.get_case(db.session(), case_id)
    decisions = queries.list_decisions_between_meetings(db.session(), case.id)
    return _handle_new_appeal(decisions, url_for("registry.case", case_id=case.id))


def _handle_new_appeal(decisions: Sequence[Appealable], back_url: str) -> ViewResponse:
    by_key = {decision.key: decision for decision in decisions}
    form = NewAppealForm()
    form.decision.choices = {"0": "Välj ett beslut"} | {
        str(decision.key): f"{decision.label} {decision.heading}" for decision in decisions
    }
    if form.validate_on_submit():
        course = AppealCourse(form.appealed_on.data, form.court_case.data or "")
        decision = by_key[form.decision.data]
        if appeal := form.run_for_result(
            services.record_appeal, actor=require_actor(), decision=decision, course=course
        ):
            return flash_and_redirect("Överklagandet är registrerat.", "appeals.show", appeal_id=appeal.id)
    return form.render("decisions/matters/appeal_new.html", has_decisions=bool(decisions), back_url=back_url)


@pages.route(_APPEAL, methods=GET_POST)
@requires(RECORD_APPEAL)
def show(appeal_id: int) -> ViewResponse:
    """Show how an appeal stands, and record a stay, its lifting and the outcome."""
    session = db.session()
    try:
        appeal = queries.get_appeal(session, appeal_id)
    except NotFound:
        return flash_and_redirect("Överklagandet finns inte längre.", "meetings.index")
    form = AppealForm(data=asdict(appeal.course), version=appeal.version_id)
    remedy = queries.find_open_remedy(session, appeal)
    if form.run_on_submit(services.update_appeal, appeal_id=appeal.id):
        if remedy and remedy.dropped_at:  # the update undid the annulment, and so dropped the remedy
            _flash_remedy_status(remedy)
        return flash_and_redirect("Uppgifterna om överklagandet är sparade.", "appeals.show", appeal_id=appeal.id)
    paragraph = minutes.get_paragraph(session, appeal.paragraph_id) if appeal.paragraph_id else None
    # The names of the people who are e-mailed if the court stays or annuls the decision.
    case_ids = queries.list_concerned_case_ids(session, appeal)
    recipients = [name for case_id in case_ids for name in services.hold_recipients(session, case_id)]
    return form.render(
        "decisions/matters/appeal.html",
        appeal=appeal,
        paragraph=paragraph,
        meeting=agenda_queries.get_meeting(session, paragraph.meeting_id) if paragraph else None,
        case=register.get_case(session, appeal.case_id) if appeal.case_id else None,
        recipients=recipients,
        remedy=remedy,
        awaits_remedy=appeal in queries.list_awaiting_remedy(session),
        back_url=_build_decision_url(session, appeal),
    )


@pages.post(f"{_APPEAL}/styrelsen")
@requires(RECORD_APPEAL)
def bring_back(appeal_id: int) -> ViewResponse:
    with db.transaction() as session:
        services.bring_back_to_board(session, actor=require_actor(), appeal_id=appeal_id)
    message = "Ärendet finns bland de väntande ärendena. Ta upp det på dagordningen för nästa sammanträde."
    return flash_and_redirect(message, "appeals.show", appeal_id=appeal_id)


@pages.post(f"{_APPEAL}/ta-bort")
@requires(RECORD_APPEAL)
def remove(appeal_id: int) -> ViewResponse:
    appeal = queries.get_appeal(db.session(), appeal_id)
    if VersionForm(version=appeal.version_id).is_stale():  # the appeal has changed since the page was shown
        return redirect_to("appeals.show", appeal_id=appeal.id)
    back_url = _build_decision_url(db.session(), appeal)
    remedy = queries.find_open_remedy(db.session(), appeal)
    with db.transaction() as session:
        services.remove_appeal(session, actor=require_actor(), appeal_id=appeal.id)
    flash("Överklagandet är borttaget.", "success")
    if remedy:
        _flash_remedy_status(remedy)
    return cast("ViewResponse", redirect(back_url, 303))


def _flash_remedy_status(remedy: WaitingMatter) -> None:
    """After a recorded annulment is undone, say whether its remedy was dropped or is still on an agenda."""
    if remedy.dropped_at:
        flash("Ärendet om rättelse är struket från de väntande ärendena.", "success")
    else:
        flash("Ärendet om rättelse står kvar på dagordningen. Ta bort det där, och stryk det sedan.", "warning")


def _build_decision_url(session: Session, appeal: Appeal) -> str:
    if appeal.paragraph_id is None:
        return url_for("registry.case", case_id=appeal.case_id)
    meeting = agenda_queries.get_meeting(session, minutes.get_paragraph(session, appeal.paragraph_id).meeting_id)
    return url_for("after.index", day=meeting.day)


def build_doubt_url(doubt: Doubt) -> str:
    """Return the URL of the page where a doubt is resolved, or "" if the user may not open it."""
    return url_if_allowed(doubt.endpoint, **doubt.url_values)


def _build_link(appeal: Appeal) -> PanelLink:
    href = url_if_allowed("appeals.show", appeal_id=appeal.id)
    return PanelLink(f"Överklagande av {appeal.reference}", href, appeal.course.status)


def render_section(session: Session, meeting: Meeting, actor: Actor, _forms: Mapping[str, Form]) -> str:
    """Render the list of a meeting's appeals for *Efter mötet*, with a link for recording a new one."""
    if not actor.may(READ_RULING):
        return ""
    links = [_build_link(appeal) for appeal in queries.list_meeting_appeals(session, meeting.id)]
    new_url = url_if_allowed("appeals.new", day=meeting.day)
    if not (links or new_url):
        return ""
    html = render_template("decisions/matters/_appeals.html", links=links, new_url=new_url)
    return Markup(html)  # noqa: S704 -- the template escapes


def build_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    if not actor.may(RECORD_APPEAL):
        return CasePanel()
    links = [_build_link(appeal) for appeal in queries.list_case_appeals(session, case.id)]
    if queries.has_decision_between_meetings(session, case.id):
        links.append(PanelLink("Registrera överklagande", url_for("appeals.new_in_case", case_id=case.id)))
    return CasePanel("Överklaganden", tuple(links)) if links else CasePanel()


def list_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the annulled decisions to bring back to the board."""
    if not actor.may(RECORD_APPEAL):
        return []
    return [
        Task(
            f"Ta upp det upphävda beslutet i styrelsen: {appeal.reference}",
            url_for("appeals.show", appeal_id=appeal.id),
            appeal.final_on,
            "utan oskäligt dröjsmål",
        )
        for appeal in queries.list_awaiting_remedy(session)
    ]
