"""The audit of decisions: one list for the command, the nightly check and the office's tasks."""

import hashlib
from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.register import queries as register_queries
from app.config import COMMAND
from app.decisions.matters.domain import FindingKind
from app.decisions.matters.models import DecisionFinding
from app.decisions.matters.queries import findings as queries
from app.decisions.matters.queries.recusals import map_related_cases
from app.decisions.matters.services import lifecycle
from app.decisions.matters.services.doubtful_rulings import list_unsettled
from app.decisions.matters.services.invariants import list_violations
from app.decisions.matters.services.legacy import FindingCandidate, list_legacy_candidates
from app.decisions.matters.services.missing_rulings import list_named_at_meeting, list_unruled
from app.decisions.matters.services.quorum_audit import ONLY_PROPOSED
from app.decisions.notice_board.queries import count_broken_postings
from app.decisions.notice_board.services import last_day
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.database.audit_chain import NIGHTLY_CHECK_HOUR
from app.kernel.jobs import worker
from app.kernel.text.swedish import format_day, pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.corrections.queries import count_first_page_corrections
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import format_label


@dataclass(frozen=True, slots=True)
class Finding:
    """An audit finding; its ``key`` is stable across checks for as long as the cause is."""

    key: str
    kind: FindingKind
    invariant: str
    sentence: str
    case_id: int | None
    paragraph_id: int | None
    case_number: str = ""
    title: str = ""
    paragraph: str = ""
    meeting_on: date | None = None
    body: str = ""

    @property
    def reference(self) -> str:
        return f"{self.paragraph} den {format_day(self.meeting_on)}" if self.meeting_on else ""


def list_findings(session: Session) -> list[Finding]:
    """Check every decision, and list what the office has not closed. Read-only."""
    violations = [
        FindingCandidate(
            FindingKind.VIOLATION, violation.invariant, violation.sentence, violation.case_id, violation.paragraph_id
        )
        for violation in list_violations(session)
    ]
    for sentence, case_id in last_day.iter_early_notices(session):
        violations.append(FindingCandidate(FindingKind.VIOLATION, last_day.INVARIANT, sentence, case_id, None))
    blamed = {(violation.invariant, violation.paragraph_id) for violation in violations}
    candidates = [
        candidate
        for candidate in (*list_legacy_candidates(session), *list_unsettled(session), *list_unruled(session))
        if candidate.kind is not FindingKind.OTHER_BODY or ("I3", candidate.paragraph_id) not in blamed
    ]
    closed = queries.list_closed_keys(session)
    # A locked §'s questions never change, but the sentences about them have changed between releases.
    read = queries.list_closed_violations(session, ("I4", "I5"))
    violations = [each for each in violations if (each.invariant, each.paragraph_id) not in read]
    by_key = {_compute_key(candidate): candidate for candidate in (*violations, *candidates)}
    findings = [_build_finding(session, key, candidate) for key, candidate in by_key.items() if key not in closed]
    return sorted(findings, key=lambda finding: (finding.case_id or 0, finding.paragraph_id or 0, finding.invariant))


def _compute_key(candidate: FindingCandidate) -> str:
    """Hash a candidate into a stable key; a violation with other amounts gets a new one."""
    source = (
        candidate.sentence.removesuffix(ONLY_PROPOSED) if candidate.kind is FindingKind.VIOLATION else candidate.source
    )
    identity = f"{candidate.kind}:{candidate.invariant}:{candidate.case_id}:{candidate.paragraph_id}:{source}"
    return hashlib.sha256(identity.encode()).hexdigest()[:16]


def _build_finding(session: Session, key: str, candidate: FindingCandidate) -> Finding:
    sentence, case_id = " ".join(candidate.sentence.split()), candidate.case_id
    finding = Finding(key, candidate.kind, candidate.invariant, sentence, case_id, candidate.paragraph_id)
    if candidate.paragraph_id is not None:
        paragraph = minutes.get_paragraph(session, candidate.paragraph_id)
        meeting = agenda_queries.get_meeting(session, paragraph.meeting_id)
        year = meeting.held_on.year
        pattern = settings_queries.get_charter(session).get_paragraph_pattern(meeting.body_id, year)
        finding = replace(
            finding,
            case_number=meeting.case.number,
            title=paragraph.heading,
            paragraph=format_label(pattern, paragraph.number or 0, year),
            meeting_on=meeting.held_on,
            body=meeting.body.name,
        )
    if case_id is not None:
        case = register_queries.get_case(session, case_id)
        finding = replace(finding, case_number=case.number, title=case.heading)
    return finding


def store_findings(session: Session, findings: Collection[Finding]) -> None:
    """Replace the open findings with these; one that was closed meanwhile stays closed."""
    stored = {row.key: row for row in queries.list_open(session, locked=True)}
    closed = queries.list_closed_keys(session)
    for finding in findings:
        if finding.key in closed:
            continue
        _store_finding(session, finding, stored.pop(finding.key, None))
    for settled in stored.values():
        session.delete(settled)


def _store_finding(session: Session, finding: Finding, stored: DecisionFinding | None = None) -> None:
    row = stored or DecisionFinding(
        key=finding.key,
        kind=finding.kind,
        invariant=finding.invariant,
        case_id=finding.case_id,
        paragraph_id=finding.paragraph_id,
        found_at=clock.now(),
    )
    row.case_number = finding.case_number
    row.title = finding.title
    row.reference = finding.reference
    row.sentence = finding.sentence
    session.add(row)


def store_meeting_findings(session: Session, meeting_id: int) -> None:
    """Store the findings on named grants at the last signature, so that nothing is paid before the next check."""
    candidates = {_compute_key(candidate): candidate for candidate in list_named_at_meeting(session, meeting_id)}
    if not candidates:
        return
    known_keys = {row.key for row in queries.list_open(session, locked=True)} | queries.list_closed_keys(session)
    for key, candidate in candidates.items():
        if key not in known_keys:
            _store_finding(session, _build_finding(session, key, candidate))


def run_check() -> None:
    """Audit all decisions and store the findings, without a write lock in the slow part."""
    with db.new_session(read_only=True) as session:
        findings = list_findings(session)
    with db.new_transaction() as session:
        store_findings(session, findings)


def check_after_upgrade() -> str | None:
    """Run the check, and return a line for the operator if anything is open."""
    run_check()
    with db.new_session(read_only=True) as session:
        count = len(queries.list_open(session))
    if not count:
        return None
    return (
        f"Kontrollen av beslut har {pluralize(count, 'en anmärkning', 'anmärkningar')}. "
        f"Meddela kansliet i dag. {COMMAND} audit decisions visar listan."
    )


def recheck_case(case_id: int) -> None:
    """Rerun the audit at once if a case that has just got a ruling, or the grant that it changes, has open findings."""
    with db.new_session(read_only=True) as session:
        case_ids = map_related_cases(session, [case_id])[case_id]
        is_listed = any(row.case_id in case_ids for row in queries.list_open(session))
    if is_listed:
        run_check()


def run_check_if_due() -> None:
    """Check when the worker starts, each night, and when something that findings rest on has changed."""
    now = clock.local_now()
    night = now.toordinal() - (now.hour < NIGHTLY_CHECK_HOUR)
    with db.new_session(read_only=True) as session:
        seating = (settings_queries.get_board_register(session), seat_queries.list_seat_days(session))
        corrected = (count_broken_postings(session), count_first_page_corrections(session))
        mark = (night, queries.count_rulings_in_listed_cases(session), seating, corrected)
    worker.run_if_changed(run_check, mark)


def close_findings(session: Session, *, actor: Actor, key: str, shown: str, note: str) -> None:
    """Close a §'s open findings with a note, if they are exactly the keys in ``shown``.

    Raises:
        DomainError: ``matter.no_note`` on ``note``; ``matter.findings_changed``.
    """
    if not note.strip():
        raise DomainError("matter.no_note", field="note")
    rows = [row for row in queries.list_related(session, key, locked=True) if not row.closed_at]
    if not rows or {row.key for row in rows} != set(shown.split()):
        raise DomainError("matter.findings_changed")
    for row in rows:
        row.closed_at, row.closed_by, row.note = clock.now(), actor.name, note.strip()
    first = rows[0]
    for stated in queries.list_statements_resting_on(session, first):
        session.delete(stated)
    subject = register_queries.get_case(session, first.case_id) if first.case_id else first
    sentence = f"avslutade kontrollen av {first.reference or 'beslutet'}: {first.note}"
    sentences = [row.sentence for row in rows]
    lifecycle.record_audit(session, actor, subject, "findings_closed", sentence, findings=sentences)


def reopen_findings(session: Session, *, actor: Actor, key: str) -> None:
    """Reopen a finding and those that were closed with it. The log keeps the note."""
    related = queries.list_related(session, key, locked=True)
    first = next(row for row in related if row.key == key)
    if first.closed_at is None:
        raise DomainError("matter.findings_changed")
    rows = [row for row in related if (row.closed_at, row.note) == (first.closed_at, first.note)]
    for row in rows:
        row.closed_at = None
        row.closed_by = ""
        row.note = ""
    subject = register_queries.get_case(session, first.case_id) if first.case_id else first
    sentence = f"öppnade kontrollen av {first.reference or 'beslutet'} igen"
    lifecycle.record_audit(session, actor, subject, "findings_reopened", sentence)
