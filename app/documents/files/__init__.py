"""Versioned file storage and Word template rendering. Contains no business rules."""
