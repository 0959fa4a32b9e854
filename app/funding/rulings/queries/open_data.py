"""Granted applications as they are published, with secret parts masked."""

from collections.abc import Mapping, Sequence
from typing import Any

from sqlalchemy import extract, func, select
from sqlalchemy.orm import Session

from app.association.register.domain import DecisionCited
from app.association.register.models import Case
from app.decisions.public_minutes.queries import map_masked_paragraphs
from app.funding.applications import domain
from app.funding.applications.models import Application, Submission
from app.funding.figures.domain.secrecy import UNNAMED
from app.funding.rulings.domain.open_data import Granted, amount_stands
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.kernel.database import db
from app.kernel.text import sensitive

_GRANTED = Application.outcome.in_(domain.GRANTED) & ~Application.moved_in


def years(session: Session) -> list[int]:
    """Return the years in which anything was granted, the latest first."""
    year = extract("year", Application.decided_on)
    rows = session.scalars(select(year).where(_GRANTED).distinct().order_by(year.desc()))
    return [int(one) for one in rows]


def granted(
    session: Session, year: int | None = None, *, among: Sequence[int] | None = None
) -> list[Granted]:
    """List a year's grants, or all, in their public form, the latest first.

    Starts from attested decisions, never from drafts: an application without an outcome cannot be
    reached from here (rule DEC). The texts come from the last submission.
    """
    last = (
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
        select(Application, Case.number, Case.confidentiality_provision, Submission.content)
        .add_columns(cause.label("cause"), RecordedDecision.body_name)
        .join(Case, Case.id == Application.case_id)
        .join(Submission, Submission.application_id == Application.id)
        .join(RecordedDecision, RecordedDecision.record_id == Application.decision_record_id)
        .where(_GRANTED, Submission.number == last)
        .order_by(Application.decided_on.desc(), Application.id.desc())
    )
    if year is not None:
        statement = statement.where(extract("year", Application.decided_on) == year)
    if among is not None:
        statement = statement.where(Application.id.in_(among))
    left = _left_to_read(session)
    return [
        _row(
            row.Application,
            row.number,
            row.content,
            is_open=not (row.confidentiality_provision or goes_on_from_marked(row.Application)),
            left=left,
            body_name=row.body_name,
            cause=row.cause or "",
        )
        for row in session.execute(statement)
    ]


def unnamed(session: Session) -> set[int]:
    """Return the ids of applications whose name or applicant the minutes mask (rule GDPR)."""
    left = _left_to_read(session)
    return {one.id for one in left if not _is_named(one, left)}


def masked(session: Session) -> set[int]:
    """Return the ids of applications whose § is masked; a sum could reveal their amounts."""
    return {one.id for one in _left_to_read(session)}


def _left_to_read(session: Session) -> dict[Application, str]:
    """Map each application decided by a masked § to the masked text of that §.

    What was masked in a § stays masked when a later § replaces its decision.
    """
    return db.memoize(session, "masked decisions", lambda: _load_masked(session))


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
    earlier = {
        application: texts[cited]
        for application, record_id, label in superseded
        if (cited := DecisionCited(record_id, label)) in texts
    }
    decided = select(Application).where(Application.decision_record_id.in_(records))
    return earlier | {
        one: texts[one.decision_cited]
        for one in session.scalars(decided)
        if one.decision_cited in texts
    }


def _stands(words: str, application: Application, left: Mapping[Application, str]) -> bool:
    """Return whether a text may be published: for a masked §, only if it is still in it."""
    return application not in left or " ".join(words.split()) in " ".join(left[application].split())


def _amount(ore: int, application: Application, left: Mapping[Application, str]) -> int | None:
    return ore if application not in left or amount_stands(ore, left[application]) else None


def _is_named(application: Application, left: Mapping[Application, str]) -> bool:
    own = (application.name, application.organisation)
    earlier = application.extends if left else None
    return all(_stands(words, application, left) for words in own) and (
        earlier is None or _is_named(earlier, left)
    )


def goes_on_from_marked(application: Application) -> bool:
    """Return whether an application continues one whose case is confidential (rule O2)."""
    earlier = application.extends
    if earlier is None:
        return False
    return bool(earlier.case and earlier.case.confidentiality_provision) or goes_on_from_marked(
        earlier
    )


def _row(
    application: Application,
    number: str,
    content: Mapping[str, Any],
    *,
    is_open: bool,
    left: Mapping[Application, str],
    body_name: str,
    cause: str,
) -> Granted:
    is_open = is_open and _is_named(application, left)
    answers = content.get("sections", {}) if is_open else {}
    head = answers.get("initiative", {})
    summary = head.get("summary") or ""
    day, granted_ore = application.decided_on, application.granted_ore
    if day is None or granted_ore is None:
        raise ValueError(application.id)  # the database does not let it happen
    return Granted(
        number=number,
        name=sensitive.mask_personal_numbers(application.name) if is_open else UNNAMED,
        organisation=sensitive.mask_personal_numbers(application.organisation) if is_open else "",
        organisation_number=application.organisation_number if is_open else "",
        kind=application.kind,
        direction=application.direction,
        summary=sensitive.mask_personal_numbers(summary)
        if _stands(summary, application, left)
        else "",
        purposes=tuple(answers.get("purpose", {}).get("purposes") or ()),
        municipalities=tuple(head.get("municipalities") or ()),
        applied_ore=_amount(application.applied_ore, application, left),
        granted_ore=0 if application.declined_on else _amount(granted_ore, application, left),
        declined_on=application.declined_on,
        body_name=body_name,
        cause=cause,
        topic=application.topic,
        applicant=sensitive.mask_personal_numbers(application.applicant) if is_open else "",
        decided_on=day,
        paragraph_label=application.paragraph_label,
        starts_on=application.starts_on,
        ends_on=application.ends_on,
        open=is_open,
        application_id=application.id,
        record_id=application.decision_record_id or 0,
    )
