"""Finds the free-text fields of the form classes, and names them: ``meetings.agenda.ItemForm.clauses-N``."""

import re
import sys
from collections.abc import Iterator
from functools import cache

from wtforms import FieldList, FormField, HiddenField, PasswordField, StringField
from wtforms.fields.core import UnboundField
from wtforms.widgets import HiddenInput

from app.funding.applications.forms import NumbersForm
from app.kernel.http.autosave import walk_fields
from app.kernel.http.fields import EmailField
from app.kernel.http.forms import Form
from tests.support.writing import list_form_classes

_CREDENTIALS = {"code"}  # from an authenticator app; compared and never stored


def _is_free_text(field_class: type, widget: object, name: str) -> bool:
    is_text = issubclass(field_class, StringField) and not issubclass(
        field_class, HiddenField | PasswordField | EmailField
    )
    return is_text and not isinstance(widget, HiddenInput) and name not in _CREDENTIALS


def find_defined_class(form_class: type) -> type:
    """Return the nearest class that a module defines; a page may build a subclass with more fields."""
    return next(c for c in form_class.__mro__ if getattr(sys.modules[c.__module__], c.__name__, None) is c)


def name_field(form_class: type, path: str) -> str:
    """Name a field by its package and class. Numbers in its path stand for any row."""
    form_class = find_defined_class(form_class)
    if path == "what_number" and issubclass(form_class, NumbersForm):  # one field, which the base class stores
        form_class = NumbersForm
    package = ".".join(form_class.__module__.split(".")[1:3])
    return f"{package}.{form_class.__name__}.{re.sub(r'[0-9]+', 'N', path)}"


def _list_unbound(form_class: type) -> Iterator[tuple[str, UnboundField]]:
    fields = ((name, getattr(form_class, name)) for name in dir(form_class) if not name.startswith("_"))
    return ((name, field) for name, field in fields if isinstance(field, UnboundField))


def _list_paths(path: str, field: UnboundField, rows: set[type]) -> Iterator[str]:
    if issubclass(field.field_class, FieldList) and field.args:
        yield from _list_paths(f"{path}-N", field.args[0], rows)
    elif issubclass(field.field_class, FormField) and field.args:
        rows.add(field.args[0])
        for name, cell in _list_unbound(field.args[0]):
            yield from _list_paths(f"{path}-{name}", cell, rows)
    elif _is_free_text(field.field_class, field.kwargs.get("widget"), path):
        yield path


def list_declared_fields() -> set[str]:
    """Name the fields that classes declare. A base's or a row's are those of the forms that use it."""
    classes, rows = list_form_classes(), set()
    paths = {
        form_class: [path for name, field in _list_unbound(form_class) for path in _list_paths(name, field, rows)]
        for form_class in classes
    }
    bases = {base for form_class in classes for base in form_class.__mro__[1:]}
    return {name_field(form, path) for form in set(classes) - bases - rows for path in paths[form]}


@cache
def list_fields_of(form_class: type) -> set[str]:
    """Name the declared fields of a class that a page has built, be it a base of others or not."""
    paths = (path for name, field in _list_unbound(form_class) for path in _list_paths(name, field, set()))
    return {name_field(form_class, path) for path in paths}


def list_text_fields(form: Form) -> Iterator[tuple[str, StringField]]:
    """Yield the name and the field of each free text in a form that a page has built."""
    for _, field in walk_fields(form):
        path = field.name.removeprefix(form._prefix)
        if _is_free_text(type(field), field.widget, path):
            yield name_field(type(form), path), field
