"""Beginning an application by a one-time link."""

import secrets
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.domain import login_limits, names
from app.association.accounts.services import quotas
from app.association.personal_links.domain import LinkShape
from app.association.personal_links.services import Holder, LinkKind, replace_token
from app.funding.applications import services
from app.funding.applications.domain.calls import CallState
from app.funding.applications.models import Application, Call
from app.funding.applications.services import Colleague
from app.funding.applying.services import drafts
from app.funding.calls import notifications
from app.funding.calls.domain.sign_up_limits import (
    SIGN_UP_LIFETIME,
    SIGN_UP_RETENTION,
    SIGN_UP_WINDOW,
    SIGN_UPS_IN_ALL,
    SIGN_UPS_PER_ADDRESS,
    SIGN_UPS_PER_EMAIL,
    SIGN_UPS_PER_EMAIL_A_DAY,
    SIGN_UPS_PER_NETWORK_A_DAY,
)
from app.funding.calls.models import SignUp
from app.funding.calls.queries import count_sign_ups_since, find_sign_up, get_public_call
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, LimitReached
from app.kernel.database import db
from app.kernel.mail import outbox

_PATH = "/sok-medel/borja"


@dataclass(frozen=True, slots=True)
class SignUpRequester:
    """The person who requests a link, and their network address."""

    given_name: str
    family_name: str
    email: str
    address: str


def request_sign_up_link(
    session: Session, *, call_id: int, asker: SignUpRequester, build_link: Callable[[str], str], login_page: str
) -> None:
    """E-mail a sign-up link, or the login page to a known user, within the rate limits.

    The caller cannot tell the two apart. Nothing is sent, also without an error, to a closed login
    or to an e-mail address that has reached its limit. ``link_of`` builds a link from a token.

    Raises:
        DomainError: ``application.call_closed``; ``application.too_many_sign_ups`` from the same
            address (10 an hour).
        NotFound: the call is not open to all.
    """
    call = get_public_call(session, call_id)
    _require_open_call(call)
    now = clock.now()
    since = now - SIGN_UP_WINDOW
    if count_sign_ups_since(session, since, address=asker.address) >= SIGN_UPS_PER_ADDRESS:
        raise LimitReached("application.too_many_sign_ups")
    email = names.normalize_email(asker.email)
    if count_sign_ups_since(session, since, email=email) >= SIGN_UPS_PER_EMAIL:
        return
    quotas.spend(session, SIGN_UPS_PER_NETWORK_A_DAY, asker.address)
    quotas.spend(session, SIGN_UPS_IN_ALL, quotas.EVERYBODY)
    if not quotas.try_spend(session, SIGN_UPS_PER_EMAIL_A_DAY, email):
        return
    user = accounts.find_user_by_email(session, email)
    has_login = user is not None and (user.is_activated or user.closed_at is not None)
    token = "" if has_login else secrets.token_urlsafe(32)
    sign_up_row = SignUp(
        call=call,
        given_name=asker.given_name.strip(),
        family_name=asker.family_name.strip(),
        email=email,
        address=asker.address,
        token_hash=login_limits.hash_token(token) if token else None,
        created_at=now,
        expires_at=now + SIGN_UP_LIFETIME,
    )
    session.add(sign_up_row)
    session.flush()
    if user is not None and user.closed_at is not None:
        return  # only the office opens a login that it has closed
    link = build_link(token) if token else login_page
    notifications.queue_sign_up(session, sign_up_row, link=link, has_account=has_login)


def _require_open_call(call: Call) -> None:
    if call.state_on(clock.today()) is not CallState.OPEN:
        raise DomainError("application.call_closed")


def delete_old_sign_ups(session: Session) -> None:
    """Delete old sign-ups and their e-mails, whose addresses may never have been confirmed."""
    session.execute(delete(SignUp).where(SignUp.created_at < clock.now() - SIGN_UP_RETENTION))
    outbox.delete_orphans(session, subject_type=SignUp.__tablename__, existing_ids=select(SignUp.id))


def get_usable_sign_up(session: Session, token: str) -> SignUp:
    """Return the sign-up for a token that is neither used nor expired.

    Raises:
        DomainError: the link is unknown, has been used, or has expired.
    """
    sign_up_row = find_sign_up(session, login_limits.hash_token(token))
    if sign_up_row is None:
        raise DomainError("application.sign_up_unknown")
    if sign_up_row.consumed_at is not None:
        raise DomainError("application.sign_up_used")
    if sign_up_row.expires_at <= clock.now():
        raise DomainError("application.sign_up_expired")
    return sign_up_row


def use_sign_up(session: Session, *, token: str, build_link: Callable[[str], str]) -> tuple[Application, str]:
    """Consume a sign-up link: create person, login and draft; return draft and next URL.

    Other links for the same call and e-mail address are consumed too. Called on POST only, since
    mail scanners open links. ``build_link`` builds the link for choosing a password from its token.
    That link is not e-mailed: the one just used has proved the address.
    The URL is empty for somebody who has got a login since.

    Raises:
        DomainError: the link cannot be used, or the call has closed.
    """
    sign_up_row = get_usable_sign_up(session, token)
    _require_open_call(sign_up_row.call)
    consume_siblings = update(SignUp).filter_by(call_id=sign_up_row.call_id, email=sign_up_row.email, consumed_at=None)
    session.execute(consume_siblings.where(SignUp.token_hash.is_not(None)).values(consumed_at=clock.now()))
    links: list[str] = []

    def build_and_remember_link(new_token: str) -> str:
        links.append(build_link(new_token))
        return links[-1]

    colleague = Colleague(sign_up_row.given_name, sign_up_row.family_name, sign_up_row.email)
    person = services.ensure_applicant_login(
        session,
        actor=None,
        colleague=colleague,
        build_link=build_and_remember_link,
        self_service=True,
        send_email=False,
    )
    user = db.require(accounts.find_user_by_email(session, sign_up_row.email))
    applicant = Actor(user.id, person.id, person.name)
    draft = drafts.create_draft(session, actor=applicant, call_id=sign_up_row.call_id)
    drafts.fill_in_contact(session, applicant, draft, name=person.name, email=sign_up_row.email)
    return draft, links[-1] if links else ""


def list_link_kinds() -> list[LinkKind]:
    advice = "Annars kan du be om en ny på utlysningens sida."
    return [LinkKind(LinkShape(f"{_PATH}/<token>"), "för att påbörja en ansökan", _find_requester, advice=advice)]


def _find_requester(session: Session, token: str) -> Holder | None:
    try:
        sign_up_row = get_usable_sign_up(session, token)
    except DomainError:
        return None
    return Holder("", sign_up_row.email, sign_up_row, partial(replace_token, _PATH, sign_up_row))
