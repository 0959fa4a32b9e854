"""Registers the ledger package of funding with the application."""

from flask import Flask


def init_app(_app: Flask) -> None:
    """It has no pages or tables: other packages read it."""
