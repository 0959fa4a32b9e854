"""Forms of the documents of the year."""

from collections.abc import Iterable, Mapping
from typing import Any

from flask_wtf.file import FileField, FileRequired
from wtforms import BooleanField, HiddenField, RadioField, SelectField, SelectMultipleField
from wtforms.validators import InputRequired, Optional, ValidationError
from wtforms.widgets import CheckboxInput, ListWidget

from app.documents.files.domain import ACCEPT
from app.kernel.http import forms
from app.kernel.http.forms import (
    DateField,
    EmailField,
    Form,
    LongTextField,
    PrintedTextField,
    ReauthForm,
    TextField,
    coerce_id,
)
from app.reporting.annual_report.domain.initiatives import TEXT_HEADINGS
from app.reporting.annual_report.services import Upload
from app.reporting.annual_report.services.dispatch import DischargeAnswer, Recipient


def _checkbox_list_field(label: str, *validators: Any, **kwargs: Any) -> SelectMultipleField:
    boxes = ListWidget(prefix_label=False)
    return SelectMultipleField(label, validators, widget=boxes, option_widget=CheckboxInput(), **kwargs)


class _FileForm(Form):
    """A form with the field ``file``."""

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The form's values, with the file converted to an ``Upload``."""
        uploaded = self["file"].data
        return super().service_kwargs | {"file": Upload(uploaded.filename, uploaded.read()) if uploaded else None}


class SectionForm(forms.EditForm):
    """The heading and the prose of a section; it saves itself."""

    text_owner = "year_section"
    autosaved = True

    heading = TextField("Rubrik", "Skriv en rubrik.", limit=200)
    text = forms.RichTextField("Text")
    shown_figures = HiddenField()


class NewSectionForm(Form):
    """A new custom section and its position."""

    prevent_double_submit = True

    heading = TextField("Rubrik", "Skriv en rubrik.", limit=200)
    after_id = SelectField("Efter avsnittet", coerce=coerce_id)
    level = RadioField(
        "Nivå", choices={"1": "Eget kapitel", "2": "Del av kapitlet ovanför"}, coerce=coerce_id, default=1
    )


class NewAnnexForm(Form):
    prevent_double_submit = True

    heading = TextField("Rubrik", "Skriv en rubrik.", limit=200)


class _PictureTextFields(Form):
    alt_text = TextField(
        "Alternativtext",
        "Beskriv vad bilden visar.",
        limit=300,
        description="Vad bilden visar, för den som inte ser den. Läses upp av skärmläsare.",
    )
    caption = TextField("Bildtext", limit=300, description="Skrivs ut. Ange gärna fotografen.")


class PictureForm(_PictureTextFields, forms.InlineConflictForm):
    """The alternative text and caption of an existing picture."""


class NewPictureForm(_PictureTextFields, _FileForm):
    file = FileField(
        "Bild",
        [FileRequired("Välj en bild.")],
        description="JPEG eller PNG, högst 25 MB och 50 megapixlar. Bilden vänds rätt och "
        "förminskas, och uppgifter om plats och kamera tas bort.",
        render_kw={"accept": "image/jpeg,image/png"},
    )


class InitiativeForm(forms.InlineConflictForm):
    """What is printed of an owner's words; an emptied field is left out."""

    text_owner = "year_document"
    description = forms.RichTextField(TEXT_HEADINGS["description"])
    target_group = forms.RichTextField(TEXT_HEADINGS["target_group"])
    events = forms.RichTextField(TEXT_HEADINGS["events"])
    outcome = forms.RichTextField(TEXT_HEADINGS["outcome"])

    @property
    def service_kwargs(self) -> dict[str, Any]:
        return {"texts": {name: self[name].data or "" for name in TEXT_HEADINGS}}


class AnnexForm(forms.InlineConflictForm):
    """The annexes that follow the document."""

    annexes = _checkbox_list_field("Bilagor")


class ExplainForm(forms.InlineConflictForm):
    """The note on one failed check."""

    text_owner = "year_document"
    key = HiddenField()
    shown_figures = HiddenField()
    text = PrintedTextField(
        "Förklaring",
        plain="clause",
        limit=2000,
        description="Skrivs ut i dokumentet efter meningen ovan. Töm rutan för att ta bort den.",
    )


class FreezeForm(forms.ConfirmForm):
    """Freezing; a reason is asked for only when something looks like a personnummer."""

    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    release_reason = forms.ApprovalReasonField()
    confirms_texts = BooleanField(
        "Jag har läst texterna ovan, och de stämmer fortfarande",
        [InputRequired("Bekräfta att texterna stämmer, eller ändra dem först.")],
    )


class PlaceForm(Form):
    """The meeting that takes the document up."""

    meeting_id = RadioField("Sammanträde", [InputRequired("Välj ett sammanträde.")], coerce=coerce_id)


class SignForm(ReauthForm):
    """A signature under the bytes that the page showed."""

    sha256 = HiddenField()


class PaperForm(_FileForm, forms.ConfirmForm):
    """Signatures on paper."""

    person_ids = _checkbox_list_field(
        "Vilka har undertecknat?", InputRequired("Välj minst en ledamot."), coerce=coerce_id
    )
    day = DateField("Datum för den sista underskriften", "Ange den dag då sidan undertecknades.")
    file = FileField(
        "Skannad undertecknad sida",
        [FileRequired("Välj den skannade sidan.")],
        description="PDF eller bild. Originalet förvaras hos förbundet.",
    )


class ExcuseForm(Form):
    """A regular who does not sign."""

    person_id = RadioField("Ledamot", [InputRequired("Välj en ledamot.")], coerce=coerce_id)
    reason = TextField(
        "Skäl",
        "Skriv varför ledamoten inte undertecknar.",
        description="Skrivs ut vid namnet, till exempel ”har förhinder”. Skriv inget om hälsa.",
    )


class CorrectionForm(Form):
    """The reason for correcting an adopted document."""

    reason = TextField(
        "Skäl",
        "Skriv varför dokumentet rättas.",
        description="Styrelsen, revisorerna och de som har fått dokumentet får läsa skälet.",
    )


class SendForm(forms.ConfirmForm):
    """The recipients of the document; :func:`build_send_form` adds a row for each."""

    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    message = LongTextField("Eget meddelande", plain="message", limit=4000, description="Står sist i meddelandet.")
    release_reason = forms.ApprovalReasonField()
    offered: Mapping[str, Recipient]

    def recipients(self) -> list[Recipient]:
        """Return the ticked recipients, with the entered e-mail addresses."""
        return [
            Recipient(recipient.name, self[f"address_{key}"].data, recipient.member_id)
            for key, recipient in self.offered.items()
            if self[f"to_{key}"].data
        ]


def _require_address_when_ticked(form: SendForm, field: BooleanField) -> None:
    if field.data and not form[field.name.replace("to_", "address_")].data:
        raise ValidationError(f"Skriv en e-postadress till {field.label.text}, eller ta bort krysset.")


def build_send_form(offered: Mapping[str, Recipient], ticked_keys: Iterable[str], version: int) -> SendForm:
    """Build the form with a checkbox and an e-mail field for each offered recipient."""
    fields: dict[str, Any] = {"offered": offered}
    for key, recipient in offered.items():
        fields[f"to_{key}"] = BooleanField(recipient.name, [_require_address_when_ticked], default=key in ticked_keys)
        fields[f"address_{key}"] = EmailField(f"E-postadress till {recipient.name}", default=recipient.address)
    return SendForm.with_fields(fields, version=version)


class PublishForm(forms.ConfirmForm):
    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    release_reason = LongTextField(
        "Skäl för att ändå publicera",
        "Skriv vad prövningen ledde till.",
        plain="reason",
        limit=500,
        description="Skälet sparas i loggen.",
    )


class PublishAuditForm(Form):
    release_reason = forms.ApprovalReasonField()


class AuditForm(_FileForm):
    """One revisionsberättelse."""

    auditor = TextField(
        "Revisor",
        "Skriv vem som har undertecknat berättelsen.",
        limit=200,
        description="Den eller de som har undertecknat, gärna med vem som har utsett dem.",
    )
    day = DateField("Berättelsens datum", "Ange den dag då revisionsberättelsen undertecknades.")
    file = FileField(
        "Revisionsberättelse",
        [FileRequired("Välj filen med revisionsberättelsen.")],
        description="Helst en undertecknad PDF, högst 25 MB.",
        render_kw={"accept": ACCEPT},
    )


class DischargeForm(_FileForm, forms.InlineConflictForm):
    """One member's decision on ansvarsfrihet."""

    text_owner = "year_document"
    granted = RadioField(
        "Beslut",
        [InputRequired("Välj vad medlemmen beslutade.")],
        choices={"yes": "Ansvarsfrihet beviljas", "no": "Ansvarsfrihet beviljas inte"},
    )
    day = DateField("Beslutsdatum", "Ange den dag då medlemmen beslutade.")
    remark = LongTextField(
        "Anmärkning eller skäl", plain="reason", limit=2000, description="Behövs när ansvarsfrihet inte beviljas."
    )
    file = FileField(
        "Protokollsutdrag",
        [Optional()],
        description="Registreras i diariet som inkommen handling.",
        render_kw={"accept": ACCEPT},
    )

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The form's values, combined into one ``DischargeAnswer``."""
        entered = super().service_kwargs
        answer = DischargeAnswer(entered["day"], entered["granted"] == "yes", entered["remark"], entered["file"])
        return {"answer": answer, "version": self.expected_version}
