"""Calls and the year's frame; and beginning an application by a one-time link."""

import secrets
from collections.abc import Callable
from dataclasses import asdict, dataclass
from datetime import date

from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from app.accounts import domain
from app.accounts import queries as accounts
from app.applications import notifications
from app.applications.domain import calls
from app.applications.domain.tailoring import Start, ready, stored
from app.applications.models import Application, Call, FundFrame, SignUp
from app.applications.queries import frame as frame_queries
from app.applications.queries.applicant import call as call_by_id
from app.applications.queries.applicant import public_call, sign_up, sign_ups_since
from app.applications.services import collaborating, drafting, note
from app.kernel import clock, db, editing, history, money
from app.kernel.actor import Actor
from app.kernel.errors import DomainError


@dataclass(frozen=True, slots=True)
class CallFacts:
    """What the office writes about a call; without a last day it is open all the time."""

    title: str
    text: str
    criteria: str
    opens_on: date
    closes_on: date | None
    open_to_all: bool


_LABELS = {
    "title": "Rubrik",
    "text": "Vad man kan söka för",
    "criteria": "Vad som vägs in",
}


def create_call(
    session: Session, *, actor: Actor, facts: CallFacts, start: Start | Call = Start.WHOLE
) -> Call:
    """Write a call that asks as a ready form or another call; it is unseen until published.

    Raises:
        DomainError: on ``title``, ``text`` or ``closes_on``.
    """
    _check(facts)
    made = Call(
        **_values(facts), own_form=stored(start.form if isinstance(start, Call) else ready(start))
    )
    session.add(made)
    note(session, actor, made, "create_call", f"skrev utlysningen {made.title}")
    return made


def edit_call(
    session: Session, *, actor: Actor, call_id: int, version: int, facts: CallFacts
) -> Call:
    """Change a call; one that is published changes at once for everybody.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: on ``title``, ``text`` or ``closes_on``.
    """
    _check(facts)
    found = call_by_id(session, call_id)
    earlier = editing.save(session, found, _values(facts), version=version, labels=_LABELS)
    if earlier is not None:
        note(session, actor, found, "edit_call", f"ändrade utlysningen {found.title}", **earlier)
    return found


def _check(facts: CallFacts) -> None:
    if not facts.title.strip():
        raise DomainError("application.call_title_missing", field="title")
    if not facts.text.strip():
        raise DomainError("application.call_text_missing", field="text")
    if facts.closes_on is not None and facts.closes_on < facts.opens_on:
        raise DomainError("application.call_closes_before_opening", field="closes_on")


def _values(facts: CallFacts) -> dict[str, object]:
    return asdict(facts) | {name: getattr(facts, name).strip() for name in _LABELS}


def publish_call(session: Session, *, actor: Actor, call_id: int) -> Call:
    """Let those who may apply see the call; nothing happens when they do already."""
    found = call_by_id(session, call_id)
    if found.published_at is None:
        found.published_at = clock.now()
        note(session, actor, found, "publish_call", f"publicerade utlysningen {found.title}")
    return found


def unpublish_call(session: Session, *, actor: Actor, call_id: int) -> Call:
    """Take the call off the public pages; what has been begun can be finished."""
    found = call_by_id(session, call_id)
    if found.published_at is not None:
        found.published_at = None
        note(session, actor, found, "unpublish_call", f"avpublicerade utlysningen {found.title}")
    return found


_note = history.Noting("frame")


def invite_to_call(
    session: Session,
    *,
    actor: Actor,
    call_id: int,
    colleague: collaborating.Colleague,
    link_of: Callable[[str], str],
    page_of: Callable[[int], str],
) -> Application:
    """Begin an application for a named person, who is told by mail and leads it.

    ``link_of`` makes the one-time link of a new login from its token, ``page_of`` the page of an
    application from its id.

    Raises:
        DomainError: on ``family_name`` or ``email``; ``application.call_closed`` after the last
            day.
    """
    found = call_by_id(session, call_id)
    if found.closes_on is not None and clock.today() > found.closes_on:
        raise DomainError("application.call_closed")
    person = collaborating.let_in(session, actor=actor, colleague=colleague, link_of=link_of)
    made = drafting.create_draft(session, actor=actor, call_id=found.id, collaborator_id=person.id)
    collaborating.mail_invited(session, made, person, colleague, page_of(made.id), actor=actor)
    return made


@dataclass(frozen=True, slots=True)
class Asker:
    """Who asks for a link, and from where."""

    given_name: str
    family_name: str
    email: str
    address: str

    @property
    def name(self) -> str:
        """Return the name as it is printed."""
        return f"{self.given_name} {self.family_name}".strip()


def ask_for_link(
    session: Session,
    *,
    call_id: int,
    asker: Asker,
    link_of: Callable[[str], str],
    login_page: str,
) -> None:
    """Mail a one-time link, or where to log in to somebody who has a login.

    The caller cannot tell the two apart, nor that an e-mail address has had its links for now:
    the answer is the same. ``link_of`` makes a link from a token.

    Raises:
        DomainError: ``application.call_closed``; ``application.too_many_sign_ups`` from the same
            address (10 an hour).
        NotFound: the call is not open to all.
    """
    call = public_call(session, call_id)
    _refuse_closed(call)
    now = clock.now()
    since = now - calls.SIGN_UP_WINDOW
    if sign_ups_since(session, since, address=asker.address) >= calls.SIGN_UPS_PER_ADDRESS:
        raise DomainError("application.too_many_sign_ups")
    email = domain.fold_email(asker.email)
    if sign_ups_since(session, since, email=email) >= calls.SIGN_UPS_PER_EMAIL:
        return
    user = accounts.user_by_email(session, email)
    known = user is not None and (user.password_hash is not None or user.closed_at is not None)
    token = "" if known else secrets.token_urlsafe(32)
    made = SignUp(
        call=call,
        given_name=asker.given_name.strip(),
        family_name=asker.family_name.strip(),
        email=email,
        address=asker.address,
        token_hash=domain.hash_token(token) if token else None,
        created_at=now,
        expires_at=now + calls.SIGN_UP_LIFE,
    )
    session.add(made)
    session.flush()
    if user is not None and user.closed_at is not None:
        return  # only the office opens a login that it has closed
    link = link_of(token) if token else login_page
    notifications.send_sign_up(session, made, name=asker.name, link=link, known=known)


def _refuse_closed(call: Call) -> None:
    if call.state_on(clock.today()) is not calls.CallState.OPEN:
        raise DomainError("application.call_closed")


def tidy(session: Session) -> None:
    """Forget the questions that are too old to be gone on with; the worker calls it."""
    session.execute(delete(SignUp).where(SignUp.created_at < clock.now() - calls.SIGN_UP_KEPT))


def usable_sign_up(session: Session, token: str) -> SignUp:
    """Return what is behind a link that can still be used.

    Raises:
        DomainError: the link is unknown, has been used, or has expired.
    """
    found = sign_up(session, domain.hash_token(token))
    if found is None:
        raise DomainError("application.sign_up_unknown")
    if found.consumed_at is not None:
        raise DomainError("application.sign_up_used")
    if found.expires_at <= clock.now():
        raise DomainError("application.sign_up_expired")
    return found


def use_sign_up(
    session: Session, *, token: str, link_of: Callable[[str], str]
) -> tuple[Application, str]:
    """Consume a link and its like: make person, login and draft; return it and where to go on.

    Called on POST only, since mail scanners open links. ``link_of`` makes the link where a
    password is chosen from its token. Where to go on is empty for somebody who has got a login
    since.

    Raises:
        DomainError: the link cannot be used, or the call has closed.
    """
    found = usable_sign_up(session, token)
    _refuse_closed(found.call)
    own = update(SignUp).filter_by(call_id=found.call_id, email=found.email, consumed_at=None)
    session.execute(own.where(SignUp.token_hash.is_not(None)).values(consumed_at=clock.now()))
    links: list[str] = []

    def remembered(new_token: str) -> str:
        links.append(link_of(new_token))
        return links[-1]

    colleague = collaborating.Colleague(found.given_name, found.family_name, found.email)
    person = collaborating.let_in(session, actor=None, colleague=colleague, link_of=remembered)
    user = db.required(accounts.user_by_email(session, found.email))
    applicant = Actor(user.id, person.id, person.name)
    made = drafting.create_draft(session, actor=applicant, call_id=found.call_id)
    return made, links[-1] if links else ""


_FIRST_YEAR, _LAST_YEAR = 2004, 2100  # the law on coordination is from 2003


def set_frame(
    session: Session,
    *,
    actor: Actor | None,
    year: int,
    ore: int | None,
    source: str = "",
    version: int = 0,
) -> FundFrame:
    """Type the frame of a year that has no adopted budget here; raises as :func:`write_frame`."""
    for decision in filter(None, frame_queries.budgeted(session, year)):
        raise DomainError("frame.budgeted", field="year", year=year, decision=decision)
    return write_frame(session, actor=actor, year=year, ore=ore, source=source, version=version)


def remove_frame(session: Session, *, actor: Actor | None, found: FundFrame) -> None:
    """Leave a year without a frame, since the decision that gave it no longer holds."""
    sentence = f"tog bort ramen för {found.year}, som kom från {found.source}"
    _note(session, actor, found, "removed", sentence, before=found.ore)
    session.delete(found)


def write_frame(
    session: Session, *, actor: Actor | None, year: int, ore: int | None, source: str, version: int
) -> FundFrame:
    """Write what the year's budget leaves for initiatives, in öre, and where that was decided.

    Raises:
        DomainError: on ``year`` or ``ore``.
        EditConflict: when somebody else wrote another amount since ``version``.
    """
    if not _FIRST_YEAR <= year <= _LAST_YEAR:
        raise DomainError("frame.year", field="year")
    if ore is None:
        raise DomainError("frame.no_amount", field="ore")
    if ore < 0:
        raise DomainError("frame.negative", field="ore")
    source = source.strip()
    found = frame_queries.frame_of(session, year)
    if found is None:
        session.add(found := FundFrame(year=year))
    before = found.ore
    texts = [("ore", "Ram", money.kronor(ore), money.kronor(before or 0))]
    if editing.save(session, found, {"ore": ore, "source": source}, version=version, texts=texts):
        sentence = f"satte ramen för {year} till {money.kronor(ore)}"
        _note(session, actor, found, "set", sentence, before=before, source=source)
    return found
