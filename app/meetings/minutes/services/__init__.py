"""What other packages may do with minutes."""

from app.meetings.minutes.services.access import paragraph_leaving, paragraph_panels, unlocked
from app.meetings.minutes.services.attestation import (
    Proof,
    attested,
    attested_immediately,
    attested_version,
    extract_data,
    make_extract,
    notice_sentence,
    open_version,
    own_signer,
    sign,
)
from app.meetings.minutes.services.freezing import unlock, unlock_immediate
from app.meetings.minutes.services.outcomes import add_clause, remove_clause, write_case_decision
