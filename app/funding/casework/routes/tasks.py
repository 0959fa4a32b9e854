"""What applications put on the list "Att göra"."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date, timedelta
from typing import TYPE_CHECKING

from flask import url_for
from sqlalchemy.orm import Session

from app.association.register.domain.records import compute_registration_deadline
from app.decisions.after_meeting.domain import Topic, build_task
from app.funding.applications.domain.opinions import Unity
from app.funding.applications.domain.states import ApplicationState, OpinionState
from app.funding.applications.models import GroupMeeting, Preparation
from app.funding.applications.policies import HANDLE_APPLICATION, group_seat
from app.funding.applying.queries import list_own_drafts
from app.funding.calls.services.notices import map_unnotified_changes
from app.funding.casework.queries import after_decision
from app.funding.casework.queries.reminders import list_unsigned_agreements
from app.funding.casework.queries.tasks import (
    WaitingRow,
    list_own_open_completions,
    list_unanswered_questions,
    list_waiting_applications,
)
from app.funding.preparation import queries as preparation_queries
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.queries.agenda import list_placements
from app.funding.rulings.routes import differences
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_applicant, is_office
from app.kernel.core.days import next_working_day
from app.kernel.core.todo import Task
from app.kernel.text.swedish import format_day, pluralize

if TYPE_CHECKING:
    from app.funding.applying.models import Question


_READING_TIME = timedelta(days=7)  # that a group should have for its applications


def list_handling_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks on applications, and an applicant's open completions."""
    tasks: list[Task] = []
    if actor.may(HANDLE_APPLICATION):
        rows = list_waiting_applications(session)
        waiting = [row for row in rows if row.state is not ApplicationState.ON_AGENDA]
        if len(waiting) < len(rows):
            tasks += differences.list_tasks(session)
        _preload_proposals(
            session, [row.application_id for row in waiting if row.state is ApplicationState.READY_FOR_BOARD]
        )
        office_tasks = [_build_office_task(session, row, today) for row in waiting]
        tasks += [task for task in office_tasks if task is not None]
        tasks += [_build_question_task(question) for question in list_unanswered_questions(session)]
        tasks += _list_changed_call_tasks(session, today)
    if is_applicant(actor, None):
        tasks += [_build_complete_task(row) for row in list_own_open_completions(session, actor.person_id)]
    return tasks


def _preload_proposals(session: Session, application_ids: Sequence[int]) -> None:
    if application_ids:
        ruling_queries.preload_rulings(session, application_ids)


def _list_changed_call_tasks(session: Session, today: date) -> list[Task]:
    calls = dict.fromkeys(application.call for application in map_unnotified_changes(session) if application.call)
    return [
        Task(
            text=f"Meddela de sökande att utlysningen {call.title} är {'inställd' if call.is_called_off else 'ändrad'}",
            href=url_for("applications.call", call_id=call.id),
            due=today,
            rule="de har de tidigare uppgifterna",
        )
        for call in calls
    ]


def _build_question_task(question: Question) -> Task:
    subject = "önskan om mer tid för" if question.wanted_until else "frågan om"
    return Task(
        text=f"Svara på {subject} ansökan {question.application.name or 'utan namn'}",
        href=url_for("applications.question", application_id=question.application_id, question_id=question.id),
        due=next_working_day(clock.local_date(question.asked_at)),
        rule="den sökande väntar",
    )


def _build_office_task(session: Session, row: WaitingRow, today: date) -> Task | None:
    """Build the office's task for a row; None while the applicant still has time."""
    if row.number is None:
        return _build_next_step_task(session, row)
    if row.answered_at is not None:
        return Task(
            text=f"Granska kompletteringen av {row.name}",
            href=url_for("applications.difference", application_id=row.application_id, number=row.answer_number or 0),
            due=next_working_day(clock.local_date(row.answered_at)),
            rule="beredningen väntar på den",
        )
    if row.due_on is None or row.due_on >= today:
        return None
    return Task(
        text=f"Kompletteringen av {row.name} har inte kommit",
        href=_build_completion_url(row),
        due=row.due_on,
        rule="sista dag för svar",
        others=True,
    )


def _build_next_step_task(session: Session, row: WaitingRow) -> Task:
    """Build the task for the office's next step on an application that waits for it."""
    name = f"ansökan {row.name or 'utan namn'}"
    if row.state is ApplicationState.SUBMITTED:  # it must be registered by the next working day (rule O1)
        return Task(
            text=f"Gå igenom ansökan {row.name}",
            href=url_for("applications.workspace", application_id=row.application_id, _anchor="uppgift"),
            due=compute_registration_deadline(clock.local_date(row.submitted_at)),
            rule="registreras utan dröjsmål, senast nästa arbetsdag",
        )
    if row.state is ApplicationState.DRAFT:
        text, endpoint = f"Registrera resten av {name}", "workspace"
    elif row.state is ApplicationState.REGISTERED:
        text, endpoint = f"Lämna {name} till beredning", "prepare"
    elif ruling_queries.find_proposal(session, row.application_id) is None:
        text, endpoint = f"Skriv förslag till beslut om {name}", "proposal"
    else:
        text, endpoint = f"Lägg {name} på dagordningen", "put_on_agenda"
    return Task(text, url_for(f"applications.{endpoint}", application_id=row.application_id))


def _build_complete_task(row: WaitingRow) -> Task:
    """Build the applicant's task to answer a request for completion."""
    return Task(
        text=f"Komplettera ansökan {row.name}",
        href=_build_completion_url(row),
        due=row.due_on,
        rule="sista dag för svar",
        mine=True,
    )


def _build_completion_url(row: WaitingRow) -> str:
    return url_for("applications.completion", application_id=row.application_id, number=row.number or 0)


def list_applicant_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List tasks for the person's drafts that are not overdue, and agreements to sign."""
    if not is_applicant(actor, None):
        return []
    tasks = [
        Task(
            text=(f"Skriv klart ansökan {draft.title if draft.name else 'utan namn'}"),
            href=url_for("applications.workspace", application_id=draft.id),
            due=draft.last_day,
            rule="sista ansökningsdag" if draft.last_day else "",
            mine=True,
        )
        for draft in list_own_drafts(session, actor)
        if not draft.is_called_off and (draft.last_day is None or draft.last_day >= today)
    ]
    tasks += [
        Task(
            text=f"Se till att överenskommelsen om {agreement.application.name} undertecknas",
            href=url_for("applications.offered_agreement", application_id=agreement.application_id),
            due=due_on,
            rule="beslutet får genomföras först när den är undertecknad",
            mine=True,
        )
        for agreement, _, due_on in list_unsigned_agreements(session, actor.person_id)
    ]
    return tasks


def list_post_decision_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List decisions to enter (rule DEC), letters (rule A5) and agreements (rule AGR)."""
    if not actor.may(HANDLE_APPLICATION):
        return []
    tasks = [
        Task(
            text=f"Ange beslutet i {row.paragraph_label} om ansökan {row.name}",
            href=url_for("applications.decision", application_id=row.application_id),
            due=next_working_day(row.recorded_on),
            rule="paragrafen är justerad",
        )
        for row in after_decision.list_awaiting_stated_decision(session)
    ]
    tasks += map(_build_letter_task, after_decision.list_awaiting_letter(session))
    tasks += map(_build_agreement_task, after_decision.list_awaiting_agreement(session))
    return tasks


def _build_letter_task(row: after_decision.WaitingAfterRow) -> Task:
    text, rule = f"Skicka beslutsmeddelandet om {row.name}", "sökanden ska underrättas så snart som möjligt"
    due = next_working_day(row.recorded_on)
    if row.meeting_day:
        task = build_task(text, url_for("after.index", day=row.meeting_day), row.meeting_day, Topic.LETTER, due, rule)
        return replace(task, about=(url_for("applications.workspace", application_id=row.application_id),))
    return Task(text, url_for("applications.letter", application_id=row.application_id), due, rule)


def _build_agreement_task(row: after_decision.WaitingAfterRow) -> Task:
    if row.is_handed_in:
        href = url_for("applications.sign_agreement", application_id=row.application_id)
        return Task(f"Registrera underskriften av överenskommelsen om {row.name}", href, rule="den är inlämnad")
    text, rule = f"Skriv överenskommelsen om {row.name}", "verkställer beslutet"
    if row.meeting_day:
        task = build_task(
            text, url_for("after.index", day=row.meeting_day), row.meeting_day, Topic.AGREEMENT, rule=rule
        )
        return replace(task, about=(url_for("applications.workspace", application_id=row.application_id),))
    return Task(text, url_for("applications.agreement", application_id=row.application_id), rule=rule)


def list_preparation_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the opinions that the person owes, and the rounds that wait for the office."""
    tasks = []
    if group_seat(actor, None):
        requested = preparation_queries.list_requested_opinions(session, actor.person_id, today)
        tasks = [_build_opinion_task(row) for row in requested if row.waits]
    if is_office(actor, None):
        open_rounds = preparation_queries.list_open_rounds(session)
        stranded = [round_ for round_ in open_rounds if _is_left_by_group(round_)]
        tasks += map(_build_stranded_task, stranded)
        unplanned = [row for row in open_rounds if row.has_lost_meeting and not row.position and row not in stranded]
        tasks += map(_build_unplanned_task, unplanned)
        due_rounds = [row for row in open_rounds if not row.awaits_group(today) and row not in (*stranded, *unplanned)]
        for meeting in dict.fromkeys(round_.meeting for round_ in due_rounds if round_.meeting):
            tasks.append(_build_meeting_task(meeting, [row for row in open_rounds if row.meeting is meeting], today))
        tasks += _list_summons_tasks(open_rounds)
        without_meeting = [round_ for round_ in due_rounds if round_.meeting is None]
        _preload_proposals(session, [round_.application_id for round_ in without_meeting if round_.position])
        tasks += [_build_position_task(session, round_) for round_ in without_meeting]
        tasks += [_build_untold_task(round_, today) for round_ in open_rounds if _is_due_day_to_tell(round_, today)]
    return tasks


def _list_summons_tasks(open_rounds: Sequence[Preparation]) -> list[Task]:
    """List a task for each meeting with applications that is still to be summoned, due as its most urgent round."""
    tasks = {}
    for round_ in sorted(open_rounds, key=lambda row: row.by_when or date.max, reverse=True):
        if (meeting := round_.meeting) and meeting.is_summons_due:
            tasks[meeting] = Task(
                text=f"Skicka kallelsen till {meeting.name} den {format_day(meeting.held_on)}",
                href=url_for("applications.group_summons", meeting_id=meeting.id),
                due=max((round_.due_on or meeting.held_on) - _READING_TIME, clock.local_date(round_.assigned_at)),
                rule="gruppen får ansökningarna med kallelsen",
            )
    return list(tasks.values())


def _is_left_by_group(round_: Preparation) -> bool:
    """Return whether the group is closing without a position on the application, or a meeting to take one."""
    return round_.body.ended_on is not None and round_.position is None and round_.meeting is None


def _build_stranded_task(round_: Preparation) -> Task:
    return Task(
        text=f"Avsluta beredningen av {round_.application.name}, eller byt grupp",
        href=url_for("applications.preparation", application_id=round_.application_id),
        due=round_.body.ended_on,
        rule=f"Sista dag för {round_.group}",
    )


def _build_unplanned_task(round_: Preparation) -> Task:
    return Task(
        text=f"Välj ett nytt möte för {round_.application.name}",
        href=url_for("applications.preparation_times", application_id=round_.application_id),
        due=round_.due_on,
        rule=round_.group,
    )


def _is_due_day_to_tell(round_: Preparation, today: date) -> bool:
    if not round_.is_due_day_untold or round_.due_on is None or round_.due_on < today:
        return False
    return round_.position is None and any(opinion.state is OpinionState.OPEN for opinion in round_.opinions)


def _build_untold_task(round_: Preparation, today: date) -> Task:
    return Task(
        text=f"Meddela den nya sista dagen för yttranden om {round_.application.name}",
        href=url_for("applications.preparation_times", application_id=round_.application_id),
        due=today,
        rule=round_.group,
    )


def _build_opinion_task(row: preparation_queries.RequestedOpinionRow) -> Task:
    return Task(
        text=f"Yttra er om {row.name}",
        href=url_for("applications.opinion", application_id=row.application_id),
        due=row.by_when,
        rule=f"yttrande från {row.organisation} till {row.group}",
        mine=True,
    )


def _build_meeting_task(meeting: GroupMeeting, rounds: Sequence[Preparation], today: date) -> Task:
    """Build the one task for all the applications that are open at a group's meeting."""
    name = f"{meeting.body.name} {format_day(meeting.held_on)}"
    if meeting.held_on > today:
        text = f"Läs yttrandena inför mötet i {name}"
    elif all(round_.position for round_ in rounds):
        text = f"Lägg förslagen från {name} på dagordningen"
    else:
        text = f"Skriv ställningstagandena från {name}"
    return Task(
        text=text,
        href=url_for("applications.group_meeting", meeting_id=meeting.id),
        due=meeting.held_on,
        rule=pluralize(len(rounds), rounds[0].application.name, "ansökningar"),
    )


def _build_position_task(session: Session, preparation: Preparation) -> Task:
    """Build the office's next task for a round without a meeting: position, proposal or agenda."""
    name = preparation.application.name
    if preparation.position is None:
        text, endpoint = f"Skriv gruppens ställningstagande om {name}", "applications.position"
    elif ruling_queries.find_proposal(session, preparation.application_id) is None:
        text, endpoint = f"Skriv förslag till beslut om {name}", "applications.proposal"
    else:
        text, endpoint = f"Lägg {name} på dagordningen", "applications.put_on_agenda"
    is_divided = preparation.tally.unity is Unity.DIVIDED
    return Task(
        text=text,
        href=url_for(endpoint, application_id=preparation.application_id),
        due=preparation.meets_on or preparation.due_on,
        rule=f"{preparation.group}: {preparation.summary}" if is_divided else f"{preparation.group}",
    )


def map_waiting_texts(session: Session) -> dict[int, str]:
    """Map application ids to what they wait for outside the office: the board, a group or the applicant."""
    texts = {}
    for placement in list_placements(session):
        texts[placement.application.id] = f"{placement.item.meeting.body.name} {placement.item.meeting.held_on}"
    for round_ in preparation_queries.list_open_rounds(session):
        texts[round_.application_id] = f"{round_.group} {round_.meets_on or round_.due_on or ''}".strip()
    for row in list_waiting_applications(session):
        if row.due_on and row.answered_at is None:
            texts[row.application_id] = f"Svar senast {row.due_on}"
    return texts
