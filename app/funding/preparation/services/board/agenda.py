"""Put a prepared application on the board's agenda, or take it off."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.domain.matters import AgendaMatter, MatterPaper
from app.decisions.matters import services as matters
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import grant_changes, states
from app.funding.applications.domain.call_form import FormPreset
from app.funding.applications.domain.states import ApplicationEvent, ApplicationFacts, ApplicationState
from app.funding.applications.domain.summary_line import end_sentence, get_one_sentence
from app.funding.applications.models import Application
from app.funding.preparation.services.board import briefs
from app.funding.preparation.services.opinions import rounds
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain import clauses, ruling
from app.funding.rulings.queries.agenda import find_placement
from app.funding.rulings.queries.history import load_history
from app.funding.rulings.services.proposals import list_open_meetings
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.stored_text import join_texts, read_value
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
    delegated: bool = False,
) -> ApplicationDecision:
    """Put the case and its proposal on a meeting's agenda, or rewrite its item there.

    A round in which the group has taken its position is closed first. A body other than the board
    only prepares, unless the decision is ``delegated`` to it.

    Raises:
        DomainError: on ``meeting_id``; if the application's state does not allow it, as when
            there is no proposal or a completion is awaited; ``matter.meeting_begun``;
            ``board.proposal_outdated`` when a completion has lowered what is applied for.
    """
    application = application_queries.get_application(session, application_id)
    proposal = ruling_queries.find_proposal(session, application.id)
    if application.state is ApplicationState.IN_PREPARATION:
        rounds.close_round(session, actor=actor, application_id=application.id)
    is_on_agenda = application.state is ApplicationState.ON_AGENDA
    if not is_on_agenda:
        is_completion_open = application_queries.load_access(session, application).completion_open
        facts = ApplicationFacts(completion_open=is_completion_open, proposal_made=proposal is not None)
        # Only a check. ``place_on_agenda`` changes the state, through ``ApplicationMatter.on_placed``.
        states.APPLICATION_MACHINE.next_state(application.state, ApplicationEvent.PUT_ON_AGENDA, facts)
    meeting = next((candidate for candidate in list_open_meetings(session) if candidate.meeting_id == meeting_id), None)
    if meeting is None:
        raise DomainError("board.no_such_meeting", field="meeting_id")
    if proposal is None:
        raise DomainError("application.no_proposal")
    applied = ruling.get_full_amounts(ruling_queries.list_applied_lines(session, application.id))
    exceeds_applied = any(line.ore > applied.get((line.year, line.position), 0) for line in proposal.lines)
    if exceeds_applied and not application.topic:  # only a change to a grant has a topic
        raise DomainError("board.proposal_outdated")
    placement = find_placement(session, application) if is_on_agenda else None
    item = AgendaMatter(
        case_id=application_queries.get_case_id(application),
        heading=placement.item.heading if placement else application.heading,
        background=background.strip(),
        presenter=presenter.strip(),
        ruling=ruling_queries.build_matter_ruling(session, application, ruling_queries.read_ruling(proposal)),
        papers=tuple(papers),
    )
    if meeting.body_id == organisation.get_board(session).id:
        application.delegated_body_id = None
    elif delegated:
        application.delegated_body_id = meeting.body_id
    matters.place_on_agenda(
        db.require(matters.find_matter(session, item.case_id)),
        actor=actor,
        meeting_id=meeting.meeting_id,
        proposal=item,
    )
    # A brief that was made a moment ago shows what the item proposed until now.
    if is_on_agenda and (placement := find_placement(session, application)):
        briefs.renew_attached_brief(session, actor, application, placement.item)
    return proposal


def take_off_agenda(session: Session, *, actor: Actor, application_id: int) -> Application:
    """Take the case off the agenda that it was put on; it is ready for the board again.

    Raises:
        DomainError: ``board.not_on_agenda``, or ``board.meeting_begun``: then the § decides.
    """
    application = application_queries.get_application(session, application_id)
    if application.state is not ApplicationState.ON_AGENDA:
        raise DomainError("board.not_on_agenda")
    case_id = application_queries.get_case_id(application)
    if not agenda_services.take_case_off_agenda(session, actor, case_id):
        raise DomainError("board.meeting_begun")
    return application


def make_brief_paper(session: Session, actor: Actor, application: Application) -> MatterPaper:
    """Store the brief in Word, and return it as a paper for the meeting."""
    brief_file = briefs.make_brief(session, actor=actor, application_id=application.id)
    return MatterPaper("Beredningsunderlag", brief_file.id)


def list_application_papers(session: Session, application: Application) -> tuple[MatterPaper, ...]:
    """Return the application as it was last submitted, as papers to the meeting.

    Where the attached file is the application, the few typed answers are only its cover. Those that the office
    has typed are left out.
    """
    papers = []
    new_titles = {states.RECEIVED_TITLE: f"Ansökan, {application.name}"}
    for submission in application_queries.list_submissions(session, application.id)[:1]:
        is_cover = submission.form.start is FormPreset.FILE and not application.topic
        if not application.is_received_file:
            title = "Försättsblad till ansökan" if is_cover else "Ansökan"
            papers.append(MatterPaper(title, submission.file_version_id))
        if is_cover or application.is_received_file:
            papers += [
                MatterPaper(new_titles.get(attachment.title, attachment.title), attachment.file_version_id)
                for attachment in application_queries.list_submitted_attachments(session, submission)
            ]
    return tuple(papers)


def build_default_background(session: Session, application: Application) -> str:
    """Build the initial background text shown above the proposal on the agenda."""
    answers = application_queries.get_answers(session, application.id)
    table = ruling_queries.build_comparison(session, application)
    # A proposal without an application has no annex that could say why.
    reason = read_value(answers.get(grant_changes.CHANGE, {}), "reason") if table else get_one_sentence(answers)
    parts = (
        clauses.describe_application(ruling_queries.build_subject(application), application.applied_ore),
        end_sentence(reason) if application.is_board_initiated else "",
        f"{application.noun.capitalize()} innebär följande.\n\n{grant_changes.format_table_markup(table)}"
        if table
        else read_value(answers.get("initiative", {}), "summary"),
        *load_history(session, application).summarize(),
    )
    return join_texts(parts, Notation.MARKED)


def build_case_background(session: Session, case_id: int) -> str:
    """Build the default background of a case's application; "" for any other case."""
    application = application_queries.find_application_for_case(session, case_id)
    return build_default_background(session, application) if application else ""
