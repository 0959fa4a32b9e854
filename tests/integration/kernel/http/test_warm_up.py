"""Compiled templates are reused between starts, and never in place of a changed template."""

import pytest
from flask import Flask

from app.kernel.http import warm_up
from app.kernel.http.components import ComponentsExtension
from app.kernel.text import search_keys


@pytest.fixture
def folder(tmp_path):
    folder = tmp_path / "templates"
    (folder / "components").mkdir(parents=True)
    (folder / "components" / "a.html").write_text("{% macro sign() %}A{% endmacro %}")
    (folder / "page.html").write_text("1{{ sign() }}")
    return folder


def start_and_render(folder, cache):
    """Return what the page says after a start, and which templates were compiled."""
    app, compiled = start(folder, cache)
    return app.jinja_env.get_template("page.html").render(), sorted(compiled)


def start(folder, cache):
    """Return a started application, and a list that gets the name of each template that it compiles."""
    app = Flask("start", template_folder=folder)
    app.jinja_env.add_extension(ComponentsExtension)
    compiled, compile_template = [], app.jinja_env.compile

    def record(source, name, filename):
        compiled.append(name)
        return compile_template(source, name, filename)

    app.jinja_env.compile = record
    warm_up.load_templates(app, cache)
    return app, compiled


def test_a_start_compiles_nothing_and_loads_what_has_been_used(folder, tmp_path):
    (folder / "unused.html").write_text("3")
    cache = tmp_path / "cache"

    first, compiled = start(folder, cache)
    assert (compiled, len(first.jinja_env.cache)) == ([], 0)
    first.jinja_env.get_template("page.html").render()

    second, compiled = start(folder, cache)
    assert compiled == []
    assert sorted(template.name for template in second.jinja_env.cache.values()) == ["components/a.html", "page.html"]


def test_only_what_has_changed_is_compiled_again(folder, tmp_path):
    cache = tmp_path / "cache"
    assert start_and_render(folder, cache) == ("1A", ["components/a.html", "page.html"])
    assert start_and_render(folder, cache) == ("1A", [])

    (folder / "page.html").write_text("2{{ sign() }}")
    assert start_and_render(folder, cache) == ("2A", ["page.html"])

    (folder / "components" / "a.html").rename(folder / "components" / "b.html")
    assert start_and_render(folder, cache) == ("2A", ["components/b.html", "page.html"])


def test_a_cache_that_is_damaged_or_cannot_be_written_stops_nothing(folder, tmp_path):
    cache = tmp_path / "cache"
    start_and_render(folder, cache)
    for file in cache.iterdir():
        file.write_bytes(file.read_bytes()[:20])

    assert start_and_render(folder, cache) == ("1A", ["components/a.html", "page.html"])
    assert start_and_render(folder, folder / "page.html" / "cache")[0] == "1A"


def test_the_saved_dictionary_is_used_unless_it_is_damaged(tmp_path):
    built = search_keys.load_dictionary()
    warm_up.load_dictionary(tmp_path / "missing")
    warm_up.load_dictionary(tmp_path)
    [file] = tmp_path.iterdir()
    content = file.read_bytes()

    for damaged in (b"", content[:1000], content[:5000] + b"damage" + content[5006:]):
        file.write_bytes(damaged)
        warm_up.load_dictionary(tmp_path)
        assert search_keys.load_dictionary() is built

    warm_up.load_dictionary(tmp_path)
    saved = search_keys.load_dictionary()
    search_keys.load_dictionary(built)
    assert saved is not built
    assert (len(saved), saved["insatserna"]) == (len(built), "insats")
