"""The office's proposal, and what the board decided."""

from collections.abc import Sequence

from flask import flash, request

from app.funding.applications import queries as application_queries
from app.funding.applications.domain import Access, ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applications.routes import ONE, view
from app.funding.rulings import queries
from app.funding.rulings.domain import (
    DECISION_WORDS,
    AppliedLine,
    Ruling,
    in_full,
    same_words,
    tidied,
)
from app.funding.rulings.forms import RulingForm, ruling_form
from app.funding.rulings.models import ApplicationDecision
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.services import decisions, proposals
from app.funding.rulings.services.proposals import agenda_notices, worded
from app.kernel.core import money
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to

Change = tuple[str, str, str]
"""What, as it was proposed, as it was decided."""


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
            money.format_kronor(before.amounts.get((year, position), 0)),
            money.format_kronor(after.amounts.get((year, position), 0)),
        )
        for year, position in sorted({*before.amounts, *after.amounts})
    ]


@view(f"{ONE}/forslag", HANDLE_APPLICATION, GET_POST)
def proposal(found: Application, _: Access) -> ViewResponse:
    """Write the proposal; its att-satser are shown before it is saved."""
    row = queries.proposal(db.session(), found.id)
    form = _form(found, row)
    if _saves(form) and form.saves(proposals.save_proposal, found) is not None:
        done = "Förslaget är sparat."
        for text, category in agenda_notices(db.session(), found, done):
            flash(text, category)
        return redirect_to("applications.put_on_agenda", application_id=found.id)
    may = found.state in proposals.PROPOSABLE
    return _ruling_page("funding/rulings/proposal.html", found, form, may=may, row=row)


def _saves(form: RulingForm) -> bool:
    """Say whether the form is to be saved, rather than only shown as att-satser."""
    return form.validate_on_submit() and request.form.get("do") == "save"


def _form(
    application: Application,
    row: ApplicationDecision | None,
    instead: ApplicationDecision | None = None,
) -> RulingForm:
    """Return the form filled from what is stored, or from what is stored ``instead`` of it."""
    lines = queries.lines_of(db.session(), application.id)
    shown = row or instead
    ruling = queries.ruling_of(shown) if shown else None
    return ruling_form(
        lines, ruling, row.version_id if row else 0, queries.matter_of(application).new_end
    )


def _ruling_page(
    template: str, application: Application, form: RulingForm, **values: object
) -> ViewResponse:
    """Show the form with the att-satser and the room in the frame that it would mean."""
    session = db.session()
    ruling = _previewed(application, form)
    years = frame_queries.room(session, application=application, ruling=ruling)
    return form.render(
        template,
        application=application,
        lines=form.lines,
        clauses=proposals.composed(session, application, ruling) if ruling else (),
        frame=years,
        full=in_full(form.lines),
        previewed=form.is_submitted() and ruling is not None,
        earlier=application_queries.chain(session, application)[1:],
        comparison=queries.comparison(session, application, ruling=ruling),
        otherwise=application_queries.asked_changes(session, application),
        **values,
    )


def _previewed(application: Application, form: RulingForm) -> Ruling | None:
    """Return the ruling as it would be saved, or None when something is wrong with it."""
    # The question about other words is answered with the att-satser in sight.
    if len(form.summary_errors) > len(form.ground.errors) or form.kind.data is None:
        return None
    try:
        return proposals.checked(db.session(), application, form.ruling)
    except DomainError as error:
        if form.is_submitted() and not form.what_number.data:
            form.add_domain_error(error)
        return None


@view(f"{ONE}/beslut", HANDLE_APPLICATION, GET_POST)
def decision(found: Application, _: Access) -> ViewResponse:
    """State what the board decided; it takes effect when the § is attested (rule DEC)."""
    session = db.session()
    row, stated = queries.proposal(session, found.id), queries.decision(session, found.id)
    form = _form(found, stated, instead=row)
    ground = form.ground.data or ""
    if _saves(form) and (made := form.saves(decisions.state_decision, found, ground=ground)):
        return flash_and_redirect(
            _what_follows(made), "applications.decision", application_id=found.id
        )
    on_agenda = found.state is ApplicationState.ON_AGENDA
    proposed = queries.ruling_of(row) if row else None
    attested = queries.waiting_paragraph(session, found) if on_agenda else None
    shown = worded(session, found, stated or row)
    if attested and not form.is_submitted() and not same_words(attested.clauses, shown):
        form.kind.data = None  # the § says something else: nothing is chosen for the office
    return _ruling_page(
        "funding/rulings/decision.html",
        found,
        form,
        may=on_agenda,
        proposed=worded(session, found, row),
        changes=ruling_changes(proposed, form.ruling, form.lines)
        if proposed and form.kind.data
        else (),
        stated=stated,
        attested=attested,
        standing=proposals.standing_on(session, found),
        history=queries.recorded(session, found.case_id) if found.case_id else (),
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
