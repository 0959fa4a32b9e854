"""Fails when a rule, policy or service has an untested branch, or other files too many."""

from __future__ import annotations

import json
import re
import sys
from pathlib import Path
from typing import Any

WHOLE = re.compile(r"app/\w+/\w+/(domain|policies|services)(\.py|/)")
ALL = 100.0
REST = 90.0


def shortfalls(report: dict[str, Any]) -> list[str]:
    """List the files under 100 % (domain, policies, services) and the rest under 90 % together."""
    if not any(map(WHOLE.match, report["files"])):
        return ["The report has no domain, policies or services."]
    failures, covered, total = [], 0.0, 0.0
    for name, file in sorted(report["files"].items()):
        summary = file["summary"]
        if WHOLE.match(name):
            if summary["percent_covered"] < ALL:
                missing = file.get("missing_lines", []), file.get("missing_branches", [])
                failures.append(f"{name}: {summary['percent_covered']:.1f} %, missing {missing}")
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
