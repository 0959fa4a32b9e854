"""The applicant's page for one application, and the documents sent to the applicant."""

from textwrap import shorten
from typing import Any

from flask import render_template, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import format_mid_sentence, strip_abbreviation
from app.association.register.services import decisions_published
from app.decisions.notice_board import services as notice_board
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.domain import AgreementState
from app.funding.agreements.queries import in_force
from app.funding.applications import domain, policies, queries
from app.funding.applications.domain.tailoring import FILES
from app.funding.applications.models import Application
from app.funding.applications.queries import attached_files
from app.funding.applications.routes import ONE, part_address, view
from app.funding.applying import queries as applying_queries
from app.funding.applying.domain import completions, way_ahead
from app.funding.applying.domain.checks import SectionState
from app.funding.applying.services.declines import may_decline
from app.funding.applying.services.submissions import Checked, check, is_late, promised
from app.funding.casework.domain import journey
from app.funding.casework.domain.journey import Act, NextStep, Seen
from app.funding.casework.queries import workspace
from app.funding.casework.queries.lists import open_calls
from app.funding.initiatives import routes as initiative_routes
from app.funding.payments import routes as payment_routes
from app.funding.preparation import queries as preparation_queries
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain import OUTCOME_SENTENCES
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.web import ViewResponse

STATE_MARKS = {
    domain.ApplicationState.DRAFT: "draft",
    domain.ApplicationState.DECIDED: "done",
    domain.ApplicationState.CLOSED: "done",
    domain.ApplicationState.WITHDRAWN: "skipped",
    domain.ApplicationState.DISMISSED: "skipped",
}
_ASKED_OF_THEM = {Act.COMPLETE, Act.SIGN}
_NEXT = {
    Act.SUBMIT: NextStep(
        "Granska och skicka in",
        "applications.submit",
        "Inget saknas. Läs igenom ansökan och skicka in den.",
    ),
    Act.TOO_LATE: NextStep(
        "",
        "",
        "Sista ansökningsdagen har passerat. Kontakta kansliet, som kan öppna ansökan igen. Det ni "
        "har skrivit finns kvar.",
    ),
    Act.COMPLETE: NextStep(
        "Se vad som ska kompletteras",
        "applications.completion",
        "Kansliet behöver fler uppgifter. Ansökan bereds inte vidare innan ni svarat.",
    ),
    Act.READ_DECISION: NextStep(
        "Läs beslutet",
        "applications.sent_letter",
        "Här står vad styrelsen beslutade, varför, och vad som händer nu.",
    ),
    Act.SIGN: NextStep(
        "Läs överenskommelsen",
        "applications.offered_agreement",
        "Beslutet får genomföras när överenskommelsen är undertecknad.",
    ),
}
_READ_THROUGH = NextStep(
    "Läs igenom ansökan",
    "applications.preview",
    "Inget saknas. Den av er som får skicka in ansökan gör det.",
)
_SECTION_WORDS = {
    SectionState.UNTOUCHED: "Inte påbörjad",
    SectionState.MISSING: "Något saknas",
    SectionState.WARNED: "Klar, med en anmärkning",
    SectionState.DONE: "Klar",
}
# The applicant's own actions; the office's handling is not shown here.
_OWN = (
    *domain.WRITING,
    "application.reopen",
    "application.submit",
    "application.withdraw",
    "completion.answer",
)


def applicant_page(
    session: Session, application: Application, access: domain.Access, actor: Actor
) -> str:
    """Render an application's page for one of its collaborators."""
    is_draft = application.state is domain.ApplicationState.DRAFT
    draft = check(session, application) if is_draft else None
    seen = _seen(session, application, access, draft)
    act = journey.next_act(seen)
    may_write = actor.may(policies.WRITE_APPLICATION, access)
    leads = actor.may(policies.SUBMIT_APPLICATION, access)
    step = _to_write(application, draft) if draft and may_write and act is Act.WRITE else None
    # Anything after the handover belongs to the new owner.
    former = actor.person_id in access.former
    effect = ruling_queries.effect(session, application.id)
    decision, paragraph = effect or (None, None)
    body_name = strip_abbreviation(paragraph.body_name) if paragraph else "Styrelsen"
    return render_template(
        "funding/casework/applicant.html",
        former=former,
        requests=payment_routes.former_requests(session, application.id, actor) if former else (),
        application=application,
        word=journey.status_word(seen),
        mark=_mark(application, act),
        steps=journey.applicants_steps(seen),
        next=step or _next(session, application, act, seen, leads=leads),
        outcome=OUTCOME_SENTENCES[application.outcome].format(body=body_name)
        if application.outcome
        else None,
        body_name=body_name,
        body_in_text=format_mid_sentence(body_name),
        decision=decision,
        clauses=ruling_queries.get_clauses(*effect) if effect else (),
        comparison=ruling_queries.comparison(session, application),
        initiative=initiative_routes.initiative_link(
            session, application.extends_id or application.id, actor
        ),
        put_off=effect if application.state in domain.UNDECIDED and seen.last_decision else None,
        may_decline=leads
        and application.awaits_agreement
        and may_decline(session, actor, application),
        told=_to_read(session, application, seen, act),
        refused=_refused(session, application),
        sections=_sections(application, draft) if draft else (),
        closes_on=application.last_day,
        files=attached_files(session, application.id),
        people=people(session, application.id),
        submissions=queries.submissions(session, application.id),
        questions=question_rows(session, application.id),
        messages=() if former else workspace.messages(session, application),
        entries=workspace.events(session, application.id, _OWN),
        may_attach=may_write and access.opens(FILES),
        may_withdraw=leads and application.state not in domain.SETTLED,
    )


def _mark(application: Application, act: Act) -> str:
    if act in _ASKED_OF_THEM:
        return "warning"
    if application.declined_on:
        return "skipped"
    refused = application.outcome is domain.ApplicationOutcome.REJECTED
    return "rejected" if refused else STATE_MARKS.get(application.state, "current")


def _refused(session: Session, application: Application) -> dict[str, Any] | None:
    """Return the rejection letter, appeal deadline and open calls, once the letter is sent."""
    rejected = application.outcome is domain.ApplicationOutcome.REJECTED
    sent = ruling_queries.sent_letter(session, application.id) if rejected else None
    if sent is None or sent.file_version.data is None:
        return None
    cited = application.decision_cited
    last_day = notice_board.find_last_day_to_appeal(session, cited.record_id)
    return {
        "letter": sent.file_version.data,
        "published": next(
            (found[cited] for found in decisions_published(session, [cited]) if cited in found), ""
        ),
        "last_day": last_day,
        "over": last_day is not None and last_day < clock.today(),
        "calls": [one for one in open_calls(session, clock.today()) if one.open_to_all],
        "office": organisation.get_association(session),
    }


def _seen(
    session: Session, application: Application, access: domain.Access, draft: Checked | None
) -> Seen:
    agreement, agreed_on = workspace.agreement_of(session, application.id)
    decided = ruling_queries.latest_in_effect(session, application.id)
    return Seen(
        state=application.state,
        begun_on=clock.local_date(application.created_at),
        taken=workspace.taken(session, application),
        promise=promised(session, application),
        completion_open=access.completion_open,
        outcome=application.outcome,
        decided_on=application.decided_on,
        agreement=agreement,
        agreed_on=agreed_on,
        missing=len(draft.hinders) if draft else 0,
        late=is_late(application, clock.today()),
        declined=application.declined_on is not None,
        last_decision=decided.kind if decided else None,
        letter_sent=ruling_queries.sent_letter(session, application.id) is not None,
    )


def question_rows(session: Session, application_id: int) -> list[dict[str, str]]:
    """Format an application's questions to the office for the ``link_list`` component."""
    page = url_for("applications.questions", application_id=application_id)
    return [
        {
            "href": f"{page}#fraga-{one.id}",
            "text": shorten(one.text, 80, placeholder=" …"),
            "note": one.asked_by,
            "state": "Besvarad" if one.answered_at else "Väntar på svar",
            "kind": "done" if one.answered_at else "current",
        }
        for one in applying_queries.questions(session, application_id)
    ]


def people(session: Session, application_id: int) -> list[dict[str, str]]:
    """Format an application's collaborators for the ``people`` component."""
    return [
        {"name": one.person.name, "note": domain.PART_WORDS[one.part]}
        for one in queries.collaborators(session, application_id)
    ]


def _to_write(application: Application, draft: Checked) -> dict[str, str]:
    # No answer can fix it.
    if stop := next((one for one in draft.hinders if not one.field), None):
        return {"text": stop.text}
    key = draft.hinders[0].section
    return {
        "label": f"Fortsätt skriva: {completions.titles(application.form)[key]}",
        "href": part_address(application.id, key),
        "text": _NEXT[Act.TOO_LATE].text
        if is_late(application, clock.today())
        else "Kontrollsidan visar allt som saknas innan ansökan kan skickas in.",
    }


def _next(
    session: Session, application: Application, act: Act, seen: Seen, *, leads: bool
) -> dict[str, str] | None:
    """Build the next step's button and explanation; only text when there is no link."""
    if act is Act.WAIT:
        return {"text": f"Ni behöver inte göra något nu. {way_ahead(seen.promise)}".strip()}
    if (
        act is Act.NOTHING
        and application.state is domain.ApplicationState.DECIDED
        and not seen.letter_sent
    ):
        return {"text": "Beslutet skickas till er med e-post."}
    step = _READ_THROUGH if act is Act.SUBMIT and not leads else _NEXT.get(act)
    if step is None:
        return None
    asked = queries.open_request(session, application.id) if act is Act.COMPLETE else None
    number = asked.number if asked else None
    href = step.endpoint and url_for(step.endpoint, application_id=application.id, number=number)
    return {"label": step.label, "href": href, "text": step.text}


def _to_read(
    session: Session, application: Application, seen: Seen, act: Act
) -> list[tuple[str, str]]:
    """List (label, URL) of the readable decision documents, besides the next step."""
    offered = seen.agreement not in {None, AgreementState.DRAFT}
    prepared = application.outcome is not None and preparation_queries.rounds(
        session, application.id
    )
    found = (
        ("Läs beslutet", "sent_letter", seen.letter_sent and act is not Act.READ_DECISION),
        ("Läs överenskommelsen", "offered_agreement", offered and act is not Act.SIGN),
        ("Läs yttrandena om ansökan", "given_opinions", bool(prepared)),
    )
    return [
        (words, url_for(f"applications.{page}", application_id=application.id))
        for words, page, there in found
        if there
    ]


def _sections(application: Application, draft: Checked) -> list[dict[str, str]]:
    known = completions.titles(application.form)
    return [
        {
            "href": part_address(application.id, key),
            "text": known[key],
            "state": _SECTION_WORDS[state],
            "kind": str(state),
        }
        for key, state in draft.states.items()
    ]


@view(f"{ONE}/besked", policies.READ_APPLICATION)
def sent_letter(application: Application, _: domain.Access) -> ViewResponse:
    """Show the decision letter as it was sent; 404 before that (rule DEC)."""
    sent = db.or_404(ruling_queries.sent_letter(db.session(), application.id))
    data = db.or_404(sent.file_version.data)
    return render_template("funding/casework/told.html", application=application, d=data, sent=sent)


@view(f"{ONE}/overenskommelse/las", policies.READ_APPLICATION)
def offered_agreement(application: Application, _: domain.Access) -> ViewResponse:
    """Show the agreement as it was offered; a draft is private to the office."""
    session = db.session()
    row = db.or_404(agreement_queries.agreement(session, application.id))
    if row.state is AgreementState.DRAFT:
        raise NotFound
    return render_template(
        "funding/casework/agreement_told.html",
        application=application,
        d=db.or_404(db.or_404(row.file_version).data),
        agreement=row,
        replaced_by=in_force.replaced_by(session, application),
        revision_cause=ruling_queries.get_cause_since_signing(session, application.id),
        signed=row.state is AgreementState.SIGNED,
    )


@view(f"{ONE}/yttranden", policies.READ_APPLICATION)
def given_opinions(application: Application, _: domain.Access) -> ViewResponse:
    """Show the opinions, public records since the § was attested; 404 before."""
    session = db.session()
    if application.outcome is None:
        raise NotFound
    return render_template(
        "funding/casework/opinions_told.html",
        application=application,
        rounds=preparation_queries.rounds(session, application.id),
    )
