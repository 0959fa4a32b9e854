"""What the pages share: their addresses, and the document that an address means."""

from typing import Any

from flask import Blueprint, abort, url_for

from app.annual_report import queries
from app.annual_report.domain import DocumentState, Kind, life
from app.annual_report.models import YearDocument
from app.kernel import db
from app.kernel.actor import Permission
from app.kernel.authz import authorize
from app.kernel.web import Answer, see_done, see_other

pages = Blueprint("annual_report", __name__)

BOTH = ["GET", "POST"]
YEAR = "<int(min=2000, max=2100):year>"
NAME = f"<any({', '.join(life.KIND_PATHS.values())}):name>"
ONE = f"/aret/{YEAR}/{NAME}"
_KINDS = {name: kind for kind, name in life.KIND_PATHS.items()}


def kind_of(name: str) -> Kind:
    """Return the kind of document that an address names."""
    return _KINDS[name]


def load(year: int, name: str, needed: Permission) -> YearDocument:
    """Return the document of an address, for somebody who may do this with it."""
    found = db.required(queries.find(db.session(), kind_of(name), year))
    authorize(needed, found)
    return found


def only_in(found: YearDocument, *states: DocumentState) -> YearDocument:
    """Return a document that is in one of the states; the page of any other tells where it is."""
    if found.state not in states:
        abort(see_other("annual_report.document", **_at(found)))
    return found


def _at(found: YearDocument) -> dict[str, Any]:
    return {"year": found.year, "name": life.KIND_PATHS[found.kind]}


@pages.app_template_global("year_document_url")
def address(found: YearDocument, page: str = "document", **more: Any) -> str:
    """Return the address of one of a document's pages."""
    return url_for(f"annual_report.{page}", **_at(found), **more)


def done(sentence: str, found: YearDocument, page: str = "document", **more: Any) -> Answer:
    """Go on to one of a document's pages, where the sentence stands above it."""
    return see_done(sentence, f"annual_report.{page}", **_at(found), **more)
