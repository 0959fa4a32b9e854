"""Restricts the health checks in a test to those that it names."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from app.kernel.core.hooks import Hook
from app.kernel.health import conditions


def ask_only(monkeypatch: pytest.MonkeyPatch, *parts: Callable[..., object]) -> None:
    """Replace the registered health checks with these until the test ends."""
    hook = Hook()
    for one in parts:
        hook.subscribe(one)
    monkeypatch.setattr(conditions, "health_checks", hook)
