"""Klubba: the decision chain of a samordningsförbund, from agenda to attested, posted minutes."""

from __future__ import annotations

import warnings
from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from app.factory import PACKAGES, create_app

__all__ = ["PACKAGES", "__version__", "create_app"]
__version__ = "1.3.0"

# pyHanko imports cryptography's deprecated DSA classes. An operator can do nothing about that.
warnings.filterwarnings("ignore", "DSA is deprecated")


def __getattr__(name: str) -> Any:
    """Load the whole program when it is asked for, so that ``klubba --version`` answers at once."""
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module("app.factory"), name)
