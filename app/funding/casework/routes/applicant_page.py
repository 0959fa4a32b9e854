"""The applicant's page for one application, and the documents sent to the applicant."""

from textwrap import shorten
from typing import Any

from flask import render_template, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import format_mid_sentence, strip_abbreviation
from app.association.register.services.hooks import decisions_published
from app.decisions.notice_board.services import postings
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.domain.states import AgreementState
from app.funding.applications import policies, queries
from app.funding.applications.domain.access import PART_WORDS, WRITING_ACTIONS, Access
from app.funding.applications.domain.call_form import FILES
from app.funding.applications.domain.states import SETTLED, UNDECIDED, ApplicationOutcome, ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.queries import list_attachments
from app.funding.applications.queries.calls import find_call_changes
from app.funding.applications.queries.doubts import list_doubts
from app.funding.applications.routes import ONE, application_view, build_section_url
from app.funding.applying import queries as applying_queries
from app.funding.applying.domain import completions
from app.funding.applying.domain.checks import SectionState
from app.funding.applying.domain.receipt import describe_next_steps
from app.funding.applying.services.declines import may_decline
from app.funding.applying.services.submissions import CheckResult, check_answers, get_expected_schedule, is_late
from app.funding.casework.domain import next_steps
from app.funding.casework.domain.next_steps import ApplicantAction, ApplicantFacts, NextStep
from app.funding.casework.queries import workspace
from app.funding.casework.queries.lists import list_public_calls
from app.funding.casework.routes.home import build_application_home
from app.funding.payments import routes as payment_routes
from app.funding.preparation import queries as preparation_queries
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain.clauses import BOARD_INITIATED_SENTENCE, OUTCOME_SENTENCES
from app.funding.rulings.queries.cases import list_own_clauses
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.web import ViewResponse

_NEXT_STEP_BY_ACTION = {
    ApplicantAction.SUBMIT: NextStep(
        "Granska och skicka in", "applications.submit", "Inget saknas. Läs igenom ansökan och skicka in den."
    ),
    ApplicantAction.TOO_LATE: NextStep(
        "",
        "",
        "Sista ansökningsdagen har passerat. Kontakta kansliet, som kan öppna ansökan igen. Det ni "
        "har skrivit finns kvar.",
    ),
    ApplicantAction.COMPLETE: NextStep(
        "Se vad som ska kompletteras",
        "applications.completion",
        "Kansliet behöver fler uppgifter. Ansökan bereds inte vidare innan ni svarat.",
    ),
    ApplicantAction.READ_DECISION: NextStep(
        "Läs beslutet", "applications.sent_letter", "Här står vad som beslutades, varför, och vad som händer nu."
    ),
    ApplicantAction.SIGN: NextStep(
        "Läs överenskommelsen",
        "applications.offered_agreement",
        "Beslutet får genomföras när överenskommelsen är undertecknad.",
    ),
}
_READ_THROUGH = NextStep(
    "Läs igenom ansökan", "applications.preview", "Inget saknas. Den av er som får skicka in ansökan gör det."
)
_SECTION_WORDS = {
    SectionState.UNTOUCHED: "Inte påbörjad",
    SectionState.MISSING: "Något saknas",
    SectionState.WARNED: "Klar, med en anmärkning",
    SectionState.DONE: "Klar",
}
# The applicant's own actions; the office's handling is not shown here.
_APPLICANT_LOG_ACTIONS = (
    *WRITING_ACTIONS,
    "application.change_call",
    "application.reopen",
    "application.resume",
    "application.submit",
    "application.withdraw",
    "completion.answer",
)


def render_applicant_page(session: Session, application: Application, access: Access, actor: Actor) -> str:
    """Render an application's page for one of its collaborators."""
    is_draft = application.state is ApplicationState.DRAFT
    draft_check = check_answers(session, application) if is_draft else None
    facts = _load_applicant_facts(session, application, access, draft_check)
    action = next_steps.get_next_applicant_action(facts)
    may_write = actor.may(policies.WRITE_APPLICATION, access)
    can_submit = actor.may(policies.SUBMIT_APPLICATION, access)
    step = None
    if draft_check and may_write and action is ApplicantAction.WRITE:
        step = _build_continue_writing_step(application, draft_check)
    # Anything after the handover belongs to the new owner.
    is_former = actor.person_id in access.former
    effect = ruling_queries.find_decision_with_paragraph(session, application.id)
    decision, paragraph = effect or (None, None)
    body_name = strip_abbreviation(paragraph.body_name) if paragraph else "Styrelsen"
    doubts = list_doubts(session, [application.id]) if application.outcome else []
    outcome = application.outcome and OUTCOME_SENTENCES[application.outcome]
    if application.is_board_initiated:
        outcome = outcome and BOARD_INITIATED_SENTENCE
    return render_template(
        "funding/casework/applicant.html",
        doubts=[doubt for doubt in doubts if doubt.is_from_court],
        former=is_former,
        requests=payment_routes.list_former_request_links(session, application.id, actor) if is_former else (),
        application=application,
        grant=build_application_home(application, access, for_applicant=True, last_decision=facts.last_decision),
        steps=() if application.is_board_initiated else next_steps.build_applicant_steps(facts),
        next=step or _build_next_step(session, application, action, facts, leads=can_submit),
        outcome=outcome and outcome.format(body=body_name),
        body_name=body_name,
        body_in_text=format_mid_sentence(body_name),
        decision=decision,
        clauses=list_own_clauses(session, *effect) if effect else (),
        comparison=ruling_queries.build_comparison(session, application),
        put_off=effect if application.state in UNDECIDED and facts.last_decision else None,
        may_decline=can_submit and application.awaits_agreement and may_decline(session, actor, application),
        decision_links=_list_decision_links(session, application, facts, action),
        refused=_load_rejection_details(session, application),
        sections=_build_section_rows(application, draft_check) if draft_check else (),
        closes_on=None if application.is_called_off else application.last_day,
        call_changes=find_call_changes(session, application, clock.today()),
        files=list_attachments(session, application.id),
        people=build_collaborator_rows(session, application.id),
        submissions=queries.list_submissions(session, application.id),
        questions=build_question_rows(session, application.id),
        messages=() if is_former else workspace.list_messages(session, application),
        entries=workspace.list_events(session, application.id, _APPLICANT_LOG_ACTIONS),
        may_attach=may_write and access.can_edit_page(FILES),
        may_withdraw=can_submit and application.state not in SETTLED,
    )


def _load_rejection_details(session: Session, application: Application) -> dict[str, Any] | None:
    """Return the rejection letter, appeal deadline and open calls, once the letter is sent."""
    rejected = application.outcome is ApplicationOutcome.REJECTED
    sent_letter = ruling_queries.find_sent_letter(session, application.id) if rejected else None
    if sent_letter is None or sent_letter.file_version.data is None:
        return None
    cited = application.decision_cited
    last_day = postings.find_last_day_to_appeal(session, cited.record_id)
    published = [urls[cited] for urls in decisions_published(session, [cited]) if cited in urls]
    return {
        "letter": sent_letter.file_version.data,
        "published": published[0] if published else "",
        "last_day": last_day,
        "over": last_day is not None and last_day < clock.today(),
        "calls": list_public_calls(session, clock.today()),
        "office": organisation.get_association(session),
    }


def _load_applicant_facts(
    session: Session, application: Application, access: Access, draft_check: CheckResult | None
) -> ApplicantFacts:
    agreement, agreed_on = workspace.get_agreement_status(session, application.id)
    decision = ruling_queries.find_decision_in_effect(session, application.id)
    return ApplicantFacts(
        state=application.state,
        begun_on=application.begun_on,
        taken=workspace.map_event_days(session, application),
        promise=get_expected_schedule(session, application),
        completion_open=access.completion_open,
        outcome=application.outcome,
        decided_on=application.decided_on,
        agreement=agreement,
        agreed_on=agreed_on,
        missing=len(draft_check.blockers) if draft_check else 0,
        late=is_late(application, clock.today()),
        called_off=application.is_called_off,
        declined=application.declined_on is not None,
        last_decision=decision.kind if decision else None,
        letter_sent=ruling_queries.find_sent_letter(session, application.id) is not None,
    )


def build_question_rows(session: Session, application_id: int) -> list[dict[str, str]]:
    """Format an application's questions to the office for the ``link_list`` component."""
    url = url_for("applications.questions", application_id=application_id)
    return [
        {
            "href": f"{url}#fraga-{question.id}",
            "text": shorten(question.text, 80, placeholder=" …"),
            "note": question.asked_by,
            "state": "Besvarad" if question.answered_at else "Väntar på svar",
            "kind": "done" if question.answered_at else "current",
        }
        for question in applying_queries.list_questions(session, application_id)
    ]


def build_collaborator_rows(session: Session, application_id: int) -> list[dict[str, str]]:
    """Build a display row with name and part for each current collaborator."""
    return [
        {"name": collaborator.person.name, "note": PART_WORDS[collaborator.part]}
        for collaborator in queries.list_collaborators(session, application_id)
    ]


def _build_continue_writing_step(application: Application, draft_check: CheckResult) -> dict[str, str]:
    """Build the link to the first page with an error, or text if no answer can fix it."""
    # No answer can fix it.
    if blocker := next((problem for problem in draft_check.blockers if not problem.field), None):
        return {"text": blocker.text}
    key = draft_check.blockers[0].section
    return {
        "label": f"Fortsätt skriva: {completions.map_section_titles(application.form)[key]}",
        "href": build_section_url(application.id, key),
        "text": _NEXT_STEP_BY_ACTION[ApplicantAction.TOO_LATE].text
        if is_late(application, clock.today())
        else "Kontrollsidan visar allt som saknas innan ansökan kan skickas in.",
    }


def _build_next_step(
    session: Session, application: Application, action: ApplicantAction, facts: ApplicantFacts, *, leads: bool
) -> dict[str, str] | None:
    """Build the next step's button and explanation; only text when there is no link."""
    if action is ApplicantAction.WAIT:
        return {"text": f"Ni behöver inte göra något nu. {describe_next_steps(facts.promise)}".strip()}
    awaits_letter = application.state is ApplicationState.DECIDED and not facts.letter_sent
    if action is ApplicantAction.NOTHING and awaits_letter:
        return {"text": "Beslutet skickas till er med e-post."}
    agreement = agreement_queries.find_agreement(session, application.id) if action is ApplicantAction.SIGN else None
    if agreement and agreement.signed_file:
        href = url_for("applications.offered_agreement", application_id=application.id)
        text = "Ni har lämnat in överenskommelsen. Kansliet kontrollerar den och registrerar underskriften."
        return {"label": "Läs överenskommelsen", "href": href, "text": text}
    step = _READ_THROUGH if action is ApplicantAction.SUBMIT and not leads else _NEXT_STEP_BY_ACTION.get(action)
    if step is None:
        return None
    number = None
    if action is ApplicantAction.COMPLETE:
        completion = queries.find_open_completion_request(session, application.id)
        number = completion.number if completion else None
    href = step.endpoint and url_for(step.endpoint, application_id=application.id, number=number)
    return {"label": step.label, "href": href, "text": step.text}


def _list_decision_links(
    session: Session, application: Application, facts: ApplicantFacts, action: ApplicantAction
) -> list[tuple[str, str]]:
    """List (label, URL) of the readable decision documents, besides the next step."""
    offered = facts.agreement not in {None, AgreementState.DRAFT} and not application.letter_suffices
    prepared = application.outcome is not None and preparation_queries.list_rounds(session, application.id)
    links = (
        ("Läs beslutet", "sent_letter", facts.letter_sent and action is not ApplicantAction.READ_DECISION),
        ("Läs överenskommelsen", "offered_agreement", offered and action is not ApplicantAction.SIGN),
        ("Läs yttrandena om ansökan", "given_opinions", bool(prepared)),
    )
    return [
        (label, url_for(f"applications.{endpoint}", application_id=application.id))
        for label, endpoint, is_available in links
        if is_available
    ]


def _build_section_rows(application: Application, draft_check: CheckResult) -> list[dict[str, str]]:
    title_by_key = completions.map_section_titles(application.form)
    return [
        {
            "href": build_section_url(application.id, key),
            "text": title_by_key[key],
            "state": _SECTION_WORDS[state],
            "kind": str(state),
        }
        for key, state in draft_check.states.items()
    ]


@application_view(f"{ONE}/besked", policies.READ_APPLICATION)
def sent_letter(application: Application, _: Access) -> ViewResponse:
    """Show the decision letter as it was sent; 404 before that (rule DEC)."""
    letter = db.or_404(ruling_queries.find_sent_letter(db.session(), application.id))
    context = db.or_404(letter.file_version.data)
    return render_template("funding/casework/applicant_letter.html", application=application, d=context, sent=letter)


@application_view(f"{ONE}/yttranden", policies.READ_APPLICATION)
def given_opinions(application: Application, _: Access) -> ViewResponse:
    """Show the opinions, public records since the § was attested; 404 before."""
    session = db.session()
    if application.outcome is None:
        raise NotFound
    return render_template(
        "funding/casework/applicant_opinions.html",
        application=application,
        rounds=preparation_queries.list_rounds(session, application.id),
    )
