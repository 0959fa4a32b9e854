"""Template contexts for the proofs of posting, also shown on their pages."""

from collections.abc import Iterator, Sequence
from datetime import date, timedelta
from typing import Any

from app.association.organisation.domain import Charter
from app.decisions.notice_board.domain import LAST_DAY_PENDING, TAKE_DOWN_PENDING, DisplayRecord, Pause, format_duration
from app.decisions.notice_board.models import Posting
from app.kernel.database.audit_log import SYSTEM_NAME
from app.kernel.text.swedish import format_datetime, format_day
from app.meetings.minutes.domain.freezing import AttestedMinutes

Context = dict[str, Any]

_UNREACHABLE = (
    "Anslagstavlan hade ingen publik adress när anslaget sattes upp, så anslaget startar ingen överklagandetid."
)


def build_proof_context(
    posting: Posting,
    minutes: AttestedMinutes,
    *,
    charter: Charter,
    address: str,
    signed_by: tuple[str, str],
    replaces_broken: bool,
    mistyped_day: date | None,
    appeal_until: date | None,
    take_down_on: date | None,
) -> Context:
    """Return the data of the proof that a notice was put up on one board.

    ``address`` is where a digital board is read, ``signed_by`` a name and what the person is.
    """
    remarks = ["Ett tidigare anslag visades inte hela tiden och har ersatts av detta."] if replaces_broken else []
    if mistyped_day:
        remarks.append(f"Beviset ersätter ett tidigare, där dagen var felskriven som den {format_day(mistyped_day)}.")
    return {
        **_build_common_context(posting, minutes, "Bevis om anslag", address, signed_by),
        "datum": (posting.corrected_on or posting.posted_on).isoformat(),
        "overklagande_sista_dag": _format_appeal_day(appeal_until),
        "inledning": _describe_attestation(posting, minutes),
        "justerare": "; ".join(minutes.signers),
        "anslaget_tas_ned": take_down_on.isoformat() if take_down_on else TAKE_DOWN_PENDING,
        "avbrott": " ".join(remarks),
        "overklagande": charter.how_to_appeal,
    }


def _build_common_context(
    posting: Posting, minutes: AttestedMinutes, heading: str, address: str, signed: tuple[str, str]
) -> Context:
    """Build the context that both kinds of proof share."""
    board = posting.notice_board
    digital_place = address if posting.reachable else "Ingen publik adress"
    return {
        "forbund": dict(minutes.letterhead),
        "dokumenttyp": heading,
        "organ": f"{posting.body_name} för {minutes.letterhead['namn']}",
        "dnr": minutes.case_number,
        "rubrik": heading,
        "tavla": {"namn": board.name, "plats": digital_place if board.digital else board.place},
        "sammantradesdatum": minutes.dates,
        "paragrafspann": posting.paragraphs,
        "justerat": posting.attested_on.isoformat(),
        "anslaget_satts_upp": posting.posted_on.isoformat(),
        "forvaras": posting.kept_at,
        "fingeravtryck": minutes.sha256,
        "underskrift": {"namn": signed[0], "roll": signed[1]},
    }


def _format_appeal_day(day: date | None) -> str:
    return day.isoformat() if day else LAST_DAY_PENDING


def _describe_attestation(posting: Posting, minutes: AttestedMinutes) -> str:
    member = posting.notice_board.member_organisation
    where = f"anslagstavlan hos {member.name}" if member else "förbundets anslagstavla"
    announcement = f"Justeringen har tillkännagetts på {where}." if posting.reachable else _UNREACHABLE
    if minutes.paragraph_id is None:
        return f"Protokollet är justerat. {announcement}"
    return f"{minutes.paragraphs} i protokollet är omedelbart justerad, före resten av protokollet. {announcement}"


def build_closing_context(
    posting: Posting,
    minutes: AttestedMinutes,
    *,
    down_on: date,
    down_by: str,
    address: str,
    signed_by: tuple[str, str],
    appeal_until: date | None,
    display: DisplayRecord | None,
    tolerance: timedelta,
    vouched: Sequence[str] = (),
) -> Context:
    """Build the context for the proof of how long a notice was displayed (rule K20).

    ``display`` is the monitoring result for a digital board, None for any other; a pause up to
    ``tolerance`` does not break the period. ``vouched`` are sentences about longer pauses that
    somebody has vouched for.
    """
    is_unbroken = posting.broken_at is None
    return {
        **_build_common_context(posting, minutes, "Bevis om anslagstid", address, signed_by),
        "datum": down_on.isoformat(),
        "overklagande_sista_dag": _format_appeal_day(appeal_until),
        "slutsats": _describe_display_period(posting, down_on, appeal_until),
        "avbrott": "" if is_unbroken else "Överklagandetiden räknas från det nya anslaget, som har ett eget bevis.",
        "uppsatt_av": _describe_actor(posting.posted_by),
        "anslaget_togs_ned": down_on.isoformat(),
        "nedtaget_av": _describe_actor(down_by),
        "visning": [*_describe_evidence(posting, display, tolerance), *vouched],
        "uppehall": [_format_pause(pause) for pause in display.notable] if display else [],
    }


def _describe_actor(name: str) -> str:
    """Return who did it: a person, or the system by itself."""
    return "Automatiskt, av ärendehanteringssystemet Klubba" if name == SYSTEM_NAME else name


def _describe_display_period(posting: Posting, down_on: date, appeal_until: date | None) -> str:
    last_day = appeal_until if appeal_until and posting.reachable else posting.last_day
    first, last = format_day(posting.posted_on), format_day(last_day)
    if posting.broken_at is not None:
        return (
            f"Anslaget sattes upp den {first} men visades inte hela tiden. Det togs ned den "
            f"{format_day(down_on)} och ersattes av ett nytt anslag."
        )
    span = f"Anslaget satt uppe från och med den {first} till och med den {last}"
    if not posting.reachable:
        return f"{span}. {_UNREACHABLE}"
    if appeal_until:
        return f"{span}, den sista dagen för överklagande."
    return f"{span}."


def _describe_evidence(posting: Posting, display: DisplayRecord | None, tolerance: timedelta) -> Iterator[str]:
    """Yield Swedish sentences on how it is known that the notice was displayed."""
    if not posting.reachable:
        yield "Anslaget har inte bevakats."
        return
    if display is None:
        member = posting.notice_board.member_organisation
        yield (
            f"Anslagstavlan sköts av {member.name}. Förbundets kansli har registrerat när anslaget "
            "sattes upp och togs ned."
            if member
            else "Anslagstavlan är fysisk. Uppgifterna om när anslaget sattes upp och togs ned är "
            "registrerade av dem som gjorde det."
        )
        if posting.broken_at is None:
            yield "Ingen har registrerat att anslaget saknades under tiden."
        return
    yield (
        "Klubba kontrollerade ungefär var femte minut att anslagstavlans publika sida gick att "
        "läsa och att anslaget fanns där."
    )
    yield display.sentence
    yield f"Ett uppehåll på högst {format_duration(tolerance)} bryter inte överklagandetiden."


def _format_pause(pause: Pause) -> dict[str, str]:
    return {
        "fran": format_datetime(pause.begins),
        "till": format_datetime(pause.ends),
        "langd": format_duration(pause.length),
    }
