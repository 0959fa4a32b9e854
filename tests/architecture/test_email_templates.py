"""An undefined name in an e-mail fails the action that sends it, so all branches are checked."""

import ast

from jinja2 import meta, nodes

from app.config import ROOT
from app.kernel.mail.templates import _environment
from tests.architecture import syntax

TEMPLATES = ROOT / "templates"


def parse(name):
    return _environment().parse((TEMPLATES / name).read_text("utf-8"))


def list_with_includes(name):
    yield name
    for included in meta.find_referenced_templates(parse(name)):
        yield from list_with_includes(included)


def list_calls():
    """Yield the function, the template and the keywords of each call that renders one."""
    for path in (ROOT / "app").rglob("*.py"):
        source = path.read_text("utf-8")
        for node in syntax.walk(syntax.parse(source)) if "mail.templates" in source else ():
            function = isinstance(node, ast.Call) and getattr(node.func, "id", "")
            if function in {"render_email", "render_text"}:
                yield function, ast.literal_eval(node.args[0]), {word.arg for word in node.keywords}


def test_each_call_gives_exactly_the_names_that_its_template_uses():
    for _, template, given in list_calls():
        parts = list_with_includes(template)
        used = set().union(*(meta.find_undeclared_variables(parse(name)) for name in parts))
        assert given == used - {"login_link"}, f"pass exactly the names that {template} and its includes use"


def test_each_email_has_a_subject_and_a_footer():
    for template in {name for function, name, _ in list_calls() if function == "render_email"}:
        blocks = {node.target.name for node in parse(template).find_all(nodes.AssignBlock)}
        assert blocks >= {"subject", "reason"}, f"set both subject and reason in {template}"


def test_every_template_is_used():
    used = {name for _, template, _ in list_calls() for name in list_with_includes(template)}

    assert used == {str(path.relative_to(TEMPLATES)) for path in TEMPLATES.rglob("email/*")}, (
        "name each template in a literal call of render_email or render_text, or in an include; delete an unused one"
    )
