"""Import an office's register: cases keep their numbers, and new ones continue them."""

from collections import Counter
from dataclasses import asdict, replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.charter import Charter
from app.association.organisation.domain.number_patterns import format_pattern_for_display, parse_typed_pattern
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.association.register import queries as cases
from app.association.register.domain.case_numbers import build_counter_name, parse_foreign_number
from app.association.register.domain.records import Confidentiality, EarlierCase, RecordDirection, RecordFacts
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.funding.initiatives import queries as initiatives
from app.imports.existing_data.domain import case_numbers, register, source
from app.imports.existing_data.domain.rows import ImportRow
from app.imports.existing_data.services.initiatives import GENERATED_HEADING_PREFIX
from app.imports.existing_data.services.kind import CreatedIds, Kind, SaveContext
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import counters

if TYPE_CHECKING:
    from app.association.register.models import Case

_BATCH_SIZE = 500  # cases
_DIRECTIONS = {"in": RecordDirection.IN, "out": RecordDirection.OUT, "made": RecordDirection.INTERNAL}


def _list_missing_records(session: Session, case: Case, row: ImportRow) -> list[ImportRow]:
    """Return the records that a case lacks.

    Raises:
        DomainError: on ``number``, when it has neither the heading nor any of the records.
    """
    existing_counts = Counter(
        (stored_record.dated, source.comparison_key(stored_record.content))
        for stored_record in cases.list_records(session, case.id)
    )
    missing = []
    for record_row in row.list_children("record"):
        existing_counts[record_key := (record_row["dated"], source.comparison_key(record_row["content"]))] -= 1
        if existing_counts[record_key] < 0:
            missing.append(record_row)
    is_other_case = missing == row.list_children("record") and not source.is_same_text(case.heading, row["heading"])
    # An imported initiative's case has a generated heading
    if is_other_case and not initiatives.find_imported_application_id(session, case.id):
        raise DomainError("moving_in.case_taken", field="number", number=case.number, heading=case.heading)
    return missing


def _find_matching_case(session: Session, row: ImportRow) -> Case | None:
    """Return the case with a row's number; 2025/2 is 2025-02 when it is about the same thing."""
    if case := cases.find_case(session, row["number"]):
        return case
    for case in cases.find_cases(session, case_numbers.list_alternative_spellings(row["number"])):
        if source.is_same_text(case.heading, row["heading"]) or _has_generated_heading(session, case):
            return case
    return None


def _has_generated_heading(session: Session, case: Case) -> bool:
    """Say whether a case was imported with an initiative and still has its generated heading."""
    return case.heading.startswith(GENERATED_HEADING_PREFIX) and bool(
        initiatives.find_imported_application_id(session, case.id)
    )


def _describe_duplicate(saving: SaveContext, row: ImportRow) -> str:
    """Explain why a case or numbering row is skipped, or return "" to save it."""
    if row.group == "numbering":
        pattern = settings_queries.get_charter(saving.session).case_pattern
        if pattern not in (Charter().case_pattern, parse_typed_pattern(row["pattern"], "serial")):
            return f"Förbundet har redan valt mönstret {format_pattern_for_display(pattern)}. Det ändras inte."
        year = clock.today().year
        if row.extra.get("year", year) < year and counters.get_last(saving.session, build_counter_name(year)):
            return "Årets ärenden har redan nummer, så ett äldre diarium ändrar inte mönstret."
        return "Så numreras ärendena redan." if format_pattern_for_display(pattern) == row["pattern"] else ""
    existing_case = _find_matching_case(saving.session, row)
    if existing_case is None or _list_missing_records(saving.session, existing_case, row):
        return ""
    if _replaces_generated_heading(saving, existing_case, row):
        return ""
    return f"Ärendet {existing_case.number} finns redan i diariet."


def _replaces_generated_heading(saving: SaveContext, case: Case, row: ImportRow) -> bool:
    return case.heading != row["heading"] and _has_generated_heading(saving.session, case)


def _save_register_row(saving: SaveContext, row: ImportRow) -> None:
    """Save the case number pattern, or a new or extended case with any secrecy mark."""
    session, actor = saving.session, saving.actor
    if row.group == "numbering":
        pattern = parse_typed_pattern(row["pattern"], "serial")
        charter = replace(settings_queries.get_charter(session), case_pattern=pattern)
        association_services.change_settings(session, actor=actor, charter=charter)
        return
    if case := _find_matching_case(session, row):
        _add_to_case(saving, case, row)
    else:
        (case,) = register_cases.adopt_cases(session, actor=actor, cases=[_to_case(row)])
    if (row["confidential"] or row["provision"]) and not case.confidentiality_provision:
        provision = row["provision"] or register.UNKNOWN_PROVISION
        mark = Confidentiality(provision, organisation.get_association(session).name, clock.today())
        register_marks.mark_case(session, actor=actor, case_id=case.id, mark=mark)


def _add_to_case(saving: SaveContext, case: Case, row: ImportRow) -> None:
    """Add missing records to a case, replace a generated heading, advance the counter."""
    session, actor = saving.session, saving.actor
    if number := parse_foreign_number(row["number"], case.opened_on.year):
        counters.continue_from(session, build_counter_name(number.year), number.serial)
    if _replaces_generated_heading(saving, case, row):
        register_cases.edit_case(
            session,
            actor=actor,
            case_id=case.id,
            version=case.version_id,
            heading=row["heading"],
            counterpart=row["counterpart"] or case.counterpart,
            responsible_id=case.responsible_id,
        )
    for record in _list_missing_records(session, case, row):
        register_records.register_record(
            session, actor=actor, case_id=case.id, moved_in=True, **asdict(_to_facts(record))
        )


def _to_facts(record: ImportRow) -> RecordFacts:
    direction = _DIRECTIONS[record["direction"]]
    unknown = "" if direction is RecordDirection.INTERNAL else register.UNKNOWN_PARTY
    dated = record["dated"] or clock.today()
    return RecordFacts(direction, dated, record["counterpart"] or unknown, record["content"])


def _to_case(row: ImportRow) -> EarlierCase:
    day = register.compute_opening_date(row)
    if day is None:
        raise DomainError("moving_in.case_undated", field="opened_on")
    return EarlierCase(
        row["number"],
        row["heading"],
        day,
        row["counterpart"],
        tuple(map(_to_facts, row.list_children("record"))),
        is_closed=row["closed"],
        closed_on=row["closed_on"],
    )


class NewCaseBatch:
    """Collects the cases that are plainly new, and saves them many at a time."""

    def __init__(self, saving: SaveContext) -> None:
        self._saving = saving
        self._numbers = set(cases.list_case_numbers(saving.session))
        self._waiting: list[EarlierCase] = []

    def take(self, row: ImportRow) -> bool:
        """Queue a plainly new case and return True; otherwise flush the batch and return False.

        Raises:
            DomainError: the row cannot be saved.
        """
        if row.group != "numbering":
            spellings = [row["number"], *case_numbers.list_alternative_spellings(row["number"])]
            is_new = self._numbers.isdisjoint(spellings)
            self._numbers.add(row["number"])
            if is_new and not (row["confidential"] or row["provision"]):
                register_cases.check_earlier_case(case := _to_case(row))
                self._waiting.append(case)
                if len(self._waiting) == _BATCH_SIZE:
                    self.flush()
                return True
        self.flush()
        return False

    def flush(self) -> None:
        waiting, self._waiting = self._waiting, []
        if waiting:
            session, actor = self._saving.session, self._saving.actor
            register_cases.adopt_cases(session, actor=actor, cases=waiting)


def _undo_import(session: Session, actor: Actor | None, created_ids: CreatedIds) -> None:
    """Restore the default case number pattern if the import added a setting."""
    if "setting" in created_ids:  # Through the service, so that it is logged
        charter = replace(settings_queries.get_charter(session), case_pattern=Charter().case_pattern)
        association_services.change_settings(session, actor=actor, charter=charter)


KIND = Kind(
    name="register",
    label="Diarium",
    hint="En lista med diarienummer, ärendemening och datum, en rad för varje handling.",
    groups=register.GROUPS,
    read=register.read_register,
    as_json=register.as_json,
    describe_duplicate=_describe_duplicate,
    save=_save_register_row,
    prepare_undo=_undo_import,
    shown_at="registry.index",
)
