"""Who may do what with the budget, the contributions and the table of the year."""

from app.kernel.actor import auditor, board, office, permission

SEE_BUDGET = permission("budget.see", office, board, auditor)
# The door in the menu; the board comes by the year's workspace, or by the papers of a meeting.
FOLLOW_BUDGET = permission("budget.follow", office, auditor)
HANDLE_BUDGET = permission("budget.handle", office)
