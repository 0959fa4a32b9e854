"""Sessions, transactions, file storage and the audit log."""
