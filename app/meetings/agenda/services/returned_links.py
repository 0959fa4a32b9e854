"""New links to a summons, for those whose links have come back in post."""

from collections.abc import Callable
from functools import partial
from urllib.parse import urlsplit

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.personal_links.domain import LinkShape
from app.association.personal_links.services import Holder, LinkKind
from app.kernel.core.actor import Actor
from app.meetings.agenda import queries
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.replies import is_still_summoned
from app.meetings.agenda.queries.returned_links import list_recently_summoned
from app.meetings.agenda.services import by_link, replying


def list_link_kinds() -> list[LinkKind]:
    return [
        LinkKind(
            LinkShape("/sammantraden/svar/<token>"),
            "för att svara på kallelsen",
            _find_replier,
            partial(_open_if_own, _find_replier),
        ),
        LinkKind(
            LinkShape("/handlingar/<int:meeting_id>/<token>"),
            "till sammanträdets handlingar",
            _find_reader,
            partial(_open_if_own, _find_reader),
        ),
    ]


def _find_replier(session: Session, token: str) -> Holder | None:
    reply = replying.find_reply_by_token(session, token)
    if reply is None or not is_still_summoned(session, reply):
        return None
    person = reply.person
    meeting = queries.get_meeting(session, reply.meeting_id)

    def build_url() -> str:
        return replying.build_reply_url(replying.seal_token(session, meeting, person.id, person.email))

    return Holder(person.name, person.email, person, build_url)


def _find_reader(session: Session, token: str) -> Holder | None:
    for meeting in list_recently_summoned(session):
        if person_id := by_link.find_link_owner_id(session, meeting, token, None):
            person = accounts.get_person_entity(session, person_id)
            return Holder(person.name, person.email, person, partial(_build_papers_url, session, meeting, person_id))
    return None


def _build_papers_url(session: Session, meeting: Meeting, person_id: int) -> str:
    return by_link.map_personal_links(session, meeting)[person_id]


def _open_if_own(
    find_holder: Callable[[Session, str], Holder | None], session: Session, token: str, actor: Actor | None
) -> str:
    """Lead an owner who is logged in straight to her new link. It is derived, so nothing is written."""
    holder = find_holder(session, token) if actor else None
    return urlsplit(holder.renew()).path if holder and actor and holder.filed_under.id == actor.person_id else ""
