"""A call's form: the full form with the association's customisations. Pure.

A call stores its customisations as JSON, and each application copies them when it is begun, so that
answers keep the questions that were asked.
"""

import hashlib
from collections.abc import Collection, Iterator, Mapping
from dataclasses import asdict, dataclass, replace
from enum import StrEnum
from functools import lru_cache
from typing import Any

from app.funding.applications.domain import InitiativeDirection, changes
from app.funding.applications.domain import form as whole
from app.funding.applications.domain.form import Content, Field, Section, Sort

FILES = "files"
"""The page of the attachments, which is no page of the form but can be asked about too."""

MORE = "more"
"""The page of the questions that belong to no other page."""

_MORE = Section(MORE, "Fler frågor", "Frågor som gäller just den här utlysningen.")
OWN_NAME = "own_[0-9a-f]{8}"


class Start(StrEnum):
    """The preset form that a call began from."""

    WHOLE = "whole"
    SHORT = "short"
    IDEA = "idea"
    FILE = "file"


class Ask(StrEnum):
    """Whether a question is asked, and whether it has to be answered."""

    REQUIRED = "required"
    OPTIONAL = "optional"
    OFF = "off"


class Rhythm(StrEnum):
    """How often the owner of an initiative reports, beside the final report."""

    HALF_YEAR = "half_year"
    QUARTER = "quarter"
    YEAR = "year"
    FINAL = "final"


@dataclass(frozen=True, slots=True)
class OwnQuestion:
    """A question added by the association; one about an attachment has the sort ``LINE``."""

    label: str
    sort: Sort = Sort.LINE
    required: bool = True
    help: str = ""
    choices: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        """The answer's field name, a hash that is the same for this question in every form."""
        told = "\n".join((self.sort, self.label, *self.choices))
        return f"own_{hashlib.sha256(told.encode()).hexdigest()[:8]}"

    @property
    def field(self) -> Field:
        """The question as a form Field."""
        choices = {words: words for words in self.choices} or None
        limit = 10_000 if self.sort is Sort.TEXT else 300
        return Field(
            self.name, self.label, self.sort, self.help, self.required, limit, choices=choices
        )


Place = tuple[str, str]
"""Where a question stands: the key of its page and its name."""


@dataclass(frozen=True, slots=True)
class TailoredForm:
    """A version of the full form with its customisations and default agreement terms."""

    version: int = whole.LATEST_FORM
    start: Start = Start.WHOLE
    left_out: frozenset[str] = frozenset()
    asks: frozenset[tuple[Place, Ask]] = frozenset()
    own: tuple[tuple[str, OwnQuestion], ...] = ()
    categories: tuple[str, ...] = ()
    terms: str = ""
    reports: Rhythm = Rhythm.HALF_YEAR
    has_participants: bool = True  # follows from the answers (``as_answered``), and is never kept
    change: changes.Change | None = None  # then only what changes is asked

    def ask(self, page: str, name: str) -> Ask | None:
        """Return the association's setting for a question; None when it is unchanged."""
        return dict(self.asks).get((page, name))

    def own_of(self, page: str) -> tuple[OwnQuestion, ...]:
        return tuple(question for key, question in self.own if key == page)


def section(form: TailoredForm, key: str) -> Section | None:
    return next((one for one in sections(form) if one.key == key), None)


def as_answered(form: TailoredForm, content: Content) -> TailoredForm:
    """Return the form without participant questions if the initiative is structural."""
    if (content.get("initiative") or {}).get("direction") != InitiativeDirection.STRUCTURAL:
        return form
    return replace(form, has_participants=False)


def every_section(version: int) -> tuple[Section, ...]:
    """List the pages that an association can choose among."""
    pages = list(whole.FORMS[version])
    at = next(place for place, page in enumerate(pages) if page.key == whole.BUDGET)
    return (*pages[:at], _MORE, *pages[at:])


@lru_cache(maxsize=128)
def sections(form: TailoredForm) -> tuple[Section, ...]:
    """Return the pages of a form, in order."""
    if form.change:
        return changes.pages(form.change, whole.FORMS[form.version])
    pages = (_page(form, one) for one in every_section(form.version))
    asked = (page for page in pages if page.fields and page.key not in form.left_out)
    return tuple(asked if form.has_participants else map(_without_participants, asked))


def _without_participants(page: Section) -> Section:
    return replace(page, fields=tuple(one for one in page.fields if not one.of_participants))


def _page(form: TailoredForm, page: Section) -> Section:
    own = (question.field for question in form.own_of(page.key) if page.key != whole.BUDGET)
    return replace(page, fields=(*_fields(form, page), *own))


def _fields(form: TailoredForm, page: Section) -> Iterator[Field]:
    for one in page.fields:
        found = one
        if (page.key, one.name) == (whole.BUDGET, "costs") and form.categories:
            found = replace(one, choices={words: words for words in form.categories})
        ask = form.ask(page.key, one.name)
        if ask is Ask.REQUIRED:
            yield replace(found, required=True, at_least=max(1, found.at_least))
        elif ask is Ask.OPTIONAL:
            yield replace(
                found, required=False, at_least=0, help=found.help_when_optional or found.help
            )
        elif ask is None:
            yield found


def attachments(form: TailoredForm) -> tuple[OwnQuestion, ...]:
    return () if form.change else form.own_of(FILES)


def attachments_missing(form: TailoredForm, attached: Collection[str]) -> list[OwnQuestion]:
    """List the required attachments whose titles are not among those attached."""
    return [one for one in attachments(form) if one.required and one.label not in attached]


def cost_categories(form: TailoredForm) -> Mapping[str, str]:
    """Return the cost categories that can be chosen in a form."""
    return whole.cost_kinds(section(replace(form, change=None), whole.BUDGET))


_NAMES = frozenset({("organisation", "name"), ("initiative", "name"), ("initiative", "kind")})
_FOR_THE_BOARD = _NAMES | {
    ("initiative", "direction"),
    ("initiative", "starts_on"),
    ("initiative", "ends_on"),
    ("purpose", "purposes"),
    (whole.BUDGET, "applied"),
}


def always_asked(start: Start) -> frozenset[Place]:
    """Return the questions that cannot be turned off; an idea form has fewer.

    Lists, decisions and agreements need them; an idea never reaches a decision.
    """
    return _NAMES if start is Start.IDEA else _FOR_THE_BOARD


# The questions of each preset; "?" marks an optional one.
_READY: Mapping[Start, Mapping[str, str]] = {
    Start.SHORT: {
        "organisation": "name organisation_number telephone email bankgiro plusgiro",
        "contacts": "people",
        "initiative": "name kind direction municipalities starts_on ends_on summary",
        "need": "need",
        "target_group": "description",
        "purpose": "purposes",
        "activities": "methods",
        "parties": "parties",
        whole.BUDGET: "costs applied",
    },
    Start.IDEA: {
        "organisation": "name email",
        "contacts": "people?",
        "initiative": "name kind direction? municipalities? starts_on? ends_on? summary",
        "need": "need",
        "target_group": "description",
        "parties": "parties?",
        whole.BUDGET: "applied?",
    },
    Start.FILE: {
        "organisation": "name organisation_number?",
        "contacts": "people?",
        "initiative": "name kind direction municipalities? starts_on ends_on summary?",
        "purpose": "purposes",
        whole.BUDGET: "applied",
    },
}


_THE_FILE = OwnQuestion("Ansökan", help="Er ansökan så som ni själva har skrivit den.")


def ready(start: Start, version: int = whole.LATEST_FORM) -> TailoredForm:
    if start is Start.WHOLE:
        return TailoredForm(version)
    asked, asks = _READY[start], {}
    for page in whole.FORMS[version]:
        names = asked.get(page.key, "").split()
        for one in page.fields if names else ():
            if f"{one.name}?" in names:
                asks[page.key, one.name] = Ask.OPTIONAL
            elif one.name not in names:
                asks[page.key, one.name] = Ask.OFF
    left_out = frozenset(page.key for page in whole.FORMS[version] if page.key not in asked)
    own = ((FILES, _THE_FILE),) if start is Start.FILE else ()
    return TailoredForm(version, start, left_out, frozenset(asks.items()), own)


def stored(form: TailoredForm) -> dict[str, Any] | None:
    """Serialize a form's customisations for storage; None when there are none."""
    if form == TailoredForm(form.version):
        return None
    asks: dict[str, dict[str, str]] = {}
    for (page, name), ask in sorted(form.asks):
        asks.setdefault(page, {})[name] = str(ask)
    own: dict[str, list[dict[str, Any]]] = {}
    for page, one in form.own:
        kept = asdict(one) | {"sort": str(one.sort), "choices": list(one.choices)}
        own.setdefault(page, []).append(kept)
    return {
        "start": str(form.start),
        "left_out": sorted(form.left_out),
        "asks": asks,
        "own": own,
        "categories": list(form.categories),
        "terms": form.terms,
        "reports": str(form.reports),
        **({"change": changes.stored(form.change)} if form.change else {}),
    }


def read(version: int, kept: Mapping[str, Any] | None) -> TailoredForm:
    """Rebuild a form from its version and stored customisations.

    Raises:
        ValueError: when it is no such thing, which only a file from elsewhere can hold.
    """
    if not kept:
        return TailoredForm(version)
    try:
        return TailoredForm(
            version,
            Start(kept["start"]),
            frozenset(kept["left_out"]),
            frozenset(
                ((page, name), Ask(ask))
                for page, asks in kept["asks"].items()
                for name, ask in asks.items()
            ),
            tuple((page, _question(one)) for page, own in kept["own"].items() for one in own),
            tuple(kept["categories"]),
            kept["terms"],
            Rhythm(kept["reports"]),
            change=changes.read(kept["change"]) if "change" in kept else None,
        )
    except (KeyError, TypeError, AttributeError) as error:
        raise ValueError(kept) from error


def _question(kept: Mapping[str, Any]) -> OwnQuestion:
    return OwnQuestion(
        kept["label"], Sort(kept["sort"]), kept["required"], kept["help"], tuple(kept["choices"])
    )


START_WORDS = {
    Start.WHOLE: "Hela formuläret",
    Start.SHORT: "Kort formulär",
    Start.IDEA: "Idé",
    Start.FILE: "Ansökan som bilaga",
}
