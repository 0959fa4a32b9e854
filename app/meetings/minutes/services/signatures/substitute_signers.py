"""Let a stand-in sign the minutes in the place of a signer who cannot (rules ATT, UNL).

The recorded duties and the §§ do not change. The signers' names are part of the signed document, so minutes or §§ that
are locked are unlocked and then locked again. That is done only if nothing else in them would differ.

A ``MinutesVersion`` is the locked text of the whole minutes or, with a ``paragraph_id``, of one § that is attested
immediately. Its ``waiting`` are the signers who have not yet signed it.
"""

from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.signatures import substitute_signers
from app.meetings.minutes.domain.signatures.immediate_attestation import list_appointed_paragraph_signers
from app.meetings.minutes.domain.signatures.signers import SignerFacts
from app.meetings.minutes.domain.terms import ATTESTED, SignerAbsence
from app.meetings.minutes.services import access
from app.meetings.minutes.services.locking import minutes_lock

if TYPE_CHECKING:
    from collections.abc import Mapping

    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion

# A § is often locked while the meeting goes on, and its document then gets the closing time.
_MAY_DIFFER_IN_PARAGRAPH = substitute_signers.SIGNER_FIELDS | {"plats_och_tid"}


def replace_signer(
    session: Session, *, actor: Actor | None, meeting: Meeting, person_id: int, stand_in_id: int, reason: SignerAbsence
) -> bool:
    """Let one person sign in the place of another. Return False if something that was locked stays unlocked."""
    facts, signer = _lock_signer(session, meeting, person_id)
    stand_in = next((p for p in substitute_signers.list_candidates(facts, signer) if p.person_id == stand_in_id), None)
    if stand_in is None:
        raise DomainError("stand_in.unfit", field="stand_in_id")
    event = f"{stand_in.name} justerar i stället för {signer.name}"
    return _change_signer(session, actor, meeting, facts, person_id, (stand_in.id, reason), event)


def restore_signer(session: Session, *, actor: Actor | None, meeting: Meeting, person_id: int) -> bool:
    """Let a replaced signer sign after all. Return False if something that was locked stays unlocked."""
    facts, signer = _lock_signer(session, meeting, person_id)
    return _change_signer(session, actor, meeting, facts, person_id, (None, None), f"{signer.name} justerar själv")


def list_versions_to_relock(session: Session, facts: MinutesFacts, person_id: int) -> list[MinutesVersion]:
    """List the locked versions that await signatures and must be locked again if this person's signer changes."""
    if whole := queries.find_current_version(session, facts.meeting_id):
        return [whole] if whole.waiting else []
    versions = []
    for version in queries.list_immediate_versions(session, facts.meeting_id):
        signers = list_appointed_paragraph_signers(facts, facts.by_id(version.paragraph_id or 0).place)
        is_concerned = any(signer.person_id == person_id for signer in signers)
        if version.waiting and is_concerned and not version.signature_of(person_id):
            versions.append(version)
    return versions


def _lock_signer(session: Session, meeting: Meeting, person_id: int) -> tuple[MinutesFacts, SignerFacts]:
    if access.lock_and_refresh_meeting(session, meeting.id).state in ATTESTED:
        raise DomainError("attest.done")
    facts = queries.load_minutes(session, meeting.id)
    signer = substitute_signers.find_appointed_signer(facts, person_id)
    if signer is None:
        raise DomainError("stand_in.not_signer")
    whole = queries.find_current_version(session, meeting.id)
    if whole is not None and whole.signature_of(person_id):
        raise DomainError("stand_in.has_signed", name=signer.name)
    return facts, signer


def _change_signer(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    facts: MinutesFacts,
    person_id: int,
    choice: tuple[int | None, SignerAbsence | None],
    event: str,
) -> bool:
    """Unlock, store ``choice`` (the stand-in's id and the reason) and relock. Return False if any relock fails."""
    row = access.get_meeting_attendance(session, meeting, facts.by_person(person_id).id)
    if (row.signing_stand_in_id, row.unsigned_because) == choice:
        return True
    versions = list_versions_to_relock(session, facts, person_id)
    for version in versions:
        if version.paragraph_id is None:
            minutes_lock.unlock_minutes(session, actor=actor, meeting=meeting, reason=f"{event}.")
        else:
            minutes_lock.unlock_immediate(
                session, actor=actor, meeting=meeting, paragraph_id=version.paragraph_id, reason=f"{event}."
            )
        session.flush()
    access.require_writable(session, meeting)
    row.signing_stand_in_id, row.unsigned_because = choice
    access.record_audit(session, actor, meeting, "stand_in", f"angav att {event}", person_id=person_id)
    session.flush()
    relocked = [_relock(session, actor, meeting, version) for version in versions]  # try all, even if one fails
    return all(relocked)


def _relock(session: Session, actor: Actor | None, meeting: Meeting, voided: MinutesVersion) -> bool:
    """Lock the same text with the new signers. Return False if the text differs or the lock is refused."""
    facts = queries.load_minutes(session, meeting.id)
    try:
        if voided.paragraph_id is None:
            if not _reads_the_same(
                voided, access.build_current_context(session, facts), substitute_signers.SIGNER_FIELDS
            ):
                return False
            minutes_lock.freeze_minutes(session, actor=actor, meeting=meeting, is_transcript=voided.is_transcript)
        else:
            context = minutes_lock.build_current_immediate_context(session, facts, facts.by_id(voided.paragraph_id))
            if not _reads_the_same(voided, context, _MAY_DIFFER_IN_PARAGRAPH):
                return False
            minutes_lock.freeze_immediate(session, actor=actor, meeting=meeting, paragraph_id=voided.paragraph_id)
    except DomainError:  # raised before anything is written; the lock page shows the reason
        return False
    return True


def _reads_the_same(version: MinutesVersion, context: Mapping[str, Any], ignored: frozenset[str]) -> bool:
    """Compare the data that a version was printed from with today's, apart from the ``ignored`` template fields."""
    names = version.data.keys() - ignored - {"sekretess"}  # a secrecy mark is not part of the decisions
    before = minutes_lock.hash_context({name: version.data[name] for name in names})
    return before == minutes_lock.hash_context({name: context.get(name) for name in names})
