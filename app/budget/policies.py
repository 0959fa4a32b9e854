"""Who may do what with the budget, the contributions and the table of the year."""

from app.kernel.actor import auditor, board, office, permission

SEE_BUDGET = permission("budget.see", office, board, auditor)
HANDLE_BUDGET = permission("budget.handle", office)
