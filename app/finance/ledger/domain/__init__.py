"""A year's money: its rows, forecast, follow-up and reconciliation. Pure, in öre."""
