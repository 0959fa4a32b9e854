"""A year's values for a national tool, from the books, the budget and the reports."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import date
from typing import Any
from zlib import crc32

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.finance.books import queries as books
from app.finance.books.domain.lines import member_key
from app.finance.books.domain.outcome import BookOutcome
from app.finance.budget import queries as budget
from app.finance.budget.domain.plan import BudgetPlan
from app.finance.statements import queries as statements
from app.finance.statements.domain.checks import OVERTAKEN
from app.funding.applications.domain import DIRECTION_WORDS, ApplicationKind, InitiativeDirection
from app.funding.applications.queries import answers as application_answers
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import InitiativeState
from app.funding.initiatives.models import Initiative
from app.funding.reports import queries as reports
from app.kernel.core import clock
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.database import db
from app.reporting.year_end.domain import exports
from app.reporting.year_end.domain.exports import INITIATIVE, TOOLS, Fact, Facts, Layout, of_books
from app.reporting.year_end.models import ExportTool, ExportValue

_METHODS = {"sus": "Med uppgifter om deltagarna", "sus_volume": "Bara antal", "own": "Egen"}
_BY_GENDER = frozenset({"planned_women", "planned_men", "women", "men", "others", "volume"})


@dataclass(frozen=True, slots=True)
class Export:
    """One tool's page of one year; ``lacks`` says why values are missing or may change."""

    layout: Layout
    parts: list[exports.ExportPart]
    lacks: list[tuple[str, str]]  # with the endpoint that mends it

    @property
    def values(self) -> dict[str, exports.Value]:
        """Return every value by its key."""
        return {one.key: one for part in self.parts for one in part.values}


def tool_row(session: Session, name: str) -> ExportTool | None:
    """Return a tool's row; there is none until the office has used its page."""
    return session.scalar(select(ExportTool).filter_by(name=name))


def layout(session: Session, name: str) -> Layout:
    """Return how the office wants a tool's page."""
    row = tool_row(session, name)
    return Layout(row.thousands, row.key_order) if row else Layout(TOOLS[name].thousands)


def value_rows(session: Session, name: str, year: int) -> dict[str, ExportValue]:
    """Return what the office has done about a year's values."""
    rows = session.scalars(select(ExportValue).filter_by(tool=name, year=year))
    return {one.key: one for one in rows}


def value(session: Session, name: str, year: int, key: str) -> exports.Value:
    """Return one value; raises NotFound."""
    return db.or_404(export(session, name, year).values.get(key))


def export(session: Session, name: str, year: int) -> Export:
    """Return a tool's page. It is the office's alone, and hides no small group."""
    tool, outcome = TOOLS[name], books.outcome(session, year)
    members = organisation.members(session, date(year, 1, 1))
    parties = {member_key(one.id): one.party_type for one in members}
    lacks, initiatives = list(_lacks_of_books(outcome)), []
    if INITIATIVE in tool.blocks:
        plan, decided = budget.plan(session, year), budget.decided_by_line(session, year)
        facts = exports.association_facts(outcome, plan, decided, parties)
        initiatives = [*_initiatives(session, year, outcome, plan), *_projects(outcome, plan)]
        lacks += _lacks_of_efforts(outcome, plan)
    else:
        facts = exports.scb_facts(outcome, parties) if outcome else {}
    faults = statements.closing(session, year, overview=False).faults if outcome else ()
    lacks += [(one.text, "statements.year") for one in faults if one.key == OVERTAKEN]
    rows, wanted = value_rows(session, name, year), layout(session, name)
    kept = {key: exports.Kept(row.own, row.carried) for key, row in rows.items()}
    return Export(wanted, list(exports.parts(tool, wanted, facts, initiatives, kept)), lacks)


def _lacks_of_books(outcome: BookOutcome | None) -> Iterator[tuple[str, str]]:
    if outcome is None:
        yield "Årets bokföring är inte inläst.", "books.year"
    elif not outcome.whole_year:
        yield f"Bokföringen går bara till och med {outcome.ends_on}.", "books.year"


def _lacks_of_efforts(
    outcome: BookOutcome | None, plan: BudgetPlan | None
) -> Iterator[tuple[str, str]]:
    if plan is None or not plan.adopted:
        yield "Året har ingen fastställd budget.", "budget.year"
    efforts = filter(exports.is_effort, outcome.costs if outcome else ())
    if loose := sum(one.ore for one in efforts if not (one.initiative_id or one.object_name)):
        yield (
            f"{format_kronor(loose)} i insatskostnader är inte bokfört på någon enskild insats.",
            "books.year",
        )


def _initiatives(
    session: Session, year: int, outcome: BookOutcome | None, plan: BudgetPlan | None
) -> Iterator[exports.InitiativeValues]:
    every = reports.every_schedule(session)
    reported = reports.situation(session, every, year=year, today=clock.today(), least=0)
    booked, budgeted = outcome.initiatives if outcome else {}, plan.by_initiative() if plan else {}
    for found in (one.initiative for one in every):
        runs = found.starts_on.year <= year <= found.ends_on.year
        if found.id not in booked and (not runs or found.state is InitiativeState.CANCELLED):
            continue
        granted = initiatives.granted_by_year(session, found).get(year, 0)
        facts = _described(session, found) | _participants(reported, found)
        facts["budget"] = Fact(granted, "Beviljat för året.")
        if plan and found.id in budgeted:
            facts["budget"] = Fact(budgeted[found.id], f"Budgeten, {plan.words}.")
        if outcome and found.id in booked:
            facts["outcome"] = Fact(booked[found.id], of_books(outcome))
        without = frozenset() if found.direction is InitiativeDirection.INDIVIDUAL else _BY_GENDER
        yield exports.InitiativeValues(str(found.id), found.name, facts, without)


def _projects(
    outcome: BookOutcome | None, plan: BudgetPlan | None
) -> Iterator[exports.InitiativeValues]:
    """Yield what only the books know of: efforts that nobody has applied for in Klubba."""
    if outcome is None:
        return
    efforts = filter(exports.is_effort, outcome.costs)
    booked = sum_by_key((one.object_name, one.ore) for one in efforts if not one.initiative_id)
    loose = booked.pop("", 0)
    for name, ore in sorted(booked.items()):
        facts = {"name": Fact(name, "Bokföringen."), "outcome": Fact(ore, of_books(outcome))}
        if plan and name in plan.by_name():
            facts["budget"] = Fact(plan.by_name()[name], f"Budgeten, {plan.words}.")
        yield exports.InitiativeValues(f"p{crc32(name.encode())}", name, facts)
    if loose:  # or the parts would not add up to the year's costs
        others = frozenset(TOOLS["finsam"].blocks[INITIATIVE].fields) - {"outcome"}
        fact = Fact(loose, "Bokfört utan insats. Fördela det på insatsernas utfall med Ändra.")
        yield exports.InitiativeValues(
            "rest", "Inte fördelat på någon insats", {"outcome": fact}, others
        )


def _described(session: Session, found: Initiative) -> Facts:
    answers = application_answers(session, found.application_id)
    group: Mapping[str, Any] = answers.get("target_group", {})
    planned = [n for key in ("women", "men", "other") if isinstance(n := group.get(key), int)]
    applied = {
        "target_group": " ".join((group.get("description") or "").split()) or None,
        "method": _METHODS.get(answers.get("follow_up", {}).get("method", "")),
        "esf": None
        if found.moved_in
        else "Ja"
        if found.application.kind is ApplicationKind.ESF
        else "Nej",
        "planned": sum(planned) if planned else None,
        "planned_women": group.get("women"),
        "planned_men": group.get("men"),
    }
    return {
        "name": Fact(found.name),
        "direction": Fact(DIRECTION_WORDS[found.direction]),
        "starts_on": Fact(str(found.starts_on)),
        "ends_on": Fact(str(found.ends_on)),
    } | {key: Fact(one, "Ansökan.") for key, one in applied.items() if one is not None}


def _participants(reported: reports.Situation, found: Initiative) -> Facts:
    standing = next((one for one in reported.standings if one.initiative is found), None)
    if standing is None or standing.latest is None:
        return {}
    source = f"Rapporterna. {standing.reporting}"
    line = {key: n or 0 for key, n in reported.results.lines.get(found.id, {}).items()}
    everybody = line["participants"] + line["volume"] if line else standing.attended
    return {key: Fact(n, source) for key, n in (line | {"participants": everybody}).items()}
