"""Propose the recipients of a reply to an e-mail in the register."""

import re
from collections.abc import Iterable
from itertools import islice

from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.association.saved_mail import services as saved_mail
from app.association.saved_mail.queries import load_office
from app.documents.files import services as files
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.text import emails, parsing
from app.kernel.text.emails import quotations
from app.site.messages import domain
from app.site.messages.domain import Addressee, Audience, Group
from app.site.messages.services.audiences import load_for_case

_MAX_OFFERED = 50
_NO_REPLY = re.compile(r"no.?reply|do.?not.?reply|svara.?inte|mailer-daemon")


def load_for_answer(
    session: Session, case_id: int, serial: int, file_version_id: int, typed_address: str = ""
) -> Audience:
    """Return the likely recipients, preselected, and the e-mail's other outside addresses, unselected.

    A reply goes to the sender, or to the recipients if the office wrote the e-mail. For an e-mail that the office has
    forwarded to Klubba, the original message counts. ``typed_address`` is one more recipient, typed by the user.
    """
    original = register.get_record_file(session, case_id=case_id, serial=serial, file_version_id=file_version_id)
    if original.is_erased or original.media_type not in emails.MEDIA_TYPES:
        raise NotFound
    proposal = saved_mail.propose_record(session, saved_mail.read_leniently(files.read_content(original)))
    letter = proposal.letter
    record = register.get_record(session, case_id=case_id, serial=serial)
    office = load_office(session)
    case_audience = load_for_case(session, case_id)
    # Some people in the case may not be written to. This maps each such address (``key``) to the reason.
    barred = {person.key: person.barred_by for person in case_audience.everybody if person.barred_by and person.key}
    footer_reason = f"det är ett svar i förbundets ärende {record.case.number}."

    def build_group(label: str, addresses: Iterable[emails.Address], *, is_ticked: bool) -> Group:
        people = []
        for address in islice(addresses, _MAX_OFFERED):
            email = _clean_address(address.email)
            note = "adressen ser inte ut att ta emot svar" if _NO_REPLY.match(email) else ""
            people.append(Addressee(address.plain_name, email, note, barred.get(email, "")))
        return Group(label, footer_reason, people, is_ticked)

    outsiders = office.list_outsiders(letter)
    # ``proposal`` is Klubba's guess at how to register the e-mail, and ``unknown`` names the facts that it could not
    # guess. Nobody is preselected unless the guess agrees with the record on whether the e-mail came in or went out.
    is_direction_certain = "direction" not in proposal.unknown and proposal.facts.direction is record.direction
    if office.has(letter.sender) and outsiders:
        likely = build_group("Meddelandets mottagare", outsiders, is_ticked=is_direction_certain)
    else:
        label = "Avsändarens svarsadress" if letter.reply_to else "Avsändaren"
        likely = build_group(label, letter.reply_to or [letter.sender], is_ticked=is_direction_certain)

    inner_senders = [message.sender for message in (quotations.read_quoted(letter), *letter.forwarded) if message]
    others = [address for address in (*inner_senders, letter.sender, *outsiders) if not office.has(address)]
    groups = [likely, build_group("Övriga i meddelandet", others, is_ticked=False)]
    if barred_by := barred.get(typed_address):
        raise DomainError("message.barred", field="other_address", reason=barred_by)
    if typed_address:
        groups.append(Group("", footer_reason, [Addressee("", typed_address)]))
    return Audience(case_audience.title, groups, case_id=case_id, answered=domain.Answered(original.id, letter))


def _clean_address(text: str) -> str:
    """Return the address in lower case, or "" unless it is one plain address. A header may contain anything."""
    try:
        address = parsing.parse_email(text)
    except parsing.ParseError:
        return ""
    return address if address == text.lower() else ""
