"""Addresses of static files that change with the files, so that browsers may keep them for ever.

Scripts import each other by relative addresses, which lose a query. Their fingerprint is one for
them all, and stands in the name of their folder.
"""

from __future__ import annotations

import hashlib
import re
from functools import cache
from pathlib import Path

from flask import Flask, Response, request, url_for

_FOR_EVER = f"public, max-age={365 * 24 * 60 * 60}, immutable"
_SCRIPTS = re.compile(r"^js(-\w+)?/")


def init_app(app: Flask) -> None:
    """Give templates ``asset(name)``, and serve the addresses that it returns."""
    folder = Path(app.static_folder or "")
    scripts = f"js-{_fingerprint(*sorted(folder.glob('js/*.js')))}/"

    # An installation lies at one address, so these never change while it runs.
    @cache
    def asset(name: str) -> str:
        if _SCRIPTS.match(name):
            return url_for("static", filename=_SCRIPTS.sub(scripts, name))
        return url_for("static", filename=name, v=_fingerprint(folder / name))

    def static(filename: str) -> Response:
        # A page that was opened before an upgrade asks in the old folder, and is answered too.
        response = app.send_static_file(_SCRIPTS.sub("js/", filename))
        if "v" in request.args or filename.startswith(scripts):
            response.headers["Cache-Control"] = _FOR_EVER
        return response

    app.view_functions["static"] = static
    app.jinja_env.globals.update(asset=asset)


def _fingerprint(*files: Path) -> str:
    return hashlib.sha256(b"".join(file.read_bytes() for file in files)).hexdigest()[:10]
