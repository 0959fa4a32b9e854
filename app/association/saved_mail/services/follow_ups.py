"""Lists follow-ups: actions that can be run when an incoming e-mail is registered.

Examples are recording it as a reply to a summons, or as a bounce. A follow-up runs only when a user chooses it, since
the sender of an e-mail can be forged.
"""

from collections.abc import Callable, Collection
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.bounces.queries import Bounced, list_half_matches
from app.association.bounces.services import link_bounce
from app.association.outgoing.queries import find_case_id_of_sent, list_recipients_of_sent
from app.association.register.domain.records import RecordDirection
from app.association.saved_mail.domain.proposals import Proposal
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.text.emails import Kind, Message

if TYPE_CHECKING:
    from app.association.register.models import Record


@dataclass(frozen=True, slots=True)
class IncomingEmail:
    """An incoming e-mail, as the subscribers of ``offered`` get it."""

    letter: Message  # the message itself, or the original if the office has forwarded it
    sha256: str  # of the stored message
    addresses: Collection[str]  # its sender's and, if it replies to an e-mail from Klubba, that e-mail's recipients'
    case_id: int | None


@dataclass(frozen=True, slots=True)
class FollowUp:
    """One offered action. ``run`` gets the new record, checks that it still applies, and returns a confirmation."""

    key: str  # the form's value; it identifies what was offered, so that a choice on an outdated page is refused
    label: str
    help: str
    case_id: int | None
    run: Callable[[Session, Actor, Record], str]
    is_stated: bool = False  # it comes from a calendar reply, not from free text, and is therefore preselected


offered: Hook[[Session, Actor, IncomingEmail], list[FollowUp]] = Hook()
"""Subscribers return the follow-ups that their package offers for the e-mail. They must not write."""


def list_follow_ups(
    session: Session, actor: Actor, proposal: Proposal, sha256: str, case_id: int | None
) -> list[FollowUp]:
    """List the follow-ups for an e-mail. ``proposal`` is the record that Klubba suggests from the e-mail's headers."""
    letter = proposal.letter
    if letter.kind is Kind.BOUNCE:
        # A half match is a sent e-mail that agrees with the bounce in its Message-ID or its recipient, but not in both.
        return [_offer_bounce(session, letter, bounced) for bounced in list_half_matches(session, letter)]
    # ``unknown`` names the facts that the headers leave uncertain. A message with any is treated as incoming.
    is_from_office = proposal.facts.direction is not RecordDirection.IN and not proposal.unknown
    if is_from_office or letter.kind is Kind.AUTOMATIC:
        return []
    sender = letter.sender.email.lower() if proposal.facts.direction is RecordDirection.IN else ""
    addresses = {sender, *list_recipients_of_sent(session, letter.in_reply_to)} - {""}
    incoming = IncomingEmail(letter, sha256, addresses, case_id)
    return [follow_up for follow_ups in offered(session, actor, incoming) for follow_up in follow_ups]


def _offer_bounce(session: Session, bounce: Message, bounced: Bounced) -> FollowUp:
    sent = bounced.message

    def run(session: Session, actor: Actor, _record: Record) -> str:
        if link_bounce(session, actor, bounce, bounced):
            return f"Utskicket till {sent.recipient} finns nu under E-post som inte kom fram."
        return "Returen var redan registrerad."

    return FollowUp(
        key=f"bounce:{sent.id}",
        label=f"Retur av ”{sent.heading}”",
        help=f"Till {sent.recipient}, {sent.created_at.astimezone(clock.STOCKHOLM):%Y-%m-%d kl. %H.%M}.",
        case_id=find_case_id_of_sent(session, [sent.message_id]),
        run=run,
    )
