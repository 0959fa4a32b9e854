"""Rules for a stand-in, who signs the minutes in the place of an appointed signer who cannot (rule ATT). Pure.

A stand-in must have served at the meeting, and signs only the §§ (``places``) that they served at. The choice
is stored on the replaced signer's attendance, as ``signing_stand_in_id``. The checks run before the minutes are locked.
"""

from collections.abc import Iterator, Sequence

from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.signatures.signers import (
    SignerFacts,
    list_appointed_signers,
    list_places_to_sign,
    list_places_witnessed,
)
from app.meetings.minutes.domain.terms import FixLocation, Problem, Severity

SIGNER_FIELDS = frozenset({"underskrifter", "signatarer"})  # the template fields that a stand-in changes

SENTENCES = {
    "stand_in.not_signer": "Personen ska inte justera det här protokollet.",
    "stand_in.has_signed": "{name} har redan justerat protokollet.",
    "stand_in.unfit": "Välj någon som var närvarande och tjänstgjorde, och som inte redan ska justera protokollet.",
}


def find_appointed_signer(facts: MinutesFacts, person_id: int) -> SignerFacts | None:
    """Return the person as a signer whom the meeting appointed, even if a stand-in signs instead; else None."""
    return next((signer for signer in list_appointed_signers(facts) if signer.person_id == person_id), None)


def list_candidates(facts: MinutesFacts, signer: SignerFacts) -> list[Attendee]:
    """List the attendees who served at some of a signer's §§, and do not already sign for themselves or another."""
    taken_ids: set[int | None] = set()
    for other in list_appointed_signers(facts):
        attendee = facts.by_person(other.person_id)
        taken_ids.add(attendee.id)
        if other.person_id != signer.person_id:  # this signer's own stand-in remains a candidate
            taken_ids.add(attendee.signing_stand_in_id)
    places = set(list_places_to_sign(facts, signer))
    return [
        person
        for person in facts.attendees
        if person.id not in taken_ids and places.intersection(list_places_witnessed(facts, person, signer.role))
    ]


def list_places_missed(facts: MinutesFacts, signer: SignerFacts, stand_in: Attendee) -> list[int]:
    """List the signer's §§ that a stand-in did not serve at, and so does not sign."""
    witnessed = list_places_witnessed(facts, stand_in, signer.role)
    return [place for place in list_places_to_sign(facts, signer) if place not in witnessed]


def check_stand_ins(facts: MinutesFacts) -> Iterator[Problem]:
    """Yield an error for a stand-in who is no longer eligible, and a warning for §§ that a stand-in does not sign."""
    for signer, stand_in in _pair_with_stand_ins(facts, list_appointed_signers(facts)):
        if stand_in not in list_candidates(facts, signer):
            yield _build_unfit_problem(signer, stand_in)
        elif missed := list_places_missed(facts, signer, stand_in):
            sentence = f"{facts.spans(missed)}: {stand_in.name} tjänstgjorde inte och justerar inte för {signer.name}."
            yield Problem("freeze.stand_in_missed", None, sentence, FixLocation.STAND_IN, Severity.WARNING)


def check_paragraph_stand_ins(facts: MinutesFacts, signers: Sequence[SignerFacts], place: int) -> Iterator[Problem]:
    """Refuse a stand-in who cannot sign a § that is attested by itself (rule IMM)."""
    for signer, stand_in in _pair_with_stand_ins(facts, signers):
        was_there = place in list_places_witnessed(facts, stand_in, signer.role)
        if not was_there or stand_in not in list_candidates(facts, signer):
            yield _build_unfit_problem(signer, stand_in)


def _pair_with_stand_ins(facts: MinutesFacts, signers: Sequence[SignerFacts]) -> Iterator[tuple[SignerFacts, Attendee]]:
    for signer in signers:
        if stand_in := facts.attendee(facts.by_person(signer.person_id).signing_stand_in_id):
            yield signer, stand_in


def _build_unfit_problem(signer: SignerFacts, stand_in: Attendee) -> Problem:
    sentence = (
        f"{stand_in.name} kan inte justera i stället för {signer.name}. "
        "Välj någon som tjänstgjorde och som inte redan ska justera."
    )
    return Problem("freeze.stand_in_unfit", None, sentence, FixLocation.STAND_IN)
