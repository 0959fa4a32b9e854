"""Attendance at signed meetings as a workbook, for whoever pays arvoden."""
