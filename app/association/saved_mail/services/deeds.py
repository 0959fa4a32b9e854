"""What a message can be recorded as, besides a record. A person chooses it, since anybody can forge a sender."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.bounces.queries import Bounced, list_half_matches
from app.association.bounces.services import link_bounce
from app.association.outgoing.queries import find_case_id_of_sent, list_recipients_of_sent
from app.association.register.domain import RecordDirection
from app.association.saved_mail.domain.proposals import Proposal
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.text.emails import Kind, Message

if TYPE_CHECKING:
    from app.association.register.models import Record


@dataclass(frozen=True, slots=True)
class Post:
    """A letter that has come in. ``addresses`` are its sender's, and that of Klubba's e-mail which it answers."""

    letter: Message
    sha256: str  # of the message that is, or forwards, the letter
    addresses: Collection[str]
    case_id: int | None


@dataclass(frozen=True, slots=True)
class Deed:
    """``run`` is given the message's record, checks again, and returns a sentence on what was done."""

    key: str  # covers what the label and the help say
    label: str
    help: str
    case_id: int | None
    run: Callable[[Session, Actor, Record], str]
    is_stated: bool = False  # by the sender's calendar, so nothing is read from words


offered: Hook[[Session, Actor, Post], list[Deed]] = Hook()
"""Answers with what the post may be the answer to. It writes nothing."""


def list_deeds(session: Session, actor: Actor, proposal: Proposal, sha256: str, case_id: int | None) -> list[Deed]:
    letter = proposal.letter
    if letter.kind is Kind.BOUNCE:
        return [_offer_bounce(session, letter, bounced) for bounced in list_half_matches(session, letter)]
    is_own = proposal.facts.direction is not RecordDirection.IN and not proposal.unknown
    if is_own or letter.kind is Kind.AUTOMATIC:
        return []
    sender = letter.sender.email.lower() if proposal.facts.direction is RecordDirection.IN else ""
    addresses = {sender, *list_recipients_of_sent(session, letter.in_reply_to)} - {""}
    return [deed for deeds in offered(session, actor, Post(letter, sha256, addresses, case_id)) for deed in deeds]


def _offer_bounce(session: Session, bounce: Message, bounced: Bounced) -> Deed:
    sent = bounced.message

    def run(session: Session, actor: Actor, _record: Record) -> str:
        if link_bounce(session, actor, bounce, bounced):
            return f"Utskicket till {sent.recipient} finns nu under E-post som inte kom fram."
        return "Returen var redan registrerad."

    return Deed(
        key=f"bounce:{sent.id}",
        label=f"Retur av ”{sent.heading}”",
        help=f"Till {sent.recipient}, {sent.created_at.astimezone(clock.STOCKHOLM):%Y-%m-%d kl. %H.%M}.",
        case_id=find_case_id_of_sent(session, [sent.message_id]),
        run=run,
    )
