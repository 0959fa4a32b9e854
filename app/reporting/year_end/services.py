"""What the office does on the page of a national tool: ticks, own values, and the order."""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, counters
from app.reporting.year_end.domain.exports import TOOLS, list_sibling_keys
from app.reporting.year_end.models import ExportTool, ExportValue
from app.reporting.year_end.queries import exports as queries

_record_audit = audit_log.Recorder("export")


def _lock_tool(session: Session, name: str) -> ExportTool:
    """Lock and return the tool's row, creating it if needed."""
    counters.lock(session, f"export.{name}")
    row = queries.find_export_tool(session, name)
    row = row or ExportTool(name=name, thousands=TOOLS[name].thousands, key_order=[])
    session.add(row)
    session.flush()
    return row


def _get_or_create_value_row(session: Session, name: str, year: int, key: str) -> ExportValue:
    row = queries.map_value_rows(session, name, year).get(key)
    row = row or ExportValue(tool=name, year=year, key=key)
    session.add(row)
    return row


def set_transferred(session: Session, *, actor: Actor, name: str, year: int, key: str, carried: str | None) -> None:
    """Record that a value, as shown on the page, is in the tool; None removes the tick.

    Raises:
        DomainError: ``export.changed`` when it no longer reads so.
    """
    tool, value = _lock_tool(session, name), queries.get_export_value(session, name, year, key)
    if carried is not None and (not carried or carried != value.text):
        raise DomainError("export.changed")
    if carried != value.office_input.carried:
        _get_or_create_value_row(session, name, year, key).carried = carried
        verb = f"bockade av {carried} som" if carried else "tog bort bocken för"
        _record_audit(session, actor, tool, "ticked", f"{verb} {value.called} {year}")


def set_own_value(session: Session, *, actor: Actor, name: str, year: int, key: str, own: str | None) -> None:
    """Override Klubba's value with the office's own; None restores Klubba's."""
    tool, value = _lock_tool(session, name), queries.get_export_value(session, name, year, key)
    if own != value.office_input.override:
        _get_or_create_value_row(session, name, year, key).own = own
        verb = "tog bort det egna värdet" if own is None else "skrev ett eget värde"
        replaced = [(value.field.label, value.text)]
        _record_audit(session, actor, tool, "own", f"{verb} för {value.called} {year}", replaced=replaced)


def reorder_keys(session: Session, *, actor: Actor, name: str, keys: Sequence[str]) -> None:
    """Put the blocks, or the fields of one block, in another order.

    Raises:
        DomainError: ``export.order`` when the keys are not just those.
    """
    tool = _lock_tool(session, name)
    current_order = list_sibling_keys(TOOLS[name], queries.load_layout(session, name), next(iter(keys), ""))
    if not current_order or sorted(keys) != sorted(current_order):
        raise DomainError("export.order")
    if list(keys) != current_order:
        tool.key_order = [*(key for key in tool.key_order if key not in keys), *keys]
        _record_audit(session, actor, tool, "arranged", f"ändrade ordningen för {TOOLS[name].title}")


def set_unit(session: Session, *, actor: Actor, name: str, thousands: bool) -> None:
    """Set whether a tool's amounts are shown in kronor or in tkr."""
    tool = _lock_tool(session, name)
    if tool.thousands != thousands:
        tool.thousands, unit = thousands, "tusental kronor" if thousands else "kronor"
        _record_audit(session, actor, tool, "unit", f"valde {unit} för {TOOLS[name].title}")
