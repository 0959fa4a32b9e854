"""Pages that list, plan and show meetings."""
