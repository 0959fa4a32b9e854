"""Fit a registration form to terms that nobody has applied for."""

from collections.abc import Mapping

from wtforms.validators import DataRequired

from app.funding.casework.forms.registration import RegistrationForm
from app.funding.casework.services.received_files import Received


def offer_meetings(form: RegistrationForm, meetings: Mapping[int, str], meeting_id: int) -> None:
    """Ask only for the terms and the meeting, since nobody has applied and nothing has arrived."""
    form.offer(Received(()), calls={}, groups={}, meetings=meetings)
    del form.received_on
    if not form.is_submitted() and meeting_id in meetings:
        form.meeting_id.data = meeting_id
    for field in form:
        field.label.text = field.label.text.replace("Sökt belopp", "Belopp").replace("Sökande", "Insatsägare")


def require_reason(form: RegistrationForm) -> None:
    """Ask why a grant should be changed, or what a new one is. That is all that the board gets to read."""
    field = form["reason" if form.extends_id else "in_short"]
    field.validators = [DataRequired("Skriv en mening. Den blir ärendets bakgrund."), *field.validators]
    field.flags.required, field.flags.optional = True, False


def offer_clauses(form: RegistrationForm, clauses: Mapping[int, str], name: str, chosen: list[int] | None) -> None:
    """Offer a signed §'s att-satser by position. Tick the ``chosen`` ones, or else those with the name."""
    form.clause_positions.choices = [(position, f"att {clause}") for position, clause in clauses.items()]
    if not form.is_submitted():
        named = [position for position, clause in clauses.items() if len(clauses) == 1 or (name and name in clause)]
        form.clause_positions.data = chosen or named
