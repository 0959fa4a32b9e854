"""Calls for applications: what they ask, their public pages, and signing up to apply."""
