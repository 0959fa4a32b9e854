"""The permission matrix: every route against every role, from the running application."""

import csv
import io
from collections.abc import Iterator

from flask import Flask
from werkzeug.routing import Rule

from app.kernel.core.actor import Actor, Permission, Role, permission

ANONYMOUS = "anonymous"
NOBODY = permission("nobody")
_IMPLICIT_METHODS = {"HEAD", "OPTIONS"}
_DEVELOPER = "style_guide."


def build_actors_by_role() -> dict[str, Actor | None]:
    """Build an actor for every role, plus None for an anonymous visitor."""
    actors_by_role: dict[str, Actor | None] = {ANONYMOUS: None}
    actors_by_role |= {role.value: Actor(1, 1, role.value, frozenset({(role, 1)})) for role in Role}
    return actors_by_role


def list_routes(app: Flask) -> Iterator[tuple[Rule, str, Permission]]:
    """Yield each route, except static and developer ones, with its methods and permission."""
    for rule in sorted(app.url_map.iter_rules(), key=lambda r: (r.rule, r.endpoint)):
        if rule.endpoint == "static" or rule.endpoint.startswith(_DEVELOPER):
            continue
        methods = " ".join(sorted((rule.methods or set()) - _IMPLICIT_METHODS))
        yield rule, methods, getattr(app.view_functions[rule.endpoint], "permission", NOBODY)


def render_permission_matrix(app: Flask) -> str:
    """Render as CSV which roles pass each route's permission, before object checks."""
    text = io.StringIO()
    writer = csv.writer(text, lineterminator="\n")
    actors_by_role = build_actors_by_role()
    writer.writerow(["route", "methods", "endpoint", "permission", *actors_by_role])
    for rule, methods, required in list_routes(app):
        allowed = ["yes" if required.allows(actor) else "no" for actor in actors_by_role.values()]
        writer.writerow([rule.rule, methods, rule.endpoint, required.name, *allowed])
    return text.getvalue()
