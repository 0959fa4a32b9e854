"""Looking at an installation in tests: only at the parts that a test names."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from app.kernel.core.hooks import Hook
from app.kernel.health import conditions


def ask_only(monkeypatch: pytest.MonkeyPatch, *parts: Callable[..., object]) -> None:
    """Let nothing but these be asked until the test ends."""
    hook = Hook()
    for one in parts:
        hook.subscribe(one)
    monkeypatch.setattr(conditions, "health_checks", hook)
