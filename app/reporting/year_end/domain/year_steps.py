"""The steps of a year, from the plan to ansvarsfrihet, and their states. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum

from app.finance.statements.domain.tables import PaperKind
from app.kernel.core.actor import is_auditor, is_board, is_office, permission
from app.meetings.calendar.domain import NOT_OURS, NOT_OURS_LABEL, Duty, DutyKind
from app.reporting.annual_report.domain.states import DocumentState, document_path, has_reached

SEE_YEAR = permission("year.see", is_office, is_board, is_auditor)
HANDLE_YEAR = permission("year.handle", is_office)
AUDIT_YEAR = permission("year.audit", is_office, is_auditor)


class Stage(StrEnum):
    """The steps of a year, in order. The values are used in URLs."""

    PLAN = "plan"
    CONSULTATION = "samrad"
    BUDGET = "budget"
    INTERIM = "delar"
    CLOSING = "bokslut"
    REPORT = "arsredovisning"
    AUDIT = "revision"
    DISCHARGE = "ansvarsfrihet"


STAGE_LABELS = {
    Stage.PLAN: "Plan",
    Stage.CONSULTATION: "Samråd",
    Stage.BUDGET: "Budget",
    Stage.INTERIM: "Delår",
    Stage.CLOSING: "Bokslut",
    Stage.REPORT: "Årsredovisning",
    Stage.AUDIT: "Revision",
    Stage.DISCHARGE: "Ansvarsfrihet",
}
DUTY_BY_STAGE = {
    Stage.PLAN: DutyKind.BUDGET,
    Stage.CONSULTATION: DutyKind.CONSULTATION,
    Stage.BUDGET: DutyKind.BUDGET,
    Stage.CLOSING: DutyKind.ANNUAL_REPORT,
    Stage.REPORT: DutyKind.ANNUAL_REPORT,
}
DOCUMENT_BY_STAGE = {
    Stage.BUDGET: PaperKind.PLAN,
    Stage.INTERIM: PaperKind.INTERIM,
    Stage.REPORT: PaperKind.ANNUAL,
    Stage.AUDIT: PaperKind.ANNUAL,
    Stage.DISCHARGE: PaperKind.ANNUAL,
}


def duty_year(year: int, kind: DutyKind) -> int:
    """Return the calendar year in which a duty about a year is done."""
    return year + 1 if kind is DutyKind.ANNUAL_REPORT else year - 1


@dataclass(frozen=True, slots=True)
class DocumentStatus:
    """The state and dates of a year document that has been started."""

    state: DocumentState
    adopted_on: date | None = None
    signed_on: date | None = None
    audited_on: date | None = None
    denied: bool = False  # Some member has denied ansvarsfrihet.


@dataclass(frozen=True, slots=True)
class Facts:
    """The facts that determine how far a year has come."""

    year: int
    today: date
    duties: Mapping[DutyKind, Duty]
    documents: Mapping[PaperKind, DocumentStatus]
    wants_interim: bool = True
    has_budget: bool = False  # some version, adopted or not
    budget_adopted_on: date | None = None
    consulting: bool = False  # the proposal has been sent to the members
    booked_to: date | None = None
    began_on: date = date.min  # The day the association started using Klubba.
    disagrees: bool = False  # The statements have a blocking failed check.

    @property
    def is_over(self) -> bool:
        """Say whether the year has ended."""
        return self.today.year > self.year

    @property
    def is_booked(self) -> bool:
        """Say whether the books of the whole year are in."""
        return self.booked_to == date(self.year, 12, 31)

    def reached(self, kind: PaperKind, state: DocumentState) -> bool:
        """Return whether a document exists and is at or past a state."""
        return kind in self.documents and has_reached(self.documents[kind].state, state)


@dataclass(frozen=True, slots=True)
class Step:
    """One step; ``day`` is when it was done, or else its last day."""

    stage: Stage
    state: str  # done, current, coming or skipped
    day: date | None = None
    note: str = ""
    opens_on: date = date.min  # The day from which the step is due to be worked on.

    @property
    def label(self) -> str:
        return STAGE_LABELS[self.stage]

    @property
    def date(self) -> str:
        """The day, formatted for the stepper."""
        if self.day is None:
            return ""
        return self.day.isoformat() if self.state == "done" else f"senast {self.day}"


def _step_from_duty(stage: Stage, duty: Duty, *, begun: bool, passed: bool) -> Step:
    """Derive a step from the calendar duty, when nothing in Klubba has completed it."""
    if duty.reference == NOT_OURS and not begun:
        return Step(stage, "skipped", note=NOT_OURS_LABEL)
    if duty.done_on and duty.reference != NOT_OURS:
        return Step(stage, "done", duty.done_on)
    if passed or (duty.earlier and not begun):
        return Step(stage, "skipped", note="Inte i Klubba")
    return Step(stage, "coming", duty.due_on, opens_on=duty.remind_from)


def _build_planning_steps(facts: Facts) -> Iterator[Step]:
    """Yield the plan, samråd and budget steps."""
    budget_duty, adopted_on = facts.duties[DutyKind.BUDGET], facts.budget_adopted_on
    has_plan_document = PaperKind.PLAN in facts.documents
    begun = facts.has_budget or has_plan_document
    if facts.has_budget and not facts.is_over:  # it says itself how far it has come
        budget_duty = replace(budget_duty, done_on=None, reference="")
    budget_step = _step_from_duty(Stage.BUDGET, budget_duty, begun=begun, passed=facts.is_over)
    if adopted_on:
        budget_step = Step(Stage.BUDGET, "done", adopted_on)
    settled, consultation_duty = budget_step.state != "coming", facts.duties[DutyKind.CONSULTATION]
    if (facts.has_budget and has_plan_document) or facts.consulting or budget_step.state == "done":
        yield Step(Stage.PLAN, "done")
    else:
        # The members are consulted about the plan, so it is due with the samråd.
        day = (
            consultation_duty.due_on
            if budget_step.state == "coming" and not (consultation_duty.done_on or consultation_duty.earlier)
            else budget_step.day
        )
        yield replace(budget_step, stage=Stage.PLAN, day=day, opens_on=consultation_duty.remind_from)
    passed = settled or (facts.today.year >= facts.year and not facts.consulting)
    step = _step_from_duty(Stage.CONSULTATION, consultation_duty, begun=facts.consulting, passed=passed)
    if step.state == "skipped" and budget_step.note == NOT_OURS_LABEL:
        step = replace(step, note=NOT_OURS_LABEL)
    yield replace(step, opens_on=date.min) if begun else step
    yield replace(budget_step, opens_on=date.min) if begun else budget_step


def _build_interim_step(facts: Facts) -> Step:
    document = facts.documents.get(PaperKind.INTERIM)
    if document and document.adopted_on:
        return Step(Stage.INTERIM, "done", document.adopted_on)
    if not (document or facts.wants_interim):
        return Step(Stage.INTERIM, "skipped", note=NOT_OURS_LABEL)
    predates_klubba = not document and facts.began_on > date(facts.year, 10, 31)
    if facts.is_over or facts.is_booked or predates_klubba:
        return Step(Stage.INTERIM, "skipped", note="Inte fastställd" if document else "Inte i Klubba")
    opens_on = date.min if document else date(facts.year, 9, 1)
    return Step(Stage.INTERIM, "coming", opens_on=opens_on)


def _build_reporting_steps(facts: Facts) -> Iterator[Step]:
    """Yield the bokslut, årsredovisning, audit and ansvarsfrihet steps."""
    report_duty, document = (facts.duties[DutyKind.ANNUAL_REPORT], facts.documents.get(PaperKind.ANNUAL))
    if document:  # it says itself how far it has come
        report_duty = replace(report_duty, done_on=None, reference="")
    report_step = _step_from_duty(Stage.REPORT, report_duty, begun=bool(document), passed=False)
    report_step = replace(report_step, opens_on=date(facts.year + 1, 1, 1))
    frozen = facts.reached(PaperKind.ANNUAL, DocumentState.PROPOSED)
    if frozen or (facts.is_booked and not facts.disagrees) or report_step.state == "done":
        yield Step(Stage.CLOSING, "done")
    else:
        yield replace(report_step, stage=Stage.CLOSING)
    yield (Step(Stage.REPORT, "done", document.signed_on) if document and document.signed_on else report_step)
    for stage, state, day in (
        (Stage.AUDIT, DocumentState.AUDITED, document and document.audited_on),
        (Stage.DISCHARGE, DocumentState.CLOSED, None),
    ):
        if facts.reached(PaperKind.ANNUAL, state):
            denied = stage is Stage.DISCHARGE and facts.documents[PaperKind.ANNUAL].denied
            yield Step(stage, "done", day or None, "Inte beviljad av alla" if denied else "")
        elif report_step.state == "coming":
            yield Step(stage, "coming")
        else:
            yield Step(stage, "skipped", note=report_step.note or "Inte i Klubba")


def build_steps(facts: Facts) -> list[Step]:
    """Build the year's eight steps, marking the first unfinished one as current."""
    all_steps = [*_build_planning_steps(facts), _build_interim_step(facts), *_build_reporting_steps(facts)]
    first_coming = next((step for step in all_steps if step.state == "coming"), None)
    return [replace(step, state="current") if step is first_coming else step for step in all_steps]


def find_current_step(year_steps: Sequence[Step]) -> Step | None:
    """Return the current step, or None when nothing remains for the year."""
    return next((step for step in year_steps if step.state == "current"), None)


def choose_year_tag(year_steps: Sequence[Step], today: date) -> tuple[str, str]:
    """Return the style and label of the year's state tag."""
    if step := find_current_step(year_steps):
        if step.day is not None and step.day < today:
            return "late", f"{step.label}: försenat"
        return "coming" if step.opens_on > today else "current", step.label
    last = year_steps[-1]
    if last.state != "done":
        return "skipped", "Inget att göra"
    return ("warning", "Avslutat: alla har inte beviljat ansvarsfrihet") if last.note else ("done", "Avslutat")


def find_most_urgent_year(years: Sequence[Facts], today: date) -> int:
    """Return the year that has something to do, by the nearest last day; else this year."""
    deadlines = [
        (step.day or date.max, facts.year)
        for facts in years
        if (step := find_current_step(build_steps(facts))) and step.opens_on <= today
    ]
    return min(deadlines)[1] if deadlines else today.year


def can_be_waived(facts: Facts, stage: Stage) -> bool:
    """Return whether a step has a duty that is neither begun nor done."""
    begun = {
        DutyKind.BUDGET: facts.has_budget or PaperKind.PLAN in facts.documents,
        DutyKind.CONSULTATION: facts.consulting,
        DutyKind.ANNUAL_REPORT: PaperKind.ANNUAL in facts.documents,
    }
    kind = DUTY_BY_STAGE.get(stage)
    return kind is not None and not begun[kind] and facts.duties[kind].done_on is None


WAIVABLE_LABELS = {
    Stage.BUDGET: "Verksamhetsplan och budget",
    Stage.CONSULTATION: "Medlemssamråd",
    Stage.REPORT: "Bokslut och årsredovisning",
}


def list_waived_stages(facts: Facts) -> list[Stage]:
    """Return the steps that the office has marked "gäller inte oss"."""
    return [stage for stage in WAIVABLE_LABELS if facts.duties[DUTY_BY_STAGE[stage]].reference == NOT_OURS]


@dataclass(frozen=True, slots=True)
class MissingItem:
    """Something that is missing; with a ``label`` it can be the next step."""

    text: str
    href: str
    label: str = ""
    kind: str = "missing"


def list_missing_items(facts: Facts, stage: Stage) -> Iterator[MissingItem]:
    """Yield what a step lacks, apart from its document's progress; first action first."""
    year = facts.year
    if stage is Stage.PLAN and not facts.has_budget:
        text = f"Det finns inget förslag till budget för {year}."
        yield MissingItem(text, f"/budget/{year}", "Påbörja budgeten")
    if stage is Stage.CONSULTATION:
        text, label = (
            ("Samrådet pågår. Avsluta det när medlemmarna har svarat.", "Följ samrådet")
            if facts.consulting
            else ("Medlemmarna har inte fått budgetförslaget.", "Skicka förslaget på samråd")
        )
        yield MissingItem(text, f"/samrad/{year}", label)
    if stage in {Stage.PLAN, Stage.BUDGET} and PaperKind.PLAN not in facts.documents:
        yield MissingItem("Verksamhetsplanen är inte påbörjad.", document_path(PaperKind.PLAN, year), "Skriv planen")
    if stage is Stage.BUDGET and PaperKind.PLAN not in facts.documents:
        yield MissingItem(f"Budgeten för {year} är inte fastställd.", f"/budget/{year}")
    if stage is Stage.INTERIM and facts.booked_to is None:
        text = f"Ingen bokföring för {year} är inläst."
        yield MissingItem(text, "/bokforing", "Läs in bokföringen")
    if stage is Stage.INTERIM and PaperKind.INTERIM not in facts.documents:
        text = "Delårsrapporten är inte påbörjad."
        yield MissingItem(text, document_path(PaperKind.INTERIM, year), "Skriv delårsrapporten")
    if stage is Stage.CLOSING and not facts.is_booked:
        text = f"Bokföringen för hela {year} är inte inläst."
        yield MissingItem(text, "/bokforing", "Läs in bokföringen")
    if stage is Stage.CLOSING and facts.disagrees:
        text = "Tabellerna stämmer inte. Rätta, eller förklara i årsredovisningen."
        yield MissingItem(text, f"/aret/{year}/bokslut", "Visa avvikelserna")
    if stage in {Stage.CLOSING, Stage.REPORT} and PaperKind.ANNUAL not in facts.documents:
        text = "Årsredovisningen är inte påbörjad."
        yield MissingItem(text, document_path(PaperKind.ANNUAL, year), "Skriv årsredovisningen")
