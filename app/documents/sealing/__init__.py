"""Archival PDFs of documents, optionally with the association's electronic seal."""
