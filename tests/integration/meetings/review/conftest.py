"""The association of these tests."""

from tests.integration.after_the_meeting import world

__all__ = ["world"]
