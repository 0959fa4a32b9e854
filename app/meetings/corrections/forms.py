"""Forms that write a rättelse, and sign it."""

from wtforms import HiddenField

from app.kernel.http.forms import Form, LongTextField, ReauthForm, TextField
from app.meetings.corrections.domain import LONGEST, WantedCorrection


class CorrectionForm(Form):
    """What is wrong in a §, what it should be, and why."""

    was = LongTextField(
        "Vad är fel i paragrafen?",
        "Skriv av det som är fel, så som det står i paragrafen.",
        limit=LONGEST,
        description="Skriv av det ordagrant ur paragrafen, bara det som är fel.",
    )
    should_be = LongTextField("Vad ska det stå?", "Skriv vad det ska stå i stället.", limit=LONGEST)
    reason = TextField(
        "Varför är det ett uppenbart fel?",
        "Skriv varför det är ett uppenbart skrivfel, räknefel eller liknande.",
        description="Till exempel: Juni har 30 dagar.",
    )


class SignCorrectionForm(ReauthForm):
    """Sign the very bytes that the page shows, showing again who one is."""

    was = HiddenField()
    should_be = HiddenField()
    reason = HiddenField()
    sha256 = HiddenField()


def wanted(form: CorrectionForm | SignCorrectionForm) -> WantedCorrection:
    """Return what was typed, or read."""
    return WantedCorrection.of(
        form.was.data or "", form.should_be.data or "", form.reason.data or ""
    )
