"""Pages for writing a year document: its sections, settings and explanations of checks."""

from flask import jsonify, render_template, request

from app.kernel.database import audit_log, db
from app.kernel.http import web
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import coerce_id
from app.kernel.http.web import GET_POST, ViewResponse
from app.reporting.annual_report import forms, queries, routes, services
from app.reporting.annual_report.domain import WRITE_DOCUMENT, outline
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import contents
from app.reporting.annual_report.routes import ONE, done, load_draft, pages, section_state
from app.reporting.annual_report.services import writing

_SECTION = f"{ONE}/avsnitt/<int:section_id>"


def _written(found: YearDocument, section_id: int) -> tuple[outline.Draft, outline.Written]:
    draft = services.draft_of(db.session(), found, annexes=False)
    return draft, next(one for one in draft.sections if one.id == section_id)


def _remarks(draft: outline.Draft, written: outline.Written) -> dict[str, str]:
    """Return a section's blocking remarks and warnings, which are refreshed on every save."""
    found = draft.in_text(written)
    return {
        "wrong": " ".join(one.text for one in found if one.stops),
        "typed": " ".join(one.text for one in found if not one.stops),
    }


@pages.route(_SECTION, methods=GET_POST)
@requires(WRITE_DOCUMENT)
def section(year: int, name: str, section_id: int) -> ViewResponse:
    """Edit one section, with the available fields and a preview."""
    found = load_draft(year, name)
    row = queries.section(found, section_id)
    form = forms.SectionForm(obj=row)
    go_on = request.form.get("do") == "next"
    if form.run_on_submit(
        writing.write, document_id=found.id, section_id=section_id, read_through=go_on
    ):
        if web.wants_json():
            return web.autosave_ok(
                form, version=row.version_id, told=_remarks(*_written(found, section_id))
            )
        return _saved(found, section_id, go_on=go_on)
    if form.summary_errors and web.wants_json():
        return web.autosave_failed(form)
    draft, written = _written(found, section_id)
    usual = outline.usual(found.kind, written.key)
    form.text.flags.optional = not usual.required
    return form.render(
        "reporting/annual_report/section.html",
        found=found,
        written=written,
        usual=usual,
        chapter=draft.chapter(written),
        told=_remarks(draft, written),
        fields=list(draft.computed.fields.values()),
        others=[(one, *section_state(draft, one)) for one in draft.sections],
        pictures=contents.list_pictures(found, section_id),
        entries=audit_log.list_entries(db.session(), row),
    )


def _saved(found: YearDocument, section_id: int, *, go_on: bool) -> ViewResponse:
    order = [one.id for one in found.sections]
    sentence = f"Avsnittet ”{queries.section(found, section_id).heading}” är sparat."
    if not go_on:
        return done(sentence, found, "section", section_id=section_id, _anchor="utskrift")
    if following := order[order.index(section_id) + 1 :]:
        return done(sentence, found, "section", section_id=following[0])
    return done(sentence, found)


@pages.route(f"{ONE}/avsnitt/nytt", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def new_section(year: int, name: str) -> ViewResponse:
    """Add a custom section to a draft."""
    found = load_draft(year, name)
    form = forms.NewSectionForm(data={"after_id": found.body_sections[-1].id})
    form.after_id.choices = {str(one.id): one.heading for one in found.body_sections}
    if form.validate_on_submit() and (
        made := form.run_for_result(
            writing.add_section, actor=require_actor(), document_id=found.id, **form.service_kwargs
        )
    ):
        return done("Avsnittet är tillagt.", found, "section", section_id=made.id)
    return form.render("reporting/annual_report/new_section.html", found=found)


@pages.route(f"{_SECTION}/ta-bort", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def remove_section(year: int, name: str, section_id: int) -> ViewResponse:
    """Ask for confirmation, then remove a custom section."""
    found = load_draft(year, name)
    heading = queries.section(found, section_id).heading
    if request.method != "POST":
        told = "Texten går att läsa under Händelser efteråt."
        return _asking(found, f"Ta bort avsnittet ”{heading}”?", told, "Ta bort avsnittet")
    routes.act(writing.remove_section, found, section_id=section_id)
    return done(f"Avsnittet ”{heading}” är borttaget.", found)


@pages.route(f"{ONE}/ta-bort", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def discard(year: int, name: str) -> ViewResponse:
    """Ask for confirmation, then delete a draft that was started by mistake."""
    found = load_draft(year, name)
    if request.method != "POST":
        told = "All text i utkastet försvinner. Bokföring, budget och rapporter påverkas inte."
        return _asking(found, "Ta bort utkastet?", told, "Ta bort utkastet")
    routes.act(writing.discard, found)
    return web.flash_and_redirect("Utkastet är borttaget.", "annual_report.index")


def _asking(found: YearDocument, question: str, consequence: str, label: str) -> ViewResponse:
    words = {"question": question, "consequence": consequence, "label": label}
    return render_template("reporting/annual_report/confirm.html", found=found, **words)


@pages.post(f"{ONE}/ordning")
@requires(WRITE_DOCUMENT)
def order(year: int, name: str) -> ViewResponse:
    """Move one section ("up:5", "down:5"), or put all in the order that was dragged."""
    found = load_draft(year, name)
    wanted = [coerce_id(part) for part in request.form.get("order", "").split(",") if part]
    act, _, number = request.form.get("do", "").partition(":")
    if not wanted:
        ids = [row.id for row in found.body_sections]
        moved_id = db.or_404(coerce_id(number) if coerce_id(number) in ids else None)
        wanted = outline.moved(ids, moved_id, -1 if act == "up" else 1)
    routes.act(writing.order_sections, found, order=wanted)
    if web.wants_json():
        numbers = services.draft_of(db.session(), found, annexes=False).numbers
        return jsonify(rows={one: {"number": numbers.get(one, "")} for one in wanted})
    anchor = f"avsnitt-{number}" if number else None
    return web.redirect_to("annual_report.document", year=year, name=name, _anchor=anchor)


@pages.post(f"{ONE}/period")
@requires(WRITE_DOCUMENT)
def period(year: int, name: str) -> ViewResponse:
    """Choose which part of the year a delårsrapport is about."""
    found, until = load_draft(year, name), request.form.get("until", "")
    routes.act(writing.choose_period, found, until=until)
    return done("Perioden är ändrad. Kontrollera att texten stämmer med de nya siffrorna.", found)


@pages.post(f"{ONE}/enhet")
@requires(WRITE_DOCUMENT)
def unit(year: int, name: str) -> ViewResponse:
    """Choose between kronor and tkr in the tables."""
    document, in_thousands = load_draft(year, name), request.form.get("unit") == "tkr"
    routes.act(writing.choose_unit, document, in_thousands=in_thousands)
    return done(f"Tabellerna visar nu belopp i {'tkr' if in_thousands else 'kronor'}.", document)


@pages.route(f"{ONE}/avvikelser", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def checks(year: int, name: str) -> ViewResponse:
    """List the failed checks with links to fix them, and save an explanation for one."""
    found = load_draft(year, name)
    form = forms.ExplainForm(data={"text": found.explanations.get(request.form.get("key", ""), "")})
    if form.run_on_submit(writing.explain, document_id=found.id):
        told = "Förklaringen är sparad." if form.text.data else "Avvikelsen har ingen förklaring."
        return done(told, found, "checks")
    rows = []
    for number, one in enumerate(services.draft_of(db.session(), found, annexes=False).checks):
        stored = {"key": one.key, "text": found.explanations.get(one.key, "")}
        own = form if form.key.data == one.key else forms.ExplainForm(formdata=None, data=stored)
        own.key.id, own.text.id = f"key-{number}", f"text-{number}"
        own.text.label.field_id = own.text.id
        rows.append((one, own, bool(stored["text"])))
    return form.render("reporting/annual_report/checks.html", found=found, rows=rows)
