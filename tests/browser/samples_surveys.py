"""Sample URLs for the survey pages."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy.orm import Session

from app.reporting.surveys import queries

Maker = Callable[[Session], Iterable[dict[str, Any]]]


def _surveys(*, link: bool = False, **more: object) -> Maker:
    """One survey in each state, or the first link of each."""

    def make(session: Session) -> Iterable[dict[str, Any]]:
        return {
            one.state: {"year": one.year, "survey_id": one.id, **more}
            | ({"link_id": one.invitations[0].id} if link else {})
            for one in queries.list_surveys(session)
        }.values()

    return make


def _codes(session: Session) -> Iterable[dict[str, Any]]:
    return [{"code": one.invitations[0].code} for one in queries.list_surveys(session)]


BY_ENDPOINT: dict[str, Maker] = {
    **{
        f"surveys.{page}": _surveys()
        for page in ("survey", "details", "remove", "language", "new_link")
    },
    **{f"surveys.{page}": _surveys(key="ongoing") for page in ("group", "preview", "edit_group")},
    **{f"surveys.{page}": _surveys(link=True) for page in ("link", "paper", "tally_sheet")},
    "surveys.step": _surveys(name="stang"),
    "surveys.question": _surveys(key="ongoing", name="1.ongoing"),
    "surveys.bundle": _surveys(link=True, number=1),
    "answering.form": _codes,
    "answering.thanks": _codes,
}
