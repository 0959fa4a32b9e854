"""All that people do with a decision, through the real services and pages. Importing a module registers its actions."""

from tests.integration.decisions.matters.actions import (  # noqa: F401
    authorities,
    bookkeeping,
    changing,
    deciding,
    mishaps,
    paying,
    preparing,
    publishing,
    questioning,
    signing,
    writing,
)
from tests.integration.decisions.matters.actions.registry import ACTIONS

__all__ = ["ACTIONS"]
