"""A marker is typed into every free-text field, erased through the pages, and searched for."""
