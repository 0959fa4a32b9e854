"""Writing, sending, completing and changing an application, and declining a grant."""
