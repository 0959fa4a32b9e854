"""What applications put on the list "Att göra"."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from flask import url_for
from sqlalchemy.orm import Session

from app.association.register.domain import CaseDeadline, compute_registration_deadline
from app.funding.applications.domain import ApplicationState, changes
from app.funding.applications.domain.opinions import Unity
from app.funding.applications.models import Preparation
from app.funding.applications.policies import HANDLE_APPLICATION, group_seat
from app.funding.applying.queries import drafts_of, offered_to
from app.funding.casework.queries import after_decision
from app.funding.casework.queries.tasks import WaitingRow, cases_of, unanswered, waiting, waiting_of
from app.funding.preparation import queries as preparation_queries
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_applicant, is_office
from app.kernel.core.days import next_working_day
from app.kernel.core.hooks import Task

if TYPE_CHECKING:
    from app.funding.applying.models import Question


_AT_ONCE = "registreras utan dröjsmål, senast nästa arbetsdag"


def handling_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks on applications, and an applicant's open completions."""
    found: list[Task] = []
    if actor.may(HANDLE_APPLICATION):
        made = [_task(session, row, today) for row in waiting(session)]
        found += [task for task in made if task is not None]
        found += [_question(one) for one in unanswered(session)]
    if is_applicant(actor, None):
        found += [_asked(row) for row in waiting_of(session, actor.person_id)]
    return found


def _question(one: Question) -> Task:
    what = "önskan om mer tid för" if one.wanted_until else "frågan om"
    return Task(
        text=f"Svara på {what} ansökan {one.application.name or 'utan namn'}",
        href=url_for(
            "applications.question", application_id=one.application_id, question_id=one.id
        ),
        due=next_working_day(clock.local_date(one.asked_at)),
        rule="den sökande väntar",
    )


def _task(session: Session, row: WaitingRow, today: date) -> Task | None:
    """Build the office's task for a row; None while the applicant still has time."""
    if row.number is None:
        return _to_move_on(session, row)
    if row.answered_at is not None:
        return _to_read(row, clock.local_date(row.answered_at))
    return _late(row) if row.due_on is not None and row.due_on < today else None


def _to_move_on(session: Session, row: WaitingRow) -> Task:
    """Build the task for the office's next step on an application that waits for it."""
    name = f"ansökan {row.name or 'utan namn'}"
    if row.state is ApplicationState.SUBMITTED:
        return _to_register(row)
    if row.state is ApplicationState.DRAFT:
        text, page = f"Registrera resten av {name}", "workspace"
    elif row.state is ApplicationState.REGISTERED:
        text, page = f"Lämna {name} till beredning", "prepare"
    elif ruling_queries.proposal(session, row.application_id) is None:
        text, page = f"Skriv förslag till beslut om {name}", "proposal"
    else:
        text, page = f"Lägg {name} på dagordningen", "put_on_agenda"
    return Task(text, url_for(f"applications.{page}", application_id=row.application_id))


def _to_register(row: WaitingRow) -> Task:
    """Build the task to register an application by the next working day (rule O1)."""
    return Task(
        text=f"Registrera ansökan {row.name}",
        href=url_for("applications.workspace", application_id=row.application_id),
        due=compute_registration_deadline(clock.local_date(row.submitted_at)),
        rule=_AT_ONCE,
    )


def _to_read(row: WaitingRow, answered_on: date) -> Task:
    return Task(
        text=f"Granska kompletteringen av {row.name}",
        href=url_for(
            "applications.difference",
            application_id=row.application_id,
            number=row.answer_number or 0,
        ),
        due=next_working_day(answered_on),
        rule="beredningen väntar på den",
    )


def _late(row: WaitingRow) -> Task:
    return Task(
        text=f"Kompletteringen av {row.name} har inte kommit",
        href=_page(row),
        due=row.due_on,
        rule="sista dag för svar",
        others=True,
    )


def _asked(row: WaitingRow) -> Task:
    return Task(
        text=f"Komplettera ansökan {row.name}",
        href=_page(row),
        due=row.due_on,
        rule="sista dag för svar",
        mine=True,
    )


def _page(row: WaitingRow) -> str:
    return url_for(
        "applications.completion", application_id=row.application_id, number=row.number or 0
    )


def applicant_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List tasks for the person's drafts that are not overdue, and agreements to sign."""
    if not is_applicant(actor, None):
        return []
    found = [
        Task(
            text=f"Skriv klart ansökan {changes.title_of(one.name, one.topic) or 'utan namn'}",
            href=url_for("applications.workspace", application_id=one.id),
            due=one.last_day,
            rule="sista ansökningsdag" if one.last_day else "",
            mine=True,
        )
        for one in drafts_of(session, actor)
        if one.last_day is None or one.last_day >= today
    ]
    found += [
        Task(
            text=f"Se till att överenskommelsen om {one.name} undertecknas",
            href=url_for("applications.offered_agreement", application_id=one.id),
            rule="beslutet får genomföras först när den är undertecknad",
            mine=True,
        )
        for one in offered_to(session, actor)
    ]
    return found


def board_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List decisions to enter (rule DEC), letters (rule A5) and agreements (rule AGR)."""
    if not actor.may(HANDLE_APPLICATION):
        return []
    return [
        *(
            Task(
                text=f"Ange beslutet i {row.paragraph_label} om ansökan {row.name}",
                href=url_for("applications.decision", application_id=row.application_id),
                due=next_working_day(row.recorded_on),
                rule="paragrafen är justerad",
            )
            for row in after_decision.to_state(session)
        ),
        *(
            Task(
                text=f"Skicka beslutsmeddelandet om {row.name}",
                href=url_for("applications.letter", application_id=row.application_id),
                due=next_working_day(row.recorded_on),
                rule="sökanden ska underrättas så snart som möjligt",
            )
            for row in after_decision.without_letter(session)
        ),
        *(
            Task(
                text=f"Skriv överenskommelsen om {row.name}",
                href=url_for("applications.agreement", application_id=row.application_id),
                rule="beslutet kan inte genomföras innan",
            )
            for row in after_decision.to_agree(session)
        ),
    ]


def preparation_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the opinions that the person owes, and the rounds that wait for the office."""
    found = []
    if group_seat(actor, None):
        asked = preparation_queries.asked_of(session, actor.person_id, today)
        found = [_opinion(row) for row in asked if row.waits]
    if is_office(actor, None):
        found += [
            _position(session, one)
            for one in preparation_queries.open_rounds(session)
            if not one.awaits_group(today)
        ]
    return found


def _opinion(row: preparation_queries.AskedRow) -> Task:
    return Task(
        text=f"Yttra er om {row.name}",
        href=url_for("applications.opinion", application_id=row.application_id),
        due=row.by_when,
        rule=f"yttrande från {row.organisation} till {row.group}",
        mine=True,
    )


def _position(session: Session, one: Preparation) -> Task:
    name = one.application.name
    if one.position is None:
        text, page = f"Skriv gruppens ställningstagande om {name}", "applications.position"
    elif ruling_queries.proposal(session, one.application_id) is None:
        text, page = f"Skriv förslag till beslut om {name}", "applications.proposal"
    else:
        text, page = f"Lägg {name} på dagordningen", "applications.put_on_agenda"
    divided = one.tally.unity is Unity.DIVIDED
    return Task(
        text=text,
        href=url_for(page, application_id=one.application_id),
        due=one.meets_on or one.due_on,
        rule=f"{one.group}: {one.summary}" if divided else f"{one.group}",
    )


def deadlines(session: Session) -> dict[int, CaseDeadline]:
    """Map each application's case id to what it waits for, for the register's list."""
    found = {
        one.application_id: CaseDeadline("Överenskommelse saknas")
        for one in after_decision.to_agree(session)
    }
    for one in after_decision.without_letter(session):
        found[one.application_id] = CaseDeadline("Ge besked", next_working_day(one.recorded_on))
    for round_ in preparation_queries.open_rounds(session):
        found[round_.application_id] = CaseDeadline("Bereds", round_.by_when, ours=False)
    for row in waiting(session):
        if row.answered_at is not None:
            found[row.application_id] = CaseDeadline("Granska svaret")
        elif row.number is not None:
            found[row.application_id] = CaseDeadline("Svar", row.due_on, ours=False)
        elif row.state is ApplicationState.SUBMITTED:
            found[row.application_id] = CaseDeadline("Registrera", _to_register(row).due)
    return {case_id: found[one] for one, case_id in cases_of(session, found) if case_id}
