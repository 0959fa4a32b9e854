"""Progress and final reports from the owners of initiatives."""
