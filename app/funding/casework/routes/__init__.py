"""Pages that show all parts of an application at once, lists and tasks."""
