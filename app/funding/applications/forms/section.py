"""The WTForms form of one page, built from the table of questions.

A choice may also be posted as its label, because the conflict page sends labels back. The domain
validates the choices, so that there is a single error message.
"""

import json
from collections.abc import Callable, Mapping, Sequence
from datetime import date
from functools import lru_cache
from typing import Any

from wtforms import FieldList, FormField, RadioField, SelectField, StringField
from wtforms import Form as PlainForm
from wtforms.widgets import HiddenInput

from app.funding.applications.domain import call_form, concurrent_edits, error_messages
from app.funding.applications.domain.answers import YES_NO_WORDS, list_personal_numbers, parse_answers
from app.funding.applications.domain.error_messages import KIND_CODE
from app.funding.applications.domain.form import Answers, Field, FieldType, Section
from app.kernel.database import db
from app.kernel.database.wordings import Owner
from app.kernel.http import autosave
from app.kernel.http.forms import (
    MAX_TEXT_LENGTH,
    DateField,
    Form,
    LongTextField,
    MoneyField,
    MultiCheckboxField,
    PlainTextArea,
    ProseField,
    TextField,
    VersionField,
    WholeNumberField,
)
from app.kernel.text import parsing
from app.kernel.text.rich.stored_text import read_value


def _resolve_choice(field: Any, text: str) -> str:
    """Return the value of a choice that was posted as either its value or its label."""
    value_by_label = {label: value for value, label, *_ in field.iter_choices()}
    return str(value_by_label.get(text, text))


class EuroField(WholeNumberField):
    """An amount in whole euro."""

    def parse(self, text: str) -> int:
        return parsing.parse_euro(text)


class ReplacementAmountField(MoneyField):
    """An amount that replaces another; "+200 000" is refused, since it would be misread."""

    def parse(self, text: str) -> int:
        """Parse the amount, refusing a leading plus sign."""
        if text.lstrip().startswith("+"):
            message = "Skriv hela det nya beloppet, inte ökningen."
            raise parsing.ParseError(message)
        return super().parse(text)


class DropdownField(SelectField):
    """One choice from a list; empty until something is chosen."""

    def __init__(self, label: str, choices: Mapping[str, str], **kwargs: Any) -> None:
        options = {"": "Välj", **choices}
        super().__init__(label, choices=options, validate_choice=False, **kwargs)

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read the choice."""
        self.data = (_resolve_choice(self, str(valuelist[0]).strip()) if valuelist else "") or None


class RadioChoiceField(RadioField):
    """One choice, as radio buttons."""

    def __init__(self, label: str, choices: Mapping[str, str], **kwargs: Any) -> None:
        super().__init__(label, choices=dict(choices), validate_choice=False, **kwargs)

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read the choice."""
        self.data = (_resolve_choice(self, str(valuelist[0]).strip()) if valuelist else "") or None


class CheckboxChoicesField(MultiCheckboxField):
    """Several choices, as checkboxes."""

    def __init__(self, label: str, choices: Mapping[str, str], **kwargs: Any) -> None:
        super().__init__(label, choices=dict(choices), validate_choice=False, **kwargs)

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read choices, as values or one label per line; earlier ones keep their order."""
        lines = [line.strip() for value in valuelist for line in str(value).splitlines()]
        chosen = dict.fromkeys(_resolve_choice(self, line) for line in lines if line)
        earlier = [value for value in self.object_data or () if value in chosen]
        self.data = list(dict.fromkeys([*earlier, *chosen]))


class LinesField(PlainTextArea):
    """A list of short texts, one per line."""

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read the non-empty lines."""
        lines = [line.strip() for value in valuelist for line in str(value).splitlines()]
        self.data: Any = [line for line in lines if line]

    def _value(self) -> str:
        """Render one entry per line."""
        return "\n".join(self.data or ())


_PLACES = "municipalities"
_MAX_RADIO_CHOICES = 6  # More choices than this are shown as a dropdown.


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

    text_owner = "application"  # or the call whose questions it edits
    autosaved = service_lists_conflicts = True
    page: Section
    version = VersionField()
    seen = StringField(widget=HiddenInput())
    no_personal_numbers = CheckboxChoicesField("Det här är inget personnummer", {})
    what_number = TextField("Typ av nummer", limit=200, description="Står i loggen.")
    # Numbers in the stored answers, which have already been approved.
    vouched: tuple[str, ...] = ()

    def content(self) -> dict[str, Any]:
        """Return the entered answers in the service's format; rows keep their indices."""
        return {field.name: _get_field_value(field, self[field.name]) for field in self.page.fields}

    def tables(self) -> list[str]:
        """Return the names of the page's fields that are tables of rows."""
        return [field.name for field in self.page.fields if field.sort is FieldType.ROWS]

    def set_baseline(self, answers: Answers, version: int) -> None:
        """Record the version and answers being edited, to merge a concurrent save later."""
        self.version.data = version
        self.seen.data = pack_fingerprints(concurrent_edits.compute_fingerprints(answers))

    @property
    def seen_answers(self) -> dict[str, str] | None:
        """The fingerprints of the answers that the writer began from, or None if missing."""
        try:
            fingerprints = json.loads(self.seen.data or "")
        except ValueError:
            return None
        return fingerprints if isinstance(fingerprints, dict) else None

    def compute_saved_fingerprints(self) -> dict[str, str]:
        """Return the fingerprints of what the page holds; a skipped answer keeps its old one."""
        skipped = self.reset_names
        saved = concurrent_edits.compute_fingerprints(parse_answers(self.page, self.content())[0])
        before = self.seen_answers or saved
        return {name: digest for name, digest in saved.items() if name not in skipped} | {
            name: digest for name, digest in before.items() if name in skipped
        }

    def validate(self, extra_validators: Mapping[str, Any] | None = None) -> bool:
        """Validate the input, and show the domain's error messages beside the fields."""
        is_parsed = bool(super().validate(extra_validators))
        approved_numbers = {*self.vouched, *(self.no_personal_numbers.data or ())}
        _, errors = parse_answers(self.page, self.content(), approved_numbers)
        self.show_errors(errors)
        unapproved_numbers = [number for number in list_personal_numbers(self.content()) if number not in self.vouched]
        self.no_personal_numbers.choices = dict(zip(unapproved_numbers, unapproved_numbers, strict=True))
        self.what_number.flags.optional = True
        return is_parsed and not errors

    def skip_invalid_fields(self) -> bool:
        """Reset invalid fields, by domain rules too; return whether the rest is valid."""
        if not super().skip_invalid_fields():
            return False
        self.show_errors(parse_answers(self.page, self.content())[1])
        skipped_names = {skipped_field["name"] for skipped_field in self.skipped_fields}
        self.skipped_fields += [
            field for field in autosave.list_invalid_fields(self) if field["name"] not in skipped_names
        ]
        self._reset_invalid_fields()
        return not parse_answers(self.page, self.content())[1]

    def show_kind_problems(self, problems: Sequence[error_messages.FormProblem]) -> None:
        """Show problems with the chosen application kind beside that field."""
        for problem in problems:
            if problem.code == KIND_CODE:
                self[problem.field].errors = [problem.text]

    def show_errors(self, errors: Sequence[error_messages.AnswerError]) -> None:
        """Attach each error to its field, or to the summary when it has none."""
        for error in errors:
            field = self.find_field(error.path)
            if field is None:
                self.general_errors.append(error.text)
            # An unparsable field already has its own error.
            elif not autosave.own_errors(field):
                field.errors = [*field.errors, error.text]

    def find_field(self, path: error_messages.Path) -> Any:
        """Return the form field at an answer's path, or None."""
        field: Any = self
        for step in path:
            field = _find_child_field(field, step)
        return field

    @property
    def summary_errors(self) -> list[tuple[str | None, str]]:
        """Errors as (field anchor or None, message); those in rows name their position."""
        rows: list[tuple[str | None, str]] = [(None, text) for text in self.general_errors]
        for row_prefix, field in autosave.walk_fields(self):
            rows += [(f"#{field.id}", f"{row_prefix}{text}") for text in autosave.own_errors(field)]
        return rows


def _find_child_field(parent: Any, step: str | int) -> Any:
    if isinstance(parent, FormField):
        parent = parent.form
    if isinstance(step, int):
        entries = getattr(parent, "entries", ())
        return entries[step] if step < len(entries) else None
    return parent[step] if parent is not None and step in parent else None


def _get_field_value(field: Field, bound_field: Any) -> Any:
    if field.sort is FieldType.ROWS:
        return [
            {column.name: _get_field_value(column, entry.form[column.name]) for column in field.fields}
            for entry in bound_field.entries
        ]
    value = bound_field.data
    return value.isoformat() if isinstance(value, date) else value


@lru_cache(maxsize=256)
def _get_cached_form_class(
    tailored_form: call_form.TailoredForm, key: str, municipalities: tuple[str, ...]
) -> type[SectionForm]:
    """Build the form class once per page and set of kommuner; the questions never change."""
    return build_form_class(db.or_404(call_form.find_section(tailored_form, key)), municipalities)


def build_section_form(
    tailored_form: call_form.TailoredForm,
    key: str,
    *,
    places: Sequence[str],
    answers: Answers,
    version: int,
    owner: Owner,
) -> SectionForm:
    """Return the form of a page filled from stored answers, or from what was posted."""
    chosen = dict.fromkeys([*places, *(answers.get(_PLACES) or ())]) if places else ()
    return build_filled_form(_get_cached_form_class(tailored_form, key, tuple(chosen)), answers, version, owner)


def build_form_class(page: Section, places: tuple[str, ...] = ()) -> type[SectionForm]:
    """Build a page's form class; ``places`` are the kommuner that can be chosen."""
    fields = {field.name: _build_field(field, places) for field in page.fields}
    return type("PageForm", (SectionForm,), {"page": page, **fields})


def _build_field(field: Field, places: tuple[str, ...]) -> Any:
    if field.sort is FieldType.ROWS:
        columns = {column.name: _build_column(column, places) for column in field.fields}
        row = type("PageRow", (RowForm,), columns)
        return FieldList(FormField(row), field.label, description=field.help)
    if field.sort is FieldType.MUNICIPALITIES:
        return _build_municipalities_field(field, places)
    return _FIELD_BUILDERS.get(field.sort, _build_line_field)(field)


def _build_column(column: Field, places: tuple[str, ...]) -> Any:
    if column.sort is FieldType.TEXT:
        return LongTextField(column.label, plain="cell", description=column.help)
    return _build_field(column, places)


def _build_text_field(field: Field) -> Any:
    if field.is_list:
        return LongTextField(field.label, plain="list", description=field.help)
    return ProseField(field.label, description=field.help)


def _build_line_field(field: Field) -> Any:
    return TextField(field.label, limit=MAX_TEXT_LENGTH, description=field.help)


def _build_choice_field(field: Field) -> Any:
    choices = field.choices or {}
    field_class = DropdownField if len(choices) > _MAX_RADIO_CHOICES else RadioChoiceField
    return field_class(field.label, choices, description=field.help)


def _build_municipalities_field(field: Field, places: tuple[str, ...]) -> Any:
    if not places:
        return LinesField(field.label, plain="list", description="En kommun på varje rad.")
    return CheckboxChoicesField(field.label, {name: name for name in places}, description=field.help)


_FIELD_BUILDERS: Mapping[FieldType, Callable[[Field], Any]] = {
    FieldType.TEXT: _build_text_field,
    FieldType.DAY: lambda f: DateField(f.label, description=f.help),
    FieldType.WHOLE: lambda f: WholeNumberField(f.label, description=f.help),
    FieldType.EURO: lambda f: EuroField(f.label, description=f.help),
    FieldType.YES_NO: lambda f: RadioChoiceField(f.label, YES_NO_WORDS, description=f.help),
    FieldType.MONEY: lambda f: ReplacementAmountField(f.label, description=f.help),
    FieldType.CHOICE: _build_choice_field,
    FieldType.CHOICES: lambda f: CheckboxChoicesField(f.label, f.choices or {}, description=f.help),
}


def build_filled_form(form_class: type[SectionForm], answers: Answers, version: int, owner: Owner) -> SectionForm:
    """Instantiate a page's form from stored answers, or from the posted data."""
    form = form_class(data=_to_form_data(form_class.page.fields, answers), owner_id=None)
    form.wording_owner = owner
    form.vouched = tuple(list_personal_numbers(answers))
    if not form.is_submitted():
        form.set_baseline(answers, version)
        _add_blank_rows(form)
    mark_optional(form)
    return form


def _to_form_data(fields: Sequence[Field], answers: Answers) -> dict[str, Any]:
    """Convert stored answers to form data, with ISO strings as dates."""
    return {field.name: _to_form_value(field, read_value(answers, field.name)) for field in fields}


def _to_form_value(field: Field, value: Any) -> Any:
    if field.sort is FieldType.ROWS:
        return [_to_form_data(field.fields, row) for row in value or ()]
    if field.sort is FieldType.DAY and value:
        return date.fromisoformat(value)
    return value


def _add_blank_rows(form: SectionForm) -> None:
    """Pad each table with blank rows up to its minimum number, and at least one."""
    for field in form.page.fields:
        if field.sort is FieldType.ROWS:
            rows = form[field.name]
            while len(rows.entries) < max(1, field.at_least):
                rows.append_entry()


def mark_optional(form: SectionForm) -> None:
    """Mark each field and table column "(valfritt)" unless its question is required."""
    for field in form.page.fields:
        form[field.name].flags.optional = not field.required
        if field.sort is FieldType.ROWS:
            for entry in form[field.name].entries:
                for column in field.fields:
                    entry.form[column.name].flags.optional = not column.required
