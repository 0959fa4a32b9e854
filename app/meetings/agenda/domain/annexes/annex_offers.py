"""Offers to attach a generated report, such as one on the finances, to an agenda item. Pure.

Other packages offer their reports through :func:`list_report_offers`, and the agenda shows a button for each offer. The
report is built from the current figures when the office clicks it.
"""

import json
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from enum import Enum, auto
from typing import TYPE_CHECKING, Any, Protocol

from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart

if TYPE_CHECKING:
    from app.documents.kinds.kind import DocumentKind


@dataclass(frozen=True, slots=True)
class AnnexOffer:
    """A stored document that can become an annex to an item, in exactly this version."""

    item_id: int
    title: str
    file_version_id: int
    secrecy: str = ""  # the provision that may apply, else empty

    @property
    def key(self) -> str:
        return f"{self.item_id}:{self.file_version_id}"


DocumentData = Mapping[str, Any]
_YEAR = re.compile(r"(?<![\d/-])20\d\d(?![\d/]|-\d\d-)")  # a year that is not part of a case number or a date


class _Item(Protocol):
    @property
    def id(self) -> int: ...
    @property
    def heading(self) -> str: ...
    @property
    def kind(self) -> ItemKind: ...
    @property
    def standing(self) -> StandingPart: ...


@dataclass(frozen=True, slots=True)
class ReportOffer:
    """A report that can be attached to an item. Accepting the offer again updates the attached report."""

    item_id: int
    is_suggested: bool  # the item's heading matches; otherwise it is shown only when the item is expanded on the page
    year: int | None  # the year in the heading; with None, ``build`` chooses
    name: str  # used in the form's key and in the file's name
    title: str
    kind: DocumentKind
    document_type: str  # the field "dokumenttyp" in the report's data, which identifies an attached copy
    build: Callable[[int | None], DocumentData]  # returns the report's data for a year

    @property
    def key(self) -> str:
        return f"{self.item_id}:{self.name}"


@dataclass(frozen=True, slots=True)
class OfferButton:
    """The button for an offer, as the agenda shows it."""

    item_id: int
    key: str
    title: str
    verb: str = "Bifoga"
    secrecy: str = ""  # the legal provision that makes the offered file secret, if any


class OfferOutcome(Enum):
    ATTACHED = auto()
    RENEWED = auto()
    UNCHANGED = auto()


def list_report_offers(items: Iterable[_Item], heading: re.Pattern[str], **report: Any) -> list[ReportOffer]:
    """Offer a report to the items whose heading matches, and to other information items.

    ``report`` has the remaining fields of :class:`ReportOffer`, from ``name`` on.
    """
    offers = []
    for item in items:
        is_suggested = heading.search(item.heading) is not None
        is_ordinary = item.standing is StandingPart.NONE  # not the opening, the closing or the like
        if is_ordinary and (is_suggested or item.kind is ItemKind.INFORMATION):
            years = set(_YEAR.findall(item.heading))
            year = int(years.pop()) if len(years) == 1 else None
            offers.append(ReportOffer(item.id, is_suggested, year, **report))
    return offers


def build_dated_title(data: DocumentData) -> str:
    return f"{data['rubrik']} per {data['datum']}"


def says_the_same(stored: DocumentData, fresh: DocumentData) -> bool:
    """Return whether two reports are equal apart from the date, which their status line ("lage") may repeat."""
    no_date = {"datum": "", "lage": ""}
    # They are compared as JSON, since storing the data has turned its tuples into lists.
    return json.dumps({**stored, **no_date}, sort_keys=True) == json.dumps({**fresh, **no_date}, sort_keys=True)


def describe_outcome(outcome: OfferOutcome, *, is_summoned: bool) -> str:
    if outcome is OfferOutcome.UNCHANGED:
        return "Bilagan har redan de senaste uppgifterna."
    message = "Bilagan är tillagd." if outcome is OfferOutcome.ATTACHED else "Bilagan är uppdaterad."
    return f"{message} De kallade får den när du skickar en ny kallelse." if is_summoned else message
