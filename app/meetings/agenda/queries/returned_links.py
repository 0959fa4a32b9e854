"""Where to look for the owner of a link whose key has been replaced."""

from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.personal_links.queries import select_returned_hashes
from app.kernel.core import clock
from app.meetings.agenda.domain.by_link import LINK_LIFETIME
from app.meetings.agenda.models import Meeting, Reply, Summons


def list_recently_summoned(session: Session) -> Sequence[Meeting]:
    """Return the meetings whose links may still work. One that lasts several days is held on the first."""
    is_recent = Meeting.held_on >= clock.today() - 2 * LINK_LIFETIME
    return session.scalars(select(Meeting).where(is_recent, Meeting.id.in_(select(Summons.meeting_id)))).all()


def list_replies_with_returned_links(session: Session) -> Sequence[Reply]:
    """Return the recent replies whose first link has come back in post."""
    is_recent = Reply.asked_for >= clock.today() - LINK_LIFETIME
    return session.scalars(select(Reply).where(is_recent, Reply.token_hash.in_(select_returned_hashes()))).all()
