"""Restricts the health checks in a test to those that it names."""

from collections.abc import Callable

import pytest

from app.kernel.core.hooks import Hook
from app.kernel.health import conditions


def use_only_health_checks(monkeypatch: pytest.MonkeyPatch, *checks: Callable[..., object]) -> None:
    """Replace the registered health checks with these until the test ends."""
    hook = Hook()
    for check in checks:
        hook.subscribe(check)
    monkeypatch.setattr(conditions, "health_checks", hook)
