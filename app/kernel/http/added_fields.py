"""Keep a stored value when a form is submitted from a page that an earlier release rendered, without that field.

An omitted text or single choice keeps its value anyway, but an omitted date, number or checkbox would be cleared. An
omitted checkbox may also just be unticked. So a page lists the added fields that it has in the hidden field
``known_fields``.
"""

from collections.abc import Mapping


class AddedFields:
    """Fields that a form gained after its first release.

    ``along_with`` names a text field that was added no earlier. A submission that has it comes from a page with these
    fields too.
    """

    def __init__(self, *names: str, along_with: str = "") -> None:
        self.names = names
        self.along_with = along_with

    def list_unknown(self, posted: Mapping[str, str]) -> list[str]:
        """List the fields that the submitting page did not have."""
        if self.along_with in posted:
            return []
        known = posted.get("known_fields", "").split()
        return [name for name in self.names if name not in posted and name not in known]
