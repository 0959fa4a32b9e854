"""What has been granted, as the public reads it."""

from collections.abc import Mapping, Sequence
from typing import Any

from sqlalchemy import extract, func, select
from sqlalchemy.orm import Session

from app.applications import domain
from app.applications.domain.open_data import Granted
from app.applications.models import Application, Submission
from app.kernel import finding
from app.registry.models import Case

_GRANTED = Application.outcome.in_(domain.GRANTED) & ~Application.moved_in

_UNNAMED = "Insats med sekretess"


def years(session: Session) -> list[int]:
    """Return the years in which anything was granted, the latest first."""
    year = extract("year", Application.decided_on)
    rows = session.scalars(select(year).where(_GRANTED).distinct().order_by(year.desc()))
    return [int(one) for one in rows]


def granted(
    session: Session, year: int | None = None, *, among: Sequence[int] | None = None
) -> list[Granted]:
    """Return the grants of a year, or all, the latest first.

    Starts from attested decisions, never from drafts: an application without an outcome cannot
    be reached from here (rule DEC). What is told is what was sent last.
    """
    last = (
        select(func.max(Submission.number))
        .where(Submission.application_id == Application.id)
        .correlate(Application)
        .scalar_subquery()
    )
    statement = (
        select(Application, Case.number, Case.confidentiality_provision, Submission.content)
        .join(Case, Case.id == Application.case_id)
        .join(Submission, Submission.application_id == Application.id)
        .where(_GRANTED, Submission.number == last)
        .order_by(Application.decided_on.desc(), Application.id.desc())
    )
    if year is not None:
        statement = statement.where(extract("year", Application.decided_on) == year)
    if among is not None:
        statement = statement.where(Application.id.in_(among))
    return [
        _row(
            row.Application,
            row.number,
            row.content,
            is_open=not (row.confidentiality_provision or goes_on_from_marked(row.Application)),
        )
        for row in session.execute(statement)
    ]


def goes_on_from_marked(application: Application) -> bool:
    """Say whether a change would tell what the mark on an earlier case keeps back (rule O2)."""
    earlier = application.extends
    if earlier is None:
        return False
    return bool(earlier.case and earlier.case.confidentiality_provision) or goes_on_from_marked(
        earlier
    )


def _row(
    application: Application, number: str, content: Mapping[str, Any], *, is_open: bool
) -> Granted:
    answers = content.get("sections", {}) if is_open else {}
    head = answers.get("initiative", {})
    day, granted_ore = application.decided_on, application.granted_ore
    if day is None or granted_ore is None:
        raise ValueError(application.id)  # the database does not let it happen
    return Granted(
        number=number,
        name=finding.without_numbers(application.name) if is_open else _UNNAMED,
        organisation=finding.without_numbers(application.organisation) if is_open else "",
        organisation_number=application.organisation_number if is_open else "",
        kind=application.kind,
        direction=application.direction,
        summary=finding.without_numbers(head.get("summary") or ""),
        purposes=tuple(answers.get("purpose", {}).get("purposes") or ()),
        municipalities=tuple(head.get("municipalities") or ()),
        applied_ore=application.applied_ore,
        granted_ore=0 if application.declined_on else granted_ore,
        declined_on=application.declined_on,
        topic=application.topic,
        applicant=finding.without_numbers(application.applicant) if is_open else "",
        decided_on=day,
        paragraph_label=application.paragraph_label,
        starts_on=application.starts_on,
        ends_on=application.ends_on,
        open=is_open,
        application_id=application.id,
        record_id=application.decision_record_id or 0,
    )
