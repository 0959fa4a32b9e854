"""Replace the personal links in a summons when they have come back in an incoming e-mail (ADR 72).

A personal link works without a login, so one that is quoted in a reply could be used by whoever reads that e-mail. The
package ``personal_links`` therefore revokes it, and e-mails its owner a new one. This module describes a summons's two
kinds of link to that package: one to reply, and one to read the documents. For each it finds the owner (a ``Holder``)
from the old token, with a function that builds the new URL.
"""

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
from app.meetings.agenda.queries.summons.replies import is_still_summoned
from app.meetings.agenda.queries.summons.returned_links import list_recently_summoned
from app.meetings.agenda.services.summons import personal_links, replies


def list_link_kinds() -> list[LinkKind]:
    return [
        LinkKind(
            LinkShape("/sammantraden/svar/<token>"),
            "för att svara på kallelsen",
            _find_reply_link_owner,
            partial(_find_new_path_for_owner, _find_reply_link_owner),
        ),
        LinkKind(
            LinkShape("/handlingar/<int:meeting_id>/<token>"),
            "till sammanträdets handlingar",
            _find_papers_link_owner,
            partial(_find_new_path_for_owner, _find_papers_link_owner),
        ),
    ]


def _find_reply_link_owner(session: Session, token: str) -> Holder | None:
    reply = replies.find_reply_by_token(session, token)
    if reply is None or not is_still_summoned(session, reply):
        return None
    person = reply.person
    meeting = queries.get_meeting(session, reply.meeting_id)

    def build_url() -> str:
        return replies.build_reply_url(replies.seal_token(session, meeting, person.id, person.email))

    return Holder(person.name, person.email, person, build_url)


def _find_papers_link_owner(session: Session, token: str) -> Holder | None:
    for meeting in list_recently_summoned(session):  # only the token is given, so each meeting is tried
        if person_id := personal_links.find_link_owner_id(session, meeting, token, actor=None):
            person = accounts.get_person_entity(session, person_id)
            return Holder(person.name, person.email, person, partial(_build_papers_url, session, meeting, person_id))
    return None


def _build_papers_url(session: Session, meeting: Meeting, person_id: int) -> str:
    return personal_links.map_personal_links(session, meeting)[person_id]


def _find_new_path_for_owner(
    find_owner: Callable[[Session, str], Holder | None], session: Session, token: str, actor: Actor | None
) -> str:
    """Return the path to redirect to if the visitor of a revoked link is its owner and logged in, else ""."""
    if actor is None:
        return ""
    owner = find_owner(session, token)
    if owner is None or owner.filed_under.id != actor.person_id:  # filed_under is the owner's Person
        return ""
    return urlsplit(owner.renew()).path  # renew() only computes the URL, and writes nothing
