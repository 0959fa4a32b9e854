"""Applications in any state, written as rows, so that each step can be tested by itself."""

import hashlib
import json
from copy import deepcopy
from datetime import date
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.devtools.seed_applications import VAGEN_VIDARE
from app.documents.files import services as files
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.form import LATEST_FORM
from app.funding.applications.domain.states import (
    ApplicationKind,
    ApplicationOutcome,
    ApplicationState,
    DecisionKind,
    InitiativeDirection,
)
from app.funding.applications.models import (
    Application,
    ApplicationPlace,
    ApplicationSection,
    AppliedYear,
    Collaborator,
    Submission,
)
from app.funding.rulings.domain.ruling import Stage
from app.funding.rulings.models import ApplicationDecision, GrantLine, RecordedDecision
from app.kernel.core import clock
from app.kernel.core.actor import Actor

_AFTER = (ApplicationState.DECIDED, ApplicationState.CLOSED)


def full_answers(**changes: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """Return complete answers that may be submitted; ``changes`` are merged in by section."""
    answers = deepcopy(VAGEN_VIDARE)
    for key, values in changes.items():
        answers[key] = {**answers.get(key, {}), **values}
    return answers


def create_application(
    session: Session,
    *,
    applicant: Person | None = None,
    actor: Actor | None = None,
    state: ApplicationState = ApplicationState.DRAFT,
    answers: dict[str, dict[str, Any]] | None = None,
    outcome: ApplicationOutcome = ApplicationOutcome.GRANTED,
    **values: Any,
) -> Application:
    """Make an application with its answers, its case, submission and decision as the state asks."""
    section_answers = full_answers() if answers is None else answers
    initiative_answers, budget = (section_answers.get("initiative", {}), read_budget(section_answers.get("budget")))
    organisation = section_answers.get("organisation", {})
    application = Application(
        form_version=LATEST_FORM,
        created_at=clock.now(),
        name=initiative_answers.get("name", ""),
        organisation=organisation.get("name", ""),
        organisation_number=organisation.get("organisation_number", ""),
        kind=ApplicationKind(initiative_answers.get("kind", ApplicationKind.NEW)),
        direction=InitiativeDirection(initiative_answers["direction"]) if initiative_answers.get("direction") else None,
        starts_on=_parse_date(initiative_answers.get("starts_on")),
        ends_on=_parse_date(initiative_answers.get("ends_on")),
        applied_ore=budget.total_applied,
        **values,
    )
    session.add(application)
    session.flush()
    _add_answers(session, application, section_answers)
    if applicant is not None:
        _add_collaborator(session, application, applicant)
    if state is not ApplicationState.DRAFT:
        _submit(session, application, section_answers, actor)
    if state in _AFTER:
        _decide(session, application, state, outcome, actor)
    application.state = state
    session.flush()
    return application


def _parse_date(text: str | None) -> date | None:
    return date.fromisoformat(text) if text else None


def _add_answers(session: Session, application: Application, section_answers: dict[str, dict[str, Any]]) -> None:
    for key, content in section_answers.items():
        session.add(
            ApplicationSection(
                application_id=application.id, key=key, content=content, saved_at=clock.now(), saved_by="Sökande"
            )
        )
    for year, ore in read_budget(section_answers.get("budget")).applied.items():
        session.add(AppliedYear(application_id=application.id, year=year, ore=ore))
    for name in section_answers.get("initiative", {}).get("municipalities", ()):
        session.add(ApplicationPlace(application_id=application.id, municipality=name))
    session.flush()


def _add_collaborator(session: Session, application: Application, person: Person) -> None:
    session.add(
        Collaborator(
            application_id=application.id,
            person_id=person.id,
            part=WriterPart.SUBMIT,
            added_at=clock.now(),
            added_by="Kansliet",
        )
    )
    session.flush()


def _submit(
    session: Session, application: Application, section_answers: dict[str, dict[str, Any]], actor: Actor | None
) -> None:
    case = register_cases.open_case(
        session,
        actor=actor,
        heading=f"Ansökan om medfinansiering, {application.name}",
        counterpart=application.organisation,
    )
    session.flush()
    application.case_id, application.submitted_at = case.id, clock.now()
    content = {"sections": section_answers, "files": []}
    serialized = json.dumps(content, sort_keys=True).encode()
    version = files.store(
        session,
        actor=actor,
        kind="ansokan",
        title="Ansökan",
        filename="ansokan.txt",
        media_type="text/plain",
        content=serialized,
    )
    session.flush()
    session.add(
        Submission(
            application_id=application.id,
            number=1,
            form_version=application.form_version,
            content=content,
            sha256=hashlib.sha256(serialized).hexdigest(),
            submitted_at=clock.now(),
            submitted_by="Sökande",
            file_version_id=version.id,
        )
    )
    session.flush()


def _map_applied_ore_by_year(session: Session, application: Application) -> dict[int, int]:
    rows = session.execute(
        select(AppliedYear.year, AppliedYear.ore).where(AppliedYear.application_id == application.id)
    )
    return {row.year: row.ore for row in rows}


def _decide(
    session: Session,
    application: Application,
    state: ApplicationState,
    outcome: ApplicationOutcome,
    actor: Actor | None,
) -> None:
    granted = {
        ApplicationOutcome.GRANTED: application.applied_ore,
        ApplicationOutcome.GRANTED_IN_PART: application.applied_ore // 2,
        ApplicationOutcome.REJECTED: 0,
    }[outcome]
    assert application.case_id is not None
    today = clock.today()
    record = register_records.register_decision(
        session,
        actor=actor,
        case_id=application.case_id,
        meeting_on=today,
        body_name="Styrelsen",
        paragraph_label="§ 62",
    )
    session.add(
        RecordedDecision(
            case_id=application.case_id,
            record_id=record.id,
            meeting_on=today,
            body_name="Styrelsen",
            paragraph_label="§ 62",
            clauses=["bevilja ansökan"],
            recorded_at=clock.now(),
        )
    )
    session.flush()
    application.state = state
    application.outcome, application.granted_ore = outcome, granted
    application.paragraph_label, application.decided_on = "§ 62", today
    application.decision_record_id = record.id
    kinds = {
        ApplicationOutcome.GRANTED: DecisionKind.GRANT,
        ApplicationOutcome.GRANTED_IN_PART: DecisionKind.GRANT_IN_PART,
        ApplicationOutcome.REJECTED: DecisionKind.REJECT,
    }
    remaining_ore = granted
    lines: list[tuple[int, int]] = []
    for year, ore in sorted(_map_applied_ore_by_year(session, application).items()):
        lines.append((year, min(remaining_ore, ore)))
        remaining_ore -= min(remaining_ore, ore)
    for stage in (Stage.PROPOSAL, Stage.DECISION):
        session.add(
            ApplicationDecision(
                lines=[GrantLine(year=year, position=0, text="Medfinansiering", ore=ore) for year, ore in lines if ore],
                application_id=application.id,
                round=1,
                stage=stage,
                kind=kinds[outcome],
                reasons="Insatsen ryms inte i ramen." if outcome is ApplicationOutcome.REJECTED else "",
                record_id=record.id if stage is Stage.DECISION else None,
                written_at=clock.now(),
                written_by="Kansliet",
            )
        )
    session.flush()
