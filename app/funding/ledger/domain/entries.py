"""The ledger: every amount is an entry, and every measure is a sum of entries (ADR 54). In öre."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from functools import cached_property
from typing import NamedTuple, Self

from app.funding.ledger.domain.activities import Activity, initiative_key
from app.funding.payments.domain.repayment_claims import follow_repayments
from app.kernel.core.money import sum_by_key


class Stage(StrEnum):
    """How far an amount has come. The same krona has an entry at each stage that it has reached."""

    BUDGET = "budget"
    PROPOSED = "proposed"  # in a budget that is not adopted
    GRANTED = "granted"
    RETURNED = "returned"
    REQUESTED = "requested"  # sent and not yet approved; known only for the present
    APPROVED = "approved"  # the whole request, also after it is paid
    PAID = "paid"
    CLAIMED = "claimed"  # the whole claim, also after it is repaid
    WAIVED = "waived"  # owed, and not claimed back
    USED = "used"
    BOOKED = "booked"
    OWNER_ESTIMATE = "owner_estimate"  # of the whole year; only the latest counts
    OFFICE_ESTIMATE = "office_estimate"  # likewise
    FORECAST = "forecast"


class Measure(StrEnum):
    """The amounts that pages and documents show. The values are keys of ``klubba ledger``."""

    BUDGET = "budget"
    GRANTED = "granted"
    RETURNED = "returned"
    PAID_FOR_YEAR = "paid_for_year"
    PAID_IN_YEAR = "paid_in_year"
    USED = "used"
    BOOKED = "booked"
    FORECAST = "forecast"

    @property
    def stage(self) -> Stage:
        return Stage.PAID if self in _PAID else Stage(self.value)

    def heading(self, year: int | str = "året") -> str:
        """Return its Swedish heading, which no other amount may have."""
        return _HEADINGS[self].format(year=year)

    def get_entry_year(self, entry: Entry) -> int:
        """Return the year an entry is for; for PAID_IN_YEAR, the year it was paid."""
        return entry.day.year if self is Measure.PAID_IN_YEAR and entry.day else entry.year


UNKNOWN_YEAR = 0  # of a claim from before claims had a year

_PAID = frozenset({Measure.PAID_FOR_YEAR, Measure.PAID_IN_YEAR})
_OF_GRANTS = frozenset({Measure.GRANTED, Measure.RETURNED, *_PAID})
_HEADINGS = {
    Measure.BUDGET: "Budget",
    Measure.GRANTED: "Beviljat",
    Measure.RETURNED: "Återfört",
    Measure.PAID_FOR_YEAR: "Utbetalt för {year}",
    Measure.PAID_IN_YEAR: "Betalt under {year}",
    Measure.USED: "Förbrukat",
    Measure.BOOKED: "Bokfört",
    Measure.FORECAST: "Prognos",
}


@dataclass(frozen=True, slots=True)
class Ending:
    """An entry was replaced or withdrawn from ``day``, and Klubba learnt of that on ``known_on``."""

    day: date
    known_on: date

    @classmethod
    def voided(cls, known_on: date) -> Self:
        """Build the ending of an entry that was a mistake, and so never applied."""
        return cls(date.min, known_on)


class Entry(NamedTuple):
    """An amount at one stage, derived from a §, a budget row, a payment, a report or an account.

    Costs have an activity. Income and financial items have none, and count in no measure.
    """

    stage: Stage
    activity: Activity | None
    year: int  # that the money is for
    ore: int
    text: str = ""
    day: date | None = None  # when it happened
    href: str = ""
    line: str = ""  # the kind of cost or income, where the source has one
    known_on: date | None = None  # when Klubba learnt of it; None if its source keeps no history
    endings: tuple[Ending, ...] = ()
    application_id: int | None = None  # whose § granted it
    covers_to: date | None = None  # the last day that a report accounts for
    claim_id: int | None = None  # of a claim, of what is repaid on it, and of the return that followed
    disallowed: int | None = None  # the part of a report that is not accepted; of an old claim, what it disallows
    has_several_lines: bool = False  # of a report
    beyond_lines: int = 0  # accepted, but more than the lines have; only from ``add_line_facts``
    overspent_lines: tuple[str, ...] = ()  # the costs of ``beyond_lines``
    is_in_doubt: bool = False  # whether a later report includes what the claim disallows is not known
    request_number: int | None = None
    account_line: str = ""  # of what is booked: its account's line, which a project's own may replace as ``line``

    def counts_on(self, as_of: date | None, known_on: date | None = None) -> bool:
        """Return whether it applied on ``as_of``, by what Klubba knew when ``known_on`` ended; None means now."""
        if self.stage is Stage.REQUESTED:  # a request that is returned or refused keeps no history
            return as_of is None and known_on is None
        if known_on and (self.known_on is None or known_on < self.known_on):
            return False
        if as_of and self.day and as_of < self.day:
            return False
        return not self.endings or not any(
            ending.day <= (as_of or date.max) and ending.known_on <= (known_on or date.max) for ending in self.endings
        )


@dataclass(frozen=True)
class Ledger:
    """The entries that count on one date; without ``as_of``, all that are current.

    ``complete`` has the stages whose source covers every activity, so that no entry means zero.
    """

    entries: Sequence[Entry]
    as_of: date | None = None
    complete: frozenset[Stage] = frozenset()
    known_on: date | None = None  # a past day, when the ledger is as Klubba knew it then
    history: Sequence[Entry] = ()  # all that it was built from, also those that do not count

    @classmethod
    def on(cls, entries: Iterable[Entry], as_of: date | None, known_on: date | None = None) -> Self:
        """Build a ledger of the entries that count on a day, by what was known on another; None means now."""
        history = list(entries)
        counting = [entry for entry in history if entry.counts_on(as_of, known_on)]
        return cls(counting, as_of, known_on=known_on, history=history)

    @cached_property
    def _index(self) -> dict[Stage, dict[Activity, list[Entry]]]:
        index: dict[Stage, dict[Activity, list[Entry]]] = {stage: defaultdict(list) for stage in Stage}
        for entry in self.entries:
            if entry.activity:
                index[entry.stage][entry.activity].append(entry)
        return index

    @cached_property
    def _by_key(self) -> dict[str, Activity]:
        return {activity.key: activity for stage in self._index.values() for activity in stage}

    def within_frame(self) -> Ledger:
        """Return the ledger without the standing initiatives, which nobody applies for (rule FRAME)."""
        entries = [entry for entry in self.entries if not (entry.activity and entry.activity.is_standing(entry.year))]
        return Ledger(entries, self.as_of)

    def find_initiative(self, initiative_id: int) -> Activity | None:
        """Return an initiative's activity, if it has any entry."""
        return self._by_key.get(initiative_key(initiative_id))

    def list_entries(self, measure: Measure, year: int | None = None, activity: Activity | None = None) -> list[Entry]:
        """List the entries behind a measure, optionally for one year or activity."""
        by_activity = self._index[measure.stage]
        groups = [by_activity.get(activity, [])] if activity else by_activity.values()
        return [
            entry for entries in groups for entry in entries if year is None or measure.get_entry_year(entry) == year
        ]

    def list_at(self, stage: Stage, activity: Activity, year: int | None = None) -> list[Entry]:
        """List an activity's entries at a stage, optionally for one year."""
        return [entry for entry in self._index[stage].get(activity, ()) if year in {None, entry.year}]

    def list_ever_at(self, stage: Stage, activity: Activity, year: int) -> list[Entry]:
        """List an activity's entries at a stage for a year, with those that are replaced or withdrawn."""
        return [e for e in self.history if e.stage is stage and e.year == year and e.activity == activity]

    def list_activities_at(self, *stages: Stage) -> set[Activity]:
        return {activity for stage in stages for activity in self._index[stage]}

    def list_claims(self, activity: Activity) -> list[Entry]:
        """List an activity's claims by year. A part that is repaid for another year concerns that year."""
        entries = [entry for entry in self.list_at(Stage.CLAIMED, activity) if entry.year != UNKNOWN_YEAR]
        claims = []
        for claim_id, claim in {entry.claim_id: entry for entry in entries}.items():
            ore_by_year = {entry.year: entry.ore for entry in entries if entry.claim_id == claim_id}
            repaid = sum_by_key((e.year, -e.ore) for e in self.list_at(Stage.PAID, activity) if e.claim_id == claim_id)
            claimed = follow_repayments(ore_by_year, repaid)
            claims += [claim._replace(year=year, ore=claimed[year]) for year in {*ore_by_year, *repaid}]
        return claims

    def receivable(self, year: int, activity: Activity, repaid_by: date = date.max) -> int:
        """Return the öre claimed back for a year, less what had been repaid by a day.

        What is repaid later stays in the sum, even if the rest of its claim has been withdrawn.
        """
        claimed = sum_by_key((entry.claim_id, entry.ore) for entry in self.list_claims(activity) if entry.year == year)
        repaid_later: Counter[int] = Counter()
        for entry in self.list_at(Stage.PAID, activity, year):
            if entry.claim_id and entry.day and entry.day > repaid_by:
                repaid_later[entry.claim_id] -= entry.ore
            elif entry.claim_id in claimed:
                claimed[entry.claim_id] += entry.ore
        withdrawn = sum(ore for claim_id, ore in repaid_later.items() if claim_id not in claimed)
        return withdrawn + sum(max(ore, 0) for ore in claimed.values())

    def waived(self, year: int, activity: Activity) -> int:
        """Return the waived öre, which add to a year's cost."""
        return sum(entry.ore for entry in self.list_at(Stage.WAIVED, activity, year))

    def approved_unpaid(self, year: int, activity: Activity, paid_by: date = date.max) -> int:
        """Return the öre of a year's approved requests that had not been paid by a day."""
        approved = sum(entry.ore for entry in self.list_at(Stage.APPROVED, activity, year))
        payments = (entry for entry in self.list_at(Stage.PAID, activity, year) if entry.request_number)
        return approved - sum(entry.ore for entry in payments if entry.day and entry.day <= paid_by)

    def unpaid(self, year: int, activity: Activity, paid_by: date = date.max) -> int:
        """Return the öre of a year's sent or approved requests that had not been paid by a day."""
        sent = sum(entry.ore for entry in self.list_at(Stage.REQUESTED, activity, year))
        return sent + self.approved_unpaid(year, activity, paid_by)

    def total(self, measure: Measure, year: int | None = None, activity: Activity | None = None) -> int:
        """Sum a measure in öre, optionally for one year or activity; 0 without entries."""
        return sum(entry.ore for entry in self.list_entries(measure, year, activity))

    def amount(self, measure: Measure, year: int | None, activity: Activity) -> int | None:
        """Return a measure of one activity, or None where there is no source for it."""
        if measure in _PAID and activity.lacks_payments(self.known_on):
            return None
        is_known = (
            measure.stage in self.complete
            or (measure in _OF_GRANTS and activity.is_funded)
            or self.list_entries(measure, year, activity)
        )
        return self.total(measure, year, activity) if is_known else None

    def by_year(self, measure: Measure, activity: Activity | None = None) -> dict[int, int]:
        """Sum a measure per year, in order, omitting years that total zero."""
        entries = self.list_entries(measure, None, activity)
        totals = sum_by_key((measure.get_entry_year(entry), entry.ore) for entry in entries)
        return {year: ore for year, ore in sorted(totals.items()) if ore}

    def by_initiative(self, measure: Measure, year: int | None = None) -> dict[int, int]:
        """Return a measure by the id of each initiative that has a signed agreement."""
        return {
            activity.initiative_id: self.total(measure, year, activity)
            for activity in self._index[measure.stage]
            if activity.initiative_id
        }

    def sum_for_initiatives(self, measure: Measure, year: int) -> int:
        """Sum a measure over everything except administration: "insatser"."""
        activities = (activity for activity in self._index[measure.stage] if activity.is_initiative)
        return sum(self.total(measure, year, activity) for activity in activities)

    def committed(self, year: int, activity: Activity | None = None) -> int:
        """Return a year's öre granted less returned, as the frame counts it (rule FRAME)."""
        granted = self.total(Measure.GRANTED, year, activity)
        return granted - self.total(Measure.RETURNED, year, activity)

    def reported_to(self, year: int, activity: Activity) -> date | None:
        """Return the last day that the accepted reports of an activity account for."""
        entries = self.list_entries(Measure.USED, year, activity)
        return max((entry.covers_to for entry in entries if entry.covers_to), default=None)

    def owner_estimate(self, year: int, activity: Activity) -> int | None:
        """Return the öre that the owner last reported as the whole year's cost, or None."""
        entries = self._index[Stage.OWNER_ESTIMATE].get(activity, [])
        return next((entry.ore for entry in reversed(entries) if entry.year == year), None)

    def list_activities(self, year: int, measures: Iterable[Measure] = Measure) -> list[Activity]:
        """Return the activities that have an entry in a year, by name."""
        activities = {
            entry.activity for measure in measures for entry in self.list_entries(measure, year) if entry.activity
        }
        return sorted(activities, key=lambda activity: activity.sort_key)
