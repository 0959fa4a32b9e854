"""Granted applications as they are published, with secret parts masked."""

from collections.abc import Mapping, Sequence
from typing import Any

from sqlalchemy import extract, func, select
from sqlalchemy.orm import Session

from app.association.register.domain.matters import DecisionCited
from app.association.register.models import Case
from app.decisions.matters.domain import Doubt
from app.decisions.matters.queries.appeals import has_appeals, list_court_doubts
from app.decisions.public_minutes.queries import map_masked_paragraphs
from app.funding.applications.domain.states import GRANTED
from app.funding.applications.models import Application, Submission
from app.funding.applications.queries import get_answers, preload_answers
from app.funding.figures.domain.secrecy import UNNAMED
from app.funding.rulings.domain.open_data import PublicGrant, is_amount_in_text
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.kernel.database import db, memo, secrecy
from app.kernel.text import sensitive_content

_GRANTED = Application.outcome.in_(GRANTED) & ~Application.moved_in


def list_grant_years(session: Session) -> list[int]:
    """List the years with a granting decision, except imported ones, latest first."""
    year = extract("year", Application.decided_on)
    rows = session.scalars(select(year).where(_GRANTED).distinct().order_by(year.desc()))
    return [int(grant_year) for grant_year in rows]


def list_public_grants(
    session: Session, year: int | None = None, *, among: Sequence[int] | None = None
) -> list[PublicGrant]:
    """List a year's grants, or all, in their public form, the latest first.

    Starts from attested decisions, never from drafts: an application without an outcome cannot be
    reached from here (rule DEC). The texts come from the last submission.
    """
    last_number = (
        select(func.max(Submission.number))
        .where(Submission.application_id == Application.id)
        .correlate(Application)
        .scalar_subquery()
    )
    cause = (
        select(ApplicationDecision.cause)
        .where(
            ApplicationDecision.application_id == Application.id,
            ApplicationDecision.record_id == Application.decision_record_id,
        )
        .correlate(Application)
        .scalar_subquery()
    )
    statement = (
        select(Application, Case.number, secrecy.is_secret(Application.id).label("is_secret"), Submission.content)
        .add_columns(cause.label("cause"), RecordedDecision.body_name)
        .add_columns(has_appeals(Application.case_id).label("has_appeals"))
        .join(Case, Case.id == Application.case_id)
        .outerjoin(Submission, (Submission.application_id == Application.id) & (Submission.number == last_number))
        .join(RecordedDecision, RecordedDecision.record_id == Application.decision_record_id)
        .where(_GRANTED)
        .order_by(Application.decided_on.desc(), Application.id.desc())
    )
    if year is not None:
        statement = statement.where(extract("year", Application.decided_on) == year)
    if among is not None:
        statement = statement.where(Application.id.in_(among))
    rows = session.execute(statement).all()
    preload_answers(session, [row.Application.id for row in rows if not row.content])
    masked_texts = _map_masked_texts(session)
    return [
        _build_public_grant(
            row.Application,
            row.number,
            row.content or {"sections": get_answers(session, row.Application.id)},  # if nobody has applied
            is_open=not row.is_secret,
            masked_texts=masked_texts,
            body_name=row.body_name,
            cause=row.cause or "",
            in_court=_find_court_doubt(session, row.Application) if row.has_appeals else None,
        )
        for row in rows
    ]


def _find_court_doubt(session: Session, application: Application) -> Doubt | None:
    doubts = list_court_doubts(session, db.require(application.case_id), db.require(application.decision_record_id))
    return next(iter(doubts), None)


def get_unnamed_application_ids(session: Session) -> set[int]:
    """Return the ids of applications whose name or applicant the minutes mask (rule GDPR)."""
    masked_texts = _map_masked_texts(session)
    return {application.id for application in masked_texts if not _is_name_public(application, masked_texts)}


def get_masked_application_ids(session: Session) -> set[int]:
    """Return the ids of applications whose § is masked; a sum could reveal their amounts."""
    return {application.id for application in _map_masked_texts(session)}


def _map_masked_texts(session: Session) -> dict[Application, str]:
    """Map each application decided by a masked § to the masked text of that §.

    What was masked in a § stays masked when a later § replaces its decision.
    """
    return memo.memoize(session, "masked decisions", lambda: _load_masked(session))


def _load_masked(session: Session) -> dict[Application, str]:
    texts = map_masked_paragraphs(session)
    if not texts:
        return {}
    records = {key.record_id for key in texts}
    superseded = session.execute(
        select(Application, RecordedDecision.record_id, RecordedDecision.paragraph_label)
        .join(ApplicationDecision, ApplicationDecision.application_id == Application.id)
        .join(RecordedDecision, RecordedDecision.record_id == ApplicationDecision.former_record_id)
        .where(RecordedDecision.record_id.in_(records))
        .order_by(ApplicationDecision.id)
    )
    masked = {}
    for application, record_id, label in superseded:
        if (cited := DecisionCited(record_id, label)) in texts:
            masked[application] = texts[cited]
    for application in session.scalars(select(Application).where(Application.decision_record_id.in_(records))):
        if application.decision_cited in texts:
            masked[application] = texts[application.decision_cited]
    return masked


def _is_publishable(text: str, application: Application, masked_texts: Mapping[Application, str]) -> bool:
    """Return whether a text may be published: for a masked §, only if it is still in it."""
    return application not in masked_texts or " ".join(text.split()) in " ".join(masked_texts[application].split())


def _get_publishable_amount(ore: int, application: Application, masked_texts: Mapping[Application, str]) -> int | None:
    """Return the amount, or None if the § is masked and no longer states it."""
    return ore if application not in masked_texts or is_amount_in_text(ore, masked_texts[application]) else None


def _is_name_public(application: Application, masked_texts: Mapping[Application, str]) -> bool:
    """Return whether no masked § hides its name or applicant, or its predecessors'."""
    names = (application.name, application.organisation)
    earlier = application.extends if masked_texts else None
    return all(_is_publishable(name, application, masked_texts) for name in names) and (
        earlier is None or _is_name_public(earlier, masked_texts)
    )


def _build_public_grant(
    application: Application,
    number: str,
    content: Mapping[str, Any],
    *,
    is_open: bool,
    masked_texts: Mapping[Application, str],
    body_name: str,
    cause: str,
    in_court: Doubt | None,
) -> PublicGrant:
    is_open = is_open and _is_name_public(application, masked_texts)
    answers = content.get("sections", {}) if is_open else {}
    initiative = answers.get("initiative", {})
    summary = initiative.get("summary") or ""
    day, granted_ore = application.decided_on, application.granted_ore
    if day is None or granted_ore is None:
        raise ValueError(application.id)  # the database does not let it happen
    applied_ore = _get_publishable_amount(application.applied_ore, application, masked_texts)
    return PublicGrant(
        number=number,
        name=sensitive_content.mask_personal_numbers(application.name) if is_open else UNNAMED,
        organisation=sensitive_content.mask_personal_numbers(application.organisation) if is_open else "",
        organisation_number=application.organisation_number if is_open else "",
        kind=application.kind,
        direction=application.direction,
        summary=sensitive_content.mask_personal_numbers(summary)
        if _is_publishable(summary, application, masked_texts)
        else "",
        purposes=tuple(answers.get("purpose", {}).get("purposes") or ()),
        municipalities=tuple(initiative.get("municipalities") or ()),
        applied_ore=None if application.is_board_initiated else applied_ore,
        is_board_initiated=application.is_board_initiated,
        granted_ore=0 if application.declined_on else _get_publishable_amount(granted_ore, application, masked_texts),
        declined_on=application.declined_on,
        body_name=body_name,
        cause=cause,
        court_status=in_court.kind.value if in_court else "",
        court_sentence=in_court.public_sentence if in_court else "",
        topic=application.topic,
        adds_time=application.adds_time,
        applicant=sensitive_content.mask_personal_numbers(application.applicant) if is_open else "",
        decided_on=day,
        paragraph_label=application.paragraph_label,
        starts_on=application.starts_on,
        ends_on=application.ends_on,
        open=is_open,
        application_id=application.id,
        record_id=application.decision_record_id or 0,
    )
