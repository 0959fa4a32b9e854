"""The application as the agreement's annex: how it is cited, and which files are e-mailed with it."""

from sqlalchemy.orm import Session

from app.documents.files.models import FileVersion
from app.documents.screening import queries as screening
from app.funding.applications import queries
from app.funding.applications.domain.call_form import FormPreset
from app.funding.applications.models import Application
from app.kernel.core import clock
from app.kernel.mail.pdfs import MAX_ATTACHED_BYTES
from app.kernel.text.swedish import format_day


def _is_applicants_document(application: Application) -> bool:
    """Return whether the application is the applicant's own document, whoever uploaded it."""
    # An application with a ``topic`` is a change to a grant, made on Klubba's own short form.
    return application.is_received_file or (application.form.start is FormPreset.FILE and not application.topic)


def cite_application(session: Session, application: Application) -> str:
    """Name and date an application; empty for an imported grant, which has none."""
    submission = queries.find_last_submission(session, application.id)
    if submission is None:
        return ""
    dating = f"version {submission.number} från den {format_day(clock.local_date(submission.submitted_at))}"
    # If the office entered it (``on_paper``) or it is the applicant's document, cite the day it arrived instead.
    if application.submitted_at and (application.on_paper or _is_applicants_document(application)):
        dating = f"inkommen den {format_day(clock.local_date(application.submitted_at))}"
        # A correction only fixes the office's typing. Any other later version is a completion by the applicant.
        if submission.number > 1 and not all(later.is_correction for later in application.submissions[1:]):
            dating += " och därefter kompletterad"
    return f"ansökan {application.name} (dnr {application.case_number}, {dating})"


def list_annex_files(session: Session, application: Application) -> list[FileVersion]:
    """List the files of the last submission; none if too large to e-mail, or with unapproved sensitive content."""
    submissions = queries.list_submissions(session, application.id)
    if not submissions:
        return []
    latest = submissions[0]
    if not _is_applicants_document(application):
        return [latest.file_version]  # the document that Klubba made from the answers
    files = [attachment.file_version for attachment in queries.list_submitted_attachments(session, latest)]
    if sum(file.size for file in files) > MAX_ATTACHED_BYTES:
        return []
    findings = screening.list_file_findings(session, {file.sha256: file.filename for file in files}, scan_all=True)
    return [] if screening.list_unapproved_findings(session, findings) else files
