"""The ledger's entries and measures, and the entries that come from grants and reports."""
