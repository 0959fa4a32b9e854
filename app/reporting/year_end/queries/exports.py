"""A year's values for a national tool, from the books, the budget and the reports."""

from collections.abc import Container, Iterator, Mapping
from dataclasses import dataclass
from datetime import date
from typing import Any
from zlib import crc32

from sqlalchemy import and_, select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.finance.books import queries as books
from app.finance.books.domain.lines import member_line_key
from app.finance.books.domain.outcome import BookOutcome
from app.finance.budget import queries as budget
from app.finance.ledger.domain.outlook import Outlook
from app.finance.ledger.queries import read_outlook
from app.finance.statements import queries as statements
from app.funding.applications.domain.states import DIRECTION_WORDS, ApplicationKind, InitiativeDirection
from app.funding.applications.models import Application
from app.funding.initiatives.domain import InitiativeState, OwnAnswers
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import map_first_answers
from app.funding.ledger.domain.activities import UNALLOCATED, Activity
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import build_initiative_activity
from app.funding.reports.queries import results
from app.funding.reports.queries.schedules import list_schedules
from app.kernel.core import clock
from app.kernel.core.money import format_kronor
from app.kernel.database import db
from app.reporting.year_end.domain import exports
from app.reporting.year_end.domain.exports import INITIATIVE, TOOLS, Fact, Facts, Layout, describe_books_source
from app.reporting.year_end.models import ExportTool, ExportValue

_METHODS = {"sus": "Med uppgifter om deltagarna", "sus_volume": "Bara antal", "own": "Egen"}
_BY_GENDER = frozenset({"planned_women", "planned_men", "women", "men", "others", "volume"})


@dataclass(frozen=True, slots=True)
class Export:
    """One tool's page of one year; ``lacks`` says why values are missing or may change."""

    layout: Layout
    parts: list[exports.ExportPart]
    lacks: list[tuple[str, str]]  # with the endpoint where it is fixed

    @property
    def values(self) -> dict[str, exports.Value]:
        """Return every value by its key."""
        return {export_value.key: export_value for part in self.parts for export_value in part.values}


def find_export_tool(session: Session, name: str) -> ExportTool | None:
    """Return a tool's row; there is none until the office has used its page."""
    return session.scalar(select(ExportTool).filter_by(name=name))


def load_layout(session: Session, name: str) -> Layout:
    """Return the office's order and unit for a tool's page, or the defaults."""
    row = find_export_tool(session, name)
    return Layout(row.thousands, row.key_order) if row else Layout(TOOLS[name].thousands)


def map_value_rows(session: Session, name: str, year: int) -> dict[str, ExportValue]:
    """Return the office's own values and ticks for a tool and year, by key."""
    rows = session.scalars(select(ExportValue).filter_by(tool=name, year=year))
    return {row.key: row for row in rows}


def get_export_value(session: Session, name: str, year: int, key: str) -> exports.Value:
    """Return one value; raises NotFound."""
    return db.or_404(build_export(session, name, year).values.get(key))


def build_export(session: Session, name: str, year: int) -> Export:
    """Build a tool's page for a year. It is for the office only, and hides no small group."""
    tool, outcome = TOOLS[name], books.find_outcome(session, year)
    members = organisation.list_members(session, date(year, 1, 1))
    parties = {member_line_key(member.id): member.party_type for member in members}
    lacks, initiatives = list(_list_book_warnings(outcome)), []
    if INITIATIVE in tool.blocks:
        outlook, decided = read_outlook(session, year), budget.sum_decided_by_line(session, year)
        facts = exports.build_association_facts(outlook, outcome, decided, parties)
        described = dict(_build_initiative_values(session, outlook, outcome))
        initiatives = [*described.values(), *_build_booked_values(outlook, outcome, described)]
        lacks += _list_initiative_warnings(outlook)
    else:
        facts = exports.build_scb_facts(outcome, parties) if outcome else {}
    outdated = statements.list_outdated_documents(session, year) if outcome else ()
    lacks += [(fault.text, "statements.year") for fault in outdated]
    rows, page_layout = map_value_rows(session, name, year), load_layout(session, name)
    office_inputs = {key: exports.OfficeInput(row.own, row.carried) for key, row in rows.items()}
    return Export(
        page_layout, list(exports.build_export_parts(tool, page_layout, facts, initiatives, office_inputs)), lacks
    )


def _list_book_warnings(outcome: BookOutcome | None) -> Iterator[tuple[str, str]]:
    if outcome is None:
        yield "Årets bokföring är inte inläst.", "books.year"
    elif not outcome.whole_year:
        yield f"Bokföringen går bara till och med {outcome.ends_on}.", "books.year"


def _list_initiative_warnings(outlook: Outlook) -> Iterator[tuple[str, str]]:
    """Yield (warning, endpoint) for an unadopted budget and for unallocated costs."""
    if outlook.plan is None or not outlook.plan.adopted:
        yield "Året har ingen fastställd budget.", "budget.year"
    if unallocated_ore := outlook.ledger.total(Measure.BOOKED, outlook.year, UNALLOCATED):
        yield (
            (f"{format_kronor(unallocated_ore)} i insatskostnader är inte bokfört på någon enskild insats."),
            "books.year",
        )


def _build_amount_facts(outlook: Outlook, outcome: BookOutcome | None, activity: Activity) -> Facts:
    """Return an activity's budget and outcome, using its grant if it has no budget row."""
    ledger, year, facts = outlook.ledger, outlook.year, {}
    if outlook.plan and (budgeted := ledger.total(Measure.BUDGET, year, activity)):
        facts["budget"] = Fact(budgeted, f"Budgeten, {outlook.plan.words}.")
    elif activity.is_funded:
        facts["budget"] = Fact(ledger.total(Measure.GRANTED, year, activity), "Beviljat för året.")
    if outcome and ledger.list_entries(Measure.BOOKED, year, activity):
        facts["outcome"] = Fact(ledger.total(Measure.BOOKED, year, activity), describe_books_source(outcome))
    return facts


def _build_initiative_values(
    session: Session, outlook: Outlook, outcome: BookOutcome | None
) -> Iterator[tuple[Activity, exports.InitiativeValues]]:
    """Yield the export values of each described initiative that ran or has costs in the year."""
    year = outlook.year
    booked = outlook.ledger.list_activities(year, [Measure.BOOKED]) if outcome else []
    is_running = and_(
        Initiative.starts_on <= date(year, 12, 31),
        Initiative.ends_on >= date(year, 1, 1),
        Initiative.state != InitiativeState.CANCELLED,
    )
    is_booked = Initiative.id.in_([row.initiative_id for row in booked if row.initiative_id])
    is_booked_own = Initiative.activity_id.in_([row.project_id for row in booked if row.project_id])
    schedules = list_schedules(session, is_running | is_booked | is_booked_own)
    reported = results.load_situation(session, schedules, year=year, today=clock.today(), least=0)
    exported = [schedule.initiative for schedule in schedules if schedule.initiative.is_described]
    ids = [initiative.application_id for initiative in exported if not initiative.is_own]
    answers = map_first_answers(session, exported)
    is_esf = Application.kind == ApplicationKind.ESF
    esf_ids = set(session.scalars(select(Application.id).where(Application.id.in_(ids), is_esf)))
    for initiative in exported:
        activity = build_initiative_activity(initiative)
        amounts = _build_amount_facts(outlook, outcome, activity)
        has_esf = initiative.application_id in esf_ids or OwnAnswers(**initiative.own_answers).is_esf
        facts = _build_description_facts(initiative, answers[initiative.id], is_esf=has_esf)
        facts = facts | _build_participant_facts(reported, initiative) | amounts
        without = frozenset() if initiative.direction is InitiativeDirection.INDIVIDUAL else _BY_GENDER
        yield activity, exports.InitiativeValues(_get_value_key(activity), initiative.name, facts, without)


def _get_value_key(activity: Activity) -> str:
    """Return the key that the office's own values and ticks are stored under."""
    return str(activity.initiative_id or f"p{crc32(activity.first_name.encode())}")


def _build_booked_values(
    outlook: Outlook, outcome: BookOutcome | None, described: Container[Activity]
) -> Iterator[exports.InitiativeValues]:
    """Yield values for what only the books know of, then unallocated costs."""
    for activity in outlook.ledger.list_activities(outlook.year, [Measure.BOOKED]):
        if activity.is_named and activity not in described:
            facts = {"name": Fact(activity.name, "Bokföringen.")} | _build_amount_facts(outlook, outcome, activity)
            yield exports.InitiativeValues(_get_value_key(activity), activity.name, facts)
    if unallocated_ore := outlook.ledger.total(Measure.BOOKED, outlook.year, UNALLOCATED):
        omitted_fields = frozenset(TOOLS["finsam"].blocks[INITIATIVE].fields) - {"outcome"}
        fact = Fact(unallocated_ore, "Bokfört utan insats. Fördela det på insatsernas utfall med Ändra.")
        yield exports.InitiativeValues("rest", UNALLOCATED.name, {"outcome": fact}, omitted_fields)


def _build_description_facts(initiative: Initiative, answers: Mapping[str, Any], *, is_esf: bool) -> Facts:
    group: Mapping[str, Any] = answers.get("target_group", {})
    planned = [count for key in ("women", "men", "other") if isinstance(count := group.get(key), int)]
    from_application = {
        "target_group": " ".join((group.get("description") or "").split()) or None,
        "method": _METHODS.get(answers.get("follow_up", {}).get("method", "")),
        "esf": None if initiative.moved_in else "Ja" if is_esf else "Nej",
        "planned": sum(planned) if planned else None,
        "planned_women": group.get("women"),
        "planned_men": group.get("men"),
    }
    source = "Projektets beskrivning." if initiative.is_own else "Ansökan."
    return {
        "name": Fact(initiative.name),
        "direction": Fact(DIRECTION_WORDS[initiative.direction]),
        "starts_on": Fact(str(initiative.starts_on)),
        "ends_on": Fact(str(initiative.ends_on)),
    } | {key: Fact(answer, source) for key, answer in from_application.items() if answer is not None}


def _build_participant_facts(reported: results.Situation, initiative: Initiative) -> Facts:
    """Return an initiative's reported counts, volume included; empty without a report."""
    initiative_year = next((row for row in reported.initiative_years if row.initiative is initiative), None)
    if initiative_year is None or initiative_year.latest is None:
        return {}
    source = f"Rapporterna. {initiative_year.reporting}"
    line = {key: count or 0 for key, count in reported.results.lines.get(initiative.id, {}).items()}
    total = line["participants"] + line["volume"] if line else initiative_year.attended
    return {key: Fact(count, source) for key, count in (line | {"participants": total}).items()}
