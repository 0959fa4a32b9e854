"""Automatic e-mail: reminders to those who are late, and notices to the office."""
