"""The form in which the office confirms or corrects one § of earlier minutes."""

from wtforms import BooleanField, StringField
from wtforms.validators import Optional

from app.kernel.http.forms import EditForm, PlainTextArea
from app.kernel.text.cleaning import clean_line


class ParagraphForm(EditForm):
    text_owner = "earlier_paragraph"
    inseparable = True  # never merge a confirmation with a wording that the user has not seen

    heading = StringField("Rubrik", [Optional()])
    case_number = StringField("Diarienummer", [Optional()])
    decision = PlainTextArea(
        "Beslutets lydelse",
        [Optional()],
        plain="clause",
        description="Skriv som det står i protokollet, med en att-sats eller mening på varje rad.",
    )
    confirmed = BooleanField("Visa som beslut")

    def list_decision_lines(self) -> list[str]:
        return list(filter(None, map(clean_line, (self.decision.data or "").splitlines())))
