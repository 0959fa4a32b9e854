"""Sample URLs for the survey pages."""

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy.orm import Session

from app.reporting.surveys import queries

Maker = Callable[[Session], Iterable[dict[str, Any]]]


def _sample_surveys(*, link: bool = False, **extra_values: object) -> Maker:
    """One survey in each state, or the first link of each."""

    def make(session: Session) -> Iterable[dict[str, Any]]:
        return {
            survey.state: {"year": survey.year, "survey_id": survey.id, **extra_values}
            | ({"link_id": survey.invitations[0].id} if link else {})
            for survey in queries.list_surveys(session)
        }.values()

    return make


def _sample_answer_codes(session: Session) -> Iterable[dict[str, Any]]:
    return [{"code": survey.invitations[0].code} for survey in queries.list_surveys(session)]


BY_ENDPOINT: dict[str, Maker] = {
    **{f"surveys.{page}": _sample_surveys() for page in ("survey", "details", "remove", "language", "new_link")},
    **{f"surveys.{page}": _sample_surveys(key="ongoing") for page in ("group", "preview", "edit_group")},
    **{f"surveys.{page}": _sample_surveys(link=True) for page in ("link", "paper", "tally_sheet")},
    "surveys.step": _sample_surveys(name="stang"),
    "surveys.question": _sample_surveys(key="ongoing", name="1.ongoing"),
    "surveys.bundle": _sample_surveys(link=True, number=1),
    "answering.form": _sample_answer_codes,
    "answering.thanks": _sample_answer_codes,
}
