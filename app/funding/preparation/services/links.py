"""Personal links with which a group's members read an application and give an opinion."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.domain import hash_token
from app.association.accounts.services.send_check import SendCheck, check_before_send
from app.association.organisation import queries as organisation
from app.documents.screening import queries as screening
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import OpinionState
from app.funding.applications.models import Application, ApplicationFile, Opinion, Preparation
from app.funding.applications.notifications import build_application_url
from app.funding.preparation import queries
from app.funding.preparation.domain import Ground, LinkHolder
from app.funding.preparation.models import OpinionLink
from app.funding.preparation.services import opinions
from app.kernel.core import clock
from app.kernel.core.settings import absolute_url
from app.kernel.mail.templating import render_text

if TYPE_CHECKING:
    from app.association.organisation.queries import SeatRow

PATH = "/svara/yttrande"  # the proxy does not log /svara/ (docs/operations/security.md)
_TOKEN_BYTES = 32  # the length that the outbox recognises and encrypts


def list_unanswered_seats(session: Session, round_: Preparation) -> list[SeatRow]:
    """Return one seat per e-mail address of those whose organisation has not answered."""
    waiting = {row.member_organisation_id for row in round_.opinions if row.state is OpinionState.OPEN}
    seats = organisation.list_seats_on(session, body_id=round_.body_id, day=clock.today())
    by_email = {seat.email.lower(): seat for seat in seats if seat.email and seat.member_organisation_id in waiting}
    return list(by_email.values())


def issue_link(session: Session, round_: Preparation, seat: SeatRow) -> str:
    """Return an e-mail paragraph with a new personal link, or with a login link.

    A confidential application or a closed login gets no personal link.
    """
    application = round_.application
    if queries.is_confidential(session, application) or queries.has_closed_login(session, seat.person_id):
        url = build_application_url(application, "/beredning/yttrande")
        return render_text("funding/preparation/email/_login_link.txt", link=url)
    token = secrets.token_urlsafe(_TOKEN_BYTES)
    session.add(
        OpinionLink(
            preparation_id=round_.id,
            person_id=seat.person_id,
            email=seat.email.lower(),
            token_hash=hash_token(token),
            created_at=clock.now(),
        )
    )
    url = absolute_url(f"{PATH}/{token}")
    return render_text("funding/preparation/email/_personal_link.txt", link=url)


def check_request(session: Session, application: Application, body_ids: Sequence[int]) -> SendCheck:
    """Run the pre-send e-mail check for a request for opinions to these groups.

    See ``issue_link`` for who gets a personal link.
    """
    person_ids = {
        seat.person_id
        for seat in organisation.list_all_seats_on(session, clock.today())
        if seat.body_id in body_ids and seat.member_organisation_id is not None
    }
    with_link: set[int] = set()
    if person_ids and not queries.is_confidential(session, application):
        with_link = {row.id for row in accounts.list_people(session) if row.closed_at is None}
    return check_before_send(session, person_ids, with_own_link=with_link)


def delete_opinion_links(session: Session, round_: Preparation) -> None:
    session.execute(delete(OpinionLink).filter_by(preparation_id=round_.id))


@dataclass(frozen=True, slots=True)
class LinkAccess:
    """What a valid link opens: one round, and in it the opinions of the holder's organisations."""

    holder: LinkHolder
    round: Preparation
    opinions: list[Opinion]


def resolve_link(session: Session, token: str) -> LinkAccess | None:
    """Return the round and opinions that a token now gives access to, or None."""
    link = queries.find_link(session, hash_token(token))
    if link is None or queries.has_closed_login(session, link.person_id):
        return None
    round_ = queries.get_round(session, link.preparation_id)
    seats = organisation.list_seats_on(session, body_id=round_.body_id, day=clock.today())
    seat = next((row for row in seats if row.person_id == link.person_id), None)
    own_opinions = queries.list_own_opinions(session, round_, link.person_id)
    if seat is None or seat.email.lower() != link.email or not own_opinions:
        return None
    return LinkAccess(LinkHolder(seat.person_id, seat.name), round_, own_opinions)


def list_files(session: Session, round_: Preparation) -> tuple[list[ApplicationFile], list[ApplicationFile]]:
    """Return the attachments that a link opens, and those that need a login (rules O3, GDPR)."""
    access = application_queries.load_access(session, round_.application)
    files = application_queries.list_effective_attachments(session, access)
    names = {file.file_version.sha256: file.title for file in files}
    findings = screening.list_file_findings(session, names)
    withheld = queries.list_confidential_files(session, names) | {
        finding.sha256 for finding in screening.list_unapproved_findings(session, findings)
    }
    return (
        [file for file in files if file.file_version.sha256 not in withheld],
        [file for file in files if file.file_version.sha256 in withheld],
    )


def submit_opinion(
    session: Session, /, *, holder: LinkHolder, opinion: Opinion, ground: Ground | None, **values: Any
) -> None:
    """Save and lock an opinion, or with ``ground`` a recusal, for a link holder.

    It takes the values and raises the errors of ``save_opinion``.
    """
    common: dict[str, Any] = {"actor": holder, "opinion_id": opinion.id}
    opinions.save_opinion(session, **common, version=opinion.version_id, ground=ground, **values)
    session.flush()
    if ground:
        opinions.recuse(session, **common, version=opinion.version_id, ground=ground, text=opinion.text)
    else:
        opinions.send_opinion(session, **common, version=opinion.version_id)
