"""Deciding what may go out; looking through files is the worker's."""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.kernel import clock, history
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.kernel.finding import WHAT_WORDS, Find, personal_number_spans
from app.release import queries
from app.release.models import Release


def still_inside(
    session: Session,
    *,
    actor: Actor | None,
    finds: Iterable[Find],
    reason: str = "",
    is_none: bool = False,
) -> list[Find]:
    """Return what may not go out; with a reason all of it is let out, and is not asked about again.

    ``is_none`` when the reason tells that it is something else than it looks like.

    Raises:
        DomainError: ``release.holds_number`` on ``release_reason``.
    """
    left = queries.undecided(session, finds)
    if not left or not reason.strip():
        return left
    if personal_number_spans(reason):
        raise DomainError("release.holds_number", field="release_reason")
    for one in left:
        what = WHAT_WORDS[one.what]
        sentence = (
            f"angav att det som ser ut som {what} i {one.where} är något annat"
            if is_none
            else f"lät {what} i {one.where} gå ut"
        )
        made = Release(
            key=queries.key_of(one),
            what=one.what,
            found_in=one.where,
            reason=reason.strip(),
            decided_at=clock.now(),
            decided_by=actor.name if actor else history.SYSTEM,
        )
        session.add(made)
        history.Noting("release")(session, actor, made, "let_out", f"{sentence}: {made.reason}")
    return []
