"""Forms of logins and of the register of people."""

from typing import Any

from wtforms import RadioField, SelectMultipleField, StringField
from wtforms.validators import InputRequired
from wtforms.widgets import EmailInput, HiddenInput, TelInput

from app.kernel.core.errors import DomainError, format_error
from app.kernel.http import forms


class ForgottenPasswordForm(forms.Form):
    """The login e-mail address, for requesting a new password."""

    email = forms.TextField("E-postadress", "Fyll i din e-postadress.", widget=EmailInput())


class LoginForm(ForgottenPasswordForm):
    """E-mail address and password."""

    password = forms.RequiredPasswordField("Lösenord", "Fyll i ditt lösenord.")


class SecondStepForm(forms.Form):
    """A code, a recovery code or a passkey's answer, after the right password."""

    code = forms.TextField("Kod från autentiseringsappen, eller en reservkod", limit=60)
    assertion = StringField(widget=HiddenInput())
    step = StringField(widget=HiddenInput(), default="2")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.code.flags.optional = False  # unless a passkey answers


class AppPasswordForm(forms.Form):
    """The password, before an authenticator app is added."""

    password = forms.RequiredPasswordField("Ditt lösenord", "Fyll i ditt lösenord.")


class AppCodeForm(forms.Form):
    """The first code that an authenticator app shows."""

    code = forms.TextField(
        "Kod från autentiseringsappen",
        "Skriv de sex siffror som autentiseringsappen visar.",
        limit=20,
        description="Sex siffror. De byts varje halv minut.",
    )


class PasskeyForm(AppPasswordForm):
    """A new passkey: what the person calls it, and what the browser made."""

    name = forms.TextField(
        "Namn på passnyckeln",
        "Ge passnyckeln ett namn, så att du känner igen den.",
        limit=60,
        description="Till exempel Telefonen eller Säkerhetsnyckeln på kontoret.",
    )
    credential = StringField(widget=HiddenInput())


class FactorForm(forms.ReauthForm):
    """The password and a second factor, before the ways to log in change. An e-ID will not do."""

    eid_choice = eid_reference = None  # type: ignore[assignment]  # how WTForms drops a field


class BindForm(FactorForm):
    provider_id = RadioField("Tjänst", [InputRequired("Välj en tjänst.")])


class InvitationForm(forms.Form):
    """A new password, written twice: what the person behind a one-time link chooses."""

    password = forms.RequiredPasswordField(
        "Nytt lösenord",
        "Välj ett lösenord.",
        description="Minst 12 tecken. Några ord efter varandra är lätta att minnas.",
    )
    again = forms.RequiredPasswordField("Samma lösenord en gång till", "Skriv lösenordet en gång till.")

    def validate_again(self, field: forms.RequiredPasswordField) -> None:
        """Refuse two passwords that differ."""
        if self.password.data and self.password.data != field.data:
            raise forms.ValidationError(format_error(DomainError("accounts.passwords_differ")))


class PasswordForm(InvitationForm):
    """A change of one's own password."""

    present = forms.RequiredPasswordField("Ditt nuvarande lösenord", "Fyll i ditt nuvarande lösenord.")


class InviteForm(forms.Form):
    """Where an invitation goes."""

    email = forms.EmailField(
        "E-postadress",
        "Fyll i en e-postadress. Personen loggar in med den.",
        description="Inbjudan skickas hit, och personen loggar in med adressen.",
    )


class PersonForm(forms.EditForm):
    """What the register keeps about a person."""

    given_name = forms.TextField("Förnamn", "Fyll i förnamnet.", limit=100)
    family_name = forms.TextField("Efternamn", "Fyll i efternamnet.", limit=100)
    title = forms.TextField("Titel", limit=100, description="Till exempel rektor eller kommunalråd.")
    organisation = forms.TextField("Arbetsplats", limit=200)
    email = forms.EmailField("E-postadress")
    telephone = forms.TextField("Telefon", limit=50, widget=TelInput())


class InviteAllForm(forms.Form):
    """The people without a login who are to be invited."""

    people = SelectMultipleField("Personer", [InputRequired("Kryssa för minst en person.")])
