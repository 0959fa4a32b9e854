"""Who may read, write and sign the documents of the year."""

from app.annual_report.domain.life import REGULARS, DocumentState
from app.annual_report.models import YearDocument
from app.kernel.actor import Actor, auditor, board, has_role, office, permission


def is_frozen(_actor: Actor | None, obj: object | None) -> bool:
    """Hold for a document that is no draft: a draft is the office's own."""
    return not isinstance(obj, YearDocument) or obj.state is not DocumentState.DRAFTING


READ_DOCUMENT = permission("year_document.read", office, (board, is_frozen), (auditor, is_frozen))
WRITE_DOCUMENT = permission("year_document.write", office)
# Whose signature is awaited, the service knows (rule F22).
SIGN_DOCUMENT = permission("year_document.sign", has_role(*REGULARS))
HAND_IN_AUDIT = permission("year_document.hand_in_audit", office, auditor)
