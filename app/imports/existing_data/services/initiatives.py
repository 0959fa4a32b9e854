"""Import granted initiatives as ordinary initiatives, each with its own case."""

from itertools import count

from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.association.register.domain.case_numbers import build_counter_name, parse_foreign_number
from app.association.register.services import cases as register_cases
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.applications import queries as applications
from app.funding.initiatives import queries as initiatives_queries
from app.funding.initiatives import services as initiative_services
from app.funding.reports import services as reports
from app.imports.existing_data.domain import case_numbers, initiatives, source
from app.imports.existing_data.domain.rows import ImportRow
from app.imports.existing_data.services import grant_conflicts
from app.imports.existing_data.services.kind import CreatedIds, Kind, SaveContext
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import counters

GENERATED_HEADING_PREFIX = "Medfinansiering av "  # the heading of a case that no register has brought yet


def _describe_duplicate(saving: SaveContext, row: ImportRow) -> str:
    """Describe an initiative with the same name and first owner and overlapping period."""
    for initiative in initiatives_queries.list_all_initiatives(saving.session):
        if initiative.is_own:
            continue
        owner = initiative.first_application.organisation
        is_same = source.is_same_text(initiative.name, row["name"]) and source.is_same_text(owner, row["owner"])
        first, last = row["starts_on"] or initiative.starts_on, row["ends_on"] or initiative.ends_on
        if is_same and first <= initiative.ends_on and initiative.starts_on <= last:
            return f"Insatsen {initiative.name} finns redan."
    return ""


def _save_initiative(saving: SaveContext, row: ImportRow) -> None:
    """Import an initiative into its case, and mark its past reports as imported."""
    grant = initiatives.build_grant(row, clock.today())
    case_id = _find_or_open_case(saving, grant, row["case"])
    initiative = initiative_services.import_initiative(saving.session, actor=saving.actor, grant=grant, case_id=case_id)
    reports.mark_past_reports_imported(saving.session, initiative)


def _find_or_open_case(saving: SaveContext, grant: EarlierGrant, number: str) -> int:
    """Return the id of the numbered case, opening one if needed; one per initiative.

    An initiative without a number takes none from the series, which the old register may use.
    """
    session = saving.session
    if not register.find_case(session, number):
        similar_cases = register.find_cases(session, case_numbers.list_alternative_spellings(number))
        number = next(
            (similar_case.number for similar_case in similar_cases if _is_about(similar_case.heading, grant)), number
        )
    numbers = (f"{number or 'Insats'}-{n}" if n or not number else number for n in count(0 if number else 1))
    while existing_case := register.find_case(session, candidate := next(numbers)):
        application = applications.find_application_for_case(session, existing_case.id)
        is_taken = application or initiatives_queries.find_imported_application_id(session, existing_case.id)
        if candidate == number and not is_taken:
            return existing_case.id
    if parsed_number := parse_foreign_number(number, grant.starts_on.year):
        counters.continue_from(session, build_counter_name(parsed_number.year), parsed_number.serial)
    return register_cases.adopt_case(
        session,
        actor=saving.actor,
        number=candidate,
        heading=f"{GENERATED_HEADING_PREFIX}{grant.name}",
        counterpart=grant.owner,
        opened_on=min(grant.decided_on or grant.starts_on, clock.today()),
    ).id


def _is_about(heading: str, grant: EarlierGrant) -> bool:
    return source.comparison_key(grant.name) in source.comparison_key(heading)


def _undo_import(session: Session, actor: Actor | None, created_ids: CreatedIds) -> None:
    for initiative_id in created_ids.get("initiative", ()):
        initiative = initiatives_queries.get_initiative(session, initiative_id)
        reports.delete_imported_reports(session, initiative)
        initiative_services.delete_imported_initiative(session, actor=actor, initiative=initiative)


KIND = Kind(
    name="initiatives",
    label="Beviljade insatser",
    hint="En lista med insats, insatsägare, period, beviljat belopp per år och beslut.",
    groups=initiatives.GROUPS,
    read=initiatives.read_initiatives,
    as_json=initiatives.as_json,
    totals=initiatives.total_by_year,
    describe_duplicate=_describe_duplicate,
    map_conflicts=grant_conflicts.map_conflicts,
    save=_save_initiative,
    prepare_undo=_undo_import,
    shown_at="followup.index",
)
