"""Sample URLs for public record requests, the public register and retention."""

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.records.record_requests.models import RecordRequest
from app.records.web_register.queries import list_years


def _sample_record_requests(session: Session) -> Iterable[dict[str, Any]]:
    return [{"record_request_id": request_id} for request_id in session.scalars(select(RecordRequest.id))]


def _sample_years(session: Session) -> Iterable[dict[str, Any]]:
    return [{"year": list_years(session)[-1]}]


def _sample_record_kinds(_session: Session) -> Iterable[dict[str, Any]]:
    return [{"record_kind": "kallelser"}]


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[dict[str, Any]]]] = {
    **{f"record_requests.{view}": _sample_record_requests for view in ("show", "answer", "decide", "appeal")},
    **{f"web_register.{view}": _sample_years for view in ("show", "review", "export")},
    **{f"retention.{view}": _sample_record_kinds for view in ("edit_term", "dispose")},
    # The demonstration has no saved e-mail; association/test_saved_mail.py looks at these pages.
    **{f"saved_mail.{view}": lambda _session: [] for view in ("propose", "show")},
    "retention.document": lambda _session: [{"retention_document": "dokumenthanteringsplan"}],
}
