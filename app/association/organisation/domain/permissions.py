"""Who may see and manage the association."""

from app.kernel.core.actor import is_auditor, is_office, permission

SEE_ASSOCIATION = permission("association.see", is_office, is_auditor)
MANAGE_ASSOCIATION = permission("association.manage", is_office)
