"""The rule for who changed what, when two people edit the same thing at once (ADR 50). Pure."""

from collections.abc import Collection
from dataclasses import dataclass

Hashes = dict[str, str]  # by the name of a field, or of a part of one


@dataclass
class ThreeWayComparison:
    """The hashes of each part: when the user began, as the user submitted it, and as stored now.

    A change that both sides made alike counts as no change.
    """

    base: Hashes
    submitted: Hashes
    stored: Hashes

    def changed_by_me(self, name: str) -> bool:
        """Tell whether this user submitted a value that is neither the old nor the stored one."""
        return self.submitted[name] not in {self.base[name], self.stored[name]}

    def changed_by_others(self, name: str) -> bool:
        """Tell whether the stored value is one that this user has not seen."""
        return self.stored[name] not in {self.base[name], self.submitted[name]}

    def is_conflict(self, group: Collection[str]) -> bool:
        """Tell whether both sides changed parts that together make up one value."""
        return any(map(self.changed_by_me, group)) and any(map(self.changed_by_others, group))
