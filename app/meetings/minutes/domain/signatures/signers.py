"""Who signs the minutes, in which role and for which §§ (rule ATT). Pure."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from app.meetings.minutes.domain.attendance.presence import Attendee, has_recusal
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import (
    SIGNER_WORDS,
    Capacity,
    ChangeKind,
    SignerAbsence,
    SignerRole,
    format_signer_title,
)


@dataclass(frozen=True, slots=True)
class SignerFacts:
    """Somebody who is to sign, and why (rule ATT)."""

    person_id: int
    name: str
    role: SignerRole
    replaced: Attendee | None = None  # whose role it is, when this person signs instead

    @property
    def replaced_name(self) -> str:
        return self.replaced.name if self.replaced else ""

    @property
    def replaced_because(self) -> SignerAbsence | None:
        return self.replaced.unsigned_because if self.replaced else None

    @property
    def title(self) -> str:
        """What stands after the name: the role, or whose place the person signs in and why."""
        return format_signer_title(self.role, self.replaced_name, self.replaced_because)


def list_signers(facts: MinutesFacts) -> list[SignerFacts]:
    """List those who are to sign the minutes: the appointed signers, or their stand-ins (rule ATT)."""
    return with_stand_ins(facts, list_appointed_signers(facts))


def with_stand_ins(facts: MinutesFacts, appointed: Iterable[SignerFacts]) -> list[SignerFacts]:
    """Return the signers, with each stand-in in the place of the one who cannot sign."""
    signers = []
    for signer in appointed:
        attendee = facts.by_person(signer.person_id)
        stand_in = facts.attendee(attendee.signing_stand_in_id)
        signers.append(SignerFacts(stand_in.person_id, stand_in.name, signer.role, attendee) if stand_in else signer)
    return signers


def list_appointed_signers(facts: MinutesFacts) -> list[SignerFacts]:
    """List the signers that the meeting made, once each: chairs, secretaries and attesters (rule ATT).

    Somebody who both chaired and took the minutes signs as chair. An attester who chaired or took
    the minutes for a few §§ signs as attester.
    """
    table = facts.table
    chairs = [table.chair(place, question) for place in table.every for question in table.questions_at(place)]
    secretaries = [table.secretary(place, question) for place in table.every for question in table.questions_at(place)]
    signer_facts = [
        SignerFacts(person.person_id, person.name, role)
        for person in facts.attendees
        if (role := _choose_signer_role(person, led=person in chairs, wrote=person in secretaries)) is not None
    ]
    return sorted(signer_facts, key=lambda signer: list(SignerRole).index(signer.role))


def _choose_signer_role(person: Attendee, *, led: bool, wrote: bool) -> SignerRole | None:
    if person.attests and not person.takes_minutes:
        return SignerRole.ATTESTER
    if led:
        return SignerRole.CHAIR
    if wrote:
        return SignerRole.SECRETARY
    return SignerRole.ATTESTER if any(change.kind is ChangeKind.ATTESTING for change in person.changes) else None


def format_signed_spans(facts: MinutesFacts, signer: SignerFacts) -> str:
    """Return the §§ that a signature covers, "§§ 57–63, 65–70"; empty when it covers all."""
    places = list_places_to_sign(facts, signer)
    return "" if len(places) == len(facts.paragraphs) else facts.spans(places)


def list_places_to_sign(facts: MinutesFacts, signer: SignerFacts) -> list[int]:
    """List the §§ that a signature covers (rule ATT).

    Chairs and secretaries sign the §§ they chaired or recorded, and a stand-in those of them that
    they served at. Nobody signs a § they were recused from.
    """
    table = facts.table
    person = signer.replaced or facts.by_person(signer.person_id)
    places = [place for place in table.every if person in (*table.on_duty(place), *facts.attesters_at(place))]
    if signer.replaced:
        witnessed = list_places_witnessed(facts, facts.by_person(signer.person_id), signer.role)
        places = [place for place in places if place in witnessed]
    return [place for place in places if not has_recusal(person, place)]


def list_places_witnessed(facts: MinutesFacts, person: Attendee, role: SignerRole) -> list[int]:
    """List the §§ that somebody could sign in another's place. An official serves only in a secretary's."""
    table = facts.table
    if role is SignerRole.SECRETARY and person.capacity is Capacity.OFFICIAL:
        places = [place for place in table.every if table.overall_presence(person, place)]
    else:
        places = [place for place in table.every if person in table.servers(place)]
    return [place for place in places if not has_recusal(person, place)]


def is_chair_and_secretary(facts: MinutesFacts, signer: SignerFacts) -> bool:
    """Return whether a signing chair also took the minutes (rule ATT)."""
    secretary_ids = [person.person_id for person, _ in facts.table.secretaries]
    return signer.role is SignerRole.CHAIR and signer.person_id in secretary_ids


def build_signature_row(signer: SignerFacts, *, wrote_too: bool, spans: str = "") -> dict[str, Any]:
    """Build a document's signature line; the role may be "ordförande och sekreterare"."""
    role = signer.title
    if wrote_too:
        role = f"{role} och {SIGNER_WORDS[SignerRole.SECRETARY]}"
    return {
        "namn": signer.name,
        "roll": role,
        "organisation": "",
        "text": f"{signer.name}, {role}",
        "paragrafer": spans,
        "justerat": "",
    }
