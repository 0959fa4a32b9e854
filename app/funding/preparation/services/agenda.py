"""The way of a prepared application to and from the board's agenda."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain import AgendaMatter, MatterPaper
from app.funding.applications import domain
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import ApplicationEvent, ApplicationState, changes
from app.funding.applications.domain.tailoring import Start
from app.funding.applications.models import Application
from app.funding.applications.services import advance
from app.funding.preparation import queries
from app.funding.preparation.services import briefs
from app.funding.rulings import domain as ruling_domain
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.queries import comparison
from app.funding.rulings.services.proposals import composed, meetings_ahead
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda import services as agenda_services

if TYPE_CHECKING:
    from app.funding.rulings.models import ApplicationDecision


def put_on_agenda(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    meeting_id: int,
    background: str = "",
    presenter: str = "",
    papers: Sequence[MatterPaper] = (),
) -> ApplicationDecision:
    """Put the case with its proposal on a meeting's agenda, or write its item there anew.

    Raises:
        DomainError: on ``meeting_id``; what the application's machine says no to, above all that
            there is no proposal or that a completion is waited for; ``board.elsewhere``;
            ``board.proposal_outdated`` when a completion has lowered what is applied for.
    """
    application = application_queries.application(session, application_id)
    row = ruling_queries.proposal(session, application.id)
    placed = application.state is ApplicationState.ON_AGENDA
    if not placed:
        waits = application_queries.access(session, application).completion_open
        facts = domain.ApplicationFacts(completion_open=waits, proposal_made=row is not None)
        domain.APPLICATION_MACHINE.next_state(
            application.state, ApplicationEvent.PUT_ON_AGENDA, facts
        )
    meeting = next((m for m in meetings_ahead(session) if m.meeting_id == meeting_id), None)
    if meeting is None:
        raise DomainError("board.no_such_meeting", field="meeting_id")
    if row is None:
        raise DomainError("application.no_proposal")
    applied = ruling_domain.in_full(ruling_queries.lines_of(session, application.id))
    if not application.topic and sum(one.ore for one in row.lines) > sum(applied.values()):
        raise DomainError("board.proposal_outdated")
    matter = AgendaMatter(
        case_id=application_queries.case_id_of(application),
        heading=f"{application.about}, {application.name}",
        background=background.strip(),
        presenter=presenter.strip(),
        clauses=composed(session, application, ruling_queries.ruling_of(row)),
        papers=tuple(papers),
    )
    agenda_services.put_case_on_agenda(session, actor, meeting.meeting_id, matter)
    row.meeting_on = meeting.held_on
    if not placed:
        _advance_on(session, actor, application, meeting.held_on)
    return row


def _advance_on(
    session: Session, actor: Actor | None, application: Application, held_on: date
) -> None:
    """Say that the case is on an agenda; what is waited for was looked at before it was put there.

    A cancelled meeting that is held after all has it again whatever is waited for.
    """
    sentence = f"lade ärendet på dagordningen den {held_on.isoformat()}"
    event = ApplicationEvent.PUT_ON_AGENDA
    advance(session, actor, application, event, sentence, proposal_made=True, completion_open=False)


def take_off_agenda(session: Session, *, actor: Actor, application_id: int) -> Application:
    """Take the case off the agenda that it was put on; it is ready for the board again.

    Raises:
        DomainError: ``board.not_on_agenda``, or ``board.meeting_begun``: then the § decides.
    """
    application = application_queries.application(session, application_id)
    if application.state is not ApplicationState.ON_AGENDA:
        raise DomainError("board.not_on_agenda")
    case_id = application_queries.case_id_of(application)
    if not agenda_services.take_case_off_agenda(session, actor, case_id):
        raise DomainError("board.meeting_begun")
    return application


def lost(session: Session, actor: Actor | None, case_id: int) -> None:
    """Make an application ready for the board again when its case has left the agenda.

    Nothing happens to one that is not on an agenda, or whose § has come back already.
    """
    application = application_queries.application_of_case(session, case_id)
    if application is None or application.state is not ApplicationState.ON_AGENDA:
        return
    if ruling_queries.waiting_paragraph(session, application) is not None:
        return
    row = ruling_queries.proposal(session, application.id)
    if row is not None:
        row.meeting_on = None
    sentence = "tog ärendet från dagordningen; det är åter klart för styrelsen"
    advance(session, actor, application, ApplicationEvent.TAKE_OFF_AGENDA, sentence)


def moved(session: Session, case_id: int, held_on: date) -> None:
    """Let the day that an application comes up follow its meeting."""
    application = application_queries.application_of_case(session, case_id)
    row = ruling_queries.proposal(session, application.id) if application else None
    if row is not None:
        row.meeting_on = held_on


def regained(session: Session, actor: Actor | None, case_id: int, held_on: date) -> bool:
    """Put an application back on the agenda of a cancelled meeting that is held after all.

    Answers False when it has gone another way since: it is on another agenda, or decided.
    """
    application = application_queries.application_of_case(session, case_id)
    if application is None:
        return True
    row = ruling_queries.proposal(session, application.id)
    if application.state is not ApplicationState.READY_FOR_BOARD or row is None:
        return False
    row.meeting_on = held_on
    _advance_on(session, actor, application, held_on)
    return True


def brief_paper(session: Session, actor: Actor, application: Application) -> MatterPaper:
    """Make the brief, and return it as a paper to the meeting."""
    made = briefs.make_brief(session, actor=actor, application_id=application.id)
    return MatterPaper("Beredningsunderlag", made.id)


def application_paper(session: Session, application: Application) -> tuple[MatterPaper, ...]:
    """Return the application as it was last submitted, as papers to the meeting.

    Where the attached file is the application, the few typed answers are only its cover.
    """
    found = []
    for sent in application_queries.submissions(session, application.id)[:1]:
        found.append(MatterPaper(f"Ansökan, {application.name}", sent.file_version_id))
        if sent.form.start is Start.FILE:
            found += [
                MatterPaper(f"{application.name}: {one.title}", one.file_version_id)
                for one in application_queries.files_sent(session, sent)
            ]
    return tuple(found)


def background(session: Session, application: Application) -> str:
    """Return what stands above the proposal on the agenda, to begin from."""
    answers = application_queries.answers(session, application.id)
    found = queries.standing(session, application.id)
    table = comparison(session, application)
    parts = (
        ruling_domain.asked(ruling_queries.matter_of(application), application.applied_ore),
        f"Ansökan innebär följande.\n\n{changes.as_text(table)}"
        if table
        else answers.get("initiative", {}).get("summary"),
        found.sentence if found else "",
    )
    return "\n\n".join(filter(None, parts))


def waiting(session: Session) -> tuple[AgendaMatter, ...]:
    """Return the cases of the applications that are ready for the board, the oldest first."""
    return tuple(
        AgendaMatter(
            case_id=row.case_id,
            heading=row.heading,
            lacks="" if row.proposed else "Förslag saknas",
        )
        for row in queries.ready(session)
    )


def call_up(session: Session, actor: Actor, case_id: int, meeting_id: int) -> bool:
    """Put a waiting application on a meeting's agenda with its brief, and say whether it waited.

    Raises:
        DomainError: what :func:`put_on_agenda` raises, above all ``board.no_proposal``.
    """
    application = application_queries.application_of_case(session, case_id)
    if application is None or application.state is not ApplicationState.READY_FOR_BOARD:
        return False
    put_on_agenda(
        session,
        actor=actor,
        application_id=application.id,
        meeting_id=meeting_id,
        background=background(session, application),
        papers=(brief_paper(session, actor, application), *application_paper(session, application)),
    )
    return True
