"""Messages that the office writes to the people of a case, a meeting, a call or a group."""
