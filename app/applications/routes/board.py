"""The office's proposal, the way to the agenda, what the board decided, the frame (rule FRAME)."""

from collections.abc import Sequence

from flask import flash, request
from sqlalchemy.orm import Session

from app.applications.domain import DECISION_WORDS, Access, ApplicationState
from app.applications.domain.granting import AppliedLine, Ruling, in_full, same_words, tidied
from app.applications.forms.board import AgendaForm, FrameForm, RulingForm, ruling_form
from app.applications.models import Application, ApplicationDecision
from app.applications.policies import HANDLE_APPLICATION, MANAGE_FRAME, SEE_MONEY
from app.applications.queries import changing, deciding
from app.applications.queries import frame as frame_queries
from app.applications.routes import ONE, POST, filled, pages, see_page, view
from app.applications.services import calls, lettering, proposing
from app.applications.services import deciding as decisions
from app.documents import kinds
from app.kernel import clock, db, money
from app.kernel.authz import acting, requires
from app.kernel.errors import DomainError
from app.kernel.web import BOTH, Answer, see_done, see_other
from app.registry.services import places_of

Change = tuple[str, str, str]
"""What, as it was proposed, as it was decided."""


def in_short(ruling: Ruling) -> str:
    """Return a ruling in a line: "Bevilja till en del, 300 000 kr"."""
    amount = f", {money.kronor(ruling.total)}" if ruling.total else ""
    return f"{DECISION_WORDS[ruling.kind]}{amount}"


def worded(
    session: Session, application: Application, row: ApplicationDecision | None
) -> tuple[str, ...]:
    """Return the att-satser of a stored ruling, without the word "att"; none without one."""
    return proposing.composed(session, application, deciding.ruling_of(row)) if row else ()


def ruling_changes(
    proposed: Ruling, decided: Ruling, lines: Sequence[AppliedLine]
) -> tuple[Change, ...]:
    """Return in words where a decision differs from the proposal."""
    before, after = (tidied(one, tuple(lines)) for one in (proposed, decided))
    pairs = [
        ("Beslut", DECISION_WORDS[before.kind], DECISION_WORDS[after.kind]),
        *_amounts(before, after, lines),
        ("Slutdatum", str(before.ends_on or "Som sökt"), str(after.ends_on or "Som sökt")),
        ("Villkor", "\n".join(before.conditions), "\n".join(after.conditions)),
        ("Skäl", before.reasons, after.reasons),
        ("Återremitteras till och för", before.refer_to, after.refer_to),
        ("Bordläggs till", str(before.table_to or ""), str(after.table_to or "")),
    ]
    return tuple((label, old, new) for label, old, new in pairs if old != new)


def _amounts(before: Ruling, after: Ruling, lines: Sequence[AppliedLine]) -> list[Change]:
    texts = {line.position: line.text for line in lines}
    return [
        (
            f"{texts.get(position, 'Belopp')} {year}",
            money.kronor(before.amounts.get((year, position), 0)),
            money.kronor(after.amounts.get((year, position), 0)),
        )
        for year, position in sorted({*before.amounts, *after.amounts})
    ]


@view(f"{ONE}/forslag", HANDLE_APPLICATION, BOTH)
def proposal(found: Application, _: Access) -> Answer:
    """Write the proposal; its att-satser are shown before it is saved."""
    row = deciding.proposal(db.session(), found.id)
    form = _form(found, row)
    if _saves(form) and form.saves(proposing.save_proposal, found) is not None:
        _show_done(found, "Förslaget är sparat.")
        return see_other("applications.put_on_agenda", application_id=found.id)
    may = found.state in proposing.PROPOSABLE
    return _ruling_page("applications/proposal.html", found, form, may=may, row=row)


def _saves(form: RulingForm) -> bool:
    """Say whether the form is to be saved, rather than only shown as att-satser."""
    return form.validate_on_submit() and request.form.get("do") == "save"


def _show_done(application: Application, done: str, *, placed: bool = False) -> None:
    """Say what was done, and who reads an earlier proposal until something more is done."""
    session = db.session()
    written = proposing.meetings_ahead(session)
    standing = [one for one in proposing.standing_on(session, application) if one in written]
    if standing and not placed:
        done += " Dagordningen har det tidigare förslaget, tills du skriver om ärendet där."
    flash(done, "success")
    if any(one.summoned for one in standing):
        sentence = (
            "Andra läser kallelsen som den skickades, tills du skickar en reviderad kallelse."
        )
        flash(sentence, "warning")


def _form(
    application: Application,
    row: ApplicationDecision | None,
    instead: ApplicationDecision | None = None,
) -> RulingForm:
    """Return the form filled from what is stored, or from what is stored ``instead`` of it."""
    lines = deciding.lines_of(db.session(), application.id)
    shown = row or instead
    ruling = deciding.ruling_of(shown) if shown else None
    return ruling_form(
        lines, ruling, row.version_id if row else 0, deciding.matter_of(application).new_end
    )


def _ruling_page(
    template: str, application: Application, form: RulingForm, **values: object
) -> Answer:
    """Show the form with the att-satser and the room in the frame that it would mean."""
    session = db.session()
    ruling = _previewed(application, form)
    years = frame_queries.room(session, application=application, ruling=ruling)
    return form.rendered(
        template,
        application=application,
        lines=form.lines,
        clauses=proposing.composed(session, application, ruling) if ruling else (),
        frame=years,
        full=in_full(form.lines),
        previewed=form.is_submitted() and ruling is not None,
        earlier=deciding.chain(session, application)[1:],
        comparison=changing.comparison(session, application, ruling=ruling),
        otherwise=deciding.asked_changes(session, application),
        **values,
    )


def _previewed(application: Application, form: RulingForm) -> Ruling | None:
    """Return the ruling as it would be saved, or None when something is wrong with it."""
    # The question about other words is answered with the att-satser in sight.
    if len(form.summary_errors) > len(form.ground.errors) or form.kind.data is None:
        return None
    try:
        return proposing.checked(db.session(), application, form.ruling)
    except DomainError as error:
        if form.is_submitted() and not form.what_number.data:
            form.refuse(error)
        return None


@view(f"{ONE}/forslag/tjansteskrivelse", HANDLE_APPLICATION)
def proposal_document(found: Application, _: Access) -> Answer:
    """Download the official letter to the board in Word, from the saved proposal."""
    return filled(kinds.TJANSTESKRIVELSE, lettering.official_letter(db.session(), found))


@view(f"{ONE}/dagordning", HANDLE_APPLICATION, BOTH)
def put_on_agenda(found: Application, access: Access) -> Answer:
    """Choose the meeting and put the case on its agenda."""
    session = db.session()
    ahead, standing = proposing.meetings_ahead(session), proposing.standing_on(session, found)
    form = AgendaForm(data={"background": proposing.background(session, found)})
    here = {one.meeting_id for one in standing}
    on_agenda = found.state is ApplicationState.ON_AGENDA
    form.offer([one for one in ahead if one.meeting_id in here] if on_agenda else ahead)
    if form.validate_on_submit() and form.does(_place, form, found):
        _show_done(found, "Ärendet står på dagordningen med förslaget.", placed=True)
        return see_other("applications.put_on_agenda", application_id=found.id)
    row = deciding.proposal(session, found.id)
    ruling = deciding.ruling_of(row) if row else None
    years = frame_queries.room(session, application=found, ruling=ruling)
    return form.rendered(
        "applications/put_on_agenda.html",
        application=found,
        row=row,
        clauses=worded(session, found, row),
        standing=standing,
        on_agenda=on_agenda,
        ready=on_agenda or found.state is ApplicationState.READY_FOR_BOARD,
        completion_open=access.completion_open,
        frame=years,
    )


def _place(session: Session, form: AgendaForm, application: Application) -> None:
    papers = [proposing.brief_paper(session, acting(), application)] if form.with_brief.data else []
    if form.with_application.data:
        papers += proposing.application_paper(session, application)
    proposing.put_on_agenda(
        session,
        actor=acting(),
        application_id=application.id,
        meeting_id=form.meeting_id.data,
        background=form.background.data or "",
        presenter=form.presenter.data or "",
        papers=papers,
    )


@view(f"{ONE}/dagordning/ta-av", HANDLE_APPLICATION, POST)
def take_off_agenda(found: Application, _: Access) -> Answer:
    """Take the case off the agenda."""
    with db.transaction() as session:
        proposing.take_off_agenda(session, actor=acting(), application_id=found.id)
    done = "Ärendet är borttaget från dagordningen och åter klart för styrelsen."
    return see_page("applications.put_on_agenda", found.id, done)


@view(f"{ONE}/beslut", HANDLE_APPLICATION, BOTH)
def decision(found: Application, _: Access) -> Answer:
    """State what the board decided; it takes effect when the § is attested (rule DEC)."""
    session = db.session()
    row, stated = deciding.proposal(session, found.id), deciding.decision(session, found.id)
    form = _form(found, stated, instead=row)
    ground = form.ground.data or ""
    if _saves(form) and (made := form.saves(decisions.state_decision, found, ground=ground)):
        return see_done(_what_follows(made), "applications.decision", application_id=found.id)
    on_agenda = found.state is ApplicationState.ON_AGENDA
    proposed = deciding.ruling_of(row) if row else None
    attested = deciding.waiting_paragraph(session, found) if on_agenda else None
    shown = worded(session, found, stated or row)
    if attested and not form.is_submitted() and not same_words(attested.clauses, shown):
        form.kind.data = None  # the § says something else: nothing is chosen for the office
    return _ruling_page(
        "applications/decision.html",
        found,
        form,
        may=on_agenda,
        proposed=worded(session, found, row),
        changes=ruling_changes(proposed, form.ruling, form.lines)
        if proposed and form.kind.data
        else (),
        stated=stated,
        attested=attested,
        standing=proposing.standing_on(session, found),
        history=deciding.recorded(session, found.case_id) if found.case_id else (),
    )


def _what_follows(stated: decisions.Stated) -> str:
    if stated.applied:
        return "Beslutet gäller nu: paragrafen är justerad."
    if stated.worded:
        return (
            "Beslutet är angivet och inskrivet i protokollet. Det gäller när paragrafen justeras."
        )
    return (
        "Beslutet är angivet. Inget protokoll är öppet, så skriv in det när sammanträdet öppnats "
        "genom att spara det igen."
    )


@pages.get("/ram")
@requires(SEE_MONEY)
def frame() -> Answer:
    """Show the room this year and the next three; the office writes the frames."""
    year = request.args.get("ar", type=int) or clock.today().year
    row = frame_queries.frame_of(db.session(), year)
    return _page(FrameForm(obj=row, year=year, version=row.version_id if row else 0))


@pages.post("/ram")
@requires(MANAGE_FRAME)
def set_frame() -> Answer:
    """Write the frame of a year."""
    form = FrameForm()
    if form.submits(calls.set_frame, year=form.year.data or 0):
        return see_done(f"Ramen för {form.year.data} är sparad.", "applications.frame")
    return _page(form)


def _page(form: FrameForm) -> Answer:
    session = db.session()
    frames = frame_queries.frames(session)
    looked_at = {clock.today().year - 1, request.args.get("ar", type=int)}
    known = {*(one.year for one in frames), *frame_queries.frame_facts(session).decided}
    years = frame_queries.room(session, also=known & looked_at)
    decided = frame_queries.decided_for(session, [one.year for one in years])
    return form.rendered(
        "applications/frame.html",
        frame=years,
        frames=frames,
        decisions=decided,
        places=places_of(session, acting(), {one.application.decision_cited for one in decided}),
        may_write=acting().may(MANAGE_FRAME),
    )
