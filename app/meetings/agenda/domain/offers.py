"""Reports of today's figures, which are made when the office attaches them. Pure."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from enum import Enum, auto
from typing import TYPE_CHECKING, Any, Protocol

from app.meetings.agenda.domain.agenda import ItemKind, StandingPart

if TYPE_CHECKING:
    from app.documents.kinds.kind import DocumentKind

DocumentData = Mapping[str, Any]
_YEAR = re.compile(r"(?<![\d/-])20\d\d(?![\d/]|-\d\d-)")  # not a case number or a date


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
    """A report that one press makes and attaches to an item, and a later press brings up to date."""

    item_id: int
    is_suggested: bool  # by the item's heading; otherwise it is offered only while the item is open
    year: int | None  # that the heading names; None leaves the choice to ``build``
    name: str  # in the posted key and the file's name
    title: str
    kind: DocumentKind
    document_type: str  # the field "dokumenttyp" of its data, by which an attached one is known
    build: Callable[[int | None], DocumentData]

    @property
    def key(self) -> str:
        return f"{self.item_id}:{self.name}"


@dataclass(frozen=True, slots=True)
class OfferButton:
    """An offer as the agenda shows it."""

    item_id: int
    key: str
    title: str
    verb: str = "Bifoga"
    secrecy: str = ""


class OfferOutcome(Enum):
    ATTACHED = auto()
    RENEWED = auto()
    UNCHANGED = auto()


def list_report_offers(items: Iterable[_Item], heading: re.Pattern[str], **report: Any) -> list[ReportOffer]:
    """Offer a report to the items whose heading matches, and to other items of information."""
    offers = []
    for item in items:
        is_suggested = heading.search(item.heading) is not None
        if item.standing is StandingPart.NONE and (is_suggested or item.kind is ItemKind.INFORMATION):
            years = set(_YEAR.findall(item.heading))
            offers.append(ReportOffer(item.id, is_suggested, int(years.pop()) if len(years) == 1 else None, **report))
    return offers


def build_dated_title(data: DocumentData) -> str:
    return f"{data['rubrik']} per {data['datum']}"


def says_the_same(stored: DocumentData, fresh: DocumentData) -> bool:
    """Say whether two reports differ only in their date, which the line of state may repeat."""
    first, second = (json.dumps({**data, "datum": "", "lage": ""}, sort_keys=True) for data in (stored, fresh))
    return first == second


def describe_outcome(outcome: OfferOutcome, *, is_summoned: bool) -> str:
    if outcome is OfferOutcome.UNCHANGED:
        return "Bilagan har redan de senaste uppgifterna."
    done = "Bilagan är tillagd." if outcome is OfferOutcome.ATTACHED else "Bilagan är uppdaterad."
    return f"{done} De kallade får den när du skickar en ny kallelse." if is_summoned else done
