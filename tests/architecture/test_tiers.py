"""The two tiers divide the tests between them, and the first can use no other program."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest

from app.config import ROOT
from tests.support import postgres

SUITE = """
import shutil
import pytest

def test_plain():
    assert shutil.which("sh")

@pytest.mark.nginx
def test_marked():
    assert shutil.which("nginx")

def test_unmarked():
    assert shutil.which("nginx")

def test_skipping():
    pytest.skip("no reason")
"""


def run_suite(folder: Path, tier: str) -> dict[str, str]:
    """Run SUITE on a machine that has a program called nginx, and return each test's outcome."""
    (folder / "test_suite.py").write_text(SUITE)
    (folder / "nginx").touch(mode=0o755)
    variables = {
        "PATH": f"{folder}:{os.defpath}",
        "PYTHONPATH": str(ROOT),
        "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
        postgres.RUN_DIRECTORY: str(folder),
    }
    options = ["-p", "tests.support.tiers", "--tier", tier, "--junitxml", "report.xml"]
    command = [sys.executable, "-m", "pytest", *options]
    subprocess.run(command, cwd=folder, env=variables, capture_output=True, check=False)
    cases = ET.parse(folder / "report.xml").iter("testcase")
    return {case.get("name"): case[0].tag if len(case) else "passed" for case in cases}


@pytest.mark.slow
def test_the_python_tier_fails_a_test_that_skips_or_uses_another_program(tmp_path):
    assert run_suite(tmp_path, "python") == {
        "test_plain": "passed",
        "test_unmarked": "failure",
        "test_skipping": "failure",
    }


@pytest.mark.slow
def test_the_system_tier_runs_the_rest(tmp_path):
    assert run_suite(tmp_path, "system") == {"test_marked": "passed"}
