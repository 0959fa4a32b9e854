"""Pages of commissions: the list, one of them, giving one at a §; and what they show elsewhere."""

from datetime import date
from typing import cast

from flask import Blueprint, flash, redirect, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation
from app.decisions.assignments import domain, queries, services
from app.decisions.assignments.documents import build_list_context
from app.decisions.assignments.domain import CommissionRow, CommissionState, is_assignee
from app.decisions.assignments.forms import CommissionForm, ReportForm
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds import UPPDRAGSLISTA
from app.documents.word import marks
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Permission
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import db, secrecy
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, download, flash_and_redirect, redirect_to, sanitize_redirect_url
from app.kernel.text.swedish import capfirst
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import ClauseSource, ParagraphPanel
from app.meetings.minutes.policies import FREEZE_MINUTES, READ_MINUTES, WRITE_MINUTES

pages = Blueprint("commissions", __name__)

_UNREPORTED_FILTER = "kvar"
_FILTERS = {
    _UNREPORTED_FILTER: "Inte redovisade",
    CommissionState.LATE: "Försenade",
    CommissionState.REPORTED: "Redovisade",
    "alla": "Alla",
}


@pages.get("/uppdrag")
@requires(domain.SEE_COMMISSIONS)
def index() -> ViewResponse:
    """List commissions, filtered by state (unreported, late, reported) and by person."""
    today = clock.today()
    all_rows = _list_readable()
    chosen_filter = request.args.get("visa", _UNREPORTED_FILTER)
    person = request.args.get("person", "")
    rows = [row for row in all_rows if _matches_filter(row.state(today), chosen_filter) and person in {"", row.whom}]
    return render_template(
        "decisions/assignments/index.html",
        rows=rows,
        any=bool(all_rows),
        secret_ids=secrecy.map_grounds(db.session(), "commission", [row.id for row in rows]),
        filters=_FILTERS,
        chosen=chosen_filter if chosen_filter in _FILTERS else _UNREPORTED_FILTER,
        people=sorted({row.whom for row in all_rows}),
        person=person,
        states={row.id: row.state(today) for row in rows},
        words=domain.STATE_WORDS,
        marks=domain.STATE_MARKS,
        late=sum(row.state(today) is CommissionState.LATE for row in all_rows),
    )


def _list_readable() -> list[CommissionRow]:
    rows = queries.list_commissions(db.session())
    return [row for row in rows if require_actor().may(domain.READ_COMMISSION, row)]


def _matches_filter(state: CommissionState, chosen_filter: str) -> bool:
    if chosen_filter == "alla":
        return True
    if chosen_filter in {CommissionState.LATE, CommissionState.REPORTED}:
        return state == chosen_filter
    return state is not CommissionState.REPORTED


@pages.get("/uppdrag/uppdragslista.docx")
@requires(domain.SEE_COMMISSIONS)
def word() -> ViewResponse:
    """Download the list of commissions as a Word document."""
    session, today = db.session(), clock.today()
    association = organisation.get_association(session)
    body = organisation.get_board(session).name
    secret_ids = secrecy.map_grounds(session, "commission")
    context = build_list_context(_list_readable(), association, body=body, today=today, secret_ids=secret_ids)
    rendered = files.render_document(session, UPPDRAGSLISTA, context, mark=marks.mark_printout(clock.now()))
    filename = f"uppdragslista-{today.isoformat()}.docx"
    return download(rendered.content, filename=filename, media_type=DOCX)


def _get_commission_or_404(commission_id: int, needed: Permission) -> CommissionRow:
    """Return a commission; raise NotFound if the actor lacks the permission for it."""
    row = queries.get_commission(db.session(), commission_id)
    if not require_actor().may(needed, row):
        raise NotFound
    return row


@pages.get("/uppdrag/<int:commission_id>")
@requires(domain.READ_COMMISSION)
def commission(commission_id: int) -> ViewResponse:
    """Show one commission, with the form to report it."""
    return _render_commission(
        _get_commission_or_404(commission_id, domain.READ_COMMISSION), ReportForm(reported_on=clock.today())
    )


@pages.post("/uppdrag/<int:commission_id>")
@requires(domain.REPORT_COMMISSION)
def report(commission_id: int) -> ViewResponse:
    """Save the report of a commission."""
    row = _get_commission_or_404(commission_id, domain.REPORT_COMMISSION)
    form = ReportForm(reported_on=clock.today())
    if form.run_on_submit(services.report_commission, commission_id=row.id):
        message = "Uppdraget är redovisat. Det tas upp vid nästa sammanträde."
        return flash_and_redirect(message, "commissions.commission", commission_id=row.id)
    return _render_commission(row, form)


@pages.post("/uppdrag/<int:commission_id>/ratta-redovisning")
@requires(domain.REPORT_COMMISSION)
def undo_report(commission_id: int) -> ViewResponse:
    """Take back a report, so that it can be written again."""
    row = _get_commission_or_404(commission_id, domain.REPORT_COMMISSION)
    form = Form()
    if form.run_on_submit(services.undo_report, commission_id=row.id):
        flash("Redovisningen är återtagen, och uppdraget är öppet igen. Texten finns kvar under Händelser.", "success")
    form.flash_errors()
    return redirect_to("commissions.commission", commission_id=row.id)


def _render_commission(row: CommissionRow, form: ReportForm) -> ViewResponse:
    session, actor = db.session(), require_actor()
    state = row.state(clock.today())
    meeting = agenda_queries.get_meeting_on(session, row.meeting_on)
    return form.render(
        "decisions/assignments/commission.html",
        row=row,
        heading=capfirst(row.what),
        word=domain.STATE_WORDS[state],
        mark=domain.STATE_MARKS[state],
        may_report=actor.may(domain.REPORT_COMMISSION, row),
        removes=not row.stands and actor.may(WRITE_MINUTES, meeting),
        corrects=row.reported_on is None and actor.may(FREEZE_MINUTES),
        sees_list=actor.may(domain.SEE_COMMISSIONS),
        minutes_href=url_for("minutes.read", day=row.meeting_on) if actor.may(READ_MINUTES, meeting) else "",
        entries=queries.list_history(session, row.id),
    )


@pages.route("/uppdrag/<int:commission_id>/ratta", methods=GET_POST)
@requires(FREEZE_MINUTES)
def correct(commission_id: int) -> ViewResponse:
    """Correct a commission, or enter a rättelse of its att-sats."""
    row = _get_commission_or_404(commission_id, domain.READ_COMMISSION)
    form = CommissionForm.of(accounts.list_people(db.session()), row)
    if form.run_on_submit(services.correct_commission, commission_id=row.id):
        return flash_and_redirect("Uppdraget är rättat.", "commissions.commission", commission_id=row.id)
    return form.render("decisions/assignments/correct.html", row=row)


@pages.post("/uppdrag/<int:commission_id>/ta-bort")
@requires(WRITE_MINUTES)
def take_back(commission_id: int) -> ViewResponse:
    """Remove a commission while its § is being written."""
    row = _get_commission_or_404(commission_id, domain.READ_COMMISSION)
    authorize(WRITE_MINUTES, agenda_queries.get_meeting_on(db.session(), row.meeting_on))
    with db.transaction() as session:
        services.remove_commission(session, actor=require_actor(), commission_id=row.id)
    return flash_and_redirect("Uppdraget är borttaget. Läs igenom beslutet.", "minutes.edit", day=row.meeting_on)


@pages.route("/sammantraden/<day:day>/protokoll/skriv/<int(min=1, max=9999):place>/uppdrag", methods=GET_POST)
@requires(WRITE_MINUTES)
def give(day: date, place: int) -> ViewResponse:
    """Give a commission at a §. Its att-sats is written into the decision, instead of any that ``attsats`` names."""
    session = db.session()
    meeting = agenda_queries.get_meeting_on(session, day)
    authorize(WRITE_MINUTES, meeting)
    facts = minutes.load_minutes(session, meeting.id)
    if not facts.writable:
        return redirect_to("minutes.read", day=day)
    if not 1 <= place <= len(facts.paragraphs):
        raise NotFound
    paragraph = facts.paragraph(request.form.get("paragraph", 0, type=int)) or facts.at(place)
    form = CommissionForm.of(accounts.list_people(session))
    key = request.args.get("attsats", type=int)
    typed = next((c for c in paragraph.draft.clauses if (c.key, c.source) == (key, ClauseSource.FREE)), None)
    if form.run_on_submit(
        services.give_commission, meeting=meeting, paragraph_id=paragraph.id, replaced_key=typed.key if typed else None
    ):
        flash("Uppdraget är inskrivet i beslutet.", "success")
        editor_url = url_for("minutes.edit", day=day, oppen=paragraph.place, _anchor=f"rad-{paragraph.place}")
        return cast("ViewResponse", redirect(sanitize_redirect_url(request.args.get("next"), editor_url), 303))
    return form.render("decisions/assignments/give.html", meeting=meeting, paragraph=paragraph, typed=typed)


def build_paragraph_panel(
    session: Session, facts: MinutesFacts, paragraph: ParagraphFacts, actor: Actor
) -> ParagraphPanel:
    """Build the panel that lists a §'s commissions in the minutes editor."""
    rows = [row for row in queries.list_for_meeting(session, facts.meeting_id) if row.paragraph_id == paragraph.id]
    give_url = url_for("commissions.give", day=facts.held_on, place=paragraph.place)
    return ParagraphPanel(
        heading="Uppdrag",
        rows=tuple(
            PanelLink(
                f"{row.whom}: {row.what}",
                url_for("commissions.commission", commission_id=row.id)
                if actor.may(domain.READ_COMMISSION, row)
                else "",
                note=f"senast {row.due_on}" if row.due_on else "",
            )
            for row in rows
        ),
        links=(PanelLink("Ge ett uppdrag", give_url),),
    )


def list_commission_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the actor's unreported commissions; for the office also late or unassigned ones.

    While a rättelse is not entered, nobody is asked to report by the old wording.
    """
    is_office_user = actor.may(FREEZE_MINUTES)
    tasks = []
    for row in queries.list_unreported(session):
        is_own = is_assignee(actor, row)
        needs_office = row.person_id is None or row.state(today) is CommissionState.LATE
        if row.pending_correction and is_office_user:
            href = url_for("commissions.correct", commission_id=row.id)
            tasks.append(Task(f"För in rättelsen i uppdraget från {row.given_at}", href, today))
        elif not row.pending_correction and (is_own or (is_office_user and needs_office)):
            href = url_for("commissions.commission", commission_id=row.id)
            tasks.append(Task(f"Redovisa uppdraget: {row.what}", href, row.due_on, row.given_at, mine=is_own))
    return tasks
