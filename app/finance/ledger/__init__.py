"""The whole ledger of a year: grants and reports with budget, books and forecast."""
