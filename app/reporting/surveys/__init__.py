"""Surveys of participants and others. Only counts are stored, never single answers."""
