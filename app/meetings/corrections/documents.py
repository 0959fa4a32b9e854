"""A rättelse as a document: its template context, properties and filename."""

from collections.abc import Mapping, Sequence
from datetime import date, datetime, time
from typing import TYPE_CHECKING, Any

from app.documents.word import Properties
from app.kernel.core import clock
from app.kernel.text.swedish import join_words
from app.meetings.corrections.domain.correction import (
    APPROVED,
    FIRST_PAGE_UNCHANGED,
    LAW,
    UNCHANGED,
    CorrectionRequest,
    describe_correction,
    format_correction_title,
)

if TYPE_CHECKING:
    from app.meetings.minutes.models import MinutesVersion


def build_correction_context(
    version: MinutesVersion,
    row: Mapping[str, Any],
    correction: CorrectionRequest,
    *,
    number: int,
    made_on: date,
    signers: Sequence[tuple[str, str]],
    how: str = APPROVED,
) -> dict[str, Any]:
    """Build the context for the correction's template (RATTELSE).

    ``row`` is the § in the frozen data of the attested version. ``signers`` are names and roles.
    """
    minutes_context, held_on, label = version.data, version.meeting.held_on, row["nummer"]
    name, role = join_words(name for name, _ in signers), join_words(role for _, role in signers)
    made_by = format_signers(signers)
    return {
        "forbund": minutes_context["forbund"],
        "dokumenttyp": "Rättelse",
        "organ": minutes_context["organ"],
        "datum": made_on.isoformat(),
        "dnr": minutes_context["dnr"],
        "rubrik": f"Rättelse av {label} den {held_on.isoformat()}",
        "nummer": format_correction_title(number),
        "paragraf": label,
        "paragraf_rubrik": row["rubrik"],
        "arende": row["dnr"] or minutes_context["dnr"],
        "sammantradesdatum": minutes_context["sammantradesdatum"],
        "mening": describe_correction(label, held_on, correction, made_by=made_by, made_on=made_on),
        "star": correction.was,
        "ska_vara": correction.should_be,
        "skal": correction.reason,
        "lagrum": LAW,
        "oforandrat": FIRST_PAGE_UNCHANGED if correction.first_page else UNCHANGED,
        "fingeravtryck": version.sha256,
        "underskrift": {"namn": name, "roll": role, "dag": made_on.isoformat(), "hur": how},
    }


def format_signers(signers: Sequence[tuple[str, str]]) -> str:
    """Return "Bo Almqvist, ordförande, och Maj Ek, justerare"."""
    return ", och ".join(f"{name}, {role}" for name, role in signers)


def build_correction_properties(context: Mapping[str, Any], made_on: date) -> Properties:
    """Build the Word document properties (title, author, ...) of a correction.

    They have the date but not the time, so the bytes are the same when shown and when signed.
    """
    return Properties(
        title=f"{context['rubrik']}, {context['nummer'].lower()}",
        subject=context["mening"],
        keywords="rättelse",
        author=context["forbund"]["namn"],
        created=datetime.combine(made_on, time(12), clock.STOCKHOLM),
        identifier=context["arende"],
    )


def correction_filename(context: Mapping[str, Any], number: int) -> str:
    """Return "rattelse-2016-11-18-1.docx"."""
    return f"rattelse-{context['sammantradesdatum'][:10]}-{number}.docx"
