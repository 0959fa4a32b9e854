"""A preparation round: assign, request opinions, set the position, close (PREP)."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation
from app.association.register.domain import RecusalHint
from app.funding.applications import domain as application_domain
from app.funding.applications import notifications, queries
from app.funding.applications.models import Application, Opinion, Preparation
from app.funding.applications.notifications import Recipient, get_screening_place
from app.funding.applications.services import IN_OPINION, advance, note, refuse_personal_numbers
from app.funding.preparation import domain
from app.funding.preparation import queries as rows
from app.funding.preparation.domain import Sitting
from app.funding.preparation.services import links, opinions
from app.funding.rulings.domain import asked
from app.funding.rulings.queries import matter_of
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, editing
from app.kernel.mail.templating import render_email

if TYPE_CHECKING:
    from app.association.organisation.models import Body


def request_opinions(session: Session, round_: Preparation) -> int:
    """E-mail a personal link to each member who has not answered; return how many."""
    application = round_.application
    summary = asked(matter_of(application), application.applied_ore)
    is_extension = application.kind is application_domain.ApplicationKind.EXTENSION
    email = render_email(
        "funding/preparation/email/opinion_request.txt",
        application=application,
        prefix=domain.TO_GROUP,
        summary=summary,
        granted_until=application.extends.ends_on if is_extension and application.extends else None,
        group=round_.group,
        due_on=round_.by_when,
    )
    return sum(
        notifications.queue_emails(
            session,
            application,
            email.with_paragraphs(links.issue_link(session, round_, seat)),
            to=[Recipient(seat.name, seat.email)],
        )
        for seat in links.list_unanswered_seats(session, round_)
    )


def request_again(session: Session, *, actor: Actor, application_id: int) -> int:
    """Send the request again, for instance after an address was corrected; return to how many.

    Raises:
        DomainError: ``preparation.none_open``, ``preparation.nobody_to_ask``.
    """
    round_ = opinions.going_on(rows.open_preparation(session, application_id))
    if round_.meeting_only or not (count := request_opinions(session, round_)):
        raise DomainError("preparation.nobody_to_ask")
    note(session, actor, round_.application, "request_again", "skickade begäran om yttrande igen")
    return count


def call_off(session: Session, *, application: Application, preparation: Preparation) -> None:
    """E-mail the group's members that the application has been withdrawn."""
    if preparation.meeting_only:
        return
    email = render_email(
        "funding/preparation/email/opinion_not_needed.txt",
        application=application,
        prefix=domain.TO_GROUP_NO_MORE,
    )
    notifications.queue_emails(
        session, application, email, to=_people(session, preparation.body_id)
    )


def _people(session: Session, body_id: int) -> list[Recipient]:
    """Return everybody who speaks for a member in the group."""
    seats = organisation.list_seats_on(session, body_id=body_id, day=clock.today())
    return [Recipient(seat.name, seat.email) for seat in seats if seat.member_organisation_id]


def assign(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    body_id: int,
    meets_on: date | None = None,
    due_on: date | None = None,
    meeting_only: bool = False,
    notify: bool = False,
) -> Preparation:
    """Start a round in a group, with one opinion per member seated there today (PREP).

    ``meets_on`` is the date of the group's meeting, ``due_on`` the due date for opinions. An open
    round in another group is closed; its sent opinions stay. With ``notify`` the group's people get
    an e-mail. With ``meeting_only`` the group takes its position at a meeting, which may already
    have been held, and nobody is asked.

    Raises:
        DomainError: on ``body_id`` or ``due_on``; ``transition.not_allowed`` or
            ``transition.blocked`` when the application cannot be prepared now.
    """
    application = queries.application(session, application_id)
    body = opinions.group(session, body_id)
    members = rows.seated_members(session, body_id=body.id, day=clock.today())
    if not members and not meeting_only:
        raise DomainError("preparation.nobody_seated", field="body_id", body=body.name)
    domain.check_due(due_on, meets_on, today=clock.today(), meeting_only=meeting_only)
    _begin(session, actor, application, body)
    last = rows.last_preparation(session, application.id)
    made = Preparation(
        application_id=application.id,
        number=last.number + 1 if last else 1,
        body_id=body.id,
        meeting=opinions.meeting_of_day(session, actor=actor, body=body, day=meets_on),
        due_on=due_on,
        meeting_only=meeting_only,
        assigned_at=clock.now(),
        opinions=[
            Opinion(member_organisation_id=member.id, position=place)
            for place, member in enumerate(members, start=1)
        ],
    )
    session.add(made)
    session.flush()
    if notify and not meeting_only:
        request_opinions(session, made)
    return made


def assign_to_meeting(
    session: Session, *, actor: Actor, meeting_id: int, application_id: int
) -> Preparation:
    """Take up a registered application at a group's meeting, without asking for opinions.

    Raises:
        DomainError: ``transition.not_allowed`` when a group already has it; as :func:`assign`.
    """
    meeting = rows.group_meeting(session, meeting_id)
    state = queries.application(session, application_id).state
    if state is not application_domain.ApplicationState.REGISTERED:
        raise DomainError("transition.not_allowed")
    return assign(
        session,
        actor=actor,
        application_id=application_id,
        body_id=meeting.body_id,
        meets_on=meeting.held_on,
        meeting_only=True,
    )


def _begin(session: Session, actor: Actor, application: Application, body: Body) -> None:
    """Move the application into preparation, or close its open round if it is there."""
    sentence = f"gav ansökan till {body.name} för beredning"
    if application.state is not application_domain.ApplicationState.IN_PREPARATION:
        advance(session, actor, application, application_domain.ApplicationEvent.PREPARE, sentence)
        return
    earlier = rows.open_preparation(session, application.id)
    if earlier is not None:
        earlier.closed_at = clock.now()
        links.revoke_links(session, earlier)
        opinions.leave_meeting(earlier)
    note(session, actor, application, "reassign", f"{sentence} i stället")


def reschedule(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    meets_on: date | None,
    due_on: date | None,
) -> Preparation:
    """Change a round's due date for opinions, and the date of its group meeting.

    Raises:
        DomainError: on ``due_on``; ``preparation.none_open``.
    """
    found = opinions.going_on(rows.open_preparation(session, application_id))
    domain.check_due(due_on, meets_on, today=clock.today(), meeting_only=found.meeting_only)
    opinions.move_matter(session, actor, found, meets_on)
    found.due_on = due_on
    when = f"senast den {due_on.isoformat()}" if due_on else "utan sista dag"
    note(session, actor, found.application, "reschedule", f"ändrade tiden för yttrandena: {when}")
    return found


_LABELS = {
    "stance": "Ställningstagande",
    "ore": "Belopp",
    "text": "Skäl",
    "notes": "Anteckningar",
}


def set_position(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    version: int,
    stance: application_domain.Stance | None,
    ore: int | None = None,
    text: str = "",
    notes: str = "",
) -> Preparation:
    """Save the group's position and meeting notes; without a stance, only the notes.

    ``ore`` is the amount of a partial grant, in öre.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: on ``ore``, ``text`` or ``notes``; ``preparation.none_open``.
    """
    found = opinions.going_on(rows.open_preparation(session, application_id))
    text, notes = text.strip(), notes.strip()
    place = get_screening_place(found.application)
    refuse_personal_numbers(session, place, IN_OPINION, text=text, notes=notes)
    ore = domain.check_stance(stance, ore, text, found.application.applied_ore) if stance else None
    values = {"position": stance, "position_ore": ore, "position_text": text, "notes": notes}
    texts = [
        (name, label, opinions.shown(ours), opinions.shown(getattr(found, column)))
        for (name, label), (column, ours) in zip(_LABELS.items(), values.items(), strict=True)
    ]
    if not (earlier := editing.save(session, found, values, version=version, texts=texts)):
        return found
    if "position" in earlier["before"]:
        found.position_at = clock.now() if stance else None
    sentence = f"registrerade ställningstagandet från {found.body.name}"
    audit_log.record(
        session, actor=actor, action="preparation.position", subject=found, sentence=sentence
    )
    return found


def close(
    session: Session, *, actor: Actor | None, application_id: int, is_on_agenda: bool = False
) -> Application:
    """End the preparation: the application is ready for the board.

    Raises:
        DomainError: ``preparation.none_open``; ``transition.blocked`` without the group's
            position, or while a completion is waited for, unless the case ``is_on_agenda`` already.
    """
    round_ = opinions.going_on(rows.open_preparation(session, application_id))
    advance(
        session,
        actor,
        round_.application,
        application_domain.ApplicationEvent.MAKE_READY,
        f"avslutade beredningen i {round_.group}",
        opinions_open=round_.position is None,
        completion_open=not is_on_agenda
        and queries.open_request(session, application_id) is not None,
    )
    round_.closed_at = clock.now()
    links.revoke_links(session, round_)
    return round_.application


def go_without(session: Session, *, actor: Actor, application_id: int, reason: str) -> Application:
    """Send a registered application on to the board without preparation, for a reason.

    Raises:
        DomainError: on ``reason``; ``transition.not_allowed`` or ``transition.blocked``.
    """
    reason = reason.strip()
    if not reason:
        raise DomainError("preparation.reason_missing", field="reason")
    application = queries.application(session, application_id)
    refuse_personal_numbers(session, get_screening_place(application), IN_OPINION, reason=reason)
    if application.state is not application_domain.ApplicationState.REGISTERED:
        raise DomainError("transition.not_allowed")
    sentence = f"lämnade ansökan till styrelsen utan beredning: {reason}"
    advance(
        session,
        actor,
        application,
        application_domain.ApplicationEvent.MAKE_READY,
        sentence,
        reason=reason,
    )
    return application


def take_back(session: Session, *, actor: Actor, application_id: int) -> Application:
    """Return an application that is ready for the board to its group's last round.

    Raises:
        DomainError: ``transition.not_allowed``.
    """
    application = queries.application(session, application_id)
    sentence = "återupptog beredningen av ansökan"
    advance(session, actor, application, application_domain.ApplicationEvent.TAKE_BACK, sentence)
    last = rows.last_preparation(session, application_id)
    if last is not None:
        last.closed_at = None
    return application


def board_hints(session: Session, case_id: int) -> tuple[RecusalHint, ...]:
    """List the board members who may be recused in an application (rule K12, rule K13)."""
    application = queries.application_of_case(session, case_id)
    if application is None:
        return ()
    about = domain.involved(queries.answers(session, application.id))
    writing = queries.writers(session, application.id)
    board = organisation.get_board(session)
    seats = organisation.list_seats_on(session, body_id=board.id, day=clock.today())
    employers = rows.employers(session, [seat.person_id for seat in seats])
    found = []
    for seat in seats:
        members = (seat.member_organisation,) if seat.member_organisation else ()
        sitting = Sitting(seat.name, seat.email, employers.get(seat.person_id, ""), members)
        words = (*_written_by(seat.person_id, writing), *domain.reasons(sitting, about))
        if words:
            found.append(RecusalHint(seat.person_id, seat.name, "; ".join(words)))
    return tuple(found)


def own_hints(
    session: Session, *, access: application_domain.Access, person_id: int, member: str
) -> tuple[str, ...]:
    """List what suggests that a member organisation, or the person writing, is recused."""
    about = domain.involved(queries.answers(session, access.application_id))
    person = accounts.person(session, person_id)
    sitting = Sitting(person.name, person.email, person.organisation)
    found = (*_written_by(person_id, access.parts), *domain.reasons(sitting, about))
    return (*domain.member_reasons(member, about), *(f"Du {reason}" for reason in found))


def _written_by(person_id: int, writing: Collection[int]) -> tuple[str, ...]:
    """Return a recusal ground if the person writes the application (rule K12, KL 6:28)."""
    return ("skriver på ansökan",) if person_id in writing else ()
