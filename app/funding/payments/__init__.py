"""Payment requests, their two approvals, payments and repayments."""
