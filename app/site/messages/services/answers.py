"""The people who can be answered in a registered e-mail."""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.association.saved_mail import services as saved_mail
from app.association.saved_mail.queries import load_office
from app.documents.files import services as files
from app.kernel.core.errors import NotFound
from app.kernel.text import emails, parsing
from app.site.messages import domain
from app.site.messages.domain import Addressee, Audience, Group
from app.site.messages.services.audiences import load_for_case

_MOST_OFFERED = 50


def load_for_answer(session: Session, case_id: int, serial: int, file_version_id: int) -> Audience:
    """Offer the sender, and unticked the others. Of post that the office has forwarded, that is its first sender."""
    original = register.get_record_file(session, case_id=case_id, serial=serial, file_version_id=file_version_id)
    if original.is_erased or original.media_type not in emails.MEDIA_TYPES:
        raise NotFound
    letter = saved_mail.propose_record(session, saved_mail.read_leniently(files.read_content(original))).letter
    office = load_office(session)
    in_case = load_for_case(session, case_id)
    barred = {person.key: person.barred_by for person in in_case.everybody if person.barred_by}

    def offer(addresses: Iterable[emails.Address], note: str = "") -> list[Addressee]:
        named = [(address.name, _clean_address(address.email)) for address in addresses][:_MOST_OFFERED]
        return [Addressee(name, email, note, barred.get(email, "")) for name, email in named]

    others = office.list_outsiders(letter)
    if office.has(letter.sender) and others:
        groups = [Group("Meddelandets mottagare", "", offer(others))]
    else:
        elsewhere = [address for address in letter.reply_to if address.email.lower() != letter.sender.email.lower()]
        first = offer(letter.reply_to, "svarsadress som avsändaren har angett") if elsewhere else offer([letter.sender])
        rest = offer([letter.sender, *others])
        groups = [Group("Avsändaren", "", first), Group("Övriga i meddelandet", "", rest, is_ticked=False)]
    return Audience(in_case.title, groups, case_id=case_id, answered=domain.Answered(original.id, letter))


def _clean_address(text: str) -> str:
    """Return "" for what is not one plain address, since a header may hold anything."""
    try:
        address = parsing.parse_email(text)
    except parsing.ParseError:
        return ""
    return address if address == text.lower() else ""
