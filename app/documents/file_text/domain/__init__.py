"""Blocks of text, and how the words of a page form them. Pure."""
