"""Everything that can be done with notices; the digital board goes by itself."""

from app.publication.services.posting import (
    announce,
    announced_sentence,
    answer,
    appeal_ends,
    decided_at,
    mark_broken,
    missing_boards,
    post_anew,
    read_at,
    register_posting,
    register_taken_down,
    take_down_due,
    unanswered,
)
from app.publication.services.proving import (
    OURSELVES,
    Window,
    board_address,
    keep_watch,
    note_seen,
    queue_warning_when_unseen,
    render_proof,
    shown,
)
