"""Pages where the office gives the documents its logotype, letterhead and own templates."""

import hashlib
from typing import Any

from flask import Response, request, url_for

from app.association.organisation import queries
from app.association.organisation.domain.letterhead import build_letterhead
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.forms.association import PapersForm
from app.association.organisation.routes import pages
from app.documents.files import queries as files
from app.documents.files import services as file_services
from app.documents.files.domain import DOCX, LETTERHEAD, LOGOTYPE
from app.documents.files.services import branding
from app.documents.kinds import KALLELSE, KINDS, PROTOKOLL, DocumentKind
from app.documents.pdf import libreoffice, page_images
from app.kernel.core.errors import format_error
from app.kernel.database import db, memo
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download, flash_and_redirect

_PAGE = "/forbundet/brevpapper"
_ONE = f"{_PAGE}/<document>"
_WORDS = {LOGOTYPE: "Logotypen", LETTERHEAD: "Brevmallen"}
_FROM_NOW = "Dokument som redan har skapats ändras inte."


@pages.route(_PAGE, methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def papers() -> ViewResponse:
    """Preview the documents' look; upload or remove a logotype or letterhead."""
    session, form = db.session(), PapersForm()
    if form.validate_on_submit():
        slot_to_remove = request.form.get("remove", "")
        if slot_to_remove in _WORDS and form.run_service(
            file_services.remove_branding, actor=require_actor(), asset=slot_to_remove
        ):
            return flash_and_redirect(f"{_WORDS[slot_to_remove]} är borttagen. {_FROM_NOW}", "association.papers")
        uploads = form.read_uploads(LOGOTYPE, LETTERHEAD)
        with db.reading_ahead():
            for asset, upload in uploads.items():
                branding.clean_branding(asset, *upload)
        if uploads and form.run_service(file_services.upload_branding, actor=require_actor(), files=uploads):
            message = f"Sparat. Så här ser nya dokument ut. {_FROM_NOW}"
            return flash_and_redirect(message, "association.papers")
    stationery = files.get_current_stationery(session)
    branding_files = {slot: file for slot, row in stationery.items() if slot in _WORDS and (file := row.file_version)}
    facts = (letterhead.data or {}) if (letterhead := branding_files.get(LETTERHEAD)) else {}
    return form.render(
        "association/organisation/papers.html",
        branding_files=branding_files,
        facts=facts,
        lacks_font=bool(facts.get("font")) and not libreoffice.has_font(facts["font"]),
        samples=[(kind, _hash_example(kind)) for kind in (KALLELSE, PROTOKOLL) if libreoffice.find_executable()],
        kinds=[
            {
                "text": kind.title,
                "href": url_for("association.paper", document=kind.name),
                "state": "Egen mall" if file_services.read_custom_template(stationery, kind) else "",
                "kind": "done",
            }
            for kind in sorted(KINDS.values(), key=lambda kind: kind.title)
        ],
    )


@pages.route(_ONE, methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def paper(document: str) -> ViewResponse:
    """Preview one kind of document; upload a custom template or restore Klubba's."""
    kind, form = _get_kind_or_404(document), PapersForm()
    if form.validate_on_submit():
        if "remove" in request.form:
            if form.run_service(file_services.reset_template, actor=require_actor(), kind=kind):
                message = f"Klubbas mall används igen. {_FROM_NOW}"
                return flash_and_redirect(message, "association.paper", document=document)
        elif upload := form.read_uploads("template").get("template"):
            with db.reading_ahead() as reading:
                branding.clean_template(reading, kind, upload)
            if form.run_service(file_services.upload_template, actor=require_actor(), kind=kind, file=upload):
                message = f"Mallen är granskad och används från och med nu. {_FROM_NOW}"
                return flash_and_redirect(message, "association.paper", document=document)
    return form.render(
        "association/organisation/paper.html",
        kind=kind,
        custom_template=file_services.read_custom_template(files.get_current_stationery(db.session()), kind),
        version=_hash_example(kind),
        **_build_preview_context(kind),
    )


@pages.get(f"{_ONE}/mall.docx")
@requires(MANAGE_ASSOCIATION)
def paper_template(document: str) -> ViewResponse:
    """Download the active template, to be restyled in Word."""
    kind = _get_kind_or_404(document)
    content = file_services.read_active_template(files.get_current_stationery(db.session()), kind)
    return download(content, filename=f"mall-{kind.name}.docx", media_type=DOCX)


@pages.get(f"{_ONE}/exempel.docx")
@requires(MANAGE_ASSOCIATION)
def paper_example(document: str) -> ViewResponse:
    """Download an example of the document as a Word file."""
    return download(_render_example(_get_kind_or_404(document)), filename=f"exempel-{document}.docx", media_type=DOCX)


@pages.get(f"{_ONE}/sida/<int:sheet>.webp")
@requires(MANAGE_ASSOCIATION)
def paper_picture(document: str, sheet: int) -> ViewResponse:
    """Serve one page of the example document as an image."""
    try:
        picture = page_images.render_page(
            libreoffice.to_preview_pdf(_render_example(_get_kind_or_404(document))), sheet
        )
    except libreoffice.ConversionError:
        picture = None
    return Response(db.or_404(picture), mimetype="image/webp")


def _get_kind_or_404(name: str) -> DocumentKind:
    return db.or_404(KINDS.get(name))


def _render_example(kind: DocumentKind) -> bytes:
    session = db.session()
    letterhead = build_letterhead(queries.get_association(session))
    return memo.memoize(
        session, f"example {kind.name}", lambda: file_services.render_example(session, kind, letterhead)
    )


def _hash_example(kind: DocumentKind) -> str:
    """Hash the example document, so that its image URLs change when it does."""
    return hashlib.sha256(_render_example(kind)).hexdigest()[:12]


def _build_preview_context(kind: DocumentKind) -> dict[str, Any]:
    try:
        return {"sizes": page_images.get_page_sizes(libreoffice.to_preview_pdf(_render_example(kind))), "why_not": ""}
    except libreoffice.ConversionError as error:
        return {"sizes": (), "why_not": format_error(error)}
