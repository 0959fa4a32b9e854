"""A link as plain data, so that one package can list its pages on another's page without being imported by it."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class PanelLink:
    """A link to a document or page. ``state`` and ``kind`` give the text and icon of a status tag beside it."""

    text: str
    href: str
    note: str = ""
    state: str = ""
    kind: str = ""
