"""Load an initiative's reported costs, and the questions on which of them the office accepts.

Reports are cumulative, so the latest accepted one, the "governing" report, gives the costs of all years. The exception
is a year that has since been corrected in an earlier report. That correction then gives both the year's costs and the
office's refusals. ``Schedule.map_corrections`` maps each such year to its correction: an accepted version of an
earlier report that was sent after the given version.

A ``Line`` is a budget line, as (the cost's name, year). A refusal is the part of its reported cost that the office does
not accept. ``Schedule.rows`` maps report numbers to reports, and ``Schedule.sent`` to their latest sent versions.

In release 1.0.0 the office disallowed costs in a repayment claim, by year only. Each such ``ClaimedCost`` has a guessed
line, and counts until the office has answered for that year's costs in the review of a report.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from itertools import zip_longest

from sqlalchemy.orm import Session

from app.funding.figures import queries as figures
from app.funding.initiatives.models import Initiative
from app.funding.reports.domain.acceptance import (
    ClaimedCost,
    CostQuestion,
    EarlierStatement,
    Line,
    Refusal,
    ReportedCosts,
)
from app.funding.reports.domain.questions import map_used_by_line
from app.funding.reports.models import ReportVersion
from app.funding.reports.queries.schedules import Schedule, get_schedule, map_costs, map_stated_costs
from app.kernel.core import clock
from app.kernel.core.hooks import QuestionHook
from app.kernel.text.swedish import format_day

claimed_costs: QuestionHook[[Session, Initiative], Sequence[ClaimedCost]] = QuestionHook()
"""Answered by ``payments`` with the costs that old repayment claims disallow and no review has replaced."""

settled_versions: QuestionHook[[Session, ReportVersion], bool] = QuestionHook()
"""Answered by ``payments``: whether the money is settled against this version of the final report."""

_CLAIM_REASON = "Enligt återkravet den"


def _get_year(line: Line) -> int:
    _name, year = line
    return year


def _iter_accepted(schedule: Schedule) -> Iterator[tuple[int, ReportVersion]]:
    for number, report in sorted(schedule.rows.items()):
        for version in report.versions:
            if version.accepted_at:
                yield number, version


def find_governing(schedule: Schedule) -> tuple[int, ReportVersion] | None:
    """Return the number and version of the latest accepted report."""
    accepted = list(_iter_accepted(schedule))
    return accepted[-1] if accepted else None


def _map_refused(schedule: Schedule) -> dict[Line, int]:
    """Map each line to its refused öre, taken from the governing report or from the correction of the line's year."""
    if (governing := find_governing(schedule)) is None:
        return {}
    number, latest = governing
    corrections = schedule.map_corrections(number, latest)
    refused = {}
    for version in (latest, *corrections.values()):
        for line, refusal in version.refusals.items():
            if corrections.get(_get_year(line), latest) is version:
                refused[line] = refusal.ore
    return refused


def map_disallowed(session: Session, schedule: Schedule) -> Counter[Line]:
    """Map each line to the öre that are not accepted, also those that an old claim disallows."""
    disallowed = Counter(_map_refused(schedule))
    for cost in claimed_costs(session, schedule.initiative):
        disallowed[cost.line] += cost.ore
    return disallowed


def find_overtaken_year(session: Session, schedule: Schedule, number: int) -> int | None:
    """Return the year in which the corrected costs of report ``number`` have no effect, if there is one.

    A correction replaces only whole years. If the report ends within a year, and a later report was sent before the
    correction, that later report still gives the year's costs.
    """
    row = schedule.rows[number]
    *_, previous, version = row.versions
    year = row.ends_on.year
    # Versions get their ids in the order in which they are sent.
    if row.ends_on == date(year, 12, 31) or schedule.sent[max(schedule.sent)].id >= version.id:
        return None
    changed = map_stated_costs(session, version).items() - map_stated_costs(session, previous).items()
    return year if any(_get_year(line) == year for line, _ in changed) else None


def is_refusal_lowered(schedule: Schedule, *, since: date) -> bool:
    """Return whether any line has less refused now than it had at some time on the day ``since``."""
    versions = [version for _, version in _iter_accepted(schedule)]
    refused = _map_refused(schedule)
    for version, successor in zip_longest(versions, versions[1:]):
        if successor and successor.accepted_at and clock.local_date(successor.accepted_at) < since:
            continue  # this version was replaced before that day
        for row in version.disallowed_costs:
            refused_now = refused.get((row.text, row.year), 0)
            if row.made_on <= since <= (row.replaced_on or date.max) and row.ore > refused_now:
                return True
    return False


def load_reported_costs(session: Session, initiative: Initiative) -> ReportedCosts:
    """Load the costs of the governing report."""
    schedule = get_schedule(session, initiative)
    if (governing := find_governing(schedule)) is None:
        return ReportedCosts({}, {})
    number, version = governing
    report = schedule.rows[number]
    is_final = report.final and number == len(schedule.periods)
    return ReportedCosts(
        map_costs(session, schedule, number, version), _map_refused(schedule), report.ends_on, is_final
    )


@dataclass(frozen=True, slots=True)
class Review:
    """The questions that the office can answer about the costs in one version of a report."""

    version: ReportVersion
    questions: Sequence[CostQuestion]
    claimed: Sequence[ClaimedCost]

    @property
    def needs_answers(self) -> bool:
        return any(question.earlier for question in self.questions)


def load_review(session: Session, schedule: Schedule, number: int, *, to_accept: bool) -> Review | None:
    """Load the questions on report ``number``, or return None if the office has nothing to answer there.

    With ``to_accept``, the office is about to accept the report's latest version. Without it, the office is changing
    the answers that it gave on accepting, which is possible until the money is settled.

    There are no questions on the association's own project, on an unsent report, or on a report before the governing
    one unless it corrects a year.
    """
    governing_number, governing = find_governing(schedule) or (0, None)
    if schedule.initiative.is_own or number not in schedule.sent:
        return None
    if governing and number < governing_number:  # an earlier report counts only for the years that it corrects
        corrections = schedule.map_corrections(governing_number, governing, with_unaccepted=to_accept)
        if not to_accept and settled_versions(session, governing):
            return None
        return _load_correction_review(session, schedule, schedule.sent[number], corrections)
    version = schedule.sent[number]
    if not to_accept:  # a report after the governing one is not accepted, so it has no answers to change
        if governing is None or number != governing_number:
            return None
        version = governing

    report = schedule.rows[number]
    claimed = [
        cost
        for cost in claimed_costs(session, schedule.initiative)
        if report.final or _get_year(cost.line) <= report.ends_on.year
    ]
    is_in_doubt = any(cost.is_in_doubt for cost in claimed)
    # The settlement locks the answers, unless nobody has said whether the report includes an old claim's costs.
    if not to_accept and report.final and not is_in_doubt and settled_versions(session, version):
        return None

    # A corrected year is reviewed on its correction instead.
    corrections = schedule.map_corrections(number, version)
    claimed = [cost for cost in claimed if _get_year(cost.line) not in corrections]
    questions = _list_questions(session, schedule, version, claimed)
    return Review(version, [question for question in questions if _get_year(question.line) not in corrections], claimed)


def _load_correction_review(
    session: Session, schedule: Schedule, version: ReportVersion, corrections: Mapping[int, ReportVersion]
) -> Review | None:
    """Load the questions about the years for which a version of an earlier report replaces the latest report."""
    years = {year for year, correction in corrections.items() if correction is version}
    if not years:
        return None
    claimed = [cost for cost in claimed_costs(session, schedule.initiative) if _get_year(cost.line) in years]
    questions = _list_questions(session, schedule, version, claimed)
    return Review(version, [question for question in questions if _get_year(question.line) in years], claimed)


def _list_questions(
    session: Session, schedule: Schedule, version: ReportVersion, claimed: Sequence[ClaimedCost]
) -> list[CostQuestion]:
    """List a question for each line that has a reported amount or an earlier refusal, by year."""
    reviewed = [other for _, other in _iter_accepted(schedule) if other is not version and other.refusals]
    reviewed.sort(key=lambda other: other.id)  # a correction is newer than the later reports that it replaces
    counts_by_batch = figures.map_counts_by_batch(session, {other.batch_id for other in (version, *reviewed)})
    reported_by_batch = {batch_id: map_used_by_line(counts) for batch_id, counts in counts_by_batch.items()}

    earlier: defaultdict[Line, list[EarlierStatement]] = defaultdict(list)
    for other in reviewed:
        for line, refusal in other.refusals.items():
            if refusal.reason.startswith(_CLAIM_REASON):
                earlier[line].append(_recall_claim(refusal))
            else:
                amount = reported_by_batch[other.batch_id].get(line, 0)
                earlier[line].append(EarlierStatement(other.batch.source, amount, refusal))

    # A claimed cost adds to its line's refusal, and the line must then be answered anew.
    stored_answers = version.refusals
    disallowed = Counter(_map_refused(schedule))
    for cost in claimed:
        disallowed[cost.line] += cost.ore
        earlier[cost.line].append(_recall_claim(Refusal(disallowed[cost.line], describe_claim(cost))))
        stored_answers.pop(cost.line, None)

    amounts = reported_by_batch[version.batch_id]
    reported_lines = [line for line, ore in amounts.items() if ore]
    lines = sorted(dict.fromkeys([*reported_lines, *earlier]), key=_get_year)
    return [CostQuestion(line, amounts.get(line, 0), earlier.get(line, ()), stored_answers.get(line)) for line in lines]


def _recall_claim(refusal: Refusal) -> EarlierStatement:
    """An old claim names no line, so there is no reported amount to propose an answer from."""
    return EarlierStatement("Återkrav, raden är antagen", None, refusal)


def describe_claim(cost: ClaimedCost) -> str:
    return f"{_CLAIM_REASON} {format_day(cost.made_on)}."
