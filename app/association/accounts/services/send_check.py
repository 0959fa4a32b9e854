"""The check before any e-mail that asks for something: will it arrive, and can they get in?

Show the result with the component ``send_warnings``.
"""

from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass

from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain.names import normalize_email
from app.association.accounts.queries import LoginState
from app.kernel.core.settings import has_public_address, settings


@dataclass(frozen=True, slots=True)
class SendCheck:
    """The obstacles to an e-mail reaching its recipients, who are listed by name."""

    has_mail_server: bool
    has_public_address: bool
    without_address: tuple[str, ...]
    locked_out: tuple[str, ...]  # get the e-mail, but have neither a login nor a link of their own
    closed: tuple[str, ...] = ()  # those of ``locked_out`` whose account is closed, and who are not to be invited


def check_before_send(
    session: Session,
    person_ids: Iterable[int] = (),
    *,
    with_own_link: Container[int] = (),
    with_entry_links: bool = False,
    names_by_address: Mapping[str, str] | None = None,
) -> SendCheck:
    """Report what would keep these people from getting an e-mail or from logging in.

    Those in ``with_own_link`` need no login. ``with_entry_links`` says that the e-mail's link comes
    from ``entry_links.issue_link``. ``names_by_address`` are further recipients who need a login
    but are known only by address.
    """
    recipient_ids = set(person_ids)
    people = queries.list_people(session) if recipient_ids or names_by_address else ()
    active_emails = {person.email.casefold() for person in people if person.login is LoginState.ACTIVE}
    names_without_login = tuple(
        name for address, name in (names_by_address or {}).items() if address.casefold() not in active_emails
    )
    recipients = [person for person in people if person.id in recipient_ids]
    logins = {person.login_email for person in people}

    def gets_entry_link(person: queries.PersonRow) -> bool:
        is_free = person.login is LoginState.NONE and normalize_email(person.email) not in logins
        return with_entry_links and (is_free or person.login is LoginState.INVITED)

    return SendCheck(
        has_mail_server=bool(settings().smtp_host),
        has_public_address=has_public_address(),
        without_address=tuple(person.name for person in recipients if not person.email),
        locked_out=tuple(
            person.name
            for person in recipients
            if person.email
            and person.login is not LoginState.ACTIVE
            and person.id not in with_own_link
            and not gets_entry_link(person)
        )
        + names_without_login,
        closed=tuple(person.name for person in recipients if person.email and person.login is LoginState.CLOSED),
    )
