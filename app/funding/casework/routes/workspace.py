"""One application on one page, and what applications show on the page of a case."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from flask import make_response, redirect, render_template, url_for
from markupsafe import Markup, escape
from sqlalchemy.orm import Session

from app.association.register.domain import CasePanel, compute_registration_deadline
from app.association.register.services import map_decision_urls
from app.documents.files.domain import format_size
from app.funding.agreements import queries as agreement_queries
from app.funding.applications import domain, policies, queries, routes
from app.funding.applications.domain import (
    GRANTED,
    Access,
    ApplicationState,
    CompletionState,
    DecisionKind,
)
from app.funding.applications.domain.budget import budget_of
from app.funding.applications.domain.differences import shown
from app.funding.applications.domain.form import BUDGET, CONTACT_ROLES, Content
from app.funding.applications.domain.tailoring import FILES, Start
from app.funding.applications.models import Application, CompletionRequest
from app.funding.applying.domain.checks import PARTIES_CODE
from app.funding.applying.domain.completions import every_title, titles
from app.funding.applying.services import submissions
from app.funding.casework.domain.journey import NextStepFacts, Viewpoint, Way, next_steps, steps
from app.funding.casework.queries import workspace as workspace_queries
from app.funding.casework.queries.workspace import Handled
from app.funding.casework.routes.applicant_page import (
    STATE_MARKS,
    applicant_page,
    people,
    question_rows,
)
from app.funding.initiatives import routes as initiative_routes
from app.funding.preparation import queries as preparation_queries
from app.funding.preparation.services import opinions
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain import Ruling, in_full, in_short
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.services import proposals
from app.funding.rulings.services.proposals import worded
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import PanelLink
from app.kernel.core.money import format_kronor
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires, url_if_allowed
from app.kernel.http.web import ViewResponse
from app.kernel.text.stepper import Step

if TYPE_CHECKING:
    from app.association.register.models import Case


_BREAK = ("Överenskommelse", "Överens\u00adkommelse")  # where the longest word may be broken


def _steps(application: Application, access: Access, progress: Handled) -> list[Step]:
    made = steps(
        Way(
            state=application.state,
            begun_on=clock.local_date(application.created_at),
            taken=progress.taken,
            outcome=application.outcome,
            board_on=progress.board_on,
            agreed_on=progress.agreed_on,
            declined=application.declined_on is not None,
            completion_open=access.completion_open,
        )
    )
    return [replace(step, label=step.label.replace(*_BREAK)) for step in made]


def _next(
    session: Session,
    application: Application,
    access: Access,
    progress: Handled,
    asked: Sequence[CompletionRequest],
) -> list[dict[str, object]]:
    """Build links for the next step and its alternatives, as far as the user is allowed."""
    waiting, unread = _open(asked), _unread(asked)
    viewpoint = _viewpoint(require_actor(), access)
    today = clock.today()
    is_prepared = application.state is ApplicationState.IN_PREPARATION
    latest = preparation_queries.standing(session, application.id) if is_prepared else None
    open_round = latest if latest and latest.open else None
    standing = NextStepFacts(
        state=application.state,
        completion_open=access.completion_open,
        answer_unread=unread is not None,
        on_paper=application.on_paper,
        opinion_waits=viewpoint is Viewpoint.GROUP
        and any(
            row.waits and row.application_id == application.id
            for row in preparation_queries.asked_of(session, require_actor().person_id, today)
        ),
        round_open=open_round is not None,
        awaits_group=open_round is not None
        and open_round.expects_opinions
        and open_round.awaits_group(today),
        position_taken=open_round is not None and open_round.position is not None,
        proposal_made=progress.proposal_made,
        board_ahead=progress.board_on is not None and progress.board_on > today,
        decision_stated=progress.decision_stated,
        outcome=application.outcome,
        letter_sent=progress.letter_sent,
        agreement=progress.agreement,
    )
    numbers = {
        "applications.completion": waiting.number if waiting else None,
        "applications.difference": unread.answer_number if unread else None,
    }
    found = []
    for step in next_steps(standing, viewpoint):
        number = numbers.get(step.endpoint)
        href = url_if_allowed(step.endpoint, access, application_id=application.id, number=number)
        if href:
            found.append({"label": step.label, "href": href, "text": step.text, "post": step.post})
    return found


def _viewpoint(actor: Actor, access: Access) -> Viewpoint:
    if actor.may(policies.HANDLE_APPLICATION, access):
        return Viewpoint.OFFICE
    if access.on_paper and actor.may(policies.WRITE_APPLICATION, access):
        return Viewpoint.OFFICE
    return Viewpoint.GROUP if actor.may(policies.GIVE_OPINION, access) else Viewpoint.READER


def _unread(asked: Sequence[CompletionRequest]) -> CompletionRequest | None:
    """Return the latest answer that the office has not looked at."""
    return next((one for one in asked if one.answered_at and not one.read_at), None)


def _open(asked: Sequence[CompletionRequest]) -> CompletionRequest | None:
    return next((one for one in asked if one.state is CompletionState.OPEN), None)


def _missing(
    application: Application, access: Access, content: Content, asked: Sequence[CompletionRequest]
) -> Iterator[dict[str, str]]:
    """Yield what is awaited or overdue, then the application's own problems."""
    today = clock.today()
    if waiting := _open(asked):
        late = waiting.due_on < today
        word = "skulle ha kommit" if late else "väntas"
        values = {"application_id": application.id, "number": waiting.number}
        yield {
            "text": f"Kompletteringen {word} senast {waiting.due_on.isoformat()}",
            "href": url_if_allowed("applications.completion", access, **values),
            "kind": "late" if late else "warning",
        }
    elif application.state is ApplicationState.SUBMITTED and application.submitted_at:
        last_day = compute_registration_deadline(clock.local_date(application.submitted_at))
        if today > last_day:
            text = f"Ansökan skulle ha registrerats senast {last_day.isoformat()}"
            yield {"text": text, "href": "", "kind": "late"}
    yield from _lacks(application, access, content)


def _lacks(application: Application, access: Access, content: Content) -> Iterator[dict[str, str]]:
    """Yield the application's problems, each linked to where it is read or edited."""
    known = titles(application.form)
    for lack in submissions.lacks_of(db.session(), application, content):
        if lack.code == PARTIES_CODE and application.parties_override:
            continue
        place = "#bilagor" if lack.section == FILES else f"#del-{lack.section}"
        if lack.section != FILES and access.on_paper and access.opens(lack.section):
            place = url_if_allowed(
                "applications.section", access, application_id=application.id, key=lack.section
            )
        yield {
            "text": f"{known[lack.section]}: {lack.text}",
            "href": place,
            "kind": "missing" if lack.level == "error" else "warning",
        }


def application_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel that links to the case's application."""
    found = queries.application_of_case(session, case.id)
    if found is None or not actor.may(
        policies.READ_APPLICATION, access := queries.access(session, found)
    ):
        return CasePanel()
    link = PanelLink(
        found.name or "Ansökan utan namn",
        url_for("applications.workspace", application_id=found.id),
        note=found.organisation,
        state=_state(found, access)[1],
        kind="current",
    )
    return CasePanel("Ansökan", (link,))


def preparation_panel(
    session: Session, application: Application, access: Access, actor: Actor
) -> Markup | None:
    """Render the latest round's opinions; None if there is none that the user may see."""
    if not actor.may(policies.READ_PREPARATION, access):
        return None
    standing = preparation_queries.standing(session, application.id)
    if standing is None:
        return None
    speaks = actor.may(policies.GIVE_OPINION, access)
    return ui.render_partial(
        "funding/casework/_preparation_panel.html",
        application=application,
        standing=standing,
        visible=opinions.may_see(session, actor=actor, access=access, round_=standing),
        own=preparation_queries.own_opinions(session, standing, actor.person_id) if speaks else (),
    )


def board_panel(
    session: Session, application: Application, access: Access, actor: Actor
) -> Markup | None:
    """Render the panel with proposal, agenda, decision, letter and agreement."""
    known = {*proposals.PROPOSABLE, ApplicationState.DECIDED, ApplicationState.CLOSED}
    if application.state not in known or not actor.may(policies.READ_PREPARATION, access):
        return None
    row = ruling_queries.proposal(session, application.id)
    in_effect, paragraph = ruling_queries.effect(session, application.id) or (None, None)
    ruling = ruling_queries.ruling_of(row) if row else None
    sees_money = actor.may(policies.SEE_MONEY)
    if ruling is None and sees_money:  # the frame is shown as if all were granted
        ruling = Ruling(
            DecisionKind.GRANT, in_full(ruling_queries.lines_of(session, application.id))
        )
    on_agenda = application.state is ApplicationState.ON_AGENDA
    return ui.render_partial(
        "funding/casework/_board_panel.html",
        application=application,
        place=_decided_at(session, application, actor),
        handles=actor.may(policies.HANDLE_APPLICATION, access),
        proposed=worded(session, application, row),
        row=row,
        in_effect=in_effect,
        paragraph=paragraph,
        clauses=ruling_queries.get_clauses(in_effect, paragraph) if in_effect and paragraph else (),
        standing=proposals.standing_on(session, application)[:1] if on_agenda else (),
        begun=on_agenda and proposals.meeting_has_begun(session, application),
        waiting=ruling_queries.waiting_paragraph(session, application) if on_agenda else None,
        letter=ruling_queries.letter(session, in_effect.id) if in_effect else None,
        agreement=agreement_queries.agreement(session, application.id),
        granting=application.outcome in GRANTED and not application.declined_on,
        earlier=queries.chain(session, application)[1:],
        otherwise=queries.asked_changes(session, application),
        frame=frame_queries.room(session, application=application, ruling=ruling)
        if sees_money
        else (),
    )


def matter_panel(session: Session, case_id: int, actor: Actor) -> CasePanel:
    """Build the application links shown beside a case on an agenda and in the minutes."""
    application = queries.application_of_case(session, case_id)
    if application is None:
        return CasePanel()
    access = queries.access(session, application)
    if not actor.may(policies.READ_PREPARATION, access):
        return CasePanel()
    name = f"{application.name}, {application.organisation}"
    links = [PanelLink(name, url_for("applications.workspace", application_id=application.id))]
    if actor.may(policies.HANDLE_APPLICATION, access):
        links += _for_the_office(session, application)
    return CasePanel(application.about, tuple(links))


def _for_the_office(session: Session, application: Application) -> list[PanelLink]:
    row = ruling_queries.proposal(session, application.id)
    links = []
    if row is not None:
        href = url_for("applications.proposal", application_id=application.id)
        links.append(PanelLink("Förslaget", href, note=in_short(ruling_queries.ruling_of(row))))
    return links


_MARKS = {**STATE_MARKS, ApplicationState.DISMISSED: "rejected"}


@routes.pages.get(routes.ONE)
@requires(policies.READ_APPLICATION)
def workspace(application_id: int) -> ViewResponse:
    """Show one application: the applicant's page to its writers, the workspace to others."""
    session, actor = db.session(), require_actor()
    found = queries.application(session, application_id)
    # An imported grant has no page of its own; use the initiative's.
    if found.moved_in and (link := initiative_routes.initiative_link(session, found.id, actor)):
        return make_response(redirect(link.href))
    found, access = routes.opened(application_id, policies.READ_APPLICATION)
    office = actor.may(policies.HANDLE_APPLICATION, access)
    if actor.person_id in {*access.parts, *access.former} and not office:
        return applicant_page(session, found, access, actor)
    content = queries.counting_answers(session, found.id)
    asked = queries.completion_requests(session, found.id)
    progress = workspace_queries.handled(session, found)
    budget = budget_of(content.get(BUDGET))
    pending = found.state in domain.PENDING
    whose = (session, found, access, actor)
    return render_template(
        "funding/casework/workspace.html",
        application=found,
        office=office,
        pending=pending,
        is_idea=pending and not access.completion_open and found.form.start is Start.IDEA,
        undecided=pending or found.state is ApplicationState.ON_AGENDA,
        state=_state(found, access),
        steps=_steps(found, access, progress),
        next=_next(session, found, access, progress, asked),
        missing=list(_missing(found, access, content, asked)) if office and pending else None,
        initiative=initiative_routes.initiative_link(session, found.extends_id or found.id, actor),
        short=_short(found, content, _decided_at(session, found, actor)),
        comparison=ruling_queries.comparison(session, found),
        reason=content.get("change", {}).get("reason"),
        years=sorted(budget.applied.items()),
        applied_ore=budget.total_applied,
        sections=shown(found.form, content),
        files=_files(session, found, access),
        submissions=queries.submissions(session, found.id),
        requests=_requests(found, asked),
        questions=question_rows(session, found.id) if office else (),
        contacts=_contacts(content),
        writers=people(session, found.id),
        panels=(preparation_panel(*whose), board_panel(*whose)),
        entries=workspace_queries.events(session, found.id),
    )


def _files(session: Session, application: Application, access: Access) -> list[dict[str, str]]:
    return [
        {
            "href": url_for("applications.file", application_id=application.id, file_id=file.id),
            "text": file.title,
            "note": f"{file.file_version.filename}, {format_size(file.file_version.size)}",
            "when": ui.iso_date(file.added_at),
        }
        for file in queries.counting_files(session, access)
    ]


def _state(application: Application, access: Access) -> tuple[str, str]:
    """Return the application's status as (icon, label)."""
    mark = _MARKS.get(application.state, "current")
    if application.declined_on:
        return "skipped", domain.DECLINED_WORD
    if application.outcome is not None:
        word = domain.OUTCOME_WORDS[application.outcome]
        return mark if application.outcome in GRANTED else "rejected", word
    if access.completion_open and application.state in domain.PENDING:
        return "warning", "Väntar på komplettering"
    return mark, domain.OFFICE_WORDS[application.state]


def _decided_at(session: Session, application: Application, actor: Actor) -> str:
    """Return the URL where the user can read the deciding §; empty if there is none."""
    if application.decision_record_id is None:
        return ""
    cited = application.decision_cited
    return map_decision_urls(session, actor, [cited]).get(cited, "")


def _short(application: Application, content: Content, place: str) -> list[tuple[str, str]]:
    """Build (label, text) rows summarising who applies for what."""
    initiative, parties = content.get("initiative") or {}, content.get("parties") or {}
    rows = parties.get("parties") or ()
    return [
        ("Sökande", application.applicant),
        ("Organisationsnummer", "" if application.topic else application.organisation_number),
        ("Ansökan gäller", application.kind_words),
        ("Inriktning", application.direction_words),
        ("Kommuner", ", ".join(initiative.get("municipalities") or ())),
        ("Insatsägare", "" if application.topic else parties.get("owner") or ""),
        ("Samverkande parter", ", ".join(row.get("name") or "" for row in rows)),
        ("Undantag från partskravet", application.parties_override),
        ("Beviljat", _granted(application, place)),
    ]


def _granted(application: Application, place: str) -> str:
    """Summarise the granted amount with its §; empty until it is attested (rule DEC)."""
    if application.outcome is None:
        return ""
    amounts = (
        f"{format_kronor(application.granted_ore or 0)} av sökta "
        f"{format_kronor(application.applied_ore)}"
    )
    if application.applied_ore <= 0:
        amounts = "Som sökt" if application.outcome in GRANTED else "Nej"
    name = application.paragraph_label
    linked = Markup('<a href="{}">{}</a>').format(place, name) if place else escape(name)
    return Markup("{} ({}, {})").format(amounts, linked, ui.iso_date(application.decided_on))


def _contacts(content: Content) -> list[dict[str, Any]]:
    people = (content.get("contacts") or {}).get("people") or ()
    return [{**one, "role": CONTACT_ROLES.get(one.get("role") or "", "")} for one in people]


_REQUEST_WORDS = {
    CompletionState.OPEN: ("current", "Väntar på svar"),
    CompletionState.ANSWERED: ("done", "Besvarad"),
    CompletionState.WITHDRAWN: ("skipped", "Återkallad"),
}


def _requests(application: Application, asked: Sequence[CompletionRequest]) -> list[dict[str, str]]:
    known = every_title(application.form_version)
    one: dict[str, Any] = {"application_id": application.id}
    return [
        {
            "href": url_for("applications.completion", **one, number=row.number),
            "text": f"Begäran {row.number}, svar senast {row.due_on.isoformat()}",
            "note": ", ".join(known[point.key] for point in row.points),
            "kind": _REQUEST_WORDS[row.state][0],
            "state": _REQUEST_WORDS[row.state][1],
        }
        for row in asked
    ]
