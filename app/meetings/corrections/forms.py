"""Forms that write a rättelse, and sign it."""

from dataclasses import replace

from wtforms import BooleanField, HiddenField

from app.kernel.http.forms import Form, LongTextField, ReauthForm, TextField
from app.meetings.corrections.domain import MAX_TEXT_LENGTH, CorrectionRequest
from app.meetings.minutes.forms.rulings import RulingFields


class CorrectionForm(Form):
    """What is wrong in a §, what it should be, and why."""

    ruling: RulingFields | None = None

    was = LongTextField(
        "Vad är fel i paragrafen?",
        plain="quotation",
        limit=MAX_TEXT_LENGTH,
        description="Skriv av det ordagrant ur paragrafen, bara det som är fel.",
    )
    should_be = LongTextField("Vad ska det stå?", plain="quotation", limit=MAX_TEXT_LENGTH)
    leaves_ruling = BooleanField("Rättelsen av texten ändrar inte belopp, villkor eller utgång")
    reason = TextField(
        "Varför är det ett uppenbart fel?",
        "Skriv varför det är ett uppenbart skrivfel, räknefel eller liknande.",
        description="Till exempel: Juni har 30 dagar.",
    )


class SignCorrectionForm(ReauthForm):
    """Signs the exact document that the page shows, after re-authentication."""

    ruling: RulingFields | None = None

    was = HiddenField()
    should_be = HiddenField()
    leaves_ruling = HiddenField()
    reason = HiddenField()
    sha256 = HiddenField()


class CountersignForm(ReauthForm):
    """Signs the proposed rättelse that the page shows."""

    sha256 = HiddenField()


def read_correction_request(form: CorrectionForm | SignCorrectionForm) -> CorrectionRequest:
    """Build the correction request from a submitted form.

    Raises:
        DomainError: on the field of a corrected ruling that is wrong.
    """
    correction = CorrectionRequest.of(form.was.data or "", form.should_be.data or "", form.reason.data or "")
    ruling = form.ruling.read(form) if form.ruling and form.ruling.is_answered else None
    if form.ruling and ruling and not ruling.has_same_effect(form.ruling.initial):
        form.ruling.check(form, ruling)
        return replace(correction, ruling=ruling)
    return replace(correction, leaves_ruling=bool(form.leaves_ruling.data))
