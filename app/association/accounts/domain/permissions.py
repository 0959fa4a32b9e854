"""Who may see and manage people and accounts."""

from app.kernel.core.actor import is_auditor, is_office, is_signed_in, permission

SEE_PEOPLE = permission("accounts.see_people", is_office, is_auditor)
MANAGE_PEOPLE = permission("accounts.manage_people", is_office)
OWN_ACCOUNT = permission("accounts.own_account", is_signed_in)
