"""Every thing that can be done about signing; each function is one of them."""

from app.signing.queries import attested_document
from app.signing.services.outside import answer_remote, remote_form, work_on_next
from app.signing.services.recording import (
    ask_for_print,
    cancel,
    cancel_all,
    make_attested_document,
    may_read,
    register_paper,
    replace_scan,
    scans,
    sealed_pdf,
    sign_in_tool,
    waiting,
)
from app.signing.services.returned import accept_signed, receive_signed, received, verify
from app.signing.services.ways import configured, read
