"""The computed tables of a year, and the checks that they agree."""
