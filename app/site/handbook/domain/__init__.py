"""The handbook's chapters, their search and the section of each page. Pure."""
