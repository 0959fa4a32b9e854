"""Opens, edits and closes the register's cases, and imports ("adopts") numbered cases from an earlier register."""

from collections.abc import Collection, Sequence
from datetime import date
from functools import partial

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation.domain.numbers import Numbered, NumberSeries
from app.association.organisation.queries import settings as settings_queries
from app.association.register import queries
from app.association.register.domain import case_numbers, change_log
from app.association.register.domain.records import (
    CASE_MACHINE,
    CaseEvent,
    CaseState,
    EarlierCase,
    RecordFacts,
    check_record,
    propose_heading,
)
from app.association.register.models import Case, Record
from app.association.register.services.followers import records_ended
from app.association.register.services.records import add_record, build_record_counter_name
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, counters, db, edit_conflicts, secrecy

_record_audit = audit_log.Recorder("registry")
_transition = audit_log.Transitioner(CASE_MACHINE)
_LABELS = {"heading": "Ärendemening", "counterpart": "Avsändare eller mottagare", "responsible_id": "Ansvarig"}


def open_case(
    session: Session,
    *,
    actor: Actor | None,
    heading: str,
    counterpart: str = "",
    opened_on: date | None = None,
    responsible_id: int | None = None,
) -> Case:
    """Open a case with the next number of the year by the association's pattern (rule O9).

    Raises:
        DomainError: when the heading is empty (field ``heading``).
        NotFound: when there is no such person to be responsible.
    """
    _check_heading(heading)
    day = opened_on or clock.today()
    case = Case(
        number=_allocate_case_number(session, day.year),
        heading=heading.strip(),
        counterpart=counterpart.strip(),
        opened_on=day,
        responsible_id=accounts.get_person(session, responsible_id).id if responsible_id else None,
    )
    return _add_case(session, actor, case)


def adopt_case(
    session: Session, *, actor: Actor | None, number: str, heading: str, opened_on: date, counterpart: str = ""
) -> Case:
    """Open a case with its number from another register, and continue the series after it.

    Raises:
        DomainError: when the number is taken (field ``number``) or the heading empty.
    """
    _check_heading(heading)
    if queries.find_case(session, number) is not None:
        raise DomainError("registry.number_taken", field="number", number=number)
    pattern = settings_queries.get_charter(session).case_pattern
    if parsed := case_numbers.parse_case_number(pattern, number):
        year, serial = parsed
        counters.continue_from(session, case_numbers.build_counter_name(year), serial)
    case = Case(number=number, heading=heading, counterpart=counterpart, opened_on=opened_on)
    return _add_case(session, actor, case)


def check_earlier_case(case: EarlierCase) -> None:
    """Raise the DomainError that :func:`adopt_cases` would raise for a heading or a record."""
    _check_heading(case.heading)
    for facts in case.records:
        check_record(facts, today=clock.today())


def adopt_cases(session: Session, *, actor: Actor | None, cases: Sequence[EarlierCase]) -> list[Case]:
    """Open cases of another register with their records, in a few statements for them all.

    Raises:
        DomainError: when a number is taken (field ``number``), or as :func:`check_earlier_case`.
    """
    for earlier_case in cases:
        check_earlier_case(earlier_case)
    for existing in queries.find_cases(session, [earlier_case.number for earlier_case in cases]):
        raise DomainError("registry.number_taken", field="number", number=existing.number)
    with audit_log.batch(session):
        adopted = [_add_earlier_case(session, actor, earlier_case) for earlier_case in cases]
    # New records and cases must be numbered after the imported ones.
    last_record_serials = {
        build_record_counter_name(case): len(earlier_case.records)
        for case, earlier_case in zip(adopted, cases, strict=True)
        if earlier_case.records
    }
    counters.start_series(session, last_record_serials)
    highest_serial_by_year = dict(sorted(_parse_serials(session, adopted)))  # each year's last pair wins
    for year, serial in highest_serial_by_year.items():
        counters.continue_from(session, case_numbers.build_counter_name(year), serial)
    return adopted


def _add_earlier_case(session: Session, actor: Actor | None, earlier: EarlierCase) -> Case:
    """Add an imported case with its records, closing it if it was closed."""
    case = Case(
        number=earlier.number,
        heading=earlier.heading,
        counterpart=earlier.counterpart,
        opened_on=earlier.opened_on,
        state=CaseState.OPEN,
    )
    _add_case(session, actor, case)
    closed = f", där det avslutades {earlier.closed_on}" if earlier.closed_on else ""
    _record_audit(session, actor, case, "move_in", f"importerade ärendet från det tidigare diariet{closed}")
    if earlier.is_closed or earlier.closed_on:
        _transition(session, actor, case, CaseEvent.CLOSE, "avslutade ärendet")
    for serial, facts in enumerate(earlier.records, start=1):
        add_record(session, actor, case, facts, (), moved_in=True, serial=serial)
    return case


def _add_case(session: Session, actor: Actor | None, case: Case) -> Case:
    session.add(case)
    facts = {"heading": case.heading, "counterpart": case.counterpart}
    _record_audit(session, actor, case, "open_case", f"öppnade ärendet {case.number}", **facts)
    return case


def _check_heading(heading: str) -> None:
    if not heading.strip():
        raise DomainError("registry.heading_missing", field="heading")


def _allocate_case_number(session: Session, year: int) -> str:
    """Take numbers from the year's locked counter until one is free (rule O9)."""
    pattern = settings_queries.get_charter(session).case_pattern
    while True:
        serial = counters.allocate(session, case_numbers.build_counter_name(year))
        number = case_numbers.format_case_number(pattern, year=year, serial=serial)
        # A number may have come in from another register, or by an earlier pattern.
        if queries.find_case(session, number) is None:
            return number


def list_case_series(session: Session, year: int) -> list[NumberSeries]:
    """Return the series that the year's cases are numbered in (rule O9)."""
    pattern = settings_queries.get_charter(session).case_pattern

    def format_number(serial: int) -> str:
        return case_numbers.format_case_number(pattern, year=year, serial=serial)

    return [
        NumberSeries(
            case_numbers.build_counter_name(year), Numbered.CASES, "Nästa löpnummer för ärenden", format_number
        )
    ]


def edit_case(
    session: Session,
    *,
    actor: Actor | None,
    case_id: int,
    version: int,
    heading: str,
    counterpart: str = "",
    responsible_id: int | None = None,
) -> Case:
    """Change what a case is called, who the other party is, and who is responsible.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: when the heading is empty (field ``heading``).
    """
    _check_heading(heading)
    case = queries.get_case(session, case_id)
    responsible = accounts.get_person(session, responsible_id).name if responsible_id else ""
    # These two are for the audit log, which shows the responsible person's name and not the id.
    new_values = {"heading": heading.strip(), "counterpart": counterpart.strip(), "responsible_id": responsible}
    old_responsible = case.responsible.name if case.responsible else ""
    old_values = {"heading": case.heading, "counterpart": case.counterpart, "responsible_id": old_responsible}
    changed = change_log.diff_fields(old_values, new_values)
    values = {**new_values, "responsible_id": responsible_id}
    labels = {name: _LABELS[name] for name in ("heading", "counterpart")}
    if not edit_conflicts.save(session, case, values, version=version, labels=labels):
        return case  # nothing has changed
    sentence = f"ändrade ärendet: {', '.join(_LABELS[name].lower() for name in changed)}"
    replaced = [(_LABELS[name], before) for name, (before, _) in changed.items()]
    _record_audit(session, actor, case, "edit_case", sentence, changes=changed, replaced=replaced)
    session.expire(case, ["responsible"])
    return case


def follow_source(
    session: Session,
    actor: Actor | None,
    case: Case,
    *,
    heading: tuple[str, str],
    counterpart: tuple[str, str] = ("", ""),
) -> None:
    """Update a case's heading and counterpart from their source. Each pair is (old, new); an edited part stays."""
    edit_case(
        session,
        actor=actor,
        case_id=case.id,
        version=case.version_id,
        heading=heading[1] if case.heading == heading[0] else case.heading,
        counterpart=counterpart[1] if case.counterpart == counterpart[0] else case.counterpart,
        responsible_id=case.responsible_id,
    )


def follow_first_record(session: Session, actor: Actor | None, record: Record, former: RecordFacts) -> None:
    """Let a case's heading and counterpart follow its corrected first record, each unless somebody has changed it."""
    case = record.case
    if record.serial != 1 or (secrecy.list_grounds(session, record) and not secrecy.list_grounds(session, case)):
        return  # a secret record's words must not reach an open case
    old = former.content if case.heading == former.content else propose_heading(former)
    new = propose_heading(db.from_row(RecordFacts, record))
    follow_source(session, actor, case, heading=(old, new), counterpart=(former.counterpart, record.counterpart))


def close_case(session: Session, *, actor: Actor | None, case_id: int) -> None:
    """Close a case; records can still be registered in it, and it can be opened again.

    Raises:
        DomainError: when it is closed already.
    """
    _transition(session, actor, queries.get_case(session, case_id), CaseEvent.CLOSE, "avslutade ärendet")


def reopen_case(session: Session, *, actor: Actor | None, case_id: int) -> None:
    """Open a closed case again.

    Raises:
        DomainError: when it is open already.
    """
    _transition(session, actor, queries.get_case(session, case_id), CaseEvent.REOPEN, "öppnade ärendet igen")


def void_imported(
    session: Session, *, actor: Actor | None, case_ids: Collection[int] = (), record_ids: Collection[int] = ()
) -> None:
    """Void mistakenly imported cases and records (rule O7).

    The rows are kept, with ``struck_at`` set. Each year's case counter stops counting the voided numbers.

    Raises:
        DomainError: when a case has other records, or another row refers to one of the cases or records.
    """
    case_in_use = queries.find_case_in_use(session, case_ids, record_ids)
    if case_in_use is not None:
        raise DomainError("registry.built_on", number=case_in_use.number)
    records = queries.list_records_by_ids(session, record_ids)
    cases = queries.list_unvoided_cases(session, Case.id.in_(case_ids))
    with audit_log.batch(session), session.no_autoflush:
        for record in records:
            record.struck_at = clock.now()
            sentence = f"makulerade den importerade handlingen {record.number}"
            _record_audit(session, actor, record.case, "strike", sentence)
        for case in cases:
            case.struck_at, case.state = clock.now(), CaseState.CLOSED
            sentence = f"makulerade det importerade ärendet {case.number}"
            _record_audit(session, actor, case, "strike", sentence)
    records_ended(session, actor, record_ids)  # a hook, for packages that refer to the records
    for year in sorted({year for year, _ in _parse_serials(session, cases)}):
        counters.release_imported(
            session, case_numbers.build_counter_name(year), partial(_find_highest_serial, session, year)
        )


def _parse_serials(session: Session, cases: Sequence[Case]) -> list[tuple[int, int]]:
    """Return (year, serial) for the case numbers that match the association's pattern or look like another's."""
    pattern = settings_queries.get_charter(session).case_pattern
    parsed = (
        case_numbers.parse_case_number(pattern, case.number)
        or case_numbers.parse_foreign_number(case.number, case.opened_on.year)
        for case in cases
    )
    return [(number[0], number[1]) for number in parsed if number]


def _find_highest_serial(session: Session, year: int) -> int:
    serials = _parse_serials(session, queries.list_unvoided_cases(session))
    return max((serial for case_year, serial in serials if case_year == year), default=0)
