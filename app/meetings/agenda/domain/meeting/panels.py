"""The panels that other packages add to a meeting's pages. Pure."""

from dataclasses import dataclass

from app.kernel.core.panels import PanelLink


@dataclass(frozen=True, slots=True)
class PanelLack:
    """A missing prerequisite reported by another package.

    ``kind`` is missing, warning or late.
    """

    text: str
    href: str
    kind: str = "missing"


@dataclass(frozen=True, slots=True)
class Panel:
    """A panel that another package adds to the meeting's page.

    ``next_label`` and ``next_text``, when set, replace the label of the next-step button and the
    text beside it.
    """

    heading: str = ""
    links: tuple[PanelLink, ...] = ()
    lacks: tuple[PanelLack, ...] = ()
    next_text: str = ""
    next_label: str = ""
    notice: str = ""  # what has happened to the meeting, for every reader
    remaining_tasks: tuple[PanelLink, ...] = ()  # for a reader whose seat has ended


@dataclass(frozen=True, slots=True)
class PaperPanel:
    """A panel that another package adds beside the summons: links and one action."""

    heading: str
    links: tuple[PanelLink, ...] = ()
    act_label: str = ""
    act_href: str = ""  # the URL that the action posts to
