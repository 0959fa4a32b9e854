"""The year of meetings: the plan, its deadlines, the annual cycle, calendar feeds."""
