"""Pages of commissions: the list, one of them, giving one at a §; and what they show elsewhere."""

from datetime import date

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation
from app.decisions.assignments import domain, queries, services
from app.decisions.assignments.documents import list_context
from app.decisions.assignments.domain import CommissionRow, CommissionState
from app.decisions.assignments.forms import CommissionForm, ReportForm
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds import UPPDRAGSLISTA
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Permission
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import PanelLink, Task
from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download, flash_and_redirect, redirect_to
from app.kernel.text.swedish import capfirst
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import ParagraphPanel
from app.meetings.minutes.policies import FREEZE_MINUTES, READ_MINUTES, WRITE_MINUTES

pages = Blueprint("commissions", __name__)

_LEFT = "kvar"
_FILTERS = {
    _LEFT: "Inte redovisade",
    CommissionState.LATE: "Försenade",
    CommissionState.REPORTED: "Redovisade",
    "alla": "Alla",
}


@pages.get("/uppdrag")
@requires(domain.SEE_COMMISSIONS)
def index() -> ViewResponse:
    """List commissions, filtered by state (unreported, late, reported) and by person."""
    today = clock.today()
    every = _readable()
    chosen = request.args.get("visa", _LEFT)
    person = request.args.get("person", "")
    rows = [row for row in every if _shown(row.state(today), chosen) and person in {"", row.whom}]
    return render_template(
        "decisions/assignments/index.html",
        rows=rows,
        any=bool(every),
        filters=_FILTERS,
        chosen=chosen if chosen in _FILTERS else _LEFT,
        people=sorted({row.whom for row in every}),
        person=person,
        states={row.id: row.state(today) for row in rows},
        words=domain.STATE_WORDS,
        marks=domain.STATE_MARKS,
        late=sum(row.state(today) is CommissionState.LATE for row in every),
    )


def _readable() -> list[CommissionRow]:
    every = queries.commissions(db.session())
    return [row for row in every if require_actor().may(domain.READ_COMMISSION, row)]


def _shown(state: CommissionState, chosen: str) -> bool:
    if chosen == "alla":
        return True
    if chosen in {CommissionState.LATE, CommissionState.REPORTED}:
        return state == chosen
    return state is not CommissionState.REPORTED


@pages.get("/uppdrag/uppdragslista.docx")
@requires(domain.SEE_COMMISSIONS)
def word() -> ViewResponse:
    """Download the list of commissions as a Word document."""
    session, today = db.session(), clock.today()
    head = organisation.get_association(session)
    body = organisation.get_board(session).name
    rendered = files.render_document(
        session, UPPDRAGSLISTA, list_context(_readable(), head, body=body, today=today)
    )
    filename = f"uppdragslista-{today.isoformat()}.docx"
    return download(rendered.content, filename=filename, media_type=DOCX)


def _opened(commission_id: int, needed: Permission) -> CommissionRow:
    """Return a commission; raise NotFound if the actor lacks the permission for it."""
    found = queries.commission(db.session(), commission_id)
    if not require_actor().may(needed, found):
        raise NotFound
    return found


@pages.get("/uppdrag/<int:commission_id>")
@requires(domain.READ_COMMISSION)
def commission(commission_id: int) -> ViewResponse:
    """Show one commission, with the form to report it."""
    return _page(
        _opened(commission_id, domain.READ_COMMISSION), ReportForm(reported_on=clock.today())
    )


@pages.post("/uppdrag/<int:commission_id>")
@requires(domain.REPORT_COMMISSION)
def report(commission_id: int) -> ViewResponse:
    """Save the report of a commission."""
    row = _opened(commission_id, domain.REPORT_COMMISSION)
    form = ReportForm(reported_on=clock.today())
    if form.run_on_submit(services.report, commission_id=row.id):
        words = "Uppdraget är redovisat. Det tas upp vid nästa sammanträde."
        return flash_and_redirect(words, "commissions.commission", commission_id=row.id)
    return _page(row, form)


def _page(row: CommissionRow, form: ReportForm) -> ViewResponse:
    session, actor = db.session(), require_actor()
    state = row.state(clock.today())
    meeting = agenda_queries.get_meeting_on(session, row.meeting_on)
    return form.render(
        "decisions/assignments/commission.html",
        row=row,
        heading=capfirst(row.what),
        word=domain.STATE_WORDS[state],
        mark=domain.STATE_MARKS[state],
        reports=row.stands and row.reported_on is None and actor.may(domain.REPORT_COMMISSION, row),
        removes=not row.stands and actor.may(WRITE_MINUTES, meeting),
        sees_list=actor.may(domain.SEE_COMMISSIONS),
        minutes_href=url_for("minutes.read", day=row.meeting_on)
        if actor.may(READ_MINUTES, meeting)
        else "",
        entries=queries.events(session, row.id),
    )


@pages.post("/uppdrag/<int:commission_id>/ta-bort")
@requires(WRITE_MINUTES)
def take_back(commission_id: int) -> ViewResponse:
    """Remove a commission while its § is being written."""
    row = _opened(commission_id, domain.READ_COMMISSION)
    authorize(WRITE_MINUTES, agenda_queries.get_meeting_on(db.session(), row.meeting_on))
    with db.transaction() as session:
        services.take_back(session, actor=require_actor(), commission_id=row.id)
    return flash_and_redirect(
        "Uppdraget är borttaget. Läs igenom beslutet.", "minutes.edit", day=row.meeting_on
    )


@pages.route(
    "/sammantraden/<day:day>/protokoll/skriv/<int(min=1, max=9999):place>/uppdrag", methods=GET_POST
)
@requires(WRITE_MINUTES)
def give(day: date, place: int) -> ViewResponse:
    """Give a commission at a §; its att-sats is written into the decision."""
    session = db.session()
    meeting = agenda_queries.get_meeting_on(session, day)
    authorize(WRITE_MINUTES, meeting)
    facts = minutes.load_minutes(session, meeting.id)
    if not facts.writable:
        return redirect_to("minutes.read", day=day)
    if not 1 <= place <= len(facts.paragraphs):
        raise NotFound
    one = facts.paragraph(request.form.get("paragraph", 0, type=int)) or facts.at(place)
    form = CommissionForm.of(accounts.list_people(session))
    if form.run_on_submit(services.give, meeting=meeting, paragraph_id=one.id):
        words = "Uppdraget är inskrivet i beslutet."
        return flash_and_redirect(
            words, "minutes.edit", day=day, oppen=one.place, _anchor=f"rad-{one.place}"
        )
    return form.render("decisions/assignments/give.html", meeting=meeting, paragraph=one)


def given_panel(
    session: Session, facts: MinutesFacts, paragraph: ParagraphFacts, actor: Actor
) -> ParagraphPanel:
    """Build the panel that lists a §'s commissions in the minutes editor."""
    rows = queries.given_at(session, paragraph.id)
    give_here = url_for("commissions.give", day=facts.held_on, place=paragraph.place)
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
        links=(PanelLink("Ge ett uppdrag", give_here),),
    )


def commission_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the actor's unreported commissions; for the office also late or unassigned ones."""
    rows = queries.unreported(session)
    office = actor.may(FREEZE_MINUTES)
    return [
        Task(
            f"Redovisa uppdraget: {row.what}",
            url_for("commissions.commission", commission_id=row.id),
            row.due_on,
            row.given_at,
            mine=row.person_id == actor.person_id,
        )
        for row in rows
        if row.person_id == actor.person_id
        or (office and (row.person_id is None or row.state(today) is CommissionState.LATE))
    ]
