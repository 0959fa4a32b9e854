"""tests/slow.txt is made from measured times, and names tests that exist."""

import re

from app.config import ROOT
from scripts import slow_list
from tests.support import tiers


def test_the_slow_list_names_only_tests_that_exist():
    names_by_file = {}
    gone = []
    for function in sorted(tiers.read_slow_list(tiers.SLOW_LIST)):
        file, *_, name = function.split("::")
        if file not in names_by_file:
            source = (ROOT / file).read_text("utf-8") if (ROOT / file).exists() else ""
            names_by_file[file] = set(re.findall(r"def (test\w*)\(", source))
        if name not in names_by_file[file]:
            gone.append(function)

    assert not gone, "correct or remove these lines in tests/slow.txt"


def test_the_slow_list_keeps_the_functions_with_the_quickest_cases():
    durations = {"many_small": [0.5] * 4, "small": [1.0], "middle": [2.0], "large": [5.0]}

    assert slow_list.choose_slow(durations, quick_share=0.3) == ["large", "middle"]
    assert slow_list.choose_slow(durations, quick_share=0.5) == ["large"]


def test_checks_of_the_product_and_the_main_path_are_never_chosen_but_use_up_the_share():
    check = "tests/architecture/test_shape.py::test_layout"
    tool = "tests/architecture/test_gates.py::test_ruff"
    durations = {check: [3.0], slow_list.MAIN_PATH[0]: [4.0], tool: [2.0], "small": [1.0]}

    assert slow_list.choose_slow(durations, quick_share=0.1) == ["small", tool]
    assert slow_list.choose_slow(durations, quick_share=0.8) == [tool]


def test_the_slow_list_has_no_check_of_the_product_and_no_test_of_the_main_path():
    listed = tiers.read_slow_list(tiers.SLOW_LIST)

    assert sorted(filter(slow_list.is_always_quick, listed)) == [], "remove these lines from tests/slow.txt"
