"""Every thing that can be done with minutes; each function is one of them."""

from app.minutes.services.access import (
    file_to_read,
    frozen,
    go_to,
    notes_of,
    own_comments,
    paragraph_leaving,
    paragraph_notes,
    paragraph_panels,
    signed_files,
    unlocked,
    whole_context,
)
from app.minutes.services.attendance import (
    OUTSIDE,
    ModeMark,
    RosterMark,
    add_person,
    answer_call,
    call_in,
    edit_person,
    remove_person,
    set_attendance,
    set_distance,
)
from app.minutes.services.attestation import (
    Proof,
    attested,
    attested_immediately,
    attested_version,
    extract_data,
    extractable,
    make_extract,
    notice_sentence,
    open_version,
    own_signer,
    render_extract,
    sign,
)
from app.minutes.services.changes import add_change, recuse, remove_change
from app.minutes.services.deliberating import (
    move_in_paragraph,
    remove_from_paragraph,
    save_ballot,
    save_dissent,
    save_motion,
    save_proposition,
    save_statement,
    seen_version,
    set_not_taking_part,
)
from app.minutes.services.freezing import (
    declare_immediate,
    fingerprint,
    fingerprint_of,
    freeze,
    freeze_immediate,
    immediate_context,
    missing,
    not_in_word,
    render_minutes,
    revoke_immediate,
    to_freeze_first,
    unlock,
    unlock_immediate,
)
from app.minutes.services.outcomes import (
    add_clause,
    remove_clause,
    set_closed_doors,
    set_outcome,
    write_decision,
)
from app.minutes.services.session import (
    adjourn,
    close_meeting,
    open_meeting,
    refuse_ahead,
    remove_adjournment,
    set_duties,
    set_times,
)
from app.minutes.services.writing import (
    add_paragraph,
    dismiss,
    forget_unsaved,
    keep_unsaved,
    move_paragraph,
    name_additions,
    put_back,
    remove_paragraph,
    save_paragraph,
)
