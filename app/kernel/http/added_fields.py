"""Keep a stored value when a form is submitted from a page that an earlier release rendered, without that field.

An omitted text or single choice keeps its value anyway, but an omitted date, number or checkbox would be cleared. An
omitted checkbox may also just be unticked. So a page lists the added fields that it has in the hidden field
``known_fields``. A page from before that field shows them by its version token. Today's token proves nothing, since an
old script may have fetched it.
"""

from collections.abc import Mapping

from app.kernel.http.merging import KNOWN_FIELDS, had_field


class AddedFields:
    """Fields that a form gained after its first release.

    ``along_with`` names a text field from the same or a later release. Browsers always submit a text field, so its
    presence proves that the page had these fields too, even if the page has no ``known_fields``.
    """

    def __init__(self, *names: str, along_with: str = "") -> None:
        self.names = names
        self.along_with = along_with

    def list_unknown(self, posted: Mapping[str, str], token: str) -> list[str]:
        """List the fields that the submitting page did not have."""
        if self.along_with in posted:
            return []
        known = posted.get(KNOWN_FIELDS, "").split()
        if not had_field(token, KNOWN_FIELDS):
            known += [name for name in self.names if had_field(token, name)]
        return [name for name in self.names if name not in posted and name not in known]
