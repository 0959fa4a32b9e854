"""One application on one page, and its links on an agenda and in the minutes."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from flask import make_response, redirect, render_template, request, url_for
from markupsafe import Markup, escape
from sqlalchemy.orm import Session

from app.association.register.domain.matters import CasePanel
from app.association.register.domain.records import compute_registration_deadline
from app.association.register.services.hooks import map_decision_urls
from app.decisions.matters.queries.shared_paragraphs import find_shared
from app.decisions.matters.routes import list_between_notes
from app.funding.agreements import queries as agreement_queries
from app.funding.applications import policies, queries, routes
from app.funding.applications.domain import states
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.call_form import FILES, FormPreset
from app.funding.applications.domain.form import Content
from app.funding.applications.domain.grant_changes import describe_applied_amount
from app.funding.applications.domain.states import ApplicationState, CompletionState, DecisionKind
from app.funding.applications.models import Application, CompletionRequest, Opinion, Preparation
from app.funding.applications.queries.doubts import list_doubts
from app.funding.applying.domain.checks import PARTIES_CODE
from app.funding.applying.domain.completions import map_all_section_titles, map_section_titles
from app.funding.applying.services import submissions
from app.funding.casework.domain.next_steps import NextStepFacts, ProgressFacts, build_office_steps, list_next_steps
from app.funding.casework.queries import workspace as workspace_queries
from app.funding.casework.queries.workspace import HandlingProgress
from app.funding.casework.routes.applicant_page import (
    build_collaborator_rows,
    build_question_rows,
    render_applicant_page,
)
from app.funding.casework.routes.home import build_application_home
from app.funding.initiatives import routes as initiative_routes
from app.funding.preparation import queries as preparation_queries
from app.funding.preparation.routes import own_opinion
from app.funding.preparation.routes.application_page import build_document, list_file_rows, map_backgrounds
from app.funding.preparation.services.opinions import member_opinions
from app.funding.preparation.services.opinions.next_group import list_next_groups
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain.clauses import summarize_ruling
from app.funding.rulings.domain.ruling import Ruling, get_full_amounts
from app.funding.rulings.queries import agenda as placed_queries
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.services import proposals
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.money import format_kronor
from app.kernel.core.panels import PanelLink
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires, url_if_allowed
from app.kernel.http.web import ViewResponse
from app.kernel.text.stepper import Step

if TYPE_CHECKING:
    from app.funding.preparation.forms import StanceForm


_BREAK = ("Överenskommelse", "Överens\u00adkommelse")  # where the longest word may be broken


def _list_events(application: Application, *, is_for_office: bool) -> list[dict[str, Any]]:
    """List the application's events. Only the office is told why it was withdrawn."""
    entries = workspace_queries.list_events(db.session(), application.id)
    events = ui.event_rows(entries)
    for entry, event in zip(entries, events, strict=True):
        if is_for_office and entry.action == "application.withdraw" and entry.details.get("note"):
            event["text"] += f": {entry.details['note']}"
    return events


def _build_step_rows(
    application: Application, access: Access, progress: HandlingProgress, latest_round: Preparation | None
) -> list[Step]:
    office_steps = build_office_steps(
        ProgressFacts(
            state=application.state,
            begun_on=application.begun_on,
            taken=progress.taken,
            outcome=application.outcome,
            board_on=progress.board_on,
            agreed_on=progress.agreed_on,
            declined=application.declined_on is not None,
            completion_open=access.completion_open,
            has_position=bool(latest_round and latest_round.position),
        )
    )
    return [replace(step, label=step.label.replace(*_BREAK)) for step in office_steps]


def _build_next_step_links(
    application: Application,
    access: Access,
    progress: HandlingProgress,
    completion_requests: Sequence[CompletionRequest],
    latest: Preparation | None,
) -> list[dict[str, object]]:
    """Build links for the next step and its alternatives, as far as the user is allowed."""
    actor = require_actor()
    writes_for_applicant = access.on_paper and actor.may(policies.WRITE_APPLICATION, access)
    if not (writes_for_applicant or actor.may(policies.HANDLE_APPLICATION, access)):
        return []
    open_completion = _find_open_completion(completion_requests)
    unread_completion = next((row for row in completion_requests if row.answered_at and not row.read_at), None)
    today = clock.today()
    open_round = latest if latest and latest.is_in_progress else None
    facts = NextStepFacts(
        state=application.state,
        completion_open=access.completion_open,
        answer_unread=unread_completion is not None,
        on_paper=application.on_paper,
        round_open=open_round is not None,
        awaits_group=open_round is not None and open_round.expects_opinions and open_round.awaits_group(today),
        position_taken=open_round is not None and open_round.position is not None,
        proposal_made=progress.proposal_made,
        board_ahead=progress.board_on is not None and progress.board_on > today,
        decision_stated=progress.decision_stated,
        paragraph_without_ruling=progress.paragraph_without_ruling,
        outcome=application.outcome,
        letter_sent=progress.letter_sent,
        agreement=progress.agreement,
        letter_suffices=application.letter_suffices,
        is_board_initiated=application.is_board_initiated,
        awaits_confirmation=_awaits_confirmation(application),
    )
    numbers = {
        "applications.completion": open_completion.number if open_completion else None,
        "applications.difference": unread_completion.answer_number if unread_completion else None,
    }
    links = []
    for step in list_next_steps(facts):
        number = numbers.get(step.endpoint)
        href = url_if_allowed(step.endpoint, access, application_id=application.id, number=number)
        if href:
            href = f"#{step.anchor}" if step.anchor else href
            links.append({"label": step.label, "href": href, "text": step.text, "post": step.post})
    return links


def _awaits_confirmation(application: Application) -> bool:
    link = application.is_board_initiated and find_shared(db.session(), queries.get_case_id(application))
    return bool(link and not link.applied_at)


def _find_open_completion(completion_requests: Sequence[CompletionRequest]) -> CompletionRequest | None:
    return next((completion for completion in completion_requests if completion.state is CompletionState.OPEN), None)


def _iter_attention_items(
    application: Application, access: Access, content: Content, completion_requests: Sequence[CompletionRequest]
) -> Iterator[dict[str, str]]:
    """Yield what is awaited or overdue, then the application's own problems."""
    today = clock.today()
    if open_completion := _find_open_completion(completion_requests):
        late = open_completion.due_on < today
        verb = "skulle ha kommit" if late else "väntas"
        values = {"application_id": application.id, "number": open_completion.number}
        yield {
            "text": f"Kompletteringen {verb} senast {open_completion.due_on.isoformat()}",
            "href": url_if_allowed("applications.completion", access, **values),
            "kind": "late" if late else "warning",
        }
    elif application.state is ApplicationState.SUBMITTED and application.submitted_at:
        last_day = compute_registration_deadline(clock.local_date(application.submitted_at))
        if today > last_day:
            text = f"Ansökan skulle ha registrerats senast {last_day.isoformat()}"
            yield {"text": text, "href": "", "kind": "late"}
    # Each problem is linked to where it is read or edited.
    title_by_key = map_section_titles(application.form)
    for problem in submissions.list_problems(db.session(), application, content):
        if problem.code == PARTIES_CODE and application.parties_override:
            continue
        href = "#bilagor" if problem.section == FILES else f"#del-{problem.section}"
        if problem.section != FILES and access.on_paper and access.can_edit_page(problem.section):
            href = url_if_allowed("applications.section", access, application_id=application.id, key=problem.section)
        yield {
            "text": f"{title_by_key[problem.section]}: {problem.text}",
            "href": href,
            "kind": "missing" if problem.level == "error" else "warning",
        }


@dataclass(frozen=True, slots=True)
class _ShownRound:
    """A round, and what the user may see of it."""

    round: Preparation
    is_visible: bool  # the opinions and the position, and not only who has answered
    replaced: Sequence[Opinion]
    meeting_url: str


def _list_shown_rounds(session: Session, access: Access, actor: Actor) -> list[_ShownRound]:
    """List the application's rounds, the latest first."""
    if not actor.may(policies.READ_PREPARATION, access):
        return []
    shown = []
    rounds = preparation_queries.list_rounds(session, access.application_id)
    is_recused = member_opinions.is_recused_in_any(session, actor, rounds)
    for round_ in rounds:
        is_visible = member_opinions.can_see_round_opinions(session, actor=actor, access=access, round_=round_)
        if is_recused and round_ is not rounds[0]:
            is_visible = False
        has_meeting = round_.meeting_id and actor.may(policies.READ_GROUPS, round_.body_id)
        meeting_url = url_for("applications.group_meeting", meeting_id=round_.meeting_id) if has_meeting else ""
        replaced = preparation_queries.list_replaced_opinions(session, round_) if is_visible else ()
        shown.append(_ShownRound(round_, is_visible, replaced, meeting_url))
    return shown


def render_board_panel(
    session: Session, application: Application, access: Access, actor: Actor, rounds: Sequence[_ShownRound]
) -> Markup | None:
    """Render the panel with proposal, agenda, decision, letter and agreement."""
    visible_states = {*proposals.PROPOSABLE, ApplicationState.DECIDED, ApplicationState.CLOSED}
    if application.state not in visible_states or not actor.may(policies.READ_PREPARATION, access):
        return None
    if _awaits_confirmation(application):  # its § is signed, so there is no proposal to change
        return None
    proposal = ruling_queries.find_proposal(session, application.id)
    in_effect, paragraph = ruling_queries.find_decision_with_paragraph(session, application.id) or (None, None)
    ruling = ruling_queries.read_ruling(proposal) if proposal else None
    sees_proposal = member_opinions.can_see_proposal(actor, access, ((row.round, row.is_visible) for row in rounds))
    sees_money = sees_proposal and actor.may(policies.SEE_MONEY)
    if ruling is None and sees_money:  # the frame is shown as if all were granted
        ruling = Ruling(
            DecisionKind.GRANT, get_full_amounts(ruling_queries.list_applied_lines(session, application.id))
        )
    on_agenda = application.state is ApplicationState.ON_AGENDA
    may_manage = actor.may(policies.HANDLE_APPLICATION, access)
    return ui.render_partial(
        "funding/casework/_board_panel.html",
        between=() if application.outcome else list_between_notes(session, application.case_id),
        application=application,
        place=_find_decision_url(session, application, actor),
        may_manage=may_manage,
        proposed=placed_queries.list_shown_clauses(session, application, for_office=may_manage),
        row=proposal,
        sees_proposal=sees_proposal,
        in_effect=in_effect,
        paragraph=paragraph,
        clauses=ruling_queries.get_clauses(in_effect, paragraph) if in_effect and paragraph else (),
        placements=proposals.list_meetings_with_case(session, application)[:1] if on_agenda else (),
        meeting_has_begun=on_agenda and proposals.meeting_has_begun(session, application),
        waiting=ruling_queries.find_paragraph_awaiting_ruling(session, application) if on_agenda else None,
        letter=ruling_queries.find_letter(session, in_effect.id) if in_effect else None,
        agreement=agreement_queries.find_agreement(session, application.id),
        granting=application.outcome in states.GRANTED and not (application.declined_on or application.letter_suffices),
        earlier=queries.list_application_chain(session, application)[1:],
        otherwise=queries.list_requested_changes(session, application),
        frame=frame_queries.load_frame_years(session, application=application, ruling=ruling) if sees_money else (),
    )


def build_matter_panel(session: Session, case_id: int, actor: Actor) -> CasePanel:
    """Build the application links shown beside a case on an agenda and in the minutes."""
    application = queries.find_application_for_case(session, case_id)
    if application is None:
        return CasePanel()
    access = queries.load_access(session, application)
    if not actor.may(policies.READ_PREPARATION, access):
        return CasePanel()
    name = f"{application.name}, {application.organisation}"
    links = [PanelLink(name, url_for("applications.workspace", application_id=application.id))]
    may_handle = actor.may(policies.HANDLE_APPLICATION, access)
    if may_handle and (proposal := ruling_queries.find_proposal(session, application.id)):
        href = url_for("applications.proposal", application_id=application.id)
        note = summarize_ruling(ruling_queries.read_ruling(proposal))
        if difference := placed_queries.find_difference(session, application):
            note = f"{summarize_ruling(difference.placed)}. Kansliet har därefter sparat ett annat förslag."
        links.append(PanelLink("Förslaget", href, note=note))
    return CasePanel(application.about, tuple(links))


@routes.pages.get(routes.ONE)
@requires(policies.READ_APPLICATION)
def workspace(application_id: int) -> ViewResponse:
    """Show one application: the applicant's page to its writers, the workspace to others."""
    session, actor = db.session(), require_actor()
    application = queries.get_application(session, application_id)
    # An imported grant has no page of its own; use the initiative's.
    if application.moved_in and (link := initiative_routes.build_initiative_link(session, application.id, actor)):
        return make_response(redirect(link.href))
    application, access = routes.get_application_or_404(application_id, policies.READ_APPLICATION)
    is_writer = actor.person_id in {*access.parts, *access.former}
    reviews = routes.AS_REVIEWER in request.args and actor.may(policies.READ_PREPARATION, access)
    if is_writer and not reviews and not actor.may(policies.HANDLE_APPLICATION, access):
        return render_applicant_page(session, application, access, actor)
    return render_reviewers_page(application, access)


def render_reviewers_page(application: Application, access: Access, posted_opinion: StanceForm | None = None) -> str:
    """Render the application as one open document, with the user's task beside it."""
    session, actor = db.session(), require_actor()
    can_handle = actor.may(policies.HANDLE_APPLICATION, access)
    # The current answers have the office's corrections. Those begun for a completion are private until they are sent.
    may_have_unsent = access.completion_open or application.state is ApplicationState.WITHDRAWN
    content = (queries.get_effective_answers if may_have_unsent else queries.get_answers)(session, application.id)
    completion_requests = queries.list_completion_requests(session, application.id)
    is_pending = application.state in states.PENDING
    is_on_agenda = application.state is ApplicationState.ON_AGENDA
    rounds = _list_shown_rounds(session, access, actor)
    latest_round = rounds[0].round if rounds else None
    task = None
    if latest_round and actor.may(policies.GIVE_OPINION, access):
        task = own_opinion.build_task(session, access, latest_round, posted_opinion)
    # A member who is about to give her opinion needs neither the office's steps nor its proposal.
    is_writing = task is not None and task.is_writable and not can_handle
    reads_proposal = (
        is_on_agenda
        and not can_handle
        and actor.may(policies.READ_PREPARATION, access)
        and member_opinions.can_see_proposal(actor, access, ((row.round, row.is_visible) for row in rounds))
    )
    urls = {
        file: url_for("applications.file", application_id=application.id, file_id=file.id)
        for file in queries.list_effective_attachments(session, access)
    }
    files = list_file_rows(urls, with_previews=application.is_received_file or task is not None)
    progress = None if is_writing else workspace_queries.load_handling_progress(session, application)
    return render_template(
        "funding/casework/workspace.html",
        doubts=() if application.state in states.UNDECIDED else list_doubts(session, [application.id]),
        application=application,
        document=build_document(session, application, content, files),
        completions=completion_requests if rounds else (),
        task=task,
        difference=placed_queries.find_difference(session, application) if can_handle and is_on_agenda else None,
        rounds=rounds,
        background=map_backgrounds(session, actor, [application])[application.id],
        next_groups=list_next_groups(session, latest_round) if can_handle else (),
        extends_url=_find_extended_url(session, application, actor),
        early_opinions=latest_round.describe_early_opinions(completion_requests) if latest_round else "",
        reads_preparation=actor.may(policies.READ_PREPARATION, access)
        and (rounds or not application.is_board_initiated),
        office=can_handle,
        pending=is_pending,
        is_idea=is_pending and not access.completion_open and application.form.start is FormPreset.IDEA,
        undecided=is_pending or is_on_agenda,
        grant=build_application_home(application, access),
        steps=progress
        and not application.is_board_initiated
        and _build_step_rows(application, access, progress, latest_round),
        next=progress and _build_next_step_links(application, access, progress, completion_requests, latest_round),
        missing=list(_iter_attention_items(application, access, content, completion_requests))
        if can_handle and is_pending
        else None,
        granted=_format_granted(application, _find_decision_url(session, application, actor)),
        submissions=queries.list_submissions(session, application.id),
        requests=[row for row in _build_completion_rows(application, access, completion_requests) if row["href"]],
        questions=build_question_rows(session, application.id) if can_handle else (),
        writers=build_collaborator_rows(session, application.id),
        board_panel=None if is_writing else render_board_panel(session, application, access, actor, rounds),
        proposed=placed_queries.list_shown_clauses(session, application, for_office=False) if reads_proposal else (),
        application_events=_list_events(application, is_for_office=can_handle),
    )


def _find_extended_url(session: Session, application: Application, actor: Actor) -> str:
    """Return the URL of the application that this one continues, if the user may open it."""
    earlier = application.extends
    if earlier is None:
        return ""
    if earlier.moved_in:
        is_readable = initiative_routes.build_initiative_link(session, earlier.id, actor) is not None
    else:
        is_readable = bool(queries.filter_readable_ids(session, actor, [earlier.id]))
    return url_for("applications.workspace", application_id=earlier.id) if is_readable else ""


def _find_decision_url(session: Session, application: Application, actor: Actor) -> str:
    """Return the URL where the user can read the deciding §; empty if there is none."""
    if application.decision_record_id is None:
        return ""
    cited = application.decision_cited
    return map_decision_urls(session, actor, [cited]).get(cited, "")


def _format_granted(application: Application, decision_url: str) -> str:
    """Summarise the granted amount with its §; empty until it is attested (rule DEC)."""
    if application.outcome is None:
        return ""
    amounts = f"{format_kronor(application.granted_ore or 0)} av sökta {format_kronor(application.applied_ore)}"
    if application.applied_ore <= 0:
        amounts = "Som sökt" if application.outcome in states.GRANTED else "Nej"
    if application.is_board_initiated:
        amounts = (
            describe_applied_amount(application.granted_ore or 0) if application.outcome in states.GRANTED else "Nej"
        )
    name = application.paragraph_label
    linked = Markup('<a href="{}">{}</a>').format(decision_url, name) if decision_url else escape(name)
    return Markup("{} ({}, {})").format(amounts, linked, ui.iso_date(application.decided_on))


_REQUEST_WORDS = {
    CompletionState.OPEN: ("current", "Väntar på svar"),
    CompletionState.ANSWERED: ("done", "Besvarad"),
    CompletionState.WITHDRAWN: ("skipped", "Återkallad"),
}


def _build_completion_rows(
    application: Application, access: Access, completion_requests: Sequence[CompletionRequest]
) -> list[dict[str, str]]:
    title_by_key = map_all_section_titles(application.form_version)
    return [
        {
            "href": url_if_allowed("applications.completion", access, application_id=application.id, number=row.number),
            "text": f"Begäran {row.number}, svar senast {row.due_on.isoformat()}",
            "note": ", ".join(title_by_key[point.key] for point in row.points),
            "kind": _REQUEST_WORDS[row.state][0],
            "state": _REQUEST_WORDS[row.state][1],
        }
        for row in completion_requests
    ]
