"""The form for a message and its recipients."""

from typing import Any, Self

from flask import request

from app.kernel.http import forms
from app.site.messages.domain import Group


class MessageForm(forms.Form):
    """A subject, a text, and a field of recipients for each group."""

    subject = forms.TextField("Ämne", "Skriv vad meddelandet gäller.", limit=150)
    text = forms.LongTextField(
        "Meddelande",
        "Skriv meddelandet.",
        plain="message",
        limit=10_000,
        description="Klubba inleder med mottagarens namn och avslutar med ditt. Skriv inget som omfattas av sekretess.",
    )

    @classmethod
    def of(cls, groups: list[Group]) -> Self:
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
        return cls.with_fields(fields)

    @property
    def service_kwargs(self) -> dict[str, Any]:
        # Read from the request: a group that has lost its last person has no field, and must not go unnoticed.
        posted = request.form.items(multi=True)
        addresses = [value for name, value in posted if name.startswith("to_")]
        return {"addresses": addresses, "subject": self.subject.data, "text": self.text.data}
