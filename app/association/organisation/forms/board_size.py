"""Forms for the number of ordinary seats, and for a substitute who steps in."""

from wtforms.validators import InputRequired

from app.kernel.http.forms import DateField, Form, WholeNumberField


class BoardSizeForm(Form):
    seats = WholeNumberField(
        "Ordinarie platser enligt förbundsordningen",
        [InputRequired("Skriv ett antal platser.")],
        description="Räkna med ordföranden och vakanta platser, men inte ersättarna.",
    )
    valid_from = DateField(
        "Gäller från",
        "Fyll i från vilken dag antalet gäller.",
        description="Har förbundsordningen ändrats anger du den dag då ändringen började gälla.",
    )


class SteppingInForm(Form):
    seat_id = WholeNumberField("Ledamotens uppdrag", [InputRequired()])
    substitute_seat_id = WholeNumberField("Ersättarens uppdrag", [InputRequired()])
