"""Who may do what with an initiative's money."""

from app.economy.domain import PRESIDIUM
from app.followup.domain import owner, owns
from app.kernel.actor import auditor, board, has_role, office, permission

_presides = has_role(*PRESIDIUM)

SEE_PAYMENTS = permission("economy.see", office, board, auditor)
# The door in the menu; the board comes by the initiative, or by what it is asked to approve.
FOLLOW_PAYMENTS = permission("economy.follow", office, auditor)
# As with the application, whoever takes part reads without a seat: letters go to them.
READ_MONEY = permission("economy.read", office, board, auditor, owns)
# Invoices and payrolls name people: they are for those who check them.
READ_EVIDENCE = permission("economy.evidence", office, _presides, auditor, (owner, owns))
WRITE_REQUEST = permission("economy.request", office, (owner, owns))
# An office of one person has the board's chair for its second pair of eyes (rule PAY).
APPROVE_REQUEST = permission("economy.approve", office, _presides)
ACT_ON_REQUEST = permission("economy.act", *WRITE_REQUEST.grants, *APPROVE_REQUEST.grants)
HANDLE_MONEY = permission("economy.handle", office)
