"""Authorisation, forms, error pages, menus and template helpers."""
