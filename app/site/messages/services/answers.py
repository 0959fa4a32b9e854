"""The people who can be answered in a registered e-mail."""

import re
from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.association.saved_mail import services as saved_mail
from app.association.saved_mail.queries import load_office
from app.documents.files import services as files
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.text import emails, parsing
from app.kernel.text.emails import quoting
from app.site.messages import domain
from app.site.messages.domain import Addressee, Audience, Group
from app.site.messages.services.audiences import load_for_case

_MOST_OFFERED = 50
_NO_REPLY = re.compile(r"no.?reply|do.?not.?reply|svara.?inte|mailer-daemon")


def load_for_answer(
    session: Session, case_id: int, serial: int, file_version_id: int, typed_address: str = ""
) -> Audience:
    """Offer the sender, and unticked the others. Of post that the office has forwarded, that is its first sender."""
    original = register.get_record_file(session, case_id=case_id, serial=serial, file_version_id=file_version_id)
    if original.is_erased or original.media_type not in emails.MEDIA_TYPES:
        raise NotFound
    proposal = saved_mail.propose_record(session, saved_mail.read_leniently(files.read_content(original)))
    letter = proposal.letter
    record = register.get_record(session, case_id=case_id, serial=serial)
    office = load_office(session)
    in_case = load_for_case(session, case_id)
    barred = {person.key: person.barred_by for person in in_case.everybody if person.barred_by and person.key}

    reason = f"det är ett svar i förbundets ärende {record.case.number}."

    def offer(label: str, addresses: Iterable[emails.Address], *, is_ticked: bool) -> Group:
        named = [(address.plain_name, _clean_address(address.email)) for address in addresses][:_MOST_OFFERED]
        people = [Addressee(name, email, _warn(email), barred.get(email, "")) for name, email in named]
        return Group(label, reason, people, is_ticked)

    others = office.list_outsiders(letter)
    is_sure = "direction" not in proposal.unknown and proposal.facts.direction is record.direction
    if office.has(letter.sender) and others:
        first = offer("Meddelandets mottagare", others, is_ticked=is_sure)
    else:
        label = "Avsändarens svarsadress" if letter.reply_to else "Avsändaren"
        first = offer(label, letter.reply_to or [letter.sender], is_ticked=is_sure)
    inner = filter(None, [quoting.read_quoted(letter), *letter.forwarded])
    rest = [
        address
        for address in (*(message.sender for message in inner), letter.sender, *others)
        if not office.has(address)
    ]
    groups = [first, offer("Övriga i meddelandet", rest, is_ticked=False)]
    if why := barred.get(typed_address):
        raise DomainError("message.barred", field="other_address", reason=why)
    if typed_address:
        groups.append(Group("", reason, [Addressee("", typed_address)]))
    return Audience(in_case.title, groups, case_id=case_id, answered=domain.Answered(original.id, letter))


def _warn(address: str) -> str:
    return "adressen ser inte ut att ta emot svar" if _NO_REPLY.match(address) else ""


def _clean_address(text: str) -> str:
    """Return "" for what is not one plain address, since a header may hold anything."""
    try:
        address = parsing.parse_email(text)
    except parsing.ParseError:
        return ""
    return address if address == text.lower() else ""
