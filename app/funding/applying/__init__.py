"""What an applicant does: write, send, complete, change or withdraw an application."""
