"""A final document: sent, audited, answered by the members, read by everybody."""

from flask import render_template, request

from app.annual_report import forms, queries, services
from app.annual_report.domain import DocumentState, Kind
from app.annual_report.models import YearDocument
from app.annual_report.policies import HAND_IN_AUDIT, READ_DOCUMENT, WRITE_DOCUMENT
from app.annual_report.routes import loading
from app.annual_report.routes.loading import BOTH, ONE, done, load, only_in, pages
from app.annual_report.services import Recipient
from app.budget import queries as budget
from app.kernel import db, web
from app.kernel.authz import PUBLIC, acting, requires
from app.kernel.errors import NotFound
from app.kernel.web import Answer
from app.kernel.words import counted

_AUDITED = (DocumentState.AUDITED, DocumentState.CLOSED)


def _send_form(found: YearDocument) -> forms.SendForm:
    """Offer members and auditors; those who have not got these very papers are ticked."""
    session = db.session()
    addresses = budget.addresses(session) | queries.last_addresses(session)
    members = {
        f"m{one.member_id}": Recipient(one.name, addresses.get(one.member_id, ""), one.member_id)
        for one in queries.discharges(session, found.year)
    }
    auditors = {
        f"r{one.person_id}": Recipient(f"{one.name}, revisor", one.email)
        for one in queries.auditors(session)
    }
    have = {one.name for one in found.sendings if one.audit_id == found.audit_id}
    usual = members if found.audit_id or found.kind is Kind.PLAN else members | auditors
    ticked = [key for key, one in usual.items() if one.name not in have]
    return forms.send_form(members | auditors, ticked)


@pages.route(f"{ONE}/skicka", methods=BOTH)
@requires(WRITE_DOCUMENT)
def send(year: int, name: str) -> Answer:
    """Mail the document to members and auditors."""
    found = load(year, name, WRITE_DOCUMENT)
    if found.final_id is None:
        return web.see_other("annual_report.document", year=year, name=name)
    form = _send_form(found)
    if form.validate_on_submit():
        letters = form.makes(
            services.send,
            actor=acting(),
            document_id=found.id,
            recipients=form.recipients(),
            message=form.message.data or "",
        )
        if letters:
            return done(f"{counted(letters, 'Ett brev', 'brev')} skickas nu.", found)
        if letters == 0:
            return done("Mottagarna har redan fått samma handlingar i dag.", found)
    file = queries.best_file(db.session(), found)
    changed = services.changed_since(db.session(), found)
    return form.rendered("annual_report/send.html", found=found, file=file, changed=changed)


@pages.route(f"{ONE}/revisionsberattelse", methods=BOTH)
@requires(HAND_IN_AUDIT)
def audit(year: int, name: str) -> Answer:
    """Hand in the revisionsberättelse."""
    found = only_in(load(year, name, HAND_IN_AUDIT), DocumentState.SIGNED, *_AUDITED)
    form = forms.AuditForm()
    if form.validate_on_submit() and form.does(
        services.take_audit,
        actor=acting(),
        document_id=found.id,
        day=form.day.data,
        file=forms.upload(form.file),
    ):
        return done("Revisionsberättelsen är lämnad och registrerad.", found)
    return form.rendered("annual_report/audit.html", found=found)


@pages.get(f"{ONE}/ansvarsfrihet")
@requires(READ_DOCUMENT)
def discharges(year: int, name: str) -> Answer:
    """Show each member's decision on ansvarsfrihet."""
    found = only_in(load(year, name, READ_DOCUMENT), *_AUDITED)
    return render_template(
        "annual_report/discharges.html",
        found=found,
        answers=queries.members_answers(db.session(), found),
        may_write=acting().may(WRITE_DOCUMENT),
    )


@pages.route(f"{ONE}/ansvarsfrihet/<int:member_id>", methods=BOTH)
@requires(WRITE_DOCUMENT)
def discharge(year: int, name: str, member_id: int) -> Answer:
    """Note, correct or take back one member's decision."""
    found = only_in(load(year, name, WRITE_DOCUMENT), *_AUDITED)
    rows = queries.discharges(db.session(), year)
    row = db.required(next((one for one in rows if one.member_id == member_id), None))
    granted = {True: "yes", False: "no", None: None}[row.granted]
    form = forms.DischargeForm(
        data={"granted": granted, "day": row.decided_on, "remark": row.remark}
    )
    at = {"document_id": found.id, "member_id": member_id}
    if request.form.get("do") == "remove":
        with db.transaction() as session:
            services.remove_discharge(session, actor=acting(), **at)
        return done(f"Beslutet från {row.name} är borttaget.", found, "discharges")
    if form.validate_on_submit() and form.does(
        services.note_discharge, actor=acting(), answer=form.answer(), **at
    ):
        return done(f"Beslutet från {row.name} är infört.", found, "discharges")
    return form.rendered("annual_report/discharge.html", found=found, row=row)


@pages.post(f"{ONE}/publicera")
@requires(WRITE_DOCUMENT)
def publish(year: int, name: str) -> Answer:
    """Put the document on the web, or take it off."""
    found, shown = load(year, name, WRITE_DOCUMENT), request.form.get("public") == "yes"
    with db.transaction() as session:
        services.publish(session, actor=acting(), document_id=found.id, public=shown)
    return done("Dokumentet är publicerat." if shown else "Dokumentet visas inte längre.", found)


@pages.get("/arsredovisningar")
@requires(PUBLIC)
def public() -> Answer:
    """List what the association has published."""
    return render_template("annual_report/public.html", published=queries.published(db.session()))


@pages.get(f"/arsredovisningar/{loading.YEAR}/{loading.NAME}")
@requires(PUBLIC)
def public_file(year: int, name: str) -> Answer:
    """Give a published document, as the sealed PDF once there is one."""
    found = queries.find(db.session(), loading.kind_of(name), year)
    if found is None or found.published_on is None:
        raise NotFound
    return web.download_stored(queries.best_file(db.session(), found))
