"""The ledger of grants and payments (ADR 54). Pure, in öre."""
