"""Register, download and replace the scan of minutes that were signed on paper."""

from datetime import date
from typing import TYPE_CHECKING

from flask import flash, request

from app.documents.files import queries as files
from app.documents.signed_papers.services import compare_upload
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.kernel.text.swedish import pluralize
from app.meetings.minutes.documents import list_retyped_passages
from app.meetings.signing import services
from app.meetings.signing.forms import PaperForm, ReplaceForm
from app.meetings.signing.routes import signing_page
from app.meetings.signing.routes.downloads import download_corrected
from app.meetings.signing.routes.signing_page import HANDLE_SIGNING, READ_SIGNING

if TYPE_CHECKING:
    from app.documents.signed_papers.services import CheckedScan
    from app.meetings.minutes.models import MinutesVersion


@signing_page.route_for_minutes_and_paragraph("/papper", methods=["POST"])
@requires(HANDLE_SIGNING)
def register_paper(day: date, number: int | None = None) -> ViewResponse:
    """Register what one or several have signed on paper."""
    version = signing_page.get_version_for_office(day, number)
    form = PaperForm(prefix="papper-").choose_from(version)
    if request.form.get("do") == "alla" or version.is_transcript:
        form.choose_everybody(version)
    check = None
    if form.validate_on_submit():
        check = _compare_scan(form, version)
        with form.catch_domain_errors(), db.transaction() as session:
            _require_check_before_final(form, version, number)
            attestations = services.register_paper(
                session, actor=require_actor(), version_id=version.id, check=check, **form.service_kwargs
            )
        if not form.summary_errors:
            if check and check.warning:
                flash(check.warning, "warning")
            if not version.waiting:
                message = "Protokollet är justerat" if number is None else "Paragrafen är justerad"
                return flash_and_redirect(f"{message}.", "after.index", day=day)
            message = pluralize(len(attestations), "Underskriften är registrerad.", "underskrifter är registrerade.")
            return signing_page.redirect_to_signing(message, day, number)
    return signing_page.render_signing_page(signing_page.get_readable_version(day, number), form, check)


def _compare_scan(form: PaperForm | ReplaceForm, version: MinutesVersion) -> CheckedScan | None:
    retyped = list_retyped_passages(version.data) if version.is_transcript else []
    return form.run_unlocked(compare_upload, form.file.data, request.form, locked=version.file_version, retyped=retyped)


def _require_check_before_final(form: PaperForm, version: MinutesVersion, number: int | None) -> None:
    """Refuse to register the last paper signatures until the user confirms checking them."""
    remaining_ids = {signer.person_id for signer in version.waiting} - set(form.person_ids.data or ())
    if not remaining_ids and not form.checked.data:
        document_name = "protokollet" if number is None else "beslutet"
        raise DomainError("signing.last_on_paper", field="checked", what=document_name)


@signing_page.route_for_minutes_and_paragraph("/underskrift/<int:person_id>")
@requires(READ_SIGNING)
def scan(day: date, person_id: int, number: int | None = None) -> ViewResponse:
    """Download a signature's evidence: the scanned page, or the file that a service returned."""
    version = signing_page.get_readable_version(day, number)
    signature = version.signature_of(person_id)
    if signature is not None and signature.scan_id:
        scan_files = services.list_scans(db.session(), version, person_id)
        scan_number = request.args.get("fil", len(scan_files), type=int)
        file = next((scan_file for scan_file in scan_files if scan_file.number == scan_number), scan_files[-1])
    elif signature is not None and signature.evidence_id:
        file = files.get_file_version(db.session(), signature.evidence_id)
    else:
        raise NotFound
    return download_corrected(file, version)


@signing_page.route_for_minutes_and_paragraph("/underskrift/<int:person_id>/byt", methods=GET_POST)
@requires(HANDLE_SIGNING)
def replace_scan(day: date, person_id: int, number: int | None = None) -> ViewResponse:
    """Upload a replacement for a scanned signature page; the earlier scan is kept."""
    version = signing_page.get_version_for_office(day, number)
    scan_files, form = services.list_scans(db.session(), version, person_id), ReplaceForm()
    check = _compare_scan(form, version) if form.validate_on_submit() else None
    if check and form.run_on_submit(services.replace_scan, version_id=version.id, person_id=person_id, check=check):
        if check.warning:
            flash(check.warning, "warning")
        return signing_page.redirect_to_signing("Filen är bytt. Den förra finns kvar.", day, number)
    return form.render(
        "meetings/signing/replace_scan.html",
        scans=scan_files,
        check=check,
        at=signing_page.build_url_values(day, number),
        person_id=person_id,
        name=next(signer.name for signer in version.signers if signer.person_id == person_id),
    )
