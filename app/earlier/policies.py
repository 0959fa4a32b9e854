"""Who may read earlier minutes: as attested ones, and never the public."""

from app.kernel.actor import auditor, board, office, permission
from app.meetings.policies import in_its_body

READ_EARLIER = permission("earlier.read", office, (board, in_its_body), auditor)
