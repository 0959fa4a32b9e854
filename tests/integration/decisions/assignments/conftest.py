"""The association of these tests."""

from __future__ import annotations

from tests.integration.after_the_meeting import world

__all__ = ["world"]
