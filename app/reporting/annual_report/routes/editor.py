"""Pages for writing a year document: its sections, settings and explanations of checks."""

from typing import Any

from flask import jsonify, request

from app.kernel.database import audit_log, db
from app.kernel.http import web
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import coerce_id
from app.kernel.http.web import GET_POST, ViewResponse
from app.reporting.annual_report import forms, queries, services
from app.reporting.annual_report.domain import outline, progress
from app.reporting.annual_report.domain.states import WRITE_DOCUMENT
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import contents
from app.reporting.annual_report.routes import DOCUMENT_PATH, page_helpers, pages
from app.reporting.annual_report.routes.page_helpers import get_draft_for_editing, redirect_with_message, section_state
from app.reporting.annual_report.services import drafts

_SECTION_PATH = f"{DOCUMENT_PATH}/avsnitt/<int:section_id>"


def _load_draft_section(document: YearDocument, section_id: int) -> tuple[outline.Draft, outline.DraftSection]:
    draft = services.build_draft(db.session(), document, annexes=False)
    return draft, next(candidate for candidate in draft.sections if candidate.id == section_id)


def _format_remarks(draft: outline.Draft, draft_section: outline.DraftSection) -> dict[str, str]:
    """Return a section's blocking remarks and warnings, which are refreshed on every save."""
    remarks = draft.check_text(draft_section)
    return {
        "wrong": " ".join(remark.text for remark in remarks if remark.stops),
        "typed": " ".join(remark.text for remark in remarks if not remark.stops),
    }


@pages.route(_SECTION_PATH, methods=GET_POST)
@requires(WRITE_DOCUMENT)
def section(year: int, name: str, section_id: int) -> ViewResponse:
    """Edit one section, with the available fields and a preview."""
    document = get_draft_for_editing(year, name)
    row = queries.get_section(document, section_id)
    form = forms.SectionForm(obj=row)
    go_to_next = request.form.get("do") == "next"
    if form.run_on_submit(drafts.save_section, document_id=document.id, section_id=section_id, read_through=go_to_next):
        if web.wants_json():
            return web.autosave_ok(
                form, version=row.version_id, told=_format_remarks(*_load_draft_section(document, section_id))
            )
        return _redirect_after_save(document, section_id, go_to_next=go_to_next)
    if form.summary_errors and web.wants_json():
        return web.autosave_failed(form)
    draft, draft_section = _load_draft_section(document, section_id)
    template = outline.get_section_template(document.kind, draft_section.key)
    form.text.flags.optional = not template.required
    form.shown_figures.data = draft.hash_shown_figures(draft_section.text_key)
    return form.render(
        "reporting/annual_report/section.html",
        document=document,
        written=draft_section,
        usual=template,
        outdated=draft.outdated_texts.get(draft_section.text_key),
        chapter=draft.chapter(draft_section),
        section_remarks=_format_remarks(draft, draft_section),
        disclosures=[
            (disclosure, disclosure.key in draft.explanations)
            for disclosure in draft.list_disclosures_in(draft_section)
        ],
        fields=list(draft.computed.fields.values()),
        others=[(other, *section_state(draft, other)) for other in draft.sections],
        pictures=contents.list_pictures(document, section_id),
        entries=audit_log.list_entries(db.session(), row),
    )


def _redirect_after_save(document: YearDocument, section_id: int, *, go_to_next: bool) -> ViewResponse:
    section_ids = [stored_section.id for stored_section in document.sections]
    message = f"Avsnittet ”{queries.get_section(document, section_id).heading}” är sparat."
    if not go_to_next:
        return redirect_with_message(message, document, "section", section_id=section_id, _anchor="utskrift")
    for following in document.sections[section_ids.index(section_id) + 1 :]:
        template = outline.get_section_template(document.kind, following.key)
        is_only_computed = template.exhibits and not (template.required or following.text)
        if not is_only_computed:
            return redirect_with_message(message, document, "section", section_id=following.id)
    return redirect_with_message(message, document)


@pages.route(f"{DOCUMENT_PATH}/avsnitt/nytt", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def new_section(year: int, name: str) -> ViewResponse:
    """Add a custom section to a draft."""
    document = get_draft_for_editing(year, name)
    form = forms.NewSectionForm(data={"after_id": document.body_sections[-1].id})
    form.after_id.choices = {str(body_section.id): body_section.heading for body_section in document.body_sections}
    if form.validate_on_submit() and (
        added := form.run_for_result(
            drafts.add_section, actor=require_actor(), document_id=document.id, **form.service_kwargs
        )
    ):
        return redirect_with_message("Avsnittet är tillagt.", document, "section", section_id=added.id)
    return form.render("reporting/annual_report/new_section.html", document=document)


@pages.route(f"{_SECTION_PATH}/ta-bort", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def remove_section(year: int, name: str, section_id: int) -> ViewResponse:
    """Ask for confirmation, then remove a custom section."""
    document = get_draft_for_editing(year, name)
    heading = queries.get_section(document, section_id).heading
    if request.method != "POST":
        consequence = "Texten går att läsa under Händelser efteråt."
        return page_helpers.render_confirmation(
            document, f"Ta bort avsnittet ”{heading}”?", consequence, "Ta bort avsnittet"
        )
    page_helpers.run_document_service(drafts.remove_section, document, section_id=section_id)
    return redirect_with_message(f"Avsnittet ”{heading}” är borttaget.", document)


@pages.route(f"{DOCUMENT_PATH}/ta-bort", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def discard(year: int, name: str) -> ViewResponse:
    """Ask for confirmation, then delete a draft that was started by mistake."""
    document = get_draft_for_editing(year, name)
    if request.method != "POST":
        consequence = "All text i utkastet försvinner. Bokföring, budget och rapporter påverkas inte."
        return page_helpers.render_confirmation(document, "Ta bort utkastet?", consequence, "Ta bort utkastet")
    page_helpers.run_document_service(drafts.discard_draft, document)
    return web.flash_and_redirect("Utkastet är borttaget.", "annual_report.index")


@pages.post(f"{DOCUMENT_PATH}/ordning")
@requires(WRITE_DOCUMENT)
def order(year: int, name: str) -> ViewResponse:
    """Move one section ("up:5", "down:5"), or put all in the order that was dragged."""
    document = get_draft_for_editing(year, name)
    new_order = [coerce_id(part) for part in request.form.get("order", "").split(",") if part]
    direction, _, id_text = request.form.get("do", "").partition(":")
    if not new_order:
        ids = [row.id for row in document.body_sections]
        moved_id = db.or_404(coerce_id(id_text) if coerce_id(id_text) in ids else None)
        new_order = outline.move_in_order(ids, moved_id, -1 if direction == "up" else 1)
    page_helpers.run_document_service(drafts.order_sections, document, order=new_order)
    if web.wants_json():
        numbers = services.build_draft(db.session(), document, annexes=False).numbers
        return jsonify(rows={section_id: {"number": numbers.get(section_id, "")} for section_id in new_order})
    anchor = f"avsnitt-{id_text}" if id_text else None
    return web.redirect_to("annual_report.document", year=year, name=name, _anchor=anchor)


@pages.post(f"{DOCUMENT_PATH}/period")
@requires(WRITE_DOCUMENT)
def period(year: int, name: str) -> ViewResponse:
    """Choose which part of the year a delårsrapport is about."""
    document, until = get_draft_for_editing(year, name), request.form.get("until", "")
    page_helpers.run_document_service(drafts.choose_period, document, until=until)
    return redirect_with_message("Perioden är ändrad. Kontrollera att texten stämmer med de nya siffrorna.", document)


@pages.post(f"{DOCUMENT_PATH}/enhet")
@requires(WRITE_DOCUMENT)
def unit(year: int, name: str) -> ViewResponse:
    """Choose between kronor and tkr in the tables."""
    document, in_thousands = get_draft_for_editing(year, name), request.form.get("unit") == "tkr"
    page_helpers.run_document_service(drafts.choose_unit, document, in_thousands=in_thousands)
    return redirect_with_message(f"Tabellerna visar nu belopp i {'tkr' if in_thousands else 'kronor'}.", document)


@pages.route(f"{DOCUMENT_PATH}/avvikelser", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def checks(year: int, name: str) -> ViewResponse:
    """List the disclosures and the failed checks, and save the answer to one."""
    document = get_draft_for_editing(year, name)
    draft = services.build_draft(db.session(), document, annexes=False)
    offered = _map_last_years_answers(document, draft)
    disclosure_keys = {disclosure.key for disclosure in draft.disclosures}

    def build_form(key: str, **kwargs: Any) -> forms.ExplainForm:
        stored = {"key": key, "text": document.explanations.get(key) or offered.get(key, "")}
        built = forms.ExplainForm(data=stored, owner_id=document.id, owner_part=f"check:{key}", **kwargs)
        if key in disclosure_keys:
            built.text.label.text, built.text.description = "Upplysning", "Skrivs ut i dokumentet, utan frågan."
            built.text.flags.optional = False
        return built

    form = build_form(request.form.get("key", ""))
    if form.run_on_submit(drafts.explain_check, document_id=document.id):
        message = "Förklaringen är sparad." if form.text.data else "Avvikelsen har ingen förklaring."
        if form.key.data in disclosure_keys:
            message = "Upplysningen är sparad." if form.text.data else "Upplysningen är inte lämnad."
        return redirect_with_message(message, document, "checks")

    def build_row(number: int, key: str, text_key: str) -> tuple[forms.ExplainForm, bool, outline.WrittenText | None]:
        row_form = form if form.key.data == key else build_form(key, formdata=None)
        row_form.key.id, row_form.text.id = f"key-{number}", f"text-{number}"
        row_form.text.label.field_id = row_form.text.id
        row_form.shown_figures.id, row_form.shown_figures.data = f"figures-{number}", draft.hash_shown_figures(text_key)
        return row_form, bool(document.explanations.get(key)), draft.outdated_texts.get(text_key)

    return form.render(
        "reporting/annual_report/checks.html",
        document=document,
        rows=[
            (check, *build_row(number, check.key, outline.make_explanation_text_key(check.key)))
            for number, check in enumerate(draft.checks)
        ],
        disclosures=[
            (disclosure, *build_row(number, disclosure.key, disclosure.key))
            for number, disclosure in enumerate(draft.disclosures, len(draft.checks))
        ],
        offered=offered,
        check_tag=progress.choose_check_tag,
        disclosure_tag=progress.choose_disclosure_tag,
    )


def _map_last_years_answers(document: YearDocument, draft: outline.Draft) -> dict[str, str]:
    """Return the earlier answers to offer. They count only once somebody has saved them."""
    keys = [
        disclosure.key
        for disclosure in draft.disclosures
        if disclosure.is_lasting and disclosure.key not in document.explanations
    ]
    previous = queries.find_previous_document(db.session(), document.kind, document.year) if keys else None
    return {key: previous.explanations[key] for key in keys if previous and key in previous.explanations}
