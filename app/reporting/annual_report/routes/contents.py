"""A draft's cover, pictures, annexes and pages about initiatives."""

from flask import jsonify, request

from app.documents.files import services as files
from app.documents.kinds import RAPPORT
from app.kernel.database import db
from app.kernel.http import web
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.fields import peek
from app.kernel.http.web import GET_POST, ViewResponse
from app.reporting.annual_report import forms, queries, services
from app.reporting.annual_report.domain import initiatives, outline
from app.reporting.annual_report.domain.states import WRITE_DOCUMENT
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import contents as content_queries
from app.reporting.annual_report.routes import DOCUMENT_PATH, page_helpers, pages
from app.reporting.annual_report.routes.page_helpers import get_draft_for_editing, redirect_with_message
from app.reporting.annual_report.services import contents

_PICTURE_PATH = f"{DOCUMENT_PATH}/bilder/<int:picture_id>"


def _redirect_to_picture_owner(message: str, document: YearDocument, section_id: int | None) -> ViewResponse:
    """Redirect to the picture's section, or to the cover page if it has none."""
    if section_id is None:
        return redirect_with_message(message, document, "cover")
    return redirect_with_message(message, document, "section", section_id=section_id, _anchor="bilder")


def _handle_picture_upload(document: YearDocument, section_id: int | None) -> ViewResponse:
    section = queries.get_section(document, section_id) if section_id is not None else None
    form = forms.NewPictureForm()
    if upload := form.file.data:
        with db.reading_ahead():
            files.clean_picture(upload.filename, peek(upload), field="file")
    if form.run_on_submit(contents.add_picture, document_id=document.id, section_id=section_id):
        return _redirect_to_picture_owner("Bilden är tillagd.", document, section_id)
    return form.render(
        "reporting/annual_report/new_picture.html",
        document=document,
        written=section,
        pictures=[] if section else content_queries.list_pictures(document, None),
        lacks_field=not section and files.is_field_omitted(db.session(), RAPPORT, "omslag.beskrivning"),
    )


@pages.route(f"{DOCUMENT_PATH}/omslag", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def cover(year: int, name: str) -> ViewResponse:
    """Show and upload the cover picture of a draft."""
    return _handle_picture_upload(get_draft_for_editing(year, name), None)


@pages.route(f"{DOCUMENT_PATH}/avsnitt/<int:section_id>/bild", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def new_picture(year: int, name: str, section_id: int) -> ViewResponse:
    """Upload a picture to a section of a draft."""
    return _handle_picture_upload(get_draft_for_editing(year, name), section_id)


@pages.route(_PICTURE_PATH, methods=GET_POST)
@requires(WRITE_DOCUMENT)
def picture(year: int, name: str, picture_id: int) -> ViewResponse:
    """Edit a picture's texts, move it up, or remove it."""
    document = get_draft_for_editing(year, name)
    row = content_queries.get_picture(document, picture_id)
    section_id, action = row.section_id, request.form.get("do")
    if action == "remove":
        page_helpers.run_document_service(contents.remove_picture, document, picture_id=picture_id)
        return _redirect_to_picture_owner("Bilden är borttagen.", document, section_id)
    if action == "up":
        page_helpers.run_document_service(contents.move_picture_up, document, picture_id=picture_id)
        return _redirect_to_picture_owner("Bilden är flyttad.", document, section_id)
    form = forms.PictureForm(data={"alt_text": row.alt_text, "caption": row.caption})
    if form.run_on_submit(contents.update_picture_texts, document_id=document.id, picture_id=picture_id):
        return _redirect_to_picture_owner("Bildens texter är sparade.", document, section_id)
    return form.render("reporting/annual_report/picture.html", document=document, picture=row)


@pages.route(f"{DOCUMENT_PATH}/bilagor", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def annexes(year: int, name: str) -> ViewResponse:
    """Choose the annexes."""
    document = get_draft_for_editing(year, name)
    form = forms.AnnexForm(data={"annexes": document.annexes})
    form.annexes.choices = contents.list_annex_names(document)
    if form.run_on_submit(contents.choose_annexes, document_id=document.id, annexes=form.annexes.data or ()):
        return redirect_with_message("Bilagorna är valda.", document)
    return form.render("reporting/annual_report/annexes.html", document=document)


@pages.route(f"{DOCUMENT_PATH}/bilagor/ny", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def new_annex(year: int, name: str) -> ViewResponse:
    """Add a custom annex to a draft."""
    document, form = get_draft_for_editing(year, name), forms.NewAnnexForm()
    if form.validate_on_submit() and (
        annex := form.run_for_result(
            contents.add_annex, actor=require_actor(), document_id=document.id, **form.service_kwargs
        )
    ):
        return redirect_with_message("Bilagan är tillagd.", document, "section", section_id=annex.id)
    return form.render("reporting/annual_report/new_annex.html", document=document)


@pages.post(f"{DOCUMENT_PATH}/bilagor/ordning")
@requires(WRITE_DOCUMENT)
def order_annexes(year: int, name: str) -> ViewResponse:
    """Move one annex ("up:social"), or put all in the order that was dragged."""
    document = get_draft_for_editing(year, name)
    order = [key for key in request.form.get("order", "").split(",") if key]
    direction, _, key = request.form.get("do", "").partition(":")
    if not order and key in document.annexes:
        order = outline.move_in_order(document.annexes, key, -1 if direction == "up" else 1)
    page_helpers.run_document_service(contents.order_annexes, document, order=order)
    if web.wants_json():
        numbers = services.build_draft(db.session(), document).annex_numbers
        return jsonify(rows={key: {"number": numbers.get(key, "")} for key in order})
    return web.redirect_to("annual_report.document", year=year, name=name, _anchor="bilagor")


@pages.route(f"{DOCUMENT_PATH}/insatser/<int:initiative_id>", methods=GET_POST)
@requires(WRITE_DOCUMENT)
def initiative(year: int, name: str, initiative_id: int) -> ViewResponse:
    """Review and edit the initiative owner's texts that the document will print."""
    document = get_draft_for_editing(year, name)
    pages_by_id = {page.facts.id: page for page in services.build_draft(db.session(), document).pages}
    page = db.or_404(pages_by_id.get(initiative_id))
    form = forms.InitiativeForm(data=page.offered_texts, owner_id=document.id, owner_part=f"initiative:{initiative_id}")
    if form.run_on_submit(
        contents.review_initiative,
        document_id=document.id,
        initiative_id=initiative_id,
        checksum=request.args.get("underlag", ""),
    ):
        message = f"Texten om {page.facts.name} är granskad."
        unreviewed_ids = [key for key, other in pages_by_id.items() if other.needs_review and other is not page]
        if unreviewed_ids:
            return redirect_with_message(message, document, "initiative", initiative_id=unreviewed_ids[0])
        return redirect_with_message(message, document, _anchor="insatser")
    return form.render(
        "reporting/annual_report/initiative.html", document=document, page=page, names=initiatives.TEXT_HEADINGS
    )
