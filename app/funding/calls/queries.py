"""Public calls, their applications, and those who have signed up."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

from sqlalchemy import ColumnElement, and_, func, or_, select
from sqlalchemy.orm import Session, contains_eager, joinedload

from app.funding.applications.domain.states import ONGOING
from app.funding.applications.models import Application, Call, EarlierCall
from app.funding.calls.models import SignUp
from app.funding.figures.domain.secrecy import mask_names
from app.funding.initiatives.queries.names import list_secret_names
from app.kernel.core.errors import NotFound
from app.kernel.database.prepared_statements import Statement, execute, prepared


def build_public_filter(today: date) -> ColumnElement[bool]:
    """Build the SQL condition for published calls that are open to all and not closed."""
    return and_(
        Call.published_at.is_not(None),
        Call.open_to_all,
        ~Call.is_called_off,
        or_(Call.closes_on.is_(None), Call.closes_on >= today),
    )


def list_public_calls(session: Session, today: date) -> Sequence[Call]:
    """List the calls that are open to all and not closed, earliest closing date first."""
    return session.scalars(
        select(Call)
        .where(build_public_filter(today))
        .order_by(Call.closes_on.is_(None), Call.closes_on, Call.opens_on, Call.id)
    ).all()


@dataclass(frozen=True, slots=True)
class PublicCall:
    """A call as the public reads it: without the names of secret initiatives (rule O3)."""

    id: int
    title: str
    text: str
    criteria: str
    opens_on: date
    closes_on: date | None


def mask_call(session: Session, call: Call) -> PublicCall:
    """Return a call's public texts, with secret initiatives' names masked (rule O3)."""
    names = list_secret_names(session)
    title, text, criteria = (mask_names(text, names) for text in (call.title, call.text, call.criteria))
    return PublicCall(call.id, title, text, criteria, call.opens_on, call.closes_on)


def get_public_call(session: Session, call_id: int) -> Call:
    """Return a call that the public may read; raises NotFound for drafts and invitations."""
    call = session.get(Call, call_id)
    if call is None or not call.open_to_all or call.published_at is None:
        raise NotFound
    return call


def find_sign_up(session: Session, token_hash: str) -> SignUp | None:
    """Find a sign-up by token hash, with its call; locked in a write transaction."""
    return session.scalar(
        select(SignUp)
        .where(SignUp.token_hash == token_hash)
        .options(joinedload(SignUp.call))
        .with_for_update(of=SignUp)
    )


def count_sign_ups_since(session: Session, since: datetime, *, email: str = "", address: str = "") -> int:
    """Count the recent sign-ups for an e-mail address, or from a network address."""
    condition = SignUp.email == email if email else SignUp.address == address
    statement = select(func.count()).select_from(SignUp).where(condition, SignUp.created_at > since)
    return session.scalar(statement) or 0


def list_call_applications(session: Session, call_id: int) -> Sequence[Application]:
    """List a call's applications, including drafts, oldest first."""
    return session.scalars(select(Application).where(Application.call_id == call_id).order_by(Application.id)).all()


def list_movable_applications(session: Session, call_id: int) -> Sequence[Application]:
    """List the undecided applications and the drafts of other calls or of none, apart from changes of a grant."""
    elsewhere = or_(Application.call_id.is_(None), Application.call_id != call_id)
    statement = select(Application).where(elsewhere, Application.state.in_(ONGOING), Application.extends_id.is_(None))
    return session.scalars(statement.options(joinedload(Application.call)).order_by(Application.id)).all()


def list_unsettled(session: Session) -> Sequence[EarlierCall]:
    """List the earlier terms that undecided applications and drafts still go by, oldest first."""
    return execute(session, _select_unsettled()).scalars().all()


@prepared
def _select_unsettled() -> Statement:
    return (
        select(EarlierCall)
        .join(EarlierCall.application)
        .where(~EarlierCall.is_settled, Application.state.in_(sorted(ONGOING)))
        .options(contains_eager(EarlierCall.application).joinedload(Application.call))
        .order_by(EarlierCall.id)
    )
