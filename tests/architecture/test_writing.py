"""Every form with a version keeps what a save removes, and the kept texts go with their owners."""

import re

import pytest
from wtforms import FieldList, FormField, TextAreaField
from wtforms.fields.core import UnboundField

from app.config import ROOT
from app.kernel.database import wordings
from app.kernel.database.db import Base
from app.kernel.http import forms
from app.records.retention.domain.kinds import KINDS
from tests.support.page_lint import list_problems
from tests.support.writing import list_form_classes


def map_fields(form_class):
    attributes = {name: getattr(form_class, name, None) for name in dir(form_class)}
    return {name: field for name, field in attributes.items() if isinstance(field, UnboundField)}


def holds_long_text(field):
    if issubclass(field.field_class, FieldList):
        return holds_long_text(field.args[0])
    if issubclass(field.field_class, FormField):
        return any(map(holds_long_text, map_fields(field.args[0]).values()))
    return issubclass(field.field_class, TextAreaField)


def forgets_wordings(form_class):
    fields = map_fields(form_class)
    has_version = form_class.autosaved or any(name.endswith("version") for name in fields)
    is_declared = form_class.text_owner or form_class.keeps_no_wordings
    return has_version and any(map(holds_long_text, fields.values())) and not is_declared


def test_every_form_with_a_version_and_a_text_has_an_owner_or_a_reason():
    class Planted(forms.EditForm):
        clauses = forms.clauses_field()

    assert list(filter(forgets_wordings, [*list_form_classes(), Planted])) == [Planted], (
        "set text_owner on the form, or say why not in keeps_no_wordings (docs/development/autosave.md)"
    )


def test_a_form_that_is_filled_with_texts_must_be_told_their_owner(app):
    class Planted(forms.EditForm):
        text_owner = "meeting"
        text = forms.LongTextField("Text")

    with app.test_request_context(), pytest.raises(TypeError, match="needs their owner_id"):
        Planted(text="Lagrad text")


def test_the_owners_are_the_tables_that_forms_name():
    assert {form_class.text_owner for form_class in list_form_classes()} - {""} == wordings.OWNER_TABLES, (
        "list exactly the tables that forms name as text_owner in OWNER_TABLES in app/kernel/database/wordings.py"
    )
    assert Base.metadata.tables.keys() >= wordings.OWNER_TABLES, (
        "name only existing tables in text_owner and OWNER_TABLES"
    )


def test_no_owner_is_deleted_past_the_session():
    owners = [m.class_.__name__ for m in Base.registry.mappers if m.local_table.name in wordings.OWNER_TABLES]
    bulk_delete = re.compile(rf"(?<!session\.)\bdelete\((?:\w+\.)?(?:{'|'.join(owners)})\)")
    assert bulk_delete.search("session.execute(delete(models.Paragraph))")

    assert [path for path in (ROOT / "app").rglob("*.py") if bulk_delete.search(path.read_text())] == [], (
        "delete the rows with session.delete, so that their earlier wordings go too"
    )
    keys = [key for table in wordings.OWNER_TABLES for key in Base.metadata.tables[table].foreign_keys]
    assert [key for key in keys if key.ondelete == "CASCADE"] == [], (
        "remove ondelete, and delete the rows with session.delete, so that their earlier wordings go too"
    )


def test_the_retention_table_states_the_term():
    [kind] = [kind for kind in KINDS if "earlier_wording" in kind.tables]
    assert f" {wordings.KEPT_DAYS} dagar" in kind.fixed_term, (
        "state KEPT_DAYS in the kind's fixed_term in app/records/retention/domain/kinds.py"
    )


@pytest.mark.parametrize(
    ("form", "field", "is_refused"),
    [("", "", True), ('autocomplete="off"', 'autocomplete="email"', True), ('autocomplete="off"', "", False)],
)
def test_the_page_lint_refuses_values_that_can_part_from_their_version(form, field, is_refused):
    page = f'<form {form}><input type="hidden" name="version"><input name="text" {field}></form>'
    problems = list_problems(page, resolves=lambda *_: True)
    assert any("without the version" in problem for problem in problems) is is_refused
