"""Keeping the stored values that a post from an earlier release's form does not name.

A text or a single choice that is left out keeps its value anyway. Dates, numbers and checkboxes would be cleared, and
a browser leaves out an unticked box too. Today's pages therefore post ``known_fields``, with the added fields' names.
"""

from collections.abc import Mapping


class AddedFields:
    """Fields that a form gained after its first release.

    ``along_with`` is a text field that is no older. A post that has it knew these fields too.
    """

    def __init__(self, *names: str, along_with: str = "") -> None:
        self.names = names
        self.along_with = along_with

    def list_unknown(self, posted: Mapping[str, str]) -> list[str]:
        """List the fields that the post's form did not have."""
        if self.along_with in posted:
            return []
        known = posted.get("known_fields", "").split()
        return [name for name in self.names if name not in posted and name not in known]
