"""Forms for *Någon slutar*, where the office enters a person's last day and hands over her seats and duties."""

from collections.abc import Sequence
from typing import Any, Self

from wtforms import BooleanField, RadioField, SelectField
from wtforms.validators import InputRequired, Optional

from app.association.accounts.queries import PersonRow
from app.association.organisation.domain.bodies import format_mid_sentence
from app.association.organisation.domain.departures import LaterSeats, Outcome
from app.association.organisation.queries.seats import SeatRow
from app.association.organisation.services.departures import Answer, Choices, Plan
from app.association.organisation.services.duties import Duty
from app.kernel.database import edit_conflicts
from app.kernel.http.forms import ConfirmForm, DateField, Form
from app.kernel.text.swedish import join_words

_OUTCOME_WORDS = {Outcome.WAIT: "Ingen ännu", Outcome.DROP: "Ingen ska ta över", Outcome.KEEP: "{name} fortsätter"}


class LastDayForm(Form):
    last_day = DateField("Sista dag", "Fyll i sista dagen.", description="Dagen kan redan ha passerat.")


def create_stepping_in_field(substitute: SeatRow, *, is_ticked: bool) -> BooleanField:
    return BooleanField(f"Låt ersättaren {substitute.name} träda in som ledamot", default=is_ticked)


def describe_seat(seat: SeatRow) -> str:
    return f"{seat.role_word} i {format_mid_sentence(seat.body_name)}" if seat.body_name else seat.role_word


def describe_coming_seats(seats: Sequence[SeatRow]) -> str:
    return join_words(f"{seat.role_word} från {seat.valid_from}" for seat in seats)


def create_later_seats_field(seats: Sequence[SeatRow]) -> SelectField:
    return SelectField(
        "Senare uppdrag",
        [Optional()],
        choices={LaterSeats.KEEP.value: "Behåll", LaterSeats.REMOVE.value: "Ta bort"},
        default=LaterSeats.KEEP.value,
        description=f"Personen är också registrerad som {describe_coming_seats(seats)}.",
    )


def read_later_seats(form: Form) -> LaterSeats:
    """Return the choice about later seats. They are kept if the field is missing."""
    answer = form["later_seats"].data if "later_seats" in form else None
    return LaterSeats(answer) if answer in set(LaterSeats) else LaterSeats.KEEP


class HandoverForm(ConfirmForm):
    """A form whose fields are built from a ``Plan``.

    It has the checkboxes "seat-<id>" and "substitute-<id>", a choice of successor named by each duty's key, and
    ``closes_account``.
    """

    plan: Plan

    @classmethod
    def of(
        cls,
        plan: Plan,
        person: PersonRow,
        people: Sequence[PersonRow],
        answered: dict[str, Answer],
        *,
        closes: str | None,
        ends_all: bool,
    ) -> Self:
        """Build the form. ``answered`` and ``closes`` are the answers already saved for this last day.

        ``people`` are the possible successors. With ``ends_all``, every checkbox is ticked by default. Otherwise a
        person who has a later seat, or one that ``runs_on`` past her last day, is proposed to keep her duties.
        """
        keeps_a_seat = not ends_all and bool(plan.later_seats or any(row.runs_on for row in plan.seats))
        fields: dict[str, Any] = {"plan": plan}
        for row in plan.seats:
            if row.runs_on:
                label = f"Avsluta uppdraget som {describe_seat(row.seat)}"
                fields[f"seat-{row.seat.id}"] = BooleanField(label, default=ends_all)
            if row.substitute:
                fields[f"substitute-{row.seat.id}"] = create_stepping_in_field(row.substitute, is_ticked=ends_all)
        for seat in plan.later_seats:
            if seat.id not in plan.used_seat_ids:  # a seat that has been used cannot be removed
                label = f"Ta bort uppdraget som {describe_seat(seat)} från {seat.valid_from}"
                fields[f"seat-{seat.id}"] = BooleanField(label, default=ends_all)
        for duty, _ in plan.open_duties:
            if duty.slot:  # only such a duty can be handed over; the page shows advice for the others
                default = Answer(Outcome.KEEP) if keeps_a_seat and Outcome.KEEP in duty.outcomes else None
                fields[duty.key] = _create_successor_field(duty, plan, person, people, answered.get(duty.key, default))
        if person.user_id and person.closed_at is None:
            fields["closes_account"] = RadioField(
                "Ska kontot stängas efter sista dagen?",
                [InputRequired("Välj om kontot ska stängas.")],
                choices={"yes": "Ja, stäng kontot", "no": "Nej, låt det vara öppet"},
                default=closes,
            )
        # The version makes a submission fail if the seats or duties have changed since the page was shown.
        shown = (plan.seats, plan.later_seats, [(duty.key, links) for duty, links in plan.open_duties])
        return cls.with_fields(fields, version=edit_conflicts.content_version(shown))

    def _is_ticked(self, name: str) -> bool:
        return name in self and bool(self[name].data)

    def to_choices(self) -> Choices:
        seats = self.plan.seats
        seat_ids = [*(row.seat.id for row in seats), *(seat.id for seat in self.plan.later_seats)]
        return Choices(
            ending_seat_ids={seat_id for seat_id in seat_ids if self._is_ticked(f"seat-{seat_id}")},
            substitute_seat_ids={
                row.seat.id: row.substitute.id
                for row in seats
                if row.substitute and self._is_ticked(f"substitute-{row.seat.id}")
            },
            answers={duty.key: _parse_answer(self[duty.key].data) for duty, _ in self.plan.open_duties if duty.slot},
            closes_account="closes_account" in self and self["closes_account"].data == "yes",
        )


def _create_successor_field(
    duty: Duty, plan: Plan, person: PersonRow, people: Sequence[PersonRow], answer: Answer | None
) -> SelectField:
    """Offer the duty's outcomes and the people. Preselect the saved answer, or else the plan's proposed successor."""
    choices = {outcome.value: _OUTCOME_WORDS[outcome].format(name=person.name) for outcome in duty.outcomes}
    choices |= {str(other.id): other.label for other in people if other.user_id or not duty.needs_login}
    proposed = str(plan.successor_id)
    if answer and answer.outcome is not Outcome.WAIT:
        proposed = str(answer.successor_id or answer.outcome.value)
    default = proposed if proposed in choices else duty.outcomes[0].value
    return SelectField(f"{duty.heading}: vem tar över?", choices=choices, default=default)


def _parse_answer(value: str) -> Answer:
    """Parse a posted choice, which is either a successor's id or an ``Outcome``."""
    return Answer(Outcome.HAND_OVER, int(value)) if value.isdigit() else Answer(Outcome(value))
