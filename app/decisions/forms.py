"""The forms of those who want new decisions by mail."""

from app.kernel.forms import EmailAddress, Form


class AskForm(Form):
    """Where the letters should go."""

    email = EmailAddress("Din e-postadress", "Skriv din e-postadress.")


class AnswerForm(Form):
    """A question that is answered by its button alone."""
