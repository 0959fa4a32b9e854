"""Assignments (uppdrag) from the board, followed up until they are reported back."""
