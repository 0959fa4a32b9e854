"""Attendance, paragraphs, freezing, attestation, extracts."""
