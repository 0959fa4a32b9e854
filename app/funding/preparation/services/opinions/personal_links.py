"""Personal links with which a group's members read applications and give their opinions."""

import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.domain.login_limits import hash_token
from app.association.accounts.services.send_check import SendCheck, check_before_send
from app.association.organisation.queries import seats as seat_queries
from app.association.personal_links.domain import LinkShape
from app.association.personal_links.services import Holder, LinkKind, replace_token
from app.documents.screening import queries as screening
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import OpinionState
from app.funding.applications.models import Application, ApplicationFile, Opinion, Preparation
from app.funding.preparation import queries
from app.funding.preparation.domain import LinkHolder
from app.funding.preparation.models import OpinionLink
from app.funding.preparation.services.group_meeting import recipients
from app.kernel.core import clock
from app.kernel.core.settings import absolute_url
from app.kernel.database import secrecy

if TYPE_CHECKING:
    from app.association.organisation.queries.seats import SeatRow

PATH = "/svara/yttrande"  # the proxy does not log /svara/ (docs/operations/security.md)
_TOKEN_BYTES = 32  # the length that the outbox recognises and encrypts


def issue_link(session: Session, rounds: Sequence[Preparation], seat: SeatRow) -> str:
    """Return the URL of a new personal link to the rounds.

    The person's earlier links to any of them open them all from now on, so it does not matter which e-mail she uses.
    """
    email, round_ids = seat.email.lower(), [round_.id for round_ in rounds]
    earlier = queries.list_links_of(session, seat.person_id, email, round_ids)
    stored = {(link.token_hash, link.preparation_id) for link in earlier}
    token = secrets.token_urlsafe(_TOKEN_BYTES)
    session.add_all(
        OpinionLink(
            preparation_id=round_id,
            person_id=seat.person_id,
            email=email,
            token_hash=token_hash,
            created_at=clock.now(),
        )
        for token_hash in {hash_token(token), *(link.token_hash for link in earlier)}
        for round_id in round_ids
        if (token_hash, round_id) not in stored
    )
    return absolute_url(f"{PATH}/{token}")


def check_request(session: Session, application: Application, body_ids: Sequence[int]) -> SendCheck:
    """Run the pre-send e-mail check for a request for opinions to these groups.

    See ``opinion_requests.build_personal_part`` for who gets a personal link.
    """
    person_ids = {
        seat.person_id
        for seat in seat_queries.list_all_seats_on(session, clock.today())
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
    """What a valid link opens: rounds, and in them the opinions of the holder's organisations."""

    holder: LinkHolder
    email: str
    rounds: list[Preparation]
    opinions: list[Opinion]
    # The rounds that have been marked as confidential since, and need a login.
    secret_rounds: list[Preparation]

    def get_round(self, opinion: Opinion) -> Preparation:
        return next(round_ for round_ in self.rounds if round_.id == opinion.preparation_id)

    def name_draft(self, opinion: Opinion) -> str:
        """Name the holder's draft on her device. It is the same through the request and every reminder."""
        return f"{self.holder.person_id}:{opinion.id}"


def describe_drafts(token: str, link: LinkAccess | None) -> dict[str, object]:
    """Tell the device which of its drafts may stay (ADR 84). A link that no longer works keeps none."""
    mark = hash_token(f"draft:{token}")[:16]
    if link is None:
        return {"link": mark, "open": [], "closed": []}
    waiting = [row for row in link.opinions if row.state is OpinionState.OPEN]
    closed = [row for row in link.opinions if row not in waiting]
    closed += [row for round_ in link.secret_rounds for row in round_.opinions]
    return {
        "link": mark,
        "open": [link.name_draft(row) for row in waiting],
        "closed": [link.name_draft(row) for row in closed],
    }


def resolve_link(session: Session, token: str) -> LinkAccess | None:
    """Return the rounds and opinions that a token now gives access to, or None.

    The token is that of a request, or that of a meeting's summons, which opens the meeting's rounds to a member.
    """
    if rows := queries.list_links(session, hash_token(token)):
        email, person_id, round_ids = rows[0].email, rows[0].person_id, [row.preparation_id for row in rows]
    elif recipient := recipients.resolve_link(session, token):
        email, person_id = recipient.email, None
        round_ids = [round_.id for round_ in queries.list_meeting_rounds(session, recipient.sending.meeting_id)]
    else:
        return None
    if not (open_rounds := queries.list_open_rounds_among(session, round_ids)):
        return None
    seats = [s for s in recipients.list_seats(session, open_rounds[0].body_id, email) if s.member_organisation_id]
    if person_id is None and seats:  # of those who share a mailbox, the link is for the last
        person_id = seats[-1].person_id
    seats = [seat for seat in seats if seat.person_id == person_id]
    if not seats or queries.has_closed_login(session, seats[0].person_id):
        return None
    member_ids = {seat.member_organisation_id for seat in seats}
    own_rounds = [r for r in open_rounds if any(o.member_organisation_id in member_ids for o in r.opinions)]
    if not own_rounds:
        return None
    secret_ids = queries.filter_confidential_ids(session, [round_.application_id for round_ in own_rounds])
    rounds = [round_ for round_ in own_rounds if round_.application_id not in secret_ids]
    return LinkAccess(
        holder=LinkHolder(seats[0].person_id, seats[0].name),
        email=seats[0].email,
        rounds=rounds,
        opinions=[o for round_ in rounds for o in round_.opinions if o.member_organisation_id in member_ids],
        secret_rounds=[round_ for round_ in own_rounds if round_.application_id in secret_ids],
    )


def list_files(session: Session, access: Access) -> tuple[list[ApplicationFile], list[ApplicationFile]]:
    """Return the attachments that a link opens, and those that need a login (rules O3, GDPR)."""
    files = application_queries.list_effective_attachments(session, access)
    names = {file.file_version.sha256: file.title for file in files}
    findings = screening.list_file_findings(session, names)
    withheld = secrecy.map_file_grounds(session, names).keys() | {
        finding.sha256 for finding in screening.list_unapproved_findings(session, findings)
    }
    return (
        [file for file in files if file.file_version.sha256 not in withheld],
        [file for file in files if file.file_version.sha256 in withheld],
    )


def list_link_kinds() -> list[LinkKind]:
    return [LinkKind(LinkShape(f"{PATH}/<token>"), "för att lämna yttrande", _find_holder)]


def _find_holder(session: Session, token: str) -> Holder | None:
    if holder := recipients.find_holder(session, token):
        return holder
    link = resolve_link(session, token)
    if link is None:
        return None
    person = accounts.get_person_entity(session, link.holder.person_id)
    rows = queries.list_links(session, hash_token(token))
    return Holder(link.holder.name, link.email, person, partial(replace_token, PATH, *rows))
