"""Writes tests/slow.txt from a timed run: slow_list.py JUNIT_FILE. `make slow-list` makes that run first.

The quick tier gets a share of the time and not a number of seconds, so a slow machine writes the same list.
"""

import sys
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path
from statistics import mean
from xml.etree import ElementTree as ET

ROOT = Path(__file__).resolve().parents[1]
QUICK_SHARE = 0.18
# A short path from the signed decision, through the letters after the meeting, to the payment.
MAIN_PATH = (
    "tests/integration/funding/rulings/test_board.py::test_rule_dec_only_the_last_signature_decides",
    (
        "tests/integration/decisions/after_meeting/test_press.py"
        "::test_one_press_does_all_that_needs_no_choice_and_a_second_does_nothing"
    ),
    (
        "tests/integration/funding/payments/test_requests.py"
        "::test_rule_pay_two_persons_make_a_payment_that_leads_to_its_paragraph"
    ),
)
# The files in tests/architecture that test the developers' tools and not the product.
_TESTS_OF_TOOLS = {
    "test_check.py",
    "test_bench.py",
    "test_ci.py",
    "test_full_run.py",
    "test_gates.py",
    "test_script_gates.py",
    "test_service_mutants.py",
    "test_tiers.py",
    "test_tools.py",
}
_HEADING = "# Test functions that `make test` leaves to the slow tier. `make slow-list` writes this file.\n"


def read_durations(report: Path) -> dict[str, list[float]]:
    """Map the id of each test function to the seconds of its cases. The report is of the family xunit1."""
    durations = defaultdict(list)
    for case in ET.parse(report).iter("testcase"):  # noqa: S314 -- pytest has just written it
        file = case.attrib["file"]
        module = file.removesuffix(".py").replace("/", ".")
        classes = case.attrib["classname"].removeprefix(module).split(".")[1:]
        function = case.attrib["name"].partition("[")[0]
        durations["::".join([file, *classes, function])].append(float(case.attrib["time"]))
    return dict(durations)


def is_always_quick(function: str) -> bool:
    """Say whether a test function belongs in `make test` however long it takes."""
    file = Path(function.partition("::")[0])
    if file.is_relative_to("tests/architecture"):
        return file.name not in _TESTS_OF_TOOLS
    return function in MAIN_PATH


def choose_slow(durations: Mapping[str, Sequence[float]], quick_share: float) -> list[str]:
    """Fill the share of the time with the always quick functions and then the quickest, and return the others."""
    room = quick_share * sum(map(sum, durations.values()))
    candidates = []
    for function, seconds in durations.items():
        if is_always_quick(function):
            room -= sum(seconds)
        else:
            candidates.append(function)
    slow = []
    for function in sorted(candidates, key=lambda function: mean(durations[function])):
        room -= sum(durations[function])
        if room < 0:
            slow.append(function)
    return sorted(slow)


def main(report: Path) -> None:
    durations = read_durations(report)
    slow = choose_slow(durations, QUICK_SHARE)
    (ROOT / "tests/slow.txt").write_text(_HEADING + "".join(f"{function}\n" for function in slow), "utf-8")
    print(f"{len(slow)} of {len(durations)} test functions are listed in tests/slow.txt.")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
