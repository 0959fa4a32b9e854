"""Who may read earlier minutes: as attested ones, and never the public."""

from app.kernel.core.actor import is_auditor, is_board, is_office, permission
from app.meetings.agenda.policies import in_its_body

READ_EARLIER = permission("earlier.read", is_office, (is_board, in_its_body), is_auditor)
