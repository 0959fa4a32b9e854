"""The archive package of a year, and the page that shows the audit's results."""
