"""Sets who chairs a meeting, writes its minutes and attests them (rule ATT)."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, time
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.items import agenda
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.queries.meeting.meetings import list_meetings_in_states
from app.meetings.minutes import queries
from app.meetings.minutes.domain import standing_item_text
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.meetings.minutes.domain.signatures.officer_checks import changes_settled_duties
from app.meetings.minutes.domain.terms import BOARD, ChangeKind
from app.meetings.minutes.models import Attendance, Minutes
from app.meetings.minutes.queries import draft_rows, frozen_versions
from app.meetings.minutes.services.access import audit_roster_change, require_writable
from app.meetings.minutes.services.decision.decision_clauses import list_typed_clauses, replace_typed_clauses

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


(_PROPOSED,) = agenda.default_proposal(StandingPart.ATTESTERS, "")  # the agenda's clause, before anybody is named


def set_duties(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    chair_id: int | None,
    secretary_id: int | None,
    attester_ids: Iterable[int] = (),
    attestation_place: str = "",
    attestation_on: date | None = None,
    attestation_time: time | None = None,
    is_slip: bool = False,
) -> None:
    """Set the chair, the secretary and the attesters, by the ids of their roster rows.

    The attesters' names are written into the § that elects them, unless another decision has been typed there.
    If any of these people is replaced after the meeting has moved on from that §, freezing the minutes gives a warning.
    ``is_slip`` clears the warning: the secretary states that the change only corrects a clerical error.

    Raises:
        DomainError: on ``chair``, ``secretary`` or ``attesters`` (rule ATT: nobody signs twice).
    """
    minutes = require_writable(session, meeting)
    rows = {row.id: row for row in draft_rows.list_attendances(session, meeting.id)}
    attesters = [rows[attendance_id] for attendance_id in dict.fromkeys(attester_ids) if attendance_id in rows]
    chair, secretary = rows.get(chair_id or 0), rows.get(secretary_id or 0)
    _check_duties(chair, secretary, attesters)
    if attestation_on is not None and attestation_on < meeting.held_on:
        raise DomainError("minutes.attested_before", field="attestation_on")
    is_replaced_late = changes_settled_duties(
        queries.load_minutes(session, meeting.id),
        chair_id=chair_id,
        secretary_id=secretary_id,
        attester_ids=[row.id for row in attesters],
    )
    # This flag causes the warning at freezing. It stays set through later changes, until one is stated to be a slip.
    minutes.has_unexplained_duties = not is_slip and (is_replaced_late or minutes.has_unexplained_duties)
    old_wording = _AttesterWording.of(minutes, [row for row in rows.values() if row.attests])
    for row in rows.values():
        row.chairs, row.takes_minutes = row is chair, row is secretary
        row.attests = row in attesters
    minutes.attestation_place = attestation_place.strip()
    minutes.attestation_on, minutes.attestation_time = attestation_on, attestation_time
    if attesters:
        _write_attesters(session, meeting, old_wording, _AttesterWording.of(minutes, attesters))
    sentence = "angav ordförande, sekreterare och justerare"
    if is_slip:
        sentence += ", som rättelse av en felskrivning"
    audit_roster_change(session, actor, meeting, "duties", sentence)


def _check_duties(chair: Attendance | None, secretary: Attendance | None, attesters: Sequence[Attendance]) -> None:
    """Refuse a non-member chair or attester, and an attester absent or with another duty."""
    if chair is not None and chair.capacity not in BOARD:
        raise DomainError("minutes.only_board_attests", field="chair")
    for row in attesters:
        if row.capacity not in BOARD:
            raise DomainError("minutes.only_board_attests", field="attesters")
        if row is chair:
            raise DomainError("minutes.chair_attests", field="attesters", name=row.person.name)
        if row is secretary:
            raise DomainError("minutes.secretary_attests", field="attesters", name=row.person.name)
        if not row.present and not _comes_later(row):
            raise DomainError("minutes.attester_absent", field="attesters", name=row.person.name)


def _comes_later(row: Attendance) -> bool:
    """Return whether a person who is marked as absent arrives later, or attends some §§."""
    return any(change.kind in {ChangeKind.ARRIVED, ChangeKind.PRESENT} for change in row.changes)


class _AttesterWording(NamedTuple):
    """The wording of the § where attesters are elected: who, and when they attest."""

    clause: str
    background: str

    @classmethod
    def of(cls, minutes: Minutes, attesters: Sequence[Attendance]) -> _AttesterWording:
        """Return the words for these people, and for the time and place of the minutes."""
        names = [row.person.name for row in attesters]
        return cls(
            standing_item_text.attesters_clause(names) if names else _PROPOSED,
            standing_item_text.attestation_sentence(
                minutes.attestation_place, minutes.attestation_on, minutes.attestation_time
            ),
        )


def follow_names(session: Session, _actor: Actor | None, old_names: Mapping[int, str]) -> None:
    """Write corrected names into the § that elects the attesters, unless it is locked. ``old_names`` is by id."""
    for meeting in list_meetings_in_states(session, WRITING_STATES):
        people = [row.person for row in draft_rows.list_attendances(session, meeting.id) if row.attests]
        if any(old_names.get(person.id, person.name) != person.name for person in people):
            old = standing_item_text.attesters_clause([old_names.get(person.id, person.name) for person in people])
            new = standing_item_text.attesters_clause([person.name for person in people])
            _write_attesters(session, meeting, _AttesterWording(old, ""), _AttesterWording(new, ""))


def _write_attesters(
    session: Session, meeting: Meeting, old_wording: _AttesterWording, new_wording: _AttesterWording
) -> None:
    """Update the attesters' § where it still has the proposed or earlier generated wording."""
    for row in queries.list_paragraphs(session, meeting.id):
        if row.standing is not StandingPart.ATTESTERS:
            continue
        clauses = list_typed_clauses(session, row)
        generated_clauses = {_PROPOSED, old_wording.clause}
        new_clauses = [new_wording.clause if text in generated_clauses else text for text in clauses]
        # ``from_proposal`` means that nobody has edited the decision. A § that is locked by itself must not change.
        is_generated = row.from_proposal or generated_clauses.intersection(clauses)
        if is_generated and not frozen_versions.has_immediate_version(session, row.id):
            # If no clause was a generated one, the agenda's own proposal is replaced as a whole.
            new_clauses = new_clauses if new_wording.clause in new_clauses else [new_wording.clause]
            if clauses != new_clauses:
                replace_typed_clauses(session, row, new_clauses)
            proposed_background = row.agenda_item.background if row.agenda_item and row.from_proposal else ""
            if row.background in {"", proposed_background}:
                row.background = new_wording.background
            elif old_wording.background:  # replace only the generated sentence, and keep the text typed around it
                row.background = row.background.replace(old_wording.background, new_wording.background)
