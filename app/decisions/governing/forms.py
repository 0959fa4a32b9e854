"""Forms for a governing document (styrdokument). A version is proposed to the board, or entered as already decided."""

from typing import Any

from flask_wtf.file import FileField, FileRequired
from wtforms import BooleanField, SelectField

from app.decisions.governing.domain import KIND_LABELS
from app.decisions.governing.services.document_edits import Upload
from app.documents.files.domain import ACCEPT
from app.kernel.http import forms

_FILE_OPTIONS = {"description": "Helst PDF, som är lättast att läsa i en telefon.", "render_kw": {"accept": ACCEPT}}


class FileForm(forms.Form):
    prevent_double_submit = True
    file = FileField("Fil", [FileRequired("Välj en fil.")], **_FILE_OPTIONS)

    @property
    def service_kwargs(self) -> dict[str, Any]:
        upload = None
        if posted := self.file.data:
            posted.seek(0)
            upload = Upload(posted.filename, posted.read())
        return super().service_kwargs | {"file": upload}


class ProposalForm(FileForm):
    applies_from = forms.DateField("Ska gälla från och med", "Ange när versionen ska börja gälla.", looks_ahead=True)
    meeting_id = SelectField("Sammanträde", coerce=forms.coerce_id, default=0)


class ReplacementForm(ProposalForm):
    """Changes a pending proposal. The file is optional, since the proposal has one."""

    file = FileField("Ny fil", **_FILE_OPTIONS)


class DecidedForm(FileForm):
    reference = forms.LongTextField("Beslutat av", "Skriv vem som beslutade.", plain="list", limit=2000)
    decided_on = forms.DateField("Beslutsdatum", "Ange beslutsdatum.")
    applies_from = forms.DateField("Gäller från och med", description="Lämna tomt om det är beslutsdatumet.")


class _DocumentFields(forms.Form):
    name = forms.TextField("Namn", "Skriv vad dokumentet heter.", limit=150)
    kind = forms.EnumRadioField("Typ", KIND_LABELS, "Välj typ av styrdokument.")
    is_public = BooleanField("Publicera på webben", description="Den version som gäller kan läsas utan inloggning.")


class NewDocumentForm(_DocumentFields, DecidedForm):
    """The first version's fields are optional, since the document may not have been adopted yet."""

    file = FileField("Fil", **_FILE_OPTIONS)
    reference = forms.LongTextField("Beslutat av", plain="list", limit=2000)
    decided_on = forms.DateField("Beslutsdatum")
    review_on = forms.DateField("Ses över senast", looks_ahead=True)


class EditDocumentForm(_DocumentFields, forms.InlineConflictForm):
    repealed_on = forms.DateField("Upphävt från och med", looks_ahead=True)
    repeal_reference = forms.TextField("Beslut om upphävande", description="Till exempel Styrelsen 2027-05-26, § 31.")


class ReleaseForm(forms.ConfirmForm):
    """Approves publishing a file in which screening has found sensitive data."""

    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    release_reason = forms.LongTextField(
        "Skäl för att ändå publicera", "Skriv vad prövningen ledde till.", plain="reason", limit=500
    )
