"""The style sheets hold nothing that no page uses."""

import re

from app.config import ROOT


def read(*patterns: str) -> str:
    return "\n".join(file.read_text() for pattern in patterns for file in ROOT.glob(pattern))


SHEETS = re.sub(r"/\*.*?\*/", "", read("static/css/*.css"), flags=re.DOTALL)


def test_every_class_is_named_by_a_page_or_a_script():
    source = read("templates/**/*.html", "templates/**/*.svg", "static/js/**/*.js", "app/**/*.py")
    words = set(re.findall(r"[\w-]+", source))

    def put_together(name: str) -> bool:  # as in class="tag-{{ kind }}"
        return any({name[: cut.end()], name[cut.end() :]} <= words for cut in re.finditer("-", name))

    unnamed = set(re.findall(r"\.([a-z][\w-]+)", SHEETS)) - words
    unused = [name for name in unnamed if not put_together(name)]
    assert not unused, f"no page or script uses {unused}: delete them from static/css"


def test_every_token_is_both_set_and_used():
    assert set(re.findall(r"(--[\w-]+):", SHEETS)) == set(re.findall(r"var\((--[\w-]+)", SHEETS)), (
        "in static/css, set each token that is used, and delete each that is not"
    )


def test_text_has_two_weights():
    assert set(re.findall(r"font-weight: (\d+|bold)", SHEETS)) == {"400", "600"}, (
        "use only the weights 400 and 600 in static/css"
    )
