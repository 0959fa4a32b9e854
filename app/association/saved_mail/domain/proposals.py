"""Proposes how to register an e-mail: its direction, date, counterpart and description. Pure.

The values come from the headers. If a colleague has forwarded the message within the office, those of the original
message are used. Values that the headers leave uncertain are left for the user to fill in.
"""

from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import date, datetime

from app.association.register.domain.records import RecordDirection, RecordFacts
from app.kernel.core import clock
from app.kernel.text.emails import Address, Message, quotations
from app.kernel.text.sensitive_content import mask_personal_numbers

_MAX_LENGTH = 300  # characters, as in the form
_MAX_FORWARDS = 10
_ALL_FACTS = ("direction", "dated", "counterpart")


@dataclass(frozen=True, slots=True)
class Office:
    """The addresses, in lower case, and the names of the association and of those who work for it."""

    addresses: Collection[str]
    names: Collection[str] = ()

    def has(self, address: Address) -> bool:
        """Return whether an address is the office's. A name counts only if there is no address, as within Exchange."""
        if address.email:
            return address.email.lower() in self.addresses
        return bool(address.name) and _split_name(address.name) in map(_split_name, self.names)

    def list_outsiders(self, message: Message) -> list[Address]:
        return [address for address in (*message.to, *message.cc) if not self.has(address)]

    def shares_domain(self, address: Address) -> bool:
        return address.email.lower().rpartition("@")[2] in {own.rpartition("@")[2] for own in self.addresses}


def _split_name(name: str) -> set[str]:
    """Return a name's words, so that "Berg, Anna" equals "Anna Berg"."""
    return set(name.casefold().replace(",", " ").split())


@dataclass(frozen=True, slots=True)
class Proposal:
    """The proposed values for a record, with a ``reason`` to show the user if they need explaining."""

    facts: RecordFacts
    letter: Message  # the message itself, or the original that the office has forwarded
    reason: str = ""
    unknown: tuple[str, ...] = ()  # the names of the facts that the form leaves empty


def propose_record(message: Message, office: Office, today: date, arrived_at: datetime | None = None) -> Proposal:
    """Propose a record. ``arrived_at``, when the mailbox received the message, overrides the time in its headers."""
    message = replace(message, received_at=arrived_at or message.received_at)
    letter = _find_letter(message, office)
    facts = _read_facts(letter, office, today)
    if _may_wrap_outside_mail(letter, office):
        reason = "Meddelandet kan vara vidarebefordrad post. Ange själv typ, datum och avsändare eller mottagare."
        return Proposal(facts, letter, reason, _ALL_FACTS)
    is_to_office = any(map(office.has, (*letter.to, *letter.cc)))
    is_sender_known = bool(letter.sender.email) or office.has(letter.sender)
    if letter.to and not is_sender_known and not is_to_office:  # neither end shows which way it went
        reason = "Avsändarens adress saknas. Ange själv om meddelandet kom in eller skickades, och från eller till vem."
        return Proposal(facts, letter, reason, ("direction", "counterpart"))
    if letter is message:
        return Proposal(facts, letter)
    forwarder = message.sender.name or message.sender.email
    reason = f"Vidarebefordrat av {forwarder}. Uppgifterna är hämtade ur det ursprungliga meddelandet."
    if letter.sent_at or letter.received_at:
        return Proposal(facts, letter, reason)
    return Proposal(facts, letter, f"{reason} Datumet gick inte att läsa.", ("dated",))


def _may_wrap_outside_mail(message: Message, office: Office) -> bool:
    """Return whether a seemingly internal message may carry an outsider's, as a forward or a web form's e-mail does."""
    if not office.has(message.sender):
        return False
    if _is_forward_by(office, message):
        # A forward that was not unwrapped. It seems internal if it went to the office, or stayed within its domain.
        return any(map(office.has, message.to)) or all(map(office.shares_domain, office.list_outsiders(message)))
    # A message from the office to itself, with an outsider as its Reply-To or as the author of the quoted text.
    quoted = quotations.read_quoted(message)
    writers = [*message.reply_to, *([quoted.sender] if quoted else [])]
    return bool(message.to) and all(map(office.has, message.to)) and not all(map(office.has, writers))


def _is_forward_by(office: Office, message: Message) -> bool:
    return office.has(message.sender) and bool(message.forwarded or quotations.is_forward_subject(message.subject))


def _find_letter(message: Message, office: Office) -> Message:
    """Unwrap forwards within the office to reach the original. A message forwarded by an outsider is not unwrapped."""
    for _ in range(_MAX_FORWARDS):
        if not _is_forward_by(office, message) or office.list_outsiders(message):
            break
        quoted = quotations.read_quoted(message) if quotations.is_forward_subject(message.subject) else None
        if quoted:  # forwarded as quoted text; any attached messages belonged to the quoted one
            message = replace(quoted, forwarded=message.forwarded, message_id=message.in_reply_to)
        elif len(message.forwarded) == 1:  # forwarded as an attachment
            (message,) = message.forwarded
        else:
            break
    return message


def _read_facts(letter: Message, office: Office, today: date) -> RecordFacts:
    outsiders = office.list_outsiders(letter)
    moment = letter.sent_at or letter.received_at
    parties = [letter.sender]
    if not office.has(letter.sender):
        direction = RecordDirection.IN
        moment = letter.received_at or letter.sent_at
    elif outsiders or not (letter.to or letter.cc):
        direction = RecordDirection.OUT
        parties = outsiders
    else:
        direction = RecordDirection.INTERNAL
    dated = min(clock.local_date(moment), today) if moment else today
    counterpart = ", ".join(address.plain_name or address.email for address in parties)
    return RecordFacts(direction, dated, _shorten(counterpart), _shorten(letter.subject) or "E-post utan ämne")


def _shorten(text: str) -> str:
    """Cut a text to the form's length. Personnummer are masked first, since half of one would not be recognised."""
    text = mask_personal_numbers(text)
    return text if len(text) <= _MAX_LENGTH else f"{text[: _MAX_LENGTH - 2].rstrip()} …"
