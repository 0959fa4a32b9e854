"""Queries for tracing a personal link that has come back to the association in an incoming e-mail (ADR 72).

A summons has links that work without a login. A reply may quote them, and whoever reads that e-mail could then use
them. So such a link is revoked, and its owner is sent a new one.
"""

from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.personal_links.queries import select_returned_hashes
from app.kernel.core import clock
from app.meetings.agenda.domain.summons.personal_links import LINK_LIFETIME
from app.meetings.agenda.models import Meeting, Reply, Summons


def list_recently_summoned(session: Session) -> Sequence[Meeting]:
    """List the summoned meetings whose personal links may still be valid."""
    # The lifetime is doubled as a margin: held_on is only the first day of a meeting that lasts several.
    is_recent = Meeting.held_on >= clock.today() - 2 * LINK_LIFETIME
    return session.scalars(select(Meeting).where(is_recent, Meeting.id.in_(select(Summons.meeting_id)))).all()


def list_replies_with_returned_links(session: Session) -> Sequence[Reply]:
    """List the recent requests to answer a summons whose original link has appeared in an incoming e-mail."""
    is_recent = Reply.asked_for >= clock.today() - LINK_LIFETIME  # ``asked_for`` is the meeting's day
    return session.scalars(select(Reply).where(is_recent, Reply.token_hash.in_(select_returned_hashes()))).all()
