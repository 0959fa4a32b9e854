"""The year as a whole: who may see it, and what it says no with. Pure."""

from app.kernel.actor import auditor, board, office, permission

SEE_YEAR = permission("year.see", office, board, auditor)
HANDLE_YEAR = permission("year.handle", office)
AUDIT_YEAR = permission("year.audit", office, auditor)
