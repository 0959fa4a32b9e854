"""Stored files, Word documents and PDFs, independent of what they are about."""
