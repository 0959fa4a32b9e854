"""Import granted initiatives as ordinary initiatives, each with its own case."""

from itertools import count

from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.association.register import services as register_services
from app.association.register.domain import build_counter_name, parse_foreign_number
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.applications import queries as applications
from app.funding.initiatives import queries as initiatives_queries
from app.funding.initiatives import services as initiative_services
from app.funding.reports import services as reports
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import counters
from app.site.imports.domain import case_numbers, initiatives, source
from app.site.imports.domain.rows import ImportRow
from app.site.imports.services.kind import Kind, Made, Saving

MADE_UP = "Medfinansiering av "  # the heading of a case that no register has brought yet


def _known(saving: Saving, row: ImportRow) -> str:
    """Describe an initiative with the same name and first owner and overlapping period."""
    for one in initiatives_queries.list_all_initiatives(saving.session):
        same = (source.key(one.name), source.key(one.application.organisation)) == (
            source.key(row["name"]),
            source.key(row["owner"]),
        )
        first, last = row["starts_on"] or one.starts_on, row["ends_on"] or one.ends_on
        if same and first <= one.ends_on and one.starts_on <= last:
            return f"Insatsen {one.name} finns redan."
    return ""


def _save(saving: Saving, row: ImportRow) -> None:
    grant = initiatives.grant_of(row, clock.today())
    case_id = _case(saving, grant, row["case"])
    made = initiative_services.import_initiative(
        saving.session, actor=saving.actor, grant=grant, case_id=case_id
    )
    reports.mark_past_reports_imported(saving.session, made)


def _case(saving: Saving, grant: EarlierGrant, number: str) -> int:
    """Return the id of the numbered case, opening one if needed; one per initiative.

    An initiative without a number takes none from the series, which the old register may use.
    """
    session = saving.session
    if not register.find_case(session, number):
        alike = register.find_cases(session, case_numbers.spellings(number))
        number = next((one.number for one in alike if _is_about(one.heading, grant)), number)
    numbers = (
        f"{number or 'Insats'}-{n}" if n or not number else number
        for n in count(0 if number else 1)
    )
    while found := register.find_case(session, free := next(numbers)):
        taken = applications.find_application_for_case(session, found.id)
        if (
            free == number
            and not taken
            and not initiatives_queries.find_imported_application_id(session, found.id)
        ):
            return found.id
    if read := parse_foreign_number(number, grant.starts_on.year):
        counters.continue_from(session, build_counter_name(read.year), read.serial)
    return register_services.adopt_case(
        session,
        actor=saving.actor,
        number=free,
        heading=f"{MADE_UP}{grant.name}",
        counterpart=grant.owner,
        opened_on=min(grant.decided_on or grant.starts_on, clock.today()),
    ).id


def _is_about(heading: str, grant: EarlierGrant) -> bool:
    return source.key(grant.name) in source.key(heading)


def _take_back(session: Session, actor: Actor | None, made: Made) -> None:
    for initiative_id in made.get("initiative", ()):
        found = initiatives_queries.get_initiative(session, initiative_id)
        reports.delete_imported_reports(session, found)
        initiative_services.delete_imported_initiative(session, actor=actor, initiative=found)


KIND = Kind(
    name="initiatives",
    label="Beviljade insatser",
    hint="En lista med insats, insatsägare, period, beviljat belopp per år och beslut.",
    groups=initiatives.GROUPS,
    read=initiatives.read,
    as_json=initiatives.as_json,
    totals=initiatives.total_by_year,
    known=_known,
    save=_save,
    take_back=_take_back,
    shown_at="followup.index",
)
