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

from app.funding.applications.domain import form as whole
from app.funding.applications.domain import grant_changes
from app.funding.applications.domain.form import Content, Field, FieldType, Section
from app.funding.applications.domain.states import InitiativeDirection
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText
from app.kernel.text.rich.stored_text import pack_texts, read_value

FILES = "files"
"""The page of the attachments, which is no page of the form but can be asked about too."""

MORE = "more"
"""The page of the questions that belong to no other page."""

_MORE = Section(MORE, "Fler frågor", "Frågor som gäller just den här utlysningen.")
OWN_NAME = "own_[0-9a-f]{8}"


class FormPreset(StrEnum):
    """The preset form that a call began from."""

    WHOLE = "whole"
    SHORT = "short"
    IDEA = "idea"
    FILE = "file"


class Requirement(StrEnum):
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
class CustomQuestion:
    """A question added by the association; one about an attachment has the sort ``LINE``."""

    label: str
    sort: FieldType = FieldType.LINE
    required: bool = True
    help: str = ""
    choices: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        """The answer's field name, a hash that is the same for this question in every form."""
        identity = "\n".join((self.sort, self.label, *self.choices))
        return f"own_{hashlib.sha256(identity.encode()).hexdigest()[:8]}"

    @property
    def field(self) -> Field:
        """The question as a form Field."""
        choices = {choice: choice for choice in self.choices} or None
        limit = 10_000 if self.sort is FieldType.TEXT else 300
        return Field(self.name, self.label, self.sort, self.help, self.required, limit, choices=choices)


Place = tuple[str, str]
"""Where a question stands: the key of its page and its name."""


@dataclass(frozen=True, slots=True)
class TailoredForm:
    """A version of the full form with its customisations and default agreement terms."""

    version: int = whole.LATEST_FORM
    start: FormPreset = FormPreset.WHOLE
    # Keys of the pages that the form omits.
    left_out: frozenset[str] = frozenset()
    asks: frozenset[tuple[Place, Requirement]] = frozenset()
    custom_questions: tuple[tuple[str, CustomQuestion], ...] = ()
    # Custom cost categories; empty means the standard ones.
    categories: tuple[str, ...] = ()
    terms: str = ""
    reports: Rhythm = Rhythm.HALF_YEAR
    has_participants: bool = True  # follows from the answers (``narrow_form_to_answers``), and is never kept
    change: grant_changes.Change | None = None  # then only what changes is asked

    def get_requirement(self, page: str, name: str) -> Requirement | None:
        """Return the association's setting for a question; None when it is unchanged."""
        return dict(self.asks).get((page, name))

    def list_custom_questions(self, page: str) -> tuple[CustomQuestion, ...]:
        return tuple(question for key, question in self.custom_questions if key == page)


def find_section(form: TailoredForm, key: str) -> Section | None:
    return next((page for page in list_sections(form) if page.key == key), None)


def narrow_form_to_answers(form: TailoredForm, content: Content) -> TailoredForm:
    """Return the form without participant questions if the initiative is structural."""
    if (content.get("initiative") or {}).get("direction") != InitiativeDirection.STRUCTURAL:
        return form
    return replace(form, has_participants=False)


def list_selectable_sections(version: int) -> tuple[Section, ...]:
    """List the pages that an association can choose among."""
    pages = list(whole.FORMS[version])
    budget_index = next(index for index, page in enumerate(pages) if page.key == whole.BUDGET)
    return (*pages[:budget_index], _MORE, *pages[budget_index:])


@lru_cache(maxsize=128)
def list_sections(form: TailoredForm) -> tuple[Section, ...]:
    """Return the pages of a form, in order."""
    if form.change:
        return grant_changes.build_change_pages(form.change, whole.FORMS[form.version])
    pages = (_tailor_page(form, page) for page in list_selectable_sections(form.version))
    included_pages = (page for page in pages if page.fields and page.key not in form.left_out)
    return tuple(included_pages if form.has_participants else map(_without_participants, included_pages))


def _without_participants(page: Section) -> Section:
    return replace(page, fields=tuple(field for field in page.fields if not field.of_participants))


def _tailor_page(form: TailoredForm, page: Section) -> Section:
    custom_fields = (question.field for question in form.list_custom_questions(page.key) if page.key != whole.BUDGET)
    return replace(page, fields=(*_iter_tailored_fields(form, page), *custom_fields))


def _iter_tailored_fields(form: TailoredForm, page: Section) -> Iterator[Field]:
    for original in page.fields:
        field = original
        if (page.key, original.name) == (whole.BUDGET, "costs") and form.categories:
            field = replace(original, choices={category: category for category in form.categories})
        requirement = form.get_requirement(page.key, original.name)
        if requirement is Requirement.REQUIRED:
            yield replace(field, required=True, at_least=max(1, field.at_least))
        elif requirement is Requirement.OPTIONAL:
            yield replace(field, required=False, at_least=0, help=field.help_when_optional or field.help)
        elif requirement is None:
            yield field


def list_requested_attachments(form: TailoredForm) -> tuple[CustomQuestion, ...]:
    """List the attachments that the form asks for; a change form asks for none."""
    return () if form.change else form.list_custom_questions(FILES)


def list_missing_attachments(form: TailoredForm, attached_titles: Collection[str]) -> list[CustomQuestion]:
    """List the required attachments whose titles are not among those attached."""
    return [
        attachment
        for attachment in list_requested_attachments(form)
        if attachment.required and attachment.label not in attached_titles
    ]


def get_form_cost_categories(form: TailoredForm) -> Mapping[str, str]:
    """Return the cost categories that can be chosen in a form."""
    return whole.get_cost_categories(find_section(replace(form, change=None), whole.BUDGET))


_NAMES = frozenset({("organisation", "name"), ("initiative", "name"), ("initiative", "kind")})
_FOR_THE_BOARD = _NAMES | {
    ("initiative", "direction"),
    ("initiative", "starts_on"),
    ("initiative", "ends_on"),
    ("purpose", "purposes"),
    (whole.BUDGET, "applied"),
}


def get_mandatory_questions(start: FormPreset) -> frozenset[Place]:
    """Return the questions that cannot be turned off; an idea form has fewer.

    Lists, decisions and agreements need them; an idea never reaches a decision.
    """
    return _NAMES if start is FormPreset.IDEA else _FOR_THE_BOARD


# The questions of each preset; "?" marks an optional one.
_PRESET_QUESTIONS: Mapping[FormPreset, Mapping[str, str]] = {
    FormPreset.SHORT: {
        "organisation": "name organisation_number telephone email bankgiro plusgiro",
        "contacts": "people",
        "initiative": "name in_short kind direction municipalities starts_on ends_on summary",
        "need": "need",
        "target_group": "description",
        "purpose": "purposes",
        "activities": "methods",
        "parties": "parties",
        whole.BUDGET: "costs applied",
    },
    FormPreset.IDEA: {
        "organisation": "name email",
        "contacts": "people?",
        "initiative": "name in_short kind direction? municipalities? starts_on? ends_on? summary",
        "need": "need",
        "target_group": "description",
        "parties": "parties?",
        whole.BUDGET: "applied?",
    },
    FormPreset.FILE: {
        "organisation": "name organisation_number?",
        "contacts": "people?",
        "initiative": "name in_short? kind direction municipalities? starts_on ends_on summary?",
        "purpose": "purposes",
        whole.BUDGET: "applied",
    },
}


_THE_FILE = CustomQuestion("Ansökan", help="Er ansökan så som ni själva har skrivit den.")


def build_preset_form(start: FormPreset, version: int = whole.LATEST_FORM) -> TailoredForm:
    if start is FormPreset.WHOLE:
        return TailoredForm(version)
    names_by_page, asks = _PRESET_QUESTIONS[start], {}
    for page in whole.FORMS[version]:
        names = names_by_page.get(page.key, "").split()
        for field in page.fields if names else ():
            if f"{field.name}?" in names:
                asks[page.key, field.name] = Requirement.OPTIONAL
            elif field.name not in names:
                asks[page.key, field.name] = Requirement.OFF
    left_out = frozenset(page.key for page in whole.FORMS[version] if page.key not in names_by_page)
    custom_questions = ((FILES, _THE_FILE),) if start is FormPreset.FILE else ()
    return TailoredForm(version, start, left_out, frozenset(asks.items()), custom_questions)


def serialize_form(form: TailoredForm) -> dict[str, Any] | None:
    """Serialize a form's customisations for storage; None when there are none."""
    if form == TailoredForm(form.version):
        return None
    asks: dict[str, dict[str, str]] = {}
    for (page, name), ask in sorted(form.asks):
        asks.setdefault(page, {})[name] = str(ask)
    custom_by_page: dict[str, list[dict[str, Any]]] = {}
    for page, question in form.custom_questions:
        stored_question = asdict(question) | {"sort": str(question.sort), "choices": list(question.choices)}
        custom_by_page.setdefault(page, []).append(stored_question)
    return {
        "start": str(form.start),
        "left_out": sorted(form.left_out),
        "asks": asks,
        "own": custom_by_page,
        "categories": list(form.categories),
        **pack_texts({"terms": form.terms}),
        "reports": str(form.reports),
        **({"change": grant_changes.serialize_change(form.change)} if form.change else {}),
    }


def deserialize_form(version: int, stored: Mapping[str, Any] | None) -> TailoredForm:
    """Rebuild a form from its version and stored customisations.

    Raises:
        ValueError: when it is no such thing, which only a file from elsewhere can hold.
    """
    if not stored:
        return TailoredForm(version)
    try:
        return TailoredForm(
            version,
            FormPreset(stored["start"]),
            frozenset(stored["left_out"]),
            frozenset(
                ((page, name), Requirement(ask)) for page, asks in stored["asks"].items() for name, ask in asks.items()
            ),
            tuple(
                (page, _deserialize_question(question))
                for page, questions in stored["own"].items()
                for question in questions
            ),
            tuple(stored["categories"]),
            RichText.from_text(read_value(stored, "terms") if stored["terms"] else "", Notation.PASTED),
            Rhythm(stored["reports"]),
            change=grant_changes.deserialize_change(stored["change"]) if "change" in stored else None,
        )
    except (KeyError, TypeError, AttributeError) as error:
        raise ValueError(stored) from error


def _deserialize_question(stored: Mapping[str, Any]) -> CustomQuestion:
    return CustomQuestion(
        stored["label"], FieldType(stored["sort"]), stored["required"], stored["help"], tuple(stored["choices"])
    )


START_WORDS = {
    FormPreset.WHOLE: "Hela formuläret",
    FormPreset.SHORT: "Kort formulär",
    FormPreset.IDEA: "Idé",
    FormPreset.FILE: "Ansökan som bilaga",
}
