"""Frees the shared syntax trees after the last architecture check."""

import pytest

from tests.architecture import shape, syntax


@pytest.fixture(scope="package", autouse=True)
def _free_syntax_trees():
    """They would add a second to every full garbage collection in later tests."""
    yield
    for cached in (syntax.parse, syntax.walk, shape.list_imports):
        cached.cache_clear()
