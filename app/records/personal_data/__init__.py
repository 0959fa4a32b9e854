"""The privacy notice, and each person's copy of their data."""
