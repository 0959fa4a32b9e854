"""Fails when a rule, policy or service has an untested branch, or other files too many."""

import json
import re
import sys
from pathlib import Path
from typing import Any

_WHOLE = re.compile(r"app/\w+/\w+/(domain|policies|services)(/.*)?\.py")
REST = 90.0


def needs_full_coverage(path: str) -> bool:
    return _WHOLE.fullmatch(path) is not None


def list_unreached_lines(file: dict[str, Any]) -> list[int]:
    """List the lines of a file in coverage's JSON report that never ran, or that have a branch that was never taken."""
    branch_lines = [line for line, _target in file["missing_branches"]]
    return sorted({*file["missing_lines"], *branch_lines})


def shortfalls(report: dict[str, Any]) -> list[str]:
    """List the files under 100 % (domain, policies, services) and the rest under 90 % together."""
    if not any(map(needs_full_coverage, report["files"])):
        return ["The report has no domain, policies or services."]
    failures, covered, total = [], 0.0, 0.0
    for name, file in sorted(report["files"].items()):
        summary = file["summary"]
        if needs_full_coverage(name):
            if lines := list_unreached_lines(file):
                failures.append(f"{name}: {summary['percent_covered']:.1f} %, not reached: {lines}")
        else:
            covered += summary["covered_lines"] + summary.get("covered_branches", 0)
            total += summary["num_statements"] + summary.get("num_branches", 0)
    share = 100 * covered / total if total else 100.0
    print(f"Coverage outside domain, policies and services: {share:.1f} % (at least {REST:.0f} %)")
    return failures if share >= REST else [*failures, f"the rest: {share:.1f} %"]


if __name__ == "__main__":
    lacking = shortfalls(json.loads(Path(sys.argv[1]).read_text()))
    print("\n".join(lacking))
    sys.exit(bool(lacking))
