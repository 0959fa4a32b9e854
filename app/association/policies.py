"""Who may see and change the association."""

from app.kernel.actor import auditor, office, permission

SEE_ASSOCIATION = permission("association.see", office, auditor)
MANAGE_ASSOCIATION = permission("association.manage", office)
