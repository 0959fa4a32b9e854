"""The form for a file that is added to a §."""

from typing import Any

from flask_wtf.file import FileField, FileRequired

from app.association.register.domain.records import PROVISION_EXAMPLE
from app.documents.files.domain import ACCEPT, ALLOWED_TYPES_TEXT
from app.kernel.http import forms
from app.meetings.minutes.forms.deliberation import AtParagraphForm


class AddedFileForm(AtParagraphForm):
    """One file, with its title in the minutes."""

    file = FileField(
        "Fil",
        [FileRequired("Välj en fil.")],
        description=f"{ALLOWED_TYPES_TEXT}. Högst 25 MB.",
        render_kw={"accept": ACCEPT},
    )
    title = forms.TextField(
        "Titel", limit=200, description="Som det ska stå i protokollet. Lämnas den tom används filens namn."
    )
    secrecy = forms.TextField(
        "Sekretess",
        limit=200,
        description=f"Bestämmelsen, till exempel {PROVISION_EXAMPLE}, om filen kan omfattas av sekretess.",
    )

    @property
    def service_kwargs(self) -> dict[str, Any]:
        upload = self.file.data
        texts = {"title": self.title.data or "", "secrecy": self.secrecy.data or ""}
        return {"filename": upload.filename or "", "content": upload.read(), **texts}
