"""The start page (Översikt): tasks, the next meeting and recent events."""
