"""``make advisories`` checks every locked package and treats no answer as a failure."""

import io
import json
import re
import runpy
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from app.config import ROOT
from app.kernel.http import editor_library

BUNDLE = (ROOT / "requirements/editor-bundle.txt").read_text()
BUNDLED = dict(re.findall(r"^(\S+)==(\S+)$", BUNDLE, re.MULTILINE))


@pytest.mark.parametrize(
    ("answer", "status"),
    [
        (lambda count: [{}] * count, 0),
        (lambda count: [{"vulns": [{"id": "GHSA-1"}]}, *[{}] * (count - 1)], 1),
        (lambda count: [], 2),
    ],
)
def test_exit_status_distinguishes_clean_vulnerable_and_unchecked(answer, status, capsys):
    main, names = runpy.run_path(str(ROOT / "scripts" / "advisories.py"))["main"], []

    def respond(request, timeout):
        names.extend(query["package"]["name"] for query in json.loads(request.data)["queries"])
        return io.StringIO(json.dumps({"results": answer(len(names))}))

    main.__globals__["urlopen"] = respond

    assert main("http://osv.invalid/") == status
    assert {"flask", "psycopg-binary", "django-prose-editor", "hatchling", "pytest"} <= set(names)
    printed = capsys.readouterr()
    assert ("GHSA-1" in printed.out) == (status == 1)
    assert ("make update" in printed.err) == (status == 2)


def test_an_advisory_on_a_package_inside_the_editor_is_reported(capsys):
    vulnerable = {"package": {"name": "@tiptap/core", "ecosystem": "npm"}, "version": BUNDLED["@tiptap/core"]}

    class Osv(BaseHTTPRequestHandler):
        def do_POST(self):
            queries = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["queries"]
            results = [{"vulns": [{"id": "GHSA-2"}]} if query == vulnerable else {} for query in queries]
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps({"results": results}).encode())

    main = runpy.run_path(str(ROOT / "scripts" / "advisories.py"))["main"]
    with HTTPServer(("127.0.0.1", 0), Osv) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        assert main(f"http://127.0.0.1:{server.server_port}/") == 1
    assert f"@tiptap/core {vulnerable['version']} (editor-bundle.txt)" in capsys.readouterr().out


def test_the_recorded_packages_are_those_inside_the_editors_file():
    source_map = json.loads(editor_library.find_library(ROOT).with_suffix(".js.map").read_text())
    packages = re.findall(r"^node_modules/((?:@[^/]+/)?[^/]+)", "\n".join(source_map["sources"]), re.MULTILINE)
    assert set(packages) == BUNDLED.keys()
    assert editor_library.SHA256 in BUNDLE, "the editor has changed: record its versions again"


def test_the_editor_is_type_checked_against_the_versions_inside_it():
    tools = json.loads((ROOT / "scripts/js_tools/package.json").read_text())["devDependencies"]
    types = {name: version for name, version in tools.items() if name.startswith("prosemirror-")}
    assert types
    assert types.items() <= BUNDLED.items()
