"""Keep a stored value when a form is submitted from a page that an earlier release rendered, without that field.

An omitted text or single choice keeps its value anyway, but an omitted date, number or checkbox would be cleared. An
omitted checkbox may also just be unticked. So a page lists the added fields that it has in the hidden field
``known_fields``.
"""

from collections.abc import Mapping


class AddedFields:
    """Fields that a form gained after its first release.

    ``along_with`` names a text field from the same or a later release. Browsers always submit a text field, so its
    presence proves that the page had these fields too, even if the page has no ``known_fields``.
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
