"""Forms for the size of the board, and for filling a vacant seat on it with a substitute."""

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
    """Makes a substitute (ersättare) a regular member, in place of the one whose seat ``seat_id`` has ended early."""

    seat_id = WholeNumberField("Ledamotens uppdrag", [InputRequired()])
    substitute_seat_id = WholeNumberField("Ersättarens uppdrag", [InputRequired()])
