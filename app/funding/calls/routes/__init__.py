"""Pages of calls, for the office and for everybody."""
