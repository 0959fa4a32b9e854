"""``make advisories`` checks every locked package and treats no answer as a failure."""

import io
import json
import runpy

import pytest

from app.config import ROOT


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
    assert {"flask", "psycopg-binary", "django-prose-editor", "pytest"} <= set(names)
    assert ("GHSA-1" in capsys.readouterr().out) == (status == 1)
