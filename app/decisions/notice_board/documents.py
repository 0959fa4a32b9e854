"""The template context of the proof of posting, also shown on its page."""

from collections.abc import Sequence
from datetime import date
from typing import Any

from app.association.organisation.domain.charter import Charter
from app.decisions.notice_board.models import Posting
from app.kernel.core import clock
from app.kernel.text.swedish import format_day, join_words
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes

_UNREACHABLE = "Ingen publik adress, så anslaget räknas inte"


def build_proof_context(
    postings: Sequence[Posting],
    minutes: AttestedMinutes,
    *,
    charter: Charter,
    address: str,
    signed_by: tuple[str, str],
    replaces_broken: bool,
    mistyped_day: date | None,
    appeal_until: date,
) -> dict[str, Any]:
    """Return the data of the proof that the notice was put up, with a line for each board.

    ``address`` is where a digital board is read, ``signed_by`` a name and what the person is.
    """
    remarks = ["Ett tidigare anslag visades inte hela tiden och har ersatts."] if replaces_broken else []
    if mistyped_day:
        remarks.append(f"Beviset ersätter ett tidigare, där dagen var felskriven som den {format_day(mistyped_day)}.")
    boards = [_build_board_line(posting, address) for posting in postings]
    counted = [posting for posting in postings if posting.reachable]
    counted_from = max(posting.posted_on for posting in counted if posting.last_day == appeal_until)
    return {
        "forbund": dict(minutes.letterhead),
        "dokumenttyp": "Bevis om anslag",
        "organ": f"{minutes.body_name} för {minutes.letterhead['namn']}",
        "datum": clock.today().isoformat(),
        "dnr": minutes.case_number,
        "rubrik": "Bevis om anslag",
        "inledning": _describe_attestation(minutes),
        "avbrott": " ".join(remarks),
        "sammantradesdatum": minutes.dates,
        "paragrafspann": minutes.paragraphs,
        "justerat": minutes.attested_on.isoformat(),
        "justerare": "; ".join(minutes.signers),
        "tavlor": boards,
        # An office's own template may have room for one board only, and then names them all there.
        "tavla": {
            "namn": join_words(f"{board['namn']} (uppsatt {board['uppsatt']})" for board in boards),
            "plats": "; ".join(board["plats"] for board in boards if board["plats"]),
        },
        "anslaget_satts_upp": counted_from.isoformat(),
        "overklagande_sista_dag": appeal_until.isoformat(),
        "anslaget_tas_ned": max(posting.take_down_on for posting in counted).isoformat(),
        "forvaras": minutes.kept_at,
        "overklagande": charter.how_to_appeal,
        "fingeravtryck": minutes.sha256,
        "underskrift": {"namn": signed_by[0], "roll": signed_by[1]},
    }


def _build_board_line(posting: Posting, address: str) -> dict[str, str]:
    board = posting.notice_board
    place = board.place
    if board.digital:
        place = address if posting.reachable else _UNREACHABLE
    return {"namn": board.name, "plats": place, "uppsatt": posting.posted_on.isoformat()}


def _describe_attestation(minutes: AttestedMinutes) -> str:
    announcement = "Justeringen har tillkännagetts enligt nedan."
    if minutes.paragraph_id is None:
        return f"Protokollet är justerat. {announcement}"
    return f"{minutes.paragraphs} i protokollet är omedelbart justerad, före resten av protokollet. {announcement}"
