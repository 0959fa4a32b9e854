"""The list of decisions (Beslutsförteckning): the §§ of the minutes, and the decisions between meetings."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from functools import partial
from operator import itemgetter

from flask import render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.tasks import map_next_steps
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires, url_if_allowed
from app.kernel.http.web import ViewResponse, year_tabs
from app.kernel.text.clauses import format_clause
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.legacy_minutes import queries as legacy_minutes
from app.meetings.minutes import policies, routes
from app.meetings.minutes.domain import terms
from app.meetings.minutes.domain.decision.decision_list import KIND_FILTERS, ListedDecision, shorten_clause
from app.meetings.minutes.domain.locking.number_gaps import find_number_gaps
from app.meetings.minutes.queries import draft_rows, frozen_versions
from app.meetings.minutes.services import access

_TASK_PACKAGES = ("app.decisions.delegated", "app.decisions.per_capsulam")


@routes.pages.get("/beslut")
@requires(policies.READ_DECISIONS)
def latest_decisions() -> ViewResponse:
    """Show the list of the newest year that has decisions."""
    return _render_list(None)


@routes.pages.get("/beslut/<int(fixed_digits=4):year>")
@requires(policies.READ_DECISIONS)
def decisions(year: int) -> ViewResponse:
    """Show the unfinished decisions between meetings, and the year's other decisions that the user may read."""
    if not date.min.year < year <= date.max.year:
        raise NotFound
    return _render_list(year)


def _render_list(chosen_year: int | None) -> ViewResponse:
    session, actor = db.session(), require_actor()
    kind = request.args.get("slag", "") if request.args.get("slag") in KIND_FILTERS else ""
    minutes_years = frozen_versions.map_decision_years(session, attested_only=_sees_only_attested(actor))
    kinds_and_years = {("minutes", year) for year in minutes_years}.union(*access.decision_years(session))
    years = {year for year_kind, year in kinds_and_years if year_kind.startswith(kind)}
    year = chosen_year or max(years, default=clock.today().year)
    rows = _list_paragraphs(session, actor, year, has_imported=bool(minutes_years.get(year)))
    for other_rows in access.decisions_between_meetings(session, actor, year):
        rows += other_rows
    rows = [row for row in rows if row.kind.startswith(kind)]
    shows_all = request.args.get("visa") == "alla"
    unfinished = [row for row in rows if not row.is_finished]
    return render_template(
        "meetings/minutes/decisions.html",
        year=year,
        years=year_tabs({*years, year}, year, "minutes.decisions", slag=kind or None),
        kind=kind,
        kinds=KIND_FILTERS,
        unfinished=unfinished,
        finished=[row for row in rows if row.is_finished and (shows_all or not row.is_formality)],
        is_open=bool(chosen_year or request.args or not unfinished),
        has_formalities=any(row.is_formality for row in rows),
        shows_all=shows_all,
        steps=map_next_steps(session, actor, *_TASK_PACKAGES) if unfinished else {},
        uses_per_capsulam=settings_queries.get_charter(session).per_capsulam,
    )


def _list_paragraphs(session: Session, actor: Actor, year: int, *, has_imported: bool) -> list[ListedDecision]:
    """List the year's §§ by body and number, with gaps in the numbering in their places (rule NUM)."""
    may_read = partial(actor.may, READ_MEETINGS)  # a committee's decisions are for its own members
    attested_only = _sees_only_attested(actor)
    charter = settings_queries.get_charter(session)
    rows = [*filter(may_read, frozen_versions.list_decisions(session, year=year, attested_only=attested_only))]
    notes = access.map_notes_by_paragraph(session, [row.paragraph_id for row in rows])
    minutes_urls = {day: url_for("minutes.read", day=day) for day in {row.held_on for row in rows}}
    standing_headings = charter.fixed_items.splitlines()
    keyed_rows = []
    for row in rows:
        label = terms.format_label(charter.get_paragraph_pattern(row.body_id, year), row.number, row.held_on.year)
        href = f"{minutes_urls[row.held_on]}#{terms.label_to_anchor(label)}"
        if row.immediate:
            href = url_for("minutes.immediate", day=row.held_on, number=row.number)
        status = ("done", "Justerat") if row.attested else ("locked", "Inte justerat")
        corrections = notes.get(row.paragraph_id, ())
        decision = replace(
            _build_row(row, label, href, status, [format_clause(shorten_clause(clause)) for clause in row.clauses]),
            corrections=corrections,
            is_formality=row.is_formality(standing_headings) and not corrections,  # a correction is always shown
        )
        keyed_rows.append(((row.body_id, row.number), decision))
    may_read_register = bool(url_if_allowed("registry.index"))
    imported_rows = legacy_minutes.list_decisions(session, year, whole=may_read_register) if has_imported else []
    for imported in filter(may_read, imported_rows):
        href = url_for("earlier.read", minutes_id=imported.minutes_id, _anchor=f"p{imported.number}")
        clauses = [shorten_clause(clause) for clause in imported.clauses]  # these have their own att
        decision = _build_row(imported, f"§ {imported.number}", href, ("done", "Importerat"), clauses)
        keyed_rows.append(((imported.body_id, imported.number), decision))
    unlisted = [*filter(may_read, draft_rows.list_unlisted_numbers(session, year=year, attested_only=attested_only))]
    for gap in find_number_gaps([key for key, _ in keyed_rows], unlisted):
        label = terms.format_span_label(charter.get_paragraph_pattern(gap.body_id, year), gap.first, gap.last, year)
        keyed_rows.append(((gap.body_id, gap.first), ListedDecision("minutes", label, lines=[gap.reason])))
    return [decision for _, decision in sorted(keyed_rows, key=itemgetter(0))]


def _build_row(
    row: frozen_versions.DecisionRow | legacy_minutes.EarlierDecisionRow,
    label: str,
    href: str,
    status: tuple[str, str],
    clauses: Sequence[str],
) -> ListedDecision:
    name = f"{label} {row.heading}"
    return ListedDecision(
        "minutes", name, href, row.body_name, row.held_on, status, clauses, row.case_number, row.case_id
    )


def _sees_only_attested(actor: Actor) -> bool:
    return not actor.may(policies.READ_UNATTESTED_DECISIONS)
