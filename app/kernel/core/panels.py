"""Links that one package shows on the pages of another."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class PanelLink:
    """A link to a document or page. ``state`` and ``kind`` are the label and icon of status_tag."""

    text: str
    href: str
    note: str = ""
    state: str = ""
    kind: str = ""
