"""Pages to check, preview, submit and withdraw an application, and its receipt."""

from collections.abc import Sequence
from itertools import groupby
from typing import Any

from flask import render_template

from app.funding.applications import queries as application_queries
from app.funding.applications import routes
from app.funding.applications.domain import Access, ApplicationState, refusals
from app.funding.applications.models import Application
from app.funding.applications.policies import (
    READ_APPLICATION,
    SUBMIT_APPLICATION,
    WRITE_APPLICATION,
)
from app.funding.applying import domain, queries
from app.funding.applying.documents import rebuilt_context
from app.funding.applying.domain import checks, completions
from app.funding.applying.forms import PaperForm, SubmitForm, WithdrawForm
from app.funding.applying.services import submissions as services
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.core.errors import NotFound, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse


def _writable(application_id: int) -> tuple[Application, Access]:
    """Return an application and its access facts; 404 unless its answers are editable."""
    application, access = routes.opened(application_id, READ_APPLICATION)
    if not access.can_be_written:
        raise NotFound
    return application, access


@routes.pages.get(f"{routes.ONE}/kontroll")
@requires(READ_APPLICATION)
def check(application_id: int) -> ViewResponse:
    """List an application's errors and warnings, page by page."""
    session = db.session()
    application, access = _writable(application_id)
    found = services.check(session, application)
    may_write = require_actor().may(WRITE_APPLICATION, access)
    known = completions.titles(application.form)
    return render_template(
        "funding/applying/check.html",
        application=application,
        groups=[
            (known[key], [_lack(application_id, one, linked=may_write) for one in lacks])
            for key, lacks in groupby(found.lacks, key=lambda one: one.section)
        ],
        hinders=len(found.hinders),
        warnings=any(one.level == "warning" for one in found.lacks),
        may_submit=require_actor().may(SUBMIT_APPLICATION, access),
        comparison=ruling_queries.comparison(
            session, application, content=application_queries.answers(session, application.id)
        ),
        otherwise=application_queries.asked_changes(session, application),
        override_address=_override_address(application_id, found.hinders),
    )


def _override_address(application_id: int, hinders: Sequence[refusals.Lack]) -> str:
    """Return the URL where the office overrides the two-party rule, if it blocks (F5)."""
    if not any(one.code == checks.PARTIES_CODE for one in hinders):
        return ""
    return routes.page_address("applications.override_parties", application_id=application_id)


def _lack(application_id: int, one: refusals.Lack, *, linked: bool = True) -> dict[str, str]:
    error = one.level == "error"
    return {
        "text": one.text if error else f"Anmärkning: {one.text}",
        "href": routes.part_address(application_id, one.section, one.field) if linked else "",
        "kind": "missing" if error else "warning",
    }


@routes.pages.get(f"{routes.ONE}/forhandsgranska")
@requires(READ_APPLICATION)
def preview(application_id: int) -> ViewResponse:
    """Show the application as it would be sent."""
    application, access = _writable(application_id)
    return render_template(
        "funding/applying/preview.html",
        application=application,
        d=services.draft_context(db.session(), application),
        may_submit=require_actor().may(SUBMIT_APPLICATION, access),
    )


@routes.pages.get(f"{routes.ONE}/forhandsgranska.docx")
@requires(READ_APPLICATION)
def preview_document(application_id: int) -> ViewResponse:
    """Download the application in Word as it would be submitted; nothing is stored."""
    application, _ = _writable(application_id)
    return routes.word(services.draft(db.session(), application))


@routes.view(f"{routes.ONE}/skicka-in", SUBMIT_APPLICATION, GET_POST)
def submit(application: Application, _: Access) -> ViewResponse:
    """Show the final confirmation; on POST, submit the application."""
    session = db.session()
    if application.state is not ApplicationState.DRAFT:
        return routes.see_page("applications.receipt", application.id)
    kind = PaperForm if application.on_paper else SubmitForm
    version = queries.draft_version(session, application.id)
    form = kind.asking(version, about_nothing=queries.changes_nothing(session, application))
    if form.is_stale():
        return routes.see_page("applications.submit", application.id)
    if form.validate_on_submit() and form.run_service(
        services.submit,
        actor=require_actor(),
        application_id=application.id,
        link=routes.application_page(application.id),
        **_on_paper(form),
    ):
        return routes.see_page("applications.receipt", application.id)
    found = services.check(session, application)
    return form.render(
        "funding/applying/submit.html",
        application=application,
        hinders=[_lack(application.id, one) for one in found.hinders],
        warnings=[_lack(application.id, one) for one in found.lacks if one.level == "warning"],
        comparison=ruling_queries.comparison(session, application),
        late=not application.on_paper and services.is_late(application, clock.today()),
        way=domain.way_ahead(services.promised(session, application, if_sent_now=True)),
    )


def _on_paper(form: SubmitForm) -> dict[str, Any]:
    if not isinstance(form, PaperForm):
        return {}
    file = form.scan.data
    return {
        "received_on": form.received_on.data,
        "late_reason": form.late_reason.data or "",
        "scan": services.Scan(file.filename, file.read()) if file and file.filename else None,
    }


@routes.view(f"{routes.ONE}/kvitto", READ_APPLICATION)
def receipt(application: Application, access: Access) -> ViewResponse:
    """Show the receipt: case number, checksum and any known dates."""
    session = db.session()
    sent = application_queries.submissions(session, application.id)
    if not sent or application.case is None:
        raise NotFound
    said = domain.receipt_sentences(
        application.case.number, services.promised(session, application)
    )
    return render_template(
        "funding/applying/receipt.html",
        application=application,
        submission=sent[0],
        text=" ".join(said),
        mine=require_actor().person_id in {*access.parts, *access.former},
    )


@routes.view(f"{routes.ONE}/inskickad/<int:number>", READ_APPLICATION)
def submission(application: Application, _: Access, number: int) -> ViewResponse:
    """Show one submission as it was frozen."""
    session = db.session()
    found = queries.submission(session, application.id, number)
    return render_template(
        "funding/applying/submission.html",
        application=application,
        submission=found,
        d=found.file_version.data or rebuilt_context(session, application, found),
        newest=application_queries.submissions(session, application.id)[0].number,
    )


@routes.view(f"{routes.ONE}/inskickad/<int:number>.docx", READ_APPLICATION)
def submission_document(found: Application, _: Access, number: int) -> ViewResponse:
    """Download the stored Word document of one submission."""
    return routes.stored(queries.submission(db.session(), found.id, number).file_version)


@routes.view(f"{routes.ONE}/aterta", SUBMIT_APPLICATION, GET_POST)
def withdraw(application: Application, _: Access) -> ViewResponse:
    """Ask for confirmation, then withdraw the application."""
    form = WithdrawForm()
    if form.run_on_submit(services.withdraw, application_id=application.id):
        return routes.see_page("applications.workspace", application.id, "Ansökan är återtagen.")
    late = services.too_late_to_withdraw(db.session(), application)
    page = "funding/applying/withdraw.html"
    return form.render(page, application=application, too_late=late and format_error(late))
