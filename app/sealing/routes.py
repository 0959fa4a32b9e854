"""Pages: how far a PDF has come and the PDF itself; the public check of a seal."""

from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from datetime import date, timedelta

from flask import Blueprint, render_template, url_for
from flask_wtf.file import FileField, FileRequired
from sqlalchemy.orm import Session

from app.documents import domain
from app.kernel import clock, db, machine
from app.kernel.actor import Actor
from app.kernel.authz import PUBLIC, acting, authorize, requires
from app.kernel.errors import DomainError, NotFound
from app.kernel.forms import Form
from app.kernel.hooks import Task
from app.kernel.settings import settings
from app.kernel.web import BOTH, Answer, download_large, see_other, too_large_words
from app.kernel.words import counted
from app.sealing import queries, services
from app.sealing.domain import FOLLOW_PDF, MAKE_PDF_AGAIN, SealCheck
from app.sealing.models import PdfExport


class CheckForm(Form):
    """A PDF whose seal somebody wants checked."""

    file = FileField(
        "PDF-filen",
        [FileRequired("Välj den PDF som du vill kontrollera.")],
        description="Högst 25 MB. Filen sparas inte.",
        render_kw={"accept": ".pdf,application/pdf"},
    )


pages = Blueprint("sealing", __name__)
_PDF = "/pdf/<int:export_id>"
_WARNED_BEFORE = timedelta(days=60)


def _export(export_id: int) -> PdfExport:
    """Return a PDF to the office and to those who may read it; to others it is not there."""
    session = db.session()
    found = queries.export(session, export_id)
    authorize(FOLLOW_PDF, found)
    if not acting().may(MAKE_PDF_AGAIN, found) and not services.may_read(session, acting(), found):
        raise NotFound
    return found


@pages.get(_PDF)
@requires(FOLLOW_PDF)
def pdf(export_id: int) -> Answer:
    """Show how far the PDF has come, and where it is when it is done."""
    found = _export(export_id)
    return render_template(
        "sealing/pdf.html",
        export=found,
        under_way=found.state in machine.UNDER_WAY,
        office=acting().may(MAKE_PDF_AGAIN, found),
        readable=services.may_read(db.session(), acting(), found),
        size=domain.size_words(found.file_version.size) if found.file_version else "",
    )


@pages.post(_PDF)
@requires(MAKE_PDF_AGAIN)
def again(export_id: int) -> Answer:
    """Put a PDF that was given up back in the queue; one that is not is followed instead."""
    found = _export(export_id)
    authorize(MAKE_PDF_AGAIN, found)
    with suppress(DomainError), db.transaction() as session:  # somebody else may have been first
        services.ask_again(session, actor=acting(), export=found)
    return see_other("sealing.pdf", export_id=export_id)


@pages.get(f"{_PDF}/fil.pdf")
@requires(FOLLOW_PDF)
def pdf_file(export_id: int) -> Answer:
    """Give the PDF to those who may read its document, the very bytes that were sealed."""
    session = db.session()
    found = queries.export(session, export_id)
    authorize(FOLLOW_PDF, found)
    if found.file_version is None or not services.may_read(session, acting(), found):
        raise NotFound
    return download_large(found.file_version)


@pages.route("/kontrollera", methods=BOTH)
@requires(PUBLIC)
@too_large_words(
    "Filen är för stor för att kontrolleras här. Dela eller ändra den inte, för då går sigillet "
    "sönder. Hör av dig till förbundet, så kontrollerar kansliet den."
)
def check() -> Answer:
    """Tell anybody whether a PDF has the association's seal and is unchanged; nothing is kept."""
    form = CheckForm()
    found = _checked(form.file.data.read()) if form.validate_on_submit() else None
    name = form.file.data.filename if found else ""
    return form.rendered("sealing/check.html", check=found, name=name)


def _checked(content: bytes) -> SealCheck:
    try:
        return services.check_seal(content)
    except DomainError:  # the office has it among its tasks
        fault = "Dokument kan inte kontrolleras just nu. Hör av dig till förbundet."
        return SealCheck(valid=False, fault=fault)


def sealing_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """Return what the office has to see to: PDFs that were given up, a certificate that ends."""
    if not actor.may(MAKE_PDF_AGAIN):
        return []
    troubled = queries.troubled(session)
    waiting = [one for one in troubled if one.state is machine.JobState.QUEUED]
    given_up = [
        Task(
            text=f"Gör om PDF:en av {export.source.document.title}, som misslyckades",
            href=url_for("sealing.pdf", export_id=export.id),
        )
        for export in troubled
        if export.state is machine.JobState.FAILED
    ]
    return [*_waiting(waiting), *given_up, *_renewal(today)]


def _waiting(waiting: list[PdfExport]) -> Iterator[Task]:
    """Tell once for each thing that stands in the way, however many PDFs wait for it."""
    for trouble, number in Counter(one.trouble or "" for one in waiting).items():
        first = next(one.id for one in waiting if one.trouble == trouble)
        text = counted(number, "En PDF väntar på servern", "PDF:er väntar på servern")
        yield Task(text=text, href=url_for("sealing.pdf", export_id=first), rule=trouble)


def _renewal(today: date) -> list[Task]:
    if settings().seal.key_file is None:
        return []
    ends = services.expires_on()
    if ends is None:
        text = "Be den som sköter servern rätta nyckeln till förbundets sigill"
        return [Task(text=text, href=url_for("sealing.check"))]
    day = clock.day_of(ends)
    if day > today + _WARNED_BEFORE:
        return []
    text = "Skaffa ett nytt certifikat till förbundets sigill"
    return [Task(text, url_for("sealing.check"), day, "den dag då certifikatet slutar gälla")]
