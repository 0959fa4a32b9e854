"""The text of an uploaded or received file, as paragraphs and tables for a page."""

TEMPLATE = "documents/file_text/_blocks.html"
