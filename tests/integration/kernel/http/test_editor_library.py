"""The editor's library is served only as it was locked, with its licences."""

import tomllib

from app.config import ROOT
from app.kernel.http import editor_library


def test_the_library_is_served_for_good_with_its_licences(app):
    with app.test_request_context():
        address = app.jinja_env.globals["asset"]("js/prosemirror.js")
    response = app.test_client().get(address)
    notices, _, script = response.data.partition(b"*/\n")
    assert (ROOT / "static/editor-licences.txt").read_bytes() in notices
    assert len(script) > 500_000
    assert response.mimetype == "text/javascript"
    assert response.cache_control.immutable


def test_an_altered_library_is_not_used(tmp_path):
    path = tmp_path / editor_library.PACKED_PATH
    path.parent.mkdir()
    path.write_bytes(editor_library.find_library(ROOT).read_bytes())
    assert editor_library.find_library(tmp_path) == path
    path.write_bytes(path.read_bytes() + b";")
    assert editor_library.find_library(tmp_path) is None


def test_the_wheel_is_built_with_the_locked_version():
    locked = (ROOT / "requirements/editor.txt").read_text().split()[0]
    build = tomllib.loads((ROOT / "pyproject.toml").read_text())["build-system"]
    assert locked in build["requires"]
