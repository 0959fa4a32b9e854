"""An application as a whole: its page, the list, tasks, reminders and the JSON file."""
