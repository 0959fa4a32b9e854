"""The quick widgets give the same elements as WTForms, whatever the texts hold."""

import pytest
from lxml import html
from wtforms import Form, SelectField

from app.kernel.http.fields import MultiCheckboxField, coerce_id
from app.kernel.http.widgets import LongSelect, render_choice_rows

CHOICES = {"0": "Inget", "1": '<option value="12">', "12": "Lag & <b>rätt</b>"}


class Choosing(Form):
    case = SelectField(choices=CHOICES, coerce=coerce_id, widget=LongSelect())
    cases = MultiCheckboxField(choices=CHOICES, coerce=coerce_id)


@pytest.mark.parametrize("chosen", [None, 0, 1, 12])
def test_a_long_select_is_what_wtforms_renders(chosen):
    field = Choosing(case=chosen).case

    assert field(class_="input") == SelectField.widget(field, class_="input")


def test_choice_rows_keep_labels_and_notes_as_text():
    rows = render_choice_rows(Choosing(cases=[12]).cases, "checkbox", {"12": " <i>ny</i>"})
    page = html.fromstring(f"<div>{rows}</div>")

    assert [(box.get("id"), box.get("value"), box.checked) for box in page.iter("input")] == [
        ("cases-0", "0", False),
        ("cases-1", "1", False),
        ("cases-2", "12", True),
    ]
    assert {label.get("for"): label.text_content() for label in page.iter("label")} == {
        "cases-0": "Inget",
        "cases-1": '<option value="12">',
        "cases-2": "Lag & <b>rätt</b> <i>ny</i>",
    }
