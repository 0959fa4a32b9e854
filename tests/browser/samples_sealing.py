"""Sample URLs for archival PDFs."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.documents.sealing.models import PdfExport

Values = dict[str, Any]


def _sample_exports(session: Session) -> Iterator[Values]:
    """Yield one PDF export per state in the demo, and one id that does not exist."""
    export_id_by_state: dict[object, int] = {}
    for export in session.scalars(select(PdfExport).order_by(PdfExport.id)):
        export_id_by_state.setdefault(export.state, export.id)
    yield from ({"export_id": export_id} for export_id in export_id_by_state.values())
    yield {"export_id": 999999}


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[Values]]] = {
    "sealing.pdf": _sample_exports,
    "sealing.pdf_file": _sample_exports,
}
