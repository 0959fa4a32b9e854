"""Services on minutes that other packages may use."""

from app.meetings.minutes.services.access import lock_checks, paragraph_leaving, paragraph_panels, unlocked
from app.meetings.minutes.services.decision.decision_clauses import add_clause, remove_clause, reword_clause
from app.meetings.minutes.services.decision.rulings import check_ruling, confirm_text, set_ruling
from app.meetings.minutes.services.locking.minutes_lock import unlock_immediate, unlock_minutes
from app.meetings.minutes.services.signatures.attestation import (
    Proof,
    attested,
    attested_immediately,
    build_attested_minutes,
    get_pending_signer,
    get_signable_version,
    make_extract,
    notice_sentence,
    prepare_extract,
    sign_version,
)
