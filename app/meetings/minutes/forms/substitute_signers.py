"""The form for choosing a stand-in, who signs the minutes when the chair, secretary or an attester cannot."""

from wtforms import RadioField
from wtforms.validators import InputRequired

from app.kernel.http.forms import EnumRadioField, Form
from app.kernel.text.swedish import capfirst
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.signatures import substitute_signers
from app.meetings.minutes.domain.signatures.signers import SignerFacts
from app.meetings.minutes.domain.terms import ABSENCE_WORDS, SignerAbsence
from app.meetings.minutes.forms.attendance import coerce_choice_id

# ``ABSENCE_WORDS`` are phrased for a subordinate clause in the minutes. One of them needs another word order here.
_REASONS = {reason: capfirst(words) for reason, words in ABSENCE_WORDS.items()} | {
    SignerAbsence.UNREACHABLE: "Går inte att nå"
}


class StandInForm(Form):
    """Who signs instead, and why."""

    stand_in_id = RadioField(
        "Vem justerar i stället?",
        [InputRequired("Välj vem som justerar i stället.")],
        coerce=coerce_choice_id,
        description="Bara den som var närvarande och tjänstgjorde kan väljas, och ingen undertecknar två gånger.",
    )
    reason = EnumRadioField("Skäl", _REASONS, "Välj ett skäl.")

    @classmethod
    def of(cls, facts: MinutesFacts, signer: SignerFacts) -> StandInForm:
        """Build the form with the possible stand-ins for ``signer``, prefilled with any saved stand-in and reason."""
        replaced = facts.by_person(signer.person_id)
        chosen = facts.attendee(replaced.signing_stand_in_id)
        form = cls(data={"stand_in_id": chosen.person_id, "reason": replaced.unsigned_because} if chosen else None)
        choices = {}
        for person in substitute_signers.list_candidates(facts, signer):
            missed = substitute_signers.list_places_missed(
                facts, signer, person
            )  # the §§ that this person did not serve at
            note = f" (justerar inte {facts.spans(missed)})" if missed else ""
            choices[str(person.person_id)] = f"{person.name}, {person.role}{note}"
        form.stand_in_id.choices = choices
        return form
