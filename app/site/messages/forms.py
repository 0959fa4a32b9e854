"""The form for a message and its recipients."""

from typing import Any, Self

from flask import request
from wtforms import BooleanField, Field

from app.kernel.core.errors import DomainError
from app.kernel.http import forms
from app.site.messages.domain import MAX_SUBJECT_LENGTH, Enclosures, Group, UnapprovedFindingsError
from app.site.messages.queries import CaseFile


class MessageForm(forms.Form):
    """A subject, a text, files, and a field of recipients for each group."""

    subject = forms.TextField("Ämne", "Skriv vad meddelandet gäller.", limit=MAX_SUBJECT_LENGTH)
    text = forms.LongTextField(
        "Meddelande",
        "Skriv meddelandet.",
        plain="message",
        limit=10_000,
        description="Klubba inleder med mottagarens namn och avslutar med ditt. Skriv inget som omfattas av sekretess.",
    )
    other_address = forms.EmailField("Annan e-postadress")
    file = forms.UploadsField("Bifoga filer")
    case_files = forms.MultiCheckboxField("Bifoga filer ur ärendet", coerce=int, validate_choice=False)
    without_uploads = BooleanField("Skicka utan de filer som jag valde nyss")
    release_reason = forms.ApprovalReasonField()

    unapproved: UnapprovedFindingsError | None = None

    @classmethod
    def of(cls, groups: list[Group], case_files: list[CaseFile], subject: str) -> Self:
        """Build the form. The service checks the addresses, since it must do so in its transaction anyway."""
        fields = {
            f"to_{index}": forms.MultiCheckboxField(
                group.label,
                choices={person.key: person.name or person.email for person in group.people},
                default=[person.key for person in group.people if group.is_ticked],
                validate_choice=False,
            )
            for index, group in enumerate(groups)
        }
        form = cls.with_fields(fields, subject=subject)
        form.case_files.choices = {
            str(row.file.id): f"{row.file.filename} (handling {row.serial})" for row in case_files
        }
        form.file.flags.optional = True
        return form

    @property
    def lost_filenames(self) -> list[str]:
        """A browser forgets the chosen files when a form comes back."""
        return self._list_filenames() or request.form.getlist("lost_file")

    def _list_filenames(self) -> list[str]:
        return [upload.filename for upload in self.file.data or () if upload.filename]

    def validate_file(self, _field: Field) -> None:
        if self.lost_filenames and not self._list_filenames() and not self.without_uploads.data:
            raise forms.ValidationError("Välj filerna igen, eller kryssa i att meddelandet ska skickas utan dem.")

    def add_domain_error(self, error: DomainError) -> None:
        super().add_domain_error(error)
        if isinstance(error, UnapprovedFindingsError):
            self.unapproved = error

    @property
    def service_kwargs(self) -> dict[str, Any]:
        # Read from the request: a group that has lost its last person has no field, and must not go unnoticed.
        posted = request.form.items(multi=True)
        addresses = [value for name, value in posted if name.startswith("to_")]
        addresses += filter(None, [self.other_address.data])
        enclosures = Enclosures(
            uploads=[(upload.filename, upload.read()) for upload in self.file.data or () if upload.filename],
            file_ids=self.case_files.data or (),
            reason=self.release_reason.data or "",
            shown_keys=request.form.getlist("finding"),
        )
        return {"addresses": addresses, "enclosures": enclosures, "subject": self.subject.data, "text": self.text.data}
