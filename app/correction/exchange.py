"""Rättelser in the file of a meeting."""

from app.correction.models import Correction
from app.kernel.exchange import Left, Part
from app.minutes.exchange import MEETING
from app.registry.exchange import FILES


def join() -> None:
    """Let the file of a meeting hold its rättelser."""
    MEETING.join(
        "corrections",
        Part(
            model=Correction,
            parent="meeting_id",
            order=("number",),
            whole=True,  # after the versions, which have to be attested by all
            left={"sha256": Left("the file's own", FILES.sha256)},
        ),
        since=2,
    )
