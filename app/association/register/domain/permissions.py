"""Who may read and keep the register."""

from app.kernel.core.actor import is_auditor, is_office, permission

READ_REGISTER = permission("registry.read", is_office, is_auditor)
KEEP_REGISTER = permission("registry.keep", is_office)
