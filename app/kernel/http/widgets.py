"""Fields with many choices, which WTForms and template loops are slow to render."""

from collections.abc import Mapping
from typing import Any

from markupsafe import Markup, escape
from wtforms.widgets import html_params


def render_option(value: str, label: str) -> str:
    return f'<option value="{escape(value)}">{escape(label)}</option>'


def mark_selected(options: str, value: object) -> str:
    """Select the option with this value among those that :func:`render_option` gave."""
    rest = f' value="{escape(value)}">'
    return options.replace(f"<option{rest}", f"<option selected{rest}")


def _render_options(choices: Mapping[str, Any]) -> str:
    return "".join(
        f'<optgroup label="{escape(key)}">{_render_options(choice)}</optgroup>'
        if isinstance(choice, dict)
        else render_option(key, choice)
        for key, choice in choices.items()
    )


class LongSelect:
    """The widget of a ``SelectField`` whose choices are a dict of labels by value, or of such dicts by group."""

    input_type = "select"

    def __call__(self, field: Any, **attributes: Any) -> Markup:
        options = _render_options(field.choices)
        params = html_params(name=field.name, **{"id": field.id, **attributes})
        return Markup(f"<select {params}>{mark_selected(options, field.data)}</select>")  # noqa: S704 -- every part is escaped


def render_choice_rows(field: Any, input_type: str, notes: Mapping[Any, str]) -> Markup:
    """Render a field's radio buttons or checkboxes, each with its label and any note on it."""
    field_id, name, rows = escape(field.id), escape(field.name), []
    start = f'<div class="choice"><input type="{escape(input_type)}" id="{field_id}'
    for number, (value, label, selected, _) in enumerate(field.iter_choices()):
        note = f'<span class="choice-help">{escape(notes[value])}</span>' if value in notes else ""
        checked = " checked" if selected else ""
        rows.append(
            f'{start}-{number}" name="{name}" value="{escape(value)}"{checked}>'
            f' <label for="{field_id}-{number}">{escape(label)}{note}</label></div>'
        )
    return Markup("\n".join(rows))  # noqa: S704 -- every part is escaped
