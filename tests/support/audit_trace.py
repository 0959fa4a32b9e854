"""Shows which modules the audit of decisions runs, against the import contract that keeps it apart from the lock."""

import sys
import tomllib

from app.config import ROOT
from app.decisions.matters.services import audit


def check_independence(session):
    """Run the audit, and fail if it calls a forbidden module. Return the contract's sources that it did not call."""
    contracts = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["importlinter"]["contracts"]
    (contract,) = (contract for contract in contracts if contract["id"] == "independent-audit")
    modules, profile = set(), sys.getprofile()

    sys.setprofile(lambda frame, _event, _argument: modules.add(frame.f_globals.get("__name__")))
    try:
        audit.list_findings(session)
    finally:
        sys.setprofile(profile)

    forbidden = tuple(f"{name}." for name in contract["forbidden_modules"])
    called = {name for name in modules if f"{name}.".startswith(forbidden)}
    assert not called, f"The audit runs the lock's code: {sorted(called)}"
    return set(contract["source_modules"]) - modules
