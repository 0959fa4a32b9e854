"""Exhibits as files: Word and Excel."""
