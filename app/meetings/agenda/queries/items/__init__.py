"""Queries on agenda items and waiting matters."""
