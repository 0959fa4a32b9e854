"""Correct an application's name, applicant, amounts and day of arrival, and their copies outside its agenda items."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import date, datetime, time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.records import RecordFacts
from app.association.register.services import cases, records
from app.funding.applications import queries
from app.funding.applications.domain.form import BUDGET
from app.funding.applications.models import Application
from app.funding.applications.services import record_audit
from app.funding.applying.queries import list_received_records
from app.funding.applying.services.drafts import sync_summary_columns
from app.funding.applying.services.submissions import check_arrival_day, create_submission
from app.funding.initiatives.queries import find_initiative_for_application
from app.funding.preparation.queries import list_rounds
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db

if TYPE_CHECKING:
    from app.association.register.models import Record


@contextmanager
def following_names(session: Session, actor: Actor | None, application: Application) -> Iterator[None]:
    """Wrap a change of the name or the applicant. The case, its records and the initiative follow, unless reworded."""
    old_heading, old_name, old_applicant = application.heading, application.name, application.organisation
    yield
    case = application.case
    if case is None or (old_heading, old_applicant) == (application.heading, application.organisation):
        return
    applicants = (old_applicant, application.organisation)
    cases.follow_source(session, actor, case, heading=(old_heading, application.heading), counterpart=applicants)
    for record in list_received_records(session, application):
        counterpart = application.organisation if record.counterpart == old_applicant else record.counterpart
        content = application.heading if record.content == old_heading else record.content
        facts = RecordFacts(record.direction, record.dated, counterpart, content)
        records.correct_record(session, actor=actor, case_id=case.id, serial=record.serial, facts=facts)
    if initiative := find_initiative_for_application(session, application.id):
        if initiative.name == old_name != application.name:
            initiative.name, initiative.former_names = application.name, [*initiative.former_names, old_name]
        if initiative.owner == old_applicant:
            initiative.owner = application.organisation


def correct_applied_amounts(
    session: Session, actor: Actor | None, application: Application, ore_by_year: Mapping[str, int]
) -> None:
    """Store the amounts that a revised decision says were applied for, as a corrected version of the application."""
    page = db.require(queries.find_section_row(session, application.id, BUDGET))
    if (applied := page.content["applied"] | ore_by_year) != page.content["applied"]:
        page.content = page.content | {"applied": applied}
        sync_summary_columns(session, application, BUDGET, page.content)
        version = create_submission(
            session, actor=actor, application=application, correction={"is_known_to_groups": True}
        )
        record_audit(session, actor, application, "corrected", f"rättade det sökta beloppet, version {version.number}")


def correct_arrival_day(session: Session, actor: Actor | None, application: Application, day: date, field: str) -> None:
    """Give the application, its case and its first record another day of arrival. Errors are on ``field``."""
    former = clock.local_date(db.require(application.submitted_at))
    if day == former:
        return
    if not application.on_paper:
        raise DomainError("registering.sent_in_klubba", field=field, day=str(former))
    check_arrival_day(day)
    completed = [version.arrived_on for version in application.submissions[1:] if not version.is_correction]
    rounds = list_rounds(session, application.id)
    prepared = [each.meets_on for each in rounds] + [row.received_on for each in rounds for row in each.opinions]
    if day > former and day > (latest := min(filter(None, [*completed, *prepared, application.decided_on, day]))):
        raise DomainError("registering.arrived_later", field=field, day=str(latest))
    case = db.require(application.case)
    application.submitted_at, case.opened_on = datetime.combine(day, time(12), clock.STOCKHOLM), day
    record_audit(session, actor, application, "redated", f"rättade ankomstdatumet från {former} till {day}")
    for record in list_received_records(session, application):
        if record.serial == 1:
            facts = RecordFacts(record.direction, day, record.counterpart, record.content)
            records.correct_record(session, actor=actor, case_id=case.id, serial=1, facts=facts)


def on_record_corrected(session: Session, actor: Actor | None, record: Record, former: RecordFacts) -> None:
    """Treat a new date on a case's first record as a correction of its application's day of arrival."""
    application = queries.find_application_for_case(session, record.case_id)
    if application and not application.is_board_initiated and record.serial == 1 and record.dated != former.dated:
        correct_arrival_day(session, actor, application, record.dated, "dated")
