"""Says after a run where its time went that a snapshot could have saved."""

from collections import Counter
from typing import Any

import pytest

from tests.support import snapshots

_SHOWN = 10


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    report = yield
    report.unnamed_steps = snapshots.pop_unnamed_steps()  # xdist sends a report's attributes along
    return report


def pytest_terminal_summary(terminalreporter: Any) -> None:
    calls, seconds = Counter(), Counter()
    for report in (report for reports in terminalreporter.stats.values() for report in reports):
        for factory, duration in getattr(report, "unnamed_steps", ()):
            place = f"{factory} in {report.nodeid.partition('::')[0]}"
            calls[place] += 1
            seconds[place] += duration
    if calls and terminalreporter.config.getoption("durations"):
        terminalreporter.write_sep("=", f"{calls.total()} steps ran without a snapshot, in {seconds.total():.0f}s")
        for place, duration in seconds.most_common(_SHOWN):
            terminalreporter.write_line(f"{duration:.2f}s {calls[place]:4} times {place}")
