"""What in the register a message repeats or answers, and the mark of secrecy that follows from that (rule O3).

Equal bytes prove that two messages are one. Anybody can write a Message-ID, so that only proposes a case and a mark.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from enum import StrEnum

from sqlalchemy.orm import Session

from app.association.outgoing.queries import find_case_id_of_sent, find_ground_of_sent
from app.association.register import queries as register_queries
from app.association.register.models import Case, Record
from app.association.saved_mail import queries
from app.kernel.database import secrecy
from app.kernel.text.emails import Message, hash_message_id, reports

_MAX_REFERENCES = 100  # earlier messages of a thread that are looked up


class Tie(StrEnum):
    SAME_FILE = "same_file"
    SAME_ID = "same_id"
    THREAD = "thread"  # it answers or forwards the other


@dataclass(frozen=True, slots=True)
class Relative:
    tie: Tie
    case: Case
    record: Record | None = None  # None for e-mail that Klubba has sent about the case
    ground: secrecy.Ground | None = None  # on which it is secret

    @property
    def authority(self) -> str:
        """Who noted its own mark or its case's, or "" if the mark stands elsewhere."""
        return (self.record.confidentiality_authority if self.record else "") or self.case.confidentiality_authority


@dataclass(frozen=True, slots=True)
class Kinship:
    closest: Relative | None
    secret: Relative | None  # the closest that is secret

    @property
    def case_id(self) -> int | None:
        return self.closest.case.id if self.closest else None

    @property
    def is_mark_optional(self) -> bool:
        return self.secret is not None and self.secret.tie is not Tie.SAME_FILE


def find_kinship(session: Session, sha256: str, message: Message) -> Kinship:
    _, *forwarded = message.walk()
    earlier = [
        *(reports.list_returned_ids(message) if message.failures else ()),
        message.in_reply_to,
        *(inner.message_id for inner in forwarded),
        *(reference for inner in message.walk() for reference in (inner.in_reply_to, *reversed(inner.references))),
    ]
    thread = list(dict.fromkeys(filter(None, earlier)))[:_MAX_REFERENCES]
    holders = {
        Tie.SAME_FILE: queries.list_holders_by_bytes(session, sha256),
        Tie.SAME_ID: queries.list_holders_by_id(session, [hash_message_id(message.message_id)]),
        Tie.THREAD: queries.list_holders_by_id(session, list(map(hash_message_id, thread)))[::-1],
    }
    relatives = [Relative(tie, record.case, record) for tie, records in holders.items() for record in records]
    if case_id := find_case_id_of_sent(session, thread):
        twin_count = sum(relative.tie is not Tie.THREAD for relative in relatives)
        ground = find_ground_of_sent(session, thread, with_files=bool(message.failures))
        relatives.insert(twin_count, Relative(Tie.THREAD, register_queries.get_case(session, case_id), ground=ground))
    return Kinship(next(iter(relatives), None), _find_secret(session, relatives))


def _find_secret(session: Session, relatives: Iterable[Relative]) -> Relative | None:
    for relative in relatives:
        if grounds := secrecy.list_grounds(session, relative.record or relative.case):
            return replace(relative, ground=grounds[0])
        if relative.ground:  # of the e-mail that it quotes
            return relative
    return None
