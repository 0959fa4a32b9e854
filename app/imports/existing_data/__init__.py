"""Importing an office's people, minutes, register, initiatives and calendar."""
