"""A preparation round: assign, request opinions, set the position, close (PREP)."""

from collections.abc import Collection, Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation
from app.association.organisation.queries import seats as seat_queries
from app.association.register.domain.matters import RecusalHint
from app.funding.applications import queries
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.group_amounts import Share
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState, Stance
from app.funding.applications.models import Application, Opinion, PositionYear, Preparation
from app.funding.applications.notifications import get_screening_place
from app.funding.applications.services import IN_OPINION, advance_application, record_audit, require_no_personal_numbers
from app.funding.preparation import domain
from app.funding.preparation import queries as rows
from app.funding.preparation.domain import SeatHolder
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.services.group_meeting import meetings
from app.funding.preparation.services.group_meeting.summons_content import require_while_pending
from app.funding.preparation.services.opinions import change_notices, member_opinions, opinion_requests, personal_links
from app.funding.rulings.queries.agenda import find_placement
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, db, edit_conflicts
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN

if TYPE_CHECKING:
    from app.association.organisation.models import Body


def resend_opinion_request(session: Session, *, actor: Actor, application_id: int) -> int:
    """Send the request again, for instance after an address was corrected; return to how many.

    Raises:
        DomainError: ``preparation.none_open``, ``preparation.nobody_to_ask``.
    """
    round_ = member_opinions.require_open_round(rows.find_open_round_for_update(session, application_id))
    if round_.meeting_only or not (count := opinion_requests.request_opinions(session, [round_])):
        raise DomainError("preparation.nobody_to_ask")
    record_audit(session, actor, round_.application, "request_again", "skickade begäran om yttrande igen")
    return count


def assign_to_group(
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
    application = queries.get_application(session, application_id)
    body = meetings.get_preparatory_group(session, body_id)
    members = rows.list_seated_members(session, body_id=body.id, day=clock.today())
    if not members and not meeting_only:
        raise DomainError("preparation.nobody_seated", field="body_id", body=body.name)
    domain.validate_due_date(due_on, meets_on, today=clock.today(), meeting_only=meeting_only)
    _enter_preparation(session, actor, application, body)
    if meets_on:
        require_while_pending(application, meets_on, "meets_on")
    last_round = rows.find_latest_round_for_update(session, application.id)
    round_ = Preparation(
        application_id=application.id,
        number=last_round.number + 1 if last_round else 1,
        body_id=body.id,
        meeting=meetings.get_or_create_meeting(session, actor=actor, body=body, day=meets_on),
        due_on=due_on,
        meeting_only=meeting_only,
        assigned_at=clock.now(),
        opinions=[
            Opinion(member_organisation_id=member.id, position=position)
            for position, member in enumerate(members, start=1)
        ],
    )
    session.add(round_)
    session.flush()
    if notify and not meeting_only:
        opinion_requests.request_opinions(session, [round_])
    return round_


def assign_together(
    session: Session,
    *,
    actor: Actor,
    application_ids: Sequence[int],
    body_id: int,
    meets_on: date | None,
    due_on: date | None,
    meeting_only: bool,
    own_lines: str = "",
) -> list[Preparation]:
    """Give several applications to a group, and ask for opinions; raises as :func:`assign_to_group`.

    Without ``due_on`` they get the due date that the meeting's other applications have, if it is still ahead.
    """
    meeting = meeting_queries.find_group_meeting_on(session, body_id=body_id, held_on=meets_on) if meets_on else None
    if meeting and due_on is None and not meeting_only:
        days = [other.due_on for other in rows.list_meeting_rounds(session, meeting.id) if other.due_on]
        due_on = max((day for day in days if clock.today() <= day <= meeting.held_on), default=None)
    assigned = [
        assign_to_group(
            session,
            actor=actor,
            application_id=application_id,
            body_id=body_id,
            meets_on=meets_on,
            due_on=due_on,
            meeting_only=meeting_only,
        )
        for application_id in application_ids
    ]
    opinion_requests.request_with_own_lines(session, actor, assigned, own_lines)
    return assigned


def assign_to_meeting(session: Session, *, actor: Actor, meeting_id: int, application_id: int) -> Preparation:
    """Take up a registered application at a group's meeting, without asking for opinions.

    Raises:
        DomainError: ``transition.not_allowed`` when a group already has it; as
            :func:`assign_to_group`.
    """
    meeting = meeting_queries.get_group_meeting(session, meeting_id)
    state = queries.get_application(session, application_id).state
    if state is not ApplicationState.REGISTERED:
        raise DomainError("transition.not_allowed")
    return assign_to_group(
        session,
        actor=actor,
        application_id=application_id,
        body_id=meeting.body_id,
        meets_on=meeting.held_on,
        meeting_only=True,
    )


def _enter_preparation(session: Session, actor: Actor, application: Application, body: Body) -> None:
    """Move the application into preparation, or close its open round if it is there."""
    log_text = f"gav ansökan till {body.name} för beredning"
    if application.state is not ApplicationState.IN_PREPARATION:
        advance_application(session, actor, application, ApplicationEvent.PREPARE, log_text)
        return
    earlier_round = rows.find_open_round_for_update(session, application.id)
    if earlier_round is not None:
        earlier_round.closed_at = clock.now()
        personal_links.delete_opinion_links(session, earlier_round)
        if earlier_round.body_id == body.id:
            meetings.leave_meeting(earlier_round)
        elif earlier_round.position is None:
            change_notices.release_group(session, earlier_round, f"Ansökan bereds i stället av {body.name}.")
        if earlier_round.position is None:
            log_text += " i stället"
    record_audit(session, actor, application, "reassign", log_text)


def _renew_if_outdated(session: Session, actor: Actor, round_: Preparation, day: date | None) -> Preparation:
    """Start a new round if the group meets again about a completed application, so that its first position stays."""
    if day is None or day == round_.meets_on or not round_.is_outdated:
        return round_
    if day < clock.local_date(round_.application.submissions[-1].submitted_at):
        return round_  # only a corrected date
    return assign_to_group(
        session,
        actor=actor,
        application_id=round_.application_id,
        body_id=round_.body_id,
        meeting_only=round_.meeting_only,
    )


def take_up_round(session: Session, *, actor: Actor, meeting_id: int, preparation_id: int) -> Preparation:
    """Put an open round on a meeting's agenda; raises as ``meetings.add_matter``."""
    round_ = member_opinions.require_open_round(rows.get_round(session, preparation_id))
    round_ = _renew_if_outdated(session, actor, round_, meeting_queries.get_group_meeting(session, meeting_id).held_on)
    return meetings.add_matter(session, actor=actor, meeting_id=meeting_id, preparation_id=round_.id)


def reschedule_round(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    meets_on: date | None,
    due_on: date | None,
    tell: bool = False,
) -> int | None:
    """Change a round's due date for opinions, and the date of its group meeting.

    With ``tell``, a new last day is sent to those who have not answered. Without it, that becomes a task.
    If the meeting itself moves, return how many in the group are e-mailed.

    Raises:
        DomainError: on ``due_on``; ``preparation.none_open``.
    """
    round_ = member_opinions.require_open_round(rows.find_open_round_for_update(session, application_id))
    if due_on != round_.due_on or (due_on and meets_on and due_on > meets_on):  # one that has passed may stay
        domain.validate_due_date(due_on, meets_on, today=clock.today(), meeting_only=round_.meeting_only)
    round_ = _renew_if_outdated(session, actor, round_, meets_on)
    is_new_day = due_on is not None and due_on != round_.due_on
    notified = meetings.move_round_to_day(session, actor, round_, meets_on)
    round_.due_on = due_on
    is_asked = not (round_.meeting_only or round_.awaits_summons)
    round_.is_due_day_untold = (is_new_day or round_.is_due_day_untold) and due_on is not None and is_asked
    opinion_requests.request_unless_summons_is_due(session, [round_])
    if tell and round_.is_due_day_untold:
        opinion_requests.request_opinions(session, [round_])
    due_text = f"senast den {due_on.isoformat()}" if due_on else "utan sista dag"
    record_audit(session, actor, round_.application, "reschedule", f"ändrade tiden för yttrandena: {due_text}")
    return notified


_LABELS = {"stance": "Ställningstagande", "ore": "Belopp", "text": "Skäl", "notes": "Anteckningar"}


def set_position(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    version: int,
    stance: Stance | None,
    ore: int | None = None,
    text: str = "",
    notes: str = "",
    share: Share | None = None,
    is_correction: bool = False,
) -> Preparation:
    """Save the group's position and meeting notes; without a stance, only the notes.

    ``ore`` is the amount of a partial grant, in öre. ``share`` is what the position follows from.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: on ``ore``, ``text`` or ``notes``; ``preparation.none_open``.
    """
    round_ = lock_round_for_position(session, application_id, is_correction=is_correction)
    text, notes = text.strip(), notes.strip()
    place = get_screening_place(round_.application)
    require_no_personal_numbers(session, place, IN_OPINION, text=text, notes=notes)
    ore = domain.validate_stance(stance, ore, text, round_.seen_ore) if stance else None
    values = {"position": stance, "position_ore": ore, "position_text": text, "notes": notes}
    texts = []
    for (name, label), (column, new_value) in zip(_LABELS.items(), values.items(), strict=True):
        stored_text = member_opinions.format_conflict_value(getattr(round_, column))
        texts.append((name, label, member_opinions.format_conflict_value(new_value), stored_text))
    share = share or Share()
    if share.years != round_.share.years:
        texts.append(("", "Belopp per år", _format_years(share), _format_years(round_.share)))
    is_about_earlier_version = stance is not None and round_.is_outdated  # a correction must not redate it
    values["chosen_stance"] = share.chosen
    former_sentence = round_.sentence
    if not (earlier := edit_conflicts.save(session, round_, values, version=version, texts=texts)):
        return round_
    stored_years = {row.year: row for row in round_.position_years}
    round_.position_years = [stored_years.get(year) or PositionYear(year=year) for year in sorted(share.years)]
    for row in round_.position_years:
        row.ore = share.years[row.year]
    if "position" in earlier["before"] and not is_about_earlier_version:
        round_.position_at = clock.now() if stance else None
    log_text = f"registrerade ställningstagandet från {round_.body.name}"
    if is_correction:
        log_text = f"rättade ställningstagandet från ”{former_sentence}” till ”{round_.sentence}”"
    audit_log.record(session, actor=actor, action="preparation.position", subject=round_, sentence=log_text)
    return round_


def lock_round_for_position(session: Session, application_id: int, *, is_correction: bool) -> Preparation:
    """Return the open round. A correction is of the last, closed round, until the board's meeting begins."""
    if not is_correction:
        return member_opinions.require_open_round(rows.find_open_round_for_update(session, application_id))
    round_ = db.or_404(rows.find_latest_round_for_update(session, application_id))
    if is_position_final(session, round_):
        raise DomainError("preparation.position_final")
    return round_


def is_position_final(session: Session, round_: Preparation) -> bool:
    """Return whether a closed round's position is past correcting, since the board has begun to deal with it."""
    placement = find_placement(session, round_.application)
    return not round_.awaits_board or (placement is not None and placement.item.meeting.state not in AGENDA_OPEN)


def _format_years(share: Share) -> str:
    return ", ".join(f"{format_kronor(ore)} {year}" for year, ore in sorted(share.years.items()))


def close_round(
    session: Session, *, actor: Actor | None, application_id: int, is_on_agenda: bool = False
) -> Application:
    """Close the round, revoke its links and mark the application ready for the board.

    Raises:
        DomainError: ``preparation.none_open``; ``transition.blocked`` without the group's
            position, or while a completion is waited for, unless the case ``is_on_agenda`` already.
    """
    round_ = member_opinions.require_open_round(rows.find_open_round_for_update(session, application_id))
    advance_application(
        session,
        actor,
        round_.application,
        ApplicationEvent.MAKE_READY,
        f"avslutade beredningen i {round_.group}",
        opinions_open=round_.position is None,
        completion_open=not is_on_agenda and queries.find_open_completion_request(session, application_id) is not None,
    )
    round_.closed_at = clock.now()
    personal_links.delete_opinion_links(session, round_)
    return round_.application


def skip_preparation(session: Session, *, actor: Actor, application_id: int, reason: str) -> Application:
    """Send a registered application on to the board without preparation, for a reason.

    Raises:
        DomainError: on ``reason``; ``transition.not_allowed`` or ``transition.blocked``.
    """
    reason = reason.strip()
    if not reason:
        raise DomainError("preparation.reason_missing", field="reason")
    application = queries.get_application(session, application_id)
    require_no_personal_numbers(session, get_screening_place(application), IN_OPINION, reason=reason)
    if application.state is not ApplicationState.REGISTERED:
        raise DomainError("transition.not_allowed")
    log_text = f"lämnade ansökan till styrelsen utan beredning: {reason}"
    advance_application(session, actor, application, ApplicationEvent.MAKE_READY, log_text, reason=reason)
    return application


def reopen_preparation(session: Session, *, actor: Actor, application_id: int) -> Application:
    """Return an application that is ready for the board to its group's last round.

    Raises:
        DomainError: ``transition.not_allowed``.
    """
    application = queries.get_application(session, application_id)
    log_text = "återupptog beredningen av ansökan"
    advance_application(session, actor, application, ApplicationEvent.TAKE_BACK, log_text)
    last_round = rows.find_latest_round_for_update(session, application_id)
    if last_round is not None:
        last_round.closed_at = None
    return application


def resume_preparation(session: Session, actor: Actor, application: Application, *, is_referred_back: bool) -> None:
    """Return a resumed application to the round that it left, or to the board's queue if that round was finished."""
    round_ = rows.find_latest_round_for_update(session, application.id)
    if round_ is None:
        return
    if round_.open:
        log_text = f"återupptog beredningen i {round_.group}"
        advance_application(session, actor, application, ApplicationEvent.PREPARE, log_text)
        if round_.due_on and round_.due_on < clock.today():
            round_.due_on = None
        if round_.awaits_summons:
            opinion_requests.request_unless_summons_is_due(session, [round_])
        elif not round_.meeting_only and round_.position is None:
            opinion_requests.request_opinions(session, [round_], is_resumed=True)
    elif round_.position is not None and not is_referred_back:
        log_text = f"lämnade ansökan till styrelsen igen, beredd i {round_.group}"
        advance_application(session, actor, application, ApplicationEvent.MAKE_READY, log_text)


def map_board_recusal_hints(session: Session, case_ids: Collection[int]) -> dict[int, list[RecusalHint]]:
    """List the board members who may be recused in applications, by case id (rule K12, rule K13)."""
    applications = queries.list_applications_for_cases(session, case_ids)
    if not applications:
        return {}
    application_ids = [application.id for application in applications]
    answers = queries.map_answers_by_application(session, application_ids)
    writer_ids = queries.map_collaborator_ids(session, application_ids)
    board = organisation.get_board(session)
    seats = seat_queries.list_seats_on(session, body_id=board.id, day=clock.today())
    employers = rows.map_employers(session, [seat.person_id for seat in seats])
    hints: dict[int, list[RecusalHint]] = {}
    for application in applications:
        parties = domain.extract_involved_parties(answers[application.id])
        for seat in seats:
            members = (seat.member_organisation,) if seat.member_organisation else ()
            seat_holder = SeatHolder(seat.name, seat.email, employers.get(seat.person_id, ""), members)
            grounds = _list_writer_ground(seat.person_id, writer_ids[application.id])
            grounds += domain.list_recusal_reasons(seat_holder, parties)
            if grounds:
                hint = RecusalHint(seat.person_id, seat.name, "; ".join(grounds))
                hints.setdefault(db.require(application.case_id), []).append(hint)
    return hints


def list_own_recusal_hints(session: Session, *, access: Access, person_id: int, member: str) -> tuple[str, ...]:
    """List what suggests that a member organisation, or the person writing, is recused."""
    parties = domain.extract_involved_parties(queries.get_answers(session, access.application_id))
    person = accounts.get_person(session, person_id)
    seat_holder = SeatHolder(person.name, person.email, person.organisation)
    grounds = (*_list_writer_ground(person_id, access.parts), *domain.list_recusal_reasons(seat_holder, parties))
    return (*domain.list_member_recusal_reasons(member, parties), *(f"Du {reason}" for reason in grounds))


def _list_writer_ground(person_id: int, writer_ids: Collection[int]) -> tuple[str, ...]:
    """Return a recusal ground if the person writes the application (rule K12, KL 6:28)."""
    return ("skriver på ansökan",) if person_id in writer_ids else ()
