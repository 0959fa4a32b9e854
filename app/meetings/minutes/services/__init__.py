"""Services on minutes that other packages may use."""

from app.meetings.minutes.services.access import (
    lock_checks,
    paragraph_leaving,
    paragraph_panels,
    unlocked,
)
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
from app.meetings.minutes.services.decisions import add_clause, remove_clause
from app.meetings.minutes.services.freezing import unlock, unlock_immediate
from app.meetings.minutes.services.rulings import check_ruling, confirm_text, state_ruling
