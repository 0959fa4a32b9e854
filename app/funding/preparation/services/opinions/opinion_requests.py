"""Asking a group's members for opinions: one e-mail and one link for all that a meeting will treat."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.services.entry_links import issue_link_by_address
from app.association.organisation.queries import departures as departure_queries
from app.association.organisation.queries import seats as seat_queries
from app.association.outgoing import services as outgoing
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import ApplicationKind, OpinionState
from app.funding.applications.models import Opinion, Preparation
from app.funding.applications.notifications import Recipient, build_application_path
from app.funding.applications.services import get_case_id, record_audit
from app.funding.preparation import domain, notifications, queries
from app.funding.preparation.services.opinions import member_opinions, personal_links
from app.funding.rulings.domain.clauses import describe_application
from app.funding.rulings.queries import build_subject
from app.funding.rulings.queries.history import load_history
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.mail.templates import OwnLines, render_email, render_text

if TYPE_CHECKING:
    from app.association.organisation.queries.seats import SeatRow


@dataclass(frozen=True, slots=True)
class Batch:
    """The open rounds that one e-mail asks about: those of one meeting, or a confidential one alone."""

    rounds: list[Preparation]
    is_secret: bool

    @property
    def first(self) -> Preparation:
        return self.rounds[0]

    def list_waiting(self, member_ids: set[int | None]) -> list[Preparation]:
        """List the rounds in which any of these organisations has not answered."""
        return [
            round_
            for round_ in self.rounds
            if any(o.state is OpinionState.OPEN and o.member_organisation_id in member_ids for o in round_.opinions)
        ]


@dataclass(frozen=True, slots=True)
class Addressee:
    """A person who owes opinions, and the rounds that she owes them in."""

    seat: SeatRow
    waiting: list[Preparation]

    @property
    def recipient(self) -> Recipient:
        return Recipient(self.seat.name, self.seat.email)


def list_batches(session: Session) -> list[Batch]:
    """Group the open rounds in which the members have been asked for written opinions."""
    rounds = [r for r in queries.list_open_rounds(session) if not (r.meeting_only or r.awaits_summons)]
    secret_ids = queries.filter_confidential_ids(session, [r.application_id for r in rounds]) if rounds else set()
    batches: dict[tuple[int, int | None, int | None], Batch] = {}
    for round_ in rounds:
        is_secret = round_.application_id in secret_ids
        key = (round_.body_id, round_.meeting_id, round_.id if is_secret else None)
        batches.setdefault(key, Batch([], is_secret)).rounds.append(round_)
    return list(batches.values())


def list_addressees(session: Session, batch: Batch) -> list[Addressee]:
    """List, once for each e-mail address, those whose organisations have not answered everything."""
    seats_by_email: dict[str, list[SeatRow]] = {}
    for seat in seat_queries.list_seats_on(session, body_id=batch.first.body_id, day=clock.today()):
        if seat.member_organisation_id and departure_queries.may_email(session, seat.email):
            seats_by_email.setdefault(seat.email.lower(), []).append(seat)
    addressees = []
    for seats in seats_by_email.values():
        # Two people may share a mailbox. The link is then for one who still owes an opinion.
        owing = [seat for seat in seats if batch.list_waiting({seat.member_organisation_id})]
        if owing:
            member_ids = {seat.member_organisation_id for seat in owing if seat.person_id == owing[-1].person_id}
            addressees.append(Addressee(owing[-1], batch.list_waiting(member_ids)))
    return addressees


def build_personal_part(session: Session, batch: Batch, addressee: Addressee) -> str:
    """Return the paragraphs on what waits for a person, with a new personal link.

    A confidential application or a closed login needs a login: she gets a link to it, one that creates it, or none.
    """
    waiting = addressee.waiting
    needs_login = batch.is_secret or queries.has_closed_login(session, addressee.seat.person_id)
    if needs_login:
        path = build_application_path(waiting[0].application, "/beredning/yttrande")
        link = issue_link_by_address(session, email=addressee.seat.email, target=path)
    else:
        link = personal_links.issue_link(session, batch.rounds, addressee.seat)
    meeting = batch.first.meeting
    described = [] if batch.is_secret else waiting  # this part is sent as it is
    sentences = application_queries.map_one_sentences(session, [round_.application_id for round_ in described])
    return render_text(
        "funding/preparation/email/_personal_part.txt",
        descriptions=[_describe(session, round_, sentences.get(round_.application_id, "")) for round_ in described],
        group=batch.first.group,
        meeting=meeting if meeting and meeting.held_on >= clock.today() else None,
        needs_login=needs_login,
        link=link,
    )


def _describe(session: Session, round_: Preparation, sentence: str) -> str:
    application = round_.application
    is_extension = application.kind is ApplicationKind.EXTENSION
    return render_text(
        "funding/preparation/email/_application.txt",
        summary=describe_application(build_subject(application), application.applied_ore),
        granted_until=application.extends.ends_on if is_extension and application.extends else None,
        sentence=sentence,
        referral=load_history(session, application).last_referral,
    )


def request_opinions(
    session: Session, rounds: Iterable[Preparation], own_lines: OwnLines | None = None, *, is_resumed: bool = False
) -> int:
    """E-mail those who have not answered in these rounds, and return the number of e-mails.

    Each person gets one e-mail for a meeting. It lists all that she owes for that meeting.
    """
    session.flush()
    new_rounds = set(rounds)
    for round_ in new_rounds:
        round_.is_due_day_untold = round_.awaits_summons = False
    count = 0
    for batch in (batch for batch in list_batches(session) if new_rounds.intersection(batch.rounds)):
        for addressee in (a for a in list_addressees(session, batch) if new_rounds.intersection(a.waiting)):
            days = [round_.by_when for round_ in addressee.waiting]
            email = render_email(
                "funding/preparation/email/opinion_request.txt",
                names=[round_.application.name for round_ in addressee.waiting],
                prefix=domain.TO_GROUP,
                group=batch.first.group,
                due_on=min((day for day in days if day and day >= clock.today()), default=None),
                resumed=[
                    round_.application.name for round_ in addressee.waiting if is_resumed and round_ in new_rounds
                ],
            )
            email = replace(email, own_lines=own_lines).with_paragraphs(build_personal_part(session, batch, addressee))
            notifications.queue_to_member(session, addressee.waiting[0], email, addressee.recipient)
            count += 1
    return count


def leave_summons(round_: Preparation) -> None:
    """Note that a round leaves a coming meeting, whose summons then no longer opens it. The group is asked again."""
    meeting = round_.meeting
    if meeting and meeting.calendar_sequence and meeting.held_on >= clock.today():
        round_.awaits_summons = round_.open and not round_.meeting_only


def request_unless_summons_is_due(session: Session, rounds: Iterable[Preparation]) -> None:
    """Ask for opinions in the rounds that await a summons which will not come. Call it when their meeting changes."""
    waiting = [round_ for round_ in rounds if round_.awaits_summons and round_.position is None]
    request_opinions(session, [round_ for round_ in waiting if not (round_.meeting and round_.meeting.is_summons_due)])


def request_with_own_lines(session: Session, actor: Actor, rounds: Sequence[Preparation], text: str) -> None:
    """Ask for opinions. Lines of the sender's own are sent at once, and registered in each application's case."""
    if not text.strip():
        for round_ in rounds:
            round_.awaits_summons = True
        request_unless_summons_is_due(session, rounds)
        return
    session.flush()
    batches = [batch for batch in list_batches(session) if set(rounds) & set(batch.rounds)]
    is_emailed = any(list_addressees(session, batch) for batch in batches)
    about = [row for round_ in rounds for row in (round_.application, round_)]  # a new round has no lasting id yet
    lines = db.require(outgoing.accept_own_lines(session, actor, text, about=about, is_emailed=is_emailed))
    request_opinions(session, rounds, lines)
    for round_ in rounds:
        outgoing.register_typed_text(
            session,
            actor,
            lines.text,
            case_id=get_case_id(round_.application),
            content="Följebrev till begäran om yttrande",
            counterpart=round_.group,
            sources=[(other, "") for batch in batches for other in batch.rounds],  # an e-mail may be under any
        )


def reopen_opinion(session: Session, *, actor: Actor, opinion_id: int, reason: str) -> Opinion:
    """Let a member answer again, starting from what it sent, and tell its people why. Return the new opinion.

    Raises:
        DomainError: ``opinion.not_reopenable``, ``preparation.none_open``, or on ``reason``.
    """
    sent = queries.get_opinion(session, opinion_id)
    round_ = member_opinions.require_open_round(queries.get_round(session, sent.preparation_id))
    if sent.state is OpinionState.OPEN or sent.by_office or sent.replaced_at:
        raise DomainError("opinion.not_reopenable")
    if not (reason := reason.strip()):
        raise DomainError("opinion.reopen_reason_missing", field="reason")
    outgoing.check_typed_text(session, round_.application, reason=reason)
    reopened = member_opinions.replace_with_draft(session, round_, sent, reason)
    record_audit(
        session, actor, round_.application, "opinion_reopened", f"öppnade yttrandet från {sent.organisation} igen"
    )
    _notify_of_reopening(session, round_, reopened)
    return reopened


def _notify_of_reopening(session: Session, round_: Preparation, reopened: Opinion) -> None:
    batch = Batch([round_], queries.is_confidential(session, round_.application))
    email = render_email(
        "funding/preparation/email/opinion_reopened.txt",
        name=round_.application.title,
        member=reopened.organisation,
        why="" if batch.is_secret else reopened.reopened_for,
        due_on=round_.by_when if round_.by_when and round_.by_when >= clock.today() else None,
    )
    for addressee in list_addressees(session, batch):
        if addressee.seat.member_organisation_id == reopened.member_organisation_id:
            personal = email.with_paragraphs(build_personal_part(session, batch, addressee))
            notifications.queue_to_member(session, round_, personal, addressee.recipient)
