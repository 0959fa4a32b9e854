"""Components are called by their names, and never stand in for a view's values."""

import pytest
from jinja2 import DictLoader, Environment, TemplateSyntaxError

from app.kernel.http.components import ComponentsExtension

LIBRARY = {
    "components/basics.html": "{% macro notice(text) %}[{{ text }}]{% endmacro %}",
    "own/_parts.html": "{% macro notice(text) %}({{ text }}){% endmacro %}",
}


def render_page(source: str, **values: object) -> str:
    loader = DictLoader({**LIBRARY, "own/page.html": source})
    environment = Environment(loader=loader, autoescape=True, extensions=[ComponentsExtension])
    return environment.get_template("own/page.html").render(values)


@pytest.mark.parametrize(
    ("source", "values", "expected_html"),
    [
        ("{{ notice(1) }}", {}, "[1]"),
        ("{{ notice(1) }}", {"notice": "a value"}, "[1]"),
        ("{{ notice }}{# notice(1) #}", {"notice": "a value"}, "a value"),
        ("{{ notice is defined }}", {}, "False"),
        ('{% from "own/_parts.html" import notice %}{{ notice(1) }}', {}, "(1)"),
        ("{% macro notice(text) %}own{% endmacro %}{{ notice(1) }}", {}, "own"),
    ],
)
def test_only_what_is_called_and_not_the_templates_own_is_a_component(source, values, expected_html):
    assert render_page(source, **values) == expected_html


def test_syntax_error_has_the_original_line_number():
    with pytest.raises(TemplateSyntaxError) as raised:
        render_page("{{ notice(1) }}\n{% endif %}")
    assert raised.value.lineno == 2
