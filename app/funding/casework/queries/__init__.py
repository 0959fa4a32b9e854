"""Questions across all parts: lists, one application's page, tasks and reminders."""
