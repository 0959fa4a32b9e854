"""Setting and removing the year's frame (rule FRAME)."""

from sqlalchemy.orm import Session

from app.funding.rulings.models import FundFrame
from app.funding.rulings.queries import frame as frame_queries
from app.kernel.core import money
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, edit_conflicts

_record_audit = audit_log.Recorder("frame")


_FIRST_YEAR, _LAST_YEAR = 2004, 2100  # the law on coordination is from 2003


def set_frame(
    session: Session, *, actor: Actor | None, year: int, ore: int | None, source: str = "", version: int = 0
) -> FundFrame:
    """Set the frame of a year without an adopted budget; raises as :func:`write_frame`."""
    if decision := frame_queries.budgeted(session, year):
        raise DomainError("frame.budgeted", field="year", year=year, decision=decision)
    return write_frame(session, actor=actor, year=year, ore=ore, source=source, version=version)


def remove_frame(session: Session, *, actor: Actor | None, frame: FundFrame) -> None:
    """Delete a year's frame, since the decision that set it no longer applies."""
    log_text = f"tog bort ramen för {frame.year}, som kom från {frame.source}"
    _record_audit(session, actor, frame, "removed", log_text, before=frame.ore)
    session.delete(frame)


def write_frame(
    session: Session, *, actor: Actor | None, year: int, ore: int | None, source: str, version: int
) -> FundFrame:
    """Create or update a year's frame in öre, and log it, even if a budget is adopted.

    Raises:
        DomainError: on ``year`` or ``ore``.
        EditConflict: when somebody else wrote another amount since ``version``.
    """
    if not _FIRST_YEAR <= year <= _LAST_YEAR:
        raise DomainError("frame.year", field="year")
    if ore is None:
        raise DomainError("frame.no_amount", field="ore")
    if ore < 0:
        raise DomainError("frame.negative", field="ore")
    source = source.strip()
    frame = frame_queries.find_frame(session, year)
    if frame is None:
        session.add(frame := FundFrame(year=year))
    before = frame.ore
    texts = [("ore", "Ram", money.format_kronor(ore), money.format_kronor(before or 0))]
    if edit_conflicts.save(session, frame, {"ore": ore, "source": source}, version=version, texts=texts):
        log_text = f"satte ramen för {year} till {money.format_kronor(ore)}"
        _record_audit(session, actor, frame, "set", log_text, before=before, source=source)
    return frame
