"""Queries for the reports that an initiative owes, and the totals of those sent."""
