"""Imported by the process that ``tests.support.processes`` forks from: what every start reads."""

import gc

from sqlalchemy.orm import configure_mappers

import app.command
import app.factory  # noqa: F401
from app.kernel.text import search_keys

configure_mappers()
search_keys.load_dictionary()
gc.freeze()
