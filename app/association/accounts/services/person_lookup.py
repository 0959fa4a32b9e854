"""Which person in the register a typed name or address means.

A name is no proof: anybody can sign up under any name. It therefore never selects a person who has
a login. The office is shown the namesakes and answers with a person's id, or with "none of these".
"""

import re
import unicodedata
from collections.abc import Sequence
from dataclasses import dataclass

from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain.names import normalize_email
from app.association.accounts.queries import PersonRow
from app.association.accounts.services import PersonFacts, create_person
from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError

FIELD = "same_as"
# The answer lists who was turned down, so it does not cover somebody who signs up after it.
_NONE_OF = "not:"


@dataclass(frozen=True, slots=True)
class Match:
    """The matched person, or None for a new one; meaningful only when ``is_settled``."""

    person: PersonRow | None = None
    namesakes: tuple[PersonRow, ...] = ()  # those whom the office chooses among
    is_settled: bool = True
    is_by_address: bool = False  # some of them have the typed address, under another name

    @property
    def choices(self) -> dict[str, str]:
        """The answers that the office can give; empty when there is nothing to ask."""
        if not self.namesakes:
            return {}
        labels = {str(row.id): f"{row.name} ({row.description})" for row in self.namesakes}
        shared = "e-postadress" if self.is_by_address else "namn"
        return labels | {_NONE_OF + ",".join(labels): f"En annan person med samma {shared}"}

    def to_error(self) -> DomainError:
        if self.is_by_address:
            return DomainError("accounts.address_held", field=FIELD, name=self.namesakes[0].name)
        namesakes = "; ".join(row.description for row in self.namesakes)
        name = self.namesakes[0].name
        return DomainError("accounts.namesake", field=FIELD, name=name, namesakes=namesakes)


def match_person(people: Sequence[PersonRow], name: str, email: str, answer: str = "") -> Match:
    """Match by address and name, or else by name; unsettled if the office must choose.

    ``answer`` is the office's choice among the namesakes.
    """
    if person := find_by_address_and_name(people, name, email):
        return Match(person)
    words = _split_name(name)
    # Two different addresses are two people.
    namesakes = tuple(row for row in people if _split_name(row.name) == words and not (email and row.addresses))
    if _needs_no_answer(namesakes):
        return Match(namesakes[0] if namesakes else None)
    if chosen := next((row for row in namesakes if str(row.id) == answer), None):
        return Match(chosen, namesakes)
    remaining = _drop_rejected(namesakes, answer)
    if _needs_no_answer(remaining):  # an earlier row of the same list may have added the person
        return Match(remaining[0] if remaining else None, namesakes)
    return Match(None, namesakes, is_settled=False)


def match_typed_person(people: Sequence[PersonRow], name: str, email: str, answer: str = "") -> Match:
    """Match like ``match_person``, but also ask when the address is somebody else's."""
    match, holders = match_person(people, name, email, answer), list_address_holders(people, email)
    if not holders or match.person in holders:
        return match
    by_name = match.namesakes or filter(None, [match.person])
    candidates = (*holders, *by_name)
    chosen = next((row for row in candidates if str(row.id) == answer), None)
    is_settled = bool(chosen) or not _drop_rejected(candidates, answer)
    return Match(chosen, candidates, is_settled, is_by_address=True)


def list_address_holders(people: Sequence[PersonRow], email: str) -> list[PersonRow]:
    """List the people with this e-mail address, in the register or as their login."""
    return [row for row in people if normalize_email(email) in row.addresses]


def _drop_rejected(candidates: Sequence[PersonRow], answer: str) -> list[PersonRow]:
    rejected = answer.removeprefix(_NONE_OF).split(",") if answer.startswith(_NONE_OF) else []
    return [row for row in candidates if str(row.id) not in rejected]


def _needs_no_answer(namesakes: Sequence[PersonRow]) -> bool:
    """Return whether there is no namesake, or just one who has no login."""
    return len(namesakes) <= 1 and all(row.user_id is None for row in namesakes)


def find_by_address_and_name(people: Sequence[PersonRow], name: str, email: str) -> PersonRow | None:
    """Find the person with this address and roughly this name; addresses may be shared."""
    words, address = _strip_accents(_split_name(name)), normalize_email(email)
    for row in people:
        if address in row.addresses:
            stored = _strip_accents(_split_name(row.name))
            if words <= stored or stored <= words:
                return row
    return None


def _split_name(name: str) -> set[str]:
    return set(re.findall(r"\w+", name.casefold()))


def _strip_accents(words: set[str]) -> set[str]:
    return {re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFD", word)) for word in words}


def find_or_create_person(
    session: Session, *, actor: Actor | None, facts: PersonFacts, answer: str = "", is_typed: bool = False
) -> int:
    """Return the id of the matching or a new person; raise if the office must choose."""
    matcher = match_typed_person if is_typed else match_person
    match = matcher(queries.list_people(session), facts.name, facts.email, answer)
    if not match.is_settled:
        raise match.to_error()
    return (match.person or create_person(session, actor=actor, facts=facts)).id


def find_mailbox_owner(session: Session, email: str) -> PersonRow | None:
    """Find the person whom a sign-up with this address may claim, or raise if reserved.

    Raises:
        DomainError: ``accounts.address_reserved`` when the address is shared or its owner has a
            seat. Mailboxes are shared, so only the office hands out such a login.
    """
    owners = list_address_holders(queries.list_people(session), email)
    if not owners:
        return None
    seats = seat_queries.list_person_seats(session, owners[0].id)
    today = clock.today()
    has_seat = any(seat.role is not Role.APPLICANT and (seat.valid_to or today) >= today for seat in seats)
    if len(owners) > 1 or owners[0].user_id is not None or has_seat:
        raise DomainError("accounts.address_reserved")
    return owners[0]
