"""Check the stored postings against their proofs."""

from collections.abc import Iterator
from datetime import date, timedelta
from typing import Any

from sqlalchemy.orm import Session

from app.decisions.notice_board import domain, queries
from app.decisions.notice_board.models import Posting
from app.kernel.core import clock
from app.kernel.database.audit_chain import Finding, Verification


def verify_postings(session: Session) -> list[Verification]:
    """Verify that every notice still has the dates it was posted with (rules K19, K20)."""
    logged = queries.map_logged_postings(session)
    postings = queries.list_all_postings(session)
    days_by_version: dict[int, set[date]] = {}
    for posting in postings:
        days_by_version.setdefault(posting.minutes_version_id, set()).add(posting.take_down_on)
    findings = [
        Finding(f"posting {posting.id}", f"Anslaget om {posting.paragraphs} från {posting.meeting_on}: {problem}")
        for posting in postings
        for problem in _iter_posting_problems(
            posting, logged.get(posting.id), days_by_version[posting.minutes_version_id]
        )
    ]
    missing_ids = sorted(set(logged) - {posting.id for posting in postings})
    findings += [
        Finding(f"posting {posting_id}", "Anslaget finns i loggen men har tagits bort.") for posting_id in missing_ids
    ]
    return [Verification(f"{len(postings)} anslag", tuple(findings))]


def _iter_posting_problems(posting: Posting, log_sentence: str | None, take_down_days: set[date]) -> Iterator[str]:
    period = domain.compute_period(posting.posted_on)
    if (posting.last_day, posting.take_down_on) != (period.last_day, period.take_down_on):
        yield (
            f"dagarna stämmer inte, anslaget den {posting.posted_on.isoformat()} ska sitta "
            "till och "
            f"med den {period.last_day.isoformat()}."
        )
    if posting.posted_on > (posting.corrected_on or clock.local_date(posting.posted_at)):
        yield "dagen för anslaget ligger efter den dag då det registrerades."
    taken_down_at = posting.taken_down_at
    if taken_down_at and not posting.broken_at and taken_down_at < domain.start_of_day(posting.take_down_on):
        yield f"det togs ned före den {posting.take_down_on.isoformat()}."
    if log_sentence is None:
        yield "det finns inte i loggen."
    elif posting.last_day.isoformat() not in log_sentence:
        yield "loggen anger en annan sista dag för överklagande."
    proof: dict[str, Any] = (posting.proof.data if posting.proof else None) or {}
    if "tavlor" in proof:
        yield from _iter_proof_problems(posting, proof)
    elif "anslaget_tas_ned" in proof:
        yield from _iter_single_proof_problems(posting, proof, take_down_days)


def _iter_proof_problems(posting: Posting, proof: dict[str, Any]) -> Iterator[str]:
    posted_on, stated = posting.posted_on.isoformat(), proof["overklagande_sista_dag"]
    if posted_on not in [board["uppsatt"] for board in proof["tavlor"]]:
        yield f"beviset om anslag anger inte dagen {posted_on}."
    elif posted_on == proof["anslaget_satts_upp"] and stated != posting.last_day.isoformat():
        yield f"beviset om anslag anger {stated} i stället för {posting.last_day}."


def _iter_single_proof_problems(posting: Posting, proof: dict[str, Any], take_down_days: set[date]) -> Iterator[str]:
    """Compare a notice with a proof that an earlier release made for its board alone."""
    # A proof states the common day, which is that of one of the version's notices, or that it is pending.
    stated = proof["anslaget_tas_ned"]
    is_common = stated == domain.TAKE_DOWN_PENDING or date.fromisoformat(stated) in take_down_days
    take_down_on = posting.take_down_on if is_common else date.fromisoformat(stated)
    for proved, stored in (
        (date.fromisoformat(proof["anslaget_satts_upp"]), posting.posted_on),
        (take_down_on - timedelta(days=1), posting.last_day),
        (take_down_on, posting.take_down_on),
    ):
        if proved != stored:
            yield f"beviset om anslag anger {proved} i stället för {stored}."
