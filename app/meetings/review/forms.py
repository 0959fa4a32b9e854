"""Forms of the review: a comment on a §, and a reason to send the minutes back."""

from flask_wtf.file import FileField, FileRequired
from wtforms import HiddenField

from app.kernel.http.forms import Form, LongTextField


class CommentForm(Form):
    """What somebody wants to say about one § or the front page."""

    prevent_double_submit = True
    place = HiddenField()
    text = LongTextField("Din kommentar", "Skriv en kommentar.", plain="message", limit=5000)

    def bind_to_place(self, place: int, label: str) -> CommentForm:
        """Give the form ids and a label for one §, since a page has a form for each."""
        self.place.data = str(place)
        self.place.id, self.text.id = f"plats-{place}", f"kommentar-{place}"
        self.text.label.field_id = self.text.id
        self.text.label.text = f"Din kommentar om {label}" if place else "Din kommentar"
        return self

    @property
    def place_number(self) -> int | None:
        """Return the § number that the form came from, 0 for the front page."""
        text = self.place.data or ""
        return int(text) if text.isdecimal() and len(text) < 7 else None  # noqa: PLR2004


class RefusalForm(Form):
    """Send the minutes back to the secretary."""

    reason = LongTextField(
        "Vad behöver rättas?",
        "Skriv varför protokollet skickas tillbaka, så att det kan rättas.",
        plain="reason",
        limit=2000,
        description="Skälet sparas i historiken och skickas till kansliet.",
    )


class EditedMinutesForm(Form):
    """Minutes that somebody has edited in Word."""

    file = FileField(
        "Ändrat protokoll",
        [FileRequired("Välj den ändrade filen.")],
        description="Filen som hämtades med Hämta som Word, sparad som .docx.",
        render_kw={"accept": ".docx"},
    )
