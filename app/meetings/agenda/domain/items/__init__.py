"""The agenda's items: their kinds, headings, numbers and cases. Pure."""
