"""The WTForms form of one page, built from the table of questions.

A choice may also be posted as its label, because the conflict page sends labels back. The domain
validates the choices, so that there is a single error message.
"""

import json
from collections.abc import Callable, Mapping, Sequence
from datetime import date
from functools import lru_cache
from typing import Any

from wtforms import FieldList, FormField, RadioField, SelectField, StringField, TextAreaField
from wtforms import Form as PlainForm
from wtforms.widgets import HiddenInput

from app.funding.applications.domain import merging, refusals, tailoring
from app.funding.applications.domain.answers import YES_NO_WORDS, numbers_in, read_answers
from app.funding.applications.domain.form import Answers, Field, Section, Sort
from app.funding.applications.domain.refusals import KIND_CODE
from app.kernel.database import db
from app.kernel.http import autosave
from app.kernel.http.forms import (
    MAX_TEXT_LENGTH,
    DateField,
    Form,
    MoneyField,
    MultiCheckboxField,
    PrintedTextField,
    TextField,
    VersionField,
    WholeNumberField,
)
from app.kernel.text import parsing


def _by_words(field: Any, text: str) -> str:
    """Return the value of a choice that was posted as either its value or its label."""
    values = {label: value for value, label, *_ in field.iter_choices()}
    return str(values.get(text, text))


class Euro(WholeNumberField):
    """An amount in whole euro."""

    def parse(self, text: str) -> int:
        return parsing.parse_euro(text)


class WholeAmount(MoneyField):
    """An amount that replaces another; "+200 000" is refused, since it would be misread."""

    def parse(self, text: str) -> int:
        """Parse the amount, refusing a leading plus sign."""
        if text.lstrip().startswith("+"):
            sentence = "Skriv hela det nya beloppet, inte ökningen."
            raise parsing.ParseError(sentence)
        return super().parse(text)


class ListChoice(SelectField):
    """One choice from a list; empty until something is chosen."""

    def __init__(self, label: str, choices: Mapping[str, str], **kwargs: Any) -> None:
        shown = {"": "Välj", **choices}
        super().__init__(label, choices=shown, validate_choice=False, **kwargs)

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read the choice."""
        self.data = (_by_words(self, str(valuelist[0]).strip()) if valuelist else "") or None


class Radios(RadioField):
    """One choice, as radio buttons."""

    def __init__(self, label: str, choices: Mapping[str, str], **kwargs: Any) -> None:
        super().__init__(label, choices=dict(choices), validate_choice=False, **kwargs)

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read the choice."""
        self.data = (_by_words(self, str(valuelist[0]).strip()) if valuelist else "") or None


class SomeOf(MultiCheckboxField):
    """Several choices, as checkboxes."""

    def __init__(self, label: str, choices: Mapping[str, str], **kwargs: Any) -> None:
        super().__init__(label, choices=dict(choices), validate_choice=False, **kwargs)

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read choices, as values or one label per line; earlier ones keep their order."""
        lines = [line.strip() for value in valuelist for line in str(value).splitlines()]
        chosen = dict.fromkeys(_by_words(self, line) for line in lines if line)
        earlier = [value for value in self.object_data or () if value in chosen]
        self.data = list(dict.fromkeys([*earlier, *chosen]))


class Lines(TextAreaField):
    """A list of short texts, one per line."""

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read the non-empty lines."""
        lines = [line.strip() for value in valuelist for line in str(value).splitlines()]
        self.data: Any = [line for line in lines if line]

    def _value(self) -> str:
        """Render one entry per line."""
        return "\n".join(self.data or ())


_PLACES = "municipalities"
_MANY = 6  # More choices than this are shown as a dropdown.


def pack_fingerprints(fingerprints: Mapping[str, str]) -> str:
    """Serialize fingerprints for the hidden field ``seen``."""
    return json.dumps(fingerprints, sort_keys=True)


class RowForm(PlainForm):
    """The columns of one row."""

    class Meta(Form.Meta):
        """The page's form carries the token; a row needs none."""

        csrf = False


class SectionForm(Form):
    """The answers of one page; ``seen`` holds the fingerprints of what the writer began from."""

    autosaved = service_lists_conflicts = True
    page: Section
    version = VersionField()
    seen = StringField(widget=HiddenInput())
    no_personal_numbers = SomeOf("Det här är inget personnummer", {})
    what_number = TextField("Typ av nummer", limit=200, description="Står i loggen.")
    # Numbers in the stored answers, which have already been approved.
    vouched: tuple[str, ...] = ()

    def content(self) -> dict[str, Any]:
        """Return the entered answers in the service's format; rows keep their indices."""
        return {field.name: _value_of(field, self[field.name]) for field in self.page.fields}

    def tables(self) -> list[str]:
        """Return the names of the lists of rows."""
        return [field.name for field in self.page.fields if field.sort is Sort.ROWS]

    def began_from(self, answers: Answers, version: int) -> None:
        """Record the version and answers being edited, to merge a concurrent save later."""
        self.version.data = version
        self.seen.data = pack_fingerprints(merging.fingerprints(answers))

    @property
    def seen_answers(self) -> dict[str, str] | None:
        """Return the fingerprints that the page carried, or None when they are missing."""
        try:
            found = json.loads(self.seen.data or "")
        except ValueError:
            return None
        return found if isinstance(found, dict) else None

    def seen_after_saving(self) -> dict[str, str]:
        """Return the fingerprints of what the page holds; a skipped answer keeps its old one."""
        skipped = self.reset_names
        saved = merging.fingerprints(read_answers(self.page, self.content())[0])
        before = self.seen_answers or saved
        return {name: digest for name, digest in saved.items() if name not in skipped} | {
            name: digest for name, digest in before.items() if name in skipped
        }

    def validate(self, extra_validators: Mapping[str, Any] | None = None) -> bool:
        """Validate the input, and show the domain's error messages beside the fields."""
        readable = bool(super().validate(extra_validators))
        fine = {*self.vouched, *(self.no_personal_numbers.data or ())}
        _, faults = read_answers(self.page, self.content(), fine)
        self.show(faults)
        asked = [one for one in numbers_in(self.content()) if one not in self.vouched]
        self.no_personal_numbers.choices = dict(zip(asked, asked, strict=True))
        self.what_number.flags.optional = True
        return readable and not faults

    def skip_invalid_fields(self) -> bool:
        """Also leave as stored what the domain refuses once the other fields are reset."""
        if not super().skip_invalid_fields():
            return False
        self.show(read_answers(self.page, self.content())[1])
        known = {one["name"] for one in self.skipped_fields}
        self.skipped_fields += [
            field for field in autosave.list_invalid_fields(self) if field["name"] not in known
        ]
        self._reset_invalid_fields()
        return not read_answers(self.page, self.content())[1]

    def point_out(self, lacks: Sequence[refusals.Lack]) -> None:
        """Show problems with the chosen application kind beside that field."""
        for lack in lacks:
            if lack.code == KIND_CODE:
                self[lack.field].errors = [lack.text]

    def show(self, faults: Sequence[refusals.Fault]) -> None:
        """Attach each error to its field, or to the summary when it has none."""
        for fault in faults:
            field = self.field_at(fault.path)
            if field is None:
                self.general_errors.append(fault.text)
            # An unparsable field already has its own error.
            elif not autosave.own_errors(field):
                field.errors = [*field.errors, fault.text]

    def field_at(self, path: refusals.Path) -> Any:
        """Return the form field at an answer's path, or None."""
        found: Any = self
        for step in path:
            found = _inner(found, step)
        return found

    @property
    def summary_errors(self) -> list[tuple[str | None, str]]:
        """Errors as (field anchor or None, message); those in rows name their position."""
        rows: list[tuple[str | None, str]] = [(None, text) for text in self.general_errors]
        for place, field in autosave.walk_fields(self):
            rows += [(f"#{field.id}", f"{place}{text}") for text in autosave.own_errors(field)]
        return rows


def _inner(found: Any, step: str | int) -> Any:
    if isinstance(found, FormField):
        found = found.form
    if isinstance(step, int):
        entries = getattr(found, "entries", ())
        return entries[step] if step < len(entries) else None
    return found[step] if found is not None and step in found else None


def _value_of(field: Field, bound: Any) -> Any:
    if field.sort is Sort.ROWS:
        return [
            {column.name: _value_of(column, entry.form[column.name]) for column in field.fields}
            for entry in bound.entries
        ]
    value = bound.data
    return value.isoformat() if isinstance(value, date) else value


@lru_cache(maxsize=256)
def _class_of(
    asked: tailoring.TailoredForm, key: str, places: tuple[str, ...]
) -> type[SectionForm]:
    """Build the form class once per page and set of kommuner; the questions never change."""
    return form_class(db.or_404(tailoring.section(asked, key)), places)


def form_of(
    asked: tailoring.TailoredForm,
    key: str,
    *,
    places: Sequence[str],
    answers: Answers,
    version: int,
) -> SectionForm:
    """Return the form of a page filled from stored answers, or from what was posted."""
    chosen = dict.fromkeys([*places, *(answers.get(_PLACES) or ())]) if places else ()
    return filled(_class_of(asked, key, tuple(chosen)), answers, version)


def form_class(page: Section, places: tuple[str, ...] = ()) -> type[SectionForm]:
    """Build a page's form class; ``places`` are the kommuner that can be chosen."""
    fields = {field.name: _field(field, places) for field in page.fields}
    return type("PageForm", (SectionForm,), {"page": page, **fields})


def _field(field: Field, places: tuple[str, ...]) -> Any:
    if field.sort is Sort.ROWS:
        columns = {column.name: _field(column, places) for column in field.fields}
        row = type("PageRow", (RowForm,), columns)
        return FieldList(FormField(row), field.label, description=field.help)
    if field.sort is Sort.MUNICIPALITIES:
        return _places(field, places)
    return _MAKERS.get(field.sort, _line)(field)


def _line(field: Field) -> Any:
    return TextField(field.label, limit=MAX_TEXT_LENGTH, description=field.help)


def _choice(field: Field) -> Any:
    choices = field.choices or {}
    kind = ListChoice if len(choices) > _MANY else Radios
    return kind(field.label, choices, description=field.help)


def _places(field: Field, places: tuple[str, ...]) -> Any:
    if not places:
        return Lines(field.label, description="En kommun på varje rad.")
    return SomeOf(field.label, {name: name for name in places}, description=field.help)


_MAKERS: Mapping[Sort, Callable[[Field], Any]] = {
    Sort.TEXT: lambda f: PrintedTextField(f.label, limit=MAX_TEXT_LENGTH, description=f.help),
    Sort.DAY: lambda f: DateField(f.label, description=f.help),
    Sort.WHOLE: lambda f: WholeNumberField(f.label, description=f.help),
    Sort.EURO: lambda f: Euro(f.label, description=f.help),
    Sort.YES_NO: lambda f: Radios(f.label, YES_NO_WORDS, description=f.help),
    Sort.MONEY: lambda f: WholeAmount(f.label, description=f.help),
    Sort.CHOICE: _choice,
    Sort.CHOICES: lambda f: SomeOf(f.label, f.choices or {}, description=f.help),
}


def filled(kind: type[SectionForm], answers: Answers, version: int) -> SectionForm:
    """Instantiate a page's form from stored answers, or from the posted data."""
    form = kind(data=_typed(kind.page.fields, answers))
    form.vouched = tuple(numbers_in(answers))
    if not form.is_submitted():
        form.began_from(answers, version)
        _add_blank_rows(form)
    mark_optional(form)
    return form


def _typed(fields: Sequence[Field], answers: Answers) -> dict[str, Any]:
    """Convert stored answers to form data, with ISO strings as dates."""
    return {field.name: _typed_value(field, answers.get(field.name)) for field in fields}


def _typed_value(field: Field, value: Any) -> Any:
    if field.sort is Sort.ROWS:
        return [_typed(field.fields, row) for row in value or ()]
    if field.sort is Sort.DAY and value:
        return date.fromisoformat(value)
    return value


def _add_blank_rows(form: SectionForm) -> None:
    for field in form.page.fields:
        if field.sort is Sort.ROWS:
            rows = form[field.name]
            while len(rows.entries) < max(1, field.at_least):
                rows.append_entry()


def mark_optional(form: SectionForm) -> None:
    """Mark a field "(valfritt)" only when the check page does not require an answer."""
    for field in form.page.fields:
        form[field.name].flags.optional = not field.required
        if field.sort is Sort.ROWS:
            for entry in form[field.name].entries:
                for column in field.fields:
                    entry.form[column.name].flags.optional = not column.required
