"""What the pages of the year have in common."""

from __future__ import annotations

from typing import TYPE_CHECKING

from flask import current_app, url_for
from werkzeug.exceptions import HTTPException

from app.annual_report.domain import life
from app.kernel import db
from app.kernel.authz import way
from app.kernel.hooks import PanelLink
from app.year import queries

if TYPE_CHECKING:
    from app.annual_report.models import YearDocument


def opens(path: str, obj: object = None) -> str:
    """Return a path of another capability's, or nothing for one who may not open it."""
    try:
        endpoint, values = current_app.url_map.bind("").match(path)
    except HTTPException:
        return ""
    return path if way(endpoint, obj, **values) else ""


def document_link(document: YearDocument) -> PanelLink:
    """Return a document of the year with its state, and where it was adopted."""
    adopted_on = document.adopted_on
    return PanelLink(
        life.KIND_WORDS[document.kind],
        opens(document.path, document),
        life.decided_in(document.paragraph_label, adopted_on) if adopted_on else "",
        life.STATE_WORDS[document.state],
        life.STATE_MARKS[document.state],
    )


def other_years(endpoint: str, year: int) -> list[dict[str, object]]:
    """Return the same page of every year, as ``section_nav`` wants them."""
    return [
        {"label": one, "href": url_for(endpoint, year=one), "current": one == year}
        for one in queries.years(db.session(), year)
    ]
