"""Services of the register, where no row is ever deleted (rule O7), and shared hooks.

The register and the meetings cannot import the areas above them. They ask through the hooks here,
and those areas answer, in the same transaction, by subscribing in their ``wiring.py``.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict
from datetime import date
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy import Select
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation
from app.association.organisation.domain.numbers import Numbered, NumberSeries
from app.association.register import domain, queries
from app.association.register.domain.funding_cases import FundingCase
from app.association.register.domain.rulings import RuledMatter
from app.association.register.models import Case, Record, RecordFile
from app.association.register.services import readers
from app.association.register.services.followers import FormerRecord, record_changed, records_ended
from app.documents.files import services as files
from app.documents.word.marks import Mark
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, counters, editing, memo

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.documents.kinds import DocumentKind
    from app.documents.word import Properties, Value

decision_recorded: Hook[[Session, Actor | None, domain.DecisionRecorded], None] = Hook()
"""Called when a board's decision has come back to its case, in the same transaction."""

case_panels: Hook[[Session, Case, Actor], domain.CasePanel] = Hook()
"""Answers with what other packages show a person on the case's page."""

# Ask for the ids of the cases that keep a meeting's own records, and of those in which something
# has come in that the office has yet to register.
meeting_cases: Hook[[], Select[int]] = Hook()
unregistered_cases: Hook[[], Select[int | None]] = Hook()

waiting_post: Hook[[Session, Actor], int] = Hook()
"""Answers with how many messages wait for a person in Inkommet."""

case_deadlines: Hook[[Session], dict[int, domain.CaseDeadline]] = Hook()
"""Answers with what open cases wait for, by their ids."""

matter_panels: Hook[[Session, int, Actor], domain.CasePanel] = Hook()
"""Answers with what stands beside a case on an agenda and in the minutes, by the case's id."""


decisions_published: Hook[[Session, Collection[domain.DecisionCited]], dict[domain.DecisionCited, str]] = Hook()
"""Answers with where everybody reads the decisions that are published, of those asked for."""

decisions_read: Hook[[Session, Actor, Collection[domain.DecisionCited]], dict[domain.DecisionCited, str]] = Hook()
"""Answers with where somebody reads decisions in the minutes, of those that she may read there."""


matters_waiting: Hook[[Session], tuple[domain.AgendaMatter, ...]] = Hook()
"""Answers with the cases that are ready for the board and stand on no agenda, the oldest first."""

matter_called: Hook[[Session, Actor, int, int], bool] = Hook()
"""Puts a waiting case (its id) on the agenda of a meeting (its id) as whoever has it would do.

Answers whether the case was waiting there.
"""


treatment_changed: Hook[[Session, Actor | None, int], None] = Hook()
"""Called when a case (its id) may have come onto or left an agenda, or got another day."""

matter_of_case: Hook[[Session, int], RuledMatter | None] = Hook()
"""Answers with the application, budget or document that a case (its id) is about."""


def find_matter(session: Session, case_id: int | None) -> RuledMatter | None:
    return next(filter(None, matter_of_case(session, case_id)), None) if case_id else None


funding_cases: Hook[[Session], list[FundingCase]] = Hook()
"""Answers with the cases of applications and imported grants, the oldest first."""


def list_funding_cases(session: Session) -> list[FundingCase]:
    return memo.memoize(session, "funding cases", lambda: [case for cases in funding_cases(session) for case in cases])


def find_funding_case(session: Session, case_id: int) -> FundingCase | None:
    return next((case for case in list_funding_cases(session) if case.case_id == case_id), None)


signed_copies: Hook[[Session, Sequence[int]], Mapping[int, FileVersion]] = Hook()
"""Answers with the documents that have the signatures in, by the registered file (its id)."""

recusal_hints: Hook[[Session, Collection[int]], Mapping[int, Sequence[domain.RecusalHint]]] = Hook()
"""Answers with who may be recused in some cases and why, by case id (rules K12, K13)."""

published_minutes: Hook[[Session, Case], list[str]] = Hook()
"""Answers with the titles of the minutes on the web that tell of a case."""

unpublish_minutes: Hook[[Session, Actor, Case], None] = Hook()
"""Takes those minutes off the web, since the case has been marked (rule O3)."""

keep_minutes_published: Hook[[Session, Actor, Case], None] = Hook()
"""Called when the office has seen those minutes named, and has chosen to leave them on the web."""


def map_decision_urls(
    session: Session, actor: Actor, cited: Collection[domain.DecisionCited]
) -> dict[domain.DecisionCited, str]:
    """Map decisions to a URL where the actor can read them: minutes, else the public page.

    Decisions that the actor may read nowhere are left out, so that no link is denied.
    """
    if not cited:
        return {}
    with_record = [
        decision for decision in cited if decision.record_id
    ]  # what was decided before Klubba is not published
    published = decisions_published(session, with_record) if with_record else []
    answers = [*published, *decisions_read(session, actor, cited)]
    return {decision: url for answer in answers for decision, url in answer.items()}


def map_signed_copies(session: Session, file_ids: Sequence[int]) -> dict[int, FileVersion]:
    """Map the ids of registered files to their copies that include the signatures."""
    answers = signed_copies(session, file_ids) if file_ids else ()
    return {file_id: copy for answer in answers for file_id, copy in answer.items()}


def load_sidebar(
    session: Session, case_id: int | None, actor: Actor, hints: tuple[domain.RecusalHint, ...] | None = None
) -> domain.MatterSidebar:
    """Collect the panels that other packages show beside a case, and its recusal hints unless the caller has them."""
    if case_id is None:
        return domain.MatterSidebar()
    panels = matter_panels(session, case_id, actor)
    return domain.MatterSidebar(
        panels=tuple(panel for panel in panels if panel.links),
        hints=list_recusal_hints(session, case_id) if hints is None else hints,
    )


def list_recusal_hints(session: Session, case_id: int) -> tuple[domain.RecusalHint, ...]:
    return map_recusal_hints(session, [case_id])[case_id]


def map_recusal_hints(session: Session, case_ids: Collection[int]) -> dict[int, tuple[domain.RecusalHint, ...]]:
    """Return one hint for each person, by case id. A recorded recusal comes before a suspected one."""
    answers = list(recusal_hints(session, case_ids)) if case_ids else []
    hints_by_case = {}
    for case_id in case_ids:
        hints = [hint for answer in answers for hint in answer.get(case_id, ())]
        hints.sort(key=lambda hint: hint.is_recorded)
        hints_by_case[case_id] = tuple({hint.person_id: hint for hint in hints}.values())
    return hints_by_case


_record_audit = audit_log.Recorder("registry")
_transition = audit_log.Transitioner(domain.CASE_MACHINE)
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
    pattern = organisation.get_charter(session).case_pattern
    if parsed := domain.parse_case_number(pattern, number):
        year, serial = parsed
        counters.continue_from(session, domain.build_counter_name(year), serial)
    case = Case(number=number, heading=heading, counterpart=counterpart, opened_on=opened_on)
    return _add_case(session, actor, case)


def check_earlier_case(case: domain.EarlierCase) -> None:
    """Raise the DomainError that :func:`adopt_cases` would raise for a heading or a record."""
    _check_heading(case.heading)
    for facts in case.records:
        domain.check_record(facts, today=clock.today())


def adopt_cases(session: Session, *, actor: Actor | None, cases: Sequence[domain.EarlierCase]) -> list[Case]:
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
    record_counts = zip(adopted, (len(earlier_case.records) for earlier_case in cases), strict=True)
    counters.start_series(session, {_build_record_counter_name(case): last for case, last in record_counts if last})
    for year, serial in dict(sorted(_parse_serials(session, adopted))).items():  # the highest of each
        counters.continue_from(session, domain.build_counter_name(year), serial)
    return adopted


def _add_earlier_case(session: Session, actor: Actor | None, earlier: domain.EarlierCase) -> Case:
    """Add an imported case with its records, closing it if it was closed."""
    case = Case(
        number=earlier.number,
        heading=earlier.heading,
        counterpart=earlier.counterpart,
        opened_on=earlier.opened_on,
        state=domain.CaseState.OPEN,
    )
    _add_case(session, actor, case)
    closed = f", där det avslutades {earlier.closed_on}" if earlier.closed_on else ""
    _record_audit(session, actor, case, "move_in", f"importerade ärendet från det tidigare diariet{closed}")
    if earlier.is_closed or closed:
        _transition(session, actor, case, domain.CaseEvent.CLOSE, "avslutade ärendet")
    for serial, facts in enumerate(earlier.records, start=1):
        _add_record(session, actor, case, facts, (), moved_in=True, serial=serial)
    return case


def _build_record_counter_name(case: Case) -> str:
    return f"record:{case.id}"


def allocate_serial(session: Session, case: Case) -> int:
    return counters.allocate(session, _build_record_counter_name(case))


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
    pattern = organisation.get_charter(session).case_pattern
    while True:
        serial = counters.allocate(session, domain.build_counter_name(year))
        number = domain.format_case_number(pattern, year=year, serial=serial)
        # A number may have come in from another register, or by an earlier pattern.
        if queries.find_case(session, number) is None:
            return number


def list_case_series(session: Session, year: int) -> list[NumberSeries]:
    """Return the series that the year's cases are numbered in (rule O9)."""
    pattern = organisation.get_charter(session).case_pattern

    def format_number(serial: int) -> str:
        return domain.format_case_number(pattern, year=year, serial=serial)

    return [NumberSeries(domain.build_counter_name(year), Numbered.CASES, "Nästa löpnummer för ärenden", format_number)]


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
    new_values = dict(zip(_LABELS, (heading.strip(), counterpart.strip(), responsible), strict=True))
    old_responsible = case.responsible.name if case.responsible else ""
    old_values = dict(zip(_LABELS, (case.heading, case.counterpart, old_responsible), strict=True))
    changed = domain.diff_fields(old_values, new_values)
    values = {**new_values, "responsible_id": responsible_id}
    labels = {name: _LABELS[name] for name in ("heading", "counterpart")}
    if not editing.save(session, case, values, version=version, labels=labels):
        return case
    sentence = f"ändrade ärendet: {', '.join(_LABELS[name].lower() for name in changed)}"
    replaced = [(_LABELS[name], before) for name, (before, _) in changed.items()]
    _record_audit(session, actor, case, "edit_case", sentence, changes=changed, replaced=replaced)
    session.expire(case, ["responsible"])
    return case


def close_case(session: Session, *, actor: Actor | None, case_id: int) -> None:
    """Close a case; records can still be registered in it, and it can be opened again.

    Raises:
        DomainError: when it is closed already.
    """
    _transition(session, actor, queries.get_case(session, case_id), domain.CaseEvent.CLOSE, "avslutade ärendet")


def reopen_case(session: Session, *, actor: Actor | None, case_id: int) -> None:
    """Open a closed case again.

    Raises:
        DomainError: when it is open already.
    """
    _transition(session, actor, queries.get_case(session, case_id), domain.CaseEvent.REOPEN, "öppnade ärendet igen")


def register_record(
    session: Session,
    *,
    actor: Actor | None,
    case_id: int,
    content: str,
    direction: domain.RecordDirection = domain.RecordDirection.INTERNAL,
    dated: date | None = None,
    counterpart: str = "",
    file_version_ids: Sequence[int] = (),
    moved_in: bool = False,
    is_public: bool = False,
) -> Record:
    """Register a record with its facts and files in a case (rule O2); today by default.

    What is ``moved_in`` was registered elsewhere first, and is not late here. Set ``is_public``
    only for a content without typed words: the public register shows it unreviewed.

    Raises:
        DomainError: on ``dated``, ``counterpart`` or ``content``.
        NotFound: when there is no such case.
    """
    today = clock.today()
    facts = domain.RecordFacts(direction, dated or today, counterpart.strip(), content.strip())
    domain.check_record(facts, today=today)
    record = _add_record(session, actor, queries.get_case(session, case_id), facts, file_version_ids, moved_in=moved_in)
    record.is_public = is_public
    return record


def register_document(
    session: Session,
    kind: DocumentKind,
    context: Mapping[str, Value],
    properties: Properties | None = None,
    *,
    actor: Actor | None,
    filename: str,
    case_id: int,
    content: str,
    after: FileVersion | None = None,
    mark: Mark | None = None,
    direction: domain.RecordDirection = domain.RecordDirection.INTERNAL,
    dated: date | None = None,
    counterpart: str = "",
    is_public: bool = False,
) -> FileVersion:
    """Render and store a document, and register it as ``content`` in a case."""
    version = files.render_and_store(
        session, kind, context, properties, actor=actor, filename=filename, after=after, mark=mark
    )
    register_record(
        session,
        actor=actor,
        case_id=case_id,
        content=content,
        direction=direction,
        dated=dated,
        counterpart=counterpart,
        file_version_ids=[version.id],
        is_public=is_public,
    )
    return version


def _add_record(
    session: Session,
    actor: Actor | None,
    case: Case,
    facts: domain.RecordFacts,
    file_ids: Sequence[int],
    *,
    moved_in: bool = False,
    serial: int | None = None,
) -> Record:
    """Add and audit a record, allocating the case's next serial unless one is given."""
    record = Record(
        case=case,
        serial=serial or allocate_serial(session, case),
        registered_at=clock.now(),
        registered_by=actor.name if actor else audit_log.SYSTEM_NAME,
        moved_in=moved_in,
        files=[RecordFile(file_version_id=file_id) for file_id in dict.fromkeys(file_ids)],
        direction=facts.direction,
        dated=facts.dated,
        counterpart=facts.counterpart,
        content=facts.content,
    )
    session.add(record)
    sentence = f"registrerade handlingen {case.number}-{record.serial}"
    details = {"serial": record.serial, "direction": record.direction, "dated": record.dated.isoformat()}
    _record_audit(session, actor, case, "register_record", sentence, **details)
    return record


def add_file(record: Record, file: FileVersion) -> None:
    """Add a file that has been taken out of one which the record holds."""
    record.files.append(RecordFile(file_version=file))


def correct_record(
    session: Session, *, actor: Actor | None, case_id: int, serial: int, facts: domain.RecordFacts
) -> None:
    """Change a record's facts; new content retitles its files and makes it non-public.

    The log names the fields and keeps no earlier wording.

    Raises:
        DomainError: as :func:`register_record`; ``registry.record_erased``.
    """
    record = queries.get_record(session, case_id=case_id, serial=serial)
    session.refresh(record, with_for_update={"of": Record})
    if record.erased_at is not None:
        raise DomainError("registry.record_erased")
    domain.check_record(facts, today=clock.today())
    values = asdict(facts)
    before = {name: str(getattr(record, name)) for name in values}
    changes = domain.diff_fields(before, {name: str(value) for name, value in values.items()})
    if not changes:
        return
    for name, value in values.items():
        setattr(record, name, value)
    if "content" in changes:
        record.is_public = False
        retitle_files(record, before["content"], facts.content)
        record_changed(session, actor, record, FormerRecord(record.id, record.number, before["content"]))
    fields = ", ".join(domain.RECORD_FIELD_WORDS[name] for name in changes)
    logged = {name: changes[name] for name in ("direction", "dated") if name in changes}
    sentence = f"rättade handlingen {record.number}: {fields}"
    _record_audit(session, actor, record.case, "correct_record", sentence, serial=serial, changes=logged)


def set_record_public(session: Session, actor: Actor | None, record: Record, *, is_public: bool) -> None:
    """Store whether the record's content may be printed: in the public register, and where it is reported."""
    if record.is_public == is_public:
        return
    record.is_public = is_public
    action, verb = ("show", "visade") if is_public else ("hide", "dolde")
    sentence = f"{verb} handling {record.number} i det publika diariet"
    audit_log.Recorder("web_register")(session, actor, record.case, action, sentence)
    record_changed(session, actor, record, FormerRecord(record.id, record.number, record.content))


def retitle_files(record: Record, old_title: str, new_title: str) -> None:
    """Retitle the uploaded files whose title was copied from the record's old content."""
    for link in record.files:
        document = link.file_version.document
        if document.kind == "handling" and document.title == old_title:
            document.title = new_title


def register_decision(
    session: Session,
    *,
    actor: Actor | None,
    case_id: int,
    meeting_on: date,
    body_name: str,
    paragraph_label: str,
    file_version_id: int | None = None,
) -> Record:
    """Register an attested § in its case. The caller then calls ``decision_recorded``.

    Raises:
        NotFound: when there is no such case.
    """
    content = f"Beslut {paragraph_label}, {body_name} {meeting_on}"
    facts = domain.RecordFacts(domain.RecordDirection.INTERNAL, meeting_on, body_name, content)
    files = () if file_version_id is None else (file_version_id,)
    record = _add_record(session, actor, queries.get_case(session, case_id), facts, files)
    record.is_public = True
    session.flush()
    return record


def void_imported(
    session: Session, *, actor: Actor | None, case_ids: Collection[int] = (), record_ids: Collection[int] = ()
) -> None:
    """Void mistakenly imported cases and records; rows stay, numbers are freed (O7).

    Raises:
        DomainError: when a case has other records, or anything points at what is to be struck.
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
            case.struck_at, case.state = clock.now(), domain.CaseState.CLOSED
            sentence = f"makulerade det importerade ärendet {case.number}"
            _record_audit(session, actor, case, "strike", sentence)
    records_ended(session, actor, record_ids)
    for year in sorted({year for year, _ in _parse_serials(session, cases)}):
        counters.release_imported(
            session, domain.build_counter_name(year), partial(_find_highest_serial, session, year)
        )


def _parse_serials(session: Session, cases: Sequence[Case]) -> list[tuple[int, int]]:
    """Return (year, serial) for the case numbers that match the own or a foreign pattern."""
    pattern = organisation.get_charter(session).case_pattern
    parsed = (
        domain.parse_case_number(pattern, case.number) or domain.parse_foreign_number(case.number, case.opened_on.year)
        for case in cases
    )
    return [(number[0], number[1]) for number in parsed if number]


def _find_highest_serial(session: Session, year: int) -> int:
    serials = _parse_serials(session, queries.list_unvoided_cases(session))
    return max((serial for case_year, serial in serials if case_year == year), default=0)


def mark_case(
    session: Session,
    *,
    actor: Actor | None,
    case_id: int,
    mark: domain.Confidentiality,
    serial: int | None = None,
    unpublish: bool = False,
    keep_published: bool = False,
    withdrawals: readers.WithdrawalChoice | None = None,
) -> None:
    """Mark a case or a record as confidential (rule O3), optionally unpublishing minutes.

    With ``serial``, that record is marked instead of the case. The last two are a person's choices on the page.

    Raises:
        DomainError: on ``provision``, ``authority`` or ``marked_on``.
    """
    case, marked, label = _get_mark_target(session, case_id, serial)
    domain.check_confidentiality(mark, today=clock.today())
    if withdrawals:
        readers.withdraw(session, actor, marked, withdrawals)
    ground = {"provision": mark.provision.strip(), "authority": mark.authority.strip()}
    marked.confidentiality_provision, marked.confidentiality_authority = ground.values()
    marked.confidentiality_marked_on = mark.marked_on
    sentence, day = f"satte sekretessmarkering på {label}", mark.marked_on.isoformat()
    _record_audit(session, actor, case, "mark_confidential", sentence, **ground, marked_on=day)
    if unpublish and actor:
        unpublish_minutes(session, actor, case)
    elif keep_published and actor:
        keep_minutes_published(session, actor, case)
    readers.mark_set(session)


def unmark_case(session: Session, *, actor: Actor | None, case_id: int, serial: int | None = None) -> None:
    """Take the mark off a case, or its record with a serial; the log keeps it (rules O3, O4)."""
    case, marked, label = _get_mark_target(session, case_id, serial)
    if before := marked.confidentiality_provision:
        marked.confidentiality_provision = marked.confidentiality_authority = ""
        marked.confidentiality_marked_on = None
        sentence = f"tog bort sekretessmarkeringen på {label}"
        _record_audit(session, actor, case, "unmark_confidential", sentence, provision=before)


def _get_mark_target(session: Session, case_id: int, serial: int | None) -> tuple[Case, Case | Record, str]:
    """Return the case, the case or record to mark, and its label for the audit log."""
    if serial is None:
        case = queries.get_case(session, case_id)
        return case, case, f"ärendet {case.number}"
    record = queries.get_record(session, case_id=case_id, serial=serial)
    return record.case, record, f"handlingen {record.case.number}-{serial}"
