"""Requests for public records: the answer, the written decision and the appeal."""
