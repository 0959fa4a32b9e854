"""A version of the application form never changes: stored applications and exported files are read by it."""

import hashlib
import json
from dataclasses import fields, is_dataclass, replace

import pytest

from app.funding.applications.domain.form import FORMS, Field, FieldType, Section
from app.funding.casework.exchange import _FILE_VERSION_BY_FORM

CHECKSUMS = {
    1: "19db7d8f47f5aa1f3e1d0a00c1a1fc2bf4a2905664b6209270ab5252f132ee0e",
    2: "3b5727c237093fbbe8dfafd22afaf936e0511bd85bd8ac353d906b12a4f4d903",
    3: "f3379c6900b32ac2fec26b916fc28e6078026a55e556dbea716a80a5133d5b6b",
}
RECIPE = "See 'A question on the application form' in docs/development/how-to.md."


def describe(value):
    """Return a form as JSON values, in its own order.

    Empty attributes are left out, so that ``Field`` can gain one without changing every checksum.
    """
    if is_dataclass(value):
        attributes = {field.name: getattr(value, field.name) for field in fields(value)}
        return {name: describe(inner) for name, inner in sorted(attributes.items()) if inner}
    if isinstance(value, tuple):
        return [describe(inner) for inner in value]
    return value


def compute_checksum(form):
    return hashlib.sha256(json.dumps(describe(form)).encode()).hexdigest()


def test_no_version_has_changed_or_gone():
    changed = [
        version for version, checksum in CHECKSUMS.items() if compute_checksum(FORMS.get(version, ())) != checksum
    ]

    assert not changed, f"the forms {changed} have changed: undo that, and add a new version to FORMS. {RECIPE}"


def test_every_version_has_a_checksum():
    lines = [f'    {version}: "{compute_checksum(FORMS[version])}",' for version in FORMS if version not in CHECKSUMS]

    assert not lines, "\n".join([f"add to CHECKSUMS in {__file__}:", *lines])


def test_every_version_has_a_version_of_the_export_file():
    assert _FILE_VERSION_BY_FORM.keys() == FORMS.keys(), (
        f"list each version of FORMS in _FILE_VERSION_BY_FORM in app/funding/casework/exchange.py. {RECIPE}"
    )


COLUMN = Field("role", "Uppgift", FieldType.CHOICE, choices={"a": "A", "b": "B"})


def build_form(*columns):
    return (Section("contacts", "Kontakter", "", (Field("people", "Personer", FieldType.ROWS, fields=columns),)),)


@pytest.mark.parametrize(
    "columns",
    [
        [COLUMN, Field("name", "Namn")],
        [replace(COLUMN, label="Roll")],
        [replace(COLUMN, required=False)],
        [replace(COLUMN, sort=FieldType.CHOICES)],
        [replace(COLUMN, choices={"b": "B", "a": "A"})],
    ],
    ids=["question", "wording", "requirement", "type", "order"],
)
def test_a_change_at_any_depth_gives_another_checksum(columns):
    assert compute_checksum(build_form(*columns)) != compute_checksum(build_form(COLUMN))
